"""The plan of the long form on two cores: the seconds that each job may take, and the cores that it keeps busy meanwhile.

The summary of `tests/run all` prints each job's budget beside its duration. A job that exceeds it does not fail.
"""
from dataclasses import replace

from schedule import Job

LIMIT_SECONDS = 100 * 60
CORES = 2
# The jobs that run in parallel. A job that is not listed needs one core for a few seconds.
PARALLEL = {
    "admin": (1500, 1),
    "tests/cluster": (1200, 0.5),
    "federation": (600, 1.5),
}
# The sum for the jobs that are not listed.
OTHER_CORE_SECONDS = 300
# `lint` runs before these jobs, and `speed` after them.
LINT_SECONDS = 60
ALONE = {
}


def seconds() -> dict[str, int]:
    return {name: budget for name, (budget, _) in PARALLEL.items()} | ALONE


def total_seconds() -> float:
    core_seconds = sum(budget * cores for budget, cores in PARALLEL.values()) + OTHER_CORE_SECONDS
    return LINT_SECONDS + core_seconds / CORES + sum(ALONE.values())


def arrange(jobs: list[Job]) -> list[Job]:
    """Starts with the longest jobs, so that none runs alone at the end. A job that needs more than one core must be first."""
    def priority(job: Job) -> tuple[bool, int]:
        return job.cores > 1, PARALLEL.get(job.name, (0,))[0]

    sized = [replace(job, cores=PARALLEL[job.name][1]) if job.name in PARALLEL else job for job in jobs]
    return sorted(sized, key=priority, reverse=True)
