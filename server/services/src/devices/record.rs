//! A device as it is stored, and the rotation of its tokens (XEP-0484 section 5.1).

use meerkat_base::random::random_id;
use meerkat_base::time::{DAY, Millis};
use meerkat_config::Config;
use serde::{Deserialize, Serialize};
use xmpp_core::stream::Inline;

use super::Proof;

const HOUR: Millis = DAY / 24;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Device {
    pub software: String,
    pub name: String,
    pub first_seen: Millis,
    /// Its last login, to the hour: others cost no write.
    pub last_seen: Millis,
    /// The password that it has shown last.
    pub password: Option<Grant>,
    pub(super) current: Option<Token>,
    /// Given and not used yet. Until it is, the current one is good too: a lost answer locks nobody out.
    pub(super) next: Option<Token>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Token {
    pub nonce: String,
    pub mechanism: String,
    issued: Millis,
    pub expires: Millis,
    pub grant: Grant,
    /// The last login with a password that an external backend checked. Rotation does not advance it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    authenticated: Option<Millis>,
}

/// The secret that a login rests on. A token ends with it, and hands it on to its successor.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Grant {
    /// Of a password of this server's, in hexadecimal: a new password ends all tokens by its own write.
    pub salt: Option<String>,
    /// Of a JWT.
    pub until: Option<Millis>,
}

impl Grant {
    /// This server does not learn when such a password is changed, and may not learn when its account is disabled.
    fn is_external_password(&self) -> bool {
        self.salt.is_none() && self.until.is_none()
    }

    pub(super) fn holds(&self, salts: &[Vec<u8>], is_internal: bool) -> bool {
        self.salt.as_ref().map_or(!is_internal, |own| {
            is_internal && salts.iter().any(|salt| hex::encode(salt) == *own)
        })
    }
}

impl Device {
    pub fn has_token(&self) -> bool {
        self.current.is_some() || self.next.is_some()
    }

    /// Gives the token that the device is to be told.
    pub(super) fn log_in(
        &mut self,
        proof: &Proof,
        inline: &Inline,
        config: &Config,
        now: Millis,
    ) -> Option<Token> {
        let lifetime = Millis::from(config.auth.fast.days) * DAY;
        let is_young = |token: &Token| {
            now < token.issued
                + (Millis::from(config.auth.fast.rotate_hours) * HOUR).min(lifetime / 2)
        };
        let (grant, authenticated, rotated) = match proof {
            Proof::Secret(grant) => {
                self.password = grant.until.is_none().then(|| grant.clone());
                (grant.clone(), now, None)
            }
            Proof::Token(nonce, _) => {
                self.current = self
                    .next
                    .take_if(|next| next.nonce == *nonce)
                    .or(self.current.take());
                // It may have been revoked since it was checked.
                let used = self
                    .current
                    .as_ref()
                    .filter(|current| current.nonce == *nonce)?;
                let rotated =
                    (!is_young(used) && !inline.invalidate).then(|| used.mechanism.clone());
                (
                    used.grant.clone(),
                    used.authenticated.unwrap_or(used.issued),
                    rotated,
                )
            }
        };
        if self.first_seen == 0 {
            self.first_seen = now;
        }
        if self.last_seen + HOUR <= now {
            self.last_seen = now;
        }
        let agent = inline
            .agent
            .clone()
            .filter(|_| config.modules.devices.keep_names);
        (self.software, self.name) = agent
            .map(|agent| (agent.software, agent.device))
            .unwrap_or_default();
        if inline.invalidate {
            (self.current, self.next) = (None, None);
        }
        let mechanism = inline
            .token
            .map(|mechanism| mechanism.name().to_owned())
            .or(rotated)?;
        // An unused one is given again: of two logins at once, none is left with a dead token.
        self.next
            .take_if(|next| next.mechanism != mechanism || next.grant != grant || !is_young(next));
        let authenticated = grant.is_external_password().then_some(authenticated);
        let days = config.auth.fast.reauthenticate_days.at_most();
        let deadline = authenticated
            .zip(days)
            .map(|(authenticated, days)| authenticated + days * DAY);
        let expires = grant
            .until
            .or(deadline)
            .unwrap_or(Millis::MAX)
            .min(now + lifetime);
        let next = self.next.get_or_insert_with(|| Token {
            nonce: random_id(),
            mechanism,
            issued: now,
            expires,
            grant,
            authenticated,
        });
        if next.authenticated < authenticated {
            (next.authenticated, next.expires) = (authenticated, expires);
        }
        Some(next.clone())
    }
}
