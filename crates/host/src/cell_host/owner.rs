//! The owner of a cell: one task that folds the logs, decides a batch of commands, appends their facts, and only then commits the rows,
//! performs the effects and replies. So a request never reads what a crash could take back.

use std::collections::VecDeque;
use std::sync::Arc;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use trunkline_model::vocabulary::{Cell, Epoch, Timestamp};
use trunkline_runtime::pause::PauseWatch;
use trunkline_runtime_log::LogError;

use super::follower::Follower;
use super::journal::JournalProgress;
use super::lane::Lane;
use super::port::PortTenure;
use super::{CellError, CellPort, CellService, Cells, Command, Records, RequestError, Turn};
use crate::owner::Grant;

struct Owner<S: CellService> {
    service: Arc<S>,
    cell: Cell,
    epoch: Epoch,
    port: S::Port,
    state: S::State,
    follower: Follower,
    lane: Lane,
    /// The commands to decide next.
    queue: VecDeque<Command<S>>,
    /// The time of the last command. A clock that is set back must not make a duration negative.
    now: Timestamp,
    pauses: PauseWatch,
    /// The last accepted loss of the key store that the service has paused for.
    keys_lost_at: Option<Timestamp>,
}

/// Owns a cell until the future is dropped or a log fails.
pub(super) async fn own<S: CellService>(
    cells: &Cells<S>,
    cell: Cell,
    grant: Grant,
    mut follower: Follower,
) -> Result<!, CellError> {
    let (service, epoch) = (Arc::clone(cells.context()), grant.epoch);
    let lane = Lane::open(&service.platform.log, S::SPEC.writes, cell, epoch, &mut follower).await?;
    let (commands, waiting) = mpsc::channel(S::SPEC.waiting_count_max);
    let (context, store) = (Arc::clone(&service), follower.store.clone());
    let (lossy_recovery, journal) = (follower.lossy_recovery().await?, JournalProgress::default());
    let keys_lost_at = service.platform.stores.keys_lost_at();
    let lost_at = lossy_recovery.as_ref().map(|it| Timestamp(it.at_ms)).max(keys_lost_at);
    let tenure = PortTenure { context, cell, grant, store, commands, lossy_recovery, journal };
    let (state, port) = S::begin(CellPort::new(tenure));
    let (queue, now) = (S::resume(&port).await?.into(), service.platform.clock.now());
    let pauses = PauseWatch::begin(&service.platform.clock);
    let mut owner = Owner {
        service,
        cell,
        epoch,
        port: port.clone(),
        state,
        follower,
        lane,
        queue,
        now,
        pauses,
        keys_lost_at,
    };
    owner.pause(lost_at)?;
    owner.decide_queue().await?;
    // The workers end when the set is dropped.
    let mut workers = JoinSet::new();
    S::spawn_workers(&port, &mut workers);
    let _ownership = cells.own(cell, port);
    tracing::info!(service = S::SPEC.name, %cell, "owns a cell");
    tokio::select! {
        biased;
        served = Box::pin(owner.serve(waiting)) => served,
        panic = first_panic(&mut workers) => Err(panic),
    }
}

async fn first_panic(workers: &mut JoinSet<()>) -> CellError {
    while let Some(ended) = workers.join_next().await {
        if let Err(panic) = ended {
            return panic.into();
        }
    }
    std::future::pending().await
}

impl<S: CellService> Owner<S> {
    fn pause(&mut self, lost_at: Option<Timestamp>) -> Result<(), RequestError> {
        if let Some(lost_at) = lost_at {
            self.queue.extend(S::pause(&self.port, lost_at)?);
        }
        Ok(())
    }

    async fn serve(&mut self, mut waiting: mpsc::Receiver<Command<S>>) -> Result<!, CellError> {
        let (clock, mut commands) = (self.service.platform.clock.clone(), Vec::new());
        let stores = self.service.platform.stores.clone();
        loop {
            self.follower.pace(S::pace(&self.state));
            let timeout = S::next_timeout(&self.state);
            tokio::select! {
                biased;
                () = stores.keys_lost_after(self.keys_lost_at) => {
                    self.keys_lost_at = stores.keys_lost_at();
                    self.pause(self.keys_lost_at)?;
                }
                1.. = waiting.recv_many(&mut commands, S::SPEC.batch_len_max) => {}
                arrived = self.follower.arrived() => arrived?,
                () = clock.sleep_until(timeout) => {}
            }
            let react = &mut |input: &_| self.queue.extend(S::react(input));
            if commands.iter().any(|it| it.caught_up) {
                self.follower.catch_up(react).await?;
            }
            self.follower.fold_arrived(react).await?;
            self.queue.extend(commands.drain(..));
            self.decide_queue().await?;
        }
    }

    /// Decides the queued commands, and at least one batch of the timers that are due.
    async fn decide_queue(&mut self) -> Result<(), CellError> {
        self.now = self.now.max(self.service.platform.clock.now());
        if !self.queue.is_empty() || S::next_timeout(&self.state).is_some_and(|at| at <= self.now) {
            self.decide_batch().await?;
        }
        while !self.queue.is_empty() {
            self.decide_batch().await?;
        }
        Ok(())
    }

    async fn decide_batch(&mut self) -> Result<(), CellError> {
        let mut write = self.follower.store.write().await?;
        let mut records = Records { epoch: self.epoch, outcomes: Vec::new() };
        let (mut effects, mut clients, mut accepted) = (Vec::new(), Vec::new(), true);
        write.change(|rows| {
            let Self { service, cell, state, queue, now, pauses, .. } = self;
            let directory = service.directory.read();
            let (mut commands, mut timer_count) = (queue.drain(..queue.len().min(S::SPEC.batch_len_max)), 0);
            loop {
                *now = service.platform.clock.now().max(*now);
                if let Some(paused) = pauses.take() {
                    S::postpone_timers(state, paused);
                }
                let command = match (commands.next(), S::next_timeout(state)) {
                    (Some(command), _) => command,
                    (None, Some(at)) if at <= *now && timer_count < S::SPEC.batch_len_max => {
                        timer_count += 1;
                        Command::new(S::fire_timer)
                    }
                    (None, _) => break,
                };
                let Command { decide, traceparent, durable, .. } = command;
                let turn = Turn {
                    rows: &mut *rows,
                    directory: &directory.0,
                    cell: *cell,
                    now: *now,
                    traceparent: &traceparent,
                };
                effects.extend(service.decide(state, turn, &mut records, |it| accepted &= decide(it)));
                clients.push(durable);
            }
        })?;
        let (alone, mut refusal) = (S::SPEC.batch_len_max == 1 && clients.len() == 1, None);
        if accepted || !alone {
            let one_record = alone && records.outcomes.len() == 1;
            match self.lane.append(records.outcomes).await {
                Err(CellError::Log(error @ LogError::TooLarge { .. })) if one_record => refusal = Some(error),
                ends => {
                    self.follower.commit_decided(write, ends?)?;
                    effects.into_iter().for_each(|effect| S::perform(&self.port, effect));
                }
            }
        }
        for client in clients.into_iter().flatten() {
            // The client may have gone.
            let _ = client.send(refusal.take().map_or(Ok(()), |error| Err(RequestError::TooLarge(error))));
        }
        Ok(())
    }
}
