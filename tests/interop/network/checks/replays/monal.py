"""Monal: MLMucProcessor.m and XMPPIQ.m."""
import asyncio

from apps.app import App
from apps.peer import fields, find
from checks import long
from checks.replays import family

GROUP = {"muc#roomconfig_persistentroom": "1", "muc#roomconfig_membersonly": "1", "muc#roomconfig_whois": "anyone",
         "muc#roomconfig_enablelogging": "0", "muc#roomconfig_changesubject": "0", "muc#roomconfig_allowinvites": "0",
         "muc#roomconfig_getmemberlist": "participant", "muc#roomconfig_publicroom": "0", "muc#roomconfig_moderatedroom": "0",
         "muc#maxhistoryfetch": "0"}


@long
async def a_family_uses_monal():
    server, vendor, ann, ben, room = await family("c2s.resume_seconds = 1")
    await ben.enable_push(vendor, {"pushModule": "monalProdiOS"})
    assert 201 in await ann.join(room, "ann")
    await ann.configure(room, GROUP)
    # Without the last two, the app treats the room as a public channel and does not encrypt.
    assert {"urn:xmpp:mam:2", "urn:xmpp:occupant-id:0", "muc_membersonly", "muc_nonanonymous"} <= await ann.features(room)
    await ann.set_picture(room)
    await ann.expect_picture(room)

    await ann.add_member(room, ben.jid)
    ann.invite_directly(room, ben.jid)
    await ben.expect(f"message/{{jabber:x:conference}}x[@jid='{room}']")
    await ben.join(room, "ben")
    await ben.expect_picture(room)
    last = await ben.say(room, "Hello")

    # A session without push, suspended later, shows that the ordinary resumption time has passed.
    witness = await App(server, "witness").sign_up()
    await ann.add_member(room, witness.jid)
    await witness.join(room, "witness")
    await ben.sleep()
    await witness.sleep()
    await ann.expect(f"presence[@from='{room}/witness'][@type='unavailable']")
    assert not ann.matching(f"presence[@from='{room}/ben'][@type='unavailable']")

    await ann.say(room, "Dinner")
    assert fields(find(await vendor.notification(ben), ".//pubsub:publish-options"))["pushModule"] == ["monalProdiOS"]
    await ben.resume()
    await ben.expect("message[body='Dinner']")
    await ben.sleep()
    ann.send(f"<message to='{room}/ben' type='chat'><body>Psst</body><x xmlns='http://jabber.org/protocol/muc#user'/></message>")
    await vendor.notification(ben)
    await ben.resume()
    await asyncio.gather(ben.expect("message[body='Psst']"), ben.get(f"{room}/ben", "<ping xmlns='urn:xmpp:ping'/>"))
    assert await ben.bodies(room, last) == ["Dinner"]
