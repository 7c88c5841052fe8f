"""The main actions of the console. Each test checks their effect through the API."""
import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, unique
from support.console import join, upload

pytestmark = pytest.mark.long


def test_account_is_created_changed_banned_and_deleted(site, console):
    name = unique("mercutio")
    jid = f"{name}@{OTHER_DOMAIN}"
    console.visit("accounts")
    console.click("New account")
    console.fill({"Username": "a b", "Domain": OTHER_DOMAIN, "Password": "first password"})
    console.click("Create account")
    console.sees("a b", within="dialog [role=alert]")
    console.submit("Create account", {"Username": name})
    console.sees(jid, within="h1")
    assert site.call("account/checkPassword", user=jid, password="first password")["correct"]

    console.click("Reset password")
    console.click("Set it myself", role="radio")
    console.click("Generate")
    generated = console.evaluate("document.querySelector('dialog [name=password]').value")
    console.submit("Continue")
    assert site.call("account/checkPassword", user=jid, password=generated)["correct"]

    console.click("Reset password")
    console.click("Set it myself", role="radio")
    console.fill({"New password": "third password"})
    console.click("A device is lost, or someone else has access", role="checkbox")
    console.click("Continue")
    console.sees("0 push registrations", within="dialog")
    console.sees("Not ended", within="dialog")
    console.click("Done")
    assert site.call("account/checkPassword", user=jid, password="third password")["correct"]

    console.click("Ban")
    console.submit("Ban account", {"Reason": "duelling"})
    console.sees("This account is banned. duelling")
    console.click("Lift ban")
    console.submit("Lift ban")
    assert not site.call("account/getUserDetails", user=jid)["banned"]

    console.click("Delete")
    console.fill({f"Type {jid} to confirm": name})
    console.click("Delete account")
    console.sees("must be exactly", within="dialog")
    assert site.call("account/checkUser", user=jid)["exist"]
    console.submit("Delete account", {f"Type {jid} to confirm": jid})
    assert not site.call("account/checkUser", user=jid)["exist"]


def test_accounts_are_searched_and_paged(site, console):
    jids = sorted(site.account("citizen", SUBDOMAIN).jid for _ in range(52))
    site.account("prince", SUBDOMAIN)
    console.visit("accounts")
    console.fill({"Search by username": f"Citi@{SUBDOMAIN}"})
    console.sees(jids[49])
    console.click("Show more")
    console.sees(jids[51])
    assert console.texts("tbody a") == jids
    console.fill({"Search by username": "no <such> name"})
    console.sees("No matching account")


def test_session_contact_and_file_of_an_account_are_removed(site, console, log_in):
    juliet = site.account("juliet")
    site.call("roster/addContact", user=juliet.jid, contact="paris@example.org")
    session = log_in(juliet, resource="balcony")
    upload(session, "letter.txt")
    upload(session, "vial.png")
    console.visit(f"accounts/{juliet.jid}")
    for button, confirmation in [(f"Disconnect: {juliet.jid}/balcony", "Disconnect"), ("Delete: letter.txt", "Delete file"),
                                 ("Remove: paris@example.org", "Remove contact")]:
        console.click(button)
        console.submit(confirmation)
    console.sees("No client is connected")
    console.sees("This account has no contacts")
    assert [file["file"] for file in site.call("upload/list", user=juliet.jid)] == ["vial.png"]


def test_invitation_is_shown_as_a_qr_code_and_revoked(site, console):
    name = unique("guest")
    console.visit("invitations")
    console.click("New invitation")
    console.click("More options", role=None)
    console.submit("Create invitation", {"Reserved username": name})
    console.sees("Share this invitation")
    # The top edge of a finder pattern has seven dark modules.
    assert console.evaluate("document.querySelector('.qr-code path').getAttribute('d')").startswith("M0 0h7")
    assert f"xmpp:{name}@{DOMAIN}?" in console.evaluate("[...document.querySelectorAll('dialog input')].at(-1).value")
    console.click("Done")
    [invitation] = [entry for entry in site.call("invite/list") if entry["username"] == name]
    console.click(f"Revoke: {name}@{DOMAIN}")
    console.submit("Revoke invitation")
    assert invitation not in site.call("invite/list")


