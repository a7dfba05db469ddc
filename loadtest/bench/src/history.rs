//! Writes a synthetic history into the logs of a cluster that has not started: finished calls of former agents.

use std::collections::VecDeque;

use trunkline_model::facts::{
    AgentFact, ContactFact, DequeueReason, LogFact, Outcome, Recorded, ReleaseOutcome, RoutingFact,
};
use trunkline_model::samples::{self, Call, FactRecorder, id, signed_in, signed_out};
use trunkline_model::vocabulary::{
    AgentId, Cell, ContactEndCause, Epoch, EventId, InputPosition, LogName, Millis, Party, Position,
    RecordingEnd, Timestamp,
};
use trunkline_proto::convert::WireFact;
use trunkline_rig::Failure;
use trunkline_runtime::id_generator::time_prefix;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::{AppendTicket, SharedLog};

/// Facts of each call, over all logs, without those of a recording.
pub const FACTS: u64 = 14;
/// Calls whose facts are written before routing says that it has read them.
const BATCH: u64 = 1_000;
/// Maximum number of records in flight to the brokers, per log.
const UNDER_WAY_MAX: usize = 2_000;
/// Former agents. Each works one of three shifts a day.
const AGENTS: u64 = 99;
const SHIFTS: u64 = 3;
const SHIFT_MS: i64 = 8 * 3_600_000;
/// 2 January 2026 in UTC, and the length of the history.
const BEGIN: i64 = 1_767_312_000_000;
const SPAN_MS: i64 = 330 * 86_400_000;
/// From the arrival to the end of the wrap-up.
const CALL_MS: i64 = 104_000;
/// The companies of the demo, with a queue of each.
const QUEUES: [(&str, &str); 3] =
    [("cmp_aurora", "que_history-a"), ("cmp_borealis", "que_history-b"), ("cmp_cygnus", "que_history-c")];

struct LogWriter<F> {
    writer: FactWriter<F>,
    pen: FactRecorder,
    under_way: VecDeque<AppendTicket>,
    last: Option<Position>,
}

impl<F: WireFact + LogFact> LogWriter<F> {
    async fn open(log: &SharedLog, lane: &str, epoch: u64) -> Result<Self, Failure> {
        let opened = FactWriter::open(log, Cell(0), lane, Epoch(epoch)).await.map_err(Failure::new)?;
        Ok(Self { writer: opened.0, pen: FactRecorder::default(), under_way: VecDeque::new(), last: None })
    }

    /// Writes the facts of one decision.
    async fn say(&mut self, at: i64, facts: impl IntoIterator<Item = F>) -> Result<(), Failure> {
        let facts = facts.into_iter().map(|fact| self.pen.write(at, fact)).collect();
        self.write(facts, Vec::new()).await
    }

    async fn write(&mut self, facts: Vec<Recorded<F>>, consumed: Vec<InputPosition>) -> Result<(), Failure> {
        if self.under_way.len() >= UNDER_WAY_MAX {
            self.settle(UNDER_WAY_MAX / 2).await?;
        }
        let outcome = Outcome { epoch: self.writer.epoch(), consumed, facts };
        self.under_way.push_back(self.writer.append(&outcome).map_err(Failure::new)?);
        Ok(())
    }

    /// Waits until at most `left` records are under way.
    async fn settle(&mut self, left: usize) -> Result<(), Failure> {
        while self.under_way.len() > left {
            if let Some(ticket) = self.under_way.pop_front() {
                self.last = Some(ticket.await.map_err(Failure::new)?);
            }
        }
        Ok(())
    }
}

/// The agents who are signed in, day and night.
struct Shifts<'a> {
    team: &'a [AgentId],
    /// The number of the next shift, from the begin of the history.
    next: i64,
}

impl Shifts<'_> {
    fn members(&self, shift: i64) -> impl Iterator<Item = &AgentId> {
        let offset = usize::try_from(shift.rem_euclid(SHIFTS as i64)).unwrap_or_default();
        self.team.iter().skip(offset).step_by(SHIFTS as usize)
    }

    /// Writes each change of shift up to `at`.
    async fn reach(&mut self, at: i64, agents: &mut LogWriter<AgentFact>) -> Result<(), Failure> {
        while BEGIN + self.next * SHIFT_MS <= at {
            let change_at = BEGIN + self.next * SHIFT_MS;
            let gone = self.members(self.next - 1).filter(|_| self.next > 0).map(signed_out);
            let come = self.members(self.next).map(signed_in);
            agents.say(change_at, gone.chain(come).collect::<Vec<_>>()).await?;
            self.next += 1;
        }
        Ok(())
    }

    /// The agent of the present shift that takes a call.
    fn agent(&self, nth: u64) -> &AgentId {
        let turn = nth as usize % (self.team.len() / SHIFTS as usize);
        self.members(self.next - 1).nth(turn).unwrap_or(&self.team[0])
    }
}

