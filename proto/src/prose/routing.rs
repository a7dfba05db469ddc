//! Describes the facts of the routing log.

use trunkline_model::facts::{DequeueReason, FlowOutReason, OfferEnd, RoutingFact as Fact};
use trunkline_model::vocabulary::{CapacityLimit, Claim, WantedAgent, WantedBecause};

use super::contacts::failure;
use super::{all_of, clock, seconds, short, words};

pub(super) fn routing(fact: &Fact) -> String {
    match fact {
        Fact::ContactQueued { queue_id, priority, place, wanted: first, .. } => {
            let queued = format!("queued in {}, place {place}, priority {priority}", short(queue_id));
            first.as_ref().map_or(queued.clone(), |it| format!("{queued}, {}", wanted(it)))
        }
        Fact::AgentWanted { wanted: it, unskilled, reason, .. } => {
            let skill = if *unskilled { ", though it lacks a skill" } else { "" };
            format!("{}{skill}; {reason}", wanted(it))
        }
        Fact::ContactOpened { queue_id, agent_id, reason, .. } => {
            let (queue_id, agent_id) = (short(queue_id), short(agent_id));
            format!("open to all agents of {queue_id}, not {agent_id} alone: {}", reason.as_str())
        }
        Fact::ContactReplanned { queue_id, priority, required_skills, waited_ms, reason, .. } => {
            let needs = match required_skills.as_slice() {
                [] => "needs no skill".to_owned(),
                some => format!("needs {}", all_of(some)),
            };
            format!(
                "planned anew in {} after {}: priority {priority}, {needs}; {reason}",
                short(queue_id),
                seconds(*waited_ms)
            )
        }
        Fact::StepBegan { queue_id, step, priority, required_skills, waited_ms, .. } => {
            let needs = match required_skills.as_slice() {
                [] => "needs no skill".to_owned(),
                some => format!("needs {}", all_of(some)),
            };
            format!(
                "step {step} in {} after {}: priority {priority}, {needs}",
                short(queue_id),
                seconds(*waited_ms)
            )
        }
        Fact::ReservationRefused { offer_id, agent_id, reason, .. } => {
            format!("{} not reserved for {}: {reason}", short(agent_id), short(offer_id))
        }
        Fact::OfferMade { offer_id, agent_id, expires_at, round, passed_over, ring_many, claim, .. } => {
            let first = match claim {
                Claim::BelowGuarantee => ", first by its company's guarantee",
                Claim::InOrder => "",
                Claim::AboveQuota => ", last by its company's quota",
            };
            let offered = format!(
                "offered to {} as {}, round {round}{}, until {}{first}",
                short(agent_id),
                short(offer_id),
                if *ring_many { " ringing many" } else { "" },
                clock(*expires_at)
            );
            let others =
                passed_over.iter().map(|it| format!("{} {}", short(&it.agent_id), it.reason.as_str()));
            match others.collect::<Vec<_>>().join(", ") {
                none if none.is_empty() => offered,
                others => format!("{offered}; not {others}"),
            }
        }
        Fact::OfferAccepted { offer_id, agent_id, .. } => {
            format!("{} accepted {}", short(agent_id), short(offer_id))
        }
        Fact::OfferEnded { offer_id, agent_id, end, .. } => {
            format!("{} to {} ended: {}", short(offer_id), short(agent_id), how(*end))
        }
        Fact::ContactDequeued { queue_id, reason, .. } => {
            format!("left {}: {}", short(queue_id), why(*reason))
        }
        Fact::CallbackArranged { queue_id, callback_id, .. } => {
            format!("{} is to call a caller back, by {callback_id}", short(queue_id))
        }
        Fact::QueueSwitched { queue_id, mode, reason, .. } => {
            format!("{} is {}; {reason}", short(queue_id), mode.as_str())
        }
        Fact::ContactTurnedAway { queue_id, waiting_count, way_out, room, .. } => {
            let queue = short(queue_id);
            let there = match room {
                CapacityLimit::Queue => "wait there",
                CapacityLimit::Company => "of its company wait",
                CapacityLimit::Cell => "wait in its cell",
            };
            match way_out.reason {
                FlowOutReason::QueueDrained => format!("turned away from {queue}, which is drained"),
                FlowOutReason::QueueFull => format!("turned away from {queue}, {waiting_count} {there}"),
                reason => {
                    format!("turned away from {queue}: {}, goes to {}", words(reason.as_str()), way_out.to)
                }
            }
        }
        Fact::PartitionTaken { owner, epoch } => {
            format!("partition taken by {}, epoch {epoch}", short(owner))
        }
    }
}

fn wanted(it: &WantedAgent) -> String {
    let why = match it.because {
        WantedBecause::LastAgent => "talked to it last",
        WantedBecause::Owner => "is its own",
        WantedBecause::Pushed => "was pushed to it",
        WantedBecause::Pulled => "was taken by it",
        WantedBecause::Promised => "was promised it",
        WantedBecause::Consulted => "is to be consulted",
        WantedBecause::Transferred => "is the target of a transfer",
        WantedBecause::CaseOwner => "owns the case",
    };
    format!("wants {} until {}: {why}", short(&it.agent_id), clock(it.until))
}

fn how(end: OfferEnd) -> String {
    match end {
        OfferEnd::Declined => "declined".to_owned(),
        OfferEnd::Unanswered => "unanswered".to_owned(),
        OfferEnd::Withdrawn => "withdrawn".to_owned(),
        OfferEnd::Lapsed => "lapsed, nothing was heard of it".to_owned(),
        OfferEnd::Failed(reason) => format!("failed, {}", failure(reason)),
    }
}

fn why(reason: DequeueReason) -> &'static str {
    match reason {
        DequeueReason::Answered => "answered",
        DequeueReason::Abandoned => "abandoned",
        DequeueReason::FlowedOut => "flowed out",
        DequeueReason::Ended => "the contact ended",
        DequeueReason::Promised => "to be called back",
    }
}
