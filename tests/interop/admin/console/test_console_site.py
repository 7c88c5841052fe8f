"""The console at /admin/ on the users' site, on a phone."""
import json
import re

import pytest
from meerkat_tests.server import ADMIN, DOMAIN, Server, unique
from meerkat_tests.waiting import eventually
from support.browser import DESKTOP, PHONE, Browser
from support.console import SOURCE, report
from support.rooms import muc_room

pytestmark = pytest.mark.long

SITE_NAME = "<b>The Capulets"
MARKUP = "<img src=x><b>" + "W" * 40
PASSWORD = "the password of the administrator"
AT_SIGN_IN = "location.pathname === '/account/' && location.search.includes('next=admin')"
# The texts that are visible or that name a control, apart from those that are marked as English.
TEXTS = """[...document.querySelectorAll("body *")].filter((one) => !one.closest("[lang=en]:not(html), noscript, script"))
  .flatMap((one) => [one.ariaLabel, one.placeholder, ...[...one.childNodes].map((node) => node.data)])
  .map((text) => text?.trim()).filter((text) => /[a-z]{2}/i.test(text ?? ""))"""


@pytest.fixture(scope="module")
def family(tmp_path_factory, name_server):
    settings = {"general": {"hosts": [DOMAIN], "name_servers": [name_server.address]}, "admin": {"site": True},
                "modules": {"invites": {"site_name": SITE_NAME}, "register": {"min_password_length": 8}}}
    with Server(tmp_path_factory.mktemp("family"), settings) as server:
        server.secrets.add(PASSWORD)
        server.call("account/registerUser", domain=DOMAIN, username="admin", password=PASSWORD)
        server.call("group/create", domain=DOMAIN, name="Verona", invited=True)
        yield server
        server.assert_no_secrets_in_log()


@pytest.fixture(scope="module")
def own_browser():
    """The session's cookie must not reach the other tests."""
    with Browser() as running:
        yield running


@pytest.fixture
def phone(family, own_browser):
    open_administration(own_browser, family)
    return own_browser


def open_administration(browser, server, size=PHONE, **options):
    browser.open(f"http://127.0.0.1:{server.http_port}/admin/", size=size, **options)
    if "/account/" in browser.evaluate("location.pathname"):
        # The labels depend on the language.
        for field, text in (("#username", "admin"), ("#password", f"{PASSWORD}\n")):
            browser.evaluate(f"document.querySelector('{field}').focus(); document.activeElement.select()")
            browser.run("type", text)
    browser.run("waitFor", "document.querySelector('.tiles') && !document.querySelector('[aria-busy]')")
    browser.problems()


def reported(server, log_in, body):
    """Returns a spammer who has sent two messages, and the session of the victim, who has reported the first."""
    spammer, victim = server.account("tybalt"), log_in(server.account("juliet"))
    sender = log_in(spammer)
    for text in (body, "uncited"):
        sender.say(victim.account.jid, text)
    stanza_id = victim.hears(body).xml.find("{*}stanza-id").get("id")
    victim.hears("uncited")
    report(victim, spammer.jid, body, cited=[(victim.account.jid, stanza_id)])
    return spammer, victim


def every_view(browser, user, translate):
    """Shows each page and each dialog in turn, and yields its name."""
    views = {
        "": ["Invite someone"],
        "accounts": ["New account", "Announce"],
        "accounts?task=reset": [],
        f"accounts/{user}": ["Reset password", "Ban", "Delete", "Edit"],
        f"accounts/nobody@{DOMAIN}": [],
        "invitations": ["Revoke"],
        "groups": ["New group"],
        f"groups/{DOMAIN}/Verona": ["Add members", "Remove", "Change reach", "Change room", "Rename", "Delete group"],
        "reports": ["Ban", "Block", "Dismiss", "Remove"],
        "nothing": [],
    }
    for path, buttons in views.items():
        browser.visit(path)
        browser.evaluate("document.querySelectorAll('.reported > button, summary').forEach((one) => one.click())")
        browser.wait_until_loaded()
        yield path
        for button in buttons:
            text = json.dumps(translate(button))
            browser.evaluate(f"[...document.querySelectorAll('main button')].find((one) => one.innerText === {text}).click()")
            browser.evaluate("document.querySelectorAll('dialog summary').forEach((one) => one.click())")
            browser.wait_until_loaded()
            yield f"{path}: {button}"
            browser.run("press", "Escape")
            browser.run("waitFor", "!document.querySelector('dialog')")
    browser.click(translate("Menu"))
    yield "menu"


