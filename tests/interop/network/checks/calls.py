"""The built-in STUN and TURN server, against coturn's tools and Chromium. Every peer is in a namespace of the lab."""
import asyncio
import hashlib
import hmac
import json
import os
import re
import socket
import struct

import lab
from checks import long, short
from checks.setup import Machine, printed_records
from clients import client
from devices import attribute, has
from namespaces import Namespace, behind_nat
from pebble import Pebble
from servers import Meerkat, meerkats
from wire import Wire

SERVICES = "xmlns='urn:xmpp:extdisco:2'"
ALLOCATE, REFRESH = 3, 4
USERNAME, INTEGRITY, ERROR, REALM, NONCE, TRANSPORT = 0x06, 0x08, 0x09, 0x14, 0x15, 0x19


async def enable_turn(node, more=""):
    """Restarts a running node, or starts a new one."""
    if hasattr(node, "process"):
        await node.stop()
    with (node.folder / "meerkat.toml").open("a") as file:
        file.write(f'modules.turn = {{ enabled = true, ip = "{node.address}", host = "{node.name}"{more} }}\n')
    await node.start()

    async def has_address():
        return any(relay["host"] == node.name and relay["addresses"] for relay in await node.data("turn status"))
    await lab.until(has_address, "the relay's address")
    return node


async def credentials(party):
    listed = await party.ask(party.server.domain, f"<services {SERVICES} type='turn'/>", "type='result'")
    return attribute("username", listed), attribute("password", listed)


class TurnClient:
    """Sends requests over UDP, written out from RFC 8489."""

    def __init__(self, node, login):
        self.login, self.socket = login, socket.socket(type=socket.SOCK_DGRAM)
        self.socket.settimeout(lab.PATIENCE)
        self.socket.connect((node.address, 3478))
        lab.CLEANUP.get().callback(self.socket.close)

    async def request(self, method):
        """Returns the error code, or 0."""
        wanted = {TRANSPORT: b"\x11\0\0\0"} if method == ALLOCATE else {}
        challenge, (username, password) = await self._exchange(method, wanted), (part.encode() for part in self.login)
        key = hashlib.md5(b":".join((username, challenge[REALM], password))).digest()
        wanted |= {USERNAME: username, REALM: challenge[REALM], NONCE: challenge[NONCE]}
        answer = await self._exchange(method, wanted, key)
        return answer[ERROR][2] * 100 + answer[ERROR][3] if ERROR in answer else 0

    async def _exchange(self, method, attributes, key=None):
        body = b"".join(struct.pack(">HH", kind, len(value)) + value + bytes(-len(value) % 4)
                        for kind, value in attributes.items())
        message = struct.pack(">HHI", method, len(body) + 24 * bool(key), 0x2112A442) + os.urandom(12) + body
        self.socket.send(message + (struct.pack(">HH", INTEGRITY, 20) + hmac.digest(key, message, "sha1") if key else b""))
        rest, found = (await asyncio.to_thread(self.socket.recv, 2048))[20:], {}
        while rest:
            kind, length = struct.unpack(">HH", rest[:4])
            found[kind], rest = rest[4:4 + length], rest[4 + length + -length % 4:]
        return found


async def uclient(host, login, options):
    command = f"turnutils_uclient -n 5 -u {login[0]} -w {login[1]} {options} {host} 2>&1 || true"
    return await asyncio.to_thread(lab.shell, command)


def is_lossless(output):
    counts = re.findall(r"tot_send_msgs=(\d+), tot_recv_msgs=(\d+)", output)
    return bool(counts) and counts[-1][0] == counts[-1][1] != "0"


