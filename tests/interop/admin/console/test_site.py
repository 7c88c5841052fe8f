"""The site for users: the front page, and the ways between it, the web client and the account page."""
import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from meerkat_tests import http
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN, Server, unique
from meerkat_tests.waiting import eventually
from support.browser import DESKTOP, PHONE, Browser
from support.logins import installed, logs_in
from support.openid import Provider, Visitor
from support.site import STORED, chat_as, log_out_of_chat, sign_in, url

NAME = "<b>The Capulets"
BRANDING = {"invites": {"site_name": NAME}, "contact": {"support": ["mailto:nurse@example.com", "javascript:alert(1)"]}}
PASSWORD = "a password ✓ of Verona"


@pytest.fixture(scope="module")
def verona(tmp_path_factory):
    modules = BRANDING | {"web_client": {"path": str(installed("web_client"))}, "register": {"enabled": True}}
    with Server(tmp_path_factory.mktemp("site"), {"modules": modules, "admin": {"site": True}}) as server:
        server.secrets.add(PASSWORD)
        yield server
        server.assert_no_secrets_in_log()


@pytest.fixture(scope="module")
def admin(verona):
    return verona.account(ADMIN.partition("@")[0], is_exact=True)


@pytest.fixture
def browser():
    """Each test has its own cookies and storage."""
    with Browser() as running:
        yield running


def page_of(server, link):
    return url(server, f"invite/#{link['uri'].partition('preauth=')[2].partition(';')[0]}")


def logs_in_by_hand(browser, jid, password):
    """The web client must suggest the address, and ask for the password."""
    browser.run("waitFor", f"document.querySelector('[name=jid]')?.value === '{jid}'")
    browser.fill({"Password": password})
    browser.click("Log in")
    browser.run("waitFor", "document.querySelector('converse-roster')")


def register(browser, server, name, password=PASSWORD, **invitation):
    username = unique("paris")
    browser.open(page_of(server, server.call("invite/create", domain=DOMAIN, **invitation)))
    browser.fill({"Your name": name, "Username": username, "Password": password})
    browser.click("Create account")
    browser.sees("Your account is ready")
    return f"{username}@{DOMAIN}"


def test_front_page_works_without_the_web_client(server):
    page = http.request(server.http_port, "GET", "/?bosh", None, {"Accept-Language": "de"})
    assert page.status == 200 and "Dein Konto" in (text := page.body.decode())
    assert 'href="chat/" hidden' in text and 'href="admin/" hidden' in text and 'href="account/" >' in text


@pytest.mark.long
@pytest.mark.parametrize("paths, chat", [(["/bosh"], "chat/"), (["/chat"], "web-client/")])
def test_links_to_the_web_client_lead_to_its_page(start_server, tmp_path, paths, chat):
    (tmp_path / "converse.min.js").touch()
    modules = {"web_client": {"path": str(tmp_path)}, "bosh": {"extra_paths": paths}}
    server = start_server({"modules": modules, "domain": [{"name": OTHER_DOMAIN, "auth": {"directory": "anonymous"}}]})

    def get(path, **headers):
        return http.request(server.http_port, "GET", path, None, headers)

    for query in ("?bosh", f"?domain={OTHER_DOMAIN}&bosh"):
        assert get(f"/{query}").headers["Location"] == chat + query
    assert get("/", Host=OTHER_DOMAIN).headers["Location"] == chat
    assert f'href="{chat}" >' in get("/").body.decode() and b"converse.min.js" in get(f"/{chat}").body
    for path in ("/web-client.js", "/web-client.json", "/push-worker.js", "/web-client/converse.min.js"):
        assert get(path).status == 200


@pytest.mark.long
def test_new_user_reaches_the_web_client_and_contacts_see_the_name(verona, browser):
    nurse, group = verona.account(), unique("family")
    verona.call("group/create", domain=DOMAIN, name=group)
    verona.call("group/addMember", domain=DOMAIN, name=group, user=[nurse.jid])
    with Browser() as contact:
        contact.open(url(verona, "account/"))
        sign_in(contact, nurse)
        chat_as(contact, nurse.jid)
        jid = register(browser, verona, "<i>Count Paris", group=[group])
        chat_as(browser, jid)
        browser.sees("<i>Count Paris", within="converse-user-profile")
        contact.sees("<i>Count Paris", within="converse-roster")
        stored = browser.evaluate(STORED)
        assert jid in stored and "password ✓" not in stored

        browser.run("reload")
        browser.click("Account", role="link")
        browser.sees(f"Signed in as {jid}")
        browser.fill({"Your name": "Paris of Verona"})
        browser.click("Save")
        contact.sees("Paris of Verona", within="converse-roster")


