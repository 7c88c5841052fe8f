"""MongooseIM's admin REST API. Each test names the cases in big_tests/tests of MongooseIM 6.5.0 that have its answers."""
import time
from urllib.parse import quote

import pytest
from meerkat_tests import http
from meerkat_tests.server import BACKEND, DOMAIN, unique
from meerkat_tests.waiting import eventually
from support.rooms import full_jid, join, muc_room

NOWHERE = "nowhere.invalid"
NOBODY = f"nobody@{DOMAIN}"
LIGHT = f"muclight.{DOMAIN}"
INBOX = "erlang-solutions.com:xmpp:inbox:0"


class Rest:
    def __init__(self, server):
        self.port = server.ports["mongooseim-rest"]

    def send(self, method, path, body=None, headers=None):
        return http.request(self.port, method, f"/api/{path}", body, http.basic(*BACKEND) if headers is None else headers)

    def status(self, method, path, body=None):
        """Returns the status, after checking that the body fits it."""
        response = self.send(method, path, body)
        if response.status >= 400:
            assert isinstance(response.json, str) and response.json
        elif response.status in (202, 204):
            assert response.body == b""
        return response.status

    def get(self, path):
        response = self.send("GET", path)
        assert (response.status, response.headers["Content-Type"]) == (200, "application/json"), response.body
        return response.json

    def create(self, method, path, body):
        """Returns the body, and the end of `Location`."""
        response = self.send(method, path, body)
        assert response.status == 201, response.body
        collection, _, name = response.headers["Location"].rpartition("/")
        assert collection == f"http://127.0.0.1:{self.port}/api/{path}"
        return response.body.decode(), name

    def assert_each_is_required(self, method, path, body):
        for name in body:
            without = {key: value for key, value in body.items() if key != name}
            response = self.send(method, path, without)
            assert (response.status, name in response.json) == (400, True), name
            assert self.status(method, path, without | {name: 7}) == 400

    def statuses(self, method, path, body, *changes):
        return [self.status(method, path, body | change) for change in changes]


@pytest.fixture
def rest(server):
    return Rest(server)


@pytest.mark.long
def test_requests(rest):
    """rest_SUITE: the groups auth and parameters; cowboy_rest for 405, 415 and OPTIONS."""
    users = f"users/{DOMAIN}"
    for headers in ({}, http.basic(BACKEND[0], "wrong")):
        response = rest.send("GET", users, headers=headers)
        assert (response.status, response.headers["WWW-Authenticate"]) == (401, 'Basic realm="mongooseim"')
    assert [rest.status("GET", path) for path in ("isitthereornot", "contacts/", "metrics", "messages")] == [404] * 4
    json = {"Content-Type": "application/json; charset=utf-8"}
    for body in (b"kukurydza", b'"kukurydza"', b""):
        assert rest.send("POST", users, body, http.basic(*BACKEND) | json).status == 400
    assert rest.send("POST", users, b'{"username":"a","password":"b"}').status == 415
    for method, status in (("OPTIONS", 200), ("GET", 405)):
        response = rest.send(method, "stanzas")
        assert (response.status, response.headers["Allow"]) == (status, "OPTIONS, POST")
    assert rest.status("GET", f"{users}/") == 200
    assert rest.status("GET", "users/%ff") == 400


def test_users(server, rest):
    """rest_SUITE: user_can_be_registered_and_removed, user_registration_errors, password_change_errors."""
    name, users = unique("zoë"), f"users/{DOMAIN}"
    jid, path, body = f"{name}@{DOMAIN}", f"{users}/{quote(name)}", {"username": name, "password": "nicniema"}
    server.secrets |= {"nicniema", "niemakrolika"}
    rest.assert_each_is_required("POST", users, body)
    assert rest.statuses("POST", users, body, {"username": "m@ke"}, {"password": ""}) == [400, 403]
    assert rest.status("POST", f"users/{NOWHERE}", body) == 403
    assert rest.create("POST", users, body) == (f"User {jid} successfully registered", quote(name))
    assert rest.status("POST", users, body) == 403
    assert jid in rest.get(users)

    assert rest.status("PUT", path, {"newpass": "niemakrolika"}) == 204
    assert server.call("account/checkPassword", user=jid, password="niemakrolika")["correct"]
    assert [rest.status("PUT", path, change) for change in ({}, {"newpass": ""})] == [400, 400]
    others = (users, f"{users}/@invalid", f"{users}/nobody", f"users/{NOWHERE}/nobody")
    assert [rest.status("PUT", other, {"newpass": "x"}) for other in others] == [400, 400, 403, 403]
    assert [rest.status("DELETE", other) for other in others] == [400, 400, 403, 403]
    assert rest.status("DELETE", path) == 204
    assert jid not in rest.get(users)


