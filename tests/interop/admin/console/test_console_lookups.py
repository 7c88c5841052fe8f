"""The commands with which the console searches, filters and shows details."""
from concurrent.futures import ThreadPoolExecutor

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, unique
from meerkat_tests.waiting import eventually
from ports import free_port
from support.console import join


def in_pages(server, command, **arguments):
    """Reads a list with one item in each page."""
    items, after = [], None
    while True:
        page = server.post(command, {**arguments, "limit": 1, "after": after}).json
        items += page["items"]
        if not (after := page["next"]):
            return items


def test_accounts_are_found_by_substring_and_status(server, log_in):
    family = unique("ädler") + "-"
    online, offline, banned = (server.account(f"{name}.{family}") for name in ("amara", "ben", "cleo"))
    log_in(online)
    server.call("account/banUser", user=banned.jid, reason="spam")
    search = {"domain": DOMAIN, "filter": family.upper()}
    assert in_pages(server, "account/listUsers", **search) == [online.jid, offline.jid, banned.jid]
    for status, account in {"online": online, "offline": offline, "banned": banned}.items():
        assert [found["jid"] for found in server.call("account/listUserDetails", **search, status=status)] == [account.jid]
    assert server.call("account/listOnlineUsers", **search) == [online.jid]
    for text in ("example", "amara/", "<a b>"):
        assert server.call("account/listUsers", domain=DOMAIN, filter=text) == []


@pytest.mark.long
def test_rooms_are_searched_counted_and_listed_for_their_member(server, log_in):
    owner, word, service = server.account(), unique("orchard") + "-", f"conference.{DOMAIN}"
    rooms = [f"{unique('hall')}@{service}", f"the-{word}@{service}"]
    for room in rooms:
        server.call("muc/createInstantRoom", room=room, owner=owner.jid)
    server.call("muc/changeRoomConfiguration", room=rooms[0], set=[f"roomname=An {word.upper()}", "publicroom=0"])
    join(log_in(owner), rooms[0], "Host")
    found = in_pages(server, "muc/listRooms", mucDomain=service, filter=word, countOccupants=True)
    assert [(room["jid"], room["usersNumber"]) for room in found] == [(rooms[0], 1), (rooms[1], 0)]
    group = server.call("muc_light/createRoom", mucDomain=f"muclight.{DOMAIN}", name="Family", owner=owner.jid)["jid"]
    server.call("muc/deleteRoom", room=rooms[1])
    own = [(room["jid"], room["name"], room["affiliation"]) for room in in_pages(server, "account/listRooms", user=owner.jid)]
    assert own == [(rooms[0], f"An {word.upper()}", "owner"), (group, "Family", "owner")]


@pytest.mark.long
def test_offline_queue_is_read_without_delivery_and_deleted(server):
    romeo, juliet = server.account().jid, server.account().jid
    for body in ("first", "second"):
        server.call("stanza/sendMessage", **{"from": romeo}, to=juliet, body=body)
    assert [message["body"] for message in in_pages(server, "offline/listMessages", user=juliet)] == ["first", "second"]
    assert server.call("audit/list", account=juliet)[0]["command"] == "offline/listMessages"
    assert server.post("offline/listMessages", {"user": juliet, "after": "-1"}).status == 400
    assert server.call("offline/countMessages", user=juliet) == 2
    assert server.call("offline/deleteMessages", user=juliet)["deleted"] == 2
    assert server.call("offline/countMessages", user=juliet) == 0
    assert len(server.call("stanza/getLastMessages", caller=juliet)["stanzas"]) == 2


