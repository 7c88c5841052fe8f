"""The data that belongs to no user, and the summary of an account's rooms. `tests/compat/shared_data.rs` checks their effect.

ACME certificates, reset links and idempotency keys are not recorded, because they expire within a year.
"""
import re

from meerkat_tests.waiting import eventually
from users import log_in, register, wait_for_sessions

ROOM, LIGHT_ROOM, SERVICE = "servants@conference.localhost", "street@muclight.localhost", "pubsub.localhost"
GROUP = ["--domain", "localhost", "--name", "Servants"]
CENTURY = str(100 * 365 * 86_400)
CONFIGURATION = """\
[modules.register]
keep_deleted_days = 36500
[[modules.spam.list]]
service = "pubsub.localhost"
node = "exiles"
"""
STORED = [
    ["group", "list", "--domain", "localhost"], ["group", "details", *GROUP],
    ["spam", "list"], *(["spam", "check", jid] for jid in ("a@spam.example", "friar@spam.example", "a@exile.example")),
    ["account", "getBan", "--user", "potpan@localhost"], ["muc_light", "getRoomModeration", "--room", LIGHT_ROOM],
    ["inbox", "listConversations", "--user", "abram@localhost"],
]


async def record(server):
    """Writes the records, and returns the values that no command prints."""
    # Accounts that are created after the first deletion have numbered occupant IDs.
    register(server, "sampson")
    server.call("account", "removeUser", "--user", "sampson@localhost")
    for name in ("abram", "balthasar", "potpan"):
        register(server, name)
    server.call("account", "banUser", "--user", "potpan@localhost", "--reason", "He shifts no trencher", "--seconds", CENTURY)
    server.call("domain", "add", "rome.example")
    server.call("domain", "disable", "rome.example")
    await fill_block_lists(server)
    moderate_room(server)
    server.call("group", "create", *GROUP, "--room", ROOM, "--reach", "contacts")
    for name in ("abram", "balthasar"):
        server.call("group", "addMember", *GROUP, "--user", f"{name}@localhost")
    eventually(lambda: not server.call("group", "details", *GROUP)["pending"])
    invitation = server.call("invite", "create", "--domain", "localhost", "--uses", "3", "--group", "Servants")
    occupant_id = await talk_in_room(server)
    summarize_rooms(server)
    wait_for_sessions(server, 0)
    return {"invitation": re.search("preauth=([^;]+)", invitation["uri"])[1], "occupantId": occupant_id}


async def fill_block_lists(server):
    """The PubSub node is deleted after the fetch, so a later server has only the stored copy of its list."""
    server.call("spam", "block", "spam.example")
    server.call("spam", "allow", "friar@spam.example")
    nurse = await log_in(server, "nurse", "lists")
    await nurse.ask("set", "<pubsub xmlns='http://jabber.org/protocol/pubsub'><publish node='exiles'><item id='exile.example'>"
                           "<report xmlns='urn:xmpp:reporting:1'/></item></publish></pubsub>", SERVICE)
    await nurse.leave("anon")
    # A start fetches the lists.
    server.stop()
    server.start()
    eventually(lambda: server.call("spam", "check", "a@exile.example")["blocked"])
    nurse = await log_in(server, "nurse", "lists")
    await nurse.ask("set", "<pubsub xmlns='http://jabber.org/protocol/pubsub#owner'><delete node='exiles'/></pubsub>", SERVICE)
    await nurse.leave("anon")


def moderate_room(server):
    room = ["--room", LIGHT_ROOM]
    server.call("muc_light", "createRoom", "--mucDomain", "muclight.localhost", "--id", "street",
                "--owner", "balthasar@localhost", "--members", "abram@localhost")
    server.call("muc_light", "sendMessageToRoom", *room, "--from", "balthasar@localhost", "--body", "Part, fools")
    server.call("muc_light", "muteMember", *room, "--user", "abram@localhost", "--seconds", CENTURY, "--reason", "Quarrels")
    server.call("muc_light", "banMember", *room, "--user", "potpan@localhost", "--reason", "Idle")
    server.call("muc_light", "freezeRoom", *room)


async def talk_in_room(server):
    """Returns Balthasar's occupant ID."""
    balthasar = await log_in(server, "balthasar", "street")
    balthasar.send(f"<presence to='{ROOM}/Balthasar'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
    occupant_id = (await balthasar.wait_for("occupant-id")).find("{*}occupant-id").get("id")
    balthasar.send(f"<message to='{ROOM}' type='groupchat'><body>Do you bite your thumb at us</body></message>")
    await balthasar.wait_for("your thumb")
    await balthasar.leave("anon")
    return occupant_id


def summarize_rooms(server):
    """Reading the conversations stores the summary."""
    conversations = server.call("inbox", "listConversations", "--user", "abram@localhost")
    assert {ROOM, LIGHT_ROOM} <= {one["with"] for one in conversations}, conversations
