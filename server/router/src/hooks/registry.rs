//! The registry of everything that modules provide: hooks in call order, features, IQ handlers and
//! services.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

use meerkat_config::HostedService;
use xmpp_core::{Element, Kind, ns};

use crate::hooks::ad_hoc::Commands;
use crate::hooks::{
    AnswerIq, OnAccountCreation, OnAccountRemoval, OnAvatar, OnDelivered, OnOffline, OnPubsub,
    OnReceived, OnRemote, OnRoomChange, OnRooms, OnSent, OnSession, RegisterAccount,
};

/// The entities to which an IQ handler, a feature or an identity applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// The served domains.
    Server,
    /// The accounts. Includes IQs without `to` from the account's own clients.
    Account,
    /// Both the domains and the accounts.
    Both,
}

/// Collects what each module registers in its `install` function.
#[derive(Default)]
pub struct RegistryBuilder {
    registry: ModuleRegistry,
    /// The name of the module being installed, for error messages and the hook table.
    module: &'static str,
    conflicts: Vec<ModuleConflict>,
}

/// Two modules registered something that only one can provide.
#[derive(Debug, thiserror::Error)]
pub enum ModuleConflict {
    /// Both handle the IQs of one namespace, in the same scope.
    #[error("the modules {first} and {second} both handle {ns}")]
    Namespace {
        /// The module that was installed first.
        first: &'static str,
        /// The module that was installed second.
        second: &'static str,
        /// The namespace.
        ns: &'static str,
    },
    /// Both provide the same service.
    #[error("two modules provide the service {kind}; one is {module}")]
    Service {
        /// The module that was installed second.
        module: &'static str,
        /// The service.
        kind: HostedService,
    },
    /// Both handle in-band registration.
    #[error("the modules {first} and {second} both register accounts")]
    Registration {
        /// The module that was installed first.
        first: &'static str,
        /// The module that was installed second.
        second: &'static str,
    },
}

