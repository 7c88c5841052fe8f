//! An account's document, with its credentials, roster and settings (XEP-0227 sections 4.2 to 4.9).

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_modules::exported;
use meerkat_modules::pubsub::Request;
use meerkat_modules::pubsub::node::Node;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_changes::item_element;
use meerkat_sources::xep0227::{NAMESPACE, PROSODY_NAMESPACE, SCRAM_NAMESPACE};
use xmpp_core::sasl::{ScramHash, ScramSecret};
use xmpp_core::{Element, Stanza, Type, ns};

use super::{ExportEvent, Exporter};
use crate::Refusal;
use crate::commands::shared::account_data::module_error;

impl Exporter<'_> {
    pub(super) async fn document(&mut self, account: &Arc<AccountInfo>) -> Result<(), Refusal> {
        self.events
            .send(ExportEvent::Account(account.jid.to_string()))
            .await?;
        self.open_user(account);
        self.credentials(account).await?;
        self.roster(account).await?;
        self.vcard_and_private_xml(account).await?;
        self.offline_messages(account).await?;
        // ejabberd imports requests and messages by routing them, so the lists must come later.
        self.privacy_lists(account);
        if !self.is_for_ejabberd {
            self.pep(account).await?;
            self.archive(account).await?;
        }
        self.xml.extend(b"</user></host></server-data>\n");
        self.count("accounts");
        self.flush().await
    }

    fn open_user(&mut self, account: &AccountInfo) {
        self.xml.extend(b"<?xml version='1.0' encoding='UTF-8'?>\n");
        self.open(&Element::new("server-data", NAMESPACE));
        self.open(&Element::new("host", NAMESPACE).attr("jid", account.jid.domain()));
        self.xml.extend(b"<user name='");
        xmpp_core::xml::escape::value(account.jid.local().unwrap_or_default(), &mut self.xml);
        self.xml.push(b'\'');
        // The format has no bans. Prosody exports them in this attribute, which Meerkat imports.
        if account.banned {
            let attribute = format!(" xmlns:p='{PROSODY_NAMESPACE}' p:disabled='true'");
            self.xml.extend(attribute.bytes());
        }
        self.xml.push(b'>');
    }

    async fn credentials(&mut self, account: &AccountInfo) -> Result<(), Refusal> {
        let secrets = self.admin.node.router.store().secrets(&account.jid).await?;
        // The format has no bans, so other servers would let the account log in.
        if account.banned || secrets.as_ref().is_some_and(|secrets| secrets.banned) {
            self.omit("passwords of banned accounts", 1);
            return Ok(());
        }
        // A password from before an external backend is not valid here, whoever knows it.
        let secrets = secrets.filter(|_| !self.admin.node.directory.is_external(&account.jid));
        let mut secrets = secrets.map_or(Vec::new(), |secrets| secrets.by_hash);
        // ejabberd reads only the first. Like Prosody, it uses SHA-1 by default.
        secrets.sort_by_key(|secret| secret.hash.output_bytes());
        match secrets.first().map(|secret| secret.hash) {
            Some(ScramHash::Sha1) => {}
            Some(_) => self.omit("SCRAM-SHA-1 credentials (not stored)", 1),
            None => self.omit("passwords (not stored)", 1),
        }
        for secret in &secrets {
            self.element(&scram_credentials(secret, self.is_for_ejabberd));
        }
        Ok(())
    }

    async fn roster(&mut self, account: &AccountInfo) -> Result<(), Refusal> {
        let store = self.admin.node.router.store();
        let roster = store.roster(account.number).await?;
        self.open(&Element::new("query", ns::ROSTER));
        for item in roster.items.iter().filter(|item| item.listed) {
            item_element(item).write(ns::ROSTER, &mut self.xml);
            self.count("contacts");
            self.flush_if_full().await?;
        }
        self.close("query");
        for (contact, stored) in store.subscription_requests(account.number).await? {
            let request =
                Stanza::read_trusted(&stored).unwrap_or_else(|_| Stanza::presence(Type::Subscribe));
            self.stanza(&request.with_from(contact.jid()));
            self.count("subscription requests");
            self.flush_if_full().await?;
        }
        Ok(())
    }

    /// With PEP, the photo and the bookmarks are stored in nodes. They are also exported in their
    /// older forms, because not every server imports PEP.
    async fn vcard_and_private_xml(&mut self, account: &Arc<AccountInfo>) -> Result<(), Refusal> {
        let node = &self.admin.node;
        let failed = |error| module_error(account.jid.as_str(), error);
        let mut private = exported::private_xml(account, &node.router).await?;
        let vcard = if node.config().modules.pep.enabled {
            let owner = Some(account.clone());
            let mut pep = Request::new(&node.pubsub, account.jid.clone(), owner, &node.router);
            let bookmarks = pep.bookmarks().await.map_err(failed)?;
            private.retain(|element| !element.is("storage", ns::BOOKMARKS_LEGACY));
            private.extend((!bookmarks.nodes().is_empty()).then_some(bookmarks));
            pep.vcard().await
        } else {
            exported::vcard(account, &node.router).await
        };
        if let Some(mut vcard) = vcard.map_err(failed)? {
            self.remove_restricted_photo(account, &mut vcard).await?;
            self.element(&vcard);
            self.count("vCards");
        }
        if private.is_empty() {
            return Ok(());
        }
        self.open(&Element::new("query", ns::PRIVATE));
        for element in &private {
            element.write(ns::PRIVATE, &mut self.xml);
            self.count("private XML elements");
            self.flush_if_full().await?;
        }
        self.close("query");
        Ok(())
    }

    /// Other servers show a vCard to everyone, so an avatar that is not public stays in its nodes.
    async fn remove_restricted_photo(
        &mut self,
        account: &AccountInfo,
        vcard: &mut Element,
    ) -> Result<(), Refusal> {
        for name in [ns::AVATAR_METADATA, ns::AVATAR_DATA] {
            if vcard.find("PHOTO", ns::VCARD).is_some()
                && let Some(node) =
                    Node::find(self.admin.node.router.store(), &account.jid, name).await?
                && !node
                    .options()
                    .any(|option| option == ("access_model", "open"))
            {
                vcard.remove("PHOTO", ns::VCARD);
                self.omit("avatars that are not public", self.is_for_ejabberd.into());
            }
        }
        Ok(())
    }

    /// The format has no block list, which is part of the default list (XEP-0191 section 5).
    fn privacy_lists(&mut self, account: &AccountInfo) {
        let stored = account
            .privacy
            .as_ref()
            .map(|privacy| privacy.lists.clone());
        let mut privacy = stored.unwrap_or_default();
        privacy.merge_block_list(&account.blocked);
        let mut combined = Element::new("query", ns::PRIVACY);
        for (name, rules) in privacy.lists.iter().filter(|(_, rules)| !rules.is_empty()) {
            let mut query = exported::privacy_query(name, rules);
            if privacy.default.as_ref() == Some(name) {
                query.push(Element::new("default", ns::PRIVACY).attr("name", name));
            }
            // ejabberd ignores a query with more than one list.
            if self.is_for_ejabberd {
                self.element(&query);
            } else {
                combined = combined.children(query.elements().cloned());
            }
            self.count("privacy and block lists");
        }
        if !combined.nodes().is_empty() {
            self.element(&combined);
        }
    }
}

fn scram_credentials(secret: &ScramSecret, is_for_ejabberd: bool) -> Element {
    let field = |name, text: &str| Element::new(name, SCRAM_NAMESPACE).text(text);
    // ejabberd decodes these values twice (processone/ejabberd#3167).
    let binary = |name, bytes: &[u8]| match BASE64.encode(bytes) {
        once if is_for_ejabberd => field(name, &BASE64.encode(once)),
        once => field(name, &once),
    };
    // The format has one pair of keys, and RFC 5802 section 2.2 requires SASLprep.
    let (stored_key, server_key) = match &secret.saslprep {
        Some(prepared) => (&prepared.stored_key, &prepared.server_key),
        None => (&secret.stored_key, &secret.server_key),
    };
    Element::new("scram-credentials", SCRAM_NAMESPACE)
        .attr("mechanism", format!("SCRAM-{}", secret.hash.name()))
        .child(field("iter-count", &secret.iterations.to_string()))
        .child(binary("salt", &secret.salt))
        .child(binary("server-key", server_key))
        .child(binary("stored-key", stored_key))
}
