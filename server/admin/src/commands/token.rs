//! `meerkatctl token ...`

use clap::builder::{PossibleValuesParser, TypedValueParser};
use meerkat_base::time::Millis;
use meerkat_config::AdminRole;
use meerkat_config::words::Word;
use meerkat_services::admin_tokens::{self, StoredToken, TOKENS};
use meerkat_services::api_credentials::{Derived, end_created_by, hand_over};
use meerkat_storage::invites::ApiCredential;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::shared::args;
use super::shared::text::{counted, display_fields};
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::Recorded;
use crate::{Admin, Code, Dispatcher, HttpLogin, ItemSender, Refusal, SecretField};

const MAX_TOKENS: usize = 10_000;
const MAX_DOMAINS: usize = 100;
const MAX_NAME_BYTES: usize = 64;
const HOUR: Millis = 3_600_000;
/// The name of a console link's token is this prefix and eight hexadecimal digits.
pub(super) const CONSOLE_PREFIX: &str = "console-";

/// The commands of `meerkatctl token`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum TokenCommand {
    /// Create a token for the HTTP API. It is shown only once
    ///
    /// The database has only the token's hash. Creating a token also deletes the expired ones. An
    /// empty list of domains is an error.
    ///
    /// Removing or adding a domain takes it out of every token within five seconds, and deletes a
    /// token that has no other domain, so a token never applies to a later domain with the same
    /// name. Disabling a domain does not change its tokens.
    Create(CreateToken),
    /// List the tokens, without their secrets
    ///
    /// Nodes store the time of a token's last command once a minute, and when they stop.
    List {},
    /// Revoke a token, and the invitations, reset links and tokens that it has created. Other nodes
    /// may accept it for five more seconds
    ///
    /// If the token no longer exists, the command still revokes what it has created. A token that
    /// revokes its creator stays valid.
    Revoke {
        /// The token's name
        #[arg(long)]
        name: String,
        /// Keep what the token has created, if you replace it as a routine
        #[arg(long)]
        #[serde(
            default,
            rename = "keepCreated",
            skip_serializing_if = "std::ops::Not::not"
        )]
        keep_created: bool,
    },
    /// Resume the tokens that a restore has suspended
    Resume {},
}

pub(super) const RULES: &[Rule] = &[
    Rule::admin(
        "token/create",
        Change,
        &[Recorded("name"), Recorded("role"), Recorded("domain")],
    ),
    Rule::admin("token/list", Read, &[]),
    Rule::admin("token/revoke", Change, &[Recorded("name")]),
    Rule::admin("token/resume", Change, &[]),
];

/// Arguments of `token create`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CreateToken {
    /// The name in the audit log, of letters, digits, dots, hyphens and underscores
    #[arg(long)]
    pub name: String,
    /// The token's role
    #[arg(long, value_parser = PossibleValuesParser::new(AdminRole::WORDS).map(String::from))]
    pub role: String,
    /// Limit the role to this domain and its services; all domains if omitted
    #[arg(long)]
    pub domain: Vec<String>,
    /// The number of days until the token expires; never if omitted
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=36_500))]
    pub days: Option<u32>,
    /// The number of hours until the token expires
    #[arg(long, conflicts_with = "days", value_parser = clap::value_parser!(u32).range(1..=876_000))]
    pub hours: Option<u32>,
}

/// The result of `token create`. Its text is only the token, for `TOKEN=$(meerkatctl ...)`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct NewToken {
    /// The token's name.
    pub name: String,
    /// The secret, for the header `Authorization: Bearer`.
    pub token: SecretField,
    /// The time of expiry, or null if the token does not expire.
    pub expires: Option<String>,
}

display_fields!(NewToken: token);

/// An entry of `token list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct TokenEntry {
    name: String,
    role: String,
    /// The domains to which the role is limited, or null if it is not limited.
    domains: Option<Vec<String>>,
    created: String,
    expires: Option<String>,
    expired: bool,
    /// The time of the token's last command, or null if none is recorded. A command on another node
    /// appears within a minute.
    #[serde(rename = "lastUsed")]
    last_used: Option<String>,
    /// Whether a restore has suspended the token.
    #[serde(default)]
    suspended: bool,
    /// The token or user of the HTTP API that has created the token, as named in the audit log.
    #[serde(default, rename = "createdBy")]
    created_by: Option<String>,
}

