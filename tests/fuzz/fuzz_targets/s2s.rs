#![no_main]
//! Fuzzes incoming and outgoing s2s negotiation. It must not panic, must not authenticate without
//! TLS, and must accept EXTERNAL only for the certified domain.
//!
//! The first byte selects whether direct TLS is used.

use libfuzzer_sys::fuzz_target;
use xmpp_core::s2s::dialback::Secret;
use xmpp_core::s2s::incoming::{self, Host, Incoming};
use xmpp_core::s2s::outgoing::{self, Outgoing, Purpose};
use xmpp_core::s2s::{Pair, Proof};
use xmpp_core::{Limits, Scanner, StreamError, ns};

struct Anywhere;

impl Host for Anywhere {
    fn admit(&self, _: &str, _: Option<&str>) -> Result<(), StreamError> {
        Ok(())
    }

    fn is_certified(&self, theirs: &str) -> bool {
        theirs == "b.example"
    }

    fn stream_id(&self) -> String {
        "1".into()
    }
}

fuzz_target!(|data: &[u8]| {
    let [choice, bytes @ ..] = data else { return };
    for negotiate in [receive, initiate] {
        let mut scanner = Scanner::with_content(Limits::default(), ns::SERVER);
        scanner.feed(bytes);
        negotiate(scanner, choice & 1 != 0);
    }
});

fn receive(mut scanner: Scanner, mut is_encrypted: bool) -> Option<()> {
    let mut stream = Incoming::new(is_encrypted, 10_000);
    loop {
        match stream
            .handle_frame(scanner.next().ok()??, &Anywhere, &mut Vec::new())
            .ok()?
        {
            incoming::Step::Read => {}
            incoming::Step::Restart => scanner.reset(),
            incoming::Step::StartTls { .. } => {
                is_encrypted = true;
                scanner.reset();
            }
            incoming::Step::Authenticated(pair) => {
                assert!(is_encrypted && pair.theirs.as_str() == "b.example")
            }
            incoming::Step::Dialback(_) => assert!(is_encrypted),
            incoming::Step::Ended(_) => return None,
        }
    }
}

fn initiate(mut scanner: Scanner, mut is_encrypted: bool) -> Option<()> {
    let purpose = Purpose::Send {
        preferred: Proof::External,
        secret: Secret::new(b"secret"),
    };
    let mut stream = Outgoing::new(Pair::new("a.example", "b.example")?, purpose, is_encrypted);
    loop {
        match stream
            .handle_frame(scanner.next().ok()??, &mut Vec::new())
            .ok()?
        {
            outgoing::Step::Read => {}
            outgoing::Step::Done(_) => assert!(is_encrypted),
            restart => {
                is_encrypted |= restart == outgoing::Step::StartTls;
                scanner.reset();
                stream.open(&mut Vec::new());
            }
        }
    }
}
