"""A pod's life on a machine, as a kubelet leads it: volumes, network, a container that is probed and started again, its end."""
import shutil
import subprocess
import threading
import time
import traceback
from contextlib import suppress
from datetime import datetime, timezone

import volumes
from api import Refused
from container import Container
from environment import environment
from network import Link
from probes import Probe

# Seconds before a container starts again, by how often it did so before.
BACK_OFF = [0, 10, 20, 40, 80, 160, 300]
# A kubelet looks for changed secrets once a minute.
REFRESH_SECONDS = 5


class Pod:
    def __init__(self, kubelet, machine, item):
        self.name, self.machine, self.item = item["metadata"]["name"], machine, item
        self._kubelet, self._api = kubelet, kubelet.api
        self._folder = kubelet.state / "pods" / item["metadata"]["uid"]
        # It is set when the pod is to end, by whatever cause.
        self._ends = threading.Event()
        self._is_lost = False
        self._restarts, self._last_state, self._conditions = 0, {}, {}
        self.container = self._link = None
        threading.Thread(target=self._run, daemon=True).start()

    @property
    def path(self):
        return "/api/v1/namespaces/{namespace}/pods/{name}".format(**self.item["metadata"])

    def changed(self, item):
        self.item = item
        if "deletionTimestamp" in item["metadata"]:
            self._ends.set()

    def lose(self):
        """Its machine has no power any more, or its object was removed by force. Nobody is told."""
        self._is_lost = True
        self._ends.set()
        if self.container:
            self.container.kill()

    def _run(self):
        try:
            self._live()
        except Exception:  # A thread's failure would pass unnoticed, and the pod be awaited.
            self._kubelet.fail(f"the pod {self.name}: {traceback.format_exc()}")
        finally:
            if self.container:
                self.container.kill()
            if self._link:
                self._link.remove()
            shutil.rmtree(self._folder, ignore_errors=True)

    def _live(self):
        spec = self.item["spec"]
        if spec.get("initContainers") or len(spec["containers"]) > 1 or spec["restartPolicy"] != "Always":
            raise NotImplementedError("the rehearsal knows pods of one container that always runs")
        [self._specification] = spec["containers"]
        self._link = Link()
        places = self._volumes()
        threading.Thread(target=self._refresh, args=[places], daemon=True).start()
        while not self._ends.is_set():
            self._run_container(places)
            if not self._ends.is_set():
                self._report({"waiting": {"reason": "CrashLoopBackOff"}}, False)
                self._ends.wait(BACK_OFF[min(self._restarts, len(BACK_OFF) - 1)])
                self._restarts += 1
        if not self._is_lost:
            self._delete()

    def _volumes(self):
        while not self._ends.is_set():
            try:
                return volumes.prepare(self._api, self.item, self._folder, self._kubelet.claims)
            except volumes.NotThere:
                self._ends.wait(0.5)
        return {}

    def _refresh(self, places):
        while not self._ends.wait(REFRESH_SECONDS):
            # A pod keeps the files of a secret that is gone.
            with suppress(volumes.NotThere):
                volumes.refresh(self._api, self.item, places)

    def _run_container(self, places):
        """Until it has ended, by itself or because it had to."""
        # Its address is among what the environment may have.
        self.item["status"] |= {"podIP": self._link.address, "hostIP": self.machine.address}
        variables = environment(self._api, self.item, self._specification, self._kubelet.proxy.services.objects)
        with open(self._kubelet.log(self.item), "ab") as log:
            self.container = Container(self.item, self._specification, variables, places, self._link, log)
        started = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        self._report({"running": {"startedAt": started}}, False)
        reason = self._probe({"running": {"startedAt": started}})
        if reason is not None:
            self._kubelet.note(f"{self.name}: {reason}")
        if self.container.ended() is None and not self._is_lost:
            self._stop()
        code = self.container.wait(0)
        if not self._ends.is_set():
            self._kubelet.note(f"{self.name}: its container ended with exit code {code}, and starts again")
        self._last_state = {"terminated": {"exitCode": code or 0, "reason": "Error" if code else "Completed"}}

    def _probe(self, running):
        """Until the container or the pod ends, or a probe wants the container to be started again: then its reason."""
        if "startupProbe" in self._specification:
            for _, succeeded, found in self._verdicts("startupProbe"):
                if not succeeded:
                    return f"startupProbe failed: {found}"
                break
        is_ready = "readinessProbe" not in self._specification
        if is_ready:
            self._report(running, True)
        for kind, succeeded, found in self._verdicts("livenessProbe", "readinessProbe"):
            if kind == "livenessProbe" and not succeeded:
                return f"livenessProbe failed: {found}"
            if kind == "readinessProbe" and succeeded != is_ready:
                is_ready = succeeded
                self._report(running, is_ready)
                if not is_ready:
                    self._kubelet.note(f"{self.name} is not ready any more: {found}")
        return None

    def _verdicts(self, *kinds):
        """Each time that one of these probes is sure of something: its kind, whether it succeeded, and what it found."""
        probes = {kind: Probe(self._specification, kind, self.container, self._link.address)
                  for kind in kinds if kind in self._specification}
        while not self._ends.wait(0.1) and self.container.ended() is None:
            for kind, probe in probes.items():
                if probe.due <= time.monotonic() and (succeeded := probe.check()) is not None:
                    yield kind, succeeded, probe.found.strip()

    def _stop(self):
        """`preStop`, the signal to end, and SIGKILL: all within the grace period."""
        grace = self.item["metadata"].get("deletionGracePeriodSeconds", self.item["spec"]["terminationGracePeriodSeconds"])
        end = time.monotonic() + grace
        hook = self._specification.get("lifecycle", {}).get("preStop")
        if hook and grace:
            self._before_stop(hook, grace)
        self.container.stop()
        # Two seconds are left even where the hook used up all.
        if self.container.wait(max(2, end - time.monotonic())) is None:
            self._kubelet.note(f"{self.name}: killed, as it had not ended after its grace period of {grace} s")
            self.container.kill()

    def _before_stop(self, hook, grace):
        if "exec" not in hook:
            raise NotImplementedError("the rehearsal knows no preStop but exec")
        command, began = " ".join(hook["exec"]["command"]), time.monotonic()
        try:
            done = self.container.run(hook["exec"]["command"], grace)
            said, code = (done.stdout + done.stderr).strip(), done.returncode
        except subprocess.TimeoutExpired:
            said, code = "it did not end within the grace period", "none"
        self._kubelet.note(f"{self.name}: preStop `{command}` took {time.monotonic() - began:.1f} s, exit code {code}: {said}")

    def _report(self, state, is_ready):
        if self._is_lost:
            return
        status = {
            "phase": "Running", "podIP": self._link.address, "podIPs": [{"ip": self._link.address}],
            "hostIP": self.machine.address, "hostIPs": [{"ip": self.machine.address}],
            "startTime": self.item["metadata"]["creationTimestamp"],
            "conditions": [self._condition("PodReadyToStartContainers", True), self._condition("Initialized", True),
                           self._condition("ContainersReady", is_ready), self._condition("Ready", is_ready)],
            "containerStatuses": [{
                "name": self._specification["name"], "image": self._specification["image"], "imageID": "",
                "ready": is_ready, "started": "running" in state, "restartCount": self._restarts,
                "state": state, "lastState": self._last_state,
            }],
        }
        # The id keeps it from another pod that has the same name by now.
        change = {"metadata": {"uid": self.item["metadata"]["uid"]}, "status": status}
        self._request(self._api.patch, self.path + "/status", change)

    def _condition(self, kind, holds):
        before, since = self._conditions.get(kind, (None, None))
        if before != holds:
            since = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
            self._conditions[kind] = holds, since
        return {"type": kind, "status": str(holds), "lastTransitionTime": since}

    def _delete(self):
        options = {"gracePeriodSeconds": 0, "preconditions": {"uid": self.item["metadata"]["uid"]}}
        self._request(self._api.delete, self.path, options)

    def _request(self, request, *arguments):
        try:
            request(*arguments)
        except Refused as refused:
            if refused.code not in (404, 409):  # It was removed by force meanwhile, and there may be another one of its name.
                raise
