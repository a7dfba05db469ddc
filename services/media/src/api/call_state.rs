//! The state of an agent's live call, as the API has it.

use tokio::sync::watch;
use tonic::Status;
use trunkline_media_api::v1 as api;
use trunkline_media_rules::{CallPhase, CallRole, ConsultationPhase, ConsultationView, RecordingAction};
use trunkline_model::facts::{AnsweredBy, InterpreterLine};
use trunkline_model::vocabulary::{AgentId, MonitorMode};
use trunkline_proto::contacts::v1::{self as wire, Listening};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use crate::api::offers::id;
use crate::node::agent_calls::{AgentCalls, CallSnapshot};

/// The agent's newest call on this node: one that it monitors, or one that it takes part in.
pub(super) fn newest_call(
    calls: &AgentCalls,
    agent_id: &str,
    monitored: bool,
) -> Result<watch::Receiver<CallSnapshot>, Status> {
    let agent_id: AgentId = id(agent_id)?;
    let newest = calls.find(&agent_id, |it| it.monitors() == monitored).pop();
    newest
        .map(|it| it.state)
        .ok_or_else(|| status_of(RejectionKind::NotFound, "NO_CALL", format!("{agent_id} has no such call")))
}

pub(super) fn agent_call(
    CallSnapshot { contact_id, call, muted, can_answer, interpreter_lines }: &CallSnapshot,
) -> api::AgentCall {
    let (role, heard_by) = match call.role {
        CallRole::Agent | CallRole::Colleague => (api::CallRole::Agent, Listening::Unspecified),
        CallRole::Consulted => (api::CallRole::Consulted, Listening::Unspecified),
        CallRole::Supervisor(MonitorMode::Silent) => (api::CallRole::Supervisor, Listening::Silent),
        CallRole::Supervisor(MonitorMode::ToAgent) => (api::CallRole::Supervisor, Listening::ToAgent),
        CallRole::Supervisor(MonitorMode::ToBoth) => (api::CallRole::Supervisor, Listening::ToBoth),
    };
    let (phase, reconnect_until_ms) = match call.phase {
        CallPhase::Ringing => (api::CallPhase::Ringing, 0),
        CallPhase::Dialling => (api::CallPhase::Dialing, 0),
        CallPhase::Talking => (api::CallPhase::Talking, 0),
        CallPhase::Reconnecting(until) => (api::CallPhase::Reconnecting, until.0),
    };
    let recording = match call.recording_paused {
        None => api::CallRecording::Unspecified,
        Some(false) => api::CallRecording::Running,
        Some(true) => api::CallRecording::Paused,
    };
    let actions = call.recording_actions.iter().map(|action| match action {
        RecordingAction::Begin => api::RecordingAction::Begin,
        RecordingAction::Pause => api::RecordingAction::Pause,
        RecordingAction::Resume => api::RecordingAction::Resume,
        RecordingAction::End => api::RecordingAction::End,
    });
    let answered_by = match call.answered_by {
        None => wire::AnsweredBy::Unspecified,
        Some(AnsweredBy::Person) => wire::AnsweredBy::Person,
        Some(AnsweredBy::Machine) => wire::AnsweredBy::Machine,
        Some(AnsweredBy::Unknown) => wire::AnsweredBy::Unknown,
    };
    api::AgentCall {
        contact_id: contact_id.to_string(),
        internal: call.role == CallRole::Colleague,
        phase: phase.into(),
        role: role.into(),
        since_ms: call.since.map_or(0, |since| since.0),
        answerable: *can_answer,
        muted: *muted,
        held: call.held,
        held_by_phone: call.held_by_phone,
        held_by_caller: call.held_by_caller,
        reconnect_until_ms,
        other_agent_id: text(call.other_agent_id.as_ref()),
        consultation: call.consultation.as_ref().map(consultation),
        recording: recording.into(),
        recording_actions: actions.map(i32::from).collect(),
        heard_by: heard_by.into(),
        answered_by: answered_by.into(),
        message_available: call.message_available,
        interpreter_lines: interpreter_lines.iter().map(interpreter_line).collect(),
    }
}

fn interpreter_line(it: &InterpreterLine) -> api::CallInterpreterLine {
    let languages = it.languages.iter().map(|it| it.language.clone()).collect();
    api::CallInterpreterLine { line_id: it.line_id.to_string(), name: it.name.clone(), languages }
}

fn consultation(it: &ConsultationView) -> api::CallConsultation {
    let phase = match it.phase {
        ConsultationPhase::Ringing => api::ConsultationPhase::Ringing,
        ConsultationPhase::Talking => api::ConsultationPhase::Talking,
        ConsultationPhase::Held => api::ConsultationPhase::Held,
        ConsultationPhase::Conference => api::ConsultationPhase::Conference,
    };
    api::CallConsultation {
        phase: phase.into(),
        agent_id: text(it.agent_id.as_ref()),
        queue_id: text(it.queue_id.as_ref()),
        number: it.number.as_ref().map(|number| number.reveal().to_owned()).unwrap_or_default(),
        since_ms: it.since.0,
        interpreter_line_id: text(it.interpreter.as_ref().map(|it| &it.line_id)),
        interpreter_language: text(it.interpreter.as_ref().map(|it| &it.language)),
        sending_digits: it.sending_digits,
    }
}

fn text(id: Option<&impl ToString>) -> String {
    id.map(ToString::to_string).unwrap_or_default()
}
