"""Two slixmpp clients that take turns sending messages, with Stream Management (XEP-0198).

    slixmpp_pair.py PASSWORD USER=ADDRESS USER=ADDRESS

Prints a line once messages arrive in both directions, talks until standard input is closed, and then prints a JSON report. The
clients do not reconnect. `harness/conversation.py` runs this in the environment of `tests/install python`.
"""
import asyncio
import itertools
import json
import ssl
import sys
import time
import uuid

from meerkat_tests.waiting import poll
from slixmpp import ClientXMPP

PACE_SECONDS = 0.1
TIMEOUT_SECONDS = 30
# The number of messages before the check's action, and after it.
MARGIN_MESSAGES = 10
# The time for which the clients listen for duplicates at the end.
LINGER_SECONDS = 2


async def main(password, *users):
    messages, errors = {}, []
    pair = [Speaker(user.partition("=")[0], password, messages, errors) for user in users]
    for speaker, user in zip(pair, users, strict=True):
        await asyncio.wait_for(speaker.log_in(user.partition("=")[2]), TIMEOUT_SECONDS)
    turns = itertools.cycle([pair, pair[::-1]])

    async def talk(count):
        for speaker, listener in itertools.islice(turns, count):
            await speaker.say(listener, f"line {len(messages) + 1}")
            await asyncio.sleep(PACE_SECONDS)

    def has_settled():
        if errors or all(map(is_settled, messages.values())):
            return True
        for speaker in pair:
            speaker.request_acknowledgement()
        return False

    await talk(MARGIN_MESSAGES)
    await poll(has_settled, TIMEOUT_SECONDS, PACE_SECONDS)
    print("the clients are talking", flush=True)
    end_of_input = asyncio.create_task(asyncio.to_thread(sys.stdin.read))
    while not end_of_input.done():
        await talk(1)
    await talk(MARGIN_MESSAGES)
    await poll(has_settled, TIMEOUT_SECONDS, PACE_SECONDS)
    await asyncio.sleep(LINGER_SECONDS)
    print(json.dumps({"messages": list(messages.values()), "errors": errors}), flush=True)
    for speaker in pair:
        await speaker.log_out()


def is_settled(message):
    return message["acknowledged"] and (message["received"] or message["error"])


class Speaker:
    """A client. It records the fate of each message in `messages`, by ID, and a lost connection in `errors`."""

    def __init__(self, user, password, messages, errors):
        self.user, self._messages = user, messages
        self._xmpp = ClientXMPP(f"{user}@localhost/slixmpp", password)
        self._xmpp.enable_direct_tls, self._xmpp.enable_starttls = False, True
        # Each container has a self-signed certificate.
        self._xmpp.ssl_context.check_hostname = False
        self._xmpp.ssl_context.verify_mode = ssl.CERT_NONE
        self._xmpp.register_plugin("xep_0198")
        self._xmpp.add_event_handler("stanza_acked", self._handle_acknowledgement)
        self._xmpp.add_event_handler("message", self._handle_message)
        self._xmpp.add_event_handler("message_error", self._handle_error)
        self._xmpp.add_event_handler("disconnected", lambda reason: errors.append(f"{user} was disconnected: {reason}"))

    async def log_in(self, address):
        enabled = asyncio.Event()
        self._xmpp.add_event_handler("sm_enabled", lambda _: enabled.set())
        self._xmpp.connect(address, 5222)
        await enabled.wait()
        self._xmpp.send_presence()

    async def log_out(self):
        if self._xmpp.is_connected():
            self._xmpp.plugin["xep_0198"].send_ack()
            await self._xmpp.disconnect()

    async def say(self, listener, body):
        if not self._xmpp.is_connected():
            return
        stanza = self._xmpp.make_message(f"{listener.user}@localhost", body, mtype="chat")
        stanza["id"] = str(uuid.uuid4())
        self._messages[stanza["id"]] = {
            "sender": self.user, "body": body, "sent": time.time(), "acknowledged": None, "received": [], "error": None}
        stanza.send()
        # slixmpp writes a request at once, so it would overtake a stanza that is still queued.
        await self._xmpp.waiting_queue.join()
        self.request_acknowledgement()

    def request_acknowledgement(self):
        if self._xmpp.is_connected():
            self._xmpp.plugin["xep_0198"].request_ack()

    def _handle_acknowledgement(self, stanza):
        if message := self._messages.get(stanza["id"]):
            message["acknowledged"] = time.time()

    def _handle_message(self, stanza):
        if stanza["type"] == "chat" and (message := self._messages.get(stanza["id"])):
            message["received"].append(time.time())

    def _handle_error(self, stanza):
        if message := self._messages.get(stanza["id"]):
            message["error"] = f"{stanza['error']['condition']} ({stanza['error']['type']})"


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
