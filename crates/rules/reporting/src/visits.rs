//! The queue visits of a contact, each with the work of its agents, ready to be counted.

use crate::contacts::ContactRecord;
use crate::measured::{Measured, VisitExit};
use crate::responses::response_times;
use crate::scope::{Scope, WaitKind};
use crate::work::{Agents, ContactWork, OfferWork, WorkTotals};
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
    pub work: Vec<(AgentId, WorkTotals)>,
}

/// The visits of a contact as of `now`, in order.
pub fn stays(record: &ContactRecord, agents: &Agents, now: Timestamp) -> Vec<CountedVisit> {
    stays_with(record, &agents.work_of(record), now)
}

/// [`stays`] for a caller that holds the contact's own work.
pub fn stays_with(record: &ContactRecord, work: &ContactWork, now: Timestamp) -> Vec<CountedVisit> {
    let history = &record.history;
    let mut stays: Vec<CountedVisit> =
        history.queues.iter().map(|segment| stay(record, segment, now)).collect();
    for segment in &history.agents {
        if let Some(index) = history.queues.iter().position(|it| it.visit == segment.visit) {
            stays[index].add(&segment.agent_id, WorkTotals::of_segment(segment, work));
        }
    }
    // An agent that called a customer without an answer has no segment, but has worked and may wrap up.
    for ((agent_id, offer_id), offer) in &work.offers {
        if history.agent_segment(offer_id).is_none() {
            add_unconnected(&mut stays, agent_id, offer);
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
pub fn contact_totals(stays: &[CountedVisit]) -> [(&'static str, u64); 9] {
    let offered =
        Scope::COMPANY.count(stays).find(|it| it.kind == WaitKind::Offered).map(|it| it.wait.leaving);
    let sum = |span: fn(&WorkTotals) -> Millis| {
        let work = stays.iter().flat_map(|it| &it.work);
        work.map(|(_, it)| u64::try_from(span(it).0).unwrap_or(0)).sum::<u64>()
    };
    [
        ("contacts", u64::from(!stays.is_empty())),
        ("offered", u64::from(offered.is_some())),
        ("answered", u64::from(offered == Some(VisitExit::Answered))),
        ("abandoned", u64::from(offered == Some(VisitExit::Abandoned))),
        ("talk_ms", sum(|it| it.talk_ms)),
        ("hold_ms", sum(|it| it.hold_ms)),
        ("wrap_up_ms", sum(|it| it.wrap_up_ms)),
        ("dialling_ms", sum(|it| it.dialling_ms)),
        ("outage_ms", sum(|it| it.outage_ms)),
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

/// Adds the work to the visit that it was offered for: the last one that had begun, in the queue of the offer.
fn add_unconnected(stays: &mut [CountedVisit], agent_id: &AgentId, offer: &OfferWork) {
    let work = WorkTotals::of_offer(offer);
    let offered_at = offer.accepted_at.or(offer.slices.first().map(|it| it.from));
    let Some(offered_at) = offered_at.filter(|_| work != WorkTotals::default()) else { return };
    let begun = |stay: &CountedVisit| stay.measured.entered_at <= offered_at;
    let in_queue = |stay: &CountedVisit| stay.measured.queue_id == offer.queue_id;
    let index = stays.iter().rposition(|it| in_queue(it) && begun(it));
    // The two logs have clocks of their own, so the visit may seem to begin later.
    let index = index.or_else(|| stays.iter().position(in_queue)).or_else(|| stays.iter().rposition(begun));
    if let Some(stay) = stays.get_mut(index.unwrap_or(0)) {
        if stay.entry == QueueEntry::Outbound && offer.accepted_at.is_some() {
            // The call belongs to its agent, answered or not.
            stay.measured.agent_id.get_or_insert_with(|| agent_id.clone());
        }
        stay.add(agent_id, work);
    }
}

impl CountedVisit {
    fn add(&mut self, agent_id: &AgentId, work: WorkTotals) {
        let it = &mut self.measured;
        it.talk_ms = it.talk_ms + work.talk_ms;
        it.hold_ms = it.hold_ms + work.hold_ms;
        it.wrap_up_ms = it.wrap_up_ms + work.wrap_up_ms;
        self.work.push((agent_id.clone(), work));
    }
}
