//! The messages that a contact's task receives, and which part of the node sends each.
//!
//! Each contact has an inbox of [`CallMessage`]s. The task that owns the contact reads them one after the other, so
//! nothing else changes the contact.

use std::fmt;

use tokio::sync::{mpsc, oneshot};
use trunkline_media_rules::{Answer, KeyCommand, LegRef, NextDestination, Offer, RecordingWish, Target};
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{AgentId, CompanyId, Key, LegId, Millis, MonitorMode, OfferId, Timestamp};

use crate::plane::LegHandle;
use crate::sip::dialog::Dialog;
use crate::sip::message::Message;
use crate::sip::stack::{ServerSignal, ServerTransaction};

/// Messages that may wait for one contact. A SIP request beyond this is answered 500.
pub(crate) const INBOX_LEN_MAX: usize = 256;

/// A message to a contact's task.
pub(crate) enum CallMessage {
    /// A party sent a request inside its dialog.
    Request(ServerTransaction),
    /// The caller's INVITE was cancelled, or our answer to it was acknowledged, or never was.
    Invite(ServerSignal),
    /// A phone that media calls rang, answered or refused.
    Phone { called: CalledPhone, signal: PhoneSignal, at: Timestamp },
    /// The media plane has played a prompt, or stopped it.
    Played { played_ms: Millis },
    /// The caller pressed a key.
    Key(Key),
    /// The caller's message is over: the caller is silent, the message is as long as allowed, or the disk fails.
    VoicemailOver,
    /// The recording with this number has ended by itself.
    RecordingCut(u32),
    /// Routing offers the contact to an agent. Answered once the contact has taken or refused the offer.
    Offer { offer: Box<Offer>, traceparent: String, reply: oneshot::Sender<OfferReply> },
    /// Routing withdraws an offer.
    CancelOffer { offer_id: OfferId, reply: oneshot::Sender<()> },
    /// Routing sends the contact out of its queue. Answered once the facts of that are durable.
    Leave { visit: u32, reason: FlowOutReason, to: NextDestination, reply: oneshot::Sender<()> },
    /// An agent at its desk, or the program that opened the contact, does something to it. Answered once the facts of
    /// that are durable.
    Desk { deed: ContactAction, reply: oneshot::Sender<Result<(), NotDone>> },
    /// An agent does something with the caller it talks to. Answered once the facts of that are durable.
    Handling { agent_id: AgentId, handling: CallControl, reply: oneshot::Sender<Result<(), NotDone>> },
    /// A supervisor listens, or is heard by others than before. Answered once the phone rings, or the change is in the log.
    Listen { agent_id: AgentId, heard_by: MonitorMode, reply: oneshot::Sender<Result<(), NotDone>> },
    /// A supervisor takes the caller over from its agent. Answered once the facts of that are durable.
    TakeCaller { supervisor_id: AgentId, reply: oneshot::Sender<Result<(), NotDone>> },
    /// The phone of the agent that has the contact calls another person.
    PhoneCalls { transaction: ServerTransaction, agent_id: AgentId, target: Target },
    /// What became of that call's INVITE.
    SecondInvite(ServerSignal),
    /// What became of the INVITE with which an agent's phone began the call.
    DialledInvite(ServerSignal),
    /// An agent typed a command on its line.
    Typed { line: LegHandle, command: KeyCommand },
    /// Agent-state ended the session of the agent that has the contact.
    GivenBack { offer_id: OfferId },
    /// Agent-state granted or refused an agent's answer.
    Accept { offer_id: OfferId, granted: bool },
    /// The final response to a re-INVITE of a party whose media node was lost. `None` when none came.
    Regained { line: LegRef, answer: Option<Box<Message>> },
    /// The final response of a party to a re-INVITE that refreshes the session. `None` when none came.
    Refreshed { line: LegRef, answer: Option<Box<Message>> },
    /// Another node has taken the contact over.
    TakenOver,
    /// A party no longer knows the call.
    Gone(LegRef),
    /// The ACK of a party's re-INVITE without an offer: the answer to ours is in it.
    LateAnswer(Box<Message>),
    /// The answer to the contact's question with this number.
    Answered { number: u32, answer: Answer },
    /// The caller has sent no audio for longer than `media_timeout_ms`.
    MediaTimeout,
    /// The node begins to stop. A contact whose caller waits for a callback is left to the node's next start.
    NodeStops,
    /// The node's grace period is over: the contact ends.
    Drain,
}

