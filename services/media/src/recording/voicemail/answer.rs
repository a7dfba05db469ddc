//! Serves voicemail to the gateway.

use std::sync::Arc;

use tonic::{Request, Response, Status};
use tracing::error;
use trunkline_model::vocabulary::{CompanyId, ContactId, IdError};
use trunkline_proto::media::v1::voicemail_service_server::VoicemailService;
use trunkline_proto::media::v1::{GetVoicemailRequest, GetVoicemailResponse};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::file::{on_disk, read};
use crate::node::Node;

/// Answers `trunkline.media.v1.VoicemailService`.
pub(crate) struct VoicemailApi(pub Arc<Node>);

fn bad_id(error: IdError) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string())
}

#[tonic::async_trait]
impl VoicemailService for VoicemailApi {
    /// Another company's message and a missing one get the same answer: not found.
    async fn get_voicemail(
        &self,
        request: Request<GetVoicemailRequest>,
    ) -> Result<Response<GetVoicemailResponse>, Status> {
        let GetVoicemailRequest { company_id, contact_id } = request.into_inner();
        let company_id = CompanyId::parse(&company_id).map_err(bad_id)?;
        let contact_id = ContactId::parse(&contact_id).map_err(bad_id)?;
        let path = self.0.voicemail_path(&contact_id);
        let found = on_disk(move || read(&path, &company_id)).await.map_err(|error| {
            error!(%contact_id, %error, "could not read a caller's message");
            status_of(RejectionKind::Unavailable, "DISK_UNREADABLE", "the message cannot be read now")
        })?;
        let (voicemail, audio) = found.ok_or_else(|| {
            status_of(RejectionKind::NotFound, "UNKNOWN_VOICEMAIL", "this node has no such message")
        })?;
        Ok(Response::new(GetVoicemailResponse {
            audio: audio.into(),
            content_type: "audio/wav".to_owned(),
            byte_count: voicemail.byte_count,
            sha256: voicemail.sha256,
            recorded_ms: voicemail.recorded_ms.0,
        }))
    }
}
