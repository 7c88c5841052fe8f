//! Staggered connection attempts (RFC 8305), so that an unresponsive host delays a connection only
//! briefly. Callers limit the total time.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use meerkat_base::task::Task;
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::timeout;

/// RFC 8305 section 5.
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);
const MAX_ADDRESSES: usize = 16;

/// Connects to `port` at the first of the addresses that responds.
pub async fn connect(addresses: Vec<SocketAddr>, port: u16) -> io::Result<TcpStream> {
    // Section 4: the address families alternate, because one of them may be broken as a whole.
    let mut ordered = Vec::new();
    let mut counts = [0, 0];
    for address in addresses {
        let count = &mut counts[usize::from(address.is_ipv6())];
        ordered.push((*count, SocketAddr::new(address.ip(), port)));
        *count += 1;
    }
    ordered.sort_by_key(|(rank, _)| *rank);
    let attempts = ordered
        .into_iter()
        .take(MAX_ADDRESSES)
        .map(|(_, address)| TcpStream::connect(address));
    let attempts: Vec<_> = attempts.collect();
    let stream = race(attempts).await?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// Starts each attempt when the one before it has failed or is slow. Returns the first success, or
/// else the last error.
pub async fn race<T, E, F>(attempts: Vec<F>) -> Result<T, E>
where
    T: Send + 'static,
    E: From<io::Error> + Send + 'static,
    F: Future<Output = Result<T, E>> + Send + 'static,
{
    let mut attempts = attempts.into_iter();
    let mut running = JoinSet::new();
    let mut failure = E::from(io::Error::other("there is no address to connect to"));
    loop {
        if let Some(attempt) = attempts.next() {
            Task::isolated("connection attempt").spawn_in(&mut running, attempt);
        }
        match timeout(ATTEMPT_DELAY, running.join_next()).await {
            Ok(Some(Ok(Ok(connected)))) => return Ok(connected),
            Ok(Some(Ok(Err(error)))) => failure = error,
            Ok(Some(Err(error))) => failure = io::Error::other(error).into(),
            Ok(None) => return Err(failure),
            Err(_) => {}
        }
    }
}
