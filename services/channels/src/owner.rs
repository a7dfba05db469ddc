//! The owner of a cell: one task that decides a batch of commands, appends their facts, and then replies.
//!
//! The rows of a batch are committed only when its facts are durable, so a request never reads what a crash could take back.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::sleep_until;
use trunkline_channels_rules::{Decision, Index, Outputs, OwnerState, RowsMut};
use trunkline_model::facts::{AgentFact, ContactFact, Outcome, Recorded, ReleaseOutcome, ThreadFact};
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Timestamp, is_sealed};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::event_log::LogError;
use trunkline_runtime::event_log::Pace;
use trunkline_runtime::facts::FactWriter;
use trunkline_runtime::host::owner::Grant;
use trunkline_runtime::host::rows::{CellError, RowFollower};
use trunkline_runtime::host::sources::Input;
use trunkline_runtime::key_store::KeyStore;
use trunkline_runtime::telemetry::names;

use crate::cells::Cells;
use crate::context::Context;
use crate::follower::fold;
use crate::inboxes::Inboxes;
use crate::port::{Job, Port, Reply};
use crate::watchers::Topic;
use crate::{erasure, reservations};

/// The most commands, and the most timers, of one batch.
const BATCH_LEN_MAX: usize = 128;
/// How many commands may wait. Further requests wait for room.
const JOB_COUNT_MAX: usize = 4_096;
/// How long a takeover waits for the key store to open the references of live contacts.
const REFERENCES_TIME_MAX: Duration = Duration::from_secs(3);

struct Owner {
    context: Arc<Context>,
    port: Port,
    grant: Grant,
    follower: RowFollower,
    state: OwnerState,
    threads: FactWriter<ThreadFact>,
    contacts: FactWriter<ContactFact>,
    /// The time of the last batch. A clock that is set back must not make a duration negative.
    now: Timestamp,
}

/// Owns a cell until the future is dropped or a log fails.
pub(crate) async fn own(
    cells: &Cells,
    inboxes: &Inboxes,
    cell: Cell,
    grant: Grant,
    mut follower: RowFollower,
) -> Result<(), CellError> {
    let context = Arc::clone(cells.context());
    let (log, lane) = (&context.platform.log, format!("channels/{cell}"));
    let (threads, _) = FactWriter::<ThreadFact>::open(log, cell, &lane, grant.epoch).await?;
    let (contacts, _) = FactWriter::<ContactFact>::open(log, cell, &lane, grant.epoch).await?;
    follower.catch_up().await?;
    let marks = follower.sources.marks();
    let epoch_in = |log: LogName| Some(marks.0.get(&(log, cell))?.fence.lane(&lane)?.epoch);
    if [LogName::Threads, LogName::Contacts].into_iter().any(|log| epoch_in(log) != Some(grant.epoch)) {
        return Err(CellError::Fenced);
    }
    let (sender, jobs) = mpsc::channel(JOB_COUNT_MAX);
    let port = Port::new(Arc::clone(&context), cell, grant.epoch, Arc::clone(&follower.store), sender);
    let now = context.platform.clock.now();
    let (state, tenure) = (OwnerState::new(cell, now), grant.tenure.clone());
    let mut owner = Owner {
        context: Arc::clone(&context),
        port: port.clone(),
        grant,
        follower,
        state,
        threads,
        contacts,
        now,
    };
    Box::pin(owner.resume()).await?;
    let _ownership = cells.own(cell, port.clone());
    tracing::info!(%cell, live_count = owner.state.live_count(), "owns the digital contacts of a cell");
    // Tasks of their own: the owner must not wait while one of them parses a mail. They end when the set is dropped.
    let mut tasks = tokio::task::JoinSet::new();
    tasks.spawn(Box::pin(inboxes.clone().run(port.clone())));
    tasks.spawn(Box::pin(erasure::repeat_recorded(port.clone())));
    tasks.spawn(Box::pin(erasure::maintain(port)));
    if let Some(webhooks) = context.webhooks.clone() {
        tasks.spawn(async move { match Box::pin(webhooks.run(cell, tenure)).await {} });
    }
    tokio::select! {
        biased;
        served = Box::pin(owner.serve(jobs)) => served.map(|never| match never {}),
        Some(Err(panic)) = tasks.join_next() => Err(panic.into()),
    }
}

impl Drop for Owner {
    fn drop(&mut self) {
        self.meter(0, 0);
    }
}

