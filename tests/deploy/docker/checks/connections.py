"""A container with more connections than Docker's soft limit of open files."""
import re
import resource
import socket
import time
import urllib.request

from meerkat_tests.waiting import retry

from . import check

SESSIONS = 15_000
SOFT_LIMIT, HARD_LIMIT = 1024, 20_000
# Fewer than the listener's backlog.
BATCH = 250
HEADER = b"<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='localhost' version='1.0'>"
# Each request of a login, and the text that shows its success.
LOGIN = [
    (HEADER, b"</stream:features>"),
    (b"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='ANONYMOUS'/>", b"<success"),
    (HEADER, b"</stream:features>"),
    (b"<iq type='set' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>", b"</jid>"),
]
PING = (b"<iq type='get' id='last-ping' to='localhost'><ping xmlns='urn:xmpp:ping'/></iq>", b"last-ping")


@check(seconds=600)
def many_connections(lab):
    """With `--ulimit nofile=1024:20000`, 15,000 clients log in and get replies. Health checks and meerkatctl still work."""
    hard_limit = max(HARD_LIMIT, resource.getrlimit(resource.RLIMIT_NOFILE)[1])
    resource.setrlimit(resource.RLIMIT_NOFILE, (HARD_LIMIT, hard_limit))
    # Anonymous logins without TLS need no accounts and little CPU time.
    server = lab.server("meerkat", f"--ulimit=nofile={SOFT_LIMIT}:{HARD_LIMIT}", MEERKAT__AUTH__DIRECTORY="anonymous",
                        MEERKAT__LISTEN__METRICS__0__IP="::",
                        MEERKAT__LISTEN__C2S__0__TLS="none", MEERKAT__LIMITS__CONNECTIONS_PER_ADDRESS="none").wait_until_healthy()
    address, clients, started = server.address, [], time.monotonic()
    try:
        while len(clients) < SESSIONS:
            clients += [socket.create_connection((address, 5222), 30) for _ in range(BATCH)]
            for request, reply in LOGIN:
                exchange(clients[-BATCH:], request, reply)
        seconds = time.monotonic() - started
        exchange(clients, *PING)
        metrics = get(f"http://{address}:9100/metrics")
        assert re.search(rf'(?m)^meerkat_sessions\{{state="connected"\}} {SESSIONS}$', metrics), "meerkat_sessions differs"
        get(f"http://{address}:9100/healthz")
        assert "is running" in server.ctl("status")
        assert next_health_check(server)["ExitCode"] == 0
    finally:
        for client in clients:
            client.close()
    return f"{SESSIONS} sessions logged in within {seconds:.0f} s; all answered a ping; /healthz, meerkatctl and HEALTHCHECK pass"


def exchange(clients, request, reply):
    for client in clients:
        client.sendall(request)
    for client in clients:
        received = b""
        while reply not in received:
            more = client.recv(4096)
            assert more, f"the server closed a stream before {reply}: {received}"
            received += more


def get(url):
    with urllib.request.urlopen(url, timeout=30) as response:
        return response.read().decode()


def next_health_check(server):
    """Waits for the result of Docker's next health check."""
    def latest():
        return server.inspect()["State"]["Health"]["Log"][-1]

    previous = latest()
    return retry(lambda: (result := latest()) != previous and result, "the next health check")
