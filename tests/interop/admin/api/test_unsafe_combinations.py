"""Each unsafe combination is reported by `--check`, at startup, at a reload, by `doctor` and by the command that creates it."""
import json
import subprocess

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Server
from meerkat_tests.waiting import TIMEOUT
from ports import free_port
from support.clusters import storage

ADDED = "added.example"
OPEN = {"register": {"enabled": True}}
JWT = {"directory": "jwt", "jwt": {"secret": "the secret of all domains"}}
ISOLATE = ("group", "create", "--name", "All", "--everyone", "--no-contacts", "--reach", "domain", "--domain")


@pytest.fixture
def general(name_server):
    return {"general": {"name_servers": [name_server.address]}}


def check(server):
    """Returns the comments of `meerkat --check`, which must succeed."""
    command = [server.program, "--check", "--config", server.config, "--data", server.data]
    output = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, check=True).stdout
    return [line for line in output.splitlines() if line.startswith(("# warning: ", "# note: "))]


def doctor(command):
    output = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT).stdout
    findings = json.loads(output)["data"]["server"]["doctor"]["findings"]
    return [f"{one['level']}: {one['seen']}" for one in findings if one["check"] == "unsafe combination"]


def logged_during(server, act):
    start = len(server.log_text())
    act()
    return [line for line in server.log_text()[start:].splitlines() if "unsafe combination" in line]


def assert_reported(server, levels):
    """Checks that each place reports exactly these combinations. `levels` maps a phrase of each to its level in `doctor`."""
    places = {
        "--check": check(server),
        "reload": server.call("server/reload").get("warnings", []),
        "log of a reload": logged_during(server, lambda: server.ctl("server", "reload")),
        "doctor": doctor(server.ctl_command("--json", "doctor")),
    }
    server.stop()
    places["--check without a server"] = check(server)
    places["doctor without a server"] = doctor(server.offline_command("--json", "doctor"))
    places["startup"] = logged_during(server, server.start)
    for place, lines in places.items():
        assert len(lines) == len(levels), (place, lines)
        for phrase, level in levels.items():
            assert any(phrase in line and ("doctor" not in place or line.startswith(level)) for line in lines), (place, lines)


@pytest.mark.parametrize("store", ["sqlite", pytest.param("postgres", marks=pytest.mark.long)])
def test_open_registration_and_an_empty_list(request, start_server, general, tmp_path, store):
    (tmp_path / "spam.txt").write_text("# No entries\n")
    server = start_server({
        **general,
        "storage": storage(request, store),
        "listen": {"s2s": [{"ip": Server.address, "port": free_port()}]},
        "modules": {"register": {"enabled": True},
                    "spam": {"list": [{"file": str(tmp_path / "spam.txt")}]}},
    })
    create = ("group", "create", "--domain", DOMAIN, "--name")
    assert "Warning" not in server.ctl(*create, "Invited", "--invited")
    assert "Warning" not in server.ctl(*create, "Silent", "--everyone", "--no-contacts")
    [warning] = server.call("group/setRoom", domain=DOMAIN, name="Silent", room=f"all@conference.{DOMAIN}")["warnings"]
    assert "joins the group Silent" in warning
    assert "joins the group Family" in server.ctl(*create, "Family", "--everyone")
    [warning] = server.call("group/setReach", domain=DOMAIN, name="Invited", reach="contacts")["warnings"]
    assert "group Invited can register another account" in warning
    assert f"isolates ({OTHER_DOMAIN})" in server.ctl(*ISOLATE, OTHER_DOMAIN)
    assert f"Warning: anyone can register ({ADDED}), and then send spam" in server.ctl("domain", "add", ADDED)
    assert_reported(server, {
        "joins the group Family": "failed",
        "joins the group Silent": "failed",
        "group Invited can register another account": "warning",
        f"isolates ({OTHER_DOMAIN})": "warning",
        f"({DOMAIN}, {SUBDOMAIN}, {ADDED}), and then send spam": "warning",
        "gets the rights that were granted": "warning",
        "spam.txt is empty": "warning",
    })


def test_backends_that_several_domains_share(start_server, general):
    ldap = {"url": f"ldap://127.0.0.1:{free_port()}", "base": "dc=example"}
    server = start_server({
        **general,
        "auth": {**JWT, "ldap": ldap},
        "domain": [{"name": name, "auth": {"directory": "ldap"}} for name in (OTHER_DOMAIN, SUBDOMAIN)],
    })
    assert check(server) == []
    # A command names no other tenant.
    [warning] = server.call("domain/addDomain", domain=ADDED, hostType="tenant")["warnings"]
    assert f"the same key ({ADDED});" in warning
    [finding] = doctor(server.ctl_command("--json", "doctor"))
    assert finding.startswith("warning: a JWT with a bare name")
    assert "although a reach level isolates those domains" in server.ctl(*ISOLATE, DOMAIN)
    assert "each user of the ldap backend" in server.ctl(*ISOLATE, OTHER_DOMAIN)
    assert_reported(server, {f"the same key ({DOMAIN}, {ADDED})": "failed", "each user of the ldap backend": "warning"})


def test_a_reload_warns_before_the_restart_and_the_advice_ends_a_warning(start_server):
    s2s = {"s2s": [{"ip": Server.address, "port": free_port()}]}
    server = start_server()
    assert "Warning" not in server.ctl("group", "create", "--domain", DOMAIN, "--name", "Family", "--everyone")
    assert "warnings" not in server.call("server/reload")
    server.configure({"listen": s2s, "modules": {**OPEN, "spam": {"new_account_contacts_per_day": 20}}})
    [warning] = [line for line in server.ctl("server", "reload").splitlines() if line.startswith("Warning")]
    assert warning.startswith(f"Warning: after a restart, anyone can register at {DOMAIN}")
    server.configure({"listen": s2s, "modules": {"register": {"enabled": True, "open": False}}})
    assert check(server) == []


def test_the_check_passes_without_its_database(tmp_path):
    postgres = {"main": "postgres", "postgres": {"url": f"postgres://meerkat@127.0.0.1:{free_port()}/meerkat"}}
    server = Server(tmp_path, {"storage": postgres, "auth": JWT})
    warning, note = check(server)
    assert "a JWT with a bare name" in warning and note.startswith("# note: groups and added domains were not checked")
