"""A message filter service on loopback, whose decisions each test programs."""
import base64
import json
import os
import threading
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from .waiting import TIMEOUT, eventually

ALLOW = {"action": "allow"}
REJECT = {"action": "reject", "text": "Not <you> ✓"}
CHECKS = ["message", "remote_message", "subscription", "room_create", "room_join", "room_invite", "register"]
# Closes the connection without a response.
HANG_UP = object()


@dataclass
class Request:
    headers: dict
    raw: bytes

    @property
    def json(self):
        return json.loads(self.raw)

    @property
    def body(self):
        return self.json.get("variables", self.json).get("body")

    @property
    def check(self):
        return self.json.get("check")


class Held:
    """A response that is sent only after `release`."""

    def __init__(self, response=ALLOW):
        self.response, self.released = response, threading.Event()

    def release(self):
        self.released.set()


class FilterService:
    """`responses` maps a message body or a check to a JSON value, bytes, a status, `Held`, `HANG_UP` or a list of these.

    The requests for embedded texts, such as nicks, are kept in `embedded`. Only an entry for their body applies to them.
    """

    def __init__(self):
        self.responses, self.default, self.requests, self.embedded = {}, ALLOW, [], []
        self.secret = "whsec_" + base64.b64encode(os.urandom(32)).decode()
        self._http = ThreadingHTTPServer(("127.0.0.1", 0), _Handler)
        self._http.service = self
        self.url = f"http://127.0.0.1:{self._http.server_port}/filter"

    def __enter__(self):
        threading.Thread(target=self._http.serve_forever, args=[0.02], daemon=True).start()
        return self

    def __exit__(self, *_):
        self._release()
        self._http.shutdown()
        self._http.server_close()

    def reset(self):
        """Releases the held responses, allows everything from now on, and forgets the requests."""
        self._release()
        self.responses, self.default, self.requests, self.embedded = {}, ALLOW, [], []

    def _release(self):
        for response in [self.default, *self.responses.values()]:
            if isinstance(response, Held):
                response.release()

    def checks(self):
        return [request.check for request in self.requests]

    def settings(self, **keys):
        """Returns the server's configuration. The default timeout is never reached, even on a busy machine."""
        return {"modules": {"filter": {"url": self.url, "secret": self.secret, "timeout_ms": 30_000, **keys}}}

    def requests_for(self, body):
        return [request for request in self.requests if request.body == body]

    def request_for(self, body):
        return eventually(lambda: self.requests_for(body), f"a request for {body!r}")[0]

    def respond(self, request):
        if "carrier" in request.json:
            self.embedded.append(request)
            return self.responses.get(request.body, ALLOW)
        self.requests.append(request)
        response = self.responses.get(request.body, self.responses.get(request.check, self.default))
        if isinstance(response, list):
            response = response.pop(0)
        if isinstance(response, Held):
            response.released.wait(2 * TIMEOUT)
            return response.response
        return response


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        raw = self.rfile.read(int(self.headers["Content-Length"]))
        response = self.server.service.respond(Request({name.lower(): value for name, value in self.headers.items()}, raw))
        if response is HANG_UP:
            self.close_connection = True
            return
        status, body = (response, b"") if isinstance(response, int) else (200, response)
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        try:
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)
        except OSError:
            # The server has stopped waiting.
            self.close_connection = True

    def log_message(self, *_):
        pass
