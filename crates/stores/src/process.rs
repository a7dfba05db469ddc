//! The stores of a process: checks them, has them recorded, and reports their state.

use std::collections::BTreeMap;
use std::sync::{Arc, Once};
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::runtime::Handle;
use trunkline_model::vocabulary::{Cell, LogName, Position, Timestamp};
use trunkline_runtime::health::{Component, Health};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Gauge, Telemetry, names};
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::{Archive, Journal};
use trunkline_runtime_places::Place;

use super::follower::Follower;
use super::{CheckedStore, StoreError, StoreKind, StoreRecord};

const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// A store that takes longer for a check is away.
const CHECK_TIME_MAX: Duration = Duration::from_secs(5);
/// A probe is several writes, which a busy disk may hold up.
const PROBE_TIME_MAX: Duration = Duration::from_secs(20);
/// The pauses after a search for partial files, and after one that could not be made.
const CLEAN_INTERVAL: Duration = Duration::from_secs(24 * 3_600);
const CLEAN_RETRY: Duration = Duration::from_secs(600);
/// The pause while a store holds up the start, or directory has not recorded it.
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// A start does not wait for a directory log of this length, if the store has the cluster's marker.
const LONG_LOG: Position = Position(4_096);
/// Keys in one record, which keeps it far below a log's limit.
const KEY_COUNT_MAX: usize = 500;
/// Failures to record are logged at this many in a row. Some are normal while directory starts or is upgraded.
const TOLD_FROM: u32 = 60;

/// Has a record appended to the directory log.
pub type Recorder = Box<dyn Fn(StoreRecord) -> BoxFuture<'static, Result<(), String>> + Send + Sync>;

/// Checks a store, and returns the fingerprints of its keys by name.
pub type Check =
    Box<dyn Fn() -> BoxFuture<'static, Result<BTreeMap<String, String>, StoreError>> + Send + Sync>;

/// Reports the state of one store: in the metrics, in the process log when it changes, and in a component.
struct StoreHealth {
    component: Component,
    refused: Gauge,
    away: Gauge,
    last: Result<(), StoreError>,
    /// Whether a refusal makes the process unready. It does until the key store has passed once: what the process seals may be lost.
    required: bool,
}

impl StoreHealth {
    fn new(store: &str, component: Component, telemetry: &Telemetry) -> Self {
        let gauge = |name| telemetry.gauge(name, &[("store", store)]);
        let (refused, away) = (gauge(names::STORE_REFUSED), gauge(names::STORE_AWAY));
        component.ready();
        Self { component, refused, away, last: Ok(()), required: false }
    }

    fn report(&mut self, state: Result<(), StoreError>) {
        let refused = matches!(state, Err(StoreError::Refused(_)));
        self.refused.set(refused.into());
        self.away.set((state.is_err() && !refused).into());
        match (&state, &self.last) {
            (Err(StoreError::Refused(reason)), last) if *last != state => {
                tracing::error!(reason, "a store is refused");
            }
            (Ok(()), Err(StoreError::Refused(_))) => tracing::info!("a refused store is used again"),
            (Err(StoreError::Away(reason)), Ok(())) => tracing::info!(reason, "a store is away"),
            _ => {}
        }
        self.required &= state.is_err();
        match &state {
            Ok(()) => self.component.ready(),
            Err(error) if refused && self.required => self.component.not_ready(error.to_string()),
            Err(error) => self.component.ready_with(error.to_string()),
        }
        self.last = state;
    }
}

/// Opens the stores of a process. Cheap to clone. The default checks nothing.
#[derive(Clone, Default)]
pub struct Stores(Option<Arc<StoresInner>>);

struct StoresInner {
    log: Arc<Follower>,
    following: Once,
    recorder: Recorder,
    health: Health,
    telemetry: Telemetry,
    shutdown: Shutdown,
    runtime: Handle,
}

impl Stores {
    /// Makes no request until a store is opened. Its tasks run in the present runtime until `shutdown` begins. `log` includes its
    /// archive, unchecked: the check needs the log.
    pub fn new(
        log: SharedLog,
        cluster: &str,
        recorder: Recorder,
        health: Health,
        telemetry: Telemetry,
        shutdown: Shutdown,
    ) -> Self {
        let (log, following, runtime) =
            (Arc::new(Follower::new(log, cluster)), Once::new(), Handle::current());
        Self(Some(Arc::new(StoresInner { log, following, recorder, health, telemetry, shutdown, runtime })))
    }

    /// A store in `place`, other than the key store. While it is refused every request to it fails, and the process stays ready.
    /// `fingerprints` are those of the keys that the settings hold for it; the log must name one of them.
    pub fn open(&self, kind: StoreKind, place: Arc<dyn Place>, fingerprints: Vec<String>) -> Arc<dyn Place> {
        let Some(shared) = &self.0 else { return place };
        let keys: BTreeMap<_, _> = fingerprints.iter().map(|it| (it.clone(), it.clone())).collect();
        let store = shared.checked(kind, place, fingerprints);
        let checked = store.clone();
        let check: Check = Box::new(move || {
            let (store, keys) = (checked.clone(), keys.clone());
            Box::pin(async move { store.verify().await.map(|_| keys) })
        });
        shared.spawn(shared.clone().watch(store.clone(), check, shared.health_of(kind)));
        store
    }

    /// The journal in `backup.place` that is this history's.
    pub fn open_journal(&self, place: Arc<dyn Place>, cluster: &str) -> Journal {
        let archive = Archive::new(self.open(StoreKind::Journal, place, Vec::new()), cluster);
        let Some(log) = self.0.as_ref().map(|it| it.log.clone()) else { return archive.journal() };
        archive.journal_following(move || {
            let log = log.clone();
            Box::pin(async move { Some(log.caught_up().await?.branch().to_owned()) })
        })
    }

