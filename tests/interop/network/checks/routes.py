"""Finding another server, and telling the sender why that failed."""
import asyncio
import time

import lab
from checks import long, short
from clients import client
from servers import Meerkat
from wire import SM, Scripted, chat

PING = "<ping xmlns='urn:xmpp:ping'/>"


@long
async def sender_log_and_status_have_the_same_reason():
    server = await Meerkat('s2s.connect_seconds = 10\ns2s.remote = [{ domain = "*.spam.example", policy = "refuse" }]').start()
    juliet, inside = await client(server), Scripted()
    inside.address = "127.0.0.9"
    await inside.start()
    lab.publish("_xmpp-server._tcp.none.example. SRV 0 0 0 .", f"inside.example. A {inside.address}",
                "_xmpp-server._tcp.private.example. SRV 0 0 5269 inside.example.")
    reasons = {
        "nowhere.example": "there is no such domain", "none.example": "its DNS records declare that it has no XMPP server",
        "private.example": "its DNS records lead to a private address", "broken.example": "the DNS lookup failed",
        "a.spam.example": "it is refused by this server", Scripted().domain: "failed to connect to",
        (await Scripted(expires=1_700_000_000).start()).domain: "its certificate expired on 2023-11-14",
        (await Scripted(self_signed=True).start()).domain: "its certificate is self-signed",
        (await Scripted(names="DNS:other.example").start()).domain: "its certificate is for another name (other.example)",
    }
    for domain in reasons:
        juliet.send(chat(f"romeo@{domain}", "hello") + f"<iq type='get' id='1' to='{domain}'>{PING}</iq>")
    for domain, reason in reasons.items():
        line = f"{domain} cannot be reached: {reason}"
        await juliet.expect("<message", line)
        await juliet.expect("<iq", line)
        assert line in await server.ctl(f"s2s status {domain}") and line in server.log(), line
    assert inside.calls == 0
    juliet.send("<presence type='subscribe' to='romeo@nowhere.example'/>")
    await juliet.expect("<presence", "remote-server-not-found")


@long
async def an_error_waits_for_a_sender_who_has_left():
    server = await Meerkat("s2s.connect_seconds = 15\ns2s.waiting_messages = 2\ns2s.new_domains_per_hour = 1").start()
    juliet, away = await client(server), Scripted()
    juliet.send("".join(chat(away.jid, body) for body in ("one", "two", "three")) + chat("a@second.example", "four"))
    await juliet.expect("id='three'", "2 messages are already queued")
    await juliet.expect("id='four'", "new domains in an hour")
    await juliet.xmpp.disconnect()
    await server.stop()
    await server.start()
    await lab.until(lambda: "meerkat_s2s_bounced_total 2" in lab.shell(f"curl -s --noproxy '*' {server.address}:9100/metrics"), "bounces")
    juliet = await client(server, juliet.user)
    for body in ("one", "two"):
        await juliet.expect(f"id='{body}'", "remote-server-timeout")


@short
async def a_dead_first_target_and_direct_tls():
    ours, theirs = await Meerkat("s2s.idle_seconds = 5").start(), await Meerkat('s2s.public_addresses = ["192.0.2.1"]').start()
    lab.publish(f"_xmpp-server._tcp.{theirs.domain}. SRV 0 0 5269 {Scripted().domain}.",
                f"_xmpps-server._tcp.{theirs.domain}. SRV 1 0 5270 {theirs.name}.")
    juliet = await client(ours)
    for ends in ("by the operator", "by itself"):
        await juliet.ask(theirs.domain, PING, "result")
        assert f"address={theirs.address}:5270" in ours.log()
        if ends == "by the operator":
            await ours.ctl(f"s2s close {theirs.domain}")

    async def is_closed():
        return not await ours.streams() and not await theirs.streams()

    await lab.until(is_closed, "the end of an idle stream")
    assert '"port":5270' in lab.shell(f"curl -s --noproxy '*' {theirs.domain}:5280/.well-known/host-meta.json")
    assert f"other servers see a certificate for {theirs.domain}" in await theirs.ctl("doctor")


