//! The listeners for metrics, which Meerkat adds and which have no authentication.

use toml::{Table, Value};

use super::Draft;
use crate::access::is_loopback;
use crate::note::Label;

const KEY: &str = "listen.metrics";

impl Draft {
    /// Binds the metrics to loopback if `is_local` or if clients cannot connect from elsewhere.
    /// Otherwise the default stays, because a container's health checks need all addresses.
    pub fn place_metrics(&mut self, is_local: bool) {
        let mut listeners = self.list(KEY).to_vec();
        if listeners.is_empty() {
            let mut clients = self
                .list("listen.c2s")
                .iter()
                .chain(self.list("listen.http"));
            if !is_local && clients.any(is_exposed) {
                return;
            }
            listeners.push(Table::new().into());
        } else if !is_local {
            return;
        } else if listeners.iter().any(is_exposed) {
            let message = "the metrics have no authentication, so they listen on 127.0.0.1; \
                to scrape them from another machine, set `ip`";
            self.note_setting(KEY, Label::ActionNeeded, message);
        }
        self.settings.remove(KEY);
        for mut listener in listeners {
            if is_exposed(&listener)
                && let Some(table) = listener.as_table_mut()
            {
                table.insert("ip".to_owned(), "127.0.0.1".into());
            }
            self.push(KEY, listener);
        }
    }
}

fn is_exposed(listener: &Value) -> bool {
    !listener
        .get("ip")
        .and_then(Value::as_str)
        .is_some_and(is_loopback)
}
