//! The changes that users make to their own account on the account page.
//!
//! A browser session alone permits only the change of the name. A script of the web client can use
//! its cookie, so everything else needs the password as well, if the account has one.

mod export;

use std::sync::{Arc, OnceLock, Weak};

use arc_swap::ArcSwap;
use meerkat_base::future::Fut;
use meerkat_config::{AuthBackend, Config};
use meerkat_router::Router;
use meerkat_router::boundary::Authority;
use meerkat_storage::StoreError;
use xmpp_core::{BareJid, ns};

use crate::access::sign_in::{BrowserSession, SignInError};
use crate::access::{Access, uninterrupted};
use crate::accounts::{AccountError, AccountManager};
use crate::display_name::{self, DisplayName, DisplayNameError};
use crate::groups::Groups;
pub use export::AccountExporter;

/// The service behind the forms of the account page.
pub struct SelfService {
    router: Weak<Router>,
    access: Arc<Access>,
    directory: Arc<AccountManager>,
    groups: Arc<Groups>,
    config: Arc<ArcSwap<Config>>,
    /// Set with the admin commands, after the node is built.
    pub exporter: OnceLock<Box<dyn AccountExporter>>,
    exports: export::RunningExports,
}

/// The actions that the backend and the configuration allow an account's user.
#[derive(serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AllowedActions {
    /// Changing the display name.
    pub name: bool,
    /// Changing the password.
    pub password: bool,
    /// Exporting the account's data.
    pub export: bool,
    /// Deleting the account.
    pub delete: bool,
}

/// The reason why an action is refused.
#[derive(Debug, thiserror::Error)]
pub enum SelfServiceError {
    /// See [`AllowedActions`].
    #[error("the backend or modules.register.self_service does not allow this")]
    NotAllowed,
    /// The new password is too short.
    #[error("the password is shorter than modules.register.min_password_length")]
    ShortPassword,
    /// The account or the node has too many exports, or memory is short.
    #[error("too many exports are running")]
    TooManyExports,
    /// The export has ended early.
    #[error("the export failed: {0}")]
    Export(String),
    /// The name is invalid, or cannot be stored.
    #[error(transparent)]
    Name(#[from] DisplayNameError),
    /// The password is wrong, the session has ended, or the store failed.
    #[error(transparent)]
    SignIn(#[from] SignInError),
}

impl From<AccountError> for SelfServiceError {
    fn from(error: AccountError) -> SelfServiceError {
        SelfServiceError::SignIn(error.into())
    }
}

impl SelfService {
    /// Creates the service.
    pub fn new(
        router: &Arc<Router>,
        access: Arc<Access>,
        directory: Arc<AccountManager>,
        groups: Arc<Groups>,
        config: Arc<ArcSwap<Config>>,
    ) -> Arc<SelfService> {
        Arc::new(SelfService {
            router: Arc::downgrade(router),
            access,
            directory,
            groups,
            config,
            exporter: OnceLock::new(),
            exports: Default::default(),
        })
    }

    /// Returns whether a visitor can register at a domain without an invitation.
    pub fn has_open_registration(&self, domain: &str) -> bool {
        let config = self.config.load();
        let register = &config.modules.register;
        register.enabled && register.open && !self.groups.needs_invitation(domain)
    }

    /// Returns what an account's user may do. Passwords and deletions follow the rules of In-Band
    /// Registration (XEP-0077), except that a sign-in at the provider may delete its account.
    pub fn allowed(&self, jid: &BareJid) -> Result<AllowedActions, SelfServiceError> {
        let (router, config) = (self.router()?, self.config.load());
        let may_act = config.may_act_on_site(jid);
        let is_enabled = may_act && router.modules().account_features.contains(&ns::REGISTER);
        let backend = config.account_backend(jid);
        let may_delete = match backend {
            AuthBackend::Internal => true,
            // The next login would create the account again, outside the group that limits it.
            _ if !self.groups.limits_ending_with(jid).is_empty() => false,
            AuthBackend::Oidc => true,
            _ => config.modules.register.enabled,
        };
        Ok(AllowedActions {
            name: may_act && display_name::is_supported(&router),
            password: is_enabled && backend == AuthBackend::Internal,
            export: is_enabled && self.exporter.get().is_some(),
            delete: is_enabled && may_delete,
        })
    }

    /// Returns whether accounts can have a display name.
    pub fn has_names(&self) -> bool {
        (self.router()).is_ok_and(|router| display_name::is_supported(&router))
    }

    /// Returns an account's display name, which is empty if it has none.
    pub async fn name(&self, jid: &BareJid) -> Result<String, SelfServiceError> {
        Ok(display_name::read(&self.router()?, jid).await?)
    }

    /// Sets an account's display name.
    pub async fn set_name(&self, jid: &BareJid, name: &str) -> Result<(), SelfServiceError> {
        require(self.allowed(jid)?.name)?;
        let (router, jid, name) = (self.router()?, jid.clone(), DisplayName::new(name)?);
        let write =
            async move { Ok(display_name::write(&router, &jid, &name, Authority::User).await) };
        Ok(uninterrupted(write).await??)
    }

    /// Fails with [`SignInError::Wrong`] unless this is the account's password.
    pub fn check_password<'a>(
        &'a self,
        jid: &'a BareJid,
        password: &'a str,
    ) -> Fut<'a, Result<(), SelfServiceError>> {
        Box::pin(async move {
            let is_right = self.directory.check_password(jid, password).await?;
            is_right.ok_or(SignInError::Wrong.into())
        })
    }

    /// Replaces the password, which ends `browser` too.
    pub fn change_password<'a>(
        &'a self,
        browser: &'a BrowserSession,
        current: &'a str,
        new: &'a str,
    ) -> Fut<'a, Result<(), SelfServiceError>> {
        Box::pin(async move {
            require(self.allowed(&browser.jid)?.password)?;
            let min = self.config.load().modules.register.min_password_length;
            if new.chars().count() < min as usize {
                return Err(SelfServiceError::ShortPassword);
            }
            let access = &self.access;
            Ok(access.change_own_password(browser, current, new).await?)
        })
    }

    /// Deletes an account. The caller has confirmed that its user wants this.
    pub async fn delete(&self, jid: &BareJid) -> Result<(), SelfServiceError> {
        require(self.allowed(jid)?.delete)?;
        let (directory, jid) = (self.directory.clone(), jid.clone());
        Ok(uninterrupted(async move { directory.remove(&jid).await }).await?)
    }

    fn router(&self) -> Result<Arc<Router>, SelfServiceError> {
        self.router.upgrade().ok_or_else(stopped)
    }
}

fn require(is_allowed: bool) -> Result<(), SelfServiceError> {
    is_allowed.ok_or(SelfServiceError::NotAllowed)
}

fn stopped() -> SelfServiceError {
    SignInError::from(StoreError::server_stopped()).into()
}
