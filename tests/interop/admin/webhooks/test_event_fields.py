"""The fields of message events, `push.room`, `report`, and webhooks that are limited to domains."""
from contextlib import closing

import pytest
from meerkat_tests.dns import EmptyNameServer
from meerkat_tests.messages import change, configure, create_light_room, create_room, error_of, join, received, send
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Server, unique
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import MUC, PUBSUB
from support.clusters import start_cluster, storage
from support.webhook_receiver import Receiver, wait_until_drained

EARLIER_KINDS = ["message.accepted", "message.archived", "message.delivered", "push", "presence", "session", "room", "account"]
ALL_KINDS = [*EARLIER_KINDS, "push.room", "report"]
ACCEPTED = "message.accepted"
ADDED_DOMAIN = "added.example"


@pytest.fixture(scope="module")
def backend():
    with closing(Receiver("backend")) as receiver:
        yield receiver


@pytest.fixture(scope="module")
def earlier():
    """A webhook that has opted in to nothing."""
    with closing(Receiver("earlier")) as receiver:
        yield receiver


@pytest.fixture(scope="module")
def tenant():
    with closing(Receiver("tenant")) as receiver:
        yield receiver


@pytest.fixture(scope="module")
def server(backend, earlier, tenant, tmp_path_factory):
    webhooks = [
        backend.settings(events=ALL_KINDS, push_body=True),
        earlier.settings(events=EARLIER_KINDS),
        tenant.settings(events=ALL_KINDS, domains=[DOMAIN, ADDED_DOMAIN]),
    ]
    with Server(tmp_path_factory.mktemp("event-fields"), {"webhook": webhooks}) as server:
        yield server
        server.assert_no_secrets_in_log()


def chat(server, sender, to, body="Hello"):
    return server.call("stanza/sendMessage", to=to, body=body, **{"from": sender})["id"]


def post(session, room, children="<body>Hello</body>"):
    id = send(session, room, children, "groupchat")
    received(session, id)
    return id


def block(session, jid, children=""):
    session.set(f"<block xmlns='urn:xmpp:blocking'><item jid='{jid}'>{children}</item></block>")


def report(session, jid, *messages):
    ids = "".join(f"<stanza-id xmlns='urn:xmpp:sid:0' by='{by}' id='{id}'/>" for by, id in messages)
    children = f'{ids}<text>"Ads"</text>'
    block(session, jid, f"<report xmlns='urn:xmpp:reporting:1' reason='urn:xmpp:reporting:spam'>{children}</report>")


def hibernate(server, session):
    session.xmpp.loop.call_soon_threadsafe(session.xmpp.abort)
    eventually(lambda: server.call("session/listUserSessions", user=session.account.jid)[0]["sleeping"], "hibernation")


def notified(receiver, id):
    return sorted(event["account"] for event in receiver.select("push.room", message_id=id))


def test_a_sent_message_is_matched_fetched_edited_and_removed(server, backend):
    romeo, juliet = server.account("romeo").jid, server.account("juliet").jid
    text = "<a> &amp; \"b\" 'c' \\ \t\r\n🌹"
    id = chat(server, romeo, juliet, text)
    event = backend.expect(ACCEPTED, message_id=id, sender=romeo, body=text, kind="message")
    backend.expect("message.archived", message_id=id, account=juliet, sender=romeo, body=text)
    backend.expect("push", message_id=id, sender=romeo, body=text, stanza_id=event["id"])
    for archive, stanza_id in event["stanza_ids"].items():
        assert server.call("message/get", archive=archive, id=stanza_id)["id"] == id

    server.call("message/edit", archive=romeo, id=id, body="Better")
    backend.expect(ACCEPTED, kind="edit", target_id=id, sender=romeo, body="Better")
    server.call("message/remove", archive=romeo, id=id)
    backend.expect(ACCEPTED, kind="removal", target_id=id, sender=romeo)
    backend.expect(ACCEPTED, message_id=chat(server, DOMAIN, juliet), kind="system", sender=DOMAIN)


