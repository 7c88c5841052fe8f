"""The ways through the installation guides, each on a fresh machine. Arguments: ROOT RELEASE [SCENARIO...]."""
import asyncio
import contextlib
import json
import re
import shutil
import signal
import ssl
import sys
from dataclasses import dataclass, field
from pathlib import Path

import lab
from guide import Guide
from meerkat_tests.runner import Runner
from servers import Prosody

from . import internet, users
from .internet import records_in
from .machine import ADDRESS, COMMAND_SECONDS, GATEWAY, Machine
from .paths import BUILD, FAMILY_PAGE, NETWORK_PAGE, PAGE

INSTALL, SETUP, WEB_SITE = "Install the package", "Run setup", "A domain that has a web site"
CERTBOT, CERTBOT_DNS, CONFIGURE = "Get a certificate with certbot", "Use the DNS challenge", "Write the configuration"
HOST = "xmpp.example.org"
DOMAIN_URL, HOST_URL = "https://example.org", f"https://{HOST}"
INVITATION = re.compile(r"(https://\S+)/invite/#(\S+)")
# These depend on the machine that runs the test.
RESOURCE_CHECKS = {"disk", "memory", "limits"}
GUIDE, FAMILY, NETWORK = Guide(PAGE), Guide(FAMILY_PAGE), Guide(NETWORK_PAGE)


@dataclass
class World:
    machine: Machine
    zone: internet.Zone
    prosody: Prosody
    ports: list[tuple[str, str]] = field(default_factory=list)

    async def run(self, section):
        """Runs the shell blocks of a section. Returns the output of each."""
        return [await self.machine.run(block.script) for block in GUIDE.take(section, "sh")]

    def open_firewall(self, without_port=None):
        self.ports = [port for port in firewall_ports() if port != ("tcp", without_port)]
        self.machine.open_only(self.ports)

    async def install(self, without_port=None):
        self.open_firewall(without_port)
        (output,) = await self.run(INSTALL)
        assert "meerkatctl setup" in output, output

    async def set_up(self, command, documented_records, asks_audience=True):
        """Accepts the terms, and creates the printed records while setup waits. Returns its output."""
        terminal = self.machine.start(command)
        await terminal.expect(r"\[y/N\]")
        terminal.type("y")
        if asks_audience:
            await terminal.expect(r"\[F/p\]")
            terminal.type("f")
        await terminal.expect("Waiting for DNS")
        printed = records_in(terminal.text)
        assert sorted(printed) == sorted(documented_records), f"the guide shows other records than\n{terminal.text}"
        assert printed_ports(terminal.text) == self.ports, f"the guide opens other ports than\n{terminal.text}"
        assert not INVITATION.search(terminal.text)
        self.zone.add(printed)
        return await terminal.finish()

    async def accept_invitation(self, output, base_url):
        """Returns the administrator's client."""
        link = INVITATION.search(output)
        assert link and link[1] == base_url, output
        token = link[2]
        assert b"invite.js" in await users.fetch(f"{base_url}/invite/")
        details = json.loads(await users.fetch(f"{base_url}/invite/details", token))
        assert details["username"] == "admin" and details["expires"], details
        assert await users.redeem(token, "mallory"), "the invitation created an account with another name"
        assert await users.redeem(token, "admin") is None
        for name in ("admin", "mallory"):
            assert await users.redeem(token, name), "the invitation worked twice"
        assert token not in self.machine.journal()
        admin = await users.log_in("admin")
        commands = "<query xmlns='http://jabber.org/protocol/disco#items' node='http://jabber.org/protocol/commands'/>"
        await admin.ask(users.DOMAIN, commands, "http://jabber.org/protocol/admin#add-user")
        return admin

    async def everything_works(self, admin, base_url):
        room = await users.uses_room_and_uploads(admin, base_url)
        await users.loads_web_client(base_url)
        await users.federates(admin, room, self.prosody)
        await self.doctor_is_content()

    async def doctor(self, code=0):
        output = await self.machine.run("sudo meerkatctl doctor --json", code)
        return json.loads(output)["data"]["server"]["doctor"]["findings"]

    async def doctor_is_content(self):
        findings = await self.doctor()
        complaints = [one for one in findings if one["level"] != "ok" and one["check"] not in RESOURCE_CHECKS]
        assert not complaints, json.dumps(complaints, indent=2)
        reached = {one["check"] for one in findings if "reaches this server" in one["seen"]}
        features = ("chat", "rooms", "pubsub", "uploads", "invitations", "web client", "federation")
        assert reached == {f"{feature} example.org" for feature in features}, findings

    async def configure_by_hand(self, text):
        """Returns the output that has the administrator's invitation."""
        await self.machine.run(f"sudo tee /etc/meerkat/meerkat.toml >/dev/null <<'END'\n{text}END")
        return "\n".join(await self.run(CONFIGURE))


