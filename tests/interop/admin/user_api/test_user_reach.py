"""The user API has the reach of the account's clients (docs/features/reach.md)."""
import pytest
from meerkat_tests.messages import join
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, unique
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import StanzaError
from support.graphql import Enum, as_user
from support.rooms import light_room, muc_room


def test_a_limited_account_reaches_no_other_domain(server, log_in):
    alice, bob = server.account("alice"), server.account("bob", OTHER_DOMAIN)
    api, phone, service = as_user(alice), log_in(bob), f"conference.{OTHER_DOMAIN}"
    hall, shared, own = muc_room(server, alice, service), light_room(server, bob, alice), light_room(server, alice)
    for account in (alice, bob):
        server.call("vcard/setVcard", user=account.jid, vcard={"formattedName": "A"})
    group = {"domain": DOMAIN, "name": unique("limited")}
    assert server.post("group/create", group | {"reach": "nobody"}).status == 400
    server.call("group/create", **group, reach="domain")
    server.call("group/addMember", **group, user=[alice.jid])
    assert server.call("group/details", **group)["reach"] == "domain"

    def attempts(body):
        api.mutate("stanza.sendMessage", "id", to=bob.jid, body=body)
        server.call("muc_light/sendMessageToRoom", room=shared, body="news", **{"from": bob.jid})
        return [
            api.query("vcard.getVcard", "formattedName", user=bob.jid),
            as_user(bob).query("vcard.getVcard", "formattedName", user=alice.jid),
            api.mutate("roster.subscription", contact=bob.jid, action=Enum("INVITE")),
            api.query("muc.listRooms", "count", mucDomain=service),
            api.query("muc.getRoomConfig", "title", room=hall),
            api.query("muc.listRoomAffiliations", "jid", room=hall),
            api.query("muc_light.listRoomUsers", "jid", room=shared),
            api.query("muc_light.getRoomMessages", "stanzas { stanza }", room=shared),
            api.mutate("muc_light.sendMessageToRoom", room=shared, body=body),
            api.mutate("muc_light.inviteUser", room=own, recipient=bob.jid),
        ]

    def conversations():
        return [one["with"] for one in server.call("inbox/listConversations", user=alice.jid)]

    assert all(result.code for result in attempts("secret"))
    assert shared not in conversations()
    server.call("group/setReach", **group, reach="all")
    assert server.call("group/details", **group)["reach"] is None
    assert all(result.value for result in attempts("public"))
    assert shared in conversations()
    phone.hears("public")
    assert not [stanza for stanza in phone.stanzas if "secret" in str(stanza)]
    server.call("group/delete", **group)


def test_the_rooms_of_a_limited_account_close_to_strangers(server, log_in):
    alice, stranger = server.account("alice"), log_in(server.account("bob", OTHER_DOMAIN))
    api, older, newer = as_user(alice), muc_room(server, alice), f"{unique('den')}@conference.{DOMAIN}"
    join(stranger, older, "bob")
    group = {"domain": DOMAIN, "name": unique("limited")}
    server.call("group/create", **group, reach="domain")
    server.call("group/addMember", **group, user=[alice.jid])
    eventually(lambda: not server.call("muc/listRoomUsers", room=older), "the removal of the stranger")
    assert api.mutate("muc.createInstantRoom", "private", room=newer, nick="alice").value == {"private": True}
    assert api.mutate("muc.changeRoomConfiguration", "public", room=newer, config={"public": True}).code
    for room in (older, newer):
        with pytest.raises(StanzaError, match="registration-required"):
            stranger.mam(room)
    server.call("group/delete", **group)


def test_tokens_rooms_push_and_invitations_give_no_way_around_a_level(start_server, log_in):
    server = start_server({"modules": {"reach": {"level": "domain"}, "invites": {"who": "everybody"}}})
    alice, bob, token = server.account(), server.account(domain=OTHER_DOMAIN), server.create_token("manage", DOMAIN)
    server.call("vcard/setVcard", user=bob.jid, vcard={"formattedName": "Bob"})
    for stanza in ("<message><body>Hello</body></message>", "<iq type='get'><vCard xmlns='vcard-temp'/></iq>"):
        sends = [{"from": alice.jid, "to": to, "stanza": stanza} for to in (bob.jid, f"nobody@{OTHER_DOMAIN}")]
        existing, missing = (server.post("stanza/sendStanza", send, token).json for send in sends)
        assert existing == missing and "limited to this domain" in existing["message"]
        server.call("stanza/sendStanza", **sends[0])
    invitation = {"room": muc_room(server), "recipient": bob.jid}
    assert [server.post("muc/sendDirectInvitation", invitation, caller).status for caller in (token, None)] == [400, 200]

    own, nest = invitation["room"], light_room(server, alice)
    for command, arguments in (("muc/inviteUser", {"room": own, "sender": alice.jid, "recipient": bob.jid}),
                               ("muc/setUserAffiliation", {"room": own, "user": bob.jid, "affiliation": "member"}),
                               ("muc/createInstantRoom", {"room": f"new{own}", "members": [bob.jid]}),
                               ("muc_light/inviteUser", {"room": nest, "sender": alice.jid, "recipient": bob.jid})):
        refusal = server.post(command, arguments, token).json
        assert (refusal["code"], refusal["reason"]) == ("notAllowed", "outOfReach"), command

    room = server.call("muc_light/createRoom", mucDomain=f"muclight.{DOMAIN}", owner=alice.jid, members=[bob.jid])
    for batch in (room, server.call("muc_light/addMembers", room=room["jid"], users=[bob.jid])):
        assert batch["results"][0]["message"] == "out of the room's reach"
    eventually(lambda: server.call("audit/list", account=DOMAIN)[0]["command"] == "muc_light/addMembers")

    phone = log_in(alice)
    assert phone.ask("set", f"<enable xmlns='urn:xmpp:push:0' jid='{bob.jid}/desk' node='Hello'/>").type == "error"
    invite = "<command xmlns='http://jabber.org/protocol/commands' node='urn:xmpp:invite#invite' action='execute'/>"
    assert "ibr=y" in str(phone.ask("set", invite, DOMAIN))
    server.call("group/create", domain=DOMAIN, name="Children", reach="contacts")
    server.call("group/addMember", domain=DOMAIN, name="Children", user=[alice.jid])
    assert "ibr=y" not in str(phone.ask("set", invite, DOMAIN))
