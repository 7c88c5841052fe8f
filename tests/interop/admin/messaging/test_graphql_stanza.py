"""The GraphQL category `stanza`.

The cases follow MongooseIM's big_tests/tests/graphql_stanza_SUITE.erl. The codes are from mongoose_stanza_api.erl, and the
other extensions from src/graphql/admin/mongoose_graphql_stanza_admin_{query,mutation,subscription}.erl.
"""
import re
import time
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests.messages import error_of, received
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from meerkat_tests.waiting import eventually
from support.graphql import GraphQL
from support.streams import observers

MISSING = f"missing@{DOMAIN}"
MAP = "sender timestamp stanza_id stanza"


def test_send_message_headline_and_stanza(server, api, log_in):
    juliet, romeo = log_in(server.account("juliet")), server.account("romeo")
    addresses = {"from_": f"{romeo.jid}/orchard", "to": juliet.account.jid}

    def sent(operation, **arguments):
        message = received(juliet, api.mutate(f"stanza.{operation}", "id", **arguments).value["id"])
        return message.sender, message.type, message.text("subject"), message.body

    assert sent("sendMessage", body="Hi!", **addresses) == (addresses["from_"], "chat", None, "Hi!")
    assert sent("sendMessageHeadLine", subject="News", body="Hi!", **addresses) == (addresses["from_"], "headline", "News", "Hi!")
    assert sent("sendMessageHeadLine", subject=None, **addresses) == (addresses["from_"], "headline", None, None)
    stanza = f"<message from='{romeo.jid}' to='{juliet.jid}'><body>Raw</body></message>"
    assert sent("sendStanza", stanza=stanza) == (romeo.jid, "normal", None, "Raw")
    # MongooseIM routes without waiting, so the sender gets an error about the recipient, and the caller does not.
    bounced = api.mutate("stanza.sendMessage", "id", from_=juliet.jid, to=MISSING, body="Hello?").value["id"]
    assert error_of(juliet, bounced)[1] == "service-unavailable"


@pytest.mark.long
@pytest.mark.parametrize("user", [MISSING, "missing@oopsie"])
def test_unknown_user(admin, user):
    for operation in ("sendMessage", "sendMessageHeadLine"):
        result = admin.mutate(f"stanza.{operation}", "id", from_=user, to=MISSING, body="Hi!")
        assert result.extensions == {"code": "unknown_user", "from": user}
    stanza = f"<message from='{user}' to='{MISSING}'/>"
    assert admin.mutate("stanza.sendStanza", "id", stanza=stanza).extensions == {"code": "unknown_user"}
    assert admin.query("stanza.getLastMessages", "limit", caller=user).extensions == {"code": "unknown_user", "user": user}
    with admin.subscribe("stanza.subscribeForMessages", MAP, caller=user) as stream:
        assert stream.failure.extensions == {"code": "unknown_user", "caller": user}


@pytest.mark.long
@pytest.mark.parametrize(("attributes", "code"), [
    (f"to='{MISSING}'", "no_sender"),
    (f"from='{DOMAIN}'", "no_recipient"),
    (f"from='a@' to='{MISSING}'", "invalid_sender"),
    (f"from='{DOMAIN}' to='a@'", "invalid_recipient"),
])
def test_stanza_with_a_bad_address(admin, attributes, code):
    assert admin.mutate("stanza.sendStanza", "id", stanza=f"<message {attributes}/>").code == code


@pytest.mark.long
def test_unparsable_arguments(admin):
    assert admin.mutate("stanza.sendStanza", "id", stanza="<test").status == 400
    assert admin.mutate("stanza.sendMessage", "id", from_=MISSING, to="test@", body="Hi!").status == 400


