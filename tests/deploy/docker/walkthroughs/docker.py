"""docs/install/docker.md, from top to bottom, except for the Compose stack."""
import re
import tarfile
import urllib.request

from harness import images, users
from harness.docker import Container, docker
from harness.internet import MACHINE
from harness.users import PASSWORD
from harness.workstation import ACME_CA, run_with_password
from meerkat_tests.blocking import Client

from .page import container_sections

DOMAIN = "example.org"
RECORD = re.compile(r"(?m)^ *(\S+\.\s+\d+\s+IN\s.*)$")


class DockerGuide:
    def __init__(self, workstation, terminal, internet):
        self.guide = container_sections()
        self.checkout, self.terminal, self.internet = workstation.checkout, terminal, internet
        self.server = Container("meerkat", "meerkat")
        self.ca = internet.root_ca

    def steps(self):
        return [self.build, self.try_it, self.real_domain, self.backup_and_restore, self.upgrade, self.configuration,
                self.another_user, self.cluster, self.rolling_upgrade]

    def run(self, section):
        return "".join(self.terminal.run(block.script) for block in self.guide.take(section))

    def build(self):
        self.run("Build the image")

    def try_it(self):
        start, remove = self.guide.take("Try it")
        run_with_password(self.terminal, start)
        users.upload("juliet").assert_served()
        with urllib.request.urlopen("http://localhost:5280/chat/", timeout=30) as page:
            assert b"converse" in page.read()
        self.terminal.run(remove.script)

    def real_domain(self):
        [block] = self.guide.take("A real domain")
        docker("run", "--rm", "--user", "1000", "--volume", "meerkat:/var/lib/meerkat", "--volume",
               f"{self.internet.acme_ca}:/ca.pem:ro", images.BASE, "cp", "/ca.pem", ACME_CA)
        self.terminal.start(block.script)
        self.terminal.answer(r"\[y/N\]", "y")
        self.terminal.answer(r"\[F/p\]", "f")
        records = "\n".join(RECORD.findall(self.terminal.expect("Waiting up to")))
        # The container does not know the machine's address, so the operator fills it in.
        self.internet.publish(re.sub(r"(?m)(\sIN\s+A\s+).*", rf"\g<1>{MACHINE}", re.sub(r"(?m)^.*\sAAAA\s.*$", "", records)))
        output = self.terminal.finish()
        token = re.search(rf"https://{DOMAIN}/invite/#(\S+)", output)
        assert token, output
        assert token[1] not in self.server.log(), "the log contains the invitation"
        Client(DOMAIN, "admin", PASSWORD, DOMAIN, invitation=token[1]).close()
        register(self.server, "romeo", DOMAIN)
        users.chat("romeo", "admin", "But soft", domain=DOMAIN, ca=self.ca)
        self.upload = users.upload("admin", domain=DOMAIN, ca=self.ca)
        self.upload.assert_served(ca=self.ca)
        self.certificate = users.certificate(DOMAIN, 5223, self.ca)
        assert users.certificate(DOMAIN, 5270, self.ca, f"conference.{DOMAIN}") == self.certificate

    def backup_and_restore(self):
        backup, restore = self.guide.take("Backup and restore")
        self.terminal.run(backup.script)
        with tarfile.open(self.checkout / "meerkat-backup.tar") as archive:
            assert any(name.endswith("meerkat.db") for name in archive.getnames()), archive.getnames()
        assert DOMAIN in (self.checkout / "meerkat-backup.toml").read_text()
        register(self.server, "tybalt", DOMAIN)
        self.terminal.run(restore.script)
        accounts = self.server.ctl("account", "listUsers", "--domain", DOMAIN)
        assert "romeo" in accounts and "tybalt" not in accounts, accounts
        self.upload.assert_served(ca=self.ca)

    def upgrade(self):
        """The new container has the configuration, the accounts and the same certificate."""
        self.run("Upgrade")
        assert users.certificate(DOMAIN, 5223, self.ca) == self.certificate, "the new container has another certificate"
        users.chat("romeo", "admin", "Good night", domain=DOMAIN, ca=self.ca)
        self.upload.assert_served(ca=self.ca)
        self.server.ctl("doctor")
        self.server.remove()

    def configuration(self):
        self.run("Configuration")
        server = Container("configured", "configured")
        server.wait_for_log("serves example.org, example.net$")
        server.remove()

    def another_user(self):
        self.run("Read-only, and as another user")
        register(Container("hardened", "hardened"), "juliet")

    def cluster(self):
        start, _upgrade = self.guide.take("A cluster")
        output = self.terminal.run(start.script)
        assert len(re.findall(r"(?m)^meerkat@meerkat-\d +\w+, up", output)) == 3, output
        register(Container("meerkat-1", "meerkat-1"), "juliet")
        register(Container("meerkat-2", "meerkat-2"), "romeo")
        assert "juliet" in docker("exec", "postgres", "pg_dump", "--username", "meerkat", "--data-only")
        users.chat("romeo", "juliet", "But soft", ports=(5222, 7222))
        self.upload = users.upload("juliet", 6222)
        for port in (None, 5443, 7443):
            self.upload.assert_served(port)
        Container("meerkat-2", "meerkat-2").ctl("doctor")

    def rolling_upgrade(self):
        _start, upgrade = self.guide.take("A cluster")
        self.terminal.run(upgrade.script)
        users.chat("romeo", "juliet", "Good night", ports=(6222, 5222))
        self.upload.assert_served()


def register(server, name, domain="localhost"):
    server.ctl("account", "registerUser", "--domain", domain, "--username", name, "--password", PASSWORD)
