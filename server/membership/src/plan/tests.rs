//! Tests every documented rule for starting containers.

use super::*;

fn host_environment(host: &str, variables: &[(&str, &str)]) -> HostEnvironment {
    let variables = variables
        .iter()
        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    let (host, tail) = host.split_once('|').unwrap_or((host, ""));
    let full_host = (!tail.is_empty()).then(|| format!("{host}{tail}"));
    HostEnvironment {
        variables: variables.collect(),
        host: host.to_owned(),
        full_host,
    }
}

/// A host name, its variables, and the expected summary.
type Line<'a> = (&'a str, &'a [(&'a str, &'a str)], &'a str);

fn config(toml: &str) -> meerkat_config::Cluster {
    let toml = format!("[cluster]\n{toml}\n");
    meerkat_config::parse(&toml, std::path::Path::new("m.toml"), &[])
        .unwrap()
        .cluster
}

/// Summarizes a plan: the node's name and role.
fn summary(plan: &Plan) -> String {
    let name = &plan.name;
    match plan.cluster.as_ref().map(|part| &part.role) {
        None => format!("{name} alone"),
        Some(Role::Primary) => format!("{name} primary"),
        Some(Role::Any) => format!("{name} any"),
        Some(Role::NeverJoins) => format!("{name} joins nobody"),
        Some(Role::Joins(other)) => {
            format!(
                "{name} joins {} at {}",
                other.name.as_ref().unwrap(),
                other.address
            )
        }
    }
}

