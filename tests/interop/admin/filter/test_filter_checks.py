"""The checks of `modules.filter.checks`, on every path by which a user can take the action."""
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests.filter_service import ALLOW, REJECT, Held
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import MAM, form
from standardwebhooks import Webhook
from support.filter_site import ACTIONS, REMOTE, Site, light_users
from support.graphql import Enum, as_user
from support.rooms import LIGHT, LIGHT_SERVICE, MUC, MUC_SERVICE, await_text, light_room, muc_room

DISCO = "http://jabber.org/protocol/disco"
JOIN = f"<x xmlns='{MUC}'/>"
FORBIDDEN, VIOLATION = ("forbidden", REJECT["text"]), ("policy-violation", REJECT["text"])


@pytest.fixture(scope="module", params=[1, pytest.param(3, marks=pytest.mark.long)], ids=["standalone", "cluster"])
def shared_site(request, tmp_path_factory):
    with Site.start(tmp_path_factory.mktemp("checks"), request.param) as site:
        yield site


@pytest.fixture
def site(shared_site):
    yield shared_site
    shared_site.service.reset()


def subscription_of(site, user, contact):
    contacts = site.server.call("roster/listContacts", user=user)
    return next((it["subscription"].lower() for it in contacts if it["jid"] == contact), None)


def visit(site, session, room, password=None):
    """Joins a room and leaves it. Returns the error of the join."""
    x = f"<x xmlns='{MUC}'><password>{password}</password></x>" if password else JOIN
    error = site.send("presence", f"{room}/{unique('nick')}", x, session=session)
    site.send("presence", room, type="unavailable", session=session)
    return error


@pytest.mark.parametrize("prepare", ACTIONS)
def test_an_action_leaves_no_trace_until_it_is_allowed(site, prepare):
    action, service = prepare(site), site.service
    before = site.events()
    service.responses[action.check] = [REJECT, b"<html>", ALLOW]
    assert action.attempt() == (ACTIONS[prepare], REJECT["text"])
    [request] = service.requests
    assert Webhook(service.secret).verify(request.raw, request.headers) == {"check": action.check, **action.fields}
    assert action.attempt()[0] == "resource-constraint"
    assert not action.is_stored()
    assert site.events() == before
    assert action.attempt() is None
    assert action.is_stored()


@pytest.mark.long
def test_only_messages_are_replaced(site):
    site.service.default = {"action": "replace", "body": "polite"}
    assert site.send_remotely("message", site.romeo.account.jid, "<body>rude</body>", "chat") is None
    site.romeo.hears("polite")
    assert visit(site, site.romeo, site.room())[0] == "forbidden"


@pytest.mark.long
def test_the_servers_own_rules_still_apply(site):
    assert site.send_remotely("presence", f"{site.room(set=['membersonly=true'])}/Tybalt", JOIN)[0] == "registration-required"
    assert site.register(site.romeo.account.user)[0] == "conflict"
    assert site.service.checks() == ["room_join", "register"]


def test_creating_a_room_does_not_bypass_the_other_checks(site):
    site.service.responses = {"room_join": REJECT, "room_invite": REJECT}
    room, before = f"{unique('hall')}@{MUC_SERVICE}", site.rooms(LIGHT_SERVICE)
    assert visit(site, site.romeo, room) == FORBIDDEN
    query = f"<query xmlns='{LIGHT}#create'><occupants>{light_users(REMOTE, affiliation='owner')}</occupants></query>"
    assert site.send("iq", LIGHT_SERVICE, query, "set") == FORBIDDEN
    instant = f"<query xmlns='{MUC}#owner'><x xmlns='jabber:x:data' type='submit'/></query>"
    assert site.send("iq", room, instant, "set")[0] == "item-not-found"
    site.send("presence", f"{room}/Romeo")
    assert site.service.checks() == ["room_create", "room_join", "room_create", "room_invite"]
    assert room not in site.rooms(MUC_SERVICE) and site.rooms(LIGHT_SERVICE) == before


@pytest.mark.long
def test_a_room_keeps_working_during_a_check_and_is_not_recreated_unchecked(site, log_in):
    room, juliet = site.room(), log_in(site.server.account("juliet"))
    site.romeo.join(room, "Romeo")
    site.service.responses = {"room_join": (held := Held()), "room_create": REJECT}
    juliet.send(f"<presence xmlns='jabber:client' to='{room}/Juliet'>{JOIN}</presence>")
    eventually(lambda: len(site.service.requests) == 2, "Juliet's check")
    site.send("message", room, "<body>meanwhile</body>", "groupchat")
    await_text(site.romeo, room, "meanwhile")
    site.server.call("muc/deleteRoom", room=room, release=True)
    held.release()
    await_text(juliet, room, "not-allowed")
    assert room not in site.rooms(MUC_SERVICE)


