//! The category `domain`. The error codes are those of MongooseIM's `mongoose_domain_api.erl`.
//!
//! Unlike in MongooseIM, `unknown_host_type` never occurs, `addDomain` returns the status `ENABLED`
//! instead of null, and `enableDomain` and `disableDomain` return the `hostType`.

use meerkat_admin::Code::{BadRequest, Busy, Exists, NotAllowed, NotFound, NotServed};
use meerkat_admin::Subject::Domain;
use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, about, on};

pub const CATEGORY: Category = Category {
    name: "domain",
    schema: schema_file!("domain"),
    module: None,
    errors: &[
        on(NotFound, "not_found"),
        on(NotServed, "not_found"),
        about(BadRequest, Domain, "static"),
        about(NotAllowed, Domain, "wrong_host_type"),
        about(Busy, Domain, "deleted"),
    ],
    operations: &[
        Operation::command("domain/domainsByHostType").extensions(Value::clone),
        Operation::command("domain/allDomains"),
        Operation::command("domain/domainDetails").extensions(Value::clone),
        Operation::command("domain/addDomain")
            .errors(&[on(Exists, "duplicate"), about(Busy, Domain, "duplicate")])
            .extensions(Value::clone),
        Operation::command("domain/removeDomain").extensions(Value::clone),
        Operation::command("domain/requestRemoveDomain").extensions(Value::clone),
        Operation::command("domain/enableDomain").extensions(Value::clone),
        Operation::command("domain/disableDomain").extensions(Value::clone),
        Operation::command("domain/setDomainPassword")
            .extensions(|a| json!({ "domain": a["domain"] })),
        Operation::command("domain/deleteDomainPassword").extensions(Value::clone),
    ],
};
