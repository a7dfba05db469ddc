//! The facts of the agents log, which agent-state's leader writes.

use super::LogFact;
use crate::vocabulary::{
    AgentId, CampaignId, Channel, CompanyId, ContactId, DeviceId, Epoch, LogName, Millis, NodeId, OfferId,
    QueueId, ScriptId, SessionId, SiteId, Timestamp,
};

facts! {
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum AgentFact {
        /// A session began; the agent is not ready until it says otherwise.
        AgentSignedIn { agent_id: AgentId, session_id: SessionId, site_id: Option<SiteId> },
        AgentSignedOut { agent_id: AgentId, session_id: SessionId, reason: String },
        AgentBecameReady { agent_id: AgentId },
        /// The agent takes no contacts, and why; `until` is when it returns by itself.
        AgentBecameNotReady { agent_id: AgentId, reason: String, until: Option<Timestamp> },
        /// A supervisor forced the agent's state. The immediate effects follow this fact; the others follow when the contact
        /// ends.
        AgentForced {
            agent_id: AgentId,
            presence: ForcedPresence,
            author: String,
            reason: String,
            /// The reason code; empty unless the forced state is not ready.
            not_ready_reason: String,
            /// The duration from when it takes effect; zero means indefinitely.
            duration_ms: Millis,
        },
        /// The agent changed presence too often since `since`; emitted once until the presence is steady again.
        AgentPresenceUnsteady { agent_id: AgentId, change_count: u32, since: Timestamp },
        /// The agent is still not ready after the time limit that the operator set for this reason.
        PauseLimitExceeded { agent_id: AgentId, reason: String, limit_ms: Millis },
        /// The session's desktop did not renew its lease in time. The session continues.
        SessionLost { agent_id: AgentId, session_id: SessionId },
        /// The agent cannot serve anyone, and has not been able to since `since`, which may be before this fact.
        OutageBegan { agent_id: AgentId, cause: OutageCause, since: Timestamp },
        /// A sign-out also ends an outage, without this fact.
        OutageEnded { agent_id: AgentId, cause: OutageCause },
        /// A device can be called for the agent until `expires_at`.
        DeviceRegistered {
            agent_id: AgentId,
            device_id: DeviceId,
            /// SIP URI to call.
            contact_uri: String,
            node_id: NodeId,
            expires_at: Timestamp,
        },
        /// A device can no longer be called.
        DeviceUnregistered { agent_id: AgentId, device_id: DeviceId, reason: String },
        /// The agent is held for one offer, until `expires_at`. `token` is the Raft index of the grant.
        AgentReserved {
            agent_id: AgentId,
            offer_id: OfferId,
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            token: u64,
            node_id: NodeId,
            routing_epoch: Epoch,
            expires_at: Timestamp,
            channel: Channel,
        },
        /// The agent answered: the reservation has no deadline any more.
        ReservationAccepted { agent_id: AgentId, offer_id: OfferId, contact_id: ContactId, token: u64 },
        /// The contact is on hold, by either party. When `consulting`, the caller waits while the agent talks to a colleague or
        /// to an external number.
        ReservationHeld {
            agent_id: AgentId,
            offer_id: OfferId,
            contact_id: ContactId,
            token: u64,
            consulting: bool,
        },
        ReservationRetrieved { agent_id: AgentId, offer_id: OfferId, contact_id: ContactId, token: u64 },
        ReservationReleased {
            agent_id: AgentId,
            offer_id: OfferId,
            contact_id: ContactId,
            token: u64,
            outcome: ReleaseOutcome,
        },
        /// An unanswered offer or a stand-by lasts until `expires_at`, because agent-state stood still for a while.
        ReservationExtended { agent_id: AgentId, offer_id: OfferId, expires_at: Timestamp },
        /// The node that carries a reservation or a stand-by has lost its lease, and was last alive at `since`.
        ReservationInterrupted { agent_id: AgentId, offer_id: OfferId, since: Timestamp },
        /// The node that carries the contact lost its lease; the reservation resolves once, at `resolves_at` at the latest.
        ReservationUnconfirmed {
            agent_id: AgentId,
            offer_id: OfferId,
            contact_id: ContactId,
            token: u64,
            resolves_at: Timestamp,
        },
        /// A media node carries the contact from now on, and the reservation is confirmed again.
        ReservationTakenOver {
            agent_id: AgentId,
            offer_id: OfferId,
            contact_id: ContactId,
            token: u64,
            node_id: NodeId,
        },
        /// The agent is held for the next answered call of a campaign on one media node, until `expires_at`.
        AgentStoodBy {
            agent_id: AgentId,
            offer_id: OfferId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            queue_id: QueueId,
            token: u64,
            node_id: NodeId,
            expires_at: Timestamp,
        },
        /// The agent is to leave its stand-by, as soon as no ringing call depends on it.
        StandByRecalled { agent_id: AgentId, offer_id: OfferId },
        /// The stand-by is over. With the outcome `Completed` the agent got a call: `AgentReserved` and
        /// `ReservationAccepted` follow, with the same offer.
        StandByEnded {
            agent_id: AgentId,
            offer_id: OfferId,
            campaign_id: CampaignId,
            company_id: CompanyId,
            queue_id: QueueId,
            stood_ms: Millis,
            outcome: ReleaseOutcome,
        },
        /// Wrap-up began and ends by itself at `ends_at`; without one only the agent ends it.
        WrapUpStarted {
            agent_id: AgentId,
            offer_id: OfferId,
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            ends_at: Option<Timestamp>,
            channel: Channel,
        },
        /// Wrap-up ends later than it would have.
        WrapUpExtended { agent_id: AgentId, offer_id: OfferId, contact_id: ContactId, ends_at: Timestamp },
        /// Wrap-up ended; `finished_by_agent` is false when its deadline did it.
        WrapUpEnded {
            agent_id: AgentId,
            offer_id: OfferId,
            contact_id: ContactId,
            finished_by_agent: bool,
            /// The disposition; empty when the agent chose none.
            wrap_up_code: String,
        },
        /// The agent wrote a note on a contact that it serves, also in wrap-up.
        ContactNoted { agent_id: AgentId, offer_id: OfferId, contact_id: ContactId, note: String },
        /// The agent saved answers to a script. The last fact of a contact and a script has all its answers.
        ScriptAnswered {
            agent_id: AgentId,
            offer_id: OfferId,
            contact_id: ContactId,
            company_id: CompanyId,
            script_id: ScriptId,
            /// Sealed; see [`decode_answers`](super::decode_answers).
            answers: String,
            /// The page at which the script stands; empty once it is completed.
            page: String,
            completed: bool,
        },
        /// A call between the agent and a colleague ended. Each of the two has this fact.
        InternalCallEnded { agent_id: AgentId, colleague_id: AgentId, outgoing: bool, talked_ms: Millis },
        /// A resource has an owner; `epoch` is the Raft index of the grant.
        /// `address` is where the holder answers gRPC; empty when it serves nothing.
        LeaseGranted {
            resource: String,
            holder: NodeId,
            epoch: Epoch,
            expires_at: Timestamp,
            address: String,
        },
        /// The owner did not renew in time.
        LeaseLapsed { resource: String, holder: NodeId, epoch: Epoch },
        LeaseReleased { resource: String, holder: NodeId, epoch: Epoch },
    }

    /// The agent it is about; `None` for a lease.
    some agent_id: AgentId;
    some contact_id: ContactId;
    some resource: String;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ForcedPresence {
    Ready,
    /// The agent accepts no contacts.
    NotReady,
    SignedOut,
}

impl ForcedPresence {
    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ready => "ready",
            Self::NotReady => "not_ready",
            Self::SignedOut => "signed_out",
        }
    }
}

