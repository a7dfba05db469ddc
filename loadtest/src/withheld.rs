//! Measures CPU stalls: how long the machine kept a runnable program from running.
//!
//! A program can meet a limit in milliseconds only while it has a processor. When a hypervisor or other programs take the
//! processor, the delay says nothing about the program. A timing check therefore allows for the stall measured here, and no
//! more.

use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::{Mutex, MutexGuard};
use trunkline_rig::unix_ms;

/// The sampling interval of the kernel's counters. Steal time comes as stalls of many ms.
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// The sleep interval of the probe thread. It wakes up late when other programs have the processors.
const SLEEP: Duration = Duration::from_millis(5);

/// Lateness up to this is normal timer jitter, in microseconds.
const PUNCTUAL_US: i64 = 2_000;

/// Measures stalls from its creation until it is dropped.
#[derive(Debug, Clone)]
pub struct StallMonitor {
    looks: Arc<Mutex<Vec<Look>>>,
    late: Lateness,
}

/// One sample of the kernel's counters.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Look {
    /// Unix time.
    at_ms: i64,
    /// Each processor's steal time so far, followed by the probe thread's total lateness; or the wait of each thread.
    lacked_ms: Vec<i64>,
}

/// The probe thread's total lateness, in microseconds.
#[derive(Debug, Clone, Default)]
struct Lateness(Arc<AtomicI64>);

impl Lateness {
    /// Starts the probe thread, which runs until the last other clone of this value is dropped.
    fn watch() -> Self {
        let late = Self::default();
        let watched = Arc::downgrade(&late.0);
        std::thread::spawn(move || {
            while let Some(late) = watched.upgrade() {
                let slept_from = Instant::now();
                std::thread::sleep(SLEEP);
                let over =
                    i64::try_from(slept_from.elapsed().saturating_sub(SLEEP).as_micros()).unwrap_or(i64::MAX);
                if over > PUNCTUAL_US {
                    late.fetch_add(over, Ordering::Relaxed);
                }
            }
        });
        late
    }
}

impl Look {
    fn now(late: &Lateness) -> Self {
        // The line for all processors is followed by one for each; steal is the eighth field (proc(5)).
        let lacked = ticks().into_iter().skip(1).map(|it| it.get(7).map_or(0, |it| *it as i64 * 10));
        let late_ms = late.0.load(Ordering::Relaxed) / 1_000;
        Self { at_ms: unix_ms(), lacked_ms: lacked.chain([late_ms]).collect() }
    }
}

impl StallMonitor {
    pub fn watch() -> Self {
        let late = Lateness::watch();
        let looks = Arc::new(Mutex::new(vec![Look::now(&late)]));
        let watched: Weak<_> = Arc::downgrade(&looks);
        let sleeper = late.clone();
        tokio::spawn(async move {
            loop {
                tokio::time::sleep(LOOK_EVERY).await;
                let Some(looks) = watched.upgrade() else { return };
                locked(&looks).push(Look::now(&sleeper));
            }
        });
        Self { looks, late }
    }

    /// The largest stall of any processor between two Unix times, in ms.
    pub fn between(&self, from_ms: i64, to_ms: i64) -> i64 {
        locked(&self.looks).push(Look::now(&self.late));
        between(&locked(&self.looks), from_ms, to_ms)
    }

    /// The largest stall of any processor within any window of this length so far, in ms.
    pub fn most_within(&self, span_ms: i64) -> i64 {
        locked(&self.looks).push(Look::now(&self.late));
        let looks = locked(&self.looks);
        let spans =
            looks.iter().enumerate().map(|(nth, it)| between(&looks[nth..], it.at_ms, it.at_ms + span_ms));
        spans.max().unwrap_or(0)
    }
}

/// How long the threads of some processes waited for a processor, by the kernel's count.
///
/// The scheduler favours a thread that mostly sleeps, so the probe of [`StallMonitor`] waits less than a thread with work does.
#[derive(Debug, Clone, Default)]
pub struct RunQueueWaits(Vec<Look>);

impl RunQueueWaits {
    /// Samples the present threads of these processes while `work` runs.
    pub async fn during<T>(pids: &[i32], work: impl Future<Output = T>) -> (Self, T) {
        let threads = pids.iter().filter_map(|pid| std::fs::read_dir(format!("/proc/{pid}/task")).ok());
        let files: Vec<_> = threads.flatten().flatten().map(|it| it.path().join("schedstat")).collect();
        // The second field is the wait in ns (Linux, Documentation/scheduler/sched-stats.rst).
        let waited_ns = |file| std::fs::read_to_string(file).ok()?.split(' ').nth(1)?.parse::<i64>().ok();
        let (mut work, mut looks, mut done) = (std::pin::pin!(work), Vec::new(), None);
        loop {
            let lacked_ms = files.iter().map(|file| waited_ns(file).unwrap_or(0) / 1_000_000).collect();
            looks.push(Look { at_ms: unix_ms(), lacked_ms });
            if let Some(done) = done {
                return (Self(looks), done);
            }
            done = tokio::time::timeout(LOOK_EVERY, &mut work).await.ok();
        }
    }

