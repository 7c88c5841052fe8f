//! Ad-Hoc Commands (XEP-0050) on the domain: those that modules register, and the admin commands.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady, ad_hoc};
use xmpp_core::ns;

pub struct DomainCommands;

impl Module for DomainCommands {
    fn name(&self) -> &'static str {
        "commands"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::COMMANDS, Scope::Server);
        registry.answer_iq(ns::COMMANDS, Scope::Server, self);
    }
}

impl AnswerIq for DomainCommands {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(
            async move { ad_hoc::execute(&router.modules().commands(), iq, router).await },
        )
    }
}
