"""The examples of docs/configure/reverse-proxy.md, each with the real proxy. Only names, addresses and paths differ."""
import asyncio
import contextlib
import json
import os
import re
import ssl
import tomllib
from pathlib import Path
from urllib.parse import urlsplit

import aiohttp
from guide import Guide

import lab
from checks import long
from checks.browsers import WEB_CLIENT
from checks.web import Bosh, alone, ask, http, websocket
from clients import client
from devices import Device, attribute, has, text_of
from namespaces import Namespace
from servers import Meerkat
from wire import FEATURES, Wire, chat, context, header

PAGE = Path(__file__).resolve().parents[4] / "docs/configure/reverse-proxy.md"
TITLE, TCP = "Reverse proxies and load balancers", "TCP load balancer"
TRAEFIK = os.environ.get("MEERKAT_TESTS_TRAEFIK")
CLIENT = "192.0.2.1"
FORGED = {"X-Forwarded-For": "203.0.113.253", "X-Forwarded-Proto": "http", "X-Forwarded-Host": "forged.example",
          "Forwarded": "for=203.0.113.254;proto=http;host=forged.example"}
# More than the 1 MiB to which nginx limits a request by default.
FILE = bytes(range(256)) * 8192


class Deployment:
    """A server and a proxy. The proxy has its own network namespace, because the examples listen on all addresses."""

    async def start_server(self):
        self.guide, self.machine, self.server = Guide(PAGE), await Namespace().start(), Meerkat(WEB_CLIENT)
        self.name, self.folder = f"chat.{self.server.domain}", self.server.folder / "proxy"
        self.folder.mkdir()
        lab.publish(f"{self.name}. A {self.machine.address}")
        self._configure_server()
        await self.server.start()
        return self

    def examples(self, section, language=None):
        local = {"chat.example.com": self.name, "10.0.0.5": self.machine.address, "10.0.0.7": self.server.address,
                 "/etc/ssl/private/chat.pem": self.server.pem, "/etc/traefik": self.folder}
        pattern = "|".join(map(re.escape, local))
        return [re.sub(pattern, lambda found: str(local[found[0]]), block.text)
                for block in self.guide.take(section, language)]

    def _configure_server(self):
        """Replaces the lab's listeners and its URL for uploads with the settings of the page."""
        web, tcp = (tomllib.loads(*self.examples(section, "toml")) for section in (TITLE, TCP))
        file = self.server.folder / "meerkat.toml"
        lines = [line for line in file.read_text().splitlines()
                 if not line.startswith(("listen.http", "listen.c2s", "modules.upload.base_url"))]
        lines += [f"general.{key} = {json.dumps(value)}" for key, value in web["general"].items()]
        for kind, listeners in (web["listen"] | tcp["listen"]).items():
            tables = (inline_table(listener | {"ip": self.server.address}) for listener in listeners)
            lines.append(f"listen.{kind} = [{', '.join(tables)}]")
        file.write_text("\n".join(lines))

    async def start_proxy(self, command, files):
        for name, text in files.items():
            (self.folder / name).write_text(text)
        log = self.folder / "log"
        proxy = lab.spawn([*self.machine.prefix, *command], log, env={"PATH": os.environ["PATH"], "HOME": str(self.folder)})

        # Caddy and Traefik listen before they have their certificate and their routes.
        async def forwards():
            assert proxy.poll() is None, log.read_text()
            async with http() as session:
                with contextlib.suppress(aiohttp.ClientError):
                    return (await session.get(f"https://{self.name}/.well-known/host-meta.json")).status == 200

        await lab.until(forwards, log.read_text)

    async def assert_session(self, jid, address):
        sessions = await self.server.data("session listSessions")
        assert [session["ip"] for session in sessions if session["user"] == jid] == [address], sessions

    async def check_http(self):
        """Each request has forged forwarding headers, and the origin that a browser would send."""
        friend, site = await client(self.server), f"https://{self.name}"
        async with http(CLIENT) as session, asyncio.timeout(2 * lab.PATIENCE):
            session.headers.update(FORGED | {"Origin": site})
            links = await (await session.get(f"{site}/.well-known/host-meta.json")).text()
            has(links, f"wss://{self.name}/ws-xmpp", f"{site}/http-bind")
            for path in ("chat/", "account/"):
                response = await session.get(f"{site}/{path}")
                assert (response.status, response.content_type) == (200, "text/html"), response
            await self._check_websocket(session, friend)
            await self._check_bosh(session, friend)
            await self._check_upload(session, friend)

    async def _check_websocket(self, session, friend):
        socket, _ = await websocket(session, self.server, f"wss://{self.name}")
        login = Device(self.server, friend.user).request("PLAIN", f"\0{friend.user}\0secret")
        jid = text_of("authorization-identifier", await ask(socket, login, "<bound"))
        await socket.send_str(alone(chat(friend.full, "from WebSocket")))
        await friend.expect(">from WebSocket<")
        friend.send(chat(jid, "to WebSocket"))
        await ask(socket, None, ">to WebSocket<")
        await self.assert_session(jid, CLIENT)

    async def _check_bosh(self, session, friend):
        page = await Bosh(session, [self.server], f"https://{self.name}").log_in(friend)
        friend.send(chat(f"{friend.jid}/page", "to BOSH"))
        await page.ask(alone(chat(friend.full, "from BOSH")), ">to BOSH<")
        await friend.expect(">from BOSH<")
        await self.assert_session(f"{friend.jid}/page", CLIENT)

    async def _check_upload(self, session, friend):
        request = f"<request xmlns='urn:xmpp:http:upload:0' filename='très #1; 100%.bin' size='{len(FILE)}'/>"
        slot = await friend.ask(f"upload.{self.server.domain}", request, "<slot")
        put, get = (attribute("url", re.search(f"<{name} .*?>", slot)[0]).replace("&amp;", "&") for name in ("put", "get"))
        assert urlsplit(put).netloc == urlsplit(get).netloc == self.name, slot
        assert (await session.put(put, data=FILE)).status == 201
        assert await (await session.get(get)).read() == FILE

    async def check_tcp(self):
        """The friend connects without the load balancer, and so without a PROXY header."""
        friend, domain, address = await client(self.server), self.server.domain, self.machine.address
        head = header("client", to=domain)
        direct = Wire(*await asyncio.open_connection(address, 5223, ssl=context(ssl.PROTOCOL_TLS_CLIENT), server_hostname=domain))
        direct.head = head
        await direct.ask(head, FEATURES)
        for user, wire in (("direct", direct), ("starttls", await Wire.secured(address, 5222, head, domain))):
            await wire.log_in(user)
            wire.send(chat(friend.full, f"from {user}"))
            await friend.expect(f">from {user}<")
            friend.send(chat(f"{user}@{domain}/r", f"to {user}"))
            await wire.expect(f">to {user}<")
            await self.assert_session(f"{user}@{domain}/r", wire.writer.get_extra_info("sockname")[0])


