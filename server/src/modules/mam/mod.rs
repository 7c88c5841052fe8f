//! Message archives (XEP-0313) with preferences (XEP-0441): what an account sends and receives is kept, and
//! read again a page at a time.

mod preferences;
mod resent;
mod retries;

use std::sync::Arc;

use arc_swap::ArcSwap;
use xmpp_core::{Jid, StanzaError, ns};

use crate::accounts::AccountInfo;
use crate::archive::{self, Source};
use crate::config::Config;
use crate::module_registry::{Module, RegistryBuilder, Scope};
use crate::router::Router;
use crate::router::hooks::{
    Answer, AnswerIq, Iq, IqResult, OnReceived, OnSent, RoutedStanza, Target, Verdict,
};
use crate::router::storable::is_archived;
use crate::storage::archive::RemoteJidHash;
use resent::Resent;
use retries::Retries;

pub struct Mam {
    live: Arc<ArcSwap<Config>>,
    retries: Retries,
    resent: Resent,
}

impl Mam {
    pub fn new(live: Arc<ArcSwap<Config>>) -> Mam {
        Mam { live, retries: Retries::default(), resent: Resent::default() }
    }

    fn keeps(&self, account: &AccountInfo, peer: &Jid) -> bool {
        account.archives(peer, self.live.load().modules.mam.default)
    }
}

impl Module for Mam {
    fn name(&self) -> &'static str {
        "mam"
    }

    fn install(self: Arc<Self>, host: &mut RegistryBuilder) {
        host.archives();
        host.on_sent(self.clone());
        host.on_received(self.clone());
        host.feature(ns::MAM, Scope::Account);
        host.feature(ns::MAM_EXTENDED, Scope::Account);
        host.feature(ns::RSM, Scope::Account);
        host.answer_iq(ns::MAM, Scope::Account, self);
    }
}

/// The sender's archive keeps what it sent, whatever becomes of it on its way (delivery: saved-first).
impl OnSent for Mam {
    fn on_sent<'a>(&'a self, routed: &'a mut RoutedStanza, router: &'a Arc<Router>) -> Answer<'a, Verdict> {
        let Some(account) = routed.sender_account.clone().filter(|_| is_archived(&routed.stanza)) else {
            return Answer::Now(Verdict::Pass);
        };
        let to = routed.stanza.to.clone().unwrap_or_else(|| account.jid.jid());
        if self.keeps(&account, &to) {
            let owner = routed.owner(account.number);
            (owner.role.archived, owner.role.sent, owner.peer) = (true, true, RemoteJidHash::of(&to.bare()));
        }
        self.retries.check(routed, router)
    }
}

impl OnReceived for Mam {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> Answer<'a, Verdict> {
        let recipient = routed.recipient.clone().filter(|_| is_archived(&routed.stanza));
        if let Some((recipient, from)) = recipient.zip(routed.stanza.from.clone())
            && self.keeps(&recipient, &from)
        {
            let owner = routed.owner(recipient.number);
            // From an account to itself: one entry, with itself (delivery: message-to-self).
            (owner.role.archived, owner.peer) = (true, RemoteJidHash::of(&from.bare()));
            let owner = *owner;
            return self.resent.check(routed, owner, router);
        }
        Answer::Now(Verdict::Pass)
    }
}

impl AnswerIq for Mam {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> Answer<'a, IqResult> {
        let account = match &iq.target {
            Target::Own(account) => account,
            // XEP-0313 section 8. Whether there is such an account is nobody's business.
            Target::Other { .. } | Target::Nobody(_) => return Answer::Now(Err(StanzaError::forbidden())),
            Target::Server(_) | Target::Service(_) => {
                return Answer::Now(Err(StanzaError::service_unavailable()));
            }
        };
        match (iq.query.name(), iq.is_set) {
            ("prefs", false) => Answer::Now(Ok(Some(self.preferences(account)))),
            ("prefs", true) => Answer::later(self.set_preferences(account, &iq.query, router)),
            _ => Answer::later(async move {
                let session = iq.session.ok_or_else(StanzaError::service_unavailable)?;
                let source = Source { number: account.number, jid: account.jid.clone(), room: None };
                let config = self.live.load_full();
                let (results, fin) =
                    archive::answer(&source, &iq.query, iq.is_set, iq.from, &config.modules.mam, router)
                        .await?;
                archive::send_before(iq, session, results, fin)
            }),
        }
    }
}