/// The hooks, handlers and features of all modules. Hook lists are in call order, and a name paired
/// with a hook is its module's.
#[derive(Default)]
pub struct ModuleRegistry {
    /// Hooks for stanzas from local senders.
    pub sent: Vec<(&'static str, Arc<dyn OnSent>)>,
    /// Called after `sent`, for messages of type `normal` only, so that they cost a chat message
    /// nothing.
    pub sent_normal: Vec<Arc<dyn OnSent>>,
    /// Hooks for stanzas from other servers and components, before their recipient is looked up.
    pub incoming: Vec<Arc<dyn OnReceived>>,
    /// Hooks for stanzas to other servers and components. They may only pass or refuse one.
    pub outgoing: Vec<Arc<dyn OnSent>>,
    /// Hooks for stanzas to served domains.
    pub received: Vec<(&'static str, Arc<dyn OnReceived>)>,
    /// Hooks for delivered messages.
    pub delivered: Vec<(&'static str, Arc<dyn OnDelivered>)>,
    /// Hooks for messages that no session took.
    pub offline: Vec<(&'static str, Arc<dyn OnOffline>)>,
    /// Hooks for session lifecycle events.
    pub session: Vec<(&'static str, Arc<dyn OnSession>)>,
    /// Hooks for events of remote servers and components.
    pub remote: Vec<(&'static str, Arc<dyn OnRemote>)>,
    /// Hooks for the creation of accounts.
    pub account_creation: Vec<Arc<dyn OnAccountCreation>>,
    /// Hooks for the removal of accounts.
    pub account_removal: Vec<Arc<dyn OnAccountRemoval>>,
    /// Hooks for destroyed rooms and ended memberships.
    pub room_change: Vec<Arc<dyn OnRoomChange>>,
    /// The MUC service, if enabled.
    pub rooms: Option<Arc<dyn OnRooms>>,
    /// Hooks for avatar changes.
    pub avatar: Vec<Arc<dyn OnAvatar>>,
    /// The PubSub service, if enabled.
    pub pubsub: Option<Box<dyn OnPubsub>>,
    /// Handlers of IQs to a domain, by the namespace of the query.
    pub server_iq: HashMap<&'static str, (&'static str, Arc<dyn AnswerIq>)>,
    /// Handlers of IQs to an account, by the namespace of the query.
    pub account_iq: HashMap<&'static str, (&'static str, Arc<dyn AnswerIq>)>,
    /// The handler of in-band registration, if enabled.
    pub register: Option<(&'static str, Arc<dyn RegisterAccount>)>,
    /// Whether accounts have MAM archives. If so, only archived messages carry a stanza ID.
    pub has_archives: bool,
    /// The disco identities of a domain.
    pub server_identities: Vec<Identity<'static>>,
    /// The disco identities of an account.
    pub account_identities: Vec<Identity<'static>>,
    /// The disco features of a domain, sorted and without duplicates.
    pub server_features: Vec<&'static str>,
    /// The disco features of an account, sorted and without duplicates.
    pub account_features: Vec<&'static str>,
    /// The services that have their own domains.
    pub services: HashMap<HostedService, Service>,
    /// The operator's ad-hoc commands. Set together with the control socket, after the node is
    /// built.
    pub operator_commands: OnceLock<Arc<dyn Commands>>,
    /// The audit log, which is set at the same time.
    pub audit: OnceLock<Arc<dyn super::audit::Audit>>,
    /// The hooks of `sent` and `received` that messages pass through.
    sent_messages: Vec<(&'static str, Arc<dyn OnSent>)>,
    received_messages: Vec<(&'static str, Arc<dyn OnReceived>)>,
    commands: Vec<Arc<dyn Commands>>,
    server_forms: Vec<Form>,
    server_nodes: Vec<Node>,
    features_after_login: Vec<StreamFeature>,
}

/// A disco identity (XEP-0030), with values from the registry of disco categories.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Identity<'a> {
    /// The category, such as `server`.
    pub category: &'static str,
    /// The type within the category, such as `im`.
    pub type_: &'static str,
    /// The human-readable name, if any.
    pub name: Option<&'a str>,
}

/// A service of each served domain, at its own name. It needs DNS records only for federation.
#[derive(Default)]
pub struct Service {
    /// Whether all stanzas for the service go to [`ModuleRegistry::rooms`].
    pub has_rooms: bool,
    /// IQ handlers by the namespace of the query, including those for disco.
    pub iq: HashMap<&'static str, Arc<dyn AnswerIq>>,
    /// The handler of messages to the service's domain. A message that it passes on is rejected.
    pub message: Option<Arc<dyn OnReceived>>,
}

/// Builds a disco extension form of the domain (XEP-0128), or returns `None` if it has no content.
/// Called for each query, because a reload may change the content.
type Form = Box<dyn Fn() -> Option<Element> + Send + Sync>;
/// Builds the disco information for a disco node of the domain, or returns `None` for an unknown
/// node.
type Node = Box<dyn Fn(&ModuleRegistry, &str) -> Option<Element> + Send + Sync>;
type StreamFeature = Box<dyn Fn(&ModuleRegistry) -> Element + Send + Sync>;

/// A module, which installs itself into the registry.
pub trait Module: Send + Sync {
    /// Returns the name used in the module list and the hook table.
    fn name(&self) -> &'static str;
    /// Registers the module's hooks, handlers and features.
    fn install(self: Arc<Self>, registry: &mut RegistryBuilder);
}

impl RegistryBuilder {
    /// Installs a module. Its hooks run after those of earlier modules.
    pub fn add(&mut self, module: Arc<dyn Module>) -> &mut RegistryBuilder {
        self.module = module.name();
        module.install(self);
        self
    }

    /// Registers a hook for stanzas from local senders.
    pub fn on_sent(&mut self, hook: Arc<dyn OnSent>) {
        self.registry.sent.push((self.module, hook));
    }

    /// Registers a hook that observes sent messages of type `normal`. Its verdict is ignored.
    pub fn on_sent_normal(&mut self, hook: Arc<dyn OnSent>) {
        self.registry.sent_normal.push(hook);
    }

    /// Registers a hook for every stanza from another server or a component, whatever its address.
    pub fn on_incoming(&mut self, hook: Arc<dyn OnReceived>) {
        self.registry.incoming.push(hook);
    }

    /// Registers a hook for stanzas to other servers. Any verdict but a refusal passes the stanza.
    pub fn on_outgoing(&mut self, hook: Arc<dyn OnSent>) {
        self.registry.outgoing.push(hook);
    }

    /// Registers a hook for stanzas to served domains.
    pub fn on_received(&mut self, hook: Arc<dyn OnReceived>) {
        self.registry.received.push((self.module, hook));
    }

    /// Registers a hook for delivered messages.
    pub fn on_delivered(&mut self, hook: Arc<dyn OnDelivered>) {
        self.registry.delivered.push((self.module, hook));
    }

    /// Registers a hook for messages that no session took.
    pub fn on_offline(&mut self, hook: Arc<dyn OnOffline>) {
        self.registry.offline.push((self.module, hook));
    }

    /// Registers a hook for session lifecycle events.
    pub fn on_session(&mut self, hook: Arc<dyn OnSession>) {
        self.registry.session.push((self.module, hook));
    }

    /// Registers a hook for events of remote servers and components.
    pub fn on_remote(&mut self, hook: Arc<dyn OnRemote>) {
        self.registry.remote.push((self.module, hook));
    }

    /// Registers a hook for the creation of accounts.
    pub fn on_account_creation(&mut self, hook: Arc<dyn OnAccountCreation>) {
        self.registry.account_creation.push(hook);
    }

    /// Registers a hook for the removal of accounts.
    pub fn on_account_removal(&mut self, hook: Arc<dyn OnAccountRemoval>) {
        self.registry.account_removal.push(hook);
    }

    /// Registers a hook for destroyed rooms and ended memberships.
    pub fn on_room_change(&mut self, hook: Arc<dyn OnRoomChange>) {
        self.registry.room_change.push(hook);
    }

    /// Sets the MUC service, replacing any earlier one.
    pub fn on_rooms(&mut self, hook: Arc<dyn OnRooms>) {
        self.registry.rooms = Some(hook);
    }

    /// Registers a hook for avatar changes.
    pub fn on_avatar(&mut self, hook: Arc<dyn OnAvatar>) {
        self.registry.avatar.push(hook);
    }

    /// Sets the PubSub service, replacing any earlier one.
    pub fn on_pubsub(&mut self, hook: Box<dyn OnPubsub>) {
        self.registry.pubsub = Some(hook);
    }

    /// Registers ad-hoc commands of the domain.
    pub fn commands(&mut self, commands: Arc<dyn Commands>) {
        self.registry.commands.push(commands);
    }

    /// Declares that accounts have MAM archives.
    pub fn archives(&mut self) {
        self.registry.has_archives = true;
    }

    /// Registers the IQ handler for a namespace. Two handlers for one namespace and scope are a
    /// startup error.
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
                self.conflicts.push(ModuleConflict::Namespace {
                    first: other,
                    second: self.module,
                    ns,
                });
            }
        }
    }

    /// Adds a disco feature to the domain, to each account, or to both. Clients look for some
    /// features at the domain, and for others at their own bare JID (XEP-0313 section 7).
    pub fn feature(&mut self, var: &'static str, scope: Scope) {
        if scope != Scope::Account {
            self.registry.server_features.push(var);
        }
        if scope != Scope::Server {
            self.registry.account_features.push(var);
        }
    }

    /// Adds a disco identity to the domain, to each account, or to both.
    pub fn identity(&mut self, identity: Identity<'static>, scope: Scope) {
        if scope != Scope::Account {
            self.registry.server_identities.push(identity);
        }
        if scope != Scope::Server {
            self.registry.account_identities.push(identity);
        }
    }

    /// Adds a disco extension form (XEP-0128) to the domain. It is rebuilt for each query.
    pub fn server_form(&mut self, form: impl Fn() -> Option<Element> + Send + Sync + 'static) {
        self.registry.server_forms.push(Box::new(form));
    }

    /// Adds a handler of disco#info queries for the domain's disco nodes. It returns `None` for
    /// unknown nodes.
    pub fn server_node(
        &mut self,
        node: impl Fn(&ModuleRegistry, &str) -> Option<Element> + Send + Sync + 'static,
    ) {
        self.registry.server_nodes.push(Box::new(node));
    }

    /// Registers a service of each served domain.
    pub fn service(&mut self, kind: HostedService, service: Service) {
        if self.registry.services.insert(kind, service).is_some() {
            self.conflicts.push(ModuleConflict::Service {
                module: self.module,
                kind,
            });
        }
    }

    /// Adds a stream feature that is advertised after authentication.
    pub fn stream_feature(&mut self, feature: Element) {
        self.stream_feature_with(move |_| feature.clone());
    }

    /// Adds a stream feature that depends on the other modules. `feature` is called at each login.
    pub fn stream_feature_with(
        &mut self,
        feature: impl Fn(&ModuleRegistry) -> Element + Send + Sync + 'static,
    ) {
        self.registry.features_after_login.push(Box::new(feature));
    }

    /// Sets the handler of in-band registration, which is then advertised to unauthenticated
    /// clients.
    pub fn register(&mut self, hook: Arc<dyn RegisterAccount>) {
        if let Some((other, _)) = self.registry.register.replace((self.module, hook)) {
            self.conflicts.push(ModuleConflict::Registration {
                first: other,
                second: self.module,
            });
        }
    }

    /// Finishes the registry. Fails with all conflicts between modules.
    pub fn build(mut self) -> Result<ModuleRegistry, Vec<ModuleConflict>> {
        for features in [
            &mut self.registry.server_features,
            &mut self.registry.account_features,
        ] {
            // XEP-0115 section 5.4: a duplicate feature invalidates the whole response.
            features.sort_unstable();
            features.dedup();
        }
        if self.conflicts.is_empty() {
            Ok(self.registry)
        } else {
            Err(self.conflicts)
        }
    }
}

impl ModuleRegistry {
    /// Selects the hooks for messages. Call it when no more hooks will be added.
    pub(crate) fn select_message_hooks(&mut self) {
        self.sent_messages = self.sent.clone();
        self.sent_messages
            .retain(|(_, hook)| !hook.ignores_messages());
        self.received_messages = self.received.clone();
        self.received_messages
            .retain(|(_, hook)| !hook.ignores_messages());
    }

    /// Returns the *sent* hooks for this kind of stanza.
    pub(crate) fn sent_hooks(&self, kind: Kind) -> &[(&'static str, Arc<dyn OnSent>)] {
        match kind {
            Kind::Message => &self.sent_messages,
            Kind::Presence | Kind::Iq => &self.sent,
        }
    }

    /// Returns the *received* hooks for this kind of stanza.
    pub(crate) fn received_hooks(&self, kind: Kind) -> &[(&'static str, Arc<dyn OnReceived>)] {
        match kind {
            Kind::Message => &self.received_messages,
            Kind::Presence | Kind::Iq => &self.received,
        }
    }

    /// Builds the disco information of a served domain (XEP-0030 section 3), including its
    /// extensions.
    pub fn server_info(&self) -> Element {
        let forms = self.server_forms.iter().filter_map(|form| form());
        info(&self.server_identities, &self.server_features).children(forms)
    }

    /// Builds the disco information for a disco node of the domain, or returns `None` for an
    /// unknown node.
    pub fn server_node(&self, node: &str) -> Option<Element> {
        self.server_nodes.iter().find_map(|known| known(self, node))
    }

    /// Returns all sets of ad-hoc commands of the domain, including the operator's.
    pub fn commands(&self) -> Vec<&dyn Commands> {
        self.commands
            .iter()
            .chain(self.operator_commands.get())
            .map(|commands| &**commands)
            .collect()
    }

    /// Builds the disco information of an account.
    pub fn account_info(&self) -> Element {
        info(&self.account_identities, &self.account_features)
    }

    /// Returns the stream features that modules advertise after authentication.
    pub fn features_after_login(&self) -> Vec<Element> {
        self.features_after_login
            .iter()
            .map(|feature| feature(self))
            .collect()
    }
}

/// Builds a disco#info `<query/>` from identities and features.
pub fn info(identities: &[Identity<'_>], features: &[&str]) -> Element {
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
