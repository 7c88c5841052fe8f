//! Dialback on an open stream (XEP-0220), in all three roles: initiating, receiving and
//! authoritative server.

use meerkat_base::task::Task;
use meerkat_net::xml_stream::StreamEnd;
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::s2s::dialback::{Dialback, Verdict, unsolicited};
use xmpp_core::s2s::{Pair, Proof};
use xmpp_core::{Condition, StreamCondition};

use super::Stream;
use crate::s2s::connect::PeerVerification;
use crate::s2s::handle::{Authenticated, Command};

/// Maximum number of keys that a stream without an authenticated pair can submit. Each causes an
/// outgoing connection.
const UNAUTHENTICATED_CLAIMS: usize = 4;

impl Stream {
    pub(super) fn handle_dialback(&mut self, dialback: Dialback) -> Result<(), StreamEnd> {
        match dialback {
            Dialback::Verify { pair, id, key } => {
                let verdict = self
                    .admit(&pair)
                    .err()
                    .unwrap_or_else(|| self.s2s.secret.verify(&pair, &id, &key));
                self.write(Dialback::VerifyAnswer { pair, id, verdict });
            }
            Dialback::Claim { pair, key } => {
                if let Err(verdict) = self.begin_verifying(&pair, key) {
                    self.write(Dialback::ClaimAnswer { pair, verdict });
                }
            }
            Dialback::ClaimAnswer { pair, verdict } => {
                let pending = self
                    .claiming
                    .iter()
                    .position(|(pending, _)| pending.pair == pair)
                    .ok_or_else(unsolicited)?;
                let (attachment, _) = self.claiming.swap_remove(pending);
                if let (Verdict::Valid, Some((first, _))) = (verdict, self.pairs.first()) {
                    self.add(Authenticated {
                        pair,
                        proof: Proof::Dialback,
                        verification: first.verification,
                    })?;
                    self.exchange.attach(attachment);
                }
            }
            Dialback::VerifyAnswer { .. } => return Err(unsolicited().into()),
        }
        Ok(())
    }

    fn admit(&self, pair: &Pair) -> Result<(), Verdict> {
        self.s2s
            .admit(pair.ours.as_str(), Some(pair.theirs.as_str()))
            .map_err(|error| {
                let is_unknown = matches!(
                    error.condition,
                    StreamCondition::HostUnknown | StreamCondition::HostGone
                );
                let condition = if is_unknown {
                    Condition::ItemNotFound
                } else {
                    Condition::NotAllowed
                };
                Verdict::Error(condition, error.text.unwrap_or_default().into())
            })
    }

    /// Starts verifying a key. Returns the verdict as an error if it is known immediately.
    fn begin_verifying(&mut self, pair: &Pair, key: String) -> Result<(), Verdict> {
        self.admit(pair)?;
        if !self.handle.is_incoming {
            return Err(Verdict::Error(
                Condition::NotAllowed,
                "dialback requests are accepted only on a stream that you opened".into(),
            ));
        }
        if self.handle.find(pair).is_some() {
            return Err(Verdict::Valid);
        }
        if self.verifying.contains(pair) {
            return Ok(());
        }
        self.claims += 1;
        let max = self.s2s.config().s2s.pairs as usize;
        if self.pairs.len() + self.verifying.len() >= max
            || (self.pairs.is_empty() && self.claims > UNAUTHENTICATED_CLAIMS)
        {
            self.s2s.router.metrics().limit_reached(LimitKind::Pairs);
            return Err(Verdict::Error(
                Condition::ResourceConstraint,
                "too many domain pairs on this stream".into(),
            ));
        }
        self.verifying.push(pair.clone());
        let s2s = self.s2s.clone();
        let handle = self.handle.clone();
        let pair = pair.clone();
        let id = self.id.clone();
        Task::isolated("dialback").spawn(async move {
            tokio::select! {
                verified = s2s.verify(&pair, id, key) => handle.send(Command::Verified(pair.clone(), verified)),
                _ = handle.ended.wait() => {}
            }
        });
        Ok(())
    }

    pub(super) fn handle_verified(
        &mut self,
        pair: Pair,
        verified: Result<PeerVerification, Verdict>,
    ) -> Result<(), StreamEnd> {
        self.verifying.retain(|other| *other != pair);
        let verdict = match verified {
            Ok(verification) => self
                .add(Authenticated {
                    pair: pair.clone(),
                    proof: Proof::Dialback,
                    verification,
                })
                .map(|()| Verdict::Valid)?,
            // XEP-0220 section 2.2.1: an invalid key closes the stream, unless it carries other
            // pairs.
            Err(Verdict::Invalid) if self.pairs.is_empty() => {
                self.write(Dialback::ClaimAnswer {
                    pair,
                    verdict: Verdict::Invalid,
                });
                return Err(StreamEnd::Closed(None));
            }
            Err(Verdict::Invalid) => {
                Verdict::Error(Condition::Forbidden, "the key is invalid".into())
            }
            Err(verdict) => verdict,
        };
        self.write(Dialback::ClaimAnswer { pair, verdict });
        Ok(())
    }
}