@long
async def a_stanza_that_their_server_does_not_take_costs_no_other():
    limits = "<limits xmlns='urn:xmpp:stream-limits:0'><max-bytes>20000</max-bytes></limits>"
    server, peer = await Meerkat().start(), await Scripted(f"<sm {SM}/>{limits}", external="failure").start()
    juliet = await client(server)
    juliet.send(chat(peer.jid, "x" * 30_000, id="large") + chat(peer.jid, "poison") + chat(peer.jid, "fine"))
    await juliet.expect("id='large'", "at most 20000 bytes")
    for last in ("<body>fine", "<body>poison</body><delay"):
        stream = await peer.stream()
        await stream.expect(last)
        stream.send("<stream:error><policy-violation xmlns='urn:ietf:params:xml:ns:xmpp-streams'/></stream:error>")
    await juliet.expect("id='poison'", "rejects this stanza")
    assert "poison" not in await (await peer.stream()).expect("<body>fine")
    assert peer.calls == 4, "EXTERNAL is tried once, and then dialback alone"


@short
async def a_backlog_keeps_its_order():
    server, peer = await Meerkat("s2s.retry_seconds = 1").start(), Scripted(offers="")
    juliet = await client(server)
    iq = "<iq type='result' to='" + peer.jid + "' id='n{}'/>"
    juliet.send("".join(chat(peer.jid, f"n{n}") if n % 100 else iq.format(n) for n in range(5000)))
    await juliet.ask(None, PING)
    await peer.start()
    text = await (await peer.stream()).expect("<body>n4999<")
    assert [int(part.partition("'")[0]) for part in text.split(" id='n")[1:]] == list(range(5000))


@long
async def a_server_that_answers_no_ping_is_believed_after_30_seconds():
    server, peer = await Meerkat().start(), await Scripted(offers="").start()
    (await client(server)).send(chat(peer.jid, "hello"))
    stream = await peer.stream()
    await stream.expect("<ping")
    assert await server.streams(waiting=1)
    await lab.until(lambda: server.streams(waiting=0, state="open", confirmedBy="TCP"), "the kernel's word", 60)


@long
async def a_stream_ends_with_its_certificate():
    server, peer = await Meerkat().start(), Scripted(expires=time.time() + 10)
    await (await peer.call(server)).expect("<reset")


@long
async def dane_stands_for_an_authority():
    peer = await Scripted(self_signed=True).start()
    key = lab.shell(f"openssl pkey -in {peer.pem} -pubout -outform der | sha256sum").split()[0]
    (lab.FOLDER / "signed").write_text(
        f"$ORIGIN signed.example.\n@ 60 SOA ns hostmaster 1 60 60 60 60\n@ NS ns\nns A 127.0.0.2\n"
        f"_xmpp-server._tcp.good SRV 0 0 5269 host\nhost A {peer.address}\n_5269._tcp.host TLSA 3 1 1 {key}\n"
        f"bad A {peer.address}\n_5269._tcp.bad TLSA 3 1 1 {key[::-1]}\n")
    anchor = lab.shell("ldns-keygen -a ECDSAP256SHA256 -k signed.example")
    lab.shell(f"ldns-signzone signed {anchor}")
    await lab.unbound("127.0.0.2", f'trust-anchor-file: {anchor}.ds\nlocal-zone: "unsigned.example." static\n'
                                   f'local-data: "unsigned.example. A {peer.address}"\n'
                                   f'local-data: "_5269._tcp.unsigned.example. TLSA 3 1 1 {key}"\n'
                                   "auth-zone:\nname: signed.example\nzonefile: signed.signed\nfor-downstream: no")
    server = await Meerkat('s2s.dane = true\ngeneral.name_servers = ["127.0.0.2:53"]').start()
    juliet = await client(server)
    await asyncio.gather(*(juliet.ask(domain, PING, "self-signed") for domain in ("bad.signed.example", "unsigned.example")))
    juliet.send(chat("romeo@good.signed.example", "hello"))
    await lab.until(lambda: server.streams(verifiedBy="DANE"), "a stream")
