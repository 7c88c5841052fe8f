"""`inbox/listConversations`, `countUnread` and `markAsRead`. See docs/integrate/conversations.md."""
import random
from dataclasses import dataclass

import pytest
import speed
from meerkat_tests.databases import PostgresServer
from meerkat_tests.messages import change, received, send
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import PUBSUB, Session
from support.large_database import call_all, fill_inbox, timed_call
from support.rooms import light_room, muc_room, refusal

MDS = "urn:xmpp:mds:displayed:0"
CONVERSATION = "erlang-solutions.com:xmpp:inbox:0#conversation"
MARKER = "<displayed xmlns='urn:xmpp:chat-markers:0' id='1'/><store xmlns='urn:xmpp:hints'/>"
KINDS = ["chat", "muc_light", "muc"]


@dataclass
class Talk:
    """Juliet's conversation with `peer`, in which Romeo writes."""
    kind: str
    juliet: Session
    romeo: Session
    peer: str

    @classmethod
    def start(cls, server, log_in, kind):
        juliet, romeo = log_in(server.account("juliet")), log_in(server.account("romeo"))
        talk = cls(kind, juliet, romeo, romeo.account.jid)
        if kind == "muc_light":
            talk.peer = light_room(server, romeo.account, juliet.account)
        elif kind == "muc":
            talk.peer = muc_room(server, juliet.account)
            juliet.join(talk.peer, "Juliet")
            romeo.join(talk.peer, "Romeo")
        talk.reply("<body>Hello</body>")
        return talk

    @property
    def archive(self):
        return self.juliet.account.jid if self.kind == "chat" else self.peer

    @property
    def type(self):
        return "chat" if self.kind == "chat" else "groupchat"

    def write(self, body, extra=""):
        """Returns the IDs with which Juliet's client receives Romeo's message."""
        id = send(self.romeo, self.archive, f"<body>{body}</body>{extra}", self.type)
        return {"id": id, "stanzaId": received(self.juliet, id).xml.find("{*}stanza-id").get("id")}

    def reply(self, children):
        received(self.romeo, send(self.juliet, self.peer, children, self.type))

    def reference(self, message):
        return message["id" if self.kind == "chat" else "stanzaId"]

    def entry(self):
        [entry] = conversations(self.juliet.account)
        return entry

    def mark(self, **arguments):
        return mark(self.juliet.account, self.peer, **arguments)


@pytest.fixture(params=KINDS)
def talk(request, server, log_in):
    return Talk.start(server, log_in, request.param)


def conversations(account, **arguments):
    return account.server.call("inbox/listConversations", user=account.jid, **arguments)


def counts(account, **arguments):
    return [(entry["with"], entry["unread"]) for entry in conversations(account, **arguments)]


def mark(account, peer, **arguments):
    return account.server.call("inbox/markAsRead", user=account.jid, **{"with": peer}, **arguments)["unread"]


def notify(account, sender):
    return account.server.call("stanza/sendMessage", **{"from": sender}, to=account.jid, body="Hi", allowUnknownSender=True)


def send_to_room(author, room, children):
    header = f"from='{author.jid}' to='{room}' type='groupchat'"
    author.server.call("stanza/sendStanza", stanza=f"<message {header}>{children}</message>")


def test_clients_and_the_api_share_the_read_position(talk):
    juliet, messages = talk.juliet, [talk.write(number) for number in range(6)]
    entry = talk.entry()
    assert (entry["with"], entry["kind"], entry["unread"]) == (talk.peer, talk.kind, 6)
    sender = f"{talk.peer}/Romeo" if talk.kind == "muc" else talk.romeo.account.jid
    assert entry["lastMessage"].items() >= {**messages[5], "sender": sender, "body": "5"}.items()
    assert talk.kind != "muc" or talk.romeo.account.jid not in str(entry)

    talk.reply(f"<displayed xmlns='urn:xmpp:chat-markers:0' id='{talk.reference(messages[0])}'/>")
    assert talk.entry()["unread"] == 5
    position = f"<stanza-id xmlns='urn:xmpp:sid:0' by='{talk.archive}' id='{messages[1]['stanzaId']}'/>"
    item = f"<item id='{talk.peer}'><displayed xmlns='{MDS}'>{position}</displayed></item>"
    juliet.set(f"<pubsub xmlns='{PUBSUB}'><publish node='{MDS}'>{item}</publish></pubsub>")
    assert talk.entry()["unread"] == 4

    juliet.set(f"<pubsub xmlns='{PUBSUB}'><subscribe node='{MDS}' jid='{juliet.jid}'/></pubsub>")
    assert talk.mark(upTo=messages[2]["id"]) == 3
    assert talk.mark(upTo=messages[3]["stanzaId"]) == 2
    assert talk.mark(upTo=messages[0]["id"]) == 2
    [item] = juliet.items(juliet.account.jid, MDS)
    assert item.find("*/*").attrib == {"by": talk.archive, "id": messages[3]["stanzaId"]}
    newest = talk.write("newest")
    assert talk.entry()["unread"] == 3
    assert talk.mark() == 0
    event = f"{{*}}event/*/*[@id='{talk.peer}']/*/*[@id='{newest['stanzaId']}']"
    juliet.sees(lambda stanza: stanza.xml.find(event) is not None, "the read position")
    juliet.sees(lambda stanza: stanza.xml.findtext(f"*/{{{CONVERSATION}}}read") == "true", "the inbox update")
    assert juliet.get("<inbox xmlns='urn:xmpp:inbox:1'/>").get("all-unread") == "0"


