//! The thread that updates the state database, up to a second behind the applied state.
//!
//! The database can be rebuilt from the snapshot and the log, so no request waits for it. sled wakes all its threads
//! for each batch. A batch for each entry took more of a small machine than all other work. An agent that changes ten
//! times between two batches is one row of the next.

use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

use parking_lot::{Condvar, Mutex, MutexGuard};

/// How far the database may lag behind. A restarted replica reapplies the entries committed in this interval, which takes a
/// small fraction of it.
const KEEP_EVERY: Duration = Duration::from_secs(1);

/// The handle that wakes the thread. Dropping it stops and joins the thread.
pub struct Checkpointer {
    bell: Arc<Wakeup>,
    thread: Option<JoinHandle<()>>,
}

#[derive(Default)]
struct Wakeup {
    state: Mutex<WakeupState>,
    changed: Condvar,
}

#[derive(Default)]
struct WakeupState {
    due: bool,
    stopped: bool,
}

impl Checkpointer {
    /// Calls `keep` some time after a checkpoint became due, never concurrently; stops once it returns `false`.
    ///
    /// # Errors
    /// When the thread cannot be spawned.
    pub fn start(mut keep: impl FnMut() -> bool + Send + 'static) -> std::io::Result<Self> {
        let bell = Arc::new(Wakeup::default());
        let heard = bell.clone();
        let run = move || {
            let _vital = trunkline_runtime::health::Vital("agent-state checkpoints");
            while heard.wait() && keep() {}
        };
        let thread = std::thread::Builder::new().name("agent-state-db".to_owned()).spawn(run)?;
        Ok(Self { bell, thread: Some(thread) })
    }

    pub fn due(&self) {
        let mut rung = self.bell.rung();
        if !rung.due {
            rung.due = true;
            self.bell.changed.notify_one();
        }
    }
}

impl Drop for Checkpointer {
    fn drop(&mut self) {
        self.bell.rung().stopped = true;
        self.bell.changed.notify_one();
        // A panic in the thread has already been printed.
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

impl Wakeup {
    fn rung(&self) -> MutexGuard<'_, WakeupState> {
        self.state.lock()
    }

    /// Waits until a checkpoint is due and the delay has passed; returns whether one is due. A stop skips the delay.
    fn wait(&self) -> bool {
        let idle = |rung: &mut WakeupState| !rung.due && !rung.stopped;
        let mut rung = self.rung();
        self.changed.wait_while(&mut rung, idle);
        self.changed.wait_while_for(&mut rung, |rung| !rung.stopped, KEEP_EVERY);
        std::mem::take(&mut rung.due)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use super::*;

    #[test]
    fn what_is_due_is_kept_at_the_latest_when_it_ends() {
        let kept = Arc::new(AtomicU32::new(0));
        let counted = kept.clone();
        let keeper = Checkpointer::start(move || {
            counted.fetch_add(1, Ordering::Relaxed);
            true
        });
        let keeper = keeper.unwrap();
        for _ in 0..1_000 {
            keeper.due();
        }
        drop(keeper);
        // One call for all of them, unless the test machine stalled in between.
        assert!((1..1_000).contains(&kept.load(Ordering::Relaxed)));
        drop(Checkpointer::start(|| unreachable!("nothing was due")).unwrap());
    }
}
