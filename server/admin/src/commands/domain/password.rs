//! The commands of `meerkatctl domain` for the password of `admin@DOMAIN` on a `graphql-domain`
//! listener.

use meerkat_services::domains::ADMIN_SECRETS;
use serde::{Deserialize, Serialize};

use crate::commands::shared::args;
use crate::password::{Password, required};
use crate::{Admin, Code, Refusal};

/// Arguments of `setDomainPassword`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetDomainPassword {
    /// A domain that this server hosts
    #[arg(long)]
    pub domain: String,
    /// The password. Other users of this machine can see it on the command line; omit this option
    /// to be prompted or to read it from standard input
    #[arg(long)]
    pub password: Option<Password>,
    /// Read the password from the first line of standard input
    #[arg(long, conflicts_with = "password")]
    #[serde(skip)]
    pub password_stdin: bool,
}

pub(super) async fn set(admin: &Admin, arguments: SetDomainPassword) -> Result<String, Refusal> {
    let domain = args::domain(&arguments.domain)?;
    let (accounts, password) = (&admin.node.directory, required(&arguments.password)?);
    accounts.set_domain_password(&domain, password).await?;
    Ok(format!("The admin password of {domain} was set"))
}

pub(super) async fn delete(admin: &Admin, domain: String) -> Result<String, Refusal> {
    let domain = args::domain(&domain)?;
    let earlier = ADMIN_SECRETS.replace(&admin.node.router, &domain, None);
    if earlier.await?.is_none() {
        let why = format!("{domain} has no admin password");
        return Err(Refusal::new(Code::NotFound, why));
    }
    Ok(format!("The admin password of {domain} was deleted"))
}
