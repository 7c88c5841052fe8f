"""Slidge: slixfix/xep_0100/gateway.py, contact/contact.py and core/mixins/attachment.py."""
from apps.components import COMPONENT, Component
from apps.peer import find
from checks import long
from checks.replays import family

PRIVILEGES = 'privileges = { roster = "both", message = "outgoing", upload = true }\n'


class Gateway(Component):
    async def request(self, type, to, query):
        self.send(f"<iq type='{type}' id='request' from='{self.jid}' to='{to}'>{query}</iq>")
        return await self.expect("*[@id='request']")


@long
async def a_family_uses_a_gateway():
    server, vendor, ann, _, _ = await family(COMPONENT + PRIVILEGES)
    gateway = await Gateway().connect(server)
    contact = f"+15551234@{gateway.jid}"
    await ann.set(gateway.jid, "<query xmlns='jabber:iq:register'><username>ann</username></query>")
    # After these succeed, the gateway asks for no subscription.
    for jid in (gateway.jid, contact):
        item = f"<item jid='{jid}' subscription='both'><group>Slidge</group></item>"
        await gateway.set(ann.jid, f"<query xmlns='jabber:iq:roster'>{item}</query>")
        await ann.expect(f"iq/roster:query/roster:item[@jid='{jid}'][@subscription='both']")
    ann.send("<presence><status>At home</status></presence>")
    await gateway.expect(f"*[@to='{gateway.jid}'][{{*}}status='At home']")

    slot = await gateway.get(f"upload.{server.domain}", "<request xmlns='urn:xmpp:http:upload:0' filename='qr.png' size='70'/>")
    assert find(slot, ".//{urn:xmpp:http:upload:0}put").get("url")

    await ann.enable_push(vendor)
    await ann.log_out()
    gateway.send(f"<message type='chat' from='{contact}/slidge' to='{ann.jid}'><body>Dinner</body></message>")
    await vendor.notification(ann)
    await ann.log_in()
    assert await ann.bodies(None) == ["Dinner"]
    # A group of the other network has that network's nicks.
    aunt = f"group@{gateway.jid}/Aunt 🦊 · work"
    gateway.send(f"<message type='groupchat' from='{aunt}' to='{ann.full}'><body>Hello</body></message>")
    await ann.expect(f"message[@from='{aunt}'][body='Hello']")