@pytest.mark.long
def test_reset_replaces_the_old_password_and_another_account(verona, browser):
    juliet, romeo = verona.account(), verona.account()
    browser.open(url(verona, "account/"))
    sign_in(browser, juliet)
    chat_as(browser, juliet.jid)
    for account in (juliet, romeo):
        browser.run("goto", page_of(verona, verona.call("invite/resetPassword", user=account.jid)))
        browser.fill({"Password": PASSWORD})
        browser.click("Set password")
        browser.sees("Your password is changed")
        chat_as(browser, account.jid)
    assert "a login failed" not in verona.log_text()

    verona.call("account/changeUserPassword", user=romeo.jid, newPassword="set by the operator")
    browser.sees("your password has changed")
    assert browser.evaluate("document.querySelector('[name=jid]').value") == romeo.jid
    browser.fill({"Password": "set by the operator"})
    browser.click("Log in")
    browser.run("waitFor", "document.querySelector('converse-roster')")


@pytest.mark.long
def test_account_is_managed_by_keyboard(verona, browser):
    def act(section, *texts):
        browser.evaluate(f"document.querySelector('{section} button').focus()")
        browser.run("press", "Enter")
        for number, text in enumerate(texts):
            for _ in range(2 if number else 0):
                browser.run("press", "Tab")
            browser.run("type", text)
        browser.run("press", "Enter")

    juliet = verona.account()
    browser.open(url(verona, "account/"), size=PHONE)
    sign_in(browser, juliet)
    browser.sees("Signed in as")
    assert "Administration" not in browser.text("#signed-in")
    act("#security", "wrong", PASSWORD)
    browser.sees("The password is wrong", within="#current-error")
    assert browser.violations() == []
    browser.run("press", "Escape")
    browser.run("waitFor", "!current.value")
    act("#security", juliet.password, PASSWORD)
    browser.sees("Your password is changed")
    chat_as(browser, juliet.jid)
    browser.click("Account", role="link")
    browser.sees("Signed in as")

    browser.evaluate("URL.createObjectURL = (blob) => (window.saved = blob) && '#'; HTMLAnchorElement.prototype.click = () => {}")
    act("#export", PASSWORD)
    browser.sees("in your browser's downloads")
    assert json.loads(browser.evaluate("saved.text()"))["account"]["jid"] == juliet.jid
    assert juliet.jid in browser.evaluate(STORED)
    act("#delete", PASSWORD)
    browser.sees("Your account is deleted")
    assert not verona.call("account/checkUser", user=juliet.jid)["exist"] and not logs_in(juliet)
    assert juliet.jid not in browser.evaluate(STORED)


@pytest.mark.long
@pytest.mark.parametrize("link, password", [("Your account", "abcd\u00a0efgh"), ("Home", "abcde\u0301fgh m²")])
def test_new_user_is_logged_in_after_a_detour_and_with_any_password(verona, browser, link, password):
    jid = register(browser, verona, "Oma", password)
    browser.click(link, role="link")
    browser.run("waitFor", "!location.pathname.includes('invite') && document.readyState === 'complete'")
    browser.wait_until_loaded()
    assert "abcd" not in browser.evaluate(STORED)
    browser.evaluate("document.querySelector('a[data-page=chat]').click()")
    browser.sees("Oma", within="converse-user-profile")
    browser.click("Account", role="link")
    browser.click("Sign out")
    browser.sees("You are signed out")
    browser.run("goto", url(verona, "chat/"))
    browser.run("waitFor", "document.querySelector('[name=jid]')")
    browser.evaluate(f"document.querySelector('[name=jid]').value = '{jid}'")
    logs_in_by_hand(browser, jid, password)