@long
async def turn_ends_with_the_account_on_every_node(on_postgres=True):
    nodes = await meerkats(2, on_postgres=on_postgres)
    for node in nodes:
        await enable_turn(node)
    first, second = nodes
    juliet = await client(first)
    listed = await juliet.ask(first.domain, f"<services {SERVICES}/>")
    assert listed.count(f"host='{first.name}'") == listed.count("<service ") == 3, listed

    async def knows_the_other():
        wanted = f"<credentials {SERVICES}><service host='{second.name}' type='turn'/></credentials>"
        return "password" in await juliet.ask(first.domain, wanted)
    await lab.until(knows_the_other, "credentials for the other node")
    has((await second.findings("turn"))[0], "ok", f"relays at {second.address}")

    login = await credentials(juliet)
    call = TurnClient(second, login)
    assert await TurnClient(second, (login[0], "wrong")).request(ALLOCATE) == 401
    assert await call.request(ALLOCATE) == 0
    change = f"<query xmlns='jabber:iq:register'><username>{juliet.user}</username><password>secret</password></query>"
    await juliet.ask(first.domain, change, "result", type="set")
    assert await call.request(REFRESH) == 0

    async def has_ended():
        return await second.metric("meerkat_turn_allocations") == 0
    await first.ctl(f"account banUser --user {juliet.jid} --reason test")
    await lab.until(has_ended, "the end of the allocation")
    assert await call.request(ALLOCATE) == 403
    await first.ctl(f"account unbanUser --user {juliet.jid}")
    assert await call.request(ALLOCATE) == 0

    await first.ctl(f"account recover --user {juliet.jid} --password secret")
    await lab.until(has_ended, "the end of the allocation")
    stolen, call = call, TurnClient(second, await credentials(await client(first, juliet.user)))
    assert await call.request(ALLOCATE) == 0
    assert await stolen.request(ALLOCATE) == 403
    assert await call.request(REFRESH) == 0
    await first.ctl(f"account removeUser --user {juliet.jid}")
    await first.ctl(f"account registerUser --domain {first.domain} --username {juliet.user} --password secret")
    assert await call.request(REFRESH) == 403


@long
async def monal_keeps_both_transports():
    """MLVoIPProcessor.m merges the first result of a request for credentials into each listed service."""
    def services(xml):
        return [dict(re.findall(r"(\w+)='(.*?)'", service)) for service in re.findall("<service [^>]*", xml)]

    server = await enable_turn(Meerkat())
    juliet, merged = await client(server), []
    for service in services(await juliet.ask(server.domain, f"<services {SERVICES} type='turn'/>")):
        wanted = "<service type='{type}' host='{host}' port='{port}'/>".format(**service)
        merged.append(service | services(await juliet.ask(server.domain, f"<credentials {SERVICES}>{wanted}</credentials>"))[0])
    assert [service["transport"] for service in merged] == ["udp", "tcp"], merged
    assert await TurnClient(server, (merged[0]["username"], merged[0]["password"])).request(ALLOCATE) == 0


@long
async def turn_ends_with_the_account_on_a_sqlite_cluster():
    await turn_ends_with_the_account_on_every_node(on_postgres=False)


@short
async def anonymous_users_get_turn_only_by_a_setting():
    for setting, types in (("false", ["stun"]), ("true", ["stun", "turn", "turn"])):
        server = await enable_turn(Meerkat(f'auth.directory = "anonymous"\nmodules.external_services.anonymous = {setting}'))
        wire = await Wire.to_server(server)
        await wire.authenticate("ANONYMOUS")
        await wire.ask("<iq type='set' id='b'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>", "</iq>")
        listed = await wire.ask(f"<iq type='get' id='s' to='{server.domain}'><services {SERVICES}/></iq>", "</iq>")
        assert re.findall("<service type='(\\w+)'", listed) == types, listed
    login = attribute("username", listed), attribute("password", listed)
    assert await TurnClient(server, login).request(ALLOCATE) == 0
    await wire.ask("</stream:stream>", "</stream:stream>")

    async def has_ended():
        return await server.metric("meerkat_turn_allocations") == 0
    await lab.until(has_ended, "the end of the allocation")
    assert await TurnClient(server, login).request(ALLOCATE) == 403


@long
async def turn_serves_coturns_client():
    peer, server = await Namespace().start(), Meerkat()
    lab.spawn([*peer.prefix, "turnutils_peer", f"-L{peer.address}", f"-L{peer.address6}"], server.folder / "peer.log")
    addresses = [server.address, peer.gateway6]
    await enable_turn(server, f", tls_port = 5349, allocations_per_account = 99, public_addresses = {addresses}, "
                              f"private_peers = {[peer.address]}")
    login, echo = await credentials(await client(server)), f"-e {peer.address}"
    modes = {"channels": echo, "indications": f"-s {echo}", "TCP": f"-t {echo}", "TCP, odd sizes": f"-t -l 201 {echo}",
             "TLS": f"-t -S -p 5349 {echo}", "IPv6": f"-x -e {peer.address6}", "between clients": "-y"}
    outputs = await asyncio.gather(*(uclient(server.address, login, options) for options in modes.values()))
    for mode, output in zip(modes, outputs, strict=True):
        assert is_lossless(output), (mode, output[-600:])
    has(await asyncio.to_thread(peer.shell, f"turnutils_stunclient {server.address}"), f"reflexive addr: {peer.address}:")


