//! Folds a cell's logs into its rows. A standby does nothing else, and an owner goes on with it.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use tokio::time::{Instant, sleep_until};
use trunkline_channels_rules::{RowsMut, fold_agents, fold_contacts, fold_threads};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::event_log::history::recoveries;
use trunkline_runtime::event_log::{LogError, Pace};
use trunkline_runtime::host::owner::Standby;
use trunkline_runtime::host::sources::{Input, Marks, Sources};

use crate::context::Context;
use crate::store::{Store, StoreError};

/// The most records that are folded in one transaction.
const RECORD_COUNT_MAX: usize = 512;
/// A killed process folds at most so much again.
const CHECKPOINT_EVERY: Duration = Duration::from_secs(5);

/// Why a standby or an owner begins again.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CellError {
    #[error("could not use the logs")]
    Log(#[from] LogError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("a task on the index of threads ended")]
    Task(#[from] tokio::task::JoinError),
    #[error("the index of threads is ahead of the logs, and is folded anew")]
    Outdated,
    #[error("the lease has expired, or another owner has fenced the lane")]
    Fenced,
}

/// A cell's rows, and the readers that feed them.
pub(crate) struct Follower {
    pub store: Arc<Store>,
    pub sources: Sources,
    pub checkpoint_at: Instant,
    checkpointed: Marks,
}

impl Follower {
    /// Opens the rows and folds the logs to their ends.
    pub async fn begin(context: &Context, cell: Cell) -> Result<Self, CellError> {
        let (data_dir, cache_bytes) = (context.platform.data_dir.clone(), context.config.cache_bytes);
        let store =
            Arc::new(tokio::task::spawn_blocking(move || Store::open(&data_dir, cell, cache_bytes)).await??);
        let (log, marks) = (&context.platform.log, store.marks()?);
        let lost = recoveries(log).await?.iter().any(|recovery| {
            marks
                .0
                .iter()
                .any(|((log, cell), mark)| recovery.outdates(*log, *cell, mark.position, &mark.fence))
        });
        let partitions = [LogName::Threads, LogName::Contacts, LogName::Agents].map(|name| (name, cell));
        let mut sources = match Sources::open(log, &partitions, &marks).await {
            Ok(sources) if !lost => sources,
            Ok(_) | Err(LogError::NoSuchPosition { .. }) => {
                store.discard();
                return Err(CellError::Outdated);
            }
            Err(error) => return Err(error.into()),
        };
        sources.pace(Pace::Unhurried);
        let mut follower = Self { store, sources, checkpoint_at: Instant::now(), checkpointed: marks };
        follower.catch_up().await?;
        // An owner without the configuration would take every inbox and queue for unknown.
        while !context.directory_health.is_ready() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        Ok(follower)
    }

    /// Folds the logs to their present ends.
    pub async fn catch_up(&mut self) -> Result<(), CellError> {
        let (store, mut inputs, mut folded) = (&self.store, Vec::new(), Ok(()));
        let collect = |input| {
            inputs.push(input);
            if inputs.len() >= RECORD_COUNT_MAX {
                let inputs = std::mem::take(&mut inputs);
                if folded.is_ok() {
                    folded = fold_and_commit(store, &inputs);
                }
            }
        };
        self.sources.catch_up(collect).await?;
        folded?;
        Ok(fold_and_commit(store, &inputs)?)
    }

    /// Adds the records that have arrived, without waiting for more.
    pub fn take_ready(&mut self, inputs: &mut Vec<Input>) -> Result<(), LogError> {
        while inputs.len() < RECORD_COUNT_MAX
            && let Some(input) = self.sources.next().now_or_never()
        {
            inputs.push(input?);
        }
        Ok(())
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

impl Standby for Follower {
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
        Ok(fold_and_commit(&self.store, &inputs)?)
    }
}

fn fold_and_commit(store: &Store, inputs: &[Input]) -> Result<(), StoreError> {
    store.change(|rows| inputs.iter().for_each(|input| fold(rows, input)))?.1.commit()
}

/// Folds one record.
pub(crate) fn fold(rows: &mut dyn RowsMut, input: &Input) {
    match input {
        Input::Threads(_, record) => record.outcome.facts.iter().for_each(|it| fold_threads(rows, it)),
        Input::Contacts(_, record) => fold_contacts(rows, &record.outcome.facts),
        Input::Agents(_, record) => record.outcome.facts.iter().for_each(|it| fold_agents(rows, &it.fact)),
        // No other log is read.
        _ => {}
    }
}