@pytest.mark.long
def test_kinds_of_a_clients_messages(server, backend, log_in):
    romeo, juliet = log_in(server.account("romeo")), server.account("juliet").jid
    forged = f"<x xmlns='{MUC}#user'><item jid='{juliet}'/></x><x xmlns='urn:xmpp:muclight:0#affiliations'/>"
    fastened = "<apply-to xmlns='urn:xmpp:fasten:0' id='t'><retract xmlns='urn:xmpp:message-retract:0'/></apply-to>"
    cases = [
        ("<body>B</body><replace xmlns='urn:xmpp:message-correct:0' id='t'/>", "edit", "t", "B"),
        ("<retract xmlns='urn:xmpp:message-retract:1' id='t'/>", "removal", "t", None),
        (fastened, "removal", "t", None),
        ("<reactions xmlns='urn:xmpp:reactions:0' id='t'><reaction>🌹</reaction></reactions>", "reaction", "t", None),
        ("<displayed xmlns='urn:xmpp:chat-markers:0' id='t'/>", "read", "t", None),
        ("<received xmlns='urn:xmpp:receipts' id='t'/>", "receipt", "t", None),
        (f"{forged}<body xml:lang='it'>Ciao &lt;3</body>", "message", None, "Ciao <3"),
    ]
    ids = [send(romeo, juliet, children) for children, *_ in cases]
    for id, (_, kind, target, body) in zip(ids, cases, strict=True):
        backend.expect(ACCEPTED, message_id=id, sender=romeo.account.jid, kind=kind, target_id=target, body=body, room=None)


@pytest.mark.long
@pytest.mark.parametrize("service", ["muc", "muc_light"])
def test_messages_of_a_room(server, backend, log_in, service):
    romeo = log_in(server.account("romeo"))
    room = create_room(romeo, "masked") if service == "muc" else create_light_room(romeo)
    id = post(romeo, room, f"<body>Hello</body><x xmlns='{MUC}#user'><item jid='forged@{DOMAIN}'/></x>")
    event = backend.expect(ACCEPTED, message_id=id, room=room, sender=romeo.account.jid, kind="message", body="Hello")
    assert server.call("message/get", archive=room, id=event["id"])["id"] == id

    server.call("message/edit", archive=room, id=id, body="Better")
    backend.expect(ACCEPTED, room=room, kind="edit", target_id=id, sender=romeo.account.jid, body="Better")
    server.call("message/remove", archive=room, id=id)
    removal = backend.expect(ACCEPTED, room=room, kind="removal", target_id=event["id"])
    assert removal["from"] == room or removal["sender"] == romeo.account.jid
    notice = server.call(f"{service}/sendSystemMessage", room=room, body="Closed")["id"]
    backend.expect(ACCEPTED, message_id=notice, kind="system", sender=room, body="Closed")


def test_no_push_event_for_a_member_who_is_out_of_reach(server, backend, log_in):
    romeo, free, limited = log_in(server.account()), server.account(), server.account(domain=OTHER_DOMAIN)
    room, group = create_light_room(romeo, free, limited), {"domain": OTHER_DOMAIN, "name": unique("limited")}
    server.call("group/create", **group, reach="domain")
    server.call("group/addMember", **group, user=[limited.jid])
    id, last = post(romeo, room), post(romeo, room)
    backend.expect("push.room", message_id=last)
    assert notified(backend, id) == [free.jid]


@pytest.mark.long
def test_offline_members_of_a_muc_light_room(server, backend, earlier, tenant, log_in):
    romeo, online, blocking = (log_in(server.account()) for _ in range(3))
    hibernating, offline = log_in(server.account(), resumes=True), server.account()
    members = [online.account, blocking.account, hibernating.account, offline]
    room = create_light_room(romeo, *members)
    affiliations = {member.jid: "member" for member in members} | {romeo.account.jid: "owner"}
    backend.expect(ACCEPTED, room=room, kind="membership", sender=romeo.account.jid, body=None, members=affiliations)
    block(blocking, romeo.account.jid)
    blocking.stop()
    hibernate(server, hibernating)

    post(romeo, room, "<displayed xmlns='urn:xmpp:chat-markers:0' id='t'/>")
    id, last = post(romeo, room, f"<body>{'é' * 2000}</body>"), post(romeo, room)
    backend.expect("push.room", message_id=last)
    assert notified(backend, id) == sorted([hibernating.account.jid, offline.jid])
    event = backend.expect("push.room", room=room)
    assert (event["message_id"], event["sender"], event["body"]) == (id, romeo.account.jid, "é" * 1000)
    assert server.call("message/get", archive=room, id=event["stanza_id"])["id"] == id

    assert "body" not in tenant.expect("push.room", message_id=id)
    assert "body" not in earlier.expect("push", message_id=chat(server, romeo.account.jid, offline.jid))
    assert earlier.select("push.room") == []


