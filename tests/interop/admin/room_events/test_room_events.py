"""The `room.*` events, as a webhook receives them."""
import json
from contextlib import closing

import pytest
from meerkat_tests.messages import LIGHT, MUC, change, configure, create_light_room, create_room, join, send
from meerkat_tests.server import DOMAIN, Server, unique
from meerkat_tests.waiting import eventually
from ports import free_port
from support.webhook_receiver import SCHEMA, Receiver


def settings(receiver):
    return {"webhook": [receiver.settings(events=["room"])]}


@pytest.fixture(scope="module")
def receiver():
    with closing(Receiver("rooms")) as receiver:
        yield receiver


@pytest.fixture(scope="module")
def server(receiver, tmp_path_factory):
    with Server(tmp_path_factory.mktemp("room-events"), settings(receiver)) as server:
        yield server
        server.assert_no_secrets_in_log()


def history(receiver, room, destructions=1):
    """Waits until the room is destroyed. Returns its validated events, without the fields that all of them have."""

    def of_room():
        return [event for event in receiver.events() if event["room"] == room]

    eventually(lambda: sum(event["event"] == "room.destroyed" for event in of_room()) >= destructions, f"the end of {room}")
    events = of_room()
    for event in events:
        SCHEMA.validate(event)
    assert len({event["id"] for event in events}) == len(events)
    return [{name: value for name, value in event.items() if name not in ("schema", "id", "time", "room")} for event in events]


def kinds(events):
    return [event["event"].removeprefix("room.") for event in events]


def affiliation(account, previous, new, actor, reason=None):
    fields = {"account": account, "previous": previous, "affiliation": new, "actor": actor, "reason": reason}
    return {"event": "room.affiliation-changed", **fields}


def destroyed(actor, reason=None, alternate=None):
    return {"event": "room.destroyed", "actor": actor, "reason": reason, "alternate": alternate}


def set_affiliation(session, room, jid, new, children=""):
    return session.ask("set", f"<query xmlns='{MUC}#admin'><item jid='{jid}' affiliation='{new}'>{children}</item></query>", room)


def test_a_client_creates_configures_and_destroys_a_muc_room(server, receiver, log_in):
    romeo, tybalt = log_in(server.account("romeo")), log_in(server.account("tybalt"))
    owner, other = romeo.account.jid, tybalt.account.jid
    room = create_room(romeo, "romeo")
    join(tybalt, room, "tybalt")
    fields = {"roomname": 'The "hall" ✓', "persistentroom": 1, "passwordprotectedroom": 1, "roomsecret": "open sesame"}
    configure(romeo, room, **fields)
    set_affiliation(romeo, room, other, "member")

    # Repeated and rejected requests, subjects and messages are not changes.
    configure(romeo, room, **fields)
    set_affiliation(romeo, room, other, "member")
    assert set_affiliation(tybalt, room, owner, "outcast").type == "error"
    send(romeo, room, "<subject>Feast</subject>", "groupchat")
    send(romeo, room, "<body>Welcome</body>", "groupchat")

    set_affiliation(romeo, room, other, "outcast", "<reason>Quarrels</reason>")
    garden = f"garden@conference.{DOMAIN}"
    change(romeo, room, f"<query xmlns='{MUC}#owner'><destroy jid='{garden}'><reason>Over</reason></destroy></query>")

    created, first_owner, configured, *rest = history(receiver, room)
    assert (created["event"], created["actor"], created["config"]["persistentroom"]) == ("room.created", owner, False)
    assert first_owner == affiliation(owner, "none", "owner", owner)
    assert (configured["event"], configured["actor"]) == ("room.configured", owner)
    assert sorted(configured["changed"]) == sorted(fields)
    changes = {"roomname": fields["roomname"], "persistentroom": True, "passwordprotectedroom": True}
    assert configured["config"] == created["config"] | changes
    assert sorted(configured["config"]["presencebroadcast"]) == ["moderator", "participant", "visitor"]
    assert rest == [
        affiliation(other, "none", "member", owner),
        affiliation(other, "member", "outcast", owner, "Quarrels"),
        destroyed(owner, "Over", garden),
    ]
    assert "open sesame" not in json.dumps(receiver.events())


@pytest.mark.long
def test_a_temporary_room_that_replaces_a_tombstone_ends_with_its_last_occupant(server, receiver, log_in):
    romeo = log_in(server.account("romeo"))
    room = f"{unique('room')}@conference.{DOMAIN}"
    server.call("muc/createInstantRoom", room=room, owner=romeo.account.jid)
    server.call("muc/deleteRoom", room=room)
    join(romeo, room, "romeo")
    romeo.appear(to=f"{room}/romeo", type="unavailable")
    assert kinds(history(receiver, room, destructions=2)) == ["created", "affiliation-changed", "destroyed"] * 2


