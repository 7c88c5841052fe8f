use meerkat_tests::process::server::ProcessServer;
use serde_json::json;

const REGISTER: [&str; 4] = ["account", "registerUser", "--domain", "localhost"];

#[test]
fn account_is_created_changed_banned_and_removed() {
    let server = ProcessServer::start();
    let ctl = |arguments: &[&str]| server.ctl(arguments);
    let juliet = ["--user", "juliet@localhost"];

    let created = ctl(&[
        &REGISTER[..],
        &["--username", "Juliet", "--password", "art thou"],
    ]
    .concat());
    assert_eq!(created.done(), "The account juliet@localhost was created\n");
    let again = ctl(&[&REGISTER[..], &["--username", "juliet", "--password", "x"]].concat());
    assert_eq!(
        again.refused(),
        "the account juliet@localhost exists already"
    );

    assert_eq!(
        ctl(&["account", "checkUser", juliet[0], juliet[1]]).done(),
        "The account juliet@localhost exists\n"
    );
    let check = |password| {
        ctl(&[
            "account",
            "checkPassword",
            juliet[0],
            juliet[1],
            "--password",
            password,
        ])
    };
    assert_eq!(
        check("art thou").done(),
        "This is the password of juliet@localhost\n"
    );
    assert_eq!(
        check("wherefore").refused(),
        "This is not the password of juliet@localhost"
    );

    let change = [
        "account",
        "changeUserPassword",
        juliet[0],
        juliet[1],
        "--newPassword",
        "wherefore",
    ];
    assert_eq!(
        ctl(&change).done(),
        "The password of juliet@localhost was changed\n"
    );
    check("wherefore").done();

    let ban = [
        "account",
        "banUser",
        juliet[0],
        juliet[1],
        "--reason",
        "too young",
    ];
    assert_eq!(
        ctl(&ban).done(),
        "The account juliet@localhost was banned\n"
    );
    let banned = "The account juliet@localhost exists and is banned: too young\n";
    assert_eq!(
        ctl(&["account", "checkUser", juliet[0], juliet[1]]).done(),
        banned
    );
    ctl(&["account", "unbanUser", juliet[0], juliet[1]]).done();
    assert_eq!(
        ctl(&["account", "checkUser", juliet[0], juliet[1]]).done(),
        "The account juliet@localhost exists\n"
    );

    let remove = ["account", "removeUser", juliet[0], juliet[1]];
    assert_eq!(
        ctl(&remove).done(),
        "The account juliet@localhost was removed\n"
    );
    let no_account = "there is no account juliet@localhost";
    assert_eq!(ctl(&remove).refused(), no_account);
    assert_eq!(ctl(&change).refused(), no_account);
    assert_eq!(ctl(&ban).refused(), no_account);
    assert_eq!(
        ctl(&["account", "unbanUser", juliet[0], juliet[1]]).refused(),
        no_account
    );
    assert_eq!(check("wherefore").refused(), no_account);
    let output = ctl(&["account", "checkUser", juliet[0], juliet[1]]);
    assert_eq!(
        output.refused(),
        "The account juliet@localhost does not exist"
    );
}

#[test]
fn account_commands_print_json() {
    let server = ProcessServer::start();
    let of = |command: &str, more: &[&str]| {
        let arguments = [&["account", command, "--user", "juliet@localhost"], more].concat();
        server.json(&arguments)["account"][command].take()
    };
    let created =
        server.json(&[&REGISTER[..], &["--username", "juliet", "--password", "a"]].concat());
    let result_with = |message: &str| json!({ "jid": "juliet@localhost", "message": message });
    assert_eq!(
        created,
        json!({ "account": { "registerUser": result_with("The account juliet@localhost was created") } })
    );
    assert_eq!(of("checkUser", &[])["exist"], true);
    assert_eq!(of("checkPassword", &["--password", "a"])["correct"], true);
    let changed = result_with("The password of juliet@localhost was changed");
    assert_eq!(of("changeUserPassword", &["--newPassword", "b"]), changed);
    assert_eq!(
        of("banUser", &["--reason", "r"]),
        result_with("The account juliet@localhost was banned")
    );
    assert_eq!(
        of("unbanUser", &[]),
        result_with("The account juliet@localhost is not banned")
    );

    // A negative check returns data, not an error object, and exit code 1.
    let wrong = [
        "account",
        "checkPassword",
        "--user",
        "juliet@localhost",
        "--password",
        "a",
        "--json",
    ];
    let output = server.ctl(&wrong);
    assert_eq!(output.code, 1);
    let message = "This is not the password of juliet@localhost";
    let no = json!({ "data": { "account": { "checkPassword": { "correct": false, "message": message } } } });
    assert_eq!(
        serde_json::from_str::<serde_json::Value>(&output.out).expect("JSON"),
        no
    );
    assert_eq!(output.error, format!("{message}\n"));

    assert_eq!(
        of("removeUser", &[]),
        result_with("The account juliet@localhost was removed")
    );
    let output = server.ctl(&[
        "account",
        "removeUser",
        "--user",
        "juliet@localhost",
        "--json",
    ]);
    assert_eq!(output.code, 1);
    let message = "there is no account juliet@localhost";
    let error = json!({
        "message": message, "path": ["account", "removeUser"], "extensions": { "code": "notFound" }
    });
    let errors: serde_json::Value = serde_json::from_str(&output.out).expect("JSON");
    assert_eq!(errors, json!({ "errors": [error] }));
    assert_eq!(output.error, format!("{message}\n"));
}

