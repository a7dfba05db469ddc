use trunkline_model::facts::{
    DequeueReason, FlowOutReason, OfferEnd, OfferFailure, OpenedReason, PassedOver, PassedOverReason,
    QueueMode, RoutingFact, WayOut,
};
use trunkline_model::vocabulary::{
    AgentId, CallerDigest, CapacityLimit, Claim, ContactId, Destination, Epoch, Millis, OfferId, QueuePlan,
    Timestamp, WantedAgent, WantedBecause,
};

use super::{NOON, Sample, id, plan, plan_with_last_agent, ringing};

pub fn routing() -> Vec<Sample<RoutingFact>> {
    let contact_id: ContactId = id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8");
    let agent_id: AgentId = id("agt_anna");
    let offer_id: OfferId = id("ofr_01jnf9h4aab7c8d9e0f1g2h38x");
    let (contact, agent, offer) = (|| contact_id.clone(), || agent_id.clone(), || offer_id.clone());
    let offered = |passed_over, ring_many, claim| RoutingFact::OfferMade {
        contact_id: contact(),
        company_id: id("cmp_aurora"),
        queue_id: id("que_aurora"),
        visit: 1,
        offer_id: offer(),
        agent_id: agent(),
        token: 77,
        node_id: id("nod_m1"),
        expires_at: Timestamp(NOON.0 + 20_100),
        round: 1,
        passed_over,
        ring_many,
        claim,
    };
    let wanted = |because| WantedAgent {
        agent_id: agent(),
        because,
        until: Timestamp(NOON.0 + 20_000),
        wait_if_busy: true,
    };
    let made = |passed_over| offered(passed_over, false, Claim::InOrder);
    let ended =
        |end| RoutingFact::OfferEnded { contact_id: contact(), offer_id: offer(), agent_id: agent(), end };
    let dequeued = |reason| RoutingFact::ContactDequeued {
        contact_id: contact(),
        queue_id: id("que_aurora"),
        visit: 1,
        reason,
    };
    vec![
        (
            "",
            RoutingFact::ContactQueued {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 1,
                priority: 10,
                enqueued_at: NOON,
                required_skills: vec![id("skl_german")],
                node_id: id("nod_m1"),
                place: 2,
                plan: QueuePlan::default(),
                caller_digest: None,
                wanted: None,
            },
            "queued in que_aurora, place 2, priority 10",
        ),
        (
            "planned",
            RoutingFact::ContactQueued {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 1,
                priority: 10,
                enqueued_at: NOON,
                required_skills: vec![id("skl_german >= 7")],
                node_id: id("nod_m1"),
                place: 1,
                plan: plan(),
                caller_digest: None,
                wanted: None,
            },
            "queued in que_aurora, place 1, priority 10",
        ),
        (
            "rings",
            RoutingFact::ContactQueued {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 1,
                priority: 10,
                enqueued_at: NOON,
                required_skills: vec![],
                node_id: id("nod_m1"),
                place: 1,
                plan: ringing(),
                caller_digest: None,
                wanted: None,
            },
            "queued in que_aurora, place 1, priority 10",
        ),
        (
            "wanting",
            RoutingFact::ContactQueued {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 1,
                priority: 10,
                enqueued_at: NOON,
                required_skills: vec![],
                node_id: id("nod_m1"),
                place: 1,
                plan: plan_with_last_agent(),
                caller_digest: CallerDigest::new(u64::MAX),
                wanted: Some(wanted(WantedBecause::LastAgent)),
            },
            "queued in que_aurora, place 1, priority 10, wants agt_anna until 12:00:20.000: talked to it last",
        ),
        (
            "",
            RoutingFact::AgentWanted {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                wanted: wanted(WantedBecause::Owner),
                unskilled: false,
                author: "ada".to_owned(),
                reason: "knows the case".to_owned(),
            },
            "wants agt_anna until 12:00:20.000: is its own; knows the case",
        ),
        (
            "pushed",
            RoutingFact::AgentWanted {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                wanted: wanted(WantedBecause::Pushed),
                unskilled: true,
                author: "ada".to_owned(),
                reason: "a guest of the house".to_owned(),
            },
            "wants agt_anna until 12:00:20.000: was pushed to it, though it lacks a skill; a guest of the house",
        ),
        (
            "",
            RoutingFact::ContactOpened {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                agent_id: agent(),
                reason: OpenedReason::Missed,
            },
            "open to all agents of que_aurora, not agt_anna alone: missed this contact",
        ),
        (
            "unread_news",
            RoutingFact::ContactOpened {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                agent_id: agent(),
                reason: OpenedReason::UnreadNews,
            },
            "open to all agents of que_aurora, not agt_anna alone: has unread news",
        ),
        (
            "",
            RoutingFact::StepBegan {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                step: 2,
                priority: 8,
                required_skills: vec![id("skl_german >= 3"), id("not skl_trainee")],
                waited_ms: Millis(60_000),
            },
            "step 2 in que_aurora after 60 s: priority 8, needs skl_german >= 3 and not skl_trainee",
        ),
        (
            "",
            RoutingFact::ContactReplanned {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                priority: -3,
                required_skills: vec![id("skl_german or skl_dutch")],
                plan: plan(),
                waited_ms: Millis(45_000),
                author: "ada".to_owned(),
                reason: "a storm".to_owned(),
            },
            "planned anew in que_aurora after 45 s: priority -3, needs skl_german or skl_dutch; a storm",
        ),
        (
            "",
            RoutingFact::ReservationRefused {
                contact_id: contact(),
                offer_id: offer(),
                agent_id: agent(),
                reason: "agent is not ready".to_owned(),
            },
            "agt_anna not reserved for ofr_…h38x: agent is not ready",
        ),
        (
            "",
            made(vec![
                PassedOver { agent_id: id("agt_bert"), reason: PassedOverReason::IdleLessLong },
                PassedOver { agent_id: id("agt_carla"), reason: PassedOverReason::LacksSkill },
            ]),
            "offered to agt_anna as ofr_…h38x, round 1, until 12:00:20.100; not agt_bert idle less long, agt_carla lacks a skill",
        ),
        ("bare", made(vec![]), "offered to agt_anna as ofr_…h38x, round 1, until 12:00:20.100"),
        (
            "many",
            offered(vec![], true, Claim::InOrder),
            "offered to agt_anna as ofr_…h38x, round 1 ringing many, until 12:00:20.100",
        ),
        (
            "selected",
            made(vec![PassedOver { agent_id: id("agt_bert"), reason: PassedOverReason::RanksBehind }]),
            "offered to agt_anna as ofr_…h38x, round 1, until 12:00:20.100; not agt_bert ranks behind",
        ),
        (
            "wanted",
            made(vec![PassedOver { agent_id: id("agt_bert"), reason: PassedOverReason::AnotherWanted }]),
            "offered to agt_anna as ofr_…h38x, round 1, until 12:00:20.100; not agt_bert another agent is wanted first",
        ),
        (
            "guaranteed",
            offered(vec![], false, Claim::BelowGuarantee),
            "offered to agt_anna as ofr_…h38x, round 1, until 12:00:20.100, first by its company's guarantee",
        ),
        (
            "",
            RoutingFact::OfferAccepted { contact_id: contact(), offer_id: offer(), agent_id: agent() },
            "agt_anna accepted ofr_…h38x",
        ),
        ("", ended(OfferEnd::Unanswered), "ofr_…h38x to agt_anna ended: unanswered"),
        (
            "failed",
            ended(OfferEnd::Failed(OfferFailure::ReservationRefused)),
            "ofr_…h38x to agt_anna ended: failed, reservation refused at the answer",
        ),
        ("", dequeued(DequeueReason::Answered), "left que_aurora: answered"),
        ("promised", dequeued(DequeueReason::Promised), "left que_aurora: to be called back"),
        (
            "",
            RoutingFact::PartitionTaken { owner: id("nod_r1"), epoch: Epoch(41) },
            "partition taken by nod_r1, epoch 41",
        ),
        (
            "",
            RoutingFact::ContactTurnedAway {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                node_id: id("nod_m1"),
                waiting_count: 50,
                way_out: WayOut { reason: FlowOutReason::QueueFull, to: Destination::end() },
                room: CapacityLimit::Queue,
            },
            "turned away from que_aurora, 50 wait there",
        ),
        (
            "drained",
            RoutingFact::ContactTurnedAway {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                node_id: id("nod_m1"),
                waiting_count: 7,
                way_out: WayOut { reason: FlowOutReason::QueueDrained, to: Destination::end() },
                room: CapacityLimit::Queue,
            },
            "turned away from que_aurora, which is drained",
        ),
        (
            "cell",
            RoutingFact::ContactTurnedAway {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                node_id: id("nod_m1"),
                waiting_count: 20_000,
                way_out: WayOut { reason: FlowOutReason::QueueFull, to: Destination::end() },
                room: CapacityLimit::Cell,
            },
            "turned away from que_aurora, 20000 wait in its cell",
        ),
        (
            "unserved",
            RoutingFact::ContactTurnedAway {
                contact_id: contact(),
                queue_id: id("que_aurora"),
                visit: 1,
                node_id: id("nod_m1"),
                waiting_count: 3,
                way_out: WayOut {
                    reason: FlowOutReason::NobodySignedIn,
                    to: Destination::Queue(id("que_rest")),
                },
                room: CapacityLimit::Queue,
            },
            "turned away from que_aurora: nobody signed in, goes to que_rest",
        ),
        (
            "",
            RoutingFact::QueueSwitched {
                queue_id: id("que_aurora"),
                company_id: id("cmp_aurora"),
                mode: QueueMode::Paused,
                author: "ada".to_owned(),
                reason: "a storm".to_owned(),
            },
            "que_aurora is paused; a storm",
        ),
        (
            "",
            RoutingFact::CallbackArranged {
                queue_id: id("que_aurora"),
                callback_id: id("ctc_later"),
                caller_digest: CallerDigest::new(0x0123_4567_89ab_cdef),
            },
            "que_aurora is to call a caller back, by ctc_later",
        ),
    ]
}
