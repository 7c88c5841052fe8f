"""The latency of the first page of an account's 1,000 conversations, whose messages are interleaved in the store."""
import statistics
from argparse import Namespace
from contextlib import ExitStack
from pathlib import Path

from meerkat_tests.databases import PostgresServer
from meerkat_tests.server import Server
from support.large_database import call_all, fill_inbox, timed_call

CONVERSATIONS, PAGE, SAMPLES = 1_000, 50, 30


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
    peers, messages = fill_inbox(server, reader, kind, CONVERSATIONS, options.messages)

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

    report("The account's first request", [first_page()])
    report("Its second request", [first_page()])
    report("Its first count", [timed_call(server, "inbox/countUnread", {"user": reader.jid})[0]])
    report("Unchanged", [first_page() for _ in range(SAMPLES)])
    report("After a new message", [first_page(number) for number in range(SAMPLES)])
    report("After a restart", [after_restart() for _ in range(options.runs)])
    call_all(server, "inbox/markAsRead", [{"user": reader.jid, "with": peer} for peer in peers])
    assert server.call("inbox/countUnread", user=reader.jid)["unread"] == 0
    report("All read, after a new message", [first_page(number) for number in range(SAMPLES)])
    assert server.call("inbox/countUnread", user=reader.jid)["unread"] == SAMPLES
