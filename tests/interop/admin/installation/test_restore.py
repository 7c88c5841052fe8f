"""A restore does not revive the access that has ended since its backup."""
import json
import shutil
import subprocess
import time
from dataclasses import replace

import pytest
from meerkat_tests.databases import PostgresServer
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from meerkat_tests.waiting import TIMEOUT
from support.links import is_open
from support.logins import device_token, logs_in, signed_jwt, token_logs_in

SECRET = "a shared secret of at least 32 bytes"
# With a configured key, only the database decides about login tokens.
SETTINGS = {"auth": {"fast": {"key": SECRET}},
            "domain": [{"name": OTHER_DOMAIN, "auth": {"directory": "jwt", "jwt": {"secret": SECRET}}}]}
STORES = ["sqlite", pytest.param("postgres", marks=pytest.mark.long)]


def db(server, *words):
    done = subprocess.run(server.offline_command("db", *words), capture_output=True, text=True, timeout=TIMEOUT)
    assert done.returncode == 0, done.stderr
    return done.stdout


class Sqlite:
    def __init__(self, start_server, folder):
        self.server, self.backup = start_server(SETTINGS), folder / "backup"

    def back_up(self):
        db(self.server, "backup", self.backup)

    def restore(self, *options, is_lost=False):
        self.server.stop()
        if is_lost:
            shutil.rmtree(self.server.data)
        output = db(self.server, "restore", "--replace", self.backup, *options)
        self.server.start()
        return output


class Postgres:
    def __init__(self, start_server, postgres):
        self.postgres, self.database = postgres, postgres.create_database()
        self.server = start_server(SETTINGS | {"storage": {"postgres": {"url": self.database.url}}})

    def back_up(self):
        self.server.stop()
        self.postgres.execute(f"CREATE DATABASE backup TEMPLATE {self.database.name}")
        self.server.start()

    def restore(self, *options, is_lost=False):
        self.server.stop()
        name = self.database.name
        self.postgres.execute(f"ALTER DATABASE {name} RENAME TO old; CREATE DATABASE {name} TEMPLATE backup")
        output = db(self.server, "accept", *options, *([] if is_lost or "--exact" in options else ["--replaced", "old"]))
        db(self.server, "forgetCluster")
        self.server.start()
        return output


@pytest.fixture(params=STORES)
def store(request, start_server, tmp_path):
    if request.param == "sqlite":
        yield Sqlite(start_server, tmp_path)
        return
    with PostgresServer() as postgres:
        own = Postgres(start_server, postgres)
        yield own
        own.server.stop()


def status(server, token):
    return server.post("server/version", {}, token).status


def has_password(account):
    return account.server.call("account/checkPassword", user=account.jid, password=account.password)["correct"]


def bans(server, domain=DOMAIN):
    return {one["jid"] for one in server.call("account/listUserDetails", domain=domain) if one["banned"]}


def test_ended_access_stays_ended(store):
    server = store.server
    same, changed, banned, pardoned, deleted, reused, robbed = (server.account() for _ in range(7))
    server.call("account/banUser", user=pardoned.jid, reason="duelling")
    server.call("account/banUser", user=deleted.jid, reason="duelling", seconds=3600)
    recovered, newcomer = f"recovered@{OTHER_DOMAIN}", f"newcomer@{OTHER_DOMAIN}"
    server.call("account/provisionUser", user=recovered)
    claims = {"sub": recovered, "iat": int(time.time()), "exp": int(time.time()) + 3600}
    jwt = replace(same, jid=recovered, password=signed_jwt(SECRET, claims))
    assert logs_in(jwt)
    token = server.call("token/create", name="leaked", role="admin")["token"]
    kept_link, link = (server.call("invite/create", domain=DOMAIN) for _ in range(2))
    kept_device, device = device_token(same), device_token(robbed)
    server.call("domain/add", domain="tenant.example")
    server.call("domain/setDomainPassword", domain=DOMAIN, password="the password of the domain")
    store.back_up()

    server.call("token/revoke", name="leaked")
    server.call("invite/revoke", id=link["id"])
    server.call("device/revoke", user=robbed.jid, id=server.call("device/list", user=robbed.jid)[0]["id"])
    server.call("account/changeUserPassword", user=changed.jid, newPassword="a new password")
    server.call("account/recover", user=recovered, external=True)
    server.call("account/provisionUser", user=newcomer)
    latecomer = server.account()
    for jid in banned.jid, newcomer, latecomer.jid:
        server.call("account/banUser", user=jid, reason="duelling")
    server.call("account/unbanUser", user=pardoned.jid)
    for account in deleted, reused:
        server.call("account/removeUser", user=account.jid)
    server.call("account/registerUser", domain=DOMAIN, username=reused.user, password="a stranger's password")
    server.call("domain/disable", domain="tenant.example")
    server.call("domain/deleteDomainPassword", domain=DOMAIN)
    output = store.restore()

    for line in ["removed API tokens (1): leaked", f"passwords (1): {changed.jid}", f"lifted bans (1): {pardoned.jid}",
                 "deleted accounts, now banned (2): ", f"removed invitations and reset links (1): {link['id']}"]:
        assert line in output
    assert status(server, token) == 401
    assert is_open(server, kept_link) and not is_open(server, link)
    assert token_logs_in(same, kept_device) and not token_logs_in(robbed, device)
    assert logs_in(same) and logs_in(replace(changed, password="a new password")) and not logs_in(changed)
    assert not logs_in(jwt)
    assert bans(server) == {banned.jid, deleted.jid, reused.jid, latecomer.jid}
    assert bans(server, OTHER_DOMAIN) == {newcomer}
    server.call("account/unbanUser", user=latecomer.jid)
    assert not logs_in(latecomer)
    assert server.call("account/getBan", user=deleted.jid)["until"] is None
    assert has_password(reused)
    assert server.call("domain/details", domain="tenant.example")["state"] == "disabled"
    assert server.post("domain/deleteDomainPassword", {"domain": DOMAIN}).status == 404


