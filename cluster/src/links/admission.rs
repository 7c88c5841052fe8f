//! Admission checks, which decide whether two authenticated nodes may establish a link.

use rustls::pki_types::CertificateDer;

use super::Inner;
use super::certificate::is_for;
use super::hello::{Hello, Kind, NodeInfo, common_version};
use super::proof::Prover;
use super::reason::Reason;
use crate::NodeId;

impl Inner {
    /// Checks the peer of an incoming connection, and returns the wire version to use.
    pub(super) fn check_incoming(
        &self,
        hello: &Hello,
        certificate: Option<&CertificateDer<'_>>,
    ) -> Result<u8, Reason> {
        let version = self.check(&hello.speaker, certificate)?;
        if hello.kind == Kind::Probe {
            return Ok(version);
        }
        let Some(here) = self.id() else {
            return Err(Reason::NotReady);
        };
        match hello.speaker.id {
            None => Err(Reason::Malformed),
            Some(id) if id == here => Err(Reason::TakenId),
            Some(_) if hello.to.is_some_and(|to| to != here) => Err(Reason::OtherNode),
            Some(_) if self.handlers().is_none() => Err(Reason::NotReady),
            Some(_) => Ok(version),
        }
    }

    /// Checks the peer of an outgoing connection, and returns the wire version to use.
    pub(super) fn check_outgoing(
        &self,
        speaker: &NodeInfo,
        hello: &Hello,
        certificate: Option<&CertificateDer<'_>>,
    ) -> Result<u8, Reason> {
        let version = self.check(speaker, certificate)?;
        if hello.to.is_some() && hello.to != speaker.id {
            Err(Reason::OtherNode)
        } else {
            Ok(version)
        }
    }

    fn check(
        &self,
        speaker: &NodeInfo,
        certificate: Option<&CertificateDer<'_>>,
    ) -> Result<u8, Reason> {
        let version =
            common_version(self.versions(), speaker.versions).ok_or(Reason::NoCommonVersion)?;
        let is_named = certificate.is_some_and(|certificate| is_for(certificate, &speaker.name));
        if matches!(self.prover, Prover::Certificates) && !is_named {
            return Err(Reason::OtherName);
        }
        let (here, cluster) = self.id_and_cluster.read().clone();
        if cluster.is_some() && speaker.cluster.is_some() && cluster != speaker.cluster {
            return Err(Reason::OtherCluster);
        }
        match speaker.id {
            Some(id) if self.removed.lock().contains(&id) => Err(Reason::Removed),
            Some(id) if self.is_taken(id, here, &speaker.name) => Err(Reason::TakenId),
            _ => Ok(version),
        }
    }

    /// Returns whether `id` belongs to a node with a different name.
    fn is_taken(&self, id: NodeId, here: Option<NodeId>, name: &str) -> bool {
        if here == Some(id) {
            return name != self.name;
        }
        let known = self
            .find_peer(id)
            .and_then(|peer_link| peer_link.name(&self.bounds));
        known.is_some_and(|known| known != name)
    }
}
