//! Measures the time in which this process stood still: stopped by a signal, frozen in its container, or on a paused virtual machine.
//!
//! A thread looks at the monotonic clock ten times a second, and so does every reader. The first to look after a pause counts it, so a
//! task that wakes before the thread gets the same answer.

use std::sync::LazyLock;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use trunkline_model::vocabulary::Millis;

use crate::clock::Clock;

const LOOK_EVERY: Duration = Duration::from_millis(100);
/// A longer gap between two looks is a pause.
const GAP_MAX: Duration = Duration::from_millis(250);
/// Shorter pauses are not logged.
const LOGGED_MIN: Millis = Millis::from_secs(1);

static METER: LazyLock<Mutex<PauseMeter>> = LazyLock::new(|| {
    let thread = std::thread::Builder::new().name("pauses".to_owned()).spawn(keep_looking);
    thread.expect("a process that gets no thread cannot go on");
    Mutex::new(PauseMeter::new(Instant::now()))
});

/// A monotonic time that stands still while the process does. Its origin is arbitrary.
pub fn running_time() -> Duration {
    METER.lock().look(Instant::now()).running
}

/// Reports each pause once, to code that postpones deadlines in wall time by it.
#[derive(Debug)]
pub struct PauseWatch {
    /// `None` with a manual clock, which does not move in a pause.
    reported: Option<Duration>,
}

impl PauseWatch {
    /// Watches from now on, for deadlines by this clock.
    pub fn begin(clock: &Clock) -> Self {
        Self { reported: (!clock.is_manual()).then(paused) }
    }

    /// How long the process stood still since the last call. Call it after reading the time that the deadlines are compared with.
    pub fn take(&mut self) -> Option<Millis> {
        let reported = self.reported.as_mut()?;
        let before = std::mem::replace(reported, paused());
        i64::try_from((*reported - before).as_millis()).ok().filter(|ms| *ms > 0).map(Millis)
    }
}

fn paused() -> Duration {
    METER.lock().look(Instant::now()).paused
}

/// How long the threads of this process have waited for a processor, in sum. Zero on a system that does not tell.
pub(crate) fn processor_wait() -> Duration {
    let wait_ns = |thread: std::fs::DirEntry| {
        let stat = std::fs::read_to_string(thread.path().join("schedstat")).ok()?;
        stat.split_whitespace().nth(1)?.parse::<u64>().ok()
    };
    let threads = std::fs::read_dir("/proc/self/task").into_iter().flatten().flatten();
    Duration::from_nanos(threads.filter_map(wait_ns).sum())
}

fn keep_looking() {
    let mut watch = PauseWatch::begin(&Clock::system());
    loop {
        std::thread::sleep(LOOK_EVERY);
        if let Some(paused) = watch.take().filter(|it| *it >= LOGGED_MIN) {
            tracing::info!(paused_ms = paused.0, "this process was paused");
        }
    }
}

#[derive(Debug, Clone, Copy)]
struct PauseMeter {
    looked_at: Instant,
    running: Duration,
    paused: Duration,
}

impl PauseMeter {
    fn new(now: Instant) -> Self {
        Self { looked_at: now, running: Duration::ZERO, paused: Duration::ZERO }
    }

    fn look(&mut self, now: Instant) -> Self {
        let gap = now.saturating_duration_since(self.looked_at);
        let ran = if gap > GAP_MAX { LOOK_EVERY } else { gap };
        *self = Self { looked_at: now, running: self.running + ran, paused: self.paused + gap - ran };
        *self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_gap_between_two_looks_is_a_pause_and_is_counted_once() {
        let start = Instant::now();
        let mut meter = PauseMeter::new(start);
        for (at_ms, running_ms, paused_ms) in
            [(100, 100, 0), (350, 350, 0), (10_350, 450, 9_900), (10_351, 451, 9_900), (10_700, 551, 10_149)]
        {
            let seen = meter.look(start + Duration::from_millis(at_ms));
            assert_eq!((seen.running.as_millis(), seen.paused.as_millis()), (running_ms, paused_ms));
        }
    }
}
