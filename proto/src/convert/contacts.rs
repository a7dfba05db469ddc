//! Converts the facts of the contacts log.

use trunkline_model::facts::{
    AbandonCause, About, AnsweredBy, AttemptMode, AttemptOutcome, BotOutcome, CallFailure, CompletionResult,
    ContactFact, FlowOutReason, Interpreter, LegQuality, MessageAuthor, OfferFailure, SipDialog,
};
use trunkline_model::vocabulary::{ContactEndCause, MonitorMode, Owner, Party, RecordingEnd};

use super::plan::plain;
use super::{DecodeError, Field};
use crate::contacts::v1 as wire;

facts! {
    ContactFact as contact_fact, body Contacts, schema version 19 by version_of;
    ContactArrived { contact_id, company_id, caller, dialled, node_id, sip_call_id, flow_id, directory_revision, forwarded_by }
    ContactDescribed { contact_id, about }
    ContactThreadAssigned { contact_id, thread_id, inbox_id, message_number }
    CaseWorkBegun { contact_id, reason }
    ContactMessageAdded {
        contact_id, company_id, queue_id, channel, thread_id, message_number, author, agent_id, first_reply
    }
    ContactReplyUpdated {
        contact_id, company_id, queue_id, thread_id, message_number, author, status, needs_agent
        | written_at as written_at_ms
        ; answered_at as answered_at_ms
    }
    RatingRequested { contact_id, company_id, thread_id | due_at as due_at_ms }
    RatingGiven { contact_id, company_id, thread_id | rating as rating_number }
    ContactRepaired { contact_id, company_id | arrived_at as arrived_at_ms }
    QueueVisitRepaired {
        contact_id, company_id, queue_id, visit, reason
        | entered_at as entered_at_ms, left_at as left_at_ms
    }
    ContactClosedUnanswered { contact_id, company_id, queue_id, agent_id, result, replied | arrived_at as arrived_at_ms }
    BusinessHoursChecked { contact_id, calendar_id, open }
    LegAnswered { contact_id, leg_id, party, agent_id, dialog }
    PromptStarted { contact_id, prompt }
    PromptFinished { contact_id, prompt, played_ms }
    ContactQueueRequested {
        contact_id, company_id, queue_id, visit, priority, required_skills, caller_digest, node_id, owner, keeps_place,
        caller_absent
        | enqueued_at as enqueued_at_ms
    }
    OfferAlerting { contact_id, offer_id, agent_id, leg_id }
    OfferDeclined { contact_id, offer_id, agent_id, sip_status }
    OfferUnanswered { contact_id, offer_id, agent_id, rang_ms }
    OfferFailed { contact_id, offer_id, agent_id, reason }
    OfferWithdrawn { contact_id, offer_id, agent_id, by }
    ContactConnected { contact_id, company_id, queue_id, visit, offer_id, agent_id, leg_id, waited_ms }
    LegHeld { contact_id, leg_id, by }
    LegRetrieved { contact_id, leg_id, by }
    ConversationInterrupted { contact_id, offer_id | since as since_ms }
    ConversationResumed { contact_id, offer_id }
    ContactDisconnected { contact_id, company_id, queue_id, offer_id, agent_id, talked_ms, by }
    ContactAbandoned { contact_id, company_id, queue_id, visit, waited_ms }
    ContactFlowedOut { contact_id, company_id, queue_id, visit, waited_ms, reason }
    ConsultationRequested {
        contact_id, company_id, queue_id, visit, agent_id, colleague_id, node_id, taken_over | enqueued_at as enqueued_at_ms
    }
    ConsultationBegan { contact_id, company_id, queue_id, visit, offer_id, agent_id, leg_id, rang_ms }
    ConsultationEnded { contact_id, visit, agent_id, talked_ms, by }
    ContactJoined { contact_id, company_id, queue_id, leg_id, offer_id, agent_id }
    ContactTransferred { contact_id, company_id, queue_id, agent_id, to_queue_id, to_agent_id, to_number }
    KeyPressed { contact_id, queue_id, visit, key }
    FlowEntered { contact_id, company_id, flow_id }
    ContactRated { contact_id, company_id, scale | rating as rating_number }
    FlowStepTaken { contact_id, company_id, flow_id, step, outcome, digits, language, failure }
    BotStarted { contact_id, company_id, flow_id, step, queue_id, priority, caller_digest }
    BotEnded { contact_id, outcome, talked_ms, failure }
    OutsideCalled { contact_id, company_id, leg_id, number, interpreter }
    OutsideConnected { contact_id, company_id, queue_id, visit, leg_id, rang_ms, dialog }
    OutsideFailed { contact_id, leg_id, reason, rang_ms }
    OutsideDisconnected { contact_id, company_id, queue_id, visit, leg_id, talked_ms, by, interpreter, interpreted_ms }
    CallbackPromised {
        contact_id, company_id, queue_id, visit, number, time_zone, terms, owner
        ; due_at as due_at_ms
    }
    CallPlaced { contact_id, company_id, queue_id, agent_id }
    CallbackBegun { contact_id, leg_id | attempt as attempt_count }
    CallbackFailed { contact_id, leg_id, reason, rang_ms }
    AttemptBegun { contact_id, company_id, queue_id, campaign_id, lead_id, attempt_id, mode }
    AttemptAnswered { contact_id, attempt_id, rang_ms }
    AttemptFailed { contact_id, attempt_id, outcome, sip_status, q850_cause, rang, rang_ms, retry_after_ms }
    AttemptAbandoned { contact_id, attempt_id, cause }
    OptOutHeard { contact_id, attempt_id, campaign_id, lead_id }
    AnswerClassified { contact_id, answered_by }
    MachineMessageRequested { contact_id, agent_id }
    MachineMessageLeft { contact_id }
    VoicemailBegun { contact_id, company_id }
    VoicemailLeft { contact_id, company_id, queue_id, visit, node_id, recorded_ms, byte_count, sha256 }
    RecordingStarted { contact_id, company_id, queue_id, recording, by }
    RecordingPaused { contact_id, recording }
    RecordingResumed { contact_id, recording }
    RecordingEnded { contact_id, recording, recorded_ms, reason }
    ListeningBegan { contact_id, company_id, agent_id, heard_by }
    ListeningEnded { contact_id, agent_id }
    LegMeasured { contact_id, company_id, leg_id, party, agent_id, trunk_id, quality }
    ContactEnded { contact_id, company_id, cause, by, sip_status, rtp_received_count, rtp_sent_count }
}

