//! A TCP proxy on loopback that injects network faults: it drops a reply, truncates or delays a
//! request, or stops responding.

use std::collections::VecDeque;
use std::io;
use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Mutex};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::watch;
use tokio::task::{JoinHandle, JoinSet};

/// Proxies have a runtime of their own, so that blocking tests can use them too.
static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| {
    Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .expect("failed to build the runtime")
});

pub struct Proxy {
    port: u16,
    shared: Arc<Shared>,
    task: JoinHandle<()>,
}

/// How the proxy handles new connections. A change to `Closed` closes open connections; any other
/// change stalls them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Route {
    /// Forward to this loopback port.
    To(u16),
    /// Accept connections but never respond, like a failed host.
    Silent,
    Closed,
}

/// A fault that affects one request. Afterwards its connection is half-open: the server's end is
/// never closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// The server gets the request, and the client no reply.
    SwallowReply,
    /// The server gets the request without its last bytes.
    Truncate(usize),
    /// The server gets the request only after [`Trap::release`].
    Delay,
}

/// A handle to an armed fault.
pub struct Trap(watch::Sender<Stage>);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd)]
enum Stage {
    Armed,
    Triggered,
    Released,
    Answered,
}

struct Shared {
    route: watch::Sender<Route>,
    /// These override `route`, for one new connection each.
    next_routes: Mutex<VecDeque<Route>>,
    armed: Mutex<Option<Armed>>,
    /// Unless empty, these ports replace that of `Route::To`.
    redirects: Mutex<Vec<u16>>,
    forwarded: AtomicUsize,
}

struct Armed {
    earlier: Vec<u8>,
    marker: Vec<u8>,
    fault: Fault,
    then: Option<Route>,
    stage: watch::Sender<Stage>,
}

impl Proxy {
    pub fn start(target: u16) -> Proxy {
        let listener =
            std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("failed to bind a port");
        listener
            .set_nonblocking(true)
            .expect("failed to set non-blocking mode");
        let port = listener.local_addr().expect("the listener is bound").port();
        let shared = Arc::new(Shared {
            route: watch::Sender::new(Route::To(target)),
            next_routes: Mutex::default(),
            armed: Mutex::default(),
            redirects: Mutex::default(),
            forwarded: AtomicUsize::new(0),
        });
        Proxy {
            port,
            task: RUNTIME.spawn(accept(listener, shared.clone())),
            shared,
        }
    }

    /// Returns `url` with the target's port replaced by the proxy's.
    pub fn url(&self, url: &str) -> String {
        let Route::To(target) = *self.shared.route.borrow() else {
            panic!("the proxy has no target")
        };
        url.replacen(&format!(":{target}"), &format!(":{}", self.port), 1)
    }

    pub fn route(&self, route: Route) {
        self.shared.route.send_replace(route);
    }

    /// Uses each of these routes for one of the next connections. Open connections keep working.
    pub fn route_next(&self, routes: &[Route]) {
        let mut next = self.shared.next_routes.lock().expect("not poisoned");
        next.extend(routes);
    }

    /// Returns the number of routes from `route_next` that no connection has used yet.
    pub fn unused_routes(&self) -> usize {
        self.shared.next_routes.lock().expect("not poisoned").len()
    }

    /// Forwards new connections to these ports in turn. Open connections keep working, as they do
    /// when a DNS name moves.
    pub fn redirect(&self, ports: &[u16]) {
        *self.shared.redirects.lock().expect("not poisoned") = ports.to_vec();
    }

    /// Returns the number of connections that were forwarded so far.
    pub fn forwarded(&self) -> usize {
        self.shared.forwarded.load(Ordering::SeqCst)
    }

    /// Applies the fault to the next request that contains `marker`, and switches to the route
    /// `then` at the same moment.
    pub fn arm(&self, marker: &str, fault: Fault, then: Option<Route>) -> Trap {
        self.arm_after("", marker, fault, then)
    }

