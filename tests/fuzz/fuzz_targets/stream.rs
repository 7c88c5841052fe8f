#![no_main]
//! Fuzzes c2s negotiation with client input. It must not panic or authenticate without a password,
//! and its output must not depend on how the input is split.
//!
//! The first byte selects the features that the server offers. The second selects the chunk size.

use libfuzzer_sys::fuzz_target;
use meerkat_fuzz::driver::{Server, Setup, tls_1_3};

fuzz_target!(|data: &[u8]| {
    let [choice, cut, bytes @ ..] = data else {
        return;
    };
    let start_tls = choice & 1 != 0;
    let setup = if start_tls {
        Setup::default_config()
    } else {
        Setup::open()
    };
    let tls = (choice & 2 != 0).then(tls_1_3);
    // With the store unavailable, no password is accepted.
    let setup = Setup {
        registration: choice & 4 != 0,
        tls,
        unavailable: true,
        ..setup
    };
    let whole = output(&setup, bytes, bytes.len().max(1));
    // After <starttls/>, the result intentionally depends on where the input is split.
    if !start_tls {
        assert_eq!(output(&setup, bytes, 1), whole, "byte by byte");
        assert_eq!(
            output(&setup, bytes, usize::from(*cut).max(2)),
            whole,
            "in chunks"
        );
    }
});

fn output(setup: &Setup, bytes: &[u8], piece: usize) -> String {
    let mut server = Server::new(setup);
    for piece in bytes.chunks(piece) {
        server.feed(piece);
    }
    server.with(|negotiation| negotiation.handle_eof());
    let output = server.take_output();
    // One of the driver's domains verifies tokens, and has a valid token.
    if !server
        .events
        .iter()
        .any(|event| event.starts_with("verify"))
    {
        assert!(
            server.closed && server.established.is_none(),
            "EOF must close the stream without a session"
        );
        assert!(
            !output.contains("<success"),
            "authenticated without a password"
        );
    }
    output
}
