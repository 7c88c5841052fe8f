//! The display name of a new account, from the field `nick` (XEP-0077 section 13.3).

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::boundary::Authority;
use meerkat_services::display_name::{self, DisplayName};
use xmpp_core::forms::Submitted;
use xmpp_core::{BareJid, Element, StanzaError, ns};

/// Returns the name in a registration request, if it has one.
pub fn read(query: &Element) -> Result<Option<DisplayName>, StanzaError> {
    let text = match Submitted::within(query) {
        Some(form) => form.text("nick"),
        None => query.find("nick", ns::REGISTER).map(Element::content),
    };
    let name = (text.filter(|text| !text.is_empty())).map(|text| DisplayName::new(&text));
    (name.transpose()).map_err(|error| StanzaError::not_acceptable().with_text(error.to_string()))
}

/// Stores the name. The account exists in any case, and its user can set the name later.
pub async fn store(name: Option<&DisplayName>, jid: &BareJid, router: &Arc<Router>) {
    if let Some(name) = name
        && let Err(error) = display_name::write(router, jid, name, Authority::User).await
    {
        tracing::info!(%jid, %error, "failed to store the display name of a new account");
    }
}
