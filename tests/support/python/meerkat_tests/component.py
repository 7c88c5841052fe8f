"""An external component (XEP-0114). It answers no pings, so it confirms no message."""
import hashlib
import re
import socket

from ports import free_port

from .waiting import TIMEOUT

NAME = "gateway.example.com"
SECRET = "secret of the component"


class Component:
    """Give `settings` to the server. Each `with` block is one connection."""

    def __init__(self, name=NAME, port=None, **options):
        self.name, self.port = name, port or free_port()
        self.settings = {"listen": {"component": [{"port": self.port}]},
                         "component": [{"name": name, "secret": SECRET, **options}]}

    def __enter__(self):
        self.socket, self.received = socket.create_connection(("127.0.0.1", self.port), TIMEOUT), b""
        streams = "http://etherx.jabber.org/streams"
        self.send(f"<stream:stream xmlns='jabber:component:accept' xmlns:stream='{streams}' to='{self.name}'>")
        digest = hashlib.sha1((self.wait_for(" id='(.+?)'")[1] + SECRET).encode()).hexdigest()
        self.send(f"<handshake>{digest}</handshake>")
        self.wait_for("<handshake")
        return self

    def __exit__(self, *_):
        self.socket.close()

    def send(self, xml):
        self.socket.sendall(xml.encode())

    def wait_for(self, pattern):
        while not (found := re.search(pattern, self.received.decode(errors="ignore"), re.DOTALL)):
            data = self.socket.recv(65536)
            assert data, f"the stream ended: {self.received}"
            self.received += data
        return found