impl Owner {
    /// Goes on with the contacts and the unfinished decisions of the tenure before.
    async fn resume(&mut self) -> Result<(), CellError> {
        let lost_at = self.grant.previous_renewed_at.unwrap_or(self.now);
        let (contacts, uncounted) =
            self.follower.store.read(|rows| (Index(rows).held_contacts(), Index(rows).uncounted()))?;
        let mut jobs = vec![Job::unanswered(move |it| it.resume_reservations(lost_at))];
        let open_until = tokio::time::Instant::now() + REFERENCES_TIME_MAX;
        let mut unopened_count = 0_u32;
        for contact in contacts {
            let opened = tokio::time::timeout_at(
                open_until,
                self.context.platform.keys.open(&contact.about.reference),
            )
            .await;
            let reference = opened.ok().and_then(Result::ok);
            unopened_count += u32::from(reference.is_none());
            jobs.push(Job::unanswered(move |it| {
                it.name_contact(&contact.contact_id, reference.unwrap_or_default());
                it.resume_contact(&contact.contact_id, lost_at);
            }));
        }
        if unopened_count > 0 {
            tracing::warn!(
                unopened_count,
                "the key store is away: OpenContact does not recognise these contacts' references"
            );
        }
        jobs.extend(
            uncounted.into_iter().map(|thread_id| Job::unanswered(move |it| it.count_messages(&thread_id))),
        );
        while !jobs.is_empty() {
            let batch: Vec<Job> = jobs.drain(..jobs.len().min(BATCH_LEN_MAX)).collect();
            self.run_batch(Vec::new(), batch).await?;
        }
        Ok(())
    }

    async fn serve(&mut self, mut jobs: mpsc::Receiver<Job>) -> Result<Infallible, CellError> {
        let clock = self.context.platform.clock.clone();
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
                () = clock.sleep_until(self.state.next_timeout()) => false,
            };
            if checkpoint_due {
                self.follower.checkpoint().await?;
                self.port.watchers().sweep();
                self.meter(
                    self.state.live_count(),
                    self.follower.store.read(|rows| Index(rows).outgoing_count())?,
                );
                continue;
            }
            while batch.len() < BATCH_LEN_MAX
                && let Ok(job) = jobs.try_recv()
            {
                batch.push(job);
            }
            self.follower.take_ready(&mut inputs)?;
            // The owner folded its own records when it decided them.
            let lane = self.threads.lane();
            inputs.retain(|input| match input {
                Input::Threads(_, record) => record.lane != lane,
                Input::Contacts(_, record) => record.lane != lane,
                _ => true,
            });
            self.run_batch(inputs, batch).await?;
            self.follower.sources.pace(if self.state.live_count() > 0 {
                Pace::Unhurried
            } else {
                Pace::Background
            });
        }
    }

    async fn run_batch(&mut self, inputs: Vec<Input>, mut batch: Vec<Job>) -> Result<(), CellError> {
        self.now = self.now.max(self.context.platform.clock.now());
        let mut jobs: Vec<Job> = inputs.iter().flat_map(|input| self.reactions(input)).collect();
        jobs.append(&mut batch);
        let store = Arc::clone(&self.follower.store);
        let (mut decided, uncommitted) = store.change(|rows| {
            inputs.iter().for_each(|input| fold(rows, input));
            self.decide(rows, jobs)
        })?;
        let (threads, contacts): (Vec<_>, Vec<_>) = decided
            .iter_mut()
            .map(|(it, _)| (std::mem::take(&mut it.threads), std::mem::take(&mut it.contacts)))
            .unzip();
        let outbox_changed = self.count(&threads);
        append(&mut self.threads, threads).await?;
        append(&mut self.contacts, contacts).await?;
        // The log also acknowledges a record that a newer owner's fence has made void. No such fence exists while the lease lasts.
        if !self.grant.tenure.valid(self.context.platform.clock.now()) {
            return Err(CellError::Fenced);
        }
        uncommitted.commit()?;
        for (outputs, reply) in decided {
            outputs.effects.into_iter().for_each(|effect| reservations::carry_out(&self.port, effect));
            let threads = outputs.changed_threads.into_iter().map(Topic::Thread);
            threads
                .chain(outputs.changed_desks.into_iter().map(Topic::Desk))
                .for_each(|it| self.port.watchers().notify(&it));
            reply();
        }
        if outbox_changed {
            self.port.announce_outgoing();
        }
        Ok(())
    }

    /// Decides the commands, and then the timers that are due.
    fn decide(&mut self, rows: &mut dyn RowsMut, jobs: Vec<Job>) -> Vec<(Outputs, Reply)> {
        let (directory, keys, now) = (self.context.directory.read(), &self.context.platform.keys, self.now);
        let seal = |company_id: &CompanyId, recorded: &mut Recorded<ContactFact>| {
            seal_once(keys, company_id, recorded)
        };
        let (mut jobs, mut decided, mut timer_count) = (jobs.into_iter(), Vec::new(), 0);
        loop {
            let Job { traceparent, command } = match jobs.next() {
                Some(job) => job,
                None if timer_count < BATCH_LEN_MAX
                    && self.state.next_timeout().is_some_and(|at| at <= now) =>
                {
                    timer_count += 1;
                    Job::unanswered(|it| {
                        it.fire_timer();
                    })
                }
                None => return decided,
            };
            let mut decision = Decision {
                state: &mut self.state,
                rows: &mut *rows,
                directory: &directory.0,
                now,
                seal: &seal,
                traceparent: &traceparent,
                outputs: Outputs::default(),
            };
            let reply = command(&mut decision);
            decided.push((decision.outputs, reply));
        }
    }

    /// The commands that follow from another service's record.
    fn reactions(&self, input: &Input) -> Vec<Job> {
        use ReleaseOutcome::{MediaLost, SessionLost, SignedOut};
        let mut jobs = Vec::new();
        match input {
            Input::Agents(cell, record) => {
                for Recorded { meta, fact } in &record.outcome.facts {
                    match fact {
                        AgentFact::ReservationReleased {
                            contact_id,
                            offer_id,
                            outcome: outcome @ (MediaLost | SessionLost | SignedOut),
                            ..
                        } => {
                            let (contact_id, offer_id, outcome, at) =
                                (contact_id.clone(), offer_id.clone(), *outcome, meta.occurred_at);
                            jobs.push(Job::unanswered(move |it| {
                                it.reservation_lost(&contact_id, &offer_id, outcome, at)
                            }));
                        }
                        // An owner of routing that was suspended may still send offers before the new one does.
                        AgentFact::LeaseGranted { resource, epoch, .. }
                            if *resource == format!("routing/{cell}") =>
                        {
                            let epoch = *epoch;
                            jobs.push(Job::unanswered(move |it| {
                                it.admit_routing(epoch).ok();
                            }));
                        }
                        _ => {}
                    }
                }
            }
            // A media node hands over a contact that an earlier release opened. Such a release sealed no reference.
            Input::Contacts(_, record) => {
                for Recorded { meta, fact } in &record.outcome.facts {
                    if let ContactFact::ContactQueueRequested { contact_id, node_id, .. } = fact
                        && node_id.channels_cell().is_some()
                    {
                        let (contact_id, at) = (contact_id.clone(), meta.occurred_at);
                        jobs.push(Job::unanswered(move |it| {
                            let reference =
                                it.index().live(&contact_id).map(|contact| contact.about.reference);
                            it.name_contact(&contact_id, reference.unwrap_or_default());
                            it.resume_contact(&contact_id, at);
                        }));
                    }
                }
            }
            _ => {}
        }
        jobs
    }

    /// Counts messages and statuses. Returns whether there was any.
    fn count(&self, records: &[Vec<Recorded<ThreadFact>>]) -> bool {
        let (telemetry, mut counted) = (&self.context.platform.telemetry, false);
        for recorded in records.iter().flatten() {
            let counter = match &recorded.fact {
                ThreadFact::MessageAdded { kind, .. } => {
                    telemetry.counter(names::MESSAGES_ADDED, &[("kind", kind.as_str())])
                }
                ThreadFact::MessageStatusChanged { status, .. } => {
                    telemetry.counter(names::MESSAGE_STATUSES, &[("status", status.as_str())])
                }
                _ => continue,
            };
            counter.inc();
            counted = true;
        }
        counted
    }

    fn meter(&self, live_count: usize, queued_count: usize) {
        let cell = self.port.cell().to_string();
        for (name, count) in
            [(names::DIGITAL_CONTACTS_LIVE, live_count), (names::MESSAGES_QUEUED, queued_count)]
        {
            let gauge = self.context.platform.telemetry.gauge(name, &[("cell", cell.as_str())]);
            gauge.set(i64::try_from(count).unwrap_or(i64::MAX));
        }
    }
}

