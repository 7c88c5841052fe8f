//! Message Archive Management (XEP-0313) with preferences (XEP-0441): archives the messages that an
//! account sends and receives, and serves paged queries.

mod enforcement;
pub mod imported;
mod preferences;
mod resent;
mod retraction;
mod retries;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::{Archiving, Config};
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{
    AnswerIq, Iq, IqResult, MaybeReady, OnReceived, OnSent, RoutedStanza, Target, Verdict,
};
use meerkat_router::storable::is_archived;
use meerkat_router::{Router, retry_later_error};
use meerkat_services::archive::{self, ArchiveQueries, ArchiveSource, MAM_1};
use meerkat_services::conversation::reference::{RETRACTION_BY_STANZA_ID, may_be_edit};
use meerkat_storage::archive::RemoteJidHash;
use xmpp_core::{Jid, Kind, StanzaError, ns};

pub use enforcement::ArchiveEnforcement;
use resent::Resent;
pub use retraction::Retractions;
use retries::Retries;

pub struct Mam {
    live: Arc<ArcSwap<Config>>,
    queries: ArchiveQueries,
    retries: Retries,
    resent: Resent,
    retractions: Retractions,
}

impl Mam {
    pub fn new(live: Arc<ArcSwap<Config>>) -> Mam {
        Mam {
            retractions: Retractions::default(),
            live,
            queries: ArchiveQueries::default(),
            retries: Retries::default(),
            resent: Resent::default(),
        }
    }

    fn should_archive(&self, account: &AccountInfo, peer: &Jid) -> bool {
        account.archives(peer, self.default_mode(account)) || self.is_enforced(account)
    }

    fn default_mode(&self, account: &AccountInfo) -> Archiving {
        self.live.load().default_archiving(account.jid.domain())
    }

    fn is_enforced(&self, account: &AccountInfo) -> bool {
        !account.is_guest() && self.live.load().enforces_archive(account.jid.domain())
    }

    /// Returns the recipient if it was read without its roster, which the configured mode needs.
    fn recipient_lacking_roster(&self, routed: &RoutedStanza) -> Option<Arc<AccountInfo>> {
        let recipient = routed
            .recipient
            .as_ref()
            .filter(|account| !account.has_roster())?;
        (self.default_mode(recipient) == Archiving::Roster).then(|| recipient.clone())
    }

    fn archive_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let Some(account) = routed
            .sender_account
            .clone()
            .filter(|_| is_archived(&routed.stanza))
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let to = routed
            .stanza
            .to
            .clone()
            .unwrap_or_else(|| account.jid.jid());
        if self.should_archive(&account, &to) {
            let owner = routed.owner(account.number);
            owner.role.archived = true;
            owner.role.sent = true;
            owner.peer = RemoteJidHash::of(&to.bare());
        }
        self.retries.check(routed, router)
    }

    fn archive_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Router,
    ) -> MaybeReady<'a, Verdict> {
        // If the sender's archive keeps the message, its payload has been checked already.
        let is_kept =
            routed.owners.iter().any(|owner| owner.role.sent) || is_archived(&routed.stanza);
        let recipient = routed.recipient.clone().filter(|_| is_kept);
        if let Some((recipient, from)) = recipient.zip(routed.stanza.from.clone())
            && self.should_archive(&recipient, &from)
        {
            let owner = routed.owner(recipient.number);
            // A message to the account itself is archived once (delivery: message-to-self).
            owner.role.archived = true;
            owner.peer = RemoteJidHash::of(&from.bare());
            let owner = *owner;
            return self.resent.check(routed, owner, router);
        }
        MaybeReady::Now(Verdict::Pass)
    }
}

impl Module for Mam {
    fn name(&self) -> &'static str {
        "mam"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.archives();
        registry.on_sent(self.clone());
        registry.on_received(self.clone());
        // XEP-0313 section 7 specifies the account, but Profanity and Siskin's feature list check
        // only the domain.
        for feature in [
            ns::MAM,
            ns::MAM_EXTENDED,
            MAM_1,
            ns::RETRACTION,
            retraction::TOMBSTONES,
            RETRACTION_BY_STANZA_ID,
        ] {
            registry.feature(feature, Scope::Both);
        }
        registry.feature(ns::RSM, Scope::Account);
        registry.answer_iq(MAM_1, Scope::Both, self.clone());
        registry.answer_iq(ns::MAM, Scope::Both, self);
    }
}

/// Archives a message for its sender, whether or not the recipient accepts it
/// (delivery: saved-first).
impl OnSent for Mam {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if routed.stanza.kind != Kind::Message {
            return MaybeReady::Now(Verdict::Pass);
        }
        if !may_be_edit(&routed.stanza) {
            return self.archive_sent(routed, router);
        }
        MaybeReady::later(async move {
            match self.retractions.on_sent(routed, router).get().await {
                Verdict::Pass => self.archive_sent(routed, router).get().await,
                refusal => refusal,
            }
        })
    }
}

impl OnReceived for Mam {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if routed.stanza.kind != Kind::Message {
            return MaybeReady::Now(Verdict::Pass);
        }
        let lacking_roster = self.recipient_lacking_roster(routed);
        if lacking_roster.is_none() && !retraction::is_remote_edit(routed, router) {
            return self.archive_received(routed, router);
        }
        MaybeReady::later(async move {
            if let Some(recipient) = lacking_roster {
                // Earlier hooks have named the account as an owner, so it must be the same one.
                match router.accounts().find(&recipient.jid).get().await {
                    Ok(Some(whole)) if whole.number == recipient.number => {
                        routed.recipient = Some(whole)
                    }
                    _ => return Verdict::Refuse(retry_later_error()),
                }
            }
            if !retraction::is_remote_edit(routed, router) {
                return self.archive_received(routed, router).get().await;
            }
            match self.retractions.on_received(routed, router).get().await {
                Verdict::Pass => self.archive_received(routed, router).get().await,
                refusal => refusal,
            }
        })
    }
}

impl AnswerIq for Mam {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let account = match &iq.target {
            Target::Own(account) => account.clone(),
            // XEP-0313 section 8. Do not reveal whether the account exists.
            Target::Other { .. } | Target::NoAccount(_) => {
                return MaybeReady::Now(Err(StanzaError::forbidden()));
            }
            // The domain advertises the feature, so it answers its own clients from their archives.
            Target::Server(domain) if iq.from.domain() == domain => {
                match iq.session.and_then(|session| session.info.load_full()) {
                    Some(account) => account,
                    None => return MaybeReady::Now(Err(StanzaError::service_unavailable())),
                }
            }
            Target::Server(_) | Target::Service(_) => {
                return MaybeReady::Now(Err(StanzaError::service_unavailable()));
            }
        };
        match (iq.query.name(), iq.is_set) {
            ("prefs", false) => {
                MaybeReady::Now(Ok(Some(self.preferences(&account, iq.query.ns()))))
            }
            ("prefs", true) => {
                MaybeReady::later(
                    async move { self.set_preferences(&account, &iq.query, router).await },
                )
            }
            _ => MaybeReady::later(async move {
                let session = iq.session.ok_or_else(StanzaError::service_unavailable)?;
                let source = ArchiveSource {
                    number: account.number,
                    jid: account.jid.clone(),
                    room: None,
                };
                let config = self.live.load_full();
                let (results, fin) = self
                    .queries
                    .answer(
                        &source,
                        &iq.query,
                        iq.is_set,
                        iq.from,
                        &config.modules.mam,
                        router,
                    )
                    .await?;
                archive::send_results(session, results).await;
                Ok(Some(fin))
            }),
        }
    }
}
