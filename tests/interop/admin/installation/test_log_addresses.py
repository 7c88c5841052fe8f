"""`general.log_addresses = false` keeps the clients' IP addresses out of the log."""
import json
from dataclasses import replace

import pytest
from meerkat_tests.waiting import eventually
from support.logins import logs_in

pytestmark = pytest.mark.long


def recent(server):
    return [line["message"] for line in server.call("server/logs", limit=1000)["lines"]]


@pytest.mark.parametrize("log_format", ["text", "json"])
def test_logins_are_logged_without_addresses(start_server, log_in, log_format):
    server = start_server({"general": {"log_addresses": False, "log_format": log_format, "log_level": "debug"}})
    start = len(server.log_text())
    juliet = server.account("juliet")
    log_in(juliet)
    assert not logs_in(replace(juliet, password="wrong"))
    assert server.post("server/status", token="wrong").status == 401
    expected = ("session connected", "a login failed", "admin authentication failed", "admin command")
    eventually(lambda: all(text in server.log_text()[start:] for text in expected))
    lines = server.log_text()[start:].splitlines()
    assert [line for line in lines + recent(server) if server.address in line] == []
    connected = next(line for line in lines if "session connected" in line)
    if log_format == "json":
        assert json.loads(connected)["peer"] == "[hidden]"
    else:
        assert f"jid={juliet.jid}/desk peer=[hidden] " in connected


def test_reload_applies_it_to_the_recent_lines_too(start_server, log_in):
    server = start_server()
    log_in(server.account("juliet"))
    assert any(f"peer={server.address}:" in line for line in recent(server))
    server.configure({"general": {"log_addresses": False}})
    assert [change["key"] for change in server.call("server/reload")["applied"]] == ["general.log_addresses"]
    log_in(server.account("romeo"))
    assert sum("peer=[hidden]" in line for line in recent(server)) == 2
