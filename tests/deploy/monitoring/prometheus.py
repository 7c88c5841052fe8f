"""Prometheus's HTTP interface, and one that watches a server for a test."""
import json
import time
import urllib.error
import urllib.parse
import urllib.request


class Prometheus:
    def __init__(self, url):
        self.url = url.rstrip("/")

    def ask(self, path, **parameters):
        url = f"{self.url}/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
        try:
            with urllib.request.urlopen(url, timeout=30) as answer:
                return json.load(answer)["data"]
        except urllib.error.HTTPError as error:
            raise ValueError(json.load(error)["error"]) from None

    def query(self, expression):
        """The series that there are now; or a number, as one series without labels."""
        data = self.ask("query", query=expression)
        return [{"metric": {}, "value": data["result"]}] if data["resultType"] == "scalar" else data["result"]

    def query_range(self, expression, begin, end, step):
        return self.ask("query_range", query=expression, start=begin, end=end, step=step)["result"]

    def wait_for(self, expression, seconds=60):
        """Waits until the expression has a result, and returns it."""
        limit = time.monotonic() + seconds
        while time.monotonic() < limit:
            try:
                if result := self.query(expression):
                    return result
            except (OSError, ValueError):
                pass  # It is starting.
            time.sleep(0.2)
        raise TimeoutError(f"{self.url} has had no result for {seconds} s: {expression}")