@pytest.mark.long
def test_sessions(server, rest, log_in):
    """rest_SUITE: session_can_be_kicked, session_kick_errors."""
    alice, sessions = server.account(), f"sessions/{DOMAIN}"
    session, path = log_in(alice, "a/b"), f"{sessions}/{alice.user}/a%2Fb"
    assert f"{alice.jid}/a/b" in rest.get(sessions)
    assert rest.status("DELETE", path) == 204
    session.experiences("disconnected")
    assert f"{alice.jid}/a/b" not in rest.get(sessions)
    assert [rest.status("DELETE", other) for other in (path, sessions, f"{sessions}/resource")] == [404, 400, 400]


def test_contacts(server, rest):
    """rest_SUITE: befriend_and_alienate, befriend_and_alienate_auto."""
    alice, bob = server.account().jid, server.account().jid

    def states():
        return [[(item["subscription"], item["ask"]) for item in rest.get(f"contacts/{user}")] for user in (alice, bob)]

    for user, contact in ((alice, bob), (alice, bob), (bob, alice)):
        assert rest.status("POST", f"contacts/{user}", {"jid": contact}) == 204
    assert rest.get(f"contacts/{quote(bob)}") == [{"jid": alice, "subscription": "none", "ask": "none"}]
    for user, contact, action, expected in [
        (alice, bob, "subscribe", [[("none", "out")], [("none", "in")]]),
        (bob, alice, "subscribed", [[("to", "none")], [("from", "none")]]),
        (bob, alice, "subscribe", [[("to", "in")], [("from", "out")]]),
        (alice, bob, "subscribed", [[("both", "none")], [("both", "none")]]),
    ]:
        assert rest.status("PUT", f"contacts/{user}/{contact}", {"action": action}) == 204
        assert states() == expected
    assert rest.status("DELETE", f"contacts/{alice}/{bob}") == 204
    assert states() == [[], [("none", "none")]]
    for action, expected in (("connect", [("both", "none")]), ("disconnect", [])):
        assert rest.status("PUT", f"contacts/{alice}/{bob}/manage", {"action": action}) == 204
        assert states() == [expected, expected]


@pytest.mark.long
def test_contact_errors(server, rest):
    """rest_SUITE: list_contacts_errors, add_contact_errors, subscription_errors, delete_contact_errors."""
    alice, bob, stranger = server.account().jid, server.account().jid, f"nobody@{NOWHERE}"
    for status, method, path, body in [
        (404, "GET", stranger, None),
        (400, "POST", alice, {}),
        (400, "POST", alice, {"jid": "@invalid"}),
        (404, "POST", alice, {"jid": NOBODY}),
        (400, "POST", "@invalid", {"jid": bob}),
        (404, "POST", NOBODY, {"jid": bob}),
        (404, "POST", stranger, {"jid": bob}),
        (400, "PUT", f"{alice}/@invalid", {"action": "subscribe"}),
        (400, "PUT", f"@invalid/{bob}", {"action": "subscribe"}),
        (400, "PUT", f"{alice}/{bob}", {}),
        (400, "PUT", f"{alice}/{bob}", {"action": "connect"}),
        (400, "PUT", f"{alice}/{bob}/manage", {"action": "subscribe"}),
        (400, "PUT", f"{alice}/@invalid/manage", {"action": "connect"}),
        (404, "PUT", f"{alice}/{stranger}/manage", {"action": "connect"}),
        (404, "PUT", f"{stranger}/{alice}/manage", {"action": "connect"}),
        (404, "PUT", f"{alice}/{NOBODY}/manage", {"action": "disconnect"}),
        (404, "DELETE", f"{alice}/{NOBODY}", None),
        (400, "DELETE", alice, None),
    ]:
        assert rest.status(method, f"contacts/{path}", body) == status, (method, path, body)


