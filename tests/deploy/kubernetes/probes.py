"""A container's probes: when they are due, and what they have found."""
import http.client
import socket
import subprocess
import time


class Probe:
    def __init__(self, specification, kind, container, address):
        """`specification`: that of the container, which has the probe under its `kind`."""
        self._specification, self._container, self._address = specification[kind], container, address
        self._ports = {port.get("name"): port["containerPort"] for port in specification.get("ports", ())}
        self.due = time.monotonic() + self._specification.get("initialDelaySeconds", 0)
        self._last, self._in_a_row = None, 0
        self.found = ""

    def check(self):
        """True or false as soon as it holds for as long as the thresholds want, else `None`."""
        succeeded = self._succeeds()
        self.due = time.monotonic() + self._specification["periodSeconds"]
        self._in_a_row = self._in_a_row + 1 if succeeded == self._last else 1
        self._last = succeeded
        wanted = self._specification["successThreshold" if succeeded else "failureThreshold"]
        return succeeded if self._in_a_row >= wanted else None

    def _succeeds(self):
        try:
            if "httpGet" in self._specification:
                return self._http(self._specification["httpGet"])
            if "exec" in self._specification:
                done = self._container.run(self._specification["exec"]["command"], self._specification["timeoutSeconds"])
                self.found = done.stdout + done.stderr
                return done.returncode == 0
            if "tcpSocket" in self._specification:
                place = self._place(self._specification["tcpSocket"])
                socket.create_connection(place, self._specification["timeoutSeconds"]).close()
                return True
        except (OSError, http.client.HTTPException, subprocess.TimeoutExpired) as failure:
            self.found = str(failure) or type(failure).__name__
            return False
        raise NotImplementedError(f"the rehearsal knows no such probe: {self._specification}")

    def _http(self, get):
        host, port = self._place(get)
        connection = http.client.HTTPConnection(host, port, timeout=self._specification["timeoutSeconds"])
        try:
            connection.request("GET", get.get("path", "/"), headers={"User-Agent": "kube-probe/1.34"})
            response = connection.getresponse()
            self.found = f"{response.status} {response.read(500).decode(errors='replace')}"
            return 200 <= response.status < 400
        finally:
            connection.close()

    def _place(self, action):
        port = action["port"]
        return action.get("host", self._address), port if isinstance(port, int) else self._ports[port]
