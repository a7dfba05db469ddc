//! The threads that work on one folder.
//!
//! A system call on a share without its server never returns, and nothing can end it. Unbounded, such calls would take every thread
//! that the process has for blocking work.

use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::Semaphore;
use trunkline_runtime::deadline::{self, Deadline};

/// A process has at most eight folders, and tokio 512 such threads.
pub(crate) const THREAD_COUNT_MAX: usize = 32;

#[derive(Debug)]
pub(crate) struct Threads {
    free: Arc<Semaphore>,
    ended_count: Arc<AtomicU64>,
    silence_max: Duration,
}

/// Tells the waiting task that long work goes on.
pub(crate) struct Progress(Arc<AtomicU64>);

impl Progress {
    /// # Errors
    /// When the task has stopped waiting. A write that lands long after it was given up could replace a newer one.
    pub fn step(&self) -> io::Result<()> {
        self.0.fetch_add(1, Ordering::Relaxed);
        if Arc::strong_count(&self.0) > 1 {
            Ok(())
        } else {
            Err(io::Error::other("the request was given up"))
        }
    }
}

impl Threads {
    pub fn new(silence_max: Duration) -> Self {
        Self { free: Arc::new(Semaphore::new(THREAD_COUNT_MAX)), ended_count: Arc::default(), silence_max }
    }

    /// `None` when the work, or that of all threads before it, has made no step for too long.
    pub async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Progress) -> io::Result<T> + Send + 'static,
    ) -> Option<io::Result<T>> {
        let thread = self.while_counting(&self.ended_count, self.free.clone().acquire_owned()).await?;
        let (step_count, ended_count) = (Arc::<AtomicU64>::default(), self.ended_count.clone());
        let progress = Progress(step_count.clone());
        let task = tokio::task::spawn_blocking(move || {
            let (_thread, done) = (thread, work(&progress));
            ended_count.fetch_add(1, Ordering::Relaxed);
            done
        });
        let done = self.while_counting(&step_count, task).await?;
        Some(done.unwrap_or_else(|error| Err(io::Error::other(error))))
    }

    async fn while_counting<T>(&self, count: &AtomicU64, work: impl Future<Output = T>) -> Option<T> {
        let (mut work, mut seen, mut silent) =
            (pin!(work), count.load(Ordering::Relaxed), Deadline::after(self.silence_max));
        loop {
            if let Ok(done) = deadline::timeout(self.silence_max / 10, &mut work).await {
                return Some(done);
            }
            match count.load(Ordering::Relaxed) {
                now if now != seen => (seen, silent) = (now, Deadline::after(self.silence_max)),
                _ if silent.passed() => return None,
                _ => {}
            }
        }
    }
}
