"""Runs the measurements that the targets need."""

import copy
import sys
from pathlib import Path

import phones
from runs import disturbance
from servers import Unavailable

from .rows import rows
from .table import Results, details, earlier, summary

# With these, a run takes about ten minutes.
DEFAULTS = {"runs": 1, "warmup": 2, "duration": 6, "settle": 5, "retries": 0, "patience": 3}
SPACING = {"even": "evenly spaced", "random": "random (a Poisson process)"}


def add_arguments(parser):
    defaults = " ".join(f"--{name} {value}" for name, value in DEFAULTS.items())
    group = parser.add_argument_group("performance targets")
    group.add_argument("--targets", action="store_true",
                       help=f"print the table of targets; ignores --servers, and changes the defaults to {defaults}")
    group.add_argument("--before", type=Path, metavar="PATH", help="with --targets: also measure this earlier meerkat binary")
    group.add_argument("--without", type=lambda names: names.split(","), default=[], metavar="COLUMNS",
                       help="with --targets: skip these columns of --servers, comma-separated")
    group.add_argument("--also", type=lambda names: names.split(","), default=[], metavar="COLUMNS",
                       help="with --targets: also measure these columns in every workload; no target depends on them")
    group.add_argument("--arrivals", choices=SPACING, default="even",
                       help="with --targets: the spacing of messages at a fixed rate (%(default)s)")
    group.add_argument("--idle-sessions", type=int, default=2000, help="with --targets: sessions to hold (%(default)s)")


def run(options, folder, measure):
    """Returns the tables and all reports. `measure(workload, column, options, folder)` returns the report of one run."""
    chosen = choose(options)
    steps = plan(chosen, bool(options.before), options.also)
    options_before = with_earlier_binary(options, folder) if options.before else None
    earlier_columns = {earlier(target.meerkat): target.meerkat for targets in chosen.values() for target in targets}
    reports = {}
    # The servers of a workload run back to back, so that a drift in the machine's speed affects them alike.
    for _ in range(options.runs):
        # The rows of the phones workload are phases of one command.
        measured = {}
        for workload, columns in steps.items():
            for column in columns:
                server, key = earlier_columns.get(column, column), (workload.command, column)
                if server in options.without:
                    continue
                if key not in measured:
                    print(f"  {workload.name} {column}", file=sys.stderr)
                    try:
                        measured[key] = measure(workload, server, options if server == column else options_before, folder)
                    except Unavailable as reason:
                        print(f"left out: {column}: {reason}", file=sys.stderr)
                        continue
                report = phones.only(workload.name, measured[key]) if workload.name in phones.ROWS else measured[key]
                reports.setdefault(f"{workload.name}/{column}", []).append(report)
    results = Results(reports)
    parts = [method(options, reports), summary(chosen, results, bool(options.before)), phones.table(reports),
             details(steps, results)]
    return "\n".join(filter(None, parts)), reports


def choose(options):
    """Returns the rows that have one of the workloads in `--rows`."""
    every = rows(options)
    known = {target.workload.name for targets in every.values() for target in targets}
    names = set(options.rows.split(",")) if options.rows else known
    if names - known:
        sys.exit(f"--rows with --targets accepts: {', '.join(sorted(known))}")
    return {title: targets for title, targets in every.items() if any(target.workload.name in names for target in targets)}


def plan(chosen, with_before, also=()):
    """Returns the columns to measure for each workload. Targets share their measurements."""
    steps = {}
    for target in (target for targets in chosen.values() for target in targets):
        columns = [earlier(target.meerkat) if with_before else None, target.meerkat, *target.peers, *also]
        planned = steps.setdefault(target.workload, [])
        planned += [column for column in dict.fromkeys(columns) if column and column not in planned]
    return steps


def with_earlier_binary(options, folder):
    """Returns options whose binaries are the earlier server, its meerkatctl if that is beside it, and the current tool."""
    changed = copy.copy(options)
    changed.binaries = folder / "before"
    changed.binaries.mkdir(exist_ok=True)
    control = options.before.with_name("meerkatctl")
    programs = {"meerkat": options.before, "meerkat-load": options.binaries / "meerkat-load",
                "meerkatctl": control if control.exists() else options.binaries / "meerkatctl"}
    for name, program in programs.items():
        (changed.binaries / name).unlink(missing_ok=True)
        (changed.binaries / name).symlink_to(program.resolve())
    return changed


def method(options, reports):
    text = (f"Runs per figure: {options.runs}, of {options.duration:g} s each. The server is on core {options.server_core}, "
            f"and the load tool on core {options.tool_core}.\nMessages at a fixed rate are {SPACING[options.arrivals]}.\n"
            "The targets' peers keep archives only for phones, whose operations are always at random intervals.\n")
    disturbed = [name for name, runs in reports.items()
                 if any(report.get("scenario") not in (None, "idle") and disturbance(report) > options.quiet_percent
                        for report in runs)]
    if disturbed:
        text += f"Other processes used more than {options.quiet_percent:g} % of a core during: {', '.join(disturbed)}.\n"
    return text
