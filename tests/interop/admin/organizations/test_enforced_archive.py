"""With `modules.mam.enforce`, each visible message is archived, and reaches the journal of events."""

from contextlib import closing

from meerkat_tests.messages import configure, create_light_room, create_room, join, received, send
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from meerkat_tests.waiting import eventually
from support.webhook_receiver import Receiver

CONTENTS = [
    "<body>Hello</body>",
    "<body xmlns='jabber:server'>Hello</body>",
    "<encrypted xmlns='eu.siacs.conversations.axolotl'/>",
    "<x xmlns='jabber:x:oob'><url>https://example.com/file</url></x>",
    "<reactions xmlns='urn:xmpp:reactions:0' id='1'/>",
]


def test_no_hint_type_or_room_avoids_the_journal(start_server, log_in):
    with closing(Receiver("journal")) as journal:
        server = start_server(
            {
                "domain": [{"name": DOMAIN, "modules": {"mam": {"enforce": True}}}],
                "webhook": [journal.settings(events=["message.accepted"])],
            }
        )
        romeo, juliet = log_in(server.account()), log_in(server.account())
        room, foreign_room = create_room(romeo, "Romeo"), f"inn@conference.{OTHER_DOMAIN}"
        configure(romeo, room, enablearchiving=0)
        join(romeo, foreign_room, "Romeo")
        routes = [(juliet, juliet.jid, type) for type in ("chat", "headline", "groupchat")]
        routes += [(romeo, to, "groupchat") for to in (room, foreign_room, create_light_room(romeo, juliet.account))]
        ids = set()
        for reader, to, type in routes:
            for content in CONTENTS:
                message = received(reader, send(romeo, to, content + "<no-store xmlns='urn:xmpp:hints'/>", type))
                assert message.xml.find("{urn:xmpp:sid:0}stanza-id") is not None, (to, type, content)
                ids.add(message.xml.get("id"))
        eventually(
            lambda: ids <= {event["message_id"] for event in journal.select("message.accepted")}, "an event for each message"
        )
