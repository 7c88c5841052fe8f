"""Signing in and out, and what restricted callers see."""
import pytest
from meerkat_tests.server import BACKEND, DOMAIN, OTHER_DOMAIN, unique
from support.browser import console_url
from support.console import PAGES, report

pytestmark = pytest.mark.long


def test_token_is_entered_and_survives_a_reload(site, browser):
    browser.open(console_url(site).removesuffix("console/"))
    browser.fill({"Token": "wrong"})
    browser.click("Sign in")
    browser.sees("The credentials are wrong", within="[role=alert]")
    browser.fill({"Token": site.token})
    browser.click("Sign in")
    browser.sees("Overview", within="h1")
    browser.run("reload")
    browser.sees("Overview", within="h1")
    assert browser.evaluate("[document.cookie, localStorage.length]") == ["", 0]


def test_user_signs_in_at_a_deep_link_and_signs_out(site, browser):
    browser.open(console_url(site) + "#/tokens")
    browser.click("Name and password", role="radio")
    browser.fill({"Name": BACKEND[0], "Password": BACKEND[1]})
    browser.click("Sign in")
    browser.sees("API tokens", within="h1")
    browser.click("Sign out")
    browser.sees("Sign in to Meerkat")
    assert browser.evaluate("sessionStorage.length") == 0


def test_signing_out_ends_the_link(site, browser):
    link = site.ctl("console")
    token = link.partition("#token=")[2]
    site.secrets.add(token)
    browser.open(link)
    browser.click("Sign out")
    browser.run("waitFor", "performance.getEntriesByType('resource').some(({name}) => name.endsWith('token/revoke'))")
    browser.open(link)
    browser.sees("wrong, expired or revoked")


def test_sign_out_without_a_network_is_reported_and_repeated(site, browser):
    link = site.ctl("console")
    site.secrets.add(link.partition("#token=")[2])
    browser.open(link)
    browser.run("setOffline", True)
    browser.click("Sign out")
    browser.sees("the link is still valid")
    assert browser.evaluate("sessionStorage.length") == 0
    browser.run("setOffline", False)
    browser.run("waitFor", "document.querySelector('form') && !document.body.innerText.includes('still valid')")
    browser.open(link)
    browser.sees("wrong, expired or revoked")


def test_revoked_token_returns_to_the_sign_in_page(site, browser):
    name = unique("temporary")
    browser.sign_in(site, site.call("token/create", name=name, role="manage")["token"])
    site.call("token/revoke", name=name)
    browser.sees("expired or were revoked")


def visit_all(browser, titles):
    """Checks that the navigation has exactly these pages, and that none makes a forbidden request. Returns their text."""
    assert browser.texts("nav a") == titles
    text = "".join(browser.visit(path) for path, title in PAGES.items() if title in titles)
    assert "Failed to load" not in text
    assert [problem for problem in browser.problems() if "/v1/events/status" not in problem] == []
    return text


def test_monitor_token_sees_no_accounts_and_no_actions(site, browser):
    juliet = site.account("juliet")
    browser.sign_in(site, site.create_token("monitor"))
    text = visit_all(browser, ["Overview", "Domains", "Federation", "Cluster", "Webhooks", "Jobs", "Commands"])
    assert "Active this week" in text and "countUsers" in text
    assert [word for word in (juliet.jid, "Add domain", "registerUser", "Health checks") if word in text] == []
    assert "You have no access" in browser.visit(f"accounts/{juliet.jid}")


def test_domain_token_sees_only_its_domain(site, browser, log_in):
    for domain in (DOMAIN, OTHER_DOMAIN):
        account = site.account("juliet", domain)
        site.call("invite/create", domain=domain, username=unique("guest"))
        site.call("muc/createInstantRoom", room=f"{unique('hall')}@conference.{domain}", owner=account.jid)
        report(log_in(account), "paris@example.org", f"reported in {domain}")
    browser.sign_in(site, site.create_token("manage", OTHER_DOMAIN))
    text = visit_all(browser, ["Overview", "Accounts", "Groups", "Invitations", "Rooms", "Spam reports", "Domains", "Commands"])
    assert DOMAIN not in text
    assert account.jid in text and f"reported in {OTHER_DOMAIN}" in text and f"@conference.{OTHER_DOMAIN}" in text
    assert "Failed to load" not in browser.visit(f"accounts/{account.jid}")
    assert f"no rights for the domain {DOMAIN}" in browser.visit(f"accounts/juliet@{DOMAIN}")
    browser.visit("reports")
    browser.click("Dismiss: paris@example.org")
    browser.submit("Dismiss reports")
    assert [entry["text"] for entry in site.call("report/list", jid="paris@example.org")] == [f"reported in {DOMAIN}"]


def test_disabled_domain_and_federation_are_shown_as_such(start_server, browser):
    server = start_server()
    server.call("domain/add", domain="shop.example")
    token = server.create_token("manage", "shop.example")
    server.call("domain/disable", domain="shop.example")
    browser.sign_in(server, token)
    browser.sees("shop.example is disabled")
    browser.click("Sign out")
    browser.sees("Sign in to Meerkat")
    browser.sign_in(server, server.token)
    assert "Federation is disabled" in browser.visit("federation")
