//! Tests of the `meerkatctl` binary against a running `meerkat` binary
//! (docs/reference/meerkatctl.md).

mod accounts;
mod archives;
mod aws_credentials;
mod backup;
mod doctor;
mod first_run;
mod import;
mod lifecycle;
mod local_page;
mod long;
mod old_clients;
mod open_files;
mod overload;
mod reload;
mod reports;
mod rosters;
mod service_logins;
mod sessions;
mod socket;
mod starting;
mod uploads;
mod usage;
