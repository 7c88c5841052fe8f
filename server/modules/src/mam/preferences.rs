//! The account's preferences (XEP-0441).

use bytes::Bytes;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::preferences::{COLLECTION, KEY, Preferences};
use meerkat_router::hooks::IqResult;
use meerkat_router::{Router, stanza_error};
use meerkat_storage::{StoreError, Write};
use xmpp_core::{Element, StanzaError, ns};

use super::Mam;

/// All addresses of one account's preferences.
const LIMIT_BYTES: u64 = 1 << 20;

impl Mam {
    pub(super) fn preferences(&self, account: &AccountInfo, namespace: &str) -> Element {
        translate(
            &account
                .archive
                .element(self.live.load().modules.mam.default),
            namespace,
        )
    }

    /// Section 2.1: they hold from the answer on.
    pub(super) async fn set_preferences(
        &self,
        account: &AccountInfo,
        prefs: &Element,
        router: &Router,
    ) -> IqResult {
        let (default, limit) = {
            let mam = &self.live.load().modules.mam;
            (mam.default, mam.preference_addresses as usize)
        };
        let element = Preferences::parse(&translate(prefs, ns::MAM), limit)?.element(default);
        let write = Write::SetItem {
            owner: account.number,
            collection: COLLECTION.to_owned(),
            key: KEY.to_owned(),
            value: Bytes::from(element.to_xml()),
            limit_bytes: LIMIT_BYTES,
        };
        let change = router
            .accounts
            .begin(std::slice::from_ref(&account.jid))
            .await;
        let written = router.store.write(write).await;
        change.end(&written, &[]).await;
        written.map_err(|error| match error {
            StoreError::Full(why) => StanzaError::not_acceptable().with_text(why),
            error => stanza_error(&error),
        })?;
        Ok(Some(translate(&element, prefs.ns())))
    }
}

/// The same preferences in another version's namespace. They are always stored in the current one.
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