def test_messages(server, rest, log_in):
    """rest_SUITE: messages_are_archived, messages_can_be_paginated, message_errors, message_archive_errors."""
    alice, bob, kate = server.account(), server.account(), server.account()
    session, start = log_in(alice), time.time()
    for sender, recipient, body in ((bob, alice, "one"), (alice, bob, "two"), (kate, alice, "three")):
        assert rest.status("POST", "messages", {"caller": sender.jid, "to": recipient.jid, "body": body}) == 204
    first = session.hears("one")
    assert first.type == "chat"

    def bodies(path):
        return [message["body"] for message in rest.get(f"messages/{alice.jid}{path}")]

    oldest = rest.get(f"messages/{alice.jid}")[0]
    assert oldest.pop("timestamp") in range(int(start), int(time.time()) + 2)
    assert oldest == {"sender": bob.jid, "message_id": first.xml.get("id"), "body": "one"}
    assert (bodies(""), bodies(f"/{bob.jid}"), bodies("?limit=2")) == (["one", "two", "three"], ["one", "two"], ["two", "three"])
    assert (bodies(f"?before={int(start) - 1}"), bodies(f"?before={2**63}&limit=1"), bodies("?limit=0")) == ([], ["three"], [])
    for path in ("@invalid", NOBODY, f"{alice.jid}/@invalid", f"{alice.jid}?limit=x", f"{alice.jid}?before=x"):
        assert rest.status("GET", f"messages/{path}") == 400
    body = {"caller": alice.jid, "to": bob.jid, "body": "whatever"}
    rest.assert_each_is_required("POST", "messages", body)
    changes = ({"to": "@noway"}, {"caller": "@noway"}, {"caller": NOBODY}, {"caller": f"a@{NOWHERE}"}, {"to": NOBODY})
    assert rest.statuses("POST", "messages", body, *changes) == [400, 400, 400, 400, 204]


@pytest.mark.long
def test_stanzas(server, rest, log_in):
    """rest_SUITE: stanzas_are_sent_and_received, stanza_errors."""
    alice, bob = server.account().jid, server.account()
    session = log_in(bob)

    def send(attributes, end=">"):
        stanza = f"<message {attributes} extra='attribute'><body>the body</body><sibling>inside</sibling></message{end}"
        return rest.status("POST", "stanzas", {"stanza": stanza})

    assert send(f"from='{alice}/res' to='{bob.jid}/desk'") == 204
    received = session.hears("the body")
    # MongooseIM would keep the attribute `extra`, which Meerkat removes from clients' stanzas too.
    assert (received.xml.get("extra"), received.text("sibling")) == (None, "inside")
    senders = ("", "from='@invalid'", f"from='{NOBODY}'", f"from='a@{NOWHERE}'")
    assert [send(f"{sender} to='{bob.jid}'") for sender in senders] == [400] * 4
    assert [send(f"from='{alice}' {recipient}") for recipient in ("", "to='@invalid'")] == [400] * 2
    assert (send(f"from='{alice}' to='{bob.jid}'", end=""), rest.status("POST", "stanzas", {})) == (400, 400)


