//! Checks the built-in TURN server by creating an allocation.

use std::net::SocketAddr;
use std::time::Duration;

use meerkat_base::finding::Finding;
use meerkat_net::dns::is_public;
use meerkat_net::tls::is_public_name;
use meerkat_node::Node;
use meerkat_services::turn::{Holder, RelayReport, Turn};
use meerkat_transport::turn::is_local;
use meerkat_transport::turn::probe::{self, ProbeError};
use tokio::time::timeout;

use super::listeners::local_address;

const CHECK: &str = "turn";
const TIMEOUT: Duration = Duration::from_secs(3);
/// The share of the relay ports from which more are advised.
const BUSY_PERCENT: usize = 80;
/// RFC 8656 section 19.
const INSUFFICIENT_CAPACITY: u16 = 508;
const MORE_PORTS: &str = "widen modules.turn.relay_ports, open them in the firewall, and restart";
const OWN_ADDRESS: &str =
    "set modules.turn.host to a name or address that leads to this node from the internet";

pub(super) async fn diagnose(node: &Node) -> Option<Finding> {
    let turn = node.turn.as_deref()?;
    // The operator may have created the DNS record since the last lookup.
    if turn.report().addresses.error.is_some()
        && let Some(relay) = node.relay.get()
    {
        let _ = timeout(TIMEOUT, relay.refresh_addresses()).await;
    }
    let report = turn.report();
    if let Some(error) = &report.addresses.error {
        return Some(if report.addresses.relay.is_empty() {
            Finding::failed(CHECK, error.clone(), OWN_ADDRESS)
        } else {
            Finding::warning(CHECK, error.clone(), OWN_ADDRESS)
        });
    }
    let holder = Holder::without_account(node.config().general.hosts.first()?, "doctor")?;
    let credentials = turn.key.issue(&holder, node.router.now() / 1000 + 60)?;
    let server = local_address(turn.listening.get()?.address);
    let allocated = timeout(TIMEOUT, probe::allocate(server, &credentials)).await;
    let firewall = format!("allow UDP port {} in this machine's firewall", report.port);
    Some(match allocated {
        Ok(Ok(relayed)) => {
            let public = SocketAddr::new(relayed.ip(), report.port);
            let is_reachable = is_local(public.ip()).unwrap_or(false)
                || matches!(
                    timeout(TIMEOUT, probe::allocate(public, &credentials)).await,
                    Ok(Ok(_))
                );
            assess(node, turn, &report, relayed, is_reachable)
        }
        Ok(Err(ProbeError::Refused(INSUFFICIENT_CAPACITY))) => Finding::failed(
            CHECK,
            "no relay port is free, or the node is out of memory or file descriptors",
            MORE_PORTS,
        ),
        Ok(Err(error @ ProbeError::Refused(_))) => {
            Finding::failed(CHECK, format!("an allocation failed: {error}"), OWN_ADDRESS)
        }
        Ok(Err(error)) => Finding::failed(CHECK, format!("{server}: {error}"), firewall),
        Err(_) => Finding::failed(CHECK, format!("{server} did not respond"), firewall),
    })
}

fn assess(
    node: &Node,
    turn: &Turn,
    report: &RelayReport,
    relayed: SocketAddr,
    is_reachable: bool,
) -> Finding {
    let (host, used, ports) = (&report.host, report.allocations, report.relay_ports.len());
    let seen = format!(
        "{host} relays at {}; {used} of {ports} ports in use",
        relayed.ip()
    );
    let shares_ports = |other: &RelayReport| {
        let mut own = report.relay_ports.clone();
        other.addresses.relay.contains(&relayed.ip())
            && own.any(|port| other.relay_ports.contains(&port))
    };
    if turn.other_nodes.load().values().any(shares_ports) {
        let advice = "give each node its own modules.turn.host and public address";
        Finding::failed(
            CHECK,
            format!("{seen}; another node has the same address"),
            advice,
        )
    } else if !is_public(relayed.ip()) && is_public_name(host) {
        Finding::warning(
            CHECK,
            format!("{seen}; that address is not public"),
            OWN_ADDRESS,
        )
    } else if !is_reachable {
        let advice = "check that modules.turn.host leads to this node, and that its UDP ports are \
                      forwarded; some routers cannot reach their own public address from inside";
        Finding::warning(
            CHECK,
            format!("{seen}; that address did not respond"),
            advice,
        )
    } else if used * 100 >= ports * BUSY_PERCENT {
        Finding::warning(CHECK, seen, MORE_PORTS)
    } else if report.tls_port.is_some() && !node.tls.covers(host) {
        let advice = "add that name to a certificate, or set modules.turn.host to a served domain";
        Finding::warning(
            CHECK,
            format!("{seen}; no certificate has that name"),
            advice,
        )
    } else {
        Finding::ok(CHECK, seen)
    }
}
