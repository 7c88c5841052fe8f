//! The released text of the results that use `display_fields!`.

use serde_json::json;

use crate::admin::results::parse;

#[test]
fn fields_are_printed_as_attributes_on_one_line() {
    let cases = [
        (
            "account/listUserDetails",
            json!({ "jid": "a@b", "created": "then", "banned": true, "banReason": "x\ny", "sessions": 0 }),
            "a@b  created then, sessions 0, banned: x y",
        ),
        (
            "account/listRooms",
            json!({ "position": "1", "jid": "r@b", "name": "", "affiliation": "owner" }),
            "r@b  owner",
        ),
        (
            "invite/list",
            json!({
                "id": "1", "domain": "b", "registers": true, "subscribes": false, "expires": "soon",
                "uses": 2, "groups": ["A", "B"], "resetsPassword": true,
            }),
            "1  domain b, expires soon, groups A and B, registers, resets password, uses 2",
        ),
        (
            "muc/listRooms",
            json!({ "jid": "r@b", "title": "A\tB", "private": true, "persistent": false, "usersNumber": 0 }),
            "r@b  private, occupants 0, title A B",
        ),
        (
            "muc/listRoomUsers",
            json!({ "jid": "a@b", "affiliation": "none", "nick": "A", "reason": "omitted" }),
            "a@b  affiliation none, nick A",
        ),
        (
            "muc_light/getBlockingList",
            json!({ "entity": "a@b", "entityType": "USER" }),
            "a@b  user",
        ),
        (
            "session/listUserPresence",
            json!({ "user": "a@b/c", "status": "away", "priority": -1, "text": "Out" }),
            "a@b/c  away, priority -1, text Out",
        ),
        (
            "spam/status",
            json!({ "name": "list", "entries": 0, "error": "timed out" }),
            "list  entries 0, read never, timed out",
        ),
        (
            "token/list",
            json!({
                "name": "t", "role": "admin", "domains": ["a", "b"], "created": "then",
                "expired": true, "lastUsed": "now",
            }),
            "t  role admin, domains a b, created then, expired, lastUsed now",
        ),
        (
            "token/create",
            json!({ "name": "t", "token": "secret" }),
            "secret",
        ),
        (
            "group/delete",
            json!({ "message": "Two\nlines" }),
            "Two\nlines",
        ),
    ];
    for (command, result, expected) in cases {
        assert_eq!(parse(command, &result).text, expected, "{command}");
    }
}
