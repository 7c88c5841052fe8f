//! Entity Capabilities (XEP-0115, XEP-0390).
//!
//! The server's own capabilities are advertised in the stream features and under their disco node.
//! Those of clients and remote contacts are queried once per hash, verified before they are
//! trusted, and stored across restarts.

pub mod cache;
pub mod hash_set;
pub mod verification;

use std::collections::VecDeque;
use std::sync::{Arc, Weak};

use ahash::HashMap;
use arc_swap::ArcSwap;
use bytes::Bytes;
use meerkat_base::task::Task;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, ModuleRegistry, RegistryBuilder, Scope};
use meerkat_router::hooks::{
    ClientFeatures, MaybeReady, OnRemote, OnSent, OnSession, RoutedStanza, Verdict,
};
use meerkat_router::session::Session;
use meerkat_storage::Write;
use meerkat_telemetry::limit::LimitKind;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, Type, ns};

use cache::{Capabilities, CapsStatus, INFO_MAX_BYTES};
use verification::{Hash, ver};

/// Identifies the software (section 4): the project's URL, if it is set at build time.
const NODE: &str = match option_env!("MEERKAT_PROJECT_URL") {
    Some(url) if !url.is_empty() => url,
    _ => "urn:uuid:72f0bd8d-f0d9-4e9b-b164-8b42360ec899",
};
const COLLECTION: &str = "caps";
/// Length limits for the attributes of `<c/>`. SHA-512 in base64 takes 88 bytes.
const VER_MAX_BYTES: usize = 128;
const NODE_MAX_BYTES: usize = 1023;
/// Maximum number of remote resources that wait for one hash. Local sessions are not limited.
const MAX_PENDING_REMOTE: usize = 256;
/// Maximum number of other entities that are queried if the first response fails verification.
const MAX_FALLBACK_QUERIES: usize = 8;
/// Maximum number of sessions queued for a query. Further sessions are queried at their next
/// presence.
const MAX_POSTPONED: usize = 65_536;

pub struct Caps {
    live: Arc<ArcSwap<Config>>,
    resolver: Arc<CapsResolver>,
    own: Mutex<Option<ServerVer>>,
}

/// The server's own `ver`, valid as long as the configuration that it was computed from.
struct ServerVer {
    config: Arc<Config>,
    ver: Arc<str>,
}

/// Resolves announced hashes to features.
struct CapsResolver {
    capabilities: Arc<Capabilities>,
    /// The hashes being resolved, with the other entities that have announced them in the meantime.
    /// A synchronous lock: nothing is awaited under it.
    pending: Mutex<HashMap<Arc<str>, PendingAnnouncers>>,
    postponed: Mutex<VecDeque<Weak<Session>>>,
}

/// Announcers, keyed by their JID and a local account: the session's own, or the one that receives
/// the contact's presence.
type PendingAnnouncers = HashMap<(Jid, BareJid), Announcer>;

#[derive(Clone)]
enum Announcer {
    Session(Arc<Session>),
    Contact(Jid, BareJid),
}

enum HashFunction {
    Ver(Hash),
    HashSet(&'static aws_lc_rs::digest::Algorithm),
}

/// The content of a `<c/>` element.
struct Announcement {
    /// `None` for an unsupported hash function.
    hash: Option<HashFunction>,
    ver: String,
    key: Arc<str>,
    /// The disco node at which the client lists its features.
    node: String,
}

impl Caps {
    pub fn new(live: Arc<ArcSwap<Config>>, capabilities: Arc<Capabilities>) -> Caps {
        let finder = CapsResolver {
            capabilities,
            pending: Mutex::default(),
            postponed: Mutex::default(),
        };
        Caps {
            live,
            resolver: Arc::new(finder),
            own: Mutex::default(),
        }
    }

    fn handle_presence(&self, session: &Arc<Session>, presence: &Stanza, router: &Arc<Router>) {
        self.resolver.handle_presence(
            session,
            presence,
            self.live.load().modules.caps.pending_queries as usize,
            router,
        );
    }

