//! Channels as the host runs it.

use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;
use trunkline_channels_rules::{
    self as rules, Decision, Index, Outputs, OwnerState, RowsMut, fold_agents, fold_contacts, fold_threads,
};
use trunkline_model::facts::{AgentFact, ContactFact, Recorded, ReleaseOutcome, ThreadFact};
use trunkline_model::vocabulary::{CompanyId, LogName, Millis, Timestamp, is_sealed};
use trunkline_runtime::telemetry::{Telemetry, names};
use trunkline_runtime_host::cell_host::{
    CellPort, CellService, Command, Records, RequestError, ServiceSpec, Turn, moves,
};
use trunkline_runtime_host::sources::Input;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::Pace;

use crate::context::Context;
use crate::port::Port;
use crate::watchers::Topic;
use crate::{erasure, knowledge, mail, opt_outs, recovery, reservations, search, surveys};

/// How long a takeover waits for the key store to open the references of live contacts.
const REFERENCES_TIME_MAX: Duration = Duration::from_secs(3);
/// How often the gauges are set, and topics without a watcher are dropped.
const SWEEP_EVERY: Duration = Duration::from_secs(5);
/// How often the owner looks for cases that should return.
const RETURN_CASES_EVERY: Duration = Duration::from_secs(5);

pub(crate) enum Effect {
    Reservation(rules::Effect),
    Notify(Topic),
    /// A message was added, or its status changed.
    WakeOutbox,
}

impl CellService for Context {
    const SPEC: ServiceSpec = ServiceSpec {
        name: "channels",
        file: "index",
        version: 4,
        writes: &[LogName::Threads, LogName::Contacts],
        reads: &[LogName::Agents],
        single: false,
        batch_len_max: 128,
        waiting_count_max: 4_096,
        unavailable: "THREADS_UNAVAILABLE",
    };

    type State = OwnerState;
    type Port = Port;
    type Decision<'a> = Decision<'a>;
    type Effect = Effect;

    fn fold(rows: &mut dyn RowsMut, input: &Input) {
        match input {
            Input::Threads(_, record) => record.outcome.facts.iter().for_each(|it| fold_threads(rows, it)),
            Input::Contacts(_, record) => fold_contacts(rows, &record.outcome.facts),
            Input::Agents(_, record) => {
                record.outcome.facts.iter().for_each(|it| fold_agents(rows, &it.fact))
            }
            // No other log is read.
            _ => {}
        }
    }

    fn begin(port: CellPort<Self>) -> (OwnerState, Port) {
        (OwnerState::new(port.cell(), port.context().platform.clock.now()), Port::new(port))
    }

