use meerkat_base::task::Task;
use meerkat_config::Mechanism as Offered;
use meerkat_router::session::End;
use meerkat_services::accounts::*;
use meerkat_storage::{StoreError, Write};
use xmpp_core::BareJid;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use crate::testing::TestServer;

fn jid(text: &str) -> BareJid {
    BareJid::parse(text).expect("valid JID")
}

#[tokio::test(start_paused = true)]
async fn password_is_checked_and_can_be_changed() {
    let server = TestServer::new().await;
    let romeo = server
        .directory
        .account_jid("Romeo", "EXAMPLE.COM")
        .expect("valid JID");
    assert_eq!(romeo, jid("romeo@example.com"));
    server
        .create_account(&romeo, "wherefore")
        .await
        .expect("account created");
    assert_eq!(
        server.directory.check_password(&romeo, "wherefore").await,
        Ok(true)
    );
    assert_eq!(
        server.directory.check_password(&romeo, "therefore").await,
        Ok(false)
    );

    server
        .access
        .change_password(&romeo, "therefore", None)
        .await
        .expect("changed");
    assert_eq!(
        server.directory.check_password(&romeo, "wherefore").await,
        Ok(false)
    );
    assert_eq!(
        server.directory.check_password(&romeo, "therefore").await,
        Ok(true)
    );
    assert_eq!(
        server.create_account(&romeo, "again").await,
        Err(AccountError::Exists(romeo))
    );
}

#[tokio::test(start_paused = true)]
async fn salts_and_roster_epochs_are_unique() {
    let server = TestServer::new().await;
    for name in ["romeo@example.com", "juliet@example.com"] {
        server
            .create_account(&jid(name), "one password")
            .await
            .expect("account created");
    }
    let mut salts = Vec::new();
    for name in ["romeo@example.com", "juliet@example.com"] {
        let secrets = server
            .router
            .store()
            .secrets(&jid(name))
            .await
            .expect("reads")
            .expect("account exists")
            .by_hash;
        assert_eq!(
            secrets.iter().map(|secret| secret.hash).collect::<Vec<_>>(),
            ScramHash::ALL
        );
        salts.extend(secrets.into_iter().map(|secret| secret.salt));
    }
    salts.sort();
    salts.dedup();
    assert_eq!(salts.len(), 6);

    let mut epochs = Vec::new();
    for name in ["romeo@example.com", "juliet@example.com"] {
        let account = server
            .directory
            .find(&jid(name))
            .await
            .expect("reads")
            .expect("account exists");
        epochs.push(
            server
                .router
                .store()
                .roster(account.number)
                .await
                .expect("reads")
                .version
                .epoch,
        );
    }
    assert_ne!(epochs[0], epochs[1]);
}

/// PLAIN is verified against any credential, and needs none of its own.
#[tokio::test(start_paused = true)]
async fn credentials_are_stored_for_the_configured_mechanisms() {
    let server = TestServer::configured(|config| {
        config.auth.mechanisms = vec![Offered::ScramSha1, Offered::Plain];
    })
    .await;
    server
        .create_account(&jid("romeo@example.com"), "wherefore")
        .await
        .expect("account created");
    let secrets = server
        .router
        .store()
        .secrets(&jid("romeo@example.com"))
        .await
        .expect("reads")
        .expect("account exists");
    let mut hashes: Vec<ScramHash> = secrets.by_hash.iter().map(|secret| secret.hash).collect();
    hashes.sort_unstable();
    assert_eq!(hashes, [ScramHash::Sha1]);
}

async fn secrets(server: &TestServer, account: &BareJid) -> Vec<ScramSecret> {
    server
        .router
        .store()
        .secrets(account)
        .await
        .expect("reads")
        .expect("account exists")
        .by_hash
}

/// RFC 5802 section 2.2 and RFC 8265 section 4.2.
#[tokio::test(start_paused = true)]
async fn password_is_accepted_with_and_without_saslprep() {
    let server = TestServer::new().await;
    let romeo = jid("romeo@example.com");
    server
        .create_account(&romeo, "m²")
        .await
        .expect("account created");
    assert!(
        secrets(&server, &romeo)
            .await
            .iter()
            .all(|secret| secret.saslprep.is_some())
    );
    assert_eq!(
        server.directory.check_password(&romeo, "m²").await,
        Ok(true)
    );
    assert_eq!(
        server.directory.check_password(&romeo, "m2").await,
        Ok(true)
    );

    server
        .access
        .change_password(&romeo, "pencil", None)
        .await
        .expect("changed");
    assert!(
        secrets(&server, &romeo)
            .await
            .iter()
            .all(|secret| secret.saslprep.is_none())
    );
    assert_eq!(
        server.directory.check_password(&romeo, "m2").await,
        Ok(false)
    );
}

