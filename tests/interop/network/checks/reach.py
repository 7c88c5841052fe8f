"""Who can reach whom (docs/features/reach.md), on two nodes with a second tenant, components and Prosody."""
import asyncio
import contextlib
import itertools
import re

from slixmpp import ComponentXMPP

import lab
from checks import long
from checks.components import GATE, forwarded
from checks.peers import INFO
from checks.push import PUSH
from checks.spam import pubsub
from clients import Party, befriend, client, component
from devices import command, device, form, has
from servers import Prosody, meerkats
from wire import JOIN, chat

MUC = "http://jabber.org/protocol/muc"
PING, VCARD, ITEMS = "<ping xmlns='urn:xmpp:ping'/>", "<vCard xmlns='vcard-temp'/>", INFO.replace("info", "items")
OPEN = f"<publish-options>{form({'pubsub#access_model': 'open'})}</publish-options>"
QUERIES = [VCARD, INFO, ITEMS, "<query xmlns='jabber:iq:last'/>", pubsub("<items node='news'/>")]
REACHABLE = {
    "all": {"contact", "neighbor", "own component", "tenant", "other component", "Prosody"},
    "server": {"contact", "neighbor", "own component", "tenant", "other component"},
    "domain": {"contact", "neighbor", "own component"},
    "contacts": {"contact"},
}
_numbers = itertools.count()


class Site:
    """`domain` is configured, and `tenant` is added at run time."""

    async def start(self, privileges=""):
        other = '[[component]]\nname = "shared.example"\nsecret = "secret"\n'
        settings = f"modules.muc.lock_new_rooms = false\n{other}{GATE}{privileges}\n"
        self.nodes, self.prosody = await asyncio.gather(meerkats(2, settings, on_postgres=False), Prosody().start())
        self.files = [node.command[2].read_text() for node in self.nodes]
        self.domain, self.ctl = self.nodes[0].domain, self.nodes[1].ctl
        self.tenant = f"tenant.{self.domain}"
        await self.ctl(f"domain add {self.tenant}")
        return self

    async def reload(self, general="", own="", nodes=None):
        for node in nodes or self.nodes:
            text = self.files[self.nodes.index(node)]
            domain = f'[[domain]]\nname = "{self.domain}"\nmodules.reach = {{ {own} }}'
            node.command[2].write_text(f"modules.reach = {{ {general} }}\n{text}{domain}")
            await node.ctl("server reload")

    async def limit_domain(self, level):
        await self.reload(own=f'level = "{level}"')

    async def group(self, verb, options=""):
        return await self.ctl(f"group {verb} --domain {self.domain} --name Limited {options}")

    async def users(self):
        """Returns an account on the first node, and a neighbor, a tenant's user and a remote user elsewhere."""
        first, second = self.nodes
        return await asyncio.gather(client(first), client(second), client(second, domain=self.tenant), client(self.prosody))


async def send_all_kinds(sender, full):
    """Returns the marker in the stanzas, their IDs, and the errors that came before the reply to a final ping."""
    marker, bare = f"mark{next(_numbers)}-", full.partition("/")[0]
    body, status = f"<body>{marker}</body>", f"<status>{marker}</status>"
    kinds = [("message", "chat", bare, body), ("message", "normal", full, body), ("message", "headline", bare, body),
             ("message", "groupchat", full, body), ("presence", "", full, status), ("presence", "unavailable", full, status),
             ("iq", "get", full, PING)]
    for number, (name, type, to, child) in enumerate(kinds):
        attributes = f" type='{type}'" * bool(type) + f" from='{sender.full}'"
        sender.send(f"<{name} id='{marker}{number}' to='{to}'{attributes}>{child}</{name}>")
    ids = [f"id='{marker}{number}'" for number in range(len(kinds))]
    await lab.until(lambda: sender.find(ids[-1]), f"the reply of {full} to {sender.jid}")
    return marker, ids, [[content(error) for error in sender.find(id, "type='error'")] for id in ids]


def content(stanza):
    return re.sub("<stanza-id[^>]*>", "", stanza.partition(">")[2])


async def answers(sender, full):
    """Returns the marker, and everything that the sender learns about an account."""
    marker, _, errors = await send_all_kinds(sender, full)
    bare = full.partition("/")[0]
    for type in ("probe", "subscribe", "unsubscribe", "subscribed", "unsubscribed"):
        sender.send(f"<presence type='{type}' from='{sender.full}' to='{bare}'><status>{marker}</status></presence>")
    replies = [content(await sender.ask(bare, query)) for query in QUERIES]
    return marker, errors, replies, [re.findall("type='.*?'", one) for one in sender.find("<presence", f"from='{bare}")]


