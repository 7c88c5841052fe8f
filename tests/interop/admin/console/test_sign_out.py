"""Every end of a login leaves nothing of the user in the site's pages, their storage or other tabs."""
import re
from dataclasses import replace
from urllib.parse import urlsplit

import pytest
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN, Server, unique
from meerkat_tests.waiting import eventually
from support.browser import PHONE, Browser
from support.logins import installed
from support.openid import Provider, Visitor
from support.site import STORED, chat_as, log_out_of_chat, sign_in, url

pytestmark = pytest.mark.long

SECRET = "Meet me at the orchard"
PAGE = "document.documentElement.outerHTML + [...document.querySelectorAll('input')].map(({value}) => value)"
AT_A_LOGIN_FORM = "document.querySelector('#converse-login, #sign-in')?.checkVisibility()"
UNCONFIRMED = "has not confirmed your sign-out"
OMEMO_KEY = f"{STORED}.then((text) => /\"identity_keypair\":{{.*?}}/.exec(text)?.[0])"


@pytest.fixture(scope="module")
def verona(tmp_path_factory):
    settings = {"modules": {"web_client": {"path": str(installed("web_client"))}}, "admin": {"site": True},
                "domain": [{"name": OTHER_DOMAIN, "auth": {"directory": "anonymous"}}]}
    with Server(tmp_path_factory.mktemp("sign-out"), settings) as server:
        yield server


@pytest.fixture(scope="module")
def organization(tmp_path_factory):
    folder = tmp_path_factory.mktemp("organization")
    provider = Provider(folder / "provider")
    settings = {"auth": provider.settings(), "modules": {"web_client": {"path": str(installed("web_client"))}}}
    with Server(folder / "server", settings) as server, provider.serving(server):
        yield server


@pytest.fixture(scope="module")
def admin(verona):
    return verona.account(ADMIN.partition("@")[0], is_exact=True)


@pytest.fixture
def browser():
    """Each test has its own cookies and storage."""
    with Browser() as running:
        yield running


def log_in_by_hand(browser, account, is_trusted=True):
    browser.fill({"XMPP Address:": account.jid, "Password": account.password})
    browser.evaluate(f"document.querySelector('[name=trusted]').checked = {str(is_trusted).lower()}")
    browser.click("Log in")
    browser.run("waitFor", "document.querySelector('converse-roster')")


def open_chat(browser, jid):
    browser.evaluate(f"location.hash = 'converse/chat?jid={jid}'")
    link = f"document.querySelector('.open-chat[data-jid=\"{jid}\"]')"
    browser.run("waitFor", f"document.querySelector('converse-chat textarea') || {link}?.click()")


def read_secret(browser, server, jid, sender=None):
    sender = sender or server.account("nurse").jid
    open_chat(browser, sender)
    server.call("stanza/sendMessage", **{"from": sender}, to=jid, body=SECRET)
    browser.sees(SECRET)


def sign_out_at(browser, place):
    if place == "chat":
        log_out_of_chat(browser)
    else:
        browser.click("Sign out")


def shows_login_form(browser):
    browser.run("waitFor", "document.querySelector('#converse-login [name=password]')?.value === ''")
    assert SECRET not in browser.evaluate(PAGE)


def assert_forgotten(browser, jid):
    left = browser.evaluate(PAGE) + browser.evaluate(STORED)
    assert re.findall(f'.{{0,80}}(?:{jid.partition("@")[0]}|{SECRET}|"ck").{{0,80}}', left) == []


def session_status(browser):
    return browser.evaluate("fetch('../account/details').then((answer) => answer.status)")


def revoke_web_client(visitor):
    [device] = visitor.get("details").json["devices"]
    assert visitor.post("revoke", id=device["id"]).status == 200


def visitor_of(account):
    (visitor := Visitor(account.server)).post("login", user=account.jid, password=account.password)
    return visitor


