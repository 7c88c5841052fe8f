//! Decides which installation a command acts on, so that its socket and its files belong together.
//!
//! A control socket names its data directory, and the reverse. `--socket` and `--data` override the
//! variables. Two names of equal rank that disagree are an error. A running server reports its
//! configuration file and its database.

use std::io::ErrorKind::PermissionDenied;
use std::os::unix::fs::MetadataExt;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf, absolute};

use meerkat_admin::commands::server::Status;
use meerkat_base::path_status::may_exist;
use meerkat_config::{ConfigErrors, Origin};
use meerkat_installation::paths::{ConfigArgs, SOCKET_NAME};

use crate::connection::Connection;
use crate::launch::{STATUS_TIMEOUT, data_dir_of};
use crate::lifecycle;
use crate::locate::{self, is_set};

/// The value of `--socket`, or else of `MEERKAT_CTL`.
pub struct NamedSocket {
    pub path: PathBuf,
    pub is_option: bool,
}

/// The parts of an installation that a command uses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Uses {
    Socket,
    /// The server if it is running, and otherwise its files.
    SocketOrFiles,
    Files,
}

/// The installation of one command.
pub struct Installation {
    pub socket: PathBuf,
    is_socket_named: bool,
    /// The status of the running server, for a command that uses only files.
    server: Option<Status>,
}

/// The reason why the arguments name no single installation.
#[derive(Debug, thiserror::Error)]
pub enum NamingError {
    #[error(
        "the socket {socket} is not that of the data directory {directory}, which {source_name} names: specify only one installation, with --socket or --data"
    )]
    Disagreement {
        socket: PathBuf,
        directory: PathBuf,
        source_name: &'static str,
    },
    #[error(
        "{0}\nfailed to locate the server from its configuration: correct that, or specify the server with --socket"
    )]
    Configuration(ConfigErrors),
    #[error("{0} is not the {SOCKET_NAME} of a data directory: specify that directory with --data")]
    NoDataDirectory(PathBuf),
    #[error(
        "no server responds on {socket}, and {file} may be the configuration of another installation: specify --config and --data"
    )]
    UncertainConfiguration { socket: PathBuf, file: PathBuf },
    #[error(
        "the server on {socket} runs with the configuration {file}, which belongs to another user: if you trust that file, specify it with --config"
    )]
    ForeignConfiguration { socket: PathBuf, file: PathBuf },
    #[error(
        "the server on {socket} runs with the configuration {used}, not {named}: omit --config, or stop that server first"
    )]
    OtherConfiguration {
        socket: PathBuf,
        used: PathBuf,
        named: PathBuf,
    },
    #[error(
        "the server on {socket} uses {used}, but this command would use {configured}: give it the server's --config and MEERKAT__STORAGE__ variables; if the configuration has changed, stop or restart the server first"
    )]
    OtherStore {
        socket: PathBuf,
        used: String,
        configured: String,
    },
}

impl Installation {
    /// Returns the installation of a command that has neither `--config` nor `--data`.
    pub fn of_socket(named: Option<NamedSocket>) -> Installation {
        Installation {
            is_socket_named: named.is_some(),
            socket: named.map_or_else(locate::socket, |named| named.path),
            server: None,
        }
    }

    /// Chooses the socket, and completes `place` so that it leads to the same installation.
    pub fn resolve(
        named: Option<NamedSocket>,
        place: &mut ConfigArgs,
        uses: Uses,
    ) -> Result<Installation, NamingError> {
        let named = named.map(|named| named.unless_overridden(place, uses));
        // Unlike `locate::socket`, this does not fall back to a server in a default directory.
        let configured = configured_data_dir(place).filter(|_| uses != Uses::Socket);
        let configured = configured.map(|_| own_data_dir(place).join(SOCKET_NAME));
        let mut found = match (named.transpose()?.flatten(), place.socket().or(configured)) {
            (None, Some(socket)) => Installation {
                socket,
                is_socket_named: false,
                server: None,
            },
            (named, _) => Installation::of_socket(named),
        };
        if uses == Uses::Files {
            found.server = status(&found.socket);
        }
        if uses != Uses::Socket {
            found.complete(place, uses)?;
        }
        Ok(found)
    }

