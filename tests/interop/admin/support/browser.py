"""A user of the web console, in Chromium."""
import json
import subprocess
from pathlib import Path

from meerkat_tests.waiting import TIMEOUT

DRIVER = Path(__file__).parents[1] / "console/driver.mjs"
DESKTOP, PHONE = (1280, 800), (360, 740)


class Browser:
    def __enter__(self):
        self._driver = subprocess.Popen(["node", DRIVER], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        return self

    def __exit__(self, *_):
        self._driver.stdin.close()
        self._driver.wait(TIMEOUT)

    def run(self, method, *arguments):
        """Calls a method of driver.mjs."""
        print(json.dumps([method, *arguments]), file=self._driver.stdin, flush=True)
        answer = json.loads(self._driver.stdout.readline())
        assert "error" not in answer, f"{method}{arguments}: {answer['error']}"
        return answer.get("result")

    def open(self, url, size=DESKTOP, scheme="light", agent=None, language=None):
        """Opens a URL in a new tab."""
        self.run("open", *size, scheme, agent, language)
        self.run("goto", url)
        self.wait_until_loaded()

    def sign_in(self, server, token=None, **options):
        self.open(f"{console_url(server)}#token={token or server.token}", **options)

    def visit(self, path):
        """Goes to a page of the console, and returns its text once it has loaded."""
        self.evaluate(f"""new Promise((resolve) => {{
            addEventListener("hashchange", () => resolve(), {{once: true}});
            history.replaceState(null, "", "#");
            location.hash = {json.dumps("#/" + path)};
        }})""")
        self.wait_until_loaded()
        return self.text()

    def wait_until_loaded(self):
        self.run("waitFor", "document.querySelector('h1') && !document.querySelector('[aria-busy]')")

    def sees(self, text, within="body"):
        self.run("waitFor", f"document.querySelector({json.dumps(within)})?.innerText.includes({json.dumps(text)})")

    def text(self, within="main"):
        return self.evaluate(f"document.querySelector({json.dumps(within)}).innerText")

    def texts(self, selector):
        return self.evaluate(f"[...document.querySelectorAll({json.dumps(selector)})].map((one) => one.innerText.trim())")

    def click(self, name, role="button"):
        self.run("click", role, name)

    def fill(self, fields):
        """Enters values into the fields with these labels."""
        for label, value in fields.items():
            self.run("fill", label, value)

    def submit(self, button, fields=None):
        """Completes the open dialog, and waits until it has closed and the page has loaded again."""
        self.run("waitFor", "document.querySelector('dialog')")
        self.fill(fields or {})
        self.click(button)
        self.run("waitFor", "!document.querySelector('dialog form')")

    def evaluate(self, expression):
        return self.run("evaluate", expression)

    def violations(self):
        """Returns what axe-core finds on the page, as it is now."""
        return self.run("violations")

    def problems(self):
        """Returns the exceptions, policy violations and failed requests since the last call."""
        return self.run("takeProblems")


def console_url(server):
    return f"http://127.0.0.1:{server.ports['api']}/console/"
