"""A retry with an idempotency key returns the first result, and has no second effect (delivery: api-retry)."""
import json
import sqlite3
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from meerkat_tests import http
from meerkat_tests.messages import archive, received
from meerkat_tests.server import BACKEND, DOMAIN, unique
from support.graphql import GraphQL
from support.rooms import LIGHT_SERVICE, MUC_SERVICE, full_jid, light_room, muc_room


def twice(server, command, arguments, between=lambda: None):
    """Sends a request and its retry, and returns their common result."""
    key = unique("key")
    first = server.post(command, arguments, key=key)
    between()
    retry = server.post(command, arguments, key=key)
    assert (first.status, retry.status, retry.json) == (200, 200, first.json)
    return first.json


def chat(sender, recipient, body="Hello", **more):
    return {"from": sender.jid, "to": recipient.jid, "body": body, **more}


def archived(server, account):
    return [message["body"] for message in server.call("stanza/getLastMessages", caller=account.jid)["stanzas"]]


def test_every_kind_of_message_is_delivered_once(server, log_in):
    romeo, juliet = log_in(server.account("romeo")), log_in(server.account("juliet"))
    sender, recipient = romeo.account, juliet.account
    light, room = light_room(server, sender, recipient), muc_room(server, sender)
    romeo.join(room, "Romeo")
    juliet.join(room, "Juliet")
    unsaved = "<message><body>{}</body><no-store xmlns='urn:xmpp:hints'/></message>"
    to_group = unsaved.replace("<message", "<message type='groupchat'")
    sends = [
        ("stanza/sendMessage", chat(sender, recipient)),
        ("stanza/sendMessage", {"from": DOMAIN, "to": recipient.jid, "body": "From the domain"}),
        ("account/announce", {"domain": DOMAIN, "body": "To all"}),
        ("stanza/sendMessageHeadLine", chat(sender, recipient, "Headline")),
        ("stanza/sendStanza", {"from": sender.jid, "to": recipient.jid, "stanza": unsaved.format("Unsaved")}),
        ("stanza/sendStanza", {"from": sender.jid, "to": light, "stanza": to_group.format("Unsaved in a group")}),
        ("muc_light/sendMessageToRoom", {"from": sender.jid, "room": light, "body": "To the group"}),
        ("muc_light/sendSystemMessage", {"room": light, "body": "From the group"}),
        ("muc/sendMessageToRoom", {"from": full_jid(romeo), "room": room, "body": "To the room"}),
        ("muc/sendSystemMessage", {"room": room, "body": "From the room"}),
        ("muc/sendPrivateMessage", {"from": full_jid(romeo), "room": room, "toNick": "Juliet", "body": "Private"}),
    ]
    for command, arguments in sends:
        received(juliet, twice(server, command, arguments)["id"])
    for command, arguments in sends:
        received(juliet, server.call(command, **arguments)["id"])
    bodies = juliet.bodies()
    assert len(set(bodies)) == len(sends) and bodies == 2 * bodies[:len(sends)]
    assert archive(juliet, light) == 2 * ["To the group", "From the group"]


@pytest.mark.long
def test_concurrent_retries_store_one_message(server):
    sender, recipient, prefix = server.account(), server.account(), unique("key")

    def send(number):
        return server.post("stanza/sendMessage", chat(sender, recipient, str(number)), key=f"{prefix}-{number}").json["id"]

    with ThreadPoolExecutor(16) as pool:
        assert len(set(pool.map(send, 4 * list(range(10))))) == 10
    assert sorted(archived(server, recipient)) == [str(number) for number in range(10)]


@pytest.mark.long
@pytest.mark.parametrize("bounce", [False, True])
def test_retry_succeeds_after_the_recipient_has_blocked_the_sender(server, log_in, bounce):
    sender, juliet = server.account(), log_in(server.account())
    block = f"<block xmlns='urn:xmpp:blocking'><item jid='{sender.jid}'/></block>"
    twice(server, "stanza/sendMessage", chat(sender, juliet.account, bounce=bounce), lambda: juliet.set(block))
    assert archived(server, sender) == ["Hello"]


def test_key_belongs_to_one_request_of_one_caller(server):
    sender, recipient, key = server.account(), server.account(), unique("key")
    first = server.post("stanza/sendMessage", chat(sender, recipient), key=key).json["id"]
    retraction = f"<message type='chat'><retract xmlns='urn:xmpp:message-retract:1' id='{first}'/></message>"
    for command, arguments in [
        ("stanza/sendMessage", chat(sender, recipient, "Another text")),
        ("stanza/sendStanza", {"from": sender.jid, "to": recipient.jid, "stanza": retraction}),
        ("account/removeUser", {"user": recipient.jid}),
    ]:
        refused = server.post(command, arguments, key=key)
        assert refused.status == 400 and "already used" in refused.json["message"]
    other = server.post("stanza/sendMessage", chat(sender, recipient), server.create_token("manage"), key=key)
    assert other.json["id"] != first and archived(server, recipient) == ["Hello", "Hello"]


@pytest.mark.long
def test_failed_request_does_not_use_its_key(server):
    sender, name = server.account(), unique("late")
    requests = [("stanza/sendMessage", {"from": sender.jid, "to": f"{name}@{DOMAIN}", "body": "Hello"}),
                ("muc_light/createRoom", {"mucDomain": LIGHT_SERVICE, "owner": f"{name}@{DOMAIN}"})]
    assert [server.post(*request, key=name + request[0]).status for request in requests] == [404, 404]
    server.account(name, is_exact=True)
    assert [server.post(*request, key=name + request[0]).status for request in requests] == [200, 200]


