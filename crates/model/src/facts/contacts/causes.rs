//! Why an offer, an outbound call or a queue visit ends without a conversation.

use crate::vocabulary::{Destination, Unserved};

/// Why an offer could not be carried out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OfferFailure {
    /// The agent has no reachable device, or it did not respond at all.
    DeviceUnreachable,
    /// Agent-state refused the token at the answer.
    ReservationRefused,
    /// The contact is not, or no longer, waiting on this node.
    ContactGone,
    /// The media path to the agent could not be set up.
    MediaFailed,
    NodeLost,
}

impl OfferFailure {
    /// Every reason, in declaration order.
    pub const ALL: [OfferFailure; 5] = [
        Self::DeviceUnreachable,
        Self::ReservationRefused,
        Self::ContactGone,
        Self::MediaFailed,
        Self::NodeLost,
    ];
}

/// Why an outbound call failed: a callback, or a transfer to an external number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CallFailure {
    Busy,
    /// The called party did not answer in time.
    Unanswered,
    /// The call was refused: no such number, not allowed, or not now.
    Refused,
    /// No trunk had a line, responded or offered usable audio, or a daily limit was reached. No phone rang.
    Unreachable,
    /// The call was cancelled: the waiting party hung up, or the node stopped.
    TakenBack,
}

impl CallFailure {
    /// Every reason, in declaration order.
    pub const ALL: [CallFailure; 5] =
        [Self::Busy, Self::Unanswered, Self::Refused, Self::Unreachable, Self::TakenBack];

    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Busy => "busy",
            Self::Unanswered => "unanswered",
            Self::Refused => "refused",
            Self::Unreachable => "unreachable",
            Self::TakenBack => "taken_back",
        }
    }

    /// Whether the failure uses up one of the promised callback attempts; failures on our side do not.
    pub const fn counts(self) -> bool {
        matches!(self, Self::Busy | Self::Unanswered | Self::Refused)
    }
}

/// Why a contact left a queue without an agent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FlowOutReason {
    /// The queue was at its size limit on entry.
    QueueFull,
    /// No agent who could serve it was signed in, and the plan says leave.
    NobodySignedIn,
    /// The longest wait of the plan was reached.
    WaitedTooLong,
    MediaLost,
    Drained,
    /// A step of the plan or an operator moved the contact on.
    Overflowed,
    /// An operator drained the queue, so it accepts no contacts.
    QueueDrained,
    /// No agent has the required skills, and the plan says to leave.
    NobodyCan,
    /// No qualified agent is ready or handling a contact, and the plan says to leave.
    NobodyReady,
    ExitKey,
    CallbackPromised,
    /// The callback reached its turn, and the customer's phone is called first.
    CallbackBegun,
    /// The customer did not answer; the reserved agent is free again.
    CallbackFailed,
    CalledOff,
    /// The call went to the client's own contact centre.
    ClientCentre,
}

impl FlowOutReason {
    /// Every reason, in declaration order.
    pub const ALL: [FlowOutReason; 15] = [
        Self::QueueFull,
        Self::NobodySignedIn,
        Self::WaitedTooLong,
        Self::MediaLost,
        Self::Drained,
        Self::Overflowed,
        Self::QueueDrained,
        Self::NobodyCan,
        Self::NobodyReady,
        Self::ExitKey,
        Self::CallbackPromised,
        Self::CallbackBegun,
        Self::CallbackFailed,
        Self::CalledOff,
        Self::ClientCentre,
    ];

    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::QueueFull => "queue_full",
            Self::NobodySignedIn => "nobody_signed_in",
            Self::WaitedTooLong => "waited_too_long",
            Self::MediaLost => "media_lost",
            Self::Drained => "drained",
            Self::Overflowed => "overflowed",
            Self::QueueDrained => "queue_drained",
            Self::NobodyCan => "nobody_can",
            Self::NobodyReady => "nobody_ready",
            Self::ExitKey => "exit_key",
            Self::CallbackPromised => "callback_promised",
            Self::CallbackBegun => "callback_begun",
            Self::CallbackFailed => "callback_failed",
            Self::CalledOff => "called_off",
            Self::ClientCentre => "client_centre",
        }
    }
}

impl From<Unserved> for FlowOutReason {
    fn from(unserved: Unserved) -> Self {
        match unserved {
            Unserved::NobodyCan => Self::NobodyCan,
            Unserved::NobodySignedIn => Self::NobodySignedIn,
            Unserved::NobodyReady => Self::NobodyReady,
        }
    }
}

/// Why a contact leaves its queue without an agent, and where it goes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WayOut {
    pub reason: FlowOutReason,
    pub to: Destination,
}
