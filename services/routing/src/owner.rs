//! The owner of one partition: takes over the folded state of a standby, then feeds the router and carries out its
//! outputs in order.

use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};
use trunkline_model::facts::{Outcome, RoutingFact};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{Cell, Timestamp};
use trunkline_routing_rules::{HELD_MAX, Input, Outgoing, Output, Router};
use trunkline_runtime::pause::PauseWatch;
use trunkline_runtime::telemetry::{Gauge, names};
use trunkline_runtime_host::owner::Grant;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::facts::FactWriter;

use crate::effect_queue::EffectQueue;
use crate::effects::Effects;
use crate::readiness::Readiness;
use crate::service::{OwnerHandle, QueueCommand};
use crate::standby::{TakenOver, WarmStandby};
use crate::trace::Traces;
use crate::watch::QueuePublisher;

/// Answers of agent-state and media that may wait for the owner.
const ANSWERS_MAX: usize = 1024;
/// Limit on appends and effects that wait for the disk; at the limit the owner accepts no input.
const LINE_MAX: usize = 2048;
/// How often the contacts that wait beside available agents are counted. The count visits every queue with waiting contacts.
const RECOUNT_EVERY: Duration = Duration::from_secs(10);
/// How often stand-bys are requested and recalled while a campaign wants or has any.
const BLEND_EVERY: Duration = Duration::from_millis(50);

/// The lease and the lane of a cell's one writer.
pub(crate) fn lane_of(cell: Cell) -> String {
    format!("routing/{cell}")
}

/// Owns the partition under `grant` until a log fails. The future is dropped when the lease is lost.
///
/// # Errors
/// When a log cannot be read or appended to, or a newer owner has begun.
pub(crate) async fn own(
    platform: &Platform,
    cell: Cell,
    grant: Grant,
    warm: WarmStandby,
    readiness: &Readiness,
    desk: &OwnerHandle,
) -> Result<(), LogError> {
    let (clock, epoch, began) = (&platform.clock, grant.epoch, Instant::now());
    readiness.not_ready(cell, format!("takes over {}", lane_of(cell)));
    let (writer, fence) = FactWriter::open(&platform.log, cell, &lane_of(cell), epoch).await?;
    let TakenOver { router, traces, backlog, mut feeds, contacts_end } =
        warm.take_over(&writer, fence).await?;

    let (answers, mut answered) = mpsc::channel(ANSWERS_MAX);
    let effects = Effects::new(platform, cell, &grant, answers);
    let waiting = Waiting { gauge: platform.telemetry.gauge(names::QUEUE_WAITING, &[]), shown: 0 };
    let teller = QueuePublisher::new(epoch);
    let mut owner = Owner {
        platform,
        writer,
        router,
        traces,
        effects,
        outgoing: Outgoing::default(),
        held_until: None,
        line: EffectQueue::default(),
        waiting,
        teller,
        pauses: PauseWatch::begin(&platform.clock),
    };
    owner.give(Input::Taken { owner: platform.node_id.clone(), epoch }).await?;
    for input in backlog {
        owner.give(input).await?;
    }
    if let Some(end) = contacts_end {
        while let Some(input) = feeds.next_contacts_to(end).await? {
            owner.give(input).await?;
        }
    }
    owner.give(Input::CaughtUp).await?;
    let mut asks = desk.open();
    let mut unoffered = Waiting { gauge: platform.telemetry.gauge(names::CONTACTS_UNOFFERED, &[]), shown: 0 };
    let mut recount = tokio::time::interval(RECOUNT_EVERY);
    recount.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let mut blend = tokio::time::interval(BLEND_EVERY);
    blend.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    readiness.owned(cell);
    let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
    tracing::info!(%cell, %epoch, took_ms, "routing is owned");

    loop {
        owner.line.advance(&mut owner.effects);
        owner.teller.heed(&owner.router);
        let room = owner.line.len() < LINE_MAX;
        let input = tokio::select! {
            biased;
            durable = owner.line.durable() => {
                durable?;
                continue;
            }
            Some(answer) = answered.recv(), if room => answer,
            () = clock.sleep_until(owner.router.next_timeout()), if room => Input::Tick,
            () = sleep_until(owner.held_until.unwrap_or(began)), if owner.held_until.is_some() => {
                owner.outgoing.let_go();
                owner.send_out().await?;
                continue;
            }
            () = owner.teller.due() => {
                owner.teller.tell(&mut owner.router);
                continue;
            }
            _ = recount.tick(), if owner.waiting.shown > 0 || unoffered.shown > 0 => {
                unoffered.are(owner.router.unoffered_count());
                continue;
            }
            _ = blend.tick(), if room && owner.router.blends() => {
                owner.give(Input::Tick).await?;
                owner.effects.blend(owner.router.plan_stand_bys());
                continue;
            }
            Some(ask) = asks.recv() => {
                match ask.answer(&owner.router) {
                    Some(QueueCommand::Order(order, reply)) => {
                        let now = owner.now();
                        let answer = owner.router.order(now, &order);
                        owner.carry_out().await?;
                        // The client gets its reply once the command is durable.
                        owner.outgoing.let_go();
                        owner.send_out().await?;
                        owner.line.put(move |_| drop(reply.send(answer)));
                    }
                    Some(QueueCommand::Watch(reply)) => drop(reply.send(owner.teller.join(&mut owner.router))),
                    Some(QueueCommand::StandBys(demands, reply)) => {
                        let now = owner.now();
                        owner.router.demand_stand_bys(now, demands);
                        let _ = reply.send(());
                    }
                    None => {}
                }
                continue;
            }
            input = feeds.next(), if room => input?,
        };
        owner.give(input).await?;
    }
}

