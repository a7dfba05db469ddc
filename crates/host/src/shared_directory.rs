//! One fold of the directory log for all cells of a service (docs/adr/0094-shared-directory.md).
//!
//! A task folds the log and publishes immutable versions. Each cell moves to the newest one between two of its decisions. The fold
//! outlasts tenures, so neither a take-over nor a lost lease reads the log again.

use std::sync::Arc;

use futures::FutureExt as _;
use parking_lot::Mutex;
use tokio::sync::watch;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Delivered, DirectoryFact, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime::health::spawn_vital;
use trunkline_runtime::long_work;
use trunkline_runtime_log::{LogError, SharedLog};

use crate::snapshots::read_directory;
use crate::sources::Mark;

const CELL: Cell = Cell(0);

type FoldRecord<P> = fn(&mut P, &Delivered<DirectoryFact>);
/// `None` until the fold has caught up. An error is the last value.
type Published<P> = Option<Result<Version<P>, LogError>>;

#[derive(Clone, Default)]
struct Version<P> {
    state: Arc<P>,
    /// `None` while the log is empty.
    mark: Option<Mark>,
}

/// The fold runs from the first [`SharedDirectory::reader`] until the last clone and the last reader are dropped. Cheap to clone.
#[derive(Clone)]
pub struct SharedDirectory<P = Directory> {
    fold: FoldRecord<P>,
    published: Arc<Mutex<Option<watch::Receiver<Published<P>>>>>,
}

impl<P: Projection<Event = Recorded<DirectoryFact>>> Default for SharedDirectory<P> {
    fn default() -> Self {
        Self::new(|state, record| record.outcome.facts.iter().for_each(|fact| state.fold(fact)))
    }
}

impl<P> SharedDirectory<P> {
    /// `fold` does not get the records that the directory [ignores](Directory::ignores).
    pub fn new(fold: FoldRecord<P>) -> Self {
        Self { fold, published: Arc::default() }
    }
}

impl<P: Clone + Default + Send + Sync + 'static> SharedDirectory<P> {
    /// A reader at the present end of the log, which is the same log in every call. Cancelling it does not interrupt the fold.
    ///
    /// # Errors
    /// When the log cannot be read. All readers then fail, and the next call begins a new fold.
    pub async fn reader(&self, log: &SharedLog) -> Result<DirectoryReader<P>, LogError> {
        let mut reader =
            DirectoryReader { log: log.clone(), published: self.subscribe(log), version: Version::default() };
        let caught_up = reader.catch_up().await;
        if let Err(LogError::NoSuchPosition { .. }) = caught_up {
            self.published.lock().take_if(|it| it.same_channel(&reader.published));
        }
        caught_up.map(|()| reader)
    }

    fn subscribe(&self, log: &SharedLog) -> watch::Receiver<Published<P>> {
        let mut published = self.published.lock();
        published.take_if(|it| it.has_changed().is_err() || matches!(*it.borrow(), Some(Err(_))));
        let start = || {
            let ((sender, receiver), log, fold) = (watch::channel(None), log.clone(), self.fold);
            spawn_vital("directory fold", async move {
                tokio::select! {
                    biased;
                    () = sender.closed() => {}
                    Err(error) = Box::pin(follow(&log, fold, &sender)) => drop(sender.send_replace(Some(Err(error)))),
                }
            });
            receiver
        };
        published.get_or_insert_with(start).clone()
    }
}

async fn follow<P: Clone + Default>(
    log: &SharedLog,
    fold: FoldRecord<P>,
    published: &watch::Sender<Published<P>>,
) -> Result<!, LogError> {
    let take = |state: &mut Arc<P>, record: Option<Delivered<DirectoryFact>>| {
        if let Some(record) = record.filter(|it| !Directory::ignores(&it.outcome)) {
            long_work::run_for(record.outcome.facts.len(), move || fold(Arc::make_mut(state), &record));
        }
    };
    let mut state = Arc::default();
    let mut reader = read_directory(log, |record| take(&mut state, Some(record))).await?;
    loop {
        let mark = reader.position().map(|position| Mark { position, fence: reader.fence().clone() });
        published.send_replace(Some(Ok(Version { state: Arc::clone(&state), mark })));
        // Unlike `next`, this also returns after a fence record, which may be the end that a reader waits for.
        let next = reader.position().map_or(Position(0), |it| Position(it.0 + 1));
        let record = reader.next_to(next).await?;
        take(&mut state, record);
        while let Some(record) = reader.next().now_or_never() {
            take(&mut state, Some(record?));
        }
    }
}

/// One cell's version of a [`SharedDirectory`]. It may skip versions, and never goes back.
pub struct DirectoryReader<P = Directory> {
    log: SharedLog,
    published: watch::Receiver<Published<P>>,
    version: Version<P>,
}

impl<P: Clone> DirectoryReader<P> {
    /// The same allocation for as long as only ignored records follow.
    pub fn state(&self) -> &Arc<P> {
        &self.version.state
    }

    /// How far the state is folded; `None` while the log is empty.
    pub fn mark(&self) -> Option<&Mark> {
        self.version.mark.as_ref()
    }

    pub fn position(&self) -> Option<Position> {
        self.mark().map(|it| it.position)
    }

    /// Waits for a version with another state, and moves to it. Cancel-safe.
    pub async fn changed(&mut self) -> Result<(), LogError> {
        let known = Arc::clone(self.state());
        while Arc::ptr_eq(&known, self.state()) {
            let position = self.position();
            self.advance(|it| it > position).await?;
        }
        Ok(())
    }

    /// Moves to a version that has everything up to the present end of the log. Cancel-safe.
    pub async fn catch_up(&mut self) -> Result<(), LogError> {
        let folded = self.published.borrow().clone().and_then(|it| it.ok()?.mark);
        let end = self.log.end(LogName::Directory, CELL).await?;
        // The log has lost records, and the fold's consumer has yet to notice.
        if let Some(Mark { position, .. }) = folded.filter(|it| Some(it.position) > end) {
            return Err(LogError::NoSuchPosition { log: LogName::Directory, cell: CELL, position, end });
        }
        self.advance(|it| it >= end).await
    }

    async fn advance(&mut self, reached: impl Fn(Option<Position>) -> bool) -> Result<(), LogError> {
        let found = self.published.wait_for(|published| match published {
            Some(Ok(version)) => reached(version.mark.as_ref().map(|it| it.position)),
            other => other.is_some(),
        });
        let found = found.await.ok().and_then(|it| it.clone());
        self.version = found.unwrap_or(Err(LogError::Closed { log: LogName::Directory, cell: CELL }))?;
        Ok(())
    }
}
