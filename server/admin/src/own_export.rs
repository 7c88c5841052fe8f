//! The front end through which the account page runs `account exportData` for its user.

use std::net::IpAddr;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_router::access::Credentials;
use meerkat_services::access::sign_in::BrowserSession;
use meerkat_services::self_service::{AccountExporter, SelfServiceError};
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::mpsc;

use crate::commands::account::EXPORT_DATA;
use crate::commands::account::export_document::ExportDocument;
use crate::{Admin, Caller, Code, HttpLogin, Interface, Output, Refusal};

/// The size at which the text so far is sent to the browser.
const CHUNK_BYTES: usize = 32 << 10;

/// The reference is weak, because the node holds this.
pub(crate) struct OwnExport(pub Weak<Admin>);

impl AccountExporter for OwnExport {
    fn export(
        &self,
        BrowserSession { jid, owner, id }: BrowserSession,
        address: IpAddr,
        chunks: mpsc::Sender<Bytes>,
    ) -> Fut<'static, Result<(), SelfServiceError>> {
        let credentials = Credentials {
            account: Some(owner),
            issued: Some(id.into()),
            ..Credentials::default()
        };
        let arguments = json!({ "user": jid });
        let login = HttpLogin::Account(jid.clone(), Arc::new(Mutex::new(credentials)));
        let caller = Caller::user(jid, login, Interface::Http, address);
        let admin = self.0.upgrade();
        let export = async move {
            let admin = admin.ok_or_else(|| interrupted("the server is stopping"))?;
            let document = ExportDocument::new(Vec::new(), String::new());
            let mut download = Download { document, chunks };
            let run = admin.call_with(&caller, EXPORT_DATA.command, arguments, &mut download);
            run.await?;
            download.document.end().map_err(interrupted)?;
            download.flush().await
        };
        Box::pin(async move {
            let failed = |refusal: Refusal| SelfServiceError::Export(refusal.to_string());
            export.await.map_err(failed)
        })
    }
}

struct Download {
    document: ExportDocument<Vec<u8>>,
    chunks: mpsc::Sender<Bytes>,
}

impl Download {
    async fn flush(&mut self) -> Result<(), Refusal> {
        let chunk = std::mem::take(&mut self.document.out).into();
        let sent = self.chunks.send(chunk).await;
        sent.map_err(|_| interrupted("the browser has closed the connection"))
    }
}

impl Output for Download {
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>> {
        Box::pin(async move {
            let item = serde_json::from_value(item).map_err(interrupted)?;
            self.document.add(item).map_err(interrupted)?;
            if self.document.out.len() >= CHUNK_BYTES {
                self.flush().await?;
            }
            Ok(())
        })
    }
}

fn interrupted(reason: impl ToString) -> Refusal {
    Refusal::new(Code::Unavailable, reason.to_string())
}
