//! Finds messages on behalf of a sender: the target of a reply or a reaction, and a sent message.

use meerkat_services::conversation::Reply;
use meerkat_services::conversation::reference::{has_content, sender_ids};
use xmpp_core::Jid;

use super::MessageAddress;
use super::archive::Archive;
use crate::commands::muc::target::Target;
use crate::{Admin, Code, Refusal};

/// A chat or a room, as one of its senders sees it.
pub(crate) struct Conversation {
    from: Jid,
    to: Jid,
    /// Whether `to` is a room of this server.
    pub is_room: bool,
}

/// The message to which a new one refers.
pub(crate) struct TargetMessage {
    /// The ID and the author by which clients know it.
    pub reference: Reply,
    pub stanza_id: String,
    pub is_removed: bool,
}

impl Conversation {
    pub fn new(admin: &Admin, from: &Jid, to: &Jid) -> Conversation {
        Conversation {
            from: from.clone(),
            to: to.clone(),
            is_room: Conversation::is_room(admin, to),
        }
    }

    /// Returns whether a JID is that of a room of this server, which need not exist.
    pub fn is_room(admin: &Admin, jid: &Jid) -> bool {
        jid.is_bare() && jid.local().is_some() && admin.node.router.has_rooms_at(jid.domain())
    }

    /// Finds a message of this conversation by its stanza ID or its `id`.
    pub async fn find_target(&self, admin: &Admin, id: String) -> Result<TargetMessage, Refusal> {
        if self.is_room {
            self.check_room_access(admin).await?;
        } else if self.from.local().is_none() {
            let why = "a domain has no archive, so its messages cannot refer to earlier ones";
            return Err(Refusal::new(Code::BadRequest, why));
        }
        if id.is_empty() {
            let why = "the ID of the message to refer to must not be empty";
            return Err(Refusal::new(Code::BadRequest, why));
        }
        let address = self.address(id);
        let archive = Archive::open(admin, &address.archive).await?;
        let message = archive.find(&address).await?;
        let (original, is_removed) = (&message.original, message.is_removed());
        let mut parties = original.stanza.from.iter().chain(&original.stanza.to);
        let is_here = self.is_room || parties.any(|jid| jid.bare_str() == self.to.bare_str());
        if !is_here || !(is_removed || has_content(&original.stanza)) {
            let why = format!(
                "the archive of {} has no message {}",
                archive.jid, address.id
            );
            return Err(Refusal::new(Code::NotFound, why));
        }
        let stanza_id = archive.stanza_id(original);
        // Clients know a message by its room's stanza ID, and in a chat by its origin ID if it has
        // one (XEP-0461 section 4.1, XEP-0444 section 4.2).
        let mut own_ids = sender_ids(&original.stanza);
        let id = match message.client_id() {
            _ if self.is_room => Some(stanza_id.clone()),
            Some(id) if own_ids.contains(&id) => own_ids.pop(),
            corrected => corrected,
        };
        let id = id.ok_or_else(|| {
            let why = "the message has no `id` to which another could refer";
            Refusal::new(Code::BadRequest, why)
        })?;
        if !self.is_room && archive.is_taken_over(&message, &id).await? {
            let why = "a later message has the same `id`, so clients could not tell which is meant";
            return Err(Refusal::new(Code::BadRequest, why));
        }
        // In a room this is the occupant's JID, which does not reveal the real one.
        let author = original.stanza.from.as_ref().map(Jid::to_string);
        Ok(TargetMessage {
            reference: Reply { id, author },
            stanza_id,
            is_removed,
        })
    }

    /// Returns the stanza ID of the message that a command has sent with this generated `id`, if
    /// the archive has it.
    pub async fn stanza_id_of(&self, admin: &Admin, id: &str) -> Result<Option<String>, Refusal> {
        let address = self.address(id.to_owned());
        let search = async {
            let archive = Archive::open(admin, &address.archive).await?;
            let message = archive.find(&address).await?;
            Ok::<_, Refusal>(archive.stanza_id(&message.original))
        };
        match search.await {
            Err(refusal) if refusal.is_temporary() => Err(refusal),
            found => Ok(found.ok()),
        }
    }

    /// A caller without rights for the room's domain may search it only if the sender may.
    async fn check_room_access(&self, admin: &Admin) -> Result<(), Refusal> {
        let jid = self.to.bare();
        if admin.user.is_none() && admin.check_may_act_for(&jid).is_ok() {
            return Ok(());
        }
        let sender = Admin {
            user: Some(self.from.bare()),
            ..admin.clone()
        };
        let room = Target {
            admin: &sender,
            jid,
        };
        room.check_archive_access().await.map(drop)
    }

    fn address(&self, id: String) -> MessageAddress {
        let (archive, with) = if self.is_room {
            (&self.to, None)
        } else {
            (&self.from, Some(self.to.bare_str().to_owned()))
        };
        MessageAddress {
            archive: archive.bare_str().to_owned(),
            id,
            with,
            sender: None,
        }
    }
}
