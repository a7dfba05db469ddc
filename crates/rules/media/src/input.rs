//! Everything that can happen to a contact, as the media service reports it.

use crate::bot_event::BotEvent;
use crate::campaign::{GreetingEvent, TrunkRefusal};
use crate::dialling::{CallKind, DialRequest};
use crate::failover::lost_call::LostCall;
use crate::flow_query::Answer;
use crate::output::LegRef;
use trunkline_model::facts::{About, AttemptMode, CallFailure, ContactFact, FlowOutReason, Interpreter};
use trunkline_model::vocabulary::{
    AgentId, Announcement, AttemptId, CalendarId, CampaignId, Clause, CompanyId, ContactEndCause, ContactId,
    Destination, DialString, Exit, ExitCause, FlowId, FlowStep, Key, LeadId, LegId, Millis, MonitorMode,
    NodeId, OfferId, Owner, Party, PhoneNumber, Promise, QueueId, RecordingRule, Timestamp, TrunkId,
    VoicemailTerms,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Input {
    /// A caller's INVITE arrived, and media looked the number up in the directory. Always the first input of a call.
    Invited(Box<IncomingCall>),
    /// The caller acknowledged our 200.
    CallerAcked,
    CallerBye,
    /// The caller hung up before the answer (CANCEL).
    CallerCancelled,
    /// The caller never acknowledged our 200, or can no longer be reached.
    CallerFailed,
    /// A party began or ended a hold (re-INVITE or UPDATE).
    Direction {
        by: Party,
        /// Whether this party now holds the other.
        held: bool,
    },
    Key(Key),
    /// The caller's message is over: the caller has been silent for [`SILENCE_MS_MAX`](crate::SILENCE_MS_MAX), or the
    /// disk cannot take more.
    VoicemailOver,
    /// The recording has ended, and the message is on disk.
    VoicemailKept {
        /// The message. `None` when it is shorter than [`VOICEMAIL_MS_MIN`](crate::VOICEMAIL_MS_MIN).
        voicemail: Option<Voicemail>,
    },
    /// Media answers the contact's question with this number.
    Answered {
        number: u32,
        answer: Answer,
    },
    /// What happens on the stream that [`Output::StartBot`](crate::Output::StartBot) began with this number.
    Bot {
        number: u32,
        event: BotEvent,
    },
    /// The latest prompt reached its end, was cut, or could not be played.
    PromptFinished {
        /// How much of the prompt the caller heard.
        played_ms: Millis,
    },
    Offer(Box<Offer>),
    CancelOffer {
        offer_id: OfferId,
    },
    /// The contact leaves its queue without an agent.
    Leave {
        visit: u32,
        reason: FlowOutReason,
        to: NextDestination,
    },
    /// The directory no longer has the destination of a queue exit.
    ExitMissing {
        /// The queue visit that the contact was to leave.
        visit: u32,
        reason: FlowOutReason,
    },
    /// An agent's phone rings (180, 183).
    AgentAlerting {
        offer_id: OfferId,
    },
    /// An agent's phone answered (200). The answer is not acknowledged yet.
    AgentAnswered {
        offer_id: OfferId,
    },
    /// An agent's phone refused (3xx to 6xx).
    AgentRefused {
        offer_id: OfferId,
        status: u16,
    },
    /// An agent's phone could not be reached.
    AgentUnreachable {
        offer_id: OfferId,
    },
    AgentBye {
        /// The offer that the agent had answered.
        offer_id: OfferId,
    },
    /// An external number answered, refused or hung up. The number is the caller's, for a callback, or one that the caller was
    /// sent to.
    Called {
        leg_id: LegId,
        signal: CallSignal,
    },
    /// The agent that has the caller makes a blind transfer. The agent's call ends.
    Transfer(Box<Transfer>),
    /// The agent that has the caller consults a third party. The caller waits.
    Consult(ConsultedParty),
    /// The agent's phone placed the consultation as a second call, and alternates between its two lines by itself.
    SecondLine,
    /// The agent alternates between the caller and the consulted party.
    Swap,
    /// The agent, the caller and the consulted party all hear each other.
    Conference,
    /// The agent leaves the caller with the consulted party: a warm transfer.
    CompleteTransfer,
    /// The agent hangs up on the consulted party, and talks to the caller again.
    CancelConsultation,
    DeskHold {
        held: bool,
    },
    /// A supervisor begins to monitor the conversation, or changes the mode.
    Monitor {
        supervisor_id: AgentId,
        leg_id: LegId,
        /// Silent monitoring, whisper or barge.
        mode: MonitorMode,
    },
    MonitorAnswered {
        supervisor_id: AgentId,
    },
    /// A supervisor stopped monitoring, or its phone did not answer.
    MonitorEnded {
        supervisor_id: AgentId,
    },
    TakeOver {
        supervisor_id: AgentId,
    },
    /// An agent's leg broke without a hang-up.
    DeviceLost {
        /// The offer that the agent had answered.
        offer_id: OfferId,
        /// Whether the device may still reconnect. `false` when its home node has waited for that already.
        may_return: bool,
    },
    DeviceRegistered {
        agent_id: AgentId,
    },
    /// The agent that has the caller begins, pauses or ends the recording.
    Recording(RecordingAction),
    /// The recording has ended by itself: the disk takes no more, or it is as long as it may be.
    RecordingCut,
    /// An API client or an agent scheduled a callback. Always the first input of such a contact.
    Opened(Box<OpenedContact>),
    /// An agent calls a customer: a callback that is due now, with the agent as its owner. Always the first input of
    /// such a contact.
    Placed(Box<OpenedContact>),
    /// The node has admitted a campaign's permit. Always the first input of such a contact.
    CallLead(Box<LeadCall>),
    /// What the trunk says about the call to a lead, before [`Input::Called`] ends the ringing.
    Lead(LeadSignal),
    /// What media hears of the lead, after [`Output::AnalyseGreeting`](crate::Output::AnalyseGreeting).
    Greeting(GreetingEvent),
    /// The agent that has the lead leaves the campaign's message on its answering machine.
    LeaveMessage,
    /// An agent that stood by is on the line, for a contact that [needs one](crate::Contact::needs_agent).
    StandBy(Box<Offer>),
    /// The log has a contact of this node whose caller waits for a callback. Always the first input when the node
    /// goes on with it.
    Resumed(Box<ResumedCallback>),
    /// The log has a call whose media node was lost. Always the first input when a node goes on with it.
    TakenOver(Box<TakenOver>),
    /// The result of [`Output::Resume`](crate::Output::Resume).
    LegResumed {
        leg: LegRef,
        answered: bool,
    },
    /// Agent-state accepted the reservation: caller and agent may be connected.
    AcceptGranted {
        offer_id: OfferId,
    },
    /// Agent-state refused the reservation, or did not answer.
    AcceptRefused {
        offer_id: OfferId,
    },
    /// A party has sent no audio for longer than the configuration allows.
    MediaTimeout,
    /// Nothing has come from a party since this time, and there is a reason to take the party for lost.
    Silent {
        leg: LegRef,
        since: Timestamp,
    },
    /// A party's audio arrives.
    Heard(LegRef),
    /// The grace period of a shutdown is over.
    Drain,
    /// The company no longer wants a callback, or an agent a call that it placed.
    Closed,
    /// The gate does not allow the [`GatedCall`](crate::GatedCall): for good, or until `retry_at`.
    CallRefused {
        retry_at: Option<Timestamp>,
    },
    /// The outbound policy does not allow the call of [`Contact::callback_request`](crate::Contact::callback_request).
    CallbackDenied(crate::DialDenial),
    /// Nothing but time passed.
    Tick,
}

/// An INVITE, and what the directory says about it now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IncomingCall {
    pub contact_id: ContactId,
    pub node_id: NodeId,
    pub leg_id: LegId,
    pub sip_call_id: String,
    pub caller: Option<PhoneNumber>,
    /// The number that was dialled, when it is one.
    pub dialled: Option<PhoneNumber>,
    /// The number that was called first, when the call was forwarded from there.
    pub forwarded_by: Option<PhoneNumber>,
    pub directory_revision: u64,
    pub plan: Plan,
}

