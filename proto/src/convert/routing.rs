//! Converts the facts of the routing log.

use trunkline_model::facts::{
    DequeueReason, FlowOutReason, OfferEnd, OpenedReason, PassedOver, PassedOverReason, QueueMode,
    RoutingFact, WayOut,
};
use trunkline_model::vocabulary::{
    CapacityLimit, Channel, Claim, Destination, QueuePlan, WantedAgent, WantedBecause,
};

use super::plan::{of_first_kind, plain, selects_as_ever};
use super::{DecodeError, Field};
use crate::routing::v1 as wire;

facts! {
    RoutingFact as routing_fact, body Routing, schema version 10 by version_of;
    ContactQueued {
        contact_id, company_id, queue_id, visit, priority, required_skills, node_id, place, plan,
        caller_digest, wanted
        | enqueued_at as enqueued_at_ms
    }
    ReservationRefused { contact_id, offer_id, agent_id, reason }
    OfferMade {
        contact_id, company_id, queue_id, visit, offer_id, agent_id, token, node_id, round, passed_over,
        ring_many, claim
        | expires_at as expires_at_ms
    }
    OfferAccepted { contact_id, offer_id, agent_id }
    OfferEnded { contact_id, offer_id, agent_id, end }
    ContactDequeued { contact_id, queue_id, visit, reason }
    PartitionTaken { owner, epoch }
    ContactTurnedAway { contact_id, queue_id, visit, node_id, waiting_count, room & way_out as drained, way_out }
    StepBegan { contact_id, queue_id, visit, step, priority, required_skills, waited_ms }
    ContactReplanned { contact_id, queue_id, visit, priority, required_skills, plan, waited_ms, author, reason }
    AgentWanted { contact_id, queue_id, visit, wanted, unskilled, author, reason }
    ContactOpened { contact_id, queue_id, visit, agent_id, reason }
    QueueSwitched { queue_id, company_id, mode, author, reason }
    CallbackArranged { queue_id, callback_id, caller_digest }
}

/// Version 2: contacts have plans; an older reader would not know in what order they are served, nor by which agents. Version 3:
/// contacts ring several agents, prefer one, or exit without one; a caller's last agent is remembered; queues are paused and
/// drained; companies have shares. An older reader would take the second offer for the end of the first, a contact that came
/// first by a guarantee for the longest-waiting one, and a full cell for a full queue. Version 4: contacts are digital, and have
/// owners; an older reader would ring a phone for an e-mail. Version 5: scheduled callbacks are remembered; an older reader
/// would make them although the caller was served. Version 6: agents consult colleagues; an older reader would give their
/// callers to others. Version 7: agents consult queues, and a transfer to a colleague is a cause of its own.
/// Version 8: agents are not lent, and calls overflow to a client's centre; an older reader knows neither reason.
/// Version 9: a case returns to its owner; an older reader does not know that cause.
/// Version 10: agents are held for unread news; an older reader does not know that reason.
fn version_of(fact: &RoutingFact) -> u32 {
    let promised = |wanted: &WantedAgent| wanted.because == WantedBecause::Promised;
    match fact {
        RoutingFact::ContactQueued {
            priority: trunkline_model::vocabulary::CONSULTATION_PRIORITY, ..
        } => 7,
        RoutingFact::ContactQueued { wanted: Some(it), .. } if it.because == WantedBecause::CaseOwner => 9,
        RoutingFact::ContactQueued { wanted: Some(it), .. } if it.because == WantedBecause::Transferred => 7,
        RoutingFact::ContactQueued { wanted: Some(it), .. } if it.because == WantedBecause::Consulted => 6,
        RoutingFact::ContactTurnedAway { way_out, .. } if way_out.reason == FlowOutReason::ClientCentre => 8,
        RoutingFact::OfferMade { passed_over, .. }
            if passed_over.iter().any(|it| it.reason == PassedOverReason::UnreadNews) =>
        {
            10
        }
        RoutingFact::ContactOpened { reason: OpenedReason::UnreadNews, .. } => 10,
        RoutingFact::OfferMade { passed_over, .. }
            if passed_over.iter().any(|it| {
                matches!(it.reason, PassedOverReason::NotLent | PassedOverReason::NotCertified)
            }) =>
        {
            8
        }
        RoutingFact::ContactOpened { reason: OpenedReason::NotCertified, .. } => 8,
        RoutingFact::CallbackArranged { .. } => 5,
        RoutingFact::ContactQueued { plan, .. } | RoutingFact::ContactReplanned { plan, .. }
            if plan.channel != Channel::Voice || !selects_as_ever(plan) =>
        {
            4
        }
        RoutingFact::ContactQueued { wanted: Some(wanted), .. } if promised(wanted) => 4,
        RoutingFact::OfferMade { ring_many: true, .. } => 3,
        RoutingFact::ContactQueued { plan, caller_digest, wanted, .. }
            if !of_first_kind(plan) || caller_digest.is_some() || wanted.is_some() =>
        {
            3
        }
        RoutingFact::ContactReplanned { plan, .. } if !of_first_kind(plan) => 3,
        RoutingFact::ContactQueued { plan, required_skills, .. } => {
            if *plan == QueuePlan::default() && plain(required_skills) { 1 } else { 2 }
        }
        RoutingFact::OfferMade { claim, .. } if *claim != Claim::InOrder => 3,
        RoutingFact::ContactTurnedAway { room, .. } if *room != CapacityLimit::Queue => 3,
        RoutingFact::OfferMade { passed_over, .. } => {
            let versions = passed_over.iter().map(|it| match it.reason {
                PassedOverReason::AnotherWanted => 3,
                PassedOverReason::RanksBehind => 2,
                _ => 1,
            });
            versions.max().unwrap_or(1)
        }
        RoutingFact::AgentWanted { .. }
        | RoutingFact::ContactOpened { .. }
        | RoutingFact::QueueSwitched { .. } => 3,
        RoutingFact::ContactTurnedAway { way_out, .. } if *way_out != ended(FlowOutReason::QueueFull) => 3,
        RoutingFact::ContactDequeued { reason: DequeueReason::Promised, .. } => 3,
        RoutingFact::StepBegan { .. } | RoutingFact::ContactReplanned { .. } => 2,
        _ => 1,
    }
}