    /// Fails if the socket is only a guess, because the configuration that may name the data
    /// directory has errors. `place` has the options as the operator gave them.
    pub fn require_certain(
        &self,
        place: &ConfigArgs,
        has_socket_option: bool,
    ) -> Result<(), NamingError> {
        let has_option = has_socket_option || place.data_option().is_some();
        let has_variable = self.is_socket_named || is_set("MEERKAT_DATA");
        let exists = || place.config_file().is_none_or(|file| may_exist(&file));
        // Naming the server leads past a file that is invalid, but not past one that is misspelled.
        let is_named = match place.config_option() {
            Some(_) => has_option && exists(),
            None => has_option || (has_variable && exists()),
        };
        if is_named {
            return Ok(());
        }
        let Err(errors) = place.load() else {
            return Ok(());
        };
        // The command fails on this socket, and advises `sudo`.
        if UnixStream::connect(&self.socket).is_err_and(|error| error.kind() == PermissionDenied)
            && exists()
        {
            return Ok(());
        }
        // A server stays reachable while its own file is being edited, unless a variable may have
        // been meant to name another.
        let is_file_alone = !is_set("MEERKAT__GENERAL__DATA_DIR")
            && !(errors.0.iter()).any(|error| matches!(error.origin, Origin::Variable(_)));
        let is_own = |server: Status| has_config_of(&server, &self.socket, place);
        if is_file_alone && status(&self.socket).is_some_and(is_own) {
            return Ok(());
        }
        Err(NamingError::Configuration(errors))
    }

    /// Fails if the running server has another configuration file than `--config`, because it would
    /// run the command with its own.
    pub fn require_same_configuration(&self, place: &ConfigArgs) -> Result<(), NamingError> {
        let Some(named) = place.config_option() else {
            return Ok(());
        };
        status(&self.socket).map_or(Ok(()), |server| self.require_file(&server, named))
    }

    /// Fails if the named server has another configuration file than the command, which would
    /// combine the server's database with the uploads and the cold archive of that file.
    pub fn require_same_directories(&self, place: &ConfigArgs) -> Result<(), NamingError> {
        match (&self.server, place.config_file()) {
            (Some(server), Some(file)) if self.is_socket_named => self.require_file(server, &file),
            _ => Ok(()),
        }
    }

    /// Returns whether a server has reported its status to a command that uses only files.
    pub fn has_responded(&self) -> bool {
        self.server.is_some()
    }

    /// Returns the socket, unless its server uses another store than the one that the operator has
    /// deliberately named. Fails if they differ for another reason, such as a variable that only the
    /// server has.
    pub fn socket_of_store(&self, place: &ConfigArgs) -> Result<Option<&Path>, NamingError> {
        let socket = self.socket.as_path();
        let (Some(server), Ok((config, data_dir))) = (&self.server, crate::db::read_config(place))
        else {
            return Ok(Some(socket));
        };
        let used = server.database.clone();
        let backend = meerkat_backends::backend(&config, &data_dir);
        let configured = backend.place();
        // PostgreSQL's place omits the role, so a migration may use another one.
        let is_same_store = server.store == config.storage.main.to_string()
            && if backend.is_local_file() {
                let file = self.local_path(server, Path::new(&used));
                file.is_none_or(|file| is_same(&file, Path::new(&configured)))
            } else {
                used == configured
            };
        if is_same_store {
            return Ok(Some(socket));
        }
        let has_own_file = (place.config_option().is_some() || is_set("MEERKAT_CONFIG"))
            && !has_config_of(server, socket, place);
        let has_own_variables = [
            "MAIN",
            "SQLITE__PATH",
            "POSTGRES__URL",
            "POSTGRES__URL_FILE",
        ]
        .iter()
        .any(|name| is_set(&format!("MEERKAT__STORAGE__{name}")));
        if !self.is_socket_named && (has_own_file || has_own_variables) {
            return Ok(None);
        }
        Err(NamingError::OtherStore {
            socket: socket.to_owned(),
            used,
            configured,
        })
    }

