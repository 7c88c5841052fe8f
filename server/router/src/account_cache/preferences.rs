//! An account's MAM archiving preferences (XEP-0441): their stored form and their evaluation.

use meerkat_config::Archiving;
use meerkat_storage::routing::ARCHIVE_PREFERENCES;
use xmpp_core::{Element, Jid, StanzaError, ns};

/// The collection that stores the preferences, as a `<prefs/>` element.
pub const COLLECTION: &str = ARCHIVE_PREFERENCES.collection;
/// The key of the preferences in [`COLLECTION`].
pub const KEY: &str = ARCHIVE_PREFERENCES.key;

/// The rules that decide which of an account's messages are archived.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Preferences {
    /// `None` if the account has set no preferences, in which case the configured default applies.
    default: Option<Archiving>,
    /// Boxed, because every cached account has preferences and few have exceptions.
    exceptions: Option<Box<Exceptions>>,
}

/// The JIDs to which the default mode does not apply.
#[derive(Debug, Clone, PartialEq)]
struct Exceptions {
    always: Vec<Jid>,
    never: Vec<Jid>,
}

impl Preferences {
    /// Parses a `<prefs/>` element (section 2.1) that lists at most `limit` JIDs.
    pub fn parse(prefs: &Element, limit: usize) -> Result<Preferences, StanzaError> {
        let default = prefs
            .attribute("default")
            .and_then(|word| Archiving::ALL.iter().find(|d| d.as_str() == word));
        let default = *default.ok_or_else(StanzaError::bad_request)?;
        let (always, never) = (addresses(prefs, "always")?, addresses(prefs, "never")?);
        if always.len() + never.len() > limit {
            let text = format!("at most {limit} JIDs may be listed");
            return Err(StanzaError::not_acceptable().with_text(text));
        }
        Ok(Preferences::from_parts(Some(default), always, never))
    }

    /// Parses stored preferences. Unreadable data yields the defaults, which loses nothing.
    pub fn read(stored: &[u8]) -> Preferences {
        let prefs = Element::parse_trusted(stored)
            .ok()
            .and_then(|prefs| Preferences::parse(&prefs, usize::MAX).ok());
        prefs.unwrap_or_default()
    }

    /// Returns the default mode, the `always` list and the `never` list.
    pub fn parts(&self) -> (Option<Archiving>, &[Jid], &[Jid]) {
        match &self.exceptions {
            Some(exceptions) => (self.default, &exceptions.always, &exceptions.never),
            None => (self.default, &[], &[]),
        }
    }

    /// Creates preferences from the values that `parts` returns.
    pub fn from_parts(
        default: Option<Archiving>,
        always: Vec<Jid>,
        never: Vec<Jid>,
    ) -> Preferences {
        let has_exceptions = !always.is_empty() || !never.is_empty();
        Preferences {
            default,
            exceptions: has_exceptions.then(|| Box::new(Exceptions { always, never })),
        }
    }

    /// Returns whether messages to or from `peer` are archived (section 2.3). `default` applies if
    /// the account has set no preferences.
    pub fn archives(
        &self,
        peer: &Jid,
        default: Archiving,
        is_contact: impl FnOnce() -> bool,
    ) -> bool {
        let names = |list: &[Jid]| {
            list.iter()
                .any(|entry| *entry == *peer || *entry == peer.bare())
        };
        let (_, always, never) = self.parts();
        if names(never) {
            return false;
        }
        names(always)
            || match self.default.unwrap_or(default) {
                Archiving::Always => true,
                Archiving::Never => false,
                Archiving::Roster => is_contact(),
            }
    }

    /// Builds the `<prefs/>` element. `default` applies if the account has set no preferences.
    pub fn element(&self, default: Archiving) -> Element {
        let list = |name: &str, jids: &[Jid]| {
            let jids = jids
                .iter()
                .map(|jid| Element::new("jid", ns::MAM).text(jid.as_str()));
            Element::new(name, ns::MAM).children(jids)
        };
        let (_, always, never) = self.parts();
        Element::new("prefs", ns::MAM)
            .attr("default", self.default.unwrap_or(default).as_str())
            .child(list("always", always))
            .child(list("never", never))
    }
}

fn addresses(prefs: &Element, name: &str) -> Result<Vec<Jid>, StanzaError> {
    let Some(list) = prefs.find(name, ns::MAM) else {
        return Ok(Vec::new());
    };
    let jids = list.elements().filter(|element| element.is("jid", ns::MAM));
    let jids =
        jids.map(|jid| Jid::parse(jid.content().trim()).map_err(|_| StanzaError::jid_malformed()));
    let mut jids = jids.collect::<Result<Vec<Jid>, _>>()?;
    jids.sort_unstable();
    jids.dedup();
    Ok(jids)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn preferences(xml: &str) -> Preferences {
        let xml = format!("<prefs xmlns='urn:xmpp:mam:2' {xml}</prefs>");
        Preferences::parse(&Element::parse_trusted(xml.as_bytes()).expect("XML"), 10)
            .expect("preferences")
    }

    fn archives(preferences: &Preferences, peer: &str) -> bool {
        preferences.archives(
            &Jid::parse(peer).expect("valid JID"),
            Archiving::Always,
            || false,
        )
    }

    /// XEP-0441 section 2.3.1.
    #[test]
    fn bare_jid_matches_all_resources_and_full_jid_only_itself() {
        let some = preferences(
            "default='never'><always><jid>a@b</jid><jid>c@d/e</jid></always><never><jid>a@b/x</jid></never>",
        );
        for (peer, archived) in [
            ("a@b", true),
            ("a@b/y", true),
            ("a@b/x", false),
            ("c@d", false),
            ("c@d/e", true),
            ("f@g", false),
        ] {
            assert_eq!(archives(&some, peer), archived, "{peer}");
        }
        assert!(archives(&Preferences::default(), "f@g"));
    }

    #[test]
    fn invalid_preferences_are_rejected() {
        for xml in [
            "default='sometimes'/>",
            "/>",
            "default='always'><never><jid>@</jid></never></prefs>",
        ] {
            let xml = format!("<prefs xmlns='urn:xmpp:mam:2' {xml}");
            let prefs = Element::parse_trusted(xml.as_bytes()).expect("XML");
            assert!(Preferences::parse(&prefs, 10).is_err(), "{xml}");
        }
        let many =
            preferences("default='always'><never><jid>a@b</jid><jid>A@B</jid><jid>c</jid></never>");
        assert_eq!(many.parts().2.len(), 2);
        assert!(Preferences::parse(&many.element(Archiving::Always), 1).is_err());
    }
}
