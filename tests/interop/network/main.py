"""Runs the checks, several at a time: each has servers and domains of its own."""
import argparse
import asyncio
import contextlib
import logging
import shutil
import sys
import time
import traceback

import lab
import load
from checks import ALL, bad_servers, components, domains, outages, peers, pubsub, rooms, routes  # noqa: F401
from checks import acme, addresses, installation, mongoose_push, pem_files, privacy, setup, trust  # noqa: F401
from checks import apps, browsers, directories, doctor, logins, push, real_apps, services, web  # noqa: F401
from checks import calls, everyday, groups, message_filter, reach, rich_messages, spam  # noqa: F401
from checks import exposure, port_443, proxies, shared_port  # noqa: F401
from checks.replays import conversations, dino, gajim, monal, siskin, slidge  # noqa: F401

AT_A_TIME = 4
SECONDS_EACH = 300


async def play(check, turns):
    async with turns:
        began = time.monotonic()
        with contextlib.ExitStack() as cleanup:
            lab.CLEANUP.set(cleanup)
            try:
                said = await asyncio.wait_for(check(), SECONDS_EACH)
            except Exception as error:
                print(f"FAIL {check.__name__}: {error!r:.200}\n{traceback.format_exc()}", flush=True)
                return False
        print(f"PASS {check.__name__} ({time.monotonic() - began:.0f} s){f': {said}' if said else ''}", flush=True)
        return True


async def main(options):
    lab.CLEANUP.set(contextlib.ExitStack())
    await lab.start()
    if options.load:
        return await load.main(options.checks)
    chosen = [check for check, is_long in ALL
              if (check.__name__ in options.checks if options.checks else options.long or not is_long)]
    assert chosen, f"the checks are: {' '.join(check.__name__ for check, _ in ALL)}"
    turns = asyncio.Semaphore(AT_A_TIME)
    results = await asyncio.gather(*(play(check, turns) for check in chosen * options.repeat))
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return int(not all(results))


if __name__ == "__main__":
    arguments = argparse.ArgumentParser(description=__doc__)
    for flag in ("--long", "--load", "--keep"):
        arguments.add_argument(flag, action="store_true")
    arguments.add_argument("--repeat", type=int, default=1, help="run each check this often, to find a rare failure")
    arguments.add_argument("checks", nargs="*")
    wanted = arguments.parse_args()
    logging.disable(logging.CRITICAL)
    try:
        sys.exit(asyncio.run(main(wanted)))
    finally:
        print(f"kept: {lab.FOLDER}") if wanted.keep else shutil.rmtree(lab.FOLDER, ignore_errors=True)
