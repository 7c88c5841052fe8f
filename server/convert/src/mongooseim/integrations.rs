//! The modules that call other services: S3, push notifications, webhooks and the message filter.

use super::Host;
use crate::draft::{Draft, Entry, split_url};
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    convert_upload(host, draft);
    convert_push(host, draft);
    convert_webhooks(host, draft);
    convert_filter(host, draft);
}

/// Returns the base URL of an HTTP pool, without a final slash.
pub(super) fn pool_url(pool: &Node) -> Option<String> {
    let origin = pool.get("host").text()?.trim_end_matches('/');
    let prefix = pool
        .get("path_prefix")
        .text()
        .unwrap_or_default()
        .trim_start_matches('/');
    Some(
        format!("{origin}/{prefix}")
            .trim_end_matches('/')
            .to_owned(),
    )
}

fn convert_upload(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_http_upload");
    if !draft.enable(
        "upload",
        module.visit() && Draft::is_supported("storage.s3.bucket = 'uploads'"),
    ) {
        return draft.note(
            module,
            Label::ActionNeeded,
            "this binary was built without the Cargo feature `s3`",
        );
    }
    draft.service_domain(
        "upload",
        module.get("host").text().unwrap_or("upload.@HOST@"),
        host.name,
        module.get("host"),
    );
    draft.set("modules.upload.store", "s3");
    draft.set("modules.upload.expire_after_days", "none");
    draft.set(
        "modules.upload.max_file_bytes",
        module.get("max_file_size").integer().unwrap_or(10 << 20),
    );
    draft.set(
        "modules.upload.slot_seconds",
        module.get("expiration_time").integer().unwrap_or(60),
    );
    for (theirs, ours) in [
        ("region", "region"),
        ("access_key_id", "access_key"),
        ("secret_access_key", "secret_key"),
    ] {
        draft.set_some(
            &format!("storage.s3.{ours}"),
            module.get("s3").child(theirs).text(),
        );
    }
    let url = module.get("s3.bucket_url");
    if let Some((endpoint, bucket, prefix)) = url.parse(split_bucket_url) {
        draft.set("storage.s3.endpoint", endpoint);
        draft.set("storage.s3.bucket", bucket);
        draft.set(
            "storage.s3.prefix",
            format!("{prefix}/uploads/").trim_start_matches('/'),
        );
        draft.note(
            url,
            Label::ActionNeeded,
            "new files pass through `listen.http`, which clients must reach; the key also needs \
                         GetObject, DeleteObject and ListBucket",
        );
    }
}

/// Returns the endpoint, the bucket and the key prefix of a path-style or virtual-hosted URL.
fn split_bucket_url(url: &str) -> Option<(String, &str, &str)> {
    let (origin, path) = split_url(url);
    let (scheme, host) = origin.split_once("://")?;
    let path = path.trim_start_matches('/');
    match host
        .rfind(".s3")
        .or_else(|| host.find('.').filter(|_| path.is_empty()))
    {
        Some(dot) => Some((
            format!("{scheme}://{}", &host[dot + 1..]),
            &host[..dot],
            path,
        )),
        None => {
            let (bucket, prefix) = path.split_once('/').unwrap_or((path, ""));
            Some((origin.to_owned(), bucket, prefix))
        }
    }
}

/// Returns a backend of `mod_event_pusher`, which version 5.0 has below `backend`.
fn event_backend<'a>(host: &Host<'a>, name: &str) -> &'a Node {
    let module = host.module("mod_event_pusher");
    module.get("backend").visit();
    module.get("backend").or(module).child(name)
}

fn convert_push(host: &Host<'_>, draft: &mut Draft) {
    let push = event_backend(host, "push");
    if !draft.enable("push", push.visit()) {
        return;
    }
    draft.push_content(true, true);
    for name in push.get("virtual_pubsub_hosts").texts() {
        draft.push("modules.push.aliases", name);
    }
    draft.note(
        host.module("mod_push_service_mongoosepush"),
        Label::ActionNeeded, "Meerkat replaces MongoosePush; set its credentials in [modules.push.apns] and [modules.push.fcm]",
    );
}

fn convert_webhooks(host: &Host<'_>, draft: &mut Draft) {
    for (index, handler) in event_backend(host, "http")
        .get("handlers")
        .items()
        .iter()
        .enumerate()
    {
        let pool = host.pool(
            "http",
            handler.get("pool_name").text().unwrap_or("http_pool"),
        );
        let callback = handler.get("callback_module").text();
        let (Some(url), None | Some("mod_event_pusher_http_defaults")) = (pool_url(pool), callback)
        else {
            draft.note(
                handler,
                Label::Lost,
                "a webhook needs an HTTP pool and the default callback module",
            );
            continue;
        };
        let path = handler
            .get("path")
            .text()
            .unwrap_or_default()
            .trim_start_matches('/');
        let entry = Entry::default()
            .with("name", format!("mongooseim-{}", index + 1))
            .with("url", format!("{url}/{path}"))
            .with_some(
                "ca",
                host.path(pool.get("tls.cacertfile"))
                    .map(|file| file.display().to_string()),
            )
            .with("format", "mongooseim");
        handler.visit();
        draft.push("webhook", entry);
    }
}

fn convert_filter(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_external_filter");
    if !module.visit() {
        return;
    }
    let pool = host.pool("http", module.get("pool_tag").text().unwrap_or_default());
    let Some(url) = pool_url(pool) else {
        return draft.refuse(module, "the HTTP pool that `pool_tag` names is not defined");
    };
    draft.set("modules.filter.url", url);
    draft.set("modules.filter.format", "mongooseim");
    // MongooseIM delivers a message on which the service does not decide.
    draft.set("modules.filter.on_failure", "allow");
    draft.set(
        "modules.filter.timeout_ms",
        pool.get("request_timeout").integer().unwrap_or(2000),
    );
    host.convert_ca(pool.get("tls"), "modules.filter.ca", draft);
}
