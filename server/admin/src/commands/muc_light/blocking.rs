//! An account's MUC Light block list: the rooms to which it cannot be added, and the users who
//! cannot add it to a room (MUC Light section 4.5).

use meerkat_config::HostedService;
use meerkat_modules::muc::operator;
use serde::{Deserialize, Serialize};
use xmpp_core::Element;

use super::{LightUser, check_service, find_user, namespace, provision_user, set_request};
use crate::commands::shared::args;
use crate::commands::shared::json_arg::Json;
use crate::commands::shared::outgoing::{self, SendAs};
use crate::commands::shared::text::display_fields;
use crate::commands::stanza;
use crate::{Admin, ItemSender, Refusal};

/// Arguments of `setBlockingList`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct SetBlocking {
    #[command(flatten)]
    user: LightUser,
    /// The changes, such as [{"entityType":"USER","entity":"tybalt@example.com","action":"DENY"}]
    #[arg(long, value_name = "JSON")]
    items: Json<Vec<BlockingItem>>,
}

/// An entry of a MUC Light block list, or a change to it.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct BlockingItem {
    entity_type: BlockedEntityType,
    /// The JID of the user or room.
    entity: String,
    /// Default: `DENY`.
    action: Option<BlockingAction>,
}

/// The kind of JID in a block list.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "UPPERCASE")]
enum BlockedEntityType {
    User,
    Room,
}

/// `DENY` adds an entry to a block list, and `ALLOW` removes it.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "UPPERCASE")]
enum BlockingAction {
    Allow,
    Deny,
}

/// The result of `setBlockingList`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct BlockingChange {
    /// The account.
    jid: String,
    message: String,
}

display_fields!(BlockingChange: message);

impl BlockedEntityType {
    fn element_name(self) -> &'static str {
        match self {
            BlockedEntityType::User => "user",
            BlockedEntityType::Room => "room",
        }
    }
}

display_fields!(BlockingItem: entity, entity_type.element_name() as "");

pub(super) async fn list(
    admin: &Admin,
    user: LightUser,
    mut items: ItemSender<'_, BlockingItem>,
) -> Result<(), Refusal> {
    let account = find_user(admin, &user.user).await?;
    let store = admin.node.router.store();
    for (kind, entity) in operator::light_block_list(store, account.number).await? {
        let item = BlockingItem {
            entity_type: match &*kind {
                "room" => BlockedEntityType::Room,
                _ => BlockedEntityType::User,
            },
            entity,
            action: Some(BlockingAction::Deny),
        };
        items.send(item).await?;
    }
    Ok(())
}

pub(super) async fn set(admin: &Admin, arguments: SetBlocking) -> Result<BlockingChange, Refusal> {
    let account = provision_user(admin, &arguments.user.user).await?.jid;
    let config = admin.node.config();
    let service = args::address(&config.service_domain(HostedService::MucLight, account.domain()))?;
    check_service(admin, service.domain())?;
    let namespace = namespace("blocking");
    let mut changes = Vec::new();
    for item in arguments.items.0 {
        let action = match item.action {
            Some(BlockingAction::Allow) => "allow",
            Some(BlockingAction::Deny) | None => "deny",
        };
        let change = Element::new(item.entity_type.element_name(), &namespace)
            .attr("action", action)
            .text(args::address(&item.entity)?.bare_str());
        changes.push(change);
    }
    let request = set_request(&namespace, changes)
        .with_from(account.jid())
        .with_to(service);
    let request = stanza::validated(&request, admin)?;
    let sent = outgoing::send(admin, request, SendAs::Operator).await;
    sent.map_err(|rejection| Refusal::from_service(rejection.into()))?;
    Ok(BlockingChange {
        jid: account.to_string(),
        message: format!("{account}: the MUC Light block list was updated"),
    })
}
