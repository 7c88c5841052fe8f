"""Follows docs/configure/single-sign-on.md from a running Keycloak. Only the two URLs differ. `-s` prints the transcript."""

import subprocess
import tomllib
from urllib.parse import urlencode

import pytest
from guide import Guide
from meerkat_tests import http
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.server import DOMAIN, Account
from meerkat_tests.waiting import eventually
from ports import free_port
from support.browser import Browser
from support.logins import TESTS, bearer, gajim, installed, logged, logs_in, output_of
from support.openid import Keycloak

OWN_CLIENT = "clients/$(kcadm.sh get clients -r example -q clientId=meerkat --fields id --format csv --noquotes)"
CHAT_INPUT = "document.querySelector('converse-chat:not(.hidden) textarea')"


@pytest.mark.long
def test_from_keycloak_to_a_chat(tmp_path, start_server, name_server):
    guide, port = Guide(TESTS.parent / "docs/configure/single-sign-on.md"), free_port()
    site, keycloak = f"https://{DOMAIN}:{port}", Keycloak(tmp_path / "keycloak", ["romeo", "juliet"])

    def text_of(section, language):
        [block] = guide.take(section, language)
        return block.text.replace("https://login.example.com", keycloak.url).replace("https://example.com:5443", site)

    def run(script):
        environment = keycloak.environment | {"MEERKAT_DATA": str(tmp_path / "server-0/data")}
        done = subprocess.run(
            ["bash", "-ev"],
            input=script,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=environment | {"PATH": f"{MEERKATCTL.parent}:{environment['PATH']}"},
        )
        print(done.stdout)
        assert done.returncode == 0
        return done.stdout

    def sign_in(browser, url, name):
        browser.open(url)
        browser.run("waitFor", "document.querySelector('#kc-login')")
        browser.evaluate(f"username.value = '{name}'; password.value = '{Keycloak.PASSWORD}'")
        browser.click("Sign In")

    def tokens_for(client, secret):
        form = urlencode({"grant_type": "password", "scope": "openid", "username": "juliet", "password": Keycloak.PASSWORD})
        headers = http.basic(client, secret) | {"Content-Type": "application/x-www-form-urlencoded"}
        return http.request(keycloak.port, "POST", "/realms/example/protocol/openid-connect/token", form.encode(), headers).json

    with keycloak, Browser() as romeo, Browser() as juliet:
        run(text_of("Register Meerkat in Keycloak", "sh"))
        server = start_server(
            tomllib.loads(text_of("Configure Meerkat", "toml"))
            | {
                "general": {"hosts": [DOMAIN], "name_servers": [name_server.address]},
                "listen": {"http": [{"ip": "127.0.0.1", "port": port, "tls": "direct"}]},
                "modules": {"web_client": {"path": str(installed("web_client"))}},
            }
        )
        assert "serves its metadata" in run(text_of("Configure Meerkat", "sh"))

        sign_in(romeo, f"{site}/chat/", "romeo")
        romeo.run("waitFor", "document.querySelector('.add-contact')")
        sign_in(juliet, f"{site}/account/", "juliet")
        juliet.sees(f"Signed in as juliet@{DOMAIN}")
        juliet.fill({"Name of the app or device": "Gajim"})
        juliet.click("Create app password")
        juliet.sees("Valid until")
        juliet.run("screenshot", str(tmp_path / "account.png"), True)
        account = Account(server, juliet.text("#new-address"), juliet.text("#new-password"))
        assert juliet.problems() == [] and juliet.evaluate("document.cookie") == ""

        library = gajim(account, f"romeo@{DOMAIN}", "Wherefore art thou?")
        romeo.evaluate(f"location.hash = 'converse/chat?jid={account.jid}'")
        romeo.sees("Wherefore art thou?")
        romeo.evaluate(f"{CHAT_INPUT}.focus()")
        romeo.run("type", "Under the balcony\n")
        assert (answer := output_of(library)) == "Under the balcony"
        print(f"Converse shows: {romeo.texts('.chat-msg__text')}\nnbxmpp received: {answer}\n")

        # The open web client must reconnect after a second sign-in has replaced its browser session.
        with logged(server, "session ended jid=romeo"):
            romeo.evaluate("void open('../account/login')")
        eventually(lambda: server.call("session/listUserSessions", user=f"romeo@{DOMAIN}"), "the web client")

        run(f"kcadm.sh update -r example -s directAccessGrantsEnabled=true {OWN_CLIENT}\n")
        tokens = tokens_for("meerkat", "A-LONG-RANDOM-TEXT")
        assert bearer(server, tokens["access_token"]) == "success" != bearer(server, tokens["id_token"])

        # A role in Meerkat's client puts it into the audience of the user's tokens for every other client.
        run(
            "kcadm.sh create clients -r example -s clientId=wiki -s secret=wiki -s directAccessGrantsEnabled=true\n"
            f"kcadm.sh create -r example -s name=user {OWN_CLIENT}/roles\n"
            "kcadm.sh add-roles -r example --uusername juliet --cclientid meerkat --rolename user\n"
        )
        with logged(server, "issued to another client"):
            assert bearer(server, tokens_for("wiki", "wiki")["access_token"]) != "success"

        assert "Gajim" in run(text_of("End a user's access", "sh")) and not logs_in(account)
        juliet.run("reload")
        juliet.sees("This account is blocked")
        run(text_of("Who gets an account", "sh"))
        server.call("account/recover", user=f"romeo@{DOMAIN}", external=True)
        romeo.sees("Sign in with your organization")
    guide.assert_covered()
