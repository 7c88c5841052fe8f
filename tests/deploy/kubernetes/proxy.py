"""What kube-proxy and a cloud's load balancer do: connections to a service's addresses go to its ready pods."""
import itertools
import threading

from api import Refused, Watched
from network import BALANCERS, MACHINES, run

HEAD = """*nat
:PREROUTING ACCEPT
:OUTPUT ACCEPT
:POSTROUTING ACCEPT
:SERVICES -
-A PREROUTING -j SERVICES
-A OUTPUT -j SERVICES
-A POSTROUTING -m conntrack --ctstate DNAT -j MASQUERADE
"""


class Proxy:
    def __init__(self, api):
        self._api, self._lock, self._rules = api, threading.Lock(), ""
        self._balancers = itertools.count(1)
        self.services = Watched(api, "/api/v1/services", self._service_changed)
        self.slices = Watched(api, "/apis/discovery.k8s.io/v1/endpointslices", self._changed)
        self.services.start()
        self.slices.start()

    def endpoints(self, namespace, service):
        """Each address that the service's name leads to, with its slice. Of a service that publishes those that are not ready,
        the controller calls all of them ready."""
        for (where, _), part in self.slices.objects.items():
            if where == namespace and part["metadata"].get("labels", {}).get("kubernetes.io/service-name") == service:
                for endpoint in part["endpoints"] or ():
                    if endpoint["conditions"].get("ready") is not False:
                        yield endpoint, part

    def _service_changed(self, service, is_deleted):
        is_balancer = service["spec"]["type"] == "LoadBalancer"
        if is_balancer and not is_deleted and not service["status"]["loadBalancer"].get("ingress"):
            address = service["spec"].get("loadBalancerIP") or BALANCERS.replace("0/24", str(next(self._balancers)))
            place = "/api/v1/namespaces/{namespace}/services/{name}/status".format(**service["metadata"])
            try:
                self._api.patch(place, {"status": {"loadBalancer": {"ingress": [{"ip": address}]}}})
            except Refused as refused:
                if refused.code != 404:  # It was deleted meanwhile.
                    raise
        self._changed()

    def _changed(self, *_):
        with self._lock:
            rules = HEAD + "".join(self._all_rules()) + "COMMIT\n"
            if rules != self._rules:
                run("iptables-restore", input=rules)
                self._rules = rules

    def _all_rules(self):
        for (namespace, name), service in self.services.objects.items():
            for port in service["spec"].get("ports", ()):
                pods = [
                    f"{endpoint['addresses'][0]}:{there['port']}"
                    for endpoint, part in self.endpoints(namespace, name)
                    for there in part["ports"] if there.get("name", "") == port.get("name", "")
                ]
                for address, number in _entrances(service, port):
                    for left, pod in zip(range(len(pods), 0, -1), pods):
                        chance = f"-m statistic --mode random --probability {1 / left:.6f} " if left > 1 else ""
                        yield f"-A SERVICES -d {address} -p tcp --dport {number} {chance}-j DNAT --to-destination {pod}\n"


def _entrances(service, port):
    if service["spec"].get("clusterIP", "None") != "None":
        yield service["spec"]["clusterIP"], port["port"]
    for balancer in service["status"]["loadBalancer"].get("ingress", ()):
        yield balancer["ip"], port["port"]
    if "nodePort" in port:
        yield MACHINES, port["nodePort"]
