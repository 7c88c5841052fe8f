"""Port 443 after `meerkatctl setup`: for clients that can reach no other port, and beside a web server that has it."""
import asyncio
import json
import os
import re
import socket
import ssl
import sys
import textwrap
import tomllib
from pathlib import Path
from types import SimpleNamespace

import lab
from checks import long
from checks.setup import Machine, printed_records
from clients import client
from namespaces import guest_network
from pebble import Pebble, get
from servers import BINARY

GUEST = Path(__file__).resolve().parents[1] / "apps/guest.py"


async def run(command, trusted, text=""):
    pipe = asyncio.subprocess.PIPE
    environment = {"PATH": os.environ["PATH"], "HOME": str(lab.FOLDER), "SSL_CERT_FILE": str(trusted)}
    process = await asyncio.create_subprocess_exec(*command, stdin=pipe, stdout=pipe, stderr=asyncio.subprocess.STDOUT,
                                                   env=environment)
    output = (await process.communicate(text.encode()))[0].decode()
    assert process.returncode == 0, f"{command}: {output}"
    return output


def publish(machine, output):
    # unbound does not follow a CNAME in its local data.
    lab.publish(*(re.sub("CNAME .*", f"A {machine.address}", record) for record in reversed(printed_records(output))))


async def romeo_at_home(machine):
    """Creates the accounts of Juliet and Romeo. Returns Romeo's client, which answers each link."""
    for name in ("juliet", "romeo"):
        await machine.ctl(f"account registerUser --domain DOMAIN --username {name} --password secret")
    romeo = await client(SimpleNamespace(address=machine.address, domain=machine.domain), "romeo")
    romeo.xmpp.add_event_handler("message", lambda message: message["body"].startswith("Look") and message.reply("Lovely").send())
    return romeo


@long
async def a_network_that_allows_only_port_443_suffices():
    pebble = await Pebble().start()
    machine = Machine(pebble)
    setup = f"setup DOMAIN --for family --accept-terms --address {machine.address}"
    publish(machine, first := await machine.ctl(f"{setup} --timeout 0", 1))
    second = await machine.ctl(setup)
    site, juliet = f"https://{machine.domain}", f"juliet@{machine.domain}"
    assert f"{site}/invite/#" in second and f"{site}/admin/" in second, second
    romeo, guest = await romeo_at_home(machine), await guest_network()
    transcript = [f"$ meerkatctl {setup}\n{first.partition('Waiting up to')[0]}...\n{second[second.index('Web site'):]}"]

    probe = f"for port in 80 443 5222 5223; do timeout 1 bash -c '</dev/tcp/{machine.address}/'$port && echo $port; done; true"
    assert await run([*guest.prefix, "bash", "-c", probe], pebble.root) == "443\n"
    for alpn in ([], ["xmpp-client"]):
        output = await run([*guest.prefix, sys.executable, "-B", GUEST, juliet, "secret", romeo.jid, *alpn], pebble.root)
        for line in (f"on port 443, ALPN {(alpn or [None])[0]}", f"downloaded {site}/upload/", "received 'Lovely'",
                     f"logged in at wss://{machine.domain}/ws-xmpp"):
            assert line in output, output
        transcript.append(f"slixmpp on the guest network:\n{output}")

    file = machine.folder / "letter.txt"
    file.write_text("Good night, good night")
    sendxmpp = [*guest.prefix, "go-sendxmpp", "-u", juliet, "-p", "secret"]
    await run([*sendxmpp, romeo.jid], pebble.root, "Wherefore art thou")
    await romeo.expect("<body>Wherefore art thou")
    await run([*sendxmpp, "--http-upload", file, romeo.jid], pebble.root)
    url = re.search("<body>(.+?)</body>", await romeo.expect(f"<body>{site}/upload/", "letter.txt"))[1]
    assert await run([*guest.prefix, "curl", "-sS", "--cacert", pebble.root, url], pebble.root) == file.read_text()
    transcript.append(f"go-sendxmpp on the guest network: sent a message, and uploaded {url}, which curl downloaded there")
    return "\n" + "\n".join(transcript)


