//! `meerkatctl private ...`: Private XML Storage (XEP-0049).

use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Type, ns};

use super::shared::account_data::{hosted_account, provision_account, query_as, require_feature};
use super::stanza;
use crate::rule::Effect::{Change, ReadPrivate};
use crate::rule::Rule;
use crate::rule::Target::Account;
use crate::{Admin, Code, Dispatcher, Refusal};

/// The commands of `meerkatctl private`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum PrivateCommand {
    /// Print an element of an account's private storage; it is empty if none is stored
    GetPrivate(GetPrivate),
    /// Store an element in an account's private storage
    ///
    /// The limits limits.private_bytes and limits.private_elements apply. If PEP is enabled, the
    /// element of `storage:bookmarks` is converted to and from PEP Native Bookmarks (XEP-0402).
    /// Elements with the same namespace and different names are separate, whereas MongooseIM keeps
    /// one for each namespace.
    SetPrivate(SetPrivate),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("private/getPrivate", ReadPrivate, &[Account("user")]).for_own_account(),
    Rule::manage("private/setPrivate", Change, &[Account("user")])
        .for_own_account()
        .ignores_key(),
];

/// Arguments of `getPrivate`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GetPrivate {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The element's name
    #[arg(long, value_name = "NAME")]
    pub element: String,
    /// The element's namespace
    #[arg(long = "nameSpace", value_name = "NAMESPACE")]
    pub name_space: String,
}

/// Arguments of `setPrivate`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetPrivate {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// One XML element with a namespace. It replaces the stored one of that name and namespace
    #[arg(long = "elementString", value_name = "XML")]
    pub element_string: String,
}

impl PrivateCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::GetPrivate(arguments) => to.single(|admin| get(admin, arguments)),
            Self::SetPrivate(arguments) => to.single(|admin| set(admin, arguments)),
        }
    }
}

async fn get(admin: &Admin, arguments: GetPrivate) -> Result<String, Refusal> {
    require_module(admin)?;
    let wanted = Element::new(&arguments.element, &arguments.name_space);
    // The name is not escaped, so markup in it would change the request.
    let parsed = Element::parse_input(wanted.to_xml().as_bytes(), admin.node.config().limits.xml());
    if !parsed.is_ok_and(|parsed| parsed == wanted) {
        return Err(bad("the element's name or namespace is not valid in XML"));
    }
    let query = query(wanted)?;
    let account = hosted_account(admin, &arguments.user).await?;
    let result = query_as(admin, &account, Type::Get, &query).await?;
    let elements = result.iter().flat_map(Element::elements);
    Ok(elements.map(Element::to_xml).collect())
}

async fn set(admin: &Admin, arguments: SetPrivate) -> Result<String, Refusal> {
    require_module(admin)?;
    let limits = admin.node.config().limits.xml();
    let element = Element::parse_input(arguments.element_string.as_bytes(), limits);
    let element = element.map_err(|error| {
        let why = error.text.as_deref().unwrap_or(error.condition.as_str());
        let why = format!("elementString is not one XML element within the limits: {why}");
        Refusal::new(stanza::code_of(&error, Code::BadRequest), why)
    })?;
    let xml = element.to_xml();
    let query = query(element)?;
    let account = provision_account(admin, &arguments.user).await?;
    query_as(admin, &account, Type::Set, &query).await?;
    Ok(xml)
}

/// Wraps an element, which must have its own namespace (XEP-0049 section 2.3).
fn query(element: Element) -> Result<Element, Refusal> {
    match element.ns() {
        "" | ns::PRIVATE => Err(bad("the element must have a namespace of its own")),
        _ => Ok(Element::new("query", ns::PRIVATE).child(element)),
    }
}

fn require_module(admin: &Admin) -> Result<(), Refusal> {
    require_feature(admin, ns::PRIVATE, "modules.private.enabled")
}

fn bad(why: &str) -> Refusal {
    Refusal::new(Code::BadRequest, why)
}
