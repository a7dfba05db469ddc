//! A waiting contact, and its place in the order of service.

use std::collections::BTreeMap;

use crate::state::want::Want;
use trunkline_model::vocabulary::{
    AgentId, CallerDigest, Clause, CompanyId, ContactId, Destination, EventId, Millis, NodeId, OfferId,
    QueueId, QueuePlan, Timestamp, WantedAgent,
};

/// How many priorities one tier is worth: more than any priority can reach.
const TIER: i32 = 1_000_000;

/// The rank of a contact that is its agent's next: before all others.
pub(crate) const NEXT: i32 = i32::MIN;

/// The order of service: the lower tier and the smaller priority first, then the longer wait with the head
/// start included, then the id.
pub type Rank = (i32, Timestamp, ContactId);

/// A contact that waits in a queue. It keeps its place however its offers end.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Waiting {
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub visit: u32,
    /// Its priority in the current step of its plan. Smaller is served first.
    pub priority: i32,
    /// The instant from which its wait counts.
    pub enqueued_at: Timestamp,
    /// What it needs in the current step of its plan, and how its agent is selected.
    pub want: Want,
    /// How the queue serves it, and what changes while it waits.
    pub plan: QueuePlan,
    /// Its requirements and priority on entry, before any step of its plan.
    pub came_with: (Vec<Clause>, i32),
    pub queued_at: Timestamp,
    /// The start time of its plan: when it entered this queue or, for a callback that keeps its place, when its wait began.
    pub plan_from: Timestamp,
    /// Whether its caller was promised a callback.
    pub called_back: bool,
    /// How many steps of its plan have begun.
    pub step: u32,
    /// How long it had waited, by its plan, when the last change took effect.
    pub step_at_ms: Millis,
    pub node_id: NodeId,
    /// How many rounds of offers it has had in this visit.
    pub round: u32,
    /// Its live offers, in the order they were made. Together they are one round.
    pub offers: Vec<OfferId>,
    /// When the current round of offers began. Counts only while a phone rings.
    pub rings_since: Timestamp,
    /// The agents who missed it, each with the offer and the time.
    pub missed: BTreeMap<AgentId, (OfferId, Timestamp)>,
    /// The digest of its caller, if the company records last agents.
    pub caller_digest: Option<CallerDigest>,
    /// The one agent it may be offered to now; `None` when any agent may serve it.
    pub wanted: Option<WantedAgent>,
    /// The fact that put it into this queue.
    pub queued_by: EventId,
    pub(crate) sequence: u64,
}

impl Waiting {
    /// A new plan of its queue, as it applies to this contact.
    pub(crate) fn adapt(&self, plan: QueuePlan) -> QueuePlan {
        let plan = plan.resumed(self.queued_at.since(self.plan_from));
        if self.called_back { plan.for_absent_caller() } else { plan }
    }

    /// Where its plan sends it. Once that is set, it is offered to no agent here.
    pub fn leaves_for(&self) -> Option<&Destination> {
        let begun = usize::try_from(self.step).ok()?.checked_sub(1)?;
        self.plan.steps.get(begun)?.to.as_ref()
    }

    /// Its place in the order of service.
    pub fn rank(&self, contact_id: &ContactId) -> Rank {
        rank_of(&self.plan, self.priority, self.enqueued_at, contact_id)
    }

    /// Its rank for matching. A contact that is its wanted agent's next comes before all others.
    pub(crate) fn turn(&self, contact_id: &ContactId) -> Rank {
        let (place, since, contact_id) = self.rank(contact_id);
        let next = self.wanted.as_ref().is_some_and(WantedAgent::comes_next);
        (if next { NEXT } else { place }, since, contact_id)
    }
}

pub(crate) fn rank_of(
    plan: &QueuePlan,
    priority: i32,
    enqueued_at: Timestamp,
    contact_id: &ContactId,
) -> Rank {
    let tier = i32::try_from(plan.tier).unwrap_or(i32::MAX).saturating_mul(TIER);
    (tier.saturating_add(priority), Timestamp(enqueued_at.0 - plan.head_start_ms.0), contact_id.clone())
}

trunkline_model::saved_records! {
    Waiting {
        company_id, queue_id, visit, priority, enqueued_at, want, plan, came_with, queued_at, plan_from, called_back, step,
        step_at_ms, node_id, round, offers, rings_since, missed, caller_digest, wanted, queued_by, sequence
    }
}
