"""Conversations and Snikket for Android: MultiUserChatManager.java and PushNotificationManager.java."""
from apps.peer import fields, find
from checks import short
from checks.replays import family

GROUP = {"muc#roomconfig_persistentroom": "1", "muc#roomconfig_membersonly": "1", "muc#roomconfig_publicroom": "0",
         "muc#roomconfig_whois": "anyone", "muc#roomconfig_changesubject": "0", "muc#roomconfig_allowinvites": "0",
         "muc#roomconfig_enablearchiving": "1", "muc#roomconfig_enablelogging": "0"}
OMEMO = ("<encrypted xmlns='eu.siacs.conversations.axolotl'><header sid='1'><iv>AAAA</iv></header>"
         "<payload>AAAA</payload></encrypted><store xmlns='urn:xmpp:hints'/>")


@short
async def a_family_uses_conversations():
    server, vendor, ann, ben, room = await family()
    # The app hides its menu entries for a password change and a spam report without these.
    assert {"jabber:iq:register", "urn:xmpp:reporting:1"} <= await ben.features(server.domain)
    assert "urn:xmpp:http:upload:purpose:0#profile" in await ben.features(f"upload.{server.domain}")
    assert "urn:xmpp:push:0" in await ben.features(ben.jid)
    await ben.enable_push(vendor, {"secret": "of the app"})
    await ben.sleep()

    assert 201 in await ann.join(room, "Ann 🙂")
    await ann.configure(room, GROUP)
    assert {"urn:xmpp:mam:2", "muc_membersonly", "muc_nonanonymous", "muc_persistent"} <= await ann.features(room)
    await ann.add_member(room, ben.jid)
    ann.invite_through(room, ben.jid)
    assert fields(find(await vendor.notification(ben), ".//pubsub:publish-options"))["secret"] == ["of the app"]
    await ben.resume()
    await ben.expect(f"message[@from='{room}']/muc:x/muc:invite")
    await ben.join(room, "Ben 👍🏽")
    last = await ben.say(room, "Hello")
    assert not ben.matching("message/muc:x/muc:invite"), "a second invitation"

    await ben.sleep()
    await ann.say(room, "This message is encrypted", OMEMO)
    await vendor.notification(ben)
    await ben.resume()
    await ben.expect(f"message[@from='{room}/Ann 🙂'][body='This message is encrypted']")

    # A session that has ended is no occupant, but its account is still a member.
    await ben.log_out()
    for body in ("Dinner", "is", "ready"):
        await ann.say(room, body)
    await vendor.notification(ben)
    await ben.log_in()
    await ben.join(room, "Ben 👍🏽", "<history maxchars='0'/>")
    assert await ben.bodies(room, last) == ["This message is encrypted", "Dinner", "is", "ready"]
