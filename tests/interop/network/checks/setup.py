"""`meerkatctl setup` without a terminal and without a service manager. tests/deploy/guides has the package and the container."""
import asyncio
import json
import os
import pty
import pwd
import re
import shutil
import socket
import subprocess
import tomllib
from pathlib import Path

import lab
from checks import long
from pebble import Pebble
from servers import BINARY, Postgres

PACKAGED = Path(__file__).resolve().parents[4] / "packaging/meerkat.toml"


class Machine:
    """The checks share one network, so the environment moves each listener to an address of this machine."""

    def __init__(self, pebble):
        name, self.address = lab.new_host("machine")
        self.domain, self.folder = f"chat.{name}", lab.FOLDER / name
        self.file, self.log = self.folder / "meerkat.toml", self.folder / "setup.log"
        self.folder.mkdir()
        listeners = ("C2S__0", "C2S__1", "S2S__0", "S2S__1", "COMPONENT__0", "HTTP__0", "HTTP__1", "METRICS__0")
        self.environment = os.environ | {f"MEERKAT__LISTEN__{listener}__IP": self.address for listener in listeners} | {
            "MEERKAT_DATA": str(self.folder), "MEERKAT__TLS__ACME__DIRECTORY": pebble.directory,
            "MEERKAT__TLS__ACME__CA": str(lab.CA), "MEERKAT__MODULES__TURN__IP": self.address}
        lab.CLEANUP.get().callback(self.run, "stop")

    def run(self, *words, stdin=subprocess.DEVNULL):
        command = [BINARY.with_name("meerkatctl"), *words]
        return subprocess.run(command, env=self.environment, stdin=stdin, capture_output=True, text=True)

    async def ctl(self, words, code=0):
        done = await asyncio.to_thread(self.run, *words.replace("DOMAIN", self.domain).split())
        assert done.returncode == code, f"{words}: {done.stdout}{done.stderr}"
        return done.stdout + done.stderr * bool(code)


def printed_records(output):
    return re.findall(r"(?m)^  (\S+\. +3600 IN .*)$", output)


@long
async def setup_changes_nothing_unless_it_may():
    machine = Machine(await Pebble().start())
    for words, code, message in [
        ("localhost", 2, "not a public domain name"),
        ("https://DOMAIN", 2, "not a public domain name"),
        ("DOMAIN --admin a@other.example", 2, "--admin"),
        ("DOMAIN --email nobody --accept-terms", 1, "an email address"),
        ("DOMAIN", 2, "--accept-terms"),
        ("DOMAIN --acme-ca /other.pem --accept-terms", 1, "MEERKAT__TLS__ACME__CA overrides"),
    ]:
        assert message in (output := await machine.ctl(f"setup {words}", code)), output
    del machine.environment["MEERKAT__TLS__ACME__CA"]
    assert "/missing.pem" in await machine.ctl("setup DOMAIN --acme-ca /missing.pem --accept-terms", 1)
    assert "Nothing was changed" in await machine.ctl("setup DOMAIN", 1), "the CA is not trusted"
    with socket.create_server((machine.address, 80)):
        assert "--http-port" in await machine.ctl("setup DOMAIN --accept-terms", 1)
    assert not list(machine.folder.iterdir())

    edited = PACKAGED.read_text() + "# A note of the operator.\n"
    machine.file.write_text(edited)
    assert "[tls.acme]\nenabled = true" in await machine.ctl("setup DOMAIN --accept-terms", 1)
    assert "hunter2" not in await machine.ctl("setup DOMAIN --dns-hook https://lego:hunter2@hook.example", 1)
    assert machine.file.read_text() == edited


