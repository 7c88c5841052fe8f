//! A direct invitation (XEP-0249) that has the room as its sender, for a backend without an inviter.

use meerkat_base::random::random_id;
use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Stanza, StanzaError, Type, ns};

use super::{Reason, Room};
use crate::commands::shared::args;
use crate::commands::shared::outgoing::{self, SendAs};
use crate::commands::shared::text::display_fields;
use crate::commands::stanza;
use crate::{Admin, Code, Refusal};

/// Arguments of `sendDirectInvitation`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct DirectInvitation {
    #[command(flatten)]
    room: Room,
    /// The JID of the invitee
    #[arg(long, value_name = "JID")]
    recipient: String,
    #[command(flatten)]
    reason: Reason,
    /// The password to include in the invitation
    #[arg(long)]
    password: Option<String>,
}

/// The result of `sendDirectInvitation`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct SentInvitation {
    /// The ID of the message.
    id: String,
    message: String,
}

display_fields!(SentInvitation: message);

pub(super) async fn send(
    admin: &Admin,
    arguments: DirectInvitation,
) -> Result<SentInvitation, Refusal> {
    let room = arguments.room.find(admin)?;
    let (from, to) = (room.jid.jid(), args::address(&arguments.recipient)?);
    if to.local().is_none() || admin.node.router.has_rooms_at(to.domain()) {
        let why = format!("the recipient {to} is not a user");
        return Err(Refusal::new(Code::BadAddress, why));
    }
    room.stored().await?;
    let invitation = Element::new("x", ns::CONFERENCE)
        .attr("jid", from.as_str())
        .attr_opt("password", arguments.password)
        .attr_opt("reason", arguments.reason.reason);
    let sent = SentInvitation {
        id: random_id(),
        message: format!("{from}: {to} was invited"),
    };
    let message = Stanza::message(Type::None)
        .with_id(&sent.id)
        .with_from(from.clone())
        .with_to(to.clone())
        .with_child(&invitation);
    stanza::check_recipient(admin, &from, &to).await?;
    let message = stanza::validated(&message, admin)?;
    let outcome = outgoing::send(admin, message, SendAs::ServerForOperator).await;
    outcome.map_err(StanzaError::from)?;
    Ok(sent)
}
