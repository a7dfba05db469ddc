//! Folds logs into a state that queries read: catch up, become ready, follow. The state is in memory only.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::{RwLock, RwLockReadGuard};
use trunkline_directory_rules::Directory;
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::health::Component;
use trunkline_runtime::long_work;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_log::{LogError, SharedLog};

use crate::snapshots::begin_directory;
use crate::sources::{Input, Marks, Sources};

/// The pause after a transient error.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// A folded state, read by many while one folds. Cheap to clone.
pub struct SharedState<P>(Arc<RwLock<P>>);

impl<P> Clone for SharedState<P> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<P: Default> Default for SharedState<P> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

impl<P> SharedState<P> {
    /// The state as of now. Held only as long as it takes to copy an answer out; never across an await.
    pub fn read(&self) -> RwLockReadGuard<'_, P> {
        self.0.read()
    }

    pub(crate) fn change(&self, change: impl FnOnce(&mut P)) {
        change(&mut self.0.write());
    }
}

impl<P: Projection<Event = Input> + Clone> SharedState<P> {
    /// A large revision is folded into a copy, so that readers neither wait for it nor see a part of it.
    fn fold(&self, input: Input) {
        if !matches!(&input, Input::Directory(_, it) if long_work::is_long(it.outcome.facts.len())) {
            return self.change(|state| state.fold(&input));
        }
        long_work::run(move || {
            let mut next = self.read().clone();
            next.fold(&input);
            self.change(|state| std::mem::swap(state, &mut next));
        });
    }
}

#[derive(Clone, Default)]
pub struct DirectoryFold(pub Directory);

impl Projection for DirectoryFold {
    type Event = Input;

    fn fold(&mut self, input: &Input) {
        if let Input::Directory(_, delivered) = input {
            delivered.outcome.facts.iter().for_each(|fact| self.0.fold(fact));
        }
    }
}

/// The inputs of a projection: its log, source partitions and state.
pub struct ProjectionHost<P> {
    pub log: SharedLog,
    pub sources: Vec<(LogName, Cell)>,
    pub state: SharedState<P>,
    pub component: Component,
    pub shutdown: Shutdown,
}

impl<P> ProjectionHost<P>
where
    P: Projection<Event = Input> + Clone + Default + Send + Sync + 'static,
{
    /// Catches up with the logs, turns ready, and follows them until shutdown begins.
    ///
    /// # Errors
    /// When a log cannot be read. No record is skipped, and the component names the reason.
    pub async fn run(self) -> Result<(), LogError> {
        self.component.not_ready("folds the logs");
        self.follow(&mut Marks::default())
            .await
            .inspect_err(|error| self.component.not_ready(error.to_string()))
    }

    /// As [`ProjectionHost::run`], but goes on from where it was after a transient error. Any other error fails /livez.
    pub async fn run_retrying(self) {
        self.component.not_ready("folds the logs");
        let (mut marks, mut logged) = (Marks::default(), None);
        while let Err(error) = self.follow(&mut marks).await {
            if !error.transient() {
                tracing::error!(%error, "could not go on reading a log");
                return self.component.fail(error.to_string());
            }
            self.component.not_ready(error.to_string());
            if logged.replace(error.clone()).is_none_or(|before| before != error) {
                tracing::warn!(%error, "could not read a log; trying again");
            }
            if !Backoff::fixed(RETRY_AFTER).wait(self.shutdown.begun()).await {
                return;
            }
        }
    }

    /// Follows the logs from `marks` until shutdown begins. After an error `marks` says what was folded.
    async fn follow(&self, marks: &mut Marks) -> Result<(), LogError> {
        let mut sources = tokio::select! {
            biased;
            () = self.shutdown.begun() => return Ok(()),
            opened = Box::pin(self.open(marks)) => opened?,
        };
        let ended = tokio::select! {
            biased;
            () = self.shutdown.begun() => Ok(()),
            ended = self.fold(&mut sources) => ended,
        };
        *marks = sources.marks();
        ended
    }

    async fn open(&self, marks: &mut Marks) -> Result<Sources, LogError> {
        if marks.0.is_empty() && self.sources.contains(&(LogName::Directory, Cell(0))) {
            let mut begun = P::default();
            *marks = begin_directory(&self.log, &mut |it| begun.fold(&Input::Directory(Cell(0), it))).await?;
            if !marks.0.is_empty() {
                self.state.change(|state| *state = begun);
            }
        }
        Sources::open(&self.log, &self.sources, marks).await
    }

    async fn fold(&self, sources: &mut Sources) -> Result<(), LogError> {
        let fold = |input: Input| self.state.fold(input);
        sources.catch_up(fold).await?;
        self.component.ready();
        loop {
            fold(sources.next().await?);
        }
    }
}
