//! Reads a domain's users and groups. Members are matched against the users that were read, because
//! a DN need not contain the username.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::time::SystemTime;

use ldap3::SearchEntry;
use meerkat_storage::authenticator::{ListedGroup, Listing, MAX_GROUP_MEMBERS, SkipReason};
use meerkat_storage::openid::Subject;
use tokio::time::timeout;
use xmpp_core::BareJid;
use xmpp_core::jid::unescape_localpart;

use super::dn::DnKey;
use super::entry::{IDS, has_class, id_of, is_compat_copy, values, why_no_user};
use super::primary_group::{self, PrimaryGroup};
use super::search::{RESPONSE_TIMEOUT, SearchError, search_all, take_members};
use super::{Ldap, account_attributes, disabled, for_domain};

const ALL_GROUPS: &str = "(|(objectClass=groupOfNames)(objectClass=groupOfUniqueNames)\
    (objectClass=groupOfMembers)(objectClass=posixGroup)(objectClass=group))";
const MAX_MEMBERSHIPS: usize = 250_000;

/// The reason why the directory could not be read completely.
#[derive(Debug, thiserror::Error)]
pub enum ListingError {
    #[error("auth.ldap.{0}: {1}")]
    Search(&'static str, SearchError),
    #[error("the groups have more than {MAX_MEMBERSHIPS} members; narrow auth.ldap.group_filter")]
    TooManyMemberships,
}

/// The users, by the values with which groups refer to them.
#[derive(Default)]
struct UserIndex {
    by_dn: HashMap<DnKey, BareJid>,
    by_uid: HashMap<String, BareJid>,
    by_primary_group: HashMap<PrimaryGroup, Vec<BareJid>>,
}

/// A user's entry, before its usernames are known to be unique.
struct UserEntry {
    dn: String,
    id: Option<String>,
    /// The reason why a user who has a username is not listed.
    unlisted: Option<SkipReason>,
    /// The main account first.
    accounts: Vec<BareJid>,
    name: String,
    uids: Vec<String>,
    primary_group: Option<PrimaryGroup>,
}

/// A group with its direct members.
struct GroupEntry<'a> {
    /// It has only the users that the entry lists.
    group: ListedGroup,
    /// The users whose primary group it is.
    primary: &'a [BareJid],
    /// The other members: nested groups, and entries that are skipped.
    others: Vec<String>,
    /// False for a group that counts only as a member of others.
    is_selected: bool,
}

impl Ldap {
    pub(super) async fn read_listing(&self, domain: &str) -> Result<Listing, ListingError> {
        let at = |key| move |error| ListingError::Search(key, error);
        let (mut connection, _driver) = match timeout(RESPONSE_TIMEOUT, self.connect()).await {
            Ok(connected) => connected.map_err(SearchError::from),
            Err(_) => Err(SearchError::Timeout),
        }
        .map_err(at("url"))?;
        let mut listing = Listing::default();
        let users = self.read_users(&mut connection, domain, &mut listing);
        let users = users.await.map_err(at("base"))?;
        let groups = self.read_groups(&mut connection, domain, &users, &mut listing);
        expand(&groups.await.map_err(at("group_base"))?, &mut listing)?;
        Ok(listing)
    }

