use meerkat_ctl::kubernetes::api::StatefulSet;

#[test]
fn pod_is_kept_if_its_ordinal_is_within_the_replicas() {
    let set = |spec: &str| {
        serde_json::from_str::<StatefulSet>(&format!("{{\"spec\":{spec}}}"))
            .unwrap()
            .spec
    };
    let three = set(r#"{"replicas":3,"serviceName":"meerkat"}"#);
    assert_eq!(
        [0, 2, 3].map(|ordinal| three.wants(ordinal)),
        [true, true, false]
    );
    let from_five = set(r#"{"replicas":2,"ordinals":{"start":5}}"#);
    assert_eq!(
        [0, 4, 5, 6, 7].map(|ordinal| from_five.wants(ordinal)),
        [false, false, true, true, false]
    );
    let stopped = set(r#"{"replicas":0}"#);
    assert_eq!(
        [0, 2].map(|ordinal| stopped.wants(ordinal)),
        [true, true],
        "no node leaves"
    );
}