def test_get_last_messages(server, api):
    juliet, romeo, nurse = (f"{server.account(name).jid}/desk" for name in ("juliet", "romeo", "nurse"))
    for number, (sender, recipient) in enumerate([(juliet, romeo), (romeo, juliet), (nurse, juliet)]):
        assert api.mutate("stanza.sendMessage", "id", from_=sender, to=recipient, body=str(number)).value
        # Timestamps have milliseconds, and `before` must tell the messages apart.
        time.sleep(0.002)

    def last(**arguments):
        result = api.query("stanza.getLastMessages", f"limit stanzas {{ {MAP} }}", caller=juliet, **arguments).value
        return result["stanzas"], result["limit"]

    messages, limit = last()
    assert ([message["sender"] for message in messages], limit) == ([juliet, romeo, nurse], 50)
    for number, message in enumerate(messages):
        assert ET.fromstring(message["stanza"]).findtext("body") == str(number) and len(message["stanza_id"]) > 6
        assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z", message["timestamp"])
    assert last(limit=1) == (messages[2:], 1)
    assert last(limit=None) == (messages, 50)
    assert last(limit=100_000) == (messages, 250)
    assert last(with_=romeo.partition("/")[0]) == last(with_=romeo) == last(before=messages[1]["timestamp"]) == (messages[:2], 50)
    assert last(with_=f"{romeo}2") == ([], 50)


@pytest.mark.long
def test_get_last_messages_without_archives(start_server):
    server = start_server({"modules": {"mam": {"enabled": False}}})
    result = GraphQL(server).query("stanza.getLastMessages", "limit", caller=server.account().jid)
    assert result.extensions == {"code": "deps_not_loaded", "not_loaded_modules": ["mod_mam_pm"]}


def test_subscribe_for_messages(server, api, log_in):
    juliet, romeo = log_in(server.account("juliet")), server.account("romeo")
    with api.subscribe("stanza.subscribeForMessages", MAP, caller=romeo.jid) as stream:
        juliet.appear(to=romeo.jid)
        ids = [juliet.say(romeo.jid, body) for body in ("Hi!", "Again")]
        for number, body in enumerate(("Hi!", "Again")):
            event = stream.next().value
            assert (event["sender"], event["stanza_id"], stream.last_id) == (juliet.jid, ids[number], number + 1)
            assert ET.fromstring(event["stanza"]).findtext("body") == body
    eventually(lambda: not observers(server, romeo.jid), "the subscription to end")


@pytest.mark.long
def test_subscribe_for_traffic_is_not_supported(admin):
    with admin.subscribe("stanza.subscribeForTraffic", "stanza") as stream:
        assert stream.failure.code == "not_supported"


def test_domain_admin_is_refused_outside_its_domain(domain_admin):
    other = f"romeo@{OTHER_DOMAIN}"
    results = [
        domain_admin.mutate("stanza.sendMessage", "id", from_=other, to=MISSING, body="Hi!"),
        domain_admin.mutate("stanza.sendMessageHeadLine", "id", from_=other, to=MISSING),
        domain_admin.mutate("stanza.sendStanza", "id", stanza=f"<message from='{other}' to='{MISSING}'/>"),
        domain_admin.query("stanza.getLastMessages", "limit", caller=other),
    ]
    with domain_admin.subscribe("stanza.subscribeForMessages", MAP, caller=other) as stream:
        results.append(stream.failure)
    assert {result.rejection for result in results} == {(401, "no_permissions")}


@pytest.mark.long
def test_presence_gets_an_id(server, admin):
    """mongoose_stanza_api:ensure_id/1"""
    jid = server.account().jid
    assert admin.mutate("stanza.sendStanza", "id", stanza=f"<presence from='{jid}/a' to='{DOMAIN}'/>").value["id"]


@pytest.mark.long
def test_a_stanza_may_have_an_xml_declaration(server, api, log_in):
    juliet = log_in(server.account("juliet"))
    message = ET.Element("message", {"from": server.account("romeo").jid, "to": juliet.jid})
    stanza = ET.tostring(message, "utf-8", xml_declaration=True).decode()
    received(juliet, api.mutate("stanza.sendStanza", "id", stanza=stanza).value["id"])
