//! The `uploads`, `invitations` and `web client` checks.

use meerkat_base::finding::Finding;
use meerkat_config::Uri;
use meerkat_transport::http::{probe, web_client_dir, web_client_page};

use super::site::{Site, Visit};
use super::{Context, Problem, findings};

const DISABLED: &str = "disabled";
const NO_LISTENER: &str = "disabled: listen.http is empty";

pub async fn diagnose(context: &Context<'_>, domain: &str) -> Vec<Finding> {
    let (uploads, pages) = tokio::join!(
        Box::pin(uploads(context, domain)),
        Box::pin(pages(context, domain))
    );
    [uploads, pages].concat()
}

async fn uploads(context: &Context<'_>, domain: &str) -> Vec<Finding> {
    let check = format!("uploads {domain}");
    let config = context.config;
    let settings = &config.modules.upload;
    if !settings.enabled {
        return vec![Finding::ok(check, DISABLED)];
    }
    if config.upload_url(domain).is_none() && config.listen.http.is_empty() {
        return vec![Finding::ok(check, NO_LISTENER)];
    }
    let configured = config
        .upload_url(domain)
        .map(|url| ("modules.upload.base_url", url));
    let site = Site::new(context, domain, configured.or(http_url(context)));
    let visit = site.visit(probe::UPLOADS).await;
    findings(
        &check,
        visit.problems,
        format!("{}/upload/ {}", site.base, visit.summary),
    )
}

async fn pages(context: &Context<'_>, domain: &str) -> Vec<Finding> {
    let invitations = format!("invitations {domain}");
    let web_client = format!("web client {domain}");
    let modules = &context.config.modules;
    if context.config.listen.http.is_empty() {
        return vec![
            Finding::ok(invitations, NO_LISTENER),
            Finding::ok(web_client, NO_LISTENER),
        ];
    }
    if !modules.invites.enabled && !modules.web_client.enabled {
        return vec![
            Finding::ok(invitations, DISABLED),
            Finding::ok(web_client, DISABLED),
        ];
    }
    let site = Site::new(context, domain, http_url(context));
    let visit = site.visit(probe::PAGES).await;
    let mut found = Vec::new();
    if modules.invites.enabled {
        let problems = site.problems_with(&visit, &["/invite/"]).await;
        found.extend(findings(
            &invitations,
            problems,
            format!("{}/invite/ {}", site.base, visit.summary),
        ));
    } else {
        found.push(Finding::ok(invitations, DISABLED));
    }
    if modules.web_client.enabled {
        let problems = web_client_problems(context, &site, &visit).await;
        found.extend(findings(
            &web_client,
            problems,
            format!(
                "{}/{}/ {}",
                site.base,
                web_client_page(context.config),
                visit.summary
            ),
        ));
    } else {
        found.push(Finding::ok(web_client, DISABLED));
    }
    found
}

async fn web_client_problems(
    context: &Context<'_>,
    site: &Site<'_>,
    visit: &Visit,
) -> Vec<Problem> {
    let modules = &context.config.modules;
    if web_client_dir(context.config).is_none() {
        let seen = match &modules.web_client.path {
            Some(path) => format!(
                "modules.web_client.path: {} has no converse.min.js",
                path.display()
            ),
            None => "the web client's files are not installed".to_owned(),
        };
        let advice = "run `docker/fetch-web-client DIRECTORY` in a checkout and set modules.web_client.path, \
            or set modules.web_client.enabled = false";
        return vec![Problem::warning(seen, advice)];
    }
    let page = format!("/{}/", web_client_page(context.config));
    let mut problems = site
        .problems_with(visit, &[&page, "/web-client/converse.min.js"])
        .await;
    if !modules.websocket.enabled && !modules.bosh.enabled {
        problems.push(Problem::warning(
            "the web client cannot connect: WebSocket and BOSH are both disabled",
            "set modules.websocket.enabled = true, or modules.web_client.enabled = false",
        ));
    }
    problems
}

fn http_url<'a>(context: &Context<'a>) -> Option<(&'static str, &'a Uri)> {
    context
        .config
        .general
        .http_url
        .as_ref()
        .map(|url| ("general.http_url", url))
}
