//! Answers /livez, /readyz and gRPC health. A component is ready when it has caught up, not when it has started.
//!
//! A component that serves with a restriction is ready with a *remark*: for example, a standby that waits for its
//! lease, or a media node that spools its facts. A remark is visible and takes nothing out of service.
//!
//! A task that cannot go on either retries, or makes the process not *live*, so that its supervisor restarts it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;
use tokio::sync::watch;

/// A component's initial not-ready reason.
const STARTING: &str = "starting";

/// The vital tasks of this process that have panicked.
static PANICKED: Mutex<Vec<&'static str>> = Mutex::new(Vec::new());

/// Held by a task or thread that the process cannot do without. If that panics, /livez fails.
pub struct Vital(pub &'static str);

impl Drop for Vital {
    fn drop(&mut self) {
        if std::thread::panicking() {
            PANICKED.lock().push(self.0);
        }
    }
}

/// Spawns a task that the process cannot do without: see [`Vital`].
pub fn spawn_vital<T: Send + 'static>(
    name: &'static str,
    task: impl Future<Output = T> + Send + 'static,
) -> tokio::task::JoinHandle<T> {
    tokio::spawn(async move {
        let _vital = Vital(name);
        task.await
    })
}

/// The health that the components of a process report. Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct Health(Arc<HealthInner>);

struct HealthInner {
    components: Mutex<BTreeMap<&'static str, State>>,
    ready: watch::Sender<bool>,
    /// The components that have given up, and why.
    failures: Mutex<BTreeMap<&'static str, String>>,
    /// Whether panics of [`Vital`] tasks count. Tests run many `Health`s in one process.
    of_process: AtomicBool,
    disk_full: AtomicBool,
}

enum State {
    Ready,
    Remarking(String),
    NotReady(String),
}

/// One part of a process; not ready until it reports ready.
#[derive(Clone)]
pub struct Component {
    health: Health,
    name: &'static str,
}

impl Default for Health {
    fn default() -> Self {
        Self::new()
    }
}

impl Health {
    /// A process of which no part has reported yet, which is not ready.
    pub fn new() -> Self {
        let (ready, _) = watch::channel(false);
        let (of_process, disk_full) = (AtomicBool::new(false), AtomicBool::new(false));
        Self(Arc::new(HealthInner {
            components: Mutex::default(),
            ready,
            failures: Mutex::default(),
            of_process,
            disk_full,
        }))
    }

    /// The health of the whole process, which also fails with a [`Vital`] task.
    pub fn of_process() -> Self {
        let health = Self::new();
        health.0.of_process.store(true, Ordering::Relaxed);
        health
    }

    /// The components and tasks that have given up, each with the reason. Empty while the process is live.
    pub fn failures(&self) -> Vec<(String, String)> {
        let mut failures: Vec<_> = self
            .0
            .failures
            .lock()
            .iter()
            .map(|(name, reason)| ((*name).to_owned(), reason.clone()))
            .collect();
        if self.0.of_process.load(Ordering::Relaxed) {
            failures.extend(PANICKED.lock().iter().map(|name| ((*name).to_owned(), "panicked".to_owned())));
        }
        failures
    }

    /// Whether the disk of the data directory is full. No new contact may begin then.
    pub fn disk_full(&self) -> bool {
        self.0.disk_full.load(Ordering::Relaxed)
    }

    /// Sets [`Health::disk_full`].
    pub fn set_disk_full(&self, full: bool) {
        self.0.disk_full.store(full, Ordering::Relaxed);
    }

    /// Adds a part, as `routing/fold`, not ready for the reason `starting`. A name added again starts again.
    pub fn component(&self, name: &'static str) -> Component {
        self.put(name, State::NotReady(STARTING.to_owned()));
        Component { health: self.clone(), name }
    }

    /// Whether there is at least one component and all of them are ready.
    pub fn ready(&self) -> bool {
        *self.0.ready.borrow()
    }

