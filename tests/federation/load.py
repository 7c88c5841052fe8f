"""Two servers of one kind under the load tool, and the memory of idle streams. Servers on one core, the tool on another."""
import asyncio
import json
import re
import statistics
from pathlib import Path

import lab
from clients import client
from servers import BINARY, Ejabberd, Meerkat, Prosody
from wire import SM, Scripted, chat

UNBOUNDED = 's2s.bytes_per_second = "none"\ns2s.new_domains_per_hour = "none"\n'
KINDS = {
    "Meerkat": lambda: Meerkat(UNBOUNDED + "modules.mam.enabled = false"),
    "Meerkat with archives": lambda: Meerkat(UNBOUNDED),
    "Prosody": lambda: Prosody(modules=""),
    "ejabberd": lambda: Ejabberd(modules=""),
}
RUNS, DOMAINS = 3, 1000


def tool(server, words):
    return json.loads(lab.shell(f"taskset -c 1 {BINARY.with_name('meerkat-load')} {words} --host {server.address} --domain {server.domain} --json"))


async def compare(name, make):
    one, other = make(), make()
    for server in (one, other):
        server.command = ["taskset", "-c", "0", *server.command]
        await server.start()
        tool(server, "register --count 100")
    within = f"chat --pairs 50 --warmup 1 --duration 3 --pid {one.process.pid} --database-pid {other.process.pid}"
    across = f"{within} --across {other.address}:5222 --across-domain {other.domain}"
    runs = [tool(one, across)["phases"][0] for _ in range(RUNS)]
    cpu = sorted(run["server"]["cpu_us_per_operation"] + run["server"]["database_us_per_operation"] for run in runs)
    near, far = (tool(one, f"{words} --rate 200")["phases"][0]["latency_us"]["p50"] / 1000 for words in (within, across))
    print(f"| {name} | {statistics.median(cpu):.1f} us ({cpu[0]:.1f} to {cpu[-1]:.1f}) | {near:.2f} ms | {far:.2f} ms |", flush=True)
    await asyncio.gather(one.stop(), other.stop())


async def idle_streams():
    server, peer = await Meerkat(UNBOUNDED).start(), await Scripted().start()
    juliet, names = await client(server), [f"d{number}.{peer.domain}" for number in range(DOMAINS + 50)]
    lab.publish(*(f"{name}. A {peer.address}" for name in names))

    async def resident():
        # Streams give their buffers back after two quiet ticks.
        await asyncio.sleep(4)
        return int(re.search(r"RssAnon:\s*(\d+)", Path(f"/proc/{server.process.pid}/status").read_text())[1])

    async def outgoing(name):
        juliet.send(chat(f"romeo@{name}", "hello"))
        stream = await peer.stream()
        await stream.expect("<r ")
        stream.send(f"<a {SM} h='1'/>")
        return stream

    async def incoming(name):
        stream = await peer.call(server, domain=name)
        await stream.ask(f"<enable {SM}/>{chat(juliet.jid, 'hello', f'romeo@{name}')}<r {SM}/>", "h='1'")
        return stream

    streams = []
    for direction in (outgoing, incoming):
        streams += [await direction(name) for name in names[DOMAINS:]]
        before = await resident()
        streams += [await direction(name) for name in names[:DOMAINS]]
        print(f"{DOMAINS} idle {direction.__name__} streams: {(await resident() - before) / DOMAINS:.1f} KB each", flush=True)
    await server.stop()


async def main():
    await idle_streams()
    print("| pair | CPU of both per message | median at 200/s, within one | between two |\n|---|---|---|---|")
    for name, make in KINDS.items():
        await compare(name, make)
