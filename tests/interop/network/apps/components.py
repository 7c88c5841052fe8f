"""Scripted components: a gateway, and the push service of an app's vendor, which is a component of another server."""
import hashlib

from apps.peer import Peer
from devices import attribute
from servers import Meerkat
from wire import Wire, header

COMPONENT = '[[component]]\nname = "gate.DOMAIN"\nsecret = "secret"\n'


class Component(Peer):
    """Answers every request with an empty result."""

    async def connect(self, server):
        self.jid, wire = f"gate.{server.domain}", await Wire.open(server.address, 5347)
        id = attribute("id", await wire.ask(header("component:accept", to=self.jid), "<stream:stream[^>]*>"))
        await wire.ask(f"<handshake>{hashlib.sha1(f'{id}secret'.encode()).hexdigest()}</handshake>", "<handshake/>")
        self.listen(wire)
        return self

    def handle(self, element):
        if element.tag.endswith("}iq") and element.get("type") in ("get", "set"):
            self.send(f"<iq type='result' id='{element.get('id')}' from='{self.jid}' to='{element.get('from')}'/>")
        super().handle(element)


class PushService(Component):
    async def start(self):
        return await self.connect(await Meerkat(COMPONENT).start())

    async def notification(self, app):
        return await self.expect(self._path(app))

    def pending(self, app):
        return self.matching(self._path(app))

    @staticmethod
    def _path(app):
        return f"*/pubsub:pubsub/pubsub:publish[@node='{app.user}']"
