//! Formats the node list of `mnesia running_db_nodes` exactly as Erlang's `~p` does, for existing
//! scripts.
//!
//! `io_lib_pretty` fills lines to 80 columns. A name stays on the current line if the line,
//! including the character after the name, ends before the last two columns. Continuation lines
//! start with one space.

/// Maximum length of a line, including its comma or bracket.
const LINE: usize = 78;

/// Formats the other nodes followed by this one, in brackets and with a final line break.
pub fn running_db_nodes(others: &[&str], own: &str) -> String {
    let mut text = String::from("[");
    let mut column = 1;
    for (index, name) in others.iter().chain([&own]).enumerate() {
        let atom = atom(name);
        let width = atom.chars().count();
        if index > 0 {
            text.push(',');
            column += 1;
            if column + width + 1 > LINE {
                text.push_str("\n ");
                column = 1;
            }
        }
        text.push_str(&atom);
        column += width;
    }
    text.push_str("]\n");
    text
}

/// Formats an atom, with quotes only if Erlang requires them.
fn atom(name: &str) -> String {
    let plain = |char: char| char.is_ascii_alphanumeric() || matches!(char, '_' | '@');
    if name.starts_with(|char: char| char.is_ascii_lowercase()) && name.chars().all(plain) {
        name.to_owned()
    } else {
        format!("'{}'", name.replace('\\', "\\\\").replace('\'', "\\'"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(names: &[&str]) -> String {
        let (own, others) = names.split_last().unwrap();
        running_db_nodes(others, own)
    }

    #[test]
    fn lists_match_the_expected_format() {
        assert_eq!(
            running_db_nodes(&["meerkat@meerkat-2"], "meerkat@meerkat-1"),
            "['meerkat@meerkat-2','meerkat@meerkat-1']\n"
        );
        let full = |n: u32| format!("meerkat@meerkat-{n}.meerkat.default.svc.cluster.local");
        assert_eq!(
            running_db_nodes(&[&full(2), &full(1)], &full(0)),
            "['meerkat@meerkat-2.meerkat.default.svc.cluster.local',\n \
             'meerkat@meerkat-1.meerkat.default.svc.cluster.local',\n \
             'meerkat@meerkat-0.meerkat.default.svc.cluster.local']\n"
        );
        assert_eq!(
            running_db_nodes(&[], "meerkat@localhost"),
            "[meerkat@localhost]\n"
        );
    }

    #[test]
    fn atoms_are_quoted_as_in_erlang() {
        for (name, written) in [
            ("meerkat@host_1A", "meerkat@host_1A"),
            ("Meerkat@host", "'Meerkat@host'"),
            ("meerkat@10.0.0.1", "'meerkat@10.0.0.1'"),
            ("1@a", "'1@a'"),
            ("_a@b", "'_a@b'"),
        ] {
            assert_eq!(atom(name), written);
        }
    }

    /// Each case has the widths of the names, and the number of names that Erlang/OTP puts on each
    /// line.
    #[test]
    fn lines_are_filled_as_erlang_fills_them() {
        let cases: &[(&[usize], &[usize])] = &[
            (&[35, 35], &[2]),
            (&[36, 36], &[1, 1]),
            (&[40, 31], &[2]),
            (&[40, 32], &[1, 1]),
            (&[20, 20, 20, 20], &[3, 1]),
            (&[20, 20, 20, 20, 20], &[3, 2]),
            (&[10, 10, 10, 10, 10, 10, 10], &[5, 2]),
            (&[9, 9, 9, 9, 9, 9, 9, 9, 9], &[6, 3]),
            (&[12, 12, 12, 12, 12, 12, 12, 12], &[5, 3]),
            (&[80], &[1]),
            (&[90, 90], &[1, 1]),
            (&[60, 8, 8], &[2, 1]),
            (&[60, 10, 10], &[2, 1]),
            (&[60, 12, 12], &[1, 2]),
            (&[60, 14, 5, 5], &[1, 3]),
            (&[50, 20, 50, 20, 50], &[2, 2, 1]),
        ];
        for (widths, lines) in cases {
            let names: Vec<String> = widths
                .iter()
                .map(|width| format!("{}-a@b", "n".repeat(width - 4)))
                .collect();
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            let text = list(&names);
            let found: Vec<usize> = text.lines().map(|line| line.matches('@').count()).collect();
            assert_eq!(found, *lines, "{text}");
            assert!(
                text.lines().skip(1).all(|line| line.starts_with(" '")),
                "{text}"
            );
        }
    }
}
