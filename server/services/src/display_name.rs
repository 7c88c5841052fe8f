//! The name under which contacts see an account.
//!
//! Conversations, Monal and Gajim show the User Nickname (XEP-0172), and Converse.js shows the
//! vCard (XEP-0054). The name is written with the requests that a client would send, so the modules
//! apply their limits and notify the contacts.

use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_router::Router;
use meerkat_router::boundary::Authority;
use xmpp_core::{BareJid, Condition, Element, ErrorType, Stanza, StanzaError, Type, forms, ns};

/// The maximum length of a name.
pub const MAX_CHARACTERS: usize = 64;
/// The collection that stores an account's vCard.
pub const VCARD_COLLECTION: &str = "vcard";
/// The key of the only item in that collection.
pub const VCARD_KEY: &str = "vCard";
const NICK: &str = "http://jabber.org/protocol/nick";
const PUBLISH_OPTIONS: &str = "http://jabber.org/protocol/pubsub#publish-options";

/// A name on one line. An empty one removes the name.
#[derive(Clone)]
pub struct DisplayName(String);

/// The reason why a name cannot be read or stored.
#[derive(Debug, thiserror::Error)]
pub enum DisplayNameError {
    /// The text is not a valid name.
    #[error("the display name must have at most {MAX_CHARACTERS} characters, on one line")]
    Invalid,
    /// PEP or the vCard module returned an error.
    #[error("the request was refused with {}", .0.as_str())]
    Refused(Condition),
    /// The request timed out, or the store failed.
    #[error("the profile is temporarily unavailable")]
    Unavailable,
}

impl DisplayName {
    /// Validates a name that a user has entered.
    pub fn new(text: &str) -> Result<DisplayName, DisplayNameError> {
        // Bidirectional controls would reorder the text that a client shows beside the name.
        let is_forbidden = |it: char| {
            it.is_control()
                || matches!(it, '\u{2028}'..='\u{202E}' | '\u{2066}'..='\u{2069}')
                || matches!(it, '\u{FFFE}' | '\u{FFFF}')
        };
        let text = text.trim();
        if text.chars().count() > MAX_CHARACTERS || text.contains(is_forbidden) {
            return Err(DisplayNameError::Invalid);
        }
        Ok(DisplayName(text.to_owned()))
    }
}

/// Returns whether a module runs that can store a name.
pub fn is_supported(router: &Router) -> bool {
    has_pep(router) || has_vcards(router)
}

/// Returns an account's name, which is empty if it has none.
pub fn read<'a>(
    router: &'a Arc<Router>,
    jid: &'a BareJid,
) -> Fut<'a, Result<String, DisplayNameError>> {
    Box::pin(async move {
        let profile = Profile {
            router,
            jid,
            authority: Authority::Server,
        };
        let nick = profile.nickname().await?;
        if !nick.is_empty() || !has_vcards(router) {
            return Ok(nick);
        }
        let card = profile.card(Element::new("vCard", ns::VCARD)).await?;
        let mut names = VCARD.properties().map(|name| VCARD.read(&card, name));
        Ok(names.find(|name| !name.is_empty()).unwrap_or_default())
    })
}

/// Sets an account's name, and notifies its contacts. The message filter checks a user's own choice.
pub fn write<'a>(
    router: &'a Arc<Router>,
    jid: &'a BareJid,
    DisplayName(name): &'a DisplayName,
    authority: Authority,
) -> Fut<'a, Result<(), DisplayNameError>> {
    Box::pin(async move {
        let (profile, former) = (
            Profile {
                router,
                jid,
                authority,
            },
            read(router, jid).await?,
        );
        // The cards come first, because the nickname's notification makes clients fetch them. An
        // account without a card gets none: its vCard is derived from the nickname, and so follows
        // later changes by clients that write only that.
        if has_pep(router) {
            let card = profile.card(Element::new("vcard", ns::VCARD4)).await?;
            if card.elements().next().is_some() {
                profile.rename(card, &VCARD4, &former, name).await?;
            }
        }
        let has_stored_card = has_vcards(router) && profile.has_stored_vcard().await?;
        if has_stored_card {
            profile.rename_vcard(&former, name).await?;
        }
        if has_pep(router) {
            profile.publish_nickname(name).await?;
        }
        if has_vcards(router) && !has_stored_card {
            profile.rename_vcard(&former, name).await?;
        }
        Ok(())
    })
}

/// The places of the names in a kind of vCard.
struct CardFormat {
    namespace: &'static str,
    nickname: &'static str,
    full_name: &'static str,
    /// The child of a property that has its text, if the property does not have it itself.
    value: Option<&'static str>,
}

const VCARD: CardFormat = CardFormat {
    namespace: ns::VCARD,
    nickname: "NICKNAME",
    full_name: "FN",
    value: None,
};
const VCARD4: CardFormat = CardFormat {
    namespace: ns::VCARD4,
    nickname: "nickname",
    full_name: "fn",
    value: Some("text"),
};

impl CardFormat {
    fn properties(&self) -> impl Iterator<Item = &'static str> {
        [self.nickname, self.full_name].into_iter()
    }

    fn read(&self, card: &Element, property: &str) -> String {
        let found = card.find(property, self.namespace);
        let found = match self.value {
            Some(value) => found.and_then(|it| it.find(value, self.namespace)),
            None => found,
        };
        found.map_or_default(|it| it.content().trim().to_owned())
    }

    fn write(&self, card: &mut Element, property: &str, text: &str) {
        card.remove(property, self.namespace);
        let element = |name| Element::new(name, self.namespace);
        match self.value {
            _ if text.is_empty() => {}
            Some(value) => card.push(element(property).child(element(value).text(text))),
            None => card.push(element(property).text(text)),
        }
    }
}

