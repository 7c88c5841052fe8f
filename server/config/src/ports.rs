//! The TCP ports of a configuration, and the effect on a start if one is taken.

use std::net::SocketAddr;

use crate::{Config, Listen};

/// A port that the server binds when it starts.
pub struct ConfiguredPort {
    /// The listener's name, such as `c2s`.
    pub kind: &'static str,
    /// The configuration key that sets the port.
    pub key: String,
    /// The address and port.
    pub address: SocketAddr,
    /// The consequence of a failure to bind it.
    pub need: PortNeed,
}

/// The effect on a start if a port cannot be bound.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PortNeed {
    /// It fails.
    Required,
    /// It continues if another program has the port, and binds it once it is free.
    Awaited,
    /// It continues without the listener, which the operator has not configured.
    Optional,
}

/// Returns every port of a configuration. The configuration alone does not show whether the node
/// `is_in_cluster`: the cookie can come from a variable.
pub fn configured_ports(config: &Config, is_in_cluster: bool) -> Vec<ConfiguredPort> {
    let (listen, default) = (&config.listen, Listen::default());
    let optional_if = |is_default| {
        if is_default {
            PortNeed::Optional
        } else {
            PortNeed::Required
        }
    };
    let mut ports = Vec::new();
    let mut add = |kind, index: usize, ip, port, need| {
        ports.push(ConfiguredPort {
            kind,
            key: format!("listen.{kind}[{index}].port"),
            address: SocketAddr::new(ip, port),
            need,
        });
    };
    for (index, at) in listen.c2s.iter().enumerate() {
        add("c2s", index, at.ip, at.port, PortNeed::Required);
    }
    for (index, at) in listen.http.iter().enumerate() {
        let need = if at.redirect {
            PortNeed::Awaited
        } else {
            PortNeed::Required
        };
        add("http", index, at.ip, at.port, need);
    }
    for (index, at) in listen.metrics.iter().enumerate() {
        add(
            "metrics",
            index,
            at.ip,
            at.port,
            optional_if(at.is_optional()),
        );
    }
    for (index, at) in listen.s2s.iter().enumerate() {
        add(
            "s2s",
            index,
            at.ip,
            at.port,
            optional_if(listen.s2s == default.s2s),
        );
    }
    for (index, at) in listen.component.iter().enumerate() {
        add(
            "component",
            index,
            at.ip,
            at.port,
            optional_if(listen.component == default.component),
        );
    }
    for (index, at) in listen.admin.iter().enumerate() {
        add(
            "admin",
            index,
            at.ip,
            at.port,
            optional_if(listen.admin == default.admin),
        );
    }
    let required = |kind, key: &str, address| ConfiguredPort {
        kind,
        key: key.to_owned(),
        address,
        need: PortNeed::Required,
    };
    let proxy = &config.modules.proxy;
    if proxy.enabled {
        ports.push(required(
            "proxy",
            "modules.proxy.port",
            SocketAddr::new(proxy.ip, proxy.port),
        ));
    }
    let turn = &config.modules.turn;
    if turn.enabled {
        let address = |port| SocketAddr::new(turn.ip, port);
        ports.push(required("turn", "modules.turn.port", address(turn.port)));
        let tls = turn.tls_port().map(address);
        ports.extend(tls.map(|address| required("turn", "modules.turn.tls_port", address)));
    }
    let cluster = is_in_cluster.then_some(config.cluster.listen);
    ports.extend(cluster.map(|address| required("cluster port", "cluster.listen", address)));
    ports
}
