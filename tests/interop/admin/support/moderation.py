"""Rooms of either kind, and probes for whether a user can post or log in."""
import asyncio
import time
from datetime import datetime

from meerkat_tests.server import unique
from meerkat_tests.stream import Refused, Stream
from meerkat_tests.waiting import eventually

from .rooms import light_room, muc_room, refusal

CATEGORIES = ["muc", "muc_light"]


class Group:
    """A members-only room, managed through the commands of `category` on `server`."""

    def __init__(self, server, category, owner, *members):
        self.server, self.category, jids = server, category, [member.jid for member in members]
        if category == "muc":
            self.jid = muc_room(server, owner, members=jids, set=["membersonly=1"])
        else:
            self.jid = light_room(server, owner, members=jids)

    def call(self, command, **arguments):
        return self.server.call(f"{self.category}/{command}", room=self.jid, **arguments)

    def refusal(self, command, **arguments):
        return refusal(self.server, f"{self.category}/{command}", room=self.jid, **arguments)[1:]

    def batch(self, command, *users):
        """Returns each user's error code, or else whether it was changed."""
        results = self.call(command, users=users)["results"]
        assert tuple(result["jid"] for result in results) == users
        return [result["code"] or result["changed"] for result in results]

    def affiliations(self):
        return {user["jid"]: user["affiliation"] for user in self.server.call("muc/listRoomAffiliations", room=self.jid)}

    def enter(self, session):
        if self.category == "muc":
            session.join(self.jid, session.account.user)
        return session

    def post(self, session, payload="<body>Hello</body>"):
        """Returns "sent" once the room has reflected the message, or the text of its `forbidden` error."""
        id = unique("post")
        session.send(f"<message xmlns='jabber:client' to='{self.jid}' type='groupchat' id='{id}'>{payload}</message>")
        reply = session.sees(lambda stanza: stanza.xml.get("id") == id, "the reflection or an error")
        if reply.type != "error":
            return "sent"
        assert reply.xml.find("{*}error/{*}forbidden") is not None, str(reply)
        return reply.xml.findtext("{*}error/{*}text")


def is_banned(account, server=None):
    """Authenticates. Any failure other than `account-disabled` raises `Refused`."""
    async def authenticate(node):
        stream = await Stream.open(node.address, node.starttls, account.domain)
        try:
            await stream.start_tls(node.certificates.ca)
            await stream.authenticate(account.user, account.password)
        except Refused as error:
            if "account-disabled" not in str(error):
                raise
            return True
        finally:
            stream.abort()
        return False

    return asyncio.run(authenticate(server or account.server))


def await_end(restriction, has_ended):
    """Waits for the end of a ban or a mute. The timeout is shorter than the server's periodic checks."""
    until = datetime.fromisoformat(restriction["until"]).timestamp()
    eventually(has_ended, f"the end at {restriction['until']}", timeout=max(until - time.time(), 0) + 15, interval=0.1)
    assert time.time() >= until


def await_unban(server, ban):
    await_end(ban, lambda: not server.post("account/getBan", {"user": ban["jid"]}).json.get("banned"))
