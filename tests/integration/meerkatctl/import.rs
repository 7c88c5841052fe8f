use std::process::Command;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::{ProcessServer, binaries, run};
use serde_json::json;
use xmpp_core::sasl::{ScramHash, ScramSecret};

const CSV: &str = "user,domain,password
romeo,localhost,wherefore
juliet@localhost,\"art, \"\"thou\"\"\"

only one field
nurse,nowhere,x
peter,localhost,
tybalt,localhost,a,b
paris@localhost,\"open
benvolio,localhost,peace
";

const REFUSED: &str = "line 5: a row is jid,password or user,domain,password; this one has 1 fields
line 6: this server does not serve its domain
line 7: a password must have 1 to 4092 bytes, and no control characters
line 8: a row is jid,password or user,domain,password; this one has 4 fields
line 9: a quoted field must end with a quote, followed by a separator or a line break
5 lines were rejected
";

#[test]
fn invalid_lines_are_reported_and_valid_lines_are_imported() {
    let server = ProcessServer::start();
    let file = server.file("users.csv", CSV);
    let output = server.ctl(&[
        "account",
        "importUsers",
        "--filename",
        file.to_str().expect("UTF-8"),
    ]);
    assert_eq!(
        (output.code, output.out.as_str(), output.error.as_str()),
        (1, "3 accounts were created\n", REFUSED)
    );
    let users = server
        .ctl(&["account", "listUsers", "--domain", "localhost"])
        .done();
    assert_eq!(
        users,
        "benvolio@localhost\njuliet@localhost\nromeo@localhost\n"
    );
    let check = ["account", "checkPassword", "--user", "juliet@localhost"];
    server.ctl_with_input(&check, "art, \"thou\"\n").done();
}

#[test]
fn user_may_be_a_whole_jid_in_the_domain_of_its_row() {
    let server = ProcessServer::start();
    let csv = "user,password,host\nromeo@localhost,art thou,localhost\njuliet@example.com,a rose,localhost\n";
    let output = server.ctl_with_input(&["account", "importUsers", "--filename", "-"], csv);
    assert!(
        output.error.starts_with("line 3: the JID is invalid"),
        "{}",
        output.error
    );
    let check = ["account", "checkPassword", "--user", "romeo@localhost"];
    server.ctl_with_input(&check, "art thou\n").done();
}

#[test]
fn import_reads_standard_input_and_prints_json() {
    let server = ProcessServer::start();
    let import = ["account", "importUsers", "--filename", "-", "--json"];
    let output = server.ctl_with_input(&import, "romeo@localhost,a\n");
    let result = json!({ "status": "Completed", "created": 1, "refused": [] });
    let value: serde_json::Value = serde_json::from_str(&output.done()).expect("JSON");
    assert_eq!(
        value,
        json!({ "data": { "account": { "importUsers": result } } })
    );

    let output = server.ctl_with_input(&import, "romeo@localhost,a\njuliet@localhost,b\n");
    assert_eq!(output.code, 1);
    let message = "the account romeo@localhost exists already";
    let refused = json!([{ "line": 1, "message": message }]);
    let result = json!({ "status": "Completed with errors", "created": 1, "refused": refused });
    let value: serde_json::Value = serde_json::from_str(&output.out).expect("JSON");
    assert_eq!(value["data"]["account"]["importUsers"], result);
    assert_eq!(
        output.error,
        format!("line 1: {message}\n1 line was rejected\n")
    );
}

#[test]
fn domain_comes_from_the_row_or_from_the_server() {
    let server = ProcessServer::start();
    let import = ["account", "importUsers"];
    for csv in [
        "user,host,password\nromeo,localhost,a\n",
        "username,password\njuliet,b\n",
        "user,localhost,password\n",
    ] {
        let output = server.ctl_with_input(&import, csv).done();
        assert_eq!(output, "1 account was created\n", "{csv}");
    }
    let users = server.ctl(&["account", "listUsers", "--domain", "localhost"]);
    assert_eq!(
        users.done(),
        "juliet@localhost\nromeo@localhost\nuser@localhost\n"
    );

    server.ctl(&["domain", "add", "capulet.example"]).done();
    let output = server.ctl_with_input(&import, "username,password\nnurse,c\n");
    assert_eq!(
        output.error,
        "line 2: this row's domain is ambiguous; put it into a column named domain\n\
         1 line was rejected\n"
    );
}

