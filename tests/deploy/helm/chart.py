"""Renders the chart as `helm install` would, without a cluster."""
import atexit
import base64
import functools
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
CHART = ROOT / "helm/meerkat"
DROP_IN_CHART = ROOT / "helm/mongooseim"
PREVIOUS_CHART = ROOT / "tests/deploy/helm/released/meerkat-0.5.0.tgz"
HELM = os.environ["MEERKAT_TESTS_HELM"]
# Else they would be drawn anew for each rendering.
FIXED = ["--set", "nodeCookie=for-nodes", "--set", "rdbms.password=for-postgres"]


class Refused(Exception):
    """Helm does not install this; its own words."""


def helm(*arguments):
    # Whatever cluster somebody works with is not asked.
    own = {**os.environ, "KUBECONFIG": os.devnull}
    done = subprocess.run([HELM, *arguments], cwd=ROOT, env=own, capture_output=True, text=True)
    if done.returncode:
        # Neither where the template is that refuses it, nor how templates are debugged.
        raise Refused(re.sub(r"execution error at \S+ |\n\nUse --debug.*", "", done.stderr.strip()))
    return done.stdout


@functools.cache
def with_notes():
    """A copy of the chart with one object more: what `helm install` prints, which nobody gets without a cluster."""
    copy = tempfile.TemporaryDirectory()
    atexit.register(copy.cleanup)
    shutil.copytree(CHART, copy.name, dirs_exist_ok=True)
    notes = Path(copy.name, "templates/NOTES.txt")
    # The file's own name is that of its text as a template.
    notes.with_name("notes.yaml").write_text(
        f'{{{{- define "notes" }}}}{notes.read_text()}{{{{ end -}}}}\n'
        'kind: Notes\nmetadata: { name: notes }\ntext: {{ include "notes" . | toJson }}\n')
    notes.unlink()
    return copy.name


@functools.cache
def with_previous_defaults():
    """A copy of the chart as `helm upgrade --reuse-values` renders it for a release of the previous chart: with that one's values.yaml."""
    copy = tempfile.TemporaryDirectory()
    atexit.register(copy.cleanup)
    shutil.copytree(with_notes(), copy.name, dirs_exist_ok=True)
    with tarfile.open(PREVIOUS_CHART) as previous:
        Path(copy.name, "values.yaml").write_bytes(previous.extractfile("meerkat/values.yaml").read())
    return copy.name


def render(*arguments, release="meerkat", notes=False, chart=CHART):
    """The objects by kind and name; with `notes` one of them is what Helm prints."""
    text = helm("template", release, with_notes() if notes else str(chart), *arguments)
    objects = {}
    for thing in yaml.load_all(text, yaml.CSafeLoader):
        if thing is None:
            continue
        name = f"{thing['kind']}/{thing['metadata']['name']}"
        assert name not in objects, f"{name} is there twice"
        objects[name] = thing
    return objects


def decoded(secret):
    return {key: base64.b64decode(value).decode() for key, value in secret.get("data", {}).items()}


def pods(objects):
    """The templates of pods, by their object."""
    return {name: thing["spec"]["template"]["spec"] for name, thing in objects.items() if thing["kind"] == "StatefulSet"}