#[test]
fn passwords_are_read_from_standard_input() {
    let server = ProcessServer::start_with(&[("MEERKAT__GENERAL__LOG_LEVEL", "trace")]);
    let romeo = ["--user", "romeo@localhost"];
    let register = [&REGISTER[..], &["--username", "romeo"]].concat();
    // Without a terminal, the password is read from standard input by default.
    server
        .ctl_with_input(&register, "wherefore art thou\nnot this line\n")
        .done();
    let check = ["account", "checkPassword", romeo[0], romeo[1]];
    server.ctl_with_input(&check, "wherefore art thou").done();
    server.ctl_with_input(&check, "wherefore art\n").refused();
    let change = [
        "account",
        "changeUserPassword",
        romeo[0],
        romeo[1],
        "--password-stdin",
    ];
    server.ctl_with_input(&change, "deny thy father\r\n").done();
    server.ctl_with_input(&check, "deny thy father\n").done();
    assert!(
        server
            .ctl(&check)
            .wrong_usage()
            .contains("password from standard input: it is empty")
    );
    let refused = server.ctl_with_input(&change, "bell\u{7}\n").refused();
    assert_eq!(
        refused,
        "a password must have 1 to 4092 bytes, and no control characters"
    );

    let log = server.log();
    assert!(log.contains("a password was changed"), "{log}");
    for secret in ["wherefore", "father", "bell"] {
        assert!(!log.contains(secret), "the log contains a password: {log}");
    }
}

#[test]
fn accounts_are_listed_and_counted() {
    let server =
        ProcessServer::start_with(&[("MEERKAT__GENERAL__HOSTS", "localhost,capulet.example")]);
    let list = ["account", "listUsers", "--domain", "localhost"];
    let count = ["account", "countUsers", "--domain", "localhost"];
    assert_eq!(server.ctl(&list).done(), "");
    assert_eq!(
        server.json(&list),
        json!({ "account": { "listUsers": [] } })
    );
    assert_eq!(server.ctl(&count).done(), "0\n");

    // More accounts than the store returns in one batch.
    let csv: String = (0..201)
        .map(|number| format!("user{number:03}@localhost,p\n"))
        .collect();
    let csv = csv + "nurse@capulet.example,p\n";
    server
        .ctl_with_input(&["account", "importUsers"], &csv)
        .done();
    let expected: Vec<String> = (0..201)
        .map(|number| format!("user{number:03}@localhost"))
        .collect();
    assert_eq!(server.ctl(&list).done(), expected.join("\n") + "\n");
    assert_eq!(
        server.json(&list),
        json!({ "account": { "listUsers": expected } })
    );
    assert_eq!(server.ctl(&count).done(), "201\n");
    assert_eq!(
        server.json(&count),
        json!({ "account": { "countUsers": 201 } })
    );
    let other = ["account", "listUsers", "--domain", "Capulet.Example"];
    assert_eq!(server.ctl(&other).done(), "nurse@capulet.example\n");

    let nowhere = "this server does not serve the domain nowhere";
    assert_eq!(
        server
            .ctl(&["account", "listUsers", "--domain", "nowhere"])
            .refused(),
        nowhere
    );
    assert_eq!(
        server
            .ctl(&["account", "countUsers", "--domain", "nowhere"])
            .refused(),
        nowhere
    );
    assert_eq!(
        server
            .ctl(&["account", "countUsers", "--domain", "a@b"])
            .refused(),
        "a@b is not a domain"
    );
}

#[test]
fn invalid_account_jids_are_rejected() {
    let server = ProcessServer::start();
    let check = |user| {
        server
            .ctl(&["account", "checkUser", "--user", user])
            .refused()
    };
    assert!(check("@").starts_with("@ is not a valid JID: "));
    assert!(check("localhost").contains("no local part"));
    assert!(check("juliet@localhost/balcony").contains("is a full JID"));
    let register = [&REGISTER[..], &["--username", "a b", "--password", "x"]].concat();
    assert_eq!(
        server.ctl(&register).refused(),
        "\"a b@localhost\" is not the address of an account"
    );
    let nowhere = [
        "account",
        "registerUser",
        "--domain",
        "nowhere",
        "--username",
        "a",
        "--password",
        "x",
    ];
    assert_eq!(
        server.ctl(&nowhere).refused(),
        "this server does not serve the domain nowhere"
    );
}

#[test]
fn missing_username_is_generated() {
    let server = ProcessServer::start();
    let arguments = [&REGISTER[..], &["--password", "x"]].concat();
    let created = server.json(&arguments)["account"]["registerUser"]["jid"]
        .as_str()
        .expect("an address")
        .to_owned();
    assert!(
        created.ends_with("@localhost") && created.len() > "@localhost".len() + 8,
        "{created}"
    );
    server
        .ctl(&["account", "checkUser", "--user", &created])
        .done();
}