#[test]
fn container_environment_determines_name_and_join_target() {
    const IMAGE: (&str, &str) = ("MEERKAT_CLUSTER_BY_HOSTNAME", "true");
    const FULL: (&str, &str) = ("NODE_TYPE", "name");
    let tail = ".meerkat.default.svc.cluster.local";
    let pod = format!("meerkat-2|{tail}");
    let joins =
        format!("meerkat@meerkat-2{tail} joins meerkat@meerkat-0{tail} at meerkat-0{tail}:4369");
    let table: &[Line] = &[
        // The default clustering of an image.
        ("meerkat-1", &[IMAGE], "meerkat@meerkat-1 primary"),
        (
            "meerkat-2",
            &[IMAGE],
            "meerkat@meerkat-2 joins meerkat@meerkat-1 at meerkat-1:4369",
        ),
        (
            "meerkat-0",
            &[IMAGE],
            "meerkat@meerkat-0 joins meerkat@meerkat-1 at meerkat-1:4369",
        ),
        (
            "meerkat-0",
            &[IMAGE, ("MASTER_ORDINAL", "0")],
            "meerkat@meerkat-0 primary",
        ),
        (
            "a-b-c-12",
            &[IMAGE],
            "meerkat@a-b-c-12 joins meerkat@a-b-c-1 at a-b-c-1:4369",
        ),
        (
            "m-100",
            &[IMAGE, ("MASTER_ORDINAL", "10")],
            "meerkat@m-100 joins meerkat@m-10 at m-10:4369",
        ),
        (
            "m-10",
            &[IMAGE, ("MASTER_ORDINAL", "10")],
            "meerkat@m-10 primary",
        ),
        // No `-n`: a single node.
        ("meerkat", &[IMAGE], "meerkat@meerkat alone"),
        ("meerkat-x", &[IMAGE], "meerkat@meerkat-x alone"),
        ("meerkat-", &[IMAGE], "meerkat@meerkat- alone"),
        ("meerkat-01", &[IMAGE], "meerkat@meerkat-01 alone"),
        (
            "meerkat-4294967296",
            &[IMAGE],
            "meerkat@meerkat-4294967296 alone",
        ),
        ("-1", &[IMAGE], "meerkat@-1 alone"),
        // Fully qualified names.
        (&pod, &[IMAGE, FULL, ("MASTER_ORDINAL", "0")], &joins),
        (
            "meerkat-2.x.y",
            &[IMAGE, FULL],
            "meerkat@meerkat-2.x.y joins meerkat@meerkat-1.x.y at meerkat-1.x.y:4369",
        ),
        (
            "meerkat-2.x.y",
            &[IMAGE],
            "meerkat@meerkat-2 joins meerkat@meerkat-1 at meerkat-1:4369",
        ),
        (
            &pod,
            &[IMAGE, ("NODE_TYPE", "sname")],
            "meerkat@meerkat-2 joins meerkat@meerkat-1 at meerkat-1:4369",
        ),
        // A custom node name or host.
        (
            "x-2",
            &[IMAGE, ("NODE_NAME", "chat")],
            "chat@x-2 joins chat@x-1 at x-1:4369",
        ),
        (
            "b7f3",
            &[IMAGE, ("NODE_HOST", "chat-3")],
            "meerkat@chat-3 joins meerkat@chat-1 at chat-1:4369",
        ),
        (
            "m-2",
            &[IMAGE, ("NODE_HOST", "10.0.0.7")],
            "meerkat@10.0.0.7 alone",
        ),
        // An explicit join target.
        (
            "b7f3",
            &[IMAGE, ("CLUSTER_WITH", "meerkat@one")],
            "meerkat@b7f3 joins meerkat@one at one:4369",
        ),
        (
            "m-1",
            &[IMAGE, ("CLUSTER_WITH", "meerkat@m-7")],
            "meerkat@m-1 joins meerkat@m-7 at m-7:4369",
        ),
        (
            "one",
            &[IMAGE, ("CLUSTER_WITH", "meerkat@one")],
            "meerkat@one primary",
        ),
        // The node joins no other node, but others may join it.
        (
            "m-2",
            &[IMAGE, ("JOIN_CLUSTER", "false")],
            "meerkat@m-2 joins nobody",
        ),
        (
            "m",
            &[IMAGE, ("JOIN_CLUSTER", "false")],
            "meerkat@m joins nobody",
        ),
        ("m-2", &[("JOIN_CLUSTER", "false")], "meerkat@m-2 alone"),
        (
            "m-2",
            &[IMAGE, ("JOIN_CLUSTER", "true")],
            "meerkat@m-2 joins meerkat@m-1 at m-1:4369",
        ),
        (
            "m-2",
            &[IMAGE, ("JOIN_CLUSTER", "1")],
            "meerkat@m-2 joins meerkat@m-1 at m-1:4369",
        ),
        (
            "m-2",
            &[
                IMAGE,
                ("JOIN_CLUSTER", "false"),
                ("CLUSTER_WITH", "meerkat@m-1"),
            ],
            "meerkat@m-2 joins nobody",
        ),
        // A plain server is clustered only on request.
        ("runner-3", &[], "meerkat@runner-3 alone"),
        (
            "runner-3",
            &[("NODE_NAME", "built-in")],
            "built-in@runner-3 alone",
        ),
        (
            "runner-3",
            &[
                ("MEERKAT_CLUSTER_BY_HOSTNAME", "false"),
                ("CLUSTER_COOKIE", "s"),
            ],
            "meerkat@runner-3 alone",
        ),
        (
            "m-3",
            &[("CLUSTER_COOKIE", "s3cr3t")],
            "meerkat@m-3 joins meerkat@m-1 at m-1:4369",
        ),
        (
            "m-3",
            &[("MASTER_ORDINAL", "3"), ("CLUSTER_COOKIE", "s3cr3t")],
            "meerkat@m-3 primary",
        ),
        (
            "host",
            &[("CLUSTER_COOKIE", "s3cr3t")],
            "meerkat@host alone",
        ),
        ("m-3", &[("CLUSTER_COOKIE", "")], "meerkat@m-3 alone"),
        ("", &[IMAGE], "meerkat@localhost alone"),
    ];
    for (host, variables, expected) in table {
        let plan = plan(&host_environment(host, variables), &config("")).unwrap();
        assert_eq!(summary(&plan), *expected, "{host} {variables:?}");
    }
}

#[test]
fn configuration_determines_name_and_role() {
    let table = [
        ("a", "", "meerkat@a alone"),
        ("a", "node = \"chat@b\"", "chat@b alone"),
        ("a-2", "cookie = \"s\"", "meerkat@a-2 any"),
        (
            "a",
            "cookie = \"s\"\nnode = \"chat@b\"\nseeds = [\"chat@c:1\"]",
            "chat@b any",
        ),
        (
            "a",
            "ca = \"a\"\ncertificate = \"b\"\nkey = \"c\"\ndns = \"all\"",
            "meerkat@a any",
        ),
    ];
    for (host, toml, expected) in table {
        assert_eq!(
            summary(&plan(&host_environment(host, &[]), &config(toml)).unwrap()),
            expected,
            "{toml}"
        );
    }
    // The environment overrides the configuration, which supplies the remaining settings.
    let toml = "cookie = \"file\"\nnode = \"chat@b-2\"\nlisten = \"0.0.0.0:99\"\nseeds = [\"chat@c:1\", \"b-2\"]\ndns = \"all\"";
    let image = host_environment("x-1", &[("MEERKAT_CLUSTER_BY_HOSTNAME", "true")]);
    let found = plan(&image, &config(toml)).unwrap();
    assert_eq!(summary(&found), "chat@b-2 joins chat@b-1 at b-1:99");
    let part = found.cluster.unwrap();
    assert_eq!(part.proof, Credentials::Cookie(Secret::new("file")));
    assert_eq!(
        (part.address.as_str(), part.dns.as_deref()),
        ("b-2:99", Some("all:99"))
    );
    let seeds: Vec<&str> = part
        .seeds
        .iter()
        .map(|seed| seed.address.as_str())
        .collect();
    assert_eq!(seeds, ["c:1"], "without itself");
    let environment =
        host_environment("x-1", &[("NODE_NAME", "n"), ("CLUSTER_COOKIE", "variable")]);
    let found = plan(
        &environment,
        &config("cookie = \"file\"\nadvertise = \"10.1.1.1\""),
    )
    .unwrap();
    assert_eq!(summary(&found), "n@x-1 primary");
    let part = found.cluster.unwrap();
    assert_eq!(part.proof, Credentials::Cookie(Secret::new("variable")));
    assert_eq!(part.address, "10.1.1.1:4369");
}

