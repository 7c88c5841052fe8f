//! Tests that removing an account deletes its data from every table and from the file's bytes.

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::pubsub::*;
use xmpp_core::sasl::{ScramHash, ScramSecret};
use xmpp_core::{BareJid, Jid};

use super::*;
use crate::sql::tables::{self, Database, Ownership};

const ROMEO: &str = "romeo.of.verona@montague.example";
const JULIET: &str = "juliet@capulet.example";

fn bare(jid: &str) -> BareJid {
    BareJid::parse(jid).expect("a JID")
}

async fn done(store: &Sqlite, write: Write) -> WriteResult {
    store.write(write).await.expect("the store writes")
}

/// Creates an account with a row in every table.
async fn populate(store: &Sqlite, jid: &str, contact: &str) -> AccountNumber {
    let secret = ScramSecret::derive(ScramHash::Sha256, "pencil", b"0123456789abcdef", 1)
        .expect("a password");
    let write = Write::CreateAccount {
        jid: bare(jid),
        secrets: vec![secret],
        time: 1,
        roster_epoch: 7,
    };
    let WriteResult::Account(owner) = done(store, write).await else {
        panic!("no account")
    };
    let status = format!("{jid} was here");
    done(
        store,
        Write::SetLastLogout {
            owner,
            time: 2,
            status,
        },
    )
    .await;
    for contact in [contact, "gone@elsewhere.example"] {
        let name = format!("known to {jid}");
        let groups = vec![format!("of {jid}")];
        let contact = bare(contact);
        done(
            store,
            Write::SetRosterItem {
                owner,
                contact,
                name,
                groups,
                limit: 9,
            },
        )
        .await;
    }
    let owner_jid = bare(jid);
    let contact_jid = bare("gone@elsewhere.example");
    done(
        store,
        Write::RemoveRosterItem {
            owner: owner_jid,
            contact: contact_jid,
            contact_is_local: false,
        },
    )
    .await;
    let jids = vec![Jid::parse("tybalt@elsewhere.example").expect("a JID")];
    done(
        store,
        Write::SmallTable(SmallTableWrite::Block {
            owner,
            jids,
            limit: 9,
        }),
    )
    .await;
    let value = Bytes::from(format!("<x>{jid}</x>"));
    let item = |collection: &str| Write::SetItem {
        owner,
        collection: collection.to_owned(),
        key: "key".to_owned(),
        value: value.clone(),
        limit_bytes: 999,
    };
    for collection in ["private", "vcard", "archive"] {
        done(store, item(collection)).await;
    }
    let node = NodeChange {
        entities: vec![Entity {
            relation: Relation::Subscription,
            jid: bare(jid).jid(),
            state: Some("subscribed".into()),
        }],
        publish: vec![PubsubItem::new("current".into(), jid, value.clone(), 1)],
        ..NodeChange::of(NodeRef::new(&bare(jid), "mood", Some(owner)), 1)
    };
    done(
        store,
        Write::Pubsub(PubsubWrite {
            changes: vec![node],
            quota: PubsubUsage {
                nodes: 9,
                bytes: 999,
            },
        }),
    )
    .await;
    let file = UploadedFile {
        name: format!("blob of {}", owner.0),
        owner: Some(owner),
        title: "sonnet.txt".to_owned(),
        media_type: None,
        size: 5,
        created: 1,
        awaited_until: 2,
        expires: None,
        stored: false,
        blob: None,
    };
    done(
        store,
        Write::GrantFile {
            file,
            quota: FileQuota {
                since: 0,
                files: 9,
                bytes: 99,
            },
        },
    )
    .await;
    owner
}

fn message(from: &str, to: &str, body: &str, owners: &[Owner]) -> NewMessage {
    let stanza = format!("<message from='{from}/x' to='{to}'><body>{body}</body></message>");
    NewMessage {
        time: 3,
        owners: owners.iter().copied().collect(),
        stanza: stanza.into(),
    }
}

const RECEIVED: Role = Role {
    waits: true,
    archived: true,
    sent: false,
};
const SENT: Role = Role {
    waits: false,
    archived: true,
    sent: true,
};

fn owner(account: AccountNumber, role: Role) -> Owner {
    Owner {
        account,
        role,
        peer: RemoteJidHash(1),
    }
}

/// Saves one message of each kind, both in the indexed range and in the tail.
async fn save_messages(store: &Sqlite, romeo: AccountNumber, juliet: AccountNumber) {
    for part in ["early", "late"] {
        let own = [owner(romeo, RECEIVED)];
        let both = [owner(romeo, SENT), owner(juliet, RECEIVED)];
        let mut drafts = vec![
            message("nurse@elsewhere.example", ROMEO, "only for Romeo", &own),
            message(
                ROMEO,
                "nurse@elsewhere.example",
                "only of Romeo",
                &[owner(romeo, SENT)],
            ),
            message(
                "nurse@elsewhere.example",
                ROMEO,
                "waits for Romeo",
                &[Owner::queued(romeo)],
            ),
            message(ROMEO, JULIET, "for both", &both),
        ];
        if part == "early" {
            let more = (0..600).map(|n| {
                message(
                    "n@elsewhere.example",
                    ROMEO,
                    &format!("only for Romeo {n}"),
                    &own,
                )
            });
            drafts.extend(more);
        }
        for part in drafts.chunks(100) {
            store.save(part.to_vec()).await.expect("saves");
        }
        if part == "early" {
            // A purge forces the tail to be indexed, even if it deletes nothing.
            store
                .write(Write::PurgeArchive {
                    owner: romeo,
                    before: 4,
                    limit: 0,
                })
                .await
                .expect("writes");
            add_cold_file(store, romeo).await;
        }
    }
}

