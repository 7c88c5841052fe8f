"""Exports in the formats of Tigase and Openfire, and the marks with which servers disable an account."""
import json
from base64 import b64encode
from collections.abc import Callable
from pathlib import Path

import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import PUBSUB, Session, StanzaError, form
from moving.mongooseim import content
from moving.target import Target
from moving.xep0227 import JULIET, PASSWORD, ROMEO, archive, document, message, user

NewTarget, LogIn = Callable[..., Target], Callable[..., Session]

NAMESPACES = "xmlns='urn:xmpp:pie:0' xmlns:xi='http://www.w3.org/2001/XInclude'"
TIGASE = "xmlns:tigase='tigase:xep-0227:user:0'"
PROSODY = "xmlns:p='http://prosody.im/protocol/extended-xep0227'"
NODE = "urn:example:diary"


def scram_credentials(variant: int) -> str:
    salt, stored_key, server_key = content.scram(f"sha{variant}")
    return (f"<scram-credentials xmlns='urn:xmpp:pie:0#scram' mechanism='SCRAM-SHA-{variant}'>"
            f"<iter-count>{content.ITERATIONS}</iter-count><salt>{salt}</salt>"
            f"<server-key>{server_key}</server-key><stored-key>{stored_key}</stored-key></scram-credentials>")


def tigase_pep(domains: str = "", events: str = "") -> str:
    fields = {"pubsub#node_type": "leaf", "pubsub#title": "", "pubsub#max_items": 10, "pubsub#collection": "",
              "pubsub#access_model": "open", "pubsub#domains": domains, "tigase#presence_expired": 0}
    return (f"<pubsub xmlns='{PUBSUB}#owner'><configure node='{NODE}'>{form(f'{PUBSUB}#node_config', fields)}</configure>"
            f"<affiliations node='{NODE}'><affiliation jid='nurse@{DOMAIN}' affiliation='publish_only'/></affiliations></pubsub>"
            f"<pubsub xmlns='{PUBSUB}'><items node='{NODE}'>"
            f"<item id='monday' xmlns:tigase='tigase:xep-0227:pubsub:0' tigase:stableId='1'><entry xmlns='{NODE}'/></item>"
            f"</items><archive xmlns='urn:xmpp:pie:0#mam' node='{NODE}'>{events}</archive></pubsub>")


def tigase_export(top: Path, pep: str) -> Path:
    """Writes Juliet with SCRAM credentials and data, and Romeo with a plain password and empty sections."""
    def include(name: str, xml: str) -> str:
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(f"<?xml version='1.0' encoding='UTF-8'?>\n{xml}")
        return f"<xi:include href='{name}'/>\n"

    def account(name: str, credentials: str, nodes: str, messages: str) -> str:
        sections = credentials + include(f"{DOMAIN}/{name}/pep.xml", nodes) + include(f"{DOMAIN}/{name}/archive.xml", messages)
        return include(f"{DOMAIN}/{name}.xml",
                       f"<user {NAMESPACES} name='{name}' {TIGASE} tigase:status='active'>{sections}</user>")

    plain = ("<plain-credentials xmlns='tigase:xep-0227:sasl:0#plain' mechanism='PLAIN'>"
             f"<password>{b64encode(PASSWORD.encode()).decode()}</password></plain-credentials>")
    juliet = account("juliet", "".join(map(scram_credentials, (1, 256, 512))), pep,
                     archive([("5f0c2a1e-7b3d-4c58-9e21-0a6d4b8f3c77", 1_704_100_001_000_000, message("hello"))]))
    romeo = account("romeo", plain, f"<pubsub xmlns='{PUBSUB}#owner'></pubsub><pubsub xmlns='{PUBSUB}'></pubsub>", archive([]))
    host = include(f"{DOMAIN}.xml", f"<host {NAMESPACES} jid='{DOMAIN}'>{juliet}{romeo}</host>")
    include("server-data.xml", f"<server-data {NAMESPACES}>{host}</server-data>")
    return top


@pytest.mark.parametrize("entry", [".", pytest.param("server-data.xml", marks=pytest.mark.long)])
def test_tigase_export_imports_whole(new_target: NewTarget, log_in: LogIn, tmp_path: Path, entry: str) -> None:
    target = new_target()
    assert target.import_from("xep-0227", tigase_export(tmp_path / "export", tigase_pep()) / entry, "--finish")["losses"] == []
    assert log_in(target.start(), JULIET, content.PASSWORD).mam().bodies == ["hello"]
    assert [item.get("id") for item in log_in(target, ROMEO, PASSWORD).items(JULIET, NODE)] == ["monday"]


