//! Setup's queries to DNS and to the CA, as blocking calls.

use futures_util::future::join_all;
use meerkat_net::dns::Zone;
use meerkat_net::http_client;
use meerkat_services::acme;
use tokio::runtime::{Builder, Runtime};

use super::{Addresses, Plan, Record, SetupError};

pub struct Network<'a> {
    runtime: Runtime,
    plan: &'a Plan,
}

impl<'a> Network<'a> {
    pub fn new(plan: &'a Plan) -> Result<Network<'a>, SetupError> {
        let runtime = Builder::new_current_thread()
            .enable_all()
            .build()
            .map_err(SetupError::Runtime)?;
        Ok(Network { runtime, plan })
    }

    /// Checks `tls.acme.ca`. Unlike an unreachable CA, an unusable file is not a transient error.
    pub fn check_trust(&self) -> Result<(), SetupError> {
        let trust = http_client::tls_config(self.plan.config.tls.acme.ca.as_deref());
        trust.map(drop).map_err(SetupError::Trust)
    }

    pub fn terms_of_service(&self) -> Result<Option<String>, SetupError> {
        self.runtime
            .block_on(acme::terms_of_service(&self.plan.config.tls.acme))
            .map_err(SetupError::Directory)
    }

    /// Returns one line per name whose records are missing or wrong.
    pub fn dns_problems(&self, records: &[Record], addresses: &Addresses) -> Vec<String> {
        let zone = Zone::new(&self.plan.config);
        let checks = join_all(
            records
                .iter()
                .map(|record| record.problem(&zone, addresses)),
        );
        let mut problems: Vec<_> = self
            .runtime
            .block_on(checks)
            .into_iter()
            .flatten()
            .collect();
        problems.dedup();
        problems
    }
}
