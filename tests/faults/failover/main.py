"""Selects the cases, runs each in its own namespaces, and prints the results."""
import argparse
import concurrent.futures
import itertools
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from faults import FAULTS
from meerkat_tests.runner import Runner
from report import Report, table

HERE = Path(__file__).resolve().parent
SHORT = [("synchronous", "killed"), ("asynchronous", "killed")]
LONG = [
    *itertools.product(("synchronous", "asynchronous"), ("switchover", "killed", "silent", "returning")),
    ("synchronous", "straggler"),
    ("strict", "killed"),
    ("synchronous", "clients"),
    ("synchronous", "keys"),
]


def main():
    parser = argparse.ArgumentParser(prog="tests/faults/failover/run")
    parser.add_argument("--long", action="store_true", help="run every case")
    parser.add_argument("--others", action="store_true", help="run the cases that only --long has")
    parser.add_argument("--jobs", type=int, default=1 if "MEERKAT_SPEED" in os.environ else 2, metavar="N",
                        help="cases that run at the same time (default: 2, or 1 with MEERKAT_SPEED)")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the logs in this directory")
    parser.add_argument("names", nargs="*", metavar="MODE|FAULT", help="run only the cases with these modes and faults")
    arguments = parser.parse_intermixed_args()
    cases = select(arguments.names) if arguments.names else LONG if arguments.long else SHORT
    if arguments.others:
        cases = [case for case in LONG if case not in SHORT]
    if not cases:
        parser.error(f"no such case; the cases are: {', '.join(' '.join(case) for case in LONG)}")

    runner, reports = Runner(), []
    with tempfile.TemporaryDirectory(prefix="meerkat-failover-") as temporary:
        logs = (arguments.keep or Path(temporary)).resolve()
        with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
            for report, seconds in pool.map(lambda case: run_case(*case, logs), cases):
                details = "\n".join(report.notes + report.failures)
                runner.record(f"{report.mode} {report.fault}", not report.failures, seconds, details)
                reports.append(report)
    if rows := [report for report in reports if report.fault in FAULTS]:
        print(f"\n{table(rows)}\n")
    return runner.finish()


def select(names):
    """Returns the cases that have one of the named modes and one of the named faults. Naming none of a kind means all."""
    all_modes, all_faults = (set(column) for column in zip(*LONG, strict=True))
    if set(names) - all_modes - all_faults:
        return []
    modes, faults = all_modes.intersection(names) or all_modes, all_faults.intersection(names) or all_faults
    return [(mode, fault) for mode, fault in LONG if mode in modes and fault in faults]


def run_case(mode, fault, logs):
    folder, began = logs / f"{mode}-{fault}", time.monotonic()
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    log, result = folder / "case.log", folder / "report.json"
    with log.open("w") as output:
        subprocess.run([HERE / "isolate", sys.executable, "-B", HERE / "case.py", mode, fault, folder],
                       stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False)
    if result.exists():
        report = Report(**json.loads(result.read_text()))
    else:
        report = Report(mode, fault, failures=[f"the case left no report: {log.read_text()[-2000:]}"])
    return report, time.monotonic() - began


if __name__ == "__main__":
    sys.exit(main())
