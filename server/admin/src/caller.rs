//! The identity and the rights of the caller of a command.

use std::net::IpAddr;

use cluster::SessionId;
use meerkat_base::string_enum;
use meerkat_config::AdminRole;
use xmpp_core::BareJid;

use super::{HttpLogin, IdempotencyKey};

/// An authenticated caller. Front ends create it, and [`super::Admin::run`] enforces its rights.
#[derive(Debug, Clone)]
pub struct Caller {
    /// The name in audit records, such as `token:billing` or an administrator's JID.
    pub name: String,
    /// The front end that received the command.
    pub interface: Interface,
    /// The client's IP address, if it connected over a network.
    pub address: Option<IpAddr>,
    /// The caller's role.
    pub role: AdminRole,
    /// The normalized domains to which the role is limited, or `None` if it is not limited.
    pub domains: Option<Vec<String>>,
    /// The account of a user, who has only the rights of its XMPP client. `None` for an operator.
    pub account: Option<BareJid>,
    /// Whether the caller has authenticated with the admin password of its domain.
    pub is_domain_admin: bool,
    /// The session that has sent an ad-hoc command.
    pub session: Option<SessionId>,
    /// The credentials of an HTTP request.
    pub login: Option<HttpLogin>,
    /// The key of the current request.
    pub idempotency_key: Option<IdempotencyKey>,
}

string_enum! {
    /// A front end of the admin commands.
    pub enum Interface {
        /// The control socket of `meerkatctl`.
        Socket = "socket",
        /// Ad-Hoc Commands (XEP-0050).
        AdHoc = "ad-hoc",
        /// The HTTP API.
        Http = "http",
        /// The pages below `/admin/`, which accept only the commands with a `SiteRule`.
        Site = "site",
        /// MongooseIM's GraphQL API.
        Graphql = "graphql",
        /// MongooseIM's admin REST API.
        MongooseimRest = "mongooseim-rest",
        /// ejabberd's HTTP API.
        Ejabberd = "ejabberd",
    }
}

impl Caller {
    /// Returns a caller with all rights.
    pub fn unrestricted(name: impl Into<String>, interface: Interface) -> Caller {
        Caller {
            name: name.into(),
            interface,
            address: None,
            role: AdminRole::Admin,
            domains: None,
            account: None,
            is_domain_admin: false,
            session: None,
            login: None,
            idempotency_key: None,
        }
    }

    /// Returns the user of an account. It has no role in any domain, even if it is in
    /// `general.admins`.
    pub fn user(
        account: BareJid,
        login: HttpLogin,
        interface: Interface,
        address: IpAddr,
    ) -> Caller {
        Caller {
            name: account.to_string(),
            interface,
            address: Some(address),
            role: AdminRole::Monitor,
            domains: Some(Vec::new()),
            account: Some(account),
            is_domain_admin: false,
            session: None,
            login: Some(login),
            idempotency_key: None,
        }
    }

    /// Returns the account of an administrator who runs a command from its client or on the site.
    pub fn administrator(&self) -> Option<BareJid> {
        let name =
            matches!(self.interface, Interface::AdHoc | Interface::Site).then_some(&self.name)?;
        BareJid::parse(name).ok()
    }

    /// Returns whether the caller has the role `admin` for all domains.
    pub fn is_unrestricted(&self) -> bool {
        self.role == AdminRole::Admin && self.domains.is_none()
    }
}
