//! Client state indication (XEP-0352): announced here. A client's `<active/>` and `<inactive/>` are no
//! stanzas, so that they and what is held because of them are `c2s`'s.

use std::sync::Arc;

use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use xmpp_core::{Element, ns};

pub struct Csi;

impl Module for Csi {
    fn name(&self) -> &'static str {
        "csi"
    }

    fn install(self: Arc<Self>, host: &mut RegistryBuilder) {
        host.stream_feature(Element::new("csi", ns::CSI));
    }
}
