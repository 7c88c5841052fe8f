//! Opens the admin listeners. Their routes come from `admin`, which is built on a running node, so
//! binding and serving are separate steps.

use std::net::SocketAddr;
use std::sync::Arc;

use meerkat_base::task::Task;
use meerkat_config::{AdminListener, Limit, Listen};
use meerkat_net::open_files::Budget;
use meerkat_transport::admission::Admission;
use meerkat_transport::admission::pacing::AcceptPacing;
use meerkat_transport::admission::reserve::Reserve;
use meerkat_transport::listener::Listener;

use super::ports::skip_if_default;
use super::{Node, StartError};

/// Backends open their connection pools all at once.
const BACKLOG: u32 = 1_024;

/// An admin listener that is bound, but does not accept connections yet.
pub struct AdminPort {
    listener: Listener,
    settings: AdminListener,
}

impl AdminPort {
    /// Returns the bound address and the listener's configuration.
    pub fn describe(&self) -> (SocketAddr, AdminListener) {
        (self.listener.address, self.settings.clone())
    }
}

impl Node {
    /// Binds the ports of `[[listen.admin]]`.
    pub fn bind_admin_ports(&self) -> Result<Vec<AdminPort>, StartError> {
        let config = self.config();
        let is_default = config.listen.admin == Listen::default().admin;
        let reserve = Arc::new(Reserve::new(Budget::of(&config), self.metrics.clone()));
        let mut ports = Vec::new();
        for (index, at) in config.listen.admin.iter().enumerate() {
            let address = SocketAddr::new(at.ip, at.port);
            let bound = Listener::bind(address, BACKLOG, at.max_connections, &[], reserve.clone());
            let bound = bound.map_err(|source| StartError::Listen {
                address,
                key: format!("listen.admin[{index}].port"),
                source,
            });
            if let Some(listener) = skip_if_default(bound, is_default)? {
                let settings = at.clone();
                ports.push(AdminPort { listener, settings });
            }
        }
        Ok(ports)
    }

    /// Serves an admin port until the node stops. Unlike the others, it stays open during a drain.
    pub fn serve_admin_port(
        &self,
        port: AdminPort,
        routes: impl FnOnce(&AdminListener) -> axum::Router,
    ) {
        let routes = routes(&port.settings);
        let settings = Arc::new(port.settings.as_http());
        let pressure = self.router.memory_pressure().clone();
        let pacing = AcceptPacing::new(Limit::None, pressure, self.metrics.clone());
        let (http, stopping) = (self.http.clone(), self.admin_closing.subscribe());
        let serve = move |connection| {
            http.clone().serve_admin(
                connection,
                settings.clone(),
                routes.clone(),
                stopping.clone(),
            )
        };
        let accepting = port
            .listener
            .run(pacing, self.admin_closing.subscribe(), serve);
        Task::job("admin listener").spawn(accepting);
    }

    /// Gives the public HTTP listeners access to the admin commands, while `backend` is kept.
    pub fn set_admin_backend(&self, backend: &Arc<dyn meerkat_transport::http::AdminBackend>) {
        self.http.set_admin_backend(backend);
    }

    /// Returns the limits on the connections and failed logins of the admin listeners.
    pub fn admin_admission(&self) -> &Admission {
        self.http.admin_admission()
    }
}
