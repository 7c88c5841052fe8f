"""A backend retries its sends with idempotency keys while nodes are killed and the primary fails (delivery: api-retry)."""
import asyncio
import itertools
import json

import faults
import web
from audit import audit
from history import Boundary
from load import ROOMS
from nodes import ADMIN_PORT
from timing import until

MESSAGES, WORKERS = 1000, 16
# Shorter than the outage, so that a retry overlaps its first request.
REQUEST_SECONDS = 3


async def send_across_failures(lab, report):
    load = lab.load
    load.is_paused = True
    await load.start(lab.tasks)
    backend = Backend(lab)
    for node in lab.nodes:
        sending = await backend.start_part()
        node.kill()
        await backend.finish_part(sending, f"the kill of {node.name}", report)
        node.start()
        await node.until_ready()
    sending = await backend.start_part()
    failed_at = await faults.killed(lab)
    promoted_at = await lab.database.new.first_commit()
    await backend.finish_part(sending, "the failover", report)
    first_ids, retries = dict(backend.ids), backend.retries
    await backend.send_all(load.ledger.entries.values())
    report.check(backend.ids == first_ids, "a retry after the failover returned another ID")
    report.check(retries >= WORKERS, f"the test is void: only {retries} requests failed")
    await load.until_online()
    await audit(load, lab.nodes[0], report, Boundary(None, failed_at, promoted_at))
    report.notes.append(f"{retries} failed requests were retried, and then every request once more: {report.counts}")


class Backend:
    def __init__(self, lab):
        self._load, self._nodes, self._slots = lab.load, itertools.cycle(lab.nodes), asyncio.Semaphore(WORKERS)
        self.ids, self.retries, self._earlier_retries = {}, 0, 0

    async def start_part(self):
        """Starts a quarter of the messages. Returns their task once the first has been sent."""
        users, ledger = self._load.roaming, self._load.ledger
        targets = itertools.cycle([("chat", user.jid) for user in users[1:]] + [("room", room) for room in ROOMS])
        entries = [ledger.add(kind, users[0].jid, target) for kind, target in itertools.islice(targets, MESSAGES // 4)]
        sending = asyncio.create_task(self.send_all(entries))
        await until(lambda: sending.done() or entries[0].is_answered, "the first send")
        self._earlier_retries = self.retries
        return sending

    async def finish_part(self, sending, fault, report):
        await sending
        report.check(self.retries > self._earlier_retries, f"the test is void: no request failed during {fault}")

    async def send_all(self, entries):
        await asyncio.gather(*map(self._send, entries))

    async def _send(self, entry):
        if entry.kind == "chat":
            path, arguments = "/v1/stanza/sendMessage", {"from": entry.sender, "to": entry.target}
        else:
            path, arguments = "/v1/muc/sendSystemMessage", {"room": entry.target}
        body = json.dumps({**arguments, "body": entry.token})
        headers = {"Content-Type": "application/json", "Idempotency-Key": entry.token}
        async with self._slots:
            for node in self._nodes:
                status, text = await web.request(node.address, ADMIN_PORT, path, "POST", body, REQUEST_SECONDS, headers)
                if status == 200:
                    self.ids[entry.token] = json.loads(text)["id"]
                    return entry.confirm(node)
                assert status in (0, 503), text
                self.retries += 1
                await asyncio.sleep(0.1)
