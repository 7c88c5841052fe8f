//! The TCP connections of the HTTP client: direct, or tunnelled through a proxy with CONNECT
//! (RFC 9110 section 9.3.6).

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use hyper::header::{HeaderValue, USER_AGENT};
use hyper::{HeaderMap, Uri};
use hyper_util::client::legacy::connect::proxy::Tunnel;
use hyper_util::client::proxy::matcher::Intercept;
use hyper_util::rt::TokioIo;
use meerkat_base::future::Fut;
use socket2::{SockRef, TcpKeepalive};
use tokio::net::TcpStream;
use tower_service::Service;

use super::proxy::ProxySettings;
use super::{AddressPolicy, PRODUCT, happy_eyeballs, transport};

/// Keeps an idle connection in the tables of NAT gateways and firewalls.
const TCP_KEEPALIVE: Duration = Duration::from_mins(1);

type Stream = TokioIo<TcpStream>;

#[derive(Clone)]
pub struct Connector {
    reach: AddressPolicy,
    /// The pool may continue a connection attempt after its request has timed out.
    timeout: Duration,
    proxy: Arc<ProxySettings>,
    has_localhost_names: bool,
}

impl Connector {
    pub fn new(reach: AddressPolicy, limit: Duration) -> Connector {
        Connector {
            reach,
            timeout: limit,
            proxy: Arc::new(ProxySettings::from_environment()),
            has_localhost_names: false,
        }
    }

    /// Resolves the names under `localhost` to loopback (RFC 6761 section 6.3). Not every system
    /// does that, and the bucket host names of a local S3 server need it.
    pub fn with_localhost_names(mut self) -> Connector {
        self.has_localhost_names = true;
        self
    }

    async fn connect(self, url: Uri) -> io::Result<Stream> {
        let is_https = url.scheme_str() == Some("https");
        let host = url.host().unwrap_or_default();
        let port = url.port_u16().unwrap_or(if is_https { 443 } else { 80 });
        if let Some(proxy) = self.proxy.proxy_for(&url, port)? {
            return self.tunnel(proxy, host, port).await;
        }
        let stream = happy_eyeballs::connect(self.resolve(host).await?, port).await?;
        SockRef::from(&stream).set_tcp_keepalive(&TcpKeepalive::new().with_time(TCP_KEEPALIVE))?;
        Ok(TokioIo::new(stream))
    }

    async fn tunnel(&self, proxy: Intercept, host: &str, port: u16) -> io::Result<Stream> {
        // The proxy must not resolve a name that a user chose: it might get a private address.
        let checked = match self.reach {
            AddressPolicy::Any => None,
            AddressPolicy::Public => self
                .resolve(host)
                .await?
                .into_iter()
                .min_by_key(SocketAddr::is_ipv6),
        };
        let target = match checked {
            Some(address) => format!("https://{}", SocketAddr::new(address.ip(), port)),
            None => format!("https://{host}:{port}"),
        };
        let direct = Connector {
            reach: AddressPolicy::Any,
            timeout: self.timeout,
            proxy: Arc::default(),
            has_localhost_names: false,
        };
        let headers = HeaderMap::from_iter([(USER_AGENT, HeaderValue::from_static(PRODUCT))]);
        let mut tunnel = Tunnel::new(proxy.uri().clone(), direct).with_headers(headers);
        if let Some(authorization) = proxy.basic_auth() {
            tunnel = tunnel.with_auth(authorization.clone());
        }
        let connecting = tunnel.call(target.parse::<Uri>().map_err(io::Error::other)?);
        connecting.await.map_err(|error| {
            io::Error::other(format!("proxy {}: {}", proxy.uri(), transport(error)))
        })
    }

    async fn resolve(&self, host: &str) -> io::Result<Vec<SocketAddr>> {
        match host.trim_matches(['[', ']']).parse::<IpAddr>() {
            Ok(address) => Ok(vec![SocketAddr::new(address, 0)]),
            Err(_)
                if self.has_localhost_names
                    && host.trim_end_matches('.').ends_with(".localhost") =>
            {
                Ok(vec![
                    (Ipv4Addr::LOCALHOST, 0).into(),
                    (Ipv6Addr::LOCALHOST, 0).into(),
                ])
            }
            Err(_) => self.reach.addresses(host).await,
        }
    }
}

impl Service<Uri> for Connector {
    type Response = Stream;
    type Error = io::Error;
    type Future = Fut<'static, io::Result<Stream>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, url: Uri) -> Self::Future {
        let connector = self.clone();
        Box::pin(
            async move { tokio::time::timeout(connector.timeout, connector.connect(url)).await? },
        )
    }
}
