"""Two servers of one kind on one core under the load tool; the memory of idle streams and of occupants;
the take-over of rooms; a room with push; PubSub; the TURN relay; a large group."""
import asyncio
import ctypes
import json
import os
import re
import signal
import statistics
import time
import types
from datetime import datetime
from pathlib import Path

import lab
from checks.calls import credentials, enable_turn, uclient
from checks.groups import create_accounts
from checks.pubsub import NICK
from checks.rooms import owner_nodes
from clients import client
from devices import form
from namespaces import Namespace
from servers import BINARY, Ejabberd, Meerkat, Prosody, meerkats
from wire import JOIN, SM, Scripted, Wire, chat

UNBOUNDED = 's2s.bytes_per_second = "none"\ns2s.new_domains_per_hour = "none"\nmodules.muc.lock_new_rooms = false\n'
KINDS = {
    "Meerkat": lambda: Meerkat(UNBOUNDED + "modules.mam.enabled = false"),
    "Meerkat with archives": lambda: Meerkat(UNBOUNDED),
    "Prosody": lambda: Prosody(modules=""),
    "ejabberd": lambda: Ejabberd(modules=""),
}
RUNS, DOMAINS, ROOMS, SESSIONS = 3, 1000, 10_000, 1000


def tool(server, words):
    return json.loads(lab.shell(f"taskset -c 1 {BINARY.with_name('meerkat-load')} {words} --host {server.address} --domain {server.domain} --json"))


async def compare(name, make):
    one, other = make(), make()
    for server in (one, other):
        server.command = ["taskset", "-c", "0", *server.command]
        await server.start()
        tool(server, "register --count 100")
    within = f"chat --pairs 50 --warmup 1 --duration 3 --pid {one.process.pid} --database-pid {other.process.pid}"
    across = f"{within} --across {other.address}:5222 --across-domain {other.domain}"
    runs = [tool(one, across)["phases"][0] for _ in range(RUNS)]
    cpu = sorted(run["server"]["cpu_us_per_operation"] + run["server"]["database_us_per_operation"] for run in runs)
    near, far = (tool(one, f"{words} --rate 200")["phases"][0]["latency_us"]["p50"] / 1000 for words in (within, across))
    print(f"| {name} | {statistics.median(cpu):.1f} us ({cpu[0]:.1f} to {cpu[-1]:.1f}) | {near:.2f} ms | {far:.2f} ms |", flush=True)
    await asyncio.gather(one.stop(), other.stop())


async def resident(server):
    # Streams give their buffers back after two quiet ticks.
    await asyncio.sleep(4)
    return int(re.search(r"RssAnon:\s*(\d+)", Path(f"/proc/{server.process.pid}/status").read_text())[1])


async def idle_streams():
    server, peer = await Meerkat(UNBOUNDED).start(), await Scripted().start()
    juliet, names = await client(server), [f"d{number}.{peer.domain}" for number in range(2 * DOMAINS + 50)]
    lab.publish(*(f"{name}. A {peer.address}" for name in names))

    async def outgoing(name):
        juliet.send(chat(f"romeo@{name}", "hello"))
        stream = await peer.stream()
        await stream.expect("<r ")
        stream.send(f"<a {SM} h='1'/>")
        return stream

    async def incoming(name):
        stream = await peer.call(server, domain=name)
        await stream.ask(f"<enable {SM}/>{chat(juliet.jid, 'hello', f'romeo@{name}')}<r {SM}/>", "h='1'")
        return stream

    streams = []
    for direction in (outgoing, incoming):
        streams += [await direction(name) for name in names[2 * DOMAINS:]]
        for first in (0, DOMAINS):
            before = await resident(server)
            streams += [await direction(name) for name in names[first:first + DOMAINS]]
            print(f"idle {direction.__name__} streams {first} to {first + DOMAINS}: {(await resident(server) - before) / DOMAINS:.1f} KB each", flush=True)
    await server.stop()


async def occupants():
    """Sessions that are there already join all of 100 rooms, one session after the other. The first ten warm the heap up."""
    for name in ("Meerkat with archives", "Prosody", "ejabberd"):
        server, wires = await KINDS[name]().start(), []
        for number in range(110):
            wires.append(await Wire.to_server(server))
            await wires[-1].log_in(f"user{number}")
        readers = []
        for number, wire in enumerate(wires):
            if number == 10:
                before = await resident(server)
            for room in range(100):
                await wire.ask(f"<presence to='room{room}@conference.{server.domain}/nick{number}'>{JOIN}</presence>", "<subject")
            readers.append(asyncio.create_task(discard(wire)))
        print(f"an occupant of {name}: {(await resident(server) - before) / 10_000:.2f} KB", flush=True)
        await server.stop()


