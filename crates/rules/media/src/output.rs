//! Everything that a contact asks the media service to do.

use crate::question::Question;
use trunkline_model::facts::{ContactFact, FlowOutReason, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactEndCause, Destination, LegId, Millis, OfferId, PhoneNumber, Timestamp, TrunkId,
};

/// Identifies a leg of a contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LegRef {
    /// The caller's.
    Caller,
    /// That of the agent with this offer.
    Agent(OfferId),
    /// The leg of an external number.
    Outside(LegId),
}

/// One thing to do. Media does them in the order in which they come out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    /// Append these facts as one outcome. Later outputs wait until the facts are durable, except those that do not
    /// [stand on them](Output::stands_on_facts).
    Record {
        /// When the facts happened.
        at: Timestamp,
        /// The facts, in order. Never empty.
        facts: Vec<ContactFact>,
    },
    /// Let the caller hear ringing (180).
    RingCaller,
    /// Answer the caller (200 with our session description).
    AnswerCaller,
    /// Refuse the caller's INVITE.
    RefuseCaller {
        /// The SIP status of the refusal.
        status: u16,
        /// The cause for the Reason header.
        cause: ContactEndCause,
    },
    /// Hang up on the caller (BYE).
    ByeCaller {
        /// The cause for the Reason header.
        cause: ContactEndCause,
    },
    /// Play a prompt to the caller, once.
    Play {
        /// The prompt's name in the prompt library.
        prompt: String,
    },
    /// Find something out for the contact. Media answers with [`Input::Answered`](crate::Input::Answered).
    Ask {
        /// The number of the question.
        number: u32,
        /// What the contact has to know.
        question: Question,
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
        /// The company that the message is for.
        company_id: CompanyId,
        /// The longest message.
        length_ms_max: Millis,
    },
    /// End the recording, and write it to disk. Media answers at once with
    /// [`Input::VoicemailKept`](crate::Input::VoicemailKept).
    KeepVoicemail,
    /// Play music to the caller until the next output about the caller's audio.
    Music {
        /// The class of the music.
        class: String,
    },
    /// Invite a party again in its old dialog. Its media node was lost. The answer comes back as
    /// [`Input::Regained`](crate::Input::Regained).
    Regain(LegRef),
    /// Call an agent's phone.
    InviteAgent {
        /// The offer that the phone is called for.
        offer_id: OfferId,
        /// The agent.
        agent_id: AgentId,
        /// The id for the leg of the call.
        leg_id: LegId,
        /// The SIP URI to call.
        device_uri: String,
    },
    /// Stop calling an agent's phone: CANCEL, or BYE when the agent's answer is already on its way.
    CancelAgent {
        /// The offer that the phone rings for.
        offer_id: OfferId,
    },
    /// Stop calling an agent's phone because another agent answered. The phone shows no missed call.
    SilenceAgent {
        /// The offer that the phone rings for.
        offer_id: OfferId,
    },
    /// Acknowledge an agent's answer.
    AckAgent {
        /// The offer that the agent answered.
        offer_id: OfferId,
    },
    /// Hang up on an agent (BYE).
    ByeAgent {
        /// The offer that the agent answered.
        offer_id: OfferId,
    },
    /// Ask agent-state to accept the reservation. The answer comes back as an input.
    RequestAccept {
        /// The offer that the reservation is for.
        offer_id: OfferId,
        /// The agent that is reserved.
        agent_id: AgentId,
        /// The reservation's fencing token.
        token: u64,
    },
    /// Free the caller's leg. The caller has hung up, and the contact goes on.
    PartCaller,
    /// Call the caller back, through a trunk.
    CallBack {
        /// The id for the leg of the call.
        leg_id: LegId,
        /// The caller's number.
        number: PhoneNumber,
        /// The trunk to call through. `None` for the operator's first trunk.
        trunk_id: Option<TrunkId>,
        /// The offer of the agent that waits for the caller. `None` when the caller is called first.
        offer_id: Option<OfferId>,
    },
    /// End the call to the caller, whether it rings or was answered.
    HangUpBack {
        /// The leg of the call.
        leg_id: LegId,
    },
    /// Call an external number, to which the caller is sent.
    CallOutside {
        /// The id for the leg of the call.
        leg_id: LegId,
        /// The number to call.
        number: PhoneNumber,
        /// The trunk to call through. `None` for the operator's first trunk.
        trunk_id: Option<TrunkId>,
    },
    /// Let the caller and an external number hear each other.
    JoinOutside {
        /// The leg of the external number.
        leg_id: LegId,
    },
    /// End the call to an external number, whether it rings or was answered.
    HangUpOutside {
        /// The leg of the call.
        leg_id: LegId,
    },
    /// Call an external number for an agent. The caller waits.
    CallAside {
        /// The id for the leg of the call.
        leg_id: LegId,
        /// The number to call.
        number: PhoneNumber,
    },
    /// Connect the audio of exactly these legs.
    Connect(Vec<LegRef>),
    /// Tell agent-state that the agent talks to another person while the caller waits. Media repeats this as a hold.
    Consulting {
        /// The offer that the reservation is for.
        offer_id: OfferId,
        /// The agent that is reserved.
        agent_id: AgentId,
        /// The reservation's fencing token.
        token: u64,
    },
    /// Let an agent hear that the phone of the person it called rings.
    RingToAgent {
        /// The offer that the agent answered.
        offer_id: OfferId,
    },
    /// Let caller and agent hear each other.
    Bridge {
        /// The offer that the agent answered.
        offer_id: OfferId,
    },
    /// The agent goes from one line of its phone to the other while it consults. Does nothing when the phone has one line.
    ChangeLine {
        /// The offer by which the agent has the caller.
        offer_id: OfferId,
        /// The music that the caller hears while the agent is on the other line. `None` when the two talk.
        music: Option<String>,
    },
    /// End the bridge between caller and agent.
    Unbridge,
    /// Tell agent-state whether the contact is on hold. Media repeats this until agent-state answers, and tells it
    /// nothing later before that.
    Hold {
        /// The offer that the reservation is for.
        offer_id: OfferId,
        /// The agent that is reserved.
        agent_id: AgentId,
        /// The reservation's fencing token.
        token: u64,
        /// Whether one party holds the other.
        on_hold: bool,
    },
    /// Tell agent-state that the reservation is over. Media repeats this until agent-state answers.
    Release {
        /// The offer that the reservation is for.
        offer_id: OfferId,
        /// The agent that is reserved.
        agent_id: AgentId,
        /// The reservation's fencing token.
        token: u64,
        /// How the reservation ended.
        outcome: ReleaseOutcome,
    },
    /// The offer came after the contact's end, so no fact can record it.
    OfferRefused {
        /// The offer.
        offer_id: OfferId,
    },
    /// Look up where a way out of the queue leads. Media answers at once with [`Input::Leave`](crate::Input::Leave),
    /// or with [`Input::LeadsNowhere`](crate::Input::LeadsNowhere).
    LeadOut {
        /// The queue visit that ends.
        visit: u32,
        /// Why the contact leaves its queue.
        reason: FlowOutReason,
        /// Where the way out leads.
        to: Destination,
    },
    /// Record what caller and agents say to each other from now on.
    BeginRecording {
        /// The company that the recording is for.
        company_id: CompanyId,
        /// Its number within the contact.
        recording: u32,
    },
    /// Keep nothing of what is said until it goes on.
    PauseRecording {
        /// Whether it pauses or goes on.
        paused: bool,
    },
    /// End the recording.
    EndRecording,
    /// The contact is over: free its legs. Comes out exactly once.
    Closed,
    /// The contact is not over, but this node stops: free its legs. The node's next run goes on with the contact.
    /// Comes out instead of `Closed`.
    Suspended,
}

impl Output {
    /// Whether this output has to wait until the facts before it are durable.
    ///
    /// What happens when an agent answers does not wait. The reservation's token fences the question to agent-state,
    /// and agent-state's grant, which is durable, permits the rest.
    pub fn stands_on_facts(&self) -> bool {
        !matches!(
            self,
            Self::RequestAccept { .. }
                | Self::AckAgent { .. }
                | Self::Bridge { .. }
                | Self::SilenceAgent { .. }
                | Self::Record { .. }
                | Self::PauseRecording { paused: true }
                | Self::EndRecording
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