/// How to treat an arriving call, according to the directory and the node's state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Plan {
    /// Refuse the call without answering it.
    Refuse {
        /// The company of the dialled number, when the number is known.
        company_id: Option<CompanyId>,
        flow_id: Option<FlowId>,
        cause: ContactEndCause,
        /// The SIP status to refuse with, when it is not the one of the cause.
        status: Option<u16>,
    },
    /// Take the caller through a flow.
    Serve(Box<Service>),
}

/// A flow, as far as one contact needs it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Service {
    pub company_id: CompanyId,
    /// The flow. `None` for a contact that no call began.
    pub flow_id: Option<FlowId>,
    /// The flow's calendar, and whether it is open now. `None` for a flow that is always open.
    pub hours: Option<(CalendarId, bool)>,
    /// How long the caller hears ringing before the answer. Zero to answer at once.
    pub ring_ms: Millis,
    /// The prompt before the queue, when the flow is open. Empty for none.
    pub greeting_prompt: String,
    /// The prompt when the flow is closed. Empty for none.
    pub closed_prompt: String,
    /// Where a closed flow leads after its prompt. `None` ends the contact.
    pub closed_to: Option<Box<NextDestination>>,
    /// The music while the caller waits.
    pub music: String,
    pub queue: QueueTerms,
    /// What the caller goes through before the queue.
    pub steps: Vec<FlowStep>,
    /// The flow for a caller whose agent has hung up.
    pub survey: Option<Box<Service>>,
}

