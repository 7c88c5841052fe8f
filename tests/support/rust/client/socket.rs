//! The connections over which a client runs.

use std::io::{self, ErrorKind, Read, Write};
use std::time::Duration;

use bytes::BytesMut;
use meerkat_net::socket::memory::MemorySocket;
use tokio::io::AsyncReadExt;

use super::{ClientError, ClientResult};

const READ_BYTES: usize = 4096;
/// How long a write waits for room in an in-memory connection.
const WRITE_TIMEOUT: Duration = Duration::from_mins(1);

pub enum Socket {
    Memory(MemorySocket),
    Tcp(tokio::net::TcpStream),
    /// Blocks the thread, so its futures are never pending and need no runtime.
    Blocking(std::net::TcpStream),
}

impl Socket {
    /// Appends input, and returns its length, which is 0 at the end. It is safe to cancel.
    pub async fn read(&mut self, unread: &mut BytesMut) -> io::Result<usize> {
        let mut buffer = vec![0; READ_BYTES];
        let length = match self {
            Socket::Memory(socket) => {
                socket.readable().await?;
                socket.try_read(&mut buffer)?
            }
            Socket::Tcp(stream) => stream.read(&mut buffer).await?,
            Socket::Blocking(stream) => stream.read(&mut buffer)?,
        };
        unread.extend_from_slice(&buffer[..length]);
        Ok(length)
    }

    pub async fn write(&self, mut bytes: &[u8]) -> ClientResult {
        while !bytes.is_empty() {
            let written = match self {
                Socket::Memory(socket) => {
                    let ready = tokio::time::timeout(WRITE_TIMEOUT, socket.writable()).await;
                    ready.map_err(|_| ClientError::TimedOut)??;
                    socket.try_write(bytes)
                }
                Socket::Tcp(stream) => {
                    stream.writable().await?;
                    stream.try_write(bytes)
                }
                Socket::Blocking(stream) => {
                    let mut stream = stream;
                    return Ok(stream.write_all(bytes)?);
                }
            };
            match written {
                Ok(length) => bytes = &bytes[length..],
                Err(error) if error.kind() == ErrorKind::WouldBlock => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }
}
