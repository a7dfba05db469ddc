//! Shuts down a group of tasks: one token, tracked tasks, and an ordered drain with a deadline.

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use tokio::runtime::Handle;
use tokio::sync::{Notify, oneshot};
use tokio::task::AbortHandle;
use tokio_util::sync::CancellationToken;

use crate::deadline;
use crate::pause::processor_wait;

/// A drain's time is counted in steps of this length.
const DRAIN_STEP: Duration = Duration::from_millis(200);
/// On an overloaded machine a drain takes at most this many times its limit.
const DRAIN_STRETCH_MAX: u32 = 10;

/// Asks a group of tasks to end, and waits until they have. Cheap to clone; clones are the same group.
#[derive(Clone, Default)]
pub struct Shutdown(Arc<ShutdownInner>);

#[derive(Default)]
struct ShutdownInner {
    token: CancellationToken,
    tasks: Mutex<Tasks>,
    ended: Notify,
}

#[derive(Default)]
struct Tasks {
    next: u64,
    live: BTreeMap<u64, Task>,
    panicked: Vec<&'static str>,
}

struct Task {
    name: &'static str,
    /// Absent for the instant between registering and spawning.
    abort: Option<AbortHandle>,
}

impl Shutdown {
    pub fn new() -> Self {
        Self::default()
    }

    /// Asks every task of the group to end. Asking again changes nothing.
    pub fn begin(&self) {
        self.0.token.cancel();
    }

    /// Resolves once shutdown has begun. Cancel-safe.
    pub async fn begun(&self) {
        self.0.token.cancelled().await;
    }

    pub fn is_begun(&self) -> bool {
        self.0.token.is_cancelled()
    }

    /// Runs a task that [`Shutdown::drained`] waits for. The task is expected to end soon after [`Shutdown::begun`].
    ///
    /// A task that panics begins the shutdown of the whole group: half a service is worse than none.
    pub fn spawn(&self, name: &'static str, task: impl Future<Output = ()> + Send + 'static) {
        let number = {
            let mut tasks = self.tasks();
            tasks.next += 1;
            let number = tasks.next;
            tasks.live.insert(number, Task { name, abort: None });
            number
        };
        let end = TaskEnd { group: self.clone(), number, name };
        let handle = tokio::spawn(async move {
            let (_end, _vital) = (end, crate::health::Vital(name));
            task.await;
        });
        if let Some(task) = self.tasks().live.get_mut(&number) {
            task.abort = Some(handle.abort_handle());
        }
    }

    /// The same for a task that does not watch for shutdown itself. It is dropped when shutdown begins.
    pub fn spawn_endless(&self, name: &'static str, task: impl Future<Output = ()> + Send + 'static) {
        let group = self.clone();
        self.spawn(name, async move {
            tokio::select! {
                biased;
                () = group.begun() => {}
                () = task => {}
            }
        });
    }

    /// The same on a dedicated thread, for a CPU-heavy task such as folding logs, so that it does not delay the other tasks,
    /// which also renew the leases.
    ///
    /// # Panics
    /// The task panics when the thread cannot be spawned.
    pub fn spawn_thread(&self, name: &'static str, task: impl Future<Output = ()> + Send + 'static) {
        let (runtime, cut_off) = (Handle::current(), CancellationToken::new());
        let (sender, ended) = oneshot::channel();
        let until = cut_off.clone();
        let work = move || {
            runtime.block_on(async {
                tokio::select! {
                    biased;
                    () = until.cancelled() => {}
                    () = task => {}
                }
            });
            let _ = sender.send(());
        };
        self.spawn(name, async move {
            let _cut_off = cut_off.drop_guard();
            let thread = std::thread::Builder::new().name(name.to_owned()).spawn(work);
            thread.expect("a process that gets no thread cannot go on");
            ended.await.expect("a thread says when its task has ended, unless it panicked");
        });
    }