@pytest.mark.parametrize("page, is_trusted", [("chat/", True), ("chat/?bosh", True), ("chat/", False)])
def test_next_user_gets_nothing_after_a_logout(verona, browser, page, is_trusted):
    juliet, romeo, room = verona.account("juliet"), verona.account("romeo"), f"{unique('hall')}@conference.{DOMAIN}"
    verona.call("muc/createInstantRoom", room=room, owner=verona.account().jid)

    def enters_as(account):
        log_in_by_hand(browser, account, is_trusted)
        browser.evaluate(f"location.hash = 'converse/room?jid={room}'")
        eventually(lambda: [it["nick"] for it in verona.call("muc/listRoomUsers", room=room)] == [account.user], "the nickname")

    browser.open(url(verona, page))
    enters_as(juliet)
    read_secret(browser, verona, juliet.jid)
    eventually(lambda: SECRET in browser.evaluate(STORED), "the stored message")
    log_out_of_chat(browser)
    shows_login_form(browser)
    assert_forgotten(browser, juliet.jid)
    enters_as(romeo)


@pytest.mark.parametrize("place", ["chat", "account", "admin"])
def test_sign_out_reaches_every_tab(verona, browser, admin, place):
    browser.open(url(verona, "account/"))
    sign_in(browser, admin)
    chat_as(browser, ADMIN)
    read_secret(browser, verona, ADMIN)
    tabs = {"chat": browser.run("keepTab")}
    for page in ("account", "admin"):
        browser.open(url(verona, f"{page}/"))
        tabs[page] = browser.run("keepTab")

    browser.run("switchTab", tabs[place])
    sign_out_at(browser, place)
    for tab in tabs.values():
        browser.run("switchTab", tab)
        browser.run("waitFor", AT_A_LOGIN_FORM)
        left = browser.evaluate(PAGE) + browser.evaluate(STORED)
        assert ADMIN not in left and SECRET not in left
    assert session_status(browser) == 401


@pytest.mark.parametrize("place", ["chat", "account", "admin"])
def test_unconfirmed_sign_out_is_reported_and_repeated(verona, browser, admin, place):
    browser.open(url(verona, f"account/?next={place}"))
    sign_in(browser, admin)
    browser.run("waitFor", "document.querySelector('converse-roster, .site-links, #signed-in:not([hidden])')")
    browser.evaluate("window.working = fetch; window.fetch = () => Promise.reject(new TypeError('offline')); null")
    sign_out_at(browser, place)
    browser.sees(UNCONFIRMED)
    assert ADMIN not in browser.evaluate(PAGE) + browser.evaluate(STORED)
    browser.evaluate("window.fetch = working; null")
    browser.run("waitFor", AT_A_LOGIN_FORM)
    assert session_status(browser) == 401


def test_stale_account_page_changes_no_other_account(verona, browser):
    juliet, romeo = verona.account("juliet"), verona.account("romeo")
    browser.open(url(verona, "account/"))
    sign_in(browser, juliet)
    browser.fill({"Your name": "Juliet"})
    browser.sees("Signed in as")
    # No page announces this sign-in.
    body = f"JSON.stringify({{user: '{romeo.jid}', password: '{romeo.password}'}})"
    assert browser.evaluate(f"fetch('login', {{method: 'POST', body: {body}}}).then((answer) => answer.status)") == 200
    browser.click("Save")
    browser.sees("You are signed out")
    assert not verona.call("account/getUserDetails", user=romeo.jid).get("name")
    assert juliet.jid not in browser.evaluate(PAGE)


@pytest.mark.parametrize("page", ["chat/", "chat/?bosh"])
@pytest.mark.parametrize("event", ["password", "ban", "revocation", "deletion"])
def test_web_client_shows_the_login_form_when_its_access_ends(verona, browser, page, event):
    juliet = verona.account("juliet")
    browser.open(url(verona, page), size=PHONE)
    log_in_by_hand(browser, juliet)
    read_secret(browser, verona, juliet.jid)
    key = eventually(lambda: browser.evaluate(OMEMO_KEY), "the OMEMO key")
    {
        "password": lambda: verona.call("account/changeUserPassword", user=juliet.jid, newPassword="set by the operator"),
        "ban": lambda: verona.call("account/banUser", user=juliet.jid, reason="a test"),
        "revocation": lambda: revoke_web_client(visitor_of(juliet)),
        "deletion": lambda: verona.call("account/removeUser", user=juliet.jid),
    }[event]()
    shows_login_form(browser)
    if event in ("revocation", "deletion"):
        assert_forgotten(browser, juliet.jid)
    else:
        stored = browser.evaluate(STORED)
        assert SECRET not in stored and '"ck"' not in stored
    if event == "password":
        log_in_by_hand(browser, replace(juliet, password="set by the operator"))
        assert browser.evaluate(OMEMO_KEY) == key


