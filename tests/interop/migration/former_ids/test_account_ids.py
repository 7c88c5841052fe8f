"""The imported messages of an account keep their archive IDs."""
import json
import subprocess
import uuid

import pytest
from meerkat_tests.messages import send
from meerkat_tests.programs import MEERKAT
from meerkat_tests.waiting import TIMEOUT
from meerkat_tests.xmpp import MAM, PUBSUB, StanzaError
from moving.xep0227 import JULIET, PASSWORD, ROMEO, SID, archive, delay, document, message, stanza_ids, user
from ports import free_port

STORES = ["sqlite", pytest.param("postgres", marks=pytest.mark.long)]
COLD = {"modules": {"mam": {"cold": {"store": "disk"}}}}
DAY = 86_400_000_000
# Pairs of messages share a millisecond. The pairs are 20 days apart, from January 2024.
TIMES = [1_704_100_000_123_100 + number // 2 * 20 * DAY + number % 2 * 500 for number in range(8)]


def mongooseim_id(time):
    return "".join("0123456789ABCDEFGHIJKLMNOPQRSTUV"[(time << 8 | 3) >> shift & 31] for shift in range(55, -1, -5))


# ejabberd's, MongooseIM's, Prosody's, and two that contain another time than their message has.
IDS = [*map(str, TIMES[:2]), *map(mongooseim_id, TIMES[2:4]), *(str(uuid.UUID(int=time)) for time in TIMES[4:6]),
       str(TIMES[6] + 900_000), mongooseim_id(TIMES[7] + 900_000)]


@pytest.fixture
def export(tmp_path):
    """Romeo has sent eight messages, of which the last is also in Juliet's offline queue."""
    messages = [message(f"old {number}") for number in range(8)]
    offline = message("old 7", f"<stanza-id xmlns='{SID}' by='{JULIET}' id='{IDS[7]}'/>{delay(TIMES[7])}")
    juliet = user("juliet", archive(zip(IDS, TIMES, messages, strict=True)), f"<offline-messages>{offline}</offline-messages>")
    romeo = user("romeo", archive((f"sent-{number}", TIMES[number], messages[number]) for number in range(8)))
    (tmp_path / "export.xml").write_text(document(juliet, romeo))
    return tmp_path / "export.xml"


@pytest.fixture
def moved(new_target, export):
    def start(store, settings=None):
        target = new_target(settings, store)
        target.import_from("xep-0227", export, "--finish")
        return target.start()
    return start


def assert_ids_are_valid(juliet):
    """Adds a message after the border, and queries the archive with every ID."""
    juliet.say(ROMEO, "new")
    juliet.say(juliet.jid, "saved")
    juliet.hears("saved")
    ids = juliet.mam().ids
    assert ids[:8] == IDS and len(ids) >= 10
    for index, id in enumerate(ids[:9]):
        assert juliet.mam(after=id).ids == ids[index + 1:]
        assert juliet.mam(before=id, max=3).ids == ids[max(0, index - 3):index]
    assert juliet.mam(before="", max=len(ids) - 6).ids == ids[6:]
    assert juliet.mam(fields={"after-id": IDS[0], "before-id": IDS[5]}).ids == IDS[1:5]
    assert juliet.mam(fields={"from-id": IDS[3], "to-id": IDS[6]}).ids == IDS[3:7]
    assert juliet.mam(fields={"ids": IDS[4]}).bodies == ["old 4"]
    fin = juliet.set(f"<query xmlns='{MAM}'><set xmlns='http://jabber.org/protocol/rsm'><max>3</max></set></query>")
    assert (fin.findtext("*/{*}first"), fin.findtext("*/{*}last")) == (IDS[0], IDS[2])
    assert [edge.get("id") for edge in juliet.get(f"<metadata xmlns='{MAM}'/>")] == [IDS[0], ids[-1]]
    assert_unknown_ids(juliet, ids)


def assert_unknown_ids(juliet, ids):
    for time, position in [(TIMES[0] - DAY, 0), (TIMES[0] + 1, 1), (TIMES[3] + DAY, 4), (10 ** 16 - 1, len(ids))]:
        assert juliet.mam(after=time).ids == ids[position:]
        assert juliet.mam(before=time).ids == ids[:position]
    for fields in [{"after-id": "sent-1"}, {"after-id": mongooseim_id(TIMES[2] + 1)}, {"ids": TIMES[0] + 1}]:
        with pytest.raises(StanzaError, match="item-not-found"):
            juliet.mam(fields=fields)


def retract(romeo, id):
    romeo.send(f"<message xmlns='jabber:client' type='chat' to='{JULIET}'>"
               f"<retract xmlns='urn:xmpp:message-retract:1' id='{id}'/></message>")
    romeo.sync()


def database_command(target, *words):
    target.ctl("db", *words, "--config", target.config, "--data", target.data)


@pytest.mark.parametrize("store", STORES)
def test_clients_continue_from_former_ids(moved, log_in, store):
    juliet = log_in(moved(store), JULIET, PASSWORD)
    offline = juliet.hears("old 7").xml
    assert stanza_ids(offline) == [IDS[7]]
    assert [element.get("stamp")[:10] for element in offline.findall("{*}delay")] == ["2024-03-01"]
    assert_ids_are_valid(juliet)


@pytest.mark.long
@pytest.mark.parametrize("store", STORES)
def test_retraction_replaces_every_copy_and_keeps_its_id(moved, log_in, store):
    target = moved(store)
    romeo = log_in(target, ROMEO, PASSWORD)
    retract(romeo, "old 7")
    juliet = log_in(target, JULIET, PASSWORD)
    juliet.sees(lambda stanza: stanza.xml.find("{*}retract") is not None, "the retraction")
    assert "old 7" not in juliet.bodies()
    for client, id in [(juliet, IDS[7]), (romeo, "sent-7")]:
        page = client.mam(fields={"ids": id})
        assert (page.ids, page.bodies) == ([id], [None])


@pytest.mark.long
def test_retraction_may_name_a_former_id(moved, log_in):
    romeo = log_in(moved("sqlite"), ROMEO, PASSWORD)
    retraction = "<retract xmlns='urn:esl:message-retract-by-stanza-id:0'/>"
    send(romeo, JULIET, f"<apply-to xmlns='urn:xmpp:fasten:0' id='sent-3'>{retraction}</apply-to>")
    assert romeo.mam().bodies[2:5] == ["old 2", None, "old 4"]


@pytest.mark.long
@pytest.mark.parametrize("store", STORES)
def test_former_ids_survive_the_cold_archive(moved, log_in, store):
    target = moved(store, COLD)
    juliet = log_in(target, JULIET, PASSWORD)
    assert target.call("mam/cold/move", before="2025-01-01T00:00:00Z")["entries"] == 16
    retract(log_in(target, ROMEO, PASSWORD), "old 5")
    assert_ids_are_valid(juliet)
    assert juliet.mam(fields={"ids": IDS[5]}).bodies == [None]


@pytest.mark.long
def test_former_ids_survive_backup_and_copy(moved, new_target, log_in, postgres, tmp_path):
    database_command(moved("sqlite"), "backup", tmp_path / "backup")
    target = new_target()
    database_command(target, "restore", tmp_path / "backup")
    assert_ids_are_valid(log_in(target.start(), JULIET, PASSWORD))
    target.stop()
    target.postgres_url = postgres.create_database().url
    target.configure()
    database_command(target, "copy", "--from", "sqlite", "--to", "postgres")
    assert_ids_are_valid(log_in(target.start(), JULIET, PASSWORD))


@pytest.mark.long
@pytest.mark.parametrize("id", [IDS[0], IDS[4]], ids=["by time", "by index"])
def test_paging_passes_a_repeated_id(moved, export, log_in, id):
    export.write_text(document(user("juliet", archive((one, TIMES[0], message("old")) for one in ["first", id, id, "last"]))))
    juliet = log_in(moved("sqlite"), JULIET, PASSWORD)
    assert (juliet.mam(before=id).ids, juliet.mam(after=id).ids) == (["first"], ["last"])


@pytest.mark.long
def test_inbox_and_displayed_marks_use_former_ids(moved, log_in):
    juliet = log_in(moved("sqlite", {"modules": {"inbox": {"enabled": True}}}), JULIET, PASSWORD)

    def inbox():
        since = len(juliet.stanzas)
        juliet.get("<inbox xmlns='urn:xmpp:inbox:1'/>")
        return [(entry.get("id"), entry.get("unread"))
                for stanza in juliet.stanzas[since:] for entry in stanza.xml.findall("{*}entry")]

    assert inbox() == [(IDS[7], "8")]
    node = "urn:xmpp:mds:displayed:0"
    mark = f"<displayed xmlns='{node}'><stanza-id xmlns='{SID}' by='{JULIET}' id='{IDS[4]}'/></displayed>"
    juliet.set(f"<pubsub xmlns='{PUBSUB}'><publish node='{node}'><item id='{ROMEO}'>{mark}</item></publish></pubsub>")
    assert inbox() == [(IDS[7], "3")]


@pytest.mark.long
def test_flexible_retrieval_and_admin_commands_show_former_ids(moved, log_in):
    target = moved("sqlite")
    assert [entry["stanza_id"] for entry in target.call("stanza/getLastMessages", caller=JULIET)["stanzas"]] == IDS
    data = json.loads(target.ctl("account", "exportData", "--user", JULIET))
    assert [entry["id"] for entry in data["archive"] + data["waiting"]] == [*IDS, IDS[7]]
    juliet = log_in(target, JULIET, PASSWORD, is_available=False)
    request = "<offline xmlns='http://jabber.org/protocol/offline'>{}</offline>".format
    juliet.get(request("<fetch/>"))
    fetched = juliet.hears("old 7").xml
    assert stanza_ids(fetched) == [IDS[7]]
    node = fetched.find("{*}offline/{*}item").get("node")
    juliet.set(request(f"<item action='remove' node='{node}'/>"))


@pytest.mark.long
@pytest.mark.parametrize("store", STORES)
@pytest.mark.parametrize("is_clustered", [False, True])
def test_server_refuses_an_unfinished_import(new_target, export, log_in, store, is_clustered):
    cluster = {"node": "first@127.0.0.1", "listen": f"127.0.0.1:{free_port()}", "cookie": "the secret of this cluster"}
    target = new_target({"cluster": cluster} if is_clustered else None, store)
    target.import_from("xep-0227", export)
    command = [MEERKAT, "--config", target.config, "--data", target.data]
    done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
    assert done.returncode == 1 and "--finish" in done.stderr
    target.import_from("xep-0227", export, "--finish")
    assert_ids_are_valid(log_in(target.start(), JULIET, PASSWORD))
    if is_clustered:
        joining = new_target()
        joining.postgres_url = target.postgres_url
        second = {"node": "second@127.0.0.1", "listen": f"127.0.0.1:{free_port()}", "seeds": [cluster["listen"]]}
        joining.configure({"cluster": cluster | second})
        assert_ids_are_valid(log_in(joining.start(), JULIET, PASSWORD, resource="phone"))
