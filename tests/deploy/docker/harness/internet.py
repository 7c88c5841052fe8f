"""The internet of a guide test: a name server and an ACME CA (Pebble), in the namespace of `tests/deploy/docker/isolated`."""
import os
import socket
import subprocess
from pathlib import Path

import acme_ca

from . import images
from .waiting import until

# The public address of the machine that runs Docker, and the address of the name server and the CA.
MACHINE = "192.0.2.10"
PROVIDER = "192.0.2.53"
ACME_DIRECTORY = "https://acme.test:14000/dir"
UPLINK_NAME_SERVER = "10.0.2.3"
UNBOUND = f"""
server:
  interface: {PROVIDER}
  access-control: 0.0.0.0/0 allow
  username: ""
  chroot: ""
  pidfile: ""
  use-syslog: no
  module-config: iterator
  local-zone: "test." nodefault
"""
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
        self._processes = {}
        # The CA of Pebble's own HTTPS port, and the CA of the certificates that it issues.
        self.acme_ca, self.root_ca = directory / "acme-ca.pem", directory / "root-ca.pem"

    def __enter__(self):
        for address in (MACHINE, PROVIDER):
            subprocess.run(["ip", "address", "add", address, "dev", "lo"], check=True)
        self._serve_dns(f'forward-zone:\n  name: "."\n  forward-addr: {UPLINK_NAME_SERVER}\n')
        Path("/etc/resolv.conf").write_text(f"nameserver {PROVIDER}\n")
        return self

    def __exit__(self, *_error):
        for name in list(self._processes):
            self._stop(name)

    def disconnect(self):
        subprocess.run(["ip", "link", "delete", "uplink"], check=True)
        self.publish("")
        self._start_pebble()

    def publish(self, records):
        """Replaces the published records with these zone file lines."""
        zone = self._directory / "root.zone"
        zone.write_text(f"{ROOT_ZONE}{records}\n")
        self._serve_dns(f'auth-zone:\n  name: "."\n  zonefile: "{zone}"\n')

    def _serve_dns(self, source):
        config = self._directory / "unbound.conf"
        config.write_text(UNBOUND + source)
        self._start("unbound", ["unbound", "-d", "-c", config], 53)

    def _start_pebble(self):
        ca_key, key, certificate, config = (self._directory / name for name in ("ca.key", "acme.key", "acme.pem", "pebble.json"))
        request = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        subprocess.run([*request, "-subj", "/CN=CA", "-keyout", ca_key, "-out", self.acme_ca], check=True, capture_output=True)
        subprocess.run([*request, "-subj", "/CN=acme.test", "-keyout", key, "-out", certificate, "-CA", self.acme_ca,
                        "-CAkey", ca_key, "-addext", "subjectAltName=DNS:acme.test", "-addext", "basicConstraints=CA:FALSE"],
                       check=True, capture_output=True)
        command = acme_ca.command(images.installed("pebble"), config, PROVIDER, 14000, (certificate, key), PROVIDER)
        self._start("pebble", command, acme_ca.MANAGEMENT_PORT)
        self.root_ca.write_bytes(acme_ca.manage("acme.test", self.acme_ca, "roots/0"))

    def _start(self, name, command, port):
        self._stop(name)
        environment = os.environ | acme_ca.ENVIRONMENT
        with open(self._directory / f"{name}.log", "a") as log:
            self._processes[name] = subprocess.Popen(command, stdout=log, stderr=log, env=environment)
        until(f"{name} on port {port}", lambda: socket.create_connection((PROVIDER, port), 5), 30).close()

    def _stop(self, name):
        if process := self._processes.pop(name, None):
            process.terminate()
            process.wait()
