//! In-band registration (XEP-0077): account creation, password change and account deletion.
//! Creation is disabled by default, and rate-limited per IP address.

mod captcha;
mod form;
mod invited;
mod name;
mod reset;

use std::net::IpAddr;
use std::num::NonZeroUsize;
use std::sync::Arc;

use ahash::RandomState;
use arc_swap::ArcSwap;
use lru::LruCache;
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_config::{AuthBackend, Config, Limit, Network};
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{
    AnswerIq, Iq, IqResult, MaybeReady, RegisterAccount, Registrant, Target,
};
use meerkat_router::session::Delivery;
use meerkat_router::{Router, retry_later_error, stanza_error};
use meerkat_services::access::Access;
use meerkat_services::accounts::{AccountError, AccountManager, names};
use meerkat_services::groups::Groups;
use meerkat_services::invites::Invites;
use meerkat_services::spam::new_accounts::NewAccount;
use meerkat_telemetry::limit::LimitKind;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Condition, Element, ErrorType, Jid, Stanza, StanzaError, Type, ns};

use crate::filter::{CheckedAction, MessageFilter, Requester};

/// Number of IP addresses whose registrations are counted. The least recently used is evicted.
const ADDRESSES: NonZeroUsize = NonZeroUsize::new(65_536).expect("not zero");
/// Attempts that an IP address gets for each account that it may create. A rejected name reveals
/// that an account exists, so attempts are limited too.
const ATTEMPTS_PER_ACCOUNT: u64 = 10;

pub struct Register {
    live: Arc<ArcSwap<Config>>,
    directory: Arc<AccountManager>,
    access: Arc<Access>,
    invites: Arc<Invites>,
    groups: Arc<Groups>,
    filter: Option<Arc<MessageFilter>>,
    /// A synchronous lock: nothing is awaited under it.
    counts: Mutex<LruCache<IpAddr, RegistrationCount, RandomState>>,
}

/// The registrations and attempts of one IP address in the current window.
struct RegistrationCount {
    since: Millis,
    created: u64,
    attempts: u64,
}

/// The request of an IQ set.
enum Request {
    Remove,
    /// Empty values are treated as missing.
    Account {
        username: Option<String>,
        password: Option<String>,
    },
}

impl Register {
    pub fn new(
        live: Arc<ArcSwap<Config>>,
        directory: Arc<AccountManager>,
        access: Arc<Access>,
        invites: Arc<Invites>,
        groups: Arc<Groups>,
        filter: Option<Arc<MessageFilter>>,
    ) -> Register {
        let counts = Mutex::new(LruCache::with_hasher(ADDRESSES, RandomState::new()));
        Register {
            live,
            directory,
            access,
            invites,
            groups,
            filter,
            counts,
        }
    }
}

impl Module for Register {
    fn name(&self) -> &'static str {
        "register"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        let config = self.live.load_full();
        let on = &config.modules;
        if on.register.enabled || on.invites.enabled {
            registry.register(self.clone());
        }
        if on.register.self_service {
            registry.feature(ns::REGISTER, Scope::Both);
            registry.answer_iq(ns::REGISTER, Scope::Both, self);
        }
    }
}

/// Handles requests before authentication (section 3.1).
impl RegisterAccount for Register {
    fn register<'a>(
        &'a self,
        mut registrant: Registrant<'a>,
        router: &'a Arc<Router>,
    ) -> Fut<'a, IqResult> {
        Box::pin(async move {
            if registrant.query.is("preauth", ns::PREAUTH) {
                return self.preauthorize(&mut registrant).await;
            }
            let config = self.live.load_full();
            let is_invited = registrant.state.invitation.is_some();
            let settings = &config.modules.register;
            if !(is_invited || (settings.enabled && settings.open)) {
                return Err(StanzaError::service_unavailable());
            }
            let is_allowed = |network: &Network| network.contains(registrant.address);
            let networks = &settings.networks;
            if !(is_invited || networks.is_empty() || networks.iter().any(is_allowed)) {
                return Err(StanzaError::forbidden()
                    .with_text("registration from your network needs an invitation"));
            }
            if !is_invited && self.groups.needs_invitation(registrant.domain) {
                return Err(StanzaError::forbidden()
                    .with_text("registration at this domain needs an invitation"));
            }
            let has_captcha = settings.captcha && !is_invited;
            if !registrant.is_set {
                return Ok(Some(if has_captcha {
                    with_captcha(&mut registrant.state.captcha)
                } else {
                    fields()
                }));
            }
            if has_captcha {
                captcha::check(registrant.state.captcha.take(), &registrant.query)?;
            }
            self.create_account(&registrant, router)
                .await
                .map(|()| None)
        })
    }
}

