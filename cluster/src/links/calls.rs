//! Calls: requests of the application, each on a connection of its own for as long as it lasts.
//!
//! They carry large transfers without delaying Raft or peer messages. A caller needs the cluster's
//! credentials, but no node id and no cluster identity, so that it can ask for both.
//!
//! ```text
//! request, response: length (4 bytes) | bytes
//! ```

use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};

use super::handshake::EstablishedLink;
use super::hello::ConnectionKind;
use super::socket::Channel;
use super::{ConnectError, Inner, Links, connecting};
use crate::Fut;

/// The maximum size of a request or a response.
pub const CALL_MAX_BYTES: usize = 8 << 20;
/// The maximum number of incoming connections. Further ones are closed.
const SERVED_MAX: usize = 128;
/// The maximum number of outgoing connections that are kept for reuse.
const IDLE_MAX: usize = 16;
/// How long an outgoing connection is reused. Its peer waits much longer for the next request.
const REUSE_FOR: Duration = Duration::from_secs(2);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The receiver of calls.
pub trait CallHandler: Send + Sync + 'static {
    /// Returns the response. `cluster` is the identity that the caller presented, which has not
    /// been checked.
    fn answer(self: Arc<Self>, cluster: Option<Bytes>, request: Bytes) -> Fut<'static, Bytes>;
}

pub(super) struct Calls {
    pub handler: RwLock<Option<Arc<dyn CallHandler>>>,
    served: Semaphore,
    idle: Mutex<Vec<IdleConnection>>,
}

struct IdleConnection {
    address: String,
    /// The cluster identity that this node presented in the handshake.
    cluster: Option<Bytes>,
    since: Instant,
    channel: Channel,
}

impl Default for Calls {
    fn default() -> Calls {
        Calls {
            handler: RwLock::default(),
            served: Semaphore::new(SERVED_MAX),
            idle: Mutex::default(),
        }
    }
}

impl Links {
    /// Sets the receiver of calls. Until then they are refused with `Reason::NotReady`.
    pub fn serve_calls(&self, handler: Arc<dyn CallHandler>) {
        *self.inner.calls.handler.write() = Some(handler);
    }

    /// Sends a request to the node at `HOST:PORT`, and returns its response. After an error, the
    /// request may or may not have been executed.
    pub fn call<'a>(
        &'a self,
        address: &'a str,
        request: Bytes,
        limit: Duration,
    ) -> Fut<'a, Result<Bytes, ConnectError>> {
        Box::pin(async move {
            let timed_out = |_| Err(ConnectError::Unreachable("timed out".into()));
            let calling = call(&self.inner, address, &request, limit);
            timeout(limit, calling).await.unwrap_or_else(timed_out)
        })
    }
}

async fn call(
    inner: &Inner,
    address: &str,
    request: &[u8],
    limit: Duration,
) -> Result<Bytes, ConnectError> {
    let cluster = inner.id_and_cluster.read().1.clone();
    let reused = {
        let mut idle = inner.calls.idle.lock();
        idle.retain(|idle| idle.since.elapsed() < REUSE_FOR && idle.cluster == cluster);
        let found = idle.iter().position(|idle| idle.address == address);
        found.map(|at| idle.swap_remove(at).channel)
    };
    let mut channel = match reused {
        Some(channel) => channel,
        None => {
            let connecting = connecting::connect(inner, address, ConnectionKind::Call, None, limit);
            connecting.await?.channel
        }
    };
    write(&mut channel, request).await?;
    let response = read(&mut channel).await?;
    let mut idle = inner.calls.idle.lock();
    if idle.len() < IDLE_MAX {
        idle.push(IdleConnection {
            address: address.to_owned(),
            cluster,
            since: Instant::now(),
            channel,
        });
    }
    Ok(response)
}

/// Answers the requests of one connection until it closes or is idle.
pub(super) async fn serve(inner: Arc<Inner>, mut link: EstablishedLink, from: IpAddr) {
    let Ok(_permit) = inner.calls.served.try_acquire() else {
        return;
    };
    while let Ok(Ok(request)) = timeout(REQUEST_TIMEOUT, read(&mut link.channel)).await {
        // An idle connection must not outlast the reason for its admission.
        let checking = inner.check_policy(&link.node_info, from);
        if timeout(inner.bounds.handshake, checking).await != Ok(Ok(())) {
            return;
        }
        let Some(handler) = inner.calls.handler.read().clone() else {
            return;
        };
        let cluster = link.node_info.cluster.clone();
        let response = handler.answer(cluster, request).await;
        let written = timeout(REQUEST_TIMEOUT, write(&mut link.channel, &response)).await;
        if !matches!(written, Ok(Ok(()))) {
            return;
        }
    }
}

async fn write(channel: &mut Channel, message: &[u8]) -> io::Result<()> {
    channel.write_u32(checked(message.len())? as u32).await?;
    channel.write_all(message).await?;
    channel.flush().await
}

async fn read(channel: &mut Channel) -> io::Result<Bytes> {
    let mut message = vec![0; checked(channel.read_u32().await? as usize)?];
    channel.read_exact(&mut message).await?;
    Ok(message.into())
}

fn checked(length: usize) -> io::Result<usize> {
    if length > CALL_MAX_BYTES {
        return Err(io::Error::other("the call's message is too large"));
    }
    Ok(length)
}
