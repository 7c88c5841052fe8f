//! `meerkatctl console`

use meerkat_config::{AdminRole, AdminService};
use meerkat_node::listener_text::url;
use serde::{Deserialize, Serialize};

use crate::commands::shared::text::display_fields;
use crate::commands::token::{self, CreateToken};
use crate::{Admin, Code, Refusal, SecretField};

const TOKEN_HOURS: u32 = 8;

/// The result of `console`. Its text is only the link.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct ConsoleLink {
    /// The link. The token is in its fragment, which browsers do not send to any server.
    url: SecretField,
    /// The token's name.
    name: String,
    /// The time at which the token expires.
    expires: Option<String>,
}

display_fields!(ConsoleLink: url);

pub(super) async fn create_link(admin: &Admin) -> Result<ConsoleLink, Refusal> {
    let needed = [AdminService::Console, AdminService::Api];
    let mut listeners = admin.listening.admin.iter();
    let found = listeners.find(|(_, listener)| {
        let is_served = |service: &AdminService| listener.serves.contains(service);
        needed.iter().all(is_served)
    });
    let Some((address, listener)) = found else {
        let why = "no open listener serves both \"console\" and \"api\"; check [[listen.admin]], and whether its port was in use at startup";
        return Err(Refusal::new(Code::Disabled, why));
    };
    let arguments = CreateToken {
        // The console recognizes this prefix, and revokes such a token when its user signs out.
        name: format!("{}{:08x}", token::CONSOLE_PREFIX, rand::random::<u32>()),
        role: AdminRole::Admin.as_str().to_owned(),
        domain: Vec::new(),
        days: None,
        hours: Some(TOKEN_HOURS),
    };
    let created = token::create(admin, arguments).await?;
    let base = url(address, listener.tls);
    Ok(ConsoleLink {
        url: SecretField(format!("{base}console/#token={}", created.token)),
        name: created.name,
        expires: created.expires,
    })
}
