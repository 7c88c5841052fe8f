"""Kills and cuts under load, with each acknowledged message accounted for."""
import asyncio
import contextlib
import signal

import lab
from checks import long, short
from checks.peers import join
from clients import Correspondent, befriend, client
from servers import Ejabberd, Meerkat, Postgres, Prosody, meerkats


async def under_load(ours, theirs, fault, there=None):
    """Gives the accounts of both directions. Other servers keep nothing for a peer, and what they lose is theirs."""
    here, there = await Correspondent(ours).start(), there or await Correspondent(theirs).start()
    writers = asyncio.gather(here.write(there.jid), there.write(here.jid))
    lab.CLEANUP.get().callback(writers.cancel)

    async def flows():
        before = [len(party.received) for party in (here, there)]
        await lab.until(lambda: len(here.received) > before[0] + 50 and len(there.received) > before[1] + 50, "a flow", 150)

    async def has_all():
        missing = here.missing(there.received)
        if missing and isinstance(theirs, Ejabberd):
            # It leaves a message that comes during an initial presence in its offline store, until the next one.
            there.wire.send("<presence type='unavailable'/><presence/>")
        return not missing

    await flows()
    await fault(flows)
    await flows()
    writers.cancel()
    await lab.until(has_all, lambda: f"to {type(theirs).__name__} {here.account(there.received)}")
    is_meerkat = isinstance(theirs, Meerkat)
    with contextlib.nullcontext() if is_meerkat else contextlib.suppress(AssertionError):
        await lab.until(lambda: not there.missing(here.received), lambda: there.account(here.received), 40 if is_meerkat else 3)
    said = f"to {type(theirs).__name__} {here.account(there.received)}; from it {there.account(here.received)}"
    assert max(here.received.values()) == 1 and (not is_meerkat or max(there.received.values()) == 1), said
    return said


def restarts(*servers):
    async def fault(flows):
        for server in servers:
            await server.stop()
            await server.start()
            await flows()
    return fault


async def with_each_peer(play):
    """ejabberd runs without its archive, which in Mnesia slows down with each message and soon falls behind."""
    async def one(kind):
        return await play(*await asyncio.gather(Meerkat("s2s.retry_seconds = 4").start(), kind().start()))
    return "".join(f"\n    {said}" for said in await asyncio.gather(one(Meerkat), one(Prosody), one(lambda: Ejabberd(modules=""))))


@short
async def two_meerkats_are_killed_in_turn():
    ours, theirs = await Meerkat().start(), await Meerkat().start()
    return await under_load(ours, theirs, restarts(theirs, ours))


@long
async def links_are_cut_for_a_minute():
    async def play(ours, theirs):
        async def fault(_):
            with lab.cut([ours, theirs]):
                await asyncio.sleep(60)
        return await under_load(ours, theirs, fault)
    return await with_each_peer(play)


@long
async def their_server_is_killed():
    async def play(ours, theirs):
        there = await Correspondent(theirs).start()

        async def drains_and_restarts(flows):
            # ejabberd confirms a message while it is still in the mailbox of the recipient's process, and a kill loses it.
            with lab.cut([theirs]):
                before = len(there.acknowledged)
                await lab.until(lambda: len(there.acknowledged) > before + 25, "replies that follow the last messages")
                await theirs.stop()
            await theirs.start()
            await flows()

        return await under_load(ours, theirs, drains_and_restarts if isinstance(theirs, Ejabberd) else restarts(theirs), there)
    return await with_each_peer(play)


@long
async def ours_is_killed():
    return await with_each_peer(lambda ours, theirs: under_load(ours, theirs, restarts(ours)))


@long
async def the_store_is_away():
    database = await Postgres().start()
    ours, theirs = await Meerkat().start(), await Meerkat(database.settings).start()

    async def fault(_):
        await database.stop()
        await asyncio.sleep(12)
        await database.start()

    said = await under_load(ours, theirs, fault)
    assert ", 0 bounced" in said.split(";")[0], said
    return said


@long
async def the_node_of_a_route_dies_or_stops():
    nodes, theirs, said = await meerkats(3), await Meerkat().start(), ""
    contact = await client(theirs)
    for how in (signal.SIGKILL, signal.SIGTERM):
        users = {node: await client(node) for node in nodes}
        for user in users.values():
            await befriend(user, contact)
        route, = await nodes[0].streams(direction="out")
        owner = next(node for node in nodes if route["node"] == f"meerkat@{node.address}")
        other = next(node for node in nodes if node is not owner)
        said += f"\n    {how.name}: " + await under_load(other, theirs, lambda _: owner.stop(how))
        await contact.expect("type='unavailable'", users[owner].full, seconds=60)
        await owner.start()
    return said


@long
async def occupants_are_told_when_a_room_has_forgotten_them():
    nodes, *peers = await asyncio.gather(meerkats(3, "s2s.connect_seconds = 3\ns2s.retry_seconds = 4"), Prosody().start(), Ejabberd().start())
    users = [await client(node) for node in nodes]
    for peer in peers:
        for user in users:
            await join(user, f"hall@conference.{peer.domain}")
    for peer in peers:
        await befriend(users[0], contact := await client(peer))
        await peer.stop()
        users[1].send(f"<message to='{contact.jid}' type='chat'><body>later</body></message>")
        await lab.until(lambda: nodes[0].streams(domain=peer.domain, state="away", waiting=1), "a route that is away")
        shown = await nodes[0].ctl("s2s list") + await nodes[0].ctl(f"s2s status {peer.domain}")
        await peer.start()
        for user in users:
            await user.expect("type='unavailable'", "code='110'", "code='333'", peer.domain)
    return f"\n{shown}"
