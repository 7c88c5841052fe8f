//! A device as it is stored, and the rotation of its tokens (XEP-0484 section 5.1).

use meerkat_base::random::random_id;
use meerkat_base::time::{DAY, Millis};
use meerkat_config::{AuthBackend, Config};
use meerkat_router::Router;
use meerkat_router::access::{DeviceLogin, Stage};
use meerkat_storage::authenticator::BackendLogin;
use meerkat_storage::device_mark::mark_in;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;
use xmpp_core::stream::Inline;

use super::Proof;
use crate::access::sign_in::IssuedCredential;

const HOUR: Millis = DAY / 24;
/// A device that binds more resources knows the password, so a revocation cannot lock it out anyway.
const MAX_EARLIER_RESOURCES: usize = 10;

/// The stored record of a device.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Device {
    /// The client software. Empty if unknown or if `modules.devices.keep_names` is disabled.
    pub software: String,
    /// The device name. Empty if unknown or if `modules.devices.keep_names` is disabled.
    pub name: String,
    /// The time of the first login.
    pub first_seen: Millis,
    /// The time of the last login. It is updated at most once per hour, so most logins need no
    /// write.
    pub last_seen: Millis,
    /// The password with which the device last logged in.
    pub password: Option<Grant>,
    pub(super) current: Option<Token>,
    /// A token that was issued but not used yet. The current token stays valid until it is, so a
    /// lost response does not lock the device out.
    pub(super) next: Option<Token>,
    /// The number of revocations. A node that has missed one closes the sessions from before it.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub(super) revocations: u32,
    /// The resource that the device last bound without its mark. Monal logs in by SASL2, and then
    /// requests a resource of its own (RFC 6120 section 7.7).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) resource: Option<String>,
    /// The predecessors of `resource`, newest first. They may still have a session or a push
    /// registration.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) earlier_resources: Vec<String>,
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Token {
    pub nonce: String,
    pub mechanism: String,
    issued: Millis,
    pub expires: Millis,
    pub grant: Grant,
    /// The last login with a password that an external backend checked. Rotation does not advance
    /// it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    authenticated: Option<Millis>,
}

/// The credential that a login is based on. A token becomes invalid with it, and passes it on to
/// its successor.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Grant {
    /// The salt of a locally stored password, in hexadecimal. Changing the password thus
    /// invalidates all tokens without a further write.
    pub salt: Option<String>,
    /// The expiry time of a JWT or a client certificate.
    pub until: Option<Millis>,
    /// The ID of an app password, or of the browser session of the web client's password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub issued: Option<String>,
    /// The login at an external backend.
    #[serde(default, skip_serializing_if = "BackendLogin::is_empty")]
    pub login: BackendLogin,
}

impl Grant {
    /// Returns true for a password of an external backend. This server may not learn when such a
    /// password is changed, or when its account is disabled.
    fn is_external_password(&self) -> bool {
        self.salt.is_none() && self.until.is_none() && self.issued.is_none()
    }

    /// Checks the grant against the account's present backend, password and issued credentials.
    pub(super) fn is_valid(
        &self,
        backend: AuthBackend,
        salts: &[Vec<u8>],
        issued: &[IssuedCredential],
    ) -> bool {
        match (&self.salt, &self.issued, backend) {
            (Some(own), _, AuthBackend::Internal) => salts.iter().any(|it| hex::encode(it) == *own),
            (Some(_), ..) | (.., AuthBackend::Internal) => false,
            (_, Some(own), _) => issued.iter().any(|it| it.id == *own),
            (.., AuthBackend::Oidc) => self.until.is_some(),
            _ => true,
        }
    }
}

impl Device {
    /// Returns true if the device has a current or a newly issued token.
    pub fn has_token(&self) -> bool {
        self.current.is_some() || self.next.is_some()
    }

    /// Returns whether a session or a push registration with this resource belongs to the device.
    pub fn owns(&self, mark: &str, resource: &str) -> bool {
        let mut unmarked = self.resource.iter().chain(&self.earlier_resources);
        mark_in(resource) == Some(mark) || unmarked.any(|own| own == resource)
    }

    /// Records a resource that the device has bound without its mark.
    pub(super) fn add_resource(&mut self, resource: &str) {
        if let Some(previous) = self.resource.replace(resource.to_owned()) {
            self.earlier_resources.insert(0, previous);
        }
        self.earlier_resources.retain(|earlier| earlier != resource);
        self.earlier_resources.truncate(MAX_EARLIER_RESOURCES);
    }

    /// Returns whether the device has a session on any node.
    pub fn is_connected(&self, router: &Router, account: &BareJid, mark: &str) -> bool {
        let sessions = router.cluster().find(account);
        let mut resources = sessions.iter().filter_map(|entry| entry.jid.resource());
        resources.any(|resource| self.owns(mark, resource))
    }

    /// Returns the state that a login remembers.
    pub(super) fn login(&self, mark: &str, is_by_token: bool) -> DeviceLogin {
        DeviceLogin {
            mark: mark.to_owned(),
            first_seen: self.first_seen,
            revocations: self.revocations,
            has_password: self.password.is_some(),
            needs_token: is_by_token,
        }
    }

    /// Returns whether the device has not been revoked since that login. A session outlives its
    /// token, which is rotated and expires.
    pub(crate) fn is_valid_for(&self, login: &DeviceLogin, stage: Stage) -> bool {
        let is_same_record = self.first_seen == login.first_seen;
        (is_same_record || login.has_password)
            && self.revocations <= login.revocations
            && (self.has_token() || !login.needs_token || stage == Stage::Established)
    }

    /// Updates the record for a login. Returns the token to send to the device, if any.
    pub(super) fn log_in(
        &mut self,
        proof: &Proof,
        inline: &Inline,
        config: &Config,
        now: Millis,
    ) -> Option<Token> {
        let lifetime = Millis::from(config.auth.fast.days) * DAY;
        let is_recent = |token: &Token| {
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
                // The token may have been revoked since it was verified.
                let used = self
                    .current
                    .as_ref()
                    .filter(|current| current.nonce == *nonce)?;
                let rotated =
                    (!is_recent(used) && !inline.invalidate).then(|| used.mechanism.clone());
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
        (self.software, self.name) = agent.map_or_default(|agent| (agent.software, agent.device));
        if inline.invalidate {
            self.current = None;
            self.next = None;
        }
        let mechanism = inline
            .token
            .map(|mechanism| mechanism.name().to_owned())
            .or(rotated)?;
        // An unused token is reissued, so that neither of two concurrent logins ends up with an
        // invalid one.
        self.next
            .take_if(|next| next.mechanism != mechanism || next.grant != grant || !is_recent(next));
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
            next.authenticated = authenticated;
            next.expires = expires;
        }
        Some(next.clone())
    }
}
