//! Probes of clients and of other servers (RFC 6121 sections 4.3.2 and 4.6.6). What this server would
//! probe itself it looks up (`Router::show_contacts`).

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::{RoutedStanza, Verdict};
use meerkat_router::presence_broadcast::unavailable_from;
use xmpp_core::{BareJid, Element, Stanza, date, ns};

/// Whoever may not see anything hears nothing, as if there were no such account.
pub async fn answer(routed: &RoutedStanza, router: &Arc<Router>) -> Verdict {
    let (Some(from), Some(recipient)) = (&routed.stanza.from, &routed.recipient) else {
        return Verdict::Done;
    };
    // Without `to` it is for the prober's own account.
    let bare = recipient.jid.jid();
    let to = routed.stanza.to.as_ref().unwrap_or(&bare);
    let subscribed = recipient.shows_presence_to(&from.bare());
    if !to.is_full() && !subscribed {
        return Verdict::Done;
    }
    let mut answers = router.presences(to, from, subscribed).await;
    if answers.is_empty() && subscribed {
        let mut gone = unavailable_from(to);
        // Section 4.3.2.1: here there is no `id` of the resource's own.
        gone.id = routed.stanza.id.clone();
        add_last_logout(&mut gone, recipient, router).await;
        answers.push(gone);
    }
    for answer in answers {
        Box::pin(router.send(Stanza {
            to: Some(from.clone()),
            ..answer
        }))
        .await;
    }
    Verdict::Done
}

/// Section 4.3.2, case 3: since when.
async fn add_last_logout(gone: &mut Stanza, recipient: &AccountInfo, router: &Router) {
    let Ok(Some((time, _))) = router.store.last_logout(recipient.number).await else {
        return;
    };
    let Ok(domain) = BareJid::new(None, recipient.jid.domain()) else {
        return;
    };
    let stamp = date::format_utc(time);
    gone.payload.push(
        &Element::new("delay", ns::DELAY)
            .attr("from", &domain)
            .attr("stamp", stamp),
    );
}
