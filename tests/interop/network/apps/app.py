"""The requests that all scripted apps share. Each replay in checks/replays adds those of its own app."""
import base64
import hashlib
import re
import uuid

from apps.peer import Peer, fields, find, find_all, submit
from devices import Device, attribute, has, text_of
from wire import SM, Wire

MUC = "http://jabber.org/protocol/muc"
PICTURE = base64.b64decode("iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==")
PICTURE_HASH = hashlib.sha1(PICTURE).hexdigest()


class App(Peer):
    """Logs in by SASL2 and Bind 2, or with `legacy` as RFC 6120 has it. Acknowledges stanzas while it is connected."""

    def __init__(self, server, user, legacy=False):
        super().__init__()
        self.server, self.user, self.legacy = server, user, legacy
        self.jid, self.device, self.handled = f"{user}@{server.domain}", Device(server, user), 0

    async def sign_up(self):
        """By invitation (XEP-0445)."""
        token = re.search(r"preauth=([\w-]+)", await self.server.ctl(f"invite create --domain {self.server.domain}"))[1]
        wire = await Wire.to_server(self.server)
        has(wire.features, "urn:xmpp:ibr-token:0")
        preauth = f"<iq type='set' id='preauth' to='{self.server.domain}'><preauth xmlns='urn:xmpp:pars:0' token='{token}'/></iq>"
        has(await wire.ask(preauth, "id=.preauth.[^>]*>"), "type='result'")
        await wire.register(self.user)
        wire.abort()
        return await self.log_in()

    async def log_in(self, resume_within=None):
        self.handled = 0
        if self.legacy:
            wire = await self._authenticate()
            bind = "<iq type='set' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>app</resource></bind></iq>"
            self.full = text_of("jid", await wire.ask(bind, "</iq>"))
            limit = f" max='{resume_within}'" if resume_within else ""
            self.previd = attribute("id", await wire.ask(f"<enable {SM} resume='true'{limit}/>", "<enabled[^>]*>"))
        else:
            has(await self.device.by_scram(256, "p=tls-server-end-point"), "<bound")
            wire, self.full, self.previd = self.device.wire, self.device.full, self.device.previd
        self.listen(wire)
        await self.get(None, "<query xmlns='jabber:iq:roster'/>")
        self.send("<presence/>")
        await self.expect(f"presence[@from='{self.full}']")
        return self

    async def sleep(self):
        """The operating system suspends the app: its connection ends without a closing tag."""
        await self.get(self.server.domain, "<ping xmlns='urn:xmpp:ping'/>")
        self.send(f"<a {SM} h='{self.handled}'/><r {SM}/>")
        await self.expect("{urn:xmpp:sm:3}a")
        self.disconnect()

    async def log_out(self):
        self.send(f"<a {SM} h='{self.handled}'/></stream:stream>")
        await self._reader

    async def resume(self):
        resume = f"<resume {SM} previd='{self.previd}' h='{self.handled}'/>"
        if self.legacy:
            await (wire := await self._authenticate()).ask(resume, "<resumed[^>]*>")
        else:
            has(await self.device.by_scram(256, "p=tls-server-end-point", resume), "<resumed")
            wire = self.device.wire
        self.listen(wire)

    def handle(self, element):
        if element.tag == "{urn:xmpp:sm:3}r":
            return self.send(f"<a {SM} h='{self.handled}'/>")
        self.handled += element.tag.startswith("{jabber:client}")
        super().handle(element)

    async def features(self, jid):
        info = await self.get(jid, "<query xmlns='http://jabber.org/protocol/disco#info'/>")
        return {feature.get("var") for feature in find_all(info, ".//info:feature")}

    async def enable_push(self, service, options=None, extensions=""):
        form = submit({"FORM_TYPE": "http://jabber.org/protocol/pubsub#publish-options", **options}) if options else ""
        enable = f"<enable xmlns='urn:xmpp:push:0' jid='{service.jid}' node='{self.user}'>{form}{extensions}</enable>"
        await self.set(None, enable)

    async def join(self, room, nick, history="<history maxstanzas='0'/>"):
        """Returns the status codes of its own presence."""
        self.send(f"<presence to='{room}/{nick}' id='{uuid.uuid4()}'><x xmlns='{MUC}'>{history}</x></presence>")
        own = await self.expect(f"presence[@from='{room}/{nick}']/muc:x/muc:status[@code='110']")
        return {int(status.get("code")) for status in find_all(own, "muc:x/muc:status")}

    async def configure(self, room, wanted):
        """Returns the room's form with the wanted values, as far as it has these fields."""
        offered = fields(await self.get(room, f"<query xmlns='{MUC}#owner'/>"))
        form = submit({var: wanted.get(var, old) for var, old in offered.items()})
        await self.set(room, f"<query xmlns='{MUC}#owner'>{form}</query>")

    async def add_member(self, room, jid):
        await self.set(room, f"<query xmlns='{MUC}#admin'><item affiliation='member' jid='{jid}'/></query>")

    async def set_picture(self, room):
        photo = f"<PHOTO><TYPE>image/png</TYPE><BINVAL>{base64.b64encode(PICTURE).decode()}</BINVAL></PHOTO>"
        await self.set(room, f"<vCard xmlns='vcard-temp'>{photo}</vCard>")

    async def expect_picture(self, room):
        await self.expect(f"presence[@from='{room}']/photo:x[photo:photo='{PICTURE_HASH}']")

    def invite_through(self, room, jid):
        self.send(f"<message to='{room}'><x xmlns='{MUC}#user'><invite to='{jid}'/></x></message>")

    def invite_directly(self, room, jid):
        self.send(f"<message to='{jid}'><x xmlns='jabber:x:conference' jid='{room}'/><store xmlns='urn:xmpp:hints'/></message>")

    async def say(self, room, body, more=""):
        """Returns the room's stanza id of the message."""
        id = uuid.uuid4()
        self.send(f"<message to='{room}' type='groupchat' id='{id}'><body>{body}</body>"
                  f"<origin-id xmlns='urn:xmpp:sid:0' id='{id}'/>{more}</message>")
        echo = await self.expect(f"message[@id='{id}'][@type='groupchat']")
        return find(echo, f"sid:stanza-id[@by='{room}']").get("id")

    async def archive(self, jid, after=None):
        """The messages of a room's archive, or with `None` of the account's, fetched in small pages."""
        messages = []
        while True:
            page = f"<set xmlns='http://jabber.org/protocol/rsm'><max>2</max>{f'<after>{after}</after>' if after else ''}</set>"
            fin = find(await self.set(jid, f"<query xmlns='urn:xmpp:mam:2' queryid='catch-up'>{page}</query>"), "mam:fin")
            for result in self.matching("message/mam:result"):
                self.inbox.remove(result)
                messages.append(find(result, "mam:result/forward:forwarded/message"))
            if fin.get("complete") == "true":
                return messages
            after = find(fin, "rsm:set/rsm:last").text

    async def bodies(self, jid, after=None):
        return [body.text for message in await self.archive(jid, after) for body in find_all(message, "body")]

    async def _authenticate(self):
        wire = await Wire.to_server(self.server)
        await wire.authenticate("PLAIN", f"\0{self.user}\0secret")
        return wire
