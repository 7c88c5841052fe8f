"""Users, names and groups from real LDAP servers, and local accounts beside them."""

import os
import re
import sqlite3
import subprocess
import time
from contextlib import closing
from pathlib import Path

import pytest
import speed
from meerkat_tests.server import DOMAIN, Account
from meerkat_tests.waiting import eventually
from support.clusters import start_cluster, storage
from support.directories import GROUPS, PASSWORD, PEOPLE, SUFFIX, ActiveDirectory, LdapProxy, Slapd, dn_of, entry, group, person
from support.logins import finding, logs_in
from support.openid import Visitor
from support.synchronization import members, roster, stored_groups, synchronize, user, wait_until_applied

JULIET = f"cn=Capulet\\, Juliet,{PEOPLE}"
VERONA = [
    person("juliet", JULIET, cn="Capulet, Juliet", displayName="Jülie <b>&\x01"),
    person("romeo"),
    person("nurse"),
    person("tybalt"),
    person("no@body"),
    person("twin"),
    person("twin", f"cn=Twin,{PEOPLE}"),
    group("Lovers", JULIET.upper(), dn_of("romeo"), f"uid=tybalt,ou=elsewhere,{SUFFIX}"),
    group("Capulets", dn_of("tybalt"), f"cn=Household,{GROUPS}"),
    entry(
        f"cn=Household,{GROUPS}",
        objectClass="groupOfUniqueNames",
        uniqueMember=[dn_of("nurse") + "#'01'B", f"cn=Capulets,{GROUPS}"],
    ),
    entry(f"cn=Duel,{GROUPS}", objectClass="posixGroup", gidNumber="1", memberUid=["romeo", "tybalt", "ghost"]),
]
ALL_GROUPS = {"Lovers": "juliet romeo", "Capulets": "nurse tybalt", "Household": "nurse tybalt", "Duel": "romeo tybalt"}
CHECK = f"directory {DOMAIN}"


@pytest.fixture
def slapd(tmp_path):
    with Slapd(tmp_path / "ldap", *VERONA) as running:
        yield running


@pytest.fixture
def settings(name_server):
    return lambda auth, **more: {"general": {"hosts": [DOMAIN], "name_servers": [name_server.address]}, "auth": auth, **more}


def full_name(session, name):
    return session.get("<vCard xmlns='vcard-temp'/>", f"{name}@{DOMAIN}").findtext("{*}FN")


def writes_during(server, act):
    """Returns the tables, and the collections of items, in which a row is written, even with its old value."""
    with closing(sqlite3.connect(server.data / "meerkat.db", isolation_level=None, timeout=30)) as database:
        tables = database.execute("SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite%'").fetchall()
        database.execute("CREATE TABLE written (name)")
        for (table,) in tables:
            for event, row in (("INSERT", "new"), ("UPDATE", "new"), ("DELETE", "old")):
                name = f"{row}.collection" if table in ("item", "shared_item") else f"'{table}'"
                database.execute(
                    f"CREATE TRIGGER {table}_{event} AFTER {event} ON {table} BEGIN INSERT INTO written VALUES ({name}); END"
                )
        act()
        # Every command has an audit record, and the clock and the store's health probe write periodically.
        unrelated = {"audit head", "clock", "progress", "meerkat_schema"}
        return {name for (name,) in database.execute("SELECT name FROM written")} - unrelated