message!(PassedOver { agent_id, reason });
repeated!(PassedOver);
message!(WantedAgent { agent_id, because, wait_if_busy | until as until_ms });

optional!(WantedAgent);

values!(PassedOverReason as wire::PassedOverReason [
    IdleLessLong, LacksSkill, NotReady, Busy, MissedThisContact, NoDevice, RanksBehind, AnotherWanted, NotLent, NotCertified,
    UnreadNews
]);
values!(OpenedReason as wire::OpenedReason [
    TimeOver, SignedOut, NotReady, NoDevice, Busy, LacksSkill, Missed, NotCertified, UnreadNews
]);
values!(WantedBecause as wire::WantedBecause [LastAgent, Owner, Pushed, Pulled, Promised, Consulted, Transferred, CaseOwner]);
values!(QueueMode as wire::QueueMode [Open, Paused, Drained]);
values!(DequeueReason as wire::DequeueReason [Answered, Abandoned, FlowedOut, Ended, Promised]);
since_ever!(Claim as wire::Claim: InOrder, BelowGuarantee, AboveQuota);
since_ever!(CapacityLimit as wire::Room: Queue, Company, Cell);

fn ended(reason: FlowOutReason) -> WayOut {
    WayOut { reason, to: Destination::end() }
}

/// Encoded as a drained flag plus any other way out. The two original cases, a full or drained queue with no destination, keep
/// their old encoding.
impl Field for WayOut {
    type Wire = (bool, Option<wire::WayOut>);

    fn to_wire(&self) -> Self::Wire {
        let drained = *self == ended(FlowOutReason::QueueDrained);
        let as_ever = drained || *self == ended(FlowOutReason::QueueFull);
        let way_out = wire::WayOut { reason: self.reason.to_wire(), to: self.to.to_wire() };
        (drained, (!as_ever).then_some(way_out))
    }

    fn from_wire((drained, wire): Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        match wire {
            None if drained => Ok(ended(FlowOutReason::QueueDrained)),
            None => Ok(ended(FlowOutReason::QueueFull)),
            Some(wire::WayOut { reason, to }) => Ok(Self {
                reason: Field::from_wire(reason, "WayOut.reason")?,
                to: Field::from_wire(to, "WayOut.to")?,
            }),
        }
    }
}

/// The only enum with data: the failure is a separate field, set only with FAILED.
impl Field for OfferEnd {
    type Wire = Option<wire::OfferEnd>;

    fn to_wire(&self) -> Self::Wire {
        let (kind, failure) = match self {
            Self::Declined => (wire::OfferEndKind::Declined, 0),
            Self::Unanswered => (wire::OfferEndKind::Unanswered, 0),
            Self::Withdrawn => (wire::OfferEndKind::Withdrawn, 0),
            Self::Lapsed => (wire::OfferEndKind::Lapsed, 0),
            Self::Failed(failure) => (wire::OfferEndKind::Failed, failure.to_wire()),
        };
        Some(wire::OfferEnd { kind: kind as i32, failure })
    }

    fn from_wire(wire: Self::Wire, field: &'static str) -> Result<Self, DecodeError> {
        let wire::OfferEnd { kind, failure } = wire.ok_or(DecodeError::Missing { field })?;
        let end = match wire::OfferEndKind::try_from(kind) {
            Ok(wire::OfferEndKind::Unspecified) => {
                return Err(DecodeError::Missing { field: "OfferEnd.kind" });
            }
            Ok(wire::OfferEndKind::Declined) => Self::Declined,
            Ok(wire::OfferEndKind::Unanswered) => Self::Unanswered,
            Ok(wire::OfferEndKind::Withdrawn) => Self::Withdrawn,
            Ok(wire::OfferEndKind::Lapsed) => Self::Lapsed,
            Ok(wire::OfferEndKind::Failed) => {
                return Field::from_wire(failure, "OfferEnd.failure").map(Self::Failed);
            }
            Err(_) => return Err(DecodeError::UnknownValue { field: "OfferEnd.kind", value: kind }),
        };
        match failure {
            0 => Ok(end),
            value => Err(DecodeError::UnknownValue { field: "OfferEnd.failure", value }),
        }
    }
}
