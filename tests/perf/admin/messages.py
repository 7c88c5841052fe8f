"""Messages per second over HTTP with keep-alive, to online recipients."""
import json
import re
import statistics
import subprocess
import uuid
from contextlib import ExitStack

from meerkat_tests import http
from meerkat_tests.databases import PostgresServer
from meerkat_tests.ejabberd import Ejabberd
from meerkat_tests.server import DOMAIN, Server
from meerkat_tests.waiting import eventually
from recipient import Recipient

RECIPIENTS = 20
USERS = ["sender", *(f"user{number}" for number in range(RECIPIENTS))]
PASSWORD = "benchmark"
BODY = "x" * 200
GRAPHQL = "mutation($from: JID!, $to: JID!, $body: String!) { stanza { sendMessage(from: $from, to: $to, body: $body) { id } } }"
SCRIPT = """
local bodies, requests, sent = {{ {bodies} }}, {{}}, 0
function init()
  for index, body in ipairs(bodies) do requests[index] = wrk.format("POST", nil, nil, body) end
end
function request()
  sent = sent + 1
  return (requests[sent % #requests + 1]:gsub("NEXT_KEY", "{run}" .. sent))
end
"""


def measure(folder, options):
    core = ["taskset", "-c", str(options.server_core)]
    print("| Request | Messages per second |\n|---|---|")
    settings = {"limits": {"connections_per_address": "none"}}
    with ExitStack() as running:
        if options.postgres:
            settings["storage"] = {"postgres": {"url": running.enter_context(PostgresServer()).create_database().url}}
        meerkat = running.enter_context(Server(folder / "meerkat", settings, core))
        for user in USERS:
            meerkat.call("account/registerUser", domain=DOMAIN, username=user, password=PASSWORD)
        recipients = log_in(meerkat)
        port, headers = meerkat.ports, http.bearer(meerkat.token)
        # The two kinds of runs alternate, because their ratio is a target.
        rates = [load(folder, port["api"], "/v1/stanza/sendMessage", headers | key, dict, recipients, options)
                 for _ in range(options.runs) for key in ({}, {"Idempotency-Key": "NEXT_KEY"})]
        report("Meerkat, `stanza/sendMessage`", rates[0::2])
        report("The same, with idempotency keys", rates[1::2])
        for name, listener, path, body in [
            ("Meerkat, GraphQL", "api", "/api/graphql", lambda message: {"query": GRAPHQL, "variables": message}),
            ("Meerkat, `send_message`", "ejabberd", "/api/send_message", for_ejabberd),
        ]:
            report(name, [load(folder, port[listener], path, headers, body, recipients, options) for _ in range(options.runs)])
    with Ejabberd(folder / "ejabberd", prefix=core) as ejabberd:
        for user in USERS:
            ejabberd.post("register", {"user": user, "host": DOMAIN, "password": PASSWORD})
        recipients = log_in(ejabberd)
        request = (ejabberd.port, "/api/send_message", ejabberd.headers, for_ejabberd)
        report("ejabberd, `send_message`", [load(folder, *request, recipients, options) for _ in range(options.runs)])


def for_ejabberd(message):
    return {**message, "type": "chat", "subject": ""}


def log_in(server):
    return [Recipient(server, f"user{number}", DOMAIN, PASSWORD) for number in range(RECIPIENTS)]


def load(folder, port, path, headers, body, recipients, options):
    """Returns the rate of one run, after it has checked that every confirmed message has arrived."""
    messages = [{"from": f"sender@{DOMAIN}", "to": f"user{number}@{DOMAIN}", "body": BODY} for number in range(RECIPIENTS)]
    script = folder / "requests.lua"
    bodies = ", ".join(f"[[{json.dumps(body(message))}]]" for message in messages)
    script.write_text(SCRIPT.format(bodies=bodies, run=uuid.uuid4()))
    before = sum(recipient.received for recipient in recipients)
    headers = [f"--header={name}: {value}" for name, value in {**headers, "Content-Type": "application/json"}.items()]
    url = f"http://127.0.0.1:{port}{path}"
    command = ["wrk", "-t1", f"-c{options.connections}", f"-d{options.seconds}", "-s", script, *headers, url]
    output = subprocess.check_output(command, text=True)
    assert "Non-2xx" not in output and "Socket errors" not in output, output
    confirmed = int(re.search(r"(\d+) requests in", output)[1])
    eventually(lambda: sum(recipient.received for recipient in recipients) - before >= confirmed, "every confirmed message")
    return float(re.search(r"Requests/sec:\s*(\S+)", output)[1])


def report(name, rates):
    print(f"| {name} | {statistics.median(rates):,.0f} ({min(rates):,.0f} to {max(rates):,.0f}) |", flush=True)
