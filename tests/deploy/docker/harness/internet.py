"""The internet of a guide test: a name server and an ACME CA (Pebble), in the namespace of `tests/deploy/docker/isolated`."""
import os
import subprocess
from pathlib import Path

import acme_ca
from meerkat_tests import openssl
from meerkat_tests.daemon import Daemon, is_listening, spawn
from meerkat_tests.dns import Unbound

from . import images

# The public address of the machine that runs Docker, and the address of the name server and the CA.
MACHINE = "192.0.2.10"
PROVIDER = "192.0.2.53"
ACME_DIRECTORY = "https://acme.test:14000/dir"
UPLINK_NAME_SERVER = "10.0.2.3"
ROOT_ZONE = f"""
. 1 IN SOA ns.test. hostmaster.test. 1 1 1 1 1
. 1 IN NS ns.test.
ns.test. 1 IN A {PROVIDER}
acme.test. 1 IN A {PROVIDER}
"""


class Internet:
    """Starts with the uplink, for builds. After `disconnect`, only the published names exist, and no packet leaves."""

    def __init__(self, directory):
        self._directory = directory
        # The CA of Pebble's own HTTPS port, and the CA of the certificates that it issues.
        self.acme_ca, self.root_ca = directory / "acme-ca.pem", directory / "root-ca.pem"
        self._name_server, self._pebble = Unbound(directory / "unbound", PROVIDER), Pebble(directory / "pebble", self.acme_ca)

    def __enter__(self):
        for address in (MACHINE, PROVIDER):
            subprocess.run(["ip", "address", "add", address, "dev", "lo"], check=True)
        self._name_server.serve(f'forward-zone:\n  name: "."\n  forward-addr: {UPLINK_NAME_SERVER}\n')
        Path("/etc/resolv.conf").write_text(f"nameserver {PROVIDER}\n")
        return self

    def __exit__(self, *_error):
        self._name_server.stop()
        self._pebble.stop()

    def disconnect(self):
        # If its interface is deleted, slirp4netns logs an error in a busy loop.
        subprocess.run(["ip", "address", "flush", "uplink"], check=True)
        subprocess.run(["ip", "link", "set", "uplink", "down"], check=True)
        self.publish("")
        self._pebble.start()
        self.root_ca.write_bytes(acme_ca.manage("acme.test", self.acme_ca, "roots/0"))

    def publish(self, records):
        """Replaces the published records with these zone file lines."""
        zone = self._directory / "root.zone"
        zone.write_text(f"{ROOT_ZONE}{records}\n")
        self._name_server.serve(f'auth-zone:\n  name: "."\n  zonefile: "{zone}"\n')


class Pebble(Daemon):
    """Writes the CA of its HTTPS port to the file `ca`."""

    program = "Pebble"

    def __init__(self, folder, ca):
        super().__init__(folder)
        self._tls_files = folder / "acme.pem", folder / "acme.key"
        openssl.self_sign(["CA"], ca, folder / "ca.key")
        openssl.issue(["acme.test"], *self._tls_files, ca, folder / "ca.key")

    def launch(self):
        config = self.folder / "pebble.json"
        command = acme_ca.command(images.installed("pebble"), config, PROVIDER, 14000, self._tls_files, PROVIDER)
        return spawn(command, self.log, env=os.environ | acme_ca.ENVIRONMENT)

    def is_ready(self):
        return is_listening(PROVIDER, acme_ca.MANAGEMENT_PORT)