async def publish(owner, text, service=None):
    item = f"<publish node='news'><item><text xmlns='urn:example'>{text}</text></item></publish>"
    await owner.ask(service, pubsub(item + OPEN), "type='result'", type="set")


async def matrix(site, juliet, peers, set_level):
    await juliet.ask(None, VCARD.replace("/>", "><FN>Juliet</FN></vCard>"), "type='result'", type="set")
    await publish(juliet, "public")
    refused = []

    async def exchange(level, origin, peer):
        if origin in REACHABLE[level]:
            for sender, recipient in ((juliet, peer), (peer, juliet)):
                for id in (await send_all_kinds(sender, recipient.full))[1]:
                    await recipient.expect(id)
            await peer.ask(juliet.jid, VCARD, "Juliet")
            await peer.ask(juliet.jid, QUERIES[-1], "public")
            return
        marker, ids, _ = await send_all_kinds(juliet, peer.full)
        juliet.send(f"<presence type='subscribe' id='{marker}s' to='{peer.jid}'/>")
        for id in (*ids, f"{marker}s"):
            await juliet.expect(id, "not-allowed", "limited to")
        refused.append((peer, marker))
        marker, *hidden = await answers(peer, juliet.full)
        _, *missing = await answers(peer, f"missing{next(_numbers)}@{site.domain}/phone")
        assert hidden == missing, f"{level}, {origin}:\n{hidden}\n{missing}"
        refused.append((juliet, marker))

    for level in reversed(REACHABLE):
        await set_level(level)
        await asyncio.gather(*(exchange(level, origin, peer) for origin, peer in peers.items()))
    # The last level has delivered later stanzas on the same paths.
    leaked = [stanza for party, marker in refused for stanza in party.find(marker)]
    assert not leaked, leaked


async def origins(site):
    juliet, neighbor, tenant, remote = await site.users()
    contact, node = await client(site.nodes[1]), site.nodes[1]
    await befriend(juliet, contact)
    shared = await Party(ComponentXMPP("shared.example", "secret")).connect(node.address, 5347)
    return juliet, {"contact": contact, "neighbor": neighbor, "tenant": tenant, "Prosody": remote,
                    "own component": await component(node), "other component": shared}


@long
async def reach_of_a_domain():
    site = await Site().start()
    await matrix(site, *await origins(site), site.limit_domain)


@long
async def reach_of_a_group():
    site = await Site().start()
    juliet, peers = await origins(site)
    await site.group("create", "--no-contacts --reach server")
    await site.group("addMember", f"--user {juliet.jid}")
    await matrix(site, juliet, peers, lambda level: site.group("setReach", f"--reach {level}"))

    await site.group("setReach", "--reach domain")
    await site.nodes[0].stop()
    await site.nodes[0].start()

    async def log_in():
        with contextlib.suppress(TimeoutError):
            return await client(site.nodes[0], juliet.user)
    juliet = await lab.until(log_in, "a login after the restart", 120)
    await juliet.ask(site.tenant, PING, "not-allowed")
    await site.group("delete")
    await juliet.ask(site.tenant, PING, "type='result'")


async def enter(party, room, *parts):
    party.send(f"<presence to='{room}/{party.user}'>{JOIN}</presence>")
    await party.expect("<presence", f"from='{room}/{party.user}'", *(parts or ["code='110'"]))


async def say(party, room, text):
    party.send(chat(room, text).replace("'chat'", "'groupchat'"))
    await party.expect(f"<body>{text}")


def light(action, *members, affiliation="member"):
    users = "".join(f"<user affiliation='{affiliation}'>{member.jid}</user>" for member in members)
    children = f"<occupants>{users}</occupants>" if action == "create" else users
    return f"<query xmlns='urn:xmpp:muclight:0#{action}'>{children}</query>"