/// Appends the records that have facts, and waits until all are durable.
async fn append<F: WireFact>(
    writer: &mut FactWriter<F>,
    records: Vec<Vec<Recorded<F>>>,
) -> Result<(), LogError> {
    let (epoch, mut tickets) = (writer.epoch(), Vec::new());
    for facts in records.into_iter().filter(|facts| !facts.is_empty()) {
        tickets.push(writer.append(&Outcome { epoch, consumed: Vec::new(), facts })?);
    }
    for ticket in tickets {
        ticket.await?;
    }
    Ok(())
}

/// Seals a fact's personal fields. A transfer describes a contact again, with the reference and the link that are sealed already.
fn seal_once(keys: &KeyStore, company_id: &CompanyId, recorded: &mut Recorded<ContactFact>) {
    let before = match &recorded.fact {
        ContactFact::ContactDescribed { about, .. } if recorded.meta.sequence > 2 => Some(about.clone()),
        _ => None,
    };
    keys.seal_fact(Some(company_id), recorded);
    if let (Some(before), ContactFact::ContactDescribed { about, .. }) = (before, &mut recorded.fact) {
        for (field, text) in [(&mut about.reference, before.reference), (&mut about.link, before.link)] {
            if is_sealed(&text) {
                *field = text;
            }
        }
    }
}
