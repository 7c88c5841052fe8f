"""Mutes, bans and frozen rooms across a restart and the failure of a node."""
import pytest
from meerkat_tests.waiting import eventually
from support.clusters import start_cluster, storage
from support.moderation import CATEGORIES, Group, await_unban, is_banned

pytestmark = pytest.mark.long


class Moderated:
    """Frozen rooms with a muted owner, and accounts that are banned from them and from the server."""

    def __init__(self, server, is_suitable=lambda _: True):
        self.owner, self.member, self.lasting = (server.account() for _ in range(3))
        # Each node lifts the bans of some accounts.
        self.brief = [server.account() for _ in range(8)]
        candidates = ((Group(server, category, self.owner, self.member) for _ in range(100)) for category in CATEGORIES)
        self.groups = [next(filter(is_suitable, groups)) for groups in candidates]
        for group in self.groups:
            group.call("freezeRoom")
            group.call("muteMember", user=self.owner.jid, seconds=3600)
            group.call("banMember", user=self.lasting.jid, seconds=3600)
        server.call("account/banUser", user=self.lasting.jid, reason="spam", seconds=3600)
        for group in self.groups:
            group.call("banMember", user=self.brief[0].jid, seconds=5)
        self.bans = [server.call("account/banUser", user=account.jid, reason="spam", seconds=5) for account in self.brief]

    def check(self, nodes, log_in):
        for account, ban in zip(self.brief, self.bans, strict=True):
            await_unban(nodes[0], ban)
            assert not any(is_banned(account, node) for node in nodes)
        assert all(is_banned(self.lasting, node) for node in nodes)
        owner, member = log_in(self.owner, server=nodes[0]), log_in(self.member, server=nodes[-1])
        for group in self.groups:
            group.server = nodes[0]
            assert group.batch("addMembers", self.brief[0].jid, self.lasting.jid) == [True, "notAllowed"]
            assert group.post(group.enter(owner)).startswith("you are muted in this room until")
            assert group.post(group.enter(member)) == "the room is frozen"


def test_moderation_survives_a_crash(start_server, log_in):
    server = start_server()
    moderated = Moderated(server)
    server.kill()
    moderated.check([server.start()], log_in)


@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_moderation_survives_the_failure_of_the_owner_node(request, start_server, log_in, store):
    settings = {"storage": storage(request, store)}
    *survivors, victim = start_cluster(start_server, lambda _: settings)

    def is_on_victim(group, node=victim):
        return {room["jid"]: room["node"] for room in node.call("muc/listRooms")}[group.jid] == "meerkat@node-2"

    moderated = Moderated(victim, is_on_victim)
    victim.kill()
    for node in survivors:
        eventually(lambda node=node: not is_on_victim(moderated.groups[0], node), "a new owner node", ignore=AssertionError)
    moderated.check(survivors, log_in)
