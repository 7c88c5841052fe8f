"""Events that are still queued lose the text of a removed message (delivery: removed-stays-removed)."""
import pytest
from meerkat_tests.messages import create_light_room, received, send
from meerkat_tests.waiting import eventually
from support.clusters import start_cluster, storage
from support.webhook_receiver import wait_until_drained

ACCEPTED = "message.accepted"
RETRACT = "urn:xmpp:message-retract:1"


def chat(server, account, body):
    return server.call("stanza/sendMessage", to=account.jid, body=body, **{"from": account.jid})["id"]


def post(session, room, children):
    id = send(session, room, children, "groupchat")
    received(session, id)
    return id


def check_queued_events(first, last, receiver, log_in):
    romeo = log_in(first.account())
    in_request = chat(first, romeo.account, "Rosaline")
    eventually(lambda: receiver.requests, "the first attempt")
    room = create_light_room(romeo)
    in_outbox, kept = post(romeo, room, "<body>Rosaline</body>"), post(romeo, room, "<body>Juliet</body>")
    last.call("message/remove", archive=romeo.account.jid, id=in_request)
    post(romeo, room, f"<retract xmlns='{RETRACT}' id='{in_outbox}'/>")
    exported = str(last.call("account/exportData", user=romeo.account.jid))
    assert in_request in exported and "Rosaline" not in exported

    # A request that was formatted before the removal may still be under way.
    receiver.respond = lambda request: 204 if b'"removed"' in request.body or receiver.confirmed() else 503
    for id in (in_request, in_outbox):
        event = receiver.expect(ACCEPTED, message_id=id)
        assert (event["removed"], event["body"], event["sender"]) == (True, None, romeo.account.jid)
    event = receiver.expect(ACCEPTED, message_id=kept)
    assert event["body"] == "Juliet" and "removed" not in event
    assert "Rosaline" not in str(receiver.events())


def test_queued_events_arrive_without_the_removed_text(start_server, start_receiver, log_in):
    receiver = start_receiver("backend", lambda _: 503)
    server = start_server({"webhook": [receiver.settings()]})
    check_queued_events(server, server, receiver, log_in)


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_a_removal_on_any_node_reaches_the_relay(request, start_server, start_receiver, log_in, store):
    receiver = start_receiver("backend", lambda _: 503)
    settings = {"webhook": [receiver.settings()], "storage": storage(request, store)}
    nodes = start_cluster(start_server, lambda _: settings)
    check_queued_events(nodes[0], nodes[-1], receiver, log_in)


@pytest.mark.long
@pytest.mark.parametrize("status", [500, 503])
def test_the_form_of_a_removed_message_is_not_repeated(start_server, start_receiver, status):
    legacy = start_receiver("legacy", lambda request: status if request.form["message"] == "Rosaline" else 200)
    server = start_server({"webhook": [legacy.settings(format="mongooseim")]})
    romeo = server.account()
    id = chat(server, romeo, "Rosaline")
    eventually(lambda: legacy.requests, "the first attempt")
    chat(server, romeo, "Juliet")
    server.call("message/remove", archive=romeo.jid, id=id)
    wait_until_drained(server)
    assert legacy.confirmed()[0].form["message"] == "Juliet"


@pytest.mark.long
def test_an_enforced_archive_reports_a_group_message_with_no_store(start_server, start_receiver, log_in):
    receiver = start_receiver("backend")
    server = start_server({"webhook": [receiver.settings()], "modules": {"mam": {"enforce": True}}})
    romeo = log_in(server.account())
    id = post(romeo, create_light_room(romeo), "<body>Psst</body><no-store xmlns='urn:xmpp:hints'/>")
    assert receiver.expect(ACCEPTED, message_id=id)["body"] == "Psst"
