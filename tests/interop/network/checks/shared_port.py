"""One port for XMPP clients with direct TLS and for HTTPS."""
import asyncio
import re
import ssl
import subprocess

import lab
from checks import long, short
from servers import BINARY, Meerkat
from wire import FEATURES, Wire, context, header

HOST_META = "GET /.well-known/host-meta HTTP/1.1\r\nHost: example\r\n\r\n"


class Sharing(Meerkat):
    """`c2s` and `http` are further keys of the two listeners on port 443."""

    def __init__(self, settings="", c2s="", http=""):
        self.keys = {"c2s": c2s, "http": http}
        super().__init__(settings)

    def configure(self, settings):
        super().configure(settings)
        file = self.folder / "meerkat.toml"
        text = file.read_text()
        for kind, keys in self.keys.items():
            shared = f'{{ ip = "{self.address}", port = 443, tls = "direct"{keys and ", "}{keys} }}'
            text = re.sub(rf"(?m)^(listen\.{kind} = .*)\]$", rf"\1, {shared}]", text)
        file.write_text(text)

    async def connect(self, *alpn, pem=None, before="", version=ssl.TLSVersion.TLSv1_3):
        wire, tls = await Wire.open(self.address, 443), context(ssl.PROTOCOL_TLS_CLIENT, pem)
        tls.maximum_version = version
        if alpn:
            tls.set_alpn_protocols(alpn)
        wire.send(before)
        await wire.writer.start_tls(tls, server_hostname=self.domain)
        wire.head, wire.alpn = header("client", to=self.domain), wire.writer.get_extra_info("ssl_object").selected_alpn_protocol()
        return wire

    async def stream(self, *alpn, **options):
        wire = await self.connect(*alpn, **options)
        wire.features = await wire.ask(wire.head, FEATURES)
        return wire

    async def page(self, *alpn, **options):
        wire = await self.connect(*alpn, **options)
        await wire.ask(HOST_META, "</XRD>")
        return wire


async def is_refused(attempt):
    try:
        (await attempt).abort()
    except (OSError, AssertionError):
        return True
    return False


@short
async def alpn_or_the_first_byte_selects_the_protocol():
    server = await Sharing().start()
    for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
        for offered in ([], ["xmpp-client"], ["h2", "xmpp-client", "http/1.1"]):
            wire = await server.stream(*offered, version=version)
            assert wire.alpn == ("xmpp-client" if offered else None)
            assert "tls-server-end-point" in wire.features and "starttls" not in wire.features, wire.features
        for offered in ([], ["h2", "http/1.1"], ["http/1.1", "xmpp-client"]):
            assert (await server.page(*offered, version=version)).alpn == ("http/1.1" if offered else None)
    await wire.log_in("juliet")
    assert await is_refused(server.connect("xmpp-server"))
    plain = await Wire.open(server.address, 443)
    plain.send(HOST_META)
    while await plain.read():
        pass
    assert "HTTP" not in plain.text
    assert f"{server.address}:443 (direct TLS, shared with HTTPS)" in server.log()


@long
async def each_side_of_a_shared_port_has_its_own_limits():
    server = await Sharing("limits.unauthenticated_seconds = 5", c2s="max_connections = 2", http="max_connections = 2").start()
    pages = [await server.page("http/1.1"), await server.page()]
    assert await is_refused(server.page("http/1.1")) and await is_refused(server.page())
    silent = [await Wire.open(server.address, 443), await server.connect()]
    clients = [await server.stream("xmpp-client"), await server.stream()]
    assert await is_refused(server.stream("xmpp-client")) and await is_refused(server.stream())
    for number, wire in enumerate(clients):
        await wire.log_in(f"user{number}")
    pages.pop().abort()

    async def serves_a_page():
        return not await is_refused(server.page())

    await lab.until(serves_a_page, "a free slot")
    for wire in silent:
        assert not await asyncio.wait_for(wire.read(), 10)
    assert not any(finding.startswith("failed") for finding in await server.findings(f"http {server.address}:443"))

    await server.ctl("server restart")
    for wire in clients:
        await wire.expect("system-shutdown")
    await lab.until(serves_a_page, "the restart")


@long
async def a_shared_port_reads_the_proxy_header_and_requests_certificates_only_from_clients():
    proxies = 'proxy_protocol_from = ["0.0.0.0/0"]'
    refused = Sharing(c2s=proxies)
    check = subprocess.run([BINARY, "--config", refused.folder / "meerkat.toml", "--check"], capture_output=True, text=True)
    assert check.returncode and "listen.http[2].proxy_protocol_from" in check.stderr, check.stderr

    server = await Sharing(f'auth.certificates.ca = "{lab.CA}"', f'{proxies}, client_certificates = "required"', proxies).start()
    await server.ctl(f"account registerUser --domain {server.domain} --username juliet --password secret")
    pem = lab.certificate("juliet", f"otherName:1.3.6.1.5.5.7.8.5;UTF8:juliet@{server.domain}", usage="clientAuth")
    proxied = f"PROXY TCP4 203.0.113.251 {server.address} 4000 443\r\n"
    for offered in ([], ["xmpp-client"]):
        wire = await server.stream(*offered, pem=pem, before=proxied)
        await wire.authenticate("EXTERNAL")
        assert await is_refused(server.stream(*offered, before=proxied)), "a certificate is required"
    await wire.ask("<iq type='set' id='b'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>", "</jid>")
    await lab.until(lambda: "203.0.113.251" in server.log(), server.log)
    for offered in ([], ["http/1.1"]):
        await server.page(*offered, before=proxied)
    assert await is_refused(server.page("http/1.1")), "the header is required"
