//! The routing record of an account in the memory store.

use std::sync::atomic::Ordering;

use xmpp_core::BareJid;

use super::MemoryStore;
use super::state::State;
use crate::routing::{
    ARCHIVE_PREFERENCES, PRIVACY_LISTS, PUSH_REGISTRATIONS, RosterSummary, RoutingRecord,
    SettingItem, WithRoster,
};

impl MemoryStore {
    pub(super) fn routing_record_in(
        &self,
        state: &State,
        jid: &BareJid,
        with_roster: WithRoster,
    ) -> Option<RoutingRecord> {
        let stored = state.accounts.get(jid)?;
        let setting = |item: SettingItem| stored.items.get(item.collection)?.get(item.key).cloned();
        let roster = stored.roster.all();
        let mut record = RoutingRecord {
            number: stored.account.number,
            banned: stored.account.banned.is_some(),
            blocked: state.small_tables.blocked_by(stored.account.number),
            archive: setting(ARCHIVE_PREFERENCES),
            privacy: setting(PRIVACY_LISTS),
            push: setting(PUSH_REGISTRATIONS),
            roster_version: roster.version,
            roster: None,
        };
        if with_roster.applies_to(&record) {
            self.roster_rows
                .fetch_add(roster.items.len(), Ordering::Relaxed);
            let mut summary = RosterSummary::default();
            for item in roster.items {
                let (is_listed, has_request) = (item.listed, item.request.is_some());
                summary.add(item.into(), is_listed, has_request);
            }
            record.roster = Some(summary);
        }
        Some(record)
    }
}
