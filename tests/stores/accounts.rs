//! Accounts, their SCRAM credentials, bans and last logout, and shared secrets.

use std::assert_matches;

use meerkat_storage::{
    Account, AccountNumber, Secrets, SmallTableWrite, StoreError, Write, WriteResult,
};
use xmpp_core::sasl::{ScramHash, ScramSecret};

use super::fixture::{Fixture, bare, secret};

crate::on_every_store![
    duplicate_account_is_rejected,
    one_credential_is_stored_per_hash,
    credentials_are_swapped_only_if_the_password_is_unchanged,
    account_numbers_are_never_reused,
    ban_has_a_reason_and_can_be_lifted,
    accounts_are_listed_by_domain_in_pages,
    the_last_logout_is_remembered,
    logout_times_are_read_for_many_accounts,
    a_shared_secret_is_the_first_one_proposed,
    writes_for_a_missing_account_are_rejected,
];

async fn duplicate_account_is_rejected(fixture: Fixture) {
    let romeo = bare("romeo@example.com");
    assert_eq!(fixture.store.account(&romeo).await, Ok(None));
    assert_eq!(fixture.store.secrets(&romeo).await, Ok(None));
    let time = 1_795_261_800_123;
    let write = Write::CreateAccount {
        jid: romeo.clone(),
        secrets: vec![],
        time,
        roster_epoch: u64::MAX,
    };
    let WriteResult::Account(number) = fixture.done(write.clone()).await else {
        panic!("no account")
    };
    assert_matches!(fixture.write(write).await, Err(StoreError::Conflict(_)));

    let fixture = fixture.restarted().await;
    let expected = Account {
        number,
        jid: romeo.clone(),
        created: time,
        banned: None,
    };
    assert_eq!(fixture.store.account(&romeo).await, Ok(Some(expected)));
    assert_eq!(
        fixture.store.secrets(&romeo).await,
        Ok(Some(Secrets {
            by_hash: vec![],
            banned: false
        }))
    );
    let roster = fixture.store.roster(number).await.expect("reads");
    assert_eq!(
        (roster.version.epoch, roster.version.counter),
        (u64::MAX, 0)
    );
}

async fn one_credential_is_stored_per_hash(fixture: Fixture) {
    let romeo = bare("romeo@example.com");
    let all: Vec<_> = ScramHash::ALL.into_iter().map(secret).collect();
    let write = Write::CreateAccount {
        jid: romeo.clone(),
        secrets: all.clone(),
        time: 0,
        roster_epoch: 0,
    };
    fixture.done(write).await;
    // Another account's lookup does not return these credentials.
    assert_eq!(
        fixture.store.secrets(&bare("juliet@example.com")).await,
        Ok(None)
    );
    let mut kept = fixture
        .store
        .secrets(&romeo)
        .await
        .expect("reads")
        .expect("there")
        .by_hash;
    kept.sort_by_key(|secret| std::cmp::Reverse(secret.hash));
    assert_eq!(kept, all);

    let one = vec![secret(ScramHash::Sha256)];
    fixture
        .done(Write::SetSecrets {
            jid: romeo.clone(),
            secrets: one.clone(),
        })
        .await;
    let fixture = fixture.restarted().await;
    assert_eq!(
        fixture.store.secrets(&romeo).await,
        Ok(Some(Secrets {
            by_hash: one,
            banned: false
        }))
    );
}

async fn credentials_are_swapped_only_if_the_password_is_unchanged(fixture: Fixture) {
    let romeo = bare("romeo@example.com");
    let of = |hash, password| {
        ScramSecret::derive(hash, password, b"0123456789abcdef", 1).expect("a fair password")
    };
    let both = of(ScramHash::Sha256, "m²");
    assert!(both.saslprep.is_some());
    let one = ScramSecret {
        saslprep: None,
        ..both.clone()
    };
    let write = Write::CreateAccount {
        jid: romeo.clone(),
        secrets: vec![one.clone()],
        time: 0,
        roster_epoch: 0,
    };
    fixture.done(write).await;
    let add = |secrets| Write::SwapSecrets {
        jid: romeo.clone(),
        expected: one.stored_key.clone(),
        secrets,
    };
    fixture.done(add(vec![both.clone()])).await;
    let fixture = fixture.restarted().await;
    let kept = |secret| {
        Ok(Some(Secrets {
            by_hash: vec![secret],
            banned: false,
        }))
    };
    assert_eq!(fixture.store.secrets(&romeo).await, kept(both.clone()));

    let other = of(ScramHash::Sha256, "pencil");
    fixture
        .done(Write::SetSecrets {
            jid: romeo.clone(),
            secrets: vec![other.clone()],
        })
        .await;
    assert_matches!(
        fixture.write(add(vec![both])).await,
        Err(StoreError::Conflict(_))
    );
    assert_eq!(fixture.store.secrets(&romeo).await, kept(other));
}

async fn account_numbers_are_never_reused(fixture: Fixture) {
    let first = fixture.create("romeo@example.com").await;
    fixture.remove("romeo@example.com").await;
    let fixture = fixture.restarted().await;
    assert_eq!(
        fixture.store.account(&bare("romeo@example.com")).await,
        Ok(None)
    );
    let second = fixture.create("romeo@example.com").await;
    assert!(second > first, "{second:?} is not greater than {first:?}");
}

