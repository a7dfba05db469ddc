//! `OwnContactService`. Media and channels answer as they do for any listener, and this cuts their answers to the agent's part.

use futures::stream::BoxStream;
use tonic::{Code, Request, Response, Status};
use trunkline_channels_api::v1::{Customer, GetTranscriptRequest, Thread, ThreadState};
use trunkline_model::vocabulary::Timestamp;
use trunkline_quality_api::v1::own_contact_service_server::OwnContactService;
use trunkline_quality_api::v1::*;
use trunkline_quality_rules::evaluations::Evaluation;
use trunkline_quality_rules::{Rejection, contact};

use super::evaluations::UNKNOWN;
use super::{refused, views};
use crate::api::QualityApi;
use crate::port::Port;
use crate::speech::own_recordings;

impl QualityApi {
    /// An agent's released evaluation. The refusal does not tell which companies exist.
    async fn own_evaluation(
        &self,
        agent_id: &str,
        company_id: &str,
        contact_id: &str,
        evaluation_id: &str,
    ) -> Result<(Port, Evaluation), Status> {
        match self.named_evaluation(company_id, contact_id, evaluation_id).await {
            Ok((port, it)) if it.released() && it.agent_id.as_str() == agent_id => Ok((port, it)),
            Err(status) if status.code() != Code::NotFound => Err(status),
            _ => Err(refused(UNKNOWN)),
        }
    }
}

#[tonic::async_trait]
impl OwnContactService for QualityApi {
    type GetOwnRecordingStream = BoxStream<'static, Result<GetOwnRecordingResponse, Status>>;

    async fn get_own_call(
        &self,
        request: Request<GetOwnCallRequest>,
    ) -> Result<Response<GetOwnCallResponse>, Status> {
        let GetOwnCallRequest { agent_id, company_id, contact_id, evaluation_id } = request.into_inner();
        let (port, it) = self.own_evaluation(&agent_id, &company_id, &contact_id, &evaluation_id).await?;
        let (_, recording_count) = views::sources(&port, it.contact_id.clone()).await?;
        let mut recordings = Vec::new();
        for recording in 1..=recording_count {
            recordings.extend(own_recordings::part(&port, &it, recording).await?);
        }
        Ok(Response::new(GetOwnCallResponse { recordings }))
    }

    async fn get_own_recording(
        &self,
        request: Request<GetOwnRecordingRequest>,
    ) -> Result<Response<Self::GetOwnRecordingStream>, Status> {
        let GetOwnRecordingRequest { agent_id, company_id, contact_id, evaluation_id, recording } =
            request.into_inner();
        let (port, it) = self.own_evaluation(&agent_id, &company_id, &contact_id, &evaluation_id).await?;
        let part = own_recordings::part(&port, &it, recording.max(1)).await?;
        let part = part.ok_or_else(|| refused(Rejection::Unknown("recording")))?;
        Ok(Response::new(Box::pin(own_recordings::audio(&port, &it, &part)).await?))
    }

    async fn get_own_transcript(
        &self,
        request: Request<GetOwnTranscriptRequest>,
    ) -> Result<Response<GetOwnTranscriptResponse>, Status> {
        let GetOwnTranscriptRequest { agent_id, company_id, contact_id, evaluation_id, after_number } =
            request.into_inner();
        let (port, it) = self.own_evaluation(&agent_id, &company_id, &contact_id, &evaluation_id).await?;
        let Evaluation { agent_id, contact_id: evaluated, .. } = it;
        let found = port.read(move |rows| contact(rows, &evaluated)).await?;
        let found = found.and_then(|it| Some((it.message_numbers?.0, it)));
        let (first_number, summary) = found.ok_or_else(|| refused(Rejection::Unknown("thread")))?;
        let after_number = after_number.max(first_number.saturating_sub(1));
        let request = GetTranscriptRequest { company_id, contact_id, after_number };
        let page = port.transcript_page(&request).await?;
        let (message_count, mut messages) = (page.messages.len(), page.messages);
        messages.retain(|it| summary.message_seen_by(&agent_id, it.number, Timestamp(it.added_at_ms)));
        let truncated = page.truncated && messages.len() == message_count;
        Ok(Response::new(GetOwnTranscriptResponse { thread: page.thread.map(heading), messages, truncated }))
    }
}

/// The rest of a thread tells of its other contacts.
fn heading(thread: Thread) -> Thread {
    Thread {
        state: if thread.state() == ThreadState::Erased { thread.state } else { 0 },
        customer: thread.customer.map(|it| Customer {
            name: it.name,
            address: it.address,
            ..Customer::default()
        }),
        inbox_kind: thread.inbox_kind,
        ..Thread::default()
    }
}
