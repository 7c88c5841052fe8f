//! The categories of which no operation is supported. They are in the schema so that a document
//! that uses them is still valid, and its other operations run.

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::Operation;

const USE_PROMETHEUS: &str = "read /metrics on the metrics listener, in Prometheus's format";
const USE_FAST: &str = "clients get their own tokens with FAST (XEP-0484)";

pub const METRIC: Category = Category {
    name: "metric",
    schema: schema_file!("metric"),
    module: None,
    errors: &[],
    operations: &[
        Operation::not_supported("getMetrics", USE_PROMETHEUS),
        Operation::not_supported("getMetricsAsDicts", USE_PROMETHEUS),
        Operation::not_supported("getClusterMetricsAsDicts", USE_PROMETHEUS),
    ],
};

pub const TOKEN: Category = Category {
    name: "token",
    schema: schema_file!("token"),
    module: None,
    errors: &[],
    operations: &[
        Operation::not_supported("requestToken", USE_FAST),
        Operation::not_supported("revokeToken", "use the command `device revoke`"),
    ],
};

pub const GDPR: Category = Category {
    name: "gdpr",
    schema: schema_file!("gdpr"),
    module: None,
    errors: &[],
    operations: &[Operation::not_supported(
        "retrievePersonalData",
        "the API does not write files on the server; use POST /v1/account/exportData",
    )],
};