@pytest.mark.long
def test_edits_and_retractions_of_a_client(talk):
    talk.mark(upTo=talk.write("read")["id"])
    message = talk.write("secret one")
    before = talk.entry()["lastMessage"]
    talk.write("secret two", f"<replace xmlns='urn:xmpp:message-correct:0' id='{message['id']}'/>")
    entry = talk.entry()
    assert entry["unread"] == 1
    changes = {"body": "secret two", "content": before["content"] | {"body": "secret two"}, "edited": True}
    assert entry["lastMessage"] | {"stanza": ""} == before | {"stanza": ""} | changes
    talk.write("fallback", f"<retract xmlns='urn:xmpp:message-retract:1' id='{talk.reference(message)}'/>")
    entry = talk.entry()
    assert entry["unread"] == 0 and "secret" not in str(entry)
    assert entry["lastMessage"].items() >= {**message, "body": None, "removed": True}.items()


def test_edits_removals_and_system_messages_of_a_backend(server, talk):
    def shown():
        entry = talk.entry()
        return entry["unread"], entry["lastMessage"]["body"]

    def edit_and_remove():
        id = talk.entry()["lastMessage"]["stanzaId"]
        server.call("message/edit", archive=talk.archive, id=id, body="secret two")
        assert shown() == (1, "secret two")
        server.call("message/remove", archive=talk.archive, id=id)
        assert shown() == (0, None) and "secret" not in str(talk.entry())

    talk.write("secret one")
    edit_and_remove()
    if talk.kind != "chat":
        server.call(f"{talk.kind}/sendSystemMessage", room=talk.peer, body="secret notice")
        assert shown() == (1, "secret notice") and talk.entry()["lastMessage"]["sender"] == talk.peer
        edit_and_remove()


def test_pages_filter_and_totals(server):
    juliet, peers = server.account("juliet"), [f"shop{number}@{DOMAIN}" for number in range(30)]
    assert conversations(juliet) == []
    for peer in peers:
        notify(juliet, peer)
    assert mark(juliet, peers[29]) == 0
    # This is too little work to rewrite the stored summary.
    notify(juliet, peers[0])
    expected = [(peers[0], 2), (peers[29], 0), *((peer, 1) for peer in reversed(peers[1:29]))]
    first = server.post("inbox/listConversations", {"user": juliet.jid, "limit": 7}).json
    assert first["next"] == first["items"][6]["cursor"]
    assert counts(juliet, limit=7) + counts(juliet, after=first["next"]) == expected
    assert counts(juliet, limit=2, unreadOnly=True) == [expected[0], expected[2]]
    assert server.call("inbox/countUnread", user=juliet.jid) == {"unread": 30, "unreadConversations": 29, "conversations": 30}
    assert server.ctl("inbox", "listConversations", "--user", juliet.jid, "--limit", "1").endswith(f"{peers[0]}  2 unread  Hi")
    audited = {record["command"] for record in server.call("audit/list", limit=100) if juliet.jid in record["targets"]}
    assert audited >= {"inbox/listConversations", "inbox/markAsRead"}


def read_in_pages(account, limit, **arguments):
    found, after = [], {}
    while True:
        page = account.server.post("inbox/listConversations", {"user": account.jid, "limit": limit, **arguments, **after}).json
        found += [(entry["with"], entry["unread"]) for entry in page["items"]]
        if not page.get("next"):
            return found
        assert len(page["items"]) == limit
        after = {"after": page["next"]}