def firewall_ports():
    (block,) = NETWORK.take("Ports")
    return [(kind, port) for ports, kind in re.findall(r"(\S+)/(tcp|udp)", block.script) for port in ports.split(",")]


def printed_ports(output):
    sections = zip(("tcp", "udp"), output.split("Open these UDP ports"), strict=True)
    return [(kind, port.replace("-", ":")) for kind, text in sections for port in re.findall(r"(?m)^  ([\d-]+) ", text)]


def documented_records(host=users.DOMAIN):
    """The page's records are for a server at the domain's own address. Another host replaces the bare domain in them."""
    (block,) = NETWORK.take("DNS records")
    return records_in(re.sub(rf"(?<!\S){re.escape(users.DOMAIN)}\.", f"{host}.", block.text))


def assert_shown(blocks, output):
    """Every line of the guide's excerpts must be in the real output. `...` stands for text that varies or is left out."""
    lines = [" ".join(line.split()) for line in output.splitlines()]
    for block in blocks:
        for shown in block.text.splitlines():
            pattern = ".*".join(re.escape(part) for part in " ".join(shown.split()).split("..."))
            assert any(re.fullmatch(pattern, line) for line in lines), f"{block.place}: {shown!r} is not in\n{output}"


async def served_certificate():
    context = ssl.create_default_context(cafile=lab.CA)
    _, writer = await asyncio.open_connection(ADDRESS, 5223, ssl=context, server_hostname=users.DOMAIN)
    serial = writer.get_extra_info("peercert")["serialNumber"]
    writer.transport.abort()
    return serial


async def family(world):
    """Every block of the short path, in order."""
    machine = world.machine
    world.open_firewall()
    install, printed = FAMILY.take("1. Install the server")
    output = await world.set_up(install.script, documented_records(), asks_audience=False)
    assert_shown([printed, *FAMILY.take("2. Create the DNS records")], output)
    assert users.decode_qr_code(output) == INVITATION.search(output)[0]
    admin = await world.accept_invitation(output, DOMAIN_URL)
    await users.loads_web_client(DOMAIN_URL)

    (invite,) = FAMILY.take("4. Invite a relative")
    output = await machine.run(invite.script)
    link = INVITATION.search(output)
    assert users.decode_qr_code(output) == link[0]
    assert await users.redeem(link[2], "juliet") is None
    await users.fetch(f"{DOMAIN_URL}/admin/")
    await users.chat_as_contacts(admin, await users.log_in("juliet"))

    (doctor,) = FAMILY.take("6. Check the server")
    await machine.run(doctor.script)
    await world.doctor_is_content()

    (backups,) = FAMILY.take("7. Keep the backups safe")
    await lab.until(lambda: any(machine.root.glob("var/backups/meerkat/daily/meerkat-*")), "the first backup", COMMAND_SECONDS)
    assert re.search(r"meerkat-\d{4}-\d\d-\d\d", await machine.run(backups.script))
    print(machine.transcript())
    FAMILY.assert_covered()
    await uninstall(world)


