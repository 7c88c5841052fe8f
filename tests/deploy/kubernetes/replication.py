"""A release on replicated SQLite, in a Kubernetes namespace of its own."""
import asyncio

from client import PASSWORD, logged_in
from meerkat_tests.chatting import SM
from meerkat_tests.stream import name
from meerkat_tests.waiting import until
from observations import is_cluster, pods, were_one_by_one
from releases import CHART

NAMESPACE = "sqlite"
PLACE = ("--namespace", NAMESPACE)
TIMEOUT_SECONDS = 30


def replicated_sqlite(operator):
    """three replicas without PostgreSQL are one cluster, and messages survive a deleted pod and a rolling restart"""
    operator.helm("install", "meerkat", CHART, *PLACE, "--create-namespace", "--wait", "--timeout=5m",
                  "--set", "replicaCount=3,postgresql.enabled=false,sqlite.replicated=true")
    wait_for_cluster(operator)
    workloads = operator.kubectl("get", "statefulsets", *PLACE, "--output=name").split()
    assert workloads == ["statefulset.apps/meerkat"], f"the release has {workloads}"

    operator.make_accounts("meerkat-0", NAMESPACE)
    operator.run("meerkat-1", "meerkatctl", "account", "registerUser", "--domain", "localhost", "--username", "juliet",
                 "--password", PASSWORD, namespace=NAMESPACE)
    sent = sorted(addresses(operator))
    for pod, address in addresses(operator).items():
        run(send_offline_message(address, pod))

    with operator.load("meerkat", NAMESPACE):
        # This pod has created the cluster, and must not create another.
        operator.kubectl("delete", "pod", "meerkat-0", *PLACE)
        wait_for_cluster(operator)
        operator.kubectl("rollout", "restart", "statefulset/meerkat", *PLACE)
        wait_for_cluster(operator)
    were_one_by_one(operator, "meerkat", NAMESPACE)

    received = run(receive_offline_messages(addresses(operator)["meerkat-0"], len(sent)))
    assert sorted(received) == sent, f"juliet received {received} instead of {sent}"
    operator.helm("uninstall", "meerkat", *PLACE)


def wait_for_cluster(operator):
    operator.kubectl("rollout", "status", "statefulset/meerkat", *PLACE, "--timeout=5m")
    is_cluster(operator, 3, "meerkat", NAMESPACE)
    # Just after a deletion, the StatefulSet's status may still count the old pod as ready.
    operator.kubectl("wait", "pods", "--all", *PLACE, "--for=condition=Ready", "--timeout=2m")


def addresses(operator):
    return {pod_name: pod["status"]["podIP"] for pod_name, pod in pods(operator, "meerkat", NAMESPACE).items()}


def run(exchange):
    return asyncio.run(asyncio.wait_for(exchange, TIMEOUT_SECONDS))


async def send_offline_message(address, body):
    """Returns once the server has acknowledged the message."""
    async with logged_in(address, "sender0") as stream:
        await stream.bind("offline")
        stream.send(f"<enable xmlns='{SM}'/><message to='juliet@localhost' type='chat'><body>{body}</body></message>")

        async def is_acknowledged():
            stream.send(f"<r xmlns='{SM}'/>")
            while name(answer := await stream.read()) != "a":
                pass
            return answer.get("h") == "1"

        await until(is_acknowledged, "the acknowledgement")
        stream.send("</stream:stream>")


async def receive_offline_messages(address, count):
    async with logged_in(address, "juliet") as stream:
        await stream.bind("offline")
        stream.send("<presence/>")
        bodies = []
        while len(bodies) < count:
            if body := (await stream.read()).findtext("{jabber:client}body"):
                bodies.append(body)
        stream.send("</stream:stream>")
        return bodies
