//! The call control API for agents' desktops: dial, transfer, consult and conference.

use std::sync::Arc;

use tokio::sync::oneshot;
use tonic::{Request, Response, Status};
use trunkline_media_rules::{CallFor, DialRefusal, RecordingWish, Target, queues_to_call_for};
use trunkline_model::vocabulary::{AgentId, ContactId, MonitorMode, PhoneNumber};
use trunkline_proto::agent_state::v1::{AgentActivity, ListAgentsRequest};
use trunkline_proto::contacts::v1 as wire;
use trunkline_proto::media::v1 as api;
use trunkline_proto::media::v1::call_service_server::CallService;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry;

use crate::api::contacts::{about, not_done, not_opened, refused, text};
use crate::api::offers::{gone, id};
use crate::call::message::{CallControl, CallMessage, NotDone};
use crate::intake::colleagues;
use crate::intake::opening::CallPlacement;
use crate::intake::outbound::{NotPlaced, Presence, call_customer};
use crate::node::Node;

/// Answers `trunkline.media.v1.CallService`.
pub(crate) struct CallApi(pub Arc<Node>);

impl CallApi {
    async fn handle(&self, contact_id: &str, agent_id: &str, handling: CallControl) -> Result<(), Status> {
        let (contact_id, agent_id): (ContactId, AgentId) = (id(contact_id)?, id(agent_id)?);
        let contact = self.0.contact(&contact_id).ok_or_else(|| gone(&contact_id))?;
        let done = handling.to(agent_id, &contact).await.ok_or_else(|| gone(&contact_id))?;
        done.map_err(|why| not_done(&contact_id, why))
    }
}

impl CallApi {
    /// Whether agent-state can reserve an agent for a call. When it does not answer, it decides later.
    async fn ready(&self, agent_id: String) -> bool {
        let request = ListAgentsRequest { stale_ok: true, agent_ids: vec![agent_id] };
        match self.0.agent_state.list_agents(request).await {
            Ok(listed) => listed.agents.iter().any(|it| it.activity() == AgentActivity::Ready),
            Err(_) => true,
        }
    }
}

/// The one target that a request names.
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

fn not_placed(why: NotPlaced) -> Status {
    let (kind, code) = match &why {
        NotPlaced::NotOpened(why) => return not_opened(why),
        NotPlaced::Refused(DialRefusal::NotAllowed) => {
            (RejectionKind::FailedPrecondition, "NUMBER_NOT_ALLOWED")
        }
        NotPlaced::Refused(DialRefusal::NoQueue) => (RejectionKind::InvalidArgument, "UNKNOWN_QUEUE"),
        NotPlaced::Refused(DialRefusal::SeveralCompanies) => (RejectionKind::InvalidArgument, "NO_QUEUE"),
        NotPlaced::NotReady => (RejectionKind::FailedPrecondition, "NOT_READY"),
        NotPlaced::NoPhone(_) => (RejectionKind::FailedPrecondition, "NOT_REACHABLE"),
        NotPlaced::Busy(_) => (RejectionKind::FailedPrecondition, "BUSY"),
        NotPlaced::OwnNumber => (RejectionKind::InvalidArgument, "SAME_AGENT"),
    };
    status_of(kind, code, why.to_string())
}

#[tonic::async_trait]
impl CallService for CallApi {
    async fn place_call(
        &self,
        request: Request<api::PlaceCallRequest>,
    ) -> Result<Response<api::PlaceCallResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        let agent_id: AgentId = id(&it.agent_id)?;
        let named = if it.queue_id.is_empty() { CallFor::Unnamed } else { CallFor::Queue(id(&it.queue_id)?) };
        let about = about(it.reference, it.subject, String::new(), it.agent_id)?;
        let (node, from) = (&self.0, CallPlacement::AtDesk);
        let placed = match target("", &it.to_agent_id, &it.to_number)? {
            Target::Queue(_) => Err(NotPlaced::OwnNumber),
            Target::Agent(colleague_id) => {
                colleagues::call(node, &agent_id, &colleague_id, from).await.map(|()| None)
            }
            Target::Number(_) if node.presence(&agent_id).await == Presence::SignedOut => {
                Err(NotPlaced::NotReady)
            }
            Target::Number(number) => {
                call_customer(node, &agent_id, (number, &named), about, from, &traceparent).await.map(Some)
            }
        };
        let contact_id = placed.map_err(not_placed)?.map(|it| it.to_string()).unwrap_or_default();
        Ok(Response::new(api::PlaceCallResponse { contact_id }))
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

    async fn transfer_call(
        &self,
        request: Request<api::TransferCallRequest>,
    ) -> Result<Response<api::TransferCallResponse>, Status> {
        let api::TransferCallRequest { contact_id, agent_id, to_queue_id, to_agent_id, to_number, note } =
            request.into_inner();
        let (target, note) = (target(&to_queue_id, &to_agent_id, &to_number)?, text("note", note, 0, 200)?);
        self.handle(&contact_id, &agent_id, CallControl::Transfer { target, note }).await?;
        Ok(Response::new(api::TransferCallResponse {}))
    }