async def uninstall(world):
    """Starts from a server that has accounts and a backup."""
    machine = world.machine
    remove, purge, clean_up = GUIDE.take("Uninstall")
    paths = ["etc/meerkat/meerkat.toml", "var/lib/meerkat", "var/backups/meerkat/daily"]

    async def confirm(block):
        """Returns the paths that remain."""
        terminal = machine.start(block.script)
        await terminal.expect(r"\[Y/n\]")
        terminal.type("y")
        await terminal.finish()
        assert not machine.as_root("ps -C meerkat -o pid= || true"), "the server still runs"
        return [path for path in paths if (machine.root / path).exists()]

    assert await confirm(remove) == paths
    await world.run(INSTALL)
    await machine.run("sudo meerkatctl started")
    await users.log_in("juliet")
    assert await confirm(purge) == ["var/backups/meerkat/daily"]
    await machine.run(clean_up.script)
    directories = "/etc /usr /var/lib /var/backups"
    left = machine.as_root(f"getent passwd meerkat; getent group meerkat; find {directories} -xdev -name meerkat")
    assert not left, left


async def package(world):
    machine = world.machine
    await world.install()
    (setup,) = GUIDE.take(SETUP, "sh")
    output = await world.set_up(setup.script, documented_records())
    admin = await world.accept_invitation(output, DOMAIN_URL)
    await users.first_message(admin)
    await world.everything_works(admin, DOMAIN_URL)

    terminal = machine.start("sudo meerkatctl account registerUser --username juliet")
    for prompt in ("Password:", "Retype password:"):
        await terminal.expect(prompt)
        terminal.type(users.PASSWORD)
    await terminal.finish()
    await users.log_in("juliet")
    assert "127.0.0.1" in machine.as_root("grep -A 1 listen.metrics /etc/meerkat/meerkat.toml")

    (shared_port,) = NETWORK.take("Port 443")
    machine.write("/etc/meerkat/shared-port.toml", shared_port.text)
    await machine.run("sudo meerkat --check --config /etc/meerkat/shared-port.toml")

    # Neither a second run nor a restart orders another certificate.
    serial = await served_certificate()
    assert not INVITATION.search(await machine.run(f"{setup.script.strip()} --accept-terms </dev/null"))
    await machine.run("sudo systemctl restart meerkat")
    assert await served_certificate() == serial


async def web_site(world):
    (redirect,) = GUIDE.take(WEB_SITE, "nginx")
    await internet.start_web_site(world.zone, redirect.text)
    await world.install()
    (setup,) = GUIDE.take(WEB_SITE, "sh")
    output = await world.set_up(setup.script, documented_records(HOST))
    await world.everything_works(await world.accept_invitation(output, HOST_URL), HOST_URL)


async def dns_hook(world):
    await internet.start_web_site(world.zone)
    await world.install(without_port="80")
    (setup,) = GUIDE.take(WEB_SITE, "sh")
    output = await world.set_up(f"{setup.script.strip()} --dns-hook http://{internet.PROVIDER}", documented_records(HOST))
    await users.first_message(await world.accept_invitation(output, HOST_URL))
    await world.doctor_is_content()


async def archive(world):
    """Also the detours: setup is declined, has no terminal, and times out."""
    machine, settings = world.machine, world.machine.root / "etc/meerkat/meerkat.toml"
    await world.run("Without the package")
    setup = GUIDE.take(SETUP, "sh")[0].script.strip()
    terminal = machine.start(setup)
    await terminal.expect(r"\[y/N\]")
    terminal.type("")
    await terminal.finish(code=1)
    assert "--accept-terms" in await machine.run(f"{setup} </dev/null", code=2)
    assert not settings.exists()
    output = await machine.run(f"{setup} --accept-terms --timeout 1 </dev/null", code=1)
    assert "timed out waiting for DNS" in output and not INVITATION.search(output), output
    world.zone.add(records_in(output))
    output = await machine.run(f"set -o pipefail; {setup} </dev/null | cat")
    await users.first_message(await world.accept_invitation(output, DOMAIN_URL))
    await machine.run("sudo systemctl restart meerkat")
    await world.doctor_is_content()


