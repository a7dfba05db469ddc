//! The call control API for desks: dial, answer, hold, mute, DTMF, transfer, consult, conference, record and monitor.

use std::sync::Arc;

use futures::StreamExt;
use tonic::codegen::BoxStream;
use tonic::{Request, Response, Status};
use trunkline_media_api::v1 as api;
use trunkline_media_api::v1::call_service_server::CallService;
use trunkline_media_rules::{
    CallControl, CallFor, DialRefusal, InterpreterRequest, RecordingAction, Target, queues_to_call_for,
};
use trunkline_model::vocabulary::{AgentId, Key, MonitorMode, PhoneNumber};
use trunkline_proto::contacts::v1 as wire;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry;

use crate::api::access_codes::dial_string;
use crate::api::call_state::{agent_call, newest_call};
use crate::api::contacts::{about, command, not_opened, refused, text};
use crate::api::offers::id;
use crate::intake::outbound::{self, NotPlaced, OutboundCall};
use crate::node::Node;
use crate::node::inbox::{CallMessage, LegControl};

const DIGIT_COUNT_MAX: usize = 32;

pub(crate) struct CallApi(pub Arc<Node>);

impl CallApi {
    async fn control(&self, contact_id: &str, agent_id: &str, it: CallControl) -> Result<(), Status> {
        let agent_id = id(agent_id)?;
        command(&self.0, contact_id, |reply| CallMessage::Control { agent_id, command: it, reply }).await
    }

    async fn control_leg(&self, contact_id: &str, agent_id: &str, it: LegControl) -> Result<(), Status> {
        let agent_id = id(agent_id)?;
        command(&self.0, contact_id, |reply| CallMessage::LegControl { agent_id, command: it, reply }).await
    }
}

fn target(queue_id: &str, agent_id: &str, number: &str) -> Result<Target, Status> {
    match (queue_id, agent_id, number) {
        (queue_id, "", "") if !queue_id.is_empty() => id(queue_id).map(Target::Queue),
        ("", agent_id, "") if !agent_id.is_empty() => id(agent_id).map(Target::Agent),
        ("", "", number) if !number.is_empty() => {
            let number = PhoneNumber::parse(number).map_err(|why| refused("BAD_NUMBER", why.to_string()))?;
            Ok(Target::Number(number))
        }
        ("", "", "") => Err(refused("NO_TARGET", "the request names no target")),
        _ => Err(refused("TWO_TARGETS", "the request names more than one target")),
    }
}

fn digits(text: &str) -> Result<Vec<Key>, Status> {
    let keys: Option<Vec<Key>> =
        text.chars().take(DIGIT_COUNT_MAX + 1).map(|it| it.to_string().parse().ok()).collect();
    keys.filter(|keys| (1..=DIGIT_COUNT_MAX).contains(&keys.len())).ok_or_else(|| {
        refused("BAD_DIGITS", format!("digits: expected 1 to {DIGIT_COUNT_MAX} of 0-9, *, # and A-D"))
    })
}

fn not_placed(why: NotPlaced) -> Status {
    let (kind, code) = match &why {
        NotPlaced::NotOpened(why) => return not_opened(why),
        NotPlaced::Refused(DialRefusal::Denied(why)) => (RejectionKind::FailedPrecondition, why.code()),
        NotPlaced::Refused(DialRefusal::NoQueue) => (RejectionKind::InvalidArgument, "UNKNOWN_QUEUE"),
        NotPlaced::Refused(DialRefusal::SeveralCompanies) => (RejectionKind::InvalidArgument, "NO_QUEUE"),
        NotPlaced::Refused(DialRefusal::NotReady) => (RejectionKind::FailedPrecondition, "NOT_READY"),
        NotPlaced::Refused(DialRefusal::NoPhone(_)) => (RejectionKind::FailedPrecondition, "NOT_REACHABLE"),
        NotPlaced::Refused(DialRefusal::Busy(_)) => (RejectionKind::FailedPrecondition, "BUSY"),
        NotPlaced::Refused(DialRefusal::OwnNumber) => (RejectionKind::InvalidArgument, "SAME_AGENT"),
    };
    status_of(kind, code, why.to_string())
}

#[tonic::async_trait]
impl CallService for CallApi {
    type WatchCallStream = BoxStream<api::WatchCallResponse>;