    async fn consult_call(
        &self,
        request: Request<api::ConsultCallRequest>,
    ) -> Result<Response<api::ConsultCallResponse>, Status> {
        let api::ConsultCallRequest { contact_id, agent_id, to_agent_id, to_number } = request.into_inner();
        let target = target("", &to_agent_id, &to_number)?;
        self.handle(&contact_id, &agent_id, CallControl::Consult(target)).await?;
        Ok(Response::new(api::ConsultCallResponse {}))
    }

    async fn join_call(
        &self,
        request: Request<api::JoinCallRequest>,
    ) -> Result<Response<api::JoinCallResponse>, Status> {
        let api::JoinCallRequest { contact_id, agent_id } = request.into_inner();
        self.handle(&contact_id, &agent_id, CallControl::Join).await?;
        Ok(Response::new(api::JoinCallResponse {}))
    }

    async fn hand_over_call(
        &self,
        request: Request<api::HandOverCallRequest>,
    ) -> Result<Response<api::HandOverCallResponse>, Status> {
        let api::HandOverCallRequest { contact_id, agent_id } = request.into_inner();
        self.handle(&contact_id, &agent_id, CallControl::HandOver).await?;
        Ok(Response::new(api::HandOverCallResponse {}))
    }

    async fn record_call(
        &self,
        request: Request<api::RecordCallRequest>,
    ) -> Result<Response<api::RecordCallResponse>, Status> {
        let api::RecordCallRequest { contact_id, agent_id, action } = request.into_inner();
        let wish = match api::RecordingAction::try_from(action) {
            Ok(api::RecordingAction::Begin) => RecordingWish::Begin,
            Ok(api::RecordingAction::Pause) => RecordingWish::Pause,
            Ok(api::RecordingAction::Resume) => RecordingWish::Resume,
            Ok(api::RecordingAction::End) => RecordingWish::End,
            Ok(api::RecordingAction::Unspecified) | Err(_) => {
                return Err(refused("NO_ACTION", "the request names no action"));
            }
        };
        self.handle(&contact_id, &agent_id, CallControl::Record(wish)).await?;
        Ok(Response::new(api::RecordCallResponse {}))
    }

    async fn listen_to_call(
        &self,
        request: Request<api::ListenToCallRequest>,
    ) -> Result<Response<api::ListenToCallResponse>, Status> {
        let api::ListenToCallRequest { contact_id, agent_id, heard_by } = request.into_inner();
        let (contact_id, agent_id): (ContactId, AgentId) = (id(&contact_id)?, id(&agent_id)?);
        let heard_by = match wire::Listening::try_from(heard_by) {
            Ok(wire::Listening::Unspecified | wire::Listening::Silent) => MonitorMode::Silent,
            Ok(wire::Listening::ToAgent) => MonitorMode::ToAgent,
            Ok(wire::Listening::ToBoth) => MonitorMode::ToBoth,
            Err(_) => return Err(refused("NO_ACTION", "heard_by is not one of its words")),
        };
        let contact = self.0.contact(&contact_id).ok_or_else(|| gone(&contact_id))?;
        let (reply, answer) = oneshot::channel();
        let sent = contact.send(CallMessage::Listen { agent_id, heard_by, reply }).await;
        let done = sent.is_ok().then_some(answer).ok_or_else(|| gone(&contact_id))?.await;
        done.map_err(|_| gone(&contact_id))?.map_err(|why| not_done(&contact_id, why))?;
        Ok(Response::new(api::ListenToCallResponse {}))
    }

    async fn take_over_call(
        &self,
        request: Request<api::TakeOverCallRequest>,
    ) -> Result<Response<api::TakeOverCallResponse>, Status> {
        let api::TakeOverCallRequest { contact_id, agent_id } = request.into_inner();
        let (contact_id, supervisor_id): (ContactId, AgentId) = (id(&contact_id)?, id(&agent_id)?);
        let contact = self.0.contact(&contact_id).ok_or_else(|| gone(&contact_id))?;
        if !self.ready(agent_id).await {
            let why = "can be taken over only by a supervisor that is ready for calls";
            return Err(not_done(&contact_id, NotDone::Refused("NOT_READY", why)));
        }
        let (reply, answer) = oneshot::channel();
        let sent = contact.send(CallMessage::TakeCaller { supervisor_id, reply }).await;
        let done = sent.is_ok().then_some(answer).ok_or_else(|| gone(&contact_id))?.await;
        done.map_err(|_| gone(&contact_id))?.map_err(|why| not_done(&contact_id, why))?;
        Ok(Response::new(api::TakeOverCallResponse {}))
    }

    async fn resume_call(
        &self,
        request: Request<api::ResumeCallRequest>,
    ) -> Result<Response<api::ResumeCallResponse>, Status> {
        let api::ResumeCallRequest { contact_id, agent_id } = request.into_inner();
        self.handle(&contact_id, &agent_id, CallControl::Resume).await?;
        Ok(Response::new(api::ResumeCallResponse {}))
    }
}
