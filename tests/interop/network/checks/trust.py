"""DNS answers and certificates of other servers that are unusual, but not wrong."""
import asyncio
import ssl

import lab
from checks import long
from clients import client
from servers import Meerkat
from wire import Scripted, chat, context

PING = "<ping xmlns='urn:xmpp:ping'/>"


@long
async def a_failed_query_for_direct_tls_does_not_prevent_the_fallback():
    peer, unknown = await Scripted().start(), await Scripted().start()
    failing = [f"_xmpps-server._tcp.{peer.domain}", "_xmpps-server._tcp.direct-only.example",
               f"_xmpp-server._tcp.{unknown.domain}"]
    await lab.unbound("127.0.0.13", "\n".join(['local-zone: "." static', *(f'local-zone: "{name}." refuse' for name in failing),
                                               *(f'local-data: "{one.domain}. A {one.address}"' for one in (peer, unknown))]))
    server = await Meerkat('s2s.connect_seconds = 10\ngeneral.name_servers = ["127.0.0.13:53"]').start()
    juliet = await client(server)
    juliet.send(chat(peer.jid, "hello"))
    await (await peer.stream()).expect("<body>hello")
    await asyncio.gather(*(juliet.ask(domain, PING, "the DNS lookup failed")
                           for domain in ("direct-only.example", unknown.domain)))
    assert unknown.calls == 0


@long
async def a_partners_self_signed_certificate_is_its_own_ca():
    server, partner, stranger = Meerkat(), Scripted(self_signed=True), Scripted(self_signed=True)
    settings = server.folder / "meerkat.toml"
    settings.write_text(settings.read_text().replace(str(lab.CA), str(partner.pem)))
    await asyncio.gather(server.start(), partner.start(), stranger.start())
    juliet = await client(server)
    juliet.send(chat(partner.jid, "hello"))
    await (await partner.stream()).expect("<body>hello")
    await juliet.ask(stranger.domain, PING, "its certificate is self-signed")


async def with_version_1(server, strict, key, tls):
    peer = Scripted()
    lab.shell(f"openssl req {key} -keyout {peer.pem} -subj /CN={peer.domain} -out {peer.pem}.csr && "
              f"openssl x509 -req -in {peer.pem}.csr -key {peer.pem} -out {peer.pem}.crt && cat {peer.pem}.crt >>{peer.pem}")
    assert "Version: 1" in lab.shell(f"openssl x509 -in {peer.pem} -noout -text")
    peer._context = context(ssl.PROTOCOL_TLS_SERVER, peer.pem)
    peer._context.maximum_version = tls
    await peer.start()
    await (await client(strict)).ask(peer.domain, PING, "its certificate is self-signed")
    juliet, stream = await client(server), await peer.call(server, False)
    await stream.ask(f"<db:result from='{peer.domain}' to='{server.domain}'>good</db:result>", "type='valid'")
    stream.send(chat(juliet.jid, "hello", peer.jid))
    await juliet.expect("<body>hello")
    juliet.send(chat(peer.jid, "answer"))
    await (await peer.stream()).expect("<body>answer")


@long
async def a_version_1_certificate_suffices_for_dialback():
    server, strict = await asyncio.gather(Meerkat('s2s.policy = "dialback"').start(), Meerkat().start())
    for key in (lab.NEW_KEY, "-newkey rsa:2048 -nodes"):
        for tls in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            await with_version_1(server, strict, key, tls)


@long
async def dane_does_not_guess_its_resolver():
    peer = await Scripted(self_signed=True).start()
    key = lab.shell(f"openssl pkey -in {peer.pem} -pubout -outform der | sha256sum").split()[0]
    (lab.FOLDER / "dane").write_text("$ORIGIN dane.example.\n@ 60 SOA ns hostmaster 1 60 60 60 60\n@ NS ns\nns A 127.0.0.12\n"
                                     f"@ A {peer.address}\n_5269._tcp TLSA 3 1 1 {key}\n")
    anchor = lab.shell("ldns-keygen -a ECDSAP256SHA256 -k dane.example")
    lab.shell(f"ldns-signzone dane {anchor}")
    # Both answer with the AD bit, in the network namespace of the checks. The first has the address of Docker's resolver.
    for address in ("127.0.0.11", "127.0.0.12"):
        await lab.unbound(address, f"trust-anchor-file: {anchor}.ds\n"
                                   "auth-zone:\nname: dane.example\nzonefile: dane.signed\nfor-downstream: no")

    async def connect(resolv_conf, settings, is_trusted):
        server = Meerkat(f"s2s.dane = true\n{settings}")
        (server.folder / "resolv.conf").write_text(resolv_conf)
        script = 'mount --bind resolv.conf /etc/resolv.conf && exec "$@"'
        server.command = ["unshare", "--mount", "sh", "-c", script, "sh", *server.command]
        juliet = await client(await server.start())
        if is_trusted:
            juliet.send(chat("romeo@dane.example", "hello"))
            await lab.until(lambda: server.streams(verifiedBy="DANE"), "a stream")
        else:
            await juliet.ask("dane.example", PING, "self-signed")
        assert ("s2s.dane has no effect" in server.log()) != is_trusted

    await asyncio.gather(
        connect("nameserver 127.0.0.11\noptions edns0 trust-ad\n", "", False),
        connect("nameserver 127.0.0.12\n# options trust-ad\n", "", False),
        connect("nameserver 127.0.0.12\noptions edns0 trust-ad\n", "", True),
        connect("nameserver 127.0.0.11\n", 's2s.dane_resolver = "127.0.0.11:53"', True))
