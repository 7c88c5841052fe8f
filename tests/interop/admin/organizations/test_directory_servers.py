"""The entries of each LDAP server in docs/configure/providers.md. A login, a lookup and the listing agree on its users."""

import uuid

import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually
from support.directories import GROUPS, PASSWORD, PEOPLE, SUFFIX, ActiveDirectory, FreeIpa, Slapd, dn_of, entry, person
from support.logins import logs_in
from support.synchronization import members, roster, stored_groups, synchronize, user

pytestmark = pytest.mark.long

POSIX = ["inetOrgPerson", "posixAccount"]


@pytest.fixture
def serve(start_server, name_server):
    return lambda auth: start_server({"general": {"hosts": [DOMAIN], "name_servers": [name_server.address]}, "auth": auth})


def posix_user(uid, gid, dn=None, **more):
    return person(uid, dn, **{"objectClass": POSIX, "uidNumber": str(gid), "gidNumber": str(gid), "homeDirectory": "/"} | more)


def posix_group(name, gid, **more):
    return entry(f"cn={name},{GROUPS}", objectClass="posixGroup", gidNumber=str(gid), **more)


def accounts(server):
    return " ".join(jid.partition("@")[0] for jid in server.ctl("account", "listUsers", "--domain", DOMAIN).split())


def skipped(server):
    return {one["entry"].lower(): one["reason"] for one in server.call("group/sync", dryRun=True)["skipped"]}


def assert_name_is_not_inherited(server, name, recreate):
    """The last synchronization has bound the account, so the login also shows that both read the same ID."""
    assert logs_in(user(server, name))
    recreate()
    assert not logs_in(user(server, name))


def test_openldap_has_primary_and_private_groups(tmp_path, serve):
    entries = [
        *(posix_user(name, gid) for name, gid in (("juliet", 1), ("tybalt", 1), ("romeo", 2), ("nurse", 3))),
        posix_group("Children", 1, memberUid="romeo"),
        posix_group("romeo", 2),
        posix_group("Servants", 3),
        posix_group("Guests", 4),
    ]
    with Slapd(tmp_path / "ldap", *entries) as slapd:
        server = serve(slapd.settings())
        synchronize(server)
        assert stored_groups(server) == {"Children": "juliet romeo tybalt", "Servants": "nurse", "Guests": ""}
        assert skipped(server) == {f"cn=romeo,{GROUPS}": "the entry is the private group of a user"}
        server.call("group/setReach", domain=DOMAIN, name="Children", reach="contacts")
        assert server.call("account/getUserDetails", user=f"juliet@{DOMAIN}")["limits"][0]["group"] == "Children"


def test_empty_groups_do_not_use_up_the_limit(tmp_path, serve):
    empty = (posix_group(f"former{gid}", gid) for gid in range(2, 5_002))
    with Slapd(tmp_path / "ldap", posix_user("juliet", 1), posix_group("Children", 1), *empty) as slapd:
        preview = serve(slapd.settings()).call("group/sync", dryRun=True)
    assert members(preview["groups"]) == {"Children": "juliet"} and len(preview["skipped"]) == 5_000


def test_names_are_escaped(tmp_path, serve, log_in):
    entries = [
        *map(person, ("romeo", "O'Brien", "friar laurence", "at&t")),
        person(r"at\26t", f"cn=Namesake,{PEOPLE}"),
        person(r"d\27arc", f"cn=Jeanne,{PEOPLE}"),
        posix_group("Guests", 1, memberUid=["romeo", "O'Brien"]),
    ]
    with Slapd(tmp_path / "ldap", *entries) as slapd:
        server = serve(slapd.settings())
        synchronize(server)
        assert accounts(server) == r"d\27arc friar\20laurence o\27brien romeo"
        assert all(logs_in(user(server, name)) for name in accounts(server).split())
        assert not logs_in(user(server, r"at\26t"))
        assert roster(log_in(user(server, "romeo"))).keys() == {r"o\27brien"}


def test_groups_of_lldap_are_not_users(tmp_path, serve):
    """slapd returns the entries of lldap's `crates/ldap/src/core`, in which the `uid` of a group is its name."""

    def lldap_group(name):
        classes, member = ["groupOfUniqueNames", "extensibleObject"], dn_of("romeo")
        return entry(f"cn={name},{GROUPS}", objectClass=classes, uid=name, member=member, uniqueMember=member)

    with Slapd(tmp_path / "ldap", person("romeo"), person("media"), *map(lldap_group, ("media", "family"))) as slapd:
        assert synchronize(serve(slapd.settings()))["users"] == 2
        server = serve(slapd.settings(base=SUFFIX))
        assert server.post("group/addMember", {"domain": DOMAIN, "name": "any", "user": [f"family@{DOMAIN}"]}).status == 404
        synchronize(server)
        assert accounts(server) == "media reader romeo"
        assert stored_groups(server) == {"family": "romeo", "media": "romeo"}
        assert_name_is_not_inherited(server, "media", lambda: (slapd.delete(dn_of("media")), slapd.change(person("media"))))


