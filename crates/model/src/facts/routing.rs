//! The facts of the routing log, which routing writes.

use super::{LogFact, OfferFailure, WayOut};
use crate::vocabulary::{
    AgentId, CallerDigest, CapacityLimit, Claim, Clause, CompanyId, ContactId, Epoch, LogName, Millis,
    NodeId, OfferId, QueueId, QueuePlan, Timestamp, WantedAgent,
};

facts! {
    /// A fact about a queued contact or an offer.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum RoutingFact {
        /// A contact took its place in a queue.
        ContactQueued {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            visit: u32,
            priority: i32,
            enqueued_at: Timestamp,
            /// The agent must satisfy all of these.
            required_skills: Vec<Clause>,
            node_id: NodeId,
            /// Its place at entry, from 1.
            place: u32,
            /// The rules that apply while the contact waits, copied from the queue's definition at entry.
            plan: QueuePlan,
            /// Identifies the caller; set only if a queue of the company uses last-agent routing.
            caller_digest: Option<CallerDigest>,
            /// The preferred agent, which is offered the contact first.
            wanted: Option<WantedAgent>,
        },
        /// Something of a waiting contact's plan took effect: a step, or a change of priority by ageing.
        StepBegan {
            contact_id: ContactId,
            queue_id: QueueId,
            visit: u32,
            /// How many steps have begun.
            step: u32,
            /// From now on.
            priority: i32,
            /// From now on.
            required_skills: Vec<Clause>,
            /// Since it came to the queue.
            waited_ms: Millis,
        },
        /// An operator changed how a waiting contact is served: by its queue as it is defined now, with another priority, or in
        /// another queue.
        ContactReplanned {
            contact_id: ContactId,
            queue_id: QueueId,
            visit: u32,
            /// Treated as the priority at entry; steps and ageing apply on top of it.
            priority: i32,
            /// Treated as the skills required at entry.
            required_skills: Vec<Clause>,
            plan: QueuePlan,
            /// Since it came to the queue.
            waited_ms: Millis,
            author: String,
            reason: String,
        },
        /// A waiting contact was given a preferred agent, which is offered it first.
        AgentWanted {
            contact_id: ContactId,
            queue_id: QueueId,
            visit: u32,
            wanted: WantedAgent,
            /// Whether the agent lacks a skill that the contact needs.
            unskilled: bool,
            author: String,
            reason: String,
        },
        /// A contact stopped waiting for its preferred agent: any agent with the skills may get it.
        ContactOpened {
            contact_id: ContactId,
            queue_id: QueueId,
            visit: u32,
            agent_id: AgentId,
            reason: OpenedReason,
        },
        /// Agent-state did not grant a reservation that routing had planned.
        ReservationRefused { contact_id: ContactId, offer_id: OfferId, agent_id: AgentId, reason: String },
        /// A contact was proposed to an agent, whose device will alert.
        OfferMade {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            visit: u32,
            offer_id: OfferId,
            agent_id: AgentId,
            /// The reservation's fence: the Raft index of its grant.
            token: u64,
            node_id: NodeId,
            expires_at: Timestamp,
            /// The round's number within the visit, from 1. Concurrent offers share a round.
            round: u32,
            /// The best candidates that were passed over, with reasons; at most five.
            passed_over: Vec<PassedOver>,
            /// Whether other offers of the contact may ring at the same time.
            ring_many: bool,
            /// The rank of the company's contacts against other companies'.
            claim: Claim,
        },
        OfferAccepted { contact_id: ContactId, offer_id: OfferId, agent_id: AgentId },
        /// The offer is over without an answer; the contact keeps its place.
        OfferEnded { contact_id: ContactId, offer_id: OfferId, agent_id: AgentId, end: OfferEnd },
        /// The contact left the queue, or the visit it was turned away from is over.
        ContactDequeued { contact_id: ContactId, queue_id: QueueId, visit: u32, reason: DequeueReason },
        /// A contact was not queued because there was no room, or its queue is drained or has no agent to serve it; or it left
        /// the queue because no agent serves it any more. Its media node is told to send it on, or to end it.
        ContactTurnedAway {
            contact_id: ContactId,
            queue_id: QueueId,
            visit: u32,
            node_id: NodeId,
            /// The number of contacts waiting under the exceeded limit, or else in the queue; includes this contact if it was
            /// waiting.
            waiting_count: u32,
            way_out: WayOut,
            /// The capacity limit that was reached, if that is the reason.
            room: CapacityLimit,
        },
        /// A callback was arranged for a certain time. Until then its contact is in no queue.
        CallbackArranged {
            queue_id: QueueId,
            /// The contact that the callback will use.
            callback_id: ContactId,
            caller_digest: Option<CallerDigest>,
        },
        /// An operator changed whether a queue accepts and offers contacts.
        QueueSwitched {
            queue_id: QueueId,
            company_id: CompanyId,
            mode: QueueMode,
            author: String,
            reason: String,
        },
        /// A new owner took the partition; everything of a lower epoch after this is void.
        PartitionTaken { owner: NodeId, epoch: Epoch },
    }

    some contact_id: ContactId;
}

