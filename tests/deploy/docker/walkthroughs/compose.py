"""The Compose sections of docs/install/docker.md, and the commands in docker/host.toml, on one stack."""
import json
import re
import secrets
import shlex
import shutil
import socket
import subprocess
import urllib.request

from harness import users
from harness.docker import docker
from harness.internet import ACME_DIRECTORY, MACHINE
from harness.users import PASSWORD
from harness.workstation import run_with_password
from meerkat_tests.waiting import retry
from prometheus import Prometheus

from .page import compose_sections

DOMAIN = "example.org"
NODES = ["meerkat-1", "meerkat-2", "meerkat-3"]
KAFKA = ["kcat", "-b", "localhost:19094"]
SPECIAL_PASSWORD = r'a "b" \n $c #d; e=f,g:%h'
# Settings with which `prepare` must fail, and its error.
REFUSED = [
    ("REDIS_PASSWORD=changeme", "everybody knows the value of REDIS_PASSWORD:"),
    ("KAFKA_USERNAME=events KAFKA_PASSWORD=Secret", "everybody knows the value of KAFKA_PASSWORD:"),
    ("KAFKA_USERNAME=events", "set both KAFKA_USERNAME and KAFKA_PASSWORD"),
    ("KAFKA_PASSWORD=x7Yq", "set both KAFKA_USERNAME and KAFKA_PASSWORD"),
    ("KAFKA_USERNAME=a@b KAFKA_PASSWORD=x7Yq", "KAFKA_USERNAME must start with"),
    ("KAFKA_USERNAME=events KAFKA_PASSWORD=gr\u00fcn", "KAFKA_PASSWORD must contain only printable ASCII"),
]


