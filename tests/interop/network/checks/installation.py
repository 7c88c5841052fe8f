"""The machine around a server: closed directories, taken ports, a shared cgroup, and a mandatory proxy."""
import asyncio
import contextlib
import http.server
import os
import re
import socket
import ssl
import subprocess
import threading
import tomllib
from urllib.parse import parse_qs

import lab
from checks import long, short
from clients import client
from pebble import get
from servers import BINARY, Meerkat

CTL = BINARY.with_name("meerkatctl")
CLUSTER_VARIABLES = {"CLUSTER_COOKIE": "a-long-secret-that-is-not-in-the-file", "JOIN_CLUSTER": "false"}
# Empty directories replace the machine's. The program is opened first, because the user may be unable to reach its path.
AS_NOBODY = """exec 3<"$0"; passwords=$(cat /etc/passwd)
mount -t tmpfs -o mode=755 none /etc; mount -t tmpfs -o mode=755 none /var/lib; echo "$passwords" >/etc/passwd; cd /var/lib
{prepare}
exec setpriv --reuid 65534 --regid 65534 --clear-groups /proc/self/fd/3 "$@"
"""


async def run(*command, **options):
    done = await asyncio.to_thread(subprocess.run, command, capture_output=True, text=True, timeout=lab.PATIENCE, **options)
    return done.returncode, done.stdout + done.stderr


async def as_nobody(prepare, *command):
    script = AS_NOBODY.format(prepare=prepare)
    return await run("unshare", "--mount", "sh", "-ec", script, *command, env={"PATH": os.environ["PATH"]})


def replace_settings(server, old, new):
    file = server.folder / "meerkat.toml"
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


@long
async def a_closed_configuration_directory_is_not_taken_for_an_empty_one():
    closed = "mkdir -m 750 /etc/meerkat; touch /etc/meerkat/meerkat.toml"
    for *command, expected in (BINARY, "--check", 1), (BINARY, 1), (BINARY, "--config-exit-code", "2", 2), (CTL, "doctor", 1):
        code, output = await as_nobody(closed, *command)
        assert code == expected and "/etc/meerkat belongs to user root (0)" in output, (command, code, output)
    assert (await as_nobody(closed, BINARY, "--check", "--config", "/dev/null"))[0] == 0
    assert (await as_nobody("mkdir -m 700 home; cd home", BINARY, "--check"))[0] == 0
    assert "chown -R" in (await as_nobody("mkdir -m 700 volume", BINARY, "--data", "volume"))[1]


@long
async def meerkatctl_asks_for_sudo_if_the_package_is_closed_to_it():
    for command in ["status"], ["doctor"], ["invite", "list"]:
        code, output = await as_nobody("mkdir -m 750 /etc/meerkat /var/lib/meerkat", CTL, *command)
        assert code == 3 and "/var/lib/meerkat/ctl.sock: run meerkatctl with sudo" in output, (command, code, output)


@long
async def a_taken_port_for_redirects_does_not_stop_xmpp():
    server = Meerkat()
    https = '5443, tls = "direct" }'
    replace_settings(server, https, f'{https}, {{ ip = "{server.address}", port = 80, redirect = true }}')
    with socket.create_server((server.address, 80)):
        await client(await server.start())
        assert "ACME challenges are not served until that port is free" in server.log()
        assert await server.metric("meerkat_unbound_listeners") == 1
        (finding,) = await server.findings(f"http {server.address}:80")
        assert finding.startswith("failed: another program is using the port"), finding
        await server.ctl("restart")
    await lab.listens(server.address, 80)
    assert (await get(server.address, 80, "/"))[0] == 307
    assert await server.metric("meerkat_unbound_listeners") == 0


@long
async def restart_is_refused_if_a_new_port_is_taken():
    server = await Meerkat().start()
    session = await client(server)
    replace_settings(server, "port = 5443", "port = 5444")
    with socket.create_server((server.address, 5444)):
        assert "listen.http[1].port" in await server.ctl("restart", 1)
    await session.ask(server.domain, "<ping xmlns='urn:xmpp:ping'/>")
    await server.ctl("restart")
    await lab.listens(server.address, 5444)

    # The server holds the port itself, under another address.
    own, (_, other) = f'ip = "{server.address}", port = 5444', lab.new_host("neighbour")
    replace_settings(server, own, 'ip = "0.0.0.0", port = 5444')
    with socket.create_server((other, 5444)):
        assert "listen.http[1].port" in await server.ctl("restart", 1)
    await server.ctl("restart")
    replace_settings(server, "0.0.0.0", "10.9.9.9")
    assert "listen.http[1].port" in await server.ctl("restart", 1)
    await client(server)


