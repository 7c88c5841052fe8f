"""Open registration with a real server: the predictions of `meerkat --check`, the default limit, and crashes."""
import sqlite3
import subprocess
from contextlib import closing

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, Account, Server
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port
from support.clusters import storage
from support.logins import on_stream

OPEN = {"register": {"enabled": True}}


def check(server):
    """Returns the comments of `meerkat --check`, which must succeed."""
    command = [server.program, "--check", "--config", server.config, "--data", server.data]
    output = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, check=True).stdout
    return [line for line in output.splitlines() if line.startswith(("# warning: ", "# note: "))]


def execute(server, statement):
    with closing(sqlite3.connect(server.data / "meerkat.db", isolation_level=None, timeout=30)) as database:
        database.execute(statement)


def import_users(server, rows):
    return server.run_ctl("account", "importUsers", input=rows)


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", pytest.param("postgres", marks=pytest.mark.long)])
def test_the_check_predicts_each_restriction(request, start_server, store):
    server = start_server({"storage": storage(request, store), "modules": OPEN})
    server.call("group/create", domain=DOMAIN, name="Invited", invited=True)
    server.call("group/create", domain=DOMAIN, name="Silent", everyone=True, noContacts=True)
    assert check(server) == []
    server.call("group/create", domain=DOMAIN, name="Family", everyone=True)
    server.call("group/create", domain=OTHER_DOMAIN, name="Children", reach="contacts")
    server.call("domain/add", domain="added.example")
    server.call("group/create", domain="added.example", name="All", everyone=True, noContacts=True, reach="domain")
    family, children, tenant, note = check(server)
    assert f"accounts of {OTHER_DOMAIN} at the level" in note
    assert f"register at {DOMAIN} without an invitation get no contacts" in family
    assert f"at {OTHER_DOMAIN} needs an invitation" in children and "at added.example needs an invitation" in tenant


@pytest.mark.long
def test_the_check_notes_the_limits_of_rooms_and_of_a_failing_filter(start_server):
    server = start_server({"modules": {"filter": {"url": f"http://127.0.0.1:{free_port()}/"}}})
    server.call("group/create", domain=DOMAIN, name="Children", reach="contacts")
    rooms, failures = check(server)
    assert rooms.startswith(f"# note: accounts of {DOMAIN} at the level") and "modules.reach.except" in rooms
    assert failures.startswith("# note: while the message filter fails")


@pytest.mark.long
def test_the_check_passes_without_its_database(tmp_path):
    postgres = {"main": "postgres", "postgres": {"url": f"postgres://meerkat@127.0.0.1:{free_port()}/meerkat"}}
    server = Server(tmp_path, {"storage": postgres, "modules": OPEN | {"reach": {"level": "domain"}}})
    *warnings, note = check(server)
    assert warnings and all("needs an invitation" in warning for warning in warnings)
    assert note.startswith("# note: groups and added domains were not checked")


def test_a_new_account_is_limited_by_default_even_without_its_record(start_server, name_server, log_in):
    listen = {"s2s": [{"ip": Server.address, "port": free_port()}]}
    server = start_server({"general": {"name_servers": [name_server.address]}, "listen": listen, "modules": OPEN})
    paris = Account(server, f"paris@{DOMAIN}", "a long password")
    on_stream(server, lambda stream: stream.register(paris.user, paris.password))
    # This is the state after a crash that follows the account's creation.
    execute(server, "DELETE FROM item WHERE collection = 'new account'")
    session = log_in(paris)
    answers = [session.ask("set", "<call xmlns='test'/>", f"user{number}@{DOMAIN}/phone") for number in range(21)]
    assert [answer.xml.find(".//{*}policy-violation") is not None for answer in answers] == [False] * 20 + [True]


@pytest.mark.long
def test_an_interrupted_import_leaves_no_account_without_its_limit(start_server):
    server = start_server()
    server.call("group/create", domain=DOMAIN, name="Children", invited=True, reach="contacts")
    users = [f"{name}@{DOMAIN}" for name in ("anna", "bert")]
    rows = "".join(f"{user},a long password\n" for user in users)
    # Once an account exists, the groups can no longer be written, as after a crash.
    execute(server, f"""CREATE TRIGGER crash BEFORE UPDATE ON item
        WHEN new.collection = 'domain groups' AND EXISTS (SELECT 1 FROM account WHERE jid = '{users[0]}')
        BEGIN SELECT RAISE(IGNORE); END""")
    import_users(server, rows)
    for user in users:
        assert server.call("account/getUserDetails", user=user)["limits"] == [{"reach": "contacts", "group": "Children"}]
    assert server.call("roster/listContacts", user=users[0]) == []
    execute(server, "DROP TRIGGER crash")
    import_users(server, rows)
    eventually(lambda: [one["jid"] for one in server.call("roster/listContacts", user=users[0])] == users[1:], "the contacts")


@pytest.mark.long
def test_an_import_creates_only_the_accounts_that_fit_into_their_limited_group(start_server):
    server = start_server({"modules": {"groups": {"contacts": 2}}})
    server.account("romeo", is_exact=True)
    server.call("group/create", domain=DOMAIN, name="Children", invited=True, reach="contacts")
    passwords = dict.fromkeys(("romeo", "anna", "bert", "carl", "dora"), "a long password") | {"bert": ""}
    result = import_users(server, "".join(f"{name}@{DOMAIN},{password}\n" for name, password in passwords.items()))
    assert "would lack the reach level" in result.stdout + result.stderr
    assert server.call("group/details", domain=DOMAIN, name="Children")["members"] == [f"anna@{DOMAIN}", f"carl@{DOMAIN}"]
    assert not server.call("account/checkUser", user=f"dora@{DOMAIN}")["exist"]