/// A name for an id, as the services generate it at that time.
pub fn name(at: Timestamp, nth: u64) -> String {
    format!("{}{nth:016}", time_prefix(at))
}

/// One of `count` calls, without its agent. They are spread evenly, except that each ends within its shift.
pub fn call(nth: u64, count: u64) -> Call {
    let since = SPAN_MS / count.max(1).cast_signed() * nth.cast_signed();
    let in_shift = since % SHIFT_MS * (SHIFT_MS - CALL_MS) / SHIFT_MS;
    let at = Timestamp(BEGIN + since - since % SHIFT_MS + in_shift);
    let (company, queue) = QUEUES[(nth % 3) as usize];
    Call {
        company_id: id(company),
        queue_id: id(queue),
        node_id: id("nod_history"),
        token: nth + 1,
        enqueued_at: at,
        ..samples::call(&name(at, nth))
    }
}

/// Writes `count` calls. New voters refuse such a log until `trunkline recover` has founded them from it.
///
/// # Errors
/// When an append fails.
pub async fn write(log: &SharedLog, count: u64, recorded: bool) -> Result<(), Failure> {
    let mut contacts = LogWriter::<ContactFact>::open(log, "media/nod_history", 1).await?;
    let mut routing = LogWriter::<RoutingFact>::open(log, "routing/0", 1).await?;
    let mut agents = LogWriter::<AgentFact>::open(log, "agents", 1).await?;
    let team: Vec<AgentId> = (0..AGENTS).map(|nth| id(&format!("agt_former-{nth:03}"))).collect();
    let mut shifts = Shifts { team: &team, next: 0 };
    let mut at = BEGIN;
    for nth in 0..count {
        let call = call(nth, count);
        at = call.enqueued_at.0;
        shifts.reach(at, &mut agents).await?;
        let call = Call { agent_id: shifts.agent(nth).clone(), ..call };
        let [started, ended] = recording(&call).map(|it| recorded.then_some(it));
        contacts.say(at, [call.arrived(), call.requested()]).await?;
        routing.say(at, [call.queued()]).await?;
        agents.say(at + 1_000, [call.reserved()]).await?;
        routing.say(at + 1_000, [call.offered()]).await?;
        agents.say(at + 4_000, [call.accepted()]).await?;
        contacts.say(at + 4_000, [call.connected()].into_iter().chain(started)).await?;
        routing.say(at + 4_000, [call.taken(), call.dequeued(DequeueReason::Answered)]).await?;
        contacts
            .say(
                at + 94_000,
                ended.into_iter().chain([call.disconnected(), call.ended(ContactEndCause::Completed)]),
            )
            .await?;
        agents
            .say(at + 94_000, [call.released(ReleaseOutcome::Completed), call.wrapping_up(at + CALL_MS)])
            .await?;
        agents.say(at + CALL_MS, [call.wrapped_up()]).await?;
        if nth % BATCH == BATCH - 1 || nth == count - 1 {
            contacts.settle(0).await?;
            let read = contacts.last.map(|position| InputPosition {
                log: LogName::Contacts,
                cell: Cell(0),
                position,
            });
            routing.write(Vec::new(), read.into_iter().collect()).await?;
            // Streams of calls that are over are needed no more.
            (contacts.pen, routing.pen) = (FactRecorder::default(), FactRecorder::default());
        }
    }
    shifts.reach(at + SHIFT_MS, &mut agents).await?;
    let mut sign_outs: Vec<_> =
        shifts.members(shifts.next - 1).map(|it| agents.pen.write(at + SHIFT_MS, signed_out(it))).collect();
    agents.settle(0).await?;
    routing.settle(0).await?;
    // At start, agent-state looks for its last record after the last fence. The record names the Raft index that it published.
    let mut last = LogWriter::<AgentFact>::open(log, "agents", 2).await?;
    for (fact, ordinal) in sign_outs.iter_mut().zip(1..) {
        fact.meta.event_id = EventId::from_name(&format!("a0-1-{ordinal}")).map_err(Failure::new)?;
    }
    last.write(sign_outs, Vec::new()).await?;
    last.settle(0).await
}

fn recording(call: &Call) -> [ContactFact; 2] {
    let Call { contact_id, company_id, queue_id, .. } = call.clone();
    [
        ContactFact::RecordingStarted {
            contact_id: contact_id.clone(),
            company_id,
            queue_id,
            recording: 1,
            by: Party::System,
        },
        ContactFact::RecordingEnded {
            contact_id,
            recording: 1,
            recorded_ms: Millis(90_000),
            reason: RecordingEnd::Over,
        },
    ]
}
