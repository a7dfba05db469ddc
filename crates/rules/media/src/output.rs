//! Everything that a contact asks the media service to do.

use crate::dialling::DialRequest;
use crate::flow_query::FlowQuery;
use trunkline_model::facts::{ContactFact, FlowOutReason, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactEndCause, Destination, Key, LegId, Millis, MonitorMode, OfferId, Timestamp,
    TrunkId, VoiceBot,
};

/// Identifies a leg of a contact by its role.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LegRef {
    /// The caller, whether it called or is called back.
    Caller,
    /// The agent with this offer: the one that has the caller, or a consulted colleague.
    Agent(OfferId),
    External(LegId),
    Supervisor(AgentId),
}

/// The far end of a leg that media dials.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Endpoint {
    /// All registered devices of an agent.
    Agent {
        agent_id: AgentId,
        /// The device that routing knows, which the node may not know yet.
        device_uri: Option<String>,
        /// The agent asked for this call, so its device may answer by itself.
        auto_answer: bool,
    },
    /// The next connection of the device that an agent lost during the conversation.
    Reconnect(AgentId),
    Number {
        request: Box<DialRequest>,
        /// `None` for the operator's first trunk.
        trunk_id: Option<TrunkId>,
        /// The called party sees the caller's number. Otherwise it sees the company's.
        forwarded: bool,
    },
}

/// The reason that a party is given when its leg ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HangUpCause {
    /// None.
    Normal,
    /// Another agent answered, so the phone shows no missed call.
    AnsweredElsewhere,
    Ended(ContactEndCause),
    /// The call is refused with this SIP status, for this cause.
    Refused(u16, ContactEndCause),
}

/// One thing to do. Media does them in the order in which they come out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    /// Append these facts as one outcome. Later outputs wait until the facts are durable, except those that do not [depend on
    /// them](Output::needs_durable_facts).
    Record {
        at: Timestamp,
        /// The facts, in order. Never empty.
        facts: Vec<ContactFact>,
    },
    Dial {
        leg: LegRef,
        leg_id: LegId,
        to: Endpoint,
    },
    /// Send a CANCEL to a lead. The leg stays until its final response, which may still be an answer.
    CancelLeadCall,
    /// Listen to the lead for the rest of the call, and report [`Input::Greeting`](crate::Input::Greeting).
    AnalyseGreeting,
    /// Tell a party that its call rings (180).
    Ring(LegRef),
    /// Complete the setup of a leg: answer the caller, or acknowledge the answer of a dialled phone.
    Answer(LegRef),
    /// End a leg in whatever state it is. Does nothing for a leg that has ended.
    HangUp {
        leg: LegRef,
        cause: HangUpCause,
    },
    /// Continue the leg of a failed media node here. The result comes back as
    /// [`Input::LegResumed`](crate::Input::LegResumed).
    Resume(LegRef),
    /// Connect the audio of exactly these legs. Without any, the caller is disconnected from the others.
    Connect(Vec<LegRef>),
    /// Play the ringback tone to a party that waits for another one's answer.
    Ringback(LegRef),
    /// The leg of this offer outlives the offer's `HangUp` and `Release`, and serves the next `Dial` of its agent.
    KeepRinging {
        offer_id: OfferId,
        agent_id: AgentId,
    },
    /// End the leg that was kept ringing for this agent, unless a `Dial` has taken it.
    StopRinging(AgentId),
    /// Play music to a consulted party while the agent talks to the caller.
    HoldMusic {
        leg: LegRef,
        class: String,
    },
    /// Let a supervisor hear the conversation, and be heard as its mode says.
    Monitor {
        leg: LegRef,
        /// Silent monitoring, whisper or barge.
        mode: MonitorMode,
    },
    /// Play a prompt to the caller, once.
    Play {
        prompt: String,
    },
    /// Do a lookup for the contact. Media answers with [`Input::Answered`](crate::Input::Answered).
    Ask {
        number: u32,
        /// What the contact has to know.
        question: FlowQuery,
    },
    /// Open a stream to a voice bot. Media reports [`Input::Bot`](crate::Input::Bot) with this number.
    StartBot {
        number: u32,
        bot: Box<VoiceBot>,
    },
    /// Let the caller and the bot hear each other.
    ConnectBot,
    /// Pass a DTMF digit of the caller to the bot.
    BotKey(Key),
    /// End the stream, and with it the bot's audio.
    StopBot,
    /// Sends a DTMF digit to one leg alone.
    SendDigit {
        leg: LegRef,
        key: Key,
    },
    /// Play the caller's prompts in this language from now on.
    Language {
        /// Its code, as `de`.
        language: String,
    },
    /// Show this to the agents whose phones ring for the caller.
    Note {
        /// What is known about the caller.
        text: String,
    },
    /// Play a tone to the caller, and record what the caller says after it. The recording ends at `length_ms_max`, or
    /// when the caller has been silent for [`SILENCE_MS_MAX`](crate::SILENCE_MS_MAX).
    TakeVoicemail {
        company_id: CompanyId,
        length_ms_max: Millis,
    },
    /// End the recording, and write it to disk. Media answers at once with
    /// [`Input::VoicemailKept`](crate::Input::VoicemailKept).
    KeepVoicemail,
    /// Play music to the caller until the next output about the caller's audio.
    Music {
        class: String,
    },
    /// Ask agent-state to accept the reservation. The answer comes back as an input.
    RequestAccept {
        offer_id: OfferId,
        agent_id: AgentId,
        token: u64,
    },
    /// Free the caller's leg. The caller has hung up, and the contact goes on.
    DetachCaller,
    /// Tell agent-state that the agent talks to the consulted party while the caller waits. Media repeats this as a hold.
    Consulting {
        offer_id: OfferId,
        agent_id: AgentId,
        token: u64,
    },
    /// Tell agent-state whether the contact is on hold. Media repeats this until agent-state answers, and tells it
    /// nothing later before that.
    Hold {
        offer_id: OfferId,
        agent_id: AgentId,
        token: u64,
        on_hold: bool,
    },
    /// Tell agent-state that the reservation is over, and end the agent's leg if it is still up. Media repeats this until
    /// agent-state answers.
    Release {
        offer_id: OfferId,
        agent_id: AgentId,
        token: u64,
        outcome: ReleaseOutcome,
    },
    /// The offer came after the contact's end, so no fact can record it.
    OfferRefused {
        offer_id: OfferId,
    },
    /// Resolve the destination of a queue exit. Media answers at once with [`Input::Leave`](crate::Input::Leave), or with
    /// [`Input::ExitMissing`](crate::Input::ExitMissing).
    ResolveExit {
        visit: u32,
        /// Why the contact leaves its queue.
        reason: FlowOutReason,
        to: Destination,
    },
    /// Record what caller and agents say to each other from now on.
    BeginRecording {
        company_id: CompanyId,
        /// Its number within the contact.
        recording: u32,
        /// Whether it begins paused, as the previous one ended.
        paused: bool,
    },
    PauseRecording {
        /// `true` pauses, `false` resumes.
        paused: bool,
    },
    EndRecording,
    /// The contact is over: free its legs. Comes out exactly once.
    Closed,
    /// The contact is not over, but this node stops: free its legs. The node's next run goes on with the contact.
    /// Comes out instead of `Closed`.
    Suspended,
}

