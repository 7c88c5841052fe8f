//! Removes IP addresses from the log, for `general.log_addresses = false`.
//!
//! It works on the formatted line, not on known fields, so it also covers spans, error messages,
//! libraries and lines that are added later. An address does not show whether it is a client's, so
//! all are removed, except from the few targets that name only the installation's own hosts.

use std::borrow::Cow;
use std::io;
use std::net::{Ipv4Addr, Ipv6Addr};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use tracing::Metadata;
use tracing_subscriber::fmt::MakeWriter;

/// The replacement for an address and its port. It needs no escaping in JSON.
const HIDDEN: &[u8] = b"[hidden]";
/// The prefixes of the targets whose addresses are those of nodes, listeners and the database.
const OWN_HOSTS: [&str; 4] = [
    "cluster::",
    "meerkat_backends::postgres::primary",
    "meerkat_membership",
    "meerkat_node::ports",
];

/// The current value of the setting, shared by all destinations of the log.
#[derive(Debug, Clone, Default)]
pub(super) struct AddressPolicy {
    hides: Arc<AtomicBool>,
}

impl AddressPolicy {
    pub(super) fn set(&self, logs_addresses: bool) {
        self.hides.store(!logs_addresses, Relaxed);
    }

    /// Returns whether addresses must be removed from the lines of a target.
    pub(super) fn hides_in(&self, target: &str) -> bool {
        self.hides.load(Relaxed) && !OWN_HOSTS.iter().any(|own| target.starts_with(own))
    }
}

/// A destination of formatted lines that applies the policy.
pub(super) struct RedactedOutput<W> {
    pub(super) output: W,
    pub(super) policy: AddressPolicy,
}

/// The writer for one line. The formatter passes the whole line in one call.
pub(super) struct RedactedLine<W> {
    output: W,
    hides: bool,
}

impl<'a, W: MakeWriter<'a>> MakeWriter<'a> for RedactedOutput<W> {
    type Writer = RedactedLine<W::Writer>;

    fn make_writer(&'a self) -> Self::Writer {
        RedactedLine {
            output: self.output.make_writer(),
            hides: self.policy.hides_in(""),
        }
    }

    fn make_writer_for(&'a self, metadata: &Metadata<'_>) -> Self::Writer {
        RedactedLine {
            output: self.output.make_writer_for(metadata),
            hides: self.policy.hides_in(metadata.target()),
        }
    }
}

impl<W: io::Write> io::Write for RedactedLine<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let written = if self.hides {
            Cow::Owned(redact(line))
        } else {
            Cow::Borrowed(line)
        };
        self.output.write_all(&written).map(|()| line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.output.flush()
    }
}

/// Replaces each IP address in a line of text or JSON, with its brackets and its port.
pub(super) fn redact(line: &[u8]) -> Vec<u8> {
    let mut redacted = Vec::with_capacity(line.len());
    let (mut copied, mut next) = (0, 0);
    while let Some(&byte) = line.get(next) {
        if byte == b'\\' {
            next += escape_len(&line[next..]);
        } else if is_address_char(byte.into()) {
            let run = next..skip(line, next, |byte| is_address_char(byte.into()));
            next = run.end;
            if let Some(address) = find_ipv6(line, &run).or_else(|| find_ipv4(line, &run)) {
                let found = with_brackets_and_port(line, address);
                redacted.extend(&line[copied..found.start.max(copied)]);
                redacted.extend(HIDDEN);
                (copied, next) = (found.end, found.end);
            }
        } else {
            next += 1;
        }
    }
    redacted.extend(&line[copied..]);
    redacted
}

pub(super) fn is_address_char(character: char) -> bool {
    character.is_ascii_hexdigit() || matches!(character, ':' | '.')
}

/// Returns the length of the JSON escape at the start of `text`, if an address could otherwise
/// begin within it, and else 1. Replacing a part of an escape would make the line invalid.
fn escape_len(text: &[u8]) -> usize {
    match text {
        [_, b'\\' | b'b' | b'f', ..] => 2,
        [_, b'u', b'0', b'0', _, _, ..] => 6,
        _ => 1,
    }
}

