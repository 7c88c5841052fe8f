"""The Docker commands of docs/migrate/import.md."""
import os
import subprocess

from guide import Guide
from harness import images
from harness.docker import CLIENT, Container, docker
from meerkat_tests.blocking import Client

from . import check

DOMAIN, PASSWORD = "verona.example", "wherefore"
PROSODY_USER = 123
PROSODY_FILES = {
    "accounts/juliet.dat": f'return {{ ["password"] = "{PASSWORD}" }};\n',
    "offline/juliet.list": f"""item({{
        {{ "before the move"; ["name"] = "body"; ["attr"] = {{}} }};
        ["name"] = "message"; ["key"] = "one"; ["when"] = 1700000000;
        ["attr"] = {{ ["type"] = "chat"; ["from"] = "romeo@{DOMAIN}/orchard"; ["to"] = "juliet@{DOMAIN}" }};
    }});\n""",
}


@check
def import_guide(lab):
    """The guide's commands import files that only Prosody's user can read, and the server then starts on the result."""
    directory = lab.file("meerkat.toml", f'general.hosts = ["{DOMAIN}"]\nlisten.s2s = []\n').parent
    write_prosody_data(directory / "prosody")
    name = directory.name
    try:
        done = subprocess.run(["bash", "-euc", guide_script(name, directory / "prosody")], cwd=directory, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True)
        assert done.returncode == 0, done.stdout + done.stderr
        server = Container(name, "meerkat").wait_until_ready()
        with Client(server.address, "juliet", PASSWORD, DOMAIN) as juliet:
            juliet.wait_for("before the move")
        # Root ran the import, so this fails unless the files were given to the server's user.
        server.ctl("account", "registerUser", "--domain", DOMAIN, "--username", "romeo", "--password", PASSWORD)
        server.ctl("upload", "test")
    finally:
        docker("rm", "--force", "--volumes", name)
        docker("volume", "rm", "--force", name)


def guide_script(name, prosody_data):
    """Returns the guide's commands with private names, port and path, because other tests share the daemon."""
    [block] = Guide(images.REPOSITORY / "docs/migrate/import.md").take("Docker")
    script = block.script
    for written, private in {
        "--name meerkat": f"--name {name}",
        "--volumes-from meerkat": f"--volumes-from {name}",
        "start meerkat": f"start {name}",
        "-v meerkat:": f"-v {name}:",
        " meerkat\n": f" {images.MEERKAT}\n",
        " meerkat \\": f" {images.MEERKAT} \\",
        "5222:5222": "127.0.0.1::5222",
        "/var/lib/prosody": str(prosody_data),
        "docker ": f"{CLIENT} ",
    }.items():
        assert written in script, f"{block.place} no longer contains {written!r}"
        script = script.replace(written, private)
    return script


def write_prosody_data(directory):
    for name, text in PROSODY_FILES.items():
        file = directory / DOMAIN.replace(".", "%2e") / name
        file.parent.mkdir(parents=True)
        file.write_text(text)
    directory.chmod(0o700)
    if os.geteuid() == 0:
        os.chown(directory, PROSODY_USER, PROSODY_USER)
