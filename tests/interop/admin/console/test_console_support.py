"""An administrator helps and moderates users in the console."""
from datetime import UTC, datetime, timedelta
from xml.sax.saxutils import escape

import pytest
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.waiting import eventually
from support.console import join, report

pytestmark = pytest.mark.long

MARKUP = "<b>Buy</b> poison"


@pytest.mark.parametrize("kind", ["chat", "muc", "muc_light"])
def test_reported_message_is_removed_and_its_sender_banned_for_a_day(site, console, log_in, kind):
    juliet, tybalt = site.account("juliet"), site.account("tybalt")
    archive, reported = juliet.jid, tybalt.jid
    sender = log_in(tybalt)
    if kind == "muc":
        archive = site.call("muc/createInstantRoom", room=f"{unique('hall')}@conference.{DOMAIN}", owner=juliet.jid)["jid"]
        join(sender, archive, "Cat")
        reported = f"{archive}/Cat"
    elif kind == "muc_light":
        group = {"mucDomain": f"muclight.{DOMAIN}", "name": "Ball", "owner": juliet.jid, "members": [tybalt.jid]}
        archive = site.call("muc_light/createRoom", **group)["jid"]
    attributes = f"id='offer' to='{archive}' type='{'chat' if kind == 'chat' else 'groupchat'}'"
    sender.send(f"<message xmlns='jabber:client' {attributes}><body>{escape(MARKUP)}</body></message>")
    stanza_id = eventually(lambda: site.post("message/get", {"archive": archive, "id": "offer"}).json.get("stanzaId"))
    report(log_in(juliet), reported, "Not again", cited=[(archive, stanza_id), (archive, "expired")])

    show = f"Show 2 messages: reported by {juliet.jid}"
    assert MARKUP not in console.visit("reports")
    console.click(show)
    console.sees(MARKUP)
    console.sees("does not have this message")
    console.click(f"Ban: {tybalt.jid}")
    for option in ("Remove all their messages", "Dismiss the reports"):
        console.click(option, role="checkbox")
    console.submit("Ban account", {"Duration": "86400"})
    left = datetime.fromisoformat(site.call("account/getBan", user=tybalt.jid)["until"]) - datetime.now(UTC)
    assert timedelta(hours=23) < left <= timedelta(days=1)
    assert "banned until" in console.visit(f"accounts/{tybalt.jid}")
    console.visit("reports")
    console.click(show)
    console.click(f"Remove: message of {tybalt.jid}")
    console.submit("Remove message")
    assert site.call("message/get", archive=archive, id=stanza_id)["removed"]
    site.call("report/delete", jid=reported)


def test_profile_rooms_and_offline_messages_of_an_account(site, console):
    user = site.account("juliet").jid
    kept = {"nickname": ["Jule"], "photo": [{"type": "image/png", "binValue": "aGVsbG8="}]}
    site.call("vcard/setVcard", user=user, vcard=kept)
    site.call("muc_light/createRoom", mucDomain=f"muclight.{DOMAIN}", name="The Capulets", owner=user)
    site.call("stanza/sendMessage", **{"from": site.account().jid}, to=user, body=MARKUP)
    text = console.visit(f"accounts/{user}")
    assert "The Capulets" in text and MARKUP not in text
    console.click("Show: offline messages")
    console.sees(MARKUP)
    console.click("Delete: offline messages")
    console.submit("Delete messages")
    console.sees("The offline queue is empty")
    console.click("Edit: profile")
    console.submit("Save profile", {"Name": "Juliet Capulet", "E-mail address": "juliet@mail.example"})
    console.sees("juliet@mail.example")
    email = [{"tags": ["INTERNET"], "userId": "juliet@mail.example"}]
    assert site.call("vcard/getVcard", user=user) == {**kept, "nickname": ["Juliet Capulet"], "email": email}


def test_lists_are_filtered(site, console, log_in):
    amara, ben = site.account("amara.adler"), site.account("ben.adler")
    room = site.call("muc/createInstantRoom", room=f"the-adlers@conference.{DOMAIN}", owner=amara.jid)["jid"]
    join(log_in(amara), room, "Amara")
    console.visit("accounts?search=adler")
    assert console.texts("tbody a") == [amara.jid, ben.jid]
    console.fill({"Status": "online"})
    console.wait_until_loaded()
    assert console.texts("tbody a") == [amara.jid]
    console.visit("rooms?search=adler")
    assert console.texts("td[data-label=Occupants]") == ["1"]
    console.visit("audit?since=2020-01-01T00:00")
    console.fill({"Account": ben.jid})
    console.run("press", "Enter")
    console.wait_until_loaded()
    assert console.texts("tbody code") == ["account/registerUser"]
    assert "No matching records" in console.visit("audit?until=2020-01-01T00:00")
    assert f"session connected jid={amara.jid}" in console.visit("logs?search=adler")
    console.fill({"Level": "error"})
    console.sees("No matching lines")
    console.visit("tokens")
    assert "just now" in console.texts("td[data-label='Last used']")


def test_announcement_keeps_its_lines(site, console, log_in):
    juliet = log_in(site.account("juliet"))
    console.visit("accounts")
    console.click("Announce")
    console.submit("Send announcement", {"Message": "Maintenance\nat noon"})
    assert juliet.hears("Maintenance\nat noon").type == "headline"
