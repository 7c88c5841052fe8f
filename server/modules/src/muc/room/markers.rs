//! Lets a room's markers wait to share a commit (delivery: deferred-writes). Any other request ends
//! the wait, because it must follow them.

use meerkat_router::deferred_writes::is_receipt_or_marker;

use super::{Room, Tenure, message};
use crate::muc::wire::{Action, Request};

impl Room {
    /// Returns whether every queued request is a marker that may wait.
    pub(super) fn has_only_markers(&self) -> bool {
        let may_wait = |request: &Request| {
            matches!(&request.action, Action::Stanza(stanza) if is_receipt_or_marker(stanza) && self.is_saved(stanza))
                && message::is_plain(request, self.is_light)
                && request.from.session().is_some()
        };
        (1..message::BATCH).contains(&self.requests.len())
            && self.requests.iter().all(|(_, request)| may_wait(request))
            && self.tenure == Tenure::Held
            && self.changed_remote_occupants.is_empty()
    }

    /// Receives further markers until the queued ones are due.
    pub(super) async fn gather_markers(&mut self) {
        let (router, inbox) = (self.router.clone(), self.inbox.clone());
        let writes = router.deferred_writes();
        let Some(deferral) = writes.defer(self.jid.as_str()) else {
            return;
        };
        let mut due = std::pin::pin!(writes.until_due(Some(deferral)));
        let mut checked = 0;
        while self.has_only_markers() {
            // The check may read the archive, which would later make the markers miss the commit.
            if let Some((_, request)) = self.requests.get(checked) {
                let _ = self.is_duplicate(&request.clone()).await;
                checked += 1;
                continue;
            }
            self.flush();
            tokio::select! {
                biased;
                () = inbox.wake.notified() => self.receive(),
                () = &mut due => return,
            }
        }
    }
}
