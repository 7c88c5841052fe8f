//! The presence and the joined rooms of an account's sessions, which only their own nodes know.

use std::collections::{BTreeSet, HashMap};

use meerkat_node::commands::REPORT_JOINED_ROOMS;
use meerkat_router::peers::DESCRIBE_BATCH_SIZE;
use serde::{Deserialize, Serialize};

use super::lookup::of_user;
use super::presence::{find_status, no_response};
use crate::commands::shared::text::display_fields;
use crate::{Admin, ItemSender, Refusal};

/// The statuses that a session can have (RFC 6121 section 4.7.2.1).
pub const STATUSES: [&str; 6] = ["available", "away", "chat", "dnd", "xa", "unavailable"];

/// An entry of `listUserPresence`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct SessionPresence {
    /// The session's full JID.
    user: String,
    /// `available`, `away`, `chat`, `dnd`, `xa` or `unavailable`.
    status: String,
    /// Null for an unavailable session.
    priority: Option<i8>,
    /// The first 1,024 characters of the status text.
    text: String,
}

display_fields!(SessionPresence: user, status as "", priority, text);

pub(super) async fn list_presence(
    admin: &Admin,
    user: String,
    mut items: ItemSender<'_, SessionPresence>,
) -> Result<(), Refusal> {
    for batch in of_user(admin, &user).await?.chunks(DESCRIBE_BATCH_SIZE) {
        let mut known = HashMap::new();
        for status in STATUSES {
            if known.len() < batch.len() {
                let found = find_status(admin, batch, status).await?;
                known.extend(found.into_iter().map(|(id, rest)| (id, (status, rest))));
            }
        }
        for session in batch {
            let (status, priority, text) = match known.remove(&session.id) {
                Some((status, rest)) => (status, rest.priority, rest.text),
                // Its `<show/>` is not a standard one, or has changed between the queries.
                None => ("available", None, String::new()),
            };
            let entry = SessionPresence {
                user: session.jid.to_string(),
                status: status.to_owned(),
                priority,
                text,
            };
            items.send(entry).await?;
        }
    }
    Ok(())
}

pub(super) async fn list_rooms(
    admin: &Admin,
    user: String,
    mut items: ItemSender<'_, String>,
) -> Result<(), Refusal> {
    let mut rooms = BTreeSet::new();
    for session in of_user(admin, &user).await? {
        let (node, number) = (session.id.node, &session.id.number);
        let joined = admin.node.command_on(node, REPORT_JOINED_ROOMS, number);
        let joined = joined.await.ok_or_else(|| no_response(admin, node))?;
        rooms.extend(joined.iter().map(ToString::to_string));
    }
    for room in rooms {
        items.send(room).await?;
    }
    Ok(())
}
