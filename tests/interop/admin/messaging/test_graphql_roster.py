"""The GraphQL category `roster`.

The cases follow MongooseIM's big_tests/tests/graphql_roster_SUITE.erl. The codes are from mod_roster_api.erl, and the other
extensions from src/graphql/admin/mongoose_graphql_roster_admin_{query,mutation}.erl.
"""
import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from support.graphql import Enum

MISSING, FOREIGN = f"missing@{DOMAIN}", "abc@abc"
CONNECT, DISCONNECT = Enum("CONNECT"), Enum("DISCONNECT")
FIELDS = "jid name groups subscription ask"
ROSTER = "jabber:iq:roster"


def contact(account, groups=("Family",)):
    jid = getattr(account, "jid", account)
    return {"jid": jid, "name": jid.partition("@")[0], "groups": groups and list(groups)}


def roster(api, account):
    return api.query("roster.listContacts", FIELDS, user=account.jid).value


def state(api, account, other):
    return tuple(api.query("roster.getContact", "subscription ask", user=account.jid, contact=other.jid).value.values())


def failures(result):
    """Returns whether each element succeeded, and the index and code of each error."""
    return [isinstance(one, str) for one in result.data], [(one["path"][2], one["extensions"]["code"]) for one in result.errors]


def with_roster(session):
    session.ask("get", f"<query xmlns='{ROSTER}'/>")
    return session


def sees_push(session, account, subscription):
    def is_push(stanza):
        item = stanza.xml.find(f"{{{ROSTER}}}query/{{{ROSTER}}}item")
        pushed = None if item is None else (item.get("jid"), item.get("subscription"))
        return stanza.type == "set" and pushed == (account.jid, subscription)
    session.sees(is_push, f"a roster push of {account.jid} with {subscription}")


def test_add_and_delete_contacts(server, api):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    added = api.mutate("roster.addContact", user=juliet.jid, contact=romeo.jid, name=romeo.user, groups=["[a]", "b"])
    assert isinstance(added.value, str)
    expected = {**contact(romeo, ["[a]", "b"]), "subscription": "NONE", "ask": "NONE"}
    assert roster(api, juliet) == [expected]
    assert api.query("roster.getContact", FIELDS, user=f"{juliet.jid}/a", contact=romeo.jid).value == expected
    assert isinstance(api.mutate("roster.deleteContact", user=juliet.jid, contact=romeo.jid).value, str)
    not_found = {"code": "contact_not_found", "user": juliet.jid, "contact": romeo.jid}
    assert api.mutate("roster.deleteContact", user=juliet.jid, contact=romeo.jid).extensions == not_found
    assert api.query("roster.getContact", FIELDS, user=juliet.jid, contact=romeo.jid).extensions == not_found
    assert api.mutate("roster.addContact", user=juliet.jid, contact=FOREIGN).code == "user_not_exist"
    assert roster(api, juliet) == []

    added = api.mutate("roster.addContacts", user=juliet.jid, contacts=[contact(romeo), contact(FOREIGN)])
    assert failures(added) == ([True, False], [(1, "user_not_exist")])
    assert added.errors[0]["extensions"] == {"code": "user_not_exist", "user": juliet.jid, "contact": FOREIGN}
    assert roster(api, juliet) == [{**expected, "groups": ["Family"]}]
    deleted = api.mutate("roster.deleteContacts", user=juliet.jid, contacts=[romeo.jid, FOREIGN])
    assert failures(deleted) == ([True, False], [(1, "contact_not_found")])
    assert roster(api, juliet) == []


