"""The records of the admin API and of webhooks. `tests/compat/admin_data.rs` checks their effect."""
import base64
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

from meerkat_tests.waiting import eventually
from users import PASSWORD, put

DOMAIN = "padua.example"
CONFIGURATION = """\
[[listen.admin]]
port = 0
serves = ["api"]
[[listen.admin]]
port = 0
serves = ["graphql-domain"]
"""


def record(server):
    """Writes the records, and returns the secret of the admin token."""
    server.call("domain", "addDomain", "--domain", DOMAIN, "--hostType", "university")
    server.call("domain", "setDomainPassword", "--domain", DOMAIN, "--password", PASSWORD)
    token = server.call("token", "create", "--name", "billing", "--role", "monitor", "--domain", DOMAIN, "--days", "36500")
    broadcast(server)
    upload_for_domain(server)
    queue_room_events(server)
    return token["token"]


def stored(server):
    """Returns the commands that show the records. `--after` excludes the audit records that are added later."""
    [newest] = server.call("audit", "list", "--limit", "1")
    return [
        ["token", "list"], ["audit", "list", "--after", str(newest["number"])], ["domain", "allDomains"],
        ["broadcast", "getBroadcasts", "--domain", DOMAIN],
    ]


def broadcast(server):
    for name in ("prince", "bianca"):
        server.call("account", "registerUser", "--domain", DOMAIN, "--username", name, "--password", PASSWORD)
    server.call("broadcast", "startBroadcast", "--name", "decree", "--domain", DOMAIN, "--senderJid", f"prince@{DOMAIN}",
                "--messageSubject", "Peace", "--messageBody", "All men depart", "--messageRate", "100")
    eventually(lambda: server.call("broadcast", "getBroadcasts", "--domain", DOMAIN)[0]["executionState"] == "FINISHED")


def upload_for_domain(server, name="decree.txt"):
    slot = server.call("httpUpload", "getUrl", "--domain", "localhost", "--filename", name, "--size", str(len(name)),
                       "--contentType", "text/plain")
    put(server, slot["putUrl"], name)


def queue_room_events(server):
    """Leaves a webhook's cursor between the events of two rooms. The outbox keeps all of them for Kafka."""
    receiver = HTTPServer(("127.0.0.1", 0), WebhookHandler)
    receiver.refusals, receiver.confirmed = 0, b""
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    server.stop()
    server.start(MEERKAT__WEBHOOK__0__NAME="rooms", MEERKAT__WEBHOOK__0__EVENTS="room",
                 MEERKAT__WEBHOOK__0__URL=f"http://127.0.0.1:{receiver.server_port}/",
                 MEERKAT__WEBHOOK__0__SECRET="whsec_" + base64.b64encode(bytes(24)).decode())
    create_and_destroy(server, "delivered@conference.localhost")
    eventually(lambda: b"room.destroyed" in receiver.confirmed)
    create_and_destroy(server, "pending@conference.localhost")
    # Two retries take three seconds, and the cursors are stored at least once per second.
    eventually(lambda: receiver.refusals >= 3)


def create_and_destroy(server, room):
    """Causes each kind of room event."""
    server.call("muc", "createInstantRoom", "--room", room, "--owner", "nurse@localhost", "--nick", "Angelica")
    server.call("muc", "changeRoomConfiguration", "--room", room, "--set", "roomname=The vault")
    server.call("muc", "deleteRoom", "--room", room, "--reason", "Sealed")


class WebhookHandler(BaseHTTPRequestHandler):
    """Confirms all events except those of the room `pending`."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if b"pending@" in body:
            self.server.refusals += 1
            self.send_response(503)
        else:
            self.server.confirmed += body
            self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass
