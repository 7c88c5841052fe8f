//! `meerkatctl group addMember` and `removeMember`, and the groups of an operator's new accounts.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_modules::muc::affiliation::Affiliation;
use meerkat_modules::muc::operator::StoredRoom;
use meerkat_services::accounts::Outsider;
use meerkat_services::groups::grants::GrantStore;
use meerkat_services::groups::{Admission, Exclusion, Group, GroupError};
use meerkat_storage::Account;
use xmpp_core::BareJid;

use super::{GroupChange, GroupMembers};
use crate::commands::shared::text::counted;
use crate::commands::shared::{account_lookup, args};
use crate::{Admin, Code, Refusal};

/// The most accounts that one command adds.
const MAX_USERS: usize = 1_000;

pub(super) async fn add(admin: &Admin, arguments: GroupMembers) -> Result<GroupChange, Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    let mut accounts = Vec::new();
    for jid in users(&arguments)? {
        if jid.domain() != domain {
            return Err(GroupError::OtherDomain(jid).into());
        }
        account_lookup::provision(admin, &jid.jid()).await?;
        accounts.push(args::find_account(admin, jid.as_str()).await?);
    }
    let (groups, name) = (&admin.node.groups, &arguments.name);
    let mut all = groups.read(&domain).await?;
    let before = all.groups.remove(name);
    let before = before.ok_or_else(|| GroupError::Missing(name.clone()))?;
    let added = groups.add_members(&domain, name, &accounts).await;
    // The members of a group of everyone, or of the directory's, can also lose its room.
    let are_members = (accounts.iter()).all(|it| before.has_member(&it.jid, it.number));
    let refusal = match added {
        Ok(()) => None,
        Err(error @ (GroupError::Everyone(_) | GroupError::FromDirectory(_))) if are_members => {
            Some(error)
        }
        Err(error) => return Err(error.into()),
    };
    let mut notes = restore_room(admin, &domain, &before, &accounts).await?;
    if before.everyone {
        notes += &accept_outsiders(admin, &domain, &accounts).await?;
    }
    if let Some(error) = refusal.filter(|_| notes.is_empty()) {
        return Err(error.into());
    }
    let added = counted(accounts.len() as u64, "account");
    let mut message = format!("Added {added} to the group {name}{notes}");
    accounts.retain(|it| all.has_departed(&it.jid, it.number));
    if !accounts.is_empty() {
        let departed = counted(accounts.len() as u64, "account");
        message += &format!(
            ". The group omits {departed} that the last `group sync` did not find in the directory"
        );
    }
    Ok(GroupChange::new(message))
}

/// Gives self-registered accounts the contacts and rooms of the groups of everyone. Returns the
/// sentence for the result.
async fn accept_outsiders(
    admin: &Admin,
    domain: &str,
    accounts: &[Account],
) -> Result<String, Refusal> {
    let (router, mut accepted) = (&admin.node.router, 0);
    for account in accounts {
        if let Some(mark) = Outsider::of(router, account).await? {
            mark.remove(router, &account.jid).await?;
            accepted += 1;
        }
    }
    if accepted == 0 && !admin.was_interrupted() {
        return Ok(String::new());
    }
    admin.node.groups.renew(domain).await?;
    let accepted = counted(accepted, "self-registered account");
    Ok(format!(
        ". All groups of everyone now give their contacts and rooms to {accepted}"
    ))
}

/// Grants a group's room again to those of its members that have lost their affiliation. Returns
/// the sentences for the result.
async fn restore_room(
    admin: &Admin,
    domain: &str,
    group: &Group,
    accounts: &[Account],
) -> Result<String, Refusal> {
    let (store, mut notes) = (admin.node.router.store(), String::new());
    let Some(room) = &group.room else {
        return Ok(notes);
    };
    let Some(stored) = StoredRoom::read_numbered(store, &room.jid, room.number).await? else {
        return Ok(notes);
    };
    let (mut restored, mut banned) = (0, 0);
    for Account { jid, number, .. } in accounts {
        match stored.affiliation_of(store, jid).await? {
            Affiliation::None if group.has_member(jid, *number) => {
                let grants = GrantStore::of(store, *number);
                restored += u64::from(grants.reopen_room(&room.jid).await?);
            }
            Affiliation::Outcast => banned += 1,
            _ => {}
        }
    }
    if restored > 0 {
        admin.node.groups.renew(domain).await?;
        let accounts = counted(restored, "account");
        notes += &format!(". Restored the membership of {accounts} in {}", room.jid);
    }
    if banned > 0 {
        let accounts = counted(banned, "account");
        notes += &format!(". The ban of {accounts} from {} stays", room.jid);
    }
    Ok(notes)
}

pub(super) async fn remove(admin: &Admin, arguments: GroupMembers) -> Result<GroupChange, Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    let (name, accounts) = (&arguments.name, users(&arguments)?);
    let groups = &admin.node.groups;
    let lifted = groups.remove_members(&domain, name, &accounts).await?;
    let removed = counted(accounts.len() as u64, "account");
    let message = format!("Removed {removed} from the group {name}");
    Ok(GroupChange::lifting(message, &lifted))
}

fn users(arguments: &GroupMembers) -> Result<BTreeSet<BareJid>, Refusal> {
    if arguments.user.len() > MAX_USERS {
        let why = format!("one command can name at most {MAX_USERS} accounts");
        return Err(Refusal::new(Code::Limit, why));
    }
    let users = arguments.user.iter();
    users.map(|user| args::account(user)).collect()
}

/// The groups of the accounts that a command creates.
pub(crate) fn admission() -> Admission<'static> {
    static NONE: BTreeMap<String, u64> = BTreeMap::new();
    Admission {
        named: &NONE,
        is_by_operator: true,
    }
}

/// Explains why a command does not create an account.
pub(crate) fn refusal(exclusion: Exclusion) -> Refusal {
    let mut refusal = Refusal::from(exclusion.error);
    refusal.message = format!(
        "the account would lack the reach level of the group {}, which it cannot join: {}",
        exclusion.group, refusal.message
    );
    refusal
}
