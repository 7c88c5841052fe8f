//! Binds the account of an LDAP or JWT user to the person's stable ID, because a backend can give a
//! name to another person (docs/configure/bindings.md).
//!
//! The first ID that the backend reports for a name gets the account. Single sign-on needs an
//! approval for that, so it keeps its bindings with its sign-ins (`access/sign_in/binding.rs`).

mod rebinding;
mod review;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::openid::Subject;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::{AccountError, AccountManager};
pub(crate) use rebinding::Rebinding;
pub use rebinding::Reopened;
pub(crate) use review::Review;

const COLLECTION: &str = "binding";
const KEY: &str = "person";
const MAX_ISSUERS: usize = 4;

/// The person to whom an account belongs.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Binding {
    /// One for each issuer, oldest first. The IDs of different issuers cannot be compared, and the
    /// operator has chosen to trust each of them.
    subjects: Vec<Subject>,
    /// Whether the person was missing from the directory at its last synchronization.
    has_left: bool,
    #[serde(skip_serializing_if = "Rebinding::is_unset")]
    rebinding: Rebinding,
}

impl Binding {
    /// Returns whether the account belongs to this person, and records what is new about that.
    fn admit(&mut self, seen: &Subject, now: Millis) -> bool {
        match self.subjects.iter_mut().find(|it| it.iss == seen.iss) {
            Some(bound) => {
                if !self.rebinding.admit(bound, seen, now) {
                    return false;
                }
            }
            None if self.has_left => return false,
            None => {
                self.rebinding.take(now);
                if self.subjects.len() == MAX_ISSUERS {
                    self.subjects.remove(0);
                }
                self.subjects.push(seen.clone());
            }
        }
        self.has_left = false;
        true
    }
}

impl AccountManager {
    /// Returns false if the account belongs to another person. It binds an unbound account. Without
    /// a subject, the backend has only the name, which then suffices.
    pub(super) async fn admit(
        &self,
        jid: &BareJid,
        subject: Option<&Subject>,
    ) -> Result<bool, AccountError> {
        let Some(subject) = subject else {
            return Ok(true);
        };
        let router = self.router()?;
        let Some(account) = router.accounts().find(jid).get().await? else {
            return Ok(true);
        };
        let admit = |binding: &mut Binding| binding.admit(subject, router.now());
        let is_admitted = update(&router, account.number, admit).await?;
        if !is_admitted {
            let id = subject.stable_id();
            tracing::warn!(%jid, id, "the name of an account belongs to another person in its backend");
        }
        Ok(is_admitted)
    }

    /// Lets the next person with this name have the account.
    pub(crate) async fn unbind(&self, owner: AccountNumber) -> Result<(), AccountError> {
        Ok(collection(&*self.router()?, owner).remove(KEY).await?)
    }

    /// Lets an account pass to one new ID until the given time. `listed` is the ID that its
    /// directory has now, if it has been read.
    pub(crate) async fn reopen_binding(
        &self,
        owner: AccountNumber,
        until: Millis,
        listed: Option<&Subject>,
    ) -> Result<Reopened, AccountError> {
        let router = self.router()?;
        let reopen = |binding: &mut Binding| {
            let now = router.now();
            if binding.has_left {
                return Reopened::LeftOut;
            } else if binding.subjects.is_empty() {
                return Reopened::Unbound;
            }
            binding.rebinding.open(until, now);
            if listed.is_some_and(|subject| !binding.admit(subject, now)) {
                return Reopened::LeftOut;
            }
            binding.rebinding.progress()
        };
        Ok(update(&router, owner, reopen).await?)
    }
}

/// Changes the binding atomically. An empty one is not stored.
async fn update<R>(
    router: &Router,
    owner: AccountNumber,
    change: impl Fn(&mut Binding) -> R,
) -> Result<R, StoreError> {
    collection(router, owner)
        .update_or_default(KEY, change)
        .await
}

fn collection(router: &Router, owner: AccountNumber) -> Collection<'_> {
    Collection::new(router.store(), owner, COLLECTION)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn subject(iss: &str, sub: &str, id: Option<&str>) -> Subject {
        Subject {
            iss: iss.into(),
            sub: sub.into(),
            id: id.map(Into::into),
        }
    }

    #[test]
    fn binding_gains_a_stable_id_and_keeps_it() {
        let mut binding = Binding::default();
        assert!(binding.admit(&subject("okta", "juliet", None), 0));
        assert!(binding.admit(&subject("okta", "juliet", Some("00u1")), 0));
        assert!(binding.admit(&subject("okta", "00u1", None), 0));
        assert!(!binding.admit(&subject("okta", "juliet", Some("00u2")), 0));
        assert!(!binding.admit(&subject("okta", "00u2", None), 0));
    }

    #[test]
    fn each_issuer_has_its_own_id() {
        let mut binding = Binding::default();
        assert!(binding.admit(&subject("a", "1", None), 0));
        assert!(binding.admit(&subject("b", "2", None), 0));
        assert!(!binding.admit(&subject("a", "2", None), 0));
    }

    #[test]
    fn rebinding_admits_one_new_id_in_each_period() {
        let [old, new, third] = ["old", "new", "third"].map(|id| subject("a", id, None));
        let mut binding = Binding::default();
        assert!(binding.admit(&old, 0));
        binding.rebinding.open(10, 0);
        assert!(!binding.clone().admit(&new, 10));
        assert!(binding.admit(&old, 1) && binding.admit(&new, 2));
        binding.rebinding.open(20, 4);
        assert!(!binding.admit(&third, 5));
        binding.rebinding.open(30, 20);
        assert!([third, old, new].iter().all(|it| binding.admit(it, 21)));
    }

    #[test]
    fn new_issuer_uses_up_a_rebinding() {
        let mut binding = Binding::default();
        assert!(binding.admit(&subject("a", "1", None), 0));
        binding.rebinding.open(10, 0);
        assert!(binding.admit(&subject("b", "2", None), 1));
        assert!(!binding.admit(&subject("b", "3", None), 2));
    }
}
