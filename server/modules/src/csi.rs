//! Advertises Client State Indication (XEP-0352). `<active/>` and `<inactive/>` are not stanzas, so
//! `c2s` handles them and buffers stanzas for inactive clients.

use std::sync::Arc;

use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use xmpp_core::{Element, ns};

pub struct Csi;

impl Module for Csi {
    fn name(&self) -> &'static str {
        "csi"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.stream_feature(Element::new("csi", ns::CSI));
    }
}