/// Version 2: what an agent must be able to do has levels and alternatives, and contacts overflow. Version 3: queues are drained,
/// and contacts leave when no agent serves them, or at a DTMF digit, for a callback or an external number. Version 4: contacts are
/// digital, or arranged for a time, and have owners; a reader before it would give them to any free agent. Callers leave messages.
/// Version 5: callbacks are called off. Version 6: agents consult others and transfer callers. A reader before it would count one
/// agent where two work. Numbers are as trunks sent them when their country is not known. Version 7: conversations are recorded. A
/// reader before it would let a recording go on for ever. Version 8: callers take IVR steps, agents call customers, and the start of
/// a voicemail is a fact. A reader before it does not know those facts. Version 9: the audio quality of legs is measured, and agents
/// consult queues. A reader before it would refuse a consultation without a colleague.
/// Version 10: digital contacts have messages, and personal values are sealed. A reader before it knows neither.
/// Version 11: campaigns call leads. A reader before it does not know those facts.
/// Version 11: calls overflow to a client's centre. A reader before it does not know that reason.
/// Version 12: conversations are interrupted and resumed. A reader before it does not know those facts.
/// Version 12: digital contacts are closed unanswered. A reader before it does not know that fact.
/// Version 13: replies are updated. A reader before it does not know that fact.
/// Version 14: answering machines are detected, and get messages. A reader before it does not know those facts.
/// Version 15: contacts work on cases. A reader before it does not know that fact.
/// Version 16: digital contacts are rated. A reader before it does not know those facts.
/// Version 17: callers talk to voice bots. A reader before it does not know those facts.
/// Version 18: agents call interpreters. A reader before it would bill their time as that of any external number.
/// Version 19: contacts are repaired. A reader before it does not know those facts.
fn version_of(fact: &ContactFact) -> u32 {
    match fact {
        ContactFact::ContactRepaired { .. } | ContactFact::QueueVisitRepaired { .. } => 19,
        ContactFact::OutsideCalled { interpreter: Some(_), .. }
        | ContactFact::OutsideDisconnected { interpreter: Some(_), .. } => 18,
        ContactFact::BotStarted { .. } | ContactFact::BotEnded { .. } => 17,
        ContactFact::RatingRequested { .. } | ContactFact::RatingGiven { .. } => 16,
        ContactFact::CaseWorkBegun { .. } => 15,
        ContactFact::AnswerClassified { .. }
        | ContactFact::MachineMessageRequested { .. }
        | ContactFact::MachineMessageLeft { .. } => 14,
        ContactFact::ContactReplyUpdated { .. } => 13,
        ContactFact::ContactClosedUnanswered { .. } => 12,
        ContactFact::ConversationInterrupted { .. } | ContactFact::ConversationResumed { .. } => 12,
        ContactFact::AttemptBegun { .. }
        | ContactFact::AttemptAnswered { .. }
        | ContactFact::AttemptFailed { .. }
        | ContactFact::AttemptAbandoned { .. }
        | ContactFact::OptOutHeard { .. } => 11,
        ContactFact::ContactFlowedOut { reason: FlowOutReason::ClientCentre, .. } => 11,
        ContactFact::ContactRated { .. } => 11,
        _ if fact.has_sealed_value() => 10,
        ContactFact::ContactMessageAdded { .. } => 10,
        ContactFact::LegMeasured { .. } => 9,
        ContactFact::ConsultationRequested { colleague_id: None, .. }
        | ContactFact::ConsultationEnded { agent_id: None, .. } => 9,
        ContactFact::ContactThreadAssigned { .. } => 10,
        ContactFact::FlowStepTaken { .. }
        | ContactFact::VoicemailBegun { .. }
        | ContactFact::CallPlaced { .. } => 8,
        ContactFact::RecordingStarted { .. }
        | ContactFact::RecordingPaused { .. }
        | ContactFact::RecordingResumed { .. }
        | ContactFact::RecordingEnded { .. }
        | ContactFact::ListeningBegan { .. }
        | ContactFact::ListeningEnded { .. } => 7,
        ContactFact::ContactArrived { caller: Some(number), .. }
        | ContactFact::CallbackPromised { number, .. }
            if !number.is_e164() =>
        {
            6
        }
        ContactFact::ConsultationRequested { .. }
        | ContactFact::ConsultationBegan { .. }
        | ContactFact::ConsultationEnded { .. }
        | ContactFact::ContactJoined { .. }
        | ContactFact::ContactTransferred { .. } => 6,
        ContactFact::ContactDescribed { .. }
        | ContactFact::VoicemailLeft { .. }
        | ContactFact::ContactQueueRequested { owner: Some(_), .. }
        | ContactFact::CallbackPromised { due_at: Some(_), .. }
        | ContactFact::CallbackPromised { owner: Some(_), .. } => 4,
        ContactFact::ContactQueueRequested { required_skills, .. } if !plain(required_skills) => 2,
        ContactFact::ContactFlowedOut { reason, .. } => match reason {
            FlowOutReason::QueueDrained
            | FlowOutReason::NobodyCan
            | FlowOutReason::NobodyReady
            | FlowOutReason::ExitKey
            | FlowOutReason::CallbackPromised
            | FlowOutReason::CallbackBegun
            | FlowOutReason::CallbackFailed => 3,
            FlowOutReason::CalledOff => 5,
            FlowOutReason::Overflowed => 2,
            _ => 1,
        },
        ContactFact::ContactEnded { cause: ContactEndCause::CalledOff, .. } => 5,
        ContactFact::KeyPressed { .. }
        | ContactFact::FlowEntered { .. }
        | ContactFact::OutsideCalled { .. }
        | ContactFact::OutsideConnected { .. }
        | ContactFact::OutsideFailed { .. }
        | ContactFact::OutsideDisconnected { .. }
        | ContactFact::CallbackPromised { .. }
        | ContactFact::CallbackBegun { .. }
        | ContactFact::CallbackFailed { .. }
        | ContactFact::ContactEnded { cause: ContactEndCause::NotReached, .. }
        | ContactFact::ContactEnded { by: Party::Outside, .. } => 3,
        _ => 1,
    }
}

