"""Siskin and Snikket for iOS: ChannelJoinViewController.swift, SiskinPushNotificationsModule.swift, and Martin's
TigasePushNotificationsModule.swift."""
import base64
import json
import subprocess

from apps.app import MUC
from apps.peer import fields, find, submit
from checks import long
from checks.replays import family

GROUP = submit({"FORM_TYPE": f"{MUC}#roomconfig", "muc#roomconfig_roomname": "Family", "muc#roomconfig_membersonly": "1",
                "muc#roomconfig_publicroom": "0", "muc#roomconfig_whois": "anyone"})
KEY = base64.b64encode(b"0123456789abcdef").decode()
SWITCH = "{http://tigase.org/protocol/muc}offline"
REGISTER = "<query xmlns='jabber:iq:register'>{}</query>"
FEATURES = {f"tigase:push:{name}" for name in ("filter:ignore-unknown:0", "filter:groupchat:0", "filter:muted:0", "priority:0",
                                               "encrypt:0", "encrypt:aes-128-gcm", "jingle:0")}
# The app takes the last 16 bytes for the tag.
DECRYPT = """const [key, iv, data] = process.argv.slice(1).map(text => Buffer.from(text, "base64"));
const cipher = crypto.createDecipheriv("aes-128-gcm", key, iv).setAuthTag(data.subarray(-16));
process.stdout.write(Buffer.concat([cipher.update(data.subarray(0, -16)), cipher.final()]));"""


def extensions(room, muted):
    return (f"<groupchat xmlns='tigase:push:filter:groupchat:0'><room jid='{room}' allow='always'/></groupchat>"
            f"<muted xmlns='tigase:push:filter:muted:0'><item jid='{muted}'/></muted><priority xmlns='tigase:push:priority:0'/>"
            f"<encrypt xmlns='tigase:push:encrypt:0' alg='aes-128-gcm' max-size='3072'>{KEY}</encrypt>"
            "<jingle xmlns='tigase:push:jingle:0'/>")


def payload(notification):
    encrypted = find(notification, ".//{tigase:push:encrypt:0}encrypted")
    decoded = json.loads(subprocess.check_output(["node", "-e", DECRYPT, KEY, encrypted.get("iv"), encrypted.text]))
    # The app discards a payload without these, and crashes on any other type.
    assert isinstance(decoded["unread"], int) and decoded["sender"] and decoded["type"] in ("chat", "groupchat", "call"), decoded
    return decoded


async def is_switched_on(app, room):
    return fields(await app.get(room, REGISTER.format("")))[SWITCH] in (["1"], ["true"])


@long
async def a_family_uses_siskin():
    server, vendor, ann, ben, room = await family(legacy=True)
    # The app sends its configuration before it joins, and again afterwards if that failed.
    configuration = f"<query xmlns='{MUC}#owner'>{GROUP}</query>"
    early = await ann.request("set", room, configuration)
    await ann.join(room, "ann")
    await ann.set_picture(room)
    if early.get("type") == "error":
        await ann.set(room, configuration)
    ann.invite_through(room, ben.jid)
    await ben.expect(f"message[@from='{room}']/muc:x/muc:invite")
    await ben.join(room, "ben")
    await ben.expect_picture(room)
    if not await is_switched_on(ben, room):
        form = fields(await ben.get(room, REGISTER.format(""))) | {SWITCH: "1", "muc#register_roomnick": "ben"}
        await ben.set(room, REGISTER.format(submit(form)))
    assert await is_switched_on(ben, room)

    assert FEATURES <= await ben.features(ben.jid)
    await ben.enable_push(vendor, extensions=extensions(room, muted=f"noisy@{server.domain}"))
    last = await ben.say(room, "Hello")
    # In the background the app closes its stream, and the group must outlive its last occupant.
    await ben.log_out()
    await ann.log_out()
    await ann.log_in(resume_within=90)
    assert 201 not in await ann.join(room, "ann")
    await ann.say(room, "Dinner")
    message = payload(await vendor.notification(ben))
    assert {"type": "groupchat", "nickname": "ann", "message": "Dinner"}.items() <= message.items(), message
    assert message["sender"].split("/")[0] == room

    audio = "<description xmlns='urn:xmpp:jingle:apps:rtp:1' media='audio'/>"
    propose = f"<propose xmlns='urn:xmpp:jingle-message:0' id='call'>{audio}</propose>"
    ann.send(f"<message to='{ben.jid}' type='chat'>{propose}</message>")
    ringing = await vendor.notification(ben)
    call = payload(ringing)
    assert (call["type"], call["sid"], call["media"], call["sender"]) == ("call", "call", ["audio"], ann.full)
    assert find(ringing, ".//{tigase:push:encrypt:0}encrypted").get("type") == "voip"

    await ben.log_in(resume_within=90)
    await ben.join(room, "ben")
    assert await ben.bodies(room, last) == ["Dinner"]
    # The app turns the switch off by unregistering, and its user expects to stay in the group.
    await ben.set(room, REGISTER.format("<remove/>"))
    assert not await is_switched_on(ben, room)
    await ben.say(room, "Still here")
