"""The data that belongs to no user, and the summary of an account's rooms. `tests/compat/shared_data.rs` checks their effect.

ACME certificates, reset links and idempotency keys are not recorded, because they expire within a year.
"""
import re

from live import register, until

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


def live(server):
    """Writes the records, and returns the values that no command prints."""
    # Accounts that are created after the first deletion have numbered occupant IDs.
    register(server, "sampson")
    server.says("account", "removeUser", "--user", "sampson@localhost")
    for name in ("abram", "balthasar", "potpan"):
        register(server, name)
    server.says("account", "banUser", "--user", "potpan@localhost", "--reason", "He shifts no trencher", "--seconds", CENTURY)
    server.says("domain", "add", "rome.example")
    server.says("domain", "disable", "rome.example")
    fill_block_lists(server)
    moderate_room(server)
    server.says("group", "create", *GROUP, "--room", ROOM, "--reach", "contacts")
    for name in ("abram", "balthasar"):
        server.says("group", "addMember", *GROUP, "--user", f"{name}@localhost")
    until(lambda: not server.says("group", "details", *GROUP)["pending"])
    invitation = server.says("invite", "create", "--domain", "localhost", "--uses", "3", "--group", "Servants")
    occupant_id = talk_in_room(server)
    summarize_rooms(server)
    until(lambda: server.says("session", "countSessions") == 0)
    return {"invitation": re.search("preauth=([^;]+)", invitation["uri"])[1], "occupantId": occupant_id}


def fill_block_lists(server):
    """The PubSub node is deleted after the fetch, so a later server has only the stored copy of its list."""
    server.says("spam", "block", "spam.example")
    server.says("spam", "allow", "friar@spam.example")
    nurse = server.login("nurse", "lists")
    nurse.ask("set", "<pubsub xmlns='http://jabber.org/protocol/pubsub'><publish node='exiles'><item id='exile.example'>"
                     "<report xmlns='urn:xmpp:reporting:1'/></item></publish></pubsub>", SERVICE)
    nurse.leave("anon")
    # A start fetches the lists.
    server.stop()
    server.start()
    until(lambda: server.says("spam", "check", "a@exile.example")["blocked"])
    nurse = server.login("nurse", "lists")
    nurse.ask("set", "<pubsub xmlns='http://jabber.org/protocol/pubsub#owner'><delete node='exiles'/></pubsub>", SERVICE)
    nurse.leave("anon")


def moderate_room(server):
    room = ["--room", LIGHT_ROOM]
    server.says("muc_light", "createRoom", "--mucDomain", "muclight.localhost", "--id", "street",
                "--owner", "balthasar@localhost", "--members", "abram@localhost")
    server.says("muc_light", "sendMessageToRoom", *room, "--from", "balthasar@localhost", "--body", "Part, fools")
    server.says("muc_light", "muteMember", *room, "--user", "abram@localhost", "--seconds", CENTURY, "--reason", "Quarrels")
    server.says("muc_light", "banMember", *room, "--user", "potpan@localhost", "--reason", "Idle")
    server.says("muc_light", "freezeRoom", *room)


def talk_in_room(server):
    """Returns Balthasar's occupant ID."""
    balthasar = server.login("balthasar", "street")
    balthasar.send(f"<presence to='{ROOM}/Balthasar'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
    occupant_id = re.search("<occupant-id [^>]*id='([^']+)'", balthasar.hear("</presence>"))[1]
    balthasar.send(f"<message to='{ROOM}' type='groupchat'><body>Do you bite your thumb at us</body></message>")
    balthasar.hear("your thumb")
    balthasar.leave("anon")
    return occupant_id


def summarize_rooms(server):
    """Reading the conversations stores the summary."""
    conversations = server.says("inbox", "listConversations", "--user", "abram@localhost")
    assert {ROOM, LIGHT_ROOM} <= {one["with"] for one in conversations}, conversations
