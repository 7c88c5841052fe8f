"""The machines of the rehearsal's cluster, and the pods on them."""
import threading
import time
from datetime import datetime, timezone

import network
import streaming
from api import Refused, Watched
from pod import Pod

HEARTBEAT = 3


class Machine:
    """A node of Kubernetes. It is called machine where a node of Meerkat's cluster may be meant."""

    def __init__(self, name, number):
        self.name, self.address, self.is_up = name, network.MACHINES.replace("0/24", str(number)), True


class Kubelet:
    def __init__(self, api, proxy, state, note):
        """`note` is called with what an operator would find in the events."""
        self.api, self.proxy, self.state, self.note = api, proxy, state, note
        self.claims = state / "tmp/hostpath_pv"
        self.failures = []
        self._machines, self._pods = {}, {}
        Watched(api, "/api/v1/pods", self._changed).start()
        streaming.serve(self)
        threading.Thread(target=self._beat, daemon=True).start()

    def add_machine(self, name):
        machine = Machine(name, len(self._machines) + 1)
        labels = {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "topology.kubernetes.io/zone": f"zone-{name}"}
        self.api.post("/api/v1/nodes", {"metadata": {"name": name, "labels": labels}})
        self._machines[name] = machine
        self._report(machine)

    def lose_machine(self, name):
        """It has no power any more."""
        self._machines[name].is_up = False
        for pod in list(self._pods.values()):
            if pod.machine.name == name:
                pod.lose()

    def pod(self, namespace, name):
        return next(pod for pod in list(self._pods.values())
                    if (pod.item["metadata"]["namespace"], pod.item["metadata"]["name"]) == (namespace, name))

    def fail(self, what):
        """Something that the rehearsal itself does not know how to do."""
        self.failures.append(what)
        self.note(what)

    def log(self, item):
        return self.state / "logs" / "{namespace}.{name}.log".format(**item["metadata"])

    def _changed(self, item, is_deleted):
        uid, machine = item["metadata"]["uid"], self._machines.get(item["spec"].get("nodeName"))
        pod = self._pods.get(uid)
        if is_deleted:
            if self._pods.pop(uid, None):
                pod.lose()
        elif pod:
            pod.changed(item)
        elif machine and machine.is_up:
            self._pods[uid] = Pod(self, machine, item)

    def _beat(self):
        while True:
            for machine in list(self._machines.values()):
                if machine.is_up:
                    self._report(machine)
            time.sleep(HEARTBEAT)

    def _report(self, machine):
        now = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        room = {"cpu": "8", "memory": "32Gi", "pods": "110", "ephemeral-storage": "100Gi"}
        ready = {"type": "Ready", "status": "True", "reason": "KubeletReady", "lastHeartbeatTime": now}
        status = {"capacity": room, "allocatable": room, "conditions": [ready],
                  "daemonEndpoints": {"kubeletEndpoint": {"Port": streaming.PORT}},
                  "addresses": [{"type": "InternalIP", "address": machine.address}]}
        try:
            self.api.patch(f"/api/v1/nodes/{machine.name}/status", {"status": status})
        except (OSError, Refused) as failure:
            self.note(f"the heartbeat of {machine.name}: {failure}")
