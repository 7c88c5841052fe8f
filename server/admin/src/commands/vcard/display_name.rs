//! Sets the name that contacts see: the User Nickname (XEP-0172) and the vCard's nickname.

use meerkat_router::boundary::Authority;
use meerkat_services::display_name::{self, DisplayName, DisplayNameError};
use serde::{Deserialize, Serialize};

use crate::commands::shared::account_data::{disabled, provision_account};
use crate::commands::shared::text::display_fields;
use crate::{Admin, Code, Refusal};

/// The result of `setDisplayName`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct RenamedAccount {
    jid: String,
    message: String,
}

display_fields!(RenamedAccount: message);

pub(super) async fn set(
    admin: &Admin,
    user: String,
    name: String,
) -> Result<RenamedAccount, Refusal> {
    let router = &admin.node.router;
    if !display_name::is_supported(router) {
        return Err(disabled("PEP or modules.vcard.enabled"));
    }
    let name = DisplayName::new(&name).map_err(refusal)?;
    let jid = provision_account(admin, &user).await?.jid;
    (display_name::write(router, &jid, &name, Authority::Operator).await).map_err(refusal)?;
    Ok(RenamedAccount {
        jid: jid.to_string(),
        message: format!("The display name of {jid} was set"),
    })
}

fn refusal(error: DisplayNameError) -> Refusal {
    let code = match error {
        DisplayNameError::Invalid => Code::BadRequest,
        DisplayNameError::Refused(_) => Code::NotAllowed,
        DisplayNameError::Unavailable => Code::Unavailable,
    };
    Refusal::new(code, error.to_string())
}