@pytest.mark.long
def test_pages_of_chats_and_groups_match_a_model(server):
    choices, juliet, romeo = random.Random(1), server.account("juliet"), server.account("romeo")
    chats, groups = [server.account("friend").jid for _ in range(3)], [light_room(server, romeo, juliet) for _ in range(6)]
    # The unread counts, with the newest conversation last.
    model = {}

    def write(peer, is_own):
        if peer in groups:
            header = {"from": (juliet if is_own else romeo).jid, "to": peer, "type": "groupchat"}
        else:
            header = {"from": juliet.jid, "to": peer} if is_own else {"from": peer, "to": juliet.jid}
        server.call("stanza/sendMessage", **header, body="Hi")
        unread = model.pop(peer, 0)
        model[peer] = 0 if is_own else unread + 1

    for peer in chats + groups:
        write(peer, is_own=True)
    for _ in range(15):
        for peer in choices.choices(chats + groups, k=4):
            action = choices.choice(["receive", "receive", "reply", "mark", "others' marker"])
            if action == "mark":
                mark(juliet, peer)
                model[peer] = 0
            elif action != "others' marker":
                write(peer, is_own=action == "reply")
            elif peer in groups:
                send_to_room(romeo, peer, MARKER)
        unread_only = choices.random() < 0.5
        expected = [(peer, unread) for peer, unread in reversed(model.items()) if unread or not unread_only]
        assert read_in_pages(juliet, choices.randint(1, 3), unreadOnly=unread_only) == expected


@pytest.mark.long
def test_a_first_page_counts_interleaved_chats_like_the_summary(start_server):
    server = start_server({"modules": {"offline": {"enabled": False}}})
    juliet = server.account("juliet")
    peers, messages = fill_inbox(server, juliet, "chats", 40, 30)
    for number in range(10):
        call_all(server, "stanza/sendMessage", [messages[number]] * (number + 1))
    # Only the first requests do without the summary.
    first = counts(juliet, limit=15)
    assert first[:10] == [(peers[number], 31 + number) for number in reversed(range(10))]
    assert [unread for _, unread in first[10:]] == [30] * 5
    assert server.call("inbox/countUnread", user=juliet.jid)["conversations"] == 40
    assert counts(juliet, limit=15) == first


@pytest.mark.long
def test_a_room_moves_to_the_first_page_when_a_correction_outlives_its_original(server, log_in):
    talk = Talk.start(server, log_in, "muc_light")
    juliet, original = talk.juliet.account, talk.write("one")
    for number in range(5):
        notify(juliet, f"shop{number}@{DOMAIN}")
    talk.write("two", f"<replace xmlns='urn:xmpp:message-correct:0' id='{original['id']}'/>")
    newest, *_, oldest = conversations(juliet)
    assert oldest["with"] == talk.peer
    server.call("mam/purge", user=talk.peer, before=newest["lastMessage"]["timestamp"])
    assert counts(juliet, limit=1) == [(talk.peer, 1)]


@pytest.mark.long
def test_purged_messages_are_not_unread(server, talk):
    juliet = talk.juliet.account
    for body in ("one", "two", "three"):
        talk.write(body)
        assert server.call("inbox/countUnread", user=juliet.jid)["unreadConversations"] == 1
    *_, one, two, three = server.call("message/list", archive=juliet.jid, **{"with": talk.peer})["messages"]
    server.call("mam/purge", user=talk.archive, before=three["timestamp"])
    kept = [message for message in (one, two, three) if message["timestamp"] == three["timestamp"]]
    assert server.call("inbox/countUnread", user=juliet.jid)["unread"] == talk.entry()["unread"] == len(kept)


@pytest.mark.long
def test_a_room_has_its_name_and_fields(server):
    juliet = server.account("juliet")
    notify(juliet, f"shop@{DOMAIN}")
    hall = muc_room(server, juliet)
    server.call("muc/changeRoomConfiguration", room=hall, set=["roomname=<Hall>"])
    server.call("muc/sendSystemMessage", room=hall, body="Welcome")
    light_room(server, juliet, name="Order", customFields=[{"key": "orderId", "value": "42"}])
    group, hall, chat = conversations(juliet)
    assert (group["name"], group["unread"]) == ("Order", 0) and {"key": "orderId", "value": "42"} in group["options"]
    assert [(one["name"], one["options"]) for one in (hall, chat)] == [("<Hall>", []), (None, [])]


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
@pytest.mark.parametrize("kind", ["chats", "groups"])
def test_the_first_page_of_1000_conversations_arrives_in_time(start_server, request, store, kind):
    settings = {"limits": {"connections_per_address": "none"}, "modules": {"offline": {"enabled": False}}}
    if store == "postgres":
        settings["storage"] = {"postgres": {"url": request.getfixturevalue("postgres_url")}}
    server = start_server(settings)
    reader = server.account("reader")
    peers, messages = fill_inbox(server, reader, kind, 1_000, 100 if (store, kind) == ("sqlite", "chats") else 20)
    call_all(server, "stanza/sendMessage", messages[:1])
    milliseconds, page = timed_call(server, "inbox/listConversations", {"user": reader.jid, "limit": 50})
    server.stop()
    print(f"the first page of {kind} on {store}: {milliseconds:.0f} ms")
    assert (len(page["items"]), page["items"][0]["with"]) == (50, peers[0])
    speed.assert_under("the first page", milliseconds / 1_000, 0.1)


