//! Folds a cell's logs into its rows. A standby does nothing else, and an owner goes on with it.
#![allow(clippy::missing_errors_doc, reason = "every error is a reason to begin again")]

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep_until};
use trunkline_model::kernel::rows::RowsMut;
use trunkline_model::vocabulary::{Cell, LogName};

use super::owner::Standby;
use super::sources::{Input, Marks, Sources};
use crate::event_log::history::recoveries;
use crate::event_log::{LogError, Pace, SharedLog};
use crate::host::row_store::{RowStore, RowStoreError};

/// The most records that are folded in one transaction.
const RECORD_COUNT_MAX: usize = 512;
/// A killed process folds at most so much again.
const CHECKPOINT_EVERY: Duration = Duration::from_secs(5);

/// Why a standby or an owner begins again.
#[derive(Debug, thiserror::Error)]
pub enum CellError {
    /// A read or an append failed.
    #[error("could not use the logs")]
    Log(#[from] LogError),
    /// The file failed.
    #[error(transparent)]
    Store(#[from] RowStoreError),
    /// A task panicked.
    #[error("a task on the rows ended")]
    Task(#[from] tokio::task::JoinError),
    /// The logs were restored from a backup.
    #[error("the rows are ahead of the logs, and are folded anew")]
    Outdated,
    /// The tenure is over.
    #[error("the lease has expired, or another owner has fenced the lane")]
    Fenced,
}

/// Folds one record. After a restart it may get a record again.
pub type RowFold = fn(&mut dyn RowsMut, &Input);

/// A cell's rows, and the readers that feed them.
pub struct RowFollower {
    /// The rows.
    pub store: Arc<RowStore>,
    /// The readers.
    pub sources: Sources,
    /// When the next checkpoint is due.
    pub checkpoint_at: Instant,
    fold: RowFold,
    checkpointed: Marks,
}

impl RowFollower {
    /// Opens the rows and folds the logs to their ends.
    pub async fn begin(
        log: &SharedLog,
        partitions: &[(LogName, Cell)],
        path: PathBuf,
        cache_bytes: usize,
        fold: RowFold,
    ) -> Result<Self, CellError> {
        let store = Arc::new(tokio::task::spawn_blocking(move || RowStore::open(path, cache_bytes)).await??);
        let marks = store.marks()?;
        let lost = recoveries(log).await?.iter().any(|recovery| {
            marks
                .0
                .iter()
                .any(|((log, cell), mark)| recovery.outdates(*log, *cell, mark.position, &mark.fence))
        });
        let mut sources = match Sources::open(log, partitions, &marks).await {
            Ok(sources) if !lost => sources,
            Ok(_) | Err(LogError::NoSuchPosition { .. }) => {
                store.discard();
                return Err(CellError::Outdated);
            }
            Err(error) => return Err(error.into()),
        };
        sources.pace(Pace::Background);
        let mut follower = Self { store, sources, checkpoint_at: Instant::now(), fold, checkpointed: marks };
        follower.catch_up().await?;
        Ok(follower)
    }

    /// Folds the logs to their present ends.
    pub async fn catch_up(&mut self) -> Result<(), CellError> {
        let (store, fold, mut inputs, mut folded) = (&self.store, self.fold, Vec::new(), Ok(()));
        let collect = |input| {
            inputs.push(input);
            if inputs.len() >= RECORD_COUNT_MAX {
                let inputs = std::mem::take(&mut inputs);
                if folded.is_ok() {
                    folded = fold_and_commit(store, fold, &inputs);
                }
            }
        };
        self.sources.catch_up(collect).await?;
        folded?;
        Ok(fold_and_commit(store, fold, &inputs)?)
    }

    /// Adds the records that have arrived, without waiting for more.
    pub fn take_ready(&mut self, inputs: &mut Vec<Input>) -> Result<(), LogError> {
        self.sources.take_ready(inputs, RECORD_COUNT_MAX)
    }

    /// Makes the rows durable. Every record that was read must have been folded.
    pub async fn checkpoint(&mut self) -> Result<(), CellError> {
        self.checkpoint_at = Instant::now() + CHECKPOINT_EVERY;
        let marks = self.sources.marks();
        if marks != self.checkpointed {
            let (store, saved) = (Arc::clone(&self.store), marks.clone());
            tokio::task::spawn_blocking(move || store.checkpoint(&saved)).await??;
            self.checkpointed = marks;
        }
        Ok(())
    }
}

impl Standby for RowFollower {
    type Error = CellError;

    async fn step(&mut self) -> Result<(), CellError> {
        let input = tokio::select! {
            biased;
            () = sleep_until(self.checkpoint_at) => None,
            input = self.sources.next() => Some(input?),
        };
        let Some(input) = input else { return self.checkpoint().await };
        let mut inputs = vec![input];
        self.take_ready(&mut inputs)?;
        Ok(fold_and_commit(&self.store, self.fold, &inputs)?)
    }
}

fn fold_and_commit(store: &RowStore, fold: RowFold, inputs: &[Input]) -> Result<(), RowStoreError> {
    store.change(|rows| inputs.iter().for_each(|input| fold(rows, input)))?.1.commit()
}
