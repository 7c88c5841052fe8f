//! The commands for accounts.
//!
//! Unlike in ejabberd, `ban_account` returns 1 in every version if the account does not exist, and
//! 0 if it is already banned.

use meerkat_admin::Code;
use meerkat_base::random::random_bytes;
use serde_json::{Value, json};

use super::call::{Answer, Call, if_found, result_code};
use super::error::ApiError;
use crate::foreign::string;

/// The first API version in which a ban keeps the password, and can be lifted.
const REVERSIBLE_BAN: u32 = 2;

pub async fn register(call: &Call) -> Answer {
    let arguments = json!({
        "username": call.text("user")?,
        "domain": call.text("host")?,
        "password": call.text("password")?,
    });
    match call.commands.run("account/registerUser", arguments).await {
        // Callers search this result for "successfully registered".
        Ok(result) => Ok(format!("User {} successfully registered", string(&result["jid"])).into()),
        Err(refusal) => Err(match refusal.code {
            Code::Exists => ApiError::AlreadyRegistered(refusal),
            Code::Forbidden | Code::Busy | Code::Unavailable => refusal.into(),
            _ => ApiError::CannotRegister(refusal),
        }),
    }
}

/// A missing account is no error, but an unknown domain is.
pub async fn unregister(call: &Call) -> Answer {
    if if_found(call.run_for_user("account/removeUser", json!({})).await)?.is_none() {
        let probe = json!({ "domain": call.text("host")?, "limit": 1 });
        call.commands.run("account/listUsers", probe).await?;
    }
    Ok(Value::from(""))
}

pub async fn change_password(call: &Call) -> Answer {
    let password = json!({ "newPassword": call.text("newpass")? });
    match if_found(
        call.run_for_user("account/changeUserPassword", password)
            .await,
    ) {
        Ok(Some(_)) => result_code(true),
        Ok(None) => Err(ApiError::UnknownUser),
        Err(refusal) if refusal.code == Code::BadPassword => Err(ApiError::InvalidPassword),
        Err(refusal) => Err(refusal.into()),
    }
}

pub async fn check_account(call: &Call) -> Answer {
    let check = if_found(call.run_for_user("account/checkUser", json!({})).await)?;
    result_code(check.is_some_and(|check| check["exist"] == true))
}

pub async fn check_password(call: &Call) -> Answer {
    let password = json!({ "password": call.text("password")? });
    match if_found(call.run_for_user("account/checkPassword", password).await) {
        Err(refusal) if refusal.code == Code::BadPassword => result_code(false),
        check => result_code(check?.is_some_and(|check| check["correct"] == true)),
    }
}

/// In the early API versions, a ban replaces the password, and `change_password` lifts it.
pub async fn ban_account(call: &Call) -> Answer {
    let reason = json!({ "reason": call.text("reason")? });
    if call.version >= REVERSIBLE_BAN {
        let banned = if_found(call.run_for_user("account/banUser", reason).await)?;
        return result_code(banned.is_some());
    }
    // The new password would close the sessions without the reason. An error recurs below.
    let _ = call.run_for_user("session/kickUser", reason.clone()).await;
    let mut secret = [0; 32];
    random_bytes(&mut secret);
    let password = json!({ "newPassword": hex::encode(secret) });
    let changed = if_found(
        call.run_for_user("account/changeUserPassword", password)
            .await,
    );
    // The sessions are also closed if an external backend manages the password.
    let must_kick = match &changed {
        Ok(account) => account.is_some(),
        Err(refusal) => refusal.code == Code::NotAllowed,
    };
    if must_kick {
        if_found(call.run_for_user("session/kickUser", reason).await)?;
    }
    result_code(changed?.is_some())
}

pub async fn unban_account(call: &Call) -> Answer {
    let lifted = if_found(call.run_for_user("account/unbanUser", json!({})).await)?;
    result_code(lifted.is_some())
}

pub async fn registered_users(call: &Call) -> Answer {
    let domain = json!({ "domain": call.text("host")? });
    let accounts = call.commands.list("account/listUsers", domain).await?;
    let parts = accounts
        .iter()
        .filter_map(|jid| string(jid).split_once('@'));
    let mut names: Vec<&str> = parts.map(|(name, _)| name).collect();
    // The order of JIDs differs where one name is a prefix of another.
    names.sort_unstable();
    Ok(names.into())
}
