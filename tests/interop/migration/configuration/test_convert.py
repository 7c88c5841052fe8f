"""`meerkatctl config convert`, and a server that runs on a mongooseim.toml."""
import json
import os
import subprocess
import tomllib
from pathlib import Path

import pytest
from meerkat_tests.programs import MEERKAT, MEERKATCTL
from meerkat_tests.xmpp import PUBSUB, StanzaError

MONGOOSEIM = """
general = {{hosts = ["example.com"], default_server_domain = "example.com"}}
access.max_user_sessions = [{{acl = "all", value = {sessions}}}]
auth.password.hash = ["sha256"]
modules = {{mod_amp = {{}}, mod_ping = {{}}, mod_muc.host = "rooms.@HOST@"}}
[[listen.c2s]]
ip_address = "127.0.0.1"
port = {server.starttls}
tls = {{verify_mode = "none", certfile = "server.pem"}}
[[listen.c2s]]
ip_address = "127.0.0.1"
port = 0
tls = {{verify_mode = "none", certfile = "priv/ssl/fake_cert.pem"}}
"""


def run(*command):
    return subprocess.run(command, capture_output=True, text=True, timeout=60)


def check(file):
    return run(MEERKAT, "--check", "--config", file)


def test_server_starts_and_reloads_with_mongooseim_toml(new_target, log_in, monkeypatch):
    server = new_target()
    server.config.write_text(MONGOOSEIM.format(server=server, sessions=3), encoding="utf-16")
    (server.folder / "vm.args").touch()
    monkeypatch.setenv("BOOTSTRAP_ENABLED", "true")
    monkeypatch.setenv("MEERKAT__LISTEN__METRICS", f'[{{ip = "127.0.0.1", port = {server.metrics_port}}}]')
    monkeypatch.setenv("MEERKAT__LISTEN__ADMIN", "[]")
    server.start()
    for warning in (":5: modules.mod_amp: lost", "fake_cert.pem", "vm.args has no effect", "BOOTSTRAP_ENABLED has no effect"):
        assert warning in server.log_text()

    server.ctl("account", "registerUser", "--domain", "example.com", "--username", "juliet", "--password", "balcony")
    log_in(server, "juliet@example.com", "balcony").join("hall@rooms.example.com", "juliet")

    server.config.write_text(MONGOOSEIM.format(server=server, sessions=4))
    assert "limits.sessions_per_account" in server.run_ctl("server", "reload").stdout


@pytest.mark.parametrize("name", ["/etc/prosody/prosody.cfg.lua", "/etc/ejabberd/ejabberd.yml"])
def test_packaged_configuration_converts(name, tmp_path):
    if not os.access(name, os.R_OK):
        pytest.skip(f"{name} is not readable")
    refused = check(name)
    [line] = refused.stderr.splitlines()
    assert refused.returncode == 1 and "meerkatctl config convert" in line

    done = run(MEERKATCTL, "config", "convert", name)
    assert done.returncode == 0, done.stderr
    config = tomllib.loads(done.stdout)
    assert config["auth"]["mechanisms"] == ["SCRAM-SHA-1-PLUS", "SCRAM-SHA-1", "PLAIN"]
    assert not config["modules"]["register"]["enabled"]
    converted = Path(tmp_path, "meerkat.toml")
    converted.write_text(done.stdout)
    assert check(converted).returncode == 0
    report = json.loads(run(MEERKATCTL, "config", "convert", "--json", name).stdout)
    assert report["data"]["config"]["convert"]["needAttention"] <= 3


@pytest.mark.long
def test_refused_conversion_prints_no_configuration(tmp_path):
    file = tmp_path / "mongooseim.toml"
    file.write_text("general.default_server_domain = 'example.com'\n[modules.mod_tenant_isolation]")
    for done in (run(MEERKATCTL, "config", "convert", file), check(file)):
        assert (done.returncode, done.stdout) == (1, "")
        assert f"{file}:2: modules.mod_tenant_isolation" in done.stderr
    assert json.loads(run(MEERKATCTL, "config", "convert", "--json", file).stdout)["errors"]


def test_only_admins_create_rooms_and_service_nodes(new_target, log_in):
    restricted = {"creators": "admins"}
    server = new_target({"general": {"admins": ["nurse@example.com"]}, "modules": {"muc": restricted, "pubsub": restricted}})
    server.start()
    for name in ("nurse", "juliet"):
        server.ctl("account", "registerUser", "--domain", "example.com", "--username", name, "--password", "balcony")
    nurse, juliet = (log_in(server, f"{name}@example.com", "balcony") for name in ("nurse", "juliet"))

    for action in ("<create node='a'/>", "<publish node='b'><item><note xmlns='urn:example'/></item></publish>"):
        request = f"<pubsub xmlns='{PUBSUB}'>{action}</pubsub>"
        with pytest.raises(StanzaError):
            juliet.set(request, "pubsub.example.com")
        nurse.set(request, "pubsub.example.com")
        juliet.set(request)
    assert juliet.items("pubsub.example.com", "b")

    with pytest.raises(StanzaError, match="not-allowed"):
        juliet.join("hall@conference.example.com", "juliet")
    nurse.join("hall@conference.example.com", "nurse")
    juliet.set("<query xmlns='urn:xmpp:muclight:0#create'/>", "coven@muclight.example.com")