def test_muc(server, rest, log_in):
    """muc_http_api_SUITE: all cases."""
    alice, bob, name = server.account(), server.account(), unique("wonderland")
    rooms, jid, session = f"mucs/{DOMAIN}", f"{name}@conference.{DOMAIN}", log_in(bob)
    room = {"name": name, "owner": alice.jid, "nick": "ali"}
    invitation = {"sender": alice.jid, "recipient": bob.jid, "reason": "Join us"}
    message = {"from": alice.jid, "body": "Greetings!"}
    assert rest.status("POST", f"{rooms}/{name}/participants", invitation) == 404
    assert rest.status("DELETE", f"{rooms}/{name}/nick") == 404
    rest.assert_each_is_required("POST", rooms, room)
    assert rest.statuses("POST", rooms, room, {"name": "@invalid"}, {"owner": "@invalid"}, {"owner": NOBODY}) == [400, 400, 404]
    assert [rest.create("POST", rooms, room) for _ in range(2)] == [(name, name)] * 2

    path = f"{rooms}/{name}/participants"
    rest.assert_each_is_required("POST", path, invitation)
    assert rest.statuses("POST", path, invitation, {"sender": "@bad"}, {"recipient": "@bad"}, {}) == [400, 400, 204]
    assert rest.status("POST", path, invitation | {"recipient": NOBODY}) == 204
    assert rest.status("POST", f"mucs/{NOWHERE}/{name}/participants", invitation) == 404
    direct = "{jabber:x:conference}x"
    invited = session.sees(lambda stanza: stanza.xml.find(direct) is not None, "the invitation")
    assert invited.xml.find(direct).attrib == {"jid": jid, "reason": "Join us"}

    session.send(f"<presence xmlns='jabber:client' to='{jid}/bobcat'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
    session.sees_presence(f"{jid}/bobcat")
    path = f"{rooms}/{name}/messages"
    rest.assert_each_is_required("POST", path, message)
    assert rest.statuses("POST", path, message, {"from": "@invalid"}, {}) == [400, 204]
    assert session.hears("Greetings!").type == "groupchat"
    assert [rest.status("DELETE", f"{rooms}/{name}/bobcat") for _ in range(2)] == [204, 204]
    session.sees_presence(f"{jid}/bobcat", "unavailable")


def test_muc_message_needs_the_senders_rights(server, rest, log_in):
    """src/muc/mod_muc_room.erl, `can_send_to_conference`: the room does not publish the text of a sender outside it."""
    owner, offline = server.account(), server.account()
    bob, absent, banned, muted = (log_in(server.account()) for _ in range(4))
    room = muc_room(server, owner)
    for session, nick in ((bob, "bob"), (banned, "banned"), (muted, "muted")):
        join(session, room, nick)
    server.call("muc/setUserAffiliation", room=room, user=banned.account.jid, affiliation="outcast")
    server.call("muc/setUserRole", room=room, nick="muted", role="visitor")

    def send(sender, body="Rejected", to=room):
        return rest.status("POST", f"mucs/{DOMAIN}/{to.partition('@')[0]}/messages", {"from": sender, "body": body})

    accounts = [offline.jid, NOBODY, *(session.account.jid for session in (absent, banned, muted))]
    assert [send(jid) for jid in accounts] == [403] * 5
    assert [send(full_jid(session)) for session in (absent, banned, muted)] == [400, 400, 403]
    assert (send(f"{owner.jid}/gone"), send(owner.jid, to="missing")) == (404, 404)
    assert [send(bob.account.jid, "Bare"), send(full_jid(bob), "Full"), send(owner.jid, "Owner")] == [204] * 3
    assert [bob.hears(body).sender for body in ("Bare", "Full", "Owner")] == [f"{room}/bob", f"{room}/bob", room]
    assert "Rejected" not in bob.bodies()


def test_muc_light(server, rest, log_in):
    """muc_light_http_api_SUITE: all cases."""
    alice, bob, name = server.account(), server.account(), unique("team")
    rooms, jid, session = f"muc-lights/{LIGHT}", f"{name}@{LIGHT}", log_in(bob)
    room = {"name": "Wonderland", "owner": alice.jid, "subject": "Lewis Carroll"}
    for method, body in (("POST", room), ("PUT", room | {"id": name})):
        rest.assert_each_is_required(method, rooms, body)
        assert rest.statuses(method, rooms, body, {"owner": "@invalid"}, {"owner": NOBODY}) == [400, 400]
        assert rest.status(method, f"muc-lights/{DOMAIN}", body) == 404
    generated, location = rest.create("POST", rooms, room)
    config = server.call("muc_light/getRoomConfig", room=generated)
    assert (location, config["name"], config["subject"]) == (generated, "Wonderland", "Lewis Carroll")
    assert rest.create("PUT", rooms, room | {"id": name.upper()}) == (jid, jid)
    assert rest.status("PUT", rooms, room | {"id": name}) == 403

    invitation, message = {"sender": alice.jid, "recipient": bob.jid}, {"from": alice.jid, "body": "Hello everyone!"}
    for kind, body, sender in (("messages", message, "from"), ("participants", invitation, "sender")):
        path = f"{rooms}/{name}/{kind}"
        rest.assert_each_is_required("POST", path, body)
        assert rest.statuses("POST", path, body, {sender: "@invalid"}, {sender: NOBODY}, {sender: bob.jid}) == [400, 400, 403]
        for missing in (f"{rooms}/bad", f"muc-lights/{DOMAIN}/{name}"):
            assert rest.status("POST", f"{missing}/{kind}", body) == 404
    assert rest.status("POST", f"{rooms}/{name}/participants", invitation) == 204
    assert rest.status("POST", f"{rooms}/{name}/messages", message) == 204
    assert session.hears("Hello everyone!").sender == f"{jid}/{alice.jid}"

    paths = (f"{rooms}/@bad/management", rooms, f"{rooms}/bad", f"{rooms}/bad/management", f"muc-lights/{NOWHERE}/bad/management")
    assert [rest.status("DELETE", path) for path in paths] == [400, 404, 404, 404, 404]
    assert [rest.status("DELETE", f"{rooms}/{name}/management") for _ in range(2)] == [204, 404]


def test_domains(server, rest):
    """service_domain_db_SUITE: the cases that start with rest_."""
    path, host_type = f"domains/{unique('tenant')}.example", {"host_type": "type1"}
    requests = (("GET", None), ("PATCH", {"enabled": True}), ("DELETE", host_type))
    assert [rest.status(method, path, body) for method, body in requests] == [404] * 3
    assert [rest.status(method, f"domains/{DOMAIN}", body) for method, body in (*requests, ("PUT", host_type))] == [403] * 4
    assert [rest.status(method, path, {}) for method in ("PUT", "PATCH", "DELETE")] == [400] * 3
    assert rest.status("PUT", "domains/%f3", host_type) == rest.status("PUT", "domains/a@b", host_type) == 400

    assert rest.status("PUT", path, host_type) == 204
    assert rest.status("PUT", path, {"host_type": "type2"}) == 409
    for enabled, status in ((False, "disabled"), (True, "enabled")):
        assert rest.status("PATCH", path, {"enabled": enabled}) == 204
        assert rest.get(path) == {"host_type": "type1", "status": status}
    assert rest.send("DELETE", "inbox/type1/0/bin").json == 0
    assert rest.status("DELETE", path, {"host_type": "type2"}) == 403
    assert rest.status("DELETE", path, host_type | {"request": True}) == 202


@pytest.mark.long
def test_domain_is_gone_after_its_deletion(server, rest):
    """service_domain_db_SUITE: rest_can_delete_domain, rest_request_can_delete_domain."""
    domain, host_type = f"{unique('tenant')}.example", {"host_type": "type1"}
    path = f"domains/{domain}"
    assert rest.status("PUT", path, host_type) == 204
    server.account(domain=domain)
    assert (rest.status("DELETE", path, host_type), rest.status("GET", path)) == (204, 404)
    assert rest.status("PUT", path, host_type) == 204
    assert rest.get(f"users/{domain}") == []
    assert rest.status("DELETE", path, host_type | {"request": True}) == 202
    eventually(lambda: rest.status("GET", path) == 404)


@pytest.mark.long
def test_inbox(server, rest, log_in):
    """inbox_SUITE: rest_api_bin_flush_user, rest_api_bin_flush_user_errors, rest_api_bin_flush_all."""
    bob = server.account()
    session, own = log_in(bob), f"{DOMAIN}/{bob.user}"
    for scope in (own, DOMAIN):
        sender = server.account().jid
        server.call("stanza/sendMessage", to=bob.jid, body="rubbish", **{"from": sender})
        assert session.ask("set", f"<query xmlns='{INBOX}#conversation' jid='{sender}'><box>bin</box></query>").type == "result"
        counts = [rest.send("DELETE", f"inbox/{path}/bin").json for path in (f"{own}/1", f"{scope}/0", f"{own}/0")]
        assert (counts[0], counts[1] >= 1, counts[2]) == (0, True, 0)
    paths = (f"{own}/x", f"{DOMAIN}/@/0", f"{NOWHERE}/{bob.user}/0", f"{DOMAIN}/nobody/0", f"{DOMAIN}/x", "unknown/0")
    assert [rest.status("DELETE", f"inbox/{path}/bin") for path in paths] == [400, 400, 404, 404, 400, 404]
