"""The requests of apps that cannot be run here, with the nodes and options that their sources name."""
from checks import long
from checks.pubsub import NICK, ask
from clients import client
from devices import form
from servers import Meerkat

PUBSUB, RSM = "http://jabber.org/protocol/pubsub", "xmlns='http://jabber.org/protocol/rsm'"
ENTRY = "<entry xmlns='http://www.w3.org/2005/Atom'><title>News</title></entry>"


def options(kind, **values):
    return form({"FORM_TYPE": f"{PUBSUB}#{kind}", **{f"pubsub#{name}": value for name, value in values.items()}})


async def publish(party, to, node, id, payload, **values):
    await ask(party, to, f"<publish node='{node}'><item id='{id}'>{payload}</item></publish>"
                         f"<publish-options>{options('publish-options', **values)}</publish-options>")


@long
async def the_login_of_conversations():
    server = await Meerkat().start()
    phone, stranger = await client(server), await client(server)
    omemo, info, room = "eu.siacs.conversations.axolotl", "<query xmlns='http://jabber.org/protocol/disco#info'/>", "ball@rooms.example"
    await phone.ask(server.domain, info, "urn:xmpp:carbons:2", "urn:xmpp:blocking", "protocol/commands")
    await phone.ask(phone.jid, info, "#publish-options", "#config-node-max", "urn:xmpp:mam:2", "urn:xmpp:sid:0", "urn:xmpp:push:0",
                    "bookmarks:1#compat", "pep-vcard-conversion", "mds:server-assist")
    await phone.ask(server.domain, "<query xmlns='http://jabber.org/protocol/disco#items'/>", "upload.", "conference.")
    for type, query in (("set", "<enable xmlns='urn:xmpp:carbons:2'/>"), ("get", "<blocklist xmlns='urn:xmpp:blocking'/>"),
                        ("get", "<prefs xmlns='urn:xmpp:mam:2'/>"), ("set", f"<query xmlns='urn:xmpp:mam:2'><set {RSM}><max>50</max></set></query>")):
        await phone.ask(None, query, "type='result'", type=type)
    public = {"access_model": "open"}
    private = {"access_model": "whitelist", "persist_items": "true", "max_items": "max", "send_last_published_item": "never",
               "notify_delete": "true", "notify_retract": "true"}
    for node, id, payload, values in (
            (f"{omemo}.devicelist", "current", f"<list xmlns='{omemo}'><device id='7'/></list>", public),
            (f"{omemo}.bundles:7", "current", f"<bundle xmlns='{omemo}'/>", public),
            ("urn:xmpp:avatar:data", "hash", "<data xmlns='urn:xmpp:avatar:data'>AAAA</data>", public),
            ("urn:xmpp:avatar:metadata", "hash", "<metadata xmlns='urn:xmpp:avatar:metadata'><info id='hash'/></metadata>", public),
            (NICK, "current", f"<nick xmlns='{NICK}'>Romeo</nick>", {}),
            ("urn:xmpp:bookmarks:1", room, "<conference xmlns='urn:xmpp:bookmarks:1' autojoin='true'/>", private),
            ("urn:xmpp:mds:displayed:0", room, "<displayed xmlns='urn:xmpp:mds:displayed:0'/>", private)):
        await ask(phone, None, f"<items node='{node}'/>", "item-not-found", type="get")
        # The options configure the node first, and are conditions then.
        for _ in range(2):
            await publish(phone, None, node, id, payload, **values)
        await ask(stranger, phone.jid, f"<items node='{node}'/>", f"id='{id}'" if values is public else "<error", type="get")


@long
async def the_posts_and_comments_of_movim():
    server = await Meerkat().start()
    author, reader, service = await client(server), await client(server), f"pubsub.{server.domain}"
    kept, comments = {"persist_items": "true", "max_items": "max", "itemreply": "publisher"}, "urn:xmpp:microblog:0:comments/post"
    for node, more in (("community", {"title": "Verona", "notify_sub": "true"}), (comments, {"publish_model": "open", "notify_retract": "true"})):
        config = options("node_config", deliver_payloads="false", send_last_published_item="on_sub", access_model="open", **kept, **more)
        await ask(author, service, f"<create node='{node}'/><configure>{config}</configure>")
        await ask(reader, service, f"<subscribe node='{node}' jid='{reader.jid}'/>")
    for to, node in ((None, "urn:xmpp:microblog:0"), (service, "community")):
        for number in range(12):
            await publish(author, to, node, f"post{number}", ENTRY, notify_sub="true", **kept)
        await ask(author, to, f"<items node='{node}'/><set {RSM}><before>post1</before><max>10</max></set>", "id='post0'", type="get")
    assert "<entry" not in await reader.expect("<event", "id='post11'")
    await publish(reader, service, comments, "comment", ENTRY)
    await ask(author, service, f"<items node='{comments}' max_items='10'/>", f"publisher='{reader.jid}'", type="get")
    await ask(author, service, f"<retract node='{comments}' notify='true'><item id='comment'/></retract>")
    await reader.expect("<retract", "id='comment'")
    for request, part in (("configure", "Verona"), ("affiliations", author.jid), ("subscriptions", reader.jid)):
        await author.ask(service, f"<pubsub xmlns='{PUBSUB}#owner'><{request} node='community'/></pubsub>", part)
