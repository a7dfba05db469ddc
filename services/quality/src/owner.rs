//! The owner of a cell: one task that folds the logs, decides one command at a time, appends its facts, and then replies.
//!
//! The rows of a command are committed only when its facts are durable, so a request never reads what a crash could take back.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::sleep_until;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{Delivered, LogFact, Outcome, Recorded};
use trunkline_model::kernel::rows::{RowsMut, read, write};
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_quality_rules::{Decision, fold_agent, fold_contact, fold_quality};
use trunkline_runtime::facts::FactWriter;
use trunkline_runtime::host::owner::Grant;
use trunkline_runtime::host::rows::{CellError, RowFollower};
use trunkline_runtime::host::sources::Input;

use crate::cells::Cells;
use crate::context::Context;
use crate::port::{Command, Port};

/// The version of the rows. It is part of the file's name, so a program of another version folds its own file.
const VERSION: u32 = 1;
/// How many commands may wait. Further requests wait for room.
const COMMAND_COUNT_MAX: usize = 256;

/// Opens the rows and folds the logs to their ends.
pub(crate) async fn stand_by(context: &Context, cell: Cell) -> Result<RowFollower, CellError> {
    let path = context.platform.data_dir.join("quality").join(format!("rows-{cell}.v{VERSION}.redb"));
    let partitions = [LogName::Quality, LogName::Contacts, LogName::Agents].map(|name| (name, cell));
    let follower =
        RowFollower::begin(&context.platform.log, &partitions, path, context.config.cache_bytes, fold)
            .await?;
    // An owner without the configuration would take every form for unknown.
    while !context.directory_health.is_ready() {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    Ok(follower)
}

fn fold(rows: &mut dyn RowsMut, input: &Input) {
    match input {
        Input::Quality(_, record) => fold_once(rows, record, fold_quality),
        Input::Contacts(_, record) => fold_once(rows, record, fold_contact),
        Input::Agents(_, record) => fold_once(rows, record, fold_agent),
        // No other log is read.
        _ => {}
    }
}

/// Skips the records that come again after a restart: the rows may be ahead of their last checkpoint.
fn fold_once<F: LogFact>(
    rows: &mut dyn RowsMut,
    record: &Delivered<F>,
    fold: fn(&mut dyn RowsMut, &Recorded<F>),
) {
    let key = format!("position/{}", F::LOG);
    if read::<Position>(rows, &key).is_none_or(|folded| folded < record.position) {
        record.outcome.facts.iter().for_each(|fact| fold(rows, fact));
        write(rows, &key, &record.position);
    }
}

struct Owner {
    context: Arc<Context>,
    cell: Cell,
    grant: Grant,
    follower: RowFollower,
    writer: FactWriter<QualityFact>,
}

/// Owns a cell until the future is dropped or a log fails.
pub(crate) async fn own(
    cells: &Cells,
    cell: Cell,
    grant: Grant,
    mut follower: RowFollower,
) -> Result<(), CellError> {
    let (context, lane) = (Arc::clone(cells.context()), format!("quality/{cell}"));
    let (writer, _) =
        FactWriter::<QualityFact>::open(&context.platform.log, cell, &lane, grant.epoch).await?;
    follower.catch_up().await?;
    let marks = follower.sources.marks();
    let epoch = marks.0.get(&(LogName::Quality, cell)).and_then(|mark| Some(mark.fence.lane(&lane)?.epoch));
    if epoch != Some(grant.epoch) {
        return Err(CellError::Fenced);
    }
    let (sender, commands) = mpsc::channel(COMMAND_COUNT_MAX);
    let port = Port::new(Arc::clone(&context), cell, Arc::clone(&follower.store), sender);
    let _ownership = cells.own(cell, port.clone());
    // The workers end when the set is dropped.
    let mut tasks = JoinSet::<()>::new();
    tasks.spawn(Box::pin(crate::schedule::run(port.clone())));
    tasks.spawn(crate::speech::run(port.clone()));
    tasks.spawn(crate::exam_passes::run(port.clone()));
    let mut owner = Owner { context, cell, grant, follower, writer };
    tokio::select! {
        biased;
        served = Box::pin(owner.serve(commands)) => served.map(|never| match never {}),
        panic = first_panic(&mut tasks) => Err(panic),
    }
}

async fn first_panic(tasks: &mut JoinSet<()>) -> CellError {
    while let Some(ended) = tasks.join_next().await {
        if let Err(panic) = ended {
            return panic.into();
        }
    }
    std::future::pending().await
}

impl Owner {
    async fn serve(&mut self, mut commands: mpsc::Receiver<Command>) -> Result<Infallible, CellError> {
        loop {
            let (input, command) = tokio::select! {
                biased;
                () = sleep_until(self.follower.checkpoint_at) => (None, None),
                Some(command) = commands.recv() => (None, Some(command)),
                input = self.follower.sources.next() => (Some(input?), None),
            };
            if input.is_none() && command.is_none() {
                self.follower.checkpoint().await?;
                continue;
            }
            let mut inputs = Vec::from_iter(input);
            self.follower.take_ready(&mut inputs)?;
            self.follower
                .store
                .change(|rows| inputs.iter().for_each(|input| fold(rows, input)))?
                .1
                .commit()?;
            if let Some(command) = command {
                self.decide(command).await?;
            }
        }
    }

    async fn decide(&mut self, command: Command) -> Result<(), CellError> {
        let ((reply, facts), uncommitted) = self.follower.store.change(|rows| {
            self.context.with_directory(|directory, now| {
                let mut decision = Decision::new(rows, directory, self.cell, now);
                (command(&mut decision), decision.into_facts())
            })
        })?;
        let Some(reply) = reply else { return Ok(()) };
        if !facts.is_empty() {
            self.writer.append(&Outcome { epoch: self.grant.epoch, consumed: Vec::new(), facts })?.await?;
        }
        // The log also acknowledges a record that a newer owner's fence has made void. No such fence exists while the lease lasts.
        if !self.grant.tenure.valid(self.context.platform.clock.now()) {
            return Err(CellError::Fenced);
        }
        uncommitted.commit()?;
        reply();
        Ok(())
    }
}
