//! All that the modules registered: hooks in their order, features, answers, services.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

use xmpp_core::{Element, ns};

use crate::hooks::ad_hoc::Commands;
use crate::hooks::{
    AnswerIq, OnAccountRemoval, OnAvatar, OnDelivered, OnOffline, OnPubsub, OnReceived, OnRemote,
    OnRooms, OnSent, OnSession, RegisterAccount,
};

/// The askers whom a handler answers, and about whom.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// A served domain is asked.
    Server,
    /// An account is asked, its own client's IQs without `to` included.
    Account,
    Both,
}

/// A module lists here everything that it adds, in one `install` function.
#[derive(Default)]
pub struct RegistryBuilder {
    registry: ModuleRegistry,
    /// The module being installed, for messages and for the table of hooks.
    module: &'static str,
    errors: Vec<String>,
}

#[derive(Default)]
pub struct ModuleRegistry {
    pub sent: Vec<(&'static str, Arc<dyn OnSent>)>,
    /// Called after `sent`, for messages of type `normal` only, so that they cost a chat message nothing.
    pub sent_normal: Vec<Arc<dyn OnSent>>,
    pub received: Vec<(&'static str, Arc<dyn OnReceived>)>,
    pub delivered: Vec<(&'static str, Arc<dyn OnDelivered>)>,
    pub offline: Vec<(&'static str, Arc<dyn OnOffline>)>,
    pub session: Vec<(&'static str, Arc<dyn OnSession>)>,
    pub remote: Vec<(&'static str, Arc<dyn OnRemote>)>,
    pub account_removal: Vec<Arc<dyn OnAccountRemoval>>,
    pub rooms: Option<Arc<dyn OnRooms>>,
    pub avatar: Vec<Arc<dyn OnAvatar>>,
    pub pubsub: Option<Box<dyn OnPubsub>>,
    /// By namespace of the query.
    pub server_iq: HashMap<&'static str, (&'static str, Arc<dyn AnswerIq>)>,
    pub account_iq: HashMap<&'static str, (&'static str, Arc<dyn AnswerIq>)>,
    /// The maker of accounts for clients that have none, if that is allowed.
    pub register: Option<(&'static str, Arc<dyn RegisterAccount>)>,
    /// Accounts have archives: what is in them carries its id.
    pub has_archives: bool,
    /// The identities of the domain and of each account.
    pub server_identities: Vec<Identity>,
    pub account_identities: Vec<Identity>,
    /// `var` of each disco feature of the domain, and of an account. Sorted, each once.
    pub server_features: Vec<&'static str>,
    pub account_features: Vec<&'static str>,
    /// Services beside the domain, each at an address of its own, by the first label of that.
    pub services: HashMap<&'static str, Service>,
    /// They come with the control socket, when the node is built already.
    pub operator_commands: OnceLock<Arc<dyn Commands>>,
    commands: Vec<Arc<dyn Commands>>,
    server_forms: Vec<Form>,
    server_nodes: Vec<Node>,
    features_after_login: Vec<StreamFeature>,
}

/// An identity in the words of the registry of disco categories.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Identity {
    pub category: &'static str,
    pub type_: &'static str,
    pub name: Option<&'static str>,
}

/// A service of each served domain, at `LABEL.DOMAIN`. DNS need know of it only for the sake of other servers.
#[derive(Default)]
pub struct Service {
    /// As disco shows it.
    pub name: &'static str,
    /// All stanzas for it go to [`ModuleRegistry::rooms`].
    pub has_rooms: bool,
    /// By namespace of the query, disco's included.
    pub iq: HashMap<&'static str, Arc<dyn AnswerIq>>,
    /// For messages to its domain. One that it passes is refused.
    pub message: Option<Arc<dyn OnReceived>>,
}

/// A disco extension of the domain (XEP-0128), an `x` of `jabber:x:data`; nothing where there is
/// nothing to say. Made each time, since a reload may change what it says.
type Form = Box<dyn Fn() -> Option<Element> + Send + Sync>;
/// The disco information under a node of the domain; nothing where the node is not known.
type Node = Box<dyn Fn(&ModuleRegistry, &str) -> Option<Element> + Send + Sync>;
type StreamFeature = Box<dyn Fn(&ModuleRegistry) -> Element + Send + Sync>;

/// A module installs itself into the registry.
pub trait Module: Send + Sync {
    /// As in the list of modules, and in the table of hooks.
    fn name(&self) -> &'static str;
    fn install(self: Arc<Self>, host: &mut RegistryBuilder);
}

impl RegistryBuilder {
    pub fn add(&mut self, module: Arc<dyn Module>) -> &mut RegistryBuilder {
        self.module = module.name();
        module.install(self);
        self
    }

    pub fn on_sent(&mut self, hook: Arc<dyn OnSent>) {
        self.registry.sent.push((self.module, hook));
    }

    /// The hook observes: its verdict is ignored.
    pub fn on_sent_normal(&mut self, hook: Arc<dyn OnSent>) {
        self.registry.sent_normal.push(hook);
    }

    pub fn on_received(&mut self, hook: Arc<dyn OnReceived>) {
        self.registry.received.push((self.module, hook));
    }

    pub fn on_delivered(&mut self, hook: Arc<dyn OnDelivered>) {
        self.registry.delivered.push((self.module, hook));
    }

    pub fn on_offline(&mut self, hook: Arc<dyn OnOffline>) {
        self.registry.offline.push((self.module, hook));
    }

    pub fn on_session(&mut self, hook: Arc<dyn OnSession>) {
        self.registry.session.push((self.module, hook));
    }

    pub fn on_remote(&mut self, hook: Arc<dyn OnRemote>) {
        self.registry.remote.push((self.module, hook));
    }

    pub fn on_account_removal(&mut self, hook: Arc<dyn OnAccountRemoval>) {
        self.registry.account_removal.push(hook);
    }

    pub fn on_rooms(&mut self, hook: Arc<dyn OnRooms>) {
        self.registry.rooms = Some(hook);
    }

    pub fn on_avatar(&mut self, hook: Arc<dyn OnAvatar>) {
        self.registry.avatar.push(hook);
    }

    pub fn on_pubsub(&mut self, hook: Box<dyn OnPubsub>) {
        self.registry.pubsub = Some(hook);
    }

    /// Ad-hoc commands of the domain.
    pub fn commands(&mut self, commands: Arc<dyn Commands>) {
        self.registry.commands.push(commands);
    }

    pub fn archives(&mut self) {
        self.registry.has_archives = true;
    }

    /// Two modules that claim one namespace are an error at start-up.
    pub fn answer_iq(&mut self, ns: &'static str, scope: Scope, hook: Arc<dyn AnswerIq>) {
        let ModuleRegistry {
            server_iq,
            account_iq,
            ..
        } = &mut self.registry;
        for (asked, table) in [(Scope::Server, server_iq), (Scope::Account, account_iq)] {
            if scope != asked && scope != Scope::Both {
                continue;
            }
            if let Some((other, _)) = table.insert(ns, (self.module, hook.clone())) {
                self.errors.push(format!(
                    "the modules {other} and {} both answer {ns}",
                    self.module
                ));
            }
        }
    }

    /// A disco feature of the domain, of each account, or of both (XEP-0313 section 7: clients look for
    /// some of them at the domain and for some at the own bare address).
    pub fn feature(&mut self, var: &'static str, scope: Scope) {
        if scope != Scope::Account {
            self.registry.server_features.push(var);
        }
        if scope != Scope::Server {
            self.registry.account_features.push(var);
        }
    }

    /// An identity of the domain, of each account, or of both.
    pub fn identity(&mut self, identity: Identity, scope: Scope) {
        if scope != Scope::Account {
            self.registry.server_identities.push(identity);
        }
        if scope != Scope::Server {
            self.registry.account_identities.push(identity);
        }
    }

    pub fn server_form(&mut self, form: impl Fn() -> Option<Element> + Send + Sync + 'static) {
        self.registry.server_forms.push(Box::new(form));
    }

    pub fn server_node(
        &mut self,
        node: impl Fn(&ModuleRegistry, &str) -> Option<Element> + Send + Sync + 'static,
    ) {
        self.registry.server_nodes.push(Box::new(node));
    }

    /// A service at `label.DOMAIN` of each domain.
    pub fn service(&mut self, label: &'static str, service: Service) {
        if self.registry.services.insert(label, service).is_some() {
            self.errors.push(format!(
                "two modules serve {label}.DOMAIN; one is {}",
                self.module
            ));
        }
    }

    /// A feature that the stream announces after authentication.
    pub fn stream_feature(&mut self, feature: Element) {
        self.stream_feature_with(move |_| feature.clone());
    }

    /// The same, where it depends on what else there is. It is asked for at each login.
    pub fn stream_feature_with(
        &mut self,
        feature: impl Fn(&ModuleRegistry) -> Element + Send + Sync + 'static,
    ) {
        self.registry.features_after_login.push(Box::new(feature));
    }

    /// Makes accounts for clients that have none; the stream announces it to them.
    pub fn register(&mut self, hook: Arc<dyn RegisterAccount>) {
        if let Some((other, _)) = self.registry.register.replace((self.module, hook)) {
            self.errors.push(format!(
                "the modules {other} and {} both register accounts",
                self.module
            ));
        }
    }

    pub fn build(mut self) -> Result<ModuleRegistry, Vec<String>> {
        for features in [
            &mut self.registry.server_features,
            &mut self.registry.account_features,
        ] {
            // XEP-0115 section 5.4: a feature that is there twice spoils the whole answer.
            features.sort_unstable();
            features.dedup();
        }
        if self.errors.is_empty() {
            Ok(self.registry)
        } else {
            Err(self.errors)
        }
    }
}

impl ModuleRegistry {
    /// The disco information of a served domain (XEP-0030 section 3), its extensions included.
    pub fn server_info(&self) -> Element {
        let forms = self.server_forms.iter().filter_map(|form| form());
        info(&self.server_identities, &self.server_features).children(forms)
    }

    /// The disco information under a node of the domain.
    pub fn server_node(&self, node: &str) -> Option<Element> {
        self.server_nodes.iter().find_map(|known| known(self, node))
    }

    pub fn commands(&self) -> Vec<&dyn Commands> {
        self.commands
            .iter()
            .chain(self.operator_commands.get())
            .map(|commands| &**commands)
            .collect()
    }

    pub fn account_info(&self) -> Element {
        info(&self.account_identities, &self.account_features)
    }

    /// The features that the stream announces after authentication, besides its own.
    pub fn features_after_login(&self) -> Vec<Element> {
        self.features_after_login
            .iter()
            .map(|feature| feature(self))
            .collect()
    }
}

/// The disco information of an entity.
pub fn info(identities: &[Identity], features: &[&str]) -> Element {
    let identities = identities.iter().map(|identity| {
        Element::new("identity", ns::DISCO_INFO)
            .attr("category", identity.category)
            .attr("type", identity.type_)
            .attr_opt("name", identity.name)
    });
    let features = features
        .iter()
        .map(|var| Element::new("feature", ns::DISCO_INFO).attr("var", var));
    Element::new("query", ns::DISCO_INFO)
        .children(identities)
        .children(features)
}
