"""How Dino and Converse show the messages that a backend sends through the API."""
import asyncio
import json
import re

import lab
from apps.app import PICTURE, App
from apps.dino import Dino
from checks import long
from checks.browsers import WEB_CLIENT
from checks.real_apps import bookmark
from checks.replays.conversations import GROUP
from servers import Meerkat


async def family(settings=""):
    """Returns a server, Ann's app, the JID of her contact Ben, and a room that she has joined and he has bookmarked."""
    server = await Meerkat(f'{settings}modules.upload.base_url = "https://DOMAIN:5443"').start()
    ann, ben = [await App(server, name).sign_up() for name in ("ann", "ben")]
    await server.ctl(f"roster setMutualSubscription --userA {ann.jid} --userB {ben.jid} --action connect")
    await ann.join(room := f"family@conference.{server.domain}", "ann")
    await ann.configure(room, GROUP)
    await ann.add_member(room, ben.jid)
    await bookmark(ben, room)
    await ben.log_out()
    return server, ann, ben.jid, room


async def upload(server, name):
    """Returns the JSON of one attachment."""
    (file := server.folder / name).write_bytes(PICTURE)
    slot = await server.data(f"httpUpload getUrl --domain {server.domain} --filename {name} --size {len(PICTURE)}")
    await asyncio.to_thread(lab.shell, f"curl -sf --noproxy '*' --cacert {lab.CA} -T {file} '{slot['putUrl']}'")
    attachment = {"url": slot["getUrl"], "name": name, "mediaType": "image/png", "size": len(PICTURE)}
    return json.dumps([attachment], separators=(",", ":"))


async def send_each_kind(server, ann, ben, room=None):
    """Sends to the room, or else to Ben. The last message is "End"."""
    async def send(arguments):
        sender = ann.full if room else ann.jid
        return (await server.data(f"stanza sendMessage --from {sender} --to {room or ben} {arguments}"))["stanzaId"]

    question = await send("--body Dinner?")
    await send(f"--attachments {await upload(server, 'alone.png')}")
    await send(f"--body Caption --attachments {await upload(server, 'captioned.png')}")
    await send(f"--body Reply --replyTo {question}")
    await send(f'--body Ben,hello --mentions [{{"jid":"{ben}","begin":0,"end":3}}]')
    await send('--body Order --data {"orderId":42}')
    await send('--data {"orderId":43}')
    await server.ctl(f"message react --from {ann.jid} --to {room or ben} --id {question} --reactions 👍")
    await server.ctl(f"message edit --archive {room or ann.jid} --id {await send('--body Tpyo')} --body Typo")
    await server.ctl(f"message remove --archive {room or ann.jid} --id {await send('--body Secret')}")
    await send("--body End")


@long
async def dino_shows_messages_from_the_api():
    server, ann, ben, room = await family()
    dino = await Dino(ben, display=8).start()
    await ann.expect(f"presence[@from='{room}/ben 🙂']")
    for to in (None, room):
        await send_each_kind(server, ann, ben, to)
        await dino_shows_each_kind(dino, to or ann.jid)


async def dino_shows_each_kind(dino, jid):
    """Dino's timeline is the table `content_item`, whose rows point to a message (type 1) or a file (type 2)."""
    async def shows(column, joins, wanted):
        sql = (f"SELECT {column} FROM content_item AS item JOIN conversation ON conversation.id = item.conversation_id "
               f"JOIN jid ON jid.id = conversation.jid_id {joins} WHERE bare_jid = ? AND NOT hide")
        await lab.until(lambda: wanted(dino.query(sql, jid)), lambda: f"{column}, in {jid}: {dino.query(sql, jid)}")

    message = "JOIN message ON content_type = 1 AND message.id = foreign_id"
    file = "JOIN file_transfer ON content_type = 2 AND file_transfer.id = foreign_id"
    # Dino 0.4 does not support removals, so "Secret" stays.
    texts = {"Dinner?", "Reply", "Ben,hello", "Order", "Typo", "End"}
    await shows("body", message, lambda bodies: texts <= set(bodies) and "Tpyo" not in bodies)
    await shows("body", message, lambda bodies: any(re.fullmatch(r"Caption\nhttps:\S+/captioned.png", body) for body in bodies))
    await shows("file_name", file, lambda rows: rows == ["alone.png"])
    # Despite its name, this column refers to an item.
    await shows("body", f"{message} JOIN reply ON quoted_message_id = item.id", lambda rows: rows == ["Dinner?"])
    await shows("body || emojis", f"{message} JOIN reaction ON content_item_id = item.id", lambda rows: rows == ["Dinner?👍"])


@long
async def converse_shows_messages_from_the_api():
    server, ann, ben, room = await family(WEB_CLIENT)
    script = lab.Script("rich_messages", url=f"https://{server.domain}:5443/chat/", contact=ann.jid, room=room)
    for kind, to in (("chat", None), ("room", room)):
        await script.expect(opened=kind, seconds=120)
        await send_each_kind(server, ann, ben, to)
    await script.expect(step="done", seconds=120)