    /// The longest wait of one thread between two Unix times in ms, in either order.
    pub fn between(&self, one_ms: i64, other_ms: i64) -> i64 {
        between(&self.0, one_ms.min(other_ms), one_ms.max(other_ms))
    }

    /// One thread, with its total wait at each time.
    #[cfg(test)]
    pub(crate) fn of_one_thread(totals: &[(i64, i64)]) -> Self {
        Self(totals.iter().map(|&(at_ms, total)| Look { at_ms, lacked_ms: vec![total] }).collect())
    }
}

/// Measures from its creation on how much time was left over on the processors that this process may use.
#[derive(Debug, Clone, Copy)]
pub struct IdleTime {
    idle_ticks: u64,
    all_ticks: u64,
}

impl IdleTime {
    pub fn watch() -> Self {
        let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
        let mask = status.lines().find_map(|line| line.strip_prefix("Cpus_allowed:")).unwrap_or_default();
        let digits = mask.chars().rev().filter_map(|it| it.to_digit(16));
        let allowed = digits.flat_map(|digit| (0..4).map(move |bit| digit >> bit & 1 == 1));
        let ours: Vec<_> = ticks()
            .into_iter()
            .skip(1)
            .zip(allowed)
            .filter_map(|(it, allowed)| allowed.then_some(it))
            .collect();
        // The fields after the eighth are part of the first two.
        Self {
            idle_ticks: ours.iter().filter_map(|it| it.get(3)).sum(),
            all_ticks: ours.iter().flat_map(|it| it.iter().take(8)).sum(),
        }
    }

    /// Neither steal time nor waiting for the disk is idle. 100 where the kernel does not say.
    pub fn percent(self) -> u64 {
        let now = Self::watch();
        let idle = 100 * now.idle_ticks.saturating_sub(self.idle_ticks);
        idle.checked_div(now.all_ticks.saturating_sub(self.all_ticks)).unwrap_or(100)
    }
}

fn locked(looks: &Mutex<Vec<Look>>) -> MutexGuard<'_, Vec<Look>> {
    looks.lock()
}

/// Measures from the last sample before `from_ms` to the first after `to_ms`.
fn between(looks: &[Look], from_ms: i64, to_ms: i64) -> i64 {
    let first = looks.iter().take_while(|it| it.at_ms <= from_ms).last().or(looks.first());
    let last = looks.iter().find(|it| it.at_ms >= to_ms).or(looks.last());
    let (Some(first), Some(last)) = (first, last) else { return 0 };
    last.lacked_ms.iter().zip(&first.lacked_ms).map(|(last, first)| last - first).max().unwrap_or(0)
}

/// How processors spent their time so far, in ticks of 10 ms, in the order of proc(5): all of them together, then each.
pub fn ticks() -> Vec<Vec<u64>> {
    let stat = std::fs::read_to_string("/proc/stat").unwrap_or_default();
    let processors = stat.lines().take_while(|line| line.starts_with("cpu"));
    processors
        .map(|line| line.split_whitespace().skip(1).filter_map(|it| it.parse().ok()).collect())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn looks() -> Vec<Look> {
        let told = [(0, [0, 5]), (50, [0, 5]), (100, [30, 5]), (150, [30, 5]), (200, [40, 65])];
        told.map(|(at_ms, lacked)| Look { at_ms, lacked_ms: lacked.to_vec() }).to_vec()
    }

    #[test]
    fn what_was_withheld_is_that_of_the_processor_that_lacked_most() {
        assert_eq!(between(&looks(), 60, 90), 30, "what may have been then");
        assert_eq!(between(&looks(), 100, 150), 0);
        assert_eq!(between(&looks(), 0, 1_000), 60);
        assert_eq!(between(&[], 0, 1_000), 0);
    }

    #[tokio::test]
    async fn the_kernel_says_it_of_each_processor() {
        let processors = std::thread::available_parallelism().unwrap().get();
        assert!(Look::now(&Lateness::default()).lacked_ms.len() > processors);
        let withheld = StallMonitor::watch();
        assert!(withheld.most_within(200) >= 0 && withheld.between(0, unix_ms()) >= 0);
    }
}