def test_admin_commands_and_the_removal_of_an_account_have_no_actor(server, receiver):
    owner, member = server.account("romeo").jid, server.account("juliet").jid
    room = f"{unique('room')}@conference.{DOMAIN}"
    server.call("muc/createInstantRoom", room=room, owner=owner)
    server.ctl("muc", "changeRoomConfiguration", "--room", room, "--set", "roomdesc=Verona")
    server.call("muc/setUserAffiliation", room=room, user=member, affiliation="admin")
    server.call("account/removeUser", user=member)
    server.call("muc/deleteRoom", room=room, reason="Closed")

    created, first_owner, configured, *rest = history(receiver, room)
    assert (created["event"], created["actor"]) == ("room.created", None)
    assert first_owner == affiliation(owner, "none", "owner", None)
    assert (configured["changed"], configured["config"]["roomdesc"], configured["actor"]) == (["roomdesc"], "Verona", None)
    assert rest == [
        affiliation(member, "none", "admin", None),
        affiliation(member, "admin", "none", None),
        destroyed(None, "Closed"),
    ]


def test_a_muc_light_room_from_its_creation_to_its_last_member(server, receiver, log_in):
    juliet, romeo = log_in(server.account("juliet")), log_in(server.account("romeo"))
    her, him = juliet.account.jid, romeo.account.jid
    room = create_light_room(juliet, romeo.account)
    change(romeo, room, f"<query xmlns='{LIGHT}#configuration'><subject>Balcony</subject></query>")
    for session in (juliet, romeo):
        user = f"<user affiliation='none'>{session.account.jid}</user>"
        change(session, room, f"<query xmlns='{LIGHT}#affiliations'>{user}</query>")

    config = {"roomname": "Untitled", "subject": ""}
    assert history(receiver, room) == [
        {"event": "room.created", "actor": her, "config": config},
        affiliation(her, "none", "owner", her),
        affiliation(him, "none", "member", her),
        {"event": "room.configured", "actor": him, "changed": ["subject"], "config": config | {"subject": "Balcony"}},
        affiliation(her, "owner", "none", her),
        affiliation(him, "member", "owner", her),
        destroyed(him),
    ]


@pytest.mark.long
def test_admin_commands_change_a_muc_light_room(server, receiver):
    owner, member = server.account("romeo").jid, server.account("juliet").jid
    room = server.call("muc_light/createRoom", mucDomain=f"muclight.{DOMAIN}", owner=owner, name="Team")["jid"]
    server.call("muc_light/inviteUser", room=room, sender=owner, recipient=member)
    server.call("muc_light/deleteRoom", room=room)

    created, _, *rest = history(receiver, room)
    assert (created["event"], created["actor"], created["config"]["roomname"]) == ("room.created", owner, "Team")
    assert rest == [affiliation(member, "none", "member", owner), destroyed(None)]


@pytest.mark.long
def test_removing_a_domain_destroys_its_rooms(server, receiver):
    server.ctl("domain", "add", "leaving.example")
    room = "hall@conference.leaving.example"
    server.call("muc/createInstantRoom", room=room, owner=server.account("romeo").jid)
    server.ctl("domain", "remove", "leaving.example")
    assert kinds(history(receiver, room)) == ["created", "affiliation-changed", "destroyed"]


@pytest.mark.long
def test_events_survive_a_crash_while_the_receiver_is_down(start_server):
    with closing(Receiver("rooms")) as receiver:
        receiver.respond = lambda _: 503
        server = start_server(settings(receiver))
        room = f"hall@conference.{DOMAIN}"
        server.call("muc/createInstantRoom", room=room, owner=server.account("romeo").jid)
        server.call("muc/deleteRoom", room=room)
        server.kill()
        receiver.respond = lambda _: 204
        server.start()
        assert kinds(history(receiver, room)) == ["created", "affiliation-changed", "destroyed"]


@pytest.mark.long
def test_a_cluster_emits_each_event_once_and_in_order(tmp_path):
    addresses = sorted(f"127.0.0.1:{free_port()}" for _ in range(2))
    seeds = [f"node{number}@{address}" for number, address in enumerate(addresses)]
    with closing(Receiver("rooms")) as receiver:
        first, second = (
            Server(
                tmp_path / seed,
                settings(receiver)
                | {"cluster": {"node": seed.split(":")[0], "listen": at, "advertise": at, "seeds": seeds, "cookie": "c" * 32}},
            )
            for seed, at in zip(seeds, addresses, strict=True)
        )
        with first, second:
            owner = first.account("romeo").jid
            members = [f"member{number}@elsewhere.example" for number in range(6)]
            rooms = [f"room{number}@conference.{DOMAIN}" for number in range(8)]
            for room in rooms:
                first.call("muc/createInstantRoom", room=room, owner=owner)
                for node, member in zip([first, second] * 3, members, strict=True):
                    node.call("muc/setUserAffiliation", room=room, user=member, affiliation="member")
            assert len({room["node"] for room in first.call("muc/listRooms", mucDomain=f"conference.{DOMAIN}")}) == 2
            for room in rooms:
                second.call("muc/deleteRoom", room=room)
            for room in rooms:
                assert [event.get("account") for event in history(receiver, room)] == [None, owner, *members, None]
