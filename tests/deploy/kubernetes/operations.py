"""What an operator has at hand: helm, kubectl, a look into pods, and users who write to each other meanwhile."""
import os
import shlex
import subprocess
import time
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path

import cert_manager
import control_plane
import network
from client import PASSWORD
from dns import NameServer
from kubelet import Kubelet
from meerkat_tests.blocking import TRUSTING
from meerkat_tests.chatting import Chat, Service, User
from proxy import Proxy

PAIRS = 6
# How long after the last message all acknowledged ones may take to arrive.
ARRIVAL_SECONDS = 60
# The variables that name the programs, by major version.
HELMS = {3: "MEERKAT_TESTS_HELM3", 4: "MEERKAT_TESTS_HELM"}


def say(text):
    for line in text.rstrip().splitlines():
        print(f"{datetime.now():%H:%M:%S}  {line}", flush=True)


class Operator:
    def __init__(self, state, machines):
        self.state, self.programs = state, Path(os.environ["MEERKAT_TESTS_KUBERNETES"])
        (state / "container").mkdir()
        network.prepare()
        self.api = control_plane.start(self.programs, state)
        cert_manager.start(self.api)
        proxy = Proxy(self.api)
        NameServer(proxy)
        self.kubelet = Kubelet(self.api, proxy, state, lambda text: say(f"  ({text})"))
        for machine in machines:
            self.kubelet.add_machine(machine)

    def helm(self, *words, version=4):
        return self._command(f"helm{version}", os.environ[HELMS[version]], words)

    def kubectl(self, *words):
        return self._command("kubectl", self.programs / "kubectl", words)

    def kubeconfig(self, namespace):
        return (self.state / "kubeconfig").read_text().replace("user: operator}", f"user: operator, namespace: {namespace}}}")

    def _command(self, name, program, words):
        say(f"$ {name} {shlex.join(words)}")
        began = time.monotonic()
        done = subprocess.run([program, *words], capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=900)
        assert done.returncode == 0, f"{name} {words[0]}: {done.stderr.strip()}"
        say(f"  done after {time.monotonic() - began:.1f} s")
        return done.stdout

    def get(self, kind, name, namespace="default"):
        """An object, without a line in the log."""
        group = {"statefulsets": "apis/apps/v1", "poddisruptionbudgets": "apis/policy/v1"}.get(kind, "api/v1")
        return self.api.get(f"/{group}/namespaces/{namespace}/{kind}/{name}")

    def run(self, pod, *command, namespace="default"):
        """A command in a pod; what it prints."""
        container = self.kubelet.pod(namespace, pod).container
        assert container, f"the container of {pod} has not started"
        done = container.run(command, 90)
        assert done.returncode == 0, f"{pod}$ {shlex.join(command)}: exit code {done.returncode}: {done.stderr.strip()}"
        return done.stdout

    def balancer(self, name="meerkat", namespace="default"):
        return self.get("services", f"{name}-lb", namespace)["status"]["loadBalancer"]["ingress"][0]["ip"]

    def make_accounts(self, pod, namespace="default"):
        for name in [f"{role}{number}" for role in ("sender", "receiver") for number in range(PAIRS)]:
            self.run(pod, "meerkatctl", "account", "registerUser", "--domain", "localhost", "--username", name,
                     "--password", PASSWORD, namespace=namespace)

    @contextmanager
    def load(self, name="meerkat", namespace="default"):
        """Users write to each other by the load balancer until the end. What they were promised has to have held."""
        service, address = Service("localhost", PASSWORD, TRUSTING), self.balancer(name, namespace)
        receivers = [User(service, f"receiver{number}") for number in range(PAIRS)]
        senders = [User(service, f"sender{number}", [f"receiver{number}"]) for number in range(PAIRS)]
        with Chat(receivers + senders, ARRIVAL_SECONDS) as chat:
            for user in chat.users:
                chat.connect(user, [address])
            chat.assert_delivered(receivers)
            yield
            # This also waits until each sender can write again.
            chat.assert_delivered(receivers)
            chat.stop_writing()
            acknowledged = chat.assert_delivered(receivers)
        say(f"users: {sum(user.sent for user in senders)} messages sent, {acknowledged} acknowledged, "
            f"{sum(len(user.refused) for user in senders)} refused, "
            f"{sum(user.resumptions for user in receivers)} sessions resumed, "
            f"longest without a server {max(user.longest_offline_seconds for user in chat.users):.1f} s")
        # Where all servers are away at once, most of the time may be theirs.
        assert acknowledged > 5 * PAIRS, "the users hardly got to write"