impl Register {
    async fn create_account(
        &self,
        registrant: &Registrant<'_>,
        router: &Arc<Router>,
    ) -> Result<(), StanzaError> {
        let (username, password) = match Request::read(&registrant.query)? {
            // Section 3.2: an unauthenticated client has no account to delete.
            Request::Remove => return Err(StanzaError::unexpected_request()),
            Request::Account {
                username: Some(username),
                password: Some(password),
            } => (username, password),
            // Section 3.1 requires this error for missing fields.
            Request::Account { .. } => return Err(StanzaError::not_acceptable()),
        };
        let jid = self
            .directory
            .account_jid(&username, registrant.domain)
            .map_err(|error| refusal(&error))?;
        self.check_length(&password)?;
        let invitation = registrant.state.invitation.as_ref();
        if let Some((token, _)) = invitation.filter(|(_, invite)| invite.resets.is_some()) {
            return self.reset_password(&jid, &password, token, router).await;
        }
        if !invitation.is_some_and(|(_, invite)| invite.reserves(&jid)) {
            names::check_patterns(&self.live.load(), &jid)?;
            let is_reserved = self.invites.is_reserved(&jid).await;
            if is_reserved.map_err(|error| stanza_error(&error))? {
                return Err(StanzaError::conflict());
            }
        }
        let (name, address) = (name::read(&registrant.query)?, registrant.address);
        match invitation {
            Some(invitation) => {
                self.create_invited(&jid, &password, name, invitation, address, router)
                    .await?
            }
            None => {
                self.create_rate_limited(&jid, &password, address, router)
                    .await?;
                name::store(name.as_ref(), &jid, router).await;
            }
        }
        tracing::info!(%jid, address = %registrant.address, "registered in band");
        self.welcome(&jid, router).await;
        self.notify_admins(&jid, registrant, router).await;
        Ok(())
    }

    /// Checks a password that a user has chosen against the configured minimum length.
    fn check_length(&self, password: &str) -> Result<(), StanzaError> {
        let min = self.live.load().modules.register.min_password_length;
        if password.chars().count() >= min as usize {
            return Ok(());
        }
        Err(StanzaError::not_acceptable()
            .with_text(format!("the password must have at least {min} characters")))
    }

    async fn create_rate_limited(
        &self,
        jid: &BareJid,
        password: &str,
        address: IpAddr,
        router: &Arc<Router>,
    ) -> Result<(), StanzaError> {
        if let Err(error) = self.count_attempt(address, router.now()) {
            router
                .metrics()
                .limit_reached(LimitKind::RegistrationsPerAddress);
            return Err(error);
        }
        let created = async {
            self.check_with_filter(jid, address, None, router).await?;
            let (directory, config) = (self.directory.clone(), self.live.load_full());
            let (jid, password, router) = (jid.clone(), password.to_owned(), router.clone());
            // In a separate task, so that closing the stream does not leave the account unmarked.
            let created = Task::isolated("registration").spawn(async move {
                let created = directory.register(&jid, &password).await;
                created.map_err(|error| refusal(&error))?;
                NewAccount::mark(&router, &config, &jid, None).await;
                Ok(())
            });
            (created.await).unwrap_or_else(|_| Err(StanzaError::internal_server_error()))
        };
        created.await.inspect_err(|_| self.release_quota(address))
    }

    async fn check_with_filter(
        &self,
        account: &BareJid,
        address: IpAddr,
        inviter: Option<&BareJid>,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let Some(filter) = &self.filter else {
            return Ok(());
        };
        let action = CheckedAction::Register {
            account,
            address,
            inviter,
        };
        filter
            .check_action(&Requester::Network(network(address)), action, router)
            .await
    }

    /// Counts an attempt. The quota is reserved before the account is created, so that concurrent
    /// requests cannot exceed it.
    fn count_attempt(&self, address: IpAddr, now: Millis) -> Result<(), StanzaError> {
        let config = self.live.load();
        let settings = &config.modules.register;
        let Limit::AtMost(max) = settings.registrations_per_address else {
            return Ok(());
        };
        let window = u64::from(settings.registrations_per_address_seconds) * 1000;
        let mut counts = self.counts.lock();
        let count = counts.get_or_insert_mut(network(address), || RegistrationCount {
            since: now,
            created: 0,
            attempts: 0,
        });
        if now.saturating_sub(count.since) >= window {
            *count = RegistrationCount {
                since: now,
                created: 0,
                attempts: 0,
            };
        }
        if count.created >= max || count.attempts >= max.saturating_mul(ATTEMPTS_PER_ACCOUNT) {
            let error = StanzaError::new(Condition::ResourceConstraint).with_type(ErrorType::Wait);
            return Err(
                error.with_text("too many registrations from your IP address; try again later")
            );
        }
        count.created += 1;
        count.attempts += 1;
        Ok(())
    }

