//! A machine: its disk, and the process of its node, which has a runtime and a clock of its own.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::task::{Poll, Waker};
use std::time::Duration;

use cluster::NoEvents;
use meerkat_config::Config;
use meerkat_membership::{Membership, MembershipParts, OpenError, open_store, read_plan};
use meerkat_router::peers::PeerReceiver;
use meerkat_storage::{NoopObserver, Store};
use meerkat_telemetry::health::Health;
use meerkat_tests::files::files_below;
use tempfile::TempDir;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinSet;

use crate::threads;

pub struct Machine {
    pub disk: Disk,
    pub process: Option<Process>,
    pub snapshots: Vec<Disk>,
    /// The error with which the last process has exited.
    pub exit_error: Option<String>,
    /// The messages that the database has had since the operator last replaced it.
    pub stored: BTreeSet<u32>,
    /// Whether the machine is meant to be part of the cluster.
    pub is_used: bool,
}

/// A data directory, and the node name in the configuration beside it.
pub struct Disk {
    directory: TempDir,
    pub name: String,
}

impl Disk {
    pub fn empty(name: String) -> Disk {
        let directory = TempDir::new_in("/dev/shm").or_else(|_| TempDir::new());
        Disk {
            directory: directory.expect("a temporary directory"),
            name,
        }
    }

    pub fn path(&self) -> &Path {
        self.directory.path()
    }

    /// Copies the files as a crash would leave them.
    pub fn snapshot(&self) -> Disk {
        threads::settle();
        let copy = Disk::empty(self.name.clone());
        for file in files_below(self.path(), &|_| false) {
            let target = copy
                .path()
                .join(file.strip_prefix(self.path()).expect("below"));
            fs::create_dir_all(target.parent().expect("a parent")).expect("created");
            fs::copy(file, target).expect("copied");
        }
        copy
    }

    /// Returns the database with its WAL and copies in transit, or the databases that were set aside.
    pub fn database_files(&self, is_discarded: bool) -> Vec<PathBuf> {
        let mut files = files_below(self.path(), &|_| true);
        files.retain(|file| {
            let name = file.to_string_lossy();
            name.contains("/meerkat.db") && name.contains(".discarded-") == is_discarded
        });
        files
    }
}

/// A node that has started, and takes commands.
#[derive(Clone)]
pub struct Node {
    pub membership: Arc<Membership>,
    pub store: Arc<dyn Store>,
    pub config: Arc<Config>,
    pub data_dir: PathBuf,
}

impl Node {
    pub async fn stop(self) {
        self.membership.stop().await;
        self.store.close().await;
    }
}

#[derive(Default)]
pub struct ProcessState {
    pub health: Health,
    pub node: OnceLock<Node>,
    /// `Ok` asks for a restart.
    pub exit: OnceLock<Result<(), String>>,
}

pub struct Process {
    pub runtime: Runtime,
    pub state: Arc<ProcessState>,
    _connection: JoinSet<()>,
    _waker: Arc<OnceLock<Waker>>,
}

impl Process {
    pub fn start(config: Config, data_dir: PathBuf, connection: JoinSet<()>) -> Process {
        // Tokio advances a paused clock unless something wakes the runtime as it parks.
        let waker: Arc<OnceLock<Waker>> = Arc::default();
        let parked = Arc::downgrade(&waker);
        let hold_clock = move || {
            if threads::wait_for_command()
                && let Some(parked) = parked.upgrade()
            {
                parked.get().into_iter().for_each(Waker::wake_by_ref);
            }
        };
        let mut builder = Builder::new_current_thread();
        builder
            .enable_all()
            .start_paused(true)
            .max_blocking_threads(2);
        let runtime = builder
            .on_thread_park(hold_clock)
            .build()
            .expect("a runtime");
        let own_waker = std::future::poll_fn(|context| Poll::Ready(context.waker().clone()));
        waker.get_or_init(|| runtime.block_on(own_waker));
        let state = Arc::new(ProcessState::default());
        let shared = state.clone();
        runtime.spawn(async move {
            let exit = match open(config, data_dir, &shared.health).await {
                Ok(node) => serve(shared.node.get_or_init(|| node).clone()).await,
                Err(OpenError::MustRestart(_)) => Ok(()),
                Err(error) => Err(error.to_string()),
            };
            shared.exit.get_or_init(|| exit);
        });
        Process {
            runtime,
            state,
            _connection: connection,
            _waker: waker,
        }
    }

    pub fn run_for(&self, time: Duration) {
        self.runtime.block_on(async {
            // This polls the sockets.
            tokio::task::yield_now().await;
            tokio::time::sleep(time).await;
        });
    }
}

/// Starts the store and the membership as `meerkat_node::Node::open` does.
async fn open(mut config: Config, data_dir: PathBuf, health: &Health) -> Result<Node, OpenError> {
    meerkat_backends::resolve_paths(&mut config, data_dir.clone());
    let plan = read_plan(&config.cluster, &data_dir)?;
    let store = {
        let backend = meerkat_backends::backend(&config, &data_dir);
        open_store(&*backend, &plan, Arc::new(NoopObserver)).await?
    };
    let parts = MembershipParts {
        plan,
        config: &config,
        data_dir: &data_dir,
        store: store.clone(),
        events: Arc::new(NoEvents),
        receives: Arc::new(PeerReceiver::default()),
        health,
    };
    let membership = Membership::open(parts).await?;
    if let Some(replica) = store
        .replica()
        .filter(|_| !membership.has_started_as_removed())
    {
        replica.end_startup();
    }
    health.condition("store").good();
    Ok(Node {
        membership,
        store,
        config: Arc::new(config),
        data_dir,
    })
}

/// Waits for the end of the process, as the daemon does.
async fn serve(node: Node) -> Result<(), String> {
    let exit = tokio::select! {
        () = node.membership.until_restart_is_needed() => Ok(()),
        reason = node.membership.until_refused() => Err(reason),
        reason = node.membership.until_dead() => panic!("Raft failed on a healthy disk: {reason}"),
    };
    node.stop().await;
    exit
}
