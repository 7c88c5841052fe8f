"""The interfaces of a release. `names.rs` and `replies.rs` compare them with the current ones."""
import re
import subprocess
import urllib.request
from pathlib import Path

from users import log_in, register

# The values of these metrics' labels depend on the installation.
OWN_LABELS = re.compile(r"^(meerkat_build_info|meerkat_certificate|meerkat_plugin)")
# The commands whose JSON output must keep its keys.
REPLIES = [
    ["account", "registerUser", "--domain", "localhost", "--username", "romeo", "--password", "secret"],
    ["account", "registerUser", "--domain", "localhost", "--username", "romeo", "--password", "secret"],
    ["account", "changeUserPassword", "--user", "romeo@localhost", "--newPassword", "other"],
    ["account", "checkPassword", "--user", "romeo@localhost", "--password", "other"],
    ["account", "checkUser", "--user", "romeo@localhost"],
    ["account", "listUsers", "--domain", "localhost"],
    ["account", "countUsers", "--domain", "localhost"],
    ["account", "banUser", "--user", "romeo@localhost", "--reason", "late"],
    ["account", "unbanUser", "--user", "romeo@localhost"],
    ["account", "importUsers", "--filename", "-"],
    ["roster", "addContact", "--user", "romeo@localhost", "--contact", "juliet@localhost", "--subscription", "both"],
    ["roster", "listContacts", "--user", "romeo@localhost"],
    ["stanza", "sendMessage", "--from", "romeo@localhost", "--to", "juliet@localhost", "--body", "hello"],
    ["stanza", "sendStanza", "--stanza", "<message from='romeo@localhost' to='juliet@localhost'><body>x</body></message>"],
    ["account", "exportData", "--user", "juliet@localhost"],
    ["roster", "deleteContact", "--user", "romeo@localhost", "--contact", "juliet@localhost"],
    ["session", "listSessions"], ["session", "countSessions"],
    ["cluster", "sessions"], ["cluster", "list"], ["cluster", "status"], ["mnesia", "running_db_nodes"],
    ["session", "kickUserSession", "--user", "juliet@localhost/balcony"], ["session", "kickUser", "--user", "juliet@localhost"],
    ["mam", "verify"], ["mam", "count"], ["mam", "purge", "--domain", "localhost", "--before", "2000-01-01"],
    ["mam", "cold", "move", "--before", "2100-01-01"], ["mam", "cold", "verify"],
    ["server", "getLoglevel"], ["server", "setLoglevel", "--level", "INFO"], ["server", "reload"], ["server", "version"],
    ["status"], ["started"], ["version"], ["events", "status"], ["db", "status"], ["db", "check"],
    ["upload", "test"], ["upload", "list"], ["upload", "usage"], ["upload", "remove", "--user", "juliet@localhost"],
    ["account", "removeUser", "--user", "romeo@localhost"],
]


async def record(server, commit, to):
    server.start()
    (to / "metrics.txt").write_text("\n".join(sorted(metrics(server))) + "\n")
    (to / "paths.txt").write_text("".join(paths(server)))
    register(server, "juliet")
    sessions = [await log_in(server, "juliet", resource) for resource in ("balcony", "chamber")]
    (to / "replies.txt").write_text(server.transcript(REPLIES))
    for session in sessions:
        session.abort()
    write_help(server.programs, to)
    for file in ("config/meerkat.toml", "priv/events.schema.json"):
        (to / Path(file).name).write_bytes(subprocess.check_output(["git", "show", f"{commit}:{file}"], cwd=to))


def metrics(server):
    """Returns each metric, and each value of each of its labels."""
    with urllib.request.urlopen(f"{server.url('metrics')}/metrics") as page:
        samples = [line.rpartition(" ")[0] for line in page.read().decode().splitlines() if line[0] != "#"]
    found = set()
    for name, _, labels in (sample.partition("{") for sample in samples):
        found.add(name)
        for label, value in re.findall(r'(\w+)="([^"]*)"', labels):
            found.add(f"{name} {label}" if label == "le" or OWN_LABELS.match(name) else f"{name} {label}={value}")
    return found


def paths(server):
    for listener, path in [("metrics", "/metrics"), ("metrics", "/healthz"), ("metrics", "/readyz"),
                           ("http", "/.well-known/host-meta"), ("http", "/.well-known/host-meta.json")]:
        with urllib.request.urlopen(server.url(listener) + path) as page:
            yield f"{listener} {path} {page.status} {page.headers.get_content_type()}\n"


def write_help(programs, to):
    """Writes the `--help` of every command."""
    def ask(*words):
        text = subprocess.check_output([programs / words[0], *words[1:], "--help"], text=True, env={"COLUMNS": "100"})
        yield f"$ {' '.join(words)}\n{text}"
        commands = text.partition("\nArguments:\n")[0].partition("\nOptions:\n")[0]
        for_mongooseim = "".join(re.findall(r"^For MongooseIM's scripts:(.*)", commands, re.M)).replace(",", "").split()
        for command in re.findall(r"^  (\w\S*)", commands, re.M) + for_mongooseim:
            if command != "help":
                yield from ask(*words, command)

    (to / "help.txt").write_text("".join([*ask("meerkat"), *ask("meerkatctl")]))
