//! The facts of the contacts log, which media and channels write.

mod attempt;
mod bot;
mod causes;
mod completion;
mod interpreter;

pub use self::attempt::*;
pub use self::bot::*;
pub use self::causes::*;
pub use self::completion::*;
pub use self::interpreter::*;
use super::{DeliveryStatus, LogFact, SipDialog};
use crate::vocabulary::{
    AgentId, AttemptId, CalendarId, CallbackTerms, CallerDigest, CampaignId, Channel, Clause, CompanyId,
    ContactEndCause, ContactId, FlowId, InboxId, Key, LeadId, LegId, LogName, Millis, MonitorMode, NodeId,
    OfferId, Owner, Party, PhoneNumber, QueueId, RecordingEnd, ThreadId, Timestamp, TrunkId,
};

facts! {
    /// A fact about one contact.
    ///
    /// Order within one contact: `Arrived` first, `Ended` last and exactly once; every `QueueRequested` is closed by exactly one
    /// of `Connected`, `Abandoned`, `FlowedOut` of the same visit, or by `Ended` with cause `media_lost`. Only those of
    /// [`ContactFact::may_follow_end`] follow the end.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum ContactFact {
        /// An INVITE was received. CSTA: ServiceInitiated.
        ContactArrived {
            contact_id: ContactId,
            /// `None` when no company owns the dialled number.
            company_id: Option<CompanyId>,
            caller: Option<PhoneNumber>,
            dialled: Option<PhoneNumber>,
            node_id: NodeId,
            sip_call_id: String,
            flow_id: Option<FlowId>,
            directory_revision: u64,
            forwarded_by: Option<PhoneNumber>,
        },
        /// The subject of a contact that did not start with a call: a digital contact, or a scheduled callback. Follows its
        /// arrival.
        ContactDescribed { contact_id: ContactId, about: About },
        /// A digital contact works on a thread, from one of its messages on.
        ContactThreadAssigned { contact_id: ContactId, thread_id: ThreadId, inbox_id: InboxId, message_number: u64 },
        /// A contact works on a case, and no customer's message has opened it. Its first queue request is in the same record.
        CaseWorkBegun { contact_id: ContactId, reason: CaseWorkReason },
        /// A customer, an agent or a bot wrote a message. Notes, receipts and automatic mail have no such fact.
        ContactMessageAdded {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            channel: Channel,
            thread_id: String,
            message_number: u64,
            author: MessageAuthor,
            agent_id: Option<AgentId>,
            first_reply: bool,
        },
        /// A reply of the contact has not left at once, or has not arrived. The last such fact of a reply holds.
        ContactReplyUpdated {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            thread_id: ThreadId,
            message_number: u64,
            author: MessageAuthor,
            /// The time of its `ContactMessageAdded`.
            written_at: Timestamp,
            /// `Queued`, `Unconfirmed`, `Sent` or `Failed`.
            status: DeliveryStatus,
            /// When the first reply of an agent left the thread, from this one on; `None` while none counts as sent.
            answered_at: Option<Timestamp>,
            /// Whether this change calls for an agent, so that the thread returns to its queue.
            needs_agent: bool,
        },
        /// The customer of a digital contact that has ended is asked for a rating.
        RatingRequested {
            contact_id: ContactId,
            company_id: CompanyId,
            thread_id: ThreadId,
            /// From when the request may be sent. `None` once the customer is asked, which is then a second fact.
            due_at: Option<Timestamp>,
        },
        /// That customer gave a rating for CSAT.
        RatingGiven { contact_id: ContactId, company_id: CompanyId, thread_id: ThreadId, rating: u8 },
        /// The log lacks the contact's first facts. This stands for its arrival, and follows its end.
        ContactRepaired { contact_id: ContactId, company_id: Option<CompanyId>, arrived_at: Timestamp },
        /// The first queue visit of such a contact, of which the log has only the end. Without a `reason` the caller abandoned it.
        QueueVisitRepaired {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            visit: u32,
            entered_at: Timestamp,
            left_at: Timestamp,
            reason: Option<FlowOutReason>,
        },
        /// An agent completes a digital contact without replying to the customer's last message, or to the contact at all.
        /// The end of the contact follows in the same record.
        ContactClosedUnanswered {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            agent_id: AgentId,
            result: CompletionResult,
            /// Whether an agent replied earlier in the contact. The result is then about the last messages only.
            replied: bool,
            /// When the contact's earliest message was received; without a thread, when the contact was opened.
            arrived_at: Timestamp,
        },
        /// The business hours were looked up.
        BusinessHoursChecked { contact_id: ContactId, calendar_id: CalendarId, open: bool },
        /// A leg was answered: media flows on it. The caller's leg has no agent.
        LegAnswered {
            contact_id: ContactId,
            leg_id: LegId,
            party: Party,
            agent_id: Option<AgentId>,
            /// What another node needs to go on with the line.
            dialog: Option<Box<SipDialog>>,
        },
        PromptStarted { contact_id: ContactId, prompt: String },
        /// A prompt ended; `played_ms` is less than its length when it was cut.
        PromptFinished { contact_id: ContactId, prompt: String, played_ms: Millis },
        /// The flow put the contact into a queue: a queue visit begins. Clock start of waiting.
        ContactQueueRequested {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            /// The visit's number within the contact, from 1.
            visit: u32,
            /// Smaller is served first.
            priority: i32,
            /// When the wait began for ranking; never later than the fact.
            enqueued_at: Timestamp,
            required_skills: Vec<Clause>,
            /// Identifies the caller just enough to recognise a repeat caller of the same company.
            caller_digest: Option<CallerDigest>,
            node_id: NodeId,
            /// The agent that the contact belongs to.
            owner: Option<Owner>,
            /// Whether the contact is admitted even to a full queue: the caller was promised a place, or the contact is
            /// returning.
            keeps_place: bool,
            /// Whether the customer is not on the line, and is called when an agent is found.
            caller_absent: bool,
        },
        /// The agent's device alerts (SIP 180). CSTA: Delivered.
        OfferAlerting { contact_id: ContactId, offer_id: OfferId, agent_id: AgentId, leg_id: LegId },
        /// The agent's device refused (SIP 4xx–6xx other than our own cancel).
        OfferDeclined { contact_id: ContactId, offer_id: OfferId, agent_id: AgentId, sip_status: u16 },
        /// The agent did not answer before the offer's deadline. Also called RONA.
        OfferUnanswered { contact_id: ContactId, offer_id: OfferId, agent_id: AgentId, rang_ms: Millis },
        /// The offer could not be carried out: device unreachable, stale token, unknown contact here.
        OfferFailed { contact_id: ContactId, offer_id: OfferId, agent_id: AgentId, reason: OfferFailure },
        /// The offer was taken back before an answer: the caller left, or routing rescinded it.
        OfferWithdrawn { contact_id: ContactId, offer_id: OfferId, agent_id: AgentId, by: Party },
        /// Caller and agent hear each other; closes the queue visit as answered. Talk time starts here. CSTA: Established.
        ContactConnected {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            visit: u32,
            offer_id: OfferId,
            agent_id: AgentId,
            leg_id: LegId,
            waited_ms: Millis,
        },
        /// One party put the other on hold (re-INVITE with sendonly or inactive).
        LegHeld { contact_id: ContactId, leg_id: LegId, by: Party },
        LegRetrieved { contact_id: ContactId, leg_id: LegId, by: Party },
        /// The conversation was cut off at `since`, without a party having left: its node was lost, or a phone went silent.
        /// The interruption lasts until `ConversationResumed` or the end of the conversation.
        ConversationInterrupted {
            contact_id: ContactId,
            /// The offer of the agent that is cut off; `None` for all agents on the line.
            offer_id: Option<OfferId>,
            /// The last sign of life.
            since: Timestamp,
        },
        /// The parties hear each other again.
        ConversationResumed { contact_id: ContactId, offer_id: Option<OfferId> },
        /// Caller and agent no longer hear each other. Talk time ends here.
        ContactDisconnected {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            offer_id: OfferId,
            agent_id: AgentId,
            talked_ms: Millis,
            by: Party,
        },
        /// The agent that has the contact asks for a colleague, while the caller waits. Routing reserves the colleague
        /// as for any offer.
        ConsultationRequested {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            /// The next number after the contact's last visit. The caller is in no queue.
            visit: u32,
            agent_id: AgentId,
            /// `None` asks for any agent of `queue_id`.
            colleague_id: Option<AgentId>,
            /// As of the contact's last visit.
            enqueued_at: Timestamp,
            node_id: NodeId,
            /// Whether the colleague is a supervisor that takes the caller over. The agent talks to the caller until then.
            taken_over: bool,
        },
        /// The colleague answered: the two agents hear each other, and the caller waits.
        ConsultationBegan {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            visit: u32,
            offer_id: OfferId,
            agent_id: AgentId,
            leg_id: LegId,
            rang_ms: Millis,
        },
        /// The colleague did not answer, or left without having talked to the caller.
        ConsultationEnded {
            contact_id: ContactId,
            visit: u32,
            agent_id: Option<AgentId>,
            /// Zero when the colleague did not answer.
            talked_ms: Millis,
            by: Party,
        },
        /// A party that the agent had called is now connected to the caller. A colleague's talk time starts here.
        ContactJoined {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            leg_id: LegId,
            /// `None` for an external number.
            offer_id: Option<OfferId>,
            agent_id: Option<AgentId>,
        },
        /// An agent transferred the caller to a queue, a colleague or an external number.
        ContactTransferred {
            contact_id: ContactId,
            company_id: CompanyId,
            /// The queue from which the agent got the contact.
            queue_id: QueueId,
            agent_id: AgentId,
            to_queue_id: Option<QueueId>,
            to_agent_id: Option<AgentId>,
            to_number: Option<PhoneNumber>,
        },
        /// The caller left while waiting; closes the queue visit.
        ContactAbandoned {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            visit: u32,
            waited_ms: Millis,
        },
        /// The caller pressed a DTMF key that exits the queue.
        KeyPressed { contact_id: ContactId, queue_id: QueueId, visit: u32, key: Key },
        FlowEntered { contact_id: ContactId, company_id: CompanyId, flow_id: FlowId },
        /// The customer rated the contact in an IVR step.
        ContactRated { contact_id: ContactId, company_id: CompanyId, scale: crate::vocabulary::RatingScale, rating: u8 },
        FlowStepTaken {
            contact_id: ContactId,
            company_id: CompanyId,
            flow_id: FlowId,
            step: String,
            /// The step's result: a DTMF key, `open`, or the result of a CRM lookup. Empty when the step has only one outcome.
            outcome: String,
            /// The DTMF digits that the caller entered. Empty if there are none or they are secret.
            digits: String,
            /// The language of the caller's prompts from here on. Empty when unchanged.
            language: String,
            /// Why a CRM lookup failed. Empty for every other outcome.
            failure: String,
        },
        /// A flow step calls a voice bot. Exactly one `BotEnded` follows.
        BotStarted {
            contact_id: ContactId,
            company_id: CompanyId,
            flow_id: Option<FlowId>,
            step: String,
            /// The queue that gets the caller if the bot or the media node fails.
            queue_id: QueueId,
            /// The caller's priority in that queue.
            priority: i32,
            caller_digest: Option<CallerDigest>,
        },
        BotEnded {
            contact_id: ContactId,
            outcome: BotOutcome,
            /// How long caller and bot were connected.
            talked_ms: Millis,
            /// Why the bot failed. Empty for every other outcome.
            failure: String,
        },
        /// An external number is called for the contact, which has left its queue.
        OutsideCalled {
            contact_id: ContactId,
            company_id: CompanyId,
            leg_id: LegId,
            number: PhoneNumber,
            /// Present when the number is an interpreter line.
            interpreter: Option<Box<Interpreter>>,
        },
        OutsideConnected {
            contact_id: ContactId,
            company_id: CompanyId,
            /// The queue it had left.
            queue_id: QueueId,
            /// The visit that led there.
            visit: u32,
            leg_id: LegId,
            rang_ms: Millis,
            /// What another node needs to go on with the line.
            dialog: Option<Box<SipDialog>>,
        },
        /// The number was not reached; the contact goes on.
        OutsideFailed { contact_id: ContactId, leg_id: LegId, reason: CallFailure, rang_ms: Millis },
        OutsideDisconnected {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            visit: u32,
            leg_id: LegId,
            talked_ms: Millis,
            by: Party,
            interpreter: Option<Box<Interpreter>>,
            /// The last part of `talked_ms`, in which the interpreter was in conference with the caller.
            interpreted_ms: Millis,
        },
        /// The caller asked for a callback, and may hang up without losing the place in the queue.
        CallbackPromised {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            /// The visit that it left.
            visit: u32,
            number: PhoneNumber,
            /// The caller's time zone, which determines the permitted calling hours.
            time_zone: String,
            terms: CallbackTerms,
            /// The earliest time of the callback; at once when absent.
            due_at: Option<Timestamp>,
            /// The agent that makes the callback, if one was promised.
            owner: Option<Owner>,
        },
        /// An agent calls a customer, who is the contact's caller. The facts of one attempt of a callback follow.
        CallPlaced { contact_id: ContactId, company_id: CompanyId, queue_id: QueueId, agent_id: AgentId },
        /// The caller's phone is called.
        CallbackBegun {
            contact_id: ContactId,
            leg_id: LegId,
            /// The attempt number, from 1.
            attempt: u32,
        },
        /// The caller was not reached; it is tried again, or the contact ends.
        CallbackFailed { contact_id: ContactId, leg_id: LegId, reason: CallFailure, rang_ms: Millis },
        /// The contact is a campaign's call to a lead. The INVITE is sent only after this fact is in the log.
        AttemptBegun {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            campaign_id: CampaignId,
            lead_id: LeadId,
            attempt_id: AttemptId,
            mode: AttemptMode,
        },
        /// The lead's number answered.
        AttemptAnswered { contact_id: ContactId, attempt_id: AttemptId, rang_ms: Millis },
        /// The lead's number was not reached.
        AttemptFailed {
            contact_id: ContactId,
            attempt_id: AttemptId,
            outcome: AttemptOutcome,
            sip_status: Option<u16>,
            /// From the `Reason` header; zero without one.
            q850_cause: u32,
            /// Whether the trunk signalled ringing or early media.
            rang: bool,
            rang_ms: Millis,
            retry_after_ms: Millis,
        },
        /// The lead answered a progressive or predictive call, and no agent was connected.
        AttemptAbandoned { contact_id: ContactId, attempt_id: AttemptId, cause: AbandonCause },
        OptOutHeard { contact_id: ContactId, attempt_id: AttemptId, campaign_id: CampaignId, lead_id: LeadId },
        /// In an agentless call, a beep or a DTMF digit may correct an earlier verdict.
        AnswerClassified { contact_id: ContactId, answered_by: AnsweredBy },
        /// The campaign's `machine_prompt` is to be played: for this agent, or in place of an agentless call's flow.
        MachineMessageRequested { contact_id: ContactId, agent_id: Option<AgentId> },
        /// An answering machine got that prompt, or else the flow, whole and after its greeting.
        MachineMessageLeft { contact_id: ContactId },
        VoicemailBegun { contact_id: ContactId, company_id: CompanyId },
        /// The caller left a voicemail, which is stored on the media node's disk.
        VoicemailLeft {
            contact_id: ContactId,
            company_id: CompanyId,
            /// The queue that the contact had left; `None` if it never entered one.
            queue_id: Option<QueueId>,
            /// The visit that led there; zero when there was none.
            visit: u32,
            node_id: NodeId,
            recorded_ms: Millis,
            byte_count: u64,
            sha256: String,
        },
        /// A recording of the conversation begins. Audio is stored only after this fact.
        RecordingStarted {
            contact_id: ContactId,
            company_id: CompanyId,
            /// The queue whose rule allows it.
            queue_id: QueueId,
            /// Its number within the contact, from 1.
            recording: u32,
            /// The agent who asked for it, or the system.
            by: Party,
        },
        /// The agent paused the recording: audio is not stored from here on.
        RecordingPaused { contact_id: ContactId, recording: u32 },
        RecordingResumed { contact_id: ContactId, recording: u32 },
        RecordingEnded {
            contact_id: ContactId,
            recording: u32,
            /// Its length. Pauses are silent parts of it.
            recorded_ms: Millis,
            reason: RecordingEnd,
        },
        /// A supervisor began to monitor the conversation, or changed which parties hear the supervisor.
        ListeningBegan {
            contact_id: ContactId,
            company_id: CompanyId,
            /// The supervisor's agent id.
            agent_id: AgentId,
            heard_by: MonitorMode,
        },
        /// The supervisor hung up before the conversation was over.
        ListeningEnded { contact_id: ContactId, agent_id: AgentId },
        /// The audio quality of a leg that has ended.
        LegMeasured {
            contact_id: ContactId,
            company_id: Option<CompanyId>,
            leg_id: LegId,
            party: Party,
            agent_id: Option<AgentId>,
            trunk_id: Option<TrunkId>,
            quality: LegQuality,
        },
        /// The contact left the queue neither answered nor abandoned; closes the queue visit.
        ContactFlowedOut {
            contact_id: ContactId,
            company_id: CompanyId,
            queue_id: QueueId,
            visit: u32,
            waited_ms: Millis,
            reason: FlowOutReason,
        },
        /// The contact is over. Exactly once a contact, its last fact. CSTA: ConnectionCleared.
        ContactEnded {
            contact_id: ContactId,
            company_id: Option<CompanyId>,
            cause: ContactEndCause,
            by: Party,
            /// The final SIP status when the INVITE was never answered.
            sip_status: Option<u16>,
            /// RTP packets received from and sent to the caller.
            rtp_received_count: u64,
            rtp_sent_count: u64,
        },
    }

    each contact_id: ContactId;
}

