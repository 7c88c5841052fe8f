use meerkat_ctl::password::read;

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
