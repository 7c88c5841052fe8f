"""The client that openapi-python-client generates, against the real server."""
import json
from contextlib import closing
from importlib import import_module
from typing import get_args, get_type_hints

import pytest
from meerkat_tests.openapi import DOCUMENT, OPERATIONS
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.waiting import TIMEOUT
from support.generated_client import PACKAGE
from support.rooms import MUC_SERVICE, light_room
from support.webhook_receiver import Receiver

pytestmark = pytest.mark.long
# The errors of commands whose subject the shared server lacks.
UNCONFIGURED = {"events/status": "notFound"}


class Backend:
    def __init__(self, folder, server, token):
        url = f"http://127.0.0.1:{server.ports['api']}"
        self.client = import_module(PACKAGE).AuthenticatedClient(url, token, timeout=TIMEOUT, raise_on_unexpected_status=True)
        self.modules = {letters(path.stem): f"{PACKAGE}.api.{path.parent.name}.{path.stem}"
                        for path in folder.glob("*/api/*/*.py")}

    def __call__(self, command, /, **arguments):
        """Builds the body with its constructor, which adds the defaults, and returns the parsed response."""
        send = import_module(self.modules[letters(command)]).sync
        hint = get_type_hints(send)["body"]
        model = (get_args(hint) or [hint])[0]
        parsed, unset = model.from_dict(arguments), import_module(f"{PACKAGE}.types").UNSET
        given = {field.name: getattr(parsed, field.name) for field in model.__attrs_attrs__}
        return send(client=self.client, body=model(**{name: value for name, value in given.items() if value is not unset}))


def letters(name):
    return "".join(filter(str.isalnum, name)).lower()


def test_every_operation_sends_its_example(generated_client, server):
    """The role `monitor` changes nothing, and the server parses the arguments before it checks the role."""
    call = Backend(generated_client, server, server.create_token("monitor"))
    unexpected = {}
    for command, operation in OPERATIONS.items():
        result = call(command, **operation["requestBody"]["content"]["application/json"]["example"])
        expected = None if operation["x-meerkat-role"] == "monitor" else "forbidden"
        expected = UNCONFIGURED.get(command, expected)
        if result is None or getattr(result, "code", None) != expected:
            unexpected[command] = result
    assert not unexpected


def test_structured_arguments_and_results(generated_client, server):
    call, juliet, room = Backend(generated_client, server, server.token), server.account().jid, f"{unique('hall')}@{MUC_SERVICE}"
    card = {"formattedName": "Juliet", "email": [{"tags": ["HOME"], "userId": "juliet@example.org"}]}
    assert call("vcard/setVcard", user=juliet, vcard=card).to_dict() == card
    call("roster/addContacts", user=juliet, contacts=[{"jid": f"romeo@{DOMAIN}", "groups": ["Verona"]}])
    assert [contact.groups for contact in call("roster/listContacts", user=juliet).items] == [["Verona"]]
    assert call("muc/createInstantRoom", room=room, affiliations=[{"jid": juliet, "affiliation": "owner"}]).jid == room
    assert call("muc/changeRoomConfiguration", room=room, config={"membersOnly": True}).members_only
    assert any("Verona" in str(item.value) for item in call("account/exportData", user=juliet).items)
    assert call("invite/create", domain=DOMAIN, username=unique("nurse")).uri.startswith("xmpp:")
    assert call("vcard/getVcard", user=f"nobody@{DOMAIN}").code == "notFound"


def test_subscription_as_plain_text(generated_client, server):
    call, juliet = Backend(generated_client, server, server.token), server.account().jid
    request = {"json": {"caller": juliet}, "headers": {"Accept": "text/plain"}}
    with call.client.get_httpx_client().stream("POST", "/v1/stanza/subscribeForMessages", **request) as response:
        assert response.headers["Content-Type"] == "text/plain; charset=utf-8"
        sent = call("stanza/sendMessage", to=juliet, body="Welcome", **{"from": DOMAIN})
        assert json.loads(next(filter(None, response.iter_lines())))["item"]["id"] == sent.id


@pytest.mark.usefixtures("generated_client")
def test_webhook_requests_are_as_described(start_server):
    parse, operation = import_module(f"{PACKAGE}.models").WebhookRequest.from_dict, DOCUMENT["webhooks"]["events"]["post"]
    with closing(Receiver("crm")) as crm:
        server = start_server({"webhook": [crm.settings(events=["message.accepted", "account", "room"])]})
        juliet = server.account()
        light_room(server, juliet)
        server.call("stanza/sendMessage", to=juliet.jid, body="Welcome", **{"from": DOMAIN})
        crm.wait_for("Welcome")
    assert all(header["name"] in request.headers for header in operation["parameters"] for request in crm.requests)
    events = parse({"events": crm.events()}).events
    assert {type(event).__name__ for event in events} >= {"AccountEvent", "RoomCreatedEvent", "MessageAcceptedEvent"}
    for example in operation["requestBody"]["content"]["application/json"]["examples"].values():
        assert parse(example["value"]).to_dict() == example["value"]