def test_new_password_keeps_the_encrypted_messages(verona, browser):
    juliet, romeo, group = verona.account("juliet"), verona.account("romeo"), unique("lovers")
    verona.call("group/create", domain=DOMAIN, name=group)
    verona.call("group/addMember", domain=DOMAIN, name=group, user=[juliet.jid, romeo.jid])
    with Browser() as other:
        for tab, account in ((browser, juliet), (other, romeo)):
            tab.open(url(verona, "chat/"))
            log_in_by_hand(tab, account)
        read_secret(browser, verona, juliet.jid, romeo.jid)
        open_chat(other, juliet.jid)
        other.run("waitFor", "document.querySelector('.toggle-omemo:not([disabled], [data-disabled=true])')")
        other.evaluate("document.querySelector('.toggle-omemo').click()")
        other.run("waitFor", "document.querySelector('.toggle-omemo .fa-lock')")
        other.evaluate("document.querySelector('converse-chat textarea').focus()")
        other.run("type", "By yonder moon\n")
        eventually(lambda: "By yonder moon" in browser.evaluate(STORED), "the stored message")
    verona.call("account/changeUserPassword", user=juliet.jid, newPassword="set by the operator")
    shows_login_form(browser)
    log_in_by_hand(browser, replace(juliet, password="set by the operator"))
    open_chat(browser, romeo.jid)
    browser.sees("By yonder moon", within="converse-chat")


def test_revocation_reaches_a_web_client_that_was_not_connected(verona, browser):
    juliet = verona.account("juliet")
    browser.open(url(verona, "chat/"))
    log_in_by_hand(browser, juliet)
    read_secret(browser, verona, juliet.jid)
    # The session of the closed tab waits to be resumed.
    browser.open(url(verona))
    revoke_web_client(visitor_of(juliet))
    browser.run("goto", url(verona, "chat/"))
    browser.sees("You are signed out")
    assert_forgotten(browser, juliet.jid)
    log_in_by_hand(browser, juliet)


def test_guest_leaves_nothing_in_the_browser(verona, browser):
    browser.open(url(verona, f"chat/?domain={OTHER_DOMAIN}"))
    browser.sees(OTHER_DOMAIN, within="converse-user-profile")
    browser.open(url(verona))
    assert f"@{OTHER_DOMAIN}" not in browser.evaluate(STORED)


@pytest.mark.parametrize("event", ["logout", "revocation", "end of the session"])
def test_single_sign_on_stores_no_history(organization, browser, event):
    name = unique("juliet")
    own, other = Visitor(organization), Visitor(organization)
    own.sign_in(name)
    browser.open(url(organization))
    browser.evaluate(f"document.cookie = 'meerkat-account={own.cookies['meerkat-account']}'")
    browser.open(url(organization, "chat/"))
    browser.run("waitFor", "document.querySelector('converse-roster')")
    organization.call("account/approveSignIn", user=(nurse := f"{unique('nurse')}@{DOMAIN}"))
    read_secret(browser, organization, f"{name}@{DOMAIN}", nurse)
    if event == "logout":
        browser.run("reload")
        browser.sees(SECRET)
    assert SECRET not in browser.evaluate(STORED)

    if event == "logout":
        log_out_of_chat(browser)
    elif event == "revocation":
        other.sign_in(name)
        revoke_web_client(other)
    else:
        own.post("logout")
    browser.sees("You are signed out here")
    assert urlsplit(browser.evaluate("location.href")).path == "/account/" and own.get("details").status == 401
    if event != "end of the session":
        assert_forgotten(browser, name)