    /// Releases the reserved quota after account creation has failed.
    fn release_quota(&self, address: IpAddr) {
        if let Some(count) = self.counts.lock().get_mut(&network(address)) {
            count.created = count.created.saturating_sub(1);
        }
    }

    async fn welcome(&self, jid: &BareJid, router: &Arc<Router>) {
        let text = self.live.load().modules.register.welcome_message.clone();
        if !text.is_empty() {
            send_from_domain(jid.domain(), Type::None, jid, &text, router).await;
        }
    }

    async fn notify_admins(
        &self,
        jid: &BareJid,
        registrant: &Registrant<'_>,
        router: &Arc<Router>,
    ) {
        let config = self.live.load_full();
        if !config.modules.register.notify_admins {
            return;
        }
        let invitation = registrant.state.invitation.as_ref();
        let how = match invitation.map(|(_, invite)| &invite.inviter) {
            Some(Some(inviter)) => format!(", invited by {inviter}"),
            Some(None) => ", invited by the operator".to_owned(),
            None => String::new(),
        };
        let text = format!("{jid} has registered from {}{how}.", registrant.address);
        for admin in config.general.admins.iter().filter(|admin| *admin != jid) {
            send_from_domain(jid.domain(), Type::Chat, admin, &text, router).await;
        }
    }
}

async fn send_from_domain(
    domain: &str,
    type_: Type,
    to: &BareJid,
    text: &str,
    router: &Arc<Router>,
) {
    let Ok(domain) = Jid::new(None, domain, None) else {
        return;
    };
    let body = Element::new("body", ns::CLIENT).text(text);
    let message = Stanza::message(type_).with_from(domain).with_to(to.jid());
    Box::pin(router.send(message.with_child(&body))).await;
}

/// Handles requests after authentication, addressed to the user's own domain or account.
impl AnswerIq for Register {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let is_own_account = match &iq.target {
            Target::Server(domain) => domain == iq.from.domain() && iq.session.is_some(),
            Target::Own(_) => true,
            Target::Other { .. } | Target::NoAccount(_) | Target::Service(_) => false,
        };
        if !is_own_account {
            return MaybeReady::Now(Err(StanzaError::service_unavailable()));
        }
        let jid = iq.from.bare();
        if !iq.is_set {
            return MaybeReady::Now(Ok(Some(registered(&jid))));
        }
        match Request::read(&iq.query) {
            Err(error) => MaybeReady::Now(Err(error)),
            Ok(Request::Remove) if !self.may_remove(&jid) => {
                let reason = "the account is managed by an external authentication backend";
                MaybeReady::Now(Err(StanzaError::not_allowed().with_text(reason)))
            }
            // The next login would create the account again, outside the group.
            Ok(Request::Remove)
                if self.directory.is_external(&jid)
                    && !self.groups.limits_ending_with(&jid).is_empty() =>
            {
                let reason = "only an administrator can delete an account with a limited reach";
                MaybeReady::Now(Err(StanzaError::not_allowed().with_text(reason)))
            }
            Ok(Request::Remove) if has_certificate(iq) => {
                let reason = "a login with a client certificate cannot delete the account";
                MaybeReady::Now(Err(StanzaError::not_allowed().with_text(reason)))
            }
            Ok(Request::Remove) => MaybeReady::later(self.remove(jid, iq, router)),
            Ok(Request::Account {
                username: Some(username),
                password: Some(password),
            }) => MaybeReady::later(self.change_password(iq, username, password)),
            // Section 3.3: the new password must not be empty.
            Ok(Request::Account { .. }) => MaybeReady::Now(Err(StanzaError::bad_request())),
        }
    }
}

fn has_certificate(iq: &Iq<'_>) -> bool {
    (iq.session).is_some_and(|session| session.credentials().certificate.is_some())
}

impl Register {
    /// Returns whether the user may delete the account. With an external authentication backend,
    /// deletion erases only the data, and the user could log in again.
    fn may_remove(&self, jid: &BareJid) -> bool {
        let config = self.live.load();
        match config.account_backend(jid) {
            AuthBackend::Internal => true,
            // An app password must not be able to lock its user out.
            AuthBackend::Oidc => false,
            _ => config.modules.register.enabled,
        }
    }