def test_contacts_and_names_follow_the_directory(slapd, start_server, settings, log_in):
    server = start_server(settings(slapd.settings()))
    preview = server.ctl("group", "sync", "--dry-run")
    for line in (
        f"Lovers  2 members\n  juliet@{DOMAIN}",
        "ghost: this member of Duel is neither",
        "ou=elsewhere",
        "another entry has the same username",
        f"uid=no@body,{PEOPLE}: auth.ldap.attribute",
        "4 new accounts",
    ):
        assert line in preview
    assert server.ctl("account", "listUsers", "--domain", DOMAIN) == ""

    synchronize(server)
    assert stored_groups(server) == ALL_GROUPS
    assert not writes_during(server, lambda: synchronize(server))
    romeo, tybalt = log_in(user(server, "romeo")), log_in(user(server, "tybalt"))
    assert roster(romeo) == {"juliet": ("Jülie <b>&", "Lovers"), "tybalt": ("Tybalt", "Duel")}
    assert full_name(romeo, "juliet") == "Jülie <b>&"
    for command in ("delete", "addMember", "removeMember"):
        member = {} if command == "delete" else {"user": [f"romeo@{DOMAIN}"]}
        assert b"comes from the directory" in server.post(f"group/{command}", {"domain": DOMAIN, "name": "Duel", **member}).body

    romeo.set(f"<query xmlns='jabber:iq:roster'><item jid='tybalt@{DOMAIN}' name='Cat'><group>Duel</group></item></query>")
    tybalt.set("<vCard xmlns='vcard-temp'><FN>Prince of Cats</FN></vCard>")
    server.call("group/setReach", domain=DOMAIN, name="Lovers", reach="domain")
    slapd.replace(JULIET, "displayName", "Juliet Montague")
    slapd.replace(dn_of("tybalt"), "displayName", "Tybalt Capulet")
    slapd.change(f"dn: cn=Lovers,{GROUPS}\nchangetype: modrdn\nnewrdn: cn=Spouses\ndeleteoldrdn: 0\n")
    slapd.change(f"dn: {dn_of('nurse')}\nchangetype: delete\n")
    assert synchronize(server)["removedMemberships"] == 2
    assert roster(romeo) == {"juliet": ("Juliet Montague", "Spouses"), "tybalt": ("Cat", "Duel")}
    assert [full_name(romeo, name) for name in ("juliet", "tybalt")] == ["Juliet Montague", "Prince of Cats"]
    assert roster(tybalt).keys() == {"romeo"}
    assert server.call("group/details", domain=DOMAIN, name="Spouses")["reach"] == "domain"
    assert f"nurse@{DOMAIN}" in server.ctl("account", "listUsers", "--domain", DOMAIN)


@pytest.mark.long
def test_directory_and_deletion_lift_no_limit_unannounced(slapd, start_server, settings, log_in):
    server = start_server(settings(slapd.settings()) | {"modules": {"register": {"enabled": True}}})
    synchronize(server)
    server.call("group/setReach", domain=DOMAIN, name="Duel", reach="domain")
    assert server.post("group/rename", {"domain": DOMAIN, "name": "Duel", "newName": "Peace"}).status >= 400
    slapd.replace(f"cn=Duel,{GROUPS}", "memberUid", "romeo")
    for options in ({"dryRun": True}, {}):
        lifted = synchronize(server, **options)["liftedLimits"]
        assert lifted == [{"reach": "domain", "count": 1, "accounts": [f"tybalt@{DOMAIN}"]}]
    assert log_in(user(server, "romeo")).ask("set", "<query xmlns='jabber:iq:register'><remove/></query>").type == "error"
    assert server.call("account/removeUser", user=f"romeo@{DOMAIN}")["liftedLimits"][0]["accounts"] == [f"romeo@{DOMAIN}"]


@pytest.mark.long
def test_limit_of_a_directory_group_applies_before_the_next_synchronization(slapd, start_server, settings):
    def limits(name):
        return [one["reach"] for one in server.call("account/getUserDetails", user=f"{name}@{DOMAIN}").get("limits", [])]

    server = start_server(settings(slapd.settings(filter="(!(title=gone))")))
    synchronize(server)
    server.call("group/setReach", domain=DOMAIN, name="Duel", reach="contacts")
    for name in ("paris", "peter", "prince"):
        slapd.change(person(name))
    slapd.replace(f"cn=Duel,{GROUPS}", "memberUid", "romeo", "tybalt", "paris", "peter")
    slapd.replace(dn_of("romeo"), "uid", "romeo", "montague")
    assert all(logs_in(user(server, name)) for name in ("paris", "montague", "prince"))
    server.call("account/provisionUser", user=f"peter@{DOMAIN}")
    assert [limits(name) for name in ("paris", "montague", "peter", "prince")] == [["contacts"]] * 3 + [[]]

    slapd.replace(dn_of("tybalt"), "title", "gone")
    synchronize(server)
    slapd.replace(dn_of("tybalt"), "title")
    assert logs_in(user(server, "tybalt")) and limits("tybalt") == limits("montague") == ["contacts"]
    contacts = server.call("roster/listContacts", user=f"paris@{DOMAIN}")
    assert [one["jid"] for one in contacts] == [f"peter@{DOMAIN}", f"romeo@{DOMAIN}"]


