"""The room commands work on a node that has neither the room nor the user's session."""
import itertools
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial

import pytest
from meerkat_tests.server import SUBDOMAIN, unique
from meerkat_tests.waiting import eventually
from support.clusters import running_cluster, start_cluster, storage
from support.graphql import as_user
from support.rooms import LIGHT_SERVICE, MUC_SERVICE, await_subject, await_text, full_jid, light_room, muc_room

pytestmark = pytest.mark.long
NODES = 3


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    with running_cluster(tmp_path_factory) as servers:
        yield servers


def room_of_each_node(server, service, create):
    """Creates rooms until each node owns one."""
    for _ in range(100):
        create()
        rooms = {room["node"]: room["jid"] for room in server.call("muc/listRooms", mucDomain=service)}
        if len(rooms) == NODES:
            return rooms.values()
    pytest.fail("some node owns no room")


def test_presence_and_rooms_of_sessions_on_other_nodes(nodes, log_in):
    api, juliet = nodes[0], nodes[0].account("juliet")
    rooms = sorted(muc_room(api) for _ in range(2))
    for node, room, show in zip(nodes[1:], rooms, ("away", "dnd"), strict=True):
        session = log_in(juliet, show, server=node)
        session.send(f"<presence xmlns='jabber:client'><show>{show}</show></presence>")
        session.join(room, "Juliet")
    assert [entry["status"] for entry in api.call("session/listUserPresence", user=juliet.jid)] == ["away", "dnd"]
    assert api.call("session/listUserRooms", user=juliet.jid) == rooms


def test_muc_commands(nodes, log_in):
    api = nodes[0]
    juliet, romeo = log_in(api.account("juliet"), server=nodes[1]), log_in(api.account("romeo"), server=nodes[2])
    for room in room_of_each_node(api, "conference.example.com", lambda: muc_room(api)):
        for session, nick in ((juliet, "Rose"), (romeo, "Pilgrim")):
            api.call("muc/enterRoom", room=room, user=full_jid(session), nick=nick)
            await_subject(session, room)
        romeo.send(f"<message xmlns='jabber:client' to='{room}' type='groupchat'><body>To all</body></message>")
        await_text(juliet, room, "To all")
        api.call("muc/sendPrivateMessage", room=room, toNick="Pilgrim", body="To you", **{"from": full_jid(juliet)})
        await_text(romeo, room, "To you")
        assert [message["sender"] for message in api.call("muc/getRoomMessages", room=room)["stanzas"]] == [f"{room}/Pilgrim"]
        api.call("muc/exitRoom", room=room, user=full_jid(romeo))
        for session in (juliet, romeo):
            session.sees_presence(f"{room}/Pilgrim", "unavailable")
        assert [occupant["nick"] for occupant in api.call("muc/listRoomUsers", room=room)] == ["Rose"]


def test_muc_light_commands(nodes, log_in):
    api = nodes[0]
    juliet, romeo = api.account("juliet"), api.account("romeo")
    owner, member = log_in(juliet, server=nodes[1]), log_in(romeo, server=nodes[2])
    for room in room_of_each_node(api, "muclight.example.com", lambda: light_room(api, juliet)):
        await_text(owner, room, f'"owner">{juliet.jid}<')
        api.call("muc_light/inviteUser", room=room, sender=juliet.jid, recipient=romeo.jid)
        await_text(member, room, f'"member">{romeo.jid}<')
        changed = api.call("muc_light/changeRoomConfiguration", room=room, owner=juliet.jid, name="Feast")
        assert (changed["name"], len(changed["participants"])) == ("Feast", 2)
        assert nodes[2].call("muc_light/getRoomConfig", room=room) == changed
        api.call("muc_light/sendMessageToRoom", room=room, body="Welcome", **{"from": romeo.jid})
        await_text(owner, room, "Welcome")
        api.call("muc_light/kickUser", room=room, user=romeo.jid)
        await_text(member, room, f'"none">{romeo.jid}<')
        api.call("muc_light/deleteRoom", room=room)
        await_text(owner, room, "#destroy")


def test_the_user_api(nodes, log_in):
    alice, bob = nodes[0].account("alice", SUBDOMAIN), nodes[0].account("bob", SUBDOMAIN)
    owner, guest = as_user(alice), as_user(replace(bob, server=nodes[1]))
    service, session = f"conference.{SUBDOMAIN}", log_in(bob, "phone", server=nodes[2])

    def create():
        assert owner.mutate("muc.createInstantRoom", "jid", room=f"{unique('hall')}@{service}", nick="ali").value

    for room in room_of_each_node(nodes[0], service, create):
        assert guest.mutate("muc.enterRoom", room=room, nick="bobby", resource="phone").value
        await_subject(session, room)
        assert guest.mutate("muc.sendMessageToRoom", room=room, body="hello").value
        await_text(session, room, "hello")
        assert guest.query("muc.listRoomUsers", "nick jid", room=room).value == [{"nick": "bobby", "jid": None}]
        assert guest.mutate("muc.deleteRoom", room=room).code == "not_allowed"
        assert owner.mutate("muc.deleteRoom", room=room).value
    assert guest.query("session.countResources").value == 1
    nodes[0].call("account/changeUserPassword", user=bob.jid, newPassword="another password")
    assert guest.query("session.countResources").rejection == (401, "wrong_credentials")


@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_keyed_creation_makes_one_room_when_its_node_dies(request, start_server, store):
    settings = {"storage": storage(request, store)}
    api, _, victim = start_cluster(start_server, lambda _: settings)
    owner, created, numbers, is_over = api.account(), [], itertools.count(), threading.Event()

    def create_until_over():
        while not is_over.is_set():
            number = next(numbers)
            command, arguments = [
                ("muc_light/createRoom", {"mucDomain": LIGHT_SERVICE}),
                ("muc_light/createRoom", {"mucDomain": LIGHT_SERVICE, "id": f"named{number}"}),
                ("muc/createInstantRoom", {"room": f"hall{number}@{MUC_SERVICE}"}),
            ][number % 3]
            attempt = partial(api.post, command, arguments | {"owner": owner.jid}, key=str(number))
            response = eventually(lambda attempt=attempt: (it := attempt()).status != 503 and it, "an outcome", 90)
            assert response.status == 200, response.body
            created.append(response.json["jid"])

    with ThreadPoolExecutor(24) as pool:
        workers = [pool.submit(create_until_over) for _ in range(24)]
        try:
            eventually(lambda: len(created) >= 60, "the first rooms")
            victim.kill()
        finally:
            is_over.set()
        for worker in workers:
            worker.result()
    stored = [room["jid"] for room in api.call("muc_light/listRooms", mucDomain=LIGHT_SERVICE)]
    assert sorted(stored) == sorted(jid for jid in created if jid.endswith(LIGHT_SERVICE))
