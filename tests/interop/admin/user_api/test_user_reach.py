"""The user API has the reach of the account's clients (docs/features/reach.md)."""
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, unique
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
