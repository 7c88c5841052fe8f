"""The steps that an operator takes, each with what has to come of it. Each begins and ends with three servers that are well."""
import base64
import re
import shutil
import ssl
import subprocess
import time
from pathlib import Path

from api import Refused
from health_check import check_control_d
from operations import say

CHART = str(Path(__file__).parents[2] / "helm/meerkat")


def install(operator):
    """three replicas become one cluster, and each of them lists the same nodes"""
    operator.helm("install", "meerkat", CHART, "--set", "replicaCount=3,nodeport.enabled=true", "--wait", "--timeout=5m")
    say(operator.kubectl("get", "pods,statefulsets,services"))
    is_cluster(operator, 3)
    operator.make_accounts("meerkat-0")


def telnet(operator):
    """telnet and Ctrl-D get the known answer by load balancer and node port"""
    port = operator.get("services", "meerkat-nodeport")["spec"]["ports"][0]["nodePort"]
    machine = operator.api.get("/api/v1/nodes/machine-1")["status"]["addresses"][0]["address"]
    for address, number in ((operator.balancer(), 5222), (machine, port)):
        say(f"$ telnet {address} {number}")
        say(f"  {check_control_d(address, number)}")


def upgrade(operator):
    """a changed value restarts one pod after another, and users lose nothing"""
    with operator.load():
        operator.helm("upgrade", "meerkat", CHART, "--reuse-values", "--set", "hosts={localhost,example.com}",
                      "--wait", "--timeout=10m")
    were_one_by_one(operator)
    is_cluster(operator, 3)
    operator.run("meerkat-0", "meerkatctl", "account", "registerUser", "--domain", "example.com", "--username", "new",
                 "--password", "x")


def scale(operator):
    """to 5, 3, 4 and 3: nodes that go leave the list and may come back, no other pod restarts, and users lose nothing"""
    before = containers(operator)
    with operator.load():
        for count in (5, 3, 4, 3):
            operator.helm("upgrade", "meerkat", CHART, "--reuse-values", "--set", f"replicaCount={count}",
                          "--wait", "--timeout=5m")
            # Helm does not wait for pods that go.
            until(f"there are {count} pods", lambda: len(pods(operator)) == count, 120)
            is_cluster(operator, count)
    assert containers(operator) == before, "pods were made anew that should have stayed"


def delete_pod(operator):
    """a deleted pod comes back as the same node, and users lose nothing"""
    with operator.load():
        operator.kubectl("delete", "pod", "meerkat-1")
        operator.kubectl("rollout", "status", "statefulset/meerkat", "--timeout=2m")
        is_cluster(operator, 3)


def evict(operator):
    """machines are drained together: the disruption budget lets one server go at a time"""
    def try_evict(pod):
        try:
            return operator.api.post(f"/api/v1/namespaces/default/pods/{pod}/eviction",
                                     {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
        except Refused as refused:
            assert refused.code == 429, refused
            return False

    before = containers(operator)
    with operator.load():
        until("one pod is evicted", lambda: try_evict("meerkat-0"), 60)
        assert not try_evict("meerkat-1"), "two of three servers may go together"
        until("it is made anew", lambda: containers(operator).get("meerkat-0") not in (None, before["meerkat-0"]), 120)
        operator.kubectl("rollout", "status", "statefulset/meerkat", "--timeout=2m")
        is_cluster(operator, 3)


def autoscale(operator):
    """the autoscaler takes over without a restart, and moves the number of servers into its bounds"""
    before = containers(operator)
    with operator.load():
        for count in (4, 3):
            operator.helm("upgrade", "meerkat", CHART, "--reuse-values", "--wait", "--timeout=5m", "--set",
                          f"autoscaling.enabled=true,autoscaling.minReplicas={count},autoscaling.maxReplicas={count}")
            until(f"there are {count} pods", lambda: len(pods(operator)) == count, 120)
            is_cluster(operator, count)
    operator.helm("upgrade", "meerkat", CHART, "--reuse-values", "--set", "autoscaling.enabled=false", "--wait")
    assert containers(operator) == before, "pods were made anew that should have stayed"


def renew_certificate(operator):
    """a certificate from a secret is shown to clients, and so is its renewal, without a restart"""
    def issue():
        files = {name: operator.state / name for name in ("tls.crt", "tls.key")}
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost",
                        "-out", files["tls.crt"], "-keyout", files["tls.key"]], check=True, capture_output=True)
        return {"metadata": {"name": "renewed"}, "type": "kubernetes.io/tls",
                "data": {name: base64.b64encode(file.read_bytes()).decode() for name, file in files.items()}}

    def is_shown():
        address = operator.get("pods", "secure-meerkat-0")["status"]["podIP"]
        return ssl.get_server_certificate((address, 5223), timeout=10) == (operator.state / "tls.crt").read_text()

    operator.api.post("/api/v1/namespaces/default/secrets", issue())
    operator.helm("install", "secure", CHART, "--set", "tlsCertSecret=renewed", "--wait", "--timeout=5m")
    assert is_shown(), "clients are shown another certificate"
    before = containers(operator, "secure-meerkat")
    operator.api.patch("/api/v1/namespaces/default/secrets/renewed", issue())
    until("clients are shown the new certificate", is_shown, 60)
    assert containers(operator, "secure-meerkat") == before, "the server was restarted"
    operator.helm("uninstall", "secure", "--wait")


