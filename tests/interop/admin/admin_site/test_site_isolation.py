"""In Chromium, no script outside /admin/ can use an administrator's sign-in."""
import json

import pytest
from meerkat_tests.server import ADMIN, Server
from support.admin_site import ENABLED
from support.browser import PHONE, Browser
from support.console import upload
from support.logins import installed

pytestmark = pytest.mark.long

TOKEN = "document.querySelector('[name=meerkat-token]').content"
# Returns the HTML that a script can read of another window, once that has loaded or is cut off.
READ_WINDOW = """((other) => new Promise((resolve) => setInterval(() => {
  try {
    if (other.closed) resolve("unreadable");
    else if (other.document.querySelector("title")) resolve(other.document.documentElement.outerHTML);
  } catch {
    resolve("unreadable");
  }
})))"""
READ_FRAME = """((url) => new Promise((resolve) => {
  const onload = ({ target }) => resolve(target.contentDocument?.documentElement.outerHTML ?? "unreadable");
  document.body.append(Object.assign(document.createElement("iframe"), { src: url, onload }));
}))"""
LOADERS = {
    "script": "new Promise((onload, onerror) => document.head.append(Object.assign(document.createElement('script'), "
              "{ src: URL, onload, onerror })))",
    "module": "import(URL)",
    "worker": "new Promise((onmessage, onerror) => Object.assign(new Worker(URL), { onmessage, onerror }))",
    "service worker": "navigator.serviceWorker.register(URL)",
}
SCRIPT = "globalThis.localStorage?.setItem('ran', 1); globalThis.postMessage?.('ran');"


@pytest.fixture(scope="module")
def site(tmp_path_factory, name_server):
    settings = {"general": {"name_servers": [name_server.address]},
                "modules": {"web_client": {"path": str(installed("web_client"))}}}
    with Server(tmp_path_factory.mktemp("isolation"), ENABLED | settings) as server:
        server.admin, server.url = server.account("admin", is_exact=True), f"http://127.0.0.1:{server.http_port}"
        yield server
        server.assert_no_secrets_in_log()


@pytest.fixture(scope="module")
def browser(site):
    """A browser in which the administrator is signed in, and has used /admin/."""
    with Browser() as running:
        running.open(f"{site.url}/admin/", size=PHONE)
        running.fill({"Username": site.admin.user, "Password": site.admin.password})
        running.problems()
        running.click("Sign in")
        running.run("waitFor", "location.pathname === '/admin/'")
        running.wait_until_loaded()
        running.token = running.evaluate(TOKEN)
        assert running.problems() == []
        yield running


def ban_request(site, user, options=""):
    body = json.dumps({"user": user.jid, "reason": "Forged"})
    url = f"{site.url}/admin/v1/account/banUser"
    return f"fetch('{url}', {{ method: 'POST', credentials: 'include', body: '{body}', {options} }})"


def is_banned(site, user):
    return site.call("account/getUserDetails", user=user.jid)["banned"]


def test_script_in_the_web_client_cannot_use_the_sign_in(site, browser):
    juliet = site.account()
    browser.run("goto", f"{site.url}/chat/")
    assert browser.evaluate("fetch('/account/details').then((answer) => answer.json())")["jid"] == ADMIN
    assert browser.evaluate(f"{ban_request(site, juliet)}.then((answer) => answer.status)") == 401
    assert browser.evaluate("fetch('/account/credentials').then((answer) => answer.status)") == 403
    forged = "{ cache: 'force-cache', headers: { 'Sec-Fetch-Dest': 'document', 'Sec-Fetch-Mode': 'navigate' } }"
    assert "a tab of its own" in browser.evaluate(f"fetch('/admin/', {forged}).then((answer) => answer.text())")
    assert browser.evaluate(f"{READ_FRAME}('/admin/')") == "unreadable"
    assert "<title>" in browser.evaluate(f"{READ_WINDOW}(open('/account/'))")
    for path in "/admin/", "/admin":
        assert browser.evaluate(f"{READ_WINDOW}(open('{path}'))") == "unreadable"
    stored = browser.evaluate("JSON.stringify([document.cookie, localStorage, sessionStorage, history.state, window.name])")
    assert browser.token not in stored and "meerkat-account" not in stored and not is_banned(site, juliet)

    browser.open(f"{site.url}/admin/")
    assert browser.evaluate(f"{READ_WINDOW}(open('/chat/'))") == "unreadable"
    authorized = ban_request(site, juliet, f"headers: {{ Authorization: 'Bearer ' + {TOKEN} }}")
    assert browser.evaluate(f"{authorized}.then((answer) => answer.status)") == 200 and is_banned(site, juliet)


def test_uploaded_file_cannot_run_in_the_sites_origin(site, browser, log_in):
    session = log_in(site.account())
    script = upload(session, "code.js", SCRIPT.encode(), "text/javascript")

    def load(loader, url):
        return browser.evaluate(f"(async () => {loader.replace('URL', json.dumps(url))})().then(() => 'loaded', () => 'refused')")

    browser.open(f"{site.url}/chat/")
    assert [load(LOADERS[name], "/push-worker.js") for name in ("script", "module")] == ["loaded"] * 2
    for page in "/chat/", "/admin/":
        browser.open(site.url + page)
        # This also puts the file into the browser's cache.
        assert browser.evaluate(f"fetch('{script}').then((answer) => answer.text())") == SCRIPT
        for name, loader in LOADERS.items():
            assert load(loader, script) == "refused", (page, name)

    markup = f"<svg xmlns='http://www.w3.org/2000/svg'><script>{SCRIPT}</script></svg>".encode()
    for name, media_type in ("page.html", "text/html"), ("image.svg", "image/svg+xml"):
        with pytest.raises(AssertionError, match="ERR_ABORTED"):
            browser.run("goto", site.url + upload(session, name, markup, media_type))
    browser.run("goto", site.url + upload(session, "page.html", markup, "text/plain"))
    assert browser.evaluate("window.origin") == "null"
    browser.run("goto", f"{site.url}/chat/")
    assert browser.evaluate("localStorage.getItem('ran')") is None


def test_another_origin_cannot_use_the_sign_in_even_with_the_token(site, browser):
    juliet = site.account()
    # Another port is the same site, so its requests have the cookie.
    browser.open(f"{site.url}/admin/")
    browser.run("goto", f"http://127.0.0.1:{site.metrics_port}/healthz")
    assert browser.evaluate(f"{ban_request(site, juliet, 'mode: `no-cors`')}.then((answer) => answer.type)") == "opaque"
    authorized = ban_request(site, juliet, f"headers: {{ Authorization: 'Bearer {browser.token}' }}")
    for request in authorized, f"fetch('{site.url}/admin/', {{ credentials: 'include' }})":
        assert browser.evaluate(f"{request}.then(() => 'read', () => 'refused')") == "refused"
    assert browser.evaluate(f"{READ_FRAME}('{site.url}/admin/')") == "unreadable"
    assert not is_banned(site, juliet)


def test_refusal_of_another_account_is_accessible(site):
    juliet = site.account()
    with Browser() as own:
        own.open(f"{site.url}/account/")
        own.fill({"Username": juliet.user, "Password": juliet.password})
        own.click("Sign in")
        own.sees("Signed in as")
        for language, scheme in ("de", "dark"), ("en", "light"):
            own.open(f"{site.url}/admin/", size=PHONE, scheme=scheme, language=language)
            assert own.violations() == [] and own.evaluate("document.documentElement.scrollWidth") <= PHONE[0]
        own.sees("This account is not an administrator")