    /// Why it is not ready: component and reason, by component. Empty when ready.
    pub fn reasons(&self) -> Vec<(String, String)> {
        let components = self.0.components.lock();
        if components.is_empty() {
            return vec![("process".to_owned(), "no component has reported yet".to_owned())];
        }
        let said = components.iter().filter_map(|(name, state)| match state {
            State::NotReady(reason) => Some(((*name).to_owned(), reason.clone())),
            State::Ready | State::Remarking(_) => None,
        });
        said.collect()
    }

    /// The remarks of ready components, as (component, remark), sorted by component.
    pub fn remarks(&self) -> Vec<(String, String)> {
        let components = self.0.components.lock();
        let said = components.iter().filter_map(|(name, state)| match state {
            State::Remarking(remark) => Some(((*name).to_owned(), remark.clone())),
            State::Ready | State::NotReady(_) => None,
        });
        said.collect()
    }

    pub fn names(&self) -> Vec<&'static str> {
        let components = self.0.components.lock();
        components.keys().copied().collect()
    }

    /// Follows [`Health::ready`].
    pub fn watch(&self) -> watch::Receiver<bool> {
        self.0.ready.subscribe()
    }

    /// Resolves once ready. Cancel-safe.
    pub async fn became_ready(&self) {
        let mut ready = self.watch();
        // The sender lives in `self`: the channel cannot close while we wait.
        let _ = ready.wait_for(|ready| *ready).await;
    }

    fn put(&self, name: &'static str, state: State) {
        let mut components = self.0.components.lock();
        components.insert(name, state);
        let ready = !components.values().any(|state| matches!(state, State::NotReady(_)));
        self.0.ready.send_if_modified(|was| std::mem::replace(was, ready) != ready);
    }
}

impl Component {
    pub fn ready(&self) {
        self.health.put(self.name, State::Ready);
    }

    /// Reports ready with a short remark for the operator, such as `stands by: nod_x has routing/0`.
    pub fn ready_with(&self, remark: impl Into<String>) {
        self.health.put(self.name, State::Remarking(remark.into()));
    }

    /// Whether its last report was "ready".
    pub fn is_ready(&self) -> bool {
        let components = self.health.0.components.lock();
        matches!(components.get(self.name), Some(State::Ready | State::Remarking(_)))
    }

    /// Reports that the component has given up: it is not ready, and /livez fails until the process is restarted.
    pub fn fail(&self, reason: impl Into<String>) {
        let reason = reason.into();
        self.health.0.failures.lock().insert(self.name, reason.clone());
        self.not_ready(reason);
    }

    /// Reports not ready with a short reason for the operator, such as `waits for lease routing/0`.
    pub fn not_ready(&self, reason: impl Into<String>) {
        self.health.put(self.name, State::NotReady(reason.into()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_component_that_gives_up_or_a_vital_task_that_panics_ends_liveness() {
        let health = Health::of_process();
        let failed =
            |name: &str| health.failures().into_iter().find(|(it, _)| it == name).map(|(_, reason)| reason);
        health.component("fold").fail("the log has a gap");
        assert_eq!(failed("fold").as_deref(), Some("the log has a gap"));
        spawn_vital("ends", async {}).await.unwrap();
        spawn_vital("panics", async { assert!(Health::new().ready(), "planted") }).await.unwrap_err();
        assert_eq!((failed("ends"), failed("panics").as_deref()), (None, Some("panicked")));
        assert_eq!(Health::new().failures(), []);
    }

    #[test]
    fn a_process_is_ready_when_every_component_is() {
        let health = Health::new();
        assert!(!health.ready());
        assert_eq!(health.reasons()[0].0, "process");
        let fold = health.component("routing/fold");
        let lease = health.component("routing/lease");
        fold.ready();
        assert_eq!(health.reasons(), vec![("routing/lease".to_owned(), "starting".to_owned())]);
        lease.ready();
        assert!(health.ready());
        assert!(health.reasons().is_empty());
        lease.not_ready("lost");
        assert!(!health.ready());
        assert_eq!(health.reasons(), vec![("routing/lease".to_owned(), "lost".to_owned())]);
        lease.ready_with("stands by");
        assert!(health.ready() && lease.is_ready() && health.reasons().is_empty());
        assert_eq!(health.remarks(), vec![("routing/lease".to_owned(), "stands by".to_owned())]);
    }
}
