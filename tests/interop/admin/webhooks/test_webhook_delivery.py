"""Signatures, order, retries and both formats, on one server whose webhooks all tests share."""
import base64
import json
import threading
from pathlib import Path
from types import SimpleNamespace

import jsonschema
import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, Server, unique
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port
from standardwebhooks import WebhookVerificationError
from support.webhook_receiver import Receiver, body_of, new_secret, sink

SCHEMA = json.loads((Path(__file__).parents[4] / "priv/events.schema.json").read_text())
URL_SECRETS = ["p%40ssword-of-the-url", "p@ssword-of-the-url", "token-in-the-path", "token-in-the-query"]


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """Every test also shows that the webhook `dead`, which refuses connections, delays no other."""
    crm, legacy, live, previous = Receiver("crm"), Receiver("legacy"), Receiver("live"), new_secret()
    private = f"://us%3Fer:{URL_SECRETS[0]}@", "/token-in-the-path?key=token-in-the-query"
    dead = f"http://127.0.0.1:{free_port()}"
    webhooks = [
        {"name": "dead", "url": dead.replace("://", private[0]) + private[1], "secret": new_secret(),
         "events": ["message.accepted", "session"]},
        crm.settings(url=crm.origin.replace("://", private[0]) + private[1], previous_secret=previous,
                     events=["message.accepted", "account"]),
        legacy.settings(format="mongooseim", secret=None),
        live.settings(events=["session", "presence", "message.delivered", "push"]),
    ]
    with Server(tmp_path_factory.mktemp("webhooks"), {"webhook": webhooks, "general": {"log_level": "debug"}}) as server:
        server.secrets.update([*URL_SECRETS, crm.secret, previous])
        yield SimpleNamespace(server=server, crm=crm, legacy=legacy, live=live, previous=previous, dead=dead,
                              romeo=server.account("romeo"), juliet=server.account("juliet"))
        server.assert_no_secrets_in_log()
    for receiver in (crm, legacy, live):
        receiver.close()


@pytest.fixture
def crm(site):
    """The receiver `crm`, after it has confirmed the events of earlier tests."""
    eventually(lambda: sink(site.server, "crm")["rows"] == 0, "an empty backlog")
    site.crm.requests.clear()
    yield site.crm
    site.crm.respond = lambda _: 204


def send(site, body):
    site.server.call("stanza/sendMessage", to=site.juliet.jid, body=body, **{"from": site.romeo.jid})


def send_backlog(site, log_in, bodies, respond):
    """Saves messages while `crm` holds a request, so that they arrive in batches."""
    release = threading.Event()
    site.crm.respond = lambda request: release.wait(TIMEOUT) and respond(request)
    romeo = log_in(site.romeo)
    romeo.say(site.juliet.jid, "first")
    eventually(lambda: site.crm.requests, "the first request")
    for body in bodies:
        romeo.say(site.juliet.jid, body)
    send_last = romeo.say(site.romeo.jid, "last")
    romeo.sees(lambda stanza: stanza.xml.get("id") == send_last, "the last message")
    release.set()
    site.crm.wait_for("last")


def test_selected_events_are_signed_and_match_the_schema(site, crm):
    account = site.server.account()
    body = "\"quoted\" \\ <b>&amp; 🌹"
    send(site, body)
    crm.wait_for(body)
    created, accepted = crm.events()
    assert (created["event"], created["action"], created["account"]) == ("account", "created", account.jid)
    assert (accepted["from"].partition("/")[0], accepted["to"]) == (site.romeo.jid, site.juliet.jid)
    for event in (created, accepted):
        jsonschema.validate(event, SCHEMA)
    request = crm.requests[-1]
    assert request.headers["Content-Type"] == "application/json"
    assert request.path == "/token-in-the-path?key=token-in-the-query"
    assert request.headers["Authorization"] == "Basic " + base64.b64encode(b"us?er:p@ssword-of-the-url").decode()


@pytest.mark.long
def test_either_secret_verifies_a_request_during_rotation(site, crm):
    send(site, "rotation")
    crm.wait_for("rotation")
    request = crm.requests[-1]
    request.verify(crm.secret)
    request.verify(site.previous)
    with pytest.raises(WebhookVerificationError):
        request.verify(new_secret())


@pytest.mark.long
def test_backlog_arrives_in_order_in_batches_of_at_most_100(site, crm, log_in):
    bodies = [f"line {number}" for number in range(230)]
    send_backlog(site, log_in, bodies, lambda _: 200)
    assert crm.bodies() == ["first", *bodies, "last"]
    assert max(len(request.events) for request in crm.requests) == 100
    assert len({request.headers["webhook-id"] for request in crm.requests}) == len(crm.requests)


@pytest.mark.long
def test_request_has_at_most_one_mebibyte(site, crm, log_in):
    # An event has the text twice: in `body` and in `stanza`.
    bodies = [f"{number} " + "x" * 100_000 for number in range(7)]
    send_backlog(site, log_in, bodies, lambda _: 200)
    assert crm.bodies() == ["first", *bodies, "last"]
    assert 1_000_000 < max(len(request.body) for request in crm.requests) <= 1 << 20


@pytest.mark.long
@pytest.mark.parametrize("status", [400, pytest.param(413, marks=pytest.mark.long), pytest.param(422, marks=pytest.mark.long)])
def test_rejected_batch_is_split_and_only_the_bad_event_is_dropped(site, crm, log_in, status):
    before = sink(site.server, "crm")["rejected"]
    bodies = [f"line {number}" for number in range(9)]
    send_backlog(site, log_in, bodies, lambda request: status if "line 4" in map(body_of, request.events) else 200)
    assert crm.bodies() == ["first", *bodies[:4], *bodies[5:], "last"]
    rejected = [len(request.events) for request in crm.requests if request.status == status]
    assert rejected[0] > 1 and rejected[-1] == 1
    after = sink(site.server, "crm")
    assert after["rejected"] == before + 1 and str(status) in after["lastError"]["message"]