@pytest.mark.long
def test_user_without_an_entry_leaves_all_groups_until_it_returns(slapd, start_server, settings, log_in):
    def group_size(name):
        return server.call("group/details", domain=DOMAIN, name=name)["size"]

    def room_members():
        return {one["jid"].partition("@")[0] for one in server.call("muc/listRoomAffiliations", room=room)}

    room, auth = f"all@conference.{DOMAIN}", slapd.settings(filter="(!(title=gone))") | {"local_accounts": [f"bot@{DOMAIN}"]}
    del auth["ldap"]["group_base"]
    slapd.replace(dn_of("romeo"), "uid", "romeo", "montague")
    server = start_server(settings(auth))
    server.account("bot", is_exact=True)
    assert logs_in(user(server, "montague"))
    server.call("group/create", domain=DOMAIN, name="Everyone", everyone=True, reach="domain", room=room)
    synchronize(server)
    server.call("group/create", domain=DOMAIN, name="Duel", reach="contacts")
    server.call("group/addMember", domain=DOMAIN, name="Duel", user=[f"romeo@{DOMAIN}", f"tybalt@{DOMAIN}"])
    romeo, others = log_in(user(server, "romeo")), {"bot", "juliet", "montague"}

    slapd.delete(dn_of("nurse"))
    slapd.replace(dn_of("tybalt"), "title", "gone")
    result = synchronize(server)
    assert result["removedMemberships"] == 3 and "liftedLimits" not in result
    assert roster(romeo).keys() == others and room_members() == {"admin", "romeo", *others}
    assert (group_size("Everyone"), stored_groups(server)["Duel"]) == (4, "romeo")
    assert len(server.call("account/getUserDetails", user=f"tybalt@{DOMAIN}")["limits"]) == 2
    assert not writes_during(server, lambda: synchronize(server))

    slapd.replace(dn_of("tybalt"), "title")
    assert synchronize(server)["addedMemberships"] == 2
    assert roster(romeo)["tybalt"] == ("Tybalt", "Duel", "Everyone") and "tybalt" in room_members()

    slapd.delete(dn_of("romeo"), dn_of("tybalt"))
    assert "would remove 5 of 7 memberships" in server.run_ctl("group", "sync").stderr
    synchronize(server, force=True)
    assert group_size("Everyone") == 2
    server.stop()
    server.configure(settings({"directory": "internal"}))
    server.start()
    eventually(lambda: group_size("Everyone") == 6, "the accounts of the former directory")


@pytest.mark.long
def test_account_created_during_a_synchronization_stays_in_its_groups(slapd, start_server, settings):
    def add_paris(request):
        if b"ou=groups" in request:
            proxy.on_request = bytes
            slapd.change(person("paris"))
            assert logs_in(user(server, "paris"))
        return request

    with LdapProxy(slapd) as proxy:
        server = start_server(settings(slapd.settings(url=proxy.url)))
        server.call("group/create", domain=DOMAIN, name="Everyone", everyone=True)
        proxy.on_request = add_paris
        assert synchronize(server)["users"] == 4
        assert server.call("group/details", domain=DOMAIN, name="Everyone")["size"] == 5
        # The memberships in Everyone do not hide the loss of all others.
        slapd.change("".join(person(f"citizen{number}") for number in range(12)))
        synchronize(server)
        slapd.delete(*(f"cn={name},{GROUPS}" for name in ALL_GROUPS))
        assert "would remove 8 of 8 memberships" in server.run_ctl("group", "sync").stderr


@pytest.mark.long
def test_attributes_may_be_named_by_their_aliases(slapd, start_server, settings, log_in):
    server = start_server(settings(slapd.settings(attribute="userid", name_attribute="surname")))
    synchronize(server)
    assert full_name(log_in(user(server, "romeo")), "juliet") == "Verona"


