//! vCard4 (XEP-0292) is stored in a PEP node. This module serves the IQ protocol of the XEP's
//! earlier versions from that node.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use xmpp_core::{Condition, Element, ns};

use crate::pubsub::{Pubsub, Request};

pub struct Vcard4(pub Arc<Pubsub>);

impl Module for Vcard4 {
    fn name(&self) -> &'static str {
        "vcard4"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::VCARD4, Scope::Account);
        registry.answer_iq(ns::VCARD4, Scope::Account, self);
    }
}

impl AnswerIq for Vcard4 {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let element = |name| Element::new(name, ns::PUBSUB);
        let action = if iq.is_set {
            element("publish").child(
                element("item")
                    .attr("id", "current")
                    .child(iq.query.clone()),
            )
        } else {
            element("items").attr("max_items", "1")
        };
        let query = element("pubsub").child(action.attr("node", ns::VCARD4_NODE));
        MaybeReady::later(async move {
            let mut request = Request::of_iq(&self.0, iq, router)?;
            let answer = request.answer(&query, iq.is_set).await;
            iq.then(request.send_notifications());
            let answer = answer.or_else(|error| {
                if error.condition == Condition::ItemNotFound {
                    Ok(None)
                } else {
                    Err(error)
                }
            })?;
            let card = std::iter::successors(answer.as_ref(), |parent| parent.elements().next())
                .find(|child| child.ns() == ns::VCARD4);
            Ok((!iq.is_set).then(|| card.cloned().unwrap_or(Element::new("vcard", ns::VCARD4))))
        })
    }
}
