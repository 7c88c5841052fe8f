//! An account's archiving preferences (XEP-0441).

use bytes::Bytes;
use meerkat_config::Archiving;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::preferences::{COLLECTION, KEY, Preferences};
use meerkat_router::hooks::IqResult;
use meerkat_router::{Router, stanza_error};
use meerkat_storage::{StoreError, Write};
use xmpp_core::{Element, StanzaError, ns};

use super::Mam;

/// Size limit for one account's preferences, with all their JIDs.
const LIMIT_BYTES: u64 = 1 << 20;

impl Mam {
    pub(super) fn preferences(&self, account: &AccountInfo, namespace: &str) -> Element {
        if self.is_enforced(account) {
            return translate(
                &Preferences::default().element(Archiving::Always),
                namespace,
            );
        }
        translate(
            &account.archive.element(self.default_mode(account)),
            namespace,
        )
    }

    /// Stores new preferences. They are in effect when the result is sent (section 2.1).
    pub(super) async fn set_preferences(
        &self,
        account: &AccountInfo,
        prefs: &Element,
        router: &Router,
    ) -> IqResult {
        let default = self.default_mode(account);
        let limit = self.live.load().modules.mam.preference_addresses as usize;
        let element = Preferences::parse(&translate(prefs, ns::MAM), limit)?.element(default);
        // The result has the preferences in effect, which may differ from the request.
        if self.is_enforced(account) {
            return Ok(Some(self.preferences(account, prefs.ns())));
        }
        let write = Write::SetItem {
            owner: account.number,
            collection: COLLECTION.to_owned(),
            key: KEY.to_owned(),
            value: Bytes::from(element.to_xml()),
            limit_bytes: LIMIT_BYTES,
        };
        let change = router
            .accounts()
            .begin(std::slice::from_ref(&account.jid))
            .await;
        let written = router.store().write(write).await;
        change.end(&written, &[]).await;
        written.map_err(|error| match error {
            StoreError::Full(reached) => {
                StanzaError::not_acceptable().with_text(reached.to_string())
            }
            error => stanza_error(&error),
        })?;
        Ok(Some(translate(&element, prefs.ns())))
    }
}

/// Converts preferences to the namespace of another MAM version. They are always stored in the
/// current one.
fn translate(element: &Element, namespace: &str) -> Element {
    let translated =
        Element::new(element.name(), namespace).attr_opt("default", element.attribute("default"));
    if element.name() == "jid" {
        return translated.text(&element.content());
    }
    let children = element
        .elements()
        .filter(|child| child.ns() == element.ns());
    translated.children(children.map(|child| translate(child, namespace)))
}
