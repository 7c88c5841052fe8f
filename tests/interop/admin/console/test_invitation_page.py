"""The page of invitations and password reset links, in Chromium."""
from urllib.parse import parse_qs, urlsplit

import pytest
from meerkat_tests import http
from meerkat_tests.filter_service import REJECT, FilterService
from meerkat_tests.server import DOMAIN, unique
from support.browser import DESKTOP, PHONE

pytestmark = pytest.mark.long

ANDROID = "Mozilla/5.0 (Linux; Android 14; K) AppleWebKit/537.36 Chrome/126.0.0.0 Mobile Safari/537.36"
IPHONE = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 Version/17.5 Mobile/15E148 Safari/604.1"


def page_of(server, link):
    return f"http://127.0.0.1:{server.http_port}/invite/#{link['uri'].partition('preauth=')[2]}"


def test_page_has_the_operators_name_and_logo_and_the_visitors_language(start_server, tmp_path):
    (logo := tmp_path / "Logo.SVG").write_text("<svg xmlns='http://www.w3.org/2000/svg'/>")
    server = start_server({"modules": {"invites": {"site_name": "<b>Verona", "logo": str(logo)}}})
    languages = {"it": "An invitation", "de-AT,en;q=0.5": "Maschinell", "fr": "automatique", "es": "automática"}
    for accepted, title in languages.items():
        page = http.request(server.http_port, "GET", "/invite/", None, {"Accept-Language": accepted}).body.decode()
        assert title in page and "&#60;b&#62;Verona" in page and "<b>" not in page
    served = http.request(server.http_port, "GET", "/invite/logo")
    assert served.body == logo.read_bytes() and "sandbox" in served.headers["content-security-policy"]
    logo.unlink()
    [found] = [one for one in server.call("server/doctor")["findings"] if one["check"] == "invitation logo"]
    assert "cannot be read" in found["seen"]


@pytest.mark.parametrize("agent, size, app, first", [(ANDROID, PHONE, "Conversations", "app"), (IPHONE, PHONE, "Monal", "app"),
                                                     (None, DESKTOP, "Gajim", "account")])
def test_visitors_platform_comes_first(site, browser, agent, size, app, first):
    browser.open(page_of(site, site.call("invite/create", domain=DOMAIN)), size=size, agent=agent)
    assert browser.text("#recommended strong") == app
    assert browser.evaluate("document.querySelector('section:not([hidden])').id") == first
    assert browser.evaluate("document.querySelector('#phone svg').checkVisibility()") == (size == DESKTOP)
    assert browser.evaluate("document.documentElement.scrollWidth") <= size[0]
    assert browser.problems() == []


def test_installing_comes_first_and_google_play_gets_the_invitation(site, browser):
    def play_link():
        return parse_qs(urlsplit(browser.evaluate("document.querySelector('#recommended a').href")).query)

    link = site.call("invite/create", domain=DOMAIN, username=unique("o.k"))
    browser.open(page_of(site, link), size=PHONE, agent=ANDROID)
    assert browser.texts("ol > li:not([hidden]) h3") == ["Install the app", "Open your link in it"]
    assert browser.texts("#app .primary") == ["Google Play"]
    # Google Play decodes the parameter once, and Conversations parses the result as a URI.
    assert play_link() == {"id": ["eu.siacs.conversations"], "referrer": [link["uri"]]}
    browser.evaluate("addEventListener('click', (event) => event.preventDefault())")
    browser.click("Google Play", role="link")
    assert browser.texts("#app .primary") == ["Open in the app"]
    browser.open(page_of(site, site.call("invite/resetPassword", user=site.account().jid)), size=PHONE, agent=ANDROID)
    assert "referrer" not in play_link()


def test_errors_stand_beside_their_field(site, browser):
    browser.open(page_of(site, site.call("invite/create", domain=DOMAIN)), language="de")
    browser.click("Konto erstellen")
    browser.sees("Gib ein Passwort ein", within="#password-error")
    for name, error in ((site.account().jid, "schon vergeben"), ("a b", "ohne Leerzeichen")):
        browser.fill({"Benutzername": name, "Passwort": "a <long> & 'secret'"})
        browser.click("Konto erstellen")
        browser.sees(error, within="#username-error")
    browser.fill({"Benutzername": (name := unique("paris")).upper()})
    browser.click("Konto erstellen")
    browser.sees(f"Deine Adresse ist {name}@{DOMAIN}")
    assert site.call("account/checkPassword", user=f"{name}@{DOMAIN}", password="a <long> & 'secret'")["correct"]


def test_name_that_the_patterns_exclude_is_explained(start_server, browser):
    server = start_server({"modules": {"register": {"name_patterns": ["!admin"]}}})
    browser.open(page_of(server, server.call("invite/create", domain=DOMAIN)))
    browser.fill({"Username": "sysadmin", "Password": "a long secret"})
    browser.click("Create account")
    browser.sees("does not allow that username", within="#username-error")


def test_the_filters_reason_is_shown_and_the_invitation_stays_valid(start_server, browser):
    with FilterService() as service:
        server = start_server(service.settings(checks=["register"]))
        service.default = REJECT
        browser.open(page_of(server, server.call("invite/create", domain=DOMAIN)))
        browser.fill({"Username": "paris", "Password": "a long secret"})
        browser.click("Create account")
        browser.sees(REJECT["text"], within="#form-error")
        service.reset()
        browser.click("Create account")
        browser.sees("Your account is ready")


def test_reset_link_sets_a_password_once(site, browser):
    jid = site.account().jid
    browser.open(page_of(site, site.call("invite/resetPassword", user=jid)), size=PHONE, agent=ANDROID)
    browser.sees(jid, within="#status")
    browser.sees("Then log in with an app")
    browser.fill({"Password": "remembered"})
    browser.click("Set password")
    browser.sees("Your password is changed")
    assert site.call("account/checkPassword", user=jid, password="remembered")["correct"]
    browser.run("reload")
    browser.sees("This link no longer works")
    browser.sees("Ask the person who sent you this one")
    browser.click("Your account", role="link")
    browser.sees("Sign in to manage")
    assert browser.evaluate("username.value") == jid.partition("@")[0]


def test_only_the_new_link_of_a_replaced_invitation_works(site, console):
    old = site.call("invite/create", domain=DOMAIN, note="For the nurse")
    console.visit("invitations")
    console.click("Replace: For the nurse")
    console.submit("Replace link")
    console.sees("Share this invitation")
    new = {"uri": console.evaluate("[...document.querySelectorAll('dialog input')].at(-1).value")}
    for link, is_valid in ((old, False), (new, True)):
        console.open(page_of(site, link))
        assert console.evaluate("document.querySelector('#account')?.checkVisibility() ?? false") == is_valid
