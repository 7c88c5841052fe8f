"""Commands for users of an external authentication backend who have not logged in yet, or were deleted."""
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, Account, Server, unique
from meerkat_tests.waiting import eventually
from support.graphql import GraphQL, as_user
from support.logins import signed_jwt
from support.moderation import await_unban, is_banned
from support.rooms import light_room, refusal

HTTP_DOMAIN, JWT_DOMAIN = DOMAIN, OTHER_DOMAIN
JWT_SECRET = "the secret that signs the tokens of these tests"
# The HTTP backend fails for this user.
OUTAGE = "outage"
both_backends = pytest.mark.parametrize("domain", [HTTP_DOMAIN, JWT_DOMAIN], ids=["http", "jwt"])


class AuthHandler(BaseHTTPRequestHandler):
    def do_POST(self):
        form = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        user = form["user"][0]
        password = self.server.passwords.get(user)
        body = json.dumps(password is not None if self.path.endswith("/user_exists") else form["pass"] == [password]).encode()
        self.send_response(500 if user == OUTAGE else 200)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    with ThreadingHTTPServer(("127.0.0.1", 0), AuthHandler) as backend:
        backend.passwords = {}
        threading.Thread(target=backend.serve_forever, args=(0.05,), daemon=True).start()
        url = f"http://127.0.0.1:{backend.server_port}"
        settings = {
            "general": {"admins": [f"admin@{JWT_DOMAIN}"]},
            "auth": {"directory": "http", "http": {"url": url}, "jwt": {"secret": JWT_SECRET}},
            "domain": [{"name": JWT_DOMAIN, "auth": {"directory": "jwt"}}],
        }
        with Server(tmp_path_factory.mktemp("external"), settings) as server:
            server.passwords = backend.passwords
            yield server
            server.assert_no_secrets_in_log()
        backend.shutdown()


def new_user(server, domain):
    """Returns a user that only the backend knows."""
    name = unique("user")
    if domain == JWT_DOMAIN:
        return Account(server, f"{name}@{domain}", signed_jwt(JWT_SECRET, {"sub": name, "exp": int(time.time()) + 600}))
    server.passwords[name] = f"secret of {name}"
    return Account(server, f"{name}@{domain}", server.passwords[name])


def message(sender, recipient):
    return {"from": sender, "to": recipient, "body": "Hello"}


def exists(server, jid):
    return server.call("account/checkUser", user=jid)["exist"]


@both_backends
def test_messages_arrive_at_the_first_login(own, log_in, domain):
    a, b, c, d = (new_user(own, domain) for _ in range(4))
    own.call("stanza/sendMessage", **message(a.jid, b.jid))
    assert GraphQL(own).mutate("stanza.sendMessage", "id", **message(c.jid, d.jid)).value
    for recipient in (b, d):
        log_in(recipient).hears("Hello")


@pytest.mark.long
@both_backends
def test_changes_create_the_accounts(own, domain):
    a, b, c, d, e, f, g, h = users = [new_user(own, domain) for _ in range(8)]
    room = light_room(own, a, b)
    assert len(own.call("muc_light/listRoomUsers", room=room)) == 2
    assert GraphQL(own).mutate("roster.addContact", user=c.jid, contact=d.jid).value
    own.call("roster/setMutualSubscription", userA=e.jid, userB=f.jid, action="connect")
    own.call("vcard/setVcard", user=g.jid, vcard={"formattedName": "Juliet"})
    own.call("account/banUser", user=h.jid, reason="spam")
    assert {user.jid for user in users} <= set(own.call("account/listUsers", domain=domain))


@both_backends
def test_provisioned_user_has_counts_and_gets_messages(own, log_in, domain):
    user = new_user(own, domain)
    assert "provisionUser" in refusal(own, "account/registerUser", domain=domain, username=user.user, password="unused")[2]
    for _ in range(2):
        assert own.call("account/provisionUser", user=user.jid)["jid"] == user.jid
    assert own.call("inbox/countUnread", user=user.jid)["unread"] == 0
    log_in(new_user(own, domain)).say(user.jid, "Welcome")
    log_in(user).hears("Welcome")