/// The reply to an offer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OfferReply {
    /// The contact took it. Facts tell how it ends.
    Taken,
    /// The contact is over.
    Gone,
}

/// The phone that media calls.
#[derive(Clone)]
pub(crate) enum CalledPhone {
    /// The phone of the agent that this offer is for.
    Agent(OfferId),
    /// An external number, on this leg.
    Outside(LegId),
    /// The phone of a supervisor that listens, or of one of two colleagues.
    Side(LegId),
}

impl fmt::Display for CalledPhone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Agent(offer_id) => offer_id.fmt(f),
            Self::Outside(leg_id) | Self::Side(leg_id) => leg_id.fmt(f),
        }
    }
}

/// The progress of a call that media makes to a phone.
pub(crate) enum PhoneSignal {
    /// The trunk has the call (100).
    Trying,
    Alerting,
    /// The other side sends audio before the answer (RFC 3960), with this session description.
    Early(Vec<u8>),
    /// The phone answered. Its 2xx is not acknowledged yet.
    Answered {
        dialog: Box<Dialog>,
        body: Vec<u8>,
    },
    Refused(u16),
    Unreachable,
    /// Media cancelled the call, and the phone has stopped ringing.
    Gone,
}

/// An action of an agent or an API client on a digital contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ContactAction {
    /// This agent takes the contact.
    Take(AgentId),
    /// This agent refuses the contact.
    Decline(AgentId),
    /// This agent has finished the contact.
    Complete(AgentId),
    /// The company closes a contact that it opened, or a callback that is no longer wanted.
    Close(CompanyId),
    /// Changes nothing. The answer shows that the contact's first facts are in the log.
    Nothing,
}

/// An agent's call control command, such as a transfer or a consultation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum CallControl {
    /// Transfers the caller. `note` is for the next agent.
    Transfer { target: Target, note: String },
    /// Calls another person while the caller waits.
    Consult(Target),
    /// Brings the three together.
    Join,
    /// Leaves the caller to the other person.
    HandOver,
    /// Hangs up on the other person, and goes back to the caller.
    Resume,
    /// Begins, pauses or ends the recording.
    Record(RecordingWish),
}

impl CallControl {
    /// Does this to a contact. `None` when the contact is over.
    pub async fn to(
        self,
        agent_id: AgentId,
        contact: &mpsc::Sender<CallMessage>,
    ) -> Option<Result<(), NotDone>> {
        let (reply, answer) = oneshot::channel();
        contact.send(CallMessage::Handling { agent_id, handling: self, reply }).await.ok()?;
        answer.await.ok()
    }
}

/// Why a contact refuses a [`ContactAction`] or a [`CallControl`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NotDone {
    /// The contact is not offered to this agent, and the agent does not have it.
    NotTheirs,
    /// Another agent has the contact, or agent-state refused the answer.
    TooLate,
    /// A caller is on the line: a call ends when one side hangs up.
    IsACall,
    /// The contact is another company's.
    NotOurs,
    /// The code of another reason, and how a sentence about the contact goes on.
    Refused(&'static str, &'static str),
}

impl NotDone {
    /// The SIP status for the phone that asked.
    pub fn sip_status(self) -> u16 {
        match self {
            Self::Refused("NUMBER_NOT_ALLOWED", _) => 403,
            Self::Refused("NOT_REACHABLE", _) => 480,
            Self::Refused("CONSULTS", _) => 486,
            _ => 404,
        }
    }
}

impl ContactAction {
    /// Does this to a contact. `None` when the contact is over.
    pub async fn to(self, contact: &mpsc::Sender<CallMessage>) -> Option<Result<(), NotDone>> {
        let (reply, answer) = oneshot::channel();
        contact.send(CallMessage::Desk { deed: self, reply }).await.ok()?;
        answer.await.ok()
    }
}