    /// Like `arm`, but only on a connection that has already carried the text `earlier`.
    pub fn arm_after(
        &self,
        earlier: &str,
        marker: &str,
        fault: Fault,
        then: Option<Route>,
    ) -> Trap {
        let stage = watch::Sender::new(Stage::Armed);
        let armed = Armed {
            earlier: earlier.into(),
            marker: marker.into(),
            fault,
            then,
            stage: stage.clone(),
        };
        *self.shared.armed.lock().expect("not poisoned") = Some(armed);
        Trap(stage)
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Trap {
    pub fn is_triggered(&self) -> bool {
        *self.0.borrow() >= Stage::Triggered
    }

    pub async fn triggered(&self) {
        self.until(Stage::Triggered).await;
    }

    /// Forwards the delayed request, and waits until the server has answered it or closed the
    /// connection.
    pub async fn release(&self) {
        self.0.send_replace(Stage::Released);
        self.until(Stage::Answered).await;
    }

    async fn until(&self, wanted: Stage) {
        let mut stage = self.0.subscribe();
        let reached = tokio::time::timeout(
            Duration::from_secs(30),
            stage.wait_for(|stage| *stage >= wanted),
        );
        assert!(
            reached.await.is_ok(),
            "the proxy did not see the request or its reply"
        );
    }
}

impl Shared {
    fn next_port(&self, routed: u16) -> u16 {
        let turn = self.forwarded.fetch_add(1, Ordering::SeqCst);
        let redirects = self.redirects.lock().expect("not poisoned");
        turn.checked_rem(redirects.len())
            .map_or(routed, |index| redirects[index])
    }
}

async fn accept(listener: std::net::TcpListener, shared: Arc<Shared>) {
    let listener = TcpListener::from_std(listener).expect("failed to register the listener");
    let mut connections = JoinSet::new();
    while let Ok((client, _)) = listener.accept().await {
        connections.spawn(serve(client, shared.clone()));
    }
}

async fn serve(mut client: TcpStream, shared: Arc<Shared>) -> io::Result<()> {
    let mut route = shared.route.subscribe();
    let next = shared.next_routes.lock().expect("not poisoned").pop_front();
    let target = next.unwrap_or(*route.borrow_and_update());
    let mut server = match target {
        Route::To(port) => {
            TcpStream::connect((Ipv4Addr::LOCALHOST, shared.next_port(port))).await?
        }
        Route::Silent => return std::future::pending().await,
        Route::Closed => return Ok(()),
    };
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let trapped = tokio::select! {
        biased;
        _ = route.changed() => None,
        trapped = forward(&mut client, &mut server, &shared) => Some(trapped?),
    };
    match trapped {
        Some((armed, request)) => apply(armed, &request, &mut server, &shared).await?,
        None if *route.borrow() == Route::Closed => return Ok(()),
        None => {}
    }
    std::future::pending().await
}

/// Forwards traffic until a request matches the armed fault, and returns both. Fails when either
/// side closes.
async fn forward(
    client: &mut TcpStream,
    server: &mut TcpStream,
    shared: &Shared,
) -> io::Result<(Armed, Vec<u8>)> {
    let mut requests = vec![0; 65_536];
    let mut replies = vec![0; 65_536];
    let mut has_carried_earlier = false;
    loop {
        tokio::select! {
            read = client.read(&mut requests) => {
                let request = received(&requests, read?)?;
                let matches = |armed: &mut Armed| {
                    has_carried_earlier |= contains(request, &armed.earlier);
                    has_carried_earlier && contains(request, &armed.marker)
                };
                let armed = shared.armed.lock().expect("not poisoned").take_if(matches);
                match armed {
                    Some(armed) => return Ok((armed, request.to_vec())),
                    None => server.write_all(request).await?,
                }
            }
            read = server.read(&mut replies) => client.write_all(received(&replies, read?)?).await?,
        }
    }
}

fn contains(request: &[u8], text: &[u8]) -> bool {
    text.is_empty() || request.windows(text.len()).any(|part| part == text)
}

fn received(buffer: &[u8], length: usize) -> io::Result<&[u8]> {
    if length == 0 {
        Err(io::ErrorKind::UnexpectedEof.into())
    } else {
        Ok(&buffer[..length])
    }
}

async fn apply(
    armed: Armed,
    request: &[u8],
    server: &mut TcpStream,
    shared: &Shared,
) -> io::Result<()> {
    match armed.fault {
        Fault::SwallowReply => exchange(request, server).await,
        Fault::Truncate(missing) => {
            server
                .write_all(&request[..request.len() - missing])
                .await?
        }
        Fault::Delay => {}
    }
    if let Some(route) = armed.then {
        shared.route.send_replace(route);
    }
    armed.stage.send_replace(Stage::Triggered);
    if armed.fault == Fault::Delay {
        let _ = armed
            .stage
            .subscribe()
            .wait_for(|stage| *stage == Stage::Released)
            .await;
        exchange(request, server).await;
        armed.stage.send_replace(Stage::Answered);
    }
    Ok(())
}

/// Sends the request, and waits for the start of its reply or the end of the connection.
async fn exchange(request: &[u8], server: &mut TcpStream) {
    if server.write_all(request).await.is_ok() {
        let _ = server.read_u8().await;
    }
}
