//! The category `vcard`. The error codes are those of MongooseIM's `mod_vcard_api.erl`.

use meerkat_admin::Code::{NotFound, NotServed, Unavailable};
use meerkat_admin::Subject::Account;
use serde_json::Value;

use super::{schema_file, user_extension as user};
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, about, on};

pub const CATEGORY: Category = Category {
    name: "vcard",
    schema: schema_file!("vcard"),
    module: Some("mod_vcard"),
    errors: &[
        about(NotFound, Account, "user_not_found"),
        on(NotServed, "user_not_found"),
        on(NotFound, "vcard_not_found"),
        on(Unavailable, "internal"),
    ],
    operations: &[
        Operation::command("vcard/getVcard")
            .bare(&["user"])
            .result(with_union_types)
            .extensions(user),
        Operation::command("vcard/setVcard")
            .bare(&["user"])
            .result(with_union_types)
            .extensions(user),
    ],
};

/// The lists whose items are unions. The first key that an item has selects its type.
const UNIONS: [(&str, &[(&str, &str)]); 4] = [
    ("photo", IMAGE),
    ("logo", IMAGE),
    (
        "sound",
        &[EXTERNAL, ("phonetic", "Phonetic"), ("binValue", "BinValue")],
    ),
    ("agent", &[EXTERNAL, ("vcard", "AgentVcard")]),
];
const IMAGE: &[(&str, &str)] = &[("binValue", "ImageData"), EXTERNAL];
const EXTERNAL: (&str, &str) = ("extValue", "External");

fn with_union_types(mut card: Value, _: &Value) -> Value {
    set_union_types(&mut card);
    card
}

/// Clients store items that fit no single member, such as a photo with a `TYPE` and an `EXTVAL`.
fn set_union_types(card: &mut Value) {
    for (list, members) in UNIONS {
        let items = card.get_mut(list).and_then(Value::as_array_mut);
        for item in items.into_iter().flatten() {
            if let Some(agent) = item.get_mut("vcard") {
                set_union_types(agent);
            }
            if let Some((_, name)) = members.iter().find(|(key, _)| item.get(key).is_some()) {
                item["__typename"] = Value::from(*name);
            }
        }
    }
}