struct Owner<'a> {
    platform: &'a Platform,
    writer: FactWriter<RoutingFact>,
    router: Router,
    traces: Traces,
    effects: Effects,
    outgoing: Outgoing,
    /// When the held outcome is flushed; `None` while there is none.
    held_until: Option<Instant>,
    line: EffectQueue,
    waiting: Waiting,
    teller: QueuePublisher,
    pauses: PauseWatch,
}

impl Owner<'_> {
    /// The time for the router's next decision. The router learns of a pause before that time.
    fn now(&mut self) -> Timestamp {
        let now = self.platform.clock.now();
        if let Some(paused) = self.pauses.take() {
            self.router.postpone_offers(paused);
        }
        now
    }

    /// Gives the router one input and queues all its outputs.
    async fn give(&mut self, input: Input) -> Result<(), LogError> {
        let answered: Vec<_> = match &input {
            Input::ReservationsAnswered { answers } => answers.iter().map(|(id, _)| id.clone()).collect(),
            _ => Vec::new(),
        };
        let now = self.now();
        self.router.handle(now, input);
        self.carry_out().await?;
        answered.iter().for_each(|offer_id| self.traces.forget_turn(offer_id));
        Ok(())
    }

    /// Drains the router's outputs and queues those that are not held back.
    async fn carry_out(&mut self) -> Result<(), LogError> {
        while let Some(mut output) = self.router.poll() {
            if let Output::Append(outcome) = &mut output {
                outcome.facts.iter_mut().for_each(|recorded| self.traces.mark(recorded));
            }
            self.outgoing.put(output);
        }
        self.waiting.are(self.router.book().waiting_count());
        self.send_out().await
    }

    /// Queues the outputs that are not held back.
    async fn send_out(&mut self) -> Result<(), LogError> {
        while let Some(output) = self.outgoing.poll() {
            match output {
                Output::Append(outcome) => self.append(outcome).await?,
                Output::Reserve(wishes) => {
                    let spans = self.traces.reserve(&wishes);
                    self.line.put_free(&mut self.effects, move |effects| effects.reserve(wishes, spans));
                }
                Output::Offer(command) => {
                    let traceparent = self.traces.offer(&command.offer_id);
                    self.line
                        .put_ahead(&mut self.effects, move |effects| effects.offer(command, traceparent));
                }
                Output::Cancel(command) => {
                    let traceparent = self.traces.offer(&command.offer_id);
                    self.line.put(move |effects| effects.cancel(command, traceparent));
                }
                Output::TurnAway(command) => {
                    let traceparent = self.traces.contact(&command.contact_id);
                    self.line.put(move |effects| effects.turn_away(command, traceparent));
                }
                Output::Release(command) => {
                    let traceparent = self.traces.offer(&command.offer_id);
                    self.line.put(move |effects| effects.release(command, traceparent));
                }
            }
        }
        let held_max = Duration::from_millis(HELD_MAX.0.unsigned_abs());
        self.held_until =
            self.outgoing.holds().then(|| self.held_until.unwrap_or_else(|| Instant::now() + held_max));
        Ok(())
    }

    /// Appends one outcome; the effects that depend on it queue after it. Waits for the disk only when the log is full.
    async fn append(&mut self, outcome: Outcome<RoutingFact>) -> Result<(), LogError> {
        loop {
            match self.writer.append(&outcome) {
                Ok(ticket) => {
                    self.line.append(ticket);
                    return Ok(());
                }
                Err(full @ LogError::Overloaded { .. }) => {
                    self.line.advance(&mut self.effects);
                    if self.line.len() == 0 {
                        return Err(full);
                    }
                    self.line.durable().await?;
                }
                Err(error) => return Err(error),
            }
        }
    }
}

/// This owner's contribution to the count of waiting contacts; the process's count is the sum over its cells.
struct Waiting {
    gauge: Gauge,
    shown: i64,
}

impl Waiting {
    fn are(&mut self, count: usize) {
        let count = i64::try_from(count).unwrap_or(i64::MAX);
        self.gauge.add(count - self.shown);
        self.shown = count;
    }
}

impl Drop for Waiting {
    /// The contacts now belong to the next owner, which may be in another process.
    fn drop(&mut self) {
        self.gauge.add(-self.shown);
    }
}
