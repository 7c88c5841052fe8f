//! The entry point for archive queries, which applies their rate limits and records their metrics.

use std::time::Duration;

use meerkat_base::rate_limit::window::RateLimit;
use meerkat_config::{Limit, Mam};
use meerkat_router::Router;
use meerkat_telemetry::archive::{ArchiveOwner, QueryKind, QueryResult};
use meerkat_telemetry::limit::LimitKind;
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::{Condition, Element, Jid, StanzaError, ns};

use super::query::{self, QueryParser};
use super::{ArchiveSource, QueryResponse, metadata, page};

/// Answers the queries on one kind of archive, and counts them for each requesting account.
pub struct ArchiveQueries {
    counts: Mutex<RateLimit>,
}

impl Default for ArchiveQueries {
    fn default() -> Self {
        ArchiveQueries {
            counts: Mutex::new(RateLimit::per(Duration::from_mins(1))),
        }
    }
}

impl ArchiveQueries {
    /// Handles a MAM request: a query, a request for the query form, or a metadata request.
    pub async fn answer(
        &self,
        source: &ArchiveSource,
        request: &Element,
        is_set: bool,
        requester: &Jid,
        settings: &Mam,
        router: &Router,
    ) -> QueryResponse {
        let parser = QueryParser {
            source,
            ids: router.stanza_ids(),
            full_text: settings.full_text,
        };
        let parsed = match (request.name(), is_set) {
            ("query", true) => parser.read(request).map(Some),
            ("query", false) => {
                return Ok((Vec::new(), query::form(request.ns(), settings.full_text)));
            }
            ("metadata", false) if request.ns() == ns::MAM => Ok(None),
            _ => Err(StanzaError::bad_request()),
        };
        let kind = match &parsed {
            Ok(None) => QueryKind::Metadata,
            Ok(Some(query)) if query.filter.text.is_some() => QueryKind::Search,
            Ok(Some(_)) | Err(_) => QueryKind::Page,
        };
        let owner = match source.room {
            Some(_) => ArchiveOwner::Room,
            None => ArchiveOwner::User,
        };
        let metrics = &router.metrics().archive;
        let count = |result| metrics.queries.of(((owner, kind), result)).add(1);

        let parsed = parsed.inspect_err(|_| count(QueryResult::Invalid))?;
        self.admit(requester, kind, settings, router)
            .inspect_err(|_| count(QueryResult::Limited))?;
        let started = Instant::now();
        let response = match parsed {
            Some(query) => {
                page::query(source, request.ns(), query, requester, settings, router).await
            }
            None => metadata(source, router).await.map(|fin| (Vec::new(), fin)),
        };
        let duration = metrics.duration.of((owner, kind));
        duration.observe_duration(started.elapsed());
        let (results, fin) = response.inspect_err(|error| {
            count(match error.condition {
                Condition::ItemNotFound => QueryResult::Invalid,
                _ => QueryResult::Failed,
            })
        })?;
        // Many queries can be admitted before the first of them has read its page.
        check_memory(router).inspect_err(|_| count(QueryResult::Limited))?;
        count(QueryResult::Success);
        metrics.messages.of(owner).add(results.len() as u64);
        Ok((results, fin))
    }

    fn admit(
        &self,
        requester: &Jid,
        kind: QueryKind,
        settings: &Mam,
        router: &Router,
    ) -> Result<(), StanzaError> {
        check_memory(router)?;
        let take = |name: LimitKind, limit: Limit| {
            let key = (requester.bare_str(), name.as_str());
            let is_allowed = |max| self.counts.lock().take(key, max as u32);
            if limit.at_most().is_none_or(is_allowed) {
                return Ok(());
            }
            router.metrics().limit_reached(name);
            Err(StanzaError::resource_constraint_wait()
                .with_text("too many archive queries; try again in a minute"))
        };
        if kind == QueryKind::Search {
            take(LimitKind::SearchesPerMinute, settings.searches_per_minute)?;
        }
        take(LimitKind::QueriesPerMinute, settings.queries_per_minute)
    }
}

fn check_memory(router: &Router) -> Result<(), StanzaError> {
    if !router.memory_pressure().is_critical() {
        return Ok(());
    }
    router.metrics().limit_reached(LimitKind::MemoryBytes);
    Err(StanzaError::resource_constraint_wait()
        .with_text("the server is overloaded; try again later"))
}
