//! The PRECIS profiles of RFC 8265 for the current version of Unicode.
//!
//! The string classes of `precis-core` use the tables of Unicode 6.3. They decide for every
//! character of that version, so names and passwords that were valid stay valid. Later characters
//! are classified here with ICU's tables.

use std::borrow::Cow;

use icu_properties::props::{
    BinaryProperty, ChangesWhenLowercased, DefaultIgnorableCodePoint, EnumeratedProperty,
    GeneralCategory, GeneralCategoryGroup, HangulSyllableType,
};
use precis_profiles::precis_core::profile::Rules;
use precis_profiles::precis_core::{
    DerivedPropertyValue, FreeformClass, IdentifierClass, StringClass,
};
use precis_profiles::{OpaqueString, UsernameCaseMapped};
use unicode_normalization::UnicodeNormalization;

/// The string classes of RFC 8264 section 4.
#[derive(Clone, Copy)]
enum Class {
    Identifier,
    Freeform,
}

/// Enforces UsernameCaseMapped (RFC 8265 section 3.3).
pub fn username(text: &str) -> Option<Cow<'_, str>> {
    let profile = UsernameCaseMapped::new();
    let text = profile.width_mapping_rule(text).ok()?;
    Class::Identifier.allows(&text).ok()?;
    let text = profile
        .normalization_rule(profile.case_mapping_rule(text).ok()?)
        .ok()?;
    // Case mapping uses the compiler's tables, which can be older than ICU's. A name with an
    // upper-case letter missing from them would change with the next compiler.
    if text.chars().any(ChangesWhenLowercased::for_char) {
        return None;
    }
    profile.directionality_rule(text).ok()
}

/// Enforces OpaqueString (RFC 8265 section 4.2).
pub fn opaque_string(text: &str) -> Option<Cow<'_, str>> {
    Class::Freeform.allows(text).ok()?;
    map_opaque_string(text)
}

/// Enforces OpaqueString, but allows the invisible parts of emoji, which keyboards insert without
/// the user noticing.
pub fn password(text: &str) -> Option<Cow<'_, str>> {
    let class = Class::Freeform;
    let visible: String = text
        .chars()
        .filter(|character| !is_emoji_modifier(*character))
        .collect();
    let is_allowed =
        class.allows(text).is_ok() || (!visible.is_empty() && class.allows(&visible).is_ok());
    map_opaque_string(text).filter(|_| is_allowed)
}

fn map_opaque_string(text: &str) -> Option<Cow<'_, str>> {
    let profile = OpaqueString::new();
    profile
        .normalization_rule(profile.additional_mapping_rule(text).ok()?)
        .ok()
}

/// The zero width joiner, the presentation selectors, and the tags of flags (UTS 51 section 1.4).
fn is_emoji_modifier(character: char) -> bool {
    matches!(
        character,
        '\u{200d}' | '\u{fe0e}' | '\u{fe0f}' | '\u{e0020}'..='\u{e007f}'
    )
}

impl StringClass for Class {
    fn get_value_from_char(&self, character: char) -> DerivedPropertyValue {
        let value = match self {
            Class::Identifier => IdentifierClass::default().get_value_from_char(character),
            Class::Freeform => FreeformClass::default().get_value_from_char(character),
        };
        match value {
            DerivedPropertyValue::Unassigned => self.derive(character),
            _ => value,
        }
    }

    fn get_value_from_codepoint(&self, codepoint: u32) -> DerivedPropertyValue {
        char::from_u32(codepoint).map_or(DerivedPropertyValue::Disallowed, |character| {
            self.get_value_from_char(character)
        })
    }
}

impl Class {
    /// RFC 8264 section 8. All exceptions and contextual characters are older than Unicode 6.3.
    fn derive(self, character: char) -> DerivedPropertyValue {
        use GeneralCategory::*;
        let is_old_jamo = [
            HangulSyllableType::LeadingJamo,
            HangulSyllableType::VowelJamo,
            HangulSyllableType::TrailingJamo,
        ]
        .contains(&HangulSyllableType::for_char(character));
        let has_compat = || !std::iter::once(character).nfkc().eq([character]);
        match GeneralCategory::for_char(character) {
            Unassigned => DerivedPropertyValue::Unassigned,
            _ if is_old_jamo || DefaultIgnorableCodePoint::for_char(character) => {
                DerivedPropertyValue::Disallowed
            }
            LowercaseLetter | UppercaseLetter | OtherLetter | DecimalNumber | ModifierLetter
            | NonspacingMark | SpacingMark
                if !has_compat() =>
            {
                DerivedPropertyValue::PValid
            }
            LineSeparator | ParagraphSeparator => DerivedPropertyValue::Disallowed,
            category if GeneralCategoryGroup::Other.contains(category) => {
                DerivedPropertyValue::Disallowed
            }
            _ => match self {
                Class::Identifier => DerivedPropertyValue::SpecClassDis,
                Class::Freeform => DerivedPropertyValue::SpecClassPval,
            },
        }
    }
}
