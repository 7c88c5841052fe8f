//! Password reset links. A client uses one like an invitation that reserves its name (XEP-0445
//! section 4), so it needs no support of its own.

use meerkat_base::task::Task;
use meerkat_router::{Router, stanza_error};
use xmpp_core::{BareJid, StanzaError};

use super::{Register, refusal};

impl Register {
    /// Sets a new password. The link is consumed first, so two streams cannot both use it.
    pub(super) async fn reset_password(
        &self,
        jid: &BareJid,
        password: &str,
        token: &str,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let invalid = || StanzaError::not_allowed().with_text("the link is no longer valid");
        let link = self.invites.find(token).await;
        let link = link.map_err(|error| stanza_error(&error))?;
        let link = link.ok_or_else(invalid)?;
        if !link.resets_password_of(jid) {
            let name = link.username.unwrap_or_default();
            let text = format!("the link is for the name {name}");
            return Err(StanzaError::not_acceptable().with_text(text));
        }
        let (invites, access) = (self.invites.clone(), self.access.clone());
        let (jid, password, token) = (jid.clone(), password.to_owned(), token.to_owned());
        let metrics = router.metrics().clone();
        // Use a separate task, because the stream may close midway.
        let changed = Task::isolated("password reset").spawn(async move {
            let is_consumed = invites.change_uses(&token, -1).await;
            if !is_consumed.map_err(|error| stanza_error(&error))? {
                return Err(invalid());
            }
            if let Err(error) = access.change_password(&jid, &password, None).await {
                let _ = invites.change_uses(&token, 1).await;
                return Err(refusal(&error));
            }
            metrics.password_resets.add(1);
            tracing::info!(%jid, "a password was reset through a link");
            Ok(())
        });
        changed
            .await
            .map_err(|_| StanzaError::internal_server_error())?
    }
}
