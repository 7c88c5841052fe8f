//! One of the two nodes fails during a session transfer.

use std::time::Duration;

use super::{SETTLED, assert_all, bodies, pause, resume_or_bind, scene, send, sessions};

#[tokio::test(start_paused = true)]
async fn old_node_failure_during_transfer_loses_no_messages() {
    let mut resumed = 0;
    for lag in [0, 1, 2, 3, 4, 6, 8, 12, 20] {
        let (servers, romeo, id, h) = scene().await;
        let killed = async {
            pause(lag).await;
            servers.kill(1).await;
            send(&romeo, 3..5).await;
        };
        let ((mut juliet, is_resumed), ()) =
            tokio::join!(resume_or_bind(&servers, 2, &id, h), killed);
        resumed += usize::from(is_resumed);
        pause(SETTLED).await;
        assert_all(
            &bodies(juliet.all().await),
            5,
            &format!("{lag} ms, resumed: {is_resumed}"),
        );
        assert_eq!(sessions(&servers, &[0, 2]), 1);
    }
    assert!(
        (1..9).contains(&resumed),
        "both outcomes must occur: {resumed}"
    );
}

/// Pending IQ requests move with the session. The client answers from the new node, or the server
/// returns an error if that node fails.
#[tokio::test(start_paused = true)]
async fn iq_request_is_answered_once_whichever_node_fails() {
    for dies in [1, 2] {
        let (servers, mut romeo, id, h) = scene().await;
        romeo.all().await;
        let ping = "<ping xmlns='urn:xmpp:ping'/>";
        romeo
            .send(&format!(
                "<iq type='get' id='q' to='juliet@localhost/balcony'>{ping}</iq>"
            ))
            .await;
        pause(20).await;
        let juliet = servers.resume(2, "juliet", &id, h).await.expect("resumed");
        pause(1_500).await;
        servers.kill(dies).await;
        pause(SETTLED).await;
        if dies == 1 {
            assert_eq!(
                romeo.all().await,
                [""; 0],
                "Juliet has the request and has not answered yet"
            );
            juliet
                .send("<iq type='result' id='q' to='romeo@localhost/orchard'/>")
                .await;
        }
        let answer = romeo.stanza().await.expect("an answer");
        assert_eq!(
            (answer.id.as_deref(), answer.is_error()),
            (Some("q"), dies == 2),
            "{dies} dies"
        );
        assert_eq!(romeo.all().await, [""; 0]);
    }
}

mod long {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn new_node_failure_during_transfer_loses_no_messages() {
        for lag in [0, 1, 2, 3, 4, 6, 8, 12, 20] {
            let (servers, romeo, id, h) = scene().await;
            let killed = async {
                pause(lag).await;
                servers.kill(2).await;
                send(&romeo, 3..5).await;
            };
            let resumed = tokio::time::timeout(
                Duration::from_millis(lag + 1),
                servers.resume(2, "juliet", &id, h),
            );
            let (_, ()) = tokio::join!(resumed, killed);
            // Juliet tries the first node. Her session is either available, in transit, or gone.
            let (mut juliet, is_resumed) = resume_or_bind(&servers, 0, &id, h).await;
            pause(SETTLED).await;
            assert_all(
                &bodies(juliet.all().await),
                5,
                &format!("{lag} ms, resumed: {is_resumed}"),
            );
            assert_eq!(sessions(&servers, &[0, 1]), 1);
        }
    }
}