async def discard(wire):
    while await wire.read():
        wire.text = ""


async def take_over():
    """Sessions on two nodes say something in each room of the third, when that has just been killed."""
    nodes = await meerkats(3, "modules.muc = { lock_new_rooms = false, rooms_per_day = 100000 }")
    # The owner node is known only of a room that exists.
    names = [f"room{number}@conference.{nodes[0].domain}" for number in range(3 * ROOMS)]

    async def enter(number):
        wire = await Wire.to_server(nodes[number % 2])
        await wire.log_in(f"user{number}")
        for room in names[number::SESSIONS]:
            await wire.ask(f"<presence to='{room}/nick'>{JOIN}</presence>", "<subject")
        return wire

    async def speak(number):
        lost = [room for room in names[number::SESSIONS] if owners[room] == f"meerkat@{nodes[2].address}"]
        wires[number].send("".join(f"<message to='{room}' type='groupchat'><body>here</body></message>" for room in lost))
        for _ in lost:
            await wires[number].expect("<stanza-id")
        return len(lost)

    wires = []
    for first in range(0, SESSIONS, 50):
        wires += await asyncio.gather(*map(enter, range(first, first + 50)))
    owners = await owner_nodes(nodes[0])
    await nodes[2].stop()
    count, served = sum(await asyncio.gather(*map(speak, range(SESSIONS)))), time.time()
    down = min(datetime.fromisoformat(stamp).timestamp() for node in nodes[:2] for stamp in re.findall(r"(?m)^(\S+Z) .*, declared down", node.log()))
    print(f"{count} rooms have each saved and sent a message {served - down:.2f} s after their node was declared down", flush=True)
    await asyncio.gather(nodes[0].stop(), nodes[1].stop())


async def sleeping_members():
    """A members-only room with 100 members online and 900 asleep with push. The server has one core, all clients the other."""
    print("| 900 members are | median at 20/s | 99th percentile | server CPU per message | notifications "
          "| burst of 1,000 | its server CPU per message |")
    print("|---|---|---|---|---|---|---|")
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {1})
    for state in ("offline", "hibernating"):
        await room_with_sleepers(state)
    os.sched_setaffinity(0, cores)


async def room_with_sleepers(state):
    server = Meerkat(UNBOUNDED + "c2s.resume_seconds = 3600")
    server.command = ["taskset", "-c", "0", *server.command]
    await server.start()
    room, notified = f"family@conference.{server.domain}", []

    async def log_in(name):
        wire = await Wire.to_server(server)
        await wire.log_in(name)
        return wire

    async def join(wire, name):
        await wire.ask(f"<presence to='{room}/{name}'>{JOIN}</presence>", "<subject")

    async def administer(namespace, content):
        query = f"<query xmlns='http://jabber.org/protocol/muc#{namespace}'>{content}</query>"
        answer = await owner.ask(f"<iq type='set' id='admin' to='{room}'>{query}</iq>", "<iq[^>]*id='admin'[^>]*>")
        assert "type='result'" in answer, answer[-500:]

    async def push_service(wire):
        while await wire.read():
            complete, _, wire.text = wire.text.rpartition("</iq>")
            ids = re.findall("<iq[^>]* id='([^']*)'", complete)
            notified.extend(ids)
            wire.send("".join(f"<iq type='result' id='{id}' to='{server.domain}'/>" for id in ids))

    async def speak(numbers):
        """Seconds until the sender has the room's echo of the last."""
        began = time.perf_counter()
        owner.send("".join(f"<message to='{room}' type='groupchat'><body>number {one}.</body></message>" for one in numbers))
        await owner.expect(f"number {numbers[-1]}\\.")
        return time.perf_counter() - began

    owner = await log_in("member0")
    await join(owner, "member0")
    # A registration would end the affiliations of its name.
    for number in range(1, 1000):
        wire = await Wire.to_server(server)
        await wire.register(f"member{number}")
        wire.writer.close()
    # Members come first: a members-only room would invite each of them.
    for first in range(1, 1000, 111):
        jids = (f"member{number}@{server.domain}" for number in range(first, first + 111))
        await administer("admin", "".join(f"<item affiliation='member' jid='{jid}'/>" for jid in jids))
    await administer("owner", form({"muc#roomconfig_membersonly": 1, "muc#roomconfig_persistentroom": 1}))
    tasks = [asyncio.create_task(push_service(await log_in("service")))]
    for number in range(1, 1000):
        wire, sleeps = await log_in(f"member{number}"), number <= 900
        if sleeps:
            enable = f"<enable xmlns='urn:xmpp:push:0' jid='service@{server.domain}/r' node='{number}'/>"
            await wire.ask(f"<iq type='set' id='push'>{enable}</iq>", "id='push'")
        if sleeps and state == "hibernating":
            await wire.ask(f"<enable {SM} resume='true'/>", "<enabled")
        if not sleeps or state == "hibernating":
            await join(wire, f"member{number}")
        if sleeps:
            wire.abort()
        else:
            tasks.append(asyncio.create_task(discard(wire)))
    await speak([0])
    before, notified[:], latencies = processor_time(server), [], []
    for number in range(1, 401):
        latencies.append(await speak([number]))
        await asyncio.sleep(max(0, 0.05 - latencies[-1]))
    paced, count, before = (processor_time(server) - before) / 400, len(notified), processor_time(server)
    burst = await speak(range(1000, 2000))
    print(f"| {state} | {statistics.median(latencies) * 1000:.2f} ms | {sorted(latencies)[395] * 1000:.2f} ms "
          f"| {paced:.0f} us | {count} | {burst:.2f} s | {(processor_time(server) - before) / 1000:.0f} us |", flush=True)
    for task in tasks:
        task.cancel()
    await server.stop()


