"""The plan of the long form on two cores: the seconds that each job may take, and the cores that it keeps busy meanwhile.

The summary of `tests/run all` prints each job's budget beside its duration. A job that exceeds it does not fail.
"""
from dataclasses import replace

from schedule import Job

LIMIT_SECONDS = 100 * 60
CORES = 2
# The jobs that run in parallel. A job that is not listed needs one core for a few seconds.
PARALLEL = {
    "federation": (580, 1.5), "admin": (1200, 1), "tests/cluster": (1200, 0.5), "helm": (900, 0.5), "migration": (600, 1),
    "docker": (600, 0.5), "chaos": (600, 0.5), "docker-guides": (400, 0.5), "guides": (400, 0.5), "packaging": (400, 1),
    "tests/scenarios-replica": (400, 1), "tests/scenarios-replicas": (300, 1), "tests/scenarios": (170, 1),
    "failover-others": (350, 1), "tests/postgres": (350, 1), "tests/stores": (250, 1), "tests/meerkatctl": (250, 1),
    "tests/compat": (200, 1), "postgres-interop": (200, 1), "interop": (200, 0.5), "tests/kafka": (200, 0.5),
    "upgrade-differing": (200, 0.5), "upgrade-2544951": (150, 0.5), "upgrade-6676382": (150, 0.5),
    "upgrade-e7a1fcc9": (150, 0.5), "upgrade-aad33ea2": (150, 0.5), "upgrade-sqlite": (150, 0.5),
    "chaos-one-node": (150, 0.5), "tests/nodes": (150, 1), "tests/access": (120, 1), "fuzz": (120, 1),
    "storms/access": (100, 1), "count/heap": (100, 1), "storms/servers": (60, 1), "storms": (50, 1),
    "operators/1": (40, 1), "upgrade-tokens": (40, 1),
}
# The sum for the jobs that are not listed.
OTHER_CORE_SECONDS = 400
# `lint` runs before these jobs, and `speed` after them.
LINT_SECONDS = 60
ALONE = {
    "speed/chaos-sqlite": 540, "speed/failover": 125, "speed/admin": 120, "speed/docker": 30, "speed/tests/outages": 150,
    "speed/tests/postgres": 100, "speed/tests/redis": 30, "speed/tests/kafka": 30, "speed/tests/cluster": 20,
    "speed/tests/uploads": 15, "speed/cluster/timely": 15,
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
