"""Runs the code blocks of the Kubernetes guides and of the chart's README as written.

Each walk through the guide has a Kubernetes namespace of its own, and the walks run in parallel. Their commands run as an
unprivileged user with a soft limit of 1,024 open files. `docker` is a stub that records the pushed images.
"""
import asyncio
import functools
import os
import re
import shutil
import ssl
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from client import PASSWORD, logged_in
from guide import Guide
from meerkat_tests.openssl import self_sign
from observations import is_cluster, pods, until
from operations import say

ROOT = Path(__file__).parents[3]
DOMAIN = "example.com"
NOBODY = 65534
PAGES = ["docs/install/kubernetes.md", "docs/install/kubernetes-operations.md", "helm/meerkat/README.md"]
VALUES = ["Without PostgreSQL", "Amazon EKS", "Google GKE", "Azure AKS", "Ingress", "External services", "S3 with an IAM role",
          "Kafka and Redis authentication", "Other settings", "OpenShift", "Monitoring", "Load balancers and node ports"]
DOCKER = """#!/bin/sh -eu
case $1 in
  build) [ "$2 $4" = "-f -t" ] && [ -f "$3" ] && echo "$5" >>built ;;
  push) grep -Fx "$2" built >>pushed ;;
  *) exit 1 ;;
esac
"""


def guide(operator):
    """the commands of the Kubernetes guides work as written"""
    page = Pages(ROOT / name for name in PAGES)
    page.skip("Meerkat's Helm chart", "they repeat the guide's first commands")
    page.skip("kind and minikube", "they need a container runtime and its images")
    repository = serve_release(operator.state / "release")
    walks = [(walk, Reader(operator, page, walk.__name__, repository)) for walk in (cluster, single)]
    with ThreadPoolExecutor(len(walks)) as pool:
        results = [(reader, pool.submit(walk, reader)) for walk, reader in walks]
    failures = [f"{reader.namespace}: {result.exception()!r}" for reader, result in results if result.exception()]
    assert not failures, "\n".join(failures)
    page.assert_covered()


def cluster(reader):
    """Three nodes on the bundled PostgreSQL, from the first command to the last."""
    reader.follow("Build and push the image")
    reader.follow("Install")
    assert reader.images() == set((reader.folder / "pushed").read_text().split()), "the pods use an image that was not pushed"
    reader.expect_service(3)

    reader.follow("Scale")
    reader.expect_service(3)
    reader.shell("kubectl scale statefulset/meerkat --replicas=4 && kubectl rollout status statefulset/meerkat")
    reader.follow("After kubectl scale")
    reader.expect_service(3)

    reader.expect_restore("PostgreSQL")
    reader.expect_service(3)

    for section, secret, key in (("Change the cookie", "meerkat", "cookie"),
                                 ("Change the database password", "meerkat-postgresql", "password")):
        before = reader.get("secrets", secret)["data"][key]
        reader.follow(section)
        assert reader.get("secrets", secret)["data"][key] != before, f"the {key} did not change"
        reader.expect_service(3)

    reader.shell("helm upgrade meerkat helm/meerkat --reset-then-reuse-values --set replicaCount=0\n"
                 "kubectl wait pods -l app.kubernetes.io/component=server --for=delete --timeout=3m")
    reader.follow("One node of a stopped cluster")
    reader.expect_service(1)

    # One node restarts faster than three. The steps `upgrade` and `roll-back` test rolling restarts.
    reader.follow("cert-manager")
    assert reader.certificate_names() == {DOMAIN, f"conference.{DOMAIN}", f"pubsub.{DOMAIN}"}

    upgrade, rollback = reader.page.take("Upgrade and roll back")
    for block, tag in ((upgrade, "0.7.0"), (rollback, "0.6.0")):
        reader.run(block)
        assert {image.rpartition(":")[2] for image in reader.images()} == {tag}

    reader.follow("Autoscaling")
    reader.expect_service(3)

    reader.follow("Stop all nodes")
    reader.expect_service(3)
    reader.expect_uninstall()


def single(reader):
    """The examples of values; one node on SQLite, from the chart repository; then a release that Helm only renders."""
    for section in VALUES:
        for block in reader.page.take(section):
            (reader.folder / "values.yaml").write_text(block.text)
            reader.shell("helm template meerkat helm/meerkat -f values.yaml | kubectl apply --dry-run=server -f -", block.place)

    reader.follow("From a chart repository")
    reader.register("juliet")

    self_sign([DOMAIN, "own.example.com"], reader.folder / "fullchain.pem", reader.folder / "privkey.pem")
    os.chown(reader.folder / "privkey.pem", NOBODY, NOBODY)
    reader.follow("Your own certificate")
    assert "own.example.com" in reader.certificate_names()

    reader.expect_restore("SQLite")
    reader.expect_login()

    reader.follow("From one node to three")
    reader.expect_service(3)

    output = reader.follow("Node port").splitlines()
    port = next(int(line) for line in output if line.isdigit())
    address = re.search(r"\d+\.\d+\.\d+\.\d+", output[-1])[0]
    reader.expect_login(address, port)
    reader.expect_uninstall()

    [block] = reader.page.take("Argo CD and helm template")
    reader.run(block)
    reader.register("juliet")
    reader.expect_login()
    render = block.text[block.text.index("helm template"):block.text.index("> meerkat.yaml")]
    assert reader.shell(render) == (reader.folder / "meerkat.yaml").read_text(), "two renderings differ"
    reader.shell("kubectl delete -f meerkat.yaml")