@long
async def reach_changes_while_online():
    site = await Site().start()
    juliet, neighbor, *outsiders = await site.users()
    tenant, remote = outsiders
    room, group, feeds = f"hall@conference.{site.domain}", f"team@muclight.{site.domain}", f"pubsub.{site.domain}"
    foreign = {f"inn@conference.{site.tenant}": tenant, f"inn@conference.{site.prosody.domain}": remote}
    await enter(juliet, room)
    await juliet.ask(group, light("create", neighbor, tenant), "type='result'", type="set")
    await juliet.ask(feeds, pubsub("<create node='news'/>"), "type='result'", type="set")
    await publish(juliet, "first")
    for party in (neighbor, *outsiders):
        await befriend(juliet, party)
        await enter(party, room)
        for service in (feeds, juliet.jid):
            await party.ask(service, pubsub(f"<subscribe node='news' jid='{party.jid}'/>"), "type='result'", type="set")

    async def broadcast(text, readers):
        juliet.send(f"<presence><status>{text} presence</status></presence>")
        await publish(juliet, f"{text} PEP")
        await publish(juliet, f"{text} PubSub", feeds)
        await say(juliet, group, f"{text} Light")
        for party in readers:
            for kind in ("presence", "PEP", "PubSub", *["Light"] * (party is not remote)):
                await party.expect(f"{text} {kind}")

    async def isolate(change):
        for inn, owner in foreign.items():
            await enter(owner, inn)
            await enter(juliet, inn)
        await change
        for inn, party in foreign.items():
            await party.expect(f"from='{juliet.full}'", "type='unavailable'")
            await juliet.expect(f"from='{party.full}'", "type='unavailable'")
            await juliet.expect(f"from='{inn}/{juliet.user}'", "type='unavailable'", "code='110'")
            await party.expect(f"from='{inn}/{juliet.user}'", "type='unavailable'")
            await enter(juliet, inn, "not-allowed", f"xmlns='{MUC}'")
            for text in ("secret", "current"):
                party.send(f"<presence><status>{text}</status></presence>")
            await party.ask(juliet.jid, VCARD, "service-unavailable")

    async def restore(change):
        juliet.send("<presence><status>current</status></presence>")
        await neighbor.expect(f"from='{juliet.full}'", "current")
        await change
        for party in outsiders:
            await party.expect(f"from='{juliet.full}'", "current")
            await juliet.expect(f"from='{party.full}'", "current")
        await broadcast(f"public{next(_numbers)}", (neighbor, *outsiders))
        for party in outsiders:
            assert not party.find("secret ") and not juliet.find(f"from='{party.full}'", "secret")

    await isolate(site.limit_domain("domain"))
    search = f"<search xmlns='urn:xmpp:channel-search:0:search'>{form({'all': 1})}</search>"
    slot = "<request xmlns='urn:xmpp:http:upload:0' filename='a' size='1'/>"
    for party in outsiders:
        await party.expect(f"from='{room}/{party.user}'", "type='unavailable'", "code='307'")
        await enter(party, room, "service-unavailable")
        for to, query in ((site.domain, ITEMS), (room, INFO), (f"conference.{site.domain}", ITEMS),
                          (f"conference.{site.domain}", search), (feeds, QUERIES[-1]), (f"upload.{site.domain}", slot)):
            await neighbor.ask(to, query, "type='result'")
            await party.ask(to, query, "service-unavailable")
    await broadcast("secret", [neighbor])
    await say(juliet, room, "secret MUC")
    late = [await client(node, tenant.user, site.tenant) for node in site.nodes]
    for session in late:
        await session.ask(site.tenant, PING)
        assert not session.find(juliet.jid)
    await restore(site.limit_domain("all"))

    await site.group("create", "--no-contacts --reach domain")
    await isolate(site.group("addMember", f"--user {juliet.jid}"))
    await publish(juliet, "secret PEP")
    await restore(site.group("removeMember", f"--user {juliet.jid}"))


@long
async def remote_presence_returns_although_a_node_reloads_late():
    site = await Site().start()
    # In one of the two orders, Prosody's stream ends at the late node.
    for early, late in (site.nodes, reversed(site.nodes)):
        juliet, remote = await client(early), await client(site.prosody)
        await befriend(juliet, remote)
        await site.limit_domain("domain")
        await remote.expect(f"from='{juliet.full}'", "type='unavailable'")
        remote.send("<presence><status>current</status></presence>")
        await remote.ask(juliet.jid, VCARD, "service-unavailable")
        remote.stanzas.clear()
        await site.reload(nodes=[early])
        await remote.expect("<presence", f"from='{juliet.full}'")
        await remote.ask(juliet.jid, VCARD)
        await site.reload(nodes=[late])
        await juliet.expect(f"from='{remote.full}'", "current")