@pytest.mark.long
@pytest.mark.parametrize(("user", "when_adding", "when_reading"), [
    (MISSING, "user_not_exist", "contact_not_found"),
    (FOREIGN, "unknown_domain", "unknown_domain"),
])
def test_missing_user(admin, user, when_adding, when_reading):
    pair, other = {"user": user, "contact": f"other@{DOMAIN}"}, f"other@{DOMAIN}"
    assert admin.query("roster.listContacts", "jid", user=user).extensions == {"code": when_adding, "user": user}
    assert admin.mutate("roster.addContact", **pair).extensions == {"code": when_adding, **pair}
    assert admin.mutate("roster.subscription", action=Enum("INVITE"), **pair).code == when_adding
    assert admin.query("roster.getContact", "jid", **pair).code == when_reading
    assert admin.mutate("roster.deleteContact", **pair).code == when_reading
    for action, code in ((CONNECT, when_adding), (DISCONNECT, when_reading)):
        assert admin.mutate("roster.setMutualSubscription", userA=user, userB=other, action=action).extensions == {
            "code": code, "userA": user, "userB": other}
    assert failures(admin.mutate("roster.addContacts", user=user, contacts=[contact(other)])) == ([False], [(0, when_adding)])
    assert failures(admin.mutate("roster.deleteContacts", user=user, contacts=[other])) == ([False], [(0, when_reading)])


def test_invite_accept_cancel_and_decline(server, api, log_in):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    hers, his = with_roster(log_in(juliet)), with_roster(log_in(romeo))

    def act(user, other, action):
        assert isinstance(api.mutate("roster.subscription", user=user.jid, contact=other.jid, action=Enum(action)).value, str)

    act(juliet, romeo, "INVITE")
    sees_push(hers, romeo, "none")
    his.sees_presence(juliet.jid, "subscribe")
    assert (state(api, juliet, romeo), state(api, romeo, juliet)) == (("NONE", "OUT"), ("NONE", "IN"))
    act(romeo, juliet, "ACCEPT")
    sees_push(his, juliet, "from")
    sees_push(hers, romeo, "to")
    hers.sees_presence(romeo.jid, "subscribed")
    hers.sees_presence(his.jid)
    assert state(api, romeo, juliet) == ("FROM", "NONE")
    act(juliet, romeo, "CANCEL")
    hers.sees_presence(his.jid, "unavailable")
    assert state(api, juliet, romeo) == ("NONE", "NONE")
    act(romeo, juliet, "INVITE")
    act(juliet, romeo, "DECLINE")
    his.sees_presence(juliet.jid, "unsubscribed")
    assert state(api, romeo, juliet) == ("NONE", "NONE")


@pytest.mark.long
def test_mutual_subscription(server, api, log_in):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    hers, his = with_roster(log_in(juliet)), with_roster(log_in(romeo))
    server.call("roster/addContact", user=juliet.jid, contact=romeo.jid, name="Montague")
    for _ in range(2):
        assert api.mutate("roster.setMutualSubscription", userA=juliet.jid, userB=romeo.jid, action=CONNECT).value
    assert state(api, juliet, romeo) == state(api, romeo, juliet) == ("BOTH", "NONE")
    assert roster(api, juliet)[0]["name"] == "Montague"
    for session, other in ((hers, his), (his, hers)):
        sees_push(session, other.account, "both")
        session.sees_presence(other.jid)
    assert api.mutate("roster.setMutualSubscription", userA=juliet.jid, userB=romeo.jid, action=DISCONNECT).value
    for session, other in ((hers, his), (his, hers)):
        sees_push(session, other.account, "remove")
        session.sees_presence(other.jid, "unavailable")
    assert roster(api, juliet) == roster(api, romeo) == []
    again = api.mutate("roster.setMutualSubscription", userA=juliet.jid, userB=romeo.jid, action=DISCONNECT)
    assert again.code == "contact_not_found"


@pytest.mark.long
def test_subscribe_to_all(server, api):
    juliet, romeo, nurse = (server.account(name) for name in ("juliet", "romeo", "nurse"))
    mutual = {"subscription": "BOTH", "ask": "NONE"}
    contacts = [contact(romeo, None), contact(MISSING), contact(nurse), contact(juliet)]
    result = api.mutate("roster.subscribeToAll", user=contact(juliet), contacts=contacts)
    assert failures(result) == ([True, False, True, True], [(1, "user_not_exist")])
    assert roster(api, juliet) == [{**contact(nurse), **mutual}, {**contact(romeo, []), **mutual}]
    assert roster(api, romeo) == roster(api, nurse) == [{**contact(juliet), **mutual}]


