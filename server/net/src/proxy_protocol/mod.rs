//! The PROXY protocol, versions 1 and 2 (HAProxy's proxy-protocol.txt), which conveys a
//! connection's original source address.
//!
//! Only configured proxies are trusted, and they must send the header. From any other peer, a
//! header is ordinary data and fails as an invalid stream.
//!
//! The `proxy-header` crate is not used because it accepts malformed ports and wrong checksums, and
//! rejects LOCAL headers whose family must be ignored.
//!
//! | version 1 | meaning |
//! |---|---|
//! | `PROXY TCP4 192.0.2.1 192.0.2.2 40000 5222\r\n` | source, destination, their ports; or `TCP6` |
//! | `PROXY UNKNOWN ...\r\n` | the source is unknown |
//!
//! | version 2, bytes | meaning |
//! |---|---|
//! | 12 | signature |
//! | 1 | 0x20 LOCAL (the proxy's own connection), 0x21 PROXY |
//! | 1 | 0x00 unspecified, 0x11 TCP over IPv4, 0x21 TCP over IPv6, 0x31 a Unix stream |
//! | 2 | length of the rest, big-endian |
//! | 12 or 36 | source, destination, their ports |
//! | n | type (1), length (2), value, repeated |

mod checksum;
#[cfg(test)]
mod tests;

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use meerkat_config::Network;
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::time::timeout;

/// The timeout for the header. A proxy sends it in its first segment.
const HEADER_TIMEOUT: Duration = Duration::from_secs(5);

const SIGNATURE_V1: &[u8] = b"PROXY ";
const SIGNATURE_V2: &[u8; 12] = b"\r\n\r\n\0\r\nQUIT\n";
/// The maximum line length, including CRLF (section 2.1).
const LINE_MAX_BYTES: usize = 107;
/// The maximum length after the first 16 bytes of version 2: the addresses and the TLVs, such as
/// TLS details.
const REST_MAX_BYTES: usize = 4096;

/// The length of the first read. Every header is at least this long.
const BEGIN_BYTES: usize = SIGNATURE_V2.len();

/// The reason for rejecting a connection from a trusted proxy.
#[derive(Debug, thiserror::Error)]
pub enum ProxyError {
    /// The header did not arrive in time.
    #[error("timed out waiting for the PROXY header")]
    TimedOut,
    /// The proxy closed the connection before the header was complete.
    #[error("the connection was closed before the PROXY header was complete")]
    Closed,
    /// The connection failed.
    #[error("the connection failed before the PROXY header: {0}")]
    Io(io::Error),
    /// The connection did not start with a header.
    #[error("a trusted proxy connected without a PROXY header")]
    Missing,
    /// The header exceeds the maximum length.
    #[error("the PROXY header is too long")]
    TooLong,
    /// The version, command, family or protocol is unknown, or does not describe a TCP connection.
    #[error("the PROXY header does not describe a TCP connection")]
    Unsupported,
    /// The header violates the protocol.
    #[error("the PROXY header is malformed")]
    Malformed,
    /// The checksum does not match the header.
    #[error("the PROXY header has a wrong checksum")]
    Checksum,
}

impl From<io::Error> for ProxyError {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::UnexpectedEof => ProxyError::Closed,
            _ => ProxyError::Io(error),
        }
    }
}

/// Reads the header if the peer is a trusted proxy, and returns the stream with the client's
/// address. Consumes no bytes after the header.
pub async fn receive(
    mut stream: TcpStream,
    peer: SocketAddr,
    proxies: &[Network],
) -> Result<(TcpStream, SocketAddr), ProxyError> {
    if !proxies.iter().any(|proxy| proxy.contains(peer.ip())) {
        return Ok((stream, peer));
    }
    let source = timeout(HEADER_TIMEOUT, read_header(&mut stream))
        .await
        .map_err(|_| ProxyError::TimedOut)??;
    Ok((stream, source.unwrap_or(peer)))
}

/// Returns the source address, or `None` if the connection is the proxy's own or the source is
/// unknown.
async fn read_header(stream: &mut TcpStream) -> Result<Option<SocketAddr>, ProxyError> {
    let mut begin = [0; BEGIN_BYTES];
    let mut filled = 0;
    while filled < BEGIN_BYTES {
        match stream.read(&mut begin[filled..]).await? {
            0 => return Err(ProxyError::Closed),
            read => filled += read,
        }
        // Fail as soon as the data cannot be a header.
        if !may_begin(&begin[..filled]) {
            return Err(ProxyError::Missing);
        }
    }
    if begin == *SIGNATURE_V2 {
        read_v2(stream).await
    } else {
        read_v1(stream, &begin).await
    }
}

fn may_begin(bytes: &[u8]) -> bool {
    let agree = |signature: &[u8]| {
        bytes
            .iter()
            .zip(signature)
            .all(|(byte, wanted)| byte == wanted)
    };
    agree(SIGNATURE_V1) || agree(SIGNATURE_V2)
}

