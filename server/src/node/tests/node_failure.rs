//! One of the two nodes dies on the way.

use std::time::Duration;

use super::{SETTLED, assert_all, bodies, come_back, pause, scene, send, sessions};

#[tokio::test(start_paused = true)]
async fn nothing_is_lost_where_the_old_node_dies_on_the_way() {
    let mut resumed = 0;
    for lag in [0, 1, 2, 3, 4, 6, 8, 12, 20] {
        let (servers, romeo, id, h) = scene().await;
        let killed = async {
            pause(lag).await;
            servers.kill(1).await;
            send(&romeo, 3..5).await;
        };
        let ((mut juliet, is_resumed), ()) = tokio::join!(come_back(&servers, 2, &id, h), killed);
        resumed += usize::from(is_resumed);
        pause(SETTLED).await;
        assert_all(
            &bodies(juliet.all().await),
            5,
            &format!("{lag} ms, resumed: {is_resumed}"),
        );
        assert_eq!(sessions(&servers, &[0, 2]), 1);
    }
    assert!((1..9).contains(&resumed), "both happen: {resumed}");
}

#[tokio::test(start_paused = true)]
async fn nothing_is_lost_where_the_new_node_dies_on_the_way() {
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
        // Her client tries the first node, and finds its session there, on its way, or gone.
        let (mut juliet, is_resumed) = come_back(&servers, 0, &id, h).await;
        pause(SETTLED).await;
        assert_all(
            &bodies(juliet.all().await),
            5,
            &format!("{lag} ms, resumed: {is_resumed}"),
        );
        assert_eq!(sessions(&servers, &[0, 1]), 1);
    }
}

/// Requests to a session are transferred with it: it answers from there, or is answered for when that node dies.
#[tokio::test(start_paused = true)]
async fn a_question_is_answered_once_whichever_of_its_sessions_nodes_dies() {
    for dies in [1, 2] {
        let (servers, mut romeo, id, h) = scene().await;
        romeo.all().await;
        let ping = "<ping xmlns='urn:xmpp:ping'/>";
        romeo
            .say(&format!(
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
                "she has it, and has not answered"
            );
            juliet
                .say("<iq type='result' id='q' to='romeo@localhost/orchard'/>")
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