async fn ban_has_a_reason_and_can_be_lifted(fixture: Fixture) {
    let romeo = bare("romeo@example.com");
    fixture.create("romeo@example.com").await;
    for reason in [Some("duelling".to_owned()), None] {
        fixture
            .done(Write::SetBan {
                jid: romeo.clone(),
                reason: reason.clone(),
            })
            .await;
        let account = fixture
            .store
            .account(&romeo)
            .await
            .expect("reads")
            .expect("there");
        assert_eq!(account.banned, reason);
        let secrets = fixture
            .store
            .secrets(&romeo)
            .await
            .expect("reads")
            .expect("there");
        assert_eq!(secrets.banned, reason.is_some());
    }
}

async fn accounts_are_listed_by_domain_in_pages(fixture: Fixture) {
    let names = [
        "a.b@example.com",
        "a@example.com",
        "b@example.com",
        "c@example.com",
    ];
    for jid in names
        .iter()
        .rev()
        .chain(&["a@example.net", "z@example.con"])
    {
        fixture.create(jid).await;
    }
    let mut listed = Vec::new();
    loop {
        let after = listed.last().cloned();
        let page = fixture
            .store
            .accounts("example.com", after.as_ref(), 3)
            .await
            .expect("reads");
        if page.is_empty() {
            break;
        }
        listed.extend(page.into_iter().map(|account| account.jid));
    }
    assert_eq!(listed, names.map(bare));
    assert_eq!(fixture.store.count_accounts("example.com").await, Ok(4));
    assert_eq!(fixture.store.count_accounts("example.org").await, Ok(0));
}

async fn the_last_logout_is_remembered(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    assert_eq!(fixture.store.last_logout(romeo).await, Ok(None));
    for time in [1_795_261_800_000, 1_795_261_800_999] {
        fixture
            .done(Write::SetLastLogout {
                owner: romeo,
                time,
                status: "Good night".to_owned(),
            })
            .await;
        assert_eq!(
            fixture.store.last_logout(romeo).await,
            Ok(Some((time, "Good night".to_owned())))
        );
    }
}

async fn logout_times_are_read_for_many_accounts(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let nurse = fixture.create("nurse@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let tybalt = fixture.create("tybalt@example.com").await;
    let time = 1_795_261_800_123;
    for (owner, time) in [(romeo, time), (nurse, time), (juliet, time + 1)] {
        let status = String::new();
        fixture
            .done(Write::SetLastLogout {
                owner,
                time,
                status,
            })
            .await;
    }
    let owners = [tybalt, juliet, AccountNumber(1 << 40), romeo];
    let mut times = fixture.store.logout_times(&owners).await.expect("reads");
    times.sort();
    assert_eq!(times, [(romeo, time), (juliet, time + 1)]);
    assert_eq!(fixture.store.logout_times(&[]).await, Ok(vec![]));
}

async fn a_shared_secret_is_the_first_one_proposed(fixture: Fixture) {
    assert_eq!(
        fixture.store.shared_secret("tickets", vec![1, 2]).await,
        Ok(vec![1, 2])
    );
    assert_eq!(
        fixture.store.shared_secret("tickets", vec![3]).await,
        Ok(vec![1, 2])
    );
    assert_eq!(
        fixture.store.shared_secret("stanza ids", vec![4]).await,
        Ok(vec![4])
    );
    let fixture = fixture.restarted().await;
    assert_eq!(
        fixture.store.shared_secret("tickets", vec![5]).await,
        Ok(vec![1, 2])
    );
}

async fn writes_for_a_missing_account_are_rejected(fixture: Fixture) {
    let unknown = bare("nobody@example.com");
    let removed = fixture.create("gone@example.com").await;
    fixture.remove("gone@example.com").await;
    for write in [
        Write::SetSecrets {
            jid: unknown.clone(),
            secrets: vec![],
        },
        Write::SwapSecrets {
            jid: unknown.clone(),
            expected: vec![],
            secrets: vec![],
        },
        Write::SetBan {
            jid: unknown.clone(),
            reason: None,
        },
        Write::RemoveAccount {
            jid: unknown.clone(),
        },
        Write::SetLastLogout {
            owner: removed,
            time: 0,
            status: String::new(),
        },
        Write::SmallTable(SmallTableWrite::Block {
            owner: removed,
            jids: vec![unknown.jid()],
            limit: 9,
        }),
        Write::SmallTable(SmallTableWrite::Unblock {
            owner: removed,
            jids: vec![],
        }),
        Write::RemoveItem {
            owner: removed,
            collection: String::new(),
            key: String::new(),
        },
        Write::SetRosterItem {
            owner: removed,
            contact: unknown,
            name: String::new(),
            groups: vec![],
            limit: 9,
        },
    ] {
        let refused = fixture.write(write.clone()).await;
        assert_matches!(
            refused,
            Err(StoreError::Conflict(_)),
            "{write:?}: {refused:?}"
        );
    }
}
