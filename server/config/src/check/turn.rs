//! Validation of `[modules.turn]`.

use std::net::IpAddr;

use super::Check;
use crate::{Config, Domain};

impl Check<'_> {
    pub(super) fn turn(&mut self, config: &Config) {
        let turn = &config.modules.turn;
        if turn.relay_ports.ports().contains(&turn.port) {
            let wanted = "a range that does not contain modules.turn.port";
            self.malformed("modules.turn.relay_ports", wanted);
        }
        let is_host = |host: &str| {
            host.parse::<IpAddr>().is_ok() || !host.contains(':') && host.parse::<Domain>().is_ok()
        };
        if !turn.host.as_deref().is_none_or(is_host) {
            let wanted = "a host name or an IP address, without a port";
            self.malformed("modules.turn.host", wanted);
        }
        for (index, address) in turn.public_addresses.iter().enumerate() {
            let key = format!("modules.turn.public_addresses[{index}]");
            let mut earlier = turn.public_addresses[..index].iter();
            if address.is_unspecified()
                || address.is_multicast()
                || address.to_canonical() != *address
            {
                self.malformed(&key, "an address that leads to this node");
            } else if earlier.any(|other| other.is_ipv4() == address.is_ipv4()) {
                self.malformed(&key, "the only address of its IP version");
            }
        }
    }
}
