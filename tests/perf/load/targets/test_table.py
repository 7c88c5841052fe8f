"""Tests of the table's arithmetic, and of the choice of measurements."""

import sys
import unittest
from pathlib import Path
from types import SimpleNamespace

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "peers"))

import phones  # noqa: E402
from runs import faults  # noqa: E402

from .measure import DEFAULTS, choose, plan  # noqa: E402
from .table import Results, details, summary  # noqa: E402


def chosen(names):
    return choose(SimpleNamespace(**DEFAULTS, rows=names, arrivals="even", idle_sessions=10))


def report(cpu=0, p99=0, memory=0, lost=0, disk=0, statements=None):
    phase = {"operations": 1, "server": {"cpu_us_per_operation": cpu, "server_disk_bytes_per_operation": disk},
             "latency_us": {"p50": 0, "p99": p99}, "statements_per_operation": statements}
    return {"phases": [phase], "findings": {"bytes per session": memory}, "faults": {"lost": lost, "troubles": []}}


def table(name, reports, with_before=False):
    """Returns the cells of each row, without its title. `reports` has the runs of the workload `name`, by column."""
    results = Results({column if "/" in column else f"{name}/{column}": runs for column, runs in reports.items()})
    lines = summary(chosen(name), results, with_before).splitlines()[2:]
    return [[cell.strip() for cell in line.split("|")[2:-1]] for line in lines]


CHAT = {"meerkat-archive": [report(30), report(10), report(9)], "prosody": [report(200)], "ejabberd": [report(100)]}


class Table(unittest.TestCase):
    def test_the_median_is_compared_with_the_better_peer(self):
        self.assertEqual(table("chat", CHAT), [["10.0", "100 (ejabberd)", "0.100", "0.12 of the peer", "met"]])

    def test_latency_has_its_own_verdict(self):
        reports = {"meerkat-archive": [report(90, p99=5100)], "prosody": [report(300, p99=2000)],
                   "ejabberd": [report(400, p99=1000)]}
        self.assertEqual(table("chat-rate", reports), [
            ["90.0; 5.10 ms", "300 (prosody); 2.00 ms", "0.300", "0.33 of the peer; 5 ms", "met; **missed**"]])

    def test_phones_have_targets_for_cpu_time_disk_writes_and_statements(self) -> None:
        reports = {"meerkat-archive": [report(1400, disk=26000)],
                   "ejabberd-archive": [report(10000, disk=14000)], "meerkat-archive-postgres": [report(statements=4.5)]}
        self.assertEqual(table("phones-chat", reports), [
            ["1,400", "10,000 (ejabberd-archive)", "0.140", "0.15 of ejabberd", "met"],
            ["26.0 KB", "14.0 KB", "", "25 KB", "**missed**"],
            ["4.50 statements", "", "", "5 statements", "met"]])
        self.assertEqual(table("phones-chat", {"meerkat-archive": [report(1400)]})[1][-1], "**unknown**")

    def test_a_pair_of_contacts_is_two_subscriptions(self):
        reports = {"meerkat-archive": [report(730)], "prosody": [report(9000)], "ejabberd": [report(5700)]}
        self.assertEqual(table("subscribe", reports),
                         [["365", "2,850 (ejabberd)", "0.128", "0.08 of the peer", "**missed**"]])

    def test_details_have_the_cpu_time_of_a_database(self) -> None:
        on_postgres = report(800)
        on_postgres["phases"][0]["server"]["database_us_per_operation"] = 600
        results = Results({"subscribe/meerkat-archive": [report(400)], "subscribe/mongooseim-archive": [on_postgres]})
        lines = details(plan(chosen("subscribe"), with_before=False, also=["mongooseim-archive"]), results).splitlines()
        self.assertEqual([line.split("|")[3].strip() for line in (lines[2], lines[-1])],
                         ["CPU time 200 µs", "CPU time 400 µs; database CPU time 300 µs"])

    def test_memory_has_absolute_targets(self):
        reports = {"meerkat-archive": [report(memory=3001)], "idle-tls/meerkat-archive": [report(memory=9900)]}
        self.assertEqual(table("idle", reports), [["3.00 KB; 9.90 KB", "", "", "3 KB; 10 KB", "**missed**; met"]])
        shrunk = {"meerkat-archive": [report(memory=-1270)]}
        self.assertEqual(table("idle", shrunk)[0][-1], "**unknown**; **unknown**")

    def test_the_earlier_binary_has_its_own_figure_and_ratio(self):
        row = table("chat", CHAT | {"meerkat-archive-before": [report(20)]}, with_before=True)[0]
        self.assertEqual(row, ["20.0", "10.0", "100 (ejabberd)", "0.200", "0.100", "0.12 of the peer", "met"])

    def test_no_target_is_met_with_faults_or_without_a_measurement(self):
        for change in ({"meerkat-archive": [report(1), report(1, lost=1)]}, {"meerkat-archive": [{"error": "timed out"}]},
                       {"meerkat-archive": [report(0)]}, {"ejabberd": []}):
            with self.subTest(change):
                self.assertEqual(table("chat", CHAT | change)[0][-3:], ["n/a", "0.12 of the peer", "**unknown**"])


class Phones(unittest.TestCase):
    def test_faults_invalidate_their_operation_and_a_faulty_setup_all(self) -> None:
        for faulty, expected in (("setup", [True, True]), ("start", [True, False]), (None, [False, False])):
            combined = phones.combine([report(lost=int(name == faulty)) | {"scenario": f"phones-{name}"}
                                       for name in ("setup", "start", "chat")])
            self.assertEqual([faults(phones.only(row, combined)) for row in ("phones-start", "phones-chat")], expected)
            self.assertEqual(faults(combined), any(expected))


class Plan(unittest.TestCase):
    def test_only_the_needed_servers_run_and_each_only_once(self):
        steps = plan(chosen("chat,chat-rate-500,room,idle"), with_before=False)
        self.assertEqual({workload.name: columns for workload, columns in steps.items()}, {
            "chat": ["meerkat-archive", "prosody", "ejabberd"],
            "chat-rate-500": ["meerkat-archive", "prosody", "ejabberd"],
            "room": ["meerkat-archive", "prosody", "ejabberd"],
            "idle": ["meerkat-archive"],
            "idle-tls": ["meerkat-archive"]})

    def test_additional_servers_run_once_in_every_workload(self) -> None:
        steps = plan(chosen("room,idle"), with_before=False, also=["prosody", "ejabberd", "mongooseim-archive"])
        self.assertEqual(list(steps.values()), [["meerkat-archive", "prosody", "ejabberd", "mongooseim-archive"]] * 3)

    def test_the_chosen_operations_of_phones_share_one_command(self) -> None:
        steps = plan(chosen("phones-start,phones-group"), with_before=False)
        self.assertEqual([workload.command[1] for workload in steps], ["setup,start,group"] * 2)

    def test_an_unknown_row_is_rejected(self):
        with self.assertRaises(SystemExit):
            chosen("chat,presence")
