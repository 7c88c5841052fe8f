//! The results of a run, as a table or as JSON.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Instant;

use serde::Serialize;
use serde_json::Value;

use super::histogram::Latency;
use super::meter::Meter;
use super::process::{CpuTime, Measured, Memory, Process};
use super::usage::{Sample, Usage};
use crate::error::{LoadError, Result};

#[derive(Serialize)]
pub struct Report {
    #[serde(rename = "scenario")]
    pub workload: &'static str,
    pub settings: BTreeMap<&'static str, Value>,
    pub phases: Vec<Phase>,
    pub faults: Faults,
    /// Additional workload-specific results.
    pub findings: BTreeMap<&'static str, Value>,
}

/// One measured interval.
#[derive(Default, Serialize)]
pub struct Phase {
    pub name: &'static str,
    /// The name of one operation, in the singular.
    pub unit: &'static str,
    pub operations: u64,
    pub seconds: f64,
    pub per_second: f64,
    pub latency_us: Option<Latency>,
    pub server: Option<ServerUse>,
    pub tool_cpu_us_per_operation: f64,
    pub tool_cpu_percent: f64,
    /// CPU usage of all other processes, in percent of one core. A high value worsens the other
    /// figures, because caches and memory are shared even if cores are not. `None` without `--pid`.
    pub others_cpu_percent: Option<f64>,
}

#[derive(Default, Serialize)]
pub struct ServerUse {
    pub cpu_us_per_operation: f64,
    pub user_us_per_operation: f64,
    pub system_us_per_operation: f64,
    /// CPU usage in percent of one core.
    pub cpu_percent: f64,
    /// The database's CPU time per operation. `None` without `--database-pid`.
    pub database_us_per_operation: Option<f64>,
    /// `None` if `/proc/PID/io` is not readable.
    pub server_disk_bytes_per_operation: Option<f64>,
    /// The same for `--database-pid`.
    pub database_disk_bytes_per_operation: Option<f64>,
    /// Context switches, voluntary or not.
    pub server_switches_per_operation: f64,
    pub memory_before: Memory,
    pub memory_after: Memory,
}

/// Fault counts. If any is non-zero, the tool exits with status 1.
#[derive(Default, Serialize)]
pub struct Faults {
    pub lost: u64,
    pub duplicated: u64,
    pub out_of_order: u64,
    /// Stanzas that the server never acknowledged (XEP-0198).
    pub unacknowledged: u64,
    /// Bounces, lost sessions and failed logins.
    pub errors: u64,
    /// Messages of the first few errors.
    pub troubles: Vec<String>,
}

/// Measures an interval. README.md describes when each value is sampled.
pub struct Stopwatch {
    process: Option<Measured>,
    memory_before: Memory,
    server: Option<Sample>,
    database: Option<Sample>,
    tool: Sample,
    machine: Option<CpuTime>,
    started: Instant,
}

impl Stopwatch {
    pub fn start(process: Option<Measured>) -> Result<Stopwatch> {
        // Read memory first: it is slow for a large process, and must not count towards the
        // interval.
        let memory_before = process
            .map(|of| of.server.memory())
            .transpose()?
            .unwrap_or_default();
        let tool = Sample::of(Process::own())?;
        let server = process.map(|of| Sample::of(of.server)).transpose()?;
        let database = process
            .and_then(|of| of.database)
            .map(Sample::of)
            .transpose()?;
        let machine = CpuTime::of_machine();
        Ok(Stopwatch {
            process,
            memory_before,
            server,
            database,
            tool,
            machine,
            started: Instant::now(),
        })
    }

    pub fn stop(
        self,
        name: &'static str,
        unit: &'static str,
        operations: u64,
        latency_us: Option<Latency>,
    ) -> Result<Phase> {
        let seconds = self.started.elapsed().as_secs_f64();
        let server = usage(self.process.map(|of| of.server), self.server)?;
        let database = usage(self.process.and_then(|of| of.database), self.database)?;
        let tool = Sample::of(Process::own())?.since(&self.tool);
        let machine = CpuTime::of_machine()
            .zip(self.machine)
            .map(|(now, then)| now.since(then).total_us());
        let memory_after = self
            .process
            .map(|of| of.server.memory())
            .transpose()?
            .unwrap_or_default();
        let each = |total: f64| total / operations.max(1) as f64;
        let percent = |used: Usage| used.cpu_us / seconds / 10_000.0;
        let disk_bytes = |used: Usage| used.disk_bytes.map(|bytes| each(bytes as f64));
        let others = machine.zip(server).map(|(machine, server)| {
            let ours = server.cpu_us + tool.cpu_us + database.map_or(0.0, |used| used.cpu_us);
            (machine as f64 - ours).max(0.0) / seconds / 10_000.0
        });
        Ok(Phase {
            name,
            unit,
            operations,
            seconds,
            per_second: operations as f64 / seconds,
            latency_us,
            server: server.map(|used| ServerUse {
                cpu_us_per_operation: each(used.cpu_us),
                user_us_per_operation: each(used.cpu_us - used.system_us),
                system_us_per_operation: each(used.system_us),
                cpu_percent: percent(used),
                database_us_per_operation: database.map(|used| each(used.cpu_us)),
                server_disk_bytes_per_operation: disk_bytes(used),
                database_disk_bytes_per_operation: database.and_then(disk_bytes),
                server_switches_per_operation: each(used.switches as f64),
                memory_before: self.memory_before,
                memory_after,
            }),
            tool_cpu_us_per_operation: each(tool.cpu_us),
            tool_cpu_percent: percent(tool),
            others_cpu_percent: others,
        })
    }
}

