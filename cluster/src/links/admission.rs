//! Admission checks, which decide whether two authenticated nodes may establish a link.

use std::net::IpAddr;

use rustls::pki_types::CertificateDer;

use super::Inner;
use super::certificate::is_for;
use super::hello::{ConnectionKind, Hello, NodeInfo, common_version};
use super::proof::Prover;
use super::reason::Reason;
use crate::{Fut, NodeId};

/// The application's check of peers, for credentials that are not secret.
pub trait PeerPolicy: Send + Sync {
    /// Checks a peer that has not presented this cluster's identity. `name` is only its claim.
    /// `is_in_cluster` means that this node has an identity, which an admitted peer learns.
    fn check<'a>(
        &'a self,
        name: &'a str,
        address: IpAddr,
        is_in_cluster: bool,
    ) -> Fut<'a, Result<(), Reason>>;
}

impl Inner {
    /// Applies the [`PeerPolicy`], if there is one.
    pub(super) async fn check_policy(&self, peer: &NodeInfo, from: IpAddr) -> Result<(), Reason> {
        let identity = || self.id_and_cluster.read().1.clone();
        let (Some(policy), own) = (&self.policy, identity()) else {
            return Ok(());
        };
        if own.is_some() && own == peer.cluster {
            return Ok(());
        }
        policy.check(&peer.name, from, own.is_some()).await?;
        // The verdict does not cover a cluster that this node has entered meanwhile.
        (identity() == own).then_some(()).ok_or(Reason::NotReady)
    }

    /// Checks the peer of an incoming connection, and returns the wire version to use.
    pub(super) fn check_incoming(
        &self,
        hello: &Hello,
        certificate: Option<&CertificateDer<'_>>,
    ) -> Result<u8, Reason> {
        if hello.kind == ConnectionKind::Call {
            let version = self.check_credentials(&hello.node_info, certificate)?;
            let is_served = self.calls.handler.read().is_some();
            return is_served.then_some(version).ok_or(Reason::NotReady);
        }
        let version = self.check(&hello.node_info, certificate)?;
        if hello.kind == ConnectionKind::Probe {
            return Ok(version);
        }
        let Some(own_id) = self.id() else {
            return Err(Reason::NotReady);
        };
        match hello.node_info.id {
            None => Err(Reason::Malformed),
            Some(id) if id == own_id => Err(Reason::TakenId),
            Some(_) if hello.to.is_some_and(|to| to != own_id) => Err(Reason::OtherNode),
            Some(_) if self.handlers().is_none() => Err(Reason::NotReady),
            // A clone must not displace its original. A node that has restarted tries again.
            Some(id) if self.runs_elsewhere(id, &hello.node_info) => Err(Reason::NotReady),
            Some(_) => Ok(version),
        }
    }

    /// Checks the peer of an outgoing connection, and returns the wire version to use.
    pub(super) fn check_outgoing(
        &self,
        node_info: &NodeInfo,
        hello: &Hello,
        certificate: Option<&CertificateDer<'_>>,
    ) -> Result<u8, Reason> {
        if hello.kind == ConnectionKind::Call {
            return self.check_credentials(node_info, certificate);
        }
        let version = self.check(node_info, certificate)?;
        if hello.to.is_some() && hello.to != node_info.id {
            Err(Reason::OtherNode)
        } else {
            Ok(version)
        }
    }

    fn check_credentials(
        &self,
        node_info: &NodeInfo,
        certificate: Option<&CertificateDer<'_>>,
    ) -> Result<u8, Reason> {
        let version = match common_version(self.versions(), node_info.versions) {
            // A starting node without an id has not read the cluster version from its log yet.
            Err(Reason::Unfinished) if node_info.id.is_none() => *self.supported.start(),
            common => common?,
        };
        let is_named = certificate.is_some_and(|certificate| is_for(certificate, &node_info.name));
        if matches!(self.prover, Prover::Certificates) && !is_named {
            return Err(Reason::OtherName);
        }
        Ok(version)
    }

    fn check(
        &self,
        node_info: &NodeInfo,
        certificate: Option<&CertificateDer<'_>>,
    ) -> Result<u8, Reason> {
        let version = self.check_credentials(node_info, certificate)?;
        let (own_id, cluster) = self.id_and_cluster.read().clone();
        if cluster.is_some() && node_info.cluster.is_some() && cluster != node_info.cluster {
            return Err(Reason::OtherCluster);
        }
        match node_info.id {
            Some(id) if self.removed.lock().contains(&id) => Err(Reason::Removed),
            Some(id) if self.is_taken(id, own_id, &node_info.name) => Err(Reason::TakenId),
            _ => Ok(version),
        }
    }

    fn runs_elsewhere(&self, id: NodeId, caller: &NodeInfo) -> bool {
        let link = self.find_peer(id);
        link.is_some_and(|link| link.has_other_process(caller.incarnation, &self.bounds))
    }

    /// Returns whether `id` belongs to a node with a different name.
    fn is_taken(&self, id: NodeId, own_id: Option<NodeId>, name: &str) -> bool {
        if own_id == Some(id) {
            return name != self.name;
        }
        let known = self
            .find_peer(id)
            .and_then(|peer_link| peer_link.name(&self.bounds));
        known.is_some_and(|known| known != name)
    }
}
