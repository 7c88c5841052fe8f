"""A client of the Kubernetes API: single requests, and all objects of one kind, kept current by a watch."""
import http.client
import json
import ssl
import threading
import time

JSON = "application/json"
# It changes one condition of a status, and leaves those that others wrote.
STRATEGIC = "application/strategic-merge-patch+json"


class Refused(Exception):
    """The API server said no; `code` is the HTTP status."""

    def __init__(self, code, message):
        super().__init__(f"{code}: {message}")
        self.code = code


class Api:
    def __init__(self, address, port, authority, token):
        self._place, self._token = (address, port), token
        self._tls = ssl.create_default_context(cafile=authority)

    def get(self, path):
        return self.request("GET", path)

    def post(self, path, body):
        return self.request("POST", path, body)

    def patch(self, path, body):
        return self.request("PATCH", path, body, STRATEGIC)

    def delete(self, path, body=None):
        return self.request("DELETE", path, body)

    def request(self, method, path, body=None, content=JSON):
        connection, response = self._send(method, path, body, content, 30)
        with connection:
            return json.load(response)

    def watch(self, path, version):
        """Each change of the objects at `path` after `version`, until the server ends the answer."""
        connection, response = self._send("GET", f"{path}?watch=1&resourceVersion={version}", None, JSON, 600)
        with connection:
            for line in response:
                yield json.loads(line)

    def _send(self, method, path, body, content, timeout):
        connection = _Connection(*self._place, context=self._tls, timeout=timeout)
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": content}
        connection.request(method, path, json.dumps(body) if body is not None else None, headers)
        response = connection.getresponse()
        if response.status >= 300:
            with connection:
                text = response.read().decode(errors="replace")
            message = json.loads(text).get("message", text) if text.startswith("{") else text
            raise Refused(response.status, f"{method} {path}: {message}")
        return connection, response


class _Connection(http.client.HTTPSConnection):
    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


def key(item):
    """Namespace and name, by which an object of a kind is known."""
    return item["metadata"].get("namespace"), item["metadata"]["name"]


class Watched(threading.Thread):
    """The objects of one kind. `changed(object, is_deleted)` is called for each change, also for what is there already."""

    def __init__(self, api, path, changed):
        super().__init__(daemon=True)
        self.objects = {}
        self._api, self._path, self._changed = api, path, changed

    def run(self):
        while True:
            try:
                self._follow()
            except (OSError, http.client.HTTPException, ValueError, Refused):
                time.sleep(0.5)  # The API server is away, or has forgotten the version: everything is listed again.

    def _follow(self):
        listed = self._api.get(self._path)
        there = {key(item): item for item in listed["items"]}
        for gone in [name for name in self.objects if name not in there]:
            self._set(self.objects[gone], True)
        for item in there.values():
            self._set(item, False)
        for event in self._api.watch(self._path, listed["metadata"]["resourceVersion"]):
            if event["type"] == "ERROR":
                return
            if event["type"] != "BOOKMARK":
                self._set(event["object"], event["type"] == "DELETED")

    def _set(self, item, is_deleted):
        # Others read the table meanwhile, so it is replaced and never changed.
        objects = {name: other for name, other in self.objects.items() if name != key(item)}
        self.objects = objects if is_deleted else {**objects, key(item): item}
        self._changed(item, is_deleted)