    /// Begins shutdown, waits for every task, and aborts those still running at the deadline. Returns the names of the aborted
    /// tasks, sorted. Pauses of the process do not count, nor do its waits for a processor: a task that is late for those does not hang.
    pub async fn drained(&self, mut deadline: Duration) -> Vec<&'static str> {
        self.drain_within(&mut deadline).await
    }

    /// Takes the time that it uses from `left`.
    async fn drain_within(&self, left: &mut Duration) -> Vec<&'static str> {
        self.begin();
        while !left.is_zero() {
            let (step, waited) = (DRAIN_STEP.min(*left), processor_wait());
            if deadline::timeout(step, self.idle()).await.is_ok() {
                return Vec::new();
            }
            *left = left.saturating_sub(counted(step, processor_wait().saturating_sub(waited)));
        }
        let mut cut: Vec<&'static str> = Vec::new();
        for task in self.tasks().live.values() {
            cut.push(task.name);
            if let Some(abort) = &task.abort {
                abort.abort();
            }
        }
        cut.sort_unstable();
        cut
    }

    /// The names of tasks that panicked, in the order they did.
    pub fn panicked(&self) -> Vec<&'static str> {
        self.tasks().panicked.clone()
    }

    async fn idle(&self) {
        loop {
            let mut ended = std::pin::pin!(self.0.ended.notified());
            ended.as_mut().enable();
            if self.tasks().live.is_empty() {
                return;
            }
            ended.await;
        }
    }

    fn tasks(&self) -> MutexGuard<'_, Tasks> {
        self.0.tasks.lock()
    }
}

/// The part of a drain's step that counts, when the process waited so long for processors meanwhile.
fn counted(step: Duration, processor_wait: Duration) -> Duration {
    step.saturating_sub(processor_wait).max(DRAIN_STEP / DRAIN_STRETCH_MAX)
}

/// Takes a task out of its group however it ends.
struct TaskEnd {
    group: Shutdown,
    number: u64,
    name: &'static str,
}

impl Drop for TaskEnd {
    fn drop(&mut self) {
        let mut tasks = self.group.tasks();
        tasks.live.remove(&self.number);
        if std::thread::panicking() {
            tasks.panicked.push(self.name);
            tracing::error!(task = self.name, "task panicked");
            self.group.begin();
        }
        drop(tasks);
        self.group.0.ended.notify_waiters();
    }
}

/// Groups that stop one after the other: those that accept work first, those that others depend on last.
#[derive(Clone, Default)]
pub struct Drain(Vec<(&'static str, Shutdown)>);

impl Drain {
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a stage that is drained when all stages added before it have been.
    pub fn stage(&mut self, name: &'static str) -> Shutdown {
        let stage = Shutdown::new();
        self.0.push((name, stage.clone()));
        stage
    }

    /// Resolves when any stage begins to end, by request or because one of its tasks panicked.
    pub async fn any_begun(&self) {
        let begun = self.0.iter().map(|(_, stage)| Box::pin(stage.begun()));
        futures::future::select_all(begun).await;
    }

    /// Drains stage by stage. A stage that is late takes from the time of those after it, but every stage is given at
    /// least a tenth of `deadline`. Returns what was cut off as `stage/task`, in order; empty when nothing was.
    pub async fn run(&self, deadline: Duration) -> Vec<String> {
        let (mut left, mut cut) = (deadline, Vec::new());
        for (name, stage) in &self.0 {
            left = left.max(deadline / 10);
            cut.extend(stage.drain_within(&mut left).await.into_iter().map(|task| format!("{name}/{task}")));
        }
        cut
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_for_a_processor_stretch_a_drain_tenfold_at_most() {
        for (wait_ms, counted_ms) in [(0, 200), (150, 50), (195, 20), (5_000, 20)] {
            assert_eq!(counted(DRAIN_STEP, Duration::from_millis(wait_ms)).as_millis(), counted_ms);
        }
    }
}
