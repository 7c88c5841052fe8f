"""A filter service that hangs, is down or responds with nonsense."""
import subprocess
import time

import pytest
import speed
from meerkat_tests.filter_service import ALLOW, FilterService, Held
from meerkat_tests.messages import archive, error_of, metric
from meerkat_tests.programs import MEERKAT
from meerkat_tests.server import Server, unique
from meerkat_tests.waiting import eventually
from ports import free_port
from support.findings import findings, has

UNAVAILABLE = ("wait", "resource-constraint", "the server's message filter is unavailable; try again later")
CIRCUIT_OPEN = "meerkat_filter_circuit_open"


@pytest.fixture
def service():
    with FilterService() as service:
        yield service


@pytest.fixture
def start(service, start_server, log_in):
    """Starts a server with these keys of the filter. Returns it, and the sessions of two accounts."""

    def start(**keys):
        server = start_server(service.settings(**keys))
        return server, log_in(server.account("romeo")), log_in(server.account("juliet"))

    return start


def failures(server, reason):
    return metric(server, f'meerkat_filter_failures_total{{reason="{reason}"}}')


@pytest.mark.parametrize("on_failure", [pytest.param("allow", marks=pytest.mark.long), None])
def test_on_failure_applies_after_the_timeout_and_in_time(service, start, on_failure):
    server, romeo, juliet = start(timeout_ms=200, **({"on_failure": on_failure} if on_failure else {}))
    service.default = Held({"action": "reject"})
    started = time.monotonic()
    id = romeo.say(juliet.account.jid, "unchecked")
    if on_failure == "allow":
        juliet.hears("unchecked")
    else:
        assert error_of(romeo, id) == UNAVAILABLE
    took = time.monotonic() - started
    assert took >= 0.2
    speed.assert_under("the decision", took, 5)
    assert archive(juliet) == archive(romeo) == (["unchecked"] if on_failure == "allow" else [])
    assert failures(server, "timeout") == 1


@pytest.mark.long
def test_a_reload_changes_on_failure_for_a_service_that_is_down(service, start):
    url = f"http://127.0.0.1:{free_port()}/filter"
    server, romeo, juliet = start(url=url, on_failure="allow")
    romeo.say(juliet.account.jid, "unchecked")
    juliet.hears("unchecked")
    server.configure(service.settings(url=url))
    server.ctl("server", "reload")
    assert error_of(romeo, romeo.say(juliet.account.jid, "refused")) == UNAVAILABLE
    assert failures(server, "connection") == 2
    assert "failed to filter a message" in server.log_text()


@pytest.mark.long
def test_bad_responses_are_failures_and_stay_out_of_the_log(service, start):
    server, romeo, juliet = start(on_failure="reject")
    oversized = {"action": "allow", "padding": "x" * (1 << 20)}
    for response in [b"confidential", {"action": "confidential"}, [b"[]"], b"", oversized, 500, 302]:
        body = unique("confidential")
        service.responses[body] = response
        assert error_of(romeo, romeo.say(juliet.account.jid, body)) == UNAVAILABLE
        # A success keeps the circuit breaker closed.
        romeo.say(juliet.account.jid, f"after {body}")
        juliet.hears(f"after {body}")
    assert (failures(server, "response"), failures(server, "status")) == (5, 2)
    server.secrets.add("confidential")


@pytest.mark.long
@pytest.mark.parametrize("on_failure", ["allow", "reject"])
def test_the_circuit_breaker_opens_after_five_failures_and_closes_after_a_probe(service, start, log_in, on_failure):
    server, romeo, juliet = start(on_failure=on_failure)

    def assert_on_failure_applies(session):
        body = unique("unchecked")
        id = session.say(juliet.account.jid, body)
        assert juliet.hears(body) if on_failure == "allow" else error_of(session, id) == UNAVAILABLE

    service.default = 503
    for session in (log_in(server.account()), log_in(server.account()), romeo, romeo, romeo):
        assert metric(server, CIRCUIT_OPEN) == 0
        assert_on_failure_applies(session)
    assert metric(server, CIRCUIT_OPEN) == 1
    assert "message filter unavailable" in server.log_text()

    # While the probe hangs, other sessions cause no request and do not wait.
    service.default = probe = Held(ALLOW)

    def is_probing():
        romeo.say(juliet.account.jid, "probe")
        return service.requests_for("probe")

    eventually(is_probing, "a probe")
    skipped = failures(server, "circuit_open")
    assert skipped > 0
    assert_on_failure_applies(log_in(romeo.account, "phone"))
    assert (len(service.requests), failures(server, "circuit_open")) == (6, skipped + 1)

    probe.release()
    romeo.sync()
    assert metric(server, CIRCUIT_OPEN) == 0
    service.default = {"action": "reject"}
    assert error_of(romeo, romeo.say(juliet.account.jid, "checked again"))[1] == "policy-violation"


