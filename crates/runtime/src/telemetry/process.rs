//! The processor time, memory and file descriptors of this process, under the names that all Prometheus clients use, and the
//! scheduler's figures of its threads.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt::Write as _;

use parking_lot::Mutex;
use rustix::process::{Resource, getrlimit};

/// `USER_HZ`: the unit of times in `/proc`, on every architecture that Linux supports today.
const TICKS_PER_SECOND: f64 = 100.0;

static SCHEDULER: Mutex<SchedulerTotals> =
    Mutex::new(SchedulerTotals { threads: BTreeMap::new(), busiest_ns: 0, wait_ns: 0, switch_count: 0 });

/// The fields of a thread's `schedstat`: nanoseconds on a processor, nanoseconds in the run queue, and time slices.
type Schedstat = [u64; 3];

/// Sums of what the threads did between scrapes. A plain sum over the threads would fall when one ends.
#[derive(Default)]
struct SchedulerTotals {
    /// At the last scrape, by thread id.
    threads: BTreeMap<OsString, Schedstat>,
    busiest_ns: u64,
    wait_ns: u64,
    switch_count: u64,
}

impl SchedulerTotals {
    /// Returns the busiest threads' seconds, the seconds of waiting, and the context switches; `None` without `schedstat`.
    fn advance(&mut self, threads: BTreeMap<OsString, Schedstat>) -> Option<[f64; 3]> {
        threads.first_key_value()?;
        let mut busiest_ns = 0;
        for (id, now) in &threads {
            let before = self.threads.get(id).copied().unwrap_or_default();
            let [run_ns, wait_ns, switch_count] = [0, 1, 2].map(|it| now[it].saturating_sub(before[it]));
            busiest_ns = run_ns.max(busiest_ns);
            self.wait_ns += wait_ns;
            self.switch_count += switch_count;
        }
        self.busiest_ns += busiest_ns;
        self.threads = threads;
        Some([self.busiest_ns as f64 / 1e9, self.wait_ns as f64 / 1e9, self.switch_count as f64])
    }
}

fn read_threads() -> BTreeMap<OsString, Schedstat> {
    let read = |thread: std::fs::DirEntry| {
        let text = std::fs::read_to_string(thread.path().join("schedstat")).ok()?;
        let mut fields = text.split_whitespace().map(|it| it.parse().ok());
        Some((thread.file_name(), [fields.next()??, fields.next()??, fields.next()??]))
    };
    std::fs::read_dir("/proc/self/task").into_iter().flatten().flatten().filter_map(read).collect()
}

/// The series in the text format of Prometheus. A figure that `/proc` does not give is left out.
pub(super) fn render() -> String {
    let read = |path| std::fs::read_to_string(path).unwrap_or_default();
    let open = std::fs::read_dir("/proc/self/fd").ok().map(|entries| entries.count() as f64);
    let limit = getrlimit(Resource::Nofile).current.map(|limit| limit as f64);
    let [busiest, wait, switches] =
        SCHEDULER.lock().advance(read_threads()).map_or([None; 3], |it| it.map(Some));
    let mut text = String::new();
    for (name, kind, meaning, value) in [
        (
            "cpu_seconds_total",
            "counter",
            "User and system processor time.",
            cpu_seconds(&read("/proc/self/stat")),
        ),
        ("cpu_wait_seconds_total", "counter", "Time in which threads waited for a processor.", wait),
        (
            "busiest_thread_seconds_total",
            "counter",
            "Processor time of the busiest thread between scrapes.",
            busiest,
        ),
        ("context_switches_total", "counter", "Times that a thread got a processor.", switches),
        ("resident_memory_bytes", "gauge", "Resident memory.", resident_bytes(&read("/proc/self/status"))),
        ("open_fds", "gauge", "Open file descriptors.", open),
        ("max_fds", "gauge", "The limit on open file descriptors.", limit),
    ] {
        if let Some(value) = value {
            // Writing to a String cannot fail.
            let _ = writeln!(
                text,
                "# HELP process_{name} {meaning}\n# TYPE process_{name} {kind}\nprocess_{name} {value}"
            );
        }
    }
    text
}

/// Fields 14 and 15 of proc_pid_stat(5). Field 2, the command, may contain spaces and parentheses.
fn cpu_seconds(stat: &str) -> Option<f64> {
    let mut times = stat.rsplit_once(')')?.1.split_whitespace().skip(11).map(|it| it.parse::<f64>().ok());
    Some((times.next()?? + times.next()??) / TICKS_PER_SECOND)
}

fn resident_bytes(status: &str) -> Option<f64> {
    let kibibytes = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?.split_whitespace().next()?;
    Some(kibibytes.parse::<f64>().ok()? * 1024.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_figures_are_read_whatever_the_command_is_called() {
        assert_eq!(cpu_seconds("7 (a) b) S 1 7 7 0 -1 4194304 90 0 0 0 120 30 5 5 20 0"), Some(1.5));
        assert_eq!(resident_bytes("Name:\ta\nVmHWM:\t 9 kB\nVmRSS:\t    8 kB\n"), Some(8192.0));
        assert_eq!((cpu_seconds(""), resident_bytes("")), (None, None));
    }

    #[test]
    fn the_totals_keep_what_an_ended_thread_did() {
        let mut totals = SchedulerTotals::default();
        let mut scrape = |threads: &[(&str, Schedstat)]| {
            let in_ns = |&(id, [run, wait, count]): &(&str, Schedstat)| {
                (id.into(), [run * 1_000_000_000, wait * 1_000_000_000, count])
            };
            totals.advance(threads.iter().map(in_ns).collect())
        };
        assert_eq!(scrape(&[("1", [5, 1, 10]), ("2", [3, 2, 20])]), Some([5.0, 3.0, 30.0]));
        assert_eq!(scrape(&[]), None);
        assert_eq!(scrape(&[("1", [6, 1, 11]), ("3", [2, 1, 4])]), Some([7.0, 4.0, 35.0]));
    }
}
