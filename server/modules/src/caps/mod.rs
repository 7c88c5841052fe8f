//! Entity capabilities (XEP-0115, XEP-0390): our own in the stream features and under their disco node; those of clients and
//! of contacts on other servers asked for once per hash, verified before they are believed, and kept over restarts.

pub mod cache;
pub mod hash_set;
pub mod verification;

use std::collections::VecDeque;
use std::sync::{Arc, Weak};

use ahash::HashMap;
use arc_swap::ArcSwap;
use bytes::Bytes;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, ModuleRegistry, RegistryBuilder, Scope};
use meerkat_router::hooks::{
    Answer, ClientFeatures, OnRemote, OnSent, OnSession, RoutedStanza, Verdict,
};
use meerkat_router::session::Session;
use meerkat_storage::Write;
use meerkat_telemetry::limit::Bound;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, Type, ns};

use cache::{Capabilities, Heard, INFO_MAX_BYTES};
use verification::{Hash, ver};

/// Identifies the software (section 4): the project's address if the build has one.
const NODE: &str = match option_env!("MEERKAT_PROJECT_URL") {
    Some(url) if !url.is_empty() => url,
    _ => "urn:uuid:72f0bd8d-f0d9-4e9b-b164-8b42360ec899",
};
const COLLECTION: &str = "caps";
/// The longest attributes of `<c/>` that are looked at: SHA-512 in base64 has 88 bytes.
const VER_MAX_BYTES: usize = 128;
const NODE_MAX_BYTES: usize = 1023;
/// Remote resources that wait for one hash. Sessions all do.
const REMOTE_WAITING: usize = 256;
/// Others that are asked when the first one's answer proves nothing.
const SUBSTITUTES: usize = 8;
/// Sessions that wait for their turn to be asked. Further ones are asked at their next presence.
const POSTPONED: usize = 65_536;

pub struct Caps {
    live: Arc<ArcSwap<Config>>,
    finder: Arc<Finder>,
    own: Mutex<Option<Own>>,
}

/// Our own `ver`, for as long as the configuration stands that it was computed under.
struct Own {
    config: Arc<Config>,
    ver: Arc<str>,
}

/// Finds out what clients announce.
struct Finder {
    capabilities: Arc<Capabilities>,
    /// What is being found out, and who else announced it meanwhile. A plain lock: nothing waits
    /// under it.
    asking: Mutex<HashMap<Arc<str>, Waiting>>,
    postponed: Mutex<VecDeque<Weak<Session>>>,
}

/// By its address, and the account that it is or shows its presence.
type Waiting = HashMap<(Jid, BareJid), Announcer>;

#[derive(Clone)]
enum Announcer {
    Session(Arc<Session>),
    Contact(Jid, BareJid),
}

enum Proof {
    Ver(Hash),
    HashSet(&'static aws_lc_rs::digest::Algorithm),
}

/// What a `<c/>` announces.
struct Announced {
    /// `None` for a function that this server does not have.
    hash: Option<Proof>,
    ver: String,
    key: Arc<str>,
    /// The disco node under which the client explains it.
    node: String,
}

impl Caps {
    pub fn new(live: Arc<ArcSwap<Config>>, capabilities: Arc<Capabilities>) -> Caps {
        let finder = Finder {
            capabilities,
            asking: Mutex::default(),
            postponed: Mutex::default(),
        };
        Caps {
            live,
            finder: Arc::new(finder),
            own: Mutex::default(),
        }
    }

    fn hear(&self, session: &Arc<Session>, presence: &Stanza, router: &Arc<Router>) {
        self.finder.hear(
            session,
            presence,
            self.live.load().modules.caps.pending_queries as usize,
            router,
        );
    }

