//! Error messages for an unusable database name the database, its address, the configuration key
//! and a remedy.

use std::time::Duration;

use meerkat_backends::postgres::Options;
use meerkat_backends::postgres::diagnose::examine;
use meerkat_base::finding::Level;
use meerkat_tests::services::postgres::PostgresServer;

/// Returns the text of the doctor finding for an unusable database.
async fn error_message(url: &str) -> String {
    let mut options = Options::new(url).expect("a URL");
    options.connect_timeout = Duration::from_secs(5);
    let findings = examine(&options).await;
    assert_eq!(findings.len(), 1, "{findings:?}");
    assert_eq!(findings[0].level, Level::Failed);
    assert!(findings[0].advice.is_some());
    findings[0].seen.clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn errors_name_the_host_port_and_configuration_key() {
    let server = PostgresServer::shared();
    let port = server.port();
    let location = |database: &str, port: u16| {
        format!("the database {database} at 127.0.0.1:{port} (storage.postgres.url)")
    };

    let wrong = error_message(&format!(
        "postgres://meerkat:wrong@127.0.0.1:{port}/postgres?sslmode=disable"
    ))
    .await;
    assert_eq!(
        wrong,
        format!(
            "{} cannot be used: password authentication failed for user \"meerkat\" (28P01): check the URL's user and \
             password",
            location("postgres", port)
        )
    );
    let unknown = error_message(&server.url("nothing")).await;
    assert_eq!(
        unknown,
        format!(
            "{} cannot be used: database \"nothing\" does not exist (3D000): create it with CREATE DATABASE, or correct the \
             URL",
            location("nothing", port)
        )
    );
    let refused = error_message("postgres://meerkat:secret@127.0.0.1:1/postgres").await;
    assert_eq!(
        refused,
        format!(
            "{} cannot be reached: Connection refused (os error 111): is PostgreSQL running, and is that its port?",
            location("postgres", 1)
        )
    );
    let nameless = error_message("postgres://meerkat:secret@db.invalid:5432/postgres").await;
    assert!(
        nameless.starts_with(
            "the database postgres at db.invalid:5432 (storage.postgres.url) cannot be reached: "
        ),
        "{nameless}"
    );
    assert!(
        nameless.ends_with("check the host name and this machine's DNS resolver"),
        "{nameless}"
    );
}

mod long {
    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn tls_mismatch_errors_mention_sslmode() {
        let folder = tempfile::TempDir::new().expect("a temporary directory");
        let rules = folder.path().join("hba.conf");
        std::fs::write(&rules, "hostssl all all 127.0.0.1/32 scram-sha-256\n").expect("a file");
        // Make the file readable for the user that runs PostgreSQL.
        for (path, mode) in [(folder.path(), 0o755), (rules.as_path(), 0o644)] {
            std::fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(mode))
                .expect("its own");
        }
        let insists = PostgresServer::start(&format!("hba_file = '{}'", rules.display()));
        let plain = error_message(&insists.url("postgres")).await;
        assert!(
            plain.contains("no encryption")
                && plain.ends_with("append ?sslmode=require, or better verify-full, to the URL"),
            "{plain}"
        );
        assert_eq!(
            examine(&Options::new(&insists.url_over_tls("postgres")).expect("a URL")).await[0]
                .level,
            Level::Ok
        );

        let without = PostgresServer::start("ssl = off");
        let wanted = error_message(&without.url_over_tls("postgres")).await;
        assert!(
            wanted.contains(&format!("127.0.0.1:{}", without.port())),
            "{wanted}"
        );
        assert!(
            wanted.contains("TLS") && wanted.contains("see sslmode"),
            "{wanted}"
        );
    }
}
