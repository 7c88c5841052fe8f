//! Copying from SQLite to PostgreSQL transfers all data, even if the copy is interrupted.

use std::sync::Arc;

use bytes::Bytes;
use meerkat_backends::maintenance::copy::copy;
use meerkat_backends::postgres::Postgres;
use meerkat_backends::sqlite::{self, Sqlite};
use meerkat_backends::tables::{self, Transfer};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::outbox::{OutboxGate, OutboxLimits, WhenFull};
use meerkat_storage::pubsub::{NodeChange, NodeRef, PubsubItem, PubsubWrite};
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{
    AccountNumber, FileQuota, Items, MessageId, NewMessage, OfflineQueue, OutboxPosition, Owner,
    RemoteJidHash, Role, RosterLimits, SmallTableWrite, Store, StoreError, UploadedFile, Write,
    WriteResult,
};
use meerkat_tests::pubsub::{QUOTA, populated_node};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::{Connection, SqliteConnection};
use tempfile::TempDir;
use tokio::sync::Notify;
use xmpp_core::Jid;
use xmpp_core::ns;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use crate::postgres::fixture::{bare, open, options};

const ACCOUNTS: u64 = 50;
const MESSAGES: u64 = 5_000;

#[tokio::test]
async fn copy_transfers_all_data_and_resumes_after_interruption() {
    let folder = TempDir::new().expect("a temporary directory");
    let mut from = sqlite::Options::new(folder.path().join("meerkat.db"));
    // Simulate an unavailable event stream: the outbox must be copied too.
    from.outbox = Some(Arc::new(OutboxGate::new(OutboxLimits {
        max_bytes: 1 << 30,
        when_full: WhenFull::Drop,
    })));
    let store = Sqlite::open(from.clone()).await.expect("opens");
    fill(&store).await;
    store.close().await;

    let url = PostgresServer::shared().database().await;
    let to = options(&url);
    for cut_at in [300, 700] {
        let reached = Notify::new();
        let mut report = |thousandths| {
            if thousandths >= cut_at {
                reached.notify_one();
            }
        };
        tokio::select! {
            biased;
            () = reached.notified() => {}
            copied = copy(&from, &to, &mut report) => panic!("the copy was not interrupted: {copied:?}"),
        }
        let refused = Postgres::open(to.clone()).await.map(|_| ());
        let Err(StoreError::Unavailable(message)) = refused else {
            panic!("{refused:?}")
        };
        assert!(
            message.contains("has an unfinished copy of another store"),
            "{message}"
        );
    }
    let copied = copy(&from, &to, &mut |_| {}).await.expect("copies");
    // One line for each table that is copied row by row, and one for the messages.
    let by_row = tables::all().filter(|table| {
        !matches!(
            table.transfer,
            Transfer::Messages | Transfer::AsPubsubItems | Transfer::Never
        )
    });
    assert_eq!(copied.len(), by_row.count() + 1, "{copied:?}");
    let again = copy(&from, &to, &mut |_| {}).await;
    let Err(StoreError::Conflict(message)) = again else {
        panic!("{again:?}")
    };
    assert!(message.contains("is not empty"), "{message}");

    let one = Sqlite::open(from).await.expect("opens");
    let other = open(&url).await;
    compare(&one, &*other).await;
    new_ids_follow_copied_ones(&one, &*other).await;
    one.close().await;
    other.close().await;
    let findings = meerkat_backends::postgres::tools::check(&to)
        .await
        .expect("checks");
    // The suite's PostgreSQL server runs with durability settings turned off.
    assert!(
        findings.iter().all(|finding| finding.contains(" is off: ")),
        "{findings:?}"
    );
}

