//! Admin commands: the operations of `meerkatctl` on a running server, and their front ends.
//!
//! `commands` has a module per category, with each command's arguments, rule, result type and
//! handler. Commands know nothing of the front ends, such as `socket` and the crate `admin-http`.
//! These find a command in the `catalog` and call [`Admin::run`], which checks the caller's `rights`
//! and writes the `audit` log. The client of the socket is the crate `ctl`.

mod ad_hoc;
pub mod audit;
mod boundary;
mod call;
mod caller;
pub mod catalog;
pub mod commands;
mod dispatch;
pub mod embedded;
mod idempotency;
mod invocation;
mod login;
mod own_export;
pub mod password;
mod refusal;
mod reload;
#[cfg(feature = "schemas")]
mod result_schemas;
mod rights;
pub mod rule;
mod secret;
mod shorthand;
pub mod socket;
mod text_limits;
mod token_uses;
mod user_limits;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_node::{Listening, Node};
use meerkat_services::conversation::ConversationPages;
use meerkat_telemetry::logging::Logging;
use xmpp_core::BareJid;

use audit::AuditLog;
pub use call::CollectedList;
pub use caller::{Caller, Interface};
pub use commands::AdminCommand;
pub use dispatch::{CheckResult, Completion, Dispatcher, ItemSender, Output, ResultType};
use idempotency::{Attempt, RunningKeys};
pub use idempotency::{IdempotencyKey, fast_fingerprint};
pub use invocation::Invocation;
pub use login::HttpLogin;
pub use refusal::{Code, Refusal, RefusalReason, Subject};
pub use secret::{SecretField, without_secrets};
use token_uses::TokenUses;
use user_limits::UserLimits;

/// How long a stopping server tries to store its last audit records.
const AUDIT_FLUSH_TIMEOUT: Duration = Duration::from_millis(500);

/// The server state that commands operate on.
#[derive(Clone)]
pub struct Admin {
    /// The server.
    pub node: Arc<Node>,
    audit: Arc<AuditLog>,
    token_uses: Arc<TokenUses>,
    user_limits: Arc<UserLimits>,
    running_keys: Arc<RunningKeys>,
    pages: Arc<ConversationPages>,
    /// The current command's use of its idempotency key. Only [`Admin::run`] sets it.
    attempt: Option<Arc<Attempt>>,
    /// The account whose user runs the current command, or `None` for an operator. Only
    /// [`Admin::run`] sets it. See [`rule::UserRule`] for what it requires of a handler.
    user: Option<BareJid>,
    /// The account in `general.admins` that runs the current command from its client or on the
    /// site. Only [`Admin::run`] sets it.
    administrator: Option<BareJid>,
    /// Whether the current command comes from the site. Only [`Admin::run`] sets it. See
    /// [`rule::SiteRule`] for what it requires of a handler.
    is_on_site: bool,
    /// Whether the caller of the current command lacks the role `admin` for all domains. Only
    /// [`Admin::run`] sets it. See [`Admin::is_protected`].
    is_restricted: bool,
    /// The domains to which the caller of the current command is limited. Only [`Admin::run`] sets
    /// them.
    caller_domains: Option<Vec<String>>,
    /// The session that has sent the current command. Only [`Admin::run`] sets it.
    caller_session: Option<cluster::SessionId>,
    /// The credentials of the current HTTP request. Only [`Admin::run`] sets them.
    caller_login: Option<HttpLogin>,
    logging: Arc<Logging>,
    listening: Arc<Listening>,
    /// The value of `--config`. The file is located again at each reload.
    config_option: Option<Arc<Path>>,
    /// The file with which the server has started.
    first_config_file: Option<Arc<Path>>,
    /// The value of `--data`, which overrides the configuration file.
    data_option: Option<Arc<Path>>,
}

impl Admin {
    /// Creates the state, and offers the commands to administrators as ad-hoc commands.
    pub fn new(
        node: Arc<Node>,
        logging: Arc<Logging>,
        listening: Listening,
        config_option: Option<PathBuf>,
        data_option: Option<PathBuf>,
    ) -> Arc<Admin> {
        let audit = Arc::new(AuditLog::new(node.router.shared_store()));
        let writer = audit.clone().write_continuously();
        Task::job("audit log").spawn(writer);
        let token_uses = Arc::new(TokenUses::default());
        token_uses.spawn_job(&node.router);
        let (config, data) = (config_option.as_deref(), data_option.as_deref());
        let file = meerkat_config::config_file(config, data, &meerkat_config::environment());
        let admin = Arc::new(Admin {
            first_config_file: file.map(Arc::from),
            node,
            audit,
            token_uses,
            user_limits: Arc::default(),
            running_keys: Arc::default(),
            pages: Arc::default(),
            attempt: None,
            user: None,
            administrator: None,
            is_on_site: false,
            is_restricted: false,
            caller_domains: None,
            caller_session: None,
            caller_login: None,
            logging,
            listening: Arc::new(listening),
            config_option: config_option.map(Arc::from),
            data_option: data_option.map(Arc::from),
        });
        let _ = admin
            .node
            .router
            .modules()
            .operator_commands
            .set(Arc::new(ad_hoc::OperatorCommands(Arc::downgrade(&admin))));
        let audit = Arc::new(audit::ModuleAudit(Arc::downgrade(&admin)));
        let _ = admin.node.router.modules().audit.set(audit);
        let exporter = Box::new(own_export::OwnExport(Arc::downgrade(&admin)));
        let _ = admin.node.c2s.self_service.exporter.set(exporter);
        admin
    }

    /// Returns the file for a reload or a restart. One that has disappeared is still returned, so
    /// that the defaults do not replace it.
    fn config_file(&self) -> Option<PathBuf> {
        let (config, data) = (self.config_option.as_deref(), self.data_option.as_deref());
        meerkat_config::config_file(config, data, &meerkat_config::environment())
            .or_else(|| self.first_config_file.as_deref().map(Path::to_owned))
    }

    /// Stores the queued audit records and token uses. Call it before the node closes its store.
    pub async fn stop(&self) {
        let uses = self.token_uses.flush(&self.node.router);
        let flush = futures_util::future::join(self.audit.flush(), Box::pin(uses));
        // The records are in the server's log in any case.
        let _ = tokio::time::timeout(AUDIT_FLUSH_TIMEOUT, flush).await;
    }
}
