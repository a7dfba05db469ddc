//! The threads that close Kafka clients. The process must not exit before them: the clients' encryption library is torn down at
//! exit, and they would crash.

use std::time::Duration;

use parking_lot::{Condvar, Mutex};

/// The number of live threads.
static ALIVE: Mutex<usize> = Mutex::new(0);
static ENDED: Condvar = Condvar::new();

struct ThreadGuard;

impl ThreadGuard {
    fn new() -> Self {
        *ALIVE.lock() += 1;
        Self
    }
}

impl Drop for ThreadGuard {
    fn drop(&mut self) {
        *ALIVE.lock() -= 1;
        ENDED.notify_all();
    }
}

/// Starts a thread that owns a client and drops it.
pub(super) fn start(name: &str, work: impl FnOnce() + Send + 'static) -> std::io::Result<()> {
    let alive = ThreadGuard::new();
    let thread = std::thread::Builder::new().name(name.to_owned());
    // Counted until everything that the work owns is dropped.
    let counted = move || {
        work();
        drop(alive);
    };
    thread.spawn(counted).map(drop)
}

/// Blocks until all discarded clients have closed, for at most `within`.
pub fn ended(within: Duration) {
    ENDED.wait_while_for(&mut ALIVE.lock(), |count| *count > 0, within);
}
