//! The server's side of `meerkatctl export`: streams one XEP-0227 document for each account of a
//! domain. The documents contain credentials, so the command has no rule, and only the control
//! socket offers it.

mod account;
mod messages;
mod omitted;
mod pep;

use std::collections::BTreeMap;
use std::fmt;

use meerkat_storage::AccountPager;
use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Stanza, ns};

use crate::commands::shared::args;
use crate::{Admin, ItemSender, Refusal};

/// The size at which buffered XML is sent.
const CHUNK_BYTES: usize = 64 << 10;
/// The number of messages or items read from the store per query.
const PAGE: usize = 50;

/// Arguments of `exportDomain`.
#[derive(Clone, Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExportDomain {
    /// The domain whose accounts are exported [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// Adapt the files to a server that deviates from XEP-0227
    #[arg(long = "for", value_name = "SERVER", value_enum)]
    pub dialect: Option<ExportDialect>,
}

/// A server that cannot import the standard format.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "camelCase")]
pub enum ExportDialect {
    /// For `ejabberdctl import_piefxis`
    Ejabberd,
}

/// One item of the response.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum ExportEvent {
    /// The first item: the expected number of accounts.
    Total(u64),
    /// The start of the document of the account with this JID.
    Account(String),
    /// The next part of that document.
    Xml(String),
    /// The last item.
    Summary(ExportSummary),
}

/// The counts of an export, by the kind of data.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct ExportSummary {
    /// The exported domain.
    pub domain: String,
    /// The data in the documents.
    pub exported: BTreeMap<String, u64>,
    /// The data that the format or the importing server cannot carry.
    pub omitted: BTreeMap<String, u64>,
}

impl fmt::Display for ExportEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ExportEvent::Xml(xml) => f.write_str(xml),
            _ => Ok(()),
        }
    }
}

pub(super) async fn export<'a>(
    admin: &'a Admin,
    arguments: ExportDomain,
    mut events: ItemSender<'a, ExportEvent>,
) -> Result<(), Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    tracing::info!(%domain, "operator is exporting a domain with its credentials");
    let router = &admin.node.router;
    let total = router.store().count_accounts(&domain).await?;
    events.send(ExportEvent::Total(total)).await?;
    let mut exporter = Exporter {
        admin,
        is_for_ejabberd: arguments.dialect == Some(ExportDialect::Ejabberd),
        events,
        xml: Vec::new(),
        summary: ExportSummary {
            domain: domain.clone(),
            ..ExportSummary::default()
        },
    };
    let mut accounts = AccountPager::new(router.store(), &domain);
    while let Some(listed) = accounts.next().await? {
        // The account may have been deleted since it was listed.
        if let Some(account) = router.accounts().find(&listed.jid).get().await? {
            exporter.document(&account).await?;
            exporter.count_omitted_of(&account).await?;
        }
    }
    exporter.count_omitted_services(&domain).await?;
    exporter
        .events
        .send(ExportEvent::Summary(exporter.summary))
        .await
}

/// Writes the documents. It adds no whitespace between elements, because ejabberd fails on
/// whitespace in `<offline-messages/>`.
struct Exporter<'a> {
    admin: &'a Admin,
    is_for_ejabberd: bool,
    events: ItemSender<'a, ExportEvent>,
    /// The XML that has not been sent yet.
    xml: Vec<u8>,
    summary: ExportSummary,
}

impl Exporter<'_> {
    /// Writes the start tag of an element that has no children yet.
    fn open(&mut self, element: &Element) {
        self.xml
            .extend(element.to_xml().trim_end_matches("/>").bytes());
        self.xml.push(b'>');
    }

    fn close(&mut self, name: &str) {
        self.xml.extend(format!("</{name}>").bytes());
    }

    fn element(&mut self, element: &Element) {
        self.xml.extend(element.to_xml().bytes());
    }

    fn stanza(&mut self, stanza: &Stanza) {
        stanza.write_in(ns::CLIENT, &mut self.xml);
    }

    async fn flush_if_full(&mut self) -> Result<(), Refusal> {
        if self.xml.len() < CHUNK_BYTES {
            return Ok(());
        }
        self.flush().await
    }

    async fn flush(&mut self) -> Result<(), Refusal> {
        let xml = String::from_utf8_lossy(&self.xml).into_owned();
        self.xml.clear();
        self.events.send(ExportEvent::Xml(xml)).await
    }

    fn count(&mut self, kind: &str) {
        *self.summary.exported.entry(kind.to_owned()).or_default() += 1;
    }

    fn omit(&mut self, kind: &str, count: u64) {
        if count > 0 {
            *self.summary.omitted.entry(kind.to_owned()).or_default() += count;
        }
    }
}
