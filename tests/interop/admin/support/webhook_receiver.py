"""A webhook receiver that verifies signatures with the library `standardwebhooks`."""
import base64
import json
import os
import ssl
import threading
from dataclasses import dataclass
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl
from xml.etree import ElementTree

import jsonschema
from meerkat_tests.waiting import TIMEOUT, eventually
from standardwebhooks import Webhook

SCHEMA = jsonschema.Draft202012Validator(json.loads((Path(__file__).parents[4] / "priv/events.schema.json").read_text()))


def new_secret():
    return "whsec_" + base64.b64encode(os.urandom(32)).decode()


def body_of(event):
    return ElementTree.fromstring(event["stanza"]).findtext("{*}body")


def sink(server, name):
    """Returns a sink's part of `events status`."""
    return next(sink for sink in server.call("events/status")["sinks"] if sink["name"] == name)


def wait_until_drained(server, timeout=TIMEOUT):
    eventually(lambda: server.call("events/status")["rows"] == 0, "an empty outbox", timeout)


@dataclass
class Request:
    path: str
    headers: Message
    body: bytes
    status: int | None = None

    @property
    def events(self):
        return json.loads(self.body)["events"]

    @property
    def form(self):
        return dict(parse_qsl(self.body.decode(), strict_parsing=True))

    def verify(self, secret):
        Webhook(secret).verify(self.body, dict(self.headers), json_parse=False)


class Receiver:
    """Records requests. `respond(request)` returns the status, and may block."""

    def __init__(self, name, respond=lambda _: 204, pem=None):
        self.name, self.respond, self.secret, self.requests = name, respond, new_secret(), []
        self._http = _HttpServer(("127.0.0.1", 0), _Handler)
        self._http.receiver = self
        self.origin = f"{'https' if pem else 'http'}://127.0.0.1:{self._http.server_port}"
        if pem:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(pem)
            self._http.socket = context.wrap_socket(self._http.socket, server_side=True)
        threading.Thread(target=self._http.serve_forever, args=(0.01,), daemon=True).start()

    def close(self):
        self._http.shutdown()
        self._http.server_close()

    def settings(self, **changes):
        """Returns the `[[webhook]]` entry. A change to None removes a key."""
        settings = {"name": self.name, "url": f"{self.origin}/hook", "secret": self.secret, **changes}
        return {key: value for key, value in settings.items() if value is not None}

    def confirmed(self):
        return [request for request in list(self.requests) if request.status in range(200, 300)]

    def events(self):
        """Returns the confirmed events in the order of their arrival."""
        requests = self.confirmed()
        for request in requests:
            request.verify(self.secret)
        return [event for request in requests for event in request.events]

    def select(self, event, **fields):
        """Returns the events of this kind that have these values. None also matches a missing field."""
        wanted = {"event": event, **fields}
        return [found for found in self.events() if all(found.get(name) == value for name, value in wanted.items())]

    def expect(self, event, **fields):
        """Waits for the first event that `select` finds, and validates it."""
        found = eventually(lambda: self.select(event, **fields), f"{event} with {fields} at {self.name}")[0]
        SCHEMA.validate(found)
        return found

    def bodies(self):
        return [body_of(event) for event in self.events() if event["event"] == "message.accepted"]

    def wait_for(self, body):
        eventually(lambda: body in self.bodies(), f"the message {body[:40]!r} at {self.name}")


class _HttpServer(ThreadingHTTPServer):
    request_queue_size = 64

    def handle_error(self, *_):
        """A server that stops resets its connections."""


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        length = int(self.headers["Content-Length"])
        request = Request(self.path, self.headers, self.rfile.read(length))
        if len(request.body) < length:
            return
        self.server.receiver.requests.append(request)
        request.status = self.server.receiver.respond(request)
        self.send_response(request.status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass
