"""Domains that come and go while the server runs."""
import lab
from checks import long
from checks.peers import join
from clients import befriend, client
from servers import Meerkat, meerkats


async def life_of_a_domain(count):
    nodes, other = await meerkats(count, 'tls.seal_key = "the seal of the lab"'), await Meerkat().start()
    first, last, name = nodes[0], nodes[-1], f"tenant-of-{nodes[0].domain}"
    lab.publish(f"{name}. A {last.address}", f"conference.{name}. A {last.address}")
    pem = lab.certificate(name)
    assert f"not for {name}" in await first.ctl(f"domain add {name} --certificate {other.pem} --key {other.pem}", 1)
    await first.ctl(f"domain add {name} --certificate {pem} --key {other.pem}", 1)
    assert "general.hosts" in await first.ctl(f"domain remove {first.domain}", 1)
    await first.ctl(f"domain add {name.upper()} --certificate {pem} --key {pem}")
    key_line = pem.read_bytes().splitlines()[-3]
    assert not any(key_line in file.read_bytes() for file in first.folder.glob("data/meerkat.db*"))
    juliet, romeo = await client(last, domain=name), await client(other)
    await befriend(romeo, juliet)
    neighbour, rooms = await client(first), [f"hall{number}@conference.{name}" for number in range(2 * count)]
    for room in rooms:
        await join(juliet, room)
        juliet.send(f"<message type='groupchat' to='{room}'><body>welcome</body></message>")
        await juliet.expect("<body>welcome", room)
        await join(romeo, room)
        await join(neighbour, room)

    await first.ctl(f"domain disable {name}")
    await juliet.expect("host-gone")
    await romeo.expect("type='unavailable'", juliet.full)
    for room in rooms:
        for occupant in (romeo, neighbour):
            await occupant.expect("type='unavailable'", f"{room}/{occupant.user}", "code='332'")
    assert f"{name}  disabled, 1 account" in await last.ctl("domain list")
    await first.ctl(f"domain enable {name}")
    await last.stop()
    await last.start()
    assert "nothing has changed" in await last.ctl("server reload")
    juliet = await client(last, juliet.user, name)
    await juliet.expect("<presence", romeo.full)

    await first.ctl(f"domain remove {name}")
    await lab.until(lambda: first.ctl(f"domain add {name}", None), "the end of the removal")
    assert "enabled, 0 accounts" in await last.ctl(f"domain details {name}")


@long
async def a_domain_comes_and_goes():
    await life_of_a_domain(1)


@long
async def a_domain_comes_and_goes_on_three_nodes():
    await life_of_a_domain(3)


@long
async def a_disabled_domain_notifies_guests_of_rooms_that_are_not_loaded():
    server, other = await Meerkat('tls.seal_key = "the seal of the lab"').start(), await Meerkat().start()
    name = f"tenant-of-{server.domain}"
    room = f"hall@conference.{name}"
    lab.publish(f"{name}. A {server.address}", f"conference.{name}. A {server.address}")
    pem = lab.certificate(name)
    await server.ctl(f"domain add {name} --certificate {pem} --key {pem}")
    await server.ctl(f"muc createInstantRoom --room {room} --owner owner@{other.domain}")
    await join(guest := await client(other), room)
    await server.stop()
    await server.start()
    await server.ctl(f"domain disable {name}")
    await guest.expect("type='unavailable'", f"{room}/{guest.user}", "code='332'")


@long
async def many_domains_share_streams():
    ours, theirs = await Meerkat().start(), await Meerkat().start()
    romeo = await client(theirs)
    for name in (f"d{number}.{ours.domain}" for number in range(11)):
        lab.publish(f"{name}. A {ours.address}")
        await ours.ctl(f"domain add {name}")
        await ours.ctl(f"stanza sendMessage --from {name} --to {romeo.jid} --body hello")
        await romeo.expect(f"from='{name}'")
    incoming = await theirs.streams(direction="in")
    assert (len(incoming), len({stream["address"] for stream in incoming})) == (11, 8), incoming