    async fn read_users(
        &self,
        connection: &mut ldap3::Ldap,
        domain: &str,
        listing: &mut Listing,
    ) -> Result<UserIndex, SearchError> {
        let settings = &self.settings;
        let name_attribute = primary_name(&settings.name_attribute);
        let mut attributes = vec![&*settings.attribute, &name_attribute];
        attributes.extend(["cn", "uid"]);
        attributes.extend(account_attributes().chain(primary_group::USER_ATTRIBUTES));
        let base = settings.base.as_deref().unwrap_or_default();
        let (mut found, mut holders) = (Vec::new(), HashMap::<BareJid, u32>::new());
        let mut visit = |entry: SearchEntry| {
            if let Some(reason) = why_no_user(&entry, base) {
                return listing.skip(entry.dn, reason);
            }
            let accounts = self.accounts_of(&entry, domain);
            for account in BTreeSet::from_iter(&accounts) {
                *holders.entry(account.clone()).or_default() += 1;
            }
            let mut names = [&*name_attribute, "cn"].into_iter();
            let name = names.find_map(|name| values(&entry, name).first().cloned());
            let unlisted = if disabled::is_disabled(&entry, SystemTime::now()) {
                Some(SkipReason::Disabled)
            } else {
                // A service account of Active Directory is a computer. It logs in, but is no colleague.
                has_class(&entry, "computer").then_some(SkipReason::NotPerson)
            };
            found.push(UserEntry {
                id: id_of(&entry),
                unlisted,
                accounts,
                name: name.unwrap_or_default(),
                uids: values(&entry, "uid").to_vec(),
                primary_group: PrimaryGroup::of_user(&entry),
                dn: entry.dn,
            });
        };
        let filter = self.filter(None, domain);
        search_all(connection, (base, &filter), &attributes, &mut visit).await?;

        let mut index = UserIndex::default();
        for user in found {
            if let Some(subject) = user.id.map(Subject::of_entry) {
                let own = user.accounts.iter().filter(|it| holders[*it] == 1);
                (listing.subjects).extend(own.map(|it| (it.clone(), subject.clone())));
            }
            if let Some(reason) = user.unlisted {
                let own = user.accounts.iter().filter(|it| holders[*it] == 1);
                let active = own.filter(|_| reason != SkipReason::Disabled);
                listing.aliases.extend(active.cloned());
                listing.skip(user.dn, reason);
                continue;
            }
            let Some((account, aliases)) = user.accounts.split_first() else {
                listing.skip(user.dn, SkipReason::BadUsername);
                continue;
            };
            let aliases = aliases.iter().filter(|it| *it != account);
            let aliases = aliases.filter(|it| holders[*it] == 1);
            listing.aliases.extend(aliases.cloned());
            // Such a user cannot log in either.
            if holders[account] > 1 {
                listing.skip(user.dn, SkipReason::Ambiguous);
                continue;
            }
            let local = account.local().filter(|_| user.uids.is_empty());
            let local = local.map(unescape_localpart);
            for uid in user.uids.iter().map(String::as_str).chain(local.as_deref()) {
                index.by_uid.insert(uid.to_lowercase(), account.clone());
            }
            index.by_dn.insert(DnKey::new(&user.dn), account.clone());
            if let Some(group) = user.primary_group {
                let members = index.by_primary_group.entry(group).or_default();
                members.push(account.clone());
            }
            listing.users.insert(account.clone(), user.name);
        }
        Ok(index)
    }

    /// Returns the accounts as which an entry can log in, the main one first.
    fn accounts_of(&self, entry: &SearchEntry, domain: &str) -> Vec<BareJid> {
        let mut attribute = self.settings.attribute.to_ascii_lowercase();
        if !entry.attrs.contains_key(&attribute) {
            attribute = primary_name(&attribute);
        }
        let all = naming_value_first(entry, &attribute).into_iter();
        all.filter_map(|value| self.account_named(value, domain))
            .collect()
    }

    async fn read_groups<'a>(
        &self,
        connection: &mut ldap3::Ldap,
        domain: &str,
        users: &'a UserIndex,
        listing: &mut Listing,
    ) -> Result<Vec<GroupEntry<'a>>, SearchError> {
        let Some(base) = &self.settings.group_base else {
            return Ok(Vec::new());
        };
        let own = self.settings.group_filter.as_deref();
        let selected = own.map_or(ALL_GROUPS.to_owned(), |own| for_domain(own, domain));
        let rest = own.map(|_| (format!("(&{ALL_GROUPS}(!{selected}))"), false));
        let mut attributes = vec!["cn", "member", "uniquemember", "memberuid", "objectclass"];
        attributes.extend(IDS.iter().chain(&primary_group::GROUP_ATTRIBUTES));
        let bases = [base, self.settings.base.as_deref().unwrap_or_default()];
        let mut groups = Vec::new();
        for (filter, is_selected) in [(selected, true)].into_iter().chain(rest) {
            let mut entries = Vec::new();
            let mut visit = |entry| entries.push(entry);
            search_all(connection, (base, &filter), &attributes, &mut visit).await?;
            for mut entry in entries {
                let members = take_members(connection, &mut entry).await?;
                let mut group = users.resolve(&entry, &members, is_selected);
                let reason = if is_compat_copy(&entry.dn, &bases) {
                    Some(SkipReason::CompatCopy)
                } else {
                    is_private(&group, &entry).then_some(SkipReason::PrivateGroup)
                };
                if let Some(reason) = reason.filter(|_| is_selected) {
                    group.is_selected = false;
                    listing.skip(entry.dn, reason);
                } else if own.is_none()
                    && PrimaryGroup::of_group(&entry).is_some_and(|it| it.is_domain_users())
                {
                    // Nobody has chosen this group, and its contacts would widen the level `contacts`.
                    group.primary = &[];
                    listing.skip(entry.dn, SkipReason::DomainUsers);
                }
                groups.push(group);
            }
            if groups.iter().all(|group| group.others.is_empty()) {
                break;
            }
        }
        Ok(groups)
    }
}

