"""The fields by which the pages tell accounts, contacts and invitations apart, and the figures of the overview."""
from datetime import UTC, datetime, timedelta

import pytest
from meerkat_tests.server import ADMIN, DOMAIN, unique
from meerkat_tests.waiting import eventually
from support.clusters import storage
from support.console import upload


def test_accounts_have_their_name_and_contacts_their_source(site, administrator):
    juliet, nurse, romeo, group = site.account("juliet"), site.account(), site.account(), unique("family")
    administrator.call("vcard/setVcard", user=juliet.jid, vcard={"formattedName": "Juliet Capulet"})
    listed = {one["jid"]: one for one in administrator.call("account/listUserDetails", domain=DOMAIN, limit=200)["items"]}
    assert [jid for jid, one in listed.items() if one.get("admin")] == [ADMIN] and "name" not in listed[nurse.jid]
    assert listed[juliet.jid]["name"] == site.call("account/getUserDetails", user=juliet.jid)["name"] == "Juliet Capulet"

    site.call("roster/addContact", user=juliet.jid, contact=romeo.jid)
    administrator.call("group/create", domain=DOMAIN, name=group)
    administrator.call("group/addMember", domain=DOMAIN, name=group, user=[juliet.jid, nurse.jid])

    def sources():
        return {one["jid"]: one.get("fromGroup") for one in site.call("roster/listContacts", user=juliet.jid)}

    eventually(lambda: sources() == {nurse.jid: True, romeo.jid: None}, sources)


def test_invitation_keeps_its_note_creator_and_time(site, administrator):
    created = administrator.call("invite/create", domain=DOMAIN, uses=3, note=" For Grandma ")
    replaced = site.call("invite/replace", id=created["id"])
    [entry] = [one for one in site.call("invite/list") if one["id"] == replaced["id"]]
    assert (entry["note"], entry["inviter"], entry["totalUses"]) == ("For Grandma", ADMIN, 3)
    assert datetime.now(UTC) - datetime.fromisoformat(entry["created"]) < timedelta(minutes=5)
    for note in "two\nlines", "x" * 201:
        assert administrator.request("invite/create", {"domain": DOMAIN, "note": note}).status == 400


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_usage_counts_active_users_and_storage(request, start_server, log_in, store):
    server = start_server({"storage": storage(request, store), "modules": {"upload": {"total_bytes": 1 << 30}}})
    for days in 0.5, 3, 20, 40:
        logout = datetime.now(UTC) - timedelta(days=days)
        server.call("last/setLast", user=server.account().jid, timestamp=f"{logout:%Y-%m-%dT%H:%M:%SZ}", status="")
    server.account("unused")
    upload(log_in(server.account()), "letter.txt", b"12345")
    usage = server.call("stat/usage")
    assert (usage["accounts"], usage["activeUsers"]) == (6, {"day": 2, "week": 3, "month": 4})
    assert (usage["uploadFiles"], usage["uploadBytes"], usage["uploadLimitBytes"]) == (1, 5, 1 << 30)
    assert usage["databaseBytes"] > 0 and 0 < usage["diskFreeBytes"] <= usage["diskBytes"]
    assert "active    2 in a day, 3 in 7 days, 4 in 30 days" in server.ctl("stat", "usage")
