"""Runs one case on fresh servers: `isolate python case.py MODE FAULT FOLDER`. Writes logs and report.json to the folder."""
import asyncio
import dataclasses
import json
import logging
import os
import sys
from pathlib import Path

import network
from keyed_sends import send_across_failures
from load import Load
from nodes import create_nodes
from patroni_cluster import PatroniCluster
from report import Report
from scenario import run_scenario

CASE_SECONDS = 320
log = logging.getLogger(__name__)


class Tasks:
    """Background tasks. An exception in one of them fails the case."""

    def __init__(self, report):
        self._report, self._running = report, set()

    def start(self, coroutine):
        task = asyncio.create_task(coroutine)
        self._running.add(task)
        task.add_done_callback(self._handle_end)
        return task

    def _handle_end(self, task):
        self._running.discard(task)
        if not task.cancelled() and (error := task.exception()):
            log.error("a background task failed", exc_info=error)
            self._report.failures.append(repr(error))


class Lab:
    def __init__(self, report, folder):
        network.create_bridge()
        self.tasks = Tasks(report)
        self.database = PatroniCluster(report.mode, folder)
        self.nodes = create_nodes(self.database.url, folder)
        self.load = Load(self.nodes)

    async def start(self):
        await self.database.start()
        for node in self.nodes:
            node.start()
        await asyncio.gather(*(node.until_ready() for node in self.nodes))
        log.info("all nodes are ready")


async def main(mode, fault, folder):
    logging.basicConfig(level=logging.DEBUG, format="%(asctime)s %(message)s")
    report = Report(mode, fault)
    try:
        async with asyncio.timeout(CASE_SECONDS):
            lab = Lab(report, folder)
            await lab.start()
            if fault == "clients":
                # Importing slixmpp takes time that the other cases need not spend.
                from real_clients import chat_across_switchover
                await chat_across_switchover(lab, report)
            elif fault == "keys":
                await send_across_failures(lab, report)
            else:
                try:
                    await run_scenario(lab, fault, report)
                finally:
                    lab.load.ledger.write(folder / "ledger.txt")
    except Exception as error:
        log.exception("the case was aborted")
        report.failures.append(f"aborted: {error!r}")
    (folder / "report.json").write_text(json.dumps(dataclasses.asdict(report)))
    # Leaving the namespaces ends every server and connection, so nothing needs an orderly shutdown.
    os._exit(0)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], sys.argv[2], Path(sys.argv[3])))
