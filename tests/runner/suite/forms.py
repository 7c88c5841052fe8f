"""The forms of the suite. The long form and `soak` have the same jobs, and differ only in these parameters."""
import fnmatch
import random
from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Form:
    # The word after `tests/run`.
    name: str
    # The first seed of all randomized jobs, or None for their fixed seeds.
    seed: int | None
    sqlite_kills: int
    postgres_kills: int
    operator_seeds: int
    simulation_seeds: int
    access_seeds: int
    server_seeds: int
    fuzz_seconds: int
    fault_seconds: int
    one_node_fault_seconds: int
    # The time under load, which the mixes of versions share.
    upgrade_seconds: int
    # The duration of database and broker outages, or None for each test's default.
    outage_seconds: int | None
    directory_users: int
    rooms: int
    # The sessions that never read, in a flood of a server with room for 200.
    flood_readers: int
    # For each setup of tests/scenarios/main.rs, one in so many scenarios runs.
    scenario_strides: dict[str, int]
    # The fault jobs, as glob patterns, that run under full load, and that `speed` runs alone with their thresholds.
    timed: tuple[str, ...]
    # The jobs that test the programs that ship. These need less CPU time than the test build, but have no debug assertions.
    shipped: tuple[str, ...]
    # The factor for the jobs' time limits.
    patience: int

    @property
    def is_long(self) -> bool:
        return self.name != "short"

    def is_timed(self, job: str) -> bool:
        return any(fnmatch.fnmatchcase(job, pattern) for pattern in self.timed)


DEPLOYMENTS = ("docker", "docker-guides", "guides", "helm", "helm-guide")
SOAK = Form(
    name="soak", seed=None, sqlite_kills=200, postgres_kills=50, operator_seeds=500, simulation_seeds=100, access_seeds=200,
    server_seeds=60, fuzz_seconds=60, fault_seconds=60, one_node_fault_seconds=20, upgrade_seconds=60, outage_seconds=60,
    directory_users=20_000, rooms=1_000_000, flood_readers=2_000, timed=("*",), shipped=DEPLOYMENTS, patience=4,
    scenario_strides={"one-node": 1, "two-nodes": 1, "one-replica": 1, "three-replicas": 1})
LONG = Form(
    name="all", seed=None, sqlite_kills=40, postgres_kills=10, operator_seeds=10, simulation_seeds=8, access_seeds=8,
    server_seeds=6, fuzz_seconds=10, fault_seconds=10, one_node_fault_seconds=10, upgrade_seconds=18, outage_seconds=15,
    directory_users=2_000, rooms=100_000, flood_readers=600, scenario_strides=SOAK.scenario_strides | {"three-replicas": 8},
    timed=("chaos-sqlite", "failover"), patience=2,
    shipped=(*DEPLOYMENTS, "admin", "admin-console", "admin-organizations", "federation", "migration", "postgres-interop"))
SHORT = replace(LONG, name="short", sqlite_kills=10, postgres_kills=2, operator_seeds=1, outage_seconds=None,
                timed=("chaos",), shipped=(), patience=1,
                scenario_strides={"one-node": 1, "two-nodes": 8, "one-replica": 20})


def soak(seed: int | None = None) -> Form:
    """Returns the form `soak`, by default with a new seed. libFuzzer takes 0 for "any", and at most 32 bits."""
    return replace(SOAK, seed=seed or random.randrange(1, 10**9))
