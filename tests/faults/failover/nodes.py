"""Three Meerkat nodes that form one cluster."""
import itertools
import json
import re

import web
from meerkat_tests import openssl
from meerkat_tests.programs import MEERKAT
from meerkat_tests.stream import Stream
from network import SCRATCH, Host
from timing import until

DOMAIN = "example.test"
PASSWORD = "secret"
# The third-party clients use this port. The load uses port 5222, without TLS.
STARTTLS_PORT = 5224
ADMIN_PORT = 5551
CERTIFICATE, KEY = SCRATCH / "certificate.pem", SCRATCH / "key.pem"
_resources = itertools.count()


def create_nodes(database_url, logs):
    openssl.self_sign([DOMAIN], CERTIFICATE, KEY)
    nodes = [Node(f"node{number}", number, logs) for number in (1, 2, 3)]
    for node in nodes:
        node.configure(database_url, nodes)
    return nodes


class Node(Host):
    def configure(self, database_url, nodes):
        """Leaves every timeout of the database and the cluster at its default."""
        (self.folder / "meerkat.toml").write_text(f"""
general.hosts = ["{DOMAIN}"]
general.data_dir = "{self.folder}"
general.environment = "development"
general.drain_seconds = 6
tls.certificates = [{{ certificate = "{CERTIFICATE}", key = "{KEY}" }}]
listen.c2s = [{{ ip = "{self.address}", tls = "none" }}, {{ ip = "{self.address}", port = {STARTTLS_PORT} }}]
listen.metrics = [{{ ip = "{self.address}" }}]
listen.admin = [{{ ip = "{self.address}", port = {ADMIN_PORT}, without_password_from = ["192.0.2.0/24"] }}]
listen.s2s = []
listen.http = []
auth.plain_without_tls = true
auth.scram_iterations = 4096
modules.register.enabled = true
modules.register.registrations_per_address = "none"
modules.muc.persistent = true
modules.muc.lock_new_rooms = false
modules.pubsub.publishes_per_second = 1000
storage.main = "postgres"
storage.postgres.url = "{database_url}"
cluster.node = "meerkat@{self.address}"
cluster.seeds = {json.dumps([f"{node.address}:4369" for node in nodes])}
cluster.cookie = "the cookie of the failover tests"
""")

    def start(self):
        self._process = self.spawn(MEERKAT, "--config", self.folder / "meerkat.toml")

    async def stop(self):
        self._process.terminate()
        await until(lambda: not self.is_running(), f"{self.name} to stop")

    def is_running(self):
        return self._process.poll() is None

    async def is_alive(self):
        return (await web.request(self.address, 9100, "/healthz"))[0] == 200

    async def is_ready(self):
        return (await web.request(self.address, 9100, "/readyz"))[0] == 200

    async def until_ready(self):
        await until(lambda: not self.is_running() or self.is_ready(), f"{self.name} to be ready")
        assert self.is_running(), f"{self.name} exited: {self.log.read_text()[-1000:]}"

    async def connect(self):
        return await Stream.open(self.address, 5222, DOMAIN)

    async def log_in(self, user, register=False):
        """Opens a bound session that sends no presence."""
        stream = await self.connect()
        if register:
            await stream.register(user, PASSWORD)
        await stream.authenticate(user, PASSWORD)
        await stream.bind(f"probe{next(_resources)}")
        return stream

    async def counter(self, name):
        _, text = await web.request(self.address, 9100, "/metrics")
        return sum(float(value) for value in re.findall(rf"^{name}(?:{{.*}})? (\S+)$", text, re.MULTILINE))