@pytest.mark.long
def test_subscribe_all_to_all(server, admin):
    accounts = [server.account(name) for name in ("juliet", "nurse", "romeo")]
    result = admin.mutate("roster.subscribeAllToAll", contacts=[contact(accounts[0]), contact(accounts[1]), contact(FOREIGN)])
    assert failures(result) == ([True, False, False], [(1, "user_not_exist"), (2, "user_not_exist")])
    assert failures(admin.mutate("roster.subscribeAllToAll", contacts=list(map(contact, accounts)))) == ([True] * 3, [])
    for account in accounts:
        assert roster(admin, account) == [
            {**contact(other), "subscription": "BOTH", "ask": "NONE"} for other in accounts if other != account]
    assert admin.mutate("roster.subscribeAllToAll", contacts=[]).value == []
    assert admin.mutate("roster.subscribeAllToAll").status == 400
    assert admin.mutate("roster.subscribeAllToAll", contacts=[contact(f"{n}@{DOMAIN}") for n in range(101)]).code == "limit"


def test_domain_admin_is_refused_outside_its_domain(domain_admin):
    own, other = f"juliet@{DOMAIN}", f"romeo@{OTHER_DOMAIN}"
    pair = {"user": other, "contact": own}
    results = [
        domain_admin.query("roster.listContacts", "jid", user=other),
        domain_admin.query("roster.getContact", "jid", **pair),
        domain_admin.mutate("roster.addContact", **pair),
        domain_admin.mutate("roster.deleteContact", **pair),
        domain_admin.mutate("roster.subscription", action=Enum("INVITE"), **pair),
        domain_admin.mutate("roster.addContacts", user=other, contacts=[contact(own)]),
        domain_admin.mutate("roster.deleteContacts", user=other, contacts=[own]),
        domain_admin.mutate("roster.setMutualSubscription", userA=own, userB=other, action=CONNECT),
        domain_admin.mutate("roster.setMutualSubscription", userA=other, userB=own, action=DISCONNECT),
        domain_admin.mutate("roster.subscribeToAll", user=contact(other), contacts=[]),
        # MongooseIM allows this, although it changes a roster in another domain.
        domain_admin.mutate("roster.subscribeToAll", user=contact(own), contacts=[contact(other)]),
        domain_admin.mutate("roster.subscribeAllToAll", contacts=[contact(own), contact(other)]),
    ]
    assert {result.rejection for result in results} == {(401, "no_permissions")}


@pytest.mark.long
def test_a_list_of_contacts_may_have_full_jids(server, api):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    assert api.mutate("roster.addContacts", user=juliet.jid, contacts=[contact(f"{romeo.jid}/desk")]).value
    assert [item["jid"] for item in roster(api, juliet)] == [romeo.jid]
    assert api.mutate("roster.deleteContacts", user=juliet.jid, contacts=[f"{romeo.jid}/desk"]).value
    assert roster(api, juliet) == []


@pytest.mark.long
def test_a_pending_request_can_be_deleted(server, api):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    for operation, arguments in [
        ("deleteContact", {"user": juliet.jid, "contact": romeo.jid}),
        ("setMutualSubscription", {"userA": juliet.jid, "userB": romeo.jid, "action": DISCONNECT}),
        ("setMutualSubscription", {"userA": romeo.jid, "userB": juliet.jid, "action": DISCONNECT}),
    ]:
        assert api.mutate("roster.subscription", user=romeo.jid, contact=juliet.jid, action=Enum("INVITE")).value
        assert state(api, juliet, romeo) == ("NONE", "IN")
        assert api.mutate(f"roster.{operation}", **arguments).value
        assert roster(api, juliet) == []