@pytest.mark.long
def test_push_events_of_muted_conversations(server, backend, log_in):
    romeo, nurse, juliet = (log_in(server.account()) for _ in range(3))
    account, usual = juliet.account, server.account()
    received(juliet, chat(server, romeo.account.jid, account.jid))
    muted, never, on_mention = (create_light_room(romeo, account, usual) for _ in range(3))
    for jid in (romeo.account.jid, muted):
        juliet.set(f"<query xmlns='erlang-solutions.com:xmpp:inbox:0#conversation' jid='{jid}'><mute>3600</mute></query>")
    for room, setting in ((never, "never"), (on_mention, "on-mention")):
        notify = f"<extensions><notify xmlns='urn:xmpp:notification-settings:1'><{setting}/></notify></extensions>"
        item = f"<item id='{room}'><conference xmlns='urn:xmpp:bookmarks:1'><nick>Jule</nick>{notify}</conference></item>"
        juliet.set(f"<pubsub xmlns='{PUBSUB}'><publish node='urn:xmpp:bookmarks:1'>{item}</publish></pubsub>")
    juliet.stop()

    backend.expect("push", message_id=chat(server, romeo.account.jid, account.jid), muted=True)
    backend.expect("push", message_id=chat(server, nurse.account.jid, account.jid), muted=False)
    cases = [(muted, "Jule!", True), (never, "Jule!", True), (on_mention, "Hello", True), (on_mention, "Jule!", False)]
    for room, body, is_muted in cases:
        id = post(romeo, room, f"<body>{body}</body>")
        backend.expect("push.room", message_id=id, account=account.jid, muted=is_muted)
        backend.expect("push.room", message_id=id, account=usual.jid, muted=False)


@pytest.mark.long
def test_a_blocked_message_is_marked(server, backend, log_in):
    romeo, juliet = log_in(server.account()), log_in(server.account())
    for to in (romeo, juliet):
        backend.expect(ACCEPTED, message_id=send(romeo, to.account.jid, "<body>Hello</body>"), sender_only=None)
    block(juliet, romeo.account.jid)
    backend.expect(ACCEPTED, message_id=send(romeo, juliet.account.jid, "<body>Hello</body>"), sender_only=True)


@pytest.mark.long
def test_absent_members_of_a_muc_room(server, backend, log_in):
    romeo, present = log_in(server.account("romeo")), log_in(server.account())
    absent, foreign = server.account().jid, server.account(domain=OTHER_DOMAIN).jid
    room = create_room(romeo, "masked")
    for member in (present.account.jid, absent, foreign):
        change(romeo, room, f"<query xmlns='{MUC}#admin'><item jid='{member}' affiliation='member'/></query>")
    join(present, room, "present")
    public = post(romeo, room)
    configure(romeo, room, membersonly=1)
    private = post(romeo, room)
    server.call("muc/setUserAffiliation", room=room, user=absent, affiliation="outcast")
    after_ban = post(romeo, room)

    backend.expect("push.room", message_id=post(romeo, room))
    assert [notified(backend, id) for id in (public, private, after_ban)] == [[], sorted([absent, foreign]), [foreign]]
    backend.expect("push.room", account=absent, sender=romeo.account.jid)
    backend.expect("push.room", account=foreign, sender=None)


@pytest.mark.long
def test_a_report_names_the_archive_of_each_message(server, backend, earlier, log_in):
    tybalt, juliet = log_in(server.account("tybalt")), log_in(server.account("juliet"))
    room = create_room(tybalt, "tybalt")
    join(juliet, room, "juliet")
    ids = [send(tybalt, to, "<body>Buy</body>") for to in (juliet.account.jid, f"{room}/juliet")] + [post(tybalt, room)]
    direct, private, public = (received(juliet, id).xml.find("{*}stanza-id").get("id") for id in ids)
    report(juliet, tybalt.account.jid, (tybalt.account.jid, direct), (room, private), (room, public))

    event = backend.expect("report", account=juliet.account.jid, jid=tybalt.account.jid, reason="spam", text='"Ads"')
    assert [message["archive"] for message in event["messages"]] == [juliet.account.jid, juliet.account.jid, room]
    assert [server.call("message/get", **message)["id"] for message in event["messages"]] == ids
    earlier.expect("account", account=server.account().jid)
    assert earlier.select("report") == []