@long
async def setup_considers_the_user_of_the_server():
    machine = Machine(await Pebble().start())
    user, program = pwd.getpwnam("nobody"), shutil.copy(BINARY, lab.FOLDER / f"{machine.domain}.bin")
    os.chown(machine.folder, user.pw_uid, user.pw_gid)
    lab.spawn([program], machine.log, env=machine.environment, user=user.pw_uid, group=user.pw_gid)
    await machine.ctl("started")
    assert "CAP_NET_BIND_SERVICE" in await machine.ctl("setup DOMAIN --accept-terms", 1)
    assert not machine.file.exists()

    (machine.folder / "private").mkdir(0o700)
    hidden, trusted = shutil.copy(lab.CA, machine.folder / "private"), machine.environment.pop("MEERKAT__TLS__ACME__CA")
    await machine.ctl("stop")
    lab.spawn([program], machine.log, env=machine.environment, user=user.pw_uid, group=user.pw_gid)
    await machine.ctl("started")
    machine.file.write_text(PACKAGED.read_text())
    os.chown(machine.file, 0, user.pw_gid)
    machine.file.chmod(0o640)
    output = await machine.ctl(f"setup DOMAIN --accept-terms --dns-hook https://hook.example --acme-ca {hidden}", 1)
    assert "nothing was changed" in output and "tls.acme.ca" in output, output
    assert (machine.file.read_text(), machine.file.stat().st_mode & 0o777) == (PACKAGED.read_text(), 0o640)
    machine.environment["MEERKAT__TLS__ACME__CA"] = trusted

    words = f"setup DOMAIN --accept-terms --dns-hook https://lego:hunter2@hook.example --address {machine.address} --timeout 0"
    assert f"serves {machine.domain}" in (output := await machine.ctl(words, 1))
    assert "not permitted to listen on port 443" in output and f"https://{machine.domain}:5443" in output, output
    # Like the name server of a zone whose CNAME leads into another, unbound returns the alias without its address.
    lab.publish(*printed_records(output))
    assert "All DNS records resolve" in await machine.ctl(words, 1)
    assert (machine.file.stat().st_gid, machine.file.stat().st_mode & 0o777) == (user.pw_gid, 0o640)


@long
async def setup_continues_after_a_timeout_and_invites_the_administrator():
    pebble = await Pebble().start()
    machine = Machine(pebble)
    machine.file.write_text(PACKAGED.read_text())
    output = await machine.ctl(f"setup DOMAIN --admin Juliet --accept-terms --address {machine.address} --timeout 0", 1)
    assert "timed out waiting for DNS" in output and "preauth" not in output and pebble.orders() == 0, output
    written = tomllib.loads(machine.file.read_text())
    assert written["general"]["admins"] == [f"juliet@{machine.domain}"] and written["listen"]["metrics"] == [{"ip": "127.0.0.1"}]
    assert written["modules"]["register"] == {"keep_deleted_days": 365, "min_password_length": 8}
    assert "--admin" in await machine.ctl("setup DOMAIN --admin romeo", 1)

    # unbound does not follow a CNAME in its local data, so the CA would find no address.
    lab.publish(*(re.sub("CNAME .*", f"A {machine.address}", record) for record in reversed(printed_records(output))))
    assert "--address" in await machine.ctl("setup DOMAIN --address 192.0.2.253 --timeout 0", 1)
    earlier = re.search(r"preauth=(\S+)", await machine.ctl(f"setup DOMAIN --address {machine.address}"))[1]
    result = json.loads(await machine.ctl(f"--json setup DOMAIN --address {machine.address}"))["data"]["server"]["setup"]
    assert len(result["certificate"]["names"]) == 3 and pebble.issued() == 1
    (invitation,) = json.loads(await machine.ctl("--json invite list"))["data"]["invite"]["list"]
    assert (invitation["username"], invitation["uses"]) == ("juliet", 1)
    token = result["invitation"]["page"].split("#")[1]
    log = (machine.folder / "meerkat.log").read_text()
    assert token != earlier and token not in log and earlier not in log

    await machine.ctl("account registerUser --domain DOMAIN --username juliet --password secret")
    assert "already has an account" in await machine.ctl(f"setup DOMAIN --address {machine.address}")
    assert json.loads(await machine.ctl("--json invite list"))["data"]["invite"]["list"] == []
    (group,) = json.loads(await machine.ctl("--json group list --domain DOMAIN"))["data"]["group"]["list"]
    assert (group["everyone"], group["invited"], group["size"]) == (False, True, 1)
    assert "Warning" not in await machine.ctl("server reload")


