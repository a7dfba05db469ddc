//! Serves recordings to the gateway.

use std::pin::Pin;
use std::sync::Arc;

use futures::Stream;
use tokio::sync::mpsc;
use tonic::{Request, Response, Status};
use tracing::error;
use trunkline_model::vocabulary::{CompanyId, ContactId};
use trunkline_proto::media::v1::recording_service_server::RecordingService;
use trunkline_proto::media::v1::{GetRecordingRequest, GetRecordingResponse};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::encryption::DecryptingReader;
use super::store::RecordingName;
use crate::api::offers::id;
use crate::node::Node;

/// How many parts may wait for the client.
const PART_COUNT_MAX: usize = 4;

/// Answers `trunkline.media.v1.RecordingService`.
pub(crate) struct RecordingApi(pub Arc<Node>);

fn unreadable() -> Status {
    status_of(RejectionKind::Unavailable, "RECORDING_UNREADABLE", "the recording cannot be read now")
}

#[tonic::async_trait]
impl RecordingService for RecordingApi {
    type GetRecordingStream = Pin<Box<dyn Stream<Item = Result<GetRecordingResponse, Status>> + Send>>;

    /// Another company's recording and a missing one get the same answer: not found.
    async fn get_recording(
        &self,
        request: Request<GetRecordingRequest>,
    ) -> Result<Response<Self::GetRecordingStream>, Status> {
        let GetRecordingRequest { company_id, contact_id, recording } = request.into_inner();
        let (company_id, contact_id): (CompanyId, ContactId) = (id(&company_id)?, id(&contact_id)?);
        let recording = recording.max(1);
        let name = RecordingName::new(&company_id, &contact_id, recording);
        let found = self.0.recordings.get(&name).await.map_err(|error| {
            error!(%name, %error, "could not read a recording");
            unreadable()
        })?;
        let file = found.ok_or_else(|| {
            status_of(
                RejectionKind::NotFound,
                "UNKNOWN_RECORDING",
                "there is no such recording, or no longer",
            )
        })?;
        let key = self.0.recordings.key(&name);
        let (sender, receiver) = mpsc::channel(PART_COUNT_MAX);
        tokio::task::spawn_blocking(move || {
            let Some(mut opened) = DecryptingReader::new(&file, &key) else {
                error!(%name, "a file on the shelf is no recording");
                let _ = sender.blocking_send(Err(unreadable()));
                return;
            };
            let first = GetRecordingResponse {
                audio: opened.header().into(),
                content_type: "audio/wav".to_owned(),
                file_name: format!("{contact_id}-{recording}.wav"),
                byte_count: opened.file_len() as u64,
            };
            let mut part = Some(Ok(first));
            while let Some(next) = part {
                let failed = next.is_err();
                if sender.blocking_send(next).is_err() || failed {
                    return;
                }
                part = opened.next_part().map(|audio| match audio {
                    Ok(audio) => Ok(GetRecordingResponse { audio: audio.into(), ..Default::default() }),
                    Err(_) => {
                        error!(%name, "a recording is damaged, or has another key");
                        Err(unreadable())
                    }
                });
            }
        });
        let parts = futures::stream::unfold(receiver, |mut receiver| async move {
            receiver.recv().await.map(|part| (part, receiver))
        });
        Ok(Response::new(Box::pin(parts)))
    }
}