/// A contact's subject, as its author described it. The message text itself stays in the source system.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct About {
    pub channel: Channel,
    /// Its id in the source system, such as a ticket number. Unique among the company's live contacts.
    pub reference: String,
    /// What an agent reads before taking it.
    pub subject: String,
    pub link: String,
    /// The person or program that opened it.
    pub author: String,
}

/// What opened a contact for work on a case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CaseWorkReason {
    Due,
    SnoozeEnded,
    /// An agent asked for it.
    Requested,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum MessageAuthor {
    Customer,
    Agent,
    Bot,
}

impl MessageAuthor {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Customer => "customer",
            Self::Agent => "agent",
            Self::Bot => "bot",
        }
    }
}

/// What RTP and RTCP say about a leg. Inbound is from the party to the media node.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LegQuality {
    pub codec: String,
    pub encrypted: bool,
    pub duration_ms: Millis,
    pub inbound_expected_count: u64,
    pub inbound_lost_count: u64,
    pub inbound_jitter_ms: Millis,
    pub inbound_peak_loss_basis_points: u32,
    pub outbound_expected_count: u64,
    pub outbound_lost_count: u64,
    pub outbound_jitter_ms: Millis,
    /// Zero when it is not known.
    pub round_trip_ms: Millis,
}

impl LogFact for ContactFact {
    const LOG: LogName = LogName::Contacts;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        self.contact_id().to_string()
    }

    fn contact(&self) -> Option<&ContactId> {
        Some(self.contact_id())
    }
}