/// Whether a queue takes in contacts, and offers them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum QueueMode {
    Open,
    /// Waiting contacts keep their places and are not offered; new ones may still join.
    Paused,
    /// Waiting contacts are served; new ones are turned away.
    Drained,
}

impl QueueMode {
    /// Every mode, in declaration order.
    pub const ALL: [QueueMode; 3] = [Self::Open, Self::Paused, Self::Drained];

    /// The name used in the API and for display.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Paused => "paused",
            Self::Drained => "drained",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PassedOver {
    pub agent_id: AgentId,
    /// Why not, as a word of the closed list [`PassedOverReason`].
    pub reason: PassedOverReason,
}

/// Why a candidate was not chosen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PassedOverReason {
    /// Ready and skilled, but idle for less time than the chosen agent.
    IdleLessLong,
    LacksSkill,
    NotReady,
    /// Reserved, talking or in wrap-up.
    Busy,
    /// Missed or declined this contact a moment ago.
    MissedThisContact,
    NoDevice,
    /// Eligible, but ranked below the chosen agent.
    RanksBehind,
    /// Eligible, but the contact prefers another agent.
    AnotherWanted,
    /// Dedicated to another company, which cannot lend an agent now.
    NotLent,
    NotCertified,
    /// The agent has not confirmed important news of the company in time.
    UnreadNews,
}

impl PassedOverReason {
    /// Every reason, in declaration order.
    pub const ALL: [PassedOverReason; 11] = [
        Self::IdleLessLong,
        Self::LacksSkill,
        Self::NotReady,
        Self::Busy,
        Self::MissedThisContact,
        Self::NoDevice,
        Self::RanksBehind,
        Self::AnotherWanted,
        Self::NotLent,
        Self::NotCertified,
        Self::UnreadNews,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::IdleLessLong => "idle less long",
            Self::LacksSkill => "lacks a skill",
            Self::NotReady => "not ready",
            Self::Busy => "busy",
            Self::MissedThisContact => "missed this contact",
            Self::NoDevice => "no reachable device",
            Self::RanksBehind => "ranks behind",
            Self::AnotherWanted => "another agent is wanted first",
            Self::NotLent => "kept for its own company",
            Self::NotCertified => "not certified",
            Self::UnreadNews => "has unread news",
        }
    }
}

/// Why a contact stopped waiting for its preferred agent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OpenedReason {
    /// The wait timed out.
    TimeOver,
    SignedOut,
    /// The agent is not ready, or will not be after the current contact.
    NotReady,
    NoDevice,
    /// The agent has another contact, and the contact does not wait for busy agents.
    Busy,
    LacksSkill,
    Missed,
    /// The agent has no valid certification for the company.
    NotCertified,
    /// The agent has not confirmed important news of the company in time.
    UnreadNews,
}

impl OpenedReason {
    /// Every reason, in declaration order.
    pub const ALL: [OpenedReason; 9] = [
        Self::TimeOver,
        Self::SignedOut,
        Self::NotReady,
        Self::NoDevice,
        Self::Busy,
        Self::LacksSkill,
        Self::Missed,
        Self::NotCertified,
        Self::UnreadNews,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::TimeOver => "waited long enough",
            Self::SignedOut => "signed out",
            Self::NotReady => "not ready",
            Self::NoDevice => "no reachable device",
            Self::Busy => "busy",
            Self::LacksSkill => "lacks a skill",
            Self::Missed => "missed this contact",
            Self::NotCertified => "not certified",
            Self::UnreadNews => "has unread news",
        }
    }
}

/// How an offer ended without an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OfferEnd {
    Declined,
    /// The agent did not answer in time.
    Unanswered,
    /// The caller left or was taken elsewhere.
    Withdrawn,
    /// No response arrived before the deadline.
    Lapsed,
    /// It could not be carried out.
    Failed(OfferFailure),
}

/// Why a contact left a queue, as routing saw it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DequeueReason {
    Answered,
    Abandoned,
    /// The plan sent it away.
    FlowedOut,
    /// The contact ended for another cause.
    Ended,
    /// The caller was promised a callback: it hangs up, and the contact comes back.
    Promised,
}

impl DequeueReason {
    /// Every reason, in declaration order.
    pub const ALL: [DequeueReason; 5] =
        [Self::Answered, Self::Abandoned, Self::FlowedOut, Self::Ended, Self::Promised];
}

impl LogFact for RoutingFact {
    const LOG: LogName = LogName::Routing;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        match self {
            Self::PartitionTaken { owner, .. } => owner.to_string(),
            Self::QueueSwitched { queue_id, .. } | Self::CallbackArranged { queue_id, .. } => {
                queue_id.to_string()
            }
            other => other.contact().map(ToString::to_string).unwrap_or_default(),
        }
    }

    fn contact(&self) -> Option<&ContactId> {
        self.contact_id()
    }
}
