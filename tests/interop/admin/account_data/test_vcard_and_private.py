"""The categories `vcard` and `private`. Shapes and codes are from MongooseIM's graphql_vcard_SUITE.erl,
graphql_private_SUITE.erl, mod_vcard_api.erl and mod_private_api.erl."""
import base64
import hashlib
import json

import pytest
from meerkat_tests.server import DOMAIN
from support.graphql import GraphQL

IMAGE = b"not quite a PNG"
PHOTO = {"type": "image/png", "binValue": base64.b64encode(IMAGE).decode()}
NAME = {"formattedName": "Juliet <Capulet>", "nameComponents": {"family": "Capulet", "givenName": "Juliet"}}
TEXT_LISTS = "nickname birthday jabberId mailer timeZone title role note prodId rev sortString uid url desc".split()
COMPLETE = {
    "formattedName": "Juliet <Capulet>",
    "nameComponents": {key: f"the {key}" for key in ("family", "givenName", "middleName", "prefix", "suffix")},
    **{key: [f"first {key}", f"second {key}"] for key in TEXT_LISTS},
    "photo": [PHOTO],
    "logo": [PHOTO, {"extValue": "https://example.com/logo"}],
    "address": [{"tags": ["WORK", "HOME"],
                 **{key: f"the {key}" for key in ("pobox", "extadd", "street", "locality", "region", "pcode", "country")}}],
    "label": [{"tags": ["POSTAL"], "line": ["One", "Two"]}],
    "telephone": [{"tags": ["HOME", "BBS"], "number": "1"}, {"tags": ["CELL"], "number": "2"}],
    "email": [{"tags": ["X400"], "userId": "juliet@example.org"}],
    "geo": [{"lat": "45.4", "lon": "11.0"}],
    "agent": [{"vcard": {"formattedName": "Nurse", "nameComponents": {"givenName": "Angelica"}}}, {"extValue": "elsewhere"}],
    "org": [{"orgname": "Capulet", "orgunit": ["House", "Balcony"]}],
    "categories": [{"keyword": ["one", "two"]}],
    "sound": [{"binValue": "AAAA"}, {"phonetic": "joo-lee-et"}, {"extValue": "https://example.com/sound"}],
    "class": [{"tags": ["CONFIDENTIAL", "PRIVATE"]}],
    "key": [{"type": "PGP", "credential": "public"}],
}
IMAGE_FIELDS = "{ ... on ImageData { type binValue } ... on External { extValue } }"
ALL_FIELDS = f"""
    formattedName nameComponents {{ family givenName middleName prefix suffix }} {" ".join(TEXT_LISTS)}
    photo {IMAGE_FIELDS} logo {IMAGE_FIELDS} address {{ tags pobox extadd street locality region pcode country }}
    label {{ tags line }} telephone {{ tags number }} email {{ tags userId }} geo {{ lat lon }} org {{ orgname orgunit }}
    agent {{ ... on External {{ extValue }} ... on AgentVcard {{ vcard {{ formattedName nameComponents {{ givenName }} }} }} }}
    sound {{ ... on External {{ extValue }} ... on BinValue {{ binValue }} ... on Phonetic {{ phonetic }} }}
    categories {{ keyword }} class {{ tags }} key {{ type credential }}
"""


def published(session, node, account):
    query = f"<pubsub xmlns='http://jabber.org/protocol/pubsub'><items node='{node}'/></pubsub>"
    return session.ask("get", query, account.jid).xml


def test_a_complete_vcard_reaches_clients(server, log_in):
    api, juliet = GraphQL(server), server.account("juliet")
    mutation = "mutation ($user: JID!, $vcard: VcardInput!) { vcard { setVcard(user: $user, vcard: $vcard) { FIELDS } } }"
    response = api.post(mutation.replace("FIELDS", ALL_FIELDS), {"user": juliet.jid, "vcard": COMPLETE})
    assert response.json == {"data": {"vcard": {"setVcard": COMPLETE}}}
    assert api.query("vcard.getVcard", ALL_FIELDS, user=juliet.jid).value == COMPLETE

    # The element names are from XEP-0054 section 9.
    session = log_in(juliet)
    card = session.ask("get", "<vCard xmlns='vcard-temp'/>").xml[0]
    texts = {"FN": "Juliet <Capulet>", "N/GIVEN": "the givenName", "ADR/CTRY": "the country", "ADR/WORK": "", "TEL/NUMBER": "1",
             "SORT-STRING": "first sortString", "AGENT/vCard/FN": "Nurse", "KEY/CRED": "public", "TZ": "first timeZone"}
    assert {path: card.findtext(path, namespaces={"": "vcard-temp"}) for path in texts} == texts

    def avatar():
        info = published(session, "urn:xmpp:avatar:metadata", juliet).find(".//{*}info")
        return None if info is None else info.get("id")

    assert avatar() == hashlib.sha1(IMAGE).hexdigest()
    assert server.call("vcard/setVcard", user=juliet.jid, vcard=NAME) == {**NAME, "photo": [PHOTO]}
    assert server.call("vcard/setVcard", user=juliet.jid, vcard={**NAME, "photo": []}) == NAME
    assert avatar() is None


