//! `message react`: sets one user's reactions to a message (XEP-0444).

use meerkat_config::HostedService;
use meerkat_services::conversation::content::{check_reactions, with_reactions};
use serde::{Deserialize, Serialize};
use xmpp_core::{Jid, Stanza, Type};

use super::Conversation;
use crate::commands::muc::posting::Poster;
use crate::commands::muc::target::Target;
use crate::commands::shared::text::display_fields;
use crate::commands::shared::{args, message_id};
use crate::commands::stanza::{self, SendOptions};
use crate::{Admin, Code, Refusal, Subject};

/// Arguments of `react`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct React {
    /// The account that reacts
    #[arg(long, value_name = "JID")]
    from: String,
    /// The room, or the other party of the chat
    #[arg(long, value_name = "JID")]
    to: String,
    /// The message's stanza ID in the archive of the room or of `from`, or its `id`
    #[arg(long)]
    id: String,
    /// All of the account's emoji for this message, at most 32; may be repeated. None removes them
    #[arg(long, value_name = "EMOJI")]
    #[serde(default)]
    reactions: Vec<String>,
}

/// The result of `react`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct SentReactions {
    /// The stanza ID of the message to which the account has reacted.
    stanza_id: String,
    /// The `id` of the stanza that was sent.
    id: String,
    message: String,
}

display_fields!(SentReactions: message);

pub(super) async fn react(admin: &Admin, arguments: React) -> Result<SentReactions, Refusal> {
    let from = args::account(args::address(&arguments.from)?.bare_str())?.jid();
    let to = args::address(&arguments.to)?;
    check_reactions(&arguments.reactions)?;
    let conversation = Conversation::new(admin, &from, &to);
    let target = conversation.find_target(admin, arguments.id).await?;
    if target.is_removed && !arguments.reactions.is_empty() {
        let why = "the message cannot get reactions, because it was removed";
        return Err(Refusal::new(Code::BadRequest, why));
    }
    let result = SentReactions {
        message: format!("The reactions of {from} were set"),
        stanza_id: target.stanza_id,
        id: message_id::generate(admin),
    };
    let message = |type_| {
        let message = Stanza::message(type_).with_id(&result.id);
        with_reactions(message, &target.reference.id, &arguments.reactions)
    };
    if conversation.is_room {
        let room = Target {
            admin,
            jid: to.bare(),
        };
        let poster = Poster::User(sender_in(&room, &from).await?);
        let sent = room.post_with_result(poster, message(Type::Groupchat), &result);
        sent.await.map_err(|refusal| match refusal.subject {
            Some(Subject::Occupant) => not_in_room(&room, &from),
            _ => refusal,
        })?;
        return Ok(result);
    }
    let message = stanza::validated(&message(Type::Chat).with_from(from).with_to(to), admin)?;
    let key = admin.key_for(&message, &result).await?;
    let sent = stanza::send_with_key(admin, message, SendOptions::default(), key).await?;
    // A user's rejected stanza is otherwise reported only to its sessions.
    match sent.rejected {
        Some(condition) => {
            let why = format!("the stanza was rejected: {condition}");
            Err(Refusal::new(Code::BadStanza, why))
        }
        None => Ok(result),
    }
}

/// Returns the JID that sends to the room. In MUC, clients attribute a reaction to an occupant, so
/// it needs a session in the room.
async fn sender_in(room: &Target<'_>, account: &Jid) -> Result<Jid, Refusal> {
    let router = &room.admin.node.router;
    if router.has_service_at(room.jid.domain(), HostedService::MucLight) {
        return Ok(account.clone());
    }
    let session = room.session_of(&account.bare()).await?;
    session.ok_or_else(|| not_in_room(room, account))
}

fn not_in_room(room: &Target<'_>, account: &Jid) -> Refusal {
    let why = format!("{account} is not in the room {}", room.jid);
    Refusal::new(Code::NotAllowed, why).about(Subject::Occupant)
}