class Pages(Guide):
    """Several pages as one guide. Their headings must differ."""

    def __init__(self, paths):
        first, *others = paths
        super().__init__(first)
        self.blocks += [block for path in others for block in Guide(path).blocks]


class Shell:
    """An operator's shell in a new namespace. The script `variables` runs before each command."""

    def __init__(self, operator, namespace, variables):
        self.operator, self.namespace, self._variables = operator, namespace, variables
        self.folder = operator.state / "guide" / namespace
        operator.api.post("/api/v1/namespaces", {"metadata": {"name": namespace}})
        shutil.copytree(ROOT / "helm", self.folder / "helm")
        for name, text in {"docker/Dockerfile": (ROOT / "docker/Dockerfile").read_text(), "bin/docker": DOCKER,
                           ".kube/config": operator.kubeconfig(namespace)}.items():
            (self.folder / name).parent.mkdir()
            (self.folder / name).write_text(text)
            (self.folder / name).chmod(0o700)
        subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", self.folder], check=True)
        # The tools may be in a directory that only root can enter.
        for name, program in {"helm": os.environ["MEERKAT_TESTS_HELM"], "kubectl": operator.programs / "kubectl"}.items():
            (self.folder / "bin" / name).touch()
            subprocess.run(["mount", "--bind", program, self.folder / "bin" / name], check=True)

    def run(self, block):
        began = time.monotonic()
        output = self.shell(block.script, block.place)
        say(f"{self.namespace}: {block.place} ({block.section}): done after {time.monotonic() - began:.0f} s")
        return output

    def shell(self, script, place=None):
        """The standard input has the password for a command that asks for one."""
        done = subprocess.run(["bash", "-euo", "pipefail", "-c", f"ulimit -Sn 1024\n{self._variables}{script}"],
                              cwd=self.folder, env={"HOME": str(self.folder), "PATH": f"{self.folder}/bin:/usr/bin:/bin"},
                              user=NOBODY, group=NOBODY, extra_groups=[], input=f"{PASSWORD}\n", capture_output=True, text=True,
                              timeout=600)
        assert done.returncode == 0, f"{place or script}: exit code {done.returncode}: {done.stdout[-500:]}{done.stderr}"
        return done.stdout


class Reader(Shell):
    """An operator who follows the installation guide."""

    def __init__(self, operator, page, namespace, repository):
        super().__init__(operator, namespace, page.take("Kubernetes")[0].script + f"CHARTS={repository}\n")
        self.page = page

    def follow(self, section):
        return "".join(self.run(block) for block in self.page.take(section))

    def get(self, kind, name):
        return self.operator.get(kind, name, self.namespace)

    def images(self):
        return {pod["spec"]["containers"][0]["image"] for pod in pods(self.operator, "meerkat", self.namespace).values()}

    def certificate_names(self):
        shown = ssl.get_server_certificate((self.get("pods", "meerkat-0")["status"]["podIP"], 5223), timeout=10)
        names = subprocess.check_output(["openssl", "x509", "-noout", "-ext", "subjectAltName"], input=shown, text=True)
        return {name.strip(", \n") for name in names.split("DNS:")[1:]}

    def register(self, name):
        self.shell(f"kubectl exec -i meerkat-0 -- meerkatctl account registerUser --domain {DOMAIN} --username {name}")

    def expect_service(self, count):
        is_cluster(self.operator, count, "meerkat", self.namespace)
        self.expect_login()

    def expect_login(self, address=None, port=5222):
        address = address or self.operator.balancer("meerkat", self.namespace)

        async def log_in():
            async with logged_in(address, "juliet", DOMAIN, port):
                pass

        def is_reachable():
            try:
                asyncio.run(asyncio.wait_for(log_in(), 20))
            except ConnectionError:
                return False  # The Service learns of a ready pod a moment after Helm does.
            return True

        until(f"{self.namespace}: juliet logs in", is_reachable, 30)

    def expect_restore(self, section):
        backup, restore = self.page.take(section)
        self.run(backup)
        self.register("later")
        self.run(restore)
        accounts = self.shell(f"kubectl exec meerkat-0 -- meerkatctl account listUsers --domain {DOMAIN}")
        assert "juliet" in accounts and "later" not in accounts, f"the accounts are not those of the backup: {accounts}"

    def expect_uninstall(self):
        self.follow("Uninstall")
        left = self.shell("kubectl get pods,pvc,secrets -l app.kubernetes.io/instance=meerkat -o name")
        assert not left, f"still there: {left}"


def serve_release(folder):
    """Packages the chart as a release does, and returns the URL of the repository."""
    path = f"{Path(os.environ['MEERKAT_TESTS_HELM']).parent}:{os.environ['PATH']}"
    # The test runner's copy of the checkout has no commit to take the time from.
    subprocess.run([ROOT / "packaging/release", "--into", folder, "chart"], check=True, stdout=subprocess.DEVNULL,
                   env={**os.environ, "PATH": path, "SOURCE_DATE_EPOCH": "1700000000"})
    server = ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(SimpleHTTPRequestHandler, directory=folder))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}"