async fn read_v1(stream: &mut TcpStream, begin: &[u8]) -> Result<Option<SocketAddr>, ProxyError> {
    let mut line = begin.to_vec();
    // Peek before reading, so that no bytes after the line are consumed.
    while line.last() != Some(&b'\n') {
        let mut seen = [0; LINE_MAX_BYTES];
        let room = LINE_MAX_BYTES - line.len();
        if room == 0 {
            return Err(ProxyError::TooLong);
        }
        let length = stream.peek(&mut seen[..room]).await?;
        let seen = &mut seen[..length];
        let take = seen
            .iter()
            .position(|byte| *byte == b'\n')
            .map_or(length, |end| end + 1);
        if take == 0 {
            return Err(ProxyError::Closed);
        }
        stream.read_exact(&mut seen[..take]).await?;
        line.extend_from_slice(&seen[..take]);
    }
    parse_v1(&line)
}

async fn read_v2(stream: &mut TcpStream) -> Result<Option<SocketAddr>, ProxyError> {
    let mut fixed = [0; 4];
    stream.read_exact(&mut fixed).await?;
    let length = usize::from(u16::from_be_bytes([fixed[2], fixed[3]]));
    if length > REST_MAX_BYTES {
        return Err(ProxyError::TooLong);
    }
    let mut header = [&SIGNATURE_V2[..], &fixed].concat();
    let begin = header.len();
    header.resize(begin + length, 0);
    stream.read_exact(&mut header[begin..]).await?;
    parse_v2(&header)
}

/// Parses a version 1 line, including its CRLF.
fn parse_v1(line: &[u8]) -> Result<Option<SocketAddr>, ProxyError> {
    let line = line.strip_suffix(b"\r\n").ok_or(ProxyError::Malformed)?;
    let line = String::from_utf8_lossy(line);
    let words: Vec<&str> = line.split(' ').collect();
    match words[..] {
        // Section 2.1: the rest of the line is ignored.
        [_, "UNKNOWN", ..] => Ok(None),
        [
            _,
            family,
            source,
            destination,
            source_port,
            destination_port,
        ] => {
            address(family, destination)?;
            port(destination_port)?;
            Ok(Some(SocketAddr::new(
                address(family, source)?,
                port(source_port)?,
            )))
        }
        _ => Err(ProxyError::Malformed),
    }
}

fn address(family: &str, text: &str) -> Result<IpAddr, ProxyError> {
    match family {
        "TCP4" => text
            .parse()
            .map(IpAddr::V4)
            .map_err(|_| ProxyError::Malformed),
        "TCP6" => text
            .parse()
            .map(IpAddr::V6)
            .map_err(|_| ProxyError::Malformed),
        _ => Err(ProxyError::Unsupported),
    }
}

/// Parses a port: decimal, without leading zeros or a sign (section 2.1).
fn port(text: &str) -> Result<u16, ProxyError> {
    let is_plain =
        text.bytes().all(|byte| byte.is_ascii_digit()) && (text == "0" || !text.starts_with('0'));
    text.parse()
        .ok()
        .filter(|_| is_plain)
        .ok_or(ProxyError::Malformed)
}

/// Parses a complete version 2 header whose signature and length have been checked.
fn parse_v2(header: &[u8]) -> Result<Option<SocketAddr>, ProxyError> {
    let [command, family, _, _, rest @ ..] = &header[SIGNATURE_V2.len()..] else {
        return Err(ProxyError::Malformed);
    };
    match command {
        // Section 2.2: the content of a LOCAL header is ignored.
        0x20 => return Ok(None),
        0x21 => {}
        _ => return Err(ProxyError::Unsupported),
    }
    let (source, values) = match family {
        0x00 => return Ok(None),
        0x11 => {
            let (addresses, values) = rest
                .split_first_chunk::<12>()
                .ok_or(ProxyError::Malformed)?;
            let [a, b, c, d, _, _, _, _, port_high, port_low, _, _] = *addresses;
            let source = IpAddr::from(Ipv4Addr::new(a, b, c, d));
            (
                Some((source, u16::from_be_bytes([port_high, port_low]))),
                values,
            )
        }
        0x21 => {
            let (addresses, values) = rest
                .split_first_chunk::<36>()
                .ok_or(ProxyError::Malformed)?;
            let (source, rest) = addresses
                .split_first_chunk::<16>()
                .ok_or(ProxyError::Malformed)?;
            let port = u16::from_be_bytes([rest[16], rest[17]]);
            (Some((IpAddr::from(Ipv6Addr::from(*source)), port)), values)
        }
        // A Unix socket client is on the proxy's machine, so the proxy's address applies.
        0x31 => (None, rest.get(216..).ok_or(ProxyError::Malformed)?),
        _ => return Err(ProxyError::Unsupported),
    };
    checksum::verify(header, values)?;
    Ok(source.map(|(address, port)| SocketAddr::new(address, port)))
}
