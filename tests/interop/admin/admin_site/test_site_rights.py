"""The commands of /admin/: fewer than over XMPP, and of all messages only the reported ones."""
import json

import pytest
from meerkat_tests.messages import archive, received, send
from meerkat_tests.openapi import OPERATIONS
from meerkat_tests.server import ADMIN, DOMAIN, unique
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import form, form_values
from support.console import report
from support.rooms import muc_room

COMMANDS = "http://jabber.org/protocol/commands"
# This list repeats the rules on purpose, so that the site cannot gain a command unnoticed.
SITE_COMMANDS = """
    account/announce account/banUser account/changeUserPassword account/countOnlineUsers account/getBan
    account/getUserDetails account/listRooms account/listUserDetails account/recover account/registerUser
    account/removeUser account/unbanUser device/list device/revoke domain/details domain/list group/addMember
    group/create group/delete group/details group/list group/removeMember group/rename group/setReach group/setRoom
    invite/create invite/list invite/resetPassword invite/revoke message/get message/remove message/removeByAuthor
    report/delete report/list roster/deleteContact roster/listContacts server/doctor server/status
    session/countSessions session/kickUserSession session/listUserSessions spam/allow spam/block spam/list spam/status
    spam/unblock stat/usage upload/usage vcard/getVcard vcard/setDisplayName vcard/setVcard
""".split()


def stanza_id(session, id):
    return received(session, id).xml.find("{urn:xmpp:sid:0}stanza-id").get("id")


def test_site_offers_only_the_listed_ad_hoc_commands(site, administrator, log_in):
    caller = administrator.request("caller").json
    assert caller["name"] == ADMIN and sorted(caller["commands"]) == sorted(SITE_COMMANDS)
    query = f"<query xmlns='http://jabber.org/protocol/disco#items' node='{COMMANDS}'/>"
    offered = {item.get("node") for item in log_in(site.admin).ask("get", query, DOMAIN).xml[0]}
    assert {command.replace("/", "#") for command in SITE_COMMANDS} <= offered
    effects = {command: OPERATIONS[command]["x-meerkat-effect"] for command in SITE_COMMANDS}
    assert [command for command, effect in effects.items() if effect not in ("read", "change")] == ["message/get"]


def test_other_commands_are_refused_and_audited_with_the_account(site, administrator):
    user = site.account().jid
    refused = {
        "message/list": {"archive": user, "with": ADMIN}, "stanza/getLastMessages": {"caller": user},
        "offline/listMessages": {"user": user}, "inbox/listConversations": {"user": user}, "account/exportData": {"user": user},
        "upload/list": {"user": user}, "server/logs": {}, "token/create": {"name": "kept", "role": "admin"}, "server/stop": {},
    }
    for command, arguments in refused.items():
        assert administrator.request(command, arguments).json["code"] == "forbidden", command
    administrator.call("account/banUser", user=user, reason="Spam")

    def newest():
        records = site.call("audit/list", caller=ADMIN, limit=2)
        return [[one[key] for key in ("command", "outcome", "interface", "address")] for one in records]

    expected = [["account/banUser", "ok", "site", "127.0.0.1"], ["server/stop", "forbidden", "site", "127.0.0.1"]]
    eventually(lambda: newest() == expected, newest)


def test_site_gives_no_group_an_existing_room(site, administrator):
    name = unique("group")
    room, group = f"{name}@conference.{DOMAIN}", {"domain": DOMAIN, "name": name}
    site.call("muc/createInstantRoom", room=room, owner=site.account().jid)
    for command in ("group/create", "group/setRoom"):
        assert administrator.request(command, group | {"room": room}).json["code"] == "exists"
        assert administrator.request(command, group | {"room": room, "takeOverRoom": True}).json["code"] == "notAllowed"
        administrator.call(command, **group)
    assert site.call("group/details", **group)["room"] is None


def test_only_reported_messages_are_read_and_removed(site, administrator, log_in):
    spammer, victim = log_in(site.account("spammer")), log_in(site.account("victim"))
    author, reporter, room = spammer.account.jid, victim.account.jid, muc_room(site, victim.account)
    victim.join(room, "Victim")
    spammer.join(room, "Spammer")
    cited, private = {}, {}
    for owner, type in (reporter, "chat"), (room, "groupchat"):
        cited[owner] = stanza_id(victim, send(spammer, owner, "<body>Spam</body>", type))
        guessed = send(spammer, owner, "<body>Private</body>", type)
        private[owner] = stanza_id(victim, guessed)

    def statuses(**arguments):
        return {administrator.request(command, arguments).status for command in ("message/get", "message/remove")}

    assert statuses(archive=reporter, id=cited[reporter]) == {403}
    report(victim, author, "Spam", cited=[*cited.items(), (room, guessed)])
    for owner, id in cited.items():
        assert statuses(archive=owner, id=private[owner]) == statuses(archive=author, id=id) == {403}
        assert statuses(archive=owner, id=id, sender=author) == statuses(archive=owner, id=id, **{"with": author}) == {403}
        assert administrator.call("message/get", archive=owner, id=id)["body"] == "Spam"
        administrator.call("message/remove", archive=owner, id=id)
        assert site.call("message/get", archive=owner, id=id)["removed"]
    assert statuses(archive=room, id=guessed) == {404}
    administrator.call("report/delete", jid=author)
    assert statuses(archive=room, id=cited[room]) == {403}

    for is_dry_run in True, False:
        progress = administrator.request("message/removeByAuthor", {"author": author, "domain": DOMAIN, "dryRun": is_dry_run})
        assert not [word for word in (reporter, room, "Private") if word.encode() in progress.body]
        items = [json.loads(line)["item"] for line in progress.body.splitlines() if line]
        # Progress after each archive would reveal the author's contacts by their positions.
        assert [(item["done"], item["messages"]) for item in items] == [(True, 2)]
    assert "Private" not in archive(victim) + archive(victim, room)


@pytest.mark.long
def test_an_authors_messages_are_removed_by_an_ad_hoc_command(site, log_in):
    spammer, victim = log_in(site.account("spammer")), log_in(site.account("victim"))
    received(victim, send(spammer, victim.account.jid, "<body>Spam</body>"))
    fields = form("urn:meerkat:ctl", {"author": spammer.account.jid, "domain": DOMAIN})
    result = log_in(site.admin).set(f"<command xmlns='{COMMANDS}' node='message#removeByAuthor'>{fields}</command>", DOMAIN)
    assert '"done":true' in str(form_values(result)) and "Spam" not in archive(victim)
