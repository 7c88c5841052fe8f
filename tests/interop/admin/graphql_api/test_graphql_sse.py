"""Subscriptions at /api/graphql/sse, as in MongooseIM's big_tests/tests/graphql_sse_SUITE.erl."""
import re
import time
from contextlib import ExitStack
from urllib.parse import urlencode

import pytest
import speed
from meerkat_tests import http
from meerkat_tests.server import BACKEND, DOMAIN, OTHER_DOMAIN
from meerkat_tests.waiting import TIMEOUT, eventually
from support.graphql import PATH, GraphQL

MESSAGES = "stanza.subscribeForMessages"
SUBSCRIPTION = f'subscribeForMessages(caller: "nobody@{DOMAIN}") {{ stanza }}'


def in_url(query):
    return urlencode({"query": query})


def sessions(server, account):
    return [session for session in server.call("session/listSessions") if session["user"].startswith(f"{account.jid}/")]


def test_events_are_numbered_and_end_with_the_connection_in_time(server):
    juliet, romeo = server.account(), server.account()
    with GraphQL(server).subscribe(MESSAGES, "stanza timestamp", caller=juliet.jid) as events:
        assert len(sessions(server, juliet)) == 1
        for number in (1, 2):
            server.call("stanza/sendMessage", **{"from": romeo.jid, "to": juliet.jid, "body": f"line\n\ndata: {number}"})
            event = events.next().value
            assert f"data: {number}</body>" in event["stanza"] and events.last_id == number
            assert re.fullmatch(r"[-\d]{10}T[:\d]{8}\.\d{6}Z", event["timestamp"])
    closed = time.monotonic()
    eventually(lambda: not sessions(server, juliet), "the subscription's session to end")
    speed.assert_under("ending the session", time.monotonic() - closed, 4)


@pytest.mark.long
@pytest.mark.parametrize("method, parameters, credentials, status, code", [
    ("GET", "", BACKEND, 400, "no_query_supplied"),
    ("GET", "=invalid", BACKEND, 400, "invalid_query_parameters"),
    ("GET", in_url("{ checkAuth { authStatus } }"), BACKEND, 400, "unsupported_operation"),
    ("GET", in_url("mutation { server { stop } }"), BACKEND, 400, "unsupported_operation"),
    ("GET", in_url(f"subscription {{ stanza {{ {SUBSCRIPTION} b: {SUBSCRIPTION} }} }}"), BACKEND, 400, "unsupported_operation"),
    ("GET", in_url(f"subscription {{ stanza {{ {SUBSCRIPTION} }} }}"), None, 401, "no_permissions"),
    ("GET", in_url(f"subscription {{ stanza {{ {SUBSCRIPTION} }} }}"), ("sse", "wrong"), 401, "wrong_credentials"),
    ("POST", "", BACKEND, 405, "method_not_allowed"),
])
def test_a_bad_request_opens_no_stream(server, method, parameters, credentials, status, code):
    headers = http.basic(*credentials) if credentials else {}
    response = http.request(server.ports["api"], method, f"{PATH}/sse?{parameters}", headers=headers)
    assert (response.status, response.json["errors"][0]["extensions"]["code"]) == (status, code)


@pytest.mark.long
def test_a_failed_subscription_is_an_ordinary_response(server):
    with GraphQL(server).subscribe(MESSAGES, "stanza", caller=f"nobody@{DOMAIN}") as events:
        assert events.failure.code == "unknown_user"
    limited = GraphQL(server, http.bearer(server.create_token("manage", OTHER_DOMAIN)))
    with limited.subscribe(MESSAGES, "stanza", caller=server.account().jid) as events:
        assert events.failure.rejection == (401, "no_permissions")


@pytest.mark.long
def test_a_stream_ends_when_its_token_is_revoked(server):
    juliet, romeo = server.account(), server.account()
    token = server.ctl("token", "create", "--name", "subscriber", "--role", "manage")
    with GraphQL(server).subscribe(MESSAGES, "stanza", caller=romeo.jid) as valid:
        with GraphQL(server, http.bearer(token)).subscribe(MESSAGES, "stanza", caller=juliet.jid) as revoked:
            server.call("token/revoke", name="subscriber")
            assert revoked.next() is None
        eventually(lambda: not sessions(server, juliet), "the subscription's session to end")
        server.call("stanza/sendMessage", **{"from": juliet.jid, "to": romeo.jid, "body": "still open"})
        assert "still open" in valid.next().value["stanza"]


@pytest.mark.long
def test_a_server_with_a_stream_stops_in_time(start_server):
    server = start_server()
    with GraphQL(server).subscribe(MESSAGES, "stanza", caller=server.account().jid) as events:
        server.process.terminate()
        while event := events.next():
            assert event.errors
        ended = time.monotonic()
        assert server.process.wait(TIMEOUT) == 0
        speed.assert_under("the stop", time.monotonic() - ended, 5)


@pytest.mark.long
def test_the_number_of_streams_is_limited(server):
    api, juliet = GraphQL(server), server.account()

    def is_accepted():
        with api.subscribe(MESSAGES, "stanza", caller=juliet.jid) as events:
            return events.is_open

    with ExitStack() as stack:
        streams = [stack.enter_context(api.subscribe(MESSAGES, "stanza", caller=juliet.jid)) for _ in range(11)]
        assert [stream.is_open for stream in streams] == [True] * 10 + [False]
        assert streams[-1].failure.code == "limit"
    eventually(is_accepted, "a closed stream to free its place")
