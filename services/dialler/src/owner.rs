//! The standby and the owner of a cell. The owner decides a batch of commands, appends their facts, and only then commits the rows,
//! sends the permits and replies.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::sleep_until;
use trunkline_dialler_rules::{
    Decision, DiallerState, Outputs, fold_agents, fold_campaigns, fold_contacts, fold_other_calls,
};
use trunkline_model::facts::Outcome;
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::kernel::rows::RowsMut;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::event_log::Pace;
use trunkline_runtime::facts::FactWriter;
use trunkline_runtime::host::owner::Grant;
use trunkline_runtime::host::rows::{CellError, RowFollower};
use trunkline_runtime::host::sources::Input;
use trunkline_runtime::owners::owned_cells::OwnedCells;
use trunkline_runtime::telemetry::names;

use crate::context::Context;
use crate::port::{Job, Port};
use crate::{effects, ticks};

/// The version of the rows. It is part of the file's name, so a program of another version folds its own file.
const VERSION: u32 = 1;
/// The most commands of one batch. A permit's two seconds run while the rest of its batch is decided.
const BATCH_LEN_MAX: usize = 16;
/// How many commands may wait. Further requests wait for room.
const JOB_COUNT_MAX: usize = 1_024;

/// Opens a cell's rows and folds the logs to their ends.
pub(crate) async fn stand_by(context: &Context, cell: Cell) -> Result<RowFollower, CellError> {
    let path = context.platform.data_dir.join("dialler").join(format!("leads-{cell}.v{VERSION}.redb"));
    let partitions = [LogName::Campaigns, LogName::Contacts, LogName::Agents].map(|name| (name, cell));
    let follower =
        RowFollower::begin(&context.platform.log, &partitions, path, context.config.cache_bytes, fold)
            .await?;
    // An owner with a part of the configuration would apply old rules.
    while !context.directory_health.is_ready() {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    Ok(follower)
}

fn fold(rows: &mut dyn RowsMut, input: &Input) {
    match input {
        Input::Campaigns(_, record) => record.outcome.facts.iter().for_each(|it| fold_campaigns(rows, it)),
        Input::Contacts(_, record) => {
            record.outcome.facts.iter().for_each(|it| fold_contacts(rows, it));
            fold_other_calls(rows, &record.outcome.facts);
        }
        Input::Agents(_, record) => record.outcome.facts.iter().for_each(|it| fold_agents(rows, &it.fact)),
        // No other log is read.
        _ => {}
    }
}

struct Owner {
    port: Port,
    grant: Grant,
    follower: RowFollower,
    state: DiallerState,
    writer: FactWriter<CampaignFact>,
}

/// Owns a cell until the future is dropped or a log fails.
pub(crate) async fn own(
    context: &Arc<Context>,
    cells: &OwnedCells<Port>,
    cell: Cell,
    grant: Grant,
    mut follower: RowFollower,
) -> Result<(), CellError> {
    let lane = format!("dialler/{cell}");
    let (writer, _) =
        FactWriter::<CampaignFact>::open(&context.platform.log, cell, &lane, grant.epoch).await?;
    follower.catch_up().await?;
    let marks = follower.sources.marks();
    if marks.0.get(&(LogName::Campaigns, cell)).and_then(|it| Some(it.fence.lane(&lane)?.epoch))
        != Some(grant.epoch)
    {
        return Err(CellError::Fenced);
    }
    let (sender, jobs) = mpsc::channel(JOB_COUNT_MAX);
    let port = Port::new(Arc::clone(context), cell, Arc::clone(&follower.store), sender);
    let state = DiallerState::new(cell, grant.epoch, context.platform.clock.now());
    let mut owner = Owner { port: port.clone(), grant, follower, state, writer };
    let _ownership = cells.own(cell, port.clone());
    tracing::info!(%cell, "owns the campaigns of a cell");
    // They end when the set is dropped.
    let mut tasks = JoinSet::new();
    tasks.spawn(Box::pin(ticks::run(port.clone())));
    tasks.spawn(Box::pin(ticks::count_other_calls(port)));
    tokio::select! {
        biased;
        served = Box::pin(owner.serve(jobs)) => served.map(|never| match never {}),
        Some(Err(panic)) = tasks.join_next() => Err(panic.into()),
    }
}

impl Drop for Owner {
    fn drop(&mut self) {
        ticks::meter(&self.port, 0, 0);
    }
}

impl Owner {
    async fn serve(&mut self, mut jobs: mpsc::Receiver<Job>) -> Result<Infallible, CellError> {
        loop {
            let (mut inputs, mut batch) = (Vec::new(), Vec::new());
            let checkpoint_due = tokio::select! {
                biased;
                () = sleep_until(self.follower.checkpoint_at) => true,
                Some(job) = jobs.recv() => {
                    batch.push(job);
                    false
                }
                input = self.follower.sources.next() => {
                    inputs.push(input?);
                    false
                }
            };
            if checkpoint_due {
                self.follower.checkpoint().await?;
                continue;
            }
            // With a record in hand, a command that must catch up would fold later records before it.
            while inputs.is_empty()
                && batch.len() < BATCH_LEN_MAX
                && let Ok(job) = jobs.try_recv()
            {
                batch.push(job);
            }
            if batch.iter().any(|it| it.caught_up) {
                self.follower.catch_up().await?;
            }
            self.follower.take_ready(&mut inputs)?;
            self.run_batch(inputs, batch).await?;
            self.follower.sources.pace(if self.state.needs_nodes() {
                Pace::Unhurried
            } else {
                Pace::Background
            });
        }
    }

    async fn run_batch(&mut self, inputs: Vec<Input>, batch: Vec<Job>) -> Result<(), CellError> {
        let (context, state) = (self.port.context(), &mut self.state);
        let (mut outputs, mut replies) = (Outputs::default(), Vec::new());
        let ((), uncommitted) = self.follower.store.change(|rows| {
            inputs.iter().for_each(|input| fold(rows, input));
            let directory = context.directory.read();
            for job in batch {
                let mut decision = Decision::new(state, rows, &directory.0, context.platform.clock.now());
                replies.push((job.command)(&mut decision));
                let Outputs { records, effects } = decision.finish();
                outputs.records.extend(records);
                outputs.effects.extend(effects);
            }
        })?;
        let (epoch, mut tickets) = (self.writer.epoch(), Vec::new());
        for facts in outputs.records {
            for recorded in &facts {
                report(context, &recorded.fact);
            }
            tickets.push(self.writer.append(&Outcome { epoch, consumed: Vec::new(), facts })?);
        }
        for ticket in tickets {
            ticket.await?;
        }
        // The log also acknowledges a record that a newer owner's fence has made void. No such fence exists while the lease lasts.
        if !self.grant.tenure.valid(context.platform.clock.now()) {
            return Err(CellError::Fenced);
        }
        uncommitted.commit()?;
        outputs.effects.into_iter().for_each(|effect| effects::carry_out(&self.port, effect));
        replies.into_iter().for_each(|reply| reply());
        Ok(())
    }
}

fn report(context: &Context, fact: &CampaignFact) {
    match fact {
        CampaignFact::AttemptSettled { outcome, .. } => {
            context
                .platform
                .telemetry
                .counter(names::CAMPAIGN_ATTEMPTS, &[("outcome", outcome.as_str())])
                .inc();
        }
        CampaignFact::CampaignSwitched { campaign_id, alarm, .. } if !alarm.is_empty() => {
            tracing::warn!(%campaign_id, alarm, "an alarm paused a campaign");
        }
        // The other facts need no attention.
        _ => {}
    }
}
