//! Writes a synthetic history into the logs of a cluster that has not started: finished calls of former agents.

use std::collections::VecDeque;

use trunkline_model::facts::{
    AgentFact, ContactFact, DequeueReason, LogFact, Outcome, Recorded, ReleaseOutcome, RoutingFact,
};
use trunkline_model::samples::{self, Call, FactRecorder, id, signed_in, signed_out};
use trunkline_model::vocabulary::{
    AgentId, Cell, ContactEndCause, Epoch, EventId, InputPosition, LogName, Position, Timestamp,
};
use trunkline_proto::convert::WireFact;
use trunkline_rig::Failure;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::{AppendTicket, SharedLog};

/// Facts of each call, over all logs.
pub const FACTS: u64 = 14;
/// Calls whose facts are written before routing says that it has read them.
const BATCH: u64 = 1_000;
/// Maximum number of records in flight to the brokers, per log.
const UNDER_WAY_MAX: usize = 2_000;
/// Former agents. Each works one of three shifts a day.
const AGENTS: u64 = 99;
const SHIFTS: u64 = 3;
const SHIFT_MS: i64 = 8 * 3_600_000;
/// 2 January 2026 in UTC, and the time between two calls.
const BEGIN: i64 = 1_767_312_000_000;
const SPAN_MS: i64 = 330 * 86_400_000;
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

    /// Writes each change of shift up to `at`. Calls in progress end a little later.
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

/// Writes `count` calls.
///
/// # Errors
/// When an append fails.
pub async fn write(log: &SharedLog, count: u64) -> Result<(), Failure> {
    let mut contacts = LogWriter::<ContactFact>::open(log, "media/nod_history", 1).await?;
    let mut routing = LogWriter::<RoutingFact>::open(log, "routing/0", 1).await?;
    let mut agents = LogWriter::<AgentFact>::open(log, "agents", 1).await?;
    let team: Vec<AgentId> = (0..AGENTS).map(|nth| id(&format!("agt_former-{nth:03}"))).collect();
    let mut shifts = Shifts { team: &team, next: 0 };
    let apart = SPAN_MS / i64::try_from(count.max(1)).map_err(Failure::new)?;
    let mut at = BEGIN;
    for nth in 0..count {
        at = BEGIN + i64::try_from(nth).map_err(Failure::new)? * apart;
        shifts.reach(at, &mut agents).await?;
        let (company, queue) = QUEUES[(nth % 3) as usize];
        let call = Call {
            company_id: id(company),
            queue_id: id(queue),
            node_id: id("nod_history"),
            agent_id: shifts.agent(nth).clone(),
            token: nth + 1,
            enqueued_at: Timestamp(at),
            ..samples::call(&format!("h{nth:012}"))
        };
        contacts.say(at, [call.arrived(), call.requested()]).await?;
        routing.say(at, [call.queued()]).await?;
        agents.say(at + 1_000, [call.reserved()]).await?;
        routing.say(at + 1_000, [call.offered()]).await?;
        agents.say(at + 4_000, [call.accepted()]).await?;
        contacts.say(at + 4_000, [call.connected()]).await?;
        routing.say(at + 4_000, [call.taken(), call.dequeued(DequeueReason::Answered)]).await?;
        contacts.say(at + 94_000, [call.disconnected(), call.ended(ContactEndCause::Completed)]).await?;
        agents
            .say(at + 94_000, [call.released(ReleaseOutcome::Completed), call.wrapping_up(at + 104_000)])
            .await?;
        agents.say(at + 104_000, [call.wrapped_up()]).await?;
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
    agents.say(at + SHIFT_MS, team.iter().map(signed_out)).await?;
    agents.settle(0).await?;
    routing.settle(0).await?;
    // At start, agent-state looks for its last record after the last fence. The record names the Raft index that it published.
    let mut last = LogWriter::<AgentFact>::open(log, "agents", 2).await?;
    let mut fact = last.pen.write(at + SHIFT_MS, signed_out(&team[0]));
    fact.meta.event_id = EventId::from_name("a0-1-1").map_err(Failure::new)?;
    last.write(vec![fact], Vec::new()).await?;
    last.settle(0).await
}
