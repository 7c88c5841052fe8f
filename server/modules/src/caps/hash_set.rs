//! The hashes of Entity Capabilities 2.0 (XEP-0390).

use aws_lc_rs::digest::{self, Algorithm};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use xmpp_core::{Element, ns};

pub fn algorithm(name: &str) -> Option<&'static Algorithm> {
    match name {
        "sha-256" => Some(&digest::SHA256),
        "sha3-256" => Some(&digest::SHA3_256),
        _ => None,
    }
}

/// Hashes a disco#info `<query/>` (section 4.1). `lang` is the language that its identities
/// inherit. Returns `None` if the query has elements that the hash would not cover.
pub fn hash(algorithm: &'static Algorithm, query: &Element, lang: &str) -> Option<String> {
    let unit = |text: Option<&str>| format!("{}\x1f", text.unwrap_or_default());
    let mut features = Vec::new();
    let mut identities = Vec::new();
    let mut forms = Vec::new();
    for part in query.elements() {
        match (part.name(), part.ns()) {
            ("feature", ns::DISCO_INFO) => features.push(unit(part.attribute("var"))),
            ("identity", ns::DISCO_INFO) => identities.push(
                [
                    part.attribute("category"),
                    part.attribute("type"),
                    part.lang().or(Some(lang)),
                    part.attribute("name"),
                ]
                .map(unit)
                .concat()
                    + "\x1e",
            ),
            ("x", ns::DATA_FORMS)
                if part
                    .elements()
                    .all(|child| !matches!(child.name(), "reported" | "item")) =>
            {
                named(part, "field").find(|field| field.attribute("var") == Some("FORM_TYPE"))?;
                let values = |field| {
                    sorted(
                        named(field, "value")
                            .map(|value| unit(Some(&value.content())))
                            .collect(),
                        "\x1e",
                    )
                };
                forms.push(sorted(
                    named(part, "field")
                        .map(|field| unit(field.attribute("var")) + &values(field))
                        .collect(),
                    "\x1d",
                ));
            }
            _ => return None,
        }
    }
    let input = [features, identities, forms]
        .map(|parts| sorted(parts, "\x1c"))
        .concat();
    Some(STANDARD.encode(digest::digest(algorithm, input.as_bytes())))
}

fn named<'a>(parent: &'a Element, name: &'a str) -> impl Iterator<Item = &'a Element> {
    parent
        .elements()
        .filter(move |child| child.is(name, ns::DATA_FORMS))
}

fn sorted(mut parts: Vec<String>, end: &str) -> String {
    parts.sort_unstable();
    parts.concat() + end
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Section 4.5.1.
    #[test]
    fn simple_example_hashes_match() {
        let features = "~si ~bytestreams ~chatstates ~disco#info ~disco#items urn:xmpp:ping jabber:iq:time jabber:iq:privacy \
            jabber:iq:version ~rosterx urn:xmpp:time jabber:x:oob ~ibb ~si/profile/file-transfer urn:xmpp:receipts \
            jabber:iq:roster jabber:iq:last"
            .replace('~', "http://jabber.org/protocol/");
        let identity = meerkat_router::hooks::registry::Identity {
            category: "client",
            type_: "mobile",
            name: Some("BombusMod"),
        };
        let query = meerkat_router::hooks::registry::info(
            &[identity],
            &features.split(' ').collect::<Vec<_>>(),
        );
        assert_eq!(
            hash(&digest::SHA256, &query, "").as_deref(),
            Some("kzBZbkqJ3ADrj7v08reD1qcWUwNGHaidNUgD7nHpiw8=")
        );
        assert_eq!(
            hash(&digest::SHA3_256, &query, "").as_deref(),
            Some("79mdYAfU9rEdTOcWDO7UEAt6E56SUzk/g6TnqUeuD9Q=")
        );
        assert_eq!(
            hash(
                &digest::SHA256,
                &query.child(Element::new("feature", "urn:other")),
                ""
            ),
            None
        );
    }
}
