//! Creating, configuring, purging and deleting nodes (sections 8.1 to 8.5).

use std::collections::BTreeSet;

use meerkat_base::random::random_id;
use meerkat_router::hooks::IqResult;
use meerkat_storage::pubsub::{NodeChange, Removal};
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{Element, StanzaError, ns};

use super::{Request, name_in, store_error};
use crate::pubsub::config::{Field, NodeConfig};
use crate::pubsub::unsupported;

const URI_BYTES: usize = 4_096;

impl Request {
    pub(super) async fn create(
        &mut self,
        create: &Element,
        configure: Option<&Element>,
    ) -> IqResult {
        let name = name_in(create).map_or_else(|_| random_id(), str::to_owned);
        let mut node = self
            .find_or_new(&name, || {
                StanzaError::forbidden().with_text("you may not create nodes here")
            })
            .await?;
        if node.exists() {
            return Err(StanzaError::conflict().with_text("the node already exists"));
        }
        let config = NodeConfig::clone(&node.config).with_form(
            configure,
            node.is_personal(),
            &self.limits,
        )?;
        let change = node.configure(config, &self.limits);
        self.commit(&node, change).await?;
        Ok(Some(Element::new("create", ns::PUBSUB).attr("node", name)))
    }

    /// Returns the configuration form of a node, or the form with the defaults.
    pub(super) async fn configuration(&mut self, action: &Element) -> IqResult {
        let name = action.attribute("node");
        let is_own = self.from.bare() == self.service;
        let config = match action.name() {
            "configure" => NodeConfig::clone(&self.owned(action).await?.config),
            _ if self.owner.is_some() && !is_own => return Err(StanzaError::forbidden()),
            _ => NodeConfig::default_for(name.unwrap_or_default(), is_own),
        };
        let mut groups: BTreeSet<String> = config
            .text(Field::RosterGroups)
            .lines()
            .map(str::to_owned)
            .collect();
        if let Some(owner) = self.owner.as_ref().filter(|_| is_own) {
            groups.extend(
                self.router
                    .store()
                    .roster(owner.number)
                    .await
                    .map_err(store_error)?
                    .items
                    .into_iter()
                    .flat_map(|item| item.groups),
            );
        }
        let form = config.form(
            self.owner.is_some().then_some(&Vec::from_iter(groups)),
            &self.limits,
        );
        Ok(Some(
            Element::new(action.name(), ns::PUBSUB_OWNER)
                .attr_opt("node", name)
                .child(form),
        ))
    }

    pub(super) async fn configure(&mut self, configure: &Element) -> IqResult {
        let mut node = self.owned(configure).await?;
        if !Submitted::within(configure)
            .ok_or_else(|| StanzaError::bad_request().with_text("the form is missing"))?
            .is_cancelled()
        {
            let config = NodeConfig::clone(&node.config).with_form(
                Some(configure),
                node.is_personal(),
                &self.limits,
            )?;
            let change = node.configure(config, &self.limits);
            self.commit(&node, change).await?;
        }
        Ok(None)
    }

    pub(super) async fn purge(&mut self, purge: &Element) -> IqResult {
        let node = self.owned(purge).await?;
        if node.max_items() == 0 {
            return Err(unsupported("persistent-items"));
        }
        self.commit(
            &node,
            NodeChange {
                removal: Removal::Items,
                ..node.change(&self.limits)
            },
        )
        .await
        .map(|()| None)
    }

    pub(super) async fn delete(&mut self, delete: &Element) -> IqResult {
        let mut node = self.owned(delete).await?;
        let change = match delete
            .find("redirect", ns::PUBSUB_OWNER)
            .and_then(|redirect| redirect.attribute("uri"))
        {
            None => NodeChange {
                removal: Removal::Node,
                ..node.change(&self.limits)
            },
            Some(uri) if uri.len() > URI_BYTES => return Err(forms::unreadable("uri")),
            Some(uri) => {
                let mut config = NodeConfig::clone(&node.config);
                config.redirect_uri = Some(uri.to_owned());
                NodeChange {
                    removal: Removal::Contents,
                    ..node.configure(config, &self.limits)
                }
            }
        };
        self.commit(&node, change).await.map(|()| None)
    }
}
