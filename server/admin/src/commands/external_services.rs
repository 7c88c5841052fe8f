//! `meerkatctl externalServices ...`: External Service Discovery (XEP-0215), for backends that give
//! TURN credentials to their own clients.

use std::fmt;

use meerkat_base::random::random_id;
use meerkat_modules::ServiceList;
use meerkat_services::turn::Holder;
use serde::{Deserialize, Serialize};
use xmpp_core::Element;
use xmpp_core::date::{format_utc, parse_utc};

use super::shared::account_data::require_feature;
use super::shared::args;
use crate::rule::Effect::ReadPrivate;
use crate::rule::Rule;
use crate::rule::Target::Scope;
use crate::{Admin, Dispatcher, ItemSender, Refusal, SecretField};

const EXTERNAL_SERVICES: &str = "urn:xmpp:extdisco:2";

/// The commands of `meerkatctl externalServices`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum ExternalServicesCommand {
    /// List the STUN and TURN servers, with new temporary credentials
    ///
    /// The username is the expiry time, followed by a random text where MongooseIM has the domain.
    /// On the built-in TURN server, each result has its own quota, and no ban ends it.
    GetServices(GetServices),
}

pub(super) const RULES: &[Rule] = &[Rule::manage(
    "externalServices/getServices",
    ReadPrivate,
    &[Scope("domain")],
)
.ad_hoc(false)];

/// Arguments of `getServices`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GetServices {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// List only the services of this type, such as stun or turn
    #[arg(long = "type", value_name = "TYPE")]
    #[serde(rename = "type")]
    pub type_: Option<String>,
}

/// A STUN or TURN server.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct ExternalService {
    host: String,
    #[serde(rename = "type")]
    type_: String,
    port: u16,
    transport: String,
    username: Option<String>,
    password: Option<SecretField>,
    /// The time at which the credentials expire, in seconds since the Unix epoch.
    expires: Option<u64>,
}

impl fmt::Display for ExternalService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}  {}", self.host, self.port, self.type_)?;
        write!(f, ", {}", self.transport)?;
        if let (Some(username), Some(password)) = (&self.username, &self.password) {
            write!(f, ", username {username}, password {password}")?;
        }
        match self.expires {
            Some(seconds) => write!(f, ", expires {}", format_utc(seconds * 1000)),
            None => Ok(()),
        }
    }
}

impl ExternalServicesCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::GetServices(arguments) => to.list(|admin, items| list(admin, arguments, items)),
        }
    }
}

async fn list(
    admin: &Admin,
    GetServices { domain, type_ }: GetServices,
    mut items: ItemSender<'_, ExternalService>,
) -> Result<(), Refusal> {
    let needs = "modules.turn.enabled, or an entry in modules.external_services.services";
    require_feature(admin, EXTERNAL_SERVICES, needs)?;
    let domain = args::served_domain(admin, &domain)?;
    let config = admin.node.config();
    let list = ServiceList {
        config: &config,
        turn: admin.node.turn.as_deref(),
        // The backend passes them on to one of its users, who gets a quota of their own.
        holder: Holder::without_account(&domain, &random_id()),
        namespace: EXTERNAL_SERVICES,
        now: admin.node.router.now(),
    };
    let services: Vec<_> = list.elements().iter().map(describe).collect();
    for service in services {
        if type_.as_ref().is_none_or(|wanted| *wanted == service.type_) {
            items.send(service).await?;
        }
    }
    Ok(())
}

fn describe(service: &Element) -> ExternalService {
    let text = |name| service.attribute(name).map(str::to_owned);
    let port = service.attribute("port").and_then(|port| port.parse().ok());
    let expires = service.attribute("expires").and_then(parse_utc);
    ExternalService {
        host: text("host").unwrap_or_default(),
        type_: text("type").unwrap_or_default(),
        port: port.unwrap_or_default(),
        transport: text("transport").unwrap_or_default(),
        username: text("username"),
        password: text("password").map(SecretField),
        expires: expires.map(|time| time / 1000),
    }
}
