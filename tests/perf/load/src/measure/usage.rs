//! CPU time, disk writes and context switches of a process tree between two samples.
//!
//! `/proc/PID/stat` includes threads and children that have exited, but counts in ticks of 10 ms.
//! `schedstat` counts nanoseconds, but only for live threads. The second refines the first.

use std::collections::HashMap;
use std::fs;

use super::process::{CpuTime, MICROSECONDS_PER_TICK, Process, field};
use crate::error::Result;

/// User and system time are each rounded down to a tick.
const ROUNDING_MAX_US: f64 = 2.0 * MICROSECONDS_PER_TICK as f64;

/// The counters of a process and its descendants at one moment.
#[derive(Default)]
pub struct Sample {
    cpu: CpuTime,
    disk_bytes: Option<u64>,
    processes: HashMap<u32, ProcessSample>,
}

/// The difference between two samples.
#[derive(Clone, Copy)]
pub struct Usage {
    pub cpu_us: f64,
    /// The part of `cpu_us` in the kernel, estimated from ticks.
    pub system_us: f64,
    /// `None` if `/proc/PID/io` is not readable.
    pub disk_bytes: Option<u64>,
    /// Context switches of the threads that still exist.
    pub switches: u64,
}

#[derive(Default)]
struct ProcessSample {
    /// Excludes children.
    cpu: CpuTime,
    threads: HashMap<u32, ThreadSample>,
}

#[derive(Clone, Copy, Default)]
struct ThreadSample {
    cpu_ns: u64,
    switches: u64,
}

impl Sample {
    pub fn of(root: Process) -> Result<Sample> {
        let (cpu, members) = root.cpu_times()?;
        let written = members.iter().filter_map(|(member, _)| disk_bytes(*member));
        let disk_bytes = written.reduce(|sum, bytes| sum + bytes);
        let processes = members.into_iter().map(|(member, cpu)| {
            let threads = threads(member);
            (member.0, ProcessSample { cpu, threads })
        });
        Ok(Sample {
            cpu,
            disk_bytes,
            processes: processes.collect(),
        })
    }

    pub fn since(&self, earlier: &Sample) -> Usage {
        let ticked = self.cpu.since(earlier.cpu);
        let mut cpu_us = ticked.total_us() as f64;
        let mut switches = 0;
        let new = ProcessSample::default();
        for (pid, now) in &self.processes {
            let then = earlier.processes.get(pid).unwrap_or(&new);
            let mut cpu_ns = 0;
            for (id, thread) in &now.threads {
                let before = then.threads.get(id).copied().unwrap_or_default();
                cpu_ns += thread.cpu_ns.saturating_sub(before.cpu_ns);
                switches += thread.switches.saturating_sub(before.switches);
            }
            let excess_us = now.cpu.since(then.cpu).total_us() as f64 - cpu_ns as f64 / 1000.0;
            // A larger excess is the time of threads that have exited.
            if excess_us < ROUNDING_MAX_US {
                cpu_us -= excess_us;
            }
        }
        let written = self.disk_bytes.zip(earlier.disk_bytes);
        Usage {
            cpu_us,
            system_us: cpu_us * ticked.system_us as f64 / ticked.total_us().max(1) as f64,
            disk_bytes: written.map(|(now, then)| now.saturating_sub(then)),
            switches,
        }
    }
}

fn disk_bytes(process: Process) -> Option<u64> {
    let io = fs::read_to_string(format!("/proc/{}/io", process.0)).ok()?;
    field(&io, "write_bytes:")
}

fn threads(process: Process) -> HashMap<u32, ThreadSample> {
    let read = |entry: fs::DirEntry| {
        // The fields are the time on a CPU, the time on a run queue, and the number of time slices.
        let line = fs::read_to_string(entry.path().join("schedstat")).ok()?;
        let mut fields = line.split_whitespace();
        let thread = ThreadSample {
            cpu_ns: fields.next()?.parse().ok()?,
            switches: fields.nth(1)?.parse().ok()?,
        };
        Some((entry.file_name().to_str()?.parse().ok()?, thread))
    };
    fs::read_dir(format!("/proc/{}/task", process.0))
        .map(|entries| entries.flatten().filter_map(read).collect())
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(user_us: u64, cpu_ns: u64, switches: u64) -> Sample {
        let cpu = CpuTime {
            user_us,
            system_us: 0,
        };
        let threads = HashMap::from([(1, ThreadSample { cpu_ns, switches })]);
        Sample {
            cpu,
            disk_bytes: None,
            processes: HashMap::from([(1, ProcessSample { cpu, threads })]),
        }
    }

    #[test]
    fn cpu_time_is_finer_than_a_tick() {
        let usage = sample(10_000, 10_000_500, 7).since(&sample(0, 9_000_000, 4));
        assert_eq!((usage.cpu_us, usage.switches), (1000.5, 3));
    }

    #[test]
    fn cpu_time_includes_exited_threads() {
        let usage = sample(500_000, 1_000_000, 1).since(&Sample::default());
        assert_eq!(usage.cpu_us, 500_000.0);
    }
}