@pytest.mark.long
def test_errors(server):
    juliet, shop, bank = server.account("juliet"), f"shop@{DOMAIN}", f"bank@{DOMAIN}"
    assert refusal(server, "inbox/listConversations", user=f"missing@{DOMAIN}")[0] == 404
    assert refusal(server, "inbox/listConversations", user=juliet.jid, after=shop)[0] == 400
    assert refusal(server, "inbox/markAsRead", user=juliet.jid, **{"with": shop})[0] == 404
    notify(juliet, shop)
    notify(juliet, bank)
    of_bank = conversations(juliet)[0]["lastMessage"]
    for id in (of_bank["id"], of_bank["stanzaId"], "unknown"):
        status, _, message = refusal(server, "inbox/markAsRead", user=juliet.jid, upTo=id, **{"with": shop})
        assert status == 404 and id in message
    assert counts(juliet) == [(bank, 1), (shop, 1)]


def check_stored_room_state(server, log_in):
    talk = Talk.start(server, log_in, "muc_light")
    juliet = talk.juliet.account
    for unread in (1, 2):
        talk.write("news")
        assert talk.entry()["unread"] == unread
    for request, unread, body in (("block", 0, "Hello"), ("unblock", 2, "news")):
        change(talk.juliet, None, f"<{request} xmlns='urn:xmpp:blocking'><item jid='{talk.romeo.account.jid}'/></{request}>")
        assert (talk.entry()["unread"], talk.entry()["lastMessage"]["body"]) == (unread, body)
    server.call("mam/purge", user=talk.peer, before="2999-01-01")
    assert server.call("inbox/countUnread", user=juliet.jid)["conversations"] == 0
    talk.write("again")
    assert counts(juliet) == [(talk.peer, 1)]
    server.call("muc_light/kickUser", room=talk.peer, user=juliet.jid)
    assert counts(juliet) == []


@pytest.mark.long
def test_blocks_purges_and_removal_change_a_listed_room(server, log_in):
    check_stored_room_state(server, log_in)


@pytest.mark.long
def test_listed_room_on_postgres(start_server, log_in):
    with PostgresServer() as postgres:
        server = start_server({"storage": {"postgres": {"url": postgres.create_database().url}}})
        check_stored_room_state(server, log_in)
        server.stop()


@pytest.mark.long
def test_markers_do_not_hide_a_room_and_its_count_stops_at_100(server, log_in):
    talk = Talk.start(server, log_in, "muc_light")
    marker = f"<displayed xmlns='urn:xmpp:chat-markers:0' id='{talk.write('news')['stanzaId']}'/>"
    for children, unread in ((marker, 1), ("<body>more</body>", 100)):
        ids = [send(talk.romeo, talk.peer, children, "groupchat") for _ in range(110)]
        received(talk.juliet, ids[-1])
        assert talk.entry()["unread"] == unread


@pytest.mark.long
def test_a_count_does_not_depend_on_earlier_requests(server):
    romeo, polling, absent = (server.account(name) for name in ("romeo", "polling", "absent"))
    room = light_room(server, romeo, polling, absent)
    for _ in range(28):
        for children in ["<body>news</body>"] + [MARKER] * 39:
            send_to_room(romeo, room, children)
        [(_, unread)] = counts(polling)
    # The notification that added the member counts too.
    assert unread == counts(absent)[0][1] == 29


@pytest.mark.long
def test_restart_and_disabled_modules(start_server):
    server = start_server({"modules": {"pep": {"enabled": False}}})
    juliet, shop = server.account("juliet"), f"shop@{DOMAIN}"
    first, _ = notify(juliet, shop), notify(juliet, shop)
    assert mark(juliet, shop, upTo=first["id"]) == 1
    server.stop()
    server.start()
    assert counts(juliet) == [(shop, 1)]
    server.stop()
    server.configure({"modules": {"inbox": {"enabled": False}}})
    server.start()
    assert "modules.inbox.enabled" in refusal(server, "inbox/listConversations", user=juliet.jid)[2]
