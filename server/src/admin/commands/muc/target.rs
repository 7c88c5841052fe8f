//! Sends the stanzas of an operator's command to a room, and reads the room's responses.

use meerkat_config::MUC_LABEL;
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{BareJid, Element, Stanza, Type, ns};

use super::{RoomChange, RoomUserEntry};
use crate::admin::commands::args;
use crate::admin::{Admin, Code, ItemSender, Refusal};

/// A room whose JID has been validated.
pub(super) struct Target<'a> {
    pub admin: &'a Admin,
    pub jid: BareJid,
}

/// A field of a room's configuration form.
pub(super) struct ConfigField {
    /// The variable without its `muc#roomconfig_` prefix.
    pub name: String,
    element: Element,
    /// The values, separated by commas.
    pub values: String,
}

impl Target<'_> {
    async fn request(
        &self,
        from: Option<String>,
        stanza: Stanza,
    ) -> Result<Option<Element>, Refusal> {
        let node = &self.admin.node;
        let from = from.map_or(Ok(self.jid.jid()), |from| args::address(&from))?;
        node.rooms
            .command(&self.jid, from, stanza, &node.router)
            .await
            .map_err(Refusal::from_service)
    }

    async fn get(&self, query: Element) -> Result<Element, Refusal> {
        Ok(self
            .request(None, Stanza::iq(Type::Get, "operator").with_child(&query))
            .await?
            .unwrap_or(query))
    }

    pub async fn set(&self, child: Element, outcome: &str) -> Result<RoomChange, Refusal> {
        let namespace = if child.ns() == ns::MUC_ADMIN {
            ns::MUC_ADMIN
        } else {
            ns::MUC_OWNER
        };
        self.send(
            None,
            Stanza::iq(Type::Set, "operator")
                .with_child(&Element::new("query", namespace).child(child)),
            outcome,
        )
        .await
    }

    pub async fn send(
        &self,
        from: Option<String>,
        stanza: Stanza,
        outcome: &str,
    ) -> Result<RoomChange, Refusal> {
        self.request(from, stanza).await?;
        tracing::info!(room = %self.jid, "operator ran a room command: {outcome}");
        Ok(RoomChange {
            jid: self.jid.to_string(),
            message: format!("{}: {outcome}", self.jid),
        })
    }

    pub async fn create(&self, owner: &str, nick: Option<String>) -> Result<RoomChange, Refusal> {
        let node = &self.admin.node;
        let owner = args::address(owner)?.bare();
        if !self.jid.domain().starts_with(MUC_LABEL) {
            return Err(Refusal::new(
                Code::BadAddress,
                "MUC Light rooms can only be created by clients",
            ));
        }
        if node.router.is_served(owner.domain()) {
            args::find_account(self.admin, owner.as_str()).await?;
        }
        // An invalid nick must not leave a room behind.
        if let Some(nick) = nick.as_deref().filter(|nick| !nick.is_empty()) {
            meerkat_modules::muc::nick::address(&self.jid, nick).map_err(Refusal::from_service)?;
        }
        node.rooms
            .create(&self.jid, &owner, &node.router)
            .await
            .map_err(Refusal::from_service)?;
        let item = Element::new("item", ns::MUC_ADMIN)
            .attr("jid", owner.as_str())
            .attr("affiliation", "owner");
        self.set(
            item.attr_opt("nick", nick),
            &format!("created with owner {owner}"),
        )
        .await
    }

    pub async fn list(
        &self,
        attribute: &str,
        values: Vec<&str>,
        mut items: ItemSender<'_, RoomUserEntry>,
    ) -> Result<(), Refusal> {
        for value in values {
            let mut after = Some(String::new());
            while let Some(last) = after {
                let set =
                    Element::new("set", ns::RSM).child(Element::new("after", ns::RSM).text(&last));
                let page = self
                    .get(
                        Element::new("query", ns::MUC_ADMIN)
                            .child(Element::new("item", ns::MUC_ADMIN).attr(attribute, value))
                            .child(set),
                    )
                    .await?;
                after = page
                    .find("set", ns::RSM)
                    .and_then(|set| set.find("last", ns::RSM))
                    .map(Element::content);
                let entries: Vec<RoomUserEntry> = page
                    .elements()
                    .filter(|item| item.name() == "item")
                    .map(describe_user)
                    .collect();
                for entry in entries {
                    items.send(entry).await?;
                }
            }
        }
        Ok(())
    }

    pub async fn config(&self) -> Result<Vec<ConfigField>, Refusal> {
        let query = self.get(Element::new("query", ns::MUC_OWNER)).await?;
        let Some(form) = Submitted::within(&query) else {
            return Ok(Vec::new());
        };
        let named = |field: &Element| {
            let var = field.attribute("var")?;
            Some(ConfigField {
                name: var
                    .strip_prefix("muc#")?
                    .trim_start_matches("roomconfig_")
                    .to_owned(),
                element: field.clone(),
                values: form.values(var)?.join(","),
            })
        };
        Ok(form.0.elements().filter_map(named).collect())
    }

    pub async fn configure(&self, settings: &[String]) -> Result<RoomChange, Refusal> {
        let fields = self.config().await?;
        let mut form = Element::new("x", ns::DATA_FORMS).attr("type", "submit");
        for setting in settings {
            let found = setting.split_once('=').and_then(|(name, text)| {
                let field = fields
                    .iter()
                    .find(|field| field.name.eq_ignore_ascii_case(name))?;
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
        // Existing scripts enable or disable archiving with `enablelogging`.
        let [logging, archiving] = [
            "muc#roomconfig_enablelogging",
            "muc#roomconfig_enablearchiving",
        ];
        if let (Some(values), None) = (
            Submitted(&form).values(logging),
            Submitted(&form).values(archiving),
        ) {
            form.push(
                forms::field("boolean", archiving, "").children(values.iter().map(forms::value)),
            );
        }
        self.set(form, "configured").await
    }
}

fn describe_user(item: &Element) -> RoomUserEntry {
    let attribute = |name| item.attribute(name).map(str::to_owned);
    RoomUserEntry {
        jid: attribute("jid").unwrap_or_default(),
        affiliation: attribute("affiliation").unwrap_or_default(),
        nick: attribute("nick"),
        role: attribute("role"),
    }
}
