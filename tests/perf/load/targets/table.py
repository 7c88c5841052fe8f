"""Computes the ratios and verdicts from the load tool's reports, and formats them as Markdown."""

import statistics

import phones
from formatting import markdown, number
from runs import faults

from .rows import ARCHIVING_EJABBERD, Quantity, Target


def earlier(column):
    """Returns the name under which the results of `--before` are kept."""
    return f"{column}-before"


class Results:
    """The reports of all runs, by "WORKLOAD/COLUMN"."""

    def __init__(self, reports):
        self.reports = reports

    def of(self, workload, column):
        return self.reports.get(f"{workload.name}/{column}", [])

    def figures(self, workload, column, quantity):
        """Returns the figure of each run, or nothing if any run had faults: a server that loses messages has no figure."""
        reports = self.of(workload, column)
        if any(map(faults, reports)):
            return []
        figures = [figure(workload, report, quantity) for report in reports]
        return [] if None in figures else figures

    def median(self, workload, column, quantity):
        figures = self.figures(workload, column, quantity)
        return statistics.median(figures) if figures else None

    def peer(self, target):
        """Returns ejabberd for phones. Otherwise returns the peer with the least CPU time, if all peers have a figure."""
        if ARCHIVING_EJABBERD in target.peers:
            return ARCHIVING_EJABBERD
        times = {peer: self.median(target.workload, peer, Quantity.CPU) for peer in target.peers}
        return min(times, key=times.get) if times and None not in times.values() else None

    def score(self, target, column):
        """Returns the number that is compared with the target's limit, or None if a measurement is missing."""
        own = self.median(target.workload, column, target.quantity)
        if own is None or target.basis is None:
            return own
        basis = self.median(target.workload, self.peer(target), target.quantity)
        return own / basis if basis else None


def figure(workload, report, quantity):
    """Returns a report's figure in the unit of the quantity, or None if the run was too short to have one."""
    if quantity is Quantity.MEMORY:
        size = report["findings"]["bytes per session"]
        return size / 1000 if size > 0 else None
    phase = report["phases"][0]
    if not phase["operations"]:
        return None
    if quantity is Quantity.DISK:
        # A file system in memory reports no writes, which must not meet a target.
        return phones.disk_kilobytes(phase) or None
    if quantity is Quantity.DATABASE_CPU:
        time = phase["server"].get("database_us_per_operation")
        return time and time / workload.operations
    if quantity is Quantity.STATEMENTS:
        return phase.get("statements_per_operation")
    if quantity in (Quantity.P50, Quantity.P99):
        return phase["latency_us"][quantity.label] / 1000 if phase["latency_us"] else None
    return phase["server"]["cpu_us_per_operation"] / workload.operations or None


def summary(rows, results, with_before):
    """Returns the table of targets. A cell has one part for each target of its row."""
    columns = {
        "Meerkat before": lambda target: median_cell(target, earlier(target.meerkat), results),
        "Meerkat": lambda target: median_cell(target, target.meerkat, results),
        "peer": lambda target: peer_cell(target, results),
        "ratio before": lambda target: ratio_cell(target, earlier(target.meerkat), results),
        "ratio": lambda target: ratio_cell(target, target.meerkat, results),
        "target": lambda target: limit_cell(target),
        "result": lambda target: verdict(target, results),
    }
    if not with_before:
        del columns["Meerkat before"], columns["ratio before"]
    lines = [[title, *("; ".join(filter(None, map(cell, targets))) for cell in columns.values())]
             for title, targets in rows.items()]
    return markdown(["server CPU per operation, µs", *columns], lines)


def details(plan, results):
    """Returns a table of every measurement, with the range of its runs."""
    lines = []
    for workload, columns in plan.items():
        quantities = [Quantity.MEMORY] if workload.about_memory else [Quantity.CPU]
        quantities += [Quantity.P50, Quantity.P99] if "--rate" in workload.command else []
        for column in columns:
            has_database = not workload.about_memory and results.figures(workload, column, Quantity.DATABASE_CPU)
            shown = [*quantities, Quantity.DATABASE_CPU] if has_database else quantities
            cells = [f"{quantity.label} {spread(results.figures(workload, column, quantity), quantity)}"
                     for quantity in shown]
            lines.append([workload.name, column, "; ".join(cells)])
    return markdown(["workload", "server", "median (minimum to maximum)"], lines)


def verdict(target, results):
    score = results.score(target, target.meerkat)
    if score is None:
        return "**unknown**"
    return "met" if score <= target.limit else "**missed**"


def limit_cell(target: Target) -> str:
    return f"{target.limit:g} {target.basis.value if target.basis else target.quantity.unit}"


def median_cell(target, column, results):
    median = results.median(target.workload, column, target.quantity)
    return number(median) if median is None or target.quantity is Quantity.CPU else f"{number(median)} {target.quantity.unit}"


def peer_cell(target, results):
    if not target.peers:
        return None
    peer = results.peer(target)
    cell = median_cell(target, peer, results)
    return f"{cell} ({peer})" if peer and target.quantity is Quantity.CPU else cell


def ratio_cell(target, column, results):
    return target.basis and number(results.score(target, column))


def spread(figures, quantity):
    if not figures:
        return number(None)
    text = f"{number(statistics.median(figures))} {quantity.unit}"
    return f"{text} ({number(min(figures))} to {number(max(figures))})" if len(figures) > 1 else text
