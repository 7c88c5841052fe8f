use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;

const ROOM_JID: &str = "hall@conference.localhost";

#[test]
fn room_is_created_configured_moderated_and_destroyed() {
    let server = ProcessServer::start();
    server.account("romeo");
    server.account("juliet");
    let muc = |words: &str| {
        server.ctl(
            &format!("muc {words} --room {ROOM_JID}")
                .split(' ')
                .collect::<Vec<_>>(),
        )
    };
    assert_eq!(
        muc("listRoomUsers").refused(),
        format!("the room {ROOM_JID} does not exist")
    );
    let long_nick = "r".repeat(200);
    assert!(
        muc(&format!(
            "createInstantRoom --owner romeo@localhost --nick {long_nick}"
        ))
        .refused()
        .contains("nick")
    );
    muc("createInstantRoom --owner romeo@localhost").done();
    assert_eq!(
        muc("createInstantRoom --owner juliet@localhost").refused(),
        format!("the room {ROOM_JID} already exists")
    );
    muc("changeRoomConfiguration --set membersonly=1 --set roomname=Feast").done();
    assert!(
        muc("changeRoomConfiguration --set torches=1")
            .refused()
            .starts_with("torches=1 is not")
    );
    assert!(muc("getRoomConfig").done().contains("membersonly=1\n"));
    muc("changeRoomConfiguration --set enablelogging=0").done();
    assert!(
        muc("getRoomConfig")
            .done()
            .contains("enablearchiving=1\nenablelogging=0\n")
    );
    muc("changeRoomConfiguration --set enablelogging=1 --set enablearchiving=0").done();
    assert!(
        muc("getRoomConfig")
            .done()
            .contains("enablearchiving=0\nenablelogging=1\n")
    );
    assert_eq!(
        server.json(&["muc", "listRooms"])["muc"]["listRooms"][0]["title"],
        "Feast"
    );
    assert!(
        !server
            .ctl(&["account", "listUsers", "--domain", "localhost"])
            .done()
            .contains(ROOM_JID)
    );

    muc("inviteUser --sender romeo@localhost --recipient juliet@localhost").done();
    assert!(
        muc("listRoomAffiliations --affiliation MEMBER")
            .done()
            .contains("juliet@localhost")
    );
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    juliet.read_until("<invite from='romeo@localhost'");
    for (command, sign) in [
        ("sendMessageToRoom --body Welcome", "<body>Welcome"),
        ("setUserRole --nick rose --role visitor", "role='visitor'"),
        ("kickUser --nick rose", "code='307'"),
        (
            "setUserAffiliation --user juliet@localhost --affiliation admin",
            "affiliation='admin'",
        ),
        ("deleteRoom --reason Day", "<destroy><reason>Day"),
    ] {
        juliet.send(&format!(
            "<presence to='{ROOM_JID}/rose'><x xmlns='http://jabber.org/protocol/muc'/></presence>"
        ));
        juliet.read_until("<subject");
        assert!(
            muc("listRoomUsers")
                .done()
                .contains("juliet@localhost/balcony")
        );
        muc(command).done();
        juliet.read_until(sign);
    }
    assert!(!server.ctl(&["muc", "listRooms"]).done().contains(ROOM_JID));
}

/// XEP-0045 section 11.2.
#[test]
fn occupants_are_notified_when_the_server_stops() {
    let server = ProcessServer::start();
    server.account("juliet");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.send(&format!(
        "<presence to='{ROOM_JID}/rose'><x xmlns='http://jabber.org/protocol/muc'/></presence>"
    ));
    juliet.read_until("<subject");
    server.ctl(&["stop"]).done();
    juliet.read_until("code='332'");
}
