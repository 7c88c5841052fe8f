"""The format of MongooseIM's mod_external_filter.

The requests and responses are those of src/mod_external_filter.erl in MongooseIM 6.8.0, the schema is that of
doc/modules/mod_external_filter.md, and the cases are those of big_tests/tests/external_filter_SUITE.erl.
"""
import xml.etree.ElementTree as ET

import graphql
import pytest
from meerkat_tests.filter_service import FilterService
from meerkat_tests.messages import create_light_room, error_of, received, send

pytestmark = pytest.mark.long

SCHEMA = graphql.build_schema("""
    type Query { unused: ID }
    type Mutation { verifyMessage(body: String!, rawData: String, externalId: ID!, recipient: String!, sender: String!): Result }
    type Result { action: Action! }
    enum Action { ALLOW BLOCK }
""")


def action(name):
    return {"data": {"verifyMessage": {"action": name}}}


def test_a_graphql_service_allows_and_blocks_messages(start_server, log_in):
    with FilterService() as service:
        service.default = action("ALLOW")
        service.responses = {"blocked": action("BLOCK"), "error": {"errors": [{"message": "no"}]}, "crash": 500}
        server = start_server(service.settings(format="mongooseim", on_failure="allow"))
        romeo, juliet = log_in(server.account("romeo")), log_in(server.account("juliet"))
        room = create_light_room(romeo, juliet.account)
        for to, type in [(juliet.account.jid, "chat"), (room, "groupchat")]:
            ids = {body: send(romeo, to, f"<body>{body}</body>", type) for body in ["blocked", "error", "crash", "allowed"]}
            received(juliet, ids["allowed"])
            assert error_of(romeo, ids["blocked"])[1] == "policy-violation"
        assert juliet.bodies() == ["error", "crash", "allowed"] * 2
        received(juliet, send(romeo, juliet.account.jid, "<displayed xmlns='urn:xmpp:chat-markers:0' id='1'/>"))
        assert len(service.requests) == 8

    request = service.requests[0]
    assert request.headers["content-type"] == "application/graphql-response+json"
    arguments = {}

    def verify(_, **given):
        arguments.update(given)
        return {"action": "BLOCK"}

    result = graphql.graphql_sync(SCHEMA, request.json["query"], {"verifyMessage": verify}, None, request.json["variables"])
    assert result.formatted == action("BLOCK")
    assert int(arguments.pop("externalId")) > 0
    assert ET.fromstring(arguments.pop("rawData")).findtext("{jabber:client}body") == "blocked"
    assert arguments == {"body": "blocked", "sender": romeo.jid, "recipient": juliet.account.jid}
