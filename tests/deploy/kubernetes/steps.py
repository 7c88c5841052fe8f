"""The steps that an operator takes, each with what has to come of it. Each begins and ends with three servers that are well."""
import base64
import ssl

from api import Refused
from cert_manager import self_sign
from guide_walk import guide
from health_check import check_control_d
from moving import import_to_postgres, import_to_sqlite, mongooseim_commands
from observations import containers, is_cluster, listed, machine_of, pods, until, were_one_by_one
from operations import say
from releases import CHART, PREVIOUS_CHART, kept_secrets, replica_count
from replication import replicated_sqlite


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


def scale_to_zero(operator):
    """0 replicas stop the cluster: three nodes start again as three, and one as one"""
    for count in (0, 3, 1, 0, 1, 3):
        operator.helm("upgrade", "meerkat", CHART, "--reuse-values", "--set", f"replicaCount={count}", "--wait", "--timeout=3m")
        operator.kubectl("wait", "pods", "--selector=app.kubernetes.io/component=server,app.kubernetes.io/instance=meerkat,"
                         f"apps.kubernetes.io/pod-index notin ({','.join(map(str, range(count)))})", "--for=delete", "--timeout=2m")
        if count:
            is_cluster(operator, count)
    operator.run("meerkat-0", "meerkatctl", "account", "checkUser", "--user", "sender0@localhost")


def delete_pod(operator):
    """a deleted pod comes back as the same node, and users lose nothing"""
    with operator.load():
        operator.kubectl("delete", "pod", "meerkat-1")
        operator.kubectl("rollout", "status", "statefulset/meerkat", "--timeout=2m")
        is_cluster(operator, 3)


def try_evict(operator, pod):
    try:
        return operator.api.post(f"/api/v1/namespaces/default/pods/{pod}/eviction",
                                 {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
    except Refused as refused:
        assert refused.code == 429, refused
        return False


def evict(operator):
    """machines are drained together: the disruption budget lets one server go at a time"""
    before = containers(operator)
    with operator.load():
        until("one pod is evicted", lambda: try_evict(operator, "meerkat-0"), 60)
        assert not try_evict(operator, "meerkat-1"), "two of three servers may go together"
        until("it is made anew", lambda: containers(operator).get("meerkat-0") not in (None, before["meerkat-0"]), 120)
        operator.kubectl("rollout", "status", "statefulset/meerkat", "--timeout=2m")
        is_cluster(operator, 3)


def evict_unready(operator):
    """while the database is down no server is ready, and the disruption budget does not block a drain"""
    operator.kubectl("scale", "statefulset/meerkat-postgresql", "--replicas=0")
    until("no server is ready", lambda: operator.get("poddisruptionbudgets", "meerkat")["status"]["currentHealthy"] == 0, 120)
    before = containers(operator)
    assert try_evict(operator, "meerkat-2"), "an unready server blocks the drain"
    operator.kubectl("scale", "statefulset/meerkat-postgresql", "--replicas=1")
    until("its pod is re-created", lambda: containers(operator).get("meerkat-2") not in (None, before["meerkat-2"]), 120)
    operator.kubectl("rollout", "status", "statefulset/meerkat", "--timeout=3m")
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
        self_sign(["localhost"], *files.values())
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
    """from the previous release to today's server, and back to it, while users write to each other"""
    place = ("--namespace", "former", "--wait", "--timeout=10m")
    operator.helm("install", "meerkat", PREVIOUS_CHART, *place, "--create-namespace", "--set", "replicaCount=3,image.tag=released")
    is_cluster(operator, 3, "meerkat", "former")
    operator.make_accounts("meerkat-0", "former")
    for command in (["upgrade", "meerkat", CHART, "--reuse-values", "--set", "image.tag="], ["rollback", "meerkat"]):
        with operator.load("meerkat", "former"):
            operator.helm(*command, *place)
            were_one_by_one(operator, "meerkat", "former")
            is_cluster(operator, 3, "meerkat", "former")
        say(operator.run("meerkat-0", "meerkatctl", "cluster", "list", namespace="former"))
    operator.helm("uninstall", "meerkat", *place)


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


def by_name(*steps):
    return {step.__name__.replace("_", "-"): step for step in steps}


# These install releases of their own.
INDEPENDENT = by_name(
    replica_count, kept_secrets, guide, replicated_sqlite, mongooseim_commands, import_to_postgres, import_to_sqlite)
STEPS = INDEPENDENT | by_name(
    install, telnet, upgrade, scale, scale_to_zero, delete_pod, evict, evict_unready, autoscale, renew_certificate,
    lose_machine, lose_all, roll_back, second_release, uninstall)
