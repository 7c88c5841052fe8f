//! `server doctor`, `server finishUpgrade` and `server flush`.

use meerkat_storage::Finish;

use super::doctor_report::Report;
use crate::{Admin, Code, Refusal};

pub(super) async fn diagnose(admin: &Admin) -> Result<Report, Refusal> {
    let config = admin.config_option.as_deref();
    let data = admin.data_option.as_deref();
    let findings =
        meerkat_doctor::check_running_server(&admin.node, &admin.listening, config, data);
    Ok(Report::new(findings.await))
}

pub(super) async fn finish_upgrade(admin: &Admin) -> Result<String, Refusal> {
    let schema = admin.node.router.store().finish_schema(Finish::Now).await;
    let schema = schema.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
    Ok(format!("The schema is {schema}"))
}

pub(super) async fn flush(admin: &Admin) -> Result<String, Refusal> {
    let flushed = admin.node.router.store().flush().await;
    flushed.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
    Ok("All pending changes were written to the database".to_owned())
}