    /// Returns the server's `ver`. It is recomputed after a configuration reload, which may change
    /// the advertised features.
    fn own_ver(&self, registry: &ModuleRegistry) -> Arc<str> {
        let config = self.live.load_full();
        let mut own = self.own.lock();
        match &*own {
            Some(known) if Arc::ptr_eq(&known.config, &config) => known.ver.clone(),
            _ => {
                let ver: Arc<str> = ver(Hash::Sha1, &registry.server_info())
                    .unwrap_or_default()
                    .into();
                *own = Some(ServerVer {
                    config,
                    ver: ver.clone(),
                });
                ver
            }
        }
    }
}

impl Module for Caps {
    fn name(&self) -> &'static str {
        "caps"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::CAPS, Scope::Server);
        registry.on_sent(self.clone());
        if self.live.load().modules.pep.enabled {
            registry.on_remote(self.clone());
        }
        registry.on_session(self.clone());
        let this = self.clone();
        // Section 6.3.
        registry.stream_feature_with(move |registry| {
            let c = Element::new("c", ns::CAPS)
                .attr("hash", "sha-1")
                .attr("node", NODE);
            c.attr("ver", this.own_ver(registry))
        });
        // Section 6.2. Compare only the hash: a resumed session may use the node of another release
        // or build.
        registry.server_node(move |registry, node| {
            let (_, ver) = node.rsplit_once('#')?;
            (*ver == *self.own_ver(registry)).then(|| registry.server_info())
        });
    }
}

impl OnSent for Caps {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if matches!(routed.stanza.kind, Kind::Presence)
            && let Some(session) = routed.session()
        {
            self.handle_presence(session, &routed.stanza, router);
        }
        MaybeReady::Now(Verdict::Pass)
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

impl OnRemote for Caps {
    fn on_contact_presence(
        &self,
        contact: &Jid,
        account: &BareJid,
        presence: &Stanza,
        router: &Arc<Router>,
    ) {
        let Some(announced) = Announcement::from_presence(contact, presence)
            .filter(|announced| announced.hash.is_some())
        else {
            return;
        };
        let contact = Announcer::Contact(contact.clone(), account.clone());
        // Half of the queries are reserved for local sessions.
        let max = self.live.load().modules.caps.pending_queries.div_ceil(2) as usize;
        match self.resolver.capabilities.find(&announced.key) {
            Some(info) => contact.run_hooks(&info, router),
            None => self
                .resolver
                .start_resolving(contact, announced, max, router),
        }
    }
}

impl OnSession for Caps {
    /// Reads the capabilities from the presence that is transferred with the session.
    fn on_transfer_in(&self, session: &Arc<Session>, _: Option<&str>, router: &Arc<Router>) {
        if let Some(presence) = session.presence() {
            self.handle_presence(session, &presence.stanza, router);
        }
    }

    fn on_ended<'a>(&'a self, session: &'a Arc<Session>, _: &'a Arc<Router>) -> MaybeReady<'a, ()> {
        self.resolver.capabilities.remove_session(session.id);
        MaybeReady::Now(())
    }
}

fn run_session_hooks(session: &Arc<Session>, router: &Arc<Router>) {
    router
        .modules()
        .session
        .iter()
        .for_each(|(_, hook)| hook.on_capabilities(session, router));
}

impl Announcer {
    fn key(&self) -> (Jid, BareJid) {
        match self {
            Announcer::Session(session) => (session.jid.clone(), session.jid.bare()),
            Announcer::Contact(jid, account) => (jid.clone(), account.clone()),
        }
    }

    async fn send_query(&self, query: &Element, router: &Arc<Router>) -> Option<Stanza> {
        match self {
            Announcer::Session(session) => {
                router
                    .query_client(
                        session,
                        Jid::new(None, session.jid.domain(), None).ok()?,
                        Type::Get,
                        query,
                    )
                    .await
            }
            Announcer::Contact(jid, account) => {
                router
                    .send_and_wait(
                        Stanza::iq(Type::Get, "")
                            .with_from(account.jid())
                            .with_to(jid.clone())
                            .with_child(query),
                    )
                    .await
            }
        }
    }

    fn run_hooks(&self, info: &Arc<ClientFeatures>, router: &Arc<Router>) {
        match self {
            Announcer::Session(session) => run_session_hooks(session, router),
            Announcer::Contact(jid, account) => router
                .modules()
                .remote
                .iter()
                .for_each(|(_, hook)| hook.on_capabilities(jid, account, info, router)),
        }
    }
}