    fn require_file(&self, server: &Status, named: &Path) -> Result<(), NamingError> {
        match visible_config(server, &self.socket) {
            Some(used) if !is_same(&used, named) => Err(NamingError::OtherConfiguration {
                socket: self.socket.clone(),
                used,
                named: named.to_owned(),
            }),
            _ => Ok(()),
        }
    }

    fn complete(&self, place: &mut ConfigArgs, uses: Uses) -> Result<(), NamingError> {
        // The invalid file may name another data directory. The command reports its errors.
        if !self.is_socket_named && place.load().is_err() {
            return Ok(());
        }
        let socket = &self.socket;
        let is_elsewhere = !is_socket_of(socket, &own_data_dir(place));
        let is_listening = is_elsewhere && Connection::open(socket).is_ok();
        let is_redirected = is_elsewhere && (self.is_socket_named || is_listening);
        let needs_files = uses == Uses::Files || !is_listening;
        if is_redirected {
            match self.data_dir() {
                Some(directory) => place.set_data(directory),
                None if needs_files => return Err(NamingError::NoDataDirectory(socket.clone())),
                None => {}
            }
        }
        if self.adopt_config(place)? || !is_redirected || !needs_files {
            return Ok(());
        }
        let is_named = place.config_option().is_some()
            || (is_set("MEERKAT_CONFIG") && configured_data_dir(place).is_none());
        match place.config_file() {
            Some(file)
                if !is_named && file.parent() != place.data_option() && self.server.is_none() =>
            {
                let socket = socket.clone();
                Err(NamingError::UncertainConfiguration { socket, file })
            }
            _ => Ok(()),
        }
    }

    /// Selects the running server's configuration file, unless the operator has named one.
    fn adopt_config(&self, place: &mut ConfigArgs) -> Result<bool, NamingError> {
        let is_named =
            place.config_option().is_some() || (is_set("MEERKAT_CONFIG") && !self.is_socket_named);
        let server = self.server.as_ref().filter(|_| !is_named);
        let file = server.and_then(|server| visible_config(server, &self.socket));
        let file = file.filter(|file| may_exist(file));
        let (Some(file), Some(directory)) = (file, self.data_dir()) else {
            return Ok(false);
        };
        // The file directs reads and writes, and the server may have fewer rights than the caller.
        let owners = [0, rustix::process::geteuid().as_raw()];
        let is_trusted = (file.metadata()).is_ok_and(|file| owners.contains(&file.uid()))
            || place.config_file().is_some_and(|own| is_same(&own, &file));
        if !is_trusted {
            let socket = self.socket.clone();
            return Err(NamingError::ForeignConfiguration { socket, file });
        }
        place.set_config(file);
        place.set_data(directory);
        Ok(true)
    }

    /// Returns the data directory that the socket belongs to. The socket may be a link or a mount.
    fn data_dir(&self) -> Option<PathBuf> {
        let reported = self.server.as_ref().map(|it| PathBuf::from(&it.data_dir));
        reported
            .filter(|directory| is_socket_of(&self.socket, directory))
            .or_else(|| {
                let socket = absolute(link_target(&self.socket)).ok()?;
                socket
                    .ends_with(SOCKET_NAME)
                    .then(|| data_dir_of(&socket).to_owned())
            })
    }

