//! The category `message`, which MongooseIM lacks. Its errors have the commands' own codes.

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::Operation;

pub const MESSAGE: Category = Category {
    name: "message",
    schema: schema_file!("message"),
    module: Some("mod_mam_pm"),
    errors: &[],
    operations: &[
        Operation::command("message/list").user_as("archive"),
        Operation::command("stanza/sendMessage")
            .named("send")
            .user_as("from"),
        Operation::command("message/react").user_as("from"),
    ],
};
