//! Connections to PostgreSQL, for the store and for imports. A connection URL means what it means
//! to libpq, with the exceptions below.
//!
//! sqlx runs the statements, but its own reading of a URL ignores security parameters. `url`
//! therefore parses it, and `host` passes sqlx only settings that it honours. Connections that
//! need more, such as channel binding, go through `relay`.
//!
//! The differences from libpq:
//!
//! * The system's CAs are always trusted, also beside `sslrootcert`, but only for the host's name.
//! * `sslrootcert` may hold only an intermediate CA or the server's own certificate, and `sslcrl`
//!   only the list of the server's own CA. docs/configure/trusted-cas.md lists the chains that only
//!   OpenSSL, and thus libpq, accepts.
//! * `sslrootcert` without `sslmode` means `verify-full`, and with any CA, `prefer` means `require`.
//!   A missing file of CAs or revocation lists is an error.
//! * A failed handshake never leads to plain text. `ssl=true` does not weaken an earlier `sslmode`.
//! * The server uses the writable primary, whatever `target_session_attrs` says. Hosts are never
//!   shuffled.
//! * `connect_timeout` overrides `connect_seconds`. It limits a host with all its addresses.
//! * A login through `relay` allows at most 100,000 SCRAM iterations, as the JDBC driver does.
//! * An unknown parameter is a warning, or an error if it resembles a TLS setting.
//! * The names of sqlx work: `ssl-mode`, `ssl-ca`, `ssl-root-cert`, `ssl-cert`, `ssl-key` and
//!   `options[NAME]`. So do values in upper case, an unescaped `@` or `%` in the user or password,
//!   and a key file that other users can read.
//! * `options` adds to `PGOPTIONS`. An `@` in the database's name must be escaped.
//! * `application_name`, the encoding and keepalives are Meerkat's own. GSSAPI and OAuth are not
//!   supported, and the channel is bound only with `channel_binding=require`.

mod addresses;
mod error;
mod expiry;
mod host;
mod relay;
mod tls;
mod url;

pub use error::{UrlError, UrlWarning};
pub use host::Host;
pub use url::{ConnectionUrl, is_connection_string};
