//! Escapes untrusted text, so that it cannot control the operator's terminal.

/// Replaces control characters, line separators and bidirectional overrides with `\uXXXX`, except
/// for line feeds. Applied to compact JSON, it leaves the value unchanged: there, these characters
/// occur only inside strings.
pub fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for char in text.chars() {
        let reorders = matches!(char, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        if (char.is_control() && char != '\n') || reorders {
            escaped += &format!("\\u{:04x}", u32::from(char))
        } else {
            escaped.push(char)
        }
    }
    escaped
}
