"""A small client for MongooseIM's GraphQL API."""
import http.client
import json
from urllib.parse import urlencode

from meerkat_tests import http as plain
from meerkat_tests.server import BACKEND

PATH = "/api/graphql"


class Enum(str):
    """A value that is written without quotes: `level=Enum("DEBUG")`."""


def literal(value):
    """Returns a Python value in GraphQL's syntax."""
    if isinstance(value, Enum):
        return value
    if isinstance(value, dict):
        return "{" + ", ".join(f"{name}: {literal(item)}" for name, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(literal, value)) + "]"
    return json.dumps(value, ensure_ascii=False)


def document(kind, operation, fields, arguments):
    """Returns a document with one operation, such as `account.checkUser`. Write the argument `from` as `from_`."""
    category, name = operation.split(".")
    listed = ", ".join(f"{key.rstrip('_')}: {literal(value)}" for key, value in arguments.items())
    call = name + (f"({listed})" if listed else "") + (f" {{ {fields} }}" if fields else "")
    return f"{kind} {{ {category} {{ {call} }} }}"


class Result:
    """The response to one operation."""

    def __init__(self, response, operation):
        self.status, self.json, self.path = response.status, response.json, operation.split(".")
        self.errors = self.json.get("errors", [])

    @property
    def data(self):
        """The operation's value, even if there are errors."""
        assert self.status == 200, self.json
        return self.json["data"][self.path[0]][self.path[1]]

    @property
    def value(self):
        """The value of an operation that must have succeeded."""
        assert self.errors == []
        return self.data

    @property
    def extensions(self):
        """The `extensions` of an operation that must have failed with status 200."""
        assert self.data is None and [error["path"] for error in self.errors] == [self.path], self.json
        return self.errors[0]["extensions"]

    @property
    def code(self):
        return self.extensions["code"]

    @property
    def rejection(self):
        """The status and the code of a request that must not have been executed."""
        assert "data" not in self.json and len(self.errors) == 1, self.json
        return self.status, self.errors[0]["extensions"]["code"]


class GraphQL:
    """`GraphQL(server).query("account.checkUser", "exist", user=jid).value`. The default caller is an admin."""

    def __init__(self, server, headers=None, listener="api"):
        self.port = server.ports[listener]
        self.headers = plain.basic(*BACKEND) if headers is None else headers

    def post(self, query, variables=None, **others):
        """Sends any document, and returns the HTTP response."""
        return plain.request(self.port, "POST", PATH, {"query": query, "variables": variables, **others}, self.headers)

    def query(self, operation, fields="", /, **arguments):
        return Result(self.post(document("query", operation, fields, arguments)), operation)

    def mutate(self, operation, fields="", /, **arguments):
        return Result(self.post(document("mutation", operation, fields, arguments)), operation)

    def subscribe(self, operation, fields="", /, **arguments):
        """Returns once the subscription has started or failed. Use the result in a `with` statement."""
        return Subscription(self, document("subscription", operation, fields, arguments), operation)


def as_user(account):
    """Returns a client of the user API with the account's credentials."""
    return GraphQL(account.server, plain.basic(account.jid, account.password), "graphql-user")


class Subscription:
    """A stream of server-sent events."""

    def __init__(self, client, query, operation):
        self.operation, self.last_id = operation, None
        self.connection = http.client.HTTPConnection("127.0.0.1", client.port, timeout=plain.TIMEOUT)
        self.connection.request("GET", f"{PATH}/sse?{urlencode({'query': query})}", headers=client.headers)
        self.response = self.connection.getresponse()
        self.is_open = self.response.headers["Content-Type"] == "text/event-stream"

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.response.close()
        self.connection.close()

    @property
    def failure(self):
        """The result of a subscription that did not start."""
        assert not self.is_open
        return Result(plain.Response(self.response.status, self.response.headers, self.response.read()), self.operation)

    def next(self):
        """Waits for an event, and returns its result. Returns None when the stream has ended."""
        assert self.is_open, self.response.read()
        while line := self.response.readline():
            name, _, value = line.partition(b": ")
            if name == b"id":
                self.last_id = int(value)
            elif name == b"data":
                return Result(plain.Response(200, self.response.headers, value), self.operation)
        return None
