//! Ad-hoc commands of the domain (XEP-0050): those that modules have registered, and the operator's.

use std::sync::Arc;

use xmpp_core::ns;

use crate::commands;
use crate::module_registry::{Module, RegistryBuilder, Scope};
use crate::router::Router;
use crate::router::hooks::{Answer, AnswerIq, Iq, IqResult};

pub struct DomainCommands;

impl Module for DomainCommands {
    fn name(&self) -> &'static str {
        "commands"
    }

    fn install(self: Arc<Self>, host: &mut RegistryBuilder) {
        host.feature(ns::COMMANDS, Scope::Server);
        host.answer_iq(ns::COMMANDS, Scope::Server, self);
    }
}

impl AnswerIq for DomainCommands {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> Answer<'a, IqResult> {
        Answer::later(async move { commands::execute(&router.modules().commands(), iq, router).await })
    }
}
