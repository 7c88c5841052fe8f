//! Reads and changes a MUC room's configuration through its form (XEP-0045 section 10.2).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{BareJid, Element, Jid, ns};

use super::Room;
use super::missing::MissingAccounts;
use super::mongooseim_config::{NamedChanges, NamedConfig};
use super::target::Target;
use crate::commands::shared::json_arg::Json;
use crate::commands::shared::text::display_fields;
use crate::{Admin, Code, Refusal};

/// Arguments of `changeRoomConfiguration`.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct ChangeConfig {
    #[command(flatten)]
    room: Room,
    /// A field as printed by getRoomConfig, such as membersonly=1; may be repeated
    #[arg(long, value_name = "FIELD=VALUE", required_unless_present = "config")]
    set: Vec<String>,
    /// The settings under MongooseIM's names, such as {"title":"Hall","membersOnly":true}
    #[arg(long, value_name = "JSON", conflicts_with = "set")]
    config: Option<Json<NamedChanges>>,
}

/// The result of `getRoomConfig`. Its message has one `FIELD=VALUE` per line.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct RoomConfigResult {
    /// The fields of the configuration form, without the prefix `muc#roomconfig_`.
    config: BTreeMap<String, String>,
    #[serde(flatten)]
    named: NamedConfig,
    message: String,
}

display_fields!(RoomConfigResult: message);

/// The result of `changeRoomConfiguration`, with the configuration after the change.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct ChangedConfig {
    jid: String,
    #[serde(flatten)]
    named: NamedConfig,
    /// The keys of the argument `config` whose values are not supported and had no effect.
    ignored: Vec<String>,
    #[serde(flatten)]
    missing: MissingAccounts,
    message: String,
}

display_fields!(ChangedConfig: message);

/// A room's configuration form.
pub(super) struct ConfigForm(Vec<ConfigField>);

struct ConfigField {
    /// The variable without its `muc#roomconfig_` prefix.
    name: String,
    element: Element,
    /// The values, separated by commas.
    values: String,
}

pub(super) async fn show(admin: &Admin, room: Room) -> Result<RoomConfigResult, Refusal> {
    let form = ConfigForm::read(&room.find(admin)?).await?;
    let named = NamedConfig::new(&form);
    let mut fields = form.0;
    // Scripts compare this output, so omit the `pubsub` line for rooms without a linked PubSub
    // node.
    fields.retain(|field| field.name != "pubsub" || !field.values.is_empty());
    let lines: Vec<String> = fields
        .iter()
        .map(|field| format!("{}={}", field.name, field.values))
        .collect();
    Ok(RoomConfigResult {
        config: fields
            .into_iter()
            .map(|field| (field.name, field.values))
            .collect(),
        named,
        message: lines.join("\n"),
    })
}

pub(super) async fn change(
    admin: &Admin,
    arguments: ChangeConfig,
) -> Result<ChangedConfig, Refusal> {
    let room = arguments.room.find(admin)?;
    let form = ConfigForm::read(&room).await?;
    let changes = arguments.config.map_or_default(|json| json.0);
    let mut settings = changes.to_settings(&NamedConfig::new(&form));
    settings.extend(arguments.set);
    let submitted = form.submit(&settings)?;
    let listed: Vec<BareJid> = ["muc#roomconfig_roomadmins", "muc#roomconfig_roomowners"]
        .into_iter()
        .filter_map(|name| Submitted(&submitted).values(name))
        .flatten()
        .filter_map(|jid| Some(Jid::parse(jid.trim()).ok()?.bare()))
        .collect();
    let change = room.set(submitted, "configured").await?;
    let mut change = change.report_missing(admin, &listed).await;
    let named = NamedConfig::new(&ConfigForm::read(&room).await?);
    let ignored = changes.ignored(&named);
    if !ignored.is_empty() {
        change.message += &format!("; not supported and ignored: {}", ignored.join(", "));
    }
    Ok(ChangedConfig {
        jid: change.jid,
        named,
        ignored,
        missing: change.missing,
        message: change.message,
    })
}

impl ConfigForm {
    pub fn new(form: &Element) -> ConfigForm {
        let named = |field: &Element| {
            let var = field.attribute("var")?;
            Some(ConfigField {
                name: var
                    .strip_prefix("muc#")?
                    .trim_start_matches("roomconfig_")
                    .to_owned(),
                element: field.clone(),
                values: Submitted(form).values(var)?.join(","),
            })
        };
        ConfigForm(form.elements().filter_map(named).collect())
    }

    async fn read(room: &Target<'_>) -> Result<ConfigForm, Refusal> {
        let query = room.get(Element::new("query", ns::MUC_OWNER)).await?;
        let form = Submitted::within(&query);
        Ok(form.map_or(ConfigForm(Vec::new()), |form| ConfigForm::new(form.0)))
    }

    /// Returns the values of a field, separated by commas.
    pub fn value(&self, name: &str) -> &str {
        let field = self.0.iter().find(|field| field.name == name);
        field.map_or("", |field| &field.values)
    }

    /// Returns the form to submit for settings of the form `FIELD=VALUE`.
    pub fn submit(&self, settings: &[String]) -> Result<Element, Refusal> {
        let mut form = Element::new("x", ns::DATA_FORMS).attr("type", "submit");
        for setting in settings {
            let found = setting.split_once('=').and_then(|(name, text)| {
                let mut fields = self.0.iter();
                let field = fields.find(|field| field.name.eq_ignore_ascii_case(name))?;
                Some((&field.element, text))
            });
            let (field, text) = found.ok_or_else(|| {
                Refusal::new(
                    Code::BadRequest,
                    format!("{setting} is not FIELD=VALUE with a field that getRoomConfig prints"),
                )
            })?;
            let [type_, var] =
                ["type", "var"].map(|name| field.attribute(name).unwrap_or_default());
            let values = text
                .split(|letter| letter == ',' && type_.ends_with("multi"))
                .filter(|text| !text.is_empty());
            form.push(forms::field(type_, var, "").children(values.map(forms::value)));
        }
        Ok(form)
    }
}
