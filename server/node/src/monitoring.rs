//! The listeners for metrics and health checks. They open before the store does. Otherwise a
//! failing liveness probe would restart the server repeatedly while its database is migrating or
//! unavailable.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock, Weak};

use meerkat_base::task::Task;
use meerkat_config::Config;
use meerkat_telemetry::health::Health;
use meerkat_telemetry::http::{Audience, MetricsSource, serve};
use meerkat_telemetry::metrics::Metrics;
use meerkat_transport::listener::listen;
use parking_lot::Mutex;

use super::ports::{BACKLOG, skip_if_default};
use super::{Node, StartError};

pub struct Monitoring {
    pub health: Health,
    /// The node whose metrics are sampled, once it has been built.
    node: Arc<OnceLock<Weak<Node>>>,
    open: Mutex<Option<Vec<SocketAddr>>>,
}

impl Default for Monitoring {
    fn default() -> Monitoring {
        let health = Health::default();
        // The ports open first, and a node without any condition would count as ready.
        health.condition("store");
        Monitoring {
            health,
            node: Arc::default(),
            open: Mutex::default(),
        }
    }
}

impl Monitoring {
    /// Opens the ports unless they are already open, and returns their addresses.
    pub(super) fn listen(
        &self,
        config: &Config,
        metrics: &Arc<Metrics>,
    ) -> Result<Vec<SocketAddr>, StartError> {
        if let Some(open) = &*self.open.lock() {
            return Ok(open.clone());
        }
        let mut listeners = Vec::new();
        for (index, settings) in config.listen.metrics.iter().enumerate() {
            let address = SocketAddr::new(settings.bound_ip(), settings.port);
            let refused = |source| StartError::Listen {
                address,
                key: format!("listen.metrics[{index}].port"),
                source,
            };
            let bound = listen(settings.bound_ip(), settings.port, BACKLOG).map_err(refused);
            let Some(listener) = skip_if_default(bound, settings.is_optional())? else {
                continue;
            };
            let audience = match settings.ip {
                Some(_) => Audience::Everyone,
                None => Audience::Loopback,
            };
            listeners.push((listener.local_addr().map_err(refused)?, listener, audience));
        }
        let mut addresses = Vec::new();
        for (address, listener, audience) in listeners {
            let node = self.node.clone();
            let look = move || {
                _ = node
                    .get()
                    .and_then(Weak::upgrade)
                    .map(|node| node.sample_metrics())
            };
            let shown = MetricsSource {
                metrics: metrics.clone(),
                refresh: Arc::new(look),
            };
            let serving = serve(listener, audience, shown, self.health.clone());
            Task::job("metrics listener").spawn(async move { _ = serving.await });
            addresses.push(address);
        }
        *self.open.lock() = Some(addresses.clone());
        Ok(addresses)
    }

    pub(super) fn attach(&self, node: &Arc<Node>) {
        let _ = self.node.set(Arc::downgrade(node));
    }
}

#[cfg(test)]
mod tests {
    use super::Monitoring;

    #[test]
    fn node_is_not_ready_before_it_opens_its_store() {
        assert!(!Monitoring::default().health.is_ready());
    }
}
