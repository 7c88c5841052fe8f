//! The commands that `muc` and `muc_light` share: batches of members, and moderation.

pub(crate) mod members;
pub(crate) mod moderation;

use meerkat_modules::muc::management::RoomOperation;
use xmpp_core::Element;

use crate::commands::muc::target::{self, Target};
use crate::commands::muc_light;
use crate::{Admin, Refusal};

/// The category through which a command was called.
#[derive(Clone, Copy)]
pub enum RoomKind {
    Muc,
    Light,
}

impl RoomKind {
    /// Checks that the JID is that of a room of this kind. The room need not exist.
    pub fn find<'a>(self, admin: &'a Admin, room: &str) -> Result<Target<'a>, Refusal> {
        let jid = target::room_jid(room)?;
        match self {
            RoomKind::Muc => target::check_service(admin, jid.domain())?,
            RoomKind::Light => muc_light::check_service(admin, jid.domain())?,
        }
        Ok(Target { admin, jid })
    }
}

async fn execute(room: &Target<'_>, operation: RoomOperation) -> Result<Option<Element>, Refusal> {
    room.request(None, operation.to_stanza()).await
}