def test_a_webhook_gets_only_its_domains(server, tenant, log_in):
    def use(domain):
        """Causes every kind of event, each of which contains the returned name."""
        name = unique("customer") + "x"
        session, other = log_in(server.account(name, domain)), server.account(name, domain).jid
        room = server.call("muc_light/createRoom", mucDomain=f"muclight.{domain}", owner=session.account.jid, name=name)["jid"]
        server.call("muc_light/inviteUser", room=room, sender=session.account.jid, recipient=other)
        post(session, room)
        chat(server, session.account.jid, other)
        chat(server, other, session.account.jid)
        report(session, other)
        return name, session

    def kinds(name):
        found = [event["event"] for event in tenant.events() if name in str(event)]
        return {"room" if kind.startswith("room.") else kind for kind in found}

    (foreign, stranger), (own, session) = use(SUBDOMAIN), use(DOMAIN)
    eventually(lambda: kinds(own) == set(ALL_KINDS), "every kind of event")
    assert kinds(foreign) == set()

    accepted = chat(server, stranger.account.jid, session.account.jid)
    block(session, stranger.account.jid)
    refused = send(stranger, session.account.jid, "<body>Blocked</body>")
    error_of(stranger, refused)
    server.ctl("domain", "add", ADDED_DOMAIN)
    room = f"hall@conference.{ADDED_DOMAIN}"
    server.call("muc/createInstantRoom", room=room, owner=session.account.jid)
    server.ctl("domain", "remove", ADDED_DOMAIN)
    tenant.expect("room.destroyed", room=room)
    tenant.expect(ACCEPTED, message_id=accepted)
    assert [event["account"] for event in tenant.select("message.archived", message_id=accepted)] == [session.account.jid]
    assert tenant.select(ACCEPTED, message_id=refused) == []


@pytest.mark.long
def test_doctor_warns_about_a_listed_domain_that_is_not_served(start_server, start_receiver):
    webhook = start_receiver("tenant").settings(domains=[DOMAIN, ADDED_DOMAIN])
    with EmptyNameServer() as names:
        server = start_server({"webhook": [webhook], "general": {"name_servers": [names.address]}})
        findings = str(server.call("server/doctor")["findings"])
    assert f"tenant lists {ADDED_DOMAIN}," in findings and f"tenant lists {DOMAIN}," not in findings


@pytest.mark.long
def test_a_report_survives_a_crash_while_the_receiver_is_down(start_server, start_receiver, log_in):
    receiver = start_receiver("reports", lambda _: 503)
    server = start_server({"webhook": [receiver.settings(events=["report"])]})
    report(log_in(server.account()), "spam.example")
    server.kill()
    receiver.respond = lambda _: 204
    server.start()
    receiver.expect("report", jid="spam.example", messages=[])


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_a_cluster_emits_each_event_once(request, start_server, start_receiver, log_in, store):
    receiver = start_receiver("backend")
    settings = {"webhook": [receiver.settings(events=["push.room", "report"])], "storage": storage(request, store)}
    nodes = start_cluster(start_server, lambda _: settings)
    online = [log_in(node.account()) for node in nodes]
    hibernating = [log_in(node.account(), resumes=True) for node in nodes]
    absent = [nodes[0].account(), *(session.account for session in hibernating)]
    room = create_light_room(online[0], *absent, *(session.account for session in online[1:]))
    for node, session in zip(nodes, hibernating, strict=True):
        hibernate(node, session)
    *ids, last = (post(session, room) for session in online * 4)
    for session in online:
        report(session, "spam.example")

    receiver.expect("push.room", message_id=last)
    wait_until_drained(nodes[0])
    assert [notified(receiver, id) for id in ids] == [sorted(account.jid for account in absent)] * len(ids)
    assert sorted(event["account"] for event in receiver.select("report")) == sorted(session.account.jid for session in online)
    # An orderly stop would wait for the hibernating sessions to be resumed.
    for node in nodes:
        node.kill()