@long
async def reach_of_contacts_and_its_exemptions():
    site = await Site().start('privileges.message = "outgoing"')
    juliet, neighbor, tenant, remote = await site.users()
    await site.reload('level = "contacts"')
    room, group = f"hall@conference.{site.domain}", f"team@muclight.{site.domain}"

    # Rooms offer no way to a stranger.
    await enter(juliet, room)
    for stranger in (neighbor, tenant, remote):
        juliet.send(f"<message id='invitation' to='{room}'><x xmlns='{MUC}#user'><invite to='{stranger.jid}'/></x></message>")
        await juliet.expect("id='invitation'", "not-allowed")
        grant = f"<query xmlns='{MUC}#admin'><item affiliation='member' jid='{stranger.jid}'/></query>"
        admins = f"<query xmlns='{MUC}#owner'>{form({'muc#roomconfig_roomadmins': stranger.jid})}</query>"
        for to, query in ((room, grant), (room, admins), (group, light("create", stranger))):
            await juliet.ask(to, query, "not-allowed", type="set")
    await enter(neighbor, room, "registration-required")
    await site.ctl(f"muc addMembers --room {room} --users {neighbor.jid}")
    await enter(neighbor, room)
    await say(juliet, room, "to all")
    await neighbor.expect("to all")
    juliet.send(chat(f"{room}/{neighbor.user}", "whisper"))
    await juliet.expect("id='whisper'", "not-allowed")
    await juliet.ask(f"{room}/{neighbor.user}", PING, "not-allowed")
    await juliet.ask(group, light("create"), "type='result'", type="set")
    await juliet.ask(group, light("affiliations", neighbor), "not-allowed", type="set")
    gate = await component(site.nodes[1])
    gate.send(f"<message to='{site.domain}'>{forwarded('privilege', chat(tenant.jid, 'by proxy', juliet.jid))}</message>")
    await gate.expect("<message", "not-allowed")

    # Admin commands are exempt, and they and groups create contacts.
    await site.ctl(f"muc_light inviteUser --room {group} --sender {juliet.jid} --recipient {neighbor.jid}")
    await juliet.ask(group, light("affiliations", neighbor, affiliation="owner"), "type='result'", type="set")
    for party in (tenant, remote):
        await site.ctl(f"stanza sendMessage --from {juliet.jid} --to {party.jid} --body notice")
        await party.expect("<body>notice")
    await site.group("create")
    mutual = f"roster setMutualSubscription --userA {juliet.jid} --userB {tenant.jid} --action "
    members = f"--domain {site.domain} --name Limited --user {juliet.jid} --user {neighbor.jid}"
    for party, connect, disconnect in ((tenant, mutual + "connect", mutual + "disconnect"),
                                       (neighbor, f"group addMember {members}", f"group removeMember {members}")):
        for words, presence, reply in ((connect, "protocol/caps", "type='result'"),
                                       (disconnect, "type='unavailable'", "not-allowed")):
            await site.ctl(words)
            await juliet.expect(f"from='{party.full}'", presence)
            await party.expect(f"from='{juliet.full}'", presence)
            await juliet.ask(party.full, PING, reply)

    # An app registers with a push service that it cannot otherwise reach, and is notified.
    service = await Party(ComponentXMPP("shared.example", "secret")).connect(site.nodes[1].address, 5347)
    phone = await device(site.nodes[0])
    has(await phone.ask(command("other"), service.jid), "not-allowed")
    for name in ("register-push-fcm", "unregister-push-fcm"):
        has(await phone.ask(command(name), service.jid), "feature-not-implemented")
        await service.expect(name)
    has(await phone.ask(f"<enable {PUSH} jid='{service.jid}' node='device'/>"), "type='result'")
    await phone.leave()
    await site.ctl(f"stanza sendMessage --from {juliet.jid} --to {phone.jid} --body wake")
    await service.expect("<publish node='device'")

    # The general level covers the tenant, and neither a domain nor a group can widen it.
    await site.ctl(mutual + "connect")
    await site.group("setReach", "--reach contacts")
    await site.group("addMember", f"--user {juliet.jid}")
    await site.reload(f'level = "domain", except = ["{neighbor.jid}"]', f'level = "all", except = ["{site.prosody.domain}"]')
    for one, other in ((juliet, tenant), (tenant, juliet), (tenant, remote)):
        await one.ask(other.full, PING, "not-allowed")
    for one, other in ((tenant, neighbor), (juliet, neighbor), (juliet, remote)):
        await one.ask(other.full, PING, "type='result'")
        await other.ask(one.full, PING, "type='result'")