def test_failed_or_suspicious_read_changes_nothing(slapd, start_server, settings):
    def assert_refused(reason):
        done = server.run_ctl("group", "sync")
        assert done.returncode != 0 and reason in done.stderr and reason in finding(server, CHECK)
        assert stored_groups(server) == ALL_GROUPS
        assert "paris" not in server.ctl("account", "listUsers", "--domain", DOMAIN)

    with LdapProxy(slapd) as proxy:
        server = start_server(settings(slapd.settings(url=proxy.url)))
        synchronize(server)
        slapd.change(person("paris"))
        proxy.on_response = lambda data: None if b"Duel" in data else data
        assert_refused("auth.ldap.group_base: the server closed the connection")
        proxy.on_response = bytes
        slapd.stop()
        assert_refused("auth.ldap.url")
        slapd.set_limits("size=3")
        slapd.start()
        assert_refused("the server truncated the result")
        slapd.stop()
        slapd.set_limits("size=unlimited")
        slapd.start()
        slapd.delete(*(f"cn={name},{GROUPS}" for name in ("Capulets", "Household", "Duel")))
        assert_refused("would remove 6 of 8 memberships")
        synchronize(server, force=True)
        assert stored_groups(server) == {"Lovers": "juliet romeo"} and "synchronized" in finding(server, CHECK)


@pytest.mark.long
def test_silent_directory_changes_nothing(slapd, start_server, settings):
    with LdapProxy(slapd) as proxy:
        server = start_server(settings(slapd.settings(url=proxy.url)))
        proxy.on_request = lambda data: b"" if b"ou=groups" in data else data
        assert "no answer within 15 s" in server.run_ctl("group", "sync").stderr
        assert "no answer within 15 s" in finding(server, CHECK)
        assert server.ctl("account", "listUsers", "--domain", DOMAIN) == ""


@pytest.mark.long
def test_selected_groups_are_read_in_pages_with_their_nested_groups(tmp_path, start_server, settings):
    crowd = [f"citizen{number}" for number in range(600)]
    with Slapd(tmp_path / "ldap", *VERONA, *map(person, crowd), group("Crowd", *map(dn_of, crowd))) as slapd:
        groups = start_server(settings(slapd.settings(group_filter="cn=C*"))).call("group/sync", dryRun=True)["groups"]
    assert [(one["name"], len(one["members"]), one["contacts"]) for one in groups] == [
        ("Capulets", 2, True),
        ("Crowd", 600, False),
    ]


@pytest.mark.long
def test_mistaken_settings_are_reported(slapd, start_server, settings):
    for mistake, report in (
        ({"password": "wrong"}, "rejects auth.ldap.bind_dn"),
        ({"group_filter": "cn=x"}, "no group with members"),
    ):
        server = start_server(settings(slapd.settings(**mistake)))
        server.run_ctl("group", "sync")
        assert report in finding(server, CHECK)


@pytest.mark.long
def test_local_account_needs_no_directory(slapd, start_server, settings):
    server = start_server(settings({}))
    former = server.account("romeo", is_exact=True)
    server.stop()
    server.configure(settings(slapd.settings() | {"local_accounts": [f"nurse@{DOMAIN}"]}))
    server.start()
    assert not logs_in(former) and not logs_in(user(server, "nurse"))
    assert server.post("account/registerUser", {"domain": DOMAIN, "username": "bot", "password": "secret"}).status == 403
    nurse = server.account("nurse", is_exact=True)
    assert members(server.call("group/sync", dryRun=True)["groups"])["Household"] == "tybalt"

    visitor = Visitor(server)
    assert visitor.post("login", user="romeo", password=PASSWORD).status == 200 and visitor.get("details").status == 200
    slapd.change(f"dn: {dn_of('romeo')}\nchangetype: delete\n")
    assert visitor.get("details").status == 401

    slapd.stop()
    assert logs_in(nurse) and not logs_in(user(server, "nurse"))
    server.call("account/recover", user=nurse.jid, password="a new password")
    assert not logs_in(nurse) and logs_in(Account(server, nurse.jid, "a new password"))


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_another_node_continues_the_schedule(request, slapd, start_server, settings, log_in, store):
    shared = settings(slapd.settings(sync_minutes=1), storage=storage(request, store))
    nodes = start_cluster(start_server, lambda _: shared)
    eventually(lambda: stored_groups(nodes[2]) == ALL_GROUPS, "the first synchronization")
    before = [node.log_text().count("synchronized the directory") for node in nodes]
    slapd.replace(JULIET, "displayName", "Juliet Montague")
    [owner] = eventually(
        lambda: [
            node for node, count in zip(nodes, before, strict=True) if node.log_text().count("synchronized the directory") > count
        ],
        "the next one",
        90,
    )
    romeo = log_in(user(next(node for node in nodes if node is not owner), "romeo"))
    owner.kill()
    slapd.replace(f"cn=Duel,{GROUPS}", "memberUid", "romeo", "nurse")
    expected = {"juliet": ("Juliet Montague", "Lovers"), "nurse": ("Nurse", "Duel")}
    eventually(lambda: roster(romeo) == expected, "the new owner", 120, interval=0.5, ignore=AssertionError)


