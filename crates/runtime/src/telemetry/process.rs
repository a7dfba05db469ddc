//! The processor time, memory and file descriptors of this process, under the names that all Prometheus clients use.

use std::fmt::Write as _;

use rustix::process::{Resource, getrlimit};

/// `USER_HZ`: the unit of times in `/proc`, on every architecture that Linux supports today.
const TICKS_PER_SECOND: f64 = 100.0;

/// The series in the text format of Prometheus. A figure that `/proc` does not give is left out.
pub(super) fn render() -> String {
    let read = |path| std::fs::read_to_string(path).unwrap_or_default();
    let open = std::fs::read_dir("/proc/self/fd").ok().map(|entries| entries.count() as f64);
    let limit = getrlimit(Resource::Nofile).current.map(|limit| limit as f64);
    let mut text = String::new();
    for (name, kind, meaning, value) in [
        (
            "cpu_seconds_total",
            "counter",
            "User and system processor time.",
            cpu_seconds(&read("/proc/self/stat")),
        ),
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
}
