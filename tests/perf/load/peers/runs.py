"""What a report of the tool says about the machine and about faults, and the wait for a quiet machine."""

import time
from pathlib import Path


def disturbance(report):
    """What neither the server nor the tool used, in percent of a core; a failed run is repeated, too."""
    if "error" in report:
        return float("inf")
    return max((phase["others_cpu_percent"] or 0 for phase in report["phases"]), default=0)


def wait_until_quiet(options):
    deadline = time.monotonic() + options.patience
    while time.monotonic() < deadline:
        before = busy_ticks()
        time.sleep(1)
        # A hundred ticks a second are one core.
        if busy_ticks() - before <= options.quiet_percent:
            return


def busy_ticks():
    fields = Path("/proc/stat").read_text().split("\n", 1)[0].split()[1:]
    user, nice, system, _idle, _iowait, irq, softirq = map(int, fields[:7])
    return user + nice + system + irq + softirq


def faults(report):
    if "error" in report:
        return True
    return any(value for name, value in report["faults"].items() if name != "troubles")