async def certbot(world):
    machine = world.machine
    await world.install()
    world.zone.add(documented_records())
    await world.run(CERTBOT)
    (settings,) = GUIDE.take(CONFIGURE, "toml")
    output = await world.configure_by_hand(re.sub(r"(?m)^http_url.*\n", "", settings.text))
    admin = await world.accept_invitation(output, DOMAIN_URL)
    await users.first_message(admin)
    await world.doctor_is_content()

    # The hook belongs to this certificate alone, and runs again at its renewal.
    installed = machine.root / "etc/meerkat/tls/fullchain.pem"
    before, serial = installed.read_text(), await served_certificate()
    world.zone.add([f"mail.example.org. 3600 IN A {ADDRESS}"])
    renew = "sudo certbot renew --force-renewal --no-random-sleep-on-renew --cert-name"
    await machine.run(f"sudo certbot certonly --non-interactive --standalone -d mail.example.org; {renew} mail.example.org")
    assert installed.read_text() == before
    await machine.run(f"{renew} meerkat")

    async def is_renewed():
        return await served_certificate() != serial
    await lab.until(is_renewed, "the renewed certificate")
    await users.first_message(admin)


async def certbot_dns(world):
    await internet.start_web_site(world.zone)
    await world.install()
    world.zone.add(documented_records(HOST))
    # The operator's script for the provider's API.
    world.machine.write("/usr/local/sbin/add-acme-record", f"""#!/usr/bin/python3
import json, os, urllib.request
challenge = {{"fqdn": f"_acme-challenge.{{os.environ['CERTBOT_DOMAIN']}}.", "value": os.environ["CERTBOT_VALIDATION"]}}
urllib.request.urlopen("http://{internet.PROVIDER}/present", json.dumps(challenge).encode())
""").chmod(0o755)
    await world.run(CERTBOT_DNS)
    (settings,) = GUIDE.take(CONFIGURE, "toml")

    # Without general.http_url the URLs lead to the web site.
    await world.configure_by_hand(re.sub(r"(?m)^(http_url|admins).*\n", "", settings.text))
    failed = {one["check"]: one["advice"] for one in await world.doctor(code=1) if one["level"] == "failed"}
    assert failed.keys() == {f"{feature} example.org" for feature in ("uploads", "invitations", "web client")}, failed
    assert all(f'general.http_url = "{HOST_URL}"' in advice for advice in failed.values()), failed
    (invitation,) = json.loads(await world.machine.run("sudo meerkatctl --json invite list"))["data"]["invite"]["list"]
    await world.machine.run(f"sudo meerkatctl invite revoke --id={invitation['id']}")

    output = await world.configure_by_hand(settings.text)
    await world.everything_works(await world.accept_invitation(output, HOST_URL), HOST_URL)


# Each with the name that /etc/hosts gives to the machine.
SCENARIOS = {family: users.DOMAIN, package: users.DOMAIN, web_site: HOST, dns_hook: HOST, archive: users.DOMAIN,
             certbot: users.DOMAIN, certbot_dns: HOST}


async def run_scenario(runner, scenario, template, release, zone):
    with contextlib.ExitStack() as cleanup:
        lab.CLEANUP.set(cleanup)
        zone.clear()
        machine = await Machine(template, release, SCENARIOS[scenario]).boot()
        prosody = await Prosody().start()

        def logs():
            return machine.as_root("journalctl --no-pager --unit meerkat --lines 20") + prosody.log()[-2000:]

        with runner.case(scenario.__name__, logs):
            await scenario(World(machine, zone, prosody))


async def main(template, release, *names):
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    with contextlib.ExitStack() as cleanup:
        lab.CLEANUP.set(cleanup)
        cleanup.callback(shutil.rmtree, lab.FOLDER)
        known = {scenario.__name__: scenario for scenario in SCENARIOS}
        assert set(names) <= known.keys(), f"the scenarios are {', '.join(known)}"
        zone = await internet.start()
        # The machine's network moves from the loopback interface to its uplink.
        lab.shell(f"ip address delete {GATEWAY}/24 dev lo")
        runner = Runner()
        for name in names or known:
            await run_scenario(runner, known[name], Path(template), Path(release), zone)
    if not runner.failed and not names:
        tools, _made_the_release = GUIDE.take(BUILD)
        print(f"not run: {tools.place}: the build tools are installed already")
        GUIDE.skip("Build only the binaries", "it compiles the project from a remote repository")
        GUIDE.assert_covered()
        NETWORK.assert_covered()
    # tests/deploy/guides/run prints the totals, in which this guide is one test.
    return int(runner.failed > 0)


if __name__ == "__main__":
    sys.exit(asyncio.run(main(*sys.argv[1:])))
