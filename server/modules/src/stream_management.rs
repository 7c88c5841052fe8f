//! Stream management (XEP-0198): announced here. Its elements are no stanzas, so that all the rest of
//! it is `xmpp-core`'s and `c2s`'s.

use std::sync::Arc;

use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use xmpp_core::{Element, ns};

pub struct StreamManagement;

impl Module for StreamManagement {
    fn name(&self) -> &'static str {
        "stream management"
    }

    fn install(self: Arc<Self>, host: &mut RegistryBuilder) {
        host.stream_feature(Element::new("sm", ns::SM));
    }
}