@long
async def setup_asks_whom_the_server_is_for():
    machine = Machine(await Pebble().start())
    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"neighbors\np\n")
    words = f"setup {machine.domain} --accept-terms --address {machine.address} --timeout 0".split()
    output = (await asyncio.to_thread(machine.run, *words, stdin=terminal)).stdout
    for descriptor in (keyboard, terminal):
        os.close(descriptor)
    assert output.count("Family or public?") == 2 and "Registration needs an invitation" in output, output
    written = tomllib.loads(machine.file.read_text())
    modules = written["modules"]
    assert written["admin"] == {"site": True, "alerts": True} and re.fullmatch(r"\d+ [MG]iB", modules["upload"]["total_bytes"])
    assert modules["upload"]["expire_after_days"] == 14 and modules["spam"]["first_contacts_per_hour"] == 20
    assert modules["register"]["captcha"] and "enabled" not in modules["register"]
    assert "--for" in await machine.ctl("setup DOMAIN --for family", 1)

    # A later run remembers the answer.
    lab.publish(*(re.sub("CNAME .*", f"A {machine.address}", record) for record in reversed(printed_records(output))))
    result = json.loads(await machine.ctl(f"--json setup DOMAIN --address {machine.address}"))["data"]["server"]["setup"]
    assert (result["for"], result["adminSite"]) == ("public", f"https://{machine.domain}/admin/"), result
    assert result["backups"] == written["storage"]["backup"]["path"] == str(machine.folder / "backups")
    assert json.loads(await machine.ctl("--json group list --domain DOMAIN"))["data"]["group"]["list"] == []

    machine.file.write_text(machine.file.read_text().replace("# enabled = true", "enabled = true"))
    check = subprocess.run([BINARY, "--check"], env=machine.environment, capture_output=True, text=True)
    assert check.returncode == 0 and "unsafe" not in check.stdout + check.stderr, check


@long
async def setup_schedules_no_backups_of_postgresql():
    machine = Machine(await Pebble().start())
    database = await Postgres().start()
    machine.environment |= {"MEERKAT__STORAGE__MAIN": "postgres",
                            "MEERKAT__STORAGE__POSTGRES__URL": f"postgres://postgres@{database.address}/postgres?sslmode=disable"}
    assert f"serves {machine.domain}" in await machine.ctl("setup DOMAIN --accept-terms --timeout 0", 1)
    assert "storage" not in tomllib.loads(machine.file.read_text())


@long
async def setup_acme_and_doctor_use_renamed_service_domains():
    pebble = await Pebble().start()
    machine = Machine(pebble)
    # The second name is not below the served domain.
    rooms, feeds = f"muc.{machine.domain}", machine.domain.replace("chat.", "feeds.", 1)
    machine.environment |= {"MEERKAT__MODULES__MUC__DOMAIN": "muc.@HOST@", "MEERKAT__MODULES__PUBSUB__DOMAIN": feeds,
                            "MEERKAT__S2S__CA": str(pebble.root), "SSL_CERT_FILE": str(pebble.root)}
    setup = f"setup DOMAIN --accept-terms --address {machine.address}"
    records = printed_records(await machine.ctl(f"{setup} --timeout 0", 1))
    assert [record.split()[0] for record in records if "CNAME" in record] == [f"{rooms}.", f"{feeds}."], records

    lab.publish(*(re.sub("CNAME .*", f"A {machine.address}", record) for record in reversed(records)))
    result = json.loads(await machine.ctl(f"--json {setup}"))["data"]["server"]["setup"]
    assert set(result["certificate"]["names"]) == {machine.domain, rooms, feeds}, result
    findings = await machine.ctl("doctor")
    for name in (rooms, feeds):
        assert f"{name} reaches this server" in findings, findings
    assert "conference." not in findings and "pubsub." not in findings, findings


@long
async def setup_replaces_its_own_file_after_a_mistyped_domain():
    machine = Machine(await Pebble().start())
    options = "--accept-terms --timeout 0"
    await machine.ctl(f"setup typo.DOMAIN {options}", 1)
    assert f"serves {machine.domain}" in await machine.ctl(f"setup DOMAIN {options}", 1)
    written = machine.file.read_text()
    assert tomllib.loads(written)["listen"]["metrics"] == [{"ip": "127.0.0.1"}]
    # The environment of these checks moves the listener to the machine's public address.
    assert "the port has no authentication" in await machine.ctl("doctor", 1)

    machine.file.write_text(written.replace("= 365", "= 30"))
    assert "nothing was changed" in await machine.ctl(f"setup other.DOMAIN {options}", 1)
    machine.file.write_text(written)
    await machine.ctl("account registerUser --domain DOMAIN --username juliet --password long-secret")
    assert "nothing was changed" in await machine.ctl(f"setup other.DOMAIN {options}", 1)
    assert machine.file.read_text() == written


