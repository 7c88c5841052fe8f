//! Text output: one line per item, starting with its name. Scripts parse the layout and the field
//! names.

mod clients;
mod federation;
mod muc;
mod pubsub;
mod reports;

use std::io::{self, Write};
use std::net::SocketAddr;

use meerkat_config::HttpTls;
use serde::Deserialize;
use serde_json::Value;

use super::terminal::escape;
use crate::admin::Command;
use crate::admin::commands::account::AccountCommand;
use crate::admin::commands::certificate::CertificateReport;
use crate::admin::commands::cluster::{ClusterCommand, MnesiaCommand};
use crate::admin::commands::cold::{ColdCommand, ColdVerifyResult};
use crate::admin::commands::domain::DomainCommand;
use crate::admin::commands::events::{EventsCommand, EventsStatus};
use crate::admin::commands::mam::{ArchiveCount, MamCommand, VerifyResult};
use crate::admin::commands::roster::{Ask, Contact, RosterCommand, SubscriptionState};
use crate::admin::commands::s2s::S2sCommand;
use crate::admin::commands::server::{
    ChangedSetting, ReloadResult, ServerCommand, Status, parse_level,
};
use crate::admin::commands::session::{SessionCommand, SessionEntry};
use crate::admin::commands::upload::{UploadCommand, UploadEntry, Usage};
use crate::banner::{describe_address, describe_tls, local_address, url};
use crate::membership::{ClusterReport, MemberReport, NodeReport, SessionReport};

/// Prints one item of a list.
pub fn item(out: &mut impl Write, command: &Command, item: &Value) -> io::Result<()> {
    let line = match command {
        Command::Session(SessionCommand::ListSessions(_)) => typed(item, session),
        Command::Roster(RosterCommand::ListContacts(_)) => typed(item, contact),
        Command::Mam(MamCommand::Count(_)) => typed(item, counted),
        Command::Upload(UploadCommand::List(_)) => typed(item, uploaded),
        Command::Cluster(ClusterCommand::List {}) => typed(item, node),
        Command::Cluster(ClusterCommand::Sessions(_)) => typed(item, |session: SessionReport| {
            format!("{}  {}, {}", session.user, session.node, session.presence)
        }),
        Command::S2s(S2sCommand::List {}) => typed(item, federation::stream),
        Command::S2s(_) => typed(item, federation::stream_in_full),
        Command::Muc(_) => typed(item, muc::line),
        Command::Device(_) | Command::Invite(_) => clients::line(item),
        Command::Pubsub(_) => pubsub::line(item),
        Command::Report(_) => reports::line(item),
        Command::Domain(_) => typed(item, federation::domain),
        Command::Certificate(_) => typed(item, |report: CertificateReport| report.text()),
        _ => text(item),
    };
    writeln!(out, "{}", escape(&line))
}

/// Prints a result that is not a list.
pub fn done(out: &mut impl Write, command: &Command, result: &Value) -> io::Result<()> {
    match command {
        Command::Server(ServerCommand::Status {}) => write!(out, "{}", typed(result, status)),
        Command::Server(ServerCommand::Reload {}) => write!(out, "{}", typed(result, reloaded)),
        Command::Server(ServerCommand::Version {}) => {
            writeln!(out, "meerkat {}", text(&result["version"]))
        }
        Command::Server(ServerCommand::GetLoglevel {}) => {
            let level = parse_level(&text(result)).map(|level| level.to_string());
            writeln!(out, "{}", level.unwrap_or_else(|_| text(result)))
        }
        Command::Mam(MamCommand::Verify {}) => write!(out, "{}", typed(result, verify_result)),
        Command::Mam(MamCommand::Cold(ColdCommand::Verify {})) => {
            write!(out, "{}", typed(result, cold_verify_result))
        }
        Command::Upload(UploadCommand::Usage(_)) => writeln!(out, "{}", typed(result, usage)),
        Command::Events(EventsCommand::Status {}) => write!(out, "{}", typed(result, events)),
        Command::Domain(DomainCommand::Details(_)) => {
            writeln!(out, "{}", typed(result, federation::domain))
        }
        Command::Stanza(_) => writeln!(out, "{}", sent(result)),
        Command::Cluster(ClusterCommand::Status {}) => {
            write!(out, "{}", typed(result, cluster_status))
        }
        // The result already ends with a line break.
        Command::Mnesia(MnesiaCommand::RunningDbNodes {}) => write!(out, "{}", text(result)),
        _ => match result {
            Value::Array(several) => several
                .iter()
                .try_for_each(|one| writeln!(out, "{}", text(&one["message"]))),
            Value::Object(one) => {
                writeln!(out, "{}", one.get("message").map(text).unwrap_or_default())
            }
            other => writeln!(out, "{}", text(other)),
        },
    }
}

