"""The kubelet's endpoint for `kubectl exec`, to which the API server forwards the client's WebSocket.

The protocol is v5.channel.k8s.io: the first byte of each message is its channel. This stand-in reads all input before it runs the
command, and sends the output afterwards, so it supports no terminal.
"""
import base64
import hashlib
import json
import ssl
import struct
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

PORT = 10250
PROTOCOL = "v5.channel.k8s.io"
STDIN, STDOUT, STDERR, STATUS, END_OF_CHANNEL = 0, 1, 2, 3, 255
# RFC 6455, sections 1.3 and 5.2.
ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
FINAL, BINARY, CLOSE = 0x80, 2, 8
CHUNK_BYTES = 32768
COMMAND_SECONDS = 50


def serve(kubelet):
    server = ThreadingHTTPServer(("", PORT), Exec)
    server.kubelet = kubelet
    # By default, the API server does not verify a kubelet's certificate.
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(*(kubelet.state / f"certificates/apiserver.{kind}" for kind in ("crt", "key")))
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()


class Exec(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        url = urlsplit(self.path)
        _, action, namespace, pod, _container = url.path.split("/")
        query = parse_qs(url.query, keep_blank_values=True)
        if action != "exec" or "tty" in query or PROTOCOL not in self.headers.get("Sec-WebSocket-Protocol", ""):
            return self.send_error(501, "only exec without a terminal is supported, from kubectl 1.30 or newer")
        self._accept()
        given = self._read_input() if "input" in query else b""
        done = self.server.kubelet.pod(namespace, pod).container.execute(query["command"], given, COMMAND_SECONDS)
        for channel, data in ((STDOUT, done.stdout), (STDERR, done.stderr), (STATUS, status(done.returncode))):
            for start in range(0, len(data), CHUNK_BYTES):
                self._send(BINARY, bytes([channel]) + data[start:start + CHUNK_BYTES])
        self._send(CLOSE, struct.pack(">H", 1000))
        # Closing a socket with unread data would reset the connection, and could discard the output.
        self.rfile.read()
        self.close_connection = True

    def _accept(self):
        digest = hashlib.sha1((self.headers["Sec-WebSocket-Key"] + ACCEPT_SUFFIX).encode()).digest()
        self.send_response(101)
        self.send_header("Upgrade", "websocket")
        self.send_header("Connection", "Upgrade")
        self.send_header("Sec-WebSocket-Accept", base64.b64encode(digest).decode())
        self.send_header("Sec-WebSocket-Protocol", PROTOCOL)
        self.end_headers()

    def _read_input(self):
        given = bytearray()
        while (message := self._receive()) != bytes([END_OF_CHANNEL, STDIN]):
            if message[0] == STDIN:
                given += message[1:]
        return bytes(given)

    def _receive(self):
        """The next data message. Control frames, which may arrive between its fragments, are ignored."""
        message = b""
        while True:
            first, length = self.rfile.read(2)
            length &= 0x7F
            if length >= 126:
                length = int.from_bytes(self.rfile.read(2 if length == 126 else 8), "big")
            mask = self.rfile.read(4)
            payload = bytes(byte ^ mask[index % 4] for index, byte in enumerate(self.rfile.read(length)))
            if first & 0x0F < CLOSE:
                message += payload
                if first & FINAL:
                    return message

    def _send(self, opcode, payload):
        length = bytes([len(payload)]) if len(payload) < 126 else struct.pack(">BH", 126, len(payload))
        self.wfile.write(bytes([FINAL | opcode]) + length + payload)

    def log_message(self, *_):
        pass


def status(code):
    cause = {"reason": "ExitCode", "message": str(code)}
    failure = {"status": "Failure", "reason": "NonZeroExitCode", "details": {"causes": [cause]}}
    return json.dumps(failure if code else {"status": "Success"}).encode()
