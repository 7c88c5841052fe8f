//! The TCP ports of a configuration, and the effect on a start if one is taken.

use std::net::SocketAddr;

use meerkat_base::string_enum;

use crate::{Config, Listen};

string_enum! {
    /// The purpose of a port. Of two equal ports, the later one in this order is the duplicate.
    pub enum PortKind {
        C2s = "c2s",
        S2s = "s2s",
        Component = "component",
        Http = "http",
        Admin = "admin",
        Metrics = "metrics",
        Proxy = "proxy",
        Turn = "turn",
        Cluster = "cluster port",
    }
}

/// A port that the server binds when it starts.
pub struct ConfiguredPort {
    /// The listener that binds it.
    pub kind: PortKind,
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
    let need_if = |applies, need| if applies { need } else { PortNeed::Required };
    let mut ports = Vec::new();
    let mut add = |kind: PortKind, index: usize, ip, port, need| {
        ports.push(ConfiguredPort {
            kind,
            key: format!("listen.{kind}[{index}].port"),
            address: SocketAddr::new(ip, port),
            need,
        });
    };
    for (index, at) in listen.c2s.iter().enumerate() {
        add(PortKind::C2s, index, at.ip, at.port, PortNeed::Required);
    }
    for (index, at) in listen.http.iter().enumerate() {
        // A shared port is bound once, and is listed under its client listener.
        if listen.shared_ports().any(|shared| shared.http == index) {
            continue;
        }
        let need = need_if(at.redirect, PortNeed::Awaited);
        add(PortKind::Http, index, at.ip, at.port, need);
    }
    for (index, at) in listen.metrics.iter().enumerate() {
        let need = need_if(at.is_optional(), PortNeed::Optional);
        add(PortKind::Metrics, index, at.bound_ip(), at.port, need);
    }
    for (index, at) in listen.s2s.iter().enumerate() {
        let need = need_if(listen.s2s == default.s2s, PortNeed::Optional);
        add(PortKind::S2s, index, at.ip, at.port, need);
    }
    for (index, at) in listen.component.iter().enumerate() {
        let need = need_if(listen.component == default.component, PortNeed::Optional);
        add(PortKind::Component, index, at.ip, at.port, need);
    }
    for (index, at) in listen.admin.iter().enumerate() {
        let need = need_if(listen.admin == default.admin, PortNeed::Optional);
        add(PortKind::Admin, index, at.ip, at.port, need);
    }
    let mut require = |kind, key: &str, address| {
        ports.push(ConfiguredPort {
            kind,
            key: key.to_owned(),
            address,
            need: PortNeed::Required,
        });
    };
    let proxy = &config.modules.proxy;
    if proxy.enabled {
        let address = SocketAddr::new(proxy.ip, proxy.port);
        require(PortKind::Proxy, "modules.proxy.port", address);
    }
    let turn = &config.modules.turn;
    if turn.enabled {
        let address = |port| SocketAddr::new(turn.ip, port);
        require(PortKind::Turn, "modules.turn.port", address(turn.port));
        if let Some(port) = turn.tls_port() {
            require(PortKind::Turn, "modules.turn.tls_port", address(port));
        }
    }
    if is_in_cluster {
        require(PortKind::Cluster, "cluster.listen", config.cluster.listen);
    }
    ports
}
