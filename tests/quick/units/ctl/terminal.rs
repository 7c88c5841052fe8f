use std::time::Duration;

use meerkat_ctl::password::read;
use meerkat_ctl::progress_bar::line;

#[test]
fn the_first_line_is_the_password() {
    let password = |input: &str| read(input.as_bytes()).ok().map(|it| it.as_str().to_owned());
    assert_eq!(
        password("wherefore art\r\nthou\n").as_deref(),
        Some("wherefore art")
    );
    assert_eq!(password(" \t").as_deref(), Some(" \t"));
    assert_eq!(password("\u{feff}thou\r\n").as_deref(), Some("thou"));
    assert_eq!(password(""), None);
    assert_eq!(password("\nthou"), None);
    assert!(read(&b"th\xe9\n"[..]).is_err());
    // U+4E0A contains the byte of a line feed.
    let wide = "\u{feff}a\u{4e0a}b\r\nthou\n".encode_utf16();
    let wide = Vec::from_iter(wide.flat_map(u16::to_le_bytes));
    assert_eq!(read(&*wide).unwrap().as_str(), "a\u{4e0a}b");
}

#[test]
fn bar_shows_progress_and_remaining_time() {
    let at = |done, seconds| line(done, 400, Duration::from_secs(seconds), "7 accounts");
    assert_eq!(at(0, 5), format!("[{}]   0 %  7 accounts", " ".repeat(30)));
    assert_eq!(
        at(100, 0),
        format!("[{}{}]  25 %  7 accounts", "#".repeat(7), " ".repeat(23))
    );
    assert_eq!(
        at(100, 10),
        format!(
            "[{}{}]  25 %  7 accounts, 30 s left",
            "#".repeat(7),
            " ".repeat(23)
        )
    );
    assert_eq!(
        at(40, 60),
        format!(
            "[{}{}]  10 %  7 accounts, 9 min left",
            "#".repeat(3),
            " ".repeat(27)
        )
    );
    assert_eq!(
        at(400, 60),
        format!("[{}] 100 %  7 accounts", "#".repeat(30))
    );
    assert_eq!(line(0, 0, Duration::ZERO, "verifying"), "verifying ...");
}