@pytest.mark.long
def test_provisioning_needs_a_user_of_an_external_backend(own, server):
    assert refusal(own, "account/provisionUser", user=f"unknown@{HTTP_DOMAIN}")[1] == "notFound"
    assert "registerUser" in refusal(server, "account/provisionUser", user=f"unknown@{DOMAIN}")[2]


@pytest.mark.long
def test_reads_query_the_http_backend(own):
    for command in ("roster/listContacts", "session/listUserSessions", "device/list"):
        assert own.call(command, user=new_user(own, HTTP_DOMAIN).jid) == []
    late = f"late@{HTTP_DOMAIN}"
    assert not exists(own, late)
    assert refusal(own, "stanza/sendMessage", **message(HTTP_DOMAIN, late))[1] == "notFound"
    own.passwords["late"] = "a new password"
    assert exists(own, late)
    assert not exists(own, "late@not-hosted.example")


def test_an_outage_is_a_temporary_error(own):
    sender, jid = new_user(own, HTTP_DOMAIN), f"{OUTAGE}@{HTTP_DOMAIN}"
    assert refusal(own, "account/checkUser", user=jid)[:2] == (503, "unavailable")
    assert refusal(own, "stanza/sendMessage", **message(jid, HTTP_DOMAIN))[:2] == (503, "unavailable")
    assert GraphQL(own).mutate("stanza.sendMessage", "id", **message(sender.jid, jid)).code == "unavailable"


def test_only_a_change_by_an_operator_of_the_domain_creates_a_jwt_account(own):
    jid = new_user(own, JWT_DOMAIN).jid
    for command in ("roster/listContacts", "vcard/getVcard", "account/removeUser"):
        assert refusal(own, command, user=jid)[1] == "notFound"
    assert as_user(new_user(own, JWT_DOMAIN)).mutate("stanza.sendMessage", "id", to=jid, body="Hello").value
    assert own.post("stanza/sendMessage", message(HTTP_DOMAIN, jid), own.create_token("manage", HTTP_DOMAIN)).status == 404
    token, admin = own.create_token("manage", JWT_DOMAIN), f"admin@{JWT_DOMAIN}"
    assert own.post("stanza/sendMessage", message(admin, jid), token).status == 403
    assert not exists(own, jid) and not exists(own, admin)
    assert own.post("stanza/sendMessage", message(JWT_DOMAIN, jid), token).status == 200
    assert exists(own, jid)


@both_backends
def test_passwords_cannot_be_set_but_a_ban_closes_the_sessions(own, log_in, domain):
    api, user = GraphQL(own), new_user(own, domain)
    registration = {"domain": domain, "username": unique("new"), "password": "a new password"}
    assert refusal(own, "account/registerUser", **registration)[:2] == (403, "notAllowed")
    assert api.mutate("account.registerUser", "jid", **registration).code == "cannot_register"
    assert refusal(own, "account/changeUserPassword", user=user.jid, newPassword="a new password")[:2] == (403, "notAllowed")
    log_in(user)
    assert api.mutate("account.changeUserPassword", "jid", user=user.jid, newPassword="a new password").code == "not_allowed"
    assert api.mutate("account.banUser", "jid", user=user.jid, reason="spam").code == "not_allowed"
    eventually(lambda: own.call("session/listUserSessions", user=user.jid) == [], "the session to end")


@pytest.mark.long
def test_ending_a_subscription_creates_no_jwt_account(own):
    a, b = (new_user(own, JWT_DOMAIN).jid for _ in range(2))
    assert refusal(own, "roster/setMutualSubscription", userA=a, userB=b, action="disconnect")[1] == "notFound"
    assert not exists(own, a) and not exists(own, b)
    for action in ("cancel", "decline"):
        assert refusal(own, "roster/subscription", user=a, contact=b, action=action)[1] == "notFound"
    assert not exists(own, a)


@pytest.mark.long
@both_backends
def test_a_new_user_can_be_the_first_of_its_own_contacts(own, domain):
    members = [{"jid": new_user(own, domain).jid} for _ in range(2)]
    results = own.call("roster/subscribeToAll", user=members[0], contacts=members)
    assert [result["code"] for result in results] == [None, None]


