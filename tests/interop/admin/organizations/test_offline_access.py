"""The server redeems an offline token to learn that the OpenID provider has disabled a user."""

import secrets
import time

import pytest
from meerkat_tests.server import Account
from meerkat_tests.waiting import eventually
from support.logins import condition, device_token, logs_in, token_logs_in
from support.openid import CLIENT_SECRET, Visitor, user
from support.provider_mocks import CLIENT_ID, MockProvider, error

pytestmark = pytest.mark.long

DAY = 86_400_000


class Rotating(MockProvider):
    """Accepts each refresh token once. `grant` is its answer to a request for offline access."""

    def __init__(self, grant="offline"):
        super().__init__()
        self.grant, self.tokens, self.refreshes, self.disabled, self.failure = grant, {}, [], set(), None

    def _authorize(self, request, claims):
        if self.grant == "invalid_scope" and "offline_access" in request["scope"]:
            claims = {"error": {"error": "invalid_scope"}}
        return super()._authorize(request, claims)

    def _redeem(self, fields, authorization):
        if fields["grant_type"] == "refresh_token":
            self.refreshes.append(fields["refresh_token"])
            if self.failure:
                return self.failure
            name = self.tokens.pop(fields["refresh_token"], None)
            return self.wrong_code if name is None or name in self.disabled else (200, self._issue(name))
        request, granted, *_ = self.grants[fields["code"]]
        if self.grant == "not_allowed" and "offline_access" in request["scope"]:
            return error(400, "not_allowed", "Offline tokens not allowed for the user or client")
        status, tokens = super()._redeem(fields, authorization)
        scope = request["scope"] if self.grant == "offline" and request["prompt"] == "consent" else "openid profile"
        return status, tokens | self._issue(granted["preferred_username"]) | {"scope": scope}

    def _issue(self, name):
        self.tokens[token := secrets.token_hex()] = name
        return {"refresh_token": token}

    def serves_two_more_rounds(self):
        count = len(self.refreshes) + 4
        eventually(lambda: len(self.refreshes) >= count, "refresh requests")


def settings(provider, **changes):
    client = {"issuer": provider.issuer, "client_id": CLIENT_ID, "client_secret": CLIENT_SECRET, "claim": "preferred_username"}
    return {"auth": {"directory": "oidc", "oidc": client | changes, "recheck_seconds": 1, "failed_logins_per_account": 2}}


def days_left(visitor):
    return round((visitor.get("details").json["passwords"][0]["expires"] - time.time() * 1000) / DAY)


def test_access_ends_when_the_provider_refuses_the_offline_token(start_server, log_in):
    with Rotating() as provider:
        server = start_server(settings(provider))
        browser, other = Visitor(server), Visitor(server)
        assert browser.sign_in("juliet") == other.sign_in("romeo") == 303
        (_, juliet), (_, romeo) = browser.create_password(), other.create_password()
        session, token = log_in(juliet), device_token(juliet)
        assert days_left(browser) == 90
        for failure in ((503, {}), provider.wrong_secret, error(400, "invalid_request", ""), None):
            provider.failure = failure
            provider.serves_two_more_rounds()
            assert logs_in(juliet)
        stored = b"".join(file.read_bytes() for file in server.data.rglob("*") if file.is_file()) + server.log_text().encode()
        assert not any(one.encode() in stored for one in provider.refreshes)
        assert "offlineToken" not in server.ctl("account", "exportData", "--user", juliet.jid)

        provider.disabled.add("juliet")
        session.experiences("disconnected")
        assert [condition(juliet) for _ in range(3)] == ["credentials-expired"] * 3
        assert condition(Account(server, juliet.jid, "a guess")) == "not-authorized"
        assert not token_logs_in(juliet, token) and browser.get("details").status == 401
        assert logs_in(romeo)
        provider.disabled.clear()
        assert browser.sign_in("juliet") == 303 and not logs_in(juliet)

        # Another client or provider is not sent the token, and its user has a week to sign in there.
        server.stop()
        provider.failure = provider.wrong_code
        server.configure(settings(provider, client_id="another"))
        server.start()
        eventually(lambda: days_left(other) == 7, "the shorter lifetime")
        assert logs_in(romeo)


@pytest.mark.parametrize("grant", ["ordinary", "invalid_scope", "not_allowed"])
def test_user_without_offline_access_signs_in_for_a_week(start_server, grant):
    with Rotating(grant) as provider:
        browser = Visitor(start_server(settings(provider)))
        target = browser.get(browser.authorize(user("juliet"))).headers["Location"]
        if grant != "ordinary":
            target = browser.get(browser.authorize(user("juliet"), browser.get(target).headers["Location"])).headers["Location"]
        assert target == "./" and logs_in(browser.create_password()[1]) and days_left(browser) == 7
