//! The queue visits of a contact, each with the work of its agents, ready to be counted.

use crate::contacts::ContactRecord;
use crate::handling::{ContactHandlings, Handling, HandlingIndex};
use crate::measured::{Measured, VisitExit};
use crate::responses::response_times;
use crate::scope::{Scope, WaitKind};
use crate::work::Work;
use trunkline_model::contact::{QueueEntry, QueueOutcome, QueueSegment};
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{AgentId, CompanyId, Millis, Timestamp};

/// A queue segment with the agent segments that followed it. [`Scope`](crate::Scope) decides how it counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountedVisit {
    pub company_id: CompanyId,
    /// The wait, and the time of all agents together. The threshold is zero until a definition sets it.
    pub measured: Measured,
    /// Why the contact left without an agent.
    pub reason: Option<FlowOutReason>,
    pub entry: QueueEntry,
    pub work: Vec<(AgentId, Work)>,
}

/// The visits of a contact as of `now`, in order.
pub fn stays(record: &ContactRecord, handlings: &HandlingIndex, now: Timestamp) -> Vec<CountedVisit> {
    stays_with(record, handlings.of_contact(&record.contact_id).unwrap_or(&ContactHandlings::new()), now)
}

/// [`stays`] for a caller that holds the contact's own handlings.
pub fn stays_with(record: &ContactRecord, handlings: &ContactHandlings, now: Timestamp) -> Vec<CountedVisit> {
    let history = &record.history;
    let mut stays: Vec<CountedVisit> =
        history.queues.iter().map(|segment| stay(record, segment, now)).collect();
    for segment in &history.agents {
        if let Some(index) = history.queues.iter().position(|it| it.visit == segment.visit) {
            let work = Work::of_segment(history, segment, handlings);
            stays[index].add(&segment.agent_id, work);
        }
    }
    // An agent that called a customer without an answer has no segment, but has worked and may wrap up.
    for ((agent_id, offer_id), handling) in handlings {
        if history.agent_segment(offer_id).is_none() {
            add_unconnected(&mut stays, agent_id, handling);
        }
    }
    for time in response_times(record, now) {
        if let Some(stay) = stays.iter_mut().rfind(|it| it.measured.entered_at <= time.to) {
            stay.measured.responses.push(time);
        }
    }
    stays
}

/// The name of the total that counts the rows in the list of contacts.
pub const LISTED: &str = "listed";

/// What the visits of one contact add to the totals by which a store is compared with the logs. None depends on the present time.
pub fn contact_totals(stays: &[CountedVisit]) -> [(&'static str, u64); 7] {
    let offered =
        Scope::COMPANY.count(stays).find(|it| it.kind == WaitKind::Offered).map(|it| it.wait.leaving);
    let sum = |span: fn(&Measured) -> Millis| {
        stays.iter().map(|it| u64::try_from(span(&it.measured).0).unwrap_or(0)).sum::<u64>()
    };
    [
        ("contacts", u64::from(!stays.is_empty())),
        ("offered", u64::from(offered.is_some())),
        ("answered", u64::from(offered == Some(VisitExit::Answered))),
        ("abandoned", u64::from(offered == Some(VisitExit::Abandoned))),
        ("talk_ms", sum(|it| it.talk_ms)),
        ("hold_ms", sum(|it| it.hold_ms)),
        ("wrap_up_ms", sum(|it| it.wrap_up_ms)),
    ]
}

fn stay(record: &ContactRecord, segment: &QueueSegment, now: Timestamp) -> CountedVisit {
    let mut measured = Measured {
        left_at: segment.exit.as_ref().map_or(now.max(segment.entered_at), |exit| exit.at),
        ended_at: record.end.map_or(now, |end| end.at),
        channel: record.channel,
        ..Measured::begun(segment.queue_id.clone(), segment.entered_at)
    };
    let mut reason = None;
    match segment.exit.as_ref().map(|exit| &exit.outcome) {
        None => {}
        Some(QueueOutcome::Answered(offer_id)) => {
            measured.leaving = VisitExit::Answered;
            measured.agent_id = record.history.agent_segment(offer_id).map(|it| it.agent_id.clone());
        }
        Some(QueueOutcome::Abandoned) => measured.leaving = VisitExit::Abandoned,
        Some(QueueOutcome::FlowedOut(why)) => {
            let called_back = *why == FlowOutReason::CallbackPromised;
            measured.leaving = if called_back { VisitExit::CalledBack } else { VisitExit::FlowedOut };
            reason = Some(*why);
        }
    }
    CountedVisit {
        company_id: segment.company_id.clone(),
        measured,
        reason,
        entry: segment.entry,
        work: Vec::new(),
    }
}

fn add_unconnected(stays: &mut [CountedVisit], agent_id: &AgentId, handling: &Handling) {
    let Some(accepted_at) = handling.accepted_at else { return };
    let index = stays.iter().rposition(|stay| stay.measured.entered_at <= accepted_at).unwrap_or(0);
    if let Some(stay) = stays.get_mut(index) {
        let work = Work::unconnected(stay.entry, handling);
        if work != Work::default() {
            if stay.entry == QueueEntry::Outbound {
                // The call belongs to its agent, answered or not.
                stay.measured.agent_id.get_or_insert_with(|| agent_id.clone());
            }
            stay.add(agent_id, work);
        }
    }
}

impl CountedVisit {
    fn add(&mut self, agent_id: &AgentId, work: Work) {
        let it = &mut self.measured;
        it.talk_ms = it.talk_ms + work.talk_ms;
        it.hold_ms = it.hold_ms + work.hold_ms;
        it.wrap_up_ms = it.wrap_up_ms + work.wrap_up_ms;
        self.work.push((agent_id.clone(), work));
    }
}
