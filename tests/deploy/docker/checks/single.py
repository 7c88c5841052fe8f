"""One container: without any configuration, and with what operators give it."""
import time

import speed
from harness.docker import docker
from harness.images import REPOSITORY
from harness.lab import DATABASE, PASSWORD
from health_check import check_control_d
from meerkat_tests.blocking import Client

from . import check

GRACE_SECONDS = 10


@check(is_short=True)
def unconfigured_server_works_and_stops_in_time(lab):
    """`docker run -t -d -h meerkat-1` starts, becomes healthy, makes an account that logs in, and answers the telnet check,
    also on a published port. `docker stop` ends the client's stream within the grace period."""
    server = lab.server("meerkat-1", "--tty", "--publish", "127.0.0.1::5222").wait_until_healthy()
    server.wait_for_log("^Meerkat cluster primary node meerkat@meerkat-1$")
    server.wait_for_log("^Clustered meerkat@meerkat-1 with meerkat@meerkat-1$")
    assert server.ctl("mnesia", "running_db_nodes") == "['meerkat@meerkat-1']\n"
    server.ctl("account", "registerUser", "--domain", "localhost", "--username", "juliet", "--password", "b")
    published = server.inspect()["NetworkSettings"]["Ports"]["5222/tcp"][0]
    check_control_d(server.address)
    check_control_d(published["HostIp"], int(published["HostPort"]))
    client = Client(server.address, "juliet", "b")
    begun = time.monotonic()
    assert server.stop(grace_seconds=60) == 0, "it did not end by itself"
    speed.assert_under("the stop", time.monotonic() - begun, GRACE_SECONDS)
    assert "system-shutdown" in (error := client.read_to_end()), error
    assert (closing_tag := client.read_to_end()) == "the stream ended: []", closing_tag


@check
def configuration_by_volume(lab):
    """A configuration in /member is taken, or else the one in /etc/meerkat."""
    for folder in ("/member", "/etc/meerkat"):
        file = lab.file(f"{folder.replace('/', '-')}.toml", f'[general]\nhosts = ["{folder[1:].replace("/", "-")}.example"]\n')
        server = lab.server("meerkat-1", "--volume", f"{file}:{folder}/meerkat.toml:ro")
        server.wait_for_log(f"^Meerkat .* serves {folder[1:].replace('/', '-')}.example$")


@check
def mongooseim_configuration(lab):
    """The files of MongooseIM's image in /member start a server, which logs the settings that have no effect."""
    files = {"mongooseim.toml": (REPOSITORY / "tests/deploy/mongooseim.toml").read_text(), "vm.args": "+P 1000\n"}
    volumes = [f"--volume={lab.file(name, text)}:/member/{name}:ro" for name, text in files.items()]
    server = lab.server("mongooseim-1", *volumes, BOOTSTRAP_ENABLED="true").wait_until_healthy()
    for line in ("modules.mod_amp: lost", "/member/vm.args has no effect", "BOOTSTRAP_ENABLED has no effect"):
        server.wait_for_log(line)
    assert "verona.example" in server.run("/usr/lib/mongooseim/bin/mongooseimctl", "status")
    server.run("mongooseimctl", "account", "registerUser", "--domain", "localhost", "--username", "juliet", "--password", "b")
    Client(server.address, "juliet", "b")


@check
def configuration_is_printed_without_secrets(lab):
    """PRINT_CONFIG_FILES_ON_START=true prints the configuration that is in force, on standard output, with secrets masked."""
    file = lab.file("meerkat.toml", '[cluster]\ncookie = "a-cookie-from-the-file"\n')
    server = lab.server("meerkat-1", "--volume", f"{file}:/member/meerkat.toml:ro", PRINT_CONFIG_FILES_ON_START="true", **DATABASE)
    server.wait_for_log(r"postgres://meerkat:[^@]*@postgres/meerkat")
    server.wait_for_log(r"^\s*cookie = ")
    for secret in (PASSWORD, "a-cookie-from-the-file"):
        assert secret not in server.log(), f"the log has the secret {secret}"
    silent = lab.server("meerkat-2", CLUSTER_WITH="meerkat@meerkat-2")
    silent.wait_for_log("^Meerkat .* serves")
    assert "[general]" not in silent.log(), "it prints its configuration without being asked"


@check
def read_only_root(lab):
    """With a read-only root, no capabilities and no way to new privileges, only /var/lib/meerkat is written."""
    server = lab.server("meerkat-1", "--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges").wait_until_healthy()
    server.ctl("account", "registerUser", "--domain", "localhost", "--username", "juliet", "--password", "b")
    Client(server.address, "juliet", "b")
    changed = docker("diff", server.id)
    assert not changed, f"files outside of volumes: {changed}"


@check
def another_user(lab):
    """Any user by number runs it who may write the data folder, as platforms choose one that no image knows."""
    server = lab.server("meerkat-1", "--user=4321:4321", "--read-only", "--tmpfs=/data:uid=4321,mode=0700", MEERKAT_DATA="/data")
    server.wait_until_healthy()


@check
def new_volumes_are_writable(lab):
    """The image's user, and any other user in group 0, can write to new volumes for data, uploads and backups."""
    for user in ("1000:1000", "1000770000"):
        server = lab.server("meerkat", f"--user={user}", "--volume=/backups", "--volume=/uploads",
                            MEERKAT__STORAGE__DISK__PATH="/uploads").wait_until_ready()
        server.ctl("upload", "test")
        server.ctl("db", "backup", "/backups/first")


@check
def known_password(lab):
    """A database whose password everybody knows is refused, except in development."""
    known = {**DATABASE, "MEERKAT__STORAGE__POSTGRES__URL": "postgres://meerkat:meerkat@postgres/meerkat"}
    refused = lab.server("meerkat", **known)
    assert refused.wait_until_ended() == 1
    refused.wait_for_log("storage.postgres.url: has a well-known password")
    lab.server("meerkat", MEERKAT__GENERAL__ENVIRONMENT="development", **known).wait_for_log(
        "waiting for the database to become available")


@check
def stop_from_inside(lab):
    """`meerkatctl stop` ends the container, and `status` says before that the server runs."""
    server = lab.server("meerkat").wait_until_ready()
    assert "is running" in server.ctl("status")
    server.ctl("stop")
    assert server.wait_until_ended() == 0


@check
def data_outlives_the_container(lab):
    """A new container with the old one's volume has its accounts: this is an upgrade."""
    volume = docker("volume", "create")
    try:
        old = lab.server("meerkat-1", "--volume", f"{volume}:/var/lib/meerkat").wait_until_ready()
        old.ctl("account", "registerUser", "--domain", "localhost", "--username", "juliet", "--password", "b")
        old.remove()
        new = lab.server("meerkat-1", "--volume", f"{volume}:/var/lib/meerkat").wait_until_ready()
        Client(new.address, "juliet", "b")
        new.remove()
    finally:
        docker("volume", "rm", volume)
