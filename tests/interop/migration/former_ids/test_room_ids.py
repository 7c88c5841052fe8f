"""The imported messages of a room keep their archive IDs, and hide their senders' real JIDs."""
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import MUC, form
from moving.xep0227 import JULIET, PASSWORD, ROMEO, stanza_ids

pytestmark = pytest.mark.long

ROOM, NURSE = f"verona@conference.{DOMAIN}", f"nurse@{DOMAIN}"
RETRACTION = "urn:xmpp:message-retract:1"
IDS = ["former-0", "former-1", "former-2"]


def logged_message(number, jid=None):
    sender = f'{{name="x"; attr={{xmlns="{MUC}#user"}}; {{name="item"; attr={{jid="{jid}/old"}}}}}}' if jid else ""
    return (f'item({{key="{IDS[number]}"; when={1_704_100_000 + number}; with="message<groupchat"; name="message"; '
            f'attr={{from="{ROOM}/Mask"; type="groupchat"}}; {{name="body"; attr={{}}; "old {number}"}}; {sender}}});\n')


@pytest.fixture(params=["sqlite", "postgres"])
def target(request, new_target, log_in, tmp_path):
    """Imports a room from Prosody's files, which lack the sender of its last message, and makes it semi-anonymous."""
    files = {f"example%2ecom/accounts/{name}.dat": f'return {{password="{PASSWORD}"}};' for name in ("juliet", "romeo", "nurse")}
    files["conference%2eexample%2ecom/config/verona.dat"] = (
        f'return {{_jid="{ROOM}"; _data={{persistent=true; whois="anyone"}}; ["{JULIET}"]="owner"; ["{NURSE}"]="member"}};')
    log = logged_message(0, ROMEO) + logged_message(1, ROMEO) + logged_message(2)
    files["conference%2eexample%2ecom/muc_log/verona.list"] = log
    for name, text in files.items():
        path = tmp_path / "prosody" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    target = new_target({"modules": {"inbox": {"enabled": True}}}, request.param)
    target.import_from("prosody", tmp_path / "prosody", "--finish")
    anonymous = form(f"{MUC}#roomconfig", {"muc#roomconfig_whois": "moderators"})
    log_in(target.start(), JULIET, PASSWORD, resource="setup").set(f"<query xmlns='{MUC}#owner'>{anonymous}</query>", ROOM)
    return target


def post(client, id, payload):
    """Sends a message to the room, and returns its reflection or error."""
    client.send(f"<message xmlns='jabber:client' type='groupchat' to='{ROOM}' id='{id}'>{payload}</message>")
    return client.sees(lambda stanza: stanza.xml.get("id") == id, id)


def test_history_archive_and_inbox_use_former_ids(target, log_in):
    nurse = log_in(target, NURSE, PASSWORD)
    assert [stanza_ids(stanza.xml) for stanza in nurse.join(ROOM, "Nurse") if stanza.body] == [[id] for id in IDS]
    assert nurse.mam(ROOM, after=IDS[0]).ids == IDS[1:]
    assert [entry["stanza_id"] for entry in target.call("muc/getRoomMessages", room=ROOM)["stanzas"]] == IDS
    post(nurse, "marker", f"<displayed xmlns='urn:xmpp:chat-markers:0' id='{IDS[1]}'/><store xmlns='urn:xmpp:hints'/>")
    nurse.get("<inbox xmlns='urn:xmpp:inbox:1'/>")
    [entry] = [entry for stanza in nurse.stanzas for entry in stanza.xml.findall("{*}entry")]
    assert (entry.get("id"), entry.get("unread")) == (IDS[2], "1")
    assert not any(ROMEO.encode() in ET.tostring(stanza.xml) for stanza in nurse.stanzas)
    for_owner = log_in(target, JULIET, PASSWORD).mam(ROOM, max=3).messages
    senders = [[item.get("jid") for item in one.message.findall("{*}x/{*}item")] for one in for_owner]
    assert senders == [[f"{ROMEO}/old"]] * 2 + [[]]


def test_tombstones_keep_former_ids(target, log_in):
    romeo, juliet = (log_in(target, jid, PASSWORD) for jid in (ROMEO, JULIET))
    first = next(stanza for stanza in romeo.join(ROOM, "Mask") if stanza.body)
    retraction = post(romeo, "own", f"<retract xmlns='{RETRACTION}' id='{IDS[0]}'/>")
    assert retraction.xml.find("{*}occupant-id").attrib == first.xml.find("{*}occupant-id").attrib
    # The same nick does not prove authorship.
    assert post(romeo, "unknown", f"<retract xmlns='{RETRACTION}' id='{IDS[2]}'/>").type == "error"
    juliet.join(ROOM, "Juliet")
    juliet.set(f"<moderate xmlns='urn:xmpp:message-moderate:1' id='{IDS[2]}'><retract xmlns='{RETRACTION}'/></moderate>", ROOM)
    page = juliet.mam(ROOM, max=3)
    assert (page.ids, page.bodies) == (IDS, [None, "old 1", None])
    assert juliet.mam(ROOM, before=IDS[2]).ids == IDS[:2]
    history = [stanza for stanza in log_in(target, NURSE, PASSWORD).join(ROOM, "Nurse") if stanza.name == "message"]
    assert [stanza_ids(stanza.xml) for stanza in history[:3]] == [[id] for id in IDS]
