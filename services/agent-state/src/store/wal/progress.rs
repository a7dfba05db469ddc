//! Tracks how much of the log is durable on this replica. A majority decides what is committed, so this replica's disk
//! may lag behind. Work that must not get ahead of the disk waits here.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::{Condvar, Mutex, MutexGuard};

use super::writer::WriteCallback;

/// Counts writes. Cheap to clone; clones share their state.
#[derive(Clone, Default)]
pub struct Progress(Arc<Counts>);

#[derive(Default)]
struct Counts {
    taken: AtomicU64,
    durable: Mutex<Durable>,
    changed: Condvar,
}

#[derive(Default)]
struct Durable {
    /// All writes up to this one are durable.
    through: u64,
    /// Whether a write was lost; no later write will become durable.
    lost: bool,
}

/// An accepted write. It counts as lost if dropped without a result.
struct Counted {
    progress: Progress,
    number: u64,
    told: bool,
}

impl Progress {
    /// Counts a write. It is durable once the returned callback is called with success.
    pub(super) fn count(&self, done: WriteCallback) -> WriteCallback {
        let number = self.0.taken.fetch_add(1, Ordering::AcqRel) + 1;
        let counted = Counted { progress: self.clone(), number, told: false };
        Box::new(move |result| {
            counted.tell(result.is_ok());
            done(result);
        })
    }

    /// How many writes have been accepted.
    pub fn taken(&self) -> u64 {
        self.0.taken.load(Ordering::Acquire)
    }

    /// Blocks until the first `taken` writes are durable. Returns `false` if they never will be.
    pub fn wait(&self, taken: u64) -> bool {
        let mut durable = self.durable();
        while durable.through < taken && !durable.lost {
            self.0.changed.wait(&mut durable);
        }
        durable.through >= taken
    }

    fn durable(&self) -> MutexGuard<'_, Durable> {
        self.0.durable.lock()
    }
}

impl Counted {
    fn tell(mut self, durable: bool) {
        if durable {
            self.told = true;
            // Writes complete in order, because there is one writer.
            self.progress.durable().through = self.number;
            self.progress.0.changed.notify_all();
        }
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        if !self.told {
            self.progress.durable().lost = true;
            self.progress.0.changed.notify_all();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_taken_is_waited_for_and_what_was_lost_is_not() {
        let progress = Progress::default();
        let write = || progress.count(Box::new(drop));
        assert!(progress.wait(0));
        let (first, second, third) = (write(), write(), write());
        assert_eq!(progress.taken(), 3);
        first(Ok(()));
        assert!(progress.wait(1));
        let waits = std::thread::spawn({
            let progress = progress.clone();
            move || (progress.wait(2), progress.wait(3))
        });
        second(Ok(()));
        third(Err(std::io::Error::other("no space")));
        assert_eq!(waits.join().unwrap(), (true, false));
        drop(write());
        assert!(!progress.wait(4) && progress.wait(2));
    }
}