message!(About { channel, reference, subject, link, author });
message!(LegQuality {
    codec,
    encrypted,
    duration_ms,
    inbound_expected_count,
    inbound_lost_count,
    inbound_jitter_ms,
    inbound_peak_loss_basis_points,
    outbound_expected_count,
    outbound_lost_count,
    outbound_jitter_ms,
    round_trip_ms
});
message!(Owner { agent_id | until as until_ms });

optional!(Owner);

message!(SipDialog {
    call_id,
    local,
    remote,
    remote_target,
    route_set,
    cseq,
    peer,
    transport,
    behind_nat,
    session_id,
    payload_type,
    withheld
});

// Written under every version: an older reader ignores it and merely takes no calls over.
optional_boxed!(SipDialog);
message!(Interpreter { line_id, language, passed_on });
optional_boxed!(Interpreter);

values!(MessageAuthor as crate::common::v1::MessageAuthor [Customer, Agent, Bot]);
values!(CompletionResult as crate::common::v1::CompletionResult [Unanswered, NoAnswerNeeded, Spam]);
values!(Party as wire::Party [Caller, Agent, System, Outside]);
values!(ContactEndCause as wire::ContactEndCause [
    Completed, Abandoned, LeftInFlow, Closed, Blocked, UnknownNumber, Overloaded, FlowedOut, MediaLost, Drained,
    SignallingFailed, NotReached, CalledOff
]);
values!(OfferFailure as wire::OfferFailure [
    DeviceUnreachable, ReservationRefused, ContactGone, MediaFailed, NodeLost
]);
impl Field for Option<FlowOutReason> {
    type Wire = i32;

