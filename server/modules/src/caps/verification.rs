//! The verification string of XEP-0115 section 5: a hash of a disco#info result.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha1::Digest;
use xmpp_core::{Element, ns};

/// A hash function from the registry of section 8.1. SHA-1 is mandatory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hash {
    Sha1,
    Sha256,
    Sha512,
}

/// The reason why a disco#info result is ill-formed (section 5.4).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IllFormed {
    /// Two identities are the same in category, type, language and name.
    RepeatedIdentity,
    /// A feature is listed twice.
    RepeatedFeature,
    /// Two forms have one FORM_TYPE, or a FORM_TYPE has two values.
    AmbiguousForm,
    /// A value contains `<`, which could be mistaken for the delimiter.
    Delimiter,
}

impl Hash {
    pub fn from_name(name: &str) -> Option<Hash> {
        match name {
            "sha-1" => Some(Hash::Sha1),
            "sha-256" => Some(Hash::Sha256),
            "sha-512" => Some(Hash::Sha512),
            _ => None,
        }
    }

    fn digest(self, bytes: &[u8]) -> Vec<u8> {
        match self {
            Hash::Sha1 => sha1::Sha1::digest(bytes).to_vec(),
            Hash::Sha256 => sha2::Sha256::digest(bytes).to_vec(),
            Hash::Sha512 => sha2::Sha512::digest(bytes).to_vec(),
        }
    }
}

/// Computes the `ver` of a disco#info `<query/>`.
pub fn ver(hash: Hash, query: &Element) -> Result<String, IllFormed> {
    Ok(STANDARD.encode(hash.digest(input(query)?.as_bytes())))
}

/// Builds the string S of section 5.1. Text is sorted bytewise, as the i;octet collation requires.
fn input(query: &Element) -> Result<String, IllFormed> {
    let mut parts: Vec<String> = Vec::new();
    let named = |name: &'static str| {
        query
            .elements()
            .filter(move |it| it.is(name, ns::DISCO_INFO))
    };
    let attribute =
        |element: &Element, name: &str| element.attribute(name).unwrap_or_default().to_owned();

    let mut identities: Vec<[String; 4]> = named("identity")
        .map(|it| {
            let lang = it.lang().unwrap_or_default().to_owned();
            [
                attribute(it, "category"),
                attribute(it, "type"),
                lang,
                attribute(it, "name"),
            ]
        })
        .collect();
    identities.sort_unstable();
    if has_repetition(&identities) {
        return Err(IllFormed::RepeatedIdentity);
    }
    parts.extend(identities.iter().map(|identity| identity.join("/")));

    let mut features: Vec<String> = named("feature").map(|it| attribute(it, "var")).collect();
    features.sort_unstable();
    if has_repetition(&features) {
        return Err(IllFormed::RepeatedFeature);
    }
    parts.extend(features);

    let forms = query.elements().filter(|it| it.is("x", ns::DATA_FORMS));
    let mut forms = forms
        .filter_map(|it| form(it).transpose())
        .collect::<Result<Vec<Form>, _>>()?;
    forms.sort_unstable();
    if forms
        .array_windows()
        .any(|[one, next]| one.form_type == next.form_type)
    {
        return Err(IllFormed::AmbiguousForm);
    }
    for form in forms {
        parts.push(form.form_type);
        for (var, values) in form.fields {
            parts.push(var);
            parts.extend(values);
        }
    }

    // The XEP describes this attack but specifies no defence (section 8.3): a name such as
    // `A<feature` would hash like a name and a feature. Legitimate clients do not use `<` here.
    if parts.iter().any(|part| part.contains('<')) {
        return Err(IllFormed::Delimiter);
    }
    Ok(parts.iter().flat_map(|part| [part.as_str(), "<"]).collect())
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Form {
    form_type: String,
    fields: Vec<(String, Vec<String>)>,
}

/// Parses a form. Returns `None` for a form without a hidden FORM_TYPE, which is ignored.
fn form(x: &Element) -> Result<Option<Form>, IllFormed> {
    let mut form_type = None;
    let mut fields = Vec::new();
    for field in x.elements().filter(|it| it.is("field", ns::DATA_FORMS)) {
        let mut values: Vec<String> = field
            .elements()
            .filter(|it| it.is("value", ns::DATA_FORMS))
            .map(Element::content)
            .collect();
        values.sort_unstable();
        let var = field.attribute("var").unwrap_or_default();
        if var != "FORM_TYPE" {
            fields.push((var.to_owned(), values));
            continue;
        }
        if values.array_windows().any(|[one, next]| one != next) || form_type.is_some() {
            return Err(IllFormed::AmbiguousForm);
        }
        let hidden = field.attribute("type") == Some("hidden");
        form_type = Some(values.into_iter().next().filter(|_| hidden));
    }
    fields.sort_unstable();
    Ok(form_type
        .flatten()
        .map(|form_type| Form { form_type, fields }))
}

