//! Queries on the MAM archive (XEP-0313) of an account or a MUC room.

pub mod former_ids;
mod page;
mod position;
mod queries;
mod query;
pub mod retention;
mod room_pages;
pub mod rsm;

use std::sync::Arc;

use meerkat_router::session::{Delivery, PutResult, Session};
use meerkat_router::{Router, stanza_error};
use meerkat_storage::AccountNumber;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use xmpp_core::{BareJid, Element, Stanza, StanzaError, date, ns};

pub use queries::ArchiveQueries;
pub use query::MAX_SEARCH_TERMS;
pub use room_pages::{ArchiveVersion, Deletion, ReadStart, RoomPages};

/// The namespace of XEP-0313 up to version 0.5, which apps written for MongooseIM use. Its queries
/// are a subset of the current ones.
pub const MAM_1: &str = "urn:xmpp:mam:1";

/// The archive that a query reads.
pub struct ArchiveSource {
    /// The account number of the archive's owner.
    pub number: AccountNumber,
    /// The JID of the account or room.
    pub jid: BareJid,
    /// The reader's view, if the archive belongs to a room.
    pub room: Option<RoomView>,
}

/// The access rights of one reader to a room's archive.
pub struct RoomView {
    /// The cache of the newest pages of all rooms.
    pub pages: Arc<RoomPages>,
    /// The archive's version when the room permitted the query.
    pub version: ArchiveVersion,
    /// The reader's real JID.
    pub reader: BareJid,
    /// True if the reader may see the real JIDs of occupants.
    pub sees_real_jids: bool,
    /// Removes the parts of a stored message that the reader must not see. The flag is
    /// `sees_real_jids`.
    pub strip: fn(&mut Stanza, bool),
    /// Returns true for a stored message whose author the reader has blocked.
    pub is_hidden: Box<dyn Fn(&Stanza) -> bool + Send + Sync>,
}

/// The result messages for the requester, and the payload of the IQ result that follows them.
pub type QueryResponse = Result<(Vec<Arc<Delivery>>, Element), StanzaError>;

/// Sends the result messages that precede the IQ result (section 4.2), as fast as the client
/// consumes them.
pub async fn send_results(session: &Session, results: Vec<Arc<Delivery>>) -> PutResult {
    for result in results {
        if session.put_waiting(result).await == PutResult::Gone {
            return PutResult::Gone;
        }
    }
    PutResult::Accepted
}

/// Returns the archive's metadata: its first and last message (section 5).
pub async fn metadata(source: &ArchiveSource, router: &Router) -> Result<Element, StanzaError> {
    let mut metadata = Element::new("metadata", ns::MAM);
    for (name, end) in [("start", PageEnd::Oldest), ("end", PageEnd::Newest)] {
        let filter = ArchiveFilter::default();
        let page = router
            .store()
            .archived(source.number, &filter, end, 1)
            .await;
        let Some(message) = page.map_err(|error| stanza_error(&error))?.pop() else {
            break;
        };
        let id = router.stanza_ids().of(&source.jid, source.number, &message);
        let edge = Element::new(name, ns::MAM).attr("id", id);
        metadata.push(edge.attr("timestamp", date::format_utc(message.time)));
    }
    Ok(metadata)
}
