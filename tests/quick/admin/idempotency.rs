use meerkat_admin::{IdempotencyKey, Invocation, fast_fingerprint};
use meerkat_storage::idempotency::KeyHash;
use serde_json::json;

#[test]
fn stored_hashes_do_not_change() {
    let key = KeyHash(3_464_071_818_879_627_549);
    assert_eq!(
        IdempotencyKey::new("order-1").next_hash("backend").ok(),
        Some(key)
    );
    let call = Invocation {
        name: "stanza/sendMessage".to_owned(),
        rule: None,
        arguments: json!({"body": "Hi", "bounce": true, "subject": null, "to": ["a"]}),
    };
    assert_eq!(fast_fingerprint(key, &call), 76_185_416_759_425_539);
}