@long
async def turn_relays_only_to_public_peers():
    peer, server = await Namespace().start(), Meerkat()
    public = [peer.address, peer.address6]
    private = ["10.71.0.1", "100.71.0.1", "169.254.71.1", "172.31.71.1", "192.0.0.71", "192.168.171.1", "240.71.0.1",
               "64:ff9b::a47:1", "2002:a47:1::1", "2002:c612:4701::1", "fd71::1"]
    own = ["127.0.0.1", "::1", server.address, peer.gateway, "3ffe:0:71::2"]
    peer.add_addresses(private)
    lab.shell("ip address add 3ffe:0:71::1 dev lo && ip address add 3ffe:0:71::2 dev lo && "
              "ip route add local 3ffe:0:72::/64 dev lo")
    lab.spawn([*peer.prefix, "turnutils_peer", *(f"-L{address}" for address in public + private)], server.folder / "peer.log")
    lab.spawn(["turnutils_peer", *(f"-L{address}" for address in own)], server.folder / "own.log")
    # A refused client leaves its allocations behind, most of them on even ports.
    listed = f"private_peers = {[peer.address]}"
    limits = f'allocations_per_account = 99, relay_ports = "51000-51999", {listed}'
    await enable_turn(server, f', {limits}, public_addresses = ["{server.address}", "3ffe:0:71::1"]')
    login = await credentials(await client(server))

    async def reached(peers, mode=""):
        options = (f"-c {mode} {'-x' * (':' in peer)} -e {peer}" for peer in peers)
        outputs = await asyncio.gather(*(uclient(server.address, login, option) for option in options))
        return [peer for peer, output in zip(peers, outputs, strict=True) if re.search("tot_recv_msgs=[1-9]", output)]

    has(await uclient(server.address, login, "-c -x -e 3ffe:0:72::7"), "error 403")
    everything = [*public, *private, *own, "0.0.0.0", "::", "::ffff:127.0.0.1"]
    assert (peers := await reached(everything)) == public, peers
    assert (peers := await reached([public[0], *own], "-s")) == public[:1], peers
    # The same listeners are reached once their networks are listed, except at the relay's own address.
    file = server.folder / "meerkat.toml"
    file.write_text(file.read_text().replace(listed, 'private_peers = ["0.0.0.0/0", "::/0"]'))
    await server.ctl("server reload")
    assert (peers := await reached([*private, *own])) == [peer for peer in private + own if peer != server.address], peers


@long
async def setup_leads_to_a_relayed_call_behind_two_nats():
    machine = Machine(await Pebble().start())
    setup = f"setup DOMAIN --accept-terms --address {machine.address}"
    instructions = has(await machine.ctl(f"{setup} --timeout 0", 1), "50000-50099")
    lab.publish(*(re.sub("CNAME .*", f"A {machine.address}", record) for record in reversed(printed_records(instructions))))
    pages = [re.search(r"https://\S+#\S+", await machine.ctl(words))[0] for words in (setup, "invite create --domain DOMAIN")]

    async def has_address():
        return json.loads(await machine.ctl("--json turn status"))["data"]["turn"]["status"][0]["addresses"]
    await lab.until(has_address, "the relay's address")
    people = [("admin", "juliet", "udp"), ("juliet", "admin", "tcp")]
    scripts = [lab.Script("call", (await behind_nat()).prefix, invitation=page, domain=machine.domain, address=machine.address,
                          user=user, other=other, calls=user == "admin", transport=transport)
               for page, (user, other, transport) in zip(pages, people, strict=True)]
    results = [await script.expect(step="connected", seconds=150) for script in scripts]
    assert all("relay" in result["path"] for result in results), results
    return str(results)