def test_copies_of_freeipa_make_no_user_ambiguous(tmp_path, serve):
    """slapd has the copies, because slapi-nis 0.60 returns them only for a search below cn=compat."""
    compat = f"cn=compat,{SUFFIX}"
    entries = [
        posix_user("romeo", 1),
        posix_group("Lovers", 1),
        entry(compat, objectClass="device"),
        posix_user("romeo", 1, f"uid=romeo,{compat}"),
        entry(f"cn=Lovers,{compat}", objectClass="posixGroup", gidNumber="1"),
    ]
    with Slapd(tmp_path / "ldap", *entries) as slapd:
        server = serve(slapd.settings(base=SUFFIX, group_base=SUFFIX))
        assert logs_in(user(server, "romeo"))
        copies = f"uid=romeo,{compat}", f"cn=lovers,{compat}"
        assert skipped(server) == dict.fromkeys(copies, "the entry is a copy in cn=compat")


def test_active_directory_has_contacts_and_primary_groups(tmp_path, serve):
    def ad_user(name):
        secret = f'"{PASSWORD}"'.encode("utf-16-le").decode()
        names = dict.fromkeys(("mail", "userPrincipalName"), f"{name}@{DOMAIN}")
        return entry(dn(name), objectClass="user", sAMAccountName=name, unicodePwd=secret, userAccountControl="512", **names)

    def dn(name):
        return f"cn={name},cn=Users,{SUFFIX}"

    with ActiveDirectory(tmp_path / "samba") as samba:
        samba.change(
            "".join(map(ad_user, ("romeo", "juliet", "o'brien")))
            + entry(dn("Supplier"), objectClass="contact", mail=f"supplier@{DOMAIN}")
            + entry(dn("Romeo at home"), objectClass="contact", mail=f"romeo@{DOMAIN}")
            + entry(dn("Children"), objectClass="group", mail=f"juliet@{DOMAIN}", member=dn("juliet"))
        )
        # The server now removes her from `member`, and lists her in that of Domain Users.
        samba.replace(dn("juliet"), "primaryGroupID", samba.read(dn("Children"), "primaryGroupToken"))
        assert samba.read(dn("Children"), "member") is None

        common = {"base": SUFFIX, "group_base": f"cn=Users,{SUFFIX}", "attribute_value": "{user}@{domain}"}
        by_mail = serve(samba.settings(attribute="mail", **common))
        synchronize(by_mail)
        assert accounts(by_mail) == r"juliet o\27brien romeo"
        assert all(logs_in(user(by_mail, name)) for name in accounts(by_mail).split())
        assert [stored_groups(by_mail)[name] for name in ("Children", "Domain Users")] == ["juliet", "juliet"]
        assert "auth.ldap.group_filter" in skipped(by_mail)[dn("Domain Users").lower()]

        server = serve(samba.settings(attribute="userPrincipalName", group_filter="(cn=Domain Users)", **common))
        synchronize(server)
        assert stored_groups(server) == {"Domain Users": r"juliet o\27brien romeo"}
        samba.change(f"dn: {dn('juliet')}\nchangetype: modrdn\nnewrdn: cn=Juliet Montague\ndeleteoldrdn: 1\n")
        assert logs_in(user(server, "juliet"))
        assert_name_is_not_inherited(server, "romeo", lambda: (samba.delete(dn("romeo")), samba.change(ad_user("romeo"))))


def test_freeipa_has_private_groups_and_inactive_users(tmp_path, serve):
    def ipa_user(name, gid, container, **more):
        return posix_user(name, gid, f"uid={name},{container}", objectClass=[*POSIX, "ipaObject"], ipaUniqueID=new_id(), **more)

    def new_id():
        return str(uuid.uuid4())

    with FreeIpa(tmp_path / "ipa") as ipa:
        romeo, compat = f"uid=romeo,{ipa.users}", f"cn=users,cn=compat,{SUFFIX}"
        ipa.change(
            ipa_user("romeo", 1, ipa.users)
            + ipa_user("juliet", 2, ipa.users)
            + ipa_user("tybalt", 3, ipa.users, nsAccountLock="TRUE")
            + ipa_user("juliet", 4, f"cn=staged users,{ipa.provisioning}")
            + ipa_user("mercutio", 5, f"cn=deleted users,{ipa.provisioning}")
            + entry(
                f"cn=lovers,{ipa.groups}",
                objectClass=["groupOfNames", "posixGroup"],
                gidNumber="9",
                member=[romeo, f"uid=juliet,{ipa.users}"],
            )
        )
        eventually(lambda: ipa.read(f"uid=juliet,{compat}", "uid"), "the compat tree", 60, interval=0.2)

        whole = serve(ipa.settings(base=SUFFIX, group_base=SUFFIX))
        synchronize(whole)
        assert accounts(whole) == "juliet meerkat romeo" and stored_groups(whole) == {"lovers": "juliet romeo"}
        assert [logs_in(user(whole, name)) for name in ("juliet", "tybalt", "mercutio")] == [True, False, False]

        server = serve(ipa.settings())
        synchronize(server)
        assert accounts(server) == "juliet romeo" and stored_groups(server) == {"lovers": "juliet romeo"}
        # The ID stays if the administrator's rights reveal nsUniqueId, or if `base` selects the copies.
        for changes in ({"bind_dn": ipa.admin}, {"base": compat}, {}):
            server.stop()
            server.configure({"general": {"hosts": [DOMAIN]}, "auth": ipa.settings(**changes)})
            server.start()
            assert logs_in(user(server, "romeo"))
        assert_name_is_not_inherited(server, "romeo", lambda: (ipa.delete(romeo), ipa.change(ipa_user("romeo", 6, ipa.users))))