@pytest.mark.long
@pytest.mark.parametrize("key", ["", "k" * 256])
def test_key_has_a_limited_length(server, key):
    refused = server.post("account/registerUser", {"domain": DOMAIN, "password": "unused"}, key=key)
    assert refused.status == 400 and "1 to 255 bytes" in refused.json["message"]


@pytest.mark.long
def test_another_password_is_another_request(server):
    arguments, key = {"domain": DOMAIN, "username": unique("user")}, unique("key")
    responses = [server.post("account/registerUser", {**arguments, "password": word}, key=key) for word in ("a", "a", "b")]
    assert [response.status for response in responses] == [200, 200, 400]


def test_secrets_are_neither_stored_nor_repeated(server):
    user = server.account()
    for command, arguments, secret, kept in [
        ("token/create", {"name": unique("token"), "role": "monitor"}, "token", "name"),
        ("invite/create", {"domain": DOMAIN, "qr": True}, "uri", "id"),
        ("invite/resetPassword", {"user": user.jid}, "uri", "id"),
        ("account/recover", {"user": user.jid, "resetLink": True}, "uri", "id"),
        ("httpUpload/getUrl", {"domain": DOMAIN, "filename": "a.txt", "size": 1, "timeout": 60}, "putUrl", "getUrl"),
    ]:
        key = unique("key")
        results = [server.post(command, arguments, key=key).json for _ in range(2)]
        first, retry = (result.get("resetLink", result) for result in results)
        assert retry[kept] == first[kept] and retry[secret] == ""
        with closing(open_database(server, "ro")) as database:
            stored = b"".join(value for value, in database.execute("SELECT value FROM idempotency_key")).decode()
        assert first[secret][-16:] not in stored + json.dumps(results[1])


@pytest.mark.long
def test_other_front_ends_accept_keys(server):
    sender, recipient = server.account(), server.account()

    def with_key(key):
        return {**http.basic(*BACKEND), "Idempotency-Key": sender.jid + key}

    field = f'sendMessage(from: "{sender.jid}", to: "{recipient.jid}", body: "GraphQL") {{ id }}'
    for _ in range(2):
        server.ctl("stanza", "sendMessage", "--from", sender.jid, "--to", recipient.jid, "--body", "meerkatctl",
                   "--idempotencyKey", sender.jid)
        assert "errors" not in GraphQL(server, with_key("a")).post(f"mutation {{ stanza {{ a: {field} b: {field} }} }}").json
        message = chat(sender, recipient, "ejabberd", type="chat", subject="")
        assert http.request(server.ports["ejabberd"], "POST", "/api/send_message", message, with_key("b")).status == 200
        message = {"caller": sender.jid, "to": recipient.jid, "body": "REST"}
        assert http.request(server.ports["mongooseim-rest"], "POST", "/api/messages", message, with_key("c")).status == 204
    assert archived(server, recipient) == ["meerkatctl", "GraphQL", "GraphQL", "ejabberd", "REST"]


def test_retry_after_a_crash_returns_what_the_first_request_created(start_server):
    server = start_server()
    owner = server.account()
    requests = [
        ("stanza/sendMessage", chat(owner, owner)),
        ("account/registerUser", {"domain": DOMAIN, "password": "of a generated name"}),
        ("muc_light/createRoom", {"mucDomain": LIGHT_SERVICE, "owner": owner.jid}),
        ("muc/createInstantRoom", {"room": f"hall@{MUC_SERVICE}", "owner": owner.jid}),
        ("group/create", {"domain": DOMAIN, "name": "Team"}),
        ("token/create", {"name": "billing", "role": "monitor"}),
        ("invite/create", {"domain": DOMAIN, "username": "guest"}),
        ("broadcast/startBroadcast", {"domain": DOMAIN, "name": "News", "senderJid": owner.jid, "messageSubject": "News",
                                      "messageBody": "News", "messageRate": 100, "recipientGroup": "ALL_USERS_IN_DOMAIN"}),
    ]
    # The trigger keeps each claim, as a crash between a command's effect and the write of its result does.
    edit_database(server, "CREATE TRIGGER crash BEFORE UPDATE ON idempotency_key BEGIN SELECT RAISE(IGNORE); END")
    first = [server.post(*request, key=request[0]).json for request in requests]
    edit_database(server, """DROP TRIGGER crash; UPDATE idempotency_key
        SET value = CAST(json_replace(CAST(value AS TEXT), '$.progress.claimed.until', 0) AS BLOB)""")
    retried = [server.post(*request, key=request[0]) for request in requests]
    assert [response.status for response in retried] == len(requests) * [200], [response.json for response in retried]
    for name in ("id", "ids", "jid", "name"):
        assert [response.json.get(name) for response in retried] == [result.get(name) for result in first]
    assert server.call("account/countUsers", domain=DOMAIN) == 2 and archived(server, owner).count("Hello") == 1
    assert len(server.call("invite/list", domain=DOMAIN)) == 1


def edit_database(server, script):
    server.kill()
    with closing(open_database(server, "rw")) as database:
        database.executescript(script)
    server.start()


def open_database(server, mode):
    return sqlite3.connect(f"file:{server.data / 'meerkat.db'}?mode={mode}", uri=True)
