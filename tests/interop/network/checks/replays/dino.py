"""Dino: 0045_muc/module.vala and 0353_jingle_message_initiation.vala. A desktop has no push, and catches up from the archive."""
from apps.peer import find
from checks import long
from checks.replays import family

CALL = "urn:xmpp:jingle-message:0"


@long
async def a_family_uses_dino():
    _, _, ann, ben, room = await family(legacy=True)
    # The app does nothing about status 201, and submits no form until its user changes a setting.
    assert 201 in await ann.join(room, "ann")
    ann.invite_through(room, ben.jid)
    await ben.expect(f"message[@from='{room}']/muc:x/muc:invite")
    await ben.join(room, "🦊")
    await ann.add_member(room, ben.jid)
    await ann.configure(room, {"muc#roomconfig_membersonly": "1", "muc#roomconfig_whois": "anyone"})
    await ann.set_picture(room)
    await ben.expect_picture(room)
    last = await ben.say(room, "Hello")

    await ben.log_out()
    await ann.say(room, "Dinner")
    audio = "<description xmlns='urn:xmpp:jingle:apps:rtp:1' media='audio'/>"
    for action in (f"<propose xmlns='{CALL}' id='call'>{audio}</propose>", f"<retract xmlns='{CALL}' id='call'/>"):
        ann.send(f"<message to='{ben.jid}' type='chat'>{action}</message>")
    await ann.get(None, "<ping xmlns='urn:xmpp:ping'/>")

    await ben.log_in()
    await ben.join(room, "🦊", "<history maxchars='0'/>")
    assert await ben.bodies(room, last) == ["Dinner"]
    calls = [find(message, f"{{{CALL}}}*") for message in await ben.archive(None)]
    assert [call.tag.split("}")[1] for call in calls if call is not None] == ["propose", "retract"]
