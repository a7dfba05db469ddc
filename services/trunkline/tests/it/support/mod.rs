//! What the whole-process tests share, on the rig: a cluster as a process, phones and callers played by sipp, a collector of
//! spans.
//!
//! No fixed sleeps: [`until`] polls until a condition holds, and reports what it last saw.

#![allow(dead_code, reason = "each test binary uses its part")]

pub mod cluster;
pub mod collector;
pub mod operator;
pub mod sip;
pub mod sipp;

use std::cell::Cell;
use std::time::{Duration, Instant};

/// The longest wait for anything that must happen.
pub const DEADLINE: Duration = trunkline_rig::PATIENCE;

/// Lets a midnight that is near pass, once for each test, so that the date holds until the test ends.
fn wait_for_midnight() {
    thread_local!(static WAITED: Cell<bool> = const { Cell::new(false) });
    if !WAITED.replace(true) {
        std::thread::sleep(trunkline_rig::wait_for_midnight(trunkline_rig::unix_ms()));
    }
}

/// The date in a time zone, which holds until the test ends.
pub fn today(zone: &str) -> jiff::civil::Date {
    wait_for_midnight();
    jiff::Timestamp::now().in_tz(zone).unwrap().date()
}

/// Runs an async part of the rig to completion. Uses its own thread, because a test may itself run within a runtime.
pub fn now<T: Send>(work: impl AsyncFnOnce() -> T + Send) -> T {
    std::thread::scope(|scope| {
        let worked = scope.spawn(|| {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            runtime.expect("a runtime").block_on(work())
        });
        worked.join().expect("the rig does not panic")
    })
}

const POLL_GAP_MIN: Duration = Duration::from_millis(50);
/// A poll may have been slow only because the machine paused. A caller that speaks in its polls must not fall silent for longer.
const POLL_GAP_MAX: Duration = Duration::from_secs(2);

/// Asks until the answer is `Ok`, at most [`DEADLINE`]; an `Err` says what is still missing.
#[track_caller]
pub fn until<T>(what: &str, ask: impl FnMut() -> Result<T, String>) -> T {
    match within(DEADLINE, ask) {
        Ok(answer) => answer,
        Err(missing) => panic!("{what} did not come within {DEADLINE:?}: {missing}"),
    }
}

/// As [`until`], with its own time limit and without failing the test.
pub fn within<T>(limit: Duration, mut ask: impl FnMut() -> Result<T, String>) -> Result<T, String> {
    let begun = Instant::now();
    loop {
        let asked = Instant::now();
        match ask() {
            Ok(answer) => return Ok(answer),
            Err(missing) if begun.elapsed() > limit => return Err(missing),
            // Back off after an expensive poll, to leave most of the time to the awaited work and to other tests.
            Err(_) => std::thread::sleep((3 * asked.elapsed()).clamp(POLL_GAP_MIN, POLL_GAP_MAX)),
        }
    }
}

/// `Ok` when it holds, else what was seen.
pub fn hold(holds: bool, seen: impl std::fmt::Debug) -> Result<(), String> {
    if holds { Ok(()) } else { Err(format!("{seen:?}")) }
}
