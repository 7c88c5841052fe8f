"""The filter's checks of a user of Prosody, on three nodes."""
import lab
from checks import long
from clients import client
from meerkat_tests.filter_service import ALLOW, CHECKS, REJECT, FilterService, Held
from servers import Prosody, meerkats
from wire import JOIN


@long
async def the_filter_checks_users_of_prosody():
    service = lab.CLEANUP.get().enter_context(FilterService())
    settings = f'modules.filter = {{ url = "{service.url}", checks = {CHECKS}, on_failure = "reject", timeout_ms = 3000 }}'
    nodes = await meerkats(3, settings)
    juliet, romeo = await client(nodes[1]), await client(await Prosody().start())

    async def submit(check, condition, sender, recipient, stanza):
        """Sends the stanza four times, with its outcome in place of TEXT. Only the last one may arrive."""
        service.reset()
        service.responses[check] = [REJECT, b"{", held := Held(), ALLOW]
        for expected in (condition, "resource-constraint", "resource-constraint"):
            sender.send(stanza.replace("TEXT", "unwanted"))
            await sender.expect("type='error'", expected)
        held.release()
        sender.send(stanza.replace("TEXT", "welcome"))
        await recipient.expect("welcome")
        assert not recipient.find("unwanted")
        assert [(it.check, it.json["from"].partition("/")[0]) for it in service.requests] == [(check, sender.jid)] * 4

    for sender, recipient in ((romeo, juliet), (juliet, romeo)):
        request = f"<presence type='subscribe' to='{recipient.jid}'><status>TEXT</status></presence>"
        await submit("subscription", "policy-violation", sender, recipient, request)
    text = "<body>TEXT</body>"
    await submit("remote_message", "policy-violation", romeo, juliet, f"<message type='chat' to='{juliet.jid}'>{text}</message>")

    # Prosody's stream ends on one node, so at least one of two owner nodes is another.
    rooms, conference = {}, f"conference.{nodes[0].domain}"
    for number in range(100):
        await nodes[0].ctl(f"muc createInstantRoom --room hall{number}@{conference}")
        rooms = {room["node"]: room["jid"] for room in await nodes[0].data(f"muc listRooms --mucDomain {conference}")}
        if len(rooms) == 2:
            break
    for room in rooms.values():
        service.reset()
        juliet.send(f"<presence to='{room}/Juliet'>{JOIN}</presence>")
        await juliet.expect(room, "<subject")
        await submit("room_join", "forbidden", romeo, juliet,
                     f"<presence to='{room}/Romeo'>{JOIN}<status>TEXT</status></presence>")
        await submit("remote_message", "policy-violation", romeo, juliet,
                     f"<message type='groupchat' to='{room}'>{text}</message>")
        x = f"<x xmlns='http://jabber.org/protocol/muc#user'><invite to='{juliet.jid}'><reason>TEXT</reason></invite></x>"
        await submit("room_invite", "forbidden", romeo, juliet, f"<message to='{room}'>{x}</message>")