display_fields!(
    TokenEntry: name, role, domains, created, expires, expired, last_used as "lastUsed", suspended,
    created_by as "createdBy"
);

/// The result of `token revoke`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RevokedToken {
    name: String,
    message: String,
    /// The number of its invitations and password reset links that were revoked.
    #[serde(default)]
    links: u64,
    /// The names of the tokens that were revoked with it.
    #[serde(default)]
    derived: Vec<String>,
}

display_fields!(RevokedToken: message);

impl TokenCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Create(arguments) => to.single(|admin| create(admin, arguments)),
            Self::List {} => to.list(list),
            Self::Revoke { name, keep_created } => {
                to.single(move |admin| revoke(admin, name, keep_created))
            }
            Self::Resume {} => to.single(resume),
        }
    }
}

pub(super) async fn create(admin: &Admin, arguments: CreateToken) -> Result<NewToken, Refusal> {
    let router = &admin.node.router;
    let mut token = admin_tokens::generate();
    let record = new_record(admin, &arguments, &token, admin.api_credential().await?)?;
    let name = arguments.name;
    check_name(&name)?;
    make_room(admin).await?;
    let insert = |stored: &mut Option<StoredToken>| {
        stored.take_if(|old| old.has_expired(record.created));
        stored.get_or_insert_with(|| record.clone()).clone()
    };
    let stored = TOKENS.update(router, &name, insert).await?;
    if stored.hash != record.hash {
        let has_same_rights = (&stored.role, &stored.domains) == (&record.role, &record.domains);
        if !has_same_rights || !admin.follows_interrupted_attempt(stored.created) {
            let why = format!("the token {name} already exists");
            return Err(Refusal::new(Code::Exists, why));
        }
        token.clear();
    }
    admin.confirm(&record.credential).await?;
    admin.node.tokens.announce().await;
    Ok(NewToken {
        name,
        token: SecretField(token),
        expires: stored.expires.map(format_utc),
    })
}

fn new_record(
    admin: &Admin,
    arguments: &CreateToken,
    token: &str,
    credential: Option<ApiCredential>,
) -> Result<StoredToken, Refusal> {
    let bad = |why: String| Err(Refusal::new(Code::BadRequest, why));
    if arguments.role.parse::<AdminRole>().is_err() {
        return bad(format!("there is no role {}", arguments.role));
    }
    if arguments.domain.len() > MAX_DOMAINS {
        return bad(format!("a token can have at most {MAX_DOMAINS} domains"));
    }
    let domains = arguments.domain.iter();
    let domains = domains.map(|domain| args::served_domain(admin, domain));
    let domains: Vec<String> = domains.collect::<Result<_, _>>()?;
    let days = arguments.days.map(|days| Millis::from(days) * 24);
    let hours = days.or(arguments.hours.map(Millis::from));
    let now = admin.node.router.now();
    let until = credential.as_ref().and_then(ApiCredential::until);
    Ok(StoredToken {
        hash: admin_tokens::hash(token),
        role: arguments.role.clone(),
        domains: (!domains.is_empty()).then_some(domains),
        created: now,
        expires: (hours
            .map(|hours| now + hours * HOUR)
            .into_iter()
            .chain(until))
        .min(),
        last_used: None,
        credential,
        suspended: false,
    })
}

/// Returns whether a token is an operator's session in the console. What the operator creates there
/// must outlast the session, and so ends only if someone else revokes the token.
pub(crate) fn is_console_link(name: &str, token: &StoredToken) -> bool {
    let is_random = |id: &str| id.len() == 8 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    name.strip_prefix(CONSOLE_PREFIX).is_some_and(is_random)
        && !matches!(token.credential, Some(ApiCredential::Token { .. }))
}

fn check_name(name: &str) -> Result<(), Refusal> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || ".-_".contains(c);
    if (1..=MAX_NAME_BYTES).contains(&name.len()) && name.chars().all(is_allowed) {
        return Ok(());
    }
    let why = format!(
        "a token's name must have 1 to {MAX_NAME_BYTES} ASCII letters, digits, dots, hyphens or underscores"
    );
    Err(Refusal::new(Code::BadRequest, why))
}

