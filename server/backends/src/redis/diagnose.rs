//! Doctor checks for Redis: connectivity, read and write access, version, and latency relative to
//! the configured timeout.

use std::time::Duration;

use meerkat_base::finding::Finding;
use redis::aio::MultiplexedConnection;
use redis::{RedisError, cmd};
use tokio::time::{Instant, timeout};

use super::Options;
use super::link::Link;
use super::sentinel::Sentinels;

const CHECK: &str = "redis";
const LIMIT: Duration = Duration::from_secs(2);
/// The expiry of the test key, so that it disappears even if the check is interrupted.
const LIFETIME_MS: u32 = 1_000;
const REMEDY: &str = "correct storage.redis.url, or start Redis; without it, nodes keep running but query the database more often";

/// Checks the Redis server, and the Sentinels if any are configured.
pub async fn examine(options: &Options) -> Vec<Finding> {
    let (mut findings, sentinels) =
        tokio::join!(Box::pin(check_server(options)), check_sentinels(options));
    findings.extend(sentinels);
    findings
}

/// Checks that the Sentinels agree. Returns `None` if none responds, because the server check
/// reports that.
async fn check_sentinels(options: &Options) -> Option<Finding> {
    const CHECK: &str = "redis sentinel";
    let views = Sentinels::of(options)?.views().await;
    let (host, port) = &views.iter().flatten().next()?.address;
    let mut problems: Vec<String> = views
        .iter()
        .filter_map(|view| view.as_ref().err().map(ToString::to_string))
        .collect();
    if views
        .iter()
        .flatten()
        .any(|view| view.address.0 != *host || view.address.1 != *port)
    {
        problems.push("the Sentinels name different primaries".to_owned());
    }
    Some(if problems.is_empty() {
        Finding::ok(
            CHECK,
            format!("all {} Sentinels name {host}:{port}", views.len()),
        )
    } else {
        Finding::warning(
            CHECK,
            problems.join("; "),
            "check the Sentinels and storage.redis.sentinel_url: a failover needs a majority of them",
        )
    })
}

async fn check_server(options: &Options) -> Vec<Finding> {
    let begun = Instant::now();
    let link = match Link::connect(options, &[]).await {
        Ok(link) => link,
        Err(why) => {
            return vec![Finding::failed(
                CHECK,
                format!("{why} (storage.redis.url)"),
                REMEDY,
            )];
        }
    };
    let connected = begun.elapsed();
    let key = format!("{}examined", options.prefix);
    let Some(mut server) = link.server(&key) else {
        return vec![Finding::failed(
            CHECK,
            "the cluster has no server for a key",
            REMEDY,
        )];
    };
    match timeout(LIMIT, probe(&mut server, &key)).await {
        Ok(Ok((version, took))) => vec![latency_finding(options, &version, connected, took)],
        Ok(Err(error)) => {
            vec![Finding::failed(
                CHECK,
                error.to_string(),
                "check the Redis log and the user's ACL permissions",
            )]
        }
        Err(_) => vec![Finding::failed(
            CHECK,
            format!("no response within {} s", LIMIT.as_secs()),
            REMEDY,
        )],
    }
}

/// Writes, reads and deletes a test key. Returns the Redis version and the average time per
/// command.
async fn probe(
    server: &mut MultiplexedConnection,
    key: &str,
) -> Result<(String, Duration), RedisError> {
    let about: String = cmd("INFO").arg("server").query_async(server).await?;
    let version = about
        .lines()
        .find_map(|line| line.strip_prefix("redis_version:"));
    let begun = Instant::now();
    cmd("SET")
        .arg(key)
        .arg("1")
        .arg("PX")
        .arg(LIFETIME_MS)
        .query_async::<()>(server)
        .await?;
    let _: Option<String> = cmd("GET").arg(key).query_async(server).await?;
    cmd("DEL").arg(key).query_async::<()>(server).await?;
    Ok((
        version.unwrap_or("of an unknown version").trim().to_owned(),
        begun.elapsed() / 3,
    ))
}

fn latency_finding(
    options: &Options,
    version: &str,
    connected: Duration,
    took: Duration,
) -> Finding {
    let millis = |time: Duration| time.as_secs_f64() * 1e3;
    let seen = format!(
        "{}: Redis {version}, {}; connected in {:.1} ms, responds in {:.1} ms",
        options.place(),
        if options.url.tls { "TLS" } else { "no TLS" },
        millis(connected),
        millis(took)
    );
    if took <= options.timeout {
        return Finding::ok(CHECK, seen);
    }
    let seen = format!(
        "{seen}, but the timeout is {:.0} ms",
        millis(options.timeout)
    );
    Finding::warning(
        CHECK,
        seen,
        "move Redis closer, or raise storage.redis.timeout_ms: at this latency the cache is unusable",
    )
}
