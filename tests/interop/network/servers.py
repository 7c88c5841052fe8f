"""Real servers, each at an address of its own with the usual ports. Anybody may register there."""
import asyncio
import glob
import json
import os
import re
import shutil
import signal
from pathlib import Path

import lab
from wire import Wire

BINARY = Path(os.environ["MEERKAT_BIN"])


class Server:
    environment = {}

    def __init__(self, domain=None, pem=None, **certificate):
        self.name, self.address = lab.new_host(type(self).__name__.lower())
        self.domain, self.folder = domain or self.name, lab.FOLDER / self.name
        self.pem = pem or lab.certificate(self.domain, **certificate)
        (self.folder / "data").mkdir(parents=True)
        lab.publish(*(f"_xmpp-server._tcp.{label}{self.domain}. SRV 5 1 5269 {self.name}."
                      for label in ("", "conference.", "gate.", "pubsub.", "upload.")))

    async def start(self):
        self.process = lab.spawn(self.command, self.folder / "log", env=os.environ | self.environment)
        await lab.listens(self.address, 5269, lambda: self.process.poll() and self.log())
        await self.until_ready()
        return self

    async def until_ready(self):
        await lab.listens(self.address, 5222)
        (await Wire.to_server(self)).abort()

    async def stop(self, how=signal.SIGKILL):
        self.process.send_signal(how)
        await lab.until(lambda: self.process.poll() is not None, f"the end of {self.name}")

    def log(self):
        return (self.folder / "log").read_text()


class Meerkat(Server):
    def __init__(self, settings="", **more):
        super().__init__(**more)
        self.command = [BINARY, "--config", self.folder / "meerkat.toml"]
        self.configure(settings)

    def configure(self, settings):
        """Lines with dotted keys, in which DOMAIN stands for its own."""
        at, uploads = f'ip = "{self.address}"', f'modules.upload.base_url = "http://{self.address}:5280"'
        (self.folder / "meerkat.toml").write_text(f"""
general.hosts = ["{self.domain}"]
general.data_dir = "{self.folder}/data"
general.environment = "development"
general.drain_seconds = 6
tls.certificates = [{{ certificate = "{self.pem}", key = "{self.pem}" }}]
listen.c2s = [{{ {at}, tls = "starttls-optional" }}]
listen.s2s = [{{ {at} }}, {{ {at}, port = 5270, tls = "direct" }}]
listen.component = [{{ {at} }}]
listen.http = [{{ {at}, trusted_proxies = ["{lab.PROXY}"] }}, {{ {at}, port = 5443, tls = "direct" }}]
listen.metrics = [{{ {at} }}]
limits.stanza_bytes = 524288
limits.pending_commit_bytes = 524288
limits.bytes_per_second = "none"
limits.connections_per_address = "none"
limits.offline_messages = 100000
modules.register.enabled = true
modules.register.registrations_per_address = "none"
modules.register.networks = ["0.0.0.0/0", "::/0"]
{uploads * ("upload.base_url" not in settings)}
s2s.ca = "{lab.CA}"
{settings.replace("DOMAIN", self.domain)}
""")

    async def until_ready(self):
        await lab.until(lambda: self.ctl("started", code=None), "the control socket")

    async def ctl(self, words, code=0):
        """Gives what it printed; with `code=None`, whether it succeeded."""
        pipe = asyncio.subprocess.PIPE
        tool = await asyncio.create_subprocess_exec(
            BINARY.with_name("meerkatctl"), "--socket", self.folder / "data/ctl.sock", *words.split(), stdout=pipe, stderr=pipe)
        said = b"".join(await tool.communicate()).decode()
        assert code in (None, tool.returncode), f"{words}: {said}"
        return tool.returncode == 0 if code is None else said

    async def data(self, words):
        category, command, *_ = words.split()
        return json.loads(await self.ctl(f"--json {words}"))["data"][category][command]

    async def findings(self, check):
        """Returns the findings of the checks of `doctor` whose names start with `check`."""
        pipe = asyncio.subprocess.PIPE
        tool = await asyncio.create_subprocess_exec(
            BINARY.with_name("meerkatctl"), "--socket", self.folder / "data/ctl.sock", "--json", "doctor", stdout=pipe, stderr=pipe)
        found = json.loads((await tool.communicate())[0])["data"]["server"]["doctor"]["findings"]
        return [f"{one['level']}: {one['seen']}: {one.get('advice')}" for one in found if one["check"].startswith(check)]

    async def metric(self, name):
        """Returns the first sample of a metric. `name` may include the labels."""
        page = await asyncio.to_thread(lab.shell, f"curl -s --noproxy '*' {self.address}:9100/metrics")
        return float(re.search(rf"(?m)^{re.escape(name)}(?:{{.*}})? (\S+)$", page)[1])

    async def streams(self, **wanted):
        return [stream for stream in await self.data("s2s list") if wanted.items() <= stream.items()]