fn has_repetition<T: PartialEq>(sorted: &[T]) -> bool {
    sorted.array_windows().any(|[one, next]| one == next)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(inside: &str) -> Element {
        let xml = format!("<query xmlns='http://jabber.org/protocol/disco#info'>{inside}</query>");
        Element::parse_trusted(xml.as_bytes()).expect("well-formed")
    }

    const FEATURES: &str = "<feature var='http://jabber.org/protocol/muc'/>\
        <feature var='http://jabber.org/protocol/caps'/>\
        <feature var='http://jabber.org/protocol/disco#items'/>\
        <feature var='http://jabber.org/protocol/disco#info'/>";

    fn psi(form: &str) -> Element {
        parse(&format!(
            "<identity xml:lang='en' category='client' name='Psi 0.11' type='pc'/>\
             <identity xml:lang='el' category='client' name='\u{3a8} 0.11' type='pc'/>{FEATURES}\
             <x xmlns='jabber:x:data' type='result'>{form}</x>"
        ))
    }

    const FORM_TYPE: &str = "<field var='FORM_TYPE' type='hidden'>\
        <value>urn:xmpp:dataforms:softwareinfo</value></field>";
    const FIELDS: &str = "<field var='software_version'><value>0.11</value></field>\
        <field var='ip_version' type='text-multi'><value>ipv6</value><value>ipv4</value></field>\
        <field var='os'><value>Mac</value></field><field var='os_version'><value>10.5.1</value></field>\
        <field var='software'><value>Psi</value></field>";

    /// Section 5.2.
    #[test]
    fn simple_example_hash_matches() {
        let query = parse(&format!(
            "<identity category='client' name='Exodus 0.9.1' type='pc'/>{FEATURES}"
        ));
        assert_eq!(
            ver(Hash::Sha1, &query).as_deref(),
            Ok("QgayPKawpkPSDYmwT/WM94uAlu0=")
        );
    }

    /// Section 5.3: languages, and a form whose fields and values come in any order.
    #[test]
    fn complex_example_hash_matches() {
        let query = psi(&format!("{FORM_TYPE}{FIELDS}"));
        assert_eq!(
            ver(Hash::Sha1, &query).as_deref(),
            Ok("q07IKJEyjvHSyhy//CH0CxmKi8w=")
        );
    }

    /// Section 5.4, item 3.6: such a form is skipped, and the rest is hashed.
    #[test]
    fn a_form_without_a_hidden_form_type_is_ignored() {
        let without = ver(Hash::Sha1, &psi("").clone());
        assert_eq!(ver(Hash::Sha1, &psi(FIELDS)), without);
        assert_eq!(
            ver(
                Hash::Sha1,
                &psi(&FORM_TYPE.replace("hidden", "text-single"))
            ),
            without
        );
        assert_ne!(ver(Hash::Sha1, &psi(FORM_TYPE)), without);
    }

    #[test]
    fn ambiguous_input_is_ill_formed() {
        let twice = |one: &str| ver(Hash::Sha1, &parse(&format!("{one}{one}")));
        assert_eq!(
            twice("<identity category='client' type='pc'/>"),
            Err(IllFormed::RepeatedIdentity)
        );
        assert_eq!(twice("<feature var='a'/>"), Err(IllFormed::RepeatedFeature));
        let form = format!("<x xmlns='jabber:x:data'>{FORM_TYPE}</x>");
        assert_eq!(twice(&form), Err(IllFormed::AmbiguousForm));
        let two_values = FORM_TYPE.replace("<value>", "<value>another</value><value>");
        assert_eq!(
            ver(Hash::Sha1, &psi(&two_values)),
            Err(IllFormed::AmbiguousForm)
        );
        let poisoned = "<identity category='client' type='pc' name='Exodus&lt;http://jabber.org/protocol/caps'/>";
        assert_eq!(ver(Hash::Sha1, &parse(poisoned)), Err(IllFormed::Delimiter));
    }

    #[test]
    fn each_hash_function_has_its_name_and_length() {
        let lengths = ["sha-1", "sha-256", "sha-512"].map(|name| {
            let hash = Hash::from_name(name).expect("known");
            ver(hash, &parse(FEATURES)).expect("well-formed").len()
        });
        assert_eq!(lengths, [28, 44, 88]);
        assert_eq!(Hash::from_name("md5"), None);
    }
}
