"""Runs the `phones` workload on a server or a cluster, and tabulates its reports."""

import json
import statistics
import subprocess
from argparse import Namespace
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from typing import Any

from formatting import markdown, number
from hook import Callback, hook
from runs import faults
from servers import Postgres, Server

Report = dict[str, Any]
Phase = dict[str, Any]

ACCOUNTS = 60
ROWS = {"phones-start": "app start", "phones-chat": "chat", "phones-group": "group"}
# The default rate of app starts would saturate a peer's core, and its latency would be mostly queueing.
START_RATES = {"prosody": 2, "ejabberd": 4, "mongooseim": 4}
FIGURES: dict[str, Callable[[Phase], float | None]] = {
    "CPU, ms": lambda phase: thousands(phase["server"]["cpu_us_per_operation"]),
    "median latency, ms": lambda phase: thousands((phase["latency_us"] or {}).get("p50")),
    "p99, ms": lambda phase: thousands((phase["latency_us"] or {}).get("p99")),
    "disk writes, KB": lambda phase: disk_kilobytes(phase),
    "thread switches": lambda phase: phase["server"]["server_switches_per_operation"],
    "database CPU, ms": lambda phase: thousands(phase["server"]["database_us_per_operation"]),
    "database writes, KB": lambda phase: thousands(phase["server"]["database_disk_bytes_per_operation"]),
    "statements": lambda phase: phase.get("statements_per_operation"),
}


def command(options: Namespace) -> list[str]:
    """Returns one command for the setup and all operations that `--rows` selects."""
    chosen = [row.removeprefix("phones-") for row in ROWS if not options.rows or row in options.rows.split(",")]
    return ["phones", ",".join(["setup", *chosen]), "--accounts", str(ACCOUNTS),
            "--warmup", str(options.warmup), "--duration", str(options.duration)]


def expand(rows: str) -> str:
    """Replaces `phones` in the value of `--rows` with its three rows."""
    return ",".join(",".join(ROWS) if name == "phones" else name for name in rows.split(","))


def run(arguments: Sequence[str], nodes: Sequence[Server], callback: Callback | None = None) -> Report:
    """Returns the combined report. On PostgreSQL, the default callback counts the statements."""
    first, *others = nodes
    words = ["taskset", "-c", first.other_core, first.tool, *arguments, "--host", first.address, "--port", first.port,
             "--pid", first.pid, "--json", *(f"--across={node.address}:{node.port}" for node in others)]
    if first.kind in START_RATES and not any(word.startswith("--users") for word in arguments):
        words += ["--start-rate", START_RATES[first.kind]]
    if first.kind == "ejabberd":
        # Its Mnesia transactions abort when several accounts create PEP nodes at once.
        words += ["--setup-concurrency", 1]
    if beside := first.database or first.broker:
        words += ["--database-pid", beside.pid]
    statements = Statements(first.database) if first.database and not callback else None
    with ExitStack() as stack:
        if callback := callback or statements:
            words += ["--hook", stack.enter_context(hook(callback))]
        done = subprocess.run(list(map(str, words)), capture_output=True, text=True)
    report = combine([json.loads(line) for line in done.stdout.splitlines()])
    # With exit code 1, the reports have the faults.
    if done.returncode not in (0, 1) or not done.stdout:
        report["error"] = done.stderr.strip() or f"exit code {done.returncode}"
    if statements:
        statements.add_to(report)
    return report


def combine(reports: list[Report]) -> Report:
    """Returns one report with the phases after the setup, the faults by position, and the originals as `parts`."""
    parts = [report for report in reports if report["scenario"] != "phones-setup"]
    if any(faults(report) for report in reports if report not in parts):
        return {"error": f"the setup had faults: {reports[0]['faults']}", "phases": []}
    return {"parts": parts, "phases": [part["phases"][0] for part in parts],
            "faults": {f"{place} {part['scenario']}": part["faults"] for place, part in enumerate(parts, 1) if faults(part)}}


def only(row: str, report: Report) -> Report:
    """Returns the report of one operation, or the error that prevented it."""
    return next((part for part in report.get("parts", []) if part["scenario"] == row), None) or {"error": report["error"]}


def table(results: dict[str, list[Report]]) -> str:
    """Returns the medians of the workload's rows among `results`, whose keys are "ROW/SERVER"."""
    lines = []
    for row, title in ROWS.items():
        for key, reports in results.items():
            if key.startswith(f"{row}/"):
                phases = [phase for report in reports for phase in report.get("phases", []) if phase["operations"]]
                columns = [list(map(take, phases)) for take in FIGURES.values()]
                server = key.removeprefix(f"{row}/") + (" **faults**" if any(map(faults, reports)) else "")
                lines.append([title, server, *(number(statistics.median(figures)) if figures and None not in figures else ""
                                               for figures in columns)])
    return markdown(["phones, per operation", "server", *FIGURES], lines) if lines else ""


def disk_kilobytes(phase: Phase) -> float | None:
    return thousands(phase["server"]["server_disk_bytes_per_operation"])


def thousands(value: float | None) -> float | None:
    return None if value is None else value / 1000


class Statements:
    """Counts PostgreSQL's statements in each measured interval, including BEGIN, COMMIT and periodic work."""

    CALLS = """SELECT coalesce(json_object_agg(query, calls ORDER BY calls DESC), '{}') FROM (
        SELECT query, sum(calls) AS calls FROM pg_stat_statements JOIN pg_database ON oid = dbid
        WHERE datname = 'bench' GROUP BY query) AS counted"""

    def __init__(self, database: Postgres) -> None:
        self.database = database
        self.calls: dict[str, dict[str, int]] = {}
        database.query("SET client_min_messages = warning; CREATE EXTENSION IF NOT EXISTS pg_stat_statements")

    def __call__(self, edge: str, name: str) -> None:
        if edge == "begin":
            self.database.query("SELECT pg_stat_statements_reset()")
        else:
            self.calls[name] = json.loads(self.database.query(self.CALLS))

    def add_to(self, report: Report) -> None:
        for phase in report["phases"]:
            if phase["operations"]:
                phase["statements"] = self.calls[phase["name"]]
                phase["statements_per_operation"] = sum(phase["statements"].values()) / phase["operations"]
