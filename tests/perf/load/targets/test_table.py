"""Tests of the table's arithmetic, and of the choice of measurements."""

import sys
import unittest
from pathlib import Path
from types import SimpleNamespace

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "peers"))

from .measure import DEFAULTS, choose, plan  # noqa: E402
from .table import Results, summary  # noqa: E402


def chosen(names):
    return choose(SimpleNamespace(**DEFAULTS, rows=names, arrivals="even", idle_sessions=10))


def report(cpu=0, p99=0, memory=0, lost=0):
    phase = {"operations": 1, "server": {"cpu_us_per_operation": cpu}, "latency_us": {"p99": p99}}
    return {"phases": [phase], "findings": {"bytes per session": memory}, "faults": {"lost": lost, "troubles": []}}


def table(name, reports, with_before=False):
    """Returns the cells of each row, without its title. `reports` has the runs of the workload `name`, by column."""
    results = Results({column if "/" in column else f"{name}/{column}": runs for column, runs in reports.items()})
    lines = summary(chosen(name), results, with_before).splitlines()[2:]
    return [[cell.strip() for cell in line.split("|")[2:-1]] for line in lines]


CHAT = {"floor": [report(2)], "meerkat-archive": [report(30), report(10), report(9)], "meerkat": [report(5)],
        "prosody": [report(200)], "ejabberd": [report(100)]}


class Table(unittest.TestCase):
    def test_the_median_is_compared_with_the_better_peer_or_the_floor(self):
        self.assertEqual(table("chat", CHAT), [
            ["2.00", "10.0", "100 (ejabberd)", "0.100", "0.11 of the peer", "met"],
            ["2.00", "5.00", "100 (ejabberd)", "2.50", "2 times the floor", "**missed**"]])

    def test_the_durable_floor_includes_the_sync_and_latency_has_its_own_verdict(self):
        reports = {"floor": [report(60)], "floor-sync": [report(118)], "meerkat-archive": [report(177, p99=4100)],
                   "prosody": [report(273, p99=2000)], "ejabberd": [report(300, p99=1000)]}
        self.assertEqual(table("chat-rate-500", reports), [
            ["60.0 + 58.0", "177; 4.10 ms", "273 (prosody); 2.00 ms", "1.50", "1.5 times the floor; 4 ms", "met; **missed**"]])

    def test_a_pair_of_contacts_is_two_subscriptions(self):
        reports = {"meerkat-archive": [report(730)], "prosody": [report(9000)], "ejabberd": [report(5700)]}
        self.assertEqual(table("subscribe", reports),
                         [["", "365", "2,850 (ejabberd)", "0.128", "0.08 of the peer", "**missed**"]])

    def test_memory_has_absolute_targets(self):
        reports = {"meerkat-archive": [report(memory=3001)], "idle-tls/meerkat-archive": [report(memory=9900)]}
        self.assertEqual(table("idle", reports), [["", "3.00 KB; 9.90 KB", "", "", "3 KB; 10 KB", "**missed**; met"]])
        shrunk = {"meerkat-archive": [report(memory=-1270)]}
        self.assertEqual(table("idle", shrunk)[0][-1], "**unknown**; **unknown**")

    def test_the_earlier_binary_has_its_own_figure_and_ratio(self):
        row = table("chat", CHAT | {"meerkat-archive-before": [report(20)]}, with_before=True)[0]
        self.assertEqual(row, ["2.00", "20.0", "10.0", "100 (ejabberd)", "0.200", "0.100", "0.11 of the peer", "met"])

    def test_no_target_is_met_with_faults_or_without_a_measurement(self):
        for change in ({"meerkat-archive": [report(1), report(1, lost=1)]}, {"meerkat-archive": [{"error": "timed out"}]},
                       {"meerkat-archive": [report(0)]}, {"ejabberd": []}):
            with self.subTest(change):
                self.assertEqual(table("chat", CHAT | change)[0][-3:], ["n/a", "0.11 of the peer", "**unknown**"])


class Plan(unittest.TestCase):
    def test_only_the_needed_servers_run_and_each_only_once(self):
        steps = plan(chosen("chat,chat-rate-500,room,idle"), with_before=False)
        self.assertEqual({workload.name: columns for workload, columns in steps.items()}, {
            "chat": ["floor", "meerkat-archive", "prosody", "ejabberd", "meerkat"],
            "chat-rate-500": ["floor", "floor-sync", "meerkat-archive", "prosody", "ejabberd"],
            "room": ["meerkat-archive", "prosody", "ejabberd"],
            "idle": ["meerkat-archive"],
            "idle-tls": ["meerkat-archive"]})

    def test_an_unknown_row_is_rejected(self):
        with self.assertRaises(SystemExit):
            chosen("chat,presence")
