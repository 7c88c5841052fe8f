"""Devices act at random. After each step, deliveries, archives, the inbox and the API must agree with `model.py`."""
import asyncio
import os
from contextlib import ExitStack

import pytest
import steps
from checks import check
from meerkat_tests.databases import PostgresServer
from meerkat_tests.server import Server
from support.clusters import running_cluster
from world import World

pytestmark = pytest.mark.long

# The model expects a room's whole archive as its history.
SETTINGS = {"modules": {"muc": {"history": 100}}}
MAX_ATTEMPTS = 5000


def seeds(usual):
    if "MEERKAT_SEED" in os.environ:
        return [int(os.environ["MEERKAT_SEED"])]
    first = int(os.environ.get("MEERKAT_FIRST_SEED", usual.start))
    return range(first, first + max(len(usual), int(os.environ.get("MEERKAT_SEEDS", 0))))


async def take(world, step, *arguments):
    """Returns whether the step was possible."""
    try:
        changed = await step(world, *arguments)
    except steps.Impossible:
        return False
    await check(world, changed)
    return True


async def take_all(world, deck):
    """Takes the steps in random order, and others as needed to make each one possible."""
    remaining, failures = list(deck), 0
    for _ in range(MAX_ATTEMPTS):
        if not remaining:
            return
        step = world.chance.choice(remaining)
        if await take(world, *step):
            remaining.remove(step)
            failures = 0
        elif (failures := failures + 1) > 2 * len(remaining):
            await take(world, *world.chance.choice(deck))
    raise AssertionError(f"these steps never occurred: {remaining}")


async def play(world, deck):
    try:
        await world.connect()
        await check(world)
        for _ in range(4):
            await take(world, steps.join_muc)
        await take_all(world, deck)
        while await take(world, steps.resume, "the same node"):
            pass
        # The server closes the stream of a device that has counted too many stanzas.
        for device in world.devices.values():
            await device.acknowledge()
        await check(world)
    finally:
        world.disconnect()


def run(nodes, seed, deck):
    """Returns how often each kind of step and outcome occurred."""
    world = World(nodes, seed)
    try:
        asyncio.run(play(world, deck))
    except Exception:
        print(f"MEERKAT_SEED={seed} fails after these steps:", *world.log, sep="\n  ")
        raise
    print(f"MEERKAT_SEED={seed} passes {len(world.log)} steps")
    return world.occurred


@pytest.fixture(scope="module")
def nodes(request, tmp_path_factory):
    """A purge covers the whole domain, so other tests cannot share these servers."""
    count, store = request.param.split("-")
    with ExitStack() as running:
        settings = SETTINGS
        if store == "postgres":
            postgres = running.enter_context(PostgresServer())
            url = f"postgres://{postgres.user}:{postgres.password}@127.0.0.1:{postgres.port}/postgres?sslmode=disable"
            settings = SETTINGS | {"storage": {"main": "postgres", "postgres": {"url": url}}}
        if count == "one":
            servers = [running.enter_context(Server(tmp_path_factory.mktemp("node"), settings))]
        else:
            servers = running.enter_context(running_cluster(tmp_path_factory, settings=settings))
        yield servers
        for server in servers:
            # A node that stops would first hand over the hibernating sessions.
            server.kill()
            server.assert_no_secrets_in_log()


@pytest.mark.parametrize("nodes", ["one-sqlite"], indirect=True)
def test_one_node(nodes):
    assert run(nodes, 1, steps.deck(is_cluster=False))["tombstone after resumption"]


@pytest.mark.parametrize("nodes", ["three-sqlite"], indirect=True)
def test_three_nodes(nodes):
    assert run(nodes, 1, steps.short_deck())["tombstone after resumption"]


@pytest.mark.parametrize("seed", seeds(range(2, 5)))
@pytest.mark.parametrize("nodes", ["one-sqlite", "three-sqlite", "one-postgres", "three-postgres"], indirect=True)
def test_more_seeds(nodes, seed):
    assert run(nodes, seed, steps.deck(is_cluster=len(nodes) > 1))["tombstone after resumption"]
