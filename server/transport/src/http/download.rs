//! `GET` and `HEAD /upload/NAME/TITLE`: serves a file or a range of it, with headers that protect
//! the viewer from its content.

use axum::body::Body;
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, Response, StatusCode, header};
use meerkat_base::time::Millis;
use meerkat_services::uploads::{Uploads, disposition};
use meerkat_storage::{StoreError, UploadedFile};

use super::range::{RequestedRange, parse_range};
use super::response::{empty, plain_text, set, store_error, text, with};

/// The longest cache lifetime: one year, as in RFC 2616 section 14.21.
const CACHE_SECONDS: Millis = 365 * 24 * 60 * 60;

/// The values of `Sec-Fetch-Dest` with which a page loads code. The pages share the origin of the
/// uploads, so their Content Security Policy would allow it.
const CODE_DESTINATIONS: [&str; 8] = [
    "audioworklet",
    "paintworklet",
    "script",
    "serviceworker",
    "sharedworker",
    "style",
    "worker",
    "xslt",
];

/// Responds to a request with the result of looking up its file.
pub async fn download(
    uploads: &Uploads,
    found: Result<Option<UploadedFile>, StoreError>,
    request: &Parts,
) -> Response<Body> {
    let is_head = request.method == Method::HEAD;
    match found {
        Ok(Some(_)) if is_for_code(&request.headers) => plain_text(
            StatusCode::FORBIDDEN,
            "An uploaded file cannot be loaded as a script or a style sheet",
        ),
        Ok(Some(file)) => match answer(uploads, &file, is_head, &request.headers).await {
            Ok(answer) => answer,
            Err(error) => store_error(&error),
        },
        Ok(None) => plain_text(StatusCode::NOT_FOUND, "File not found"),
        Err(error) => store_error(&error),
    }
}

fn is_for_code(headers: &HeaderMap) -> bool {
    let destination = headers.get("sec-fetch-dest");
    headers.contains_key("service-worker")
        || destination.is_some_and(|it| CODE_DESTINATIONS.iter().any(|code| it == code))
}

async fn answer(
    uploads: &Uploads,
    file: &UploadedFile,
    is_head: bool,
    headers: &HeaderMap,
) -> Result<Response<Body>, StoreError> {
    let etag = format!("\"{}\"", file.name);
    if text(headers, header::IF_NONE_MATCH).is_some_and(|known| matches_etag(known, &etag)) {
        return Ok(with_file_headers(
            empty(StatusCode::NOT_MODIFIED),
            file,
            &etag,
            uploads.now(),
        ));
    }
    // HEAD requests are answered here instead of being redirected.
    if !is_head && let Some(url) = uploads.read_url(file).await? {
        let mut answer = plain_text(StatusCode::FOUND, "The file is served from another URL");
        set(&mut answer, header::LOCATION, url);
        return Ok(answer);
    }
    let same = text(headers, header::IF_RANGE).is_none_or(|known| known.trim() == etag);
    let range = text(headers, header::RANGE).filter(|_| same);
    let (status, range) =
        match range.map_or(RequestedRange::All, |range| parse_range(range, file.size)) {
            RequestedRange::All => (StatusCode::OK, 0..file.size),
            RequestedRange::Part(range) => (StatusCode::PARTIAL_CONTENT, range),
            RequestedRange::Unsatisfiable => {
                let mut answer = empty(StatusCode::RANGE_NOT_SATISFIABLE);
                set(
                    &mut answer,
                    header::CONTENT_RANGE,
                    format!("bytes */{}", file.size),
                );
                return Ok(answer);
            }
        };
    let length = range.end - range.start;
    let blob_headers = format!(
        "bytes {}-{}/{}",
        range.start,
        range.end.saturating_sub(1),
        file.size
    );
    let body = if is_head {
        Body::empty()
    } else {
        Body::from_stream(uploads.read(file, range).await?)
    };
    let mut answer = with_file_headers(with(status, body), file, &etag, uploads.now());
    set(&mut answer, header::CONTENT_LENGTH, length.to_string());
    if status == StatusCode::PARTIAL_CONTENT {
        set(&mut answer, header::CONTENT_RANGE, blob_headers);
    }
    Ok(answer)
}

/// Adds the headers that do not depend on the requested range.
fn with_file_headers(
    mut answer: Response<Body>,
    file: &UploadedFile,
    etag: &str,
    now: Millis,
) -> Response<Body> {
    let media_type = file
        .media_type
        .as_deref()
        .unwrap_or("application/octet-stream");
    let left = file.expires.map_or(CACHE_SECONDS, |expires| {
        (expires.saturating_sub(now) / 1000).min(CACHE_SECONDS)
    });
    set(&mut answer, header::CONTENT_TYPE, media_type);
    set(
        &mut answer,
        header::CONTENT_DISPOSITION,
        disposition(&file.title, Some(media_type)),
    );
    set(&mut answer, header::ACCEPT_RANGES, "bytes");
    set(&mut answer, header::ETAG, etag);
    set(
        &mut answer,
        header::CACHE_CONTROL,
        format!("public, max-age={left}, immutable"),
    );
    // A browser runs only these types as code, and must not take them from its cache for that.
    let lowercase = media_type.to_ascii_lowercase();
    if ["script", "css", "wasm", "xml", "xsl"]
        .iter()
        .any(|part| lowercase.contains(part))
    {
        set(&mut answer, header::VARY, "Sec-Fetch-Dest");
    }
    let exposed = "Accept-Ranges, Content-Disposition, Content-Length, Content-Range, ETag";
    set(&mut answer, header::ACCESS_CONTROL_EXPOSE_HEADERS, exposed);
    answer
}

/// Returns whether `If-None-Match`, a list of tags or `*`, matches `etag` (RFC 9110
/// section 13.1.2).
fn matches_etag(known: &str, etag: &str) -> bool {
    let mut tags = known.split(',').map(|tag| tag.trim());
    tags.any(|tag| tag == "*" || tag.trim_prefix("W/") == etag)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn if_none_match_accepts_lists_weak_tags_and_wildcard() {
        for known in ["*", "\"a\"", "W/\"a\"", "\"b\", \"a\""] {
            assert!(matches_etag(known, "\"a\""), "{known}");
        }
        assert!(!matches_etag("\"b\"", "\"a\"") && !matches_etag("", "\"a\""));
    }
}
