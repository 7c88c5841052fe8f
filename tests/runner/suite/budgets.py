"""The plan of the tests on two cores: the seconds that each job may take, and the cores that it keeps busy meanwhile.

The summary prints each job's budget beside its duration. A job that exceeds it does not fail.
"""
from dataclasses import replace
from typing import NamedTuple

from forms import Form
from schedule import Job


class Budget(NamedTuple):
    short: int
    long: int
    cores: float


# For the tests of each form, after its builds.
LIMIT_SECONDS = {"short": 10 * 60, "all": 100 * 60}
CORES = 2
# The jobs that run in parallel. A job that is not listed needs one core for a few seconds.
PARALLEL = {
    "federation": Budget(90, 650, 1.5),
    "tests/cluster": Budget(100, 1400, 0.5),
    "helm": Budget(0, 1100, 0.5),
    "admin-organizations": Budget(0, 750, 0.5),
    "admin": Budget(240, 600, 0.5),
    "migration": Budget(60, 600, 0.5),
    "docker": Budget(70, 600, 0.5),
    "chaos": Budget(40, 480, 0.5),
    "postgres-interop": Budget(20, 450, 0.5),
    "admin-console": Budget(0, 400, 0.5),
    "docker-guides": Budget(0, 400, 0.5),
    "guides": Budget(0, 400, 0.5),
    "helm-guide": Budget(0, 400, 1),
    "scenarios/one-replica": Budget(15, 360, 1),
    "tests/stores": Budget(60, 330, 1),
    "packaging": Budget(10, 300, 1),
    "tests/meerkatctl": Budget(60, 300, 1),
    "tests/postgres": Budget(60, 270, 1),
    "tests/kafka": Budget(40, 250, 1),
    "tests/access": Budget(30, 210, 1),
    "failover-others": Budget(0, 200, 1),
    "scenarios/three-replicas": Budget(0, 160, 1),
    "tests/compat": Budget(30, 150, 1),
    "scenarios/two-nodes": Budget(40, 150, 1),
    "upgrade-postgres": Budget(0, 150, 0.5),
    "upgrade-sqlite": Budget(0, 150, 0.5),
    "cargo": Budget(0, 120, 1),
    "fuzz": Budget(0, 120, 1),
    "interop": Budget(70, 110, 0.5),
    "count/heap": Budget(0, 110, 1),
    "chaos-one-node": Budget(0, 100, 0.5),
    "tests/cold": Budget(25, 100, 1),
    "tests/outages": Budget(40, 100, 0.5),
    "tests/nodes": Budget(40, 90, 1),
    "storms": Budget(0, 70, 1),
    "storms/access": Budget(0, 60, 1),
    "chart": Budget(20, 50, 1),
    "monitoring": Budget(10, 50, 0.5),
    "count/phones": Budget(50, 50, 0.5),
    "operators/1": Budget(15, 45, 1),
    "storms/servers": Budget(0, 40, 1),
}
# The sum for the jobs that are not listed.
OTHER_CORE_SECONDS = {"short": 200, "all": 400}
# `lint` runs before these jobs, and `speed` after them.
LINT_SECONDS = 30
ALONE = {
    "speed/chaos-sqlite": 540, "speed/failover": 45, "speed/admin": 90, "speed/docker": 30, "speed/tests/outages": 150,
    "speed/tests/postgres": 70, "speed/tests/redis": 35, "speed/tests/kafka": 45, "speed/tests/cluster": 20,
    "speed/tests/availability": 215, "speed/tests/uploads": 15, "speed/cluster/timely": 15,
}


def seconds(form: Form) -> dict[str, int]:
    """`soak` has no budget of its own, and gets that of the long form."""
    if form.is_long:
        return {name: budget.long for name, budget in PARALLEL.items()} | ALONE
    return {name: budget.short for name, budget in PARALLEL.items() if budget.short}


def total_seconds(form: Form) -> float:
    planned = seconds(form)
    core_seconds = sum(planned.get(name, 0) * budget.cores for name, budget in PARALLEL.items())
    return LINT_SECONDS + (core_seconds + OTHER_CORE_SECONDS[form.name]) / CORES + sum(planned.get(name, 0) for name in ALONE)


def arrange(jobs: list[Job], form: Form) -> list[Job]:
    """Starts with the longest jobs, so that none runs alone at the end. A job that needs more than one core must be first."""
    planned = seconds(form)
    sized = [replace(job, cores=PARALLEL[job.name].cores) if job.name in PARALLEL else job for job in jobs]
    return sorted(sized, key=lambda job: (job.cores > 1, planned.get(job.name, 0)), reverse=True)