def test_forms_keep_what_others_have_changed(site, console):
    owner, group = site.account("capulet"), unique("children")
    room = f"{unique('hall')}@conference.{DOMAIN}"
    site.call("muc/createInstantRoom", room=room, owner=owner.jid)
    site.call("muc/changeRoomConfiguration", room=room, set=["roomdesc=Two\nlines", "publicroom=1"])
    console.visit(f"rooms/{room}")
    console.click("Edit: settings")
    assert console.evaluate("document.querySelector('[name=roomdesc]').value") == "Two\nlines"
    site.call("muc/changeRoomConfiguration", room=room, set=["membersonly=1", "publicroom=0"])
    console.submit("Save", {"Name": "The hall"})
    config = site.call("muc/getRoomConfig", room=room)["config"]
    assert [config[key] for key in ("roomname", "roomdesc", "membersonly", "publicroom")] == ["The hall", "Two\nlines", "1", "0"]

    site.call("group/create", domain=DOMAIN, name=group)
    console.visit(f"groups/{DOMAIN}/{group}")
    console.click("Change reach")
    site.call("group/setReach", domain=DOMAIN, name=group, reach="contacts")
    console.submit("Save reach")
    console.sees("Contacts only")

    site.call("vcard/setVcard", user=owner.jid, vcard={"formattedName": "Lord Capulet", "nickname": ["Capulet"]})
    console.visit(f"accounts/{owner.jid}")
    console.click("Edit: profile")
    site.call("vcard/setVcard", user=owner.jid, vcard={"formattedName": "Old Capulet", "nickname": ["Capulet"]})
    console.submit("Save profile", {"E-mail address": "capulet@mail.example"})
    assert site.call("vcard/getVcard", user=owner.jid)["formattedName"] == "Old Capulet"


def test_room_is_created_configured_moderated_and_deleted(site, console, log_in):
    owner, tybalt, name = site.account("capulet"), site.account("tybalt"), unique("ball")
    room = f"{name}@conference.{DOMAIN}"
    console.visit("rooms")
    console.click("New room")
    console.submit("Create room", {"Address": name, "Owner": owner.jid})
    join(log_in(tybalt), room, "Cat")
    console.click("Edit: settings")
    console.click("Moderated", role="checkbox")
    console.submit("Save", {"Name": "The ball"})
    config = site.call("muc/getRoomConfig", room=room)["config"]
    assert (config["roomname"], config["moderatedroom"], config["persistentroom"]) == ("The ball", "1", "1")
    console.click("Kick: Cat")
    console.submit("Kick")
    console.sees("The room is empty")
    console.click("Add: affiliation")
    console.submit("Save", {"Address": tybalt.jid, "Affiliation": "outcast"})
    assert [entry["jid"] for entry in site.call("muc/listRoomAffiliations", room=room, affiliation="outcast")] == [tybalt.jid]
    console.click("Delete")
    console.submit("Delete room", {f"Type {room} to confirm": room})
    assert site.post("muc/getRoomConfig", {"room": room}).status == 404


def test_muc_light_room_is_created_found_and_loses_a_member(site, console):
    owner, guest, name = site.account("capulet"), site.account("tybalt"), unique("family")
    room = f"{name}@muclight.{DOMAIN}"
    console.visit("rooms?kind=muclight")
    console.click("New room")
    console.submit("Create room", {"Address": name, "Owner": owner.jid})
    console.click("Add: member")
    console.fill({"Address": "a@b@c"})
    console.click("Add member")
    console.sees("not a valid JID", within="dialog [role=alert]")
    console.submit("Add member", {"Address": guest.jid})
    console.visit(f"rooms?kind=muclight&search={name}")
    console.click(name, role="link")
    console.click(f"Remove: {guest.jid}")
    console.submit("Remove member")
    assert [member["jid"] for member in site.call("muc_light/listRoomUsers", room=room)] == [owner.jid]


