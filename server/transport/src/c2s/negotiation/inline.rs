//! The inline steps of a SASL2 login: SCRAM upgrades, a token, and session resumption or binding.

use std::time::Duration;

use meerkat_router::session::control::Enable;
use meerkat_router::session::{End, Wants};
use meerkat_services::archive::{self, ArchiveSource};
use meerkat_storage::device_mark::mark_in;
use xmpp_core::stream::{Bind2, Inline, InlineSession};
use xmpp_core::{BareJid, Condition, Element, Jid, StreamCondition, StreamError, ns, sm};

use super::{Negotiator, Outcome};
use crate::c2s::bind::{REPLACE_TIMEOUT, bind};
use crate::c2s::resume;

/// Timeout for reading the MAM metadata. After it, `<bound/>` is sent without the metadata.
const METADATA_TIMEOUT: Duration = Duration::from_secs(1);

impl Negotiator {
    pub(super) async fn inline(&mut self, account: &BareJid, mut inline: Box<Inline>) {
        if let Some(proved) = self
            .login
            .secret
            .as_ref()
            .filter(|_| !inline.secrets.is_empty())
            && let Err(error) = self
                .c2s
                .directory
                .add_secrets(account, proved, std::mem::take(&mut inline.secrets))
                .await
        {
            tracing::debug!(jid = %account, %error, "failed to store missing SCRAM credentials");
        }
        let mark = self.login.revocable.take();
        let mark = mark.or_else(|| Some(self.c2s.devices.mark(account, inline.agent.as_ref()?)));
        let proof = self.login.proof();
        let recorded = match self
            .c2s
            .devices
            .record_login(account, mark.as_deref(), &proof, &inline)
            .await
        {
            Err(_) if inline.invalidate => {
                let error = StreamError::new(StreamCondition::ResourceConstraint);
                return self
                    .negotiation
                    .handle_error(error.with_text("failed to invalidate the token; try again"));
            }
            // On failure the client can still use its password or its previous token.
            recorded => recorded.unwrap_or_default(),
        };
        let device = &mut self.login.credentials.device;
        match (recorded.device, device.as_mut()) {
            (Some(recorded), _) => *device = Some(Box::new(recorded)),
            (None, Some(by_token)) => by_token.needs_token = !inline.invalidate,
            (None, None) => {}
        }
        self.login.revocable = mark.clone().filter(|_| self.login.is_by_token());
        let mut session = None;
        let mut results = Vec::new();
        if let Some(wanted) = &inline.resume {
            session = self.resume_inline(account, wanted, &mut results).await;
        }
        if let (None, Some(wanted)) = (&session, &inline.bind) {
            let mark = mark.unwrap_or_else(|| hex::encode(rand::random::<[u8; 6]>()));
            // A resumption takes no slot, because it waits for the client's previous connection.
            let reader = self.settings.reader.clone();
            let bind = Box::pin(self.bind_inline(account, wanted, &mark, &mut results));
            session = reader.logins.run(bind).await;
        }
        results.extend(recorded.token);
        self.negotiation
            .answer_inline(session.unwrap_or(InlineSession::None), results);
    }

    async fn resume_inline(
        &mut self,
        account: &BareJid,
        wanted: &sm::Resume,
        results: &mut Vec<Element>,
    ) -> Option<InlineSession> {
        let found = self.find_resumable(account, wanted).await;
        let session = found
            .map_err(|h| {
                results.extend(Element::parse_trusted(&sm::failed(
                    Condition::ItemNotFound,
                    h,
                )))
            })
            .ok()?;
        // The previous reader has stopped, so the count is final.
        results.push(
            Element::new("resumed", ns::SM)
                .attr("previd", &wanted.previd)
                .attr("h", session.inbound.handled().to_string()),
        );
        let jid = session.jid.clone();
        self.outcome = Some(Outcome::Resumed {
            session,
            previd: None,
            h: wanted.h,
        });
        Some(InlineSession::Resumed(jid))
    }

    /// Binds a resource with Bind 2. The MAM metadata is read last: a message that arrives in
    /// between is both delivered live and archived, so none is missed.
    async fn bind_inline(
        &mut self,
        account: &BareJid,
        wanted: &Bind2,
        mark: &str,
        results: &mut Vec<Element>,
    ) -> Option<InlineSession> {
        let router = self.c2s.router.clone();
        let config = self.settings.config.clone();
        if self.refusal_beside_sessions(account).await.is_some() {
            return None;
        }
        let jid = self.claim_address(account, &wanted.tag, mark).await?;
        let bound = bind(
            router.clone(),
            config.clone(),
            jid.clone(),
            true,
            self.peer(),
            self.login.credentials.clone(),
        )
        .await
        .ok()?;
        let session = &bound.session;
        let mut result = Element::new("bound", ns::BIND2);
        session.set_wants(
            Wants::Carbons,
            wanted.carbons && config.modules.carbons.enabled,
        );
        if wanted.inactive && self.settings.reader.csi {
            session
                .control
                .signal(session, |signals| signals.active = Some(false));
        }
        if router.modules().has_archives {
            let source = ArchiveSource {
                number: session.account,
                jid: account.clone(),
                room: None,
            };
            result = result.children(
                tokio::time::timeout(METADATA_TIMEOUT, archive::metadata(&source, &router))
                    .await
                    .into_iter()
                    .flatten(),
            );
        }
        if let Some(enable) = wanted.enable {
            let Enable {
                answer,
                resume_seconds,
            } = resume::enable(
                &router,
                session,
                enable,
                self.settings.reader.resume_seconds,
            );
            session.control.signal(session, |signals| {
                signals.enable = Some(Enable {
                    answer: Vec::new(),
                    resume_seconds,
                })
            });
            result = result.children(Element::parse_trusted(&answer));
        }
        results.push(result);
        let is_managed = wanted.enable.is_some();
        self.outcome = Some(Outcome::Bound(bound));
        Some(InlineSession::Bound { jid, is_managed })
    }

    /// Chooses the JID for a device. A device has one session, whatever its tag. Browser tabs share
    /// a device, but each keeps its own session.
    async fn claim_address(&self, account: &BareJid, tag: &str, mark: &str) -> Option<Jid> {
        let router = &self.c2s.router;
        let stem = if tag.is_empty() {
            mark.to_owned()
        } else {
            format!("{tag}/{mark}")
        };
        let jid = account.with_resource(&stem).ok()?;
        let former: Vec<_> = (router.cluster().find(account).iter())
            .filter(|entry| entry.jid.resource().and_then(mark_in) == Some(mark))
            .cloned()
            .collect();
        if !self.socket.is_web() {
            for entry in former.iter().filter(|entry| entry.jid != jid) {
                router
                    .end_session(entry.session, End::Replaced, REPLACE_TIMEOUT)
                    .await;
            }
            return Some(jid);
        }
        for tab in std::iter::once(Some(jid))
            .chain(('a'..='z').map(|tab| account.with_resource(&format!("{stem}{tab}")).ok()))
        {
            match former.iter().find(|entry| Some(&entry.jid) == tab.as_ref()) {
                Some(entry) if router.peers().is_connected(entry.session).await => {}
                _ => return tab,
            }
        }
        None
    }
}