#[test]
fn image_without_a_cookie_uses_the_default_and_warns() {
    let image = [("MEERKAT_CLUSTER_BY_HOSTNAME", "true")];
    let found = plan(&host_environment("m-1", &image), &config("")).unwrap();
    let part = found.cluster.as_ref().unwrap();
    assert_eq!(part.proof, Credentials::Cookie(Secret::new("meerkat")));
    assert!(part.is_cookie_well_known);
    assert_eq!(found.warnings.len(), 1);
    assert!(
        found.warnings[0].contains("CLUSTER_COOKIE"),
        "{}",
        found.warnings[0]
    );

    let environment = [image[0], ("CLUSTER_COOKIE", "hunter2")];
    let found = plan(&host_environment("m-1", &environment), &config("")).unwrap();
    assert!(!found.cluster.as_ref().unwrap().is_cookie_well_known);
    assert!(found.warnings.is_empty());
    assert!(!format!("{found:?}").contains("hunter2"));

    for cookie in ["meerkat", "mongooseim"] {
        let known = host_environment("m-1", &[("CLUSTER_COOKIE", cookie)]);
        let part = plan(&known, &config("")).unwrap().cluster.unwrap();
        assert!(part.is_cookie_well_known, "{cookie}");
    }

    let bare = plan(
        &host_environment("m-1", &[("MASTER_ORDINAL", "1")]),
        &config(""),
    )
    .unwrap();
    assert_eq!(
        (bare.cluster, bare.warnings.len()),
        (None, 1),
        "the port opens only with a cookie"
    );
    let no_full = plan(
        &host_environment("m-1", &[("NODE_TYPE", "name"), image[0]]),
        &config(""),
    )
    .unwrap();
    assert!(
        no_full.warnings[0].starts_with("NODE_TYPE is name"),
        "{:?}",
        no_full.warnings
    );
}

#[test]
fn invalid_settings_are_rejected() {
    let cookie = ("CLUSTER_COOKIE", "s");
    for (variables, message) in [
        (
            vec![("CLUSTER_WITH", "one"), cookie],
            "CLUSTER_WITH: must be a node's name",
        ),
        (
            vec![("JOIN_CLUSTER", "maybe")],
            "JOIN_CLUSTER: must be true or false, not \"maybe\"",
        ),
        (
            vec![("NODE_TYPE", "long")],
            "NODE_TYPE: must be sname or name",
        ),
        (
            vec![("MASTER_ORDINAL", "first"), cookie],
            "MASTER_ORDINAL: must be a number",
        ),
        (
            vec![("MEERKAT_CLUSTER_BY_HOSTNAME", "yes")],
            "MEERKAT_CLUSTER_BY_HOSTNAME: must be true or false",
        ),
        (
            vec![("NODE_NAME", "a b")],
            "\"a b@m-1\" is not a valid node name",
        ),
        (
            vec![("CLUSTER_WITH", "meerkat@one")],
            "CLUSTER_WITH requires a cluster, but the nodes have no credentials",
        ),
    ] {
        let error = plan(&host_environment("m-1", &variables), &config(""))
            .unwrap_err()
            .to_string();
        assert!(error.starts_with(message), "{error}");
    }
    let error = plan(
        &host_environment("m", &[]),
        &config("seeds = [\"meerkat@one\"]"),
    )
    .unwrap_err()
    .to_string();
    assert!(
        error.starts_with("cluster.seeds requires a cluster"),
        "{error}"
    );
}
