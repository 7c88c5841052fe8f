//! vcard-temp (XEP-0054): one publicly readable vCard per account. If PEP is enabled, its photo is
//! the account's avatar (XEP-0398).

use std::sync::Arc;

use arc_swap::ArcSwap;
use bytes::Bytes;
use meerkat_config::Config;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady, Target};
use meerkat_router::{Router, retry_later_error, stanza_error};
use meerkat_storage::{StoreError, Write};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{Element, StanzaError, ns};

use crate::pubsub::{Pubsub, Request};

pub use meerkat_services::display_name::{VCARD_COLLECTION as COLLECTION, VCARD_KEY as KEY};

pub struct Vcard {
    pub live: Arc<ArcSwap<Config>>,
    pub pep: Option<Arc<Pubsub>>,
}

impl Module for Vcard {
    fn name(&self) -> &'static str {
        "vcard"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::VCARD, Scope::Both);
        if self.pep.is_some() {
            registry.feature("urn:xmpp:pep-vcard-conversion:0", Scope::Account);
        }
        registry.answer_iq(ns::VCARD, Scope::Account, self);
    }
}

impl AnswerIq for Vcard {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        if !iq.query.is("vCard", ns::VCARD) {
            return MaybeReady::Now(Err(StanzaError::bad_request()));
        }
        match (&iq.target, iq.is_set) {
            (Target::Own(account), true) => MaybeReady::later(self.set(account, iq, router)),
            // Section 3.2. The error is the same whether or not the account exists.
            (_, true) => MaybeReady::Now(Err(StanzaError::forbidden())),
            // Section 3.1 allows an error or an empty vCard. Psi+ shows the error to every new
            // user.
            (Target::Own(account), false) => MaybeReady::later(self.read(
                account,
                iq,
                router,
                Ok(Some(Element::new("vCard", ns::VCARD))),
            )),
            // Section 3.3: a missing vCard and a missing account get the same error.
            (Target::Other { account, .. }, false) => MaybeReady::later(self.read(
                account,
                iq,
                router,
                Err(StanzaError::service_unavailable()),
            )),
            (Target::NoAccount(_) | Target::Server(_) | Target::Service(_), false) => {
                MaybeReady::Now(Err(StanzaError::service_unavailable()))
            }
        }
    }
}

impl Vcard {
    async fn read(
        &self,
        account: &AccountInfo,
        iq: &Iq<'_>,
        router: &Arc<Router>,
        absent: IqResult,
    ) -> IqResult {
        match &self.pep {
            Some(pep) => Request::of_iq(pep, iq, router)?
                .vcard()
                .await?
                .map_or(absent, |card| Ok(Some(card))),
            None => read(account, router, absent).await,
        }
    }

    async fn set(&self, account: &AccountInfo, iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
        let limit_bytes = u64::from(self.live.load().limits.vcard_bytes);
        let value = Bytes::from(iq.query.to_xml());
        // An oversized vCard bypasses PEP, so that the store rejects it.
        if let Some(pep) = self
            .pep
            .as_ref()
            .filter(|_| (KEY.len() + value.len()) as u64 <= limit_bytes)
        {
            let mut request = Request::of_iq(pep, iq, router)?;
            let set = request.set_vcard(&iq.query).await;
            iq.then(request.send_notifications());
            return set.map(|()| None);
        }
        let write = Write::SetItem {
            owner: account.number,
            collection: COLLECTION.to_owned(),
            key: KEY.to_owned(),
            value,
            limit_bytes,
        };
        match router.store().write(write).await {
            Ok(_) => Ok(None),
            Err(StoreError::Full(reached)) => {
                router.metrics().limit_reached(LimitKind::VcardBytes);
                Err(StanzaError::not_acceptable().with_text(reached.to_string()))
            }
            Err(error) => Err(stanza_error(&error)),
        }
    }
}

/// Returns the stored vCard, which has no photo if PEP stores that.
pub async fn read_stored(account: &AccountInfo, router: &Router) -> IqResult {
    read(account, router, Ok(None)).await
}

async fn read(account: &AccountInfo, router: &Router, absent: IqResult) -> IqResult {
    let stored = router.store().item(account.number, COLLECTION, KEY).await;
    let Some(stored) = stored.map_err(|error| stanza_error(&error))? else {
        return absent;
    };
    match Element::parse_trusted(&stored) {
        Ok(card) => Ok(Some(card)),
        Err(error) => {
            tracing::error!(jid = %account.jid, ?error, "failed to parse a stored vCard");
            Err(retry_later_error())
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::TestServer;

    const EMPTY: &str = "<vCard xmlns='vcard-temp'/>";
    const CARD: &str = "<vCard xmlns='vcard-temp'><FN>Juliet</FN></vCard>";

    /// Sections 3.1 to 3.3.
    #[tokio::test(start_paused = true)]
    async fn vcard_is_public_and_writable_only_by_owner() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        server.account("romeo@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let mut romeo = server.bind("romeo@example.com/orchard").await;
        assert_eq!(juliet.send_iq("get", None, EMPTY).await, EMPTY);
        assert_eq!(
            romeo
                .send_iq("get", Some("juliet@example.com"), EMPTY)
                .await,
            "cancel service-unavailable"
        );
        assert_eq!(
            romeo
                .send_iq("get", Some("nobody@example.com"), EMPTY)
                .await,
            "cancel service-unavailable"
        );

        assert_eq!(juliet.send_iq("set", None, CARD).await, "");
        assert_eq!(juliet.send_iq("get", None, EMPTY).await, CARD);
        assert_eq!(
            juliet
                .send_iq("get", Some("juliet@example.com"), EMPTY)
                .await,
            CARD
        );
        assert_eq!(
            romeo
                .send_iq("get", Some("juliet@example.com"), EMPTY)
                .await,
            CARD
        );

        assert_eq!(
            romeo.send_iq("set", Some("juliet@example.com"), CARD).await,
            "auth forbidden"
        );
        assert_eq!(
            romeo.send_iq("set", Some("nobody@example.com"), CARD).await,
            "auth forbidden"
        );
        assert_eq!(
            juliet
                .send_iq("get", None, "<vcard xmlns='vcard-temp'/>")
                .await,
            "modify bad-request"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn oversized_vcard_does_not_replace_old_one() {
        let server = TestServer::configured(|config| config.limits.vcard_bytes = 1024).await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        assert_eq!(juliet.send_iq("set", None, CARD).await, "");
        let large = format!(
            "<vCard xmlns='vcard-temp'><DESC>{}</DESC></vCard>",
            "x".repeat(1024)
        );
        assert_eq!(
            juliet.send_iq("set", None, &large).await,
            "modify not-acceptable"
        );
        assert_eq!(juliet.send_iq("get", None, EMPTY).await, CARD);
    }

    #[tokio::test(start_paused = true)]
    async fn unavailable_store_returns_temporary_error() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        assert_eq!(juliet.send_iq("set", None, CARD).await, "");
        server
            .store
            .fail_writes(meerkat_storage::StoreError::Unavailable("away".to_owned()));
        assert_eq!(
            juliet.send_iq("set", None, CARD).await,
            "wait resource-constraint"
        );
    }
}
