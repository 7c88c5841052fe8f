"""A user of the site's pages, in a `Browser`."""

# The text of everything that the pages have stored in the browser.
STORED = """(async () => {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const all = [{ ...localStorage }, { ...sessionStorage }, location.href, history.state];
  for (const { name } of await indexedDB.databases()) {
    const database = await result(indexedDB.open(name));
    for (const store of database.objectStoreNames) {
      all.push(store, await result(database.transaction(store).objectStore(store).getAll()));
    }
    database.close();
  }
  return JSON.stringify(all);
})()"""


def url(server, path=""):
    return f"http://127.0.0.1:{server.http_port}/{path}"


def sign_in(browser, account):
    browser.fill({"Username": account.user, "Password": account.password})
    browser.click("Sign in")


def chat_as(browser, jid):
    """Follows the link to the web client, which must log in by itself."""
    browser.click("Chat in this browser", role="link")
    browser.run("waitFor", "document.querySelector('converse-roster')")
    assert browser.evaluate("localStorage.getItem('conversejs-session-jid')") == jid


def log_out_of_chat(browser):
    for button in (".show-profile", ".modal.show .btn-danger", "converse-confirm-modal.show [type=submit]"):
        browser.run("waitFor", f"document.querySelector('{button}')")
        browser.evaluate(f"document.querySelector('{button}').click()")
