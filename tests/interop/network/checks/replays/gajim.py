"""Gajim: common/util/muc.py and common/modules/muc.py. A desktop has no push, and is notified at its next login."""
from apps.peer import find
from checks import long
from checks.replays import family

GROUP = {"muc#roomconfig_allowinvites": "1", "muc#roomconfig_allowpm": "anyone", "muc#roomconfig_changesubject": "0",
         "muc#roomconfig_enablelogging": "0", "muc#roomconfig_membersonly": "1", "muc#roomconfig_moderatedroom": "0",
         "muc#roomconfig_passwordprotectedroom": "0", "muc#roomconfig_persistentroom": "1", "muc#roomconfig_publicroom": "0",
         "muc#roomconfig_whois": "anyone", "muc#roomconfig_enablearchiving": "1"}


@long
async def a_family_uses_gajim():
    _, _, ann, ben, room = await family(legacy=True)
    await ben.log_out()
    assert 201 in await ann.join(room, "ann")
    await ann.configure(room, GROUP)
    assert {"urn:xmpp:mam:2", "urn:xmpp:message-moderate:1"} <= await ann.features(room)
    await ann.add_member(room, ben.jid)
    ann.invite_directly(room, ben.jid)

    await ann.say(room, "Dinner")
    ann.send(f"<message to='{room}' type='groupchat' id='typo'><body>A secert</body></message>")
    original = find(await ann.expect("message[@id='typo']"), "sid:stanza-id").get("id")
    await ann.say(room, "A secret", "<replace xmlns='urn:xmpp:message-correct:0' id='typo'/>")
    await ann.say(room, "Retracted", f"<retract xmlns='urn:xmpp:message-retract:1' id='{original}'/>")

    await ben.log_in()
    invitation = await ben.expect(f"message[@from='{ann.full}']/{{jabber:x:conference}}x[@jid='{room}']")
    assert find(invitation, "delay:delay") is not None
    await ben.join(room, "ben", "<history maxchars='0'/>")
    assert await ben.bodies(room) == ["Dinner", "Retracted"]