@pytest.mark.long
def test_sign_out_cancels_a_login_that_the_web_client_has_not_used(verona, browser):
    jid = register(browser, verona, "Oma")
    browser.click("Your account", role="link")
    browser.click("Sign out")
    browser.sees("You are signed out")
    assert jid not in browser.evaluate(STORED)


@pytest.mark.long
def test_administration_gives_the_web_client_no_keys_and_its_sign_out_ends_the_chat(verona, browser, admin):
    def sessions():
        return verona.call("account/getUserDetails", user=admin.jid)["sessions"]

    browser.open(url(verona, "admin/"))
    sign_in(browser, admin)
    browser.run("waitFor", "location.pathname === '/admin/'")
    browser.click("Chat in this browser", role="link")
    browser.run("waitFor", "document.querySelector('#converse-login')")
    assert '"ck' not in browser.evaluate(STORED)
    logs_in_by_hand(browser, admin.jid, admin.password)
    eventually(lambda: '"ck' in browser.evaluate(STORED), "the stored keys")
    browser.run("goto", url(verona, "admin/"))
    browser.click("Sign out")
    browser.run("waitFor", "location.pathname === '/account/'")
    assert '"ck' not in browser.evaluate(STORED)
    browser.run("goto", url(verona, "chat/"))
    browser.run("waitFor", "document.querySelector('#converse-login')")

    # The web client stays open while another tab signs out.
    browser.run("goto", url(verona, "account/?next=chat"))
    sign_in(browser, admin)
    browser.run("waitFor", "document.querySelector('converse-roster')")
    before = sessions()
    browser.evaluate("void (window.other = open('../account/'))")
    browser.run("waitFor", "other.document.querySelector('#sign-out')?.onclick")
    browser.evaluate("other.document.querySelector('#sign-out').click()")
    eventually(lambda: sessions() < before, "the logout")


@pytest.mark.long
def test_only_an_administrator_is_warned_before_the_deletion(verona, browser, admin):
    for account in (admin, verona.account()):
        browser.open(url(verona, "account/"), size=PHONE)
        sign_in(browser, account)
        browser.click("Delete account")
        browser.sees("for good", within="#action")
        assert ("needs a shell" in browser.text("#action")) == (account is admin)
        assert browser.violations() == []
        browser.run("press", "Escape")
        browser.click("Sign out")
        browser.sees("You are signed out")


@pytest.mark.long
def test_room_of_a_group_shows_the_display_name(verona, browser):
    group = unique("family")
    room = f"{group}@conference.{DOMAIN}"
    verona.call("group/create", domain=DOMAIN, name=group)
    verona.call("group/setRoom", domain=DOMAIN, name=group, room=room)
    chat_as(browser, register(browser, verona, "Oma Käthe ❤️", group=[group]))
    eventually(lambda: [user["nick"] for user in verona.call("muc/listRoomUsers", room=room)] == ["Oma Käthe"], "the nickname")


@pytest.mark.long
def test_sign_in_leads_to_the_page_that_asked_for_it(verona, browser, admin):
    browser.open(url(verona))
    browser.evaluate("document.querySelector('[data-page=admin]').click()")
    browser.sees("an administrator's account")
    sign_in(browser, admin)
    browser.run("waitFor", "location.pathname === '/admin/'")
    browser.run("goto", url(verona, "account/"))
    browser.sees("Administration", within="#signed-in")
    browser.click("Sign out")
    browser.sees("You are signed out")
    browser.run("goto", url(verona, "account/?next=chat"))
    sign_in(browser, admin)
    browser.run("waitFor", "document.querySelector('converse-roster')")
    log_out_of_chat(browser)
    browser.run("waitFor", "document.querySelector('#converse-login')")
    eventually(lambda: browser.evaluate("fetch('../account/details').then((answer) => answer.status)") == 401, "the sign-out")


@pytest.mark.long
def test_registration_in_the_web_client_asks_for_the_name(verona, browser):
    browser.open(url(verona))
    browser.click("Create account", role="link")
    browser.run("waitFor", "document.querySelector('[name=nick]')")
    username = unique("tybalt")
    for field, text in (("username", username), ("password", PASSWORD), ("nick", "Prince of Cats")):
        browser.evaluate(f"document.querySelector('#converse-register [name={field}]').focus()")
        browser.run("type", text)
    browser.run("press", "Enter")
    browser.sees("Prince of Cats", within="converse-user-profile")


