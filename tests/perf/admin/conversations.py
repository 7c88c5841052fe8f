"""The latency of the first page of an account's 1,000 conversations, whose messages are interleaved in the store."""
import json
import statistics
from argparse import Namespace
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from pathlib import Path

from meerkat_tests.databases import PostgresServer
from meerkat_tests.http import bearer
from meerkat_tests.server import DOMAIN, Server
from support.large_database import timed_call
from support.rooms import light_room

CONVERSATIONS, PAGE, SAMPLES, CONNECTIONS = 1_000, 50, 30, 16


def measure(folder: Path, options: Namespace) -> None:
    print("| Conversations | First page | Median | Maximum |\n|---|---|---|---|")
    for kind in ("chats", "groups"):
        with ExitStack() as running:
            modules = {"offline": {"enabled": False}, "pubsub": {"publishes_per_second": "none"}}
            settings = {"limits": {"connections_per_address": "none"}, "modules": modules}
            if options.postgres:
                settings["storage"] = {"postgres": {"url": running.enter_context(PostgresServer()).create_database().url}}
            server = running.enter_context(Server(folder / kind, settings, ["taskset", "-c", str(options.server_core)]))
            measure_account(server, kind, options)


def measure_account(server: Server, kind: str, options: Namespace) -> None:
    reader = server.account("reader")
    if kind == "chats":
        peers = [f"peer{number}@{DOMAIN}" for number in range(CONVERSATIONS)]
        headers = [{"from": peer, "to": reader.jid, "allowUnknownSender": True} for peer in peers]
    else:
        owners = [server.account("owner") for _ in range(20)] * (CONVERSATIONS // 20)
        peers = [light_room(server, owner, reader) for owner in owners]
        headers = [{"from": owner.jid, "to": room, "type": "groupchat"} for owner, room in zip(owners, peers, strict=True)]
    messages = [{**header, "body": "x" * 100} for header in headers]

    def first_page(new_message: int | None = None) -> float:
        if new_message is not None:
            server.call("stanza/sendMessage", **messages[new_message])
        milliseconds, page = timed_call(server, "inbox/listConversations", {"user": reader.jid, "limit": PAGE})
        assert len(page["items"]) == PAGE
        assert new_message is None or page["items"][0]["with"] == peers[new_message]
        return milliseconds

    def after_restart() -> float:
        server.stop()
        server.start()
        return first_page()

    def report(name: str, durations: list[float]) -> None:
        print(f"| {kind} | {name} | {statistics.median(durations):.1f} ms | {max(durations):.1f} ms |", flush=True)

    call_all(server, "stanza/sendMessage", messages * options.messages)
    report("The account's first request", [first_page()])
    report("Unchanged", [first_page() for _ in range(SAMPLES)])
    report("After a new message", [first_page(number) for number in range(SAMPLES)])
    report("After a restart", [after_restart() for _ in range(options.runs)])
    call_all(server, "inbox/markAsRead", [{"user": reader.jid, "with": peer} for peer in peers])
    assert server.call("inbox/countUnread", user=reader.jid)["unread"] == 0
    report("All read, after a new message", [first_page(number) for number in range(SAMPLES)])
    assert server.call("inbox/countUnread", user=reader.jid)["unread"] == SAMPLES


def call_all(server: Server, command: str, requests: list[dict]) -> None:
    headers = {**bearer(server.token), "Content-Type": "application/json"}

    def call_share(first: int) -> None:
        with closing(HTTPConnection(server.address, server.ports["api"], timeout=60)) as connection:
            for arguments in requests[first::CONNECTIONS]:
                connection.request("POST", f"/v1/{command}", json.dumps(arguments).encode(), headers)
                response = connection.getresponse()
                body = response.read()
                assert response.status == 200, body

    with ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(call_share, range(CONNECTIONS)))
