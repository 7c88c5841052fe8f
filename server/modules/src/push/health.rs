//! The push services whose latest attempts have failed, for the log, `doctor` and the metrics.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::time::{DAY, Millis};
use meerkat_telemetry::push::NotificationResult;
use parking_lot::Mutex;

use super::send::Outcome;

/// Users choose their services, so their number needs a limit.
const MAX_SERVICES: usize = 256;
/// The time for which a failure of APNs or FCM counts for the alert.
const ALERT_FOR: Millis = 3_600_000;
const WARN_EVERY: Duration = Duration::from_hours(1);

/// The recipient of a push notification.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PushService {
    /// APNs, with the operator's key.
    Apns,
    /// The sandbox of APNs, for development builds.
    ApnsDevelopment,
    /// FCM, with the operator's key.
    Fcm,
    /// The host of a Web Push endpoint.
    Web(String),
    /// The domain of an XMPP push service.
    Xmpp(String),
}

/// The attempts that have failed since a service last worked.
#[derive(Debug, Clone)]
pub struct ServiceFailure {
    /// Their number.
    pub count: u64,
    /// The error of the last one.
    pub reason: String,
    last: Millis,
    /// The id of the last registration.
    registration: u64,
    has_several_devices: bool,
}

/// The failing push services of this node.
pub struct ServiceHealth(Mutex<(BTreeMap<PushService, ServiceFailure>, RateLimit)>);

impl PushService {
    /// Returns what the operator can do about a failure.
    pub fn advice(&self) -> &'static str {
        match self {
            PushService::Apns | PushService::ApnsDevelopment => {
                "check modules.push.apns, modules.push.ca, the firewall and HTTPS_PROXY; BadDeviceToken for all \
                 devices means that the URL is for the other environment (production or sandbox)"
            }
            PushService::Fcm => {
                "check modules.push.fcm, modules.push.ca, the firewall and HTTPS_PROXY"
            }
            PushService::Web(_) => {
                "check modules.push.ca, the firewall and HTTPS_PROXY; otherwise that service is down"
            }
            PushService::Xmpp(_) => {
                "run `meerkatctl s2s status` for that domain; otherwise tell the app's developer"
            }
        }
    }

    fn has_own_key(&self) -> bool {
        !matches!(self, PushService::Web(_) | PushService::Xmpp(_))
    }
}

impl fmt::Display for PushService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            PushService::Apns => "APNs",
            PushService::ApnsDevelopment => "APNs (development)",
            PushService::Fcm => "FCM",
            PushService::Web(name) | PushService::Xmpp(name) => name,
        })
    }
}

impl Default for ServiceHealth {
    fn default() -> ServiceHealth {
        ServiceHealth(Mutex::new((BTreeMap::new(), RateLimit::per(WARN_EVERY))))
    }
}

impl ServiceHealth {
    /// Returns the services whose last attempt failed within a day.
    pub fn failing(&self, now: Millis) -> Vec<(PushService, ServiceFailure)> {
        let all = self.0.lock().0.clone().into_iter();
        all.filter(|(_, failure)| failure.last + DAY > now)
            .collect()
    }

    /// Returns the number of services with the operator's key that have recently failed for several
    /// devices. Any user can make one device fail.
    pub fn failing_vendors(&self, now: Millis) -> usize {
        let (failing, _) = &*self.0.lock();
        let vendors = failing
            .iter()
            .take_while(|(service, _)| service.has_own_key());
        vendors
            .filter(|(_, failure)| failure.has_several_devices && failure.last + ALERT_FOR > now)
            .count()
    }

    pub(super) fn record(
        &self,
        service: PushService,
        registration: u64,
        outcome: &Outcome,
        now: Millis,
    ) {
        let (failing, warnings) = &mut *self.0.lock();
        let has_own_key = service.has_own_key();
        match outcome.result {
            NotificationResult::Sent | NotificationResult::Gone => _ = failing.remove(&service),
            // APNs accepts other tokens, so only this one is bad.
            _ if outcome.is_rejection && has_own_key => {}
            result => {
                if failing.len() >= MAX_SERVICES {
                    failing.retain(|_, failure| failure.last + DAY > now);
                }
                let earlier = failing.get(&service);
                if earlier.is_none() && failing.len() >= MAX_SERVICES && !has_own_key {
                    return;
                }
                // The caller logs each refusal.
                if result == NotificationResult::Failed && warnings.take(&service, 1) {
                    let (reason, advice) = (&outcome.reason, service.advice());
                    tracing::warn!(%service, reason, advice, "failed to reach a push service; retrying");
                }
                let failure = ServiceFailure {
                    count: earlier.map_or(0, |earlier| earlier.count) + 1,
                    reason: outcome.reason.clone(),
                    last: now,
                    registration,
                    has_several_devices: earlier.is_some_and(|earlier| {
                        earlier.has_several_devices || earlier.registration != registration
                    }),
                };
                failing.insert(service, failure);
            }
        }
    }
}
