//! `meerkatctl device ...`

use meerkat_services::devices::sessions_of;
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::date::format_utc;

use super::account::User;
use super::mam::account;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed};

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum DeviceCommand {
    /// List the devices that have logged in to an account with SASL2
    List(User),
    /// Revoke a device's tokens and push registrations, and close its sessions
    Revoke {
        /// The account's JID
        #[arg(long, value_name = "JID")]
        user: String,
        /// The device id, as shown by `device list`
        #[arg(long)]
        id: String,
    },
}

impl DeviceCommand {
    pub(crate) async fn run(self, admin: &Admin, output: &mut Output) -> CommandResult {
        let (DeviceCommand::List(User { user }) | DeviceCommand::Revoke { user, .. }) = &self;
        let account = account(admin, user).await?;
        let devices = &admin.node.c2s.devices;
        if let DeviceCommand::Revoke { id, .. } = &self {
            let revoked = devices.revoke(&account.jid, account.number, id).await?;
            let device = revoked.ok_or_else(|| {
                Refusal::new(
                    Code::NotFound,
                    format!("{} has no device {id}", account.jid),
                )
            })?;
            let advice = if device.password.is_some() {
                ". It has logged in with the password: change the password to lock it out"
            } else {
                ""
            };
            return done(
                json!({ "password": device.password.is_some(), "message": format!("The device {id} was logged out{advice}") }),
            );
        }
        for (id, device) in devices.list(&account.jid, account.number).await? {
            let listed = json!({
                "id": id,
                "software": device.software,
                "name": device.name,
                "firstSeen": format_utc(device.first_seen),
                "lastSeen": format_utc(device.last_seen),
                "connected": !sessions_of(&admin.node.router, &account.jid, &id).is_empty(),
                "token": device.has_token(),
                "password": device.password.is_some(),
            });
            output.item(listed).await?;
        }
        listed()
    }
}