def inline_table(values):
    return "{ " + ", ".join(f"{key} = {json.dumps(value)}" for key, value in values.items()) + " }"


@long
async def the_manuals_nginx_example_works():
    deployment = await Deployment().start_server()
    [server] = deployment.examples("nginx")
    configuration = ("daemon off; master_process off; pid pid; error_log stderr; events {}\n"
                     f"http {{ access_log off; client_body_temp_path body; proxy_temp_path proxy;\n{server}}}")
    await deployment.start_proxy(["nginx", "-p", deployment.folder, "-c", "nginx.conf"], {"nginx.conf": configuration})
    await deployment.check_http()


@long
async def the_manuals_caddy_example_works():
    deployment = await Deployment().start_server()
    [site] = deployment.examples("Caddy")
    # Caddy's own CA issues the certificate, in place of ACME.
    options = "{\nadmin off\nlocal_certs\nskip_install_trust\n}\n"
    await deployment.start_proxy(["caddy", "run", "--config", "Caddyfile"], {"Caddyfile": options + site})
    await deployment.check_http()


async def the_manuals_traefik_example_works():
    deployment = await Deployment().start_server()
    static, routes = deployment.examples("Traefik")
    options = "global: {checkNewVersion: false, sendAnonymousUsage: false}\n"
    await deployment.start_proxy([TRAEFIK, "--configFile=traefik.yml"], {"traefik.yml": options + static, "meerkat.yml": routes})
    await deployment.check_http()


# Debian has no Traefik, so this check needs micromamba.
if TRAEFIK:
    long(the_manuals_traefik_example_works)


@long
async def the_manuals_haproxy_examples_work():
    deployment = await Deployment().start_server()
    configuration = "\n".join(deployment.examples("HAProxy") + deployment.examples(TCP, "haproxy"))
    await deployment.start_proxy(["haproxy", "-db", "-f", "haproxy.cfg"], {"haproxy.cfg": configuration})
    await deployment.check_http()
    await deployment.check_tcp()
    for section in ("nginx", "Caddy", "Traefik"):
        deployment.guide.take(section)  # The checks above run these.
    deployment.guide.assert_covered()
