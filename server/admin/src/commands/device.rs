//! `meerkatctl device ...`

use std::fmt;

use meerkat_services::devices::push;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::account::User;
use super::shared::args;
use super::shared::text::{attributes, display_fields, field, flag};
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::Account;
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl device`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum DeviceCommand {
    /// List the devices that have logged in to an account with SASL2, its other push registrations,
    /// its app passwords and its browser sessions
    List(User),
    /// Revoke a device, an app password or a browser session, with its tokens, push registrations
    /// and sessions
    Revoke {
        /// The account's JID
        #[arg(long, value_name = "JID")]
        user: String,
        /// The device id, as shown by `device list`
        #[arg(long)]
        id: String,
    },
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("device/list", Read, &[Account("user")]).on_site(),
    Rule::manage("device/revoke", Change, &[Account("user")]).on_site(),
];

/// An entry of `device list`. For a push registration of no known device, `name` is the resource
/// that enabled it, and the times are empty. The ID of an app password starts with `password/`, and
/// that of a browser session with `browser/`.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct DeviceEntry {
    id: String,
    software: String,
    name: String,
    first_seen: String,
    last_seen: String,
    connected: bool,
    /// Whether the device has a login token.
    token: bool,
    /// Whether the device has logged in with the password.
    password: bool,
    /// The push services that the device has enabled.
    push: Vec<String>,
}

impl fmt::Display for DeviceEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let attributes = attributes([
            flag("connected", self.connected),
            field("firstSeen", &self.first_seen),
            field("lastSeen", &self.last_seen),
            field("name", &self.name),
            flag("password", self.password),
            field("push", &self.push.join(" ")),
            field("software", &self.software),
            flag("token", self.token),
        ]);
        // Clients choose their device names, which must not be able to forge further lines.
        f.write_str(&format!("{}  {attributes}", self.id).replace('\n', " "))
    }
}

/// The result of `device revoke`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RevokedDevice {
    /// Whether the device has logged in with the password, and so can log in again.
    password: bool,
    message: String,
}

display_fields!(RevokedDevice: message);

impl DeviceCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::List(User { user }) => to.list(|admin, items| list(admin, user, items)),
            Self::Revoke { user, id } => to.single(|admin| revoke(admin, user, id)),
        }
    }
}

async fn list(
    admin: &Admin,
    user: String,
    mut items: ItemSender<'_, DeviceEntry>,
) -> Result<(), Refusal> {
    let account = args::find_account(admin, &user).await?;
    let devices = &admin.node.devices;
    let mut registrations = push::list(&admin.node.router, account.number).await?;
    for (id, device) in devices.list(&account.jid, account.number).await? {
        let own =
            registrations.extract_if(.., |registration| device.owns(&id, &registration.resource));
        let push = own.map(|own| own.service.to_string()).collect();
        let entry = DeviceEntry {
            push,
            connected: device.is_connected(&admin.node.router, &account.jid, &id),
            token: device.has_token(),
            password: device.password.is_some(),
            first_seen: format_utc(device.first_seen),
            last_seen: format_utc(device.last_seen),
            software: device.software,
            name: device.name,
            id,
        };
        items.send(entry).await?;
    }
    // A client without SASL2 identifies no device, but can still enable push notifications.
    for registration in registrations {
        let sessions = admin.node.router.cluster().find(&account.jid);
        let resource = Some(registration.resource.as_str());
        let entry = DeviceEntry {
            connected: sessions
                .iter()
                .any(|entry| entry.jid.resource() == resource),
            id: registration.id,
            name: registration.resource,
            push: vec![registration.service.to_string()],
            ..DeviceEntry::default()
        };
        items.send(entry).await?;
    }
    for issued in admin
        .node
        .access
        .issued(&account.jid, account.number)
        .await?
    {
        let kind = if issued.is_browser() {
            "Browser session"
        } else {
            "App password"
        };
        let entry = DeviceEntry {
            id: issued.id,
            name: issued.name,
            software: kind.to_owned(),
            first_seen: format_utc(issued.created),
            ..DeviceEntry::default()
        };
        items.send(entry).await?;
    }
    Ok(())
}

async fn revoke(admin: &Admin, user: String, id: String) -> Result<RevokedDevice, Refusal> {
    let account = args::find_account(admin, &user).await?;
    if push::revoke(&admin.node.router, &account.jid, account.number, &id).await? {
        let message = format!("The push registration {id} was removed");
        return Ok(RevokedDevice {
            password: false,
            message,
        });
    }
    let access = &admin.node.access;
    if access
        .revoke_issued(&account.jid, account.number, &id)
        .await?
    {
        return Ok(RevokedDevice {
            password: false,
            message: format!("{id} was revoked, and its sessions were closed"),
        });
    }
    let Some(device) = access
        .revoke_device(&account.jid, account.number, &id)
        .await?
    else {
        let why = format!("{} has no device {id}", account.jid);
        return Err(Refusal::new(Code::NotFound, why));
    };
    let password = device.password.is_some();
    let mut message = format!("The device {id} was logged out");
    if let Some(issued) = device.password.and_then(|grant| grant.issued) {
        message += &format!(". It has logged in with {issued}: revoke that to lock it out");
    } else if password {
        message += ". It has logged in with the password: change the password to lock it out";
    }
    Ok(RevokedDevice { password, message })
}