/// Deletes the expired tokens, and fails if too many remain.
async fn make_room(admin: &Admin) -> Result<(), Refusal> {
    let router = &admin.node.router;
    let now = router.now();
    let mut valid = 0;
    for (name, token) in TOKENS.read_all(router.store()).await? {
        if token.has_expired(now) {
            let delete = |stored: &mut Option<StoredToken>| {
                stored.take_if(|token| token.has_expired(now));
            };
            TOKENS.update(router, &name, delete).await?;
        } else {
            valid += 1;
        }
    }
    if valid >= MAX_TOKENS {
        let why = format!("there can be at most {MAX_TOKENS} tokens");
        return Err(Refusal::new(Code::Limit, why));
    }
    Ok(())
}

async fn list(admin: &Admin, mut items: ItemSender<'_, TokenEntry>) -> Result<(), Refusal> {
    let router = &admin.node.router;
    for (name, token) in TOKENS.read_all(router.store()).await? {
        let last_used = token.last_used.max(admin.token_uses.pending(&token.hash));
        let entry = TokenEntry {
            name,
            last_used: last_used.map(format_utc),
            expired: token.has_expired(router.now()),
            suspended: token.suspended,
            created_by: token.credential.map(|credential| match credential {
                ApiCredential::Token { name, .. } => format!("token:{name}"),
                ApiCredential::User { name, .. } => format!("user:{name}"),
            }),
            role: token.role,
            domains: token.domains,
            created: format_utc(token.created),
            expires: token.expires.map(format_utc),
        };
        items.send(entry).await?;
    }
    Ok(())
}

async fn revoke(admin: &Admin, name: String, keep_created: bool) -> Result<RevokedToken, Refusal> {
    check_name(&name)?;
    let node = &*admin.node;
    let own = match &admin.caller_login {
        Some(HttpLogin::Token(hash)) => Some(hash.as_str()),
        _ => None,
    };
    let revoked = TOKENS.replace(&node.router, &name, None).await?;
    let is_sign_out = (revoked.as_ref())
        .is_some_and(|token| own == Some(token.hash.as_str()) && is_console_link(&name, token));
    let hash = revoked.as_ref().map(|token| token.hash.clone());
    let ended = async {
        let ended = if keep_created || is_sign_out {
            Derived {
                hashes: Vec::from_iter(hash),
                ..Derived::default()
            }
        } else {
            end_created_by((name.as_str(), hash), own, &node.invites, &node.router).await?
        };
        let creator = revoked.as_ref().and_then(|token| token.credential.as_ref());
        if let Some(heir @ ApiCredential::Token { .. }) = creator {
            hand_over(&ended.hashes, heir, &node.invites, &node.router).await?;
        }
        Ok::<_, Refusal>(ended)
    };
    let ended = ended.await;
    node.tokens.announce().await;
    let Derived {
        links,
        names: tokens,
        ..
    } = ended?;
    let mut message = format!("The token {name} was revoked");
    if links > 0 || !tokens.is_empty() {
        let count = counted(links, "link");
        message += &format!(
            ", with {count} and {}",
            counted(tokens.len() as u64, "token")
        );
        message += " that it had created";
        message.extend(tokens.iter().map(|name| format!("\n  {name}")));
    } else if revoked.is_none() {
        let why = format!("there is no token {name}");
        return Err(Refusal::new(Code::NotFound, why));
    }
    Ok(RevokedToken {
        name,
        message,
        links,
        derived: tokens,
    })
}

async fn resume(admin: &Admin) -> Result<String, Refusal> {
    let router = &admin.node.router;
    let resume = |stored: &mut Option<StoredToken>| {
        (stored.as_mut()).is_some_and(|token| std::mem::take(&mut token.suspended))
    };
    let mut resumed = 0;
    for (name, token) in TOKENS.read_all(router.store()).await? {
        if token.suspended && TOKENS.update(router, &name, resume).await? {
            resumed += 1;
        }
    }
    admin.node.tokens.announce().await;
    Ok(format!("Resumed {}", counted(resumed, "token")))
}
