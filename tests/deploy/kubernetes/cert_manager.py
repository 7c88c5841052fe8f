"""A stand-in for cert-manager, and the custom resources that the chart can create."""
import base64
import tempfile
from pathlib import Path

from api import Watched
from meerkat_tests.openssl import self_sign

KINDS = {"Certificate": "cert-manager.io", "ServiceMonitor": "monitoring.coreos.com", "PrometheusRule": "monitoring.coreos.com"}


def start(api):
    """Registers the kinds without their schemas, and gives each new Certificate a self-signed Secret."""
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    for kind, group in KINDS.items():
        plural = f"{kind.lower()}s"
        api.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
            "metadata": {"name": f"{plural}.{group}"},
            "spec": {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
                     "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})
    issued = set()

    def issue(certificate, is_deleted):
        metadata, spec = certificate["metadata"], certificate["spec"]
        if is_deleted or metadata["uid"] in issued:
            return
        issued.add(metadata["uid"])
        with tempfile.TemporaryDirectory() as folder:
            files = {name: Path(folder, name) for name in ("tls.crt", "tls.key")}
            self_sign(spec["dnsNames"], *files.values())
            data = {name: base64.b64encode(file.read_bytes()).decode() for name, file in files.items()}
        api.post(f"/api/v1/namespaces/{metadata['namespace']}/secrets",
                 {"metadata": {"name": spec["secretName"]}, "type": "kubernetes.io/tls", "data": data})

    Watched(api, "/apis/cert-manager.io/v1/certificates", issue).start()