@pytest.mark.long
def test_active_directory(tmp_path, start_server, settings, log_in):
    def in_ranges(request):
        """Unlike Windows, Samba returns a range only on request. The replacements keep the request's length."""
        request = request.replace(b"\x04\x06member\x04\x0cuniquemember", b"\x04\x14member;range=0-00001")
        ranges.extend(re.findall(rb"range=\d-\*", request))
        return request.replace(b"range=2-*", b"range=2-3")

    ranges, names = [], ["romeo", "juliet", "nurse", "tybalt", "paris"]
    dns = [f"cn=Verona\\, {name},{PEOPLE}" for name in names]
    with ActiveDirectory(tmp_path / "samba") as samba, LdapProxy(samba) as proxy:
        secret = f'"{PASSWORD}"'.encode("utf-16-le").decode()
        samba.change(
            "".join(
                [
                    *(entry(dn, objectClass="organizationalUnit") for dn in (PEOPLE, GROUPS)),
                    *(
                        entry(
                            dn,
                            objectClass="user",
                            sAMAccountName=name.title(),
                            displayName=f"{name} of Verona",
                            unicodePwd=secret,
                            userAccountControl="514" if name == "paris" else "512",
                        )
                        for name, dn in zip(names, dns, strict=True)
                    ),
                    entry(f"cn=Citizens,{GROUPS}", objectClass="group", member=dns),
                    entry(f"cn=Chat,{GROUPS}", objectClass="group", member=f"cn=Citizens,{GROUPS}"),
                ]
            )
        )
        samba.replace(f"cn=Citizens,{GROUPS}", "member", *dns, f"cn=Chat,{GROUPS}")
        proxy.on_request = in_ranges
        # A search from the root also returns references, groups and computers.
        ldap = samba.settings(
            url=proxy.url, base=SUFFIX, group_base=SUFFIX, attribute="sAMAccountName", group_filter="(cn=Chat*)"
        )
        server = start_server(settings(ldap))
        assert synchronize(server)["users"] == len(["Administrator", "dns-dc", *names[:4]])
        assert stored_groups(server) == {"Chat": "juliet nurse romeo tybalt"} and b"range=4-*" in ranges
        samba.change(f"dn: cn=Chat,{GROUPS}\nchangetype: modrdn\nnewrdn: cn=Chatter\ndeleteoldrdn: 1\n")
        samba.replace(dns[3], "userAccountControl", "514")
        assert synchronize(server)["removedMemberships"] == 1
        assert roster(log_in(user(server, "romeo"))) == {name: (f"{name} of Verona", "Chatter") for name in ("juliet", "nurse")}


@pytest.mark.long
def test_a_large_directory_is_synchronized_in_time(tmp_path, start_server, settings, log_in):
    streets = int(os.environ.get("MEERKAT_DIRECTORY_USERS", 20_000)) // 20
    names = [f"citizen{number}" for number in range(20 * streets)]
    groups = [group(f"Street {number}", *map(dn_of, names[number::streets])) for number in range(streets)]
    with Slapd(tmp_path / "ldap", *map(person, names), *groups) as slapd:
        server, start = start_server(settings(slapd.settings())), time.monotonic()
        subprocess.run(server.ctl_command("group", "sync"), check=True)
        stored = time.monotonic() - start
        wait_until_applied(server, 1800)
        applied = time.monotonic() - start
        peak = int(re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{server.process.pid}/status").read_text())[1]) * 1024 // 10**6
        print(f"groups stored after {stored:.0f} s, contacts written after {applied:.0f} s, peak memory {peak} MB")
        # A run of this length overlaps with background jobs, and with the update of the API token's last use.
        assert writes_during(server, lambda: synchronize(server)) <= {"admin tokens", "meerkat_schema", "progress"}
        assert len(roster(log_in(user(server, names[-1])))) == 19
    assert peak < 200
    speed.assert_under("the first synchronization", applied, 600 * len(names) / 20_000)