fn usage(process: Option<Process>, earlier: Option<Sample>) -> Result<Option<Usage>> {
    let now = process.map(Sample::of).transpose()?;
    Ok(now.zip(earlier).map(|(now, earlier)| now.since(&earlier)))
}

impl Report {
    /// Prints the report as a table, or as one line of JSON.
    pub fn print(&self, json: bool) -> Result<()> {
        if json {
            let line =
                serde_json::to_string(self).map_err(|error| LoadError::File(error.to_string()))?;
            println!("{line}");
        } else {
            print!("{self}");
        }
        Ok(())
    }
}

impl Faults {
    /// Returns the meter's errors. The workload fills in the other counts.
    pub fn of(meter: &Meter) -> Faults {
        Faults {
            errors: meter.errors(),
            troubles: meter.problems(),
            ..Faults::default()
        }
    }

    pub fn none(&self) -> bool {
        self.lost + self.duplicated + self.out_of_order + self.unacknowledged + self.errors == 0
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let settings: Vec<String> = self
            .settings
            .iter()
            .map(|(name, value)| format!("{name} {}", plain(value)))
            .collect();
        writeln!(f, "{}: {}", self.workload, settings.join(", "))?;
        for phase in &self.phases {
            write!(f, "{phase}")?;
        }
        for (name, value) in &self.findings {
            writeln!(f, "  {name:<22} {}", plain(value))?;
        }
        let faults = &self.faults;
        write!(
            f,
            "  {:<22} lost {}, duplicated {}",
            "faults", faults.lost, faults.duplicated
        )?;
        write!(
            f,
            ", out of order {}, errors {}",
            faults.out_of_order, faults.errors
        )?;
        writeln!(f, ", unacknowledged {}", faults.unacknowledged)?;
        for error in &faults.troubles {
            writeln!(f, "  {:<22} {error}", "error")?;
        }
        Ok(())
    }
}

impl fmt::Display for Phase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "  {:<22} {} {}s in {:.2} s, {:.0} per second",
            self.name, self.operations, self.unit, self.seconds, self.per_second
        )?;
        if let Some(latency) = &self.latency_us {
            writeln!(
                f,
                "  {:<22} p50 {}, p90 {}, p99 {}, p99.9 {}, max {}",
                "latency",
                duration(latency.p50),
                duration(latency.p90),
                duration(latency.p99),
                duration(latency.p999),
                duration(latency.max)
            )?;
        }
        if let Some(server) = &self.server {
            writeln!(
                f,
                "  {:<22} {:.2} us per {} (user {:.2}, system {:.2}), {:.0} % of a core",
                "server CPU",
                server.cpu_us_per_operation,
                self.unit,
                server.user_us_per_operation,
                server.system_us_per_operation,
                server.cpu_percent
            )?;
            if let Some(database) = server.database_us_per_operation {
                writeln!(
                    f,
                    "  {:<22} {database:.2} us per {}",
                    "its database's CPU", self.unit
                )?;
            }
            writeln!(
                f,
                "  {:<22} {} before, {} after",
                "server memory", server.memory_before, server.memory_after
            )?;
            for (name, value) in [
                ("server disk bytes", server.server_disk_bytes_per_operation),
                (
                    "database disk bytes",
                    server.database_disk_bytes_per_operation,
                ),
                (
                    "server switches",
                    Some(server.server_switches_per_operation),
                ),
            ] {
                if let Some(value) = value {
                    writeln!(f, "  {name:<22} {value:.2} per {}", self.unit)?;
                }
            }
        }
        writeln!(
            f,
            "  {:<22} {:.2} us per {}, {:.0} % of a core",
            "the tool's own CPU", self.tool_cpu_us_per_operation, self.unit, self.tool_cpu_percent
        )
    }
}

impl fmt::Display for Memory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "RSS {:.1} MiB", self.rss_kib as f64 / 1024.0)?;
        match self.pss_kib {
            Some(pss) => write!(f, " (PSS {:.1})", pss as f64 / 1024.0),
            None => Ok(()),
        }
    }
}

fn plain(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_string)
}

/// Formats microseconds in a suitable unit.
fn duration(microseconds: f64) -> String {
    match microseconds {
        small if small < 1000.0 => format!("{small:.0} us"),
        middle if middle < 1_000_000.0 => format!("{:.2} ms", middle / 1000.0),
        large => format!("{:.2} s", large / 1_000_000.0),
    }
}
