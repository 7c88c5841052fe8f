//! Scenarios must be able to fail, with a helpful explanation.

use meerkat_tests::scenario::{Failure, run_text};

const HEAD: &str = "# RFC 6121 section 5\ncast: romeo/orchard, juliet/balcony\nromeo and juliet connect\n\
    romeo sends\n    <message to='juliet@localhost/balcony' id='m1'><body>Ay me!</body></message>\n";

/// Returns the failure of a scenario in which Romeo has just sent `m1` to Juliet.
fn failure(rest: &str) -> Failure {
    run_text(&format!("{HEAD}{rest}"), "a.scenario", 1).expect_err("a failure")
}

#[test]
fn matching_scenario_passes() {
    let rest =
        "juliet receives\n    <message id='m1' from='{romeo}'><body>Ay me!</body></message>\n";
    assert_eq!(run_text(&format!("{HEAD}{rest}"), "a.scenario", 1), Ok(()));
}

#[test]
fn different_stanza_fails() {
    let failure = failure("juliet receives\n    <message id='m2'/>\n");
    assert_eq!(
        (failure.line, failure.text.as_str()),
        (6, "juliet receives")
    );
    assert!(
        failure
            .reason
            .starts_with("expected: <message id='m2'/>\ngot:      <message from='romeo@")
    );
    assert!(
        failure
            .reason
            .ends_with("because   the attribute id of <message/> is 'm1', not 'm2'")
    );
    assert!(
        failure
            .transcript
            .iter()
            .any(|line| line.contains("romeo > <message")),
        "{failure}"
    );
}

#[test]
fn missing_stanza_fails() {
    let failure = failure("romeo receives\n    <message id='m1'/>\n");
    assert_eq!(
        failure.reason,
        "expected: <message id='m1'/>\ngot:      nothing"
    );
}

#[test]
fn unexpected_stanza_fails() {
    let failure = failure("juliet receives nothing\n");
    assert!(
        failure
            .reason
            .starts_with("expected: nothing\ngot:      <message"),
        "{failure}"
    );
}

#[test]
fn unread_stanza_at_the_end_fails() {
    let failure = failure("romeo receives nothing\n");
    assert!(
        failure
            .reason
            .starts_with("juliet received unexpected input:\n<message"),
        "{failure}"
    );
}

#[test]
fn extra_child_element_fails() {
    let failure = failure("juliet receives\n    <message><only/><body>Ay me!</body></message>\n");
    assert!(failure.reason.contains("more children than 1"), "{failure}");
}

#[test]
fn stream_that_stays_open_fails() {
    let failure = failure("romeo's stream ends with conflict\n");
    assert!(
        failure
            .reason
            .starts_with("expected: <error xmlns='http://etherx.jabber.org/streams'/>"),
        "{failure}"
    );
}

#[test]
fn different_stream_error_fails() {
    let failure = failure(
        "romeo sends\n    <foo xmlns='urn:example:foo'/>\nromeo's stream ends with conflict\n",
    );
    assert!(
        failure
            .reason
            .starts_with("expected: the stream error conflict\ngot:      <stream:error>"),
        "{failure}"
    );
}

#[test]
fn wrong_stored_message_count_fails() {
    assert_eq!(
        failure("the store holds 7 messages\n").reason,
        "expected: 7 messages\ngot:      1"
    );
}

#[test]
fn invalid_configuration_fails() {
    let scenario = HEAD.replace(
        "romeo and",
        "config:\n    limits.stanza_bites = 1\nromeo and",
    );
    let failure = run_text(
        &format!("{scenario}juliet receives nothing\n"),
        "a.scenario",
        1,
    )
    .expect_err("a failure");
    assert!(failure.reason.contains("stanza_bites"), "{failure}");
}