@pytest.mark.long
def test_node_for_certain_domains_becomes_private(new_target: NewTarget, log_in: LogIn, tmp_path: Path) -> None:
    target, export = new_target(), tigase_export(tmp_path / "export", tigase_pep("capulet.example", "<result/>" * 2))
    report = target.import_from("xep-0227", export, "--finish", "--accept-losses")
    assert {loss["subject"]: loss["count"] for loss in report["losses"]} == {"PubSub settings": 1, "archived PubSub events": 2}
    with pytest.raises(StanzaError):
        log_in(target.start(), ROMEO, PASSWORD).items(JULIET, NODE)
    assert len(log_in(target, JULIET, content.PASSWORD).items(JULIET, NODE)) == 1


@pytest.mark.parametrize("href", ["../outside.xml", "link"])
def test_include_from_the_top_stays_in_the_export(new_target: NewTarget, tmp_path: Path, href: str) -> None:
    export = tigase_export(tmp_path / "export", f"<xi:include {NAMESPACES} href='{href}'/>")
    (tmp_path / "outside.xml").write_text(tigase_pep())
    (export / "link").symlink_to(tmp_path / "outside.xml")
    done = new_target().run_import("xep-0227", export, "--dry-run")
    assert done.returncode == 1 and "outside the export's directory" in done.stderr


def test_accounts_that_could_not_log_in_are_banned(new_target: NewTarget, tmp_path: Path) -> None:
    active = ["active", "vip", "paid", "undefined_active"]
    inactive = ["disabled", "banned", "pending", "system", "spam", "undefined_inactive", "future"]
    marks = {status: f"{TIGASE} tigase:status='{status}'" for status in active + inactive} | {
        "paris": f"{PROSODY} p:disabled='true'",
        "nurse": f"{PROSODY} p:disabled='false' p:created='1700000000' p:updated='1700000001'",
        "sampson": "password='BANNED_ACCOUNT--20240101--123--Brawling'"}
    tybalt = user("tybalt", "<query xmlns='jabber:iq:private'><banned xmlns='jabber:ejabberd:banned'/></query>")
    file, target = tmp_path / "export.xml", new_target()
    file.write_text(document(tybalt, *(f"<user name='{name}' {mark}/>" for name, mark in marks.items())))
    target.import_from("xep-0227", file, "--finish")
    target.start()
    accounts = {name: json.loads(target.ctl("account", "exportData", "--user", f"{name}@{DOMAIN}"))["account"]
                for name in [*marks, "tybalt"]}
    assert [name for name, account in accounts.items() if account["banned"] is None] == [*active, "nurse"]
    assert "Status in Tigase: spam" in str(accounts["spam"]["banned"])
    assert accounts["nurse"]["created"].startswith("2023-11-14")


def test_unknown_attributes_are_reported_without_values(new_target: NewTarget, tmp_path: Path) -> None:
    file = tmp_path / "export.xml"
    export = document("<user name='juliet' xml:base='juliet.xml' xmlns:e='urn:example' e:locked='confidential'/>")
    file.write_text(export.replace("<host ", "<host suspended='confidential' "))
    report = new_target().import_from("xep-0227", file, "--dry-run", status=1)
    host, account = (loss["reason"] for loss in report["losses"])
    assert "`suspended`" in host and "`locked` in the namespace urn:example" in account
    assert "confidential" not in str(report)


def test_user_name_is_not_imported_as_the_password(new_target: NewTarget, log_in: LogIn, tmp_path: Path) -> None:
    file, target = tmp_path / "export.xml", new_target()
    file.write_text(document("<user name='juliet' password='juliet'/>", user("romeo")))
    report = target.import_from("xep-0227", file, "--finish", "--accept-losses")
    [loss] = report["losses"]
    assert (loss["subject"], loss["count"]) == ("passwords", 1) and "Openfire" in loss["reason"]
    assert any("changeUserPassword" in advice["message"] for advice in report["advice"])
    log_in(target.start(), ROMEO, PASSWORD)
    assert not target.call("account/checkPassword", user=JULIET, password="juliet")["correct"]
    target.call("account/changeUserPassword", user=JULIET, newPassword=PASSWORD)
    log_in(target, JULIET, PASSWORD)