/// Sends an account's requests to itself.
struct Profile<'a> {
    router: &'a Arc<Router>,
    jid: &'a BareJid,
    authority: Authority,
}

impl Profile<'_> {
    async fn nickname(&self) -> Result<String, DisplayNameError> {
        if !has_pep(self.router) {
            return Ok(String::new());
        }
        let items = pubsub("items").attr("node", NICK).attr("max_items", "1");
        let query = pubsub("pubsub").child(items);
        let reply = match self.request(Type::Get, &query).await {
            Err(DisplayNameError::Refused(Condition::ItemNotFound)) => None,
            reply => reply?,
        };
        let mut path = std::iter::successors(reply.as_ref(), |parent| parent.elements().next());
        let nick = path.find(|it| it.is("nick", NICK));
        Ok(nick.map_or_default(|it| it.content().trim().to_owned()))
    }

    /// A new node is as public as a vCard. An existing one keeps the access that its user chose.
    async fn publish_nickname(&self, name: &str) -> Result<(), DisplayNameError> {
        let nick = Element::new("nick", NICK);
        let nick = if name.is_empty() {
            nick
        } else {
            nick.text(name)
        };
        let item = pubsub("item").attr("id", "current").child(nick);
        let publish = pubsub("pubsub").child(pubsub("publish").attr("node", NICK).child(item));
        let access = forms::text_field("pubsub#access_model", "", "open");
        let options = forms::form("submit", PUBLISH_OPTIONS).child(access);
        let as_open = (publish.clone()).child(pubsub("publish-options").child(options));
        match self.request(Type::Set, &as_open).await {
            // XEP-0060 section 7.1.5.
            Err(DisplayNameError::Refused(Condition::Conflict)) => {
                self.request(Type::Set, &publish).await.map(drop)
            }
            reply => reply.map(drop),
        }
    }

    async fn has_stored_vcard(&self) -> Result<bool, DisplayNameError> {
        let store = self.router.store();
        let stored = async {
            match store.account(self.jid).await? {
                Some(account) => {
                    store
                        .item(account.number, VCARD_COLLECTION, VCARD_KEY)
                        .await
                }
                None => Ok(None),
            }
        };
        let stored = stored.await.map_err(|_| DisplayNameError::Unavailable)?;
        Ok(stored.is_some())
    }

    async fn rename_vcard(&self, former: &str, name: &str) -> Result<(), DisplayNameError> {
        let mut card = self.card(Element::new("vCard", ns::VCARD)).await?;
        // PEP keeps the avatar, which may be too large for a vCard (XEP-0398).
        if has_pep(self.router) {
            card.remove("PHOTO", ns::VCARD);
        }
        self.rename(card, &VCARD, former, name).await
    }

    /// Sets the card's nickname, and its full name if that was the display name.
    async fn rename(
        &self,
        mut card: Element,
        format: &CardFormat,
        former: &str,
        name: &str,
    ) -> Result<(), DisplayNameError> {
        let mut is_changed = false;
        for property in format.properties() {
            let present = format.read(&card, property);
            let follows = property == format.nickname || (!present.is_empty() && present == former);
            if follows && present != name {
                format.write(&mut card, property, name);
                is_changed = true;
            }
        }
        if is_changed {
            self.request(Type::Set, &card).await?;
        }
        Ok(())
    }

    async fn card(&self, empty: Element) -> Result<Element, DisplayNameError> {
        Ok(self.request(Type::Get, &empty).await?.unwrap_or(empty))
    }

    /// Sends a request through the *sent* hooks, and returns the reply.
    async fn send_as_user(&self, iq: Stanza) -> Option<Stanza> {
        let expected = self.router.expect_answer(&self.jid.jid())?;
        let iq = iq.with_id(expected.id());
        match (self
            .router
            .submit_from_api(Authority::User, iq.clone(), None))
        .await
        {
            Ok(_) => expected.with_timeout().await,
            Err(rejection) => iq.error_reply(&rejection.into()),
        }
    }

    async fn request(
        &self,
        type_: Type,
        query: &Element,
    ) -> Result<Option<Element>, DisplayNameError> {
        let iq = Stanza::iq(type_, "name")
            .with_from(self.jid.jid())
            .with_to(self.jid.jid())
            .with_child(query);
        let reply = if type_ == Type::Set && self.authority == Authority::User {
            Box::pin(self.send_as_user(iq)).await
        } else {
            Box::pin(self.router.send_and_wait(iq)).await
        };
        let reply = reply.ok_or(DisplayNameError::Unavailable)?;
        match reply.error() {
            Some(StanzaError {
                type_: ErrorType::Wait,
                ..
            }) => Err(DisplayNameError::Unavailable),
            Some(error) => Err(DisplayNameError::Refused(error.condition)),
            None => Ok(reply.payload.first().map(|child| child.element())),
        }
    }
}

fn pubsub(name: &str) -> Element {
    Element::new(name, ns::PUBSUB)
}

/// The configuration cannot tell, because enabling a module needs a restart. vCard4 comes with PEP.
fn has_pep(router: &Router) -> bool {
    router.modules().account_features.contains(&ns::VCARD4)
}

fn has_vcards(router: &Router) -> bool {
    router.modules().account_features.contains(&ns::VCARD)
}