impl Announcement {
    /// Parses the capabilities in a session's broadcast presence.
    fn read(stanza: &Stanza, session: &Session) -> Option<Announcement> {
        (stanza.kind == Kind::Presence && stanza.to.is_none())
            .then(|| Announcement::from_presence(&session.jid, stanza))?
    }

    /// Parses the capabilities in a presence from `jid`. XEP-0390 takes precedence over XEP-0115.
    fn from_presence(jid: &Jid, presence: &Stanza) -> Option<Announcement> {
        let c = |namespace| {
            presence
                .payload
                .get("c", namespace)
                .filter(|_| presence.type_ == Type::None)
        };
        c(ns::CAPS_2)
            .and_then(|c| c.elements().find_map(Announcement::from_hash))
            .or_else(|| Announcement::from_ver(&c(ns::CAPS)?, jid))
    }

    fn from_hash(hash: &Element) -> Option<Announcement> {
        let name = hash.attribute("algo")?;
        let ver =
            Some(hash.content().trim().to_owned()).filter(|ver| ver.len() <= VER_MAX_BYTES)?;
        let hash = Some(HashFunction::HashSet(hash_set::algorithm(name)?));
        let node = format!("{}#{name}.{ver}", ns::CAPS_2);
        Some(Announcement {
            hash,
            ver,
            key: node.as_str().into(),
            node,
        })
    }

    /// Parses a XEP-0115 element. Returns `None` for the format before version 1.4, which cannot be
    /// verified (section 10).
    fn from_ver(c: &Element, jid: &Jid) -> Option<Announcement> {
        let name = c.attribute("hash")?;
        let node = c.attribute("node")?;
        let ver = c.attribute("ver")?;
        if name.len() > VER_MAX_BYTES || ver.len() > VER_MAX_BYTES || node.len() > NODE_MAX_BYTES {
            return None;
        }
        let hash = Hash::from_name(name).map(HashFunction::Ver);
        let key = match hash {
            Some(_) => format!("{name} {ver}"),
            // Section 5.4, item 2: the result applies to this client only, and must not be shared.
            None => format!("{name} {ver} {jid}"),
        };
        Some(Announcement {
            hash,
            ver: ver.to_owned(),
            key: key.into(),
            node: format!("{node}#{ver}"),
        })
    }

    /// Returns the features in a disco#info result, or `None` if it does not match the announced
    /// hash (section 5.4, item 3).
    fn verify(&self, query: &Element) -> Option<Arc<ClientFeatures>> {
        let proven = match self.hash {
            None => true,
            Some(HashFunction::Ver(hash)) => ver(hash, query).as_ref() == Ok(&self.ver),
            // Some clients do not include the stream's language in the hash.
            Some(HashFunction::HashSet(algorithm)) => query
                .lang()
                .into_iter()
                .chain([""])
                .any(|lang| hash_set::hash(algorithm, query, lang).as_ref() == Some(&self.ver)),
        };
        proven.then(|| Arc::new(ClientFeatures::new(query)))
    }
}

impl CapsResolver {
    fn handle_presence(
        self: &Arc<Self>,
        session: &Arc<Session>,
        presence: &Stanza,
        max: usize,
        router: &Arc<Router>,
    ) {
        let Some(announced) = Announcement::read(presence, session) else {
            return;
        };
        match self
            .capabilities
            .record_announcement(session, &announced.key)
        {
            CapsStatus::Unverified => {
                self.start_resolving(Announcer::Session(session.clone()), announced, max, router)
            }
            CapsStatus::Known => run_session_hooks(session, router),
        }
    }

    fn process_postponed(self: &Arc<Self>, max: usize, router: &Arc<Router>) {
        while self.pending.lock().len() < max {
            let Some(session) = self.postponed.lock().pop_front() else {
                return;
            };
            if let Some(session) = session
                .upgrade()
                .filter(|session| session.ended().is_none())
                && let Some(presence) = session.presence()
            {
                self.handle_presence(&session, &presence.stanza, max, router);
            }
        }
    }