/// Returns the reason if the result is negative. Scripts detect a negative result by the exit code.
pub fn failure_reason(command: &Command, result: &Value) -> Option<String> {
    let no = match command {
        Command::Account(AccountCommand::CheckPassword(_)) => result["correct"] == false,
        Command::Account(AccountCommand::CheckUser(_)) => result["exist"] == false,
        Command::Session(SessionCommand::KickUserSession(_)) => result["kicked"] == false,
        Command::Session(SessionCommand::KickUser(_)) => {
            let all = result.as_array().into_iter().flatten();
            let not: Vec<String> = all
                .filter(|one| one["kicked"] == false)
                .map(|one| text(&one["message"]))
                .collect();
            return (!not.is_empty()).then(|| not.join("\n"));
        }
        Command::Mam(MamCommand::Verify {} | MamCommand::Cold(ColdCommand::Verify {})) => {
            result["faults"] != 0
        }
        Command::Server(ServerCommand::Reload {}) => {
            let refused: Vec<String> = result["refused"]
                .as_array()
                .into_iter()
                .flatten()
                .map(text)
                .collect();
            return (!refused.is_empty()).then(|| refused.join("\n"));
        }
        _ => false,
    };
    no.then(|| text(&result["message"]))
}

/// Returns whether the command prints its result in addition to the reason for a failure.
pub fn prints_result_on_failure(command: &Command) -> bool {
    matches!(
        command,
        Command::Server(ServerCommand::Reload {})
            | Command::Session(SessionCommand::KickUser(_))
            | Command::Mam(MamCommand::Verify {} | MamCommand::Cold(ColdCommand::Verify {}))
    )
}

fn events(status: EventsStatus) -> String {
    let stream = match &status.trouble {
        None => "well".to_owned(),
        Some(trouble) => trouble.clone(),
    };
    let oldest = status.oldest.as_deref().unwrap_or("nothing");
    format!(
        "stream     {}\nis         {stream}\nrelayed by {}\noutbox     {} rows, {} of {} bytes (then: {}), the oldest of {oldest}\n\
         events     {} confirmed, {} thrown away, {} lost of those that may be\n",
        status.stream,
        if status.relays {
            "this server"
        } else {
            "another server, or nobody yet"
        },
        status.rows,
        status.bytes,
        status.max_bytes,
        status.when_full,
        status.confirmed,
        status.dropped,
        status.lost,
    )
}

fn counted(
    ArchiveCount {
        jid,
        domain,
        messages,
    }: ArchiveCount,
) -> String {
    match domain {
        Some(domain) => format!("{domain}  {messages} in all"),
        None => format!("{}  {messages}", jid.unwrap_or_default()),
    }
}

fn cold_verify_result(looked: ColdVerifyResult) -> String {
    let ColdVerifyResult {
        files,
        messages,
        entries,
        bytes,
        findings,
        faults,
        message,
    } = looked;
    let seen =
        format!("{files} files, {bytes} bytes, {messages} messages, {entries} entries in archives");
    let mut lines = vec![seen];
    lines.extend(findings);
    // On failure, the message goes to standard error instead.
    lines.extend((faults == 0).then_some(message));
    lines.push(String::new());
    lines.join("\n")
}

fn verify_result(
    VerifyResult {
        verified,
        faults,
        message,
    }: VerifyResult,
) -> String {
    let mut lines = vec![format!(
        "{} messages, {} entries in archives, {} waiting",
        verified.messages, verified.archived, verified.waiting
    )];
    let found = [
        (verified.without_message, "entries whose message is missing"),
        (verified.without_entry, "messages that no entry references"),
        (
            verified.not_named,
            "entries that their message does not reference",
        ),
        (verified.unreadable, "messages that cannot be read"),
        (verified.wrong_ids, "ids that do not increase"),
        (
            verified.out_of_order,
            "messages out of chronological order (not an error)",
        ),
    ];
    let found = found.iter().filter(|(count, _)| *count > 0);
    lines.extend(found.map(|(count, what)| format!("  {count} {what}")));
    if faults == 0 {
        lines.push(message);
    }
    lines.join("\n") + "\n"
}

