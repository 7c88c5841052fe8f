"""What a value changes: the difference between two manifests, as lines for people; and the files that keep them.

A file has commands, each a line that begins with `$ ` and has arguments for Helm, and after each what it changes, or why Helm
refuses it. `tests/deploy/helm/run --write` fills in what is behind a command.
"""
import shlex
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from chart import FIXED, ROOT, Refused, decoded, render

# The whole of the default manifest, with which the others are compared.
DEFAULTS = "--set replicaCount=1"
FOLDER = ROOT / "tests/deploy/helm/effects"
COMPONENT = "app.kubernetes.io/component"


@dataclass
class Case:
    command: str
    expected: str

    @property
    def arguments(self):
        return shlex.split(self.command)


def read(file):
    """What stands above the first command, and the cases."""
    head, *cases = ("\n" + file.read_text()).split("\n$ ")
    return head[1:], [Case(*(part.strip() for part in (text + "\n").split("\n", 1))) for text in cases]


def write(file, head, cases):
    file.write_text(head + "".join(f"\n$ {case.command}\n{case.expected}\n" for case in cases))


def effects(cases):
    """What each case changes, side by side: Helm takes longer to start than to render."""
    default = render(*FIXED, notes=True)

    def effect(case):
        if case.command == DEFAULTS:
            return "\n".join(difference({}, {**default}))
        try:
            changed = render(*FIXED, *case.arguments, notes=True)
        except Refused as refused:
            return str(refused)
        return "\n".join(difference({**default}, changed)) or "(nothing)"

    with ThreadPoolExecutor() as pool:
        return list(pool.map(effect, cases))


def difference(before, after):
    """Where everything has another name, that is one difference. Of what Helm prints, new warnings are."""
    old, new = (objects.pop("Notes/notes", {"text": ""})["text"].splitlines() for objects in (before, after))
    yield from (f"Helm prints: {line}" for line in new if line.startswith("WARNING") and line not in old)
    before, after = ({name: leaves(thing) for name, thing in objects.items()} for objects in (before, after))
    usual, own = (next((name[5:] for name in objects if name.startswith("Role/")), "") for objects in (before, after))
    if usual and own != usual:
        yield f"everything is named {own} instead of {usual}"
        after = {name.replace(own, usual): {path.replace(own, usual): text.replace(own, usual) for path, text in thing.items()}
                 for name, thing in after.items()}
    for name in sorted({*before, *after}, key=lambda name: name.split("/")[::-1]):
        old, new = (objects.get(name, {}) for objects in (before, after))
        if old == new:
            continue
        if name not in after:
            yield f"- {name}"
        elif name not in before:
            yield f"+ {name}"
            yield from (f"  + {path}: {text}" for path, text in new.items())
        else:
            yield name
            changed = [path for path in {**old, **new} if old.get(path) != new.get(path)]
            yield from (f"  {change(path, old.get(path), new.get(path))}" for path in changed)


def change(path, old, new):
    if path == "pod.metadata.annotations[checksum/secret]":
        return "pods restart, since what they read changes"
    if new is None:
        return f"- {path}: {old}"
    return f"+ {path}: {new}" if old is None else f"{path}: {old} -> {new}"


def leaves(thing, path=""):
    """All values with their paths. What every object has of its own is left out."""
    if not path:
        metadata = {key: value for key, value in thing["metadata"].items() if key != "name"}
        thing = {**thing, "metadata": metadata, **({"data": decoded(thing)} if thing["kind"] == "Secret" else {})}
        del thing["apiVersion"], thing["kind"]
    if isinstance(thing, dict) and COMPONENT in thing:
        own = {key: value for key, value in thing.items() if not key.startswith(("app.kubernetes.io/", "helm.sh/"))}
        return {path: f"those of {thing['app.kubernetes.io/instance']}'s {thing[COMPONENT]}"} | (leaves(own, path) if own else {})
    if isinstance(thing, dict) and thing:
        steps = [(f"[{key}]" if "." in key or "/" in key else f".{key}", value) for key, value in thing.items()]
    elif isinstance(thing, list) and thing:
        steps = [entry(i, value) for i, value in enumerate(thing)]
    else:
        return {path: shortened(thing)}
    found = {}
    for step, value in steps:
        found |= leaves(value, (path + step).removeprefix(".").replace("spec.template.", "pod.").replace("pod.spec.", "pod."))
    return found


def entry(i, value):
    """An entry of a list by its name, so that a new one moves no others."""
    if not isinstance(value, dict):
        return f"[{i}]", value
    if value.keys() == {"name", "value"} or value.keys() == {"path", "key"}:
        name, said = value.values() if "name" in value else (value["path"], value["key"])
        return f"[{name}]", said
    if "rules" in value:
        return f"[{value['name']}]", "..."
    if value.keys() == {"secret"}:
        value = value["secret"]
    return f"[{value.get('name', i)}]", {key: said for key, said in value.items() if key != "name"}


def shortened(value):
    text = str(value)
    lines = text.strip().splitlines()
    return f"{lines[0]} ..." if len(lines) > 12 else repr(value) if "\n" in text else text


def files():
    return sorted(FOLDER.glob("*.txt"))


def write_all():
    for file in files():
        head, cases = read(file)
        for case, found in zip(cases, effects(cases)):
            case.expected = found
        write(file, head, cases)