impl UserIndex {
    fn resolve(&self, entry: &SearchEntry, dns: &[String], is_selected: bool) -> GroupEntry<'_> {
        let dns = dns.iter().chain(values(entry, "uniquemember"));
        let by_dn = dns.map(|dn| (dn, self.by_dn.get(&DnKey::of_member(dn))));
        let uids = values(entry, "memberuid").iter();
        let by_uid = uids.map(|uid| (uid, self.by_uid.get(&uid.to_lowercase())));
        let (mut members, mut others) = (BTreeSet::new(), Vec::new());
        // An empty DN is the usual placeholder in a groupOfNames, which must have a member.
        for (value, user) in by_dn.chain(by_uid).filter(|(value, _)| !value.is_empty()) {
            match user {
                Some(user) => _ = members.insert(user.clone()),
                None => others.push(value.clone()),
            }
        }
        let primary = PrimaryGroup::of_group(entry).and_then(|it| self.by_primary_group.get(&it));
        let names = naming_value_first(entry, "cn");
        let group = ListedGroup {
            name: names.first().map_or("", |name| name.trim()).to_owned(),
            id: id_of(entry).unwrap_or_else(|| entry.dn.clone()),
            entry: entry.dn.clone(),
            members,
        };
        GroupEntry {
            group,
            primary: primary.map_or(&[], Vec::as_slice),
            others,
            is_selected,
        }
    }
}

/// Returns whether a group exists only as the primary group of the user with its name. FreeIPA
/// marks such a group as a managed entry.
fn is_private(group: &GroupEntry, entry: &SearchEntry) -> bool {
    let name = group.group.name.to_lowercase();
    let lists_members = !group.group.members.is_empty() || !group.others.is_empty();
    !lists_members
        && match group.primary {
            [] => has_class(entry, "mepManagedEntry"),
            [user] => user.local().map(unescape_localpart).as_deref() == Some(&name),
            _ => false,
        }
}

/// Adds the selected groups to the listing, each with the members of its nested groups.
fn expand(groups: &[GroupEntry], listing: &mut Listing) -> Result<(), ListingError> {
    let dns = groups.iter().map(|it| DnKey::new(&it.group.entry));
    let positions: HashMap<DnKey, usize> = dns.zip(0..).collect();
    let (mut memberships, mut nested) = (0, HashMap::<usize, Vec<usize>>::new());
    for (start, selected) in groups.iter().enumerate().filter(|(_, it)| it.is_selected) {
        let mut group = selected.group.clone();
        let mut primary = BTreeSet::<&BareJid>::new();
        let (mut pending, mut seen) = (vec![start], HashSet::from([start]));
        while let Some(position) = pending.pop() {
            let entry = &groups[position];
            group.members.extend(entry.group.members.iter().cloned());
            primary.extend(entry.primary);
            let find = |member: &String| {
                let found = positions.get(&DnKey::of_member(member)).copied();
                if found.is_none() {
                    let group = entry.group.name.clone();
                    listing.skip(member.clone(), SkipReason::UnknownMember { group });
                }
                found
            };
            let children = nested
                .entry(position)
                .or_insert_with(|| entry.others.iter().filter_map(find).collect());
            pending.extend(children.iter().filter(|child| seen.insert(**child)));
        }
        primary.retain(|user| !group.members.contains(*user));
        if group.members.len() + primary.len() <= MAX_GROUP_MEMBERS {
            group.members.extend(primary.into_iter().cloned());
        } else if !primary.is_empty() {
            // The whole group would be skipped, and its listed members would lose its reach level.
            listing.skip(group.entry.clone(), SkipReason::TooManyPrimaryMembers);
        }
        memberships += group.members.len();
        if memberships > MAX_MEMBERSHIPS {
            return Err(ListingError::TooManyMemberships);
        }
        listing.groups.push(group);
    }
    Ok(())
}

/// Resolves an alias, because a server returns an attribute under its first name (RFC 4519,
/// RFC 4524).
fn primary_name(attribute: &str) -> String {
    match attribute.to_ascii_lowercase().as_str() {
        "userid" => "uid",
        "commonname" => "cn",
        "rfc822mailbox" => "mail",
        "emailaddress" | "pkcs9email" => "email",
        "surname" => "sn",
        "gn" => "givenname",
        name => name,
    }
    .to_owned()
}

/// Returns an attribute's values, beginning with the one in the entry's DN.
fn naming_value_first<'a>(entry: &'a SearchEntry, attribute: &str) -> Vec<&'a String> {
    let mut all = Vec::from_iter(values(entry, attribute));
    all.sort_by_cached_key(|value| !DnKey::new(&entry.dn).is_named(value));
    all
}
