"""Web pages on the origins in admin.user_api_origins may call the user API, and no other API."""
import json

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, Server
from ports import free_port
from support.browser import Browser
from support.graphql import PATH, GraphQL, as_user

APP = "https://app.example.com"
ALLOW_ORIGIN = "Access-Control-Allow-Origin"
CHECK_AUTH = "{ checkAuth { username } }"


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with Server(tmp_path_factory.mktemp("cors"), {"admin": {"user_api_origins": [APP, "capacitor://localhost"]}}) as own:
        yield own


def preflight(port, origin=APP, path=PATH):
    headers = {"Origin": origin, "Access-Control-Request-Method": "POST", "Access-Control-Request-Headers": "authorization"}
    return http.request(port, "OPTIONS", path, headers=headers)


def test_listed_origin_reads_results_errors_and_events(server):
    for path in (PATH, f"{PATH}/sse"):
        response = preflight(server.ports["graphql-user"], path=path)
        allowed = [response.headers[f"Access-Control-Allow-{name}"] for name in ("Origin", "Headers", "Credentials")]
        assert (response.status, allowed) == (204, [APP, "authorization", None])
    api = GraphQL(server, as_user(server.account()).headers | {"Origin": APP}, "graphql-user")
    stranger = GraphQL(server, http.basic(f"nobody@{DOMAIN}", "wrong") | {"Origin": APP}, "graphql-user")
    for response, status in ((api.post(CHECK_AUTH), 200), (api.post("{"), 400), (stranger.post(CHECK_AUTH), 401)):
        assert (response.status, response.headers[ALLOW_ORIGIN], response.headers["Vary"]) == (status, APP, "Origin")
    with api.subscribe("stanza.subscribeForMessages", "stanza") as events:
        assert events.is_open and events.response.headers[ALLOW_ORIGIN] == APP


@pytest.mark.parametrize("origin", ["null", "http://app.example.com", f"{APP}:8443", f"{APP}.other.example"])
def test_other_origins_are_refused(server, origin):
    response = preflight(server.ports["graphql-user"], origin)
    assert (response.status, response.headers[ALLOW_ORIGIN]) == (403, None) and b"admin.user_api_origins" in response.body
    assert ALLOW_ORIGIN not in GraphQL(server, {"Origin": origin}, "graphql-user").post(CHECK_AUTH).headers


def test_admin_apis_allow_no_origin(server):
    for listener, path in [("api", PATH), ("api", "/v1/server/status"), ("graphql-domain", PATH), ("ejabberd", "/api/status"),
                           ("mongooseim-rest", f"/api/users/{DOMAIN}")]:
        assert ALLOW_ORIGIN not in preflight(server.ports[listener], path=path).headers


def test_invalid_origins_are_reported(server):
    invalid = ["*", "null", "", "app.example.com", f"{APP}/", f"{APP}:443", f"{APP}:x", "https://*.example.com", "https://a@b"]
    server.configure({"admin": {"user_api_origins": invalid}})
    message = server.post("server/reload").json["message"]
    assert [origin for index, origin in enumerate(invalid) if f"admin.user_api_origins[{index}]" not in message] == []


@pytest.mark.long
def test_chromium_reaches_only_the_user_api_of_a_shared_listener(start_server):
    server, port = start_server(), free_port()
    juliet, page = server.account(), f"http://127.0.0.1:{server.metrics_port}"
    listen = {"admin": [{"port": port, "serves": ["api", "graphql-user"]}]}
    server.stop()
    server.configure({"listen": listen})
    server.start()
    with Browser() as browser:
        def fetch(path, headers, body=None):
            options = {"method": "POST" if body else "GET", "headers": headers, "body": body and json.dumps(body)}
            request = f"fetch('http://127.0.0.1:{port}{path}', {json.dumps(options)})"
            return browser.evaluate(f"{request}.then((response) => response.headers.get('content-type'), () => 'blocked')")

        browser.run("open", 800, 600, "light")
        browser.run("goto", f"{page}/readyz")
        user = as_user(juliet).headers | {"Content-Type": "application/json"}
        assert fetch(PATH, user, {"query": CHECK_AUTH}) == "blocked"
        server.configure({"listen": listen, "admin": {"user_api_origins": [page]}})
        server.ctl("server", "reload")
        assert fetch(PATH, user, {"query": CHECK_AUTH}) == "application/json"
        assert fetch(PATH + "/sse?query=subscription{stanza{subscribeForMessages{stanza}}}", user) == "text/event-stream"
        assert fetch("/v1/caller", http.bearer(server.token)) == fetch("/v1/openapi.json", {}) == "blocked"