class Nginx:
    """A web server that has ports 80 and 443 of a machine."""

    def __init__(self, machine):
        self.machine, self.pem, self.process = machine, lab.certificate(machine.domain), None
        self.folder = lab.FOLDER / f"nginx-{machine.domain}"
        self.folder.mkdir()

    async def start(self, added=""):
        """The checks share one network, so the added configuration gets the machine's address, and the lab's certificate."""
        if self.process:
            self.process.terminate()
            await asyncio.to_thread(self.process.wait)
        address = self.machine.address
        added = re.sub(r"listen (\d)", rf"listen {address}:\1", re.sub(r"listen \[::\].*", "", added))
        added = re.sub(r"/etc/letsencrypt/\S+\.pem", str(self.pem), added)
        (self.folder / "nginx.conf").write_text(f"""
daemon off; master_process off; pid nginx.pid; events {{}}
http {{
    access_log off;
    server {{
        listen {address}:80; listen {address}:443 ssl; ssl_certificate {self.pem}; ssl_certificate_key {self.pem};
        return 200 "A web site";
    }}
    {added}
}}""")
        self.process = lab.spawn(["nginx", "-p", self.folder, "-e", "stderr", "-c", "nginx.conf"], self.folder / "log")
        await lab.listens(address, 443, lambda: self.process.poll() and (self.folder / "log").read_text())
        return self


@long
async def setup_prints_the_configuration_of_the_web_server_that_has_port_443():
    pebble = await Pebble().start()
    machine = Machine(pebble)
    # The listener for the web server stays on loopback.
    del machine.environment["MEERKAT__LISTEN__HTTP__1__IP"]
    nginx, site = await Nginx(machine).start(), f"https://{machine.domain}"
    setup = f"setup DOMAIN --accept-terms --address {machine.address}"
    publish(machine, output := await machine.ctl(f"{setup} --timeout 0", 1))
    assert f"links begin with {site}:5443" in output and "For nginx" in output and "For Caddy" not in output, output
    assert not any(" 443 " in record for record in printed_records(output)), output
    assert "another web server" in await machine.ctl(f"{setup} --timeout 0", 1)

    await nginx.start(textwrap.dedent("\n".join(re.findall(r"(?m)^    .*", output))))
    assert f"{site}:5443/invite/#" in await machine.ctl(setup)
    assert f"Location: {site}/invite/" in (await get(machine.address, 80, "/invite/", machine.domain))[1]
    machine.file.chmod(0o600)
    result = json.loads(await machine.ctl(f"--json {setup} --behind-proxy"))["data"]["server"]["setup"]
    assert result["site"] == f"{site}/" and result["invitation"]["page"].startswith(f"{site}/invite/#"), result
    assert machine.file.stat().st_mode & 0o777 == 0o600 and pebble.issued() == 1
    assert "is already set up" in await machine.ctl(f"{setup} --behind-proxy")

    romeo, trusted = await romeo_at_home(machine), machine.folder / "trusted.pem"
    trusted.write_text(pebble.root.read_text() + lab.CA.read_text())
    output = await run([sys.executable, "-B", GUEST, f"juliet@{machine.domain}", "secret", romeo.jid], trusted)
    assert f"downloaded {site}/upload/" in output and f"logged in at wss://{machine.domain}/ws-xmpp" in output, output
    earlier_link = re.search(r"https://[^/]+(/upload/\S+)", output)[1]
    await run(["curl", "-fsS", "-o", "/dev/null", "--cacert", trusted, f"{site}:5443{earlier_link}"], trusted)


@long
async def setup_leaves_port_443_alone_if_told_or_if_links_exist():
    pebble = await Pebble().start()

    async def listeners(machine, options):
        output = await machine.ctl(f"setup DOMAIN --accept-terms --timeout 0 {options}", 1)
        assert "timed out waiting for DNS" in output, output
        written = tomllib.loads(machine.file.read_text())
        assert "c2s" not in written["listen"]
        return [listener["port"] for listener in written["listen"]["http"]], written["general"].get("http_url")

    machine = Machine(pebble)
    with socket.create_server((machine.address, 443)):
        assert "--https-port: cannot listen" in await machine.ctl("setup DOMAIN --accept-terms --https-port 443", 1)
    assert await listeners(machine, "--https-port 8443") == ([80, 8443], None)
    assert "differs from --https-port" in await machine.ctl("setup DOMAIN --https-port 9443", 1)

    machine = Machine(pebble)
    del machine.environment["MEERKAT__LISTEN__HTTP__1__IP"]
    (port,), url = await listeners(machine, "--behind-proxy")
    assert port not in (80, 443) and url == f"https://{machine.domain}"

    # A server that the environment has configured so far, as in a container.
    machine = Machine(pebble)
    lab.spawn([BINARY], machine.log, env=machine.environment | {"MEERKAT__GENERAL__HOSTS": machine.domain})
    await machine.ctl("started")
    await machine.ctl("account registerUser --domain DOMAIN --username juliet --password secret")
    assert await listeners(machine, "") == ([80, 5443], None)
    context = ssl._create_unverified_context()
    (await asyncio.open_connection(machine.address, 5443, ssl=context))[1].close()