/// Servers without a limit on key length accepted such keys.
#[tokio::test]
async fn keys_too_long_to_index_are_skipped_and_counted() {
    let folder = TempDir::new().expect("a temporary directory");
    let path = folder.path().join("meerkat.db");
    let from = sqlite::Options::new(path.clone());
    let store = Sqlite::open(from.clone()).await.expect("opens");
    let jid = bare("romeo@example.com");
    let secrets = vec![];
    store
        .write(Write::CreateAccount {
            jid,
            secrets,
            time: 1,
            roster_epoch: 7,
        })
        .await
        .expect("creates");
    store.close().await;
    let mut file = SqliteConnection::connect(&format!("sqlite://{}", path.display()))
        .await
        .expect("opens");
    let long = "INSERT INTO item SELECT number, 'private', hex(randomblob(2000)), x'' FROM account;
        INSERT INTO item SELECT number, 'private', 'short', x'' FROM account;
        INSERT INTO blocked SELECT number, hex(randomblob(1500)) FROM account";
    sqlx::raw_sql(long)
        .execute(&mut file)
        .await
        .expect("valid SQL");
    file.close().await.expect("closes");

    let url = PostgresServer::shared().database().await;
    let copied = copy(&from, &options(&url), &mut |_| {})
        .await
        .expect("copies");
    let left: Vec<&String> = copied
        .iter()
        .filter(|line| line.contains("1 rows left out"))
        .collect();
    assert!(
        left.len() == 2 && left[0].starts_with("blocked") && left[1].starts_with("item"),
        "{copied:?}"
    );
    let store = open(&url).await;
    let items = store
        .items(AccountNumber(1), "private")
        .await
        .expect("reads");
    assert_eq!(
        items.into_iter().map(|item| item.0).collect::<Vec<_>>(),
        ["short"]
    );
}

fn name(number: u64) -> String {
    format!("user{number}@example.com")
}

async fn fill(store: &Sqlite) {
    let mut owners = Vec::new();
    for number in 0..ACCOUNTS {
        // Some accounts have credentials for both normalizations of their password.
        let password = if number.is_multiple_of(2) {
            "m²"
        } else {
            "pencil"
        };
        let secret = ScramSecret::derive(ScramHash::Sha256, password, b"0123456789abcdef", 1)
            .expect("derives");
        let jid = bare(&name(number));
        let secrets = vec![secret];
        let created = store.write(Write::CreateAccount {
            jid,
            secrets,
            time: 1_000 + number,
            roster_epoch: u64::MAX,
        });
        let WriteResult::Account(owner) = created.await.expect("creates") else {
            panic!("no account")
        };
        owners.push(owner);
        fill_account(store, owner, number).await;
    }
    store
        .shared_secret("key", vec![0, 1, 255])
        .await
        .expect("shares");
    for number in 0..20 {
        let collection = "caps".to_owned();
        let key = number.to_string();
        let write = Write::SetSharedItem {
            collection,
            key,
            value: Bytes::from(vec![0, 255]),
            limit: 10,
        };
        store.write(write).await.expect("sets");
    }
    let archived = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    let sent = Role {
        waits: false,
        archived: true,
        sent: true,
    };
    let one = |account, role| Owner {
        account,
        role,
        peer: RemoteJidHash(u64::MAX - 5),
    };
    for first in (0..MESSAGES).step_by(100) {
        let drafts = (first..first + 100).map(|n| {
            let owner = |n: u64| owners[(n % ACCOUNTS) as usize];
            let owners = match n % 3 {
                0 => vec![Owner::queued(owner(n))],
                1 => vec![one(owner(n), sent), one(owner(n + 1), archived)],
                _ => vec![Owner::queued(owner(n)), Owner::queued(owner(n + 7))],
            };
            NewMessage {
                time: 1_795_261_800_000 + n,
                owners: owners.into(),
                stanza: format!("message {n}").into(),
            }
        });
        let ids = store.save(drafts.collect()).await.expect("saves");
        for (n, id) in (first..).zip(ids).filter(|(n, _)| n % 4 == 0) {
            store.acknowledged(owners[(n % ACCOUNTS) as usize], id);
        }
    }
    // The number of the last account must not be reused.
    for number in [7, ACCOUNTS - 1] {
        store
            .write(Write::RemoveAccount {
                jid: bare(&name(number)),
            })
            .await
            .expect("removes");
    }
}

