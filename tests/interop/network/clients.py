"""Clients and components on slixmpp, and senders that account for each of their messages."""
import asyncio
import collections
import itertools
import re
import ssl

from slixmpp import ClientXMPP, ComponentXMPP

import lab
from wire import SM, Wire, chat, context

_numbers = itertools.count()


class Party:
    """`stanzas` has what came and was not expected yet, as text with apostrophes."""

    def __init__(self, xmpp):
        self.xmpp, self.stanzas = xmpp, []
        xmpp.auto_authorize, xmpp.auto_subscribe = None, False
        xmpp.add_filter("in", self._hear)
        lab.CLEANUP.get().callback(xmpp.abort)

    def _hear(self, stanza):
        self.stanzas.append(text := str(stanza).replace('"', "'"))
        # The checks answer these themselves.
        return None if "urn:xmpp:delegation" in text or self.xmpp.is_component and "<presence" in text else stanza

    async def connect(self, address, port):
        self.xmpp.connect(address, port)
        await self.xmpp.wait_until("session_start", lab.PATIENCE)
        self.full, self.jid = self.xmpp.boundjid.full, self.xmpp.boundjid.bare
        return self

    def send(self, xml):
        self.xmpp.send_raw(xml)

    def find(self, *parts):
        return [stanza for stanza in self.stanzas if all(part in stanza for part in parts)]

    async def expect(self, *parts, seconds=lab.PATIENCE):
        found = await lab.until(lambda: self.find(*parts), lambda: f"{self.jid}: {parts} in {[s[:400] for s in self.stanzas[-3:]]}", seconds)
        self.stanzas.remove(found[0])
        return found[0]

    async def ask(self, to, query, *parts, type="get"):
        id, to = f"id='ask{next(_numbers)}'", f" to='{to}'" if to else ""
        self.send(f"<iq type='{type}' {id}{to}>{query}</iq>")
        return await self.expect("<iq", id, *parts)


async def client(server, user=None, domain=None):
    """Available, with a new account unless one is named."""
    if not user:
        user, wire = f"user{next(_numbers)}", await Wire.to_server(server, domain)
        await wire.register(user)
        wire.abort()
    xmpp = ClientXMPP(f"{user}@{domain or server.domain}/r{next(_numbers)}", "secret", sasl_mech="PLAIN",
                      ssl_context=context(ssl.PROTOCOL_TLS_CLIENT))
    xmpp.enable_direct_tls = False
    for plugin in ("xep_0030", "xep_0115", "xep_0184", "xep_0199"):
        xmpp.register_plugin(plugin)
    party = await Party(xmpp).connect(server.address, 5222)
    party.user, party.server = user, server
    await party.ask(None, "<query xmlns='jabber:iq:roster'/>")
    await xmpp["xep_0115"].update_caps(broadcast=False)
    xmpp.send_presence()
    await party.expect("<presence", f"from='{party.full}'")
    return party


async def component(server):
    return await Party(ComponentXMPP(f"gate.{server.domain}", "secret")).connect(server.address, 5347)


async def befriend(one, other):
    for asker, asked in ((one, other), (other, one)):
        asker.send(f"<presence type='subscribe' to='{asked.jid}'/>")
        await asked.expect("type='subscribe'", asker.jid)
        asked.send(f"<presence type='subscribed' to='{asker.jid}'/>")
        await asker.expect("<presence", f"from='{asked.full}'", "protocol/caps")


class Correspondent:
    """Writes numbered messages with stream management, and logs in again whenever its server is back."""

    def __init__(self, server):
        self.server, self.user = server, f"user{next(_numbers)}"
        self.jid, self.wire = f"{self.user}@{server.domain}", None
        self.acknowledged, self.bounced, self.received, self._stanza_ids = set(), set(), collections.Counter(), set()

    async def start(self):
        lab.CLEANUP.get().callback(asyncio.create_task(self._stay()).cancel)
        await lab.until(lambda: self.wire, "a login")
        return self

    async def write(self, to, per_second=50):
        while True:
            if self.wire:
                self._sent.append(f"n{next(_numbers)}")
                self.wire.send(chat(to, self._sent[-1]) + f"<r {SM}/>")
            await asyncio.sleep(1 / per_second)

    async def _stay(self):
        while True:
            try:
                await self._session(await Wire.to_server(self.server))
            except (OSError, AssertionError):
                await asyncio.sleep(0.2)
            self.wire = None

    async def _session(self, wire):
        await wire.log_in(self.user)
        await wire.ask(f"<enable {SM}/><presence/>", "<enabled")
        self.wire, self._sent, handled = wire, [], 0
        while True:
            text = await wire.expect("</message>|<presence|<iq|<[ar] [^>]*>", None)
            if text.endswith(("</message>", "<presence", "<iq")):
                handled += 1
                if text.endswith("</message>"):
                    self._count(text)
            elif h := re.search("<a [^>]*h=.(\\d+)", text):
                self.acknowledged.update(self._sent[:max(int(h[1]) - 1, 0)])
            else:
                wire.send(f"<a {SM} h='{handled}'/>")

    def _count(self, message):
        id = re.search(" id=.(n\\d+)['\"]", message)[1]
        # A new session may be given a message again, under the stanza id by which clients know it.
        stanza_id = re.search("<stanza-id[^>]* id=.([^'\"]+)", message)
        if "<error" in message:
            self.bounced.add(id)
        elif not stanza_id or stanza_id[1] not in self._stanza_ids:
            self.received[id] += 1
            self._stanza_ids.add(stanza_id and stanza_id[1])

    def missing(self, received):
        return self.acknowledged - set(received) - self.bounced

    def account(self, received):
        twice = sum(count > 1 for count in received.values())
        return f"{len(self.acknowledged)} acknowledged, {len(self.missing(received))} lost, {len(self.bounced)} bounced, {twice} twice"
