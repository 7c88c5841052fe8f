"""Grafana's dashboards as data: panels, and the queries that Prometheus is asked for them."""
import json
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
MONITORING = ROOT / "docker/monitoring"
FOLDER = MONITORING / "grafana/dashboards"


def files():
    return sorted(FOLDER.glob("*.json"))


def panels(file):
    """Those that show something: rows are only headings."""
    return [panel for panel in json.loads(file.read_text())["panels"] if panel["type"] != "row"]


def fill(expression, rate_interval, job=".*meerkat.*", instance=".*"):
    """The expression as Grafana sends it, once somebody has chosen the variables."""
    values = {"job": job, "instance": instance, "__rate_interval": rate_interval}
    filled = re.sub(r"\$(\w+)", lambda name: values.get(name[1], name[0]), expression)
    if "$" in filled:
        raise ValueError(f"a variable that no dashboard has: {filled}")
    return filled
