//! The commands that report the server's state and counts.

use serde_json::{Value, json};
use tokio::runtime::Handle;

use super::call::{Answer, Call, if_found};
use crate::foreign::{bad_request, string};

pub async fn status(call: &Call) -> Answer {
    let status = call.commands.run("server/status", Value::Null).await?;
    let (node, version) = (string(&status["node"]), string(&status["version"]));
    let state = match string(&status["statusCode"]) {
        "RUNNING" => "started",
        _ => "stopping",
    };
    // Health checks search this text for "started" or "is running".
    let text = format!(
        "The node {node} is {state}. Status: {state}\nMeerkat {version} is running in that node"
    );
    Ok(text.into())
}

pub async fn stats(call: &Call) -> Answer {
    let name = call.text("name")?;
    let mut all = call.commands.run("stat/globalStats", Value::Null).await?;
    let number = match name {
        "registeredusers" => all["registeredUsers"].take(),
        "onlineusers" => all["onlineUsers"].take(),
        "onlineusersnode" => all["onlineUsersNode"].take(),
        "uptimeseconds" => all["uptimeSeconds"].take(),
        // Tasks are the counterpart of Erlang's processes.
        "processes" => Handle::current().metrics().num_alive_tasks().into(),
        _ => {
            let why = "the argument name must be one of registeredusers, onlineusers, onlineusersnode, uptimeseconds, processes";
            return Err(bad_request(why).into());
        }
    };
    Ok(call.scalar("stat", number))
}

pub async fn stats_host(call: &Call) -> Answer {
    let key = match call.text("name")? {
        "registeredusers" => "registeredUsers",
        "onlineusers" => "onlineUsers",
        _ => {
            let why = "the argument name must be one of registeredusers, onlineusers";
            return Err(bad_request(why).into());
        }
    };
    let domain = json!({ "domain": call.text("host")? });
    let mut all = call.commands.run("stat/domainStats", domain).await?;
    Ok(call.scalar("stat", all[key].take()))
}

pub async fn get_offline_count(call: &Call) -> Answer {
    let count = if_found(call.run_for_user("offline/countMessages", json!({})).await)?;
    Ok(call.scalar("value", count.unwrap_or(json!(0))))
}