impl ContactFact {
    /// The result by which the fact exempts its contact from every term and every price.
    pub fn exemption(&self) -> Option<CompletionResult> {
        match self {
            Self::ContactClosedUnanswered { result, replied: false, .. } if result.excuses() => Some(*result),
            _ => None,
        }
    }

    /// Whether the fact may come after its contact's end. A fold of live contacts must not take it for a new one.
    pub fn may_follow_end(&self) -> bool {
        matches!(
            self,
            Self::ContactReplyUpdated { .. }
                | Self::RatingRequested { .. }
                | Self::RatingGiven { .. }
                | Self::ContactRepaired { .. }
                | Self::QueueVisitRepaired { .. }
        )
    }

    /// Whether the write may be delayed and batched, because no service acts on the fact at once. Facts not listed here are
    /// written at once, which is always safe.
    pub fn may_wait(&self) -> bool {
        matches!(
            self,
            Self::PromptStarted { .. }
                | Self::PromptFinished { .. }
                | Self::KeyPressed { .. }
                | Self::FlowStepTaken { .. }
                | Self::ContactRated { .. }
                | Self::OfferAlerting { .. }
                | Self::LegAnswered { .. }
                | Self::AttemptAnswered { .. }
                | Self::AnswerClassified { .. }
                | Self::LegMeasured { .. }
                | Self::ContactConnected { .. }
                | Self::LegHeld { .. }
                | Self::LegRetrieved { .. }
        )
    }
}
