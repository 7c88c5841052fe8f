"""A Kubernetes control plane: etcd, the API server, its controllers and its scheduler, as they are released."""
import os
import subprocess
import time
from pathlib import Path

import network
from api import Api, Refused

PORT = 6443
TOKEN = "rehearsal"
ETCD = "http://127.0.0.1:2379"
# The controller that makes and deletes volumes puts them into /tmp, so it has one of its own.
WITH_OWN_TMP = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /tmp && exec "$@"']


def start(programs, state):
    """Gives its API. All of it ends with the rehearsal."""
    for folder in ("logs", "certificates", "tmp"):
        (state / folder).mkdir()
    key, authority, config = state / "service-accounts.key", state / "certificates/apiserver.crt", state / "kubeconfig"
    subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
    (state / "tokens.csv").write_text(f"{TOKEN},operator,operator,system:masters\n")

    def run(program, *options, within=()):
        with open(state / "logs" / f"{Path(program).name}.log", "w") as log:
            subprocess.Popen([*within, program, *options], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    run("etcd", f"--data-dir={state}/etcd", f"--listen-client-urls={ETCD}", f"--advertise-client-urls={ETCD}",
        "--unsafe-no-fsync")
    run(programs / "kube-apiserver", f"--etcd-servers={ETCD}", f"--bind-address={network.HOST}", f"--secure-port={PORT}",
        f"--advertise-address={network.HOST}", f"--cert-dir={authority.parent}", f"--token-auth-file={state}/tokens.csv",
        f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}",
        "--service-account-issuer=https://kubernetes.default.svc", "--authorization-mode=RBAC",
        f"--service-cluster-ip-range={network.SERVICES}",
        # The API server then forwards the WebSocket of `kubectl exec` to the kubelet, which needs no SPDY.
        "--feature-gates=TranslateStreamCloseWebsocketRequests=false",
        # So long a pod stays on a machine that is not there; five minutes by default.
        "--default-unreachable-toleration-seconds=5", "--default-not-ready-toleration-seconds=5")
    api = _ready(authority)
    config.write_text(CONFIG.format(server=f"https://{network.HOST}:{PORT}", authority=authority, token=TOKEN))
    own = [f"--{name}={config}" for name in ("kubeconfig", "authentication-kubeconfig", "authorization-kubeconfig")]
    run(programs / "kube-controller-manager", *own, "--leader-elect=false", f"--service-account-private-key-file={key}",
        f"--root-ca-file={authority}", "--enable-hostpath-provisioner", "--node-monitor-grace-period=20s",
        within=[*WITH_OWN_TMP, state / "tmp"])
    run(programs / "kube-scheduler", *own, "--leader-elect=false")
    api.post("/apis/storage.k8s.io/v1/storageclasses", {
        "metadata": {"name": "standard", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
        "provisioner": "kubernetes.io/host-path"})
    # Helm and kubectl keep files in the home folder, too.
    os.environ |= {"KUBECONFIG": str(config), "HOME": str(state)}
    return api


def _ready(authority):
    """The API as soon as it answers."""
    end = time.monotonic() + 120
    while True:
        try:
            api = Api(network.HOST, PORT, authority, TOKEN)
            # It answers before it knows what everybody may do.
            api.get("/apis/rbac.authorization.k8s.io/v1/clusterroles/system:kube-scheduler")
            api.get("/api/v1/namespaces/default")
            return api
        except (OSError, Refused) as failure:
            if time.monotonic() > end:
                raise RuntimeError(f"the API server does not get ready: {failure}") from failure
            time.sleep(0.2)


CONFIG = """apiVersion: v1
kind: Config
current-context: rehearsal
contexts: [{{name: rehearsal, context: {{cluster: rehearsal, user: operator}}}}]
clusters: [{{name: rehearsal, cluster: {{server: "{server}", certificate-authority: "{authority}"}}}}]
users: [{{name: operator, user: {{token: {token}}}}}]
"""