    /// Starts resolving a hash, with one task per hash.
    fn start_resolving(
        self: &Arc<Self>,
        announcer: Announcer,
        announced: Announcement,
        max: usize,
        router: &Arc<Router>,
    ) {
        let mut pending = self.pending.lock();
        let in_flight = pending.len();
        match pending.get_mut(&announced.key) {
            Some(waiting)
                if waiting.len() >= MAX_PENDING_REMOTE
                    && matches!(announcer, Announcer::Contact(..)) => {}
            Some(waiting) => _ = waiting.insert(announcer.key(), announcer),
            None if in_flight >= max => {
                router.metrics().limit_reached(LimitKind::PendingQueries);
                if let Announcer::Session(session) = announcer {
                    self.capabilities.remove_session(session.id);
                    let mut postponed = self.postponed.lock();
                    if postponed.len() < MAX_POSTPONED {
                        postponed.push_back(Arc::downgrade(&session));
                    }
                }
            }
            None => {
                pending.insert(announced.key.clone(), PendingAnnouncers::default());
                let this = self.clone();
                let router = router.clone();
                Task::isolated("capabilities query").spawn(async move {
                    this.resolve(announcer, &announced, &router).await;
                    this.process_postponed(max, &router);
                });
            }
        }
    }

    /// Resolves a hash, and then runs the hooks for all entities that announced it.
    async fn resolve(&self, first: Announcer, announced: &Announcement, router: &Arc<Router>) {
        let mut info = self.load_stored(announced, router).await;
        let mut queried = vec![first];
        let waiting = loop {
            if let (None, Some(announcer)) = (&info, queried.last()) {
                info = self.query_and_verify(announcer, announced, router).await;
            }
            let mut pending = self.pending.lock();
            // Section 5.4, item 3.9: query another entity that announces the same hash.
            let others = pending
                .get_mut(&announced.key)
                .filter(|_| info.is_none() && queried.len() <= MAX_FALLBACK_QUERIES);
            match others.and_then(|others| others.extract_if(|_, _| true).next()) {
                Some((_, substitute)) => queried.push(substitute),
                None => break pending.remove(&announced.key).unwrap_or_default(),
            }
        };
        info.inspect(|info| {
            queried
                .iter()
                .chain(waiting.values())
                .for_each(|announcer| announcer.run_hooks(info, router))
        });
    }

    /// Loads capabilities that were verified earlier, such as before a restart, from the store.
    async fn load_stored(
        &self,
        announced: &Announcement,
        router: &Router,
    ) -> Option<Arc<ClientFeatures>> {
        let stored = router.store().shared_item(COLLECTION, &announced.key).await;
        let stored = stored.inspect_err(
            |error| tracing::debug!(%error, "failed to load stored capabilities; querying the client"),
        );
        let info = announced.verify(&Element::parse_trusted(&stored.ok()??).ok()?)?;
        self.capabilities
            .insert_verified(&announced.key, info.clone());
        Some(info)
    }

    async fn query_and_verify(
        &self,
        announcer: &Announcer,
        announced: &Announcement,
        router: &Arc<Router>,
    ) -> Option<Arc<ClientFeatures>> {
        let answer = announcer
            .send_query(
                &Element::new("query", ns::DISCO_INFO).attr("node", &announced.node),
                router,
            )
            .await;
        let answer = answer.filter(|answer| answer.payload.len_bytes() <= INFO_MAX_BYTES)?;
        let query = answer.payload.get("query", ns::DISCO_INFO)?;
        let inherited = answer.lang.filter(|_| query.lang().is_none());
        let query = query.attr_opt("xml:lang", inherited);
        let Some(info) = announced.verify(&query) else {
            tracing::debug!(jid = %announcer.key().0, "client capabilities do not match the announced hash");
            return None;
        };
        if let (None, Announcer::Session(session)) = (&announced.hash, announcer) {
            self.capabilities
                .insert_for_session(session.id, &announced.key, info.clone());
            return Some(info);
        }
        self.capabilities
            .insert_verified(&announced.key, info.clone());
        let write = Write::SetSharedItem {
            collection: COLLECTION.to_owned(),
            key: announced.key.to_string(),
            value: Bytes::from(query.to_xml()),
            limit: self.capabilities.capacity() as u32,
        };
        if let Err(error) = router.store().write(write).await {
            tracing::debug!(%error, "failed to store verified capabilities; they will be queried again");
        }
        Some(info)
    }
}

#[cfg(test)]
mod tests;