@pytest.mark.long
def test_messages_that_the_service_refuses_to_read_do_not_open_the_circuit_breaker(service, start):
    server, romeo, juliet = start()
    service.responses |= {"too large": 413, "spam": {"action": "reject"}}
    for _ in range(6):
        romeo.say(juliet.account.jid, "too large")
    assert error_of(romeo, romeo.say(juliet.account.jid, "spam"))[1] == "policy-violation"
    assert (failures(server, "status"), metric(server, CIRCUIT_OPEN)) == (6, 0)


@pytest.mark.long
def test_two_accounts_cannot_open_the_circuit_breaker(service, start, log_in):
    server, romeo, juliet = start()
    service.responses |= {"poison": 500, "spam": {"action": "reject"}}
    for session in (romeo, log_in(romeo.account, "phone"), juliet) * 3:
        session.say(juliet.account.jid, "poison")
        session.sync()
    assert (failures(server, "status"), metric(server, CIRCUIT_OPEN)) == (9, 0)
    other = log_in(server.account())
    assert error_of(other, other.say(juliet.account.jid, "spam"))[1] == "policy-violation"


@pytest.mark.long
def test_a_sender_whose_probes_fail_does_not_keep_the_circuit_breaker_open(service, start, log_in):
    server, romeo, juliet = start()
    other, service.default = log_in(server.account()), 503
    for session in (log_in(server.account()), juliet, romeo, romeo, romeo):
        session.say(juliet.account.jid, "outage")
        session.sync()
    assert metric(server, CIRCUIT_OPEN) == 1
    service.default = Held(500)
    service.responses["spam"] = {"action": "reject"}
    eventually(lambda: romeo.say(juliet.account.jid, "poison") and service.requests_for("poison"), "a probe")
    assert error_of(other, other.say(juliet.account.jid, "spam"))[1] == "policy-violation"
    service.default.release()


@pytest.mark.long
@pytest.mark.parametrize("is_running", [True, False])
def test_doctor_probes_the_service(service, start_server, is_running):
    url = service.url if is_running else f"http://127.0.0.1:{free_port()}/filter"
    server = start_server(service.settings(url=f"{url}?key=hunter2", on_failure="reject"))
    [finding] = [one for one in server.call("server/doctor")["findings"] if one["check"] == "message filter"]
    assert ("responds" if is_running else "all messages are rejected") in str(finding)
    assert "hunter2" not in str(finding) and service.requests == []


@pytest.mark.long
def test_doctor_warns_about_a_service_that_responds_without_decisions(service, start_server, name_server, log_in):
    server = start_server({"general": {"name_servers": [name_server.address]}, **service.settings(on_failure="allow")})
    service.default, juliet = 404, log_in(server.account("juliet"))
    while metric(server, CIRCUIT_OPEN) == 0 and failures(server, "status") < 20:
        body = unique("unchecked")
        log_in(server.account()).say(juliet.account.jid, body)
        juliet.hears(body)
    assert has(findings(server, "message filter"), "warning", "the latest checks failed")


@pytest.mark.long
def test_concurrent_requests_are_limited(service, start, log_in):
    server, romeo, juliet = start(max_requests=2)
    senders = [romeo, *(log_in(romeo.account, resource) for resource in ("phone", "tablet"))]
    service.default = held = Held()
    read = metric(server, 'meerkat_stanzas_received_total{kind="message"}')
    for sender in senders:
        sender.say(juliet.account.jid, sender.resource)
    eventually(lambda: metric(server, 'meerkat_stanzas_received_total{kind="message"}') == read + 3, "three messages")
    eventually(lambda: len(service.requests) >= 2, "two requests")
    juliet.sync()
    assert len(service.requests) == 2
    held.release()
    for sender in senders:
        juliet.hears(sender.resource)
    assert len(service.requests) == 3


@pytest.mark.long
@pytest.mark.parametrize(
    "keys, key",
    [
        ({"url": "backend.example/filter"}, "url"),
        ({"url": "http://user:hunter2@127.0.0.1/filter"}, "url"),
        ({"checks": ["register"]}, "url"),
        ({"url": "http://127.0.0.1/", "checks": []}, "checks"),
        ({"url": "http://127.0.0.1/", "checks": ["room_join"], "format": "mongooseim"}, "checks"),
        ({"url": "http://127.0.0.1/", "secret": "hunter2"}, "secret"),
        ({"url": "http://127.0.0.1/", "authorization": "hunter2\n"}, "authorization"),
    ],
)
def test_a_bad_configuration_is_reported_without_its_secrets(tmp_path, keys, key):
    Server(tmp_path, {"modules": {"filter": keys}})
    command = [MEERKAT, "--config", tmp_path / "meerkat.toml", "--data", tmp_path / "data", "--check"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=30)
    assert done.returncode != 0
    assert f"modules.filter.{key}" in done.stderr
    assert "hunter2" not in done.stdout + done.stderr
