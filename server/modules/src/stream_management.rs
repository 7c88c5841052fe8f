//! Advertises Stream Management (XEP-0198). Its elements are not stanzas, so `xmpp-core` and `c2s`
//! implement the rest.

use std::sync::Arc;

use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use xmpp_core::{Element, ns};

pub struct StreamManagement;

impl Module for StreamManagement {
    fn name(&self) -> &'static str {
        "stream management"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.stream_feature(Element::new("sm", ns::SM));
    }
}