@short
async def converted_configurations_keep_the_metrics_local():
    source = lab.FOLDER / "metrics-mongooseim.toml"
    general = "[general]\nhosts = ['example.com']\ndefault_server_domain = 'example.com'\n"
    handler = "[[listen.http]]\nport = 9091\n"
    handler += "[[listen.http.handlers.mongoose_prometheus_handler]]\nhost = '_'\npath = '/metrics'\n"
    local = {"ip": "127.0.0.1"}
    for text, expected in (general, [local]), (general + handler, [local, local | {"port": 9091}]):
        source.write_text(text)
        converted = subprocess.check_output([CTL, "config", "convert", source], text=True, stderr=subprocess.DEVNULL)
        assert tomllib.loads(converted)["listen"]["metrics"] == expected, converted
    assert "action needed: the metrics" in converted


@long
async def doctor_tests_listeners_that_expect_the_proxy_protocol():
    server = Meerkat()
    at = f'ip = "{server.address}"'
    replace_settings(server, f"{{ {at}, tls", f'{{ {at}, proxy_protocol_from = ["0.0.0.0/0"], tls')
    replace_settings(server, "port = 5270,", 'port = 5270, proxy_protocol_from = ["0.0.0.0/0"],')
    await server.start()
    found = await server.findings("c2s") + await server.findings(f"s2s {server.address}:5270")
    assert [line.startswith("ok") and "not tested" not in line for line in found] == [True, True], found


def mock_cgroup(server):
    """Returns the empty directory that the server will take for its cgroup of version 1."""
    group = server.folder / "cgroup"
    group.mkdir()
    (group / "cgroup").write_text("4:memory:/\n")
    (group / "mountinfo").write_text(f"30 20 0:26 / {group} rw - cgroup cgroup rw,memory\n")
    script = f'for file in cgroup mountinfo; do mount --bind {group}/$file /proc/$$/$file; done; exec "$@"'
    server.command = ["unshare", "--mount", "sh", "-ec", script, "sh", *server.command]
    return group


@long
async def an_unreadable_memory_limit_is_reported():
    server = Meerkat()
    # Not even root can read a directory.
    (mock_cgroup(server) / "memory.limit_in_bytes").mkdir()
    (finding,) = await (await server.start()).findings("memory budget")
    assert finding.startswith("warning: there is no budget") and "memory.limit_in_bytes" in finding, finding
    assert server.log().count("the memory limit is unknown") == 1
    server.configure("limits.memory_bytes = 1000000000")
    await server.ctl("restart")
    (finding,) = await server.findings("memory budget")
    assert finding.startswith("ok"), finding


@long
async def doctor_does_not_blame_the_owner_for_a_full_disk():
    full = "mkdir data; mount -t tmpfs -o size=64k,mode=777 none data; head -c 65536 /dev/zero >data/filler"
    code, output = await as_nobody(full, CTL, "doctor", "--data", "data")
    assert code == 1 and "free some space, or specify another" in output and "its owner" not in output, output


@long
async def doctor_finds_what_would_stop_a_start():
    server = Meerkat()
    (server.folder / "apple.p8").write_text("not PEM")
    server.configure(f'''modules.proxy = {{ enabled = true, ip = "{server.address}", port = 7777 }}
modules.push.apns = {{ key = "{server.folder}/apple.p8", key_id = "KEY", team_id = "TEAM", topic = "example.app" }}
cluster = {{ node = "meerkat@{server.address}", listen = "{server.address}:4369" }}''')
    with socket.create_server((server.address, 7777)), socket.create_server((server.address, 4369)):
        code, output = await run(CTL, "doctor", "--config", server.folder / "meerkat.toml", env=os.environ | CLUSTER_VARIABLES)
    for cause in "modules.proxy.port: another program", "cluster.listen: another program", "apple.p8":
        assert code == 1 and cause in output, output


