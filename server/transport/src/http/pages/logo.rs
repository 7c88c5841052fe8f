//! The logo on the pages that users see.

use std::path::Path;
use std::sync::Arc;

use axum::extract::State;
use axum::http::header;
use axum::response::Response;
use meerkat_base::media_type;
use meerkat_config::MAX_LOGO_BYTES;
use tokio::io::AsyncReadExt;

use super::page;
use crate::http::Site;
use crate::http::response::{NO_SCRIPTS, set};

/// Returns the operator's logo, or the default one if there is none that can be used.
pub async fn logo(State(site): State<Arc<Site>>) -> Response {
    let configured = match &site.config.load_full().modules.invites.logo {
        Some(file) => read_logo(file).await,
        None => None,
    };
    let mut answer = configured.unwrap_or_else(|| page("image/svg+xml", include_str!("logo.svg")));
    // An SVG file can contain scripts.
    set(
        &mut answer,
        header::CONTENT_SECURITY_POLICY,
        format!("{NO_SCRIPTS}; style-src 'unsafe-inline'; img-src data:"),
    );
    set(&mut answer, header::CACHE_CONTROL, "max-age=300");
    answer
}

async fn read_logo(file: &Path) -> Option<Response> {
    let mut bytes = Vec::new();
    let opened = tokio::fs::File::open(file).await.ok()?;
    let length = opened
        .take(MAX_LOGO_BYTES + 1)
        .read_to_end(&mut bytes)
        .await
        .ok()?;
    let kind = media_type::of_asset(&file.to_string_lossy().to_lowercase());
    (length as u64 <= MAX_LOGO_BYTES).then(|| page(kind, bytes))
}
