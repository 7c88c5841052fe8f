//! Answers the paths of the GraphQL API in a build without the feature `graphql`.

use std::sync::Arc;

use axum::Router;
use axum::http::StatusCode;
use axum::response::Response;
use axum::routing::any;
use serde_json::json;

use super::AdminSite;
use super::body::json_response;

pub(super) fn routes() -> Router<Arc<AdminSite>> {
    Router::new()
        .route("/api/graphql", any(not_compiled))
        .route("/api/graphql/sse", any(not_compiled))
}

async fn not_compiled() -> Response {
    let error = json!({
        "message": "this build has no GraphQL API; build with `--features graphql` or `--features full`",
        "extensions": { "code": "not_supported" },
    });
    json_response(StatusCode::NOT_IMPLEMENTED, &json!({ "errors": [error] }))
}
