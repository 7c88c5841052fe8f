"""Two third-party clients, go-sendxmpp and slixmpp, chat on different nodes across a switchover."""
import asyncio
import os
import ssl

import faults
from network import SCRATCH
from nodes import CERTIFICATE, DOMAIN, PASSWORD, STARTTLS_PORT
from slixmpp import ClientXMPP
from timing import PATIENCE_SECONDS, until

ROMEO, JULIET = f"romeo@{DOMAIN}", f"juliet@{DOMAIN}"


async def chat_across_switchover(lab, report):
    for user in ("romeo", "juliet"):
        await lab.nodes[0].log_in(user, register=True)
    await lab.database.until_replicated()
    romeo, juliet = GoSendxmpp(lab.nodes[0], report), Slixmpp(lab.nodes[1], report)
    lab.tasks.start(romeo.listen())
    await juliet.connect()

    async def exchange(question, answer):
        juliet.say(question)
        await until(lambda: question in romeo.received, f"go-sendxmpp to print {question!r}")
        await romeo.say(answer)
        await until(lambda: answer in juliet.received, f"slixmpp to receive {answer!r}")

    await exchange("Art thou not Romeo?", "Neither, fair saint.")
    await faults.switchover(lab)
    report.notes.append(f"{lab.database.old.name} has shut down for the switchover")
    await exchange("How camest thou hither?", "With love's light wings.")
    assert await lab.database.new.has_role("primary"), "the switchover did not take place"
    report.notes.append(f"{lab.database.new.name} is the primary")
    await exchange("Good night, good night!", "Sleep dwell upon thine eyes.")
    report.check(len(romeo.received) == len(juliet.received) == 3, "a client received a line twice")


class GoSendxmpp:
    """Romeo. One process listens for the whole time, and another is started for each line that he sends."""

    def __init__(self, node, report):
        self.received, self._node, self._report = [], node, report

    async def listen(self):
        process = await self._start("--listen")
        async for output in process.stdout:
            if line := output.decode().strip():
                self._report.notes.append(f"go-sendxmpp on {self._node.name} printed: {line}")
                self.received.append(line.partition(f"{JULIET}: ")[2])
        raise AssertionError("go-sendxmpp stopped listening")

    async def say(self, line):
        # Like a load balancer, send a new connection only to a node that is ready.
        await self._node.until_ready()
        process = await self._start(JULIET)
        output, _ = await asyncio.wait_for(process.communicate(line.encode()), PATIENCE_SECONDS)
        assert process.returncode == 0, f"go-sendxmpp failed: {output.decode()}"

    async def _start(self, argument):
        server = f"{self._node.address}:{STARTTLS_PORT}"
        return await asyncio.create_subprocess_exec(
            "go-sendxmpp", "--username", ROMEO, "--password", PASSWORD, "--jserver", server, argument,
            stdin=asyncio.subprocess.PIPE, stdout=asyncio.subprocess.PIPE, stderr=asyncio.subprocess.STDOUT,
            env=os.environ | {"SSL_CERT_FILE": str(CERTIFICATE), "HOME": str(SCRATCH)})


class Slixmpp:
    """Juliet. She sends a line again one second after a temporary error."""

    def __init__(self, node, report):
        self.received, self._node, self._report, self._line = [], node, report, None
        self._xmpp = ClientXMPP(JULIET, PASSWORD)
        self._xmpp.ssl_context, self._xmpp.enable_direct_tls = ssl.create_default_context(cafile=CERTIFICATE), False
        self._xmpp.register_plugin("xep_0198")
        self._xmpp.add_event_handler("message", self._handle_message)
        self._xmpp.add_event_handler("message_error", self._handle_error)

    async def connect(self):
        self._xmpp.connect(self._node.address, STARTTLS_PORT)
        await self._xmpp.wait_until("session_start", PATIENCE_SECONDS)
        self._xmpp.send_presence()

    def say(self, line):
        self._line = line
        self._xmpp.send_message(ROMEO, line, mtype="chat")

    def _handle_message(self, message):
        if message["type"] != "error":
            self.received.append(message["body"].strip())
            self._report.notes.append(f"slixmpp on {self._node.name} received: {message['from'].bare}: {self.received[-1]}")

    def _handle_error(self, message):
        error = message["error"]
        self._report.notes.append(f"slixmpp on {self._node.name} got the error {error['condition']} ({error['type']})")
        if error["type"] == "wait":
            asyncio.get_running_loop().call_later(1, self.say, self._line)