@pytest.mark.long
def test_a_rooms_content_needs_the_check_except_for_occupants(site, log_in):
    room, juliet = site.room(), log_in(site.server.account("juliet"))
    site.romeo.join(room, "Romeo")
    site.service.default = REJECT
    registration = f"<query xmlns='jabber:iq:register'>{form(f'{MUC}#register', {'muc#register_roomnick': 'Rose'})}</query>"
    for query in (f"<query xmlns='{MAM}'/>", "<query xmlns='urn:xmpp:mam:1'/>", registration):
        assert site.send("iq", room, query, "set", juliet) == FORBIDDEN
        assert site.service.requests[-1].json["nick"] is None
        assert site.send("iq", room, query, "set") is None
    assert site.send("presence", f"{room}/Romeo", JOIN) is None


@pytest.mark.long
def test_direct_invitations_and_grants_of_membership_are_invitations(site):
    closed, juliet = site.room(set=["membersonly=true"]), site.server.account("juliet").jid
    grant = f"<query xmlns='{MUC}#admin'><item affiliation='member' jid='{juliet}'/></query>"
    site.service.default = REJECT
    assert site.send("iq", closed, grant, "set") == FORBIDDEN
    admins = form(f"{MUC}#roomconfig", {"muc#roomconfig_roomadmins": juliet})
    assert site.send("iq", closed, f"<query xmlns='{MUC}#owner'>{admins}</query>", "set") == FORBIDDEN
    for send in (site.send, site.send_remotely):
        assert send("message", juliet, f"<x xmlns='jabber:x:conference' jid='{closed}'/>") == FORBIDDEN
    assert site.send("iq", site.room(), grant, "set") is None
    assert [request.json["members"] for request in site.service.requests] == [[juliet]] * 4


@pytest.mark.long
def test_present_members_are_promoted_and_removed_unchecked(site):
    juliet, nurse = site.server.account("juliet"), site.server.account("nurse")
    room = light_room(site.server, site.romeo.account, juliet, nurse)
    changes = light_users(juliet.jid, affiliation="owner") + light_users(nurse.jid, affiliation="none")
    assert site.send("iq", room, f"<query xmlns='{LIGHT}#affiliations'>{changes}</query>", "set") is None
    assert site.service.requests == []


@pytest.mark.long
def test_a_component_is_checked(site):
    site.service.default = REJECT
    assert site.send_remotely("presence", f"{site.room()}/Tybalt", JOIN) == FORBIDDEN
    assert site.send_remotely("presence", f"{unique('hall')}@{MUC_SERVICE}/Tybalt", JOIN) == ("not-allowed", REJECT["text"])
    assert site.send_remotely("presence", site.romeo.account.jid, type="subscribe") == VIOLATION
    assert site.send_remotely("message", site.room(), "<subject>Feud</subject>", "groupchat") == VIOLATION


@pytest.mark.long
def test_preapproved_and_invited_subscriptions_are_checked_in_each_direction(site, log_in):
    romeo, juliet = site.romeo.account.jid, log_in(site.server.account("juliet"))
    preauth = f"<preauth xmlns='urn:xmpp:pars:0' token='{site.invitation()}'/>"
    site.service.responses["subscription"] = [REJECT, ALLOW, REJECT, REJECT, ALLOW]
    assert site.send("presence", juliet.account.jid, type="subscribed") is None
    assert site.send("presence", romeo, preauth, "subscribe", juliet) == VIOLATION
    assert subscription_of(site, juliet.account.jid, romeo) is None
    assert site.send("presence", romeo, preauth, "subscribe", juliet) is None
    assert not [stanza for stanza in juliet.stanzas if stanza.type == "subscribe"]
    assert site.register(name := unique("paris"), site.invitation()) is None
    assert [subscription_of(site, user, romeo) for user in (juliet.account.jid, f"{name}@{DOMAIN}")] == ["to", "to"]


@pytest.mark.long
def test_the_user_api_is_checked_and_admin_commands_are_not(site):
    server, romeo, juliet = site.server, site.romeo.account, site.server.account("juliet")
    site.service.default = REJECT
    room, group, api = site.room(), site.room(light_room), as_user(romeo)
    assert api.mutate("roster.subscription", contact=juliet.jid, action=Enum("INVITE")).code
    assert api.mutate("muc.createInstantRoom", "jid", room=f"{unique('hall')}@{MUC_SERVICE}", nick="Romeo").code
    assert api.mutate("muc_light.createRoom", "jid", mucDomain=LIGHT_SERVICE).code
    assert api.query("muc.getRoomMessages", "limit", room=room).code
    api.mutate("muc.enterRoom", room=room, nick="Romeo", resource=site.romeo.resource)
    api.mutate("muc.inviteUser", room=room, recipient=juliet.jid)
    api.mutate("muc_light.inviteUser", room=group, recipient=juliet.jid)
    assert not site.nicks(room) and server.call("muc_light/listUserRooms", user=juliet.jid) == []

    server.call("roster/subscription", user=romeo.jid, contact=juliet.jid, action="INVITE")
    server.call("muc/enterRoom", room=room, user=site.romeo.jid, nick="Romeo")
    server.call("muc/inviteUser", room=room, sender=romeo.jid, recipient=juliet.jid)
    server.call("muc_light/inviteUser", room=group, sender=romeo.jid, recipient=juliet.jid)
    assert site.service.checks() == ["subscription", *["room_create"] * 2, *["room_join"] * 2, *["room_invite"] * 2]