def test_every_view_is_translated_accessible_and_fits(family, own_browser, log_in):
    spammer, victim = reported(family, log_in, MARKUP)
    report(victim, "paris@example.org", MARKUP, reason="abuse")
    family.call("spam/block", jid="offers.example")
    family.call("vcard/setVcard", user=spammer.jid, vcard={"formattedName": MARKUP})
    family.call("invite/create", domain=DOMAIN, note=MARKUP, uses=2, group=["Verona"])
    eventually(lambda: not family.call("group/details", domain=DOMAIN, name="Verona")["pending"])
    english = {}
    for language, scheme in [("en", "light"), ("de", "dark"), ("fr", None), ("es", None)]:
        catalog = json.loads((SOURCE / f"texts/{language}.json").read_text()) if language != "en" else {}
        open_administration(own_browser, family, language=language, scheme=scheme or "light")
        same = {*map(str, catalog.values()), SITE_NAME, MARKUP, "Verona", "admin", "nobody"}
        for view in every_view(own_browser, spammer.jid, lambda text, known=catalog: known.get(text, text)):
            assert own_browser.texts(".state.failed, #app b, dialog b, main img") == [], view
            assert own_browser.evaluate("document.documentElement.scrollWidth") <= PHONE[0], (language, view)
            overflows = "[...document.querySelectorAll('dialog, nav')].some((one) => one.scrollWidth > one.clientWidth)"
            assert not own_browser.evaluate(overflows), (language, view)
            assert not scheme or own_browser.violations() == [], (language, view)
            texts = set(own_browser.evaluate(TEXTS))
            if english.setdefault(view, texts) is not texts:
                # Names, addresses and sizes have digits or a domain.
                words = [text for text in (texts & english[view]) - same if not re.search(r"example|\d", text)]
                assert words == [], (language, view)
        assert [problem for problem in own_browser.problems() if "404" not in problem or "/admin/v1/" not in problem] == []
    for jid in (spammer.jid, "paris@example.org"):
        family.call("report/delete", jid=jid)


def test_navigation_is_short_and_leads_back_to_the_site(family, own_browser):
    open_administration(own_browser, family, size=DESKTOP)
    assert own_browser.text(".brand") == SITE_NAME and own_browser.evaluate("document.querySelector('.brand img').naturalWidth")
    assert own_browser.texts(".pages a") == ["Overview", "People", "Invitations", "Groups", "Reports"]
    # This server has no web client.
    assert own_browser.texts(".site-links a:not([hidden])") == ["Home", "Your account"]
    assert own_browser.violations() == []
    assert own_browser.evaluate("({...sessionStorage, ...localStorage})") == {"meerkat-address": ADMIN}
    assert "There is no such page" in own_browser.visit("tokens")
    own_browser.click("Sign out")
    own_browser.run("waitFor", "location.pathname === '/account/'")
    own_browser.open(f"http://127.0.0.1:{family.http_port}/admin/")
    assert own_browser.evaluate(AT_SIGN_IN)


def test_ended_session_returns_to_the_sign_in(family, phone):
    family.call("account/recover", user=ADMIN, password=PASSWORD)
    phone.click("People", role="link")
    phone.run("waitFor", AT_SIGN_IN)


def test_overview_and_people_show_what_a_family_needs(family, phone):
    assert phone.texts(".tile dt") == ["Accounts", "Active this week", "Storage", "Last backup"]
    assert phone.texts(".tile .figure")[::3] == [str(family.call("account/countUsers", domain=DOMAIN)), "None"]
    nurse, peter = family.account("nurse"), family.account("peter")
    phone.visit("accounts")
    assert [row.split()[1] for row in phone.texts("tbody tr") if "Administrator" in row] == ["admin"]
    family.call("roster/addContact", user=nurse.jid, contact="friar@example.org")
    eventually(lambda: peter.jid in str(family.call("roster/listContacts", user=nurse.jid)), "the contacts of the group")
    assert "From a group" in phone.visit(f"accounts/{nurse.jid}")
    assert phone.evaluate("[...document.querySelectorAll('td button')].map((one) => one.ariaLabel)") == [
        "Remove: friar@example.org"]


def test_invitation_has_a_note_and_a_chosen_group(family, phone):
    note, group = unique("Aunt "), unique("Cousins")
    family.call("group/create", domain=DOMAIN, name=group)
    phone.click("Invite someone")
    phone.click(group, role="checkbox")
    phone.submit("Create invitation", {"Who is it for?": note})
    assert phone.violations() == []
    assert "/invite/#" in phone.evaluate("document.querySelector('dialog input').value")
    phone.click("Done")
    [invitation] = [entry for entry in family.call("invite/list") if entry.get("note") == note]
    assert invitation["groups"] == [group] and invitation["id"] not in phone.visit("invitations")
    phone.click(f"Revoke: {note}")
    phone.submit("Revoke invitation")
    assert invitation not in family.call("invite/list")


def test_refusal_is_translated(family, own_browser):
    open_administration(own_browser, family, language="de")
    own_browser.visit("accounts")
    own_browser.click("Neues Konto")
    own_browser.fill({"Benutzername": "admin", "Passwort": "ein langes Passwort"})
    own_browser.click("Konto erstellen")
    own_browser.sees("Dieser Name ist schon vergeben.", within="dialog [role=alert]")