def test_rooms_are_found_at_configured_service_domains(start_server, name_server, browser):
    modules = {"muc": {"domain": "rooms.example"}, "muc_light": {"domain": "groups.@HOST@"}}
    site = start_server({"general": {"name_servers": [name_server.address]}, "modules": modules})
    browser.sign_in(site)
    for kind, service, section in (("conference", "rooms.example", "Occupants"), ("muclight", f"groups.{DOMAIN}", "Members")):
        browser.visit(f"rooms?kind={kind}")
        browser.click("New room")
        browser.submit("Create room", {"Address": "hall", "Owner": site.account().jid})
        browser.sees(f"hall@{service}", within="h1")
        browser.sees(section)


def test_domain_is_added_disabled_and_deleted(site, console):
    domain = f"{unique('tenant')}.example"
    console.visit("domains")
    console.click("Add domain")
    console.submit("Add domain", {"Domain": domain})
    console.sees("No certificate")
    assert [domain in row for row in console.texts("tr") if "No certificate" in row] == [True]
    console.click(f"Disable: {domain}")
    console.submit("Disable domain")
    assert site.call("domain/details", domain=domain)["state"] == "disabled"
    console.click(f"Delete: {domain}")
    console.submit("Delete domain", {f"Type {domain} to confirm": domain})
    assert [entry for entry in site.call("domain/list") if entry["domain"] == domain and entry["state"] != "removing"] == []


def test_token_is_created_audited_and_revoked(site, console):
    name = unique("billing")
    console.visit("tokens")
    console.click("New token")
    console.submit("Create token", {"Name": name, "Role": "manage", "Limit to a domain": OTHER_DOMAIN})
    console.sees("Copy the token now")
    token = console.evaluate("document.querySelector('dialog input').value")
    site.secrets.add(token)
    assert [site.post("account/listUsers", {"domain": domain}, token).status for domain in (OTHER_DOMAIN, DOMAIN)] == [200, 403]
    console.click("Done")
    console.click(f"Revoke: {name}")
    console.submit("Revoke token")
    assert site.post("account/listUsers", {"domain": OTHER_DOMAIN}, token).status == 401
    assert f"token:{name}" in console.visit("audit")


def test_generated_form_confirms_a_change_and_shows_results(site, console):
    juliet = site.account("juliet")
    console.visit("commands/roster/addContact")
    console.fill({"User": juliet.jid, "Contact": "nurse@example.org", "Groups": "House\nFriends"})
    console.click("Run")
    console.sees("Run roster/addContact?", within="dialog")
    assert site.call("roster/listContacts", user=juliet.jid) == []
    console.submit("Run command")
    assert sorted(site.call("roster/listContacts", user=juliet.jid)[0]["groups"]) == ["Friends", "House"]
    console.visit("commands/roster/listContacts")
    console.fill({"User": "a@b@c"})
    console.click("Run")
    console.sees("not a valid JID", within="[role=alert]")
    console.fill({"User": juliet.jid})
    console.click("Run")
    console.sees("nurse@example.org", within=".result")


def test_every_command_has_a_form(console):
    console.visit("commands")
    links = console.evaluate("[...document.querySelectorAll('.command-list a')].map((link) => link.hash.slice(2))")
    assert len(links) > 100
    for link in links:
        console.visit(link)
        assert console.texts("form button") == ["Run"], link
    assert console.problems() == []