class Postgres:
    def __init__(self):
        name, self.address = lab.new_host("postgres")
        self.folder, self.programs = lab.FOLDER / name, max(glob.glob("/usr/lib/postgresql/*/bin"))
        self.settings = f'storage.main = "postgres"\nstorage.postgres.url = "postgres://postgres@{self.address}/postgres?sslmode=disable"\n'
        self.folder.mkdir()
        shutil.chown(self.folder, "postgres")

    async def start(self):
        if not (self.folder / "data").exists():
            await asyncio.to_thread(self._run("initdb", "--no-sync", "-E", "UTF8", "--locale", "C.UTF-8").wait)
            (self.folder / "data/pg_hba.conf").write_text("host all all all trust\n")
        self.process = self._run("postgres", "-h", self.address, "-k", "", "-F")
        lab.CLEANUP.get().callback(self.process.send_signal, signal.SIGQUIT)
        await lab.listens(self.address, 5432)
        return self

    async def stop(self):
        self.process.send_signal(signal.SIGINT)
        await asyncio.to_thread(self.process.wait)

    def _run(self, program, *arguments):
        return lab.spawn([f"{self.programs}/{program}", "-D", "data", *arguments], self.folder / "log", user="postgres")


async def meerkats(count, settings="", on_postgres=True, **certificate):
    """One server of so many nodes."""
    first = Meerkat(settings, **certificate)
    nodes = [first, *(Meerkat(domain=first.domain, pem=first.pem) for _ in range(count - 1))]
    if count > 1:
        database = await Postgres().start() if on_postgres else None
        storage, seeds = database.settings if database else "", [f"{node.address}:4369" for node in nodes]
        for node in nodes:
            node.database = database
            node.configure(f'{storage}cluster = {{ node = "meerkat@{node.address}", listen = "{node.address}:4369", '
                           f'seeds = {seeds}, cookie = "the cookie of the lab" }}\n{settings}')
    return await asyncio.gather(*(node.start() for node in nodes))


class Prosody(Server):
    def __init__(self, strict=True, tls="tlsv1_3", modules='"mam", "s2s_bidi"', domain=None):
        super().__init__(domain, self_signed=not strict)
        self.command = ["prosody", "--config", self.folder / "prosody.cfg.lua", "-F"]
        self.command[2].write_text(f"""
run_as_root = true
data_path = "{self.folder}/data"
certificates = "{self.folder}/data"
interfaces = {{ "{self.address}" }}
modules_enabled = {{ "roster", "saslauth", "tls", "dialback", "disco", "blocklist", "carbons", "smacks", "vcard", "ping",
  "register", "offline", {modules} }}
allow_registration = true
authentication = "internal_hashed"
c2s_require_encryption = false
c2s_stanza_size_limit = 524288
s2s_secure_auth = {str(strict).lower()}
use_ipv6 = false
log = {{ info = "*console" }}
ssl = {{ certificate = "{self.pem}", key = "{self.pem}", cafile = "{lab.CA}", protocol = "{tls}" }}
VirtualHost "{self.domain}"
Component "conference.{self.domain}" "muc"
muc_room_locking = false
""")


class Ejabberd(Server):
    def __init__(self, strict=True, tls_options='"no_sslv3"', modules="mod_mam: {default: always}"):
        super().__init__(self_signed=not strict)
        library = Path(glob.glob("/usr/lib/*/ejabberd-*")[0]).parent
        self.environment = {"EJABBERD_CONFIG_PATH": f"{self.folder}/ejabberd.yml", "ERL_LIBS": str(library),
                            "EJABBERD_LOG_PATH": f"{self.folder}/ejabberd.log", "ERL_CRASH_DUMP_BYTES": "0"}
        # Busy waiting would count as work.
        self.command = [*"erl -noinput +sbwt none +sbwtdcpu none +sbwtdio none -mnesia dir".split(),
                        f'"{self.folder}/data"', "-s", "ejabberd"]
        (self.folder / "ejabberd.yml").write_text(f"""
hosts: ["{self.domain}"]
certfiles: ["{self.pem}"]
ca_file: "{lab.CA}"
acme: {{auto: false}}
auth_password_format: scram
registration_timeout: infinity
s2s_use_starttls: required
s2s_protocol_options: [{tls_options}]
s2s_max_retry_delay: 2
listen:
  - {{port: 5222, ip: "{self.address}", module: ejabberd_c2s, starttls: true}}
  - {{port: 5269, ip: "{self.address}", module: ejabberd_s2s_in, max_stanza_size: 524288}}
shaper_rules: {{max_user_offline_messages: 100000}}
modules: {{mod_blocking: {{}}, mod_caps: {{}}, mod_carboncopy: {{}}, mod_disco: {{}}, mod_muc: {{}}, mod_offline: {{}}, mod_ping: {{}},
  mod_privacy: {{}}, mod_register: {{}}, mod_roster: {{}}, mod_s2s_dialback: {{}}, mod_stream_mgmt: {{}}, mod_vcard: {{}}, {modules}}}
""")
