"""In MongooseIM's format, a message that always fails is dropped, but an outage loses nothing."""
import pytest
from meerkat_tests.waiting import eventually
from support.webhook_receiver import sink, wait_until_drained

pytestmark = pytest.mark.long


def send(server, account, *bodies):
    for body in bodies:
        server.call("stanza/sendMessage", to=account.jid, body=body, **{"from": account.jid})


def messages(requests, account):
    return [request.form["message"] for request in list(requests) if request.form["author"] == account.user]


def test_failing_message_holds_back_only_its_conversation(start_server, start_receiver):
    legacy = start_receiver("legacy", lambda request: 500 if request.form["message"] == "bad" else 200)
    server = start_server({"webhook": [legacy.settings(format="mongooseim")]})
    romeo, juliet = server.account(), server.account()
    send(server, romeo, "bad", "good")
    eventually(lambda: legacy.requests, "the first attempt")
    send(server, juliet, "other")
    eventually(lambda: messages(legacy.confirmed(), juliet), "the other conversation")
    assert set(messages(legacy.requests, romeo)) == {"bad"}
    legacy.respond = lambda _: 200
    wait_until_drained(server)
    assert messages(legacy.confirmed(), romeo) == ["bad", "good"]


def test_failing_message_is_dropped_while_others_are_accepted(start_server, start_receiver):
    legacy = start_receiver("legacy", lambda request: 500 if request.form["message"].startswith("bad") else 200)
    server = start_server({"webhook": [legacy.settings(format="mongooseim")], "limits": {"offline_messages": 10_000}})
    romeo, juliet = server.account(), server.account()
    send(server, romeo, "bad", "bad too", "good")
    eventually(lambda: legacy.requests, "the first attempt")

    def chat_and_check():
        send(server, juliet, "other")
        return messages(legacy.confirmed(), romeo)

    assert eventually(chat_and_check, "the message after the failing ones", timeout=120) == ["good"]
    assert messages(legacy.requests, romeo).count("bad") >= 60
    wait_until_drained(server)
    assert sink(server, "legacy")["rejected"] == 2


def test_receiver_that_fails_for_everything_loses_nothing(start_server, start_receiver):
    legacy = start_receiver("legacy", lambda _: 404)
    server = start_server({"webhook": [legacy.settings(format="mongooseim")]})
    accounts = [server.account(), server.account()]
    for account in accounts:
        send(server, account, "one", "two")
    eventually(lambda: sum(request.status == 404 for request in legacy.requests) >= 10, "five attempts for each")
    legacy.respond = lambda _: 200
    send(server, server.account(), "ends the backoff")
    wait_until_drained(server)
    assert [messages(legacy.confirmed(), account) for account in accounts] == [["one", "two"]] * 2