/// Why an agent cannot serve anyone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OutageCause {
    /// Agent-state did not run, or had no leader.
    Cluster,
    /// The agent's desktop stopped sending heartbeats.
    Desktop,
}

/// The reason of the pause between sign-in and the first presence that the agent chooses.
pub const REASON_SIGNED_IN: &str = "signed in";

/// The reason of the pause that follows the loss of an agent's desktop.
pub const REASON_LOST: &str = "desktop gone";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ReleaseOutcome {
    Completed,
    Declined,
    Unanswered,
    /// The caller left before an answer.
    CallerGone,
    /// Routing took the offer back.
    Rescinded,
    /// The reservation's own deadline passed.
    Expired,
    /// The offer could not be carried out.
    Failed,
    MediaLost,
    SignedOut,
    /// The agent's desktop was silent for too long, and there is no phone that could end the reservation.
    SessionLost,
}

impl ReleaseOutcome {
    /// Every outcome, in declaration order.
    pub const ALL: [ReleaseOutcome; 10] = [
        Self::Completed,
        Self::Declined,
        Self::Unanswered,
        Self::CallerGone,
        Self::Rescinded,
        Self::Expired,
        Self::Failed,
        Self::MediaLost,
        Self::SignedOut,
        Self::SessionLost,
    ];

    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Completed => "completed",
            Self::Declined => "declined",
            Self::Unanswered => "unanswered",
            Self::CallerGone => "caller_gone",
            Self::Rescinded => "rescinded",
            Self::Expired => "expired",
            Self::Failed => "failed",
            Self::MediaLost => "media_lost",
            Self::SignedOut => "signed_out",
            Self::SessionLost => "session_lost",
        }
    }
}

impl AgentFact {
    /// Whether the write may be delayed: the fact does not change an agent's availability, or the requesting service already has
    /// its reply. Facts not listed here are written at once, which is always safe.
    pub fn may_wait(&self) -> bool {
        matches!(
            self,
            Self::AgentReserved { .. }
                | Self::ReservationAccepted { .. }
                | Self::ReservationHeld { .. }
                | Self::ReservationRetrieved { .. }
                | Self::WrapUpStarted { .. }
                | Self::WrapUpExtended { .. }
                | Self::ContactNoted { .. }
        )
    }
}

impl LogFact for AgentFact {
    const LOG: LogName = LogName::Agents;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        match (self.resource(), self.agent_id()) {
            (Some(resource), _) => format!("lease:{resource}"),
            (None, agent_id) => agent_id.map(ToString::to_string).unwrap_or_default(),
        }
    }

    fn contact(&self) -> Option<&ContactId> {
        self.contact_id()
    }
}

/// How long a reservation may stay unconfirmed after its media node lost or renewed its lease. Then it ends as `media_lost`. That is
/// long enough for the node to return or for another node to take the call over, and keeps the agent from work only briefly.
pub const UNCONFIRMED_GRACE: Millis = Millis::from_secs(10);

/// From this feature level of agent-state on, outages are facts, in the contacts log too. The voters are upgraded last, so every
/// reader knows those facts by then.
pub const FEATURE_LEVEL_OUTAGES: u32 = 10;

/// From this level on, a release can skip the wrap-up, and the contacts log has facts about answering machines.
pub const FEATURE_LEVEL_ANSWERING_MACHINES: u32 = 14;