async fn fill_account(store: &Sqlite, owner: AccountNumber, number: u64) {
    store
        .write(populated_node(&bare(&name(number)), owner, "mood"))
        .await
        .expect("publishes");
    // SQLite keeps the second read position in a table of its own.
    let mut at = NodeRef::new(&bare(&name(number)), ns::DISPLAYED, Some(owner));
    for id in ["a", "b"] {
        let changes = vec![NodeChange {
            publish: vec![PubsubItem::new(id.into(), "", "<x/>".into(), 1)],
            ..NodeChange::of(at, 2)
        }];
        let write = Write::Pubsub(PubsubWrite {
            changes,
            quota: QUOTA,
        });
        let Ok(WriteResult::Nodes(nodes)) = store.write(write).await else {
            panic!("failed to publish a read position")
        };
        at = nodes[0].at.clone();
    }
    let value = Bytes::from(vec![0, 1, 2, 254, 255]);
    let collection = "private".to_owned();
    let key = "a \"key\" ü".to_owned();
    let friend = number.saturating_sub(1);
    let limits = RosterLimits {
        items: 100,
        requests: 100,
    };
    let subscribe = |from: u64, to: u64, verb| Write::Subscribe {
        from: bare(&name(from)),
        to: bare(&name(to)),
        verb,
        from_is_local: true,
        to_is_local: true,
        stanza: "<presence/>".into(),
        limits,
    };
    let groups = vec!["Friends".to_owned(), "{a,b} \"c\"".to_owned()];
    for write in [
        Write::SetItem {
            owner,
            collection,
            key,
            value,
            limit_bytes: 1_000,
        },
        Write::SmallTable(SmallTableWrite::Block {
            owner,
            jids: vec![Jid::parse("a@b/ü").expect("an address")],
            limit: 9,
        }),
        Write::SetLastLogout {
            owner,
            time: 1_795_261_800_123,
            status: "gone ü".to_owned(),
        },
        Write::SetBan {
            jid: bare(&name(number)),
            reason: (number == 3).then(|| "spam".to_owned()),
        },
        Write::SetRosterItem {
            owner,
            contact: bare("x@example.net"),
            name: "X".to_owned(),
            groups,
            limit: 9,
        },
        Write::SetRosterItem {
            owner,
            contact: bare("y@example.net"),
            name: "Y".to_owned(),
            groups: vec![],
            limit: 9,
        },
        Write::RemoveRosterItem {
            owner: bare(&name(number)),
            contact: bare("y@example.net"),
            contact_is_local: false,
        },
        subscribe(number, friend, SubscriptionType::Subscribe),
        Write::GrantFile {
            file: file(owner, number),
            quota: FileQuota {
                since: 0,
                files: 9,
                bytes: 1_000,
            },
        },
    ] {
        store.write(write).await.expect("writes");
    }
    if number.is_multiple_of(3) {
        let name = number.to_string();
        let blob = format!("s3:{number}");
        let stored = Write::StoreFile {
            name,
            blob,
            media_type: Some("text/plain".to_owned()),
        };
        store.write(stored).await.expect("stores");
    }
    if number.is_multiple_of(2) && number > 0 {
        store
            .write(subscribe(friend, number, SubscriptionType::Subscribed))
            .await
            .expect("approves");
    }
}

fn file(owner: AccountNumber, number: u64) -> UploadedFile {
    UploadedFile {
        name: number.to_string(),
        owner: Some(owner),
        title: "a \"file\" ü".to_owned(),
        media_type: None,
        size: 7 + number,
        created: 1_795_261_800_123,
        awaited_until: 1_795_261_800_456,
        expires: number.is_multiple_of(2).then_some(1_795_261_800_789),
        stored: false,
        blob: None,
    }
}