fn status(status: Status) -> String {
    let Status {
        message,
        version,
        pid,
        uptime,
        ..
    } = &status;
    let mut lines = vec![format!(
        "{message}, version {version}, process {pid}, up {}",
        duration(*uptime)
    )];
    let mut line = |name: &str, value: &str| lines.push(format!("  {name:<10}{value}"));
    line("serves", &status.hosts.join(", "));
    for (whom, listeners) in [("clients", &status.clients), ("servers", &status.servers)] {
        for listener in listeners {
            let tls = listener
                .tls
                .parse()
                .map(describe_tls)
                .unwrap_or(&listener.tls);
            line(
                whom,
                &format!("{} ({tls})", address(&listener.address, describe_address)),
            );
        }
    }
    status
        .components
        .iter()
        .for_each(|listener| line("component", &address(listener, describe_address)));
    for listener in &status.http {
        let tls = listener.tls.parse().unwrap_or(HttpTls::None);
        line(
            "HTTP",
            &address(&listener.address, |address| url(address, tls)),
        );
    }
    for address in &status.metrics {
        line(
            "metrics",
            &format!("http://{}/metrics", self::address(address, local_address)),
        );
    }
    if let Some(cluster) = status
        .cluster
        .as_ref()
        .filter(|cluster| cluster.state != "alone")
    {
        line("cluster", &cluster_summary(cluster));
    }
    line("data", &status.data_dir);
    line("sessions", &status.sessions.to_string());
    line("ready", if status.ready { "yes" } else { "no" });
    for condition in status
        .conditions
        .iter()
        .filter(|condition| !condition.ends_with(": good"))
    {
        line("", condition);
    }
    lines.join("\n") + "\n"
}

fn cluster_summary(here: &ClusterReport) -> String {
    let led = here
        .leader
        .as_ref()
        .map_or("no leader is heard".to_owned(), |leader| {
            format!("{leader} leads")
        });
    format!(
        "{}, {} of {} nodes up, {led}",
        here.state, here.nodes_up, here.nodes
    )
}

fn cluster_status(here: ClusterReport) -> String {
    let mut lines = vec![format!("{}  {}", here.node, cluster_summary(&here))];
    let mut line = |name: &str, value: String| lines.push(format!("  {name:<10}{value}"));
    here.reason
        .iter()
        .for_each(|reason| line("reason", reason.clone()));
    here.id.iter().for_each(|id| line("id", id.to_string()));
    here.identity
        .iter()
        .for_each(|identity| line("cluster", identity.clone()));
    if here.id.is_some() {
        line(
            "majority",
            if here.quorum {
                "yes"
            } else {
                "no: logins are unavailable"
            }
            .to_owned(),
        );
        here.advice
            .iter()
            .for_each(|advice| line("advice", advice.clone()));
        line("voters", here.voters.to_string());
        line(
            "term",
            format!(
                "{}, {} elections and {} changes of leader seen",
                here.term, here.elections, here.leader_changes
            ),
        );
        line(
            "log",
            format!(
                "{}, applied {}, snapshot {}",
                here.log, here.applied, here.snapshot
            ),
        );
        line(
            "links",
            format!(
                "{} messages wait, {} bytes",
                here.queued_messages, here.queued_bytes
            ),
        );
        here.cluster_version
            .iter()
            .for_each(|version| line("version", versions(*version, &here.members)));
        here.upgrade_waits_for
            .iter()
            .for_each(|what| line("upgrade", format!("waits for {what}")));
    }
    lines.join("\n") + "\n"
}

/// Formats the cluster version and the version that each member reads, abbreviated if they are all
/// equal.
fn versions(version: u8, members: &[MemberReport]) -> String {
    if members.iter().all(|member| member.reads == version) {
        return format!("{version}, which all members read");
    }
    let each: Vec<String> = members
        .iter()
        .map(|member| format!("{} reads {}", member.node, member.reads))
        .collect();
    format!("{version}; {}", each.join(", "))
}

fn node(node: NodeReport) -> String {
    let sessions = match node.sessions {
        1 => "1 session".to_owned(),
        count => format!("{count} sessions"),
    };
    let version = node
        .version
        .map_or("version unknown".to_owned(), |version| {
            format!("version {version}")
        });
    let mut parts = vec![node.role, node.state, sessions, version];
    parts.push(format!("id {}", node.id));
    parts.push(format!("boot {}", node.boot));
    match (node.own, node.last_contact_ms) {
        (true, _) => parts.push("this node".to_owned()),
        (false, Some(silent)) => parts.push(format!("heard {silent} ms ago")),
        (false, None) => parts.push("not heard".to_owned()),
    }
    parts.extend(node.trouble);
    format!("{}  {}", node.node, parts.join(", "))
}

