//! Offline messages and the archive (XEP-0227 sections 4.5 and 4.11), with the stanza IDs that
//! clients know.

use meerkat_router::StanzaIds;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::backlog::add_delay;
use meerkat_sources::xep0227::{ARCHIVE_NAMESPACE, NAMESPACE};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, StoredMessage};
use xmpp_core::{Element, Stanza, date, ns};

use super::{Exporter, PAGE};
use crate::Refusal;

impl Exporter<'_> {
    pub(super) async fn offline_messages(&mut self, account: &AccountInfo) -> Result<(), Refusal> {
        let store = self.admin.node.router.store();
        self.open(&Element::new("offline-messages", NAMESPACE));
        let mut after = MessageId(0);
        loop {
            let page = store.waiting(account.number, after, PAGE).await?;
            let Some(last) = page.last() else { break };
            after = last.id;
            for message in &page {
                self.offline_message(account, message);
                self.flush_if_full().await?;
            }
        }
        self.close("offline-messages");
        Ok(())
    }

    pub(super) async fn archive(&mut self, account: &AccountInfo) -> Result<(), Refusal> {
        let store = self.admin.node.router.store();
        // prosody-migrator needs the element even if it is empty.
        self.open(&Element::new("archive", ARCHIVE_NAMESPACE));
        let mut filter = ArchiveFilter::default();
        loop {
            let page = store
                .archived(account.number, &filter, PageEnd::Oldest, PAGE)
                .await?;
            for message in &page {
                filter.after = Some(message.id);
                self.archived_message(account, message);
                self.flush_if_full().await?;
            }
            if page.len() < PAGE {
                break;
            }
        }
        self.close("archive");
        Ok(())
    }

    fn offline_message(&mut self, account: &AccountInfo, message: &StoredMessage) {
        let Some(mut stanza) = self.parse(account, message) else {
            return;
        };
        if message.archived {
            let router = &self.admin.node.router;
            stanza = router.with_stanza_id(&stanza, &account.jid, account.number, message.id);
        }
        add_delay(&mut stanza, account.jid.domain(), message.time);
        self.stanza(&stanza);
        self.count("offline messages");
    }

    fn archived_message(&mut self, account: &AccountInfo, message: &StoredMessage) {
        let Some(mut stanza) = self.parse(account, message) else {
            return;
        };
        let ids = self.admin.node.router.stanza_ids();
        let id = ids.of(&account.jid, account.number, message);
        StanzaIds::replace(&mut stanza, &account.jid, None);
        self.open(&Element::new("result", ns::MAM).attr("id", id));
        self.open(&Element::new("forwarded", ns::FORWARD));
        let stamp = date::format_utc(message.time);
        self.element(&Element::new("delay", ns::DELAY).attr("stamp", stamp));
        self.stanza(&stanza);
        self.close("forwarded");
        self.close("result");
        self.count("archived messages");
    }

    /// Returns the stanza with both addresses, which the importers need.
    fn parse(&mut self, account: &AccountInfo, message: &StoredMessage) -> Option<Stanza> {
        let Ok(mut stanza) = Stanza::read_trusted(&message.stanza) else {
            tracing::error!(jid = %account.jid, id = message.id.0, "failed to parse a saved message");
            self.omit("damaged messages", 1);
            return None;
        };
        stanza.from.get_or_insert_with(|| account.jid.jid());
        stanza.to.get_or_insert_with(|| account.jid.jid());
        Some(stanza)
    }
}
