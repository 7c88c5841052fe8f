"""Name servers."""
import socketserver
import threading

from .daemon import Daemon, is_listening, spawn

NXDOMAIN = b"\x81\x83"
HEADER_BYTES = 12


class EmptyNameServer:
    """A DNS server on loopback that knows no names, so that `doctor` and federation reach no other host."""

    def __enter__(self):
        self._server = socketserver.UDPServer(("127.0.0.1", 0), _Handler)
        self.address = f"127.0.0.1:{self._server.server_address[1]}"
        threading.Thread(target=self._server.serve_forever, args=[0.05], daemon=True).start()
        return self

    def __exit__(self, *_):
        self._server.shutdown()
        self._server.server_close()


class Unbound(Daemon):
    """Listens on port 53, so it needs a network namespace."""

    program = "unbound"

    def __init__(self, folder, address):
        super().__init__(folder)
        self.address, self._config = address, folder / "unbound.conf"

    def serve(self, zones):
        """Starts or restarts the server with these clauses, such as `auth-zone:`."""
        self.stop()
        self._config.write_text(f"""
server:
  interface: {self.address}
  access-control: 0.0.0.0/0 allow
  username: ""
  chroot: ""
  pidfile: ""
  use-syslog: no
  module-config: iterator
  local-zone: "test." nodefault
{zones}""")
        self.start()

    def launch(self):
        return spawn(["unbound", "-d", "-c", self._config], self.log)

    def is_ready(self):
        return is_listening(self.address, 53)


class _Handler(socketserver.BaseRequestHandler):
    def handle(self):
        query, connection = self.request
        # The question is a name that ends with a zero byte, a type and a class (RFC 1035 section 4.1.2).
        question = query[HEADER_BYTES:query.index(b"\0", HEADER_BYTES) + 5]
        connection.sendto(query[:2] + NXDOMAIN + b"\0\1" + bytes(6) + question, self.client_address)
