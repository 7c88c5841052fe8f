"""What the steps observe of pods and nodes."""
import re
import time
from itertools import pairwise

from meerkat_tests.waiting import eventually
from operations import say


def were_one_by_one(operator, name="meerkat", namespace="default"):
    """Pods were made anew from the last to the first, each when the one before was ready."""
    items = [pod for _, pod in sorted(pods(operator, name, namespace).items(), reverse=True)]
    for first, second in pairwise(items):
        ready = next(one for one in first["status"]["conditions"] if one["type"] == "Ready")
        assert ready["status"] == "True" and ready["lastTransitionTime"] <= second["metadata"]["creationTimestamp"], (
            f"{second['metadata']['name']} was made anew before {first['metadata']['name']} was ready")


def pods(operator, name="meerkat", namespace="default"):
    """The servers' pods that are not about to go."""
    items = operator.api.get(f"/api/v1/namespaces/{namespace}/pods")["items"]
    return {item["metadata"]["name"]: item for item in items
            if re.fullmatch(rf"{name}-\d+", item["metadata"]["name"]) and "deletionTimestamp" not in item["metadata"]}


def containers(operator, name="meerkat"):
    """Of each server a value that changes when it starts again, in the same pod or in a new one."""
    return {pod: (item["metadata"]["uid"], [one["restartCount"] for one in item["status"].get("containerStatuses", ())])
            for pod, item in pods(operator, name).items()}


def machine_of(operator, pod):
    return pods(operator).get(pod, {"spec": {}})["spec"].get("nodeName")


def listed(operator, pod, namespace="default"):
    """The nodes that a pod lists, or nothing while it cannot say."""
    try:
        text = operator.run(pod, "meerkatctl", "mnesia", "running_db_nodes", namespace=namespace)
    except (AssertionError, StopIteration):
        return []
    return re.findall(r"'([^']+)'", text)


def is_cluster(operator, count, name="meerkat", namespace="default", node_name="meerkat"):
    """Each pod lists the nodes of all, itself last, in the form that scripts know."""
    nodes = [f"{node_name}@{name}-{number}.{name}.{namespace}.svc.cluster.local" for number in range(count)]
    there = {f"{name}-{number}": node for number, node in enumerate(nodes)}

    def is_whole():
        return all(sorted(listed(operator, pod, namespace)) == sorted(nodes) for pod in there)

    until(f"{count} pods list the same nodes", is_whole, 120)
    for pod, node in there.items():
        text = operator.run(pod, "meerkatctl", "mnesia", "running_db_nodes", namespace=namespace)
        assert listed(operator, pod, namespace)[-1] == node, f"{pod} does not list itself last: {text}"
        assert text == "[" + ",\n ".join(f"'{one}'" for one in re.findall("'([^']+)'", text)) + "]\n", f"{pod} lists {text}"
    say(f"{pod}$ meerkatctl mnesia running_db_nodes\n{text}")


def until(what, holds, seconds):
    began = time.monotonic()
    eventually(holds, repr(what), seconds, interval=0.2)
    say(f"{what}: after {time.monotonic() - began:.1f} s")
