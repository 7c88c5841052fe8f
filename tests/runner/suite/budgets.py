"""The plan of the long form on two cores: the seconds that each job may take, and the cores that it keeps busy meanwhile.

The summary of `tests/run all` prints each job's budget beside its duration. A job that exceeds it does not fail.
"""
from dataclasses import replace

from schedule import Job

LIMIT_SECONDS = 100 * 60
CORES = 2
# The jobs that run in parallel. A job that is not listed needs one core for a few seconds.
PARALLEL = {
    "federation": (650, 1.5), "admin": (600, 0.5), "tests/cluster": (1400, 0.5), "helm": (1100, 0.5), "helm-guide": (400, 1),
    "migration": (600, 0.5), "admin-organizations": (750, 0.5), "admin-console": (400, 0.5),
    "docker": (600, 0.5), "chaos": (480, 0.5), "postgres-interop": (450, 0.5), "tests/stores": (330, 1),
    "docker-guides": (400, 0.5), "guides": (400, 0.5), "packaging": (300, 1), "tests/scenarios-replica": (360, 1),
    "tests/meerkatctl": (300, 1), "tests/postgres": (270, 1), "tests/kafka": (250, 1), "tests/access": (210, 1),
    "failover-others": (200, 1), "tests/scenarios": (180, 1), "tests/scenarios-replicas": (160, 1), "tests/compat": (150, 1),
    "upgrade-postgres": (150, 0.5), "upgrade-sqlite": (150, 0.5),
    "fuzz": (120, 1), "interop": (110, 0.5), "count/heap": (110, 1), "chaos-one-node": (100, 0.5), "tests/nodes": (90, 1),
    "storms": (70, 1), "storms/access": (60, 1), "storms/servers": (40, 1), "operators/1": (45, 1),
}
# The sum for the jobs that are not listed.
OTHER_CORE_SECONDS = 500
# `lint` runs before these jobs, and `speed` after them.
LINT_SECONDS = 60
ALONE = {
    "speed/chaos-sqlite": 540, "speed/failover": 45, "speed/admin": 90, "speed/docker": 30, "speed/tests/outages": 150,
    "speed/tests/postgres": 70, "speed/tests/redis": 35, "speed/tests/kafka": 45, "speed/tests/cluster": 20,
    "speed/tests/availability": 215, "speed/tests/uploads": 15, "speed/cluster/timely": 15,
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