impl Output {
    pub(crate) fn hang_up(leg: LegRef) -> Self {
        Self::HangUp { leg, cause: HangUpCause::Normal }
    }

    pub(crate) fn hang_up_caller(cause: ContactEndCause) -> Self {
        Self::HangUp { leg: LegRef::Caller, cause: HangUpCause::Ended(cause) }
    }

    pub(crate) fn refuse_caller(status: u16, cause: ContactEndCause) -> Self {
        Self::HangUp { leg: LegRef::Caller, cause: HangUpCause::Refused(status, cause) }
    }

    pub(crate) fn connect_agent(offer_id: OfferId) -> Self {
        Self::Connect(vec![LegRef::Caller, LegRef::Agent(offer_id)])
    }

    /// Whether this output has to wait until the facts before it are durable.
    ///
    /// The effects of an agent's answer do not wait. The reservation's token fences the request to agent-state, and
    /// agent-state's durable grant permits the rest.
    pub fn needs_durable_facts(&self) -> bool {
        !matches!(
            self,
            Self::RequestAccept { .. }
                | Self::Answer(LegRef::Agent(_))
                | Self::AnalyseGreeting
                | Self::Connect(_)
                | Self::HangUp { cause: HangUpCause::AnsweredElsewhere, .. }
                | Self::Record { .. }
                | Self::PauseRecording { paused: true }
                | Self::EndRecording
                | Self::StopBot
        )
    }
}

/// Writes the packet counts of the caller's leg into `ContactEnded`. Only the media service can count packets.
pub fn with_rtp_counts(mut facts: Vec<ContactFact>, received: u64, sent: u64) -> Vec<ContactFact> {
    for fact in &mut facts {
        if let ContactFact::ContactEnded { rtp_received_count, rtp_sent_count, .. } = fact {
            (*rtp_received_count, *rtp_sent_count) = (received, sent);
        }
    }
    facts
}
