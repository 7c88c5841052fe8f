//! Database records of uploaded files.

use std::assert_matches;

use meerkat_storage::{
    AccountNumber, FileQuota, StoreError, UploadedFile, Usage, Write, WriteResult,
};

use super::fixture::Fixture;

crate::on_every_store![
    file_is_granted_stored_and_removed,
    quota_counts_grants_within_its_window,
    expired_files_and_unused_slots_are_due_for_removal,
    files_are_listed_a_page_at_a_time,
    files_of_a_deleted_account_are_due_for_removal,
];

const NONE: FileQuota = FileQuota {
    since: 0,
    files: 1000,
    bytes: 1 << 40,
};

fn file(name: &str, owner: AccountNumber, size: u64) -> UploadedFile {
    UploadedFile {
        name: name.to_owned(),
        owner: Some(owner),
        title: "très cool.jpg".to_owned(),
        media_type: None,
        size,
        created: 1_000,
        awaited_until: 2_000,
        expires: Some(9_000),
        stored: false,
        blob: None,
    }
}

fn store(name: &str) -> Write {
    let blob = format!("disk:{name}");
    Write::StoreFile {
        name: name.to_owned(),
        blob,
        media_type: Some("image/jpeg".to_owned()),
    }
}

async fn file_is_granted_stored_and_removed(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let granted = file("a", romeo, 5);
    assert_eq!(
        fixture
            .done(Write::GrantFile {
                file: granted.clone(),
                quota: NONE
            })
            .await,
        WriteResult::Done
    );
    let typed = UploadedFile {
        media_type: Some("text/plain".to_owned()),
        expires: None,
        ..file("b", romeo, 7)
    };
    fixture
        .done(Write::GrantFile {
            file: typed.clone(),
            quota: NONE,
        })
        .await;
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.store.file("a").await, Ok(Some(granted.clone())));
    assert_eq!(fixture.store.file_usage(None).await, Ok(Usage::default()));
    fixture.done(store("a")).await;
    fixture.done(store("b")).await;
    let blob = Some("disk:a".to_owned());
    let stored = UploadedFile {
        stored: true,
        blob,
        media_type: Some("image/jpeg".to_owned()),
        ..granted
    };
    assert_eq!(fixture.store.file("a").await, Ok(Some(stored)));
    // The media type from the slot request takes precedence.
    assert_eq!(
        fixture.store.file("b").await,
        Ok(Some(UploadedFile {
            stored: true,
            blob: Some("disk:b".to_owned()),
            ..typed
        }))
    );
    assert_eq!(
        fixture.store.file_usage(Some(romeo)).await,
        Ok(Usage {
            count: 2,
            bytes: 12
        })
    );
    for name in ["a", "c"] {
        assert_matches!(
            fixture.write(store(name)).await,
            Err(StoreError::Conflict(_)),
            "{name}"
        );
    }
    for _ in 0..2 {
        fixture
            .done(Write::RemoveFile {
                name: "a".to_owned(),
            })
            .await;
        assert_eq!(fixture.store.file("a").await, Ok(None));
    }
}

async fn quota_counts_grants_within_its_window(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let quota = FileQuota {
        since: 1_000,
        files: 3,
        bytes: 100,
    };
    let grant = |name: &str, owner, size, created| {
        let file = UploadedFile {
            created,
            ..file(name, owner, size)
        };
        Write::GrantFile { file, quota }
    };
    fixture.done(grant("old", romeo, 99, 999)).await;
    fixture.done(grant("a", romeo, 60, 1_000)).await;
    assert_matches!(
        fixture.write(grant("b", romeo, 41, 1_500)).await,
        Err(StoreError::Full(_))
    );
    assert_eq!(fixture.store.file("b").await, Ok(None));
    fixture.done(grant("b", romeo, 40, 1_500)).await;
    fixture.done(grant("c", romeo, 0, 1_600)).await;
    assert_matches!(
        fixture.write(grant("d", romeo, 0, 1_700)).await,
        Err(StoreError::Full(_))
    );
    fixture.done(grant("d", juliet, 100, 1_700)).await;
    let granted = fixture.store.files_granted(romeo, 1_000, 10).await;
    assert_eq!(granted, Ok(vec![(1_000, 60), (1_500, 40), (1_600, 0)]));
    assert_eq!(
        fixture.store.files_granted(romeo, 1_000, 1).await,
        Ok(vec![(1_000, 60)])
    );
    let unknown = AccountNumber(999);
    assert_matches!(
        fixture.write(grant("e", unknown, 1, 1_700)).await,
        Err(StoreError::Conflict(_))
    );
}

async fn expired_files_and_unused_slots_are_due_for_removal(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    for name in ["awaited", "kept", "stored"] {
        let expires = (name != "kept").then_some(9_000);
        let file = UploadedFile {
            expires,
            ..file(name, romeo, 5)
        };
        fixture.done(Write::GrantFile { file, quota: NONE }).await;
    }
    fixture.done(store("kept")).await;
    fixture.done(store("stored")).await;
    let due = async |now| fixture.store.files_due(now, 10).await.expect("reads");
    assert!(due(1_999).await.is_empty());
    assert_eq!(due(2_000).await, ["awaited"]);
    assert_eq!(due(8_999).await, ["awaited"]);
    assert_eq!(due(9_000).await, ["awaited", "stored"]);
    assert_eq!(
        fixture.store.files_due(u64::MAX >> 16, 1).await,
        Ok(vec!["awaited".to_owned()])
    );
}

async fn files_are_listed_a_page_at_a_time(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    for (name, owner) in [("c", romeo), ("a", romeo), ("b", juliet)] {
        fixture
            .done(Write::GrantFile {
                file: file(name, owner, 5),
                quota: NONE,
            })
            .await;
    }
    let names = async |owner, after, limit| {
        let files = fixture
            .store
            .files(owner, after, limit)
            .await
            .expect("reads");
        files.into_iter().map(|file| file.name).collect::<String>()
    };
    assert_eq!(names(None, "", 10).await, "abc");
    assert_eq!(names(None, "", 2).await, "ab");
    assert_eq!(names(None, "b", 2).await, "c");
    assert_eq!(names(Some(romeo), "", 10).await, "ac");
    assert_eq!(names(Some(AccountNumber(999)), "", 10).await, "");
}

async fn files_of_a_deleted_account_are_due_for_removal(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    for name in ["a", "b"] {
        fixture
            .done(Write::GrantFile {
                file: file(name, romeo, 5),
                quota: NONE,
            })
            .await;
    }
    fixture.done(store("a")).await;
    fixture.remove("romeo@example.com").await;
    let second = fixture.create("romeo@example.com").await;
    assert_eq!(fixture.store.files(Some(second), "", 10).await, Ok(vec![]));
    assert_eq!(fixture.store.files(Some(romeo), "", 10).await, Ok(vec![]));
    assert_eq!(
        fixture.store.files_due(0, 10).await,
        Ok(vec!["a".to_owned(), "b".to_owned()])
    );
    assert_eq!(
        fixture
            .store
            .file("a")
            .await
            .map(|file| file.and_then(|file| file.owner)),
        Ok(None)
    );
    assert_matches!(
        fixture.write(store("b")).await,
        Err(StoreError::Conflict(_))
    );
}
