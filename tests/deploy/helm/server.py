"""Gives the server what a pod gives it, and asks what it makes of it."""
import os
import subprocess
import tempfile
from pathlib import Path

from chart import decoded, pods

MOUNTED = "/etc/meerkat"


def check(objects, name="StatefulSet/meerkat"):
    """What `meerkat --check` prints of the configuration, and whether it is good."""
    pod = pods(objects)[name]
    container = pod["containers"][0]
    with tempfile.TemporaryDirectory() as folder:
        # Environment and files name the folder where the pod has it.
        here = lambda text: text.replace(MOUNTED, folder)
        for path, text in files(objects, pod).items():
            file = Path(folder, path)
            file.parent.mkdir(exist_ok=True)
            file.write_text(here(text))
        variables = {entry["name"]: here(entry.get("value", "from-a-secret")) for entry in container["env"]}
        config = Path(folder, "meerkat.toml")
        if config.exists():
            variables["MEERKAT_CONFIG"] = str(config)
        server = os.environ["MEERKAT_BIN"]
        if not Path(server).exists():
            return False, f"there is no server at {server}: build one, or say by MEERKAT_BIN where it is"
        done = subprocess.run([server, "--check"], env={**variables, "MEERKAT_DATA": folder},
                              capture_output=True, text=True)
        return done.returncode == 0, done.stdout + done.stderr


def files(objects, pod):
    """What the volume `config` has. Secrets that the chart does not make have something in them."""
    volume = next(volume for volume in pod["volumes"] if volume["name"] == "config")
    found = {}
    for source in volume["projected"]["sources"]:
        secret = source["secret"]
        own = objects.get(f"Secret/{secret['name']}")
        for item in secret["items"]:
            assert item["path"] not in found, f"{item['path']} comes from two Secrets"
            found[item["path"]] = decoded(own)[item["key"]] if own else "postgres://meerkat:from-a-secret@db.example.com/meerkat"
    return found