/// Finds the address in a run of address characters, which may begin with the end of a word and a
/// colon, and end with a port or with punctuation.
fn find_ipv6(line: &[u8], run: &Range<usize>) -> Option<Range<usize>> {
    let text = str::from_utf8(&line[run.clone()]).ok()?;
    let is_word = |index: Option<usize>| {
        let byte = index.and_then(|index| line.get(index));
        byte.is_some_and(|byte| byte.is_ascii_alphanumeric() || *byte == b'_')
    };
    // Parts of Rust paths are valid addresses: `::c2` in `transport::c2s`, and `::db` in `ctl::db`.
    let is_path =
        is_word(run.start.checked_sub(1)) && !text.contains(|it: char| it.is_ascii_digit());
    let trimmed = text.trim_end_matches([':', '.']);
    let ends = [
        (!is_word(Some(run.end))).then_some(text.len()),
        (trimmed != text).then_some(trimmed.len()),
        trimmed.rfind([':', '.']),
    ];
    let starts = [Some(0), text.find(':').map(|colon| colon + 1)];
    let is_address = |range: &Range<usize>| {
        let address = text.get(range.clone()).map(str::parse::<Ipv6Addr>);
        address.is_some_and(|it| it.is_ok_and(|address| !address.is_unspecified()))
    };
    let found = (starts.into_iter().flatten().filter(|_| !is_path))
        .flat_map(|start| ends.into_iter().flatten().map(move |end| start..end))
        .find(is_address)?;
    Some(run.start + found.start..run.start + found.end)
}

fn find_ipv4(line: &[u8], run: &Range<usize>) -> Option<Range<usize>> {
    let mut start = run.start;
    for part in line[run.clone()].split(|byte| !byte.is_ascii_digit() && *byte != b'.') {
        let text = str::from_utf8(part).ok()?;
        let address = text.trim_matches('.');
        if address.parse::<Ipv4Addr>().is_ok() {
            let start = start + text.len() - text.trim_start_matches('.').len();
            return Some(start..start + address.len());
        }
        start += part.len() + 1;
    }
    None
}

fn with_brackets_and_port(line: &[u8], address: Range<usize>) -> Range<usize> {
    let Range { mut start, mut end } = address;
    let skip_number = |at: usize, sign: u8| match line[at..] {
        [first, b'0'..=b'9', ..] if first == sign => skip(line, at + 1, |it| it.is_ascii_digit()),
        _ => at,
    };
    // The scope of a link-local address.
    end = skip_number(end, b'%');
    if line[..start].ends_with(b"[") && line[end..].starts_with(b"]") {
        (start, end) = (start - 1, end + 1);
    }
    let port_end = skip_number(end, b':');
    // Digits that a dot and another digit follow begin the next address.
    match line[port_end..] {
        [b'.', b'0'..=b'9', ..] => start..end,
        _ => start..port_end,
    }
}

/// Returns the index of the first byte from `start` on that does not match.
fn skip(line: &[u8], start: usize, matches: impl Fn(u8) -> bool) -> usize {
    start + line[start..].iter().take_while(|it| matches(**it)).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn redacted(line: &str) -> String {
        String::from_utf8(redact(line.as_bytes())).unwrap()
    }

    #[test]
    fn addresses_are_removed_wherever_they_stand() {
        for address in [
            "192.0.2.7",
            "192.0.2.7:40482",
            "::1",
            "2001:db8::7",
            "2001:db8:1:2:3:4:5:6:40482",
            "[2001:db8::7]:40482",
            "[fe80::1%2]:40482",
            "[::ffff:192.0.2.7]:40482",
        ] {
            for line in [
                "@",
                "peer=@ encrypted=true",
                "refused @.",
                "from @: reset by peer",
                "from:@",
                r#"{"peer":"@","error":"é\n@\u0001@"}"#,
                "\x1b[2m=\x1b[0m@\x1b[0m",
                "Some(@), https://@/path",
            ] {
                let expected = line.replace('@', "[hidden]");
                assert_eq!(redacted(&line.replace('@', address)), expected, "{address}");
            }
        }
    }

    #[test]
    fn other_text_is_kept() {
        for line in [
            "2026-11-21T18:00:00.591923Z INFO meerkat_transport::c2s::negotiation: connected",
            "meerkat_ctl::db: meerkat_admin::ad_hoc meerkat_backends::s3: std::face::bad",
            "version=0.1.0 oid=1.3.6.1.5.5.7.8.5 AB:CD:EF:01:23:45:67:89:AB:CD:EF:01 ends in \\",
        ] {
            assert_eq!(redacted(line), line);
        }
    }
}
