//! The serialized form of an account in the shared cache.
//!
//! It omits data that only the account's owner reads: contact names, groups that no privacy list
//! names, and credentials.

use std::sync::Arc;

use bytes::Bytes;
use meerkat_config::Archiving;
use meerkat_storage::push::PushDevice;
use meerkat_storage::{AccountNumber, RosterVersion, Subscription};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

use super::preferences::Preferences;
use super::privacy::Privacy;
use super::{AccountInfo, Contact, Contacts};

#[derive(Serialize, Deserialize)]
struct Record {
    /// `None` if the account does not exist. The record then does not reveal the JID either.
    account: Option<Account>,
}

#[derive(Serialize, Deserialize)]
struct Account {
    /// Stored because cache keys are only hashes of JIDs.
    jid: BareJid,
    number: AccountNumber,
    banned: bool,
    blocked: Vec<Jid>,
    /// Release 0.5 does not read a record without it.
    #[serde(default)]
    is_asked: bool,
    /// Number of pending subscription requests.
    requests: u32,
    roster: RosterVersion,
    contacts: Vec<(BareJid, Subscription, bool)>,
    archiving: Option<String>,
    always: Vec<Jid>,
    never: Vec<Jid>,
    push: Box<[PushDevice]>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    privacy: Option<Privacy>,
}

pub fn write(jid: &BareJid, info: Option<&AccountInfo>) -> Bytes {
    let account = info.map(|info| {
        let (archiving, always, never) = info.archive.parts();
        let contact = |contact: &Contact| (contact.jid.clone(), contact.subscription, contact.ask);
        Account {
            jid: jid.clone(),
            number: info.number,
            banned: info.banned,
            blocked: info.blocked.to_vec(),
            is_asked: info.requests > 0,
            requests: info.requests,
            roster: info.roster,
            contacts: info.contacts.iter().map(contact).collect(),
            archiving: archiving.map(|archiving| archiving.as_str().to_owned()),
            always: always.to_vec(),
            never: never.to_vec(),
            push: info.push.clone(),
            privacy: info.privacy.as_deref().cloned(),
        }
    });
    let record = Record { account };
    Bytes::from(serde_json::to_vec(&record).expect("the keys of all maps are strings"))
}

/// Parses a record. Returns `None` if it is malformed or belongs to another JID, and `Some(None)`
/// if the account does not exist.
pub fn read(jid: &BareJid, record: &[u8]) -> Option<Option<AccountInfo>> {
    let record: Record = serde_json::from_slice(record).ok()?;
    let Some(account) = record.account else {
        return Some(None);
    };
    if account.jid != *jid {
        return None;
    }
    let archiving = match account.archiving {
        None => None,
        Some(word) => Some(*Archiving::ALL.iter().find(|known| known.as_str() == word)?),
    };
    let contacts = account.contacts.into_iter();
    let contacts = contacts.map(|(jid, subscription, ask)| Contact {
        jid,
        subscription,
        ask,
    });
    Some(Some(AccountInfo {
        number: account.number,
        jid: account.jid,
        banned: account.banned,
        blocked: account.blocked.into(),
        archive: Preferences::from_parts(archiving, account.always, account.never),
        push: account.push,
        privacy: account.privacy.map(Arc::new),
        requests: account.requests,
        roster: account.roster,
        contacts: Contacts::new(contacts.collect()),
        has_roster: true,
    }))
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn account_record_round_trips() {
        let jid = BareJid::parse("romeo@example.com").expect("valid JID");
        let address = |text: &str| Jid::parse(text).expect("valid JID");
        let contact = |text: &str, subscription, ask| {
            let jid = BareJid::parse(text).expect("valid JID");
            Contact {
                jid,
                subscription,
                ask,
            }
        };
        let privacy = r#"{"groups":{"Capulets":["juliet@example.com"]},"lists":{"default":"a","active":{"orchard":"a"},
            "lists":{"a":[{"order":1,"allow":false,"subject":{"group":"Capulets"},"traffic":["presence-out"]}]}}}"#;
        let info = AccountInfo {
            banned: true,
            privacy: Some(Arc::new(
                serde_json::from_str(privacy).expect("privacy lists"),
            )),
            blocked: Arc::from([address("a@b/c"), address("d")]),
            archive: Preferences::from_parts(
                Some(Archiving::Roster),
                vec![address("e@f")],
                vec![address("g")],
            ),
            requests: 2,
            roster: RosterVersion {
                epoch: 3,
                counter: u64::MAX,
            },
            contacts: Contacts::new(vec![
                contact("juliet@example.com", Subscription::Both, false),
                contact("nurse@example.net", Subscription::None, true),
            ]),
            ..AccountInfo::without_contacts(AccountNumber(7), jid.clone())
        };
        let record = write(&jid, Some(&info));
        let read_back = read(&jid, &record)
            .expect("valid record")
            .expect("an account");
        assert_eq!(format!("{read_back:?}"), format!("{info:?}"));
        let none = write(&jid, None);
        assert_matches!(read(&jid, &none), Some(None));
        assert!(!String::from_utf8_lossy(&none).contains("romeo"));

        let other = BareJid::parse("juliet@example.com").expect("valid JID");
        assert!(read(&other, &record).is_none());
        assert!(read(&jid, &record[..record.len() - 1]).is_none());
        assert!(read(&jid, b"").is_none());
    }
}