def test_audit_log_is_filtered(server):
    juliet, name = server.account().jid, unique("desk")
    token = server.call("token/create", name=name, role="manage")["token"]
    server.ctl("account", "banUser", "--user", juliet, "--reason", "spam")
    other = server.account(domain=OTHER_DOMAIN).jid
    server.post("account/unbanUser", {"user": juliet}, token)
    unban, ban, registration = in_pages(server, "audit/list", account=juliet.upper())
    assert in_pages(server, "audit/list", caller=name) == server.call("audit/list", caller=f"token:{name}") == [unban]
    assert server.call("audit/list", account=juliet, since=ban["time"]) == [unban, ban]
    assert server.call("audit/list", account=juliet, until=ban["time"]) == [registration]
    assert server.call("audit/list", account=OTHER_DOMAIN)[0]["targets"] == [other]
    assert server.ctl("audit", "list", "--caller", "meerkatctl", "--account", juliet).count(juliet) == 1
    for invalid in ({"since": "yesterday"}, {"account": "a@b@c"}, {"since": "2026-02-01", "until": "2026-01-01"}):
        assert server.post("audit/list", invalid).status == 400


@pytest.mark.long
def test_invitation_is_replaced_once_and_keeps_its_terms(server):
    def listed():
        return {entry.pop("id"): entry for entry in server.call("invite/list")}

    old = server.call("invite/create", domain=DOMAIN, uses=3)
    terms = listed()[old["id"]]
    foreign = server.create_token("manage", OTHER_DOMAIN)
    assert server.post("invite/replace", {"id": old["id"], "domain": OTHER_DOMAIN}, foreign).status == 404
    with ThreadPoolExecutor(4) as pool:
        responses = list(pool.map(lambda _: server.post("invite/replace", {"id": old["id"]}), range(4)))
    [new] = [response.json for response in responses if response.status != 404]
    assert new["uri"] != old["uri"] and old["id"] not in listed() and listed()[new["id"]] == terms
    server.call("invite/revoke", id=new["id"])


def test_lower_role_gets_no_link_to_an_administrator(start_server):
    server = start_server()
    token = server.create_token("manage")

    def status(link):
        return server.post("invite/replace", {"id": link["id"]}, token).status

    links = [server.call("invite/create", domain=DOMAIN, username=name) for name in ("admin", None, "juliet")]
    assert [status(link) for link in links] == [403, 403, 200]
    assert status(server.call("invite/resetPassword", user=server.account("admin", is_exact=True).jid)) == 403
    assert status(links[1]) == 200


@pytest.mark.long
def test_last_use_of_a_token_survives_a_restart_but_not_the_token(start_server):
    def last_use():
        return next(token["lastUsed"] for token in server.call("token/list") if token["name"] == "shop")

    server = start_server()
    for is_kept in (False, True):
        token = server.call("token/create", name="shop", role="monitor")["token"]
        assert last_use() is None
        server.post("server/version", {}, token)
        assert (used := last_use())
        if not is_kept:
            server.call("token/revoke", name="shop")
    server.stop()
    server.start()
    assert last_use() == used


@pytest.mark.long
def test_log_shows_a_failed_domain_but_no_messages_or_secrets(start_server, name_server, log_in):
    server = start_server({
        "general": {"name_servers": [name_server.address], "log_level": "trace"},
        "listen": {"s2s": [{"ip": "127.0.0.1", "port": free_port()}]},
    })
    log_in(server.account()).say("romeo@mantua.example", "Wherefore")
    [failure] = eventually(lambda: [entry for entry in server.call("s2s/list") if entry["state"] == "closed"], "the failure")
    [line] = server.call("server/logs", level="warning", filter="MANTUA")["lines"]
    assert failure["domain"] == "mantua.example" and failure["error"] in line["message"]
    assert server.call("server/logs", level="error", filter="mantua")["lines"] == []
    assert len(server.call("server/logs", limit=2)["lines"]) == 2
    assert server.post("server/logs", {"node": "meerkat@missing"}).status == 404
    text = server.ctl("server", "logs", "--limit", "1000")
    assert "session connected" in text
    assert [secret for secret in (*server.secrets, "Wherefore") if secret in text] == []