class ComposeGuide:
    def __init__(self, workstation, terminal, internet):
        self.guide = compose_sections()
        self.workstation, self.terminal, self.internet = workstation, terminal, internet
        self.settings = workstation.checkout / "docker/.env"

    def steps(self):
        return [self.create_settings, self.accepts_older_settings, self.refuses_bad_settings, self.server_on_the_host, self.start,
                self.events, self.uploads, self.monitoring, self.without_the_first_node, self.kafka_login, self.real_domain,
                self.special_kafka_password, self.upgrade, self.stop, self.never_builds_another_image]

    def run(self, section):
        return "".join(self.terminal.run(block.script) for block in self.guide.take(section))

    def ctl(self, node, *arguments):
        return self.terminal.run(shlex.join(["docker", "compose", "exec", "-T", node, "meerkatctl", *arguments]))

    def register(self, name, domain="localhost"):
        self.ctl("meerkat-2", "account", "registerUser", "--domain", domain, "--username", name, "--password", PASSWORD)

    def wait_for_nodes(self):
        for node in NODES:
            self.ctl(node, "started", "--timeout", "120")

    def setting(self, name):
        return re.findall(f"(?m)^{name}=(.*)", self.settings.read_text())[-1]

    def create_settings(self):
        create, _start = self.guide.take("Compose")
        self.terminal.run(create.script)
        created = self.settings.read_text()
        assert self.setting("ENVIRONMENT") == "production"
        assert len(set(re.findall(r"(?m)=[0-9a-f]{48}$", created))) == 5, "the passwords are not five different random ones"
        assert self.settings.stat().st_mode & 0o077 == 0
        assert "exists" in self.terminal.run("./create-env || true")
        assert self.settings.read_text() == created

    def accepts_older_settings(self):
        """A file from the previous release keeps its data directory and its S3 image, and gets no Kafka login."""
        kept = re.sub(r"(?m)^(KAFKA_USERNAME|KAFKA_PASSWORD|MEERKAT_PULL_POLICY|DATA_DIR|MINIO_IMAGE)=.*", "",
                      self.settings.read_text())
        self.settings.with_name("older.env").write_text(f"{kept}DATA_DIR=../meerkat-data/compose\nMINIO_IMAGE=minio/minio:old\n")
        config = self.terminal.run("docker compose --env-file older.env config")
        for expected in ("image: minio/minio:old", "/meerkat-data/compose/minio"):
            assert expected in config, config
        assert "PLAIN\n" not in config and "pull_policy: never" not in config, config

    def refuses_bad_settings(self):
        for settings, error in REFUSED:
            output = self.terminal.run(f"{settings} docker compose up -d redis || true; docker compose logs prepare")
            assert error in output, output
            assert not docker("ps", "--quiet"), f"a service runs with {settings}"

    def server_on_the_host(self):
        commands = re.findall(r"(?m)^#   (.*\n)", self.settings.with_name("host.toml").read_text())
        with self.workstation.open_terminal() as server:
            server.start("".join(["cd docker\n", *commands]))
            server.expect("serves localhost")
            ctl = "meerkatctl --socket ../meerkat-data/ctl.sock"
            self.terminal.run(f"{ctl} started --timeout 120")
            self.terminal.run(f"{ctl} account registerUser --domain localhost --username nurse --password '{PASSWORD}'")
            retry(lambda: urllib.request.urlopen("http://localhost:10005/minio/health/cluster", timeout=5), "S3").close()
            self.early_upload = users.upload("nurse")
            assert_publishes_events("nurse", "nurse")
            self.terminal.run(f"{ctl} stop")
            server.finish()

    def start(self):
        _create, start = self.guide.take("Compose")
        output = run_with_password(self.terminal, start)
        assert len(re.findall(r"(?m)^meerkat@meerkat-\d +\w+, up", output)) == 3, output
        assert "pull access denied" not in output and "Pulling" not in output, output
        assert "naming to docker.io/library/meerkat" in output and not re.search("Building meerkat-[23]", output), output
        self.register("romeo")

    def events(self):
        assert_publishes_events("romeo", "juliet", ports=(5222, 7222))
        assert '"event":"message.accepted"' in self.run("Events")

    def uploads(self):
        """Each node issues URLs with its own port and serves every file, and the files are in S3."""
        for node in "567":
            upload = users.upload("romeo", int(f"{node}222"))
            assert upload.url.startswith(f"https://localhost:{node}443/"), upload.url
            for port in (5443, 6443, 7443):
                upload.assert_served(port)
        self.early_upload.assert_served()
        assert len(list(self.workstation.checkout.glob("compose-data/minio/meerkat/uploads/*/xl.meta"))) == 4

    def monitoring(self):
        [start] = self.guide.take("Monitoring", "sh")
        [receivers] = self.guide.take("Monitoring", "yaml")
        self.terminal.run(start.script)
        config = self.settings.with_name("monitoring") / "alertmanager.yml"
        config.write_text(re.sub(r"(?ms)^receivers:.*?\n\n", f"{receivers.text}\n", config.read_text()))
        self.terminal.run("docker compose --profile monitoring restart alertmanager")
        assert "webhook_configs" in retry(lambda: alertmanager("status"), "Alertmanager")["config"]["original"]
        Prometheus("http://localhost:19091").wait_for("count(up == 1) == 6")
        assert "grafana" in docker("ps", "--filter", "status=running", "--format", "{{.Names}}")

    def without_the_first_node(self):
        """Chat and uploads continue, and Alertmanager gets an alert."""
        self.terminal.run("docker compose stop meerkat-1")
        users.chat("romeo", "juliet", "Good night", ports=(6222, 7222))
        users.upload("romeo", 6222).assert_served()
        alerts = retry(lambda: alertmanager("alerts?filter=alertname%3DInstanceDown"), "an alert")
        assert [alert["labels"]["instance"] for alert in alerts] == ["meerkat-1:9100"], alerts

    def kafka_login(self):
        with self.settings.open("a") as settings:
            settings.write(f"KAFKA_USERNAME=meerkat\nKAFKA_PASSWORD={secrets.token_hex(24)}\n")
        self.terminal.run("docker compose up -d")
        self.wait_for_nodes()
        assert_publishes_events("romeo", "juliet", kafka_options=login(self.setting("KAFKA_PASSWORD")))
        for options in ([], login("wrong")):
            assert subprocess.run([*KAFKA, "-L", "-m", "3", *options], capture_output=True).returncode, f"Kafka accepts {options}"
        # The next step re-creates the nodes anyway.
        with self.settings.open("a") as settings:
            settings.write(f"KAFKA_PASSWORD='{SPECIAL_PASSWORD}'\n")

    def real_domain(self):
        configure, apply = self.guide.take("Serve a domain with Compose")
        aliases = "".join(f"{service}.{DOMAIN}. 3600 IN CNAME {DOMAIN}.\n" for service in ("conference", "pubsub"))
        self.internet.publish(f"{DOMAIN}. 3600 IN A {MACHINE}\n{aliases}")
        self.terminal.run(configure.script)
        member = self.workstation.checkout / "compose-data/member"
        shutil.copy(self.internet.acme_ca, member)
        with open(member / "meerkat.toml", "a") as config:
            config.write(f'directory = "{ACME_DIRECTORY}"\nca = "/member/{self.internet.acme_ca.name}"\n')
        run_with_password(self.terminal, apply)
        ca = self.internet.root_ca
        certificates = {retry(lambda port=port: users.certificate(DOMAIN, port, ca), f"a certificate on port {port}")
                        for port in (5223, 6223, 7223, 5270, 6270, 7270)}
        assert len(certificates) == 1, "the nodes ordered a certificate each"
        self.certificate = users.certificate(DOMAIN, 5270, ca, f"conference.{DOMAIN}")
        self.register("romeo", DOMAIN)
        users.chat("romeo", "admin", "But soft", ports=(7222, 5222), domain=DOMAIN, ca=ca)
        self.upload = users.upload("admin", 6222, DOMAIN, ca)
        with socket.create_connection((DOMAIN, 5269), 15) as peer:
            peer.sendall(f"<stream:stream xmlns='jabber:server' xmlns:stream='http://etherx.jabber.org/streams' to='{DOMAIN}' "
                         "version='1.0'>".encode())
            assert b"jabber:server" in peer.recv(4096)

    def special_kafka_password(self):
        assert_publishes_events("romeo", "admin", domain=DOMAIN, kafka_options=login(SPECIAL_PASSWORD))

    def upgrade(self):
        upgrade, _stop = self.guide.take("Upgrade or stop the stack")
        self.terminal.run(upgrade.script)
        assert users.certificate(DOMAIN, 5223, self.internet.root_ca) == self.certificate
        self.upload.assert_served(ca=self.internet.root_ca)
        self.ctl("meerkat-2", "doctor")

    def stop(self):
        _upgrade, stop = self.guide.take("Upgrade or stop the stack")
        self.terminal.run(stop.script)
        assert not docker("ps", "--all", "--quiet")

    def never_builds_another_image(self):
        """A name in a registry must not be given to a build of the checkout. This registry does not exist."""
        image = "registry.test/meerkat:1"
        output = self.terminal.run(f"MEERKAT_IMAGE={image} docker compose build meerkat-1 || echo refused")
        assert output.endswith("refused\n") and not docker("image", "ls", "--quiet", image), output


def assert_publishes_events(sender, recipient, kafka_options=(), **where):
    text = secrets.token_hex(8)
    users.chat(sender, recipient, text, **where)
    read = [*KAFKA, "-C", "-t", "meerkat.message.accepted", "-e", *kafka_options]
    retry(lambda: text in subprocess.run(read, capture_output=True, text=True, timeout=120).stdout, "the message's event")


def login(password):
    settings = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN", "sasl.username=meerkat", f"sasl.password={password}"]
    return [argument for setting in settings for argument in ("-X", setting)]


def alertmanager(path):
    with urllib.request.urlopen(f"http://localhost:19093/api/v2/{path}", timeout=30) as response:
        return json.load(response)
