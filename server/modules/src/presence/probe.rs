//! Answers presence probes from clients and remote servers (RFC 6121 sections 4.3.2 and 4.6.6). The
//! server does not probe local accounts: it looks their presence up (`Router::probe_contacts`).

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::{RoutedStanza, Verdict};
use meerkat_router::presence_broadcast::unavailable_from;
use meerkat_services::last_logout;
use xmpp_core::{BareJid, Element, Jid, Stanza, date, ns};

/// Answers a probe. An unauthorized sender gets no reply, as if the account did not exist.
pub async fn answer(routed: &RoutedStanza, router: &Arc<Router>) -> Verdict {
    let (Some(from), Some(recipient)) = (&routed.stanza.from, &routed.recipient) else {
        return Verdict::Done;
    };
    // A probe without `to` is addressed to the sender's own account.
    let bare = recipient.jid.jid();
    let to = routed.stanza.to.as_ref().unwrap_or(&bare);
    let subscribed = recipient.shows_presence_to(&from.bare());
    if !to.is_full() && !subscribed {
        return Verdict::Done;
    }
    let mut answers = router.presences(to, from, subscribed).await;
    if answers.is_empty() && subscribed {
        let mut unavailable = unavailable_from(to);
        // Section 4.3.2.1: no resource provides an `id`, so mirror that of the probe.
        unavailable.id = routed.stanza.id.clone();
        add_last_logout(&mut unavailable, from, recipient, router).await;
        answers.push(unavailable);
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

/// Adds the time of the last logout as a `<delay/>` (section 4.3.2, case 3).
async fn add_last_logout(
    unavailable: &mut Stanza,
    prober: &Jid,
    recipient: &AccountInfo,
    router: &Router,
) {
    let Ok(Some((time, _))) = last_logout::shown_to(prober, recipient, router.store()).await else {
        return;
    };
    let Ok(domain) = BareJid::new(None, recipient.jid.domain()) else {
        return;
    };
    let stamp = date::format_utc(time);
    unavailable.payload.push(
        &Element::new("delay", ns::DELAY)
            .attr("from", &domain)
            .attr("stamp", stamp),
    );
}