async def start_setup(machine, address):
    """Points all names to `address`, and leaves setup waiting. Returns its process, and a function that corrects the records."""
    records = printed_records(await machine.ctl("setup DOMAIN --accept-terms --timeout 0", 1))

    def point_to(address):
        names = {record.split()[0] for record in records if " SRV " not in record}
        lab.shell("unbound-control -c unbound-127.0.0.1.conf local_datas_remove", "".join(f"{name}\n" for name in names))
        lab.publish(*(f"{name} 0 A {address}" for name in names), *(record for record in records if " SRV " in record))

    point_to(address)
    command = [BINARY.with_name("meerkatctl"), "setup", machine.domain]
    return lab.spawn(command, machine.log, env=machine.environment), lambda: point_to(machine.address)


@long
async def setup_orders_nothing_for_a_parked_domain():
    async def park(reader, writer):
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nFor sale")
        writer.close()

    pebble, (_, parking) = await Pebble().start(), lab.new_host("parking")
    lab.CLEANUP.get().callback((await asyncio.start_server(park, parking, 80)).close)
    machine = Machine(pebble)
    process, correct = await start_setup(machine, parking)
    await lab.until(lambda: "another web server" in machine.log.read_text(), machine.log.read_text)

    async def server_has_probed():
        return "another web server" in await machine.ctl("certificate list")

    await lab.until(server_has_probed, "the server's own probe", 60)
    assert "All DNS records resolve" not in machine.log.read_text() and pebble.orders() == 0
    correct()
    await lab.until(lambda: process.poll() is not None, machine.log.read_text)
    assert process.returncode == 0 and pebble.issued() == 1, machine.log.read_text()


@long
async def setup_orders_again_when_a_silent_address_is_corrected():
    pebble = await Pebble().start()
    machine = Machine(pebble)
    process, correct = await start_setup(machine, lab.new_host("silent")[1])
    await lab.until(lambda: "Waiting for the CA" in machine.log.read_text(), machine.log.read_text)
    assert f"Warning: cannot confirm that {machine.domain}" in machine.log.read_text()
    correct()
    await lab.until(lambda: process.poll() is not None, machine.log.read_text)
    assert process.returncode == 0 and machine.log.read_text().count("Ordering the certificate") == 2, machine.log.read_text()


@long
async def setup_warns_about_an_aaaa_record_on_a_machine_without_ipv6():
    machine = Machine(await Pebble().start())
    lab.publish(f"{machine.domain}. 0 A {machine.address}", f"{machine.domain}. 0 AAAA 2001:db8::1")
    records = printed_records(await machine.ctl("setup DOMAIN --accept-terms --timeout 0", 1))
    others = [record for record in records if record.split()[0] != f"{machine.domain}."]
    lab.publish(*(re.sub("CNAME .*", f"A {machine.address}", record) for record in others))
    lab.spawn([BINARY.with_name("meerkatctl"), "setup", machine.domain], machine.log, env=machine.environment)
    await lab.until(lambda: "delete the AAAA record" in machine.log.read_text(), machine.log.read_text)


@long
async def setup_asks_for_the_keys_of_an_external_account():
    key = "-WNDZM6eQGHWpSRTPal5eIUYFTu7EajVIoguysqZ9wG44nMEtx3MUAsUDkMTQ12W"
    machine = Machine(await Pebble(external_accounts={"kid-1": key}).start())
    assert "--eab-key-id" in await machine.ctl("setup DOMAIN --accept-terms", 2)
    setup = f"setup DOMAIN --accept-terms --address {machine.address} --eab-key-id kid-1 --eab-hmac-key {key}"
    records = printed_records(await machine.ctl(f"{setup} --timeout 0", 1))
    lab.publish(*(re.sub("CNAME .*", f"A {machine.address}", record) for record in reversed(records)))
    assert "is valid until" in await machine.ctl(setup)
    assert machine.file.stat().st_mode & 0o777 == 0o640