    /// When an operator last accepted the loss of the key store. The digests from before then match nothing.
    pub fn keys_lost_at(&self) -> Option<Timestamp> {
        *self.0.as_ref()?.log.keys_lost_at.borrow()
    }

    /// Waits until [`Stores::keys_lost_at`] is later than `known`. Cancel-safe.
    pub async fn keys_lost_after(&self, known: Option<Timestamp>) {
        let Some(shared) = &self.0 else { return std::future::pending().await };
        // The sender lives in `self`.
        let _ = shared.log.keys_lost_at.subscribe().wait_for(|at| *at > known).await;
    }

    /// The place of the key store, once the log is read or a start cannot wait for that.
    pub async fn open_keys(&self, place: Arc<dyn Place>) -> Option<Arc<CheckedStore>> {
        let shared = self.0.as_ref()?;
        let store = shared.checked(StoreKind::Keys, place, Vec::new());
        let long_and_marked = async {
            let end = shared.log.log.end(LogName::Directory, Cell(0)).await;
            end.is_ok_and(|end| end >= Some(LONG_LOG)) && store.verify().await.is_ok()
        };
        tokio::select! {
            _ = shared.log.caught_up() => {}
            true = long_and_marked => {}
        }
        Some(store)
    }

    /// Returns when the key store has passed `check` or is away, and keeps checking it afterwards.
    ///
    /// # Errors
    /// The refusal, unless the process `waits` for it to end.
    pub async fn admit(&self, store: Arc<CheckedStore>, check: Check, waits: bool) -> Result<(), String> {
        let Some(shared) = &self.0 else { return Ok(()) };
        let mut health = StoreHealth { required: true, ..shared.health_of(store.kind) };
        let mut refusal = None;
        loop {
            let passed = async {
                check().await?;
                store.probe().await
            };
            let state = match (in_time(&store, CHECK_TIME_MAX, passed).await, refusal.take()) {
                (Err(StoreError::Refused(sentence)), _) if !waits => return Err(sentence),
                // A store that goes away has not become the right one.
                (Err(StoreError::Away(_)), Some(refused)) => Err(refused),
                (state, _) => state,
            };
            health.report(state.clone());
            let Err(refused @ StoreError::Refused(_)) = state else { break };
            refusal = Some(refused);
            tokio::time::sleep(RETRY_PAUSE).await;
        }
        shared.spawn(shared.clone().watch(store, check, health));
        Ok(())
    }
}

async fn in_time<T>(
    store: &CheckedStore,
    limit: Duration,
    check: impl Future<Output = Result<T, StoreError>>,
) -> Result<T, StoreError> {
    let checked = trunkline_runtime::deadline::timeout(limit, check).await;
    checked.unwrap_or_else(|_| Err(store.kind.away("no answer in time")))
}

impl StoresInner {
    fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        let (_runtime, ended) = (self.runtime.enter(), self.shutdown.clone());
        self.shutdown.spawn("stores", async move {
            tokio::select! {
                biased;
                () = ended.begun() => {}
                () = task => {}
            }
        });
    }

    fn checked(
        &self,
        kind: StoreKind,
        place: Arc<dyn Place>,
        fingerprints: Vec<String>,
    ) -> Arc<CheckedStore> {
        self.following.call_once(|| self.spawn(self.log.clone().run()));
        Arc::new(CheckedStore::new(place, kind, self.log.clone(), fingerprints))
    }

    fn health_of(&self, kind: StoreKind) -> StoreHealth {
        let component = self.health.component(kind.component());
        StoreHealth::new(kind.name(), component, &self.telemetry)
    }

    /// Never returns.
    async fn watch(self: Arc<Self>, store: Arc<CheckedStore>, check: Check, mut health: StoreHealth) {
        let mut failed_count = 0;
        self.log.caught_up().await;
        let cleaned = store.clone();
        self.spawn(async move {
            loop {
                tokio::time::sleep(if cleaned.clean().await { CLEAN_INTERVAL } else { CLEAN_RETRY }).await;
            }
        });
        loop {
            // What passed against a log that was not read yet is not recorded.
            let compared = self.log.named().is_some();
            let state = in_time(&store, CHECK_TIME_MAX, check()).await;
            health.report(match &state {
                Ok(_) => in_time(&store, PROBE_TIME_MAX, store.probe()).await,
                Err(error) => Err(error.clone()),
            });
            if let Some(keys) = state.ok().filter(|_| compared) {
                let recorded = self.record(&store, keys).await;
                failed_count = if recorded.is_ok() { 0 } else { failed_count + 1 };
                if let (Err(reason), TOLD_FROM) = (recorded, failed_count) {
                    tracing::warn!(store = store.kind.name(), reason, "directory does not record a store");
                }
            }
            let retries = (1..TOLD_FROM).contains(&failed_count);
            tokio::time::sleep(if retries { RETRY_PAUSE } else { CHECK_INTERVAL }).await;
        }
    }

    /// Has the store and its keys recorded, as far as the log does not name them.
    async fn record(&self, store: &CheckedStore, mut keys: BTreeMap<String, String>) -> Result<(), String> {
        let Some((named, stores)) = store.named().zip(self.log.named()) else { return Ok(()) };
        keys.retain(|name, _| !named.keys.contains_key(name));
        if keys.is_empty() && stores.get(store.kind).is_some_and(|it| it.marker == named.marker) {
            return Ok(());
        }
        let keys = keys.into_iter().take(KEY_COUNT_MAX).collect();
        (self.recorder)(StoreRecord { marker: named.marker, keys }).await
    }
}
