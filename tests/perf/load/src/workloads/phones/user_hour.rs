//! The activity of one user in the busiest hour, from which `docs/operate/sizing.md` derives its
//! table.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::schedule::Kind;
use crate::measure::report::Phase;

/// The operations of one user in an hour.
const ACTIVITY: [(Kind, f64); 3] = [(Kind::Start, 4.0), (Kind::Chat, 6.0), (Kind::Group, 2.0)];

/// The CPU time that the server and its database use without traffic, in µs per second.
#[derive(Clone, Copy, Default)]
pub struct IdleCost {
    server: f64,
    database: f64,
}

/// Returns the operations per second of this many users.
pub fn rate(kind: Kind, users: u32) -> f64 {
    let hourly = ACTIVITY.iter().filter(|(of, _)| *of == kind);
    hourly.map(|(_, count)| count).sum::<f64>() * f64::from(users) / 3600.0
}

impl IdleCost {
    pub fn of(idle: &Phase) -> IdleCost {
        let (server, database) = cpu_us(idle).unwrap_or_default();
        IdleCost {
            server: server / idle.seconds,
            database: database.unwrap_or_default() / idle.seconds,
        }
    }

    pub fn findings(self) -> BTreeMap<&'static str, Value> {
        BTreeMap::from([
            ("server ms per idle second", json!(self.server / 1000.0)),
            ("database ms per idle second", json!(self.database / 1000.0)),
        ])
    }

    /// Returns the CPU time of a user-hour in a mixed interval, without the idle cost.
    pub fn per_user_hour(self, mixed: &Phase) -> BTreeMap<&'static str, Value> {
        let Some((server, database)) = cpu_us(mixed) else {
            return BTreeMap::new();
        };
        let hourly: f64 = ACTIVITY.iter().map(|(_, count)| count).sum();
        let user_hours = mixed.operations.max(1) as f64 / hourly;
        let net = |total: f64, idle: f64| (total - idle * mixed.seconds) / user_hours / 1000.0;
        let database = database.map(|total| net(total, self.database));
        BTreeMap::from([
            ("server ms per user-hour", json!(net(server, self.server))),
            ("database ms per user-hour", json!(database)),
        ])
    }
}

/// Returns the total CPU time of the server and of its database.
fn cpu_us(phase: &Phase) -> Option<(f64, Option<f64>)> {
    let (used, operations) = (phase.server.as_ref()?, phase.operations.max(1) as f64);
    let database = used.database_us_per_operation;
    Some((
        used.cpu_us_per_operation * operations,
        database.map(|each| each * operations),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measure::report::ServerUse;

    fn phase(operations: u64, seconds: f64, cpu_us_per_operation: f64) -> Phase {
        Phase {
            operations,
            seconds,
            server: Some(ServerUse {
                cpu_us_per_operation,
                ..ServerUse::default()
            }),
            ..Phase::default()
        }
    }

    #[test]
    fn user_hour_excludes_the_idle_cost() {
        assert_eq!(rate(Kind::Chat, 12_000), 20.0);
        let idle = IdleCost::of(&phase(5, 5.0, 2_000.0));
        // Ten user-hours take 480 ms, of which the idle cost of three seconds is 6.
        let findings = idle.per_user_hour(&phase(120, 3.0, 4_000.0));
        assert_eq!(findings["server ms per user-hour"], json!(47.4));
        assert_eq!(findings["database ms per user-hour"], Value::Null);
    }
}
