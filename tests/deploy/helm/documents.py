"""The chart's README and schema, from `values.yaml` and its comments.

A key with a sentence above it is one value. A key whose own keys have sentences is a section of them.
"""
import json
import re
from dataclasses import dataclass

import yaml

from chart import CHART, ROOT

README, SCHEMA = CHART / "README.md", CHART / "values.schema.json"
BEGIN, END = "<!-- values:begin -->\n", "<!-- values:end -->\n"
KEY = re.compile(r"( *)([A-Za-z0-9]+):")

# What a default does not say of its value's type.
CHOICES = {
    "image.pullPolicy": ["Always", "IfNotPresent", "Never"],
    "certManager.kind": ["ClusterIssuer", "Issuer"],
    "service.lb.ports": [5222, 5223, 5269, 5270, 5280, 5443, 5285, 5541, 5561],
    "persistentDatabase": ["", "mnesia", "rdbms"],
    "volatileDatabase": ["", "mnesia", "cets"],
    "service.lb.externalTrafficPolicy": ["Local", "Cluster"],
    "kafka.sasl": ["", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "AWS_MSK_IAM"],
}
# Values that MongooseIM's chart writes with another type.
MIXED_TYPES = {
    "rolloutId": {"type": ["string", "integer"]},
    "tlsCertSecret": {"type": ["string", "object"], "maxProperties": 0},
    "rdbms.tls.required": {"enum": [True, False, "true", "false"]},
    "ingress.hosts": {"type": "array", "items": {"type": ["string", "object"], "required": ["host"]}},
}
LISTS_OF_OBJECTS = {"imagePullSecrets", "ingress.tls", "tolerations", "extraEnv", "extraEnvFrom", "extraVolumes",
                    "extraVolumeMounts"}
# Entries of these lists need a name, which the templates read.
NAMED = {"extraEnv", "extraVolumes", "extraVolumeMounts"}
POSITIVE = {"drainSeconds", "autoscaling.minReplicas", "autoscaling.maxReplicas"}


@dataclass
class Value:
    path: str
    about: str
    default: object
    is_section: bool = False


def values():
    text = (CHART / "values.yaml").read_text()
    defaults, found, stack, comment = yaml.safe_load(text), [], [], []
    for line in text.splitlines():
        if line.strip().startswith("#"):
            comment.append(line.strip().removeprefix("#").strip())
        elif match := KEY.match(line):
            depth = len(match[1]) // 2
            stack[depth:] = [match[2]]
            path = ".".join(stack)
            if comment or isinstance(at(defaults, stack), dict):
                found.append(Value(path, " ".join(comment), at(defaults, stack)))
            elif not any(path.startswith(value.path + ".") and value.about for value in found):
                raise SystemExit(f"helm/meerkat/values.yaml: {path} has no sentence above it")
            comment = []
        else:
            comment = []
    for value in found:
        value.is_section = any(other.about and other.path.startswith(value.path + ".") for other in found)
    # What is inside a value that has a sentence is part of it.
    return [value for value in found if value.is_section or value.about]


def at(tree, path):
    for key in path:
        tree = tree[key]
    return tree


def copies():
    """Files that the chart has to have inside, and what they are copies of."""
    yield CHART / "files/rules.yml", ROOT / "docker/monitoring/rules/meerkat.yml"
    for dashboard in sorted((ROOT / "docker/monitoring/grafana/dashboards").glob("*.json")):
        yield CHART / "files/dashboards" / dashboard.name, dashboard


def write():
    SCHEMA.write_text(schema())
    README.write_text(readme())
    for copy, original in copies():
        copy.write_bytes(original.read_bytes())


def readme():
    text = README.read_text()
    head, _, rest = text.partition(BEGIN)
    _, _, tail = rest.partition(END)
    lines = ["| Value | Default | Description |", "|---|---|---|"]
    for value in values():
        shown = "" if value.is_section else f"`{json.dumps(value.default)}`"
        if value.about:
            lines.append(f"| `{value.path}` | {shown} | {value.about} |")
    return head + BEGIN + "\n".join(lines) + "\n" + END + tail


def schema():
    root = {"$schema": "http://json-schema.org/draft-07/schema#", **section()}
    # Charts that have this one as a part hand these down.
    root["properties"]["global"] = {"type": "object"}
    for value in values():
        *parents, name = value.path.split(".")
        place = root
        for parent in parents:
            place = place["properties"][parent]
        about = {"description": value.about} if value.about else {}
        place["properties"][name] = {**about, **(section() if value.is_section else type_of(value))}
    return json.dumps(root, indent=1) + "\n"


def section():
    return {"type": "object", "additionalProperties": False, "properties": {}}


def type_of(value):
    if value.path in MIXED_TYPES:
        return MIXED_TYPES[value.path]
    choices = {"enum": CHOICES[value.path]} if value.path in CHOICES else {}
    match value.default:
        case bool():
            return {"type": "boolean"}
        case int():
            return {"type": "integer", "minimum": int(value.path in POSITIVE)}
        case str():
            return {"type": "string", **choices}
        case list():
            items = "object" if value.path in LISTS_OF_OBJECTS else "integer" if choices else "string"
            return {"type": "array", "items": {"type": items, **choices, **({"required": ["name"]} if value.path in NAMED else {})}}
        case dict():
            is_text = value.path.lower().endswith(("annotations", "labels", "nodeselector"))
            return {"type": "object", **({"additionalProperties": {"type": "string"}} if is_text else {})}
    raise SystemExit(f"helm/meerkat/values.yaml: {value.path} has no default")
