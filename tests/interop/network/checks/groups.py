"""Groups on a cluster, and in a real app."""
import lab
from apps.app import App
from apps.dino import Dino
from checks import long
from checks.replays import INVITED_ONLY
from devices import has
from servers import Meerkat, meerkats


async def create_accounts(server, count, prefix="member"):
    users = [f"{prefix}{number}" for number in range(count)]
    (file := server.folder / "users.csv").write_text("".join(f"{user},{server.domain},secret\n" for user in users))
    await server.ctl(f"account importUsers --filename {file}")
    return [f"{user}@{server.domain}" for user in users]


async def until_applied(server, name, seconds=200):
    async def is_applied():
        return not (await server.data(f"group details --domain {server.domain} --name {name}"))["pending"]
    await lab.until(is_applied, f"the contacts of {name}", seconds)


@long
async def doctor_finds_a_room_that_a_group_cannot_join():
    server = await Meerkat(INVITED_ONLY).start()
    owner, _ = await create_accounts(server, 2)
    room = f"--room family@conference.{server.domain}"
    await server.ctl(f"muc createInstantRoom {room} --owner {owner} --set maxusers=1")
    has(await server.ctl(f"group create --domain {server.domain} --name Family --everyone {room} --take-over-room"),
        "at most 1 occupant")
    has(*await server.findings("groups"), "warning", "occupant limit of 1")
    for change, seen in (("changeRoomConfiguration --set maxusers=2", "ok: groups: 1"),
                         ("changeRoomConfiguration --set passwordprotectedroom=1 --set roomsecret=mask", "has a password"),
                         ("deleteRoom", "was destroyed")):
        await server.ctl(f"muc {change} {room}")
        has(*await server.findings("groups"), seen)


@long
async def another_node_finishes_a_group():
    nodes = await meerkats(3)
    members = await create_accounts(nodes[0], 120)
    await nodes[0].ctl(f"group create --domain {nodes[0].domain} --name All --everyone")

    async def working_node():
        return [node for node in nodes if await node.metric("meerkat_groups_roster_changes_total") > 0]
    [worker] = await lab.until(working_node, "the first contacts")
    written = await worker.metric("meerkat_groups_roster_changes_total")
    await worker.stop()
    survivor = next(node for node in nodes if node is not worker)
    await until_applied(survivor, "All")
    for member in members:
        contacts = await survivor.data(f"roster listContacts --user {member}")
        assert [contact["subscription"].lower() for contact in contacts] == ["both"] * 119, member
    return f"killed after {written:.0f} of {120 * 119} items"


@long
async def dino_finds_its_group_at_the_first_login():
    server = await Meerkat(INVITED_ONLY).start()
    room = f"family@conference.{server.domain}"
    await server.ctl(f"group create --domain {server.domain} --name Family --everyone --room {room}")
    ann = await App(server, "ann").sign_up()
    await ann.join(room, "ann")
    await server.ctl(f"account registerUser --domain {server.domain} --username ben --password secret")

    dino = await Dino(f"ben@{server.domain}", display=8).start()
    await ann.expect(f"presence[@from='{dino.jid}/dino']")
    await ann.expect(f"presence/muc:x/muc:item[@affiliation='member'][@jid='{dino.jid}/dino']")
    await ann.say(room, "Welcome")
    await lab.until(lambda: "Welcome" in dino.query("SELECT body FROM message"), "the room's message in Dino")
    assert dino.query("SELECT jid FROM roster") == [ann.jid]