@pytest.mark.long
@pytest.mark.parametrize("language, size, scheme", [("en", DESKTOP, "dark"), ("de", PHONE, "light"), ("fr", PHONE, "dark"),
                                                    ("es", DESKTOP, "light")])
def test_every_page_is_accessible_and_has_only_the_operators_brand(verona, browser, language, size, scheme):
    def check(selector):
        browser.run("waitFor", f"document.querySelector('{selector}')?.checkVisibility()")
        browser.sees(NAME)
        assert browser.evaluate("document.documentElement.lang") == language
        assert browser.evaluate("document.documentElement.scrollWidth") <= size[0]
        links = browser.evaluate("[...document.links].map((link) => link.href).join(' ')")
        assert not any(other in links for other in ("conversejs", "opkode", "javascript:"))
        assert browser.violations() == []

    juliet = verona.account()
    pages = {url(verona): "#contacts a", url(verona, "chat/"): "#converse-login", url(verona, "invite/#used"): "#contacts a",
             page_of(verona, verona.call("invite/create", domain=DOMAIN)): "#naming", url(verona, "account/"): "#sign-in"}
    for page, selector in pages.items():
        browser.open(page, size=size, scheme=scheme, language=language)
        check(selector)
    browser.evaluate(f"username.value = '{juliet.user}'; password.value = '{juliet.password}'; submit.click()")
    check("#data")
    browser.evaluate("chat.click()")
    check("converse-roster")


@pytest.mark.long
def test_guests_and_users_of_a_provider_chat_without_a_password(tmp_path, browser):
    provider = Provider(tmp_path / "provider")
    settings = {"auth": provider.settings(), "domain": [{"name": OTHER_DOMAIN, "auth": {"directory": "anonymous"}}],
                "modules": {"web_client": {"path": str(installed("web_client"))}}}
    with Server(tmp_path / "server", settings) as server, provider.serving(server):
        browser.open(url(server, f"?domain={OTHER_DOMAIN}"))
        browser.sees(OTHER_DOMAIN, within="converse-user-profile")
        assert browser.evaluate("document.querySelectorAll('.site-bar a[href]').length") == 0

        (visitor := Visitor(server)).sign_in("juliet")
        browser.open(url(server))
        browser.sees("Sign in with your organization")
        browser.evaluate(f"document.cookie = 'meerkat-account={visitor.cookies['meerkat-account']}'")
        # A click on a notification opens this link.
        browser.open(url(server, "#converse"))
        browser.sees(f"juliet@{DOMAIN}", within="converse-user-profile")
        browser.click("Account", role="link")
        browser.click("Delete account")
        browser.fill({"To confirm, enter your address": f"juliet@{DOMAIN}"})
        browser.run("press", "Enter")
        browser.sees("Your account is deleted")


@contextmanager
def proxy_with_prefix(server, prefix):
    """Forwards the requests below `prefix` without it, and has no other pages."""

    class Forwarder(BaseHTTPRequestHandler):
        def do_GET(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            path = self.path.removeprefix(prefix) if self.path.startswith(f"{prefix}/") else "/missing"
            response = http.request(server.http_port, self.command, path, body, self.headers)
            self.send_response_only(response.status)
            for name, value in response.headers.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(response.body)

        def do_POST(self):
            self.do_GET()

    with ThreadingHTTPServer(("127.0.0.1", 0), Forwarder) as proxy:
        threading.Thread(target=proxy.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{proxy.server_port}{prefix}/"
        finally:
            proxy.shutdown()


@pytest.mark.long
def test_pages_stay_below_a_proxys_prefix(verona, browser):
    juliet = verona.account()
    with proxy_with_prefix(verona, "/xmpp") as base:
        browser.open(f"{base}?bosh#converse/login")
        assert browser.evaluate("location.href") == f"{base}chat/?bosh#converse/login"
        browser.click(NAME, role="link")
        browser.sees("New here?")
        browser.run("goto", f"{base}account?next=bosh")
        sign_in(browser, juliet)
        browser.run("waitFor", "document.querySelector('converse-roster')")
        assert browser.evaluate("location.href").startswith(f"{base}chat/?bosh")
        assert [problem for problem in browser.problems() if "404" in problem] == []