/// Records the oldest message of the owner's archive as being in a cold file.
async fn add_cold_file(store: &Sqlite, owner: AccountNumber) {
    let oldest = store
        .archived(owner, &ArchiveFilter::default(), PageEnd::Oldest, 1)
        .await
        .expect("reads");
    let id = oldest[0].id;
    let file = ColdFile {
        number: 0,
        place: "disk:somewhere".to_owned(),
        first: id,
        last: id,
        oldest: 3,
        newest: 3,
        messages: 1,
        entries: 1,
        bytes: 99,
        index_at: 9,
        sum: String::new(),
        stale: 0,
    };
    let parts = vec![ColdPart {
        owner,
        first: id,
        last: id,
        entries: 1,
    }];
    done(store, Write::Cold(ColdChange::Add { file, parts })).await;
}

#[tokio::test]
async fn account_removal_covers_every_table() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = populate(&store, ROMEO, JULIET).await;
    let juliet = populate(&store, JULIET, ROMEO).await;
    save_messages(&store, romeo, juliet).await;
    let mut populated = Vec::new();
    for table in tables::of(Database::Sqlite) {
        let column = match table.ownership {
            Ownership::Cascade(column) | Ownership::Explicit(column) => column,
            // Each account has one PubSub node, which therefore has the same number.
            Ownership::Parent(column) => column,
            Ownership::Unowned | Ownership::Entries => continue,
        };
        let name = table.name;
        let rows = format!("SELECT count(*) FROM {name} WHERE {column} = {}", romeo.0);
        if place.sql(&rows).await > 0 {
            populated.push(rows);
        } else {
            // A foreign key is checked without rows, by `declarations_match_the_migrations`.
            assert!(
                table.cascading_column().is_some(),
                "Romeo has no rows in {name}, so the test does not cover it"
            );
        }
    }
    assert!(populated.len() >= 15, "{populated:#?}");
    done(&store, Write::RemoveAccount { jid: bare(ROMEO) }).await;
    finish(&store).await;
    for rows in populated {
        assert_eq!(place.sql(&rows).await, 0, "Romeo left something: {rows}");
    }
    // The cold file is marked for rewriting without his messages.
    assert_eq!(place.sql("SELECT stale FROM cold_file").await, 1);
    let left = "SELECT count(*) FROM account_removed";
    assert_eq!(place.sql(left).await, 0);
    // Juliet has lost nothing, and his JID remains only in her data.
    let hers = store
        .archived(juliet, &ArchiveFilter::default(), PageEnd::Oldest, 99)
        .await
        .expect("reads");
    assert_eq!(hers.len(), 2);
    assert_eq!(place.sql("SELECT count(*) FROM message").await, 2);
    assert_eq!(store.verify_archives().await.expect("reads").faults(), 0);
    for table in tables::of(Database::Sqlite) {
        for (column, _) in table.columns_in(Database::Sqlite) {
            let table = table.name;
            let named = format!(
                "SELECT count(*) FROM {table} WHERE instr(CAST({column} AS TEXT), '{ROMEO}') > 0"
            );
            let is_hers = [("message", "stanza"), ("roster", "contact")].contains(&(table, column));
            let found = place.sql(&named).await;
            assert_eq!(found > 0, is_hers, "{found} times in {table}.{column}");
        }
    }
    store.close().await;
    let bytes = std::fs::read(place.path()).expect("reads");
    for gone in [
        "only for Romeo",
        "only of Romeo",
        "waits for Romeo",
        "known to romeo",
        "was here",
    ] {
        let gone = if gone == "was here" {
            format!("{ROMEO} was here")
        } else {
            gone.to_owned()
        };
        assert_eq!(
            count_occurrences(&bytes, gone.as_bytes()),
            0,
            "{gone:?} is still in the file"
        );
    }
}

/// If no other account refers to a removed account, its JID appears nowhere in the file's bytes.
#[tokio::test]
async fn removed_account_without_contacts_leaves_no_bytes() {
    let place = TestDir::new();
    let store = place.open().await;
    let juliet = populate(&store, JULIET, "nurse@elsewhere.example").await;
    let romeo = populate(&store, ROMEO, "nurse@elsewhere.example").await;
    for n in 0..3_000 {
        let own = [owner(romeo, SENT)];
        let hers = [owner(juliet, RECEIVED)];
        let drafts = vec![
            message(ROMEO, "nurse@elsewhere.example", &format!("{n}"), &own),
            message("nurse@elsewhere.example", JULIET, &format!("{n}"), &hers),
        ];
        store.save(drafts).await.expect("saves");
    }
    let bytes = |suffix| {
        std::fs::read(crate::sqlite::open::suffixed(&place.path(), suffix)).unwrap_or_default()
    };
    let files = ["", "-wal"];
    assert!(
        files
            .iter()
            .any(|file| count_occurrences(&bytes(file), ROMEO.as_bytes()) > 0),
        "the JID must be in the file before the removal"
    );
    done(&store, Write::RemoveAccount { jid: bare(ROMEO) }).await;
    finish(&store).await;
    store.close().await;
    for suffix in files {
        assert_eq!(
            count_occurrences(&bytes(suffix), ROMEO.as_bytes()),
            0,
            "meerkat.db{suffix}"
        );
    }
}

/// Runs the maintenance slices that follow a removal.
async fn finish(store: &Sqlite) {
    for _ in 0..200 {
        store.health().await.expect("the store writes");
    }
}

/// Counts the occurrences of `what`.
fn count_occurrences(bytes: &[u8], what: &[u8]) -> usize {
    bytes
        .windows(what.len())
        .filter(|window| *window == what)
        .count()
}