def test_account_is_banned_by_keyboard_alone(site, console):
    def focused():
        return console.evaluate("document.activeElement.ariaLabel ?? document.activeElement.textContent")

    def activate(name):
        for _ in range(30):
            if focused() == name:
                return console.run("press", "Enter")
            console.run("press", "Tab")
        pytest.fail(f"Tab does not reach {name}")

    tybalt = site.account("tybalt")
    activate("Accounts")
    console.sees("New account")
    assert console.evaluate("document.activeElement.tagName") == "H1"
    console.run("type", f"/{tybalt.user}@")
    console.run("waitFor", "document.querySelectorAll('tbody tr').length === 1")
    activate(tybalt.jid)
    console.sees("Reset password")
    activate("Ban")
    console.run("press", "Escape")
    assert focused() == "Ban"
    console.run("press", "Enter")
    console.run("type", "duelling\n")
    console.sees("was banned", within="[role=status]#toasts")
    assert site.call("account/getUserDetails", user=tybalt.jid)["banReason"] == "duelling"


def test_group_is_created_filled_and_deleted(site, console):
    name, members = unique("Capulets"), [site.account(name).jid for name in ("sampson", "gregory")]
    console.visit(f"groups?domain={DOMAIN}")
    console.click("New group")
    console.submit("Create group", {"Name": name})
    console.click(name, role="link")
    console.click("Add members")
    for member in members:
        console.fill({"Search by username": member})
        user = member.partition("@")[0]
        console.run("waitFor", f"document.querySelector('.suggestions').innerText.trim() === '{user}'")
        console.click(user, role="checkbox")
    console.submit("Add members")
    assert sorted(site.call("group/details", domain=DOMAIN, name=name)["members"]) == sorted(members)
    console.click("Change room")
    console.submit("Save room", {"Room": name.lower()})
    room = f"{name.lower()}@conference.{DOMAIN}"
    assert site.call("group/details", domain=DOMAIN, name=name)["room"] == room
    site.call("muc/deleteRoom", room=room)
    console.visit(f"groups?domain={DOMAIN}")
    console.sees("Destroyed")
    console.click(name, role="link")
    console.click("Delete group")
    console.submit("Delete group")
    assert site.post("group/details", {"domain": DOMAIN, "name": name}).status == 404


def test_reach_is_shown_set_and_never_ends_unannounced(site, console):
    name, child = unique("Children"), site.account().jid
    console.visit(f"groups?domain={DOMAIN}")
    console.click("New group")
    console.submit("Create group", {"Name": name, "Reach": "server"})
    console.sees("This server only")
    site.call("group/addMember", domain=DOMAIN, name=name, user=[child])
    console.visit(f"accounts/{child}")
    console.sees("This server only")
    console.click(name, role="link")
    console.click("Change reach")
    console.submit("Save reach", {"Reach": "contacts"})
    console.sees("Contacts only", within=".facts")
    console.click("Rename")
    console.submit("Rename group", {"Name": (name := unique("Kids"))})
    console.sees(name, within="h1")
    assert site.call("group/details", domain=DOMAIN, name=name)["reach"] == "contacts"
    console.click(f"Remove: {child}")
    console.sees(f"“Contacts only” ends for {child}", within="dialog")
    console.click("Cancel")
    console.click("Delete group")
    console.sees("“Contacts only” ends for 1 member", within="dialog")
    console.submit("Delete group")
    console.sees(f"ends for 1 account: {child}", within="[role=status]#toasts")


def test_sender_is_blocked_and_reset_link_is_created(site, console):
    console.visit("spam")
    console.click("New entry")
    console.submit("Add entry", {"Address or domain": "offers.example"})
    assert site.call("spam/check", jid="bot@offers.example")["blocked"]
    console.sees("Blocked as a stranger")
    site.call("spam/block", jid="offers.example", hard=True)
    console.visit("reports")
    console.visit("spam")
    console.sees("Blocked for everyone")
    console.visit(f"accounts/{site.account().jid}")
    console.click("Reset password")
    console.click("Continue")
    console.sees("Valid once", within="dialog")
