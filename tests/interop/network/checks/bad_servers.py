"""Servers that break the rules get a clear error, and everybody else is served."""
import asyncio
import re

import lab
from checks import long, short
from clients import client
from servers import Meerkat
from wire import FEATURES, SM, TLS, Scripted, Wire, chat, header


@short
async def faults_end_their_own_stream():
    server, peer = await Meerkat().start(), await Scripted().start()
    juliet, good = await client(server), await peer.call(server)
    pair = f"from='{peer.domain}' to='{server.domain}'"
    for text, error in [
        (chat(juliet.jid, "bad", "romeo@forged.example"), "invalid-from"),
        (chat(juliet.jid, "bad", juliet.full), "invalid-from"),
        (chat(juliet.jid, "bad"), "improper-addressing"),
        (chat("nurse@third.example", "bad", peer.jid), "host-unknown"),
        (chat(juliet.jid, "x" * 600_000, peer.jid, "bad"), "policy-violation"),
        (chat(juliet.jid, "bad", peer.jid, more="<a>" * 5000), "policy-violation"),
        (chat(juliet.jid, "bad", peer.jid, more="<a/>" * 50_000), "policy-violation"),
        ("<!DOCTYPE a [<!ENTITY b 'bad'>]>", "restricted-xml"),
        (f"<db:result {pair} type='valid'/>", "unsolicited dialback response"),
        (f"<db:verify {pair} id='1' type='valid'/>", "unsolicited dialback response"),
        (f"<enable {SM}/><a {SM} h='7'/>", "handled-count-too-high"),
    ]:
        await (await peer.call(server)).ask(text, error)
    await (await peer.call(server, False)).ask(chat(juliet.jid, "bad", peer.jid), "not-authorized")
    head = header("server", to=server.domain, from_=peer.domain)
    for text, error in [(f"{head}<db:result {pair}>good</db:result>", "TLS is required"),
                        (f"{head}<starttls {TLS}/><message/>", "unexpected data after STARTTLS"),
                        (header("server", to=server.domain, from_=server.domain), "invalid-from")]:
        await (await Wire.open(server.address, 5269)).ask(text, error)
    forged = f"<stanza-id xmlns='urn:xmpp:sid:0' by='{juliet.jid}' id='bad'/><delay xmlns='urn:xmpp:delay' from='{server.domain}' stamp='bad'/>"
    good.send(f"<iq type='result' id='meerkat-iq-1-1' {pair}/><iq type='get' id='empty' {pair}/>"
              f"<iq type='get' id='roster' from='{peer.jid}' to='{juliet.jid}'><query xmlns='jabber:iq:roster'/></iq>"
              + chat(juliet.jid, "good", peer.jid, more=forged))
    await juliet.expect("<body>good</body><stanza-id")
    assert not juliet.find("'bad'")
    await (await peer.stream()).expect("bad-request.*forbidden")


@short
async def a_domain_needs_its_proof():
    server = await Meerkat("s2s.streams = 2").start()
    juliet = await client(server)

    def claim(domain, key):
        return f"<db:result from='{domain}' to='{server.domain}'>{key}</db:result>"

    for fault in ({"expires": 1_700_000_000}, {"self_signed": True}, {"names": "DNS:other.example"}):
        peer = await Scripted(**fault).start()
        stream = await peer.call(server, False)
        assert "EXTERNAL" not in stream.features
        await stream.ask(claim(peer.domain, "good"), "type='error'.*its certificate")
        await stream.ask(chat(juliet.jid, "bad", peer.jid), "<stream:error><not-authorized")
    await Scripted(names="otherName:1.3.6.1.5.5.7.8.7;IA5:_xmpp-server.srv.example").call(server, domain="srv.example")
    peer, second = await Scripted().start(), await Scripted().start()
    await (await peer.call(server, False)).ask(claim(peer.domain, "wrong"), "type='invalid'/></stream:stream>")
    stream = await peer.call(server, False)
    for domain, key, answer in [(peer.domain, "good", "valid"), (second.domain, "wrong", "error"), (second.domain, "good", "valid")]:
        await stream.ask(claim(domain, key), f"type='{answer}'")
    stream.send(chat(juliet.jid, "shared", second.jid))
    await juliet.expect("<body>shared")
    more = [await peer.call(server) for _ in range(2)]
    await more[1].expect("too many streams")
    server.configure('s2s.policy = "refuse"')
    await server.ctl("server reload")
    await stream.expect("refused by the policy")


@short
async def a_broken_stream_is_resumed_or_its_messages_are_known_again():
    server, peer = await Meerkat().start(), Scripted()
    juliet, streams = await client(server), [await peer.call(server) for _ in range(3)]
    id = re.search("id='(.*?)'", await streams[0].ask(f"<enable {SM} resume='true'/>", "<enabled.*?>"))[1]
    await streams[0].ask(chat(juliet.jid, "one", peer.jid) + f"<r {SM}/>", "h='1'")
    streams[0].abort()
    await streams[1].ask(f"<resume {SM} previd='{id}' h='0'/>", "<resumed[^>]*h='1'")
    await streams[1].ask(chat(juliet.jid, "two", peer.jid) + f"<r {SM}/>", "h='2'")
    streams[1].abort()
    streams[2].send("".join(chat(juliet.jid, body, peer.jid) for body in ("two", "three", "three", "end")))
    await juliet.expect("<body>end")
    assert re.findall("<body>(.*?)<", "".join(juliet.stanzas)) == ["one", "two", "three", "three"]


@long
async def a_flood_fills_its_own_bucket():
    server = await Meerkat("s2s.bytes_per_second = 20000\ns2s.burst_bytes = 20000").start()
    juliet, flooder, other = await client(server), Scripted(), Scripted()
    flood, calm = await flooder.call(server), await other.call(server)
    flood.send(chat(juliet.jid, "x" * 1000, flooder.jid, "flood") * 20_000)
    await lab.until(lambda: len(juliet.find("flood")) > 40, "the flood")
    calm.send(chat(juliet.jid, "calm", other.jid))
    await juliet.expect("<body>calm")
    assert len(juliet.find("flood")) < 1000


@long
async def silence_and_trickles_are_ended():
    server, peer = await Meerkat().start(), await Scripted().start()
    silent, trickling = await Wire.open(server.address, 5269), await peer.call(server)
    await silent.ask(header("server", to=server.domain), FEATURES)
    (await client(server)).send(chat(peer.jid, "unconfirmed"))
    half_open = await peer.stream()
    trickling.send("<message><body>")
    ends = asyncio.gather(*(wire.expect("connection-timeout", 90) for wire in (silent, trickling, half_open)))
    while not ends.done():
        trickling.send("x")
        await asyncio.wait([ends], timeout=1)
    await ends
    await (await peer.stream()).expect("<body>unconfirmed</body><delay")