def test_lost_phone_is_logged_out_and_its_owner_gets_a_link(family, phone):
    juliet = family.account("juliet")
    phone.click("Reset a password", role="link")
    phone.click(f"Reset: {juliet.user}")
    phone.click("A device is lost, or someone else has access", role="checkbox")
    phone.submit("Continue")
    phone.sees("All devices were logged out", within="dialog")
    assert "/invite/#" in phone.evaluate("document.querySelector('dialog input').value")
    assert not family.call("account/checkPassword", user=juliet.jid, password=juliet.password)["correct"]


def test_spammer_is_banned_and_the_messages_are_removed(family, phone, log_in):
    spammer, victim = reported(family, log_in, "Cheap poison")
    phone.visit("reports")
    phone.click(f"Show 1 message: reported by {victim.account.user}")
    phone.sees("Cheap poison", within=".reported")
    phone.click(f"Ban: {spammer.user}")
    phone.submit("Ban account")
    phone.sees("2 messages were removed", within="#toasts")
    assert family.call("account/getBan", user=spammer.jid)["banned"] and family.call("report/list", jid=spammer.jid) == []
    assert not {"Cheap poison", "uncited"} & set(victim.mam().bodies)


def test_ban_without_a_report_removes_the_messages(family, phone, log_in):
    spammer, victim = family.account("tybalt"), log_in(family.account("juliet"))
    log_in(spammer).say(victim.account.jid, "Cheap poison")
    victim.hears("Cheap poison")
    phone.visit(f"accounts/{spammer.jid}")
    phone.click("Ban")
    phone.click("Remove all their messages", role="checkbox")
    phone.submit("Ban account", {"Reason": "spam"})
    phone.sees("1 message was removed", within="#toasts")
    assert "Cheap poison" not in victim.mam().bodies


def test_administrator_cannot_lock_the_own_account(family, phone, log_in):
    report(log_in(family.account("juliet")), ADMIN, "")
    phone.visit("reports")
    assert phone.texts("tr:has(.comment) button") == ["Dismiss"]
    family.call("report/delete", jid=ADMIN)
    phone.visit(f"accounts/{ADMIN.upper()}")
    assert not {"Ban", "Delete"} & set(phone.texts("main button"))
    phone.click("Reset password")
    phone.click("A device is lost, or someone else has access", role="checkbox")
    phone.click("Continue")
    phone.sees("To log out your own devices", within="dialog [role=alert]")
    assert family.call("account/checkPassword", user=ADMIN, password=PASSWORD)["correct"]


def test_display_name_is_corrected(family, phone):
    user = family.account("nurse").jid
    family.call("vcard/setDisplayName", user=user, name="Oma")
    assert "Oma" in phone.visit(f"accounts/{user}")
    phone.click("Edit: profile")
    phone.submit("Save profile", {"Name": "Angelica"})
    phone.sees("Angelica", within=".facts")
    assert family.call("account/getUserDetails", user=user)["name"] == "Angelica"
    assert family.call("vcard/getVcard", user=user) == {"nickname": ["Angelica"]}
    for jid, name, code in ((user, "two\nlines", "badRequest"), (f"x{user}", "Nobody", "notFound")):
        assert family.post("vcard/setDisplayName", {"user": jid, "name": name}).json["code"] == code


def test_password_that_the_administrator_sets_has_the_minimum_length(family, phone):
    juliet = family.account("juliet")
    phone.visit(f"accounts/{juliet.jid}")
    phone.click("Reset password")
    phone.click("Set it myself", role="radio")
    phone.fill({"New password": "1234567"})
    phone.click("Continue")
    phone.sees("at least 8 characters", within="dialog [role=alert]")
    phone.submit("Continue", {"New password": "12345678"})
    assert family.call("account/checkPassword", user=juliet.jid, password="12345678")["correct"]


def test_report_about_a_nickname_without_a_message_explains_the_next_step(family, phone, log_in):
    occupant = f"{muc_room(family)}/Cat"
    report(log_in(family.account("juliet")), occupant, "")
    assert "Ask the reporter whom to ban" in phone.visit("reports")
    assert phone.texts("tr:has(.comment) button") == ["Dismiss"] and phone.violations() == []
    family.call("report/delete", jid=occupant)


def test_remote_sender_is_blocked_and_unblocked(family, phone, log_in):
    report(log_in(family.account("juliet")), "bot@spam.example", "")
    phone.visit("reports")
    phone.click("Block: bot@spam.example")
    phone.submit("Block sender")
    assert family.call("spam/check", jid="bot@spam.example")["blocked"]
    phone.click("Remove: bot@spam.example")
    phone.submit("Remove entry")
    assert not family.call("spam/check", jid="bot@spam.example")["blocked"]