fn uploaded(file: UploadEntry) -> String {
    let mut parts = vec![
        file.user.unwrap_or_else(|| "of nobody any more".to_owned()),
        format!("{:?}", file.file),
        format!("{} bytes", file.size),
    ];
    parts.extend(file.content_type);
    parts.push(format!("of {}", file.created));
    parts.extend(file.expires.map(|time| format!("until {time}")));
    parts.extend((!file.stored).then(|| "awaited".to_owned()));
    format!("{}  {}", file.name, parts.join(", "))
}

fn usage(usage: Usage) -> String {
    format!("{} files, {} bytes", usage.files, usage.bytes)
}

fn address(text: &str, show: impl FnOnce(&SocketAddr) -> String) -> String {
    text.parse()
        .map_or_else(|_| text.to_owned(), |address| show(&address))
}

fn session(session: SessionEntry) -> String {
    let SessionEntry {
        user,
        node,
        own,
        details,
    } = session;
    let Some(session) = details else {
        return format!("{user}  on {node}, which does not answer");
    };
    let address = if session.ip.contains(':') {
        format!("[{}]:{}", session.ip, session.port)
    } else {
        format!("{}:{}", session.ip, session.port)
    };
    let mut parts = vec![address];
    if session.connection == "c2s_tls" {
        parts.push("TLS".to_owned());
    }
    parts.push(session.mechanism);
    parts.push(match session.priority {
        Some(priority) => format!("priority {priority}"),
        None => "no presence".to_owned(),
    });
    parts.push(format!("for {}", duration(session.uptime)));
    if session.sleeping {
        parts.push(format!(
            "waiting to be resumed, silent for {}",
            duration(session.idle)
        ))
    } else {
        parts.push(format!("silent for {}", duration(session.idle)))
    }
    if session.queued > 0 {
        parts.push(format!("{} stanzas queued", session.queued));
    }
    if !own {
        parts.push(format!("on {node}"));
    }
    format!("{user}  {}", parts.join(", "))
}

fn contact(contact: Contact) -> String {
    let mut parts = vec![
        match contact.subscription {
            SubscriptionState::None => "subscription none",
            SubscriptionState::To => "subscription to",
            SubscriptionState::From => "subscription from",
            SubscriptionState::Both => "subscription both",
        }
        .to_owned(),
    ];
    match contact.ask {
        Ask::None => {}
        Ask::In => parts.push("asks for it".to_owned()),
        Ask::Out => parts.push("was asked for it".to_owned()),
        Ask::Both => parts.push("asks and was asked for it".to_owned()),
    }
    if !contact.name.is_empty() {
        parts.push(format!("name {:?}", contact.name));
    }
    if !contact.groups.is_empty() {
        let groups: Vec<String> = contact
            .groups
            .iter()
            .map(|group| format!("{group:?}"))
            .collect();
        parts.push(format!("groups {}", groups.join(" ")));
    }
    format!("{}  {}", contact.jid, parts.join(", "))
}

fn reloaded(reloaded: ReloadResult) -> String {
    let groups = [
        ("Applied:", &reloaded.applied),
        ("Applied to new connections:", &reloaded.new_connections),
        ("Needs a restart:", &reloaded.need_restart),
    ];
    if groups.iter().all(|(_, changes)| changes.is_empty()) {
        return "The configuration was reloaded; nothing has changed\n".to_owned();
    }
    let mut lines = Vec::new();
    for (title, changes) in groups {
        if !changes.is_empty() {
            lines.push(title.to_owned());
            lines.extend(changes.iter().map(change));
        }
    }
    lines.join("\n") + "\n"
}

fn change(ChangedSetting { key, old, new }: &ChangedSetting) -> String {
    let shown = |value: &Option<String>| value.clone().unwrap_or_else(|| "(absent)".to_owned());
    format!("  {key}: {} -> {}", shown(old), shown(new))
}

fn sent(result: &Value) -> String {
    if let Some(answer) = result["answer"].as_str() {
        return answer.to_owned();
    }
    match result["id"].as_str() {
        Some(id) => format!("Sent, with id {id}"),
        None => "Sent".to_owned(),
    }
}

/// Formats a duration in the largest suitable unit.
fn duration(seconds: u64) -> String {
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7_200 => format!("{} min", seconds / 60),
        7_200..172_800 => format!("{} h", seconds / 3_600),
        _ => format!("{} d", seconds / 86_400),
    }
}

/// Deserializes and formats a value. A value in an unknown format, from a newer server, is printed
/// as JSON.
fn typed<'de, T: Deserialize<'de>>(value: &'de Value, show: impl FnOnce(T) -> String) -> String {
    T::deserialize(value).map_or_else(|_| format!("{value}\n"), show)
}

fn text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}
