//! Several nodes on one store, and one node with files in several backends.

use meerkat_config::{Config, UploadStore};
use meerkat_tests::services::s3::S3Server;

use crate::uploads::fixture::Fixture;
use crate::uploads::s3::in_bucket;

/// Uploads to one slot through two nodes concurrently. Exactly one upload succeeds, and both nodes
/// serve its content.
async fn one_of_two_wins(configure: impl Fn(&mut Config)) {
    let one = Fixture::configured(&configure).await;
    let two = one.second_node(&configure).await;
    for round in 0..5 {
        let slot = one.slot("a.bin", 1 << 16, None).await;
        let ours = vec![1; 1 << 16];
        let theirs = vec![2; 1 << 16];
        let (at_one, at_two) = tokio::join!(
            one.put(&slot.put, &[], &ours),
            two.put(&slot.put, &[], &theirs)
        );
        let mut statuses = [at_one.status, at_two.status];
        let winner = if at_one.status == 201 { &ours } else { &theirs };
        statuses.sort_unstable();
        assert_eq!(statuses, [201, 409], "round {round}");
        for node in [&one, &two] {
            assert!(
                node.get(&slot.get, &[]).await.body == *winner,
                "round {round}"
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_nodes_fill_a_slot_on_disk() {
    one_of_two_wins(|_| {}).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_nodes_fill_a_slot_in_s3() {
    let bucket = S3Server::shared().bucket();
    one_of_two_wins(in_bucket(S3Server::shared().settings(&bucket))).await;
    let objects = S3Server::shared().objects(&bucket);
    assert_eq!(
        objects.len(),
        5,
        "the rejected uploads are deleted: {objects:?}"
    );
}

/// Files in the previous backend are still served, counted and removed.
#[tokio::test]
async fn files_stay_in_their_backend_when_the_setting_changes() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    let before = Fixture::new().await;
    let on_disk = before
        .uploaded("a.txt", Some("text/plain"), b"on disk")
        .await;
    let after = before
        .second_node(in_bucket(server.settings(&bucket)))
        .await;
    assert_eq!(after.get(&on_disk, &[]).await.text(), "on disk");
    let in_s3 = after.uploaded("b.txt", Some("text/plain"), b"in s3").await;
    let back = before.second_node(|config| {
        in_bucket(server.settings(&bucket))(config);
        config.modules.upload.store = UploadStore::Disk;
    });
    let back = back.await;
    assert_eq!(back.get(&in_s3, &[]).await.text(), "in s3");
    // A node without the S3 settings reports the file as unavailable.
    assert_eq!(before.get(&in_s3, &[]).await.status, 503);
    assert_eq!((after.files().len(), server.objects(&bucket).len()), (1, 1));
    for path in [&on_disk, &in_s3] {
        let name = path.split('/').nth(2).expect("a name");
        assert_eq!(back.node.uploads.remove_file(name).await, Ok(true));
        assert_eq!(back.get(path, &[]).await.status, 404);
    }
    assert_eq!((after.files().len(), server.objects(&bucket).len()), (0, 0));
}
