//! The texts of the pages that users see, and the choice of their language. To add a language, put
//! its file into `texts/`, and list it in `FILES`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The default language comes first.
const FILES: [(&str, &str); 4] = [
    ("en", include_str!("texts/en.json")),
    ("de", include_str!("texts/de.json")),
    ("fr", include_str!("texts/fr.json")),
    ("es", include_str!("texts/es.json")),
];

static ALL: LazyLock<[Translation; FILES.len()]> = LazyLock::new(|| {
    FILES.map(|(language, file)| Translation {
        language,
        texts: serde_json::from_str(file).expect("a test has parsed this file"),
    })
});

/// The texts of one language.
pub struct Translation {
    pub language: &'static str,
    pub texts: BTreeMap<String, String>,
}

impl Translation {
    /// Selects the language by `Accept-Language` (RFC 9110 section 12.5.4). Regions are ignored.
    pub fn negotiate(accepted: &str) -> &'static Translation {
        let offers = accepted.split(',').filter_map(|entry| {
            let (range, weight) = entry.split_once(';').unwrap_or((entry, "q=1"));
            let weight: f32 = weight.split_once('=')?.1.trim().parse().ok()?;
            let language = range.trim().split('-').next()?;
            let found = ALL
                .iter()
                .find(|it| it.language.eq_ignore_ascii_case(language));
            found.filter(|_| weight > 0.0).map(|found| (weight, found))
        });
        let best = offers.min_by(|(one, _), (other, _)| other.total_cmp(one));
        best.map_or(&ALL[0], |(_, translation)| translation)
    }

    /// Replaces each `{{name}}` in an HTML template with that value or text, escaped.
    pub fn render(&self, template: &str, values: &[(&str, &str)]) -> String {
        let mut page = String::new();
        let mut rest = template;
        while let Some((before, after)) = rest.split_once("{{") {
            let (name, after) = after.split_once("}}").unwrap_or((after, ""));
            let value = values.iter().find(|(key, _)| *key == name).map(|it| it.1);
            let text = value.or_else(|| self.texts.get(name).map(String::as_str));
            page += before;
            for character in text.unwrap_or(name).chars() {
                match character {
                    '<' | '>' | '&' | '"' | '\'' => page += &format!("&#{};", u32::from(character)),
                    _ => page.push(character),
                }
            }
            rest = after;
        }
        page + rest
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn most_preferred_available_language_is_selected() {
        for (accepted, language) in [
            ("", "en"),
            ("*", "en"),
            ("de-CH", "de"),
            ("it, FR-ca;q=0.8, en;q=0.7", "fr"),
            ("en;q=0.2, es ; q=0.9", "es"),
            ("es, de", "es"),
            ("de;q=0, ja", "en"),
            ("de;q=high, fr;", "en"),
        ] {
            assert_eq!(
                Translation::negotiate(accepted).language,
                language,
                "{accepted}"
            );
        }
    }

    #[test]
    fn every_language_has_all_texts_with_the_same_placeholders() {
        let outline = |translation: &Translation| -> Vec<(String, Vec<String>)> {
            let texts = translation.texts.iter();
            let outlines = texts.map(|(key, text)| {
                let parts = text.split('{').filter_map(|part| part.split_once('}'));
                (
                    key.clone(),
                    parts.map(|(name, _)| name.to_owned()).collect(),
                )
            });
            outlines.collect()
        };
        for translation in &ALL[1..] {
            assert_eq!(
                outline(translation),
                outline(&ALL[0]),
                "{}",
                translation.language
            );
        }
    }

    #[test]
    fn values_stay_text() {
        let page = ALL[0].render(
            "<b>{{site}}</b>{{password}}",
            &[("site", "<i>\"{{password}}")],
        );
        assert_eq!(page, "<b>&#60;i&#62;&#34;{{password}}</b>Password");
    }
}
