//! Admin commands: the operations of `meerkatctl` on a running server, and their front ends.
//!
//! `commands` has one file per category, with each command's arguments, result type and handler.
//! Commands know nothing of the front ends, `socket` and `ad_hoc`, which call [`Admin::run`].
//! `dispatch` connects the two. The client of the socket is in `ctl`.

mod ad_hoc;
pub mod commands;
mod dispatch;
pub mod password;
mod refusal;
mod reload;
pub mod socket;

use std::path::PathBuf;
use std::sync::Arc;

use meerkat_telemetry::logging::Logging;

use crate::node::{Listening, Node};
pub use commands::AdminCommand;
pub use dispatch::{CheckResult, Completion, Dispatcher, ItemSender, Output, ResultType};
pub use refusal::{Code, Refusal};

/// The server state that commands operate on.
#[derive(Clone)]
pub struct Admin {
    node: Arc<Node>,
    logging: Arc<Logging>,
    listening: Listening,
    /// The value of `--config`. The file is located again at each reload.
    config_option: Option<PathBuf>,
    /// The value of `--data`, which overrides the configuration file.
    data_option: Option<PathBuf>,
}

impl Admin {
    /// Creates the state, and offers the commands to administrators as ad-hoc commands.
    pub fn new(
        node: Arc<Node>,
        logging: Arc<Logging>,
        listening: Listening,
        config_option: Option<PathBuf>,
        data_option: Option<PathBuf>,
    ) -> Arc<Admin> {
        let admin = Arc::new(Admin {
            node,
            logging,
            listening,
            config_option,
            data_option,
        });
        let _ = admin
            .node
            .router
            .modules()
            .operator_commands
            .set(Arc::new(ad_hoc::OperatorCommands(Arc::downgrade(&admin))));
        admin
    }
}