/// Compares all readable state of the two stores.
async fn compare(one: &dyn Store, other: &dyn Store) {
    let last = one
        .pubsub()
        .last_items(&[bare(&name(1))], None, 9)
        .await
        .expect("reads");
    assert_eq!(
        other
            .pubsub()
            .last_items(&[bare(&name(1))], None, 9)
            .await
            .as_ref(),
        Ok(&last)
    );
    let at = &last[0].0.at;
    let positions = other
        .pubsub()
        .node_contents(&at.service, ns::DISPLAYED, 999, None);
    let positions = positions.await.expect("reads");
    assert_eq!(positions.items.map(|items| items.len()), Some(2));
    assert_eq!(positions.node.map(|node| node.counters.items), Some(2));
    other
        .write(populated_node(
            &at.service,
            at.account.expect("an account"),
            "new",
        ))
        .await
        .expect("it has a number of its own");
    let accounts = one
        .accounts("example.com", None, 1_000)
        .await
        .expect("reads");
    assert_eq!(accounts.len() as u64, ACCOUNTS - 2);
    assert_eq!(
        Ok(&accounts),
        other.accounts("example.com", None, 1_000).await.as_ref()
    );
    // Includes the files of deleted accounts, whose blobs still have to be removed.
    let files = one.files(None, "", 1_000).await.expect("reads");
    assert!(files.iter().any(|file| file.owner.is_none()) && files.len() as u64 == ACCOUNTS);
    assert_eq!(Ok(files), other.files(None, "", 1_000).await);
    let mut waiting = 0;
    for account in &accounts {
        let jid = &account.jid;
        let owner = account.number;
        assert_eq!(one.secrets(jid).await, other.secrets(jid).await);
        assert_eq!(one.last_logout(owner).await, other.last_logout(owner).await);
        let files = one.files(Some(owner), "", 9).await;
        assert_eq!(files.as_ref().map(Vec::len), Ok(1));
        assert_eq!(files, other.files(Some(owner), "", 9).await);
        assert_eq!(
            one.small_tables().blocked(owner).await,
            other.small_tables().blocked(owner).await
        );
        assert_eq!(
            one.items(owner, "private").await,
            other.items(owner, "private").await
        );
        assert_eq!(
            one.subscription_requests(owner).await,
            other.subscription_requests(owner).await
        );
        let ours = one.roster(owner).await.expect("reads");
        let theirs = other.roster(owner).await.expect("reads");
        assert_eq!((ours.version, &ours.items), (theirs.version, &theirs.items));
        let since = meerkat_storage::RosterVersion {
            counter: 1,
            ..ours.version
        };
        let changes = (
            one.roster_since(owner, since).await,
            other.roster_since(owner, since).await,
        );
        assert_eq!(format!("{:?}", changes.0), format!("{:?}", changes.1));
        let ours = one.waiting(owner, MessageId(0), 10_000).await;
        waiting += ours.as_ref().map_or(0, Vec::len);
        assert_eq!(
            format!("{ours:?}"),
            format!("{:?}", other.waiting(owner, MessageId(0), 10_000).await)
        );
        let filter = ArchiveFilter {
            with: Some(RemoteJidHash(u64::MAX - 5)),
            ..ArchiveFilter::default()
        };
        let ours = one.archived(owner, &filter, PageEnd::Oldest, 10_000).await;
        assert_eq!(
            format!("{ours:?}"),
            format!(
                "{:?}",
                other
                    .archived(owner, &filter, PageEnd::Oldest, 10_000)
                    .await
            )
        );
    }
    assert!(waiting as u64 > MESSAGES / 2, "{waiting}");
    for key in 0..20 {
        let key = key.to_string();
        assert_eq!(
            one.shared_item("caps", &key).await,
            other.shared_item("caps", &key).await
        );
    }
    assert_eq!(
        other.shared_secret("key", vec![9]).await,
        Ok(vec![0, 1, 255])
    );
    let reported = one
        .outbox(OutboxPosition(0), u64::MAX, 100_000)
        .await
        .expect("reads");
    assert!(reported.len() as u64 > ACCOUNTS, "{}", reported.len());
    assert_eq!(
        other
            .outbox(OutboxPosition(0), u64::MAX, 100_000)
            .await
            .expect("reads"),
        reported
    );
}

/// Checks that new IDs and account numbers continue after those of the SQLite file, including
/// deleted ones.
async fn new_ids_follow_copied_ones(one: &dyn Store, other: &dyn Store) {
    let jid = bare("new@example.com");
    let write = Write::CreateAccount {
        jid,
        secrets: vec![],
        time: 1,
        roster_epoch: 1,
    };
    let ours = one.write(write.clone()).await;
    let theirs = other.write(write).await;
    let Ok(WriteResult::Account(owner)) = theirs.clone() else {
        panic!("{theirs:?}")
    };
    assert_eq!(ours, theirs);
    let draft = NewMessage {
        time: 1,
        owners: [Owner::queued(owner)].into_iter().collect(),
        stanza: "x".into(),
    };
    let ours = one.save(vec![draft.clone()]).await;
    let theirs = other.save(vec![draft]).await;
    assert!(ours.expect("saves") < theirs.expect("saves"));
    for number in 20..31 {
        let collection = "caps".to_owned();
        let key = number.to_string();
        let write = Write::SetSharedItem {
            collection,
            key,
            value: "x".into(),
            limit: 10,
        };
        assert_eq!(other.write(write).await, Ok(WriteResult::Done));
    }
    assert_eq!(other.shared_item("caps", "19").await, Ok(None));
}
