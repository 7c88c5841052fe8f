"""As much of a cluster as `lookup` in a template asks for: Secrets and StatefulSets that are there."""
import contextlib
import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

PLACES = {"Secret": ("/api/v1", "secrets"), "StatefulSet": ("/apis/apps/v1", "statefulsets")}
# Helm 4 also resolves the kind of each object that it renders.
KINDS = {"v1": ["Secret", "Service", "ServiceAccount"], "apps/v1": ["StatefulSet"], "policy/v1": ["PodDisruptionBudget"],
         "autoscaling/v2": ["HorizontalPodAutoscaler"], "rbac.authorization.k8s.io/v1": ["Role", "RoleBinding"]}
KNOWN = {
    "/version": {"major": "1", "minor": "34", "gitVersion": "v1.34.0"},
    "/api": {"kind": "APIVersions", "versions": ["v1"]},
    "/apis": {"kind": "APIGroupList", "groups": [
        {"name": api.split("/")[0], "versions": [{"groupVersion": api, "version": api.split("/")[1]}]}
        for api in KINDS if api != "v1"]},
} | {
    "/api/v1" if api == "v1" else f"/apis/{api}": {"kind": "APIResourceList", "groupVersion": api, "resources": [
        {"name": f"{kind.lower()}s", "singularName": kind.lower(), "namespaced": True, "kind": kind, "verbs": ["get"]}
        for kind in kinds]}
    for api, kinds in KINDS.items()
}
MISSING = {"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "NotFound", "code": 404}


@contextlib.contextmanager
def with_release(objects):
    """Gives the arguments by which Helm asks it."""
    there = {
        "{}/namespaces/default/{}/{}".format(*PLACES[thing["kind"]], thing["metadata"]["name"]): thing
        for thing in objects.values() if thing["kind"] in PLACES}

    class Answer(BaseHTTPRequestHandler):
        def do_GET(self):
            found = (KNOWN | there).get(self.path.partition("?")[0])
            body = json.dumps(found or MISSING).encode()
            self.send_response(200 if found else 404)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    server = HTTPServer(("127.0.0.1", 0), Answer)
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
    try:
        yield ["--is-upgrade", "--dry-run=server", "--disable-openapi-validation",
               "--kube-apiserver", f"http://127.0.0.1:{server.server_port}"]
    finally:
        server.shutdown()
