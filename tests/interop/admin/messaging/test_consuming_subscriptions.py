"""`stanza subscribeForMessages --consume`, which the GraphQL subscriptions use.

MongooseIM's subscription is a session without presence (`do_open_session` in src/mongoose_stanza_api.erl), and only
presence delivers the offline queue (src/mod_presence.erl). Messages that were queued earlier therefore stay there.
"""
import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually
from support.graphql import as_user
from support.streams import MessageStream, observers


def say(server, to, body):
    return server.call("stanza/sendMessage", **{"from": DOMAIN, "to": to, "body": body})["id"]


def queued_bodies(server, log_in, account):
    eventually(lambda: not observers(server, account.jid), "the subscription to end")
    say(server, account.jid, "After")
    session = log_in(account)
    session.hears("After")
    return session.bodies()


def check_graphql_consumes(server, log_in, bot, subscription):
    say(server, bot.jid, "Before")
    with subscription() as events:
        id = say(server, bot.jid, "Consumed")
        assert events.next().value["stanza_id"] == id
    assert queued_bodies(server, log_in, bot) == ["Before", "After"]
    archived = server.call("stanza/getLastMessages", caller=bot.jid)["stanzas"]
    assert [message["body"] for message in archived] == ["Before", "Consumed", "After"]


def test_admin_subscription_consumes(server, api, log_in):
    bot = server.account("bot")
    check_graphql_consumes(server, log_in, bot, lambda: api.subscribe("stanza.subscribeForMessages", "stanza_id", caller=bot.jid))


def test_user_subscription_consumes(server, log_in):
    bot = server.account("bot")
    check_graphql_consumes(server, log_in, bot, lambda: as_user(bot).subscribe("stanza.subscribeForMessages", "stanza_id"))


@pytest.mark.long
@pytest.mark.parametrize("settings", [{}, {"messages": {"save": "unless-delivered"}, "modules": {"mam": {"enabled": False}}}])
def test_full_queue_does_not_stop_a_consumer(start_server, log_in, settings):
    server = start_server({"limits": {"offline_messages": 2}, **settings})
    bot = server.account("bot")
    for body in ("First", "Second"):
        say(server, bot.jid, body)
    with MessageStream(server, bot.jid):
        assert server.post("stanza/sendMessage", {"from": DOMAIN, "to": bot.jid, "body": "Rejected"}).status != 200
    with MessageStream(server, bot.jid, consume=True) as stream:
        for body in map(str, range(5)):
            say(server, bot.jid, body)
            assert stream.body() == body
    eventually(lambda: not observers(server, bot.jid), "the subscriptions to end")
    session = log_in(bot)
    say(server, bot.jid, "Online")
    session.hears("Online")
    assert session.bodies() == ["First", "Second", "Online"]


@pytest.mark.long
def test_messages_that_were_not_handed_over_stay_queued(start_server, log_in):
    server = start_server({"limits": {"mailbox_bytes": 1 << 20}})
    bot, sent, handed = server.account("bot"), [], []
    with MessageStream(server, bot.jid, consume=True) as stream:
        while observers(server, bot.jid):
            sent.append(str(len(sent)))
            say(server, bot.jid, sent[-1].ljust(100_000, "x"))
        while "item" in (line := stream.next()):
            handed.append(line["item"]["body"].rstrip("x"))
        assert line["error"]["code"] == "limit"
    queued = [body.rstrip("x") for body in queued_bodies(server, log_in, bot)]
    assert 0 < len(handed) < len(sent) and handed + queued == [*sent, "After"]
