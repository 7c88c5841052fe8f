"""A conversation between two slixmpp clients that continues while a check disturbs the servers."""
import json
import subprocess
import time
from datetime import UTC, datetime
from pathlib import Path

from . import images
from .docker import PATIENCE

PROGRAM = Path(__file__).parents[1] / "slixmpp_pair.py"


def clock(seconds):
    """Formats a Unix time in UTC, like the servers' logs."""
    return f"{datetime.fromtimestamp(seconds, UTC):%H:%M:%S.%f}"[:-3]


class Conversation:
    """The clients talk from before the `with` block until after it. `nodes` maps two user names to their containers."""

    def __init__(self, nodes, password):
        self._nodes, self._password = nodes, password
        self._process, self._notes, self._messages, self._errors = None, [], [], []

    def __enter__(self):
        users = [f"{user}={node.address}" for user, node in self._nodes.items()]
        command = [images.installed("python") / "bin/python", "-B", PROGRAM, self._password, *users]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        try:
            assert self._process.stdout.readline(), "the clients failed to start their conversation"
        except BaseException:
            self._process.kill()
            raise
        return self

    def __exit__(self, failure, *_details):
        try:
            if not failure:
                report = json.loads(self._process.communicate(timeout=PATIENCE)[0])
                self._messages, self._errors = report["messages"], report["errors"]
        finally:
            self._process.kill()

    def note(self, text):
        """Adds an event to the transcript."""
        self._notes.append((time.time(), f"*** {text}"))

    def transcript(self):
        entries = self._notes + [(message["sent"], self._describe(message)) for message in self._messages]
        return [f"{clock(seconds)}  {text}" for seconds, text in sorted(entries)]

    def verify(self):
        """Checks that each message has arrived exactly once and in order, unless its sender got an error. Returns a summary."""
        assert not self._errors, "; ".join(self._errors)
        for message in self._messages:
            assert message["acknowledged"] and len(message["received"]) == (0 if message["error"] else 1), self._describe(message)
        delivered = [message for message in self._messages if message["received"]]
        for user in self._nodes:
            sent = [message for message in self._messages if message["sender"] == user]
            arrivals = [seconds for message in sent for seconds in message["received"]]
            assert arrivals == sorted(arrivals), f"the messages of {user} arrived out of order"
            assert sent[-1]["received"], f"the last message of {user} was rejected"
        delay = max(message["received"][0] - message["sent"] for message in delivered)
        return (f"{len(self._messages)} messages sent, {len(delivered)} acknowledged and received exactly once, "
                f"{len(self._messages) - len(delivered)} rejected; the longest delay was {delay:.2f} s")

    def _describe(self, message):
        def after(seconds):
            return f"after {(seconds - message['sent']) * 1000:.0f} ms"

        outcomes = [f"acknowledged {after(message['acknowledged'])}" if message["acknowledged"] else "not acknowledged"]
        outcomes += [f"received {after(seconds)}" for seconds in message["received"]] or ["not received"]
        outcomes += [f"error {message['error']}"] if message["error"] else []
        return f"{message['sender']} on {self._nodes[message['sender']].host}: {message['body']!r}: {', '.join(outcomes)}"
