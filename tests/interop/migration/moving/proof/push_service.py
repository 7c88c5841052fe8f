"""A push service (XEP-0357) that connects to Meerkat as a component (XEP-0114)."""
import hashlib
import re
import socket

from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import TIMEOUT
from ports import free_port

NAME = f"gateway.{DOMAIN}"
SECRET = "secret of the push service"


class PushService:
    def __init__(self):
        self.port, self.received = free_port(), b""
        self.settings = {"listen": {"component": [{"port": self.port}]}, "component": [{"name": NAME, "secret": SECRET}]}

    def __enter__(self):
        self.socket = socket.create_connection(("127.0.0.1", self.port), TIMEOUT)
        streams = "http://etherx.jabber.org/streams"
        self.socket.sendall(f"<stream:stream xmlns='jabber:component:accept' xmlns:stream='{streams}' to='{NAME}'>".encode())
        digest = hashlib.sha1((self.wait_for(" id='(.+?)'")[1] + SECRET).encode()).hexdigest()
        self.socket.sendall(f"<handshake>{digest}</handshake>".encode())
        self.wait_for("<handshake")
        return self

    def __exit__(self, *_):
        self.socket.close()

    def wait_for(self, pattern):
        while not (found := re.search(pattern, self.received.decode(errors="ignore"), re.DOTALL)):
            data = self.socket.recv(65536)
            assert data, f"the stream ended: {self.received}"
            self.received += data
        return found
