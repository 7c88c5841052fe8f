"""The stanzas and queries that the load, the audit and the probes share."""
from nodes import DOMAIN

PUBSUB = f"pubsub.{DOMAIN}"


def message(kind, to, token):
    return (f"<message type='{kind}' to='{to}' id='{token}'><body>{token}</body>"
            f"<origin-id xmlns='urn:xmpp:sid:0' id='{token}'/></message>")


def pubsub(content):
    return f"<pubsub xmlns='http://jabber.org/protocol/pubsub'>{content}</pubsub>"


def publish(topic, item, token):
    payload = f"<token xmlns='urn:example:failover'>{token}</token>"
    return pubsub(f"<publish node='{topic}'><item id='{item}'>{payload}</item></publish>")


def create_topic(topic):
    fields = {"FORM_TYPE": "http://jabber.org/protocol/pubsub#node_config", "pubsub#max_items": "max",
              "pubsub#publish_model": "open", "pubsub#send_last_published_item": "never"}
    form = "".join(f"<field var='{key}'><value>{value}</value></field>" for key, value in fields.items())
    return pubsub(f"<create node='{topic}'/><configure><x xmlns='jabber:x:data' type='submit'>{form}</x></configure>")


async def read_archive(stream, room=None):
    """Returns the bodies in the MAM archive of the account or of a room, with repetitions."""
    bodies, after = [], ""
    while True:
        page = f"<set xmlns='http://jabber.org/protocol/rsm'><max>250</max>{after}</set>"
        answer = await stream.ask("set", f"<query xmlns='urn:xmpp:mam:2'>{page}</query>", room)
        bodies += [body.text for stanza in stream.others for body in stanza.iterfind("{urn:xmpp:mam:2}result//{*}body")]
        if answer.find("{*}fin").get("complete") == "true":
            return bodies
        after = f"<after>{answer.findtext('.//{*}last')}</after>"


async def read_items(stream, topic):
    """Returns the tokens in the items of a PubSub node."""
    answer = await stream.ask("get", pubsub(f"<items node='{topic}'/>"), PUBSUB)
    tokens = [token.text for token in answer.iterfind(".//{*}token")]
    assert int(answer.findtext(".//{*}count", len(tokens))) == len(tokens), f"the items of {topic} need several pages"
    return tokens