def processor_time(server):
    """In microseconds, including threads that have exited, as those that hash passwords do."""
    clock = ctypes.c_int()
    assert ctypes.CDLL(None).clock_getcpuclockid(server.process.pid, ctypes.byref(clock)) == 0
    return time.clock_gettime_ns(clock.value) / 1000


def store_time(server):
    """In microseconds, of SQLite's threads."""
    tasks = Path(f"/proc/{server.process.pid}/task").iterdir()
    return sum(int((task / "schedstat").read_text().split()[0]) for task in tasks if "sqlite" in (task / "comm").read_text()) / 1000


def pubsub(request, to="", type="set"):
    return f"<iq type='{type}' id='q' {to}><pubsub xmlns='http://jabber.org/protocol/pubsub'>{request}</pubsub></iq>"


def item(node):
    return f"<publish node='{node}'><item id='current'><nick xmlns='{NICK}'>Romeo</nick></item></publish>"


async def many_nodes():
    """A service of 10 nodes and one of 10 000 take turns."""
    services = []
    for count in (10, 10_000):
        server = await Meerkat('modules.pubsub.publishes_per_second = "none"').start()
        wire, to = await Wire.to_server(server), f"to='pubsub.{server.domain}'"
        await wire.log_in("load0")
        tool(server, "register --count 20 --prefix user")
        for node in range(count):
            await wire.ask(pubsub(item(node), to), "</publish>")
        services.append((count, server, wire, to, []))
    for count, server, wire, to, runs in services * 5:
        runs.append([])
        for request in (lambda node: pubsub(item(node), to), lambda node: pubsub(f"<items node='{node}'/>", to, "get")):
            before = processor_time(server)
            for turn in range(1000):
                await wire.ask(request(turn * 7919 % count), "</pubsub></iq>")
            runs[-1].append((processor_time(server) - before) / 1000)
        logins = tool(server, f"login --prefix user --accounts 20 --presence --warmup 0 --duration 1 --pid {server.process.pid}")
        runs[-1].append(logins["phases"][0]["server"]["cpu_us_per_operation"])
    for count, *_, runs in services:
        print(f"{count} nodes: publish, fetch, login take", *(f"{statistics.median(each):.0f}" for each in zip(*runs)), "us", flush=True)


async def last_items():
    """A login that is given an item of each of 200 contacts: after a start of the server, and again."""
    server = await Meerkat().start()
    juliet = await client(server)
    for number in range(200):
        wire = await Wire.to_server(server)
        await wire.log_in(f"contact{number}")
        await wire.ask(f"<presence type='subscribed' to='{juliet.jid}'/>{pubsub(item(NICK))}", "</publish>")
        juliet.send(f"<presence type='subscribe' to='contact{number}@{server.domain}'/>")
    await juliet.expect("contact199", "subscription='to'")
    await server.stop(signal.SIGTERM)
    await server.start()
    for name in ("first", "second", "third"):
        party = await client(server, juliet.user)
        await party.xmpp["xep_0030"].add_feature(f"{NICK}+notify")
        await party.xmpp["xep_0115"].update_caps(broadcast=False)
        store, whole = store_time(server), processor_time(server)
        party.xmpp.send_presence()
        await lab.until(lambda: len(party.find("<event")) >= 200, "200 items")
        print(f"200 last items, {name} login: {store_time(server) - store:.0f} us of the store, "
              f"{processor_time(server) - whole:.0f} us in all", flush=True)
        await party.xmpp.disconnect()


