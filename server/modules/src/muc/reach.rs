//! Keeps users from inviting or adding anyone who is out of their reach, or of the room's.
//!
//! The check runs where the stanza enters, because the room cannot distinguish a member's request
//! from that of an admin command in the member's name, which may be exempt.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::boundary::Boundary;
use meerkat_router::hooks::RoutedStanza;
use meerkat_router::reach::Reachability;
use xmpp_core::{Element, Jid, Stanza, StanzaError, Type, ns};

use super::light_service::LIGHT;
use super::record::is_member_of;
use super::store_unavailable;

/// Checks the users that a routed stanza for a room names.
pub(super) async fn screen(routed: &RoutedStanza, router: &Arc<Router>) -> Result<(), StanzaError> {
    let stanza = &routed.stanza;
    match (&stanza.from, &stanza.to) {
        (Some(from), Some(room)) if routed.is_subject_to(Boundary::Reach) => {
            check_named_users(from, room, stanza, |_| true, router).await
        }
        _ => Ok(()),
    }
}

/// Checks those of the users in a stanza for `room` that `is_checked` selects.
pub async fn check_named_users(
    from: &Jid,
    room: &Jid,
    stanza: &Stanza,
    is_checked: impl Fn(&Jid) -> bool,
    router: &Arc<Router>,
) -> Result<(), StanzaError> {
    let mut users = named_users(stanza);
    users.retain(is_checked);
    for user in users {
        let expired = router.expire_outdated([Some(&user)]).await;
        expired.map_err(store_unavailable)?;
        for actor in [from, room] {
            let reachability = router
                .reachability_of_name(actor, &user)
                .await
                .map_err(store_unavailable)?;
            let Some(error) = reachability.error() else {
                continue;
            };
            // Owners must be able to manage the members that an administrator has added.
            if stanza.type_ == Type::Set
                && is_member_of(router.store(), &user.bare(), &room.bare())
                    .await
                    .map_err(store_unavailable)?
            {
                break;
            }
            return Err(match reachability {
                Reachability::RecipientHidden => {
                    StanzaError::item_not_found().with_text(format!("{user} cannot be invited"))
                }
                _ => error,
            });
        }
    }
    Ok(())
}

/// Returns the users who would get a message or a membership. The room rejects invalid JIDs.
pub(crate) fn named_users(stanza: &Stanza) -> Vec<Jid> {
    let mut names: Vec<String> = Vec::new();
    for child in stanza.payload.children() {
        match (child.ns, stanza.type_) {
            (_, Type::Error | Type::Result | Type::Get) => {}
            (ns::MUC_USER, _) => {
                let x = child.element();
                names.extend(
                    x.elements()
                        .filter_map(|it| it.attribute("to").map(str::to_owned)),
                );
            }
            (ns::MUC_ADMIN, Type::Set) => {
                let query = child.element();
                let items = query.elements().filter(grants_membership);
                names.extend(items.filter_map(|item| item.attribute("jid").map(str::to_owned)));
            }
            (ns::MUC_OWNER, Type::Set) => {
                let query = child.element();
                let fields = query.elements().flat_map(Element::elements);
                let values = fields.filter(lists_affiliates).flat_map(Element::elements);
                names.extend(values.map(Element::content));
            }
            (namespace, Type::Set) if namespace.starts_with(LIGHT) => {
                let query = child.element();
                let all = query
                    .elements()
                    .chain(query.elements().flat_map(Element::elements));
                names.extend(all.filter(grants_membership).map(Element::content));
            }
            _ => {}
        }
    }
    let mut users = Vec::from_iter(names.iter().filter_map(|name| Jid::parse(name.trim()).ok()));
    users.sort_unstable_by(|one, other| one.bare_str().cmp(other.bare_str()));
    users.dedup_by(|one, other| one.bare_str() == other.bare_str());
    users
}

fn grants_membership(item: &&Element) -> bool {
    !matches!(
        item.attribute("affiliation"),
        None | Some("none" | "outcast")
    )
}

fn lists_affiliates(field: &&Element) -> bool {
    matches!(
        field.attribute("var"),
        Some("muc#roomconfig_roomadmins" | "muc#roomconfig_roomowners")
    )
}
