//! The reasons for which a contact refuses a command.

use crate::contact::RecordingRefusal;
use crate::dialling::DialDenial;

/// Why a command of an agent, a supervisor or an API client is refused. The text continues "contact …".
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CallRefusal {
    #[error("is not offered to this agent, and the agent does not have it")]
    NotTheirs,
    #[error("is a call: it ends when one side hangs up")]
    IsACall,
    #[error("belongs to another company")]
    OtherCompany,
    #[error("has an agent that has called another person already")]
    Consults,
    #[error("has no consulted party on the line")]
    NoConsultation,
    #[error("has no caller and agent who talk now")]
    NoConversation,
    #[error(
        "has no message for answering machines: its campaign has no `machine_prompt`, or a rule set forbids it"
    )]
    NoMessage,
    #[error("is held by the agent's phone: use the phone")]
    HeldByPhone,
    #[error("rings at no phone that can be answered remotely: answer on the phone")]
    CannotAnswer,
    #[error("cannot go to a target that does not exist")]
    UnknownTarget,
    #[error("has no such queue for calls")]
    UnknownQueue,
    #[error("cannot go to a queue that is closed now")]
    QueueClosed,
    #[error("is with this agent already")]
    SameAgent,
    #[error("cannot go to an unknown agent")]
    UnknownAgent,
    #[error("cannot go to an agent without a phone")]
    ColleagueHasNoPhone,
    #[error("cannot go to an agent that is not certified for its company")]
    NotCertified,
    #[error("cannot go to an agent that has not confirmed important news of its company")]
    UnreadNews,
    #[error("cannot go to an agent of another cell")]
    OtherCell,
    #[error("cannot go to an agent that is signed out or on a break")]
    NotAvailable,
    #[error("cannot go to an agent that is on another call")]
    Busy,
    #[error("cannot go to this number: {0}")]
    Denied(#[from] DialDenial),
    #[error("cannot go to an external number: no trunk is defined")]
    NoTrunk,
    #[error("has no such interpreter line or language")]
    UnknownInterpreter,
    #[error("cannot call this interpreter line: an access code is not typed in, or the key store is away")]
    NoAccessCode,
    #[error("cannot be left with an interpreter")]
    Interpreter,
    #[error("cannot be monitored or taken over without a registered phone")]
    SupervisorHasNoPhone,
    #[error("can be taken over only by a supervisor that is ready for calls")]
    SupervisorNotReady,
    #[error("has as many listeners as it may have")]
    TooManyListeners,
    #[error("cannot be heard now: this node has no free audio ports")]
    NoPorts,
    #[error(transparent)]
    Recording(#[from] RecordingRefusal),
}

impl CallRefusal {
    pub const fn code(self) -> &'static str {
        match self {
            Self::NotTheirs => "NOT_THEIRS",
            Self::IsACall => "IS_A_CALL",
            Self::OtherCompany => "CONTACT_GONE",
            Self::Consults => "CONSULTS",
            Self::NoConsultation => "NOBODY_THERE",
            Self::NoConversation => "NO_CONVERSATION",
            Self::NoMessage => "NO_MESSAGE",
            Self::HeldByPhone => "HELD_BY_PHONE",
            Self::CannotAnswer => "CANNOT_ANSWER",
            Self::UnknownTarget => "UNKNOWN_TARGET",
            Self::UnknownQueue => "UNKNOWN_QUEUE",
            Self::QueueClosed => "QUEUE_CLOSED",
            Self::SameAgent => "SAME_AGENT",
            Self::UnknownAgent => "UNKNOWN_AGENT",
            Self::NotCertified => "NOT_CERTIFIED",
            Self::UnreadNews => "UNREAD_NEWS",
            Self::OtherCell => "OTHER_CELL",
            Self::ColleagueHasNoPhone | Self::SupervisorHasNoPhone => "NOT_REACHABLE",
            Self::NotAvailable => "NOT_AVAILABLE",
            Self::Busy => "BUSY",
            Self::Denied(why) => why.code(),
            Self::NoTrunk => "NO_TRUNK",
            Self::UnknownInterpreter => "UNKNOWN_INTERPRETER",
            Self::NoAccessCode => "NO_ACCESS_CODE",
            Self::Interpreter => "INTERPRETER",
            Self::SupervisorNotReady => "NOT_READY",
            Self::TooManyListeners => "TOO_MANY_LISTENERS",
            Self::NoPorts => "NO_PORTS",
            Self::Recording(RecordingRefusal::NeverRecorded) => "NEVER_RECORDED",
            Self::Recording(RecordingRefusal::Recorded) => "RECORDED",
            Self::Recording(RecordingRefusal::NotRecorded) => "NOT_RECORDED",
            Self::Recording(RecordingRefusal::AlwaysRecorded) => "ALWAYS_RECORDED",
        }
    }

    /// The SIP status for a phone that gave the command.
    pub const fn sip_status(self) -> u16 {
        match self {
            Self::Denied(why) => why.sip_status(),
            Self::NotCertified | Self::UnreadNews | Self::OtherCell => 403,
            Self::ColleagueHasNoPhone | Self::NotAvailable | Self::QueueClosed => 480,
            Self::Consults | Self::Busy => 486,
            _ => 404,
        }
    }
}