async def pairs():
    print("| pair | CPU of both per message | median at 200/s, within one | between two |\n|---|---|---|---|")
    for name, make in KINDS.items():
        await compare(name, make)


async def relayed_packets():
    """Ten calls of coturn's client to an echo server, in turns through Meerkat and coturn."""
    peer, server = await Namespace().start(), Meerkat()
    lab.spawn([*peer.prefix, "turnutils_peer", f"-L{peer.address}"], server.folder / "peer.log")
    await enable_turn(server, f", allocations_per_account = 99, private_peers = {[peer.address]}")
    coturn = types.SimpleNamespace(address=lab.new_host("turn")[1])
    options = f"-n -L {coturn.address} -E {coturn.address} -a -u user:secret -r lab --no-cli --no-tls --no-dtls --db=turn.db --pidfile=turn.pid"
    coturn.process = lab.spawn(["turnserver", *options.split(), "--log-file=stdout"], server.folder / "coturn.log")
    await lab.listens(coturn.address, 3478)
    logins = {"Meerkat": (server, await credentials(await client(server))), "coturn": (coturn, ("user", "secret"))}
    for mode, option in (("UDP, channels", ""), ("UDP, indications", "-s"), ("TCP, channels", "-t")):
        results = {name: [] for name in logins}
        for name, (relay, login) in list(logins.items()) * 3:
            began = processor_time(relay)
            output = await uclient(relay.address, login, f"{option} -c -m 10 -n 2000 -l 1000 -z 2 -e {peer.address}")
            sent, received = map(int, re.findall(r"tot_send_msgs=(\d+), tot_recv_msgs=(\d+)", output)[-1])
            results[name].append(f"{(processor_time(relay) - began) / (sent + received):.1f} us ({sent - received} lost)")
        print(f"{mode}: {results}", flush=True)


async def large_group():
    await time_large_group("SQLite", [await Meerkat().start()])


async def large_group_on_postgres():
    await time_large_group("three nodes on PostgreSQL", await meerkats(3))


async def large_group_on_replicas():
    await time_large_group("three nodes on SQLite", await meerkats(3, on_postgres=False))


async def time_large_group(label, nodes):
    """The time to give 500 accounts each other as contacts and to undo that, and the latency of another chat."""
    server = nodes[0]
    members, romeo, juliet = await create_accounts(server, 500), await Wire.to_server(server), await Wire.to_server(server)
    await asyncio.gather(romeo.log_in("romeo"), juliet.log_in("juliet"))
    group = f"--domain {server.domain} --name All"

    async def chat_during(command, seconds=0):
        times, start = [], time.monotonic()
        await server.ctl(command)
        # No message is in transit during a check, because starting `meerkatctl` blocks this process.
        while (await server.data(f"group details {group}"))["pending"] or time.monotonic() < start + seconds:
            assert time.monotonic() < start + 600, "not within 600 s: the contacts of the group"
            for _ in range(50):
                await asyncio.sleep(0.02)
                began = time.monotonic()
                romeo.send(chat(f"juliet@{server.domain}/r", "hello"))
                await juliet.expect("</message>")
                times.append((time.monotonic() - began) * 1000)
        return (f"{time.monotonic() - start:.1f} s, chat median {statistics.median(times):.2f} ms, "
                f"p99 {statistics.quantiles(times, n=100)[-1]:.2f} ms")

    print(f"{label}, idle:", await chat_during(f"group create {group} --room all@conference.{server.domain}", 20), flush=True)
    users = " ".join(f"--user {member}" for member in members)
    for command in ("addMember", "removeMember"):
        print(f"{label}, {command} of 500:", await chat_during(f"group {command} {group} {users}"), flush=True)


async def main(names):
    for measure in (idle_streams, pairs, occupants, take_over, sleeping_members, many_nodes, last_items, relayed_packets,
                    large_group, large_group_on_postgres, large_group_on_replicas):
        if not names or measure.__name__ in names:
            await measure()