@pytest.mark.long
def test_removal_queries_the_http_backend(own):
    jid = new_user(own, HTTP_DOMAIN).jid
    own.call("account/removeUser", user=jid)
    assert jid not in own.call("account/listUsers", domain=HTTP_DOMAIN)
    assert refusal(own, "account/removeUser", user=f"unknown@{HTTP_DOMAIN}")[1] == "notFound"


def test_a_recovery_ends_sessions_and_leaves_the_password_to_the_backend(own, log_in):
    user = new_user(own, HTTP_DOMAIN)
    thief = log_in(user, "thief")
    assert refusal(own, "account/recover", user=user.jid, password="a new password")[:2] == (403, "notAllowed")
    output = own.ctl("account", "recover", "--user", user.jid, "--external")
    assert "Ended: 1 session" in output and "in the authentication backend" in output
    eventually(lambda: not thief.is_connected, "the session to end")
    log_in(user).sync()


def test_a_recovery_ends_a_password_that_the_user_api_remembers(own):
    user = new_user(own, HTTP_DOMAIN)
    assert as_user(user).query("session.countResources").value == 0
    own.passwords[user.user] = "a new password"
    own.call("account/recover", user=user.jid)
    assert as_user(user).query("session.countResources").rejection == (401, "wrong_credentials")


@both_backends
def test_a_ban_survives_the_deletion_of_the_account(own, log_in, domain):
    user = new_user(own, domain)
    until = own.call("account/banUser", user=user.jid, reason="spam", seconds=3600)["until"]
    listed = own.call("blocklist/listBlockedUsers", domain=domain)
    assert {"jid": user.jid, "reason": "spam", "until": until} in listed
    own.call("account/removeUser", user=user.jid)
    assert is_banned(user)
    assert as_user(user).query("session.countResources").rejection == (401, "wrong_credentials")
    assert refusal(own, "stanza/sendMessage", **message(domain, user.jid))[1] == "notFound"
    assert not exists(own, user.jid)
    assert own.call("blocklist/listBlockedUsers", domain=domain) == listed
    assert own.call("blocklist/userCount", domain=domain) == len(listed)
    own.call("account/banUser", user=user.jid, reason="more spam")
    ban = own.call("account/getBan", user=user.jid)
    assert (ban["banned"], ban["deleted"], ban["reason"], ban["until"]) == (True, True, "more spam", None)
    own.call("account/unbanUser" if domain == JWT_DOMAIN else "blocklist/removeUser", user=user.jid)
    log_in(user)
    assert not own.call("account/getBan", user=user.jid)["banned"]


@pytest.mark.long
def test_the_ban_of_an_internal_account_ends_with_it(server):
    user = server.account()
    server.call("account/banUser", user=user.jid, reason="spam", seconds=3600)
    server.call("account/removeUser", user=user.jid)
    assert refusal(server, "account/getBan", user=user.jid)[1] == "notFound"
    assert not server.call("account/getBan", user=server.account(user.user, is_exact=True).jid)["banned"]


@pytest.mark.long
def test_a_ban_ends_unless_it_was_replaced(own):
    replaced, deleted, plain = users = [new_user(own, JWT_DOMAIN) for _ in range(3)]
    bans = [own.call("account/banUser", user=user.jid, reason="spam", seconds=1) for user in users]
    own.call("account/banUser", user=replaced.jid, reason="more spam")
    own.call("account/removeUser", user=deleted.jid)
    await_unban(own, bans[-1])
    assert is_banned(replaced) and not is_banned(deleted) and not is_banned(plain)


@pytest.mark.long
def test_bans_of_deleted_accounts_end_with_their_domain(own):
    domain = "former.example"
    own.call("domain/add", domain=domain)
    jids = sorted(new_user(own, domain).jid for _ in range(3))
    for jid in jids:
        own.call("account/banUser", user=jid, reason="spam")
    own.call("account/removeUser", user=jids[1])
    pages = [own.call("blocklist/listBlockedUsers", domain=domain, limit=1, after=after) for after in (None, *jids[:2])]
    assert [ban["jid"] for [ban] in pages] == jids
    own.call("domain/remove", domain=domain)
    eventually(lambda: own.post("domain/add", {"domain": domain}).status == 200, "the removal")
    assert own.call("blocklist/listBlockedUsers", domain=domain) == []
