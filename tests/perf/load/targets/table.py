"""Computes the ratios and verdicts from the load tool's reports, and formats them as Markdown."""

import statistics

import phones
from formatting import markdown, number
from runs import faults

from .rows import ARCHIVING_EJABBERD, DURABLE_FLOOR, FLOOR, FLOOR_MARGIN, Basis, Quantity, Target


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
        other = target.floor if target.basis in (Basis.FLOOR, Basis.ABOVE_FLOOR) else self.peer(target)
        basis = self.median(target.workload, other, target.quantity)
        if not basis:
            return None
        return own - basis if target.basis is Basis.ABOVE_FLOOR else own / basis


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
        "floor": lambda target: floor_cell(target, results),
        "Meerkat before": lambda target: median_cell(target, earlier(target.meerkat), results),
        "Meerkat": lambda target: median_cell(target, target.meerkat, results),
        "peer": lambda target: peer_cell(target, results),
        "ratio before": lambda target: ratio_cell(target, earlier(target.meerkat), results),
        "ratio": lambda target: ratio_cell(target, target.meerkat, results),
        "target": lambda target: limit_cell(target, results),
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
    if raised := raised_limit(target, results):
        return "met" if results.median(target.workload, target.meerkat, Quantity.CPU) <= raised else "**missed**"
    return "met" if score <= target.limit else "**missed**"


def raised_limit(target: Target, results: Results) -> float | None:
    """Returns the CPU time that replaces a target which is too close to the floor."""
    if target.basis not in (Basis.PEER, Basis.EJABBERD):
        return None
    floor, peer = (results.median(target.workload, column, Quantity.CPU) for column in (target.floor, results.peer(target)))
    return FLOOR_MARGIN * floor if floor and peer and target.limit * peer < FLOOR_MARGIN * floor else None


def limit_cell(target: Target, results: Results) -> str:
    text = f"{target.limit:g} {target.basis.value if target.basis else target.quantity.unit}"
    return f"{text}, raised to {FLOOR_MARGIN} times the floor" if raised_limit(target, results) else text


def median_cell(target, column, results):
    median = results.median(target.workload, column, target.quantity)
    return number(median) if median is None or target.quantity is Quantity.CPU else f"{number(median)} {target.quantity.unit}"


def floor_cell(target, results):
    if target.floor == DURABLE_FLOOR and target.quantity is Quantity.CPU:
        relay, durable = (results.median(target.workload, column, target.quantity) for column in (FLOOR, DURABLE_FLOOR))
        if relay and durable and durable > relay:
            return f"{number(relay)} + {number(durable - relay)}"
    return target.floor and median_cell(target, target.floor, results)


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