/// An account from the first release has credentials for only one form of its password, and an
/// imported account may have them for only one hash.
#[tokio::test(start_paused = true)]
async fn missing_credentials_are_derived_when_the_password_is_presented() {
    let server = TestServer::new().await;
    for (name, kept) in [("romeo@example.com", "m²"), ("juliet@example.com", "m2")] {
        let account = jid(name);
        let old =
            ScramSecret::derive(ScramHash::Sha1, kept, b"another salt", 7).expect("valid password");
        let old = ScramSecret {
            saslprep: None,
            ..old
        };
        let write = Write::CreateAccount {
            jid: account.clone(),
            secrets: vec![old.clone()],
            time: 0,
            roster_epoch: 0,
        };
        server
            .router
            .store()
            .write(write)
            .await
            .expect("account created");
        server
            .directory
            .complete_secrets(&account, "m³")
            .await
            .expect("credentials checked");
        let kept = secrets(&server, &account).await;
        assert_eq!(
            kept,
            std::slice::from_ref(&old),
            "a wrong password changes nothing"
        );

        server
            .directory
            .complete_secrets(&account, "m²")
            .await
            .expect("completed");
        let completed = secrets(&server, &account).await;
        let mut hashes: Vec<ScramHash> = completed.iter().map(|secret| secret.hash).collect();
        hashes.sort_unstable();
        assert_eq!(
            hashes,
            [ScramHash::Sha1, ScramHash::Sha256, ScramHash::Sha512]
        );
        for secret in &completed {
            assert!(
                secret.saslprep.is_some() && secret.verify_password("m²"),
                "{secret:?}"
            );
        }
        let same = completed
            .iter()
            .find(|secret| secret.hash == ScramHash::Sha1)
            .expect("SHA-1 credentials are kept");
        assert_eq!((&same.salt, same.iterations), (&old.salt, old.iterations));

        server
            .directory
            .complete_secrets(&account, "m²")
            .await
            .expect("credentials checked");
        assert_eq!(
            secrets(&server, &account).await,
            completed,
            "complete credentials are unchanged"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn invalid_jids_and_passwords_are_rejected() {
    let server = TestServer::new().await;
    let elsewhere = jid("romeo@elsewhere.example");
    let create = server.create_account(&elsewhere, "wherefore").await;
    assert_eq!(
        create,
        Err(AccountError::NotServed("elsewhere.example".to_owned()))
    );
    let domain = server
        .create_account(&jid("example.com"), "wherefore")
        .await;
    assert_eq!(
        domain,
        Err(AccountError::InvalidJid("example.com".to_owned()))
    );
    for bad in ["", "a\u{7}b"] {
        let create = server.create_account(&jid("romeo@example.com"), bad).await;
        assert_eq!(create, Err(AccountError::BadPassword), "{bad:?}");
    }
    for bad in ["", "a b", "a@b", "a/b"] {
        let address = server.directory.account_jid(bad, "example.com");
        assert_eq!(
            address,
            Err(AccountError::InvalidJid(format!("{bad}@example.com")))
        );
    }
    assert_eq!(server.directory.count("example.com").await, Ok(0));
    assert!(server.directory.count("elsewhere.example").await.is_err());
}

#[tokio::test(start_paused = true)]
async fn operations_on_a_nonexistent_account_fail() {
    let server = TestServer::new().await;
    let unknown = jid("nobody@example.com");
    let missing = || Err(AccountError::Missing(unknown.clone()));
    assert_eq!(
        server.access.change_password(&unknown, "x", None).await,
        missing()
    );
    assert_eq!(server.directory.remove(&unknown).await, missing());
    assert_eq!(server.access.ban(&unknown, "why").await, missing());
    assert_eq!(server.directory.unban(&unknown).await, missing());
    let check = server.directory.check_password(&unknown, "x").await;
    assert_eq!(check, Err(AccountError::Missing(unknown.clone())));
    assert_eq!(server.directory.find(&unknown).await, Ok(None));
}

#[tokio::test(start_paused = true)]
async fn removal_invalidates_the_cache_and_ends_sessions() {
    let server = TestServer::new().await;
    server.account("romeo@example.com").await;
    let romeo = server.bind("romeo@example.com/orchard").await;
    let known = server
        .router
        .accounts()
        .find(&jid("romeo@example.com"))
        .get()
        .await;
    assert!(known.expect("reads").is_some());

    server
        .directory
        .remove(&jid("romeo@example.com"))
        .await
        .expect("removed");
    assert_eq!(romeo.session.ended(), Some(End::Removed));
    let known = server
        .router
        .accounts()
        .find(&jid("romeo@example.com"))
        .get()
        .await;
    assert!(known.expect("reads").is_none());
}

/// RFC 6121 section 2.5.2: as if the account had removed each contact from its roster.
#[tokio::test(start_paused = true)]
async fn removal_unsubscribes_contacts_and_sends_unavailable_presence() {
    let server = TestServer::new().await;
    server
        .befriend("romeo@example.com", "juliet@example.com")
        .await;
    let _romeo = server.login("romeo@example.com/orchard").await;
    let mut juliet = server.login("juliet@example.com/balcony").await;
    server
        .directory
        .remove(&jid("romeo@example.com"))
        .await
        .expect("removed");
    let received = juliet.received().await;
    let message_with = |text: &str| {
        received
            .iter()
            .filter(|stanza| stanza.contains(text))
            .count()
    };
    assert_eq!(
        message_with("from='romeo@example.com/orchard'"),
        1,
        "{received:?}"
    );
    assert_eq!(message_with("type='unavailable'"), 1, "{received:?}");
    assert_eq!(message_with("type='unsubscribed'"), 1, "{received:?}");
    assert!(message_with("subscription='none'") >= 1, "{received:?}");
}

/// A removal changes the contacts' rosters, so it is serialized with their own changes.
#[tokio::test(start_paused = true)]
async fn removal_waits_for_the_locks_of_contacts() {
    let server = TestServer::new().await;
    server
        .befriend("romeo@example.com", "juliet@example.com")
        .await;
    let turn = server
        .router
        .lock_accounts(&[jid("juliet@example.com")])
        .await;
    let directory = server.directory.clone();
    let removal = Task::isolated("test")
        .spawn(async move { directory.remove(&jid("romeo@example.com")).await });
    tokio::time::sleep(std::time::Duration::from_mins(1)).await;
    assert!(
        !removal.is_finished(),
        "a change of a contact's roster is in progress"
    );
    drop(turn);
    assert_eq!(removal.await.expect("no panic"), Ok(()));
}

#[tokio::test(start_paused = true)]
async fn a_ban_ends_the_sessions_and_keeps_the_account() {
    let server = TestServer::new().await;
    server.account("romeo@example.com").await;
    let romeo = server.bind("romeo@example.com/orchard").await;
    server
        .access
        .ban(&jid("romeo@example.com"), "banished")
        .await
        .expect("banned");
    assert_eq!(romeo.session.ended(), Some(End::Kicked));
    let account = server
        .directory
        .find(&jid("romeo@example.com"))
        .await
        .expect("reads")
        .expect("account exists");
    assert_eq!(account.banned.as_deref(), Some("banished"));
    server
        .directory
        .unban(&jid("romeo@example.com"))
        .await
        .expect("lifted");
    let account = server
        .directory
        .find(&jid("romeo@example.com"))
        .await
        .expect("reads")
        .expect("account exists");
    assert_eq!(account.banned, None);
}

#[tokio::test(start_paused = true)]
async fn an_import_tries_every_row() {
    let server = TestServer::new().await;
    server.account("tybalt@example.com").await;
    let csv = "\nromeo@example.com,\"a,b\"\ntybalt@example.com,x\n\njuliet,example.com,y\nmercutio\n\
               nurse,elsewhere.example,z\npeter@example.com,\n";
    let batch = server.directory.read_batch(csv, 1, false);
    let imported = server.directory.import(batch).await;
    assert_eq!(imported.accounts.len(), 2);
    let refused: Vec<(usize, String)> = imported
        .refused
        .iter()
        .map(|refused| (refused.line, refused.reason.to_string()))
        .collect();
    let expected = [
        (3, "the account tybalt@example.com exists already"),
        (
            6,
            "a row is jid,password or user,domain,password; this one has 1 fields",
        ),
        (7, "this server does not serve its domain"),
        (
            8,
            "a password must have 1 to 4092 bytes, and no control characters",
        ),
    ];
    assert_eq!(
        refused,
        expected.map(|(line, reason)| (line, reason.to_owned()))
    );
    assert_eq!(
        server
            .directory
            .check_password(&jid("romeo@example.com"), "a,b")
            .await,
        Ok(true)
    );
    let accounts = server
        .directory
        .list("example.com", None, 10)
        .await
        .expect("reads");
    let names: Vec<&str> = accounts
        .iter()
        .filter_map(|account| account.jid.local())
        .collect();
    assert_eq!(names, ["juliet", "romeo", "tybalt"]);
}

/// The SCRAM credentials of "pencil", for SHA-1 only (RFC 5802 section 5).
const KEYS: &str =
    "SCRAM-SHA-1$4096:QSXCR+Q6sek8bf92$6dlGYMOdZcOPutkcNY8U2g7vK9Y=:D+CSWLOshSulAsxiupA+qs2/fTE=";

#[tokio::test(start_paused = true)]
async fn import_accepts_scram_credentials_from_another_server() {
    let server = TestServer::new().await;
    let csv = format!(
        "romeo,example.com,,{KEYS}\njuliet@example.com,,ignored,{KEYS}\nnurse,example.com,secret,\n\
         peter,example.com,,hunter2\nparis,example.com,,\nromeo,example.com,,{KEYS}\n"
    );
    let batch = server.directory.read_batch(&csv, 2, true);
    let imported = server.directory.import(batch).await;
    assert_eq!(imported.accounts.len(), 3);
    let refused: Vec<(usize, String)> = imported
        .refused
        .iter()
        .map(|refused| (refused.line, refused.reason.to_string()))
        .collect();
    assert_eq!(
        refused.iter().map(|refused| refused.0).collect::<Vec<_>>(),
        [5, 6, 7]
    );
    assert!(
        refused[0]
            .1
            .starts_with("the SCRAM credentials are malformed")
            && !refused[0].1.contains("hunter2"),
        "{refused:?}"
    );
    assert_eq!(
        refused[1].1,
        "a password must have 1 to 4092 bytes, and no control characters"
    );
    assert_eq!(refused[2].1, "the account romeo@example.com exists already");
    // The two accounts with only SHA-1 credentials cannot log in with these mechanisms.
    let missing: Vec<(ScramHash, usize)> = imported.without_keys.into_iter().collect();
    assert_eq!(missing, [(ScramHash::Sha256, 2), (ScramHash::Sha512, 2)]);
    for (name, password) in [
        ("romeo", "pencil"),
        ("juliet", "pencil"),
        ("nurse", "secret"),
    ] {
        let account = jid(&format!("{name}@example.com"));
        assert_eq!(
            server.directory.check_password(&account, password).await,
            Ok(true),
            "{name}"
        );
        assert_eq!(
            server.directory.check_password(&account, "ignored").await,
            Ok(false),
            "{name}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn import_uses_the_first_valid_row_for_an_account() {
    let server = TestServer::new().await;
    let others: String = (0..20)
        .map(|n| format!("nurse{n}@example.com,x\n"))
        .collect();
    let csv = format!("romeo@example.com,\nromeo@example.com,a\n{others}Romeo@example.com,b\n");
    let batch = server.directory.read_batch(&csv, 1, false);
    let imported = server.directory.import(batch).await;
    let refused: Vec<usize> = imported
        .refused
        .iter()
        .map(|refused| refused.line)
        .collect();
    // Row 1 is rejected because it has no password.
    assert_eq!((imported.accounts.len(), refused), (21, vec![1, 23]));
    assert_eq!(
        server
            .directory
            .check_password(&jid("romeo@example.com"), "a")
            .await,
        Ok(true)
    );
}

#[tokio::test(start_paused = true)]
async fn no_account_is_created_while_the_store_is_unavailable() {
    let server = TestServer::new().await;
    let unavailable = StoreError::Unavailable("away".to_owned());
    server.store.fail_writes(unavailable.clone());
    let create = server
        .create_account(&jid("romeo@example.com"), "wherefore")
        .await;
    assert_eq!(create, Err(AccountError::Store(unavailable)));
    server.store.heal();
    server
        .create_account(&jid("romeo@example.com"), "wherefore")
        .await
        .expect("account created");
}
