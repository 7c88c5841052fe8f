//! `meerkatctl vcard ...`: vcard-temp (XEP-0054), as the JSON object of MongooseIM's API.

mod display_name;
mod fields;
mod single_field;

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use xmpp_core::{Element, Stanza, Type, ns};

use self::single_field::VcardField;
use super::account::User;
use super::shared::account_data::{
    hosted_account, module_error, provision_account, query_as, require_feature,
};
use super::shared::json_arg::Json;
use super::shared::text::one_line;
use super::shared::{args, as_user};
use crate::rule::Effect::{Change, Read};
use crate::rule::{Rule, Target};
use crate::{Admin, Code, Dispatcher, Refusal};

/// The commands of `meerkatctl vcard`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum VcardCommand {
    /// Show an account's vCard
    ///
    /// Empty values, and elements that XEP-0054 does not define, are omitted. If PEP is enabled,
    /// the photo is the account's avatar (XEP-0398).
    GetVcard(User),
    /// Replace an account's vCard
    ///
    /// Each `tags` lists flags of XEP-0054, such as HOME, WORK and PREF. An unknown key or tag is
    /// an error.
    ///
    /// If PEP is enabled, a first photo with `binValue` (Base64) is published as the avatar, and
    /// further photos are not kept. A vCard without `photo` keeps the avatar, and an empty list
    /// removes it.
    SetVcard(SetVcard),
    /// Print the text of one element of an account's vCard
    GetField(VcardField),
    /// Set the text of one element of an account's vCard, and keep the others
    SetField {
        #[command(flatten)]
        #[serde(flatten)]
        field: VcardField,
        /// The new text
        #[arg(long)]
        text: String,
    },
    /// Set the name that an account's contacts see
    SetDisplayName {
        /// The account's JID
        #[arg(long, value_name = "JID")]
        user: String,
        /// The new name; an empty one removes it
        #[arg(long)]
        name: String,
    },
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("vcard/getVcard", Read, &[Target::Account("user")])
        .for_user_as_client()
        .on_site(),
    Rule::manage("vcard/setVcard", Change, &[Target::Account("user")])
        .for_own_account()
        .ignores_key()
        .on_site(),
    Rule::manage("vcard/getField", Read, &[Target::Account("user")]),
    Rule::manage("vcard/setField", Change, &[Target::Account("user")]).ignores_key(),
    Rule::manage("vcard/setDisplayName", Change, &[Target::Account("user")])
        .ignores_key()
        .on_site(),
];

/// Arguments of `setVcard`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetVcard {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The vCard as a JSON object, with keys such as formattedName, nickname and email
    #[arg(long, value_name = "JSON")]
    pub vcard: Json<VcardInput>,
}

/// A vCard that is not validated yet.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct VcardInput(
    #[cfg_attr(
        feature = "schemas",
        schemars(schema_with = "fields::schema::reference")
    )]
    Map<String, Value>,
);

/// A vCard, with keys such as `formattedName`, `nickname` and `email`. Empty fields are omitted.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct Vcard(
    #[cfg_attr(feature = "schemas", schemars(schema_with = "fields::schema::of_card"))]
    Map<String, Value>,
);

impl fmt::Display for Vcard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = |(key, value): (&String, &Value)| match value {
            Value::String(text) => format!("{key}  {}", one_line(text)),
            other => format!("{key}  {}", one_line(&other.to_string())),
        };
        let lines: Vec<String> = self.0.iter().map(line).collect();
        f.write_str(&lines.join("\n"))
    }
}

impl VcardCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::GetVcard(User { user }) => to.single(|admin| get(admin, user)),
            Self::SetVcard(arguments) => to.single(|admin| set(admin, arguments)),
            Self::GetField(field) => to.single(|admin| single_field::get(admin, field)),
            Self::SetField { field, text } => {
                to.single(|admin| single_field::set(admin, field, text))
            }
            Self::SetDisplayName { user, name } => {
                to.single(|admin| display_name::set(admin, user, name))
            }
        }
    }
}

async fn get(admin: &Admin, user: String) -> Result<Vcard, Refusal> {
    require_module(admin)?;
    let jid = args::account(&user)?;
    args::served_domain(admin, jid.domain())?;
    let card = match &admin.user {
        Some(reader) => as_user::get(admin, reader, &jid, Element::new("vCard", ns::VCARD)).await?,
        None => read(admin, &hosted_account(admin, &user).await?).await?,
    };
    if card.elements().next().is_none() {
        let why = format!("{jid} has no vCard");
        return Err(Refusal::new(Code::NotFound, why));
    }
    Ok(Vcard(fields::to_json(&card)))
}

async fn set(admin: &Admin, SetVcard { user, vcard }: SetVcard) -> Result<Vcard, Refusal> {
    require_module(admin)?;
    let Json(VcardInput(vcard)) = vcard;
    let card = fields::to_xml(&vcard)
        .map_err(|error| Refusal::new(Code::BadRequest, error.to_string()))?;
    let account = provision_account(admin, &user).await?;
    if let Some(user) = &admin.user {
        // The message filter checks it like a client's.
        let iq = Stanza::iq(Type::Set, "user")
            .with_from(user.jid())
            .with_to(user.jid());
        let reply = as_user::request(admin, iq.with_child(&card)).await?;
        reply.map_err(|error| module_error(user.as_str(), error))?;
    } else {
        query_as(admin, &account, Type::Set, &card).await?;
    }
    let mut stored = read(admin, &account).await?;
    // The avatar (XEP-0398) survives a vCard without a photo, so that a backend which only sets
    // names does not delete it. An empty list is an explicit request.
    let removes_photo = vcard.get("photo") == Some(&Value::Array(Vec::new()));
    if removes_photo && stored.find("PHOTO", ns::VCARD).is_some() {
        query_as(admin, &account, Type::Set, &avatar_removal()).await?;
        stored = read(admin, &account).await?;
    }
    Ok(Vcard(fields::to_json(&stored)))
}

async fn read(admin: &Admin, account: &meerkat_storage::Account) -> Result<Element, Refusal> {
    let empty = Element::new("vCard", ns::VCARD);
    let card = query_as(admin, account, Type::Get, &empty).await?;
    Ok(card.unwrap_or(empty))
}

/// Builds the request that disables an avatar (XEP-0084 section 3.5).
fn avatar_removal() -> Element {
    let metadata = Element::new("metadata", ns::AVATAR_METADATA);
    let publish = Element::new("publish", ns::PUBSUB)
        .attr("node", ns::AVATAR_METADATA)
        .child(Element::new("item", ns::PUBSUB).child(metadata));
    Element::new("pubsub", ns::PUBSUB).child(publish)
}

fn require_module(admin: &Admin) -> Result<(), Refusal> {
    require_feature(admin, ns::VCARD, "modules.vcard.enabled")
}