    async fn change_password(&self, iq: &Iq<'_>, username: String, password: String) -> IqResult {
        let jid = iq.from.bare();
        self.check_length(&password)?;
        // A session cannot create a second account or modify another one.
        if BareJid::new(Some(&username), jid.domain()).as_ref() != Ok(&jid) {
            return Err(StanzaError::not_allowed());
        }
        // The password would outlive the certificate's revocation.
        if has_certificate(iq) {
            let reason = "a login with a client certificate cannot set the password";
            return Err(StanzaError::not_allowed().with_text(reason));
        }
        let changed = self
            .access
            .change_password(&jid, &password, iq.session)
            .await;
        changed.map(|()| None).map_err(|error| refusal(&error))
    }

    /// Deletes the account. The result is sent first, and then `not-authorized` closes all its
    /// sessions (section 3.2).
    async fn remove(&self, jid: BareJid, iq: &Iq<'_>, router: &Router) -> IqResult {
        let answer = || {
            if let Some(session) = iq.session {
                session.put(Arc::new(Delivery::new(iq.stanza.result(), router.now())));
            }
        };
        // Send the result here: the router's own reply would come after the session has ended.
        self.directory
            .remove_and(&jid, answer)
            .await
            .map(|()| None)
            .map_err(|error| refusal(&error))
    }
}

impl Request {
    fn read(query: &Element) -> Result<Request, StanzaError> {
        if !query.is("query", ns::REGISTER) {
            return Err(StanzaError::bad_request());
        }
        if query.find("remove", ns::REGISTER).is_some() {
            // Section 3.2: it is the only child.
            let alone = query.elements().count() == 1;
            return if alone {
                Ok(Request::Remove)
            } else {
                Err(StanzaError::bad_request())
            };
        }
        // Section 4: a data form overrides the plain fields.
        if let Some(form) = xmpp_core::forms::Submitted::within(query) {
            return form::read(&form.normalized()?);
        }
        let text = |name| query.find(name, ns::REGISTER).map(Element::content);
        Ok(Request::account(text("username"), text("password")))
    }

    fn account(username: Option<String>, password: Option<String>) -> Request {
        let non_empty = |text: Option<String>| text.filter(|text| !text.is_empty());
        Request::Account {
            username: non_empty(username),
            password: non_empty(password),
        }
    }
}

const INSTRUCTIONS: &str = "Choose a user name and a password.";

/// Builds the registration fields, both as plain elements (section 3.1) and as a data form
/// (section 4).
fn fields() -> Element {
    let field = |name| Element::new(name, ns::REGISTER);
    Element::new("query", ns::REGISTER)
        .child(field("instructions").text(INSTRUCTIONS))
        .child(field("username"))
        .child(field("password"))
        .child(form::empty(INSTRUCTIONS))
}

/// Builds the registration form with a CAPTCHA. Plain fields cannot carry the image.
fn with_captcha(answer: &mut Option<String>) -> Element {
    let (digits, fields, picture) = captcha::challenge();
    *answer = Some(digits);
    Element::new("query", ns::REGISTER)
        .child(
            Element::new("instructions", ns::REGISTER)
                .text("Registration requires a client that can display forms with images."),
        )
        .child(form::empty(INSTRUCTIONS).children(fields))
        .child(picture)
}

/// Builds the reply to a registered user: the username, and an empty password because none is
/// stored.
fn registered(jid: &BareJid) -> Element {
    let field = |name| Element::new(name, ns::REGISTER);
    Element::new("query", ns::REGISTER)
        .child(field("registered"))
        .child(field("username").text(jid.local().unwrap_or_default()))
        .child(field("password"))
}

fn refusal(error: &AccountError) -> StanzaError {
    match error {
        AccountError::Exists(_) => StanzaError::conflict(),
        AccountError::InvalidJid(_) | AccountError::BadPassword => {
            StanzaError::not_acceptable().with_text(error.to_string())
        }
        AccountError::Missing(_) => StanzaError::registration_required(),
        AccountError::NotServed(_) => StanzaError::service_unavailable(),
        AccountError::ExternallyManaged(_)
        | AccountError::Banned(_)
        | AccountError::BareName(_)
        | AccountError::Expired
        | AccountError::OtherPerson(_) => StanzaError::not_allowed(),
        AccountError::Busy => retry_later_error(),
        AccountError::Store(error) => stanza_error(error),
    }
}

/// Returns the key for rate limiting: an IPv4 address, or the /64 prefix of an IPv6 address, which
/// one host controls.
fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => IpAddr::V6((address.to_bits() & !u128::from(u64::MAX)).into()),
        v4 => v4,
    }
}

#[cfg(test)]
mod tests;
