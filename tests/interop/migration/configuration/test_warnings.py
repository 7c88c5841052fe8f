"""`meerkat --check` and the converter warn about a valid configuration that cannot serve its users."""
import json
import subprocess

import pytest
from meerkat_tests.certificates import Certificates
from meerkat_tests.programs import MEERKAT, MEERKATCTL

pytestmark = pytest.mark.long

HTTP_LOGIN = "auth = {directory = 'http', http.url = 'https://accounts.example'}"
PROXIED = "listen = {c2s = [], s2s = [], http = [{trusted_proxies = %s}]}"


@pytest.fixture(scope="module")
def pem(tmp_path_factory):
    return Certificates(tmp_path_factory.mktemp("pki"), ["a.example"], ["127.0.0.1"]).pem


def check(folder, text):
    """Returns the warnings of `meerkat --check`, which must succeed."""
    (folder / "checked.toml").write_text(text)
    command = [MEERKAT, "--check", "--config", folder / "checked.toml", "--data", folder / "data"]
    lines = subprocess.check_output(command, text=True, timeout=60).splitlines()
    return [line.removeprefix("# warning: ") for line in lines if line.startswith("# warning: ")]


@pytest.mark.parametrize(("text", "expected"), [
    ("", None),
    ("general.hosts = ['c.example']", "tls.certificates: no certificate covers c.example,"),
    ("general.hosts = ['a.example', 'b.example', 'chat.a.example', 'localhost']\n{certificate}",
     "tls.certificates: no certificate covers b.example,"),
    ("general.hosts = ['c.example']\ntls.acme = {enabled = true, directory = 'https://127.0.0.1:1/'}", None),
    ("general.hosts = ['c.example']\n" + PROXIED % "['::1']", None),
    ("general.hosts = ['c.example']\n" + PROXIED % "[]", "listen.http: credentials from other machines are refused"),
    ("general = {hosts = ['c.example'], http_url = 'https://c.example'}\n" + PROXIED % "[]", None),
    ("cluster.cookie = 'mongooseim'", "the cluster cookie is a well-known default"),
    ("listen.admin = [{ip = '192.0.2.1'}]", "listen.admin[0]: credentials from other machines are refused"),
    ("storage = {main = 'postgres', postgres.url = 'postgres://db.example?sslmode=require&sslrootcert=/missing.crt'}",
     "storage.postgres.url: "),
    (f"{HTTP_LOGIN}\n{PROXIED % '[]'}", "auth.mechanisms: no user of localhost can log in"),
    (f"{HTTP_LOGIN}\n{PROXIED % "['::1']"}", None),
    ("modules = {websocket.enabled = false, bosh.enabled = false}\n" + PROXIED % "[]", "listen.c2s: no user can log in"),
    ("listen.http = []\nmodules = {bosh.enabled = false, web_client.enabled = false}",
     "listen.http: there is no listener for modules.upload, modules.websocket;"),
    ("listen.component = []\ncomponent = [{name = 'irc.localhost', secret = 'long enough'}]",
     "listen.component: there is no listener for [[component]];"),
])
def test_check_warns_and_succeeds(tmp_path, pem, text, expected):
    certificate = f"tls.certificates = [{{certificate = '{pem}', key = '{pem}'}}]"
    warnings = check(tmp_path, text.replace("{certificate}", certificate))
    assert len(warnings) == (1 if expected else 0), warnings
    assert all(warning.startswith(expected) for warning in warnings)


@pytest.mark.parametrize(("source", "expected"), [
    ("hosts: [a.example, c.example]\nlisten: [{module: ejabberd_c2s, port: 5222, starttls: true}]\ncertfiles: [{pem}]",
     "no certificate covers c.example,"),
    ("VirtualHost 'localhost' Component 'up.localhost' 'http_upload_external'", "no listener for modules.upload;"),
    ("""general.default_server_domain = 'localhost'
        auth.http = {}
        outgoing_pools.http.auth.connection.host = 'https://accounts.example'
        listen.http = [{port = 5280, handlers.mod_bosh = [{host = '_', path = '/http-bind'}]}]""",
     "no user of localhost can log in"),
], ids=["ejabberd", "prosody", "mongooseim"])
def test_converter_reports_what_the_check_would(tmp_path, pem, source, expected):
    (tmp_path / "old").write_text(source.replace("{pem}", str(pem)))
    output = subprocess.check_output([MEERKATCTL, "config", "convert", "--json", tmp_path / "old"], timeout=60)
    result = json.loads(output)["data"]["config"]["convert"]
    [warning] = check(tmp_path, result["toml"])
    assert expected in warning
    assert warning.replace(": ", ": action needed: ", 1) in result["notes"][:result["needAttention"]]
