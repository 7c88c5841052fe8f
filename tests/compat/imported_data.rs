//! The archive of `tests/compat/imported_data.py`.

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;

use crate::compat::app_data::send_iq;

/// The account that only versions with `meerkatctl import` have.
pub const ACCOUNT: &str = "apothecary@localhost";
const FORMER_IDS: [&str; 4] = [
    "0b7f6c1e-5d52-4d0c-9a53-7f1d3c2b8e41",
    "1793527260000123",
    "CNPK3R6RC001",
    "last",
];

pub fn former_ids_are_valid(server: &ProcessServer) {
    let mut client = BlockingClient::login(server.client_port(), "apothecary", "shop");
    for (known, next) in FORMER_IDS.iter().zip(&FORMER_IDS[1..]) {
        let query = format!(
            "<query xmlns='urn:xmpp:mam:2'><set xmlns='http://jabber.org/protocol/rsm'>\
             <max>1</max><after>{known}</after></set></query>"
        );
        let page = send_iq(&mut client, "type='set'", &query);
        assert!(page.contains(&format!("id='{next}'")), "{page}");
    }
}