def lose_machine(operator):
    """a machine without power: users go on at the others, and its pod comes back on one of them when it is taken out"""
    machines = {pod["spec"]["nodeName"]: name for name, pod in pods(operator).items()}
    database = operator.get("pods", "meerkat-postgresql-0")["spec"]["nodeName"]
    machine, pod = next((machine, pod) for machine, pod in machines.items() if machine != database)
    with operator.load():
        say(f"{machine} with {pod} has no power any more")
        operator.kubelet.lose_machine(machine)
        rest = sorted(pods(operator).keys() - {pod})
        until("the others list each other alone", lambda: all(len(listed(operator, name)) == 2 for name in rest), 60)
        operator.kubectl("wait", f"node/{machine}", "--for=condition=Ready=Unknown", "--timeout=2m")
        operator.kubectl("delete", "node", machine)
        until(f"{pod} is on another machine", lambda: machine_of(operator, pod) not in (None, machine), 120)
        operator.kubectl("rollout", "status", "statefulset/meerkat", "--timeout=3m")
        is_cluster(operator, 3)


def lose_all(operator):
    """all pods end at once and without warning, the database too: they come back by themselves, with all that was acknowledged"""
    with operator.load():
        operator.kubectl("delete", "pods", "--all", "--force", "--grace-period=0")
        operator.kubectl("rollout", "status", "statefulset/meerkat-postgresql", "--timeout=3m")
        operator.kubectl("rollout", "status", "statefulset/meerkat", "--timeout=3m")
        is_cluster(operator, 3)


def roll_back(operator):
    """from the server as it was released first to today's, and back to it, while users write to each other"""
    place = ("--namespace", "former", "--wait", "--timeout=10m")
    operator.helm("install", "meerkat", former_chart(operator.state / "former"), *place, "--create-namespace",
                  "--set", "replicaCount=3")
    is_cluster(operator, 3, "meerkat", "former")
    operator.make_accounts("meerkat-0", "former")
    for command in (["upgrade", "meerkat", CHART, "--reuse-values"], ["rollback", "meerkat"]):
        with operator.load("meerkat", "former"):
            operator.helm(*command, *place)
            were_one_by_one(operator, "meerkat", "former")
            is_cluster(operator, 3, "meerkat", "former")
        say(operator.run("meerkat-0", "meerkatctl", "cluster", "list", namespace="former"))
    operator.helm("uninstall", "meerkat", *place)


def former_chart(folder):
    """The chart as it would have come with the first release, whose servers know nothing of Kubernetes."""
    shutil.copytree(CHART, folder)
    about = folder / "Chart.yaml"
    about.write_text(re.sub("^appVersion:.*", "appVersion: released", about.read_text(), flags=re.MULTILINE))
    pods = folder / "templates/statefulset.yaml"
    pods.write_text(pods.read_text().replace("[meerkatctl, cluster, drain, --kubernetes]", '[sleep, "5"]'))
    return str(folder)


def second_release(operator):
    """two releases in one namespace are two clusters"""
    operator.helm("install", "other", CHART, "--set", "replicaCount=2", "--wait", "--timeout=5m")
    is_cluster(operator, 2, "other-meerkat")
    is_cluster(operator, 3)
    operator.helm("uninstall", "other", "--wait")
    is_cluster(operator, 3)


def uninstall(operator):
    """only the volumes and the database's password stay, and a new release finds everything there"""
    selector = "--selector=app.kubernetes.io/instance=meerkat"
    volumes = operator.kubectl("get", "persistentvolumeclaims", selector, "--output=name").split()
    operator.helm("uninstall", "meerkat", "--wait", "--timeout=3m")
    kinds = "all,configmaps,secrets,serviceaccounts,roles,rolebindings,poddisruptionbudgets,persistentvolumeclaims"
    # Helm does not wait for the pods, which the controllers delete.
    operator.kubectl("wait", "pods", "--all", "--for=delete", "--timeout=3m")
    left = operator.kubectl("get", kinds, selector, "--output=name").split()
    say("\n".join(left))
    assert sorted(left) == sorted([*volumes, "secret/meerkat-postgresql"]), "something else stays, or less"
    operator.helm("install", "meerkat", CHART, "--set", "replicaCount=3", "--wait", "--timeout=5m")
    is_cluster(operator, 3)
    operator.run("meerkat-0", "meerkatctl", "account", "checkUser", "--user", "sender0@localhost")


def were_one_by_one(operator, name="meerkat", namespace="default"):
    """Pods were made anew from the last to the first, each when the one before was ready."""
    items = [pod for _, pod in sorted(pods(operator, name, namespace).items(), reverse=True)]
    for first, second in zip(items, items[1:]):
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


def is_cluster(operator, count, name="meerkat", namespace="default"):
    """Each pod lists the nodes of all, itself last, in the form that scripts know."""
    nodes = [f"meerkat@{name}-{number}.{name}.{namespace}.svc.cluster.local" for number in range(count)]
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
    while not holds():
        assert time.monotonic() - began < seconds, f"not within {seconds} s: {what}"
        time.sleep(0.2)
    say(f"{what}: after {time.monotonic() - began:.1f} s")


STEPS = {step.__name__.replace("_", "-"): step for step in (
    install, telnet, upgrade, scale, delete_pod, evict, autoscale, renew_certificate, lose_machine, lose_all, roll_back,
    second_release, uninstall)}
