"""Every page of the console loads, shows users' text as text, and fits on a phone."""
from urllib.parse import quote

import pytest
from meerkat_tests.server import DOMAIN, unique
from support.browser import PHONE
from support.console import PAGES, join, report, upload

MARKUP = "<img src=x onerror=alert(1)><b>bold"


def create_pages_with(text, site, log_in):
    """Puts the text wherever users can. Returns the pages that must show it, each with the number of places."""
    # A local part cannot have angle brackets, but it can have the special characters of a URL.
    account = site.account("%3cb%3e#?")
    log_in(account, resource=text, is_available=False)
    session = log_in(account)
    room = f"{unique('hall')}@conference.{DOMAIN}"
    site.call("muc/createInstantRoom", room=room, owner=account.jid)
    site.call("muc/changeRoomConfiguration", room=room, set=[f"roomname={text}"])
    site.call("roster/addContact", user=account.jid, contact="nurse@example.org", name=text, groups=[text])
    site.call("vcard/setVcard", user=account.jid, vcard={"formattedName": text, "email": [{"userId": text}]})
    join(session, room, text)
    report(session, "tybalt@example.org", text)
    upload(session, text)
    site.post("token/revoke", {"name": text})
    return {f"accounts/{quote(account.jid)}": 7, "rooms": 1, f"rooms/{room}": 3, "reports": 1, "audit": 1, "logs": 1}


@pytest.mark.long
def test_every_page_loads_and_markup_stays_text(site, browser, log_in):
    with_markup = create_pages_with(MARKUP, site, log_in)
    browser.open(site.ctl("console"))
    assert "token" not in browser.evaluate("location.href")
    assert browser.texts("nav a") == list(PAGES.values())
    assert browser.evaluate("(({scrollHeight, clientHeight}) => scrollHeight - clientHeight)(document.querySelector('nav'))") == 0
    for path in {**PAGES, **with_markup, "commands/account/registerUser": None}:
        text = browser.visit(path)
        assert browser.texts(".state.failed, main img, main b") == [], path
        assert text.count(MARKUP) >= with_markup.get(path, 0), path
        assert path not in PAGES or browser.text("h1") == PAGES[path]
        assert browser.violations() == [], path
    # This server has no webhook, which the API reports with the status 404.
    assert [problem for problem in browser.problems() if "/v1/events/status" not in problem] == []


@pytest.mark.long
def test_no_page_is_wider_than_a_phone(site, browser, log_in):
    with_long_text = create_pages_with("W" * 120, site, log_in)
    browser.sign_in(site, size=PHONE, scheme="dark")
    for path in {**PAGES, **with_long_text, "commands/muc/changeRoomConfiguration": None}:
        browser.visit(path)
        assert browser.evaluate("document.documentElement.scrollWidth") <= PHONE[0], path
        assert browser.violations() == [], path
    browser.visit(next(iter(with_long_text)))
    browser.click("Delete")
    assert browser.evaluate("(({scrollWidth, clientWidth}) => scrollWidth - clientWidth)(document.querySelector('dialog'))") == 0
    browser.click("Cancel")
    browser.click("Menu")
    browser.click("Rooms", role="link")
    browser.sees("Rooms", within="h1")
    assert not browser.evaluate("document.querySelector('nav').checkVisibility()")


@pytest.mark.long
def test_charts_follow_the_traffic(site, browser, log_in):
    romeo = log_in(site.account("romeo"))
    browser.sign_in(site)
    assert "per second" not in browser.text()
    browser.click("Show live charts")
    browser.sees("Sessions\n1", within=".chart .legend")
    for _ in range(20):
        romeo.say(romeo.account.jid, "hello")
    browser.run("waitFor", "parseFloat(document.querySelectorAll('.chart')[1].querySelector('dd').innerText) > 0")


@pytest.mark.long
def test_overview_shows_the_advice_of_doctor(site, browser):
    problems = [finding for finding in site.call("server/doctor")["findings"] if finding["level"] != "ok"]
    dns = next(finding for finding in problems if finding["check"].startswith("dns"))
    browser.sign_in(site)
    assert dns["advice"].replace("`", "") in browser.evaluate("document.querySelector('.health').textContent")
    failed = sum(finding["level"] == "failed" for finding in problems)
    assert browser.text(".tile .figure").startswith(f"{failed} issue")


@pytest.mark.long
def test_theme_follows_the_system_until_one_is_chosen(site, browser):
    def is_dark():
        return browser.evaluate("parseInt(getComputedStyle(document.body).backgroundColor.slice('rgb('.length)) < 128")

    browser.sign_in(site, scheme="dark")
    assert is_dark()
    browser.click("Theme: system")
    browser.run("reload")
    browser.wait_until_loaded()
    assert not is_dark()
    browser.evaluate("localStorage.clear()")


@pytest.mark.long
def test_failed_load_can_be_repeated(site, browser):
    browser.sign_in(site)
    browser.run("setOffline", True)
    assert "The server is unreachable" in browser.visit("tokens")
    browser.run("setOffline", False)
    browser.click("Try again")
    browser.sees("(you)")


@pytest.mark.long
@pytest.mark.parametrize(("path", "expected"), [
    ("nothing", "no such page"),
    (f"accounts/nobody@{DOMAIN}", "No such account"),
    ("accounts/%zz", "is not"),
    (f"rooms/nowhere@conference.{DOMAIN}", "No such room"),
    (f"rooms/nowhere@muclight.{DOMAIN}", "No such room"),
    ("federation/example.org", "federation is disabled"),
    ("commands/no/such", "No such command"),
])
def test_unknown_subject_is_explained(site, browser, path, expected):
    browser.sign_in(site)
    assert expected in browser.visit(path)