    /// Computed anew when a reload has replaced the configuration, which may change what is announced.
    fn own_ver(&self, host: &ModuleRegistry) -> Arc<str> {
        let config = self.live.load_full();
        let mut own = self.own.lock();
        match &*own {
            Some(known) if Arc::ptr_eq(&known.config, &config) => known.ver.clone(),
            _ => {
                let ver: Arc<str> = ver(Hash::Sha1, &host.server_info())
                    .unwrap_or_default()
                    .into();
                *own = Some(Own {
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

    fn install(self: Arc<Self>, host: &mut RegistryBuilder) {
        host.feature(ns::CAPS, Scope::Server);
        host.on_sent(self.clone());
        if self.live.load().modules.pep.enabled {
            host.on_remote(self.clone());
        }
        host.on_session(self.clone());
        let this = self.clone();
        // Section 6.3.
        host.stream_feature_with(move |host| {
            let c = Element::new("c", ns::CAPS)
                .attr("hash", "sha-1")
                .attr("node", NODE);
            c.attr("ver", this.own_ver(host))
        });
        // Section 6.2. Only the hash counts: a resumed session may know the node of another release or build.
        host.server_node(move |host, node| {
            let (_, ver) = node.rsplit_once('#')?;
            (*ver == *self.own_ver(host)).then(|| host.server_info())
        });
    }
}

impl OnSent for Caps {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> Answer<'a, Verdict> {
        if matches!(routed.stanza.kind, Kind::Presence)
            && let Some(session) = routed.session()
        {
            self.hear(session, &routed.stanza, router);
        }
        Answer::Now(Verdict::Pass)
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
        let Some(announced) =
            Announced::by(contact, presence).filter(|announced| announced.hash.is_some())
        else {
            return;
        };
        let contact = Announcer::Contact(contact.clone(), account.clone());
        // The other half is for sessions alone.
        let most = self.live.load().modules.caps.pending_queries.div_ceil(2) as usize;
        match self.finder.capabilities.find(&announced.key) {
            Some(info) => contact.tell(&info, router),
            None => self.finder.begin(contact, announced, most, router),
        }
    }
}

impl OnSession for Caps {
    /// What it announced is in its presence, which it brings along.
    fn on_transfer_in(&self, session: &Arc<Session>, _: Option<&str>, router: &Arc<Router>) {
        if let Some(presence) = session.presence() {
            self.hear(session, &presence.stanza, router);
        }
    }

    fn on_ended<'a>(&'a self, session: &'a Arc<Session>, _: &'a Arc<Router>) -> Answer<'a, ()> {
        self.finder.capabilities.forget(session.id);
        Answer::Now(())
    }
}

fn tell_hooks(session: &Arc<Session>, router: &Arc<Router>) {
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

    async fn ask(&self, query: &Element, router: &Arc<Router>) -> Option<Stanza> {
        match self {
            Announcer::Session(session) => {
                router
                    .ask(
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

    fn tell(&self, info: &Arc<ClientFeatures>, router: &Arc<Router>) {
        match self {
            Announcer::Session(session) => tell_hooks(session, router),
            Announcer::Contact(jid, account) => router
                .modules()
                .remote
                .iter()
                .for_each(|(_, hook)| hook.on_capabilities(jid, account, info, router)),
        }
    }
}

impl Announced {
    /// Of a session's broadcast.
    fn read(stanza: &Stanza, session: &Session) -> Option<Announced> {
        (stanza.kind == Kind::Presence && stanza.to.is_none())
            .then(|| Announced::by(&session.jid, stanza))?
    }

    /// Of both kinds, that of XEP-0390 counts.
    fn by(jid: &Jid, presence: &Stanza) -> Option<Announced> {
        let c = |namespace| {
            presence
                .payload
                .get("c", namespace)
                .filter(|_| presence.type_ == Type::None)
        };
        c(ns::CAPS_2)
            .and_then(|c| c.elements().find_map(Announced::of_hash))
            .or_else(|| Announced::of_ver(&c(ns::CAPS)?, jid))
    }

    fn of_hash(hash: &Element) -> Option<Announced> {
        let (name, ver) = (
            hash.attribute("algo")?,
            Some(hash.content().trim().to_owned()).filter(|ver| ver.len() <= VER_MAX_BYTES)?,
        );
        let (hash, node) = (
            Some(Proof::HashSet(hash_set::algorithm(name)?)),
            format!("{}#{name}.{ver}", ns::CAPS_2),
        );
        Some(Announced {
            hash,
            ver,
            key: node.as_str().into(),
            node,
        })
    }

    /// `None` for the format before version 1.4, which proves nothing (section 10).
    fn of_ver(c: &Element, jid: &Jid) -> Option<Announced> {
        let (name, node, ver) = (
            c.attribute("hash")?,
            c.attribute("node")?,
            c.attribute("ver")?,
        );
        if name.len() > VER_MAX_BYTES || ver.len() > VER_MAX_BYTES || node.len() > NODE_MAX_BYTES {
            return None;
        }
        let hash = Hash::from_name(name).map(Proof::Ver);
        let key = match hash {
            Some(_) => format!("{name} {ver}"),
            // Section 5.4, item 2: true of this client alone, so that no other may share it.
            None => format!("{name} {ver} {jid}"),
        };
        Some(Announced {
            hash,
            ver: ver.to_owned(),
            key: key.into(),
            node: format!("{node}#{ver}"),
        })
    }

    /// What the answer tells; nothing where it does not prove what was announced (section 5.4, item 3).
    fn prove(&self, query: &Element) -> Option<Arc<ClientFeatures>> {
        let proven = match self.hash {
            None => true,
            Some(Proof::Ver(hash)) => ver(hash, query).as_ref() == Ok(&self.ver),
            // Not every client counts the language of its stream in.
            Some(Proof::HashSet(algorithm)) => query
                .lang()
                .into_iter()
                .chain([""])
                .any(|lang| hash_set::hash(algorithm, query, lang).as_ref() == Some(&self.ver)),
        };
        proven.then(|| Arc::new(ClientFeatures::new(query)))
    }
}

impl Finder {
    fn hear(
        self: &Arc<Self>,
        session: &Arc<Session>,
        presence: &Stanza,
        most: usize,
        router: &Arc<Router>,
    ) {
        let Some(announced) = Announced::read(presence, session) else {
            return;
        };
        match self.capabilities.hear(session, &announced.key) {
            Heard::New => self.begin(Announcer::Session(session.clone()), announced, most, router),
            Heard::Settled => tell_hooks(session, router),
        }
    }

    fn hear_postponed(self: &Arc<Self>, most: usize, router: &Arc<Router>) {
        while self.asking.lock().len() < most {
            let Some(session) = self.postponed.lock().pop_front() else {
                return;
            };
            if let Some(session) = session
                .upgrade()
                .filter(|session| session.ended().is_none())
                && let Some(presence) = session.presence()
            {
                self.hear(&session, &presence.stanza, most, router);
            }
        }
    }

    /// Finds out what it means in a task of its own, one per hash.
    fn begin(
        self: &Arc<Self>,
        announcer: Announcer,
        announced: Announced,
        most: usize,
        router: &Arc<Router>,
    ) {
        let mut asking = self.asking.lock();
        let under_way = asking.len();
        match asking.get_mut(&announced.key) {
            Some(waiting)
                if waiting.len() >= REMOTE_WAITING
                    && matches!(announcer, Announcer::Contact(..)) => {}
            Some(waiting) => _ = waiting.insert(announcer.key(), announcer),
            None if under_way >= most => {
                router.metrics.refused(Bound::PendingQueries);
                if let Announcer::Session(session) = announcer {
                    self.capabilities.forget(session.id);
                    let mut postponed = self.postponed.lock();
                    if postponed.len() < POSTPONED {
                        postponed.push_back(Arc::downgrade(&session));
                    }
                }
            }
            None => {
                asking.insert(announced.key.clone(), Waiting::default());
                let (this, router) = (self.clone(), router.clone());
                tokio::spawn(async move {
                    this.find(announcer, &announced, &router).await;
                    this.hear_postponed(most, &router);
                });
            }
        }
    }

    /// All who announced it are told once it is known.
    async fn find(&self, first: Announcer, announced: &Announced, router: &Arc<Router>) {
        let (mut info, mut asked) = (self.recall(announced, router).await, vec![first]);
        let waiting = loop {
            if let (None, Some(announcer)) = (&info, asked.last()) {
                info = self.ask(announcer, announced, router).await;
            }
            let mut asking = self.asking.lock();
            // Section 5.4, item 3.9: another who announces the same may prove it.
            let others = asking
                .get_mut(&announced.key)
                .filter(|_| info.is_none() && asked.len() <= SUBSTITUTES);
            match others.and_then(|others| others.extract_if(|_, _| true).next()) {
                Some((_, substitute)) => asked.push(substitute),
                None => break asking.remove(&announced.key).unwrap_or_default(),
            }
        };
        info.inspect(|info| {
            asked
                .iter()
                .chain(waiting.values())
                .for_each(|announcer| announcer.tell(info, router))
        });
    }

    /// Was it verified before the server was started?
    async fn recall(&self, announced: &Announced, router: &Router) -> Option<Arc<ClientFeatures>> {
        let stored = router.store.shared_item(COLLECTION, &announced.key).await;
        let stored = stored.inspect_err(
            |error| tracing::debug!(%error, "stored capabilities cannot be read; the client is asked"),
        );
        let info = announced.prove(&Element::parse(&stored.ok()??).ok()?)?;
        self.capabilities.learn(&announced.key, info.clone());
        Some(info)
    }

    async fn ask(
        &self,
        announcer: &Announcer,
        announced: &Announced,
        router: &Arc<Router>,
    ) -> Option<Arc<ClientFeatures>> {
        let answer = announcer
            .ask(
                &Element::new("query", ns::DISCO_INFO).attr("node", &announced.node),
                router,
            )
            .await;
        let answer = answer.filter(|answer| answer.payload.len_bytes() <= INFO_MAX_BYTES)?;
        let query = answer.payload.get("query", ns::DISCO_INFO)?;
        let inherited = answer.lang.filter(|_| query.lang().is_none());
        let query = query.attr_opt("xml:lang", inherited);
        let Some(info) = announced.prove(&query) else {
            tracing::debug!(jid = %announcer.key().0, "the client's capabilities are not what it announced");
            return None;
        };
        if let (None, Announcer::Session(session)) = (&announced.hash, announcer) {
            self.capabilities
                .learn_of(session.id, &announced.key, info.clone());
            return Some(info);
        }
        self.capabilities.learn(&announced.key, info.clone());
        let write = Write::SetSharedItem {
            collection: COLLECTION.to_owned(),
            key: announced.key.to_string(),
            value: Bytes::from(query.to_xml()),
            limit: self.capabilities.capacity() as u32,
        };
        if let Err(error) = router.store.write(write).await {
            tracing::debug!(%error, "verified capabilities were not stored; they are asked for again");
        }
        Some(info)
    }
}

#[cfg(test)]
mod tests;
