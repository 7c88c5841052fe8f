"""Moves a whole MongooseIM installation."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import StanzaError, form_values
from moving.mongooseim import checks, erlang, mnesia, sql
from moving.mongooseim import content as c

SINCE_VERSION_5 = ["domain_settings", "domain_admins", "blocklist", "pubsub_node", "pubsub_item", "pubsub_subscription"]
WITHOUT_DOMAIN = ["users", "last", "rostergroups", "roster_version", "privacy_list", "privacy_default_list", "private_storage"]


def test_mnesia_dump(tmp_path, new_target, log_in):
    target = new_target(c.SETTINGS)
    report = target.import_from("mongooseim", erlang.dump(tmp_path / "dump", mnesia.tables()), "--finish")
    assert report["counts"][DOMAIN]["accounts"] == 5
    checks.state(checks.Users(target, log_in))


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
@pytest.mark.parametrize("source", ["postgres", "mariadb"])
def test_sql_with_tls_and_a_read_only_user(source, store, request, new_target, log_in):
    url = sql.create(request.getfixturevalue(source), sql.tables()).read_only_url()
    url += {"postgres": "?sslmode=require", "mariadb": "?ssl-mode=required"}[source]
    target = new_target(c.SETTINGS, store)
    for arguments in ["--dry-run"], [], ["--finish"]:
        assert "password-of-the-reader" not in str(target.import_from("mongooseim", url, *arguments))

    users = checks.Users(target, log_in)
    checks.inbox(users)
    checks.state(users)
    checks.archives(users)
    assert [item.get("id") for item in users.nurse.items(c.ROMEO, c.BUNDLE)] == ["fresh"]
    assert c.TYBALT in target.ctl("blocklist", "listBlockedUsers", "--domain", DOMAIN)
    for domain, status in ("on.example", "ENABLED"), ("off.example", "DISABLED"):
        details = target.call("domain/domainDetails", domain=domain)
        assert (details["hostType"], details["status"]) == ("tenants", status)
    query, admin = {"query": "{ checkAuth { authStatus } }"}, http.basic("admin@on.example", c.PASSWORD)
    response = http.request(target.ports["graphql-domain"], "POST", "/api/graphql", query, admin)
    assert response.json["data"]["checkAuth"]["authStatus"] == "AUTHORIZED"


@pytest.mark.long
def test_state_in_mnesia_and_archives_in_sql(tmp_path, postgres, new_target, log_in):
    database, dump = sql.create(postgres, sql.archives()), erlang.dump(tmp_path / "dump", mnesia.tables())
    target = new_target(c.SETTINGS, "postgres")
    target.import_from("mongooseim", database.url, dump, "--finish")
    users = checks.Users(target, log_in)
    checks.inbox(users)
    checks.state(users)
    checks.archives(users)


@pytest.mark.long
def test_schema_of_version_4_needs_the_domain(postgres, new_target, log_in):
    database = sql.create(postgres, {name: table for name, table in sql.tables().items() if name not in SINCE_VERSION_5})
    database.execute("".join(f"ALTER TABLE {table} DROP server;" for table in WITHOUT_DOMAIN) + """
        UPDATE rosterusers SET server = 'N';
        ALTER TABLE inbox ALTER box TYPE BOOLEAN USING box = 'archive';
        ALTER TABLE inbox RENAME box TO archive""")
    target = new_target(c.SETTINGS)
    assert "--domain" in target.run_import("mongooseim", database.url, "--dry-run").stderr

    target.import_from("mongooseim", database.url, "--finish", "--domain", DOMAIN)
    users = checks.Users(target, log_in)
    checks.inbox(users)
    checks.state(users)


@pytest.mark.long
@pytest.mark.parametrize("source", ["postgres", "mariadb"])
def test_changes_between_passes(source, request, new_target, log_in):
    database = sql.create(request.getfixturevalue(source), sql.tables())
    database.execute("DELETE FROM inbox")
    target = new_target(c.SETTINGS)

    def archive(messages):
        rows = [sql.from_romeo(second, xml.encode()) for second, xml in messages.items()]
        sql.insert(database, {"mam_message": [sql.MAM_COLUMNS, *rows]})

    archive({second: c.chat(second, c.JULIET) for second in range(10, 1110)})
    target.import_from("mongooseim", database.url)
    # A retraction replaces the earlier row with a tombstone.
    database.execute(f"DELETE FROM mam_message WHERE id = {c.row_id(1109)}")
    archive({1109: sql.TOMBSTONE, 1110: "<message type='chat'><apply-to xmlns='urn:xmpp:fasten:0' id='o1'>"
                                        "<retract xmlns='urn:xmpp:message-retract:0'/></apply-to></message>"})
    target.import_from("mongooseim", database.url)
    archive({1111: c.chat("late", c.JULIET)})
    database.execute("DELETE FROM mam_message WHERE user_id = 2")
    target.import_from("mongooseim", database.url, "--finish")

    users = checks.Users(target, log_in)
    assert users.juliet.mam(after=c.archive_id(1107)).bodies == ["1108", None, None, "late"]
    assert target.call("mam/count", user=c.JULIET)[0]["messages"] == 6 + 1102
    assert users.romeo.mam().ids == []


@pytest.mark.long
@pytest.mark.parametrize("source", ["postgres", "mariadb"])
def test_views_are_read_only_in_place_of_tables(source, request, new_target):
    database = sql.create(request.getfixturevalue(source), sql.accounts())
    database.execute("ALTER TABLE users RENAME TO people; CREATE VIEW users AS SELECT * FROM people;"
                     "CREATE VIEW statistics AS SELECT 1 AS n")
    report = new_target().import_from("mongooseim", database.read_only_url(), "--dry-run", status=1)
    assert report["counts"][DOMAIN]["accounts"] == 5
    assert [loss["locations"] for loss in report["losses"]] == [["table people"]]


@pytest.mark.long
def test_subscriber_of_a_whitelist_node_keeps_access(postgres, new_target, log_in):
    tables, target = sql.tables(), new_target(c.SETTINGS)
    pending, subscribed, outcast = 1, 3, 5
    subscriptions = [("romeo", "", subscribed), ("romeo", "desk", subscribed), ("няня", "", pending), ("paris", "", subscribed)]
    tables["pubsub_subscriptions"] += [(2, name, DOMAIN, resource, state, "s", {}) for name, resource, state in subscriptions]
    tables["pubsub_affiliations"].append((2, "paris", DOMAIN, outcast))
    target.import_from("mongooseim", sql.create(postgres, tables).url, "--finish")
    users = checks.Users(target, log_in)
    assert [item.get("id") for item in users.romeo.items(c.JULIET, c.SECRETS)] == ["potion"]
    for client in users.nurse, users.paris:
        with pytest.raises(StanzaError):
            client.items(c.JULIET, c.SECRETS)


@pytest.mark.long
def test_push_service_receives_the_old_options(postgres, new_target, log_in):
    # A client stands in for the push service.
    registrations = ["owner_jid node pubsub_jid form", (c.JULIET, "phone", f"{c.NURSE}/desk", c.PUSH_FORM)]
    database, target = sql.create(postgres, sql.accounts() | {"event_pusher_push_subscription": registrations}), new_target()
    target.import_from("mongooseim", database.url, "--finish")
    service = log_in(target.start(), c.NURSE, c.PASSWORD)
    log_in(target, c.ROMEO, c.PASSWORD).say(c.JULIET, "Wake up")
    notification = service.sees(lambda stanza: stanza.xml.findall("*/{*}publish[@node='phone']"), "a push notification")
    assert form_values(notification.xml.find("*/{*}publish-options"))["device_id"] == [c.PUSH_FORM["device_id"]]


@pytest.mark.long
def test_scram_record_of_old_releases(tmp_path, new_target, log_in):
    salt, *keys = c.scram("sha1")
    accounts = ["us password", (("juliet", DOMAIN), (erlang.Atom("scram"), *keys, salt, c.ITERATIONS))]
    target = new_target({"auth": {"mechanisms": ["SCRAM-SHA-1"]}})
    target.import_from("mongooseim", erlang.dump(tmp_path / "dump", {"passwd": accounts}), "--finish")
    log_in(target.start(), c.JULIET, c.PASSWORD)
