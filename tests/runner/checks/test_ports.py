"""Tests tests/support/python/ports.py, and the port ranges that tests/run gives to its jobs."""
import contextlib
import io
import os
import socket
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "support/python"), str(TESTS / "runner/suite")]
import ports  # noqa: E402
from schedule import Job, Schedule  # noqa: E402

# Prints reserved ports, and keeps them until its input closes.
HOLDER = "import ports, sys; print(*(ports.free_port() for _ in range(10)), flush=True); sys.stdin.read()"


def with_range(first, last):
    return mock.patch.dict(os.environ, MEERKAT_PORTS=f"{first}-{last}")


def run_jobs(jobs):
    """Runs the jobs with enough cores for all of them. Returns the output of each."""
    with tempfile.TemporaryDirectory() as logs, contextlib.redirect_stdout(io.StringIO()):
        schedule = Schedule(Path(logs), cores=len(jobs))
        schedule.run(jobs)
        return [(Path(logs) / f"{done.name}.log").read_text() for done in schedule.done]


class Reservations(unittest.TestCase):
    def test_threads_and_processes_get_distinct_ports(self):
        with contextlib.ExitStack() as stack:
            holders = [
                stack.enter_context(subprocess.Popen([sys.executable, "-B", "-c", HOLDER], cwd=TESTS / "support/python",
                                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE))
                for _ in range(3)
            ]
            with ThreadPoolExecutor(4) as threads:
                taken = list(threads.map(lambda _: ports.free_port(), range(20)))
            taken += [int(port) for holder in holders for port in holder.stdout.readline().split()]
        self.assertEqual(len(set(taken)), 50)
        self.assertLessEqual(set(taken), set(ports.usable_ports()))

    def test_an_ephemeral_port_is_never_reserved(self):
        ephemeral = ports.ephemeral_range()
        with with_range(ephemeral[0], ephemeral[-1]), self.assertRaisesRegex(RuntimeError, "no free port"):
            ports.free_port()

    def test_a_port_that_another_program_listens_on_is_skipped(self):
        with socket.create_server(("127.0.0.2", 0)) as listener:
            port = listener.getsockname()[1]
            with with_range(port, port), mock.patch.object(ports, "ephemeral_range", return_value=range(0)):
                self.assertRaisesRegex(RuntimeError, "no free port", ports.free_port)


class Jobs(unittest.TestCase):
    def test_each_job_has_its_own_range(self):
        service = ports.free_port()
        outputs = run_jobs([Job(f"job{number}", ["printenv", "MEERKAT_PORTS"]) for number in range(5)])
        ranges = [set(range(int(first), int(last) + 1)) for first, last in (text.split("-") for text in outputs)]
        self.assertEqual(len(ranges), 5)
        self.assertEqual(len(set().union(*ranges)), sum(map(len, ranges)))
        self.assertTrue(all(own and service not in own for own in ranges))

    def test_jobs_on_the_standard_ports_take_turns(self):
        schedule, job = Schedule(None, cores=4), Job("first", [], uses_standard_ports=True)
        schedule._occupy(job)
        self.assertFalse(schedule._has_room(Job("second", [], uses_standard_ports=True)))
        self.assertTrue(schedule._has_room(Job("other", [])))
        schedule._release(job)
        self.assertTrue(schedule._has_room(Job("second", [], uses_standard_ports=True)))
