"""Users who write to each other while something happens to the servers, and know what they were promised.

`load.py ADDRESS PAIRS` prints a line when all of them do, goes on until its standard input ends, and prints what came of it as
JSON. What was acknowledged has to arrive, and nothing twice or out of order in one session (docs/reference/delivery.md)."""
import asyncio
import json
import sys
import time
from contextlib import closing

from client import CLIENT, SM, Client, Ended

# Messages of a sender that may be unacknowledged, and the seconds between two.
WINDOW, PACE = 20, 0.1
# A server that does not answer for so long is gone for its client.
PATIENCE = 15
# How long after the last message everything has to have arrived.
ARRIVAL = 60


class Pair:
    def __init__(self, address, number):
        self.address, self.sender, self.receiver = address, f"sender{number}", f"receiver{number}"
        self.sent, self.acknowledged, self.refused, self.arrived = 0, set(), set(), set()
        self.faults, self.resumed, self.longest_out = [], 0, 0.0
        self.stops = self.is_over = False
        # The receiver's session, over several connections. `last`: the last number of each of the sender's sessions.
        self.session, self.handled, self.seen, self.last = None, 0, set(), {}

    def missing(self):
        return self.acknowledged - self.refused - self.arrived

    async def again(self, session, is_over):
        """A session after the other, each on whatever server the balancer chooses."""
        out_since = time.monotonic()

        def is_in():
            nonlocal out_since
            self.longest_out = max(self.longest_out, time.monotonic() - out_since)
            out_since = None

        while not is_over():
            try:
                await session(is_in)
            except (OSError, Ended, asyncio.TimeoutError):
                await asyncio.sleep(0.2)
            out_since = out_since or time.monotonic()

    async def send(self, is_in):
        with closing(await asyncio.wait_for(Client.login(self.address, self.sender), PATIENCE)) as client:
            await asyncio.wait_for(client.bind("r"), PATIENCE)
            is_in()
            waiting = {}
            reading = asyncio.create_task(self._read_answers(client, waiting))
            try:
                await self._write(client, waiting, reading)
            finally:
                reading.cancel()

    async def _write(self, client, waiting, reading):
        life, count = time.monotonic_ns(), 0
        while not reading.done() and (waiting or not self.stops):
            if not self.stops and len(waiting) < WINDOW:
                count, self.sent = count + 1, self.sent + 1
                waiting[count] = self.sent
                client.send(f"<message to='{self.receiver}@localhost' type='chat' id='{self.sent}'>"
                            f"<body>{self.sent} {life}</body></message><r xmlns='urn:xmpp:sm:3'/>")
            await asyncio.wait([reading], timeout=PACE)
        # An error may come after the acknowledgement of what it answers.
        await asyncio.wait([reading], timeout=2)

    async def _read_answers(self, client, waiting):
        """Until the server is gone, or does not answer."""
        while True:
            element = await asyncio.wait_for(client.next(), PATIENCE)
            if element.tag == SM + "a":
                for count in [count for count in waiting if count <= int(element.get("h"))]:
                    self.acknowledged.add(waiting.pop(count))
            elif element.tag == CLIENT + "message" and element.get("type") == "error":
                self.refused.add(int(element.get("id")))

    async def receive(self, is_in):
        with closing(await asyncio.wait_for(Client.login(self.address, self.receiver), PATIENCE)) as client:
            if self.session and await asyncio.wait_for(client.resume(self.session, self.handled), PATIENCE):
                self.resumed += 1
            else:
                self.session = await asyncio.wait_for(client.bind("r"), PATIENCE)
                self.handled, self.seen, self.last = 0, set(), {}
                client.send("<presence/>")
            is_in()
            is_asked = False
            while not self.is_over:
                try:
                    self._take(client, await asyncio.wait_for(client.next(), PATIENCE / 2))
                    is_asked = False
                except asyncio.TimeoutError:
                    if is_asked:
                        raise
                    client.send("<r xmlns='urn:xmpp:sm:3'/>")
                    is_asked = True

    def _take(self, client, element):
        if element.tag == SM + "r":
            client.send(f"<a xmlns='urn:xmpp:sm:3' h='{self.handled}'/>")
        if not element.tag.startswith(CLIENT):
            return
        self.handled += 1
        body = element.findtext(CLIENT + "body")
        if element.tag != CLIENT + "message" or body is None:
            return
        number, life = map(int, body.split())
        if number in self.seen:
            self.faults.append(f"{self.receiver}: {number} came twice into one session")
        if number < self.last.get(life, 0):
            self.faults.append(f"{self.receiver}: {number} came after {self.last[life]} in one session")
        self.seen.add(number)
        self.last[life] = max(number, self.last.get(life, 0))
        self.arrived.add(number)


async def main(address, count):
    pairs = [Pair(address, number) for number in range(count)]
    receivers = [asyncio.create_task(pair.again(pair.receive, lambda pair=pair: pair.is_over)) for pair in pairs]
    senders = [asyncio.create_task(pair.again(pair.send, lambda pair=pair: pair.stops)) for pair in pairs]
    while not all(pair.arrived for pair in pairs):
        await asyncio.sleep(0.1)
    print("everybody writes and reads", flush=True)
    await asyncio.to_thread(sys.stdin.read)
    for pair in pairs:
        pair.stops = True
    await asyncio.gather(*senders)
    end = time.monotonic() + ARRIVAL
    while any(pair.missing() for pair in pairs) and time.monotonic() < end:
        await asyncio.sleep(0.1)
    for pair in pairs:
        pair.is_over = True
    for receiver in receivers:
        receiver.cancel()
    faults = [fault for pair in pairs for fault in pair.faults]
    faults += [f"{pair.receiver}: {len(pair.missing())} acknowledged messages never arrived, as {sorted(pair.missing())[:10]}"
               for pair in pairs if pair.missing()]
    print(json.dumps({
        "sent": sum(pair.sent for pair in pairs), "acknowledged": sum(len(pair.acknowledged) for pair in pairs),
        "refused": sum(len(pair.refused) for pair in pairs), "resumed": sum(pair.resumed for pair in pairs),
        "longest_out": max(pair.longest_out for pair in pairs), "faults": faults,
    }))


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], int(sys.argv[2])))