    fn decide(
        &self,
        state: &mut OwnerState,
        Turn { rows, directory, now, traceparent, .. }: Turn<'_>,
        records: &mut Records,
        command: impl FnOnce(&mut Self::Decision<'_>),
    ) -> Vec<Effect> {
        let seal = |company_id: &CompanyId, recorded: &mut Recorded<ContactFact>| {
            seal_once(&self.platform.keys, company_id, recorded)
        };
        let mut decision =
            Decision { state, rows, directory, now, seal: &seal, traceparent, outputs: Outputs::default() };
        command(&mut decision);
        let Outputs { threads, contacts, effects, changed_threads, changed_desks, met_moving_company: _ } =
            decision.outputs;
        let outbox = count(&self.platform.telemetry, &threads).then_some(Effect::WakeOutbox);
        // A company may arrive with more notices to hold back than fit a record. The next owner holds those that a crash leaves.
        if threads.len() > recovery::NOTICE_COUNT_MAX
            && matches!(threads[0].fact, ThreadFact::MoveAdvanced { .. })
        {
            threads.chunks(recovery::NOTICE_COUNT_MAX).for_each(|it| records.push(it.to_vec()));
        } else {
            records.push(threads);
        }
        records.push(contacts);
        let topics =
            changed_threads.into_iter().map(Topic::Thread).chain(changed_desks.into_iter().map(Topic::Desk));
        effects.into_iter().map(Effect::Reservation).chain(topics.map(Effect::Notify)).chain(outbox).collect()
    }

    fn awaits_journal(decision: &Self::Decision<'_>) -> bool {
        decision
            .outputs
            .threads
            .iter()
            .any(|it| matches!(it.fact, ThreadFact::OptOutChanged { opted_out: true, .. }))
    }

    fn met_moving_company(decision: &Self::Decision<'_>) -> bool {
        decision.outputs.met_moving_company
    }

    fn perform(port: &Port, effect: Effect) {
        match effect {
            Effect::Reservation(effect) => reservations::carry_out(port, effect),
            Effect::Notify(topic) => {
                port.watchers().notify(&topic);
                if let Topic::Thread(thread_id) = topic {
                    port.index_queue().push(thread_id);
                }
            }
            Effect::WakeOutbox => port.announce_outgoing(),
        }
    }

    fn next_timeout(state: &OwnerState) -> Option<Timestamp> {
        state.next_timeout()
    }

    fn fire_timer(decision: &mut Self::Decision<'_>) {
        decision.fire_timer();
    }

    fn postpone_timers(state: &mut OwnerState, paused: Millis) {
        state.postpone_offers(paused);
    }

    fn react(input: &Input) -> Vec<Command<Self>> {
        use ReleaseOutcome::{MediaLost, Rescinded, SessionLost, SignedOut};
        let mut commands = Vec::new();
        match input {
            Input::Agents(cell, record) => {
                for Recorded { meta, fact } in &record.outcome.facts {
                    match fact {
                        AgentFact::ReservationReleased {
                            contact_id,
                            offer_id,
                            outcome: outcome @ (MediaLost | Rescinded | SessionLost | SignedOut),
                            ..
                        } => {
                            let (contact_id, offer_id, outcome, at) =
                                (contact_id.clone(), offer_id.clone(), *outcome, meta.occurred_at);
                            commands.push(Command::<Self>::new(move |it| {
                                it.reservation_lost(&contact_id, &offer_id, outcome, at)
                            }));
                        }
                        // An owner of routing that was suspended may still send offers before the new one does.
                        AgentFact::LeaseGranted { resource, epoch, .. }
                            if *resource == format!("routing/{cell}") =>
                        {
                            let epoch = *epoch;
                            commands.push(Command::<Self>::new(move |it| {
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
                        commands.push(Command::<Self>::new(move |it| {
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
        commands
    }

    /// Goes on with the contacts and the unfinished decisions of the tenure before.
    async fn resume(port: &Port) -> Result<Vec<Command<Self>>, RequestError> {
        let lost_at = port.grant().previous_renewed_at.unwrap_or_else(|| port.platform().clock.now());
        let (contacts, uncounted) =
            port.rows(|rows| (Index(rows).held_contacts(), Index(rows).uncounted()))?;
        let mut commands = Vec::new();
        if reservations::records_outages(port) {
            for contact_id in contacts.iter().map(|it| it.contact_id.clone()) {
                commands
                    .push(Command::<Self>::new(move |it| it.interrupt_conversation(&contact_id, lost_at)));
            }
        }
        commands.push(Command::<Self>::new(move |it| it.resume_reservations(lost_at)));
        let (open_until, mut unopened_count) = (tokio::time::Instant::now() + REFERENCES_TIME_MAX, 0_u32);
        for contact in contacts {
            let opening = Box::pin(port.platform().keys.open(&contact.about.reference));
            let reference = tokio::time::timeout_at(open_until, opening).await.ok().and_then(Result::ok);
            unopened_count += u32::from(reference.is_none());
            commands.push(Command::<Self>::new(move |it| {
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
        let count = |thread_id| Command::<Self>::new(move |it| it.count_messages(&thread_id));
        commands.extend(uncounted.into_iter().map(count));
        Ok(commands)
    }

    fn pause(port: &Port, lost_at: Timestamp) -> Result<Vec<Command<Self>>, RequestError> {
        recovery::hold_notices(port, lost_at)
    }

    fn spawn_workers(port: &Port, workers: &mut JoinSet<()>) {
        workers.spawn(Box::pin(port.context().inboxes.clone().run(port.clone())));
        workers.spawn(Box::pin(erasure::repeat_recorded(port.clone())));
        workers.spawn(Box::pin(erasure::maintain(port.clone())));
        workers.spawn(Box::pin(recovery::keep_journal(port.clone())));
        workers.spawn(Box::pin(recovery::apply_journal(port.clone())));
        workers.spawn(Box::pin(opt_outs::migrate(port.clone())));
        workers.spawn(Box::pin(search::fill(port.clone())));
        workers.spawn(Box::pin(moves::run::<Self>(port.clone())));
        workers.spawn(Box::pin(knowledge::report_holds(port.clone())));
        workers.spawn(Box::pin(knowledge::build_indexes(port.clone())));
        workers.spawn(sweep(port.clone()));
        workers.spawn(return_cases(port.clone()));
        workers.spawn(Box::pin(surveys::run(port.clone())));
        workers.spawn(Box::pin(mail::visitors::run(port.clone())));
        if let Some(webhooks) = port.context().webhooks.clone() {
            let (cell, tenure) = (port.cell(), port.grant().tenure.clone());
            let threads = Arc::new(port.clone());
            workers.spawn(async move { match Box::pin(webhooks.run(cell, tenure, threads)).await {} });
        }
    }

    fn pace(state: &OwnerState) -> Pace {
        if state.live_count() > 0 { Pace::Unhurried } else { Pace::Background }
    }
}

async fn sweep(port: Port) {
    let [live, queued] = [names::DIGITAL_CONTACTS_LIVE, names::MESSAGES_QUEUED].map(|it| port.gauge(it));
    while let Ok(counts) =
        port.act(|it| (it.state.live_count(), it.index().outgoing_count(|of| it.moves().holds(of)))).await
    {
        live.set(counts.0);
        queued.set(counts.1);
        port.watchers().sweep();
        tokio::time::sleep(SWEEP_EVERY).await;
    }
}

async fn return_cases(port: Port) {
    loop {
        // After a failure the cases are still due in the next round.
        if !port.act(|it| it.return_cases()).await.unwrap_or(false) {
            tokio::time::sleep(RETURN_CASES_EVERY).await;
        }
    }
}

/// Counts messages and statuses. Returns whether there was any.
fn count(telemetry: &Telemetry, facts: &[Recorded<ThreadFact>]) -> bool {
    let mut counted = false;
    for recorded in facts {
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
