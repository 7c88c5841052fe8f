//! Scripts that once showed a difference, which the few seeds of the short form would miss.

use super::script::{Action, Address, CONFIGS, Script, Step};
use super::{compare, describe};

const LOGIN: &str = "<iq type='get' id='step-1'><query xmlns='jabber:iq:roster'/></iq>\
                     <iq type='set' id='step-2'><enable xmlns='urn:xmpp:carbons:2'/></iq><presence/>";

#[test]
fn subscription_stanzas_to_a_full_jid() {
    let to_romeo = |type_| format!("<presence type='{type_}' to='romeo@localhost/desk'/>");
    assert_same(
        CONFIGS[0],
        vec![
            ("romeo/desk", log_in(0)),
            ("juliet/desk", log_in(1)),
            ("juliet/desk", send(&to_romeo("unsubscribe"))),
            ("juliet/desk", send(&to_romeo("unsubscribed"))),
            ("juliet/desk", send(&to_romeo("subscribed"))),
        ],
    );
}

#[test]
fn last_activity_after_directed_presence() {
    let query = "<iq type='get' id='step-3' to='romeo@localhost/desk'>\
                 <query xmlns='jabber:iq:last'/></iq>";
    assert_same(
        CONFIGS[0],
        vec![
            ("romeo/desk", log_in(0)),
            ("tybalt/desk", log_in(1)),
            ("tybalt/desk", send(query)),
            ("romeo/desk", send("<presence to='tybalt@localhost/desk'/>")),
            ("tybalt/desk", send(query)),
        ],
    );
}

#[test]
fn carbon_of_an_error() {
    let message = "<message type='chat' id='step-3' to='nurse@localhost/desk'><body/></message>";
    let error = "<message type='error' id='step-3' to='romeo@localhost/desk'/>";
    assert_same(
        CONFIGS[0],
        vec![
            ("romeo/desk", log_in(0)),
            ("romeo/phone", log_in(0)),
            ("nurse/desk", log_in(1)),
            ("nurse/phone", log_in(2)),
            ("romeo/desk", send(message)),
            ("nurse/desk", send(error)),
        ],
    );
}

#[test]
fn refused_iq_of_a_session_that_denies_iqs() {
    let deny = "<iq type='set' id='step-3'><query xmlns='jabber:iq:privacy'><list name='l'>\
                <item action='deny' order='1'><iq/></item></list></query></iq>\
                <iq type='set' id='step-4'><query xmlns='jabber:iq:privacy'><active name='l'/></query></iq>";
    let ping =
        "<iq type='get' id='step-5' to='romeo@localhost/desk'><ping xmlns='urn:xmpp:ping'/></iq>";
    assert_same(
        CONFIGS[1],
        vec![
            ("romeo/desk", log_in(0)),
            ("tybalt/desk", log_in(1)),
            ("tybalt/desk", send(deny)),
            ("tybalt/desk", send(ping)),
        ],
    );
}

#[test]
fn login_just_after_a_contact_has_left() {
    let mut steps = vec![
        ("juliet/desk", log_in(0)),
        ("romeo/desk", log_in(1)),
        ("romeo/desk", Action::LogOut),
        ("juliet/desk", Action::LogOut),
        ("nurse/desk", log_in(1)),
    ];
    // Romeo's node checks Juliet's presence after two seconds.
    steps.extend(vec![("nurse/desk", send(" ")); 8]);
    assert_same(CONFIGS[0], steps);
}

#[test]
fn retrieval_of_offline_messages_across_a_resumption() {
    let message = "<message type='chat' id='step-3' to='nurse@localhost'><body/></message>";
    let then = "<iq type='get' id='step-4'>\
                <offline xmlns='http://jabber.org/protocol/offline'><fetch/></offline></iq>";
    let then = then.to_owned();
    assert_same(
        CONFIGS[0],
        vec![
            ("romeo/desk", log_in(0)),
            ("romeo/desk", send(message)),
            ("nurse/desk", Action::LogIn { node: 1, then }),
            ("nurse/desk", Action::Resume { node: 2 }),
            ("nurse/desk", send("<presence/>")),
        ],
    );
}

#[test]
fn cancellation_by_a_blocked_contact_to_a_session_with_an_active_list() {
    let block = "<iq type='set' id='step-3'><block xmlns='urn:xmpp:blocking'>\
                 <item jid='juliet@localhost'/></block></iq>";
    let activate = "<iq type='set' id='step-4'><query xmlns='jabber:iq:privacy'><list name='l'>\
                    <item action='allow' order='1'/></list></query></iq>\
                    <iq type='set' id='step-5'><query xmlns='jabber:iq:privacy'><active name='l'/></query></iq>";
    let cancel = "<presence type='unsubscribed' to='nurse@localhost'/>";
    assert_same(
        CONFIGS[0],
        vec![
            ("nurse/desk", log_in(1)),
            ("juliet/desk", log_in(0)),
            ("nurse/desk", send(block)),
            ("nurse/desk", send(activate)),
            ("juliet/desk", send(cancel)),
        ],
    );
}

fn log_in(node: usize) -> Action {
    let then = LOGIN.to_owned();
    Action::LogIn { node, then }
}

fn send(xml: &str) -> Action {
    Action::Send(xml.to_owned())
}

fn assert_same(config: &'static str, steps: Vec<(&str, Action)>) {
    let step = |(number, (name, action)): (usize, (&str, Action))| {
        let is_named = |it: &Address| name.split_once('/') == Some((it.name(), it.resource()));
        let device = Address::all().find(is_named).expect("a device");
        Step {
            number,
            device,
            action,
        }
    };
    let steps = steps.into_iter().enumerate().map(step).collect();
    let script = Script {
        config,
        steps,
        allows_exceptions: false,
    };
    if let Some(difference) = compare(&script) {
        panic!("{}", describe(&script, &difference));
    }
}
