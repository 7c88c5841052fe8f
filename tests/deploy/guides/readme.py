#!/usr/bin/env python3
"""Runs docs/getting-started/quick-start.md as written, as an unprivileged user, with go-sendxmpp."""
import re
import shutil
import signal
import subprocess
import urllib.request
from pathlib import Path

import sandbox
from sandbox import shell, wait_for

USER = 4321
# Stands in for the compiler: it links the binaries under test into target/debug.
CARGO = """
command=$1; shift
[ "$1" = -q ] && shift
[ "$1" = --bin ] || exit 1
name=$2; shift 2
mkdir -p target/debug && ln -sf "../../../bin/$name" target/debug/ || exit
case $command in
  build) ;;
  run) [ "$1" = -- ] && shift; CARGO=$0 CARGO_MANIFEST_DIR=$PWD/server exec "target/debug/$name" "$@" ;;
  *) exit 1 ;;
esac
"""


def main():
    # A background job ignores SIGINT, and its children would inherit that and ignore Ctrl-C.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    work = sandbox.enter(prepare_checkout)
    guide = sandbox.read_guide("docs/getting-started/quick-start.md")
    sandbox.install_binaries(work / "bin")
    sandbox.install_script("cargo", CARGO)
    shell(f"useradd --non-unique --uid {USER} --home-dir {work}/checkout reader; chown -R {USER}:{USER} checkout")
    check_conversation(guide, work / "checkout")
    guide.assert_covered()
    readme = sandbox.read_guide("README.md")
    readme.skip("Meerkat", "it compiles the project and runs all tests")
    readme.assert_covered()


def prepare_checkout(work):
    """The web client's script uses a package that lies beside it, so it needs no network later."""
    directory = work / "checkout/docker"
    directory.mkdir(parents=True)
    shutil.copy(sandbox.ROOT / "docker/fetch-web-client", directory)
    subprocess.run([sandbox.ROOT / "docker/fetch-web-client", "--package", directory], check=True)


def check_conversation(guide, checkout):
    (start,) = guide.take("Start the server")
    (register,) = guide.take("Create accounts")
    (fetch,) = guide.take("Chat in a browser")
    listen, write, printed = guide.take("Chat from the command line")
    user = {"user": USER, "group": USER, "extra_groups": [], "cwd": checkout,
            "env": {**sandbox.ENVIRONMENT, "HOME": str(checkout), "SHELL": "/bin/bash"}}

    def open_terminal(block, name):
        output = Path(name)
        with output.open("w") as file:
            command = ["script", "--quiet", "--return", "--command", block.script, "/dev/null"]
            return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=file, stderr=file, **user), output

    server, log = open_terminal(start, "server")
    wait_for(start.text.splitlines()[-1], log)
    # The page shows the default build, and the binaries under test have all features.
    lines = log.read_text().replace(str(checkout), ".").replace(", graphql)", ")").splitlines()
    # Only a debug build has the line about the build.
    missing = [line for line in output_of(start) if line not in lines and not line.startswith("  build ")]
    assert not missing, f"the server does not print {missing}:\n{log.read_text()}"

    answers = "".join(shell(command, stdin="secret\n", **user) for command in register.commands)
    assert answers.splitlines() == output_of(register), answers
    shell(fetch.script, **user)
    check_web_client()

    message = printed.text.split(" ", 1)[1].strip()
    juliet, screen = open_terminal(listen, "juliet")
    wait_for_sessions(1, user)
    shell(write.script, **user)
    wait_for(message, screen)
    press_control_c(juliet)
    wait_for_sessions(0, user)
    shell(write.script.replace("But soft", "Once more"), **user)
    juliet, screen = open_terminal(listen, "juliet-again")
    wait_for(message.replace("But soft", "Once more"), screen)
    press_control_c(juliet)
    assert press_control_c(server) == 0, log.read_text()


def check_web_client():
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    page = direct.open("http://localhost:5280/chat/").read().decode()
    script = re.search(r"""src=["']\.\./([^"']*converse[^"']*)""", page)
    assert script, page
    assert direct.open(f"http://localhost:5280/{script[1]}").status == 200


def wait_for_sessions(count, user):
    shell(f'until [ "$(target/debug/meerkatctl session countSessions)" = {count} ]; do sleep 0.05; done', **user)


def output_of(block):
    return [line for line in block.text.splitlines() if not line.startswith("$ ")]


def press_control_c(terminal):
    terminal.stdin.write(b"\x03")
    terminal.stdin.flush()
    return terminal.wait(sandbox.TIMEOUT_SECONDS)


if __name__ == "__main__":
    main()