#[test]
fn unreadable_file_imports_nothing() {
    let server = ProcessServer::start();
    let missing = server.folder().join("missing.csv");
    let missing = missing.to_str().expect("UTF-8");
    let output = server
        .ctl(&["account", "importUsers", "--filename", missing])
        .wrong_usage();
    assert!(
        output.starts_with(&format!("failed to read {missing}: ")),
        "{output}"
    );

    let file = server.file("latin1.csv", "");
    std::fs::write(&file, b"a@localhost,x\nb@localhost,\xe9t\xe9\n").expect("written");
    let output = server.ctl(&[
        "account",
        "importUsers",
        "--filename",
        file.to_str().expect("UTF-8"),
    ]);
    assert_eq!(
        output.wrong_usage(),
        "line 2 is not UTF-8; nothing was imported\n"
    );
    assert_eq!(
        server
            .ctl(&["account", "countUsers", "--domain", "localhost"])
            .done(),
        "0\n"
    );
}

#[test]
fn progress_bar_is_drawn_only_on_a_terminal() {
    let server = ProcessServer::start();
    let on_terminal = |name: &str, options: &str| {
        let list = server.file("users.csv", &format!("{name}@localhost,x\n"));
        let tool = binaries().tool.display();
        let socket = server.socket();
        let import = format!(
            "{tool} --socket {} account importUsers {options}",
            socket.display()
        );
        let mut command = Command::new("script");
        command.env("TERM", "xterm").args([
            "-qec",
            &format!("{import} --filename {}", list.display()),
            "/dev/null",
        ]);
        run(command, "").out
    };
    let seen = on_terminal("romeo", "");
    assert!(
        seen.contains("] 100 %  1 account") && seen.contains("1 account was created"),
        "{seen:?}"
    );
    let seen = on_terminal("juliet", "--json");
    assert!(
        seen.contains(r#""created":1"#) && !seen.contains('%'),
        "{seen:?}"
    );
}

/// Returns the SCRAM credentials for the password of `BlockingClient::login`, in MongooseIM's format.
fn mongoose(hash: ScramHash) -> String {
    let secret =
        ScramSecret::derive(hash, "secret", b"a salt of 16 byt", 4096).expect("a valid password");
    let [salt, stored_key, server_key] =
        [secret.salt, secret.stored_key, secret.server_key].map(|part| BASE64.encode(part));
    format!(
        "==={}==={salt}|{stored_key}|{server_key}",
        hash.name().replace('-', "")
    )
}

/// ejabberd and Prosody store credentials for one hash. Their accounts can log in, and the import
/// reports the mechanisms that they cannot use.
#[test]
fn mechanisms_without_credentials_are_reported() {
    let server = ProcessServer::start();
    let secret = ScramSecret::derive(ScramHash::Sha1, "secret", b"a salt of 16 byt", 4096)
        .expect("a password");
    let [salt, stored_key, server_key] =
        [secret.salt, secret.stored_key, secret.server_key].map(|part| BASE64.encode(part));
    let names = "username;server_host;password;serverkey;salt;iterationcount\n";
    let row = |name| format!("{names}{name};localhost;{stored_key};{server_key};{salt};4096\n");
    let output = server.ctl_with_input(&["account", "importUsers"], &row("romeo"));
    assert_eq!(
        (output.code, output.out.as_str()),
        (0, "1 account was created\n")
    );
    let missing = "1 account has no credentials for SCRAM-SHA-256, which the domain offers: see auth.mechanisms\n\
                   1 account has no credentials for SCRAM-SHA-512, which the domain offers: see auth.mechanisms\n";
    assert_eq!(output.error, missing);
    let output = server.ctl_with_input(&["account", "importUsers", "--json"], &row("juliet"));
    let value: serde_json::Value = serde_json::from_str(&output.out).expect("JSON");
    let result = &value["data"]["account"]["importUsers"];
    assert_eq!(result["withoutKeys"], json!({ "SHA-256": 1, "SHA-512": 1 }));

    // A login with the plain password adds the missing credentials.
    BlockingClient::login(server.client_port(), "romeo", "orchard");
    assert!(
        server
            .log()
            .contains("added missing SCRAM credentials to an account"),
        "{}",
        server.log()
    );
}

#[test]
fn white_space_never_enters_a_password_silently() {
    let server = ProcessServer::start();
    let csv = "anna, localhost, secret1\nben, localhost, \"a, b\" \ncara,localhost,\" kept \"\n\
               dan@localhost, unclear\neve,localhost,unclear \nfay,localhost,unclear\u{a0}\ngus, localhost,  unclear\n";
    let output = server.ctl_with_input(&["account", "importUsers"], csv);
    assert_eq!(
        (output.code, output.out.as_str()),
        (1, "3 accounts were created\n")
    );
    for line in 4..=7 {
        let message = format!("line {line}: the password begins or ends with white space");
        assert!(output.error.contains(&message), "{}", output.error);
    }
    let reordered = "Domain; Password; User\nlocalhost; secret2; hal\n";
    server
        .ctl_with_input(&["account", "importUsers"], reordered)
        .done();
    for (user, password) in [
        ("anna", "secret1"),
        ("ben", "a, b"),
        ("cara", " kept "),
        ("hal", "secret2"),
    ] {
        let check = [
            "account",
            "checkPassword",
            "--user",
            &format!("{user}@localhost"),
        ];
        server
            .ctl_with_input(&check, &format!("{password}\n"))
            .done();
    }
}

mod long {
    use super::*;

    /// The file needs many requests, and line numbers continue across them. One row exceeds the size
    /// limit of a request.
    #[test]
    fn large_file_is_imported_in_batches() {
        let server = ProcessServer::start();
        let good = |number: usize| format!("user{number}@localhost,{}\n", "long".repeat(40));
        let mut csv: String = (1..=200).map(good).collect();
        csv.push_str("bad\n");
        csv.push_str(&format!("giant@localhost,{}\n", "x".repeat(1 << 20)));
        csv.push_str("last@localhost,x\n");
        let output = server.ctl_with_input(&["account", "importUsers"], &csv);
        assert_eq!(output.out, "201 accounts were created\n");
        let refused = "line 201: a row is jid,password or user,domain,password; this one has 1 fields\n\
                       line 202: this row is too long\n2 lines were rejected\n";
        assert_eq!(output.error, refused);
    }

    /// Half of the accounts have SCRAM credentials, under MongooseIM's column names, and half have
    /// passwords. A second import skips the accounts that already exist.
    #[test]
    fn hundreds_of_accounts_are_imported_with_credentials_or_passwords() {
        let server = ProcessServer::start();
        let keys: Vec<String> = ScramHash::ALL.into_iter().map(mongoose).collect();
        let row = |number: usize| match number % 2 {
            0 => format!(
                "user{number},localhost,,\"==MULTI_SCRAM==,4096,{}\"\n",
                keys.join(",")
            ),
            _ => format!("user{number},localhost,secret,\n"),
        };
        let names = "username,server,password,pass_details\n";
        let list = |count| {
            (0..count)
                .map(row)
                .fold(names.to_owned(), |list, row| list + &row)
        };
        let import = ["account", "importUsers"];
        assert_eq!(
            server.ctl_with_input(&import, &list(100)).done(),
            "100 accounts were created\n"
        );

        let output = server.ctl_with_input(&import, &list(400));
        assert_eq!(
            (output.code, output.out.as_str()),
            (1, "300 accounts were created\n")
        );
        let refused: Vec<&str> = output.error.lines().collect();
        assert_eq!(refused.len(), 101);
        for (number, line) in refused[..100].iter().enumerate() {
            assert_eq!(
                *line,
                format!(
                    "line {}: the account user{number}@localhost exists already",
                    number + 2
                )
            );
        }
        assert_eq!(refused[100], "100 lines were rejected");
        for name in ["user0", "user1", "user398", "user399"] {
            BlockingClient::login(server.client_port(), name, "somewhere");
        }
    }
}