impl Service {
    pub(crate) fn dial_request(&self, kind: CallKind, number: PhoneNumber) -> Box<DialRequest> {
        let (company_id, queue_id) = (self.company_id.clone(), self.queue.queue_id.clone());
        Box::new(DialRequest { kind, company_id, queue_id, number })
    }

    /// Straight to a queue, without a flow.
    pub fn straight(company_id: CompanyId, queue: QueueTerms) -> Self {
        Self {
            company_id,
            flow_id: None,
            hours: None,
            ring_ms: Millis::ZERO,
            greeting_prompt: String::new(),
            closed_prompt: String::new(),
            closed_to: None,
            music: String::new(),
            queue,
            steps: Vec::new(),
            survey: None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallSignal {
    Answered,
    /// The number did not answer.
    Failed(CallFailure),
    /// The number had answered, and hung up. Only for a number that the caller was sent to.
    HungUp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExternalNumber {
    pub leg_id: LegId,
    pub number: PhoneNumber,
    /// The trunk to call through. `None` for the operator's first trunk.
    pub trunk_id: Option<TrunkId>,
    pub ring_ms: Millis,
    /// The agent that transfers the caller. `None` for an exit.
    pub agent_id: Option<AgentId>,
    /// Where the contact goes when the number does not answer.
    pub otherwise: NextDestination,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Target {
    Queue(QueueId),
    Agent(AgentId),
    Number(PhoneNumber),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Transfer {
    pub target: Target,
    pub to: NextDestination,
    /// The colleague that gets the caller before all others.
    pub owner: Option<Owner>,
    /// What the agent says about the caller. Empty for nothing.
    pub note: String,
}

/// The party that an agent consults while the caller waits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConsultedParty {
    /// A colleague, whom routing reserves.
    Agent(AgentId),
    Queue(Box<QueueTerms>),
    Number {
        leg_id: LegId,
        number: PhoneNumber,
    },
    Interpreter(Box<InterpreterCall>),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InterpreterCall {
    pub leg_id: LegId,
    pub number: PhoneNumber,
    pub trunk_id: Option<TrunkId>,
    /// What the line gets after its answer.
    pub digits: DialString,
    pub interpreter: Interpreter,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecordingAction {
    Begin,
    /// Nothing is recorded from now on.
    Pause,
    Resume,
    End,
}

/// A contact that did not start with an inbound call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpenedContact {
    pub contact_id: ContactId,
    pub node_id: NodeId,
    /// The queue where the contact waits, and its terms.
    pub service: Box<Service>,
    pub about: About,
    pub directory_revision: u64,
    pub callback: Box<Promise>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeadCall {
    pub attempt_id: AttemptId,
    pub campaign_id: CampaignId,
    pub lead_id: LeadId,
    pub mode: AttemptMode,
    pub node_id: NodeId,
    /// The campaign's queue, or the flow of an agentless call.
    pub service: Box<Service>,
    pub directory_revision: u64,
    pub number: PhoneNumber,
    pub caller_id: Option<PhoneNumber>,
    pub trunk_id: Option<TrunkId>,
    pub ring_ms: Millis,
    pub agent_id: Option<AgentId>,
    pub abandon_prompt: String,
    pub opt_out_key: Option<Key>,
    pub opt_out_prompt: String,
    pub detects_machines: bool,
    /// The message for answering machines. Empty for none.
    pub machine_prompt: String,
    pub subject: String,
}

/// A trunk's response to the call to a lead.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LeadSignal {
    /// The trunk has not responded in time. It may have passed the call on all the same.
    Silent,
    /// Any response from 180 to 199, or early media: the lead may have noticed the call.
    Progress,
    /// 180: the phone rings.
    Ringing,
    /// 2xx, whether or not its audio can be used.
    Answered,
    Refused(TrunkRefusal),
}

/// A contact whose caller was promised a callback, as the log has it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResumedCallback {
    pub contact_id: ContactId,
    /// The media node that holds the contact now.
    pub node_id: NodeId,
    /// The queue where the contact waits, and its terms.
    pub service: Box<Service>,
    /// The number of the contact's last queue visit, which is over.
    pub visit: u32,
    /// The time that the contact's wait counts from.
    pub enqueued_at: Timestamp,
    pub promise: Promise,
    pub promised_at: Timestamp,
    /// How often media has called the caller back.
    pub called_count: u32,
    /// How many of those calls count as attempts, see [`CallFailure::counts`].
    pub missed_count: u32,
}

/// A call whose media node was lost, as the log has it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TakenOver {
    pub contact_id: ContactId,
    /// The media node that holds the contact now.
    pub node_id: NodeId,
    /// The queue that the caller waits in or came from, and its terms.
    pub service: Box<Service>,
    /// How far the call had come.
    pub call: LostCall,
    /// The fencing token of the agent's reservation. 0 when there is no agent.
    pub token: u64,
    pub lost_at: Timestamp,
    /// The facts that close what was open then, see [`LiveContact::interrupted`](crate::LiveContact::interrupted).
    pub interrupted: Vec<ContactFact>,
}

/// Where a contact goes after its queue, with what the directory says about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NextDestination {
    Queue(Box<QueueTerms>),
    Flow(Box<Service>),
    External(Box<ExternalNumber>),
    /// Back to its place in the queue. The caller hangs up and is called back.
    Callback(Box<Promise>),
    /// To voicemail: the caller leaves a message, and the contact ends.
    Voicemail(Box<VoicemailTerms>),
    End {
        /// The last prompt that the caller hears. Empty for none.
        prompt: String,
    },
}

impl NextDestination {
    pub const fn end() -> Self {
        Self::End { prompt: String::new() }
    }
}

/// A message that a caller left, on the disk of its media node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Voicemail {
    pub recorded_ms: Millis,
    pub byte_count: u64,
    /// The SHA-256 of the file, in hex.
    pub sha256: String,
}

/// A queue, as far as one contact needs it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueTerms {
    pub queue_id: QueueId,
    /// The queue's priority. A smaller number is served first.
    pub priority: i32,
    pub required_skills: Vec<Clause>,
    /// The longest wait. Zero for no limit.
    pub wait_ms_max: Millis,
    /// The exits that media itself triggers: by a key, and after the longest wait.
    pub exits: Vec<Exit>,
    pub announcements: Vec<Announcement>,
    pub recording: RecordingRule,
}

impl QueueTerms {
    pub fn exit(&self, when: ExitCause) -> Option<&Destination> {
        self.exits.iter().find(|exit| exit.when == when).map(|exit| &exit.to)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    pub token: u64,
    pub visit: u32,
    /// When the agent's phone stops ringing.
    pub expires_at: Timestamp,
    pub leg_id: LegId,
    /// The SIP URI of the agent's phone. `None` when the agent has no phone registered.
    pub device_uri: Option<String>,
}
