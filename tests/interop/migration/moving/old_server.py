"""The interface between a real Prosody or ejabberd and the common proof."""
import os
import socket
import subprocess
from types import SimpleNamespace

import trustme
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port


class OldServer:
    """Serves DOMAIN on loopback, with STARTTLS on `starttls` and uploads over plain HTTP on `http_port`.

    It must archive all messages by default, also in rooms, and let every account create rooms and PubSub nodes.
    """

    # The first argument of `meerkatctl import`.
    kind = None
    address = "127.0.0.1"
    muc, pubsub, upload = f"rooms.{DOMAIN}", f"news.{DOMAIN}", f"upload.{DOMAIN}"
    # The path with which the URLs of uploads begin.
    upload_path = None
    # The number of days by which the clock of the server is set back.
    days_behind = 0
    scram_mechanism = "SCRAM-SHA-1"

    def __init__(self, folder):
        folder.mkdir(parents=True, exist_ok=True)
        self.folder, self.log, self.pem = folder, folder / "log", folder / "server.pem"
        self.starttls, self.http_port = free_port(), free_port()
        self.certificates = SimpleNamespace(ca=folder / "ca.pem")
        self.command, self.environment, self.process = None, {}, None
        authority = trustme.CA()
        authority.cert_pem.write_to_path(self.certificates.ca)
        authority.issue_cert(DOMAIN, f"*.{DOMAIN}").private_key_and_cert_chain_pem.write_to_path(self.pem)

    def register(self, user, password):
        """Creates an account while the server runs."""
        raise NotImplementedError

    def sources(self):
        """Returns the remaining arguments of `meerkatctl import`."""
        raise NotImplementedError

    def start(self):
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command, env={**os.environ, **self.environment}, cwd=self.folder,
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            eventually(self.is_ready, f"{self.kind} to start", timeout=4 * TIMEOUT)
        except AssertionError:
            self.process.kill()
            raise
        return self

    def stop(self):
        if self.process and self.process.poll() is None:
            self.process.terminate()
            try:
                self.process.wait(TIMEOUT)
            finally:
                self.process.kill()

    def is_ready(self):
        assert self.process.poll() is None, f"{self.kind} exited:\n{self.log.read_text(errors='replace')}"
        try:
            for port in (self.starttls, self.http_port):
                socket.create_connection((self.address, port), TIMEOUT).close()
        except OSError:
            return False
        return True

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()
