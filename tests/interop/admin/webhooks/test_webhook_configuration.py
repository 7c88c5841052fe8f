"""Invalid settings, changes to the list of webhooks while events are queued, and slow or dead receivers."""
import subprocess
import threading

import pytest
import tomli_w
import trustme
from meerkat_tests.programs import MEERKAT
from meerkat_tests.waiting import TIMEOUT, eventually
from support.webhook_receiver import new_secret, sink, wait_until_drained

pytestmark = pytest.mark.long

VALID = {"name": "crm", "url": "https://user:hidden@127.0.0.1:1/hidden?hidden", "secret": new_secret()}


def check(folder, webhooks):
    (folder / "meerkat.toml").write_text(tomli_w.dumps({"webhook": webhooks}))
    command = [MEERKAT, "--config", folder / "meerkat.toml", "--data", folder / "data", "--check"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
    output = done.stdout + done.stderr
    assert "hidden" not in output and VALID["secret"] not in output
    return done.returncode, output


def restart(server, settings):
    server.stop()
    server.configure(settings)
    server.start()


def sender(server):
    """Returns a function that sends a message in one conversation."""
    romeo, juliet = server.account("romeo"), server.account("juliet")
    return lambda body: server.call("stanza/sendMessage", to=juliet.jid, body=body, **{"from": romeo.jid})


def test_valid_settings_are_printed_without_secrets(tmp_path):
    status, output = check(tmp_path, [VALID])
    assert status == 0 and 'url = "https://127.0.0.1:1/***"' in output


@pytest.mark.parametrize(("webhooks", "error"), [
    ([VALID, VALID], 'webhook[1].name: "crm" is given twice'),
    ([{**VALID, "name": "kafka"}], "webhook[0].name: must be"),
    ([{**VALID, "name": 'a"b'}], "webhook[0].name: must be"),
    ([{**VALID, "url": "ftp://127.0.0.1/hidden"}], "webhook[0].url: must be an http or https URL"),
    ([{**VALID, "url": "https://user:hidden/x@127.0.0.1/"}], "webhook[0].url: must be an http or https URL"),
    ([{**VALID, "secret": "whsec_hidden"}], 'webhook[0].secret: must be "whsec_"'),
    ([{"name": "crm", "url": VALID["url"]}], "webhook[0].secret: is required"),
    ([{**VALID, "events": []}], "webhook[0].events: must not be empty"),
    ([{**VALID, "domains": []}], "webhook[0].domains: must not be empty"),
    ([{**VALID, "domains": ["romeo@example.com"]}], "webhook[0].domains[0]: must be"),
    ([{**VALID, "events": ["acount"]}], 'the nearest is "account"'),
    ([{**VALID, "format": "mongooseim", "events": ["account"]}], "webhook[0].events: must be"),
    ([{**VALID, "name": f"hook{number}"} for number in range(8)], "at most seven webhooks"),
])
def test_invalid_settings_are_refused(tmp_path, webhooks, error):
    status, output = check(tmp_path, webhooks)
    assert status != 0 and error in output


def test_queues_follow_the_names_of_webhooks(start_server, start_receiver):
    kept, removed = start_receiver("kept", lambda _: 503), start_receiver("removed", lambda _: 503)
    healthy, added, moved = start_receiver("healthy"), start_receiver("added"), start_receiver("kept")
    server = start_server({"webhook": [removed.settings(), kept.settings(), healthy.settings()]})
    send = sender(server)
    send("before")
    healthy.wait_for("before")
    eventually(lambda: sink(server, "healthy")["rows"] == 0, "the confirmation")

    restart(server, {"webhook": [added.settings(), healthy.settings(), moved.settings()]})
    send("after")
    wait_until_drained(server)
    assert added.bodies() == ["after"]
    assert healthy.bodies() == moved.bodies() == ["before", "after"]
    assert "removed the queue of a sink that is no longer configured" in server.log_text()


@pytest.mark.parametrize("store", ["memory", "sqlite"])
def test_dead_webhook_fills_the_outbox_without_stopping_chat_or_other_webhooks(start_server, start_receiver, store):
    dead, healthy = start_receiver("dead", lambda _: 500), start_receiver("healthy")
    server = start_server({"webhook": [dead.settings(), healthy.settings()], "outbox": {"max_bytes": 65_536},
                           "storage": {"main": store}})
    send = sender(server)
    bodies = [f"{number} " + "x" * 5_000 for number in range(30)]
    for body in bodies:
        send(body)
        healthy.wait_for(body)
    eventually(lambda: (status := server.call("events/status"))["dropped"] and status["bytes"] <= 65_536, "the limit")
    assert healthy.bodies() == bodies
    dead.respond = lambda _: 200
    wait_until_drained(server)
    assert dead.bodies()[-5:] == bodies[-5:] and len(dead.bodies()) < len(bodies)


def test_hanging_receiver_times_out_and_delays_no_other(start_server, start_receiver):
    release = threading.Event()
    hanging, healthy = start_receiver("hanging", lambda _: release.wait(TIMEOUT) and 200), start_receiver("healthy")
    server = start_server({"webhook": [hanging.settings(timeout_seconds=1), healthy.settings()]})
    sender(server)("hello")
    healthy.wait_for("hello")
    assert eventually(lambda: sink(server, "hanging")["trouble"], "the timeout") == "no answer within 1 s"
    release.set()
    wait_until_drained(server)
    assert set(hanging.bodies()) == {"hello"}


def test_messages_are_not_recorded_for_a_webhook_that_wants_only_accounts(start_server, start_receiver):
    dead = start_receiver("dead", lambda _: 500)
    server = start_server({"webhook": [dead.settings(events=["account"])]})
    send = sender(server)
    before = server.call("events/status")["bytes"]
    send("not recorded")
    assert server.call("events/status")["bytes"] == before > 0


def test_receiver_needs_a_trusted_certificate(start_server, start_receiver, tmp_path):
    authority = trustme.CA()
    authority.cert_pem.write_to_path(tmp_path / "ca.pem")
    authority.issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path(tmp_path / "receiver.pem")
    trusted, unknown = (start_receiver(name, pem=tmp_path / "receiver.pem") for name in ("trusted", "unknown"))
    server = start_server({"webhook": [trusted.settings(ca=str(tmp_path / "ca.pem")), unknown.settings()]})
    sender(server)("hello")
    trusted.wait_for("hello")
    assert "certificate" in eventually(lambda: sink(server, "unknown")["trouble"], "the error")
    assert unknown.requests == []


def test_mongooseim_format_sends_sixteen_conversations_at_once_and_each_in_order(start_server, start_receiver):
    legacy = start_receiver("legacy", lambda _: 503)
    server = start_server({"webhook": [legacy.settings(format="mongooseim")]})
    senders = [sender(server) for _ in range(20)]
    for number in range(3):
        for send in senders:
            send(str(number))
    release = threading.Event()
    server.stop()
    legacy.requests.clear()
    legacy.respond = lambda _: release.wait(TIMEOUT) and 200
    server.start()
    eventually(lambda: len(legacy.requests) >= 16, "concurrent requests")
    assert len({request.form["author"] for request in legacy.requests}) == len(legacy.requests) == 16
    release.set()
    wait_until_drained(server)
    conversations = {}
    for request in legacy.requests:
        request.verify(legacy.secret)
        conversations.setdefault(request.form["author"], []).append(request.form["message"])
    assert list(conversations.values()) == [["0", "1", "2"]] * 20
    assert len({request.headers["webhook-id"] for request in legacy.requests}) == 60


def test_webhook_continues_after_a_copy_to_postgres(start_server, start_receiver, postgres_url):
    receiver = start_receiver("crm")
    settings = {"webhook": [receiver.settings()], "storage": {"main": "sqlite", "postgres": {"url": postgres_url}}}
    server = start_server(settings)
    send = sender(server)
    send("before")
    wait_until_drained(server)
    server.stop()
    command = server.offline_command("db", "copy")
    subprocess.run([*command, "--from", "sqlite", "--to", "postgres"], check=True, timeout=4 * TIMEOUT)
    settings["storage"]["main"] = "postgres"
    restart(server, settings)
    send("after")
    wait_until_drained(server)
    assert receiver.bodies() == ["before", "after"]
