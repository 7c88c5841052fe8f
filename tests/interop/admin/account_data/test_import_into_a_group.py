"""Imported accounts join a group of invited accounts (docs/features/groups.md)."""
import pytest
from meerkat_tests.server import DOMAIN
from support.logins import finding

pytestmark = pytest.mark.long


def test_imported_accounts_join_as_far_as_they_fit(start_server):
    server, group = start_server({"modules": {"groups": {"contacts": 1}}}), {"domain": DOMAIN, "name": "Family"}

    def import_users(*names):
        return server.run_ctl("account", "importUsers", input="".join(f"{name}@{DOMAIN},pencil\n" for name in names))

    server.call("group/create", **group, invited=True)
    result = import_users("anna", "bert", "carl")
    assert result.returncode == 0 and "1 account could not join the group Family" in result.stderr
    assert server.call("group/details", **group)["members"] == [f"anna@{DOMAIN}", f"bert@{DOMAIN}"]
    assert "may fail to join the group Family" in finding(server, f"groups {DOMAIN}")

    server.call("group/setReach", **group, reach="server")
    result = import_users("dora")
    assert result.returncode != 0 and "line 1: the account would lack the reach level of the group Family" in result.stderr
    assert not server.call("account/checkUser", user=f"dora@{DOMAIN}")["exist"]
