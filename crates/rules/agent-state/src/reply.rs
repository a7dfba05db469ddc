//! The answers of the machine.

use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::{AgentId, Channel, Epoch, Millis, NodeId, OfferId, SessionId, Timestamp};

/// The answer to a command: done, or why not. A rejection changes nothing but the time.
pub type Reply = Result<CommandResult, Rejection>;

/// The result of an accepted command. The variant follows from the action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CommandResult {
    SignedIn {
        session_id: SessionId,
        /// The client's highest command sequence number so far; a client that resumes a session continues from it.
        client_sequence: u64,
    },
    SessionKept {
        /// When the session's lease expires without another heartbeat; `None` if it needs none.
        expires_at: Option<Timestamp>,
    },
    SignedOut {
        session_id: SessionId,
    },
    /// Ready, now or after the contact.
    Ready,
    /// Not ready, now or after the contact.
    NotReady,
    /// The supervisor's command takes effect, now or after the contact.
    Forced,
    /// Wrap-up will follow, if the queue's wrap-up is on request.
    WrapUpRequested,
    WrapUpFinished,
    WrapUpExtended {
        ends_at: Timestamp,
    },
    ContactNoted,
    DraftSaved,
    InternalCallReported,
    DeviceKnown,
    DeviceForgotten,
    /// The roster is at least of that revision.
    RosterDefined,
    /// One answer per reservation request, in the same order.
    Reserved {
        answers: Vec<WishAnswer>,
    },
    /// The legs may be bridged.
    Accepted,
    HoldKnown,
    /// The media node carries the contact.
    TakenOver,
    Released {
        /// Whether this command ended it.
        released: bool,
    },
    LeaseAcquired {
        /// The fencing token: the Raft index of this grant.
        epoch: Epoch,
        /// When it lapses unless renewed.
        expires_at: Timestamp,
        /// The last renewal of the lease before this one.
        previous_renewed_at: Option<Timestamp>,
    },
    LeaseRenewed {
        /// When it lapses unless renewed again.
        expires_at: Timestamp,
    },
    LeaseReleased,
    /// All due deadlines have fired.
    Expired,
    Advanced,
    /// The feature level is at least the requested one.
    FeatureLevelRaised,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WishAnswer {
    pub offer_id: OfferId,
    /// The token of the reservation, or why there is none.
    pub granted: Result<u64, Rejection>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Rejection {
    #[error("the directory knows no agent {agent_id}")]
    UnknownAgent { agent_id: AgentId },
    #[error("the directory knows no such queue")]
    UnknownQueue,
    #[error("agent is not signed in")]
    NotSignedIn,
    #[error("agent is already signed in with session {session_id}")]
    AlreadySignedIn { session_id: SessionId },
    /// The command names a session other than the agent's current one.
    #[error("session is not the agent's live one, which is {session_id}")]
    WrongSession { session_id: SessionId },
    /// The command names an offer other than that of the agent's conversation or wrap-up.
    #[error("offer is not the agent's live one, which is {offer_id}")]
    WrongOffer { offer_id: OfferId },
    #[error("the contact rings at as many agents as may be")]
    RingFull,
    /// The desktop's heartbeat timed out.
    #[error("session is lost: nothing is heard of the agent's desktop")]
    SessionLost,
    /// The client has already sent a newer command, or a different one with this sequence number.
    #[error("the client's command {seen} came before this one")]
    OutOfOrder {
        /// The highest number seen in the session.
        seen: u64,
    },
    /// A supervisor signed the agent out; only a supervisor takes that back.
    #[error("a supervisor has signed the agent out, from the end of its contact")]
    SignOutForced,
    #[error("agent is not ready")]
    NotReady,
    #[error("agent is already reserved for offer {offer_id}")]
    AlreadyReserved { offer_id: OfferId },
    #[error("agent does not serve {channel}")]
    ChannelNotServed { channel: Channel },
    #[error("agent has {capacity} contacts of {channel}, as many as it serves at once")]
    ChannelFull {
        channel: Channel,
        /// The agent's capacity for the channel.
        capacity: u32,
    },
    #[error("agent has a contact of {channel}, which is not interrupted")]
    BusyElsewhere { channel: Channel },
    /// The command names no offer and could refer to several contacts.
    #[error("agent has several contacts this could be about; name the offer")]
    WhichOffer,
    #[error("agent is in wrap-up")]
    InWrapUp,
    #[error("agent is not in wrap-up")]
    NotInWrapUp,
    #[error("agent has no device that can be called")]
    Unreachable,
    #[error("the directory knows no such reason")]
    UnknownReason,
    #[error("agent is not talking")]
    NotTalking,
    /// The queue's wrap-up ends at its deadline and not before.
    #[error("wrap-up lasts until its deadline")]
    WrapUpForced,
    #[error("wrap-up cannot be finished without a code")]
    WrapUpCodeRequired,
    #[error("wrap-up has no deadline")]
    WrapUpOpenEnded,
    #[error("wrap-up can be extended by {} ms more at most", left.0)]
    WrapUpExtensionTooLong { left: Millis },
    #[error("agent serves another cell")]
    WrongCell,
    #[error("contact is already reserved for offer {offer_id}")]
    ContactReserved { offer_id: OfferId },
    #[error("deadline is not in the future")]
    DeadlinePassed,
    /// The deadline is further away than a reservation may last.
    #[error("deadline is too far in the future")]
    DeadlineTooFar,
    #[error("too many wishes in one command")]
    TooManyWishes,
    #[error("agent has too many devices")]
    TooManyDevices,
    /// The requester does not hold the resource's lease, or no longer does.
    #[error("epoch of {resource} is not current")]
    StaleEpoch {
        resource: String,
        /// The epoch of its live lease.
        current: Option<Epoch>,
    },
    #[error("there is no such reservation, or no longer")]
    NoSuchReservation,
    #[error("reservation belongs to another media node")]
    WrongNode,
    #[error("reservation is unconfirmed: its media node lost its lease")]
    Unconfirmed,
    /// The reservation is not unconfirmed: its media node still holds its lease.
    #[error("reservation is not unconfirmed: its media node has its lease")]
    Confirmed,
    #[error("reservation is already accepted")]
    AlreadyAccepted,
    #[error("reservation is not accepted")]
    NotAccepted,
    /// Only the state machine may use this release outcome.
    #[error("a client may not ask for the outcome {}", outcome.as_str())]
    OutcomeReserved { outcome: ReleaseOutcome },
    #[error("lease is held by {holder}")]
    LeaseHeld {
        holder: NodeId,
        /// When it lapses unless renewed.
        expires_at: Timestamp,
    },
    #[error("lease time to live is out of bounds")]
    TtlOutOfBounds,
    #[error("too many leases")]
    TooManyLeases,
    #[error("command id was used for another command")]
    CommandIdReused,
    /// Too many facts are unpublished. Commands that end work are still accepted.
    #[error("too many facts wait to be published")]
    OutboxFull,
}

impl Rejection {
    /// The machine-readable reason, upper snake case. Part of the contract: never changed.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::UnknownAgent { .. } => "UNKNOWN_AGENT",
            Self::UnknownQueue => "UNKNOWN_QUEUE",
            Self::NotSignedIn => "NOT_SIGNED_IN",
            Self::AlreadySignedIn { .. } => "ALREADY_SIGNED_IN",
            Self::WrongSession { .. } => "WRONG_SESSION",
            Self::WrongOffer { .. } => "WRONG_OFFER",
            Self::RingFull => "RING_FULL",
            Self::SessionLost => "SESSION_LOST",
            Self::OutOfOrder { .. } => "OUT_OF_ORDER",
            Self::SignOutForced => "SIGN_OUT_FORCED",
            Self::NotReady => "NOT_READY",
            Self::AlreadyReserved { .. } => "ALREADY_RESERVED",
            Self::ChannelNotServed { .. } => "CHANNEL_NOT_SERVED",
            Self::ChannelFull { .. } => "CHANNEL_FULL",
            Self::BusyElsewhere { .. } => "BUSY_ELSEWHERE",
            Self::WhichOffer => "WHICH_OFFER",
            Self::InWrapUp => "IN_WRAP_UP",
            Self::NotInWrapUp => "NOT_IN_WRAP_UP",
            Self::Unreachable => "UNREACHABLE",
            Self::UnknownReason => "UNKNOWN_REASON",
            Self::NotTalking => "NOT_TALKING",
            Self::WrapUpForced => "WRAP_UP_FORCED",
            Self::WrapUpCodeRequired => "WRAP_UP_CODE_REQUIRED",
            Self::WrapUpOpenEnded => "WRAP_UP_OPEN_ENDED",
            Self::WrapUpExtensionTooLong { .. } => "WRAP_UP_EXTENSION_TOO_LONG",
            Self::WrongCell => "WRONG_CELL",
            Self::ContactReserved { .. } => "CONTACT_RESERVED",
            Self::DeadlinePassed => "DEADLINE_PASSED",
            Self::DeadlineTooFar => "DEADLINE_TOO_FAR",
            Self::TooManyWishes => "TOO_MANY_WISHES",
            Self::TooManyDevices => "TOO_MANY_DEVICES",
            Self::StaleEpoch { .. } => "STALE_EPOCH",
            Self::NoSuchReservation => "NO_SUCH_RESERVATION",
            Self::WrongNode => "WRONG_NODE",
            Self::Unconfirmed => "UNCONFIRMED",
            Self::Confirmed => "CONFIRMED",
            Self::AlreadyAccepted => "ALREADY_ACCEPTED",
            Self::NotAccepted => "NOT_ACCEPTED",
            Self::OutcomeReserved { .. } => "OUTCOME_RESERVED",
            Self::LeaseHeld { .. } => "LEASE_HELD",
            Self::TtlOutOfBounds => "TTL_OUT_OF_BOUNDS",
            Self::TooManyLeases => "TOO_MANY_LEASES",
            Self::CommandIdReused => "COMMAND_ID_REUSED",
            Self::OutboxFull => "OUTBOX_FULL",
        }
    }
}