    /// Translates a path of the server, which may run in a container. Returns `None` if this process
    /// cannot know it.
    fn local_path(&self, server: &Status, path: &Path) -> Option<PathBuf> {
        if is_socket_of(&self.socket, Path::new(&server.data_dir)) {
            return Some(path.to_owned());
        }
        let inside = path.strip_prefix(&server.data_dir).ok()?;
        Some(self.data_dir()?.join(inside))
    }
}

impl NamedSocket {
    /// Returns `None` if an option names another installation than `MEERKAT_CTL`.
    fn unless_overridden(
        self,
        place: &ConfigArgs,
        uses: Uses,
    ) -> Result<Option<NamedSocket>, NamingError> {
        let directory = own_data_dir(place);
        if is_socket_of(&self.path, &directory) {
            return Ok(Some(self));
        }
        let has_config_option = place.config_option().is_some();
        let (source_name, is_option) = if place.data_option().is_some() {
            ("--data", true)
        } else if is_set("MEERKAT_DATA") {
            ("MEERKAT_DATA", false)
        } else if is_set("MEERKAT__GENERAL__DATA_DIR") {
            ("MEERKAT__GENERAL__DATA_DIR", false)
        } else if (has_config_option || is_set("MEERKAT_CONFIG"))
            && configured_data_dir(place).is_some()
            // A server with this configuration may override its data directory.
            && !status(&self.path).is_some_and(|server| has_config_of(&server, &self.path, place))
        {
            ("general.data_dir", has_config_option)
        } else {
            return Ok(Some(self));
        };
        let needs_files = || match uses {
            Uses::Socket => false,
            Uses::SocketOrFiles => Connection::open(&self.path).is_err(),
            Uses::Files => true,
        };
        match (self.is_option, is_option) {
            (true, false) => Ok(Some(self)),
            (false, true) => Ok(None),
            (false, false) if !needs_files() => Ok(Some(self)),
            _ => Err(NamingError::Disagreement {
                socket: self.path,
                directory,
                source_name,
            }),
        }
    }
}

fn status(socket: &Path) -> Option<Status> {
    Some(lifecycle::status(socket, STATUS_TIMEOUT).ok()?.0)
}

fn own_data_dir(place: &ConfigArgs) -> PathBuf {
    place.data_dir(&place.load().unwrap_or_default())
}

fn configured_data_dir(place: &ConfigArgs) -> Option<PathBuf> {
    place.load().ok()?.general.data_dir
}

/// Returns the server's configuration file, unless the server sees another file system, as it does
/// in a container.
fn visible_config(server: &Status, socket: &Path) -> Option<PathBuf> {
    let file = PathBuf::from(&server.config_file);
    is_socket_of(socket, Path::new(&server.data_dir)).then_some(file)
}

/// Returns whether the server is known to run with the configuration file of `place`.
fn has_config_of(server: &Status, socket: &Path, place: &ConfigArgs) -> bool {
    let files = visible_config(server, socket).zip(place.config_file());
    files.is_some_and(|(used, named)| is_same(&used, &named))
}

/// Returns whether a socket is that of a data directory. Neither needs to exist.
pub fn is_socket_of(socket: &Path, data_dir: &Path) -> bool {
    let Ok(socket) = absolute(link_target(socket)) else {
        return false;
    };
    is_same(&socket, &data_dir.join(SOCKET_NAME))
        || (socket.ends_with(SOCKET_NAME) && is_same(data_dir_of(&socket), data_dir))
}

/// Follows one symbolic link, which dangles while the server is stopped.
fn link_target(socket: &Path) -> PathBuf {
    let target = socket.read_link();
    target.map_or_else(|_| socket.to_owned(), |to| data_dir_of(socket).join(to))
}

/// Compares the files if both exist, and otherwise their paths.
fn is_same(one: &Path, other: &Path) -> bool {
    match (one.metadata(), other.metadata()) {
        (Ok(one), Ok(other)) => (one.dev(), one.ino()) == (other.dev(), other.ino()),
        _ => absolute(one).ok() == absolute(other).ok(),
    }
}