def test_what_a_client_stores_is_returned(server, log_in):
    api, juliet = GraphQL(server), server.account("juliet")
    session = log_in(juliet)
    card = "<FN>Juliet</FN><NICKNAME/><X-COLOR>red</X-COLOR><TEL><HOME/><X-NEW/><NUMBER>1</NUMBER></TEL>"
    card += "<LOGO><TYPE>image/png</TYPE><EXTVAL>link</EXTVAL></LOGO>"
    assert session.ask("set", f"<vCard xmlns='vcard-temp'>{card}</vCard>").type == "result"
    fields = f"formattedName nickname telephone {{ tags number }} logo {IMAGE_FIELDS}"
    assert api.query("vcard.getVcard", fields, user=juliet.jid).value == {
        "formattedName": "Juliet", "nickname": None, "telephone": [{"tags": ["HOME"], "number": "1"}],
        "logo": [{"extValue": "link"}]}

    note = {"user": juliet.jid, "element": "note", "nameSpace": "juliet:notes"}
    assert api.query("private.getPrivate", **note).value == "<note xmlns='juliet:notes'/>"
    session.ask("set", "<query xmlns='jabber:iq:private'><note xmlns='juliet:notes'>a &amp; b</note></query>")
    assert api.query("private.getPrivate", **note).value == "<note xmlns='juliet:notes'>a &amp; b</note>"


def test_private_elements_reach_clients(server, log_in):
    api, juliet = GraphQL(server), server.account("juliet")
    element = "<my_element xmlns='alice:private:ns'>DATA</my_element>"
    assert api.mutate("private.setPrivate", user=juliet.jid, elementString=element).value == element
    words = ["--user", juliet.jid, "--element", "my_element", "--nameSpace", "alice:private:ns"]
    assert server.ctl("private", "getPrivate", *words) == element
    bookmarks = "<storage xmlns='storage:bookmarks'><conference jid='hall@conference.example.com'/></storage>"
    server.ctl("private", "setPrivate", "--user", juliet.jid, "--elementString", bookmarks)
    session = log_in(juliet)
    reply = session.ask("get", "<query xmlns='jabber:iq:private'><my_element xmlns='alice:private:ns'/></query>")
    assert reply.xml.findtext(".//{*}my_element") == "DATA"
    assert published(session, "urn:xmpp:bookmarks:1", juliet).find(".//{*}item").get("id") == "hall@conference.example.com"


@pytest.mark.long
def test_missing_accounts_and_vcards(server):
    api, juliet = GraphQL(server), server.account("juliet")
    assert api.query("vcard.getVcard", "formattedName", user=juliet.jid).code == "vcard_not_found"
    for user in (f"missing@{DOMAIN}", "juliet@unknown.example"):
        assert api.query("vcard.getVcard", "formattedName", user=user).extensions == {"code": "user_not_found", "user": user}
        assert api.mutate("vcard.setVcard", "formattedName", user=user, vcard=NAME).code == "user_not_found"
        assert api.query("private.getPrivate", user=user, element="a", nameSpace="b").code == "not_found"
        assert api.mutate("private.setPrivate", user=user, elementString="<a xmlns='b'/>").code == "not_found"


@pytest.mark.long
def test_bad_input_is_named_and_changes_nothing(server):
    juliet = server.account("juliet")
    server.ctl("vcard", "setVcard", "--user", juliet.jid, "--vcard", json.dumps(NAME))
    server.call("account/banUser", user=juliet.jid, reason="The data of a banned account stays accessible")
    cases = [
        ("vcard/setVcard", {"vcard": {"email": [{"userid": "x"}]}}, "badRequest", 'vcard.email[0] has the unknown key "userid"'),
        ("vcard/setVcard", {"vcard": {"telephone": [{"tags": ["a/><b"]}]}}, "badRequest", "vcard.telephone[0].tags[0] must be"),
        ("vcard/setVcard", {"vcard": {"nickname": "Jule"}}, "badRequest", "vcard.nickname must be a list"),
        ("vcard/setVcard", {"vcard": {"formattedName": "\x01"}}, "badRequest", "vcard.formattedName has the character U+0001"),
        ("vcard/setVcard", {"vcard": {"desc": ["x" * 300_000]}}, "limit", "bytes"),
        ("private/setPrivate", {"elementString": "<a/>"}, "badRequest", "namespace"),
        ("private/setPrivate", {"elementString": "<a xmlns='b'/><c xmlns='d'/>"}, "badRequest", "not one XML element"),
        ("private/setPrivate", {"elementString": f"<a xmlns='b'>{'x' * 70_000}</a>"}, "limit", "65536 bytes"),
        ("private/getPrivate", {"element": "a b='c'", "nameSpace": "d"}, "badRequest", "not valid in XML"),
    ]
    for command, arguments, code, text in cases:
        error = server.post(command, {"user": juliet.jid, **arguments}).json
        assert error["code"] == code and text in error["message"], error
    assert server.call("vcard/getVcard", user=juliet.jid) == NAME