@long
async def restart_checks_the_ports_of_the_cluster_and_the_proxy():
    server = Meerkat()
    server.configure(f'''modules.proxy = {{ enabled = true, ip = "{server.address}", port = 7777 }}
cluster = {{ node = "meerkat@{server.address}", listen = "{server.address}:4369" }}''')
    server.command = ["env", *(f"{name}={value}" for name, value in CLUSTER_VARIABLES.items()), *server.command]
    await (await server.start()).ctl("restart")
    with socket.create_server((server.address, 4370)):
        for old, new, key in ((":4369", ":4370", "cluster.listen"), (":4369", ":5222", "cluster.listen"),
                              ("port = 7777", "port = 5222", "modules.proxy.port")):
            replace_settings(server, old, new)
            assert key in await server.ctl("restart", 1)
            replace_settings(server, new, old)
            await client(server)


@long
async def other_programs_in_the_cgroup_do_not_refuse_logins():
    server, gibibyte = Meerkat(), 1 << 30
    group = mock_cgroup(server)
    (group / "memory.limit_in_bytes").write_text(str(2 * gibibyte))
    (group / "memory.stat").write_text(f"total_rss {gibibyte}\ntotal_shmem {gibibyte * 64 // 100}\n")
    await client(await server.start())
    (finding,) = await server.findings("memory budget")
    used, budget = map(int, re.match(r"ok: (\d+) of (\d+) MiB", finding).groups())
    assert abs(budget - used - 2048 * 0.18) < 2, finding


def serve_sts(name, address):
    """Returns the list of the session names that it is asked for. It refuses each request."""
    sessions = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            sessions.extend(parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())["RoleSessionName"])
            self.send_error(403)

        def log_message(self, *_):
            pass

    sts, context = http.server.ThreadingHTTPServer((address, 443), Handler), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(lab.certificate(name))
    sts.socket = context.wrap_socket(sts.socket, server_side=True)
    threading.Thread(target=sts.serve_forever, daemon=True).start()
    lab.CLEANUP.get().callback(sts.shutdown)
    return sessions


@long
async def aws_requests_use_the_proxy_and_one_session_name():
    (sts, sts_address), (proxy, proxy_address), tunnels = lab.new_host("sts"), lab.new_host("proxy"), []
    sessions = serve_sts(sts, sts_address)

    async def pipe(reader, writer):
        with contextlib.suppress(OSError), contextlib.closing(writer):
            while data := await reader.read(65536):
                writer.write(data)

    async def tunnel(reader, writer):
        tunnels.append((await reader.readuntil(b"\r\n\r\n")).decode())
        theirs = await asyncio.open_connection(sts_address, 443)
        writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
        await asyncio.gather(pipe(reader, theirs[1]), pipe(theirs[0], writer))

    lab.CLEANUP.get().callback((await asyncio.start_server(tunnel, proxy_address, 3128)).close)
    for more, is_proxied, name in ({}, True, "meerkat"), ({"NO_PROXY": sts, "AWS_ROLE_SESSION_NAME": "chat"}, False, "chat"):
        server = Meerkat('modules.upload.store = "s3"\n'
                         f'storage.s3 = {{ endpoint = "https://{sts}", bucket = "files", ca = "{lab.CA}" }}')
        (token := server.folder / "token").write_text("workload")
        server.environment = {
            "HOME": str(server.folder), "AWS_EC2_METADATA_DISABLED": "true", "AWS_ENDPOINT_URL_STS": f"https://{sts}",
            "AWS_ROLE_ARN": "arn:aws:iam::123456789012:role/chat", "AWS_WEB_IDENTITY_TOKEN_FILE": str(token),
            "SSL_CERT_FILE": str(lab.CA), "https_proxy": f"http://us:p%40ss@{proxy}:3128", "no_proxy": "", "NO_PROXY": "", **more}
        sessions.clear()
        tunnels.clear()
        await (await server.start()).ctl("upload test", 1)
        await server.stop()
        assert set(sessions) == {name} and bool(tunnels) == is_proxied, (sessions, tunnels, server.log())
        assert all(head.startswith(f"CONNECT {sts}:443") and "dXM6cEBzcw==" in head for head in tunnels), tunnels
