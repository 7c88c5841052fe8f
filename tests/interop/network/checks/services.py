"""Invitations, the captcha, commands, the cold archive, TURN and the proxy for files."""
import asyncio
import os
import re
from pathlib import Path

import lab
from checks import long, short
from clients import client
from devices import Device, attribute, command, device, field, form, has
from guide import Guide
from servers import Meerkat
from wire import chat

ADMIN = "http://jabber.org/protocol/admin"


async def newcomer(server, user, token=None):
    await (made := Device(server, user)).connect()
    made.jid = server.domain
    made.welcome = token and await made.ask(f"<preauth xmlns='urn:xmpp:pars:0' token='{token}'/>")
    return made


async def register(made, **more):
    fields = {"FORM_TYPE": "jabber:iq:register", "username": made.user, "password": "secret", **more}
    return await made.ask(f"<query xmlns='jabber:iq:register'>{form(fields)}</query>")


def token_in(text):
    return re.search(r"preauth=([\w-]+)", text)[1]


@short
async def an_invitation_makes_one_account_and_a_contact():
    server = await Meerkat('modules.register.open = false\nmodules.invites.who = "everybody"').start()
    has(await register(await newcomer(server, "tybalt")), "<error")
    token = token_in(await server.ctl(f"invite create --domain {server.domain} --username juliet"))
    has(await register(await newcomer(server, "tybalt", token)), "for the name juliet")
    has(await register(await newcomer(server, "juliet", token)), "type='result'")
    has((await newcomer(server, "juliet", token)).welcome, "used up")

    juliet = await client(server, "juliet")
    token = token_in(await juliet.ask(server.domain, command("urn:xmpp:invite#invite"), "landing-url", type="set"))
    answers = await asyncio.gather(*map(register, [await newcomer(server, f"romeo{number}", token) for number in range(4)]))
    assert sum("type='result'" in answer for answer in answers) == 1, answers
    await juliet.expect("jid='romeo", "subscription='both'")

    token, nurse = token_in(await juliet.ask(server.domain, command("urn:xmpp:invite#invite"), type="set")), await client(await Meerkat().start())
    nurse.send(f"<presence type='subscribe' to='{juliet.jid}'><preauth xmlns='urn:xmpp:pars:0' token='{token}'/></presence>")
    await nurse.expect("<presence", f"from='{juliet.full}'")

    token = token_in(await server.ctl(f"invite create --domain {server.domain} --uses 5"))
    invite, = await server.data("invite list")
    await server.ctl(f"invite revoke --id {invite['id']}")
    has((await newcomer(server, "late", token)).welcome, "item-not-found")


@long
async def an_invitation_approves_a_pending_request():
    server = await Meerkat().start()
    juliet, romeo = await client(server), await client(server)
    romeo.send(f"<presence type='subscribe' to='{juliet.jid}'/>")
    await juliet.expect("<presence", "type='subscribe'")
    token = token_in(await juliet.ask(server.domain, command("urn:xmpp:invite#invite"), type="set"))
    romeo.send(f"<presence type='subscribe' to='{juliet.jid}'><preauth xmlns='urn:xmpp:pars:0' token='{token}'/></presence>")
    await romeo.expect("<presence", f"from='{juliet.jid}'", "type='subscribed'")


@short
async def a_captcha_takes_one_answer():
    server = await Meerkat("modules.register.captcha = true").start()
    script = await newcomer(server, "script")
    has(await script.ask("<query xmlns='jabber:iq:register'/>", type="get"), "var='ocr'", "urn:xmpp:bob")
    has(await register(script, ocr="wrong"), "wrong captcha answer")
    has(await register(script, ocr="wrong"), "needs a new form")
    has(await script.by_password(), "<not-authorized")


@short
async def admins_have_the_commands_of_the_tool():
    server = await Meerkat('general.admins = ["prince@DOMAIN"]').start()
    await server.ctl(f"account registerUser --domain {server.domain} --username prince --password secret")
    prince, other, jid = await client(server, "prince"), await client(server), f"paris@{server.domain}"
    prince.xmpp.register_plugin("xep_0050")
    commands = prince.xmpp["xep_0050"]
    nodes = {node for _, node, _ in (await commands.get_commands(server.domain))["disco_items"]["items"]}
    assert {f"{ADMIN}#add-user", "account#countUsers", "device#revoke"} <= nodes, nodes

    async def run(node, **values):
        asked = (await commands.send_command(server.domain, node))["command"]
        asked["form"].set_values(values)
        asked["form"]["type"] = "submit"
        return str(await commands.send_command(server.domain, node, action="complete", payload=asked["form"], sessionid=asked["sessionid"]))

    await run(f"{ADMIN}#add-user", accountjid=jid, password="secret", **{"password-verify": "secret"})
    paris = await device(server, "paris")
    has(await run("account#listUsers", domain=server.domain), jid)
    assert field("onlineusersnum", await prince.ask(server.domain, command(f"{ADMIN}#get-online-users-num"), type="set")) == "3"
    await run(f"{ADMIN}#announce", announcement="Peace")
    await other.expect("Peace")
    # The command waits for a reply that follows it on the same stream (delivery: no-self-wait).
    ping = f"<iq type='get' id='own' from='{server.domain}' to='{prince.full}'><ping xmlns='urn:xmpp:ping'/></iq>"
    has(await run("stanza#sendStanza", stanza=ping), "completed", "own")
    await other.ask(server.domain, command("account#removeUser", {"user": jid}), "<forbidden", type="set")
    await run(f"{ADMIN}#disable-user", accountjids=[jid])
    has(await paris.by_password(), "<account-disabled")