    async fn place_call(
        &self,
        request: Request<api::PlaceCallRequest>,
    ) -> Result<Response<api::PlaceCallResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        let agent_id: AgentId = id(&it.agent_id)?;
        let queue = if it.queue_id.is_empty() { CallFor::Unnamed } else { CallFor::Queue(id(&it.queue_id)?) };
        let about = about(it.reference, it.subject, String::new(), it.agent_id)?;
        let target = target("", &it.to_agent_id, &it.to_number)?;
        let agent = outbound::dial_party(&self.0, &agent_id).await;
        let call = OutboundCall {
            target,
            queue: &queue,
            about,
            customer_requested: it.customer_requested,
            phone: None,
            traceparent: &traceparent,
        };
        let placed = outbound::place(&self.0, &agent, call).await.map_err(not_placed)?;
        Ok(Response::new(api::PlaceCallResponse {
            contact_id: placed.map(|it| it.to_string()).unwrap_or_default(),
        }))
    }

    async fn list_call_queues(
        &self,
        request: Request<api::ListCallQueuesRequest>,
    ) -> Result<Response<api::ListCallQueuesResponse>, Status> {
        let agent_id: AgentId = id(&request.get_ref().agent_id)?;
        let directory = self.0.directory.read();
        let queues = queues_to_call_for(&directory, &agent_id, self.0.now());
        let queue_ids = queues.iter().map(|queue| queue.queue_id.to_string()).collect();
        Ok(Response::new(api::ListCallQueuesResponse { queue_ids }))
    }

    async fn get_call(
        &self,
        request: Request<api::GetCallRequest>,
    ) -> Result<Response<api::GetCallResponse>, Status> {
        let state = newest_call(&self.0.agent_calls, &request.get_ref().agent_id, false)?;
        let call = Some(agent_call(&state.borrow()));
        Ok(Response::new(api::GetCallResponse { call }))
    }

    async fn watch_call(
        &self,
        request: Request<api::WatchCallRequest>,
    ) -> Result<Response<Self::WatchCallStream>, Status> {
        let mut state = newest_call(&self.0.agent_calls, &request.get_ref().agent_id, false)?;
        state.mark_changed();
        let changes = futures::stream::unfold(state, |mut state| async move {
            state.changed().await.ok()?;
            let call = Some(agent_call(&state.borrow_and_update()));
            Some((Ok(api::WatchCallResponse { call }), state))
        });
        Ok(Response::new(changes.boxed()))
    }

    async fn get_listening(
        &self,
        request: Request<api::GetListeningRequest>,
    ) -> Result<Response<api::GetListeningResponse>, Status> {
        let state = newest_call(&self.0.agent_calls, &request.get_ref().agent_id, true)?;
        let call = Some(agent_call(&state.borrow()));
        Ok(Response::new(api::GetListeningResponse { call }))
    }

    async fn answer_call(
        &self,
        request: Request<api::AnswerCallRequest>,
    ) -> Result<Response<api::AnswerCallResponse>, Status> {
        let it = request.into_inner();
        self.control_leg(&it.contact_id, &it.agent_id, LegControl::Answer).await?;
        Ok(Response::new(api::AnswerCallResponse {}))
    }

    async fn mute_call(
        &self,
        request: Request<api::MuteCallRequest>,
    ) -> Result<Response<api::MuteCallResponse>, Status> {
        let it = request.into_inner();
        self.control_leg(&it.contact_id, &it.agent_id, LegControl::Mute(it.muted)).await?;
        Ok(Response::new(api::MuteCallResponse {}))
    }

    async fn send_dtmf(
        &self,
        request: Request<api::SendDtmfRequest>,
    ) -> Result<Response<api::SendDtmfResponse>, Status> {
        let it = request.into_inner();
        self.control_leg(&it.contact_id, &it.agent_id, LegControl::SendDtmf(digits(&it.digits)?)).await?;
        Ok(Response::new(api::SendDtmfResponse {}))
    }

    async fn hold_call(
        &self,
        request: Request<api::HoldCallRequest>,
    ) -> Result<Response<api::HoldCallResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::Hold(true)).await?;
        Ok(Response::new(api::HoldCallResponse {}))
    }

    async fn retrieve_call(
        &self,
        request: Request<api::RetrieveCallRequest>,
    ) -> Result<Response<api::RetrieveCallResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::Hold(false)).await?;
        Ok(Response::new(api::RetrieveCallResponse {}))
    }

    async fn hang_up_call(
        &self,
        request: Request<api::HangUpCallRequest>,
    ) -> Result<Response<api::HangUpCallResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::HangUp).await?;
        Ok(Response::new(api::HangUpCallResponse {}))
    }

    async fn leave_message(
        &self,
        request: Request<api::LeaveMessageRequest>,
    ) -> Result<Response<api::LeaveMessageResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::LeaveMessage).await?;
        Ok(Response::new(api::LeaveMessageResponse {}))
    }

    async fn transfer_call(
        &self,
        request: Request<api::TransferCallRequest>,
    ) -> Result<Response<api::TransferCallResponse>, Status> {
        let it = request.into_inner();
        let (target, note) =
            (target(&it.to_queue_id, &it.to_agent_id, &it.to_number)?, text("note", it.note, 0, 200)?);
        self.control(&it.contact_id, &it.agent_id, CallControl::Transfer { target, note }).await?;
        Ok(Response::new(api::TransferCallResponse {}))
    }

    async fn consult_call(
        &self,
        request: Request<api::ConsultCallRequest>,
    ) -> Result<Response<api::ConsultCallResponse>, Status> {
        let it = request.into_inner();
        let target = target(&it.to_queue_id, &it.to_agent_id, &it.to_number)?;
        self.control(&it.contact_id, &it.agent_id, CallControl::Consult(target)).await?;
        Ok(Response::new(api::ConsultCallResponse {}))
    }

    async fn call_interpreter(
        &self,
        request: Request<api::CallInterpreterRequest>,
    ) -> Result<Response<api::CallInterpreterResponse>, Status> {
        let it = request.into_inner();
        let line_id = id(&it.interpreter_line_id)?;
        let digits = dial_string(&self.0, &line_id, &it.language).await;
        let request = InterpreterRequest { line_id, language: it.language, digits };
        let command = CallControl::CallInterpreter(Box::new(request));
        self.control(&it.contact_id, &it.agent_id, command).await?;
        Ok(Response::new(api::CallInterpreterResponse {}))
    }

    async fn swap_call(
        &self,
        request: Request<api::SwapCallRequest>,
    ) -> Result<Response<api::SwapCallResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::Swap).await?;
        Ok(Response::new(api::SwapCallResponse {}))
    }

    async fn join_call(
        &self,
        request: Request<api::JoinCallRequest>,
    ) -> Result<Response<api::JoinCallResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::Conference).await?;
        Ok(Response::new(api::JoinCallResponse {}))
    }

    async fn hand_over_call(
        &self,
        request: Request<api::HandOverCallRequest>,
    ) -> Result<Response<api::HandOverCallResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::CompleteTransfer).await?;
        Ok(Response::new(api::HandOverCallResponse {}))
    }

    async fn resume_call(
        &self,
        request: Request<api::ResumeCallRequest>,
    ) -> Result<Response<api::ResumeCallResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::CancelConsultation).await?;
        Ok(Response::new(api::ResumeCallResponse {}))
    }

    async fn record_call(
        &self,
        request: Request<api::RecordCallRequest>,
    ) -> Result<Response<api::RecordCallResponse>, Status> {
        let it = request.into_inner();
        let action = match it.action() {
            api::RecordingAction::Begin => RecordingAction::Begin,
            api::RecordingAction::Pause => RecordingAction::Pause,
            api::RecordingAction::Resume => RecordingAction::Resume,
            api::RecordingAction::End => RecordingAction::End,
            api::RecordingAction::Unspecified => {
                return Err(refused("NO_ACTION", "the request names no action"));
            }
        };
        self.control(&it.contact_id, &it.agent_id, CallControl::Record(action)).await?;
        Ok(Response::new(api::RecordCallResponse {}))
    }

    async fn listen_to_call(
        &self,
        request: Request<api::ListenToCallRequest>,
    ) -> Result<Response<api::ListenToCallResponse>, Status> {
        let it = request.into_inner();
        let mode = match wire::Listening::try_from(it.heard_by) {
            Ok(wire::Listening::Unspecified | wire::Listening::Silent) => MonitorMode::Silent,
            Ok(wire::Listening::ToAgent) => MonitorMode::ToAgent,
            Ok(wire::Listening::ToBoth) => MonitorMode::ToBoth,
            Err(_) => return Err(refused("NO_ACTION", "heard_by is not one of its words")),
        };
        self.control(&it.contact_id, &it.agent_id, CallControl::Monitor(mode)).await?;
        Ok(Response::new(api::ListenToCallResponse {}))
    }

    async fn stop_listening(
        &self,
        request: Request<api::StopListeningRequest>,
    ) -> Result<Response<api::StopListeningResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::StopMonitoring).await?;
        Ok(Response::new(api::StopListeningResponse {}))
    }

    async fn take_over_call(
        &self,
        request: Request<api::TakeOverCallRequest>,
    ) -> Result<Response<api::TakeOverCallResponse>, Status> {
        let it = request.into_inner();
        self.control(&it.contact_id, &it.agent_id, CallControl::TakeOver).await?;
        Ok(Response::new(api::TakeOverCallResponse {}))
    }
}
