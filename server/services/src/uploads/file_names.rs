//! Validation and comparison of file names and media types.

use meerkat_base::percent;

/// The maximum length of a file name, as on most file systems.
const MAX_FILE_NAME_BYTES: usize = 255;
const MEDIA_TYPE_BYTES: usize = 255;

/// Returns true if `text` is a valid file name: a single path segment on any platform, without
/// invisible characters.
pub fn is_file_name(text: &str) -> bool {
    let bad = |char: char| char.is_control() || matches!(char, '/' | '\\') || is_invisible(char);
    !text.is_empty()
        && text.len() <= MAX_FILE_NAME_BYTES
        && !matches!(text, "." | "..")
        && !text.chars().any(bad)
}

/// Returns true for marks that change the text direction, which could make `exe.gpj` look like
/// `jpg.exe`.
fn is_invisible(char: char) -> bool {
    matches!(char, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}')
}

/// Returns true if `text` is `type/subtype` with optional parameters (RFC 9110 section 8.3.1).
pub fn is_media_type(text: &str) -> bool {
    let is_token = |part: &str| {
        let is_tchar =
            |byte: u8| byte.is_ascii_alphanumeric() || b"!#$%&'*+-.^_`|~".contains(&byte);
        !part.is_empty() && part.bytes().all(is_tchar)
    };
    let printable = text.bytes().all(|byte| (0x20..0x7f).contains(&byte));
    let kinds = essence_of(text).split_once('/');
    printable
        && text.len() <= MEDIA_TYPE_BYTES
        && kinds.is_some_and(|(one, two)| is_token(one) && is_token(two))
}

/// Returns a media type without its parameters, in lower case.
pub fn essence(text: &str) -> String {
    essence_of(text).to_ascii_lowercase()
}

fn essence_of(text: &str) -> &str {
    text.split(';').next().unwrap_or_default().trim()
}

/// Returns true if an upload's media type matches that of its slot. Parameters are compared only if
/// the slot has any.
pub fn media_types_match(slot: &str, upload: &str) -> bool {
    let plain = |text: &str| text.to_ascii_lowercase().replace([' ', '"'], "");
    if slot.contains(';') {
        plain(slot) == plain(upload)
    } else {
        essence(slot) == essence(upload)
    }
}

/// Returns the `Content-Disposition` header. Images, audio, video and plain text are shown inline.
/// Everything else is an attachment, regardless of its name.
pub fn disposition(title: &str, media_type: Option<&str>) -> String {
    let essence = essence(media_type.unwrap_or_default());
    let is_visible = match essence.split_once('/') {
        // SVG can contain scripts.
        Some(("image", "svg+xml")) => false,
        Some(("image" | "audio" | "video", _)) => true,
        _ => essence == "text/plain",
    };
    let kind = if is_visible { "inline" } else { "attachment" };
    // RFC 6266 section 5 and RFC 8187: include an ASCII fallback for older clients.
    let plain: String = title
        .chars()
        .map(|char| {
            if char.is_ascii_graphic() && !matches!(char, '"' | '\\' | '%') {
                char
            } else {
                '_'
            }
        })
        .collect();
    format!(
        "{kind}; filename=\"{plain}\"; filename*=UTF-8''{}",
        percent::encode(title)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_passive_content_is_shown_inline() {
        let kind = |media_type| {
            disposition("a", Some(media_type))
                .split(';')
                .next()
                .unwrap()
                .to_owned()
        };
        for inline in [
            "image/png",
            "IMAGE/JPEG",
            "audio/ogg",
            "video/mp4",
            "text/plain; charset=utf-8",
        ] {
            assert_eq!(kind(inline), "inline", "{inline}");
        }
        for saved in [
            "image/svg+xml",
            "Image/SVG+XML",
            "text/html",
            "application/pdf",
            "text/xml",
            "",
        ] {
            assert_eq!(kind(saved), "attachment", "{saved}");
        }
    }

    #[test]
    fn disposition_has_ascii_and_utf8_file_names() {
        assert_eq!(
            disposition("très \"cool\".jpg", Some("image/jpeg")),
            "inline; filename=\"tr_s__cool_.jpg\"; filename*=UTF-8''tr%C3%A8s%20%22cool%22.jpg"
        );
    }

    #[test]
    fn file_names_are_validated() {
        for name in [
            "a",
            "très cool.jpg",
            "..x",
            ".hidden",
            "снимок.png",
            &"x".repeat(255),
        ] {
            assert!(is_file_name(name), "{name}");
        }
        for name in [
            "",
            ".",
            "..",
            "a/b",
            "a\\b",
            "a\nb",
            "a\0",
            "gpj.\u{202e}exe",
            &"x".repeat(256),
        ] {
            assert!(!is_file_name(name), "{name:?}");
        }
    }

    #[test]
    fn media_types_are_validated() {
        for text in [
            "image/jpeg",
            "text/plain; charset=utf-8",
            "application/vnd.a+xml",
        ] {
            assert!(is_media_type(text), "{text}");
        }
        for text in [
            "",
            "image",
            "image/",
            "/jpeg",
            "a b/c",
            "image/jpeg\r\nX: y",
            "bild/größe",
            "a/b/c",
        ] {
            assert!(!is_media_type(text), "{text:?}");
        }
    }

    #[test]
    fn upload_type_must_match_the_slot_type() {
        assert!(media_types_match("image/jpeg", "Image/JPEG"));
        assert!(media_types_match("text/plain", "text/plain; charset=utf-8"));
        assert!(media_types_match(
            "text/plain;charset=UTF-8",
            "text/plain; charset=\"utf-8\""
        ));
        assert!(!media_types_match(
            "text/plain; charset=utf-8",
            "text/plain"
        ));
        assert!(!media_types_match("image/jpeg", "text/html"));
    }
}