def test_a_cached_decision_applies_to_one_account_room_and_password(site, log_in):
    room, account = site.room(), site.server.account("juliet")
    juliet = log_in(account)
    site.service.default = ALLOW | {"cache_seconds": 10**30}
    assert visit(site, juliet, room, "sesame") is None
    site.service.default = REJECT
    assert visit(site, log_in(account, "phone"), room, "sesame") is None
    for attempt in ((juliet, room, "other"), (juliet, room), (juliet, site.room(), "sesame"), (site.romeo, room, "sesame")):
        assert visit(site, *attempt) == FORBIDDEN
    site.server.call("account/removeUser", user=account.jid)
    assert visit(site, log_in(site.server.account(account.user, is_exact=True)), room, "sesame") == FORBIDDEN


@pytest.mark.long
def test_a_rejection_is_cached_until_it_expires(site):
    brief, lasting = site.room(), site.room()
    site.service.default = [REJECT | {"cache_seconds": 60}, REJECT | {"cache_seconds": 0.2}, ALLOW]
    assert visit(site, site.romeo, lasting) == visit(site, site.romeo, brief) == FORBIDDEN
    eventually(lambda: visit(site, site.romeo, brief) is None, "the expiry")
    assert visit(site, site.romeo, lasting) == FORBIDDEN


@pytest.mark.parametrize("create", [muc_room, light_room])
def test_a_rejected_member_reads_nothing_of_a_room(site, log_in, create):
    def conversations():
        return site.server.post("inbox/listConversations", {"user": juliet.account.jid})

    def post(body):
        site.server.call(f"{category}/sendSystemMessage", room=room, body=body)

    juliet, push = log_in(site.server.account("juliet")), log_in(site.server.account("push"))
    category = "muc" if create is muc_room else "muc_light"
    room = site.room(create, **({"set": ["membersonly=true"]} if create is muc_room else {}))
    site.server.call(f"{category}/addMembers", room=room, users=[juliet.account.jid])
    site.service.responses["room_join"] = REJECT
    members = f"<query xmlns='{MUC}#admin'><item affiliation='member'/></query>"
    lists = members if create is muc_room else f"<query xmlns='{LIGHT}#info'/>"
    assert site.send("iq", room, lists, "get", juliet) == FORBIDDEN
    assert site.send("iq", room, f"<query xmlns='{MAM}'/>", "set", juliet) == FORBIDDEN

    juliet.set(f"<enable xmlns='urn:xmpp:push:0' jid='{push.jid}' node='juliet'/>")
    juliet.stop()
    eventually(lambda: not site.server.call("session/listUserSessions", user=juliet.account.jid), "Juliet's logout")
    asked = len(site.service.requests)
    post("for subscribers")
    eventually(lambda: juliet.account.jid in [it.json["from"] for it in site.service.requests[asked:]], "the check")
    assert conversations().status == 200 and room not in str(conversations().json)
    push.sync()
    assert not [stanza for stanza in push.stanzas if "urn:xmpp:push:0" in str(stanza)]

    site.service.responses["room_join"] = 422
    assert conversations().status == 503
    site.service.reset()
    assert room in str(conversations().json)
    post("for her too")
    push.sees(lambda stanza: "urn:xmpp:push:0" in str(stanza), "a notification")


@pytest.mark.long
def test_a_rejected_user_discovers_neither_the_subject_nor_the_nicks(site, log_in):
    def discover(session):
        results = (session.get(f"<query xmlns='{DISCO}#{kind}'/>", room) for kind in ("info", "items"))
        return "".join(ET.tostring(result, "unicode") for result in results)

    room, juliet = site.room(subject="Masks", set=["publicroom=true"]), log_in(site.server.account("juliet"))
    site.romeo.join(room, "Pilgrim")
    assert "Masks" in discover(juliet) and "Pilgrim" in discover(juliet)
    site.service.default = REJECT
    assert "muc_public" in (seen := discover(juliet)) and "Masks" not in seen and "Pilgrim" not in seen
    assert "Masks" in discover(site.romeo) and "Pilgrim" in discover(site.romeo)


@pytest.mark.long
def test_a_rejected_user_is_not_added_to_a_muc_light_room(site):
    room, juliet = site.room(light_room), site.server.account("juliet").jid
    site.service.responses["room_join"] = REJECT
    assert site.send("iq", room, f"<query xmlns='{LIGHT}#affiliations'>{light_users(juliet)}</query>", "set") == FORBIDDEN
    assert site.service.requests[-1].json["from"] == juliet
    assert site.server.call("muc_light/listUserRooms", user=juliet) == []