@long
async def a_page_does_not_count_cold_messages():
    server = await Meerkat('modules.mam.cold.store = "disk"').start()
    juliet = await client(server)
    for number in range(3):
        juliet.send(chat(juliet.full, f"n{number}"))
    last = "<query xmlns='urn:xmpp:mam:2'><set xmlns='http://jabber.org/protocol/rsm'><max>1</max><before/></set></query>"
    await juliet.ask(None, last, "<count>3</count>", type="set")
    await server.ctl("mam cold move --before 2100-01-01")
    assert "<count>" not in await juliet.ask(None, last, "<first>", type="set")


async def coturn(settings, relay6):
    """Starts coturn with a configuration file, and returns its name."""
    name, address = lab.new_host("turn")
    (folder := lab.FOLDER / name).mkdir()
    (folder / "turnserver.conf").write_text(settings)
    lab.spawn(["turnserver", "-c", folder / "turnserver.conf", "-L", address, "-E", address, "-E", relay6, "--no-cli", "--no-tls",
               "--no-dtls", "--log-file=stdout", "--pidfile=turn.pid", "--db=turn.db"], folder / "log")
    await lab.listens(address, 3478)
    return name


@long
async def the_manuals_coturn_relays_only_to_public_addresses():
    guide = Guide(Path(__file__).resolve().parents[4] / "docs/features/calls.md")
    [turn], [services] = (guide.take("An external server", language) for language in ("ini", "toml"))
    # Every peer is an address of this network namespace, with an echo server of this check.
    relay6, public = "3ffe:0:70::1", [lab.new_host("peer")[1], "3ffe:0:70::2"]
    private = ["10.70.0.1", "100.70.0.1", "169.254.70.1", "172.31.70.1", "192.0.0.70", "192.168.70.1", "198.19.70.1", "240.70.0.1",
               "64:ff9b::a46:1", "2002:a46:1::1", "fd70::1"]
    lab.shell(" && ".join(f"ip address add {address} dev lo" for address in (relay6, public[1], *private)))
    lab.spawn(["turnutils_peer", *(f"-L{address}" for address in public + private)], lab.FOLDER / "peer.log")
    # The lab's IPv4 hosts have documentation addresses, which the manual denies.
    host = await coturn(f"{turn.text}\nallowed-peer-ip={public[0]}\n", relay6)
    unguarded = await coturn(re.sub("denied-peer-ip=.*|no-multicast-peers", "", turn.text), relay6)
    server = await Meerkat(services.text.replace("turn.example.com", host)).start()
    listed = await (await client(server)).ask(server.domain, "<services xmlns='urn:xmpp:extdisco:2' type='turn'/>")
    assert attribute("host", listed) == host, listed

    async def call(host, peer, password=None):
        login = f"-p {attribute('port', listed)} -u {attribute('username', listed)} -w {password or attribute('password', listed)}"
        return await asyncio.to_thread(lab.shell, f"turnutils_uclient -c -n 2 {login} -e {peer} {host} || true")

    has(await call(host, public[0], "wrong"), "Cannot complete Allocation")

    async def reached(host):
        outputs = await asyncio.gather(*(call(host, peer) for peer in public + private))
        assert all("tot_recv_msgs=2" in output or "error 403" in output for output in outputs), outputs
        return [peer for peer, output in zip(public + private, outputs, strict=True) if "tot_recv_msgs=2" in output]

    assert (peers := await reached(unguarded)) == public + private, peers
    assert (peers := await reached(host)) == public, peers


@short
async def a_file_crosses_the_proxy():
    server = Meerkat()
    server.configure(f'modules.proxy = {{ enabled = true, ip = "{server.address}" }}')
    await server.start()
    sender, receiver, file, received = await client(server), await client(server), os.urandom(300_000), bytearray()
    for party in (sender, receiver):
        party.xmpp.register_plugin("xep_0065", {"auto_accept": True})
    receiver.xmpp.add_event_handler("socks5_data", received.extend)
    stream = await sender.xmpp["xep_0065"].handshake(receiver.xmpp.boundjid)
    await stream.write(file)
    await lab.until(lambda: received == file, "the file")
    activate = f"<query xmlns='http://jabber.org/protocol/bytestreams' sid='none'><activate>{receiver.full}</activate></query>"
    await sender.ask(f"proxy.{server.domain}", activate, "item-not-found", type="set")