@pytest.mark.parametrize("status", [503, *(pytest.param(status, marks=pytest.mark.long) for status in (302, 401, 404, 429))])
def test_failed_request_is_repeated_with_its_id_before_later_events(site, crm, status):
    statuses = iter([status])
    crm.respond = lambda _: next(statuses, 200)
    send(site, "one")
    eventually(lambda: crm.requests, "the first attempt")
    send(site, "two")
    crm.wait_for("two")
    failed, repeated = crm.requests[:2]
    assert (failed.body, failed.headers["webhook-id"]) == (repeated.body, repeated.headers["webhook-id"])
    assert int(repeated.headers["webhook-timestamp"]) > int(failed.headers["webhook-timestamp"])
    assert crm.bodies() == ["one", "two"]
    state = sink(site.server, "crm")
    assert state["trouble"] is None and str(status) in state["lastError"]["message"]
    assert state["lastSuccess"] > state["lastError"]["time"]


def test_mongooseim_gets_a_form_for_each_chat_message_with_a_body(site, log_in):
    """From src/event_pusher/mod_event_pusher_http_defaults.erl and mod_event_pusher_http.erl of MongooseIM 6.8.0."""
    sender, receiver = site.server.account("tybalt"), site.server.account("nurse", OTHER_DOMAIN)
    session, text = log_in(sender), "a+b & c=d 100% 🌹"
    for type, payload in [("normal", "<body>no chat</body>"), ("chat", "<body/>"), ("chat", "<store xmlns='urn:xmpp:hints'/>")]:
        session.send(f"<message xmlns='jabber:client' to='{receiver.jid}' type='{type}'>{payload}</message>")
    session.sync()
    site.server.call("stanza/sendMessage", to=receiver.jid, body="announcement", **{"from": DOMAIN})
    site.server.call("stanza/sendMessage", to=receiver.jid, body=text, **{"from": sender.jid})

    def requests():
        return [request for request in site.legacy.confirmed() if request.form["receiver"] == receiver.user]

    (request,) = eventually(requests, "the form")
    assert request.form == {"author": sender.user, "server": DOMAIN, "receiver": receiver.user, "message": text}
    assert request.headers["Content-Type"] == "application/x-www-form-urlencoded"
    assert "webhook-signature" not in request.headers


@pytest.mark.long
def test_best_effort_events_are_sent_too(site, log_in):
    account = site.server.account()
    site.server.call("stanza/sendMessage", to=account.jid, body=unique("offline"), **{"from": site.romeo.jid})
    log_in(account)
    site.server.call("stanza/sendMessage", to=account.jid, body=unique("online"), **{"from": site.romeo.jid})

    def events():
        return [event for event in site.live.events() if event["account"] == account.jid]

    kinds = {"push", "session", "presence", "message.delivered"}
    eventually(lambda: {event["event"] for event in events()} == kinds, "all four kinds")
    for event in events():
        jsonschema.validate(event, SCHEMA)


@pytest.mark.long
def test_status_metrics_and_doctor_report_each_webhook_without_credentials(site, crm):
    server = site.server
    send(site, "status")
    crm.wait_for("status")
    dead = eventually(lambda: (dead := sink(server, "dead"))["trouble"] and dead, "an error")
    assert (dead["kind"], dead["address"], dead["events"]) == ("webhook", site.dead, ["message.accepted", "session"])
    assert "refused" in dead["trouble"] and dead["lastSuccess"] is None
    assert dead["rows"] > 0 and dead["bytes"] > 0 and dead["oldest"]
    assert eventually(lambda: (state := sink(server, "crm"))["rows"] == 0 and state)["confirmed"] > 0
    assert server.call("events/status")["stream"] is None

    def metrics():
        return http.request(server.metrics_port, "GET", "/metrics").body.decode()

    eventually(lambda: 'meerkat_webhook_up{webhook="dead"} 0' in metrics(), "the gauge")
    assert 'meerkat_webhook_up{webhook="live"} 1' in metrics()
    assert 'meerkat_webhook_failed_requests_total{webhook="dead"} 0' not in metrics()
    text = server.ctl("events", "status")
    assert f"sink       dead at {site.dead}\n" in text
    assert [secret for secret in URL_SECRETS if secret in text + metrics()] == []
    assert "failed to deliver to a webhook" in server.log_text()


@pytest.mark.long
def test_reload_reports_that_a_new_url_needs_a_restart(site):
    file = site.server.folder / "meerkat.toml"
    original = file.read_text()
    file.write_text(original.replace("/hook", "/token-in-the-path"))
    try:
        result = site.server.call("server/reload")
    finally:
        file.write_text(original)
    assert [change["key"] for change in result["needRestart"]] == ["webhook[2].url", "webhook[3].url"]
    assert "token-in-the-path" not in json.dumps(result)


@pytest.mark.long
def test_doctor_probes_each_webhook(site, crm):
    send(site, "doctor")
    crm.wait_for("doctor")
    report = site.server.run_ctl("doctor").stdout
    lines = [" ".join(line.split()) for line in report.splitlines()]
    assert f"ok webhook crm at {crm.origin} accepts a signed request" in lines
    assert f"ok webhook legacy at {site.legacy.origin} responds" in lines
    assert any(line.startswith(f"FAILED webhook dead at {site.dead}: ") for line in lines)
    assert crm.requests[-1].events == [] and crm.bodies() == ["doctor"]
    assert [secret for secret in URL_SECRETS if secret in report] == []