def test_later_room_bans_and_reach_levels_stay(store):
    def levels(account):
        return [limit["reach"] for limit in server.call("account/getUserDetails", user=account.jid).get("limits", [])]

    server = store.server
    owner, troll, child, pupil = (server.account() for _ in range(4))
    hall = f"hall@conference.{DOMAIN}"
    server.call("muc/createInstantRoom", room=hall, owner=owner.jid, members=[troll.jid])
    coven = server.call("muc_light/createRoom", mucDomain=f"muclight.{DOMAIN}", owner=owner.jid, members=[troll.jid])["jid"]
    server.call("group/create", domain=DOMAIN, name="Pupils")
    store.back_up()

    server.call("muc/banMember", room=hall, user=troll.jid)
    server.call("muc_light/banMember", room=coven, user=troll.jid)
    server.call("group/create", domain=DOMAIN, name="Children", reach="contacts")
    server.call("group/setReach", domain=DOMAIN, name="Pupils", reach="domain")
    for name, member in ("Children", child), ("Pupils", pupil):
        server.call("group/addMember", domain=DOMAIN, name=name, user=[member.jid])
    output = store.restore()

    assert "bans in rooms (2): " in output and f"reach levels of groups (1): {DOMAIN}" in output
    affiliations = {one["jid"]: one["affiliation"].lower() for one in server.call("muc/listRoomAffiliations", room=hall)}
    assert affiliations == {owner.jid: "owner", troll.jid: "outcast"}
    assert [one["jid"] for one in server.call("muc_light/listRoomUsers", room=coven)] == [owner.jid]
    assert troll.jid in str(server.call("muc_light/getRoomModeration", room=coven))
    assert [levels(account) for account in (owner, child, pupil)] == [[], ["contacts"], ["domain"]]


@pytest.mark.long
def test_accept_fails_if_it_cannot_read_the_named_database(start_server):
    with PostgresServer() as postgres:
        server = Postgres(start_server, postgres).server
        server.stop()
        command = server.offline_command("db", "accept", "--replaced", "misspelled")
        done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
        assert done.returncode == 1 and "misspelled" in done.stdout + done.stderr


@pytest.mark.long
def test_exact_restore_undoes_a_break_in(store):
    server = store.server
    juliet = server.account()
    store.back_up()
    server.call("account/changeUserPassword", user=juliet.jid, newPassword="the intruder's password")
    store.restore("--exact")
    assert has_password(juliet)


@pytest.mark.long
def test_tokens_are_suspended_without_the_replaced_database(store):
    server = store.server
    invitation = server.call("invite/create", domain=DOMAIN)
    reset = server.call("invite/resetPassword", user=server.account().jid)
    store.back_up()
    assert "suspended API tokens (1)" in store.restore(is_lost=True)
    refusal = server.post("server/version")
    assert refusal.status == 401 and "meerkatctl token resume" in refusal.json["message"]
    assert ", suspended" in server.ctl("token", "list") and not is_open(server, invitation)
    assert server.ctl("token", "resume") == "Resumed 1 token"
    assert status(server, server.token) == 200 and is_open(server, invitation) and not is_open(server, reset)


@pytest.mark.long
@pytest.mark.parametrize("case", ["another installation", "older than the backup", "not a database"])
def test_nothing_is_carried_over_from_an_unusable_database(start_server, tmp_path, case):
    store = Sqlite(start_server, tmp_path)
    server, juliet = store.server, store.server.account()
    other = start_server() if case == "another installation" else server
    db(other, "backup", tmp_path / "other")
    server.call("account/changeUserPassword", user=juliet.jid, newPassword="a new password")
    server.stop()
    store.back_up()
    shutil.rmtree(server.data)
    (tmp_path / "other").rename(server.data)
    if case == "not a database":
        (server.data / "meerkat.db").write_bytes(b"no database" * 1000)
    access = json.loads(store.restore("--json"))["data"]["db"]["restore"]["access"]
    assert case in access["notCarriedOver"] and list(access["changes"]) == ["suspended API tokens"]
    assert logs_in(replace(juliet, password="a new password"))