    fn to_wire(&self) -> i32 {
        self.as_ref().map_or(0, Field::to_wire)
    }

    fn from_wire(wire: i32, field: &'static str) -> Result<Self, DecodeError> {
        (wire != 0).then(|| Field::from_wire(wire, field)).transpose()
    }
}

values!(FlowOutReason as wire::FlowOutReason [
    QueueFull, NobodySignedIn, WaitedTooLong, MediaLost, Drained, Overflowed, QueueDrained, NobodyCan,
    NobodyReady, ExitKey, CallbackPromised, CallbackBegun, CallbackFailed, CalledOff, ClientCentre
]);
values!(MonitorMode as wire::Listening [Silent, ToAgent, ToBoth]);
values!(RecordingEnd as wire::RecordingEnd [Over, Stopped, Cut, MediaLost]);
values!(CallFailure as wire::CallFailure [Busy, Unanswered, Refused, Unreachable, TakenBack]);
values!(AttemptMode as wire::AttemptMode [Agentless, Preview, Progressive, Predictive]);
values!(AttemptOutcome as wire::AttemptOutcome [
    Busy, Unanswered, WrongNumber, Declined, Unwanted, Blocked, Failed, Cancelled
]);
values!(BotOutcome as wire::BotOutcome [Resolved, HandedOver, ZeroOut, Silence, TimeLimit, Failed, HungUp]);
values!(AnsweredBy as wire::AnsweredBy [Person, Machine, Unknown]);
values!(AbandonCause as wire::AbandonCause [NoAgent, HungUp, AgentLost, NodeStopped]);

/// Decodes the mode of an attempt.
///
/// # Errors
/// When it is zero or not known.
pub fn read_attempt_mode(number: i32) -> Result<AttemptMode, DecodeError> {
    Field::from_wire(number, "mode")
}

/// Decodes the result in a request to complete a contact; `None` for zero.
///
/// # Errors
/// When it is not known.
pub fn read_completion_result(number: i32) -> Result<Option<CompletionResult>, DecodeError> {
    (number != 0).then(|| Field::from_wire(number, "result")).transpose()
}

/// Why a contact leaves its queue, as a number in a message.
pub fn flow_out_reason(reason: FlowOutReason) -> i32 {
    reason.to_wire()
}

pub fn about(about: &About) -> Option<wire::About> {
    about.to_wire()
}

/// Decodes a contact's subject.
///
/// # Errors
/// When its channel is not known.
pub fn read_about(wire: wire::About) -> Result<About, DecodeError> {
    Field::from_wire(Some(wire), "about")
}
