//! The messages that a call's task receives.
//!
//! Each call has an inbox of [`CallMessage`]s. Its task reads them one after the other, so nothing else changes the call.

use std::fmt;

use tokio::sync::{mpsc, oneshot};
use trunkline_media_rules::{
    Answer, BotEvent, CallControl, CallRefusal, GreetingEvent, KeyCommand, LeadSignal, NextDestination,
    Offer, Target, TrunkRefusal,
};
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{AgentId, CompanyId, Key, LegId, Millis, OfferId, Timestamp};

use crate::plane::LegHandle;
use crate::sip::dialog::Dialog;
use crate::sip::message::Message;
use crate::sip::stack::{ServerSignal, ServerTransaction};

/// Messages that may wait for one call. A SIP request beyond this is answered 500.
pub(crate) const INBOX_LEN_MAX: usize = 256;

pub(crate) type Inbox = mpsc::Sender<CallMessage>;

/// Takes the result of a command, once its facts are durable.
pub(crate) type Reply = oneshot::Sender<Result<(), CallRefusal>>;

pub(crate) enum CallMessage {
    Leg(LegSignal),
    Phone {
        called: CalledPhone,
        signal: PhoneSignal,
        at: Timestamp,
    },
    /// The media plane has played a prompt, or stopped it.
    Played {
        leg: LegHandle,
        played_ms: Millis,
    },
    Dtmf {
        leg: LegHandle,
        key: Key,
    },
    Greeting(GreetingEvent),
    FeatureCode {
        leg: LegHandle,
        command: KeyCommand,
    },
    /// The voicemail is over: the caller is silent, it is as long as allowed, or the disk fails.
    VoicemailOver,
    /// The recording with this number has ended by itself.
    RecordingCut(u32),
    /// Routing offers the contact to an agent. The reply says whether the contact is still live.
    Offer {
        offer: Box<Offer>,
        traceparent: String,
        reply: oneshot::Sender<bool>,
    },
    CancelOffer {
        offer_id: OfferId,
        reply: oneshot::Sender<()>,
    },
    Leave {
        visit: u32,
        reason: FlowOutReason,
        to: NextDestination,
        reply: oneshot::Sender<()>,
    },
    Action {
        action: ContactAction,
        reply: Reply,
    },
    Control {
        agent_id: AgentId,
        command: CallControl,
        reply: Reply,
    },
    LegControl {
        agent_id: AgentId,
        command: LegControl,
        reply: Reply,
    },
    /// The phone of an agent on this call dials another party.
    SecondCall {
        invite: Box<ServerTransaction>,
        agent_id: AgentId,
        target: Target,
    },
    /// A device of an agent on this call has registered or unregistered.
    DevicesChanged(AgentId),
    /// The phone with this offer, or its home node, did not answer a probe.
    PhoneUnreachable(OfferId),
    Accept {
        offer_id: OfferId,
        granted: bool,
    },
    /// The trunk's response to a campaign's call.
    Lead(LeadSignal),
    /// An agent of a campaign may be free, or may have to leave.
    PoolsChanged,
    /// The contact is no longer this node's. Another node has these legs, and the others end.
    TakenOver(Vec<LegId>),
    Answered {
        number: u32,
        answer: Answer,
    },
    Bot {
        number: u32,
        event: BotEvent,
    },
    /// The caller has sent no audio for longer than `media_timeout_ms`.
    MediaTimeout,
    /// The node begins to stop. A contact whose caller waits for a callback is left to the node's next start.
    NodeStops,
    /// The node's grace period is over: the call ends.
    Drain,
}

/// Sends a message that has a reply, and waits for that. `None` when the call is over.
pub(crate) async fn ask<T>(
    inbox: &Inbox,
    message: impl FnOnce(oneshot::Sender<T>) -> CallMessage,
) -> Option<T> {
    let (reply, answer) = oneshot::channel();
    inbox.send(message(reply)).await.ok()?;
    answer.await.ok()
}

/// Identifies a leg within this process. Unlike its role and its `LegId`, it never changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LegKey(pub u64);

/// Signalling for a leg. A call's task passes it to [`Legs::signal`](crate::leg::Legs::signal) unread.
pub(crate) enum LegSignal {
    Request(Box<ServerTransaction>),
    /// The leg's INVITE was cancelled, or our answer to it was acknowledged, or never was.
    Invite(LegKey, ServerSignal),
    Progress(LegKey, PhoneSignal, Timestamp),
    /// The ACK of a re-INVITE without an offer: the answer to ours is in it.
    LateAnswer(LegKey, Box<Message>),
    /// The final response to our re-INVITE, with the dialog as it was sent: a phone may have moved to another flow. `None`
    /// when no response came.
    Reinvited(LegKey, Option<(Box<Message>, Box<Dialog>)>),
    /// The party no longer knows the call, or did not refresh the session in time.
    Expired(LegKey),
}

#[derive(Clone)]
pub(crate) enum CalledPhone {
    Agent(LegKey),
    /// A number, through a trunk.
    External(LegKey),
}

impl CalledPhone {
    pub fn key(&self) -> LegKey {
        let (Self::Agent(key) | Self::External(key)) = self;
        *key
    }
}

impl fmt::Display for CalledPhone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "leg {}", self.key().0)
    }
}

pub(crate) enum PhoneSignal {
    /// The trunk has the call (100).
    Trying,
    Alerting,
    /// A lead's phone rings (180). `Alerting` also stands for a 183.
    Ringing,
    /// The phone that rings answers on a NOTIFY `Event: talk` in this early dialog.
    Answerable(Box<Dialog>),
    /// The other side sends audio before the answer (RFC 3960), with this session description.
    Early(Vec<u8>),
    /// The phone answered. Its 2xx is not acknowledged yet.
    Answered {
        dialog: Box<Dialog>,
        body: Vec<u8>,
    },
    /// What a trunk's refusal says beyond its status, which follows.
    Cause(TrunkRefusal),
    Refused(u16),
    Unreachable,
    /// Media cancelled the call, and the phone has stopped ringing.
    Gone,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ContactAction {
    /// This agent asks for the contact. A call is answered on a phone, so this succeeds only for the agent that has it.
    Take(AgentId),
    Complete(AgentId),
    /// The company closes a callback that is no longer wanted.
    Close(CompanyId),
    /// Changes nothing. The reply shows that the contact's first facts are in the log.
    Sync,
}

/// A command of an agent about its own leg. It changes no fact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum LegControl {
    Answer,
    Mute(bool),
    SendDtmf(Vec<Key>),
}
