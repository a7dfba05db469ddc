//! Serves call recordings and voicemail to the gateway.

use std::pin::Pin;

use futures::Stream;
use tokio::sync::mpsc;
use tonic::{Request, Response, Status};
use tracing::error;
use trunkline_media_api::v1::recording_service_server::RecordingService;
use trunkline_media_api::v1::voicemail_service_server::VoicemailService;
use trunkline_media_api::v1::{
    GetRecordingRequest, GetRecordingResponse, GetVoicemailRequest, GetVoicemailResponse,
};
use trunkline_model::vocabulary::{CompanyId, ContactId, IdError};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_keys::KeyStore;

use super::encryption::DecryptingReader;
use super::store::{RecordingName, RecordingStore};
use super::voicemail::VoicemailFile;
use crate::wire::wav;

/// How many parts may wait for the client.
const PART_COUNT_MAX: usize = 4;

/// Answers `RecordingService`, `RecordingFileService` and `VoicemailService` of `trunkline.media.v1`.
pub(crate) struct RecordingApi(pub RecordingStore, pub KeyStore);

impl RecordingApi {
    /// Whether a contact is erased. Its files may take some seconds longer to go.
    pub(super) fn is_erased(&self, company_id: &CompanyId, contact_id: &ContactId) -> bool {
        self.1.is_erased(
            company_id.as_str(),
            contact_id.as_str(),
            time_of(contact_id.as_str()).unwrap_or_default(),
        )
    }
}

pub(super) fn ids(company_id: &str, contact_id: &str) -> Result<(CompanyId, ContactId), Status> {
    let malformed =
        |error: IdError| status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string());
    Ok((CompanyId::parse(company_id).map_err(malformed)?, ContactId::parse(contact_id).map_err(malformed)?))
}

pub(super) fn unreadable() -> Status {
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
        let (company_id, contact_id) = ids(&company_id, &contact_id)?;
        let recording = recording.max(1);
        let name = RecordingName::new(&company_id, &contact_id, recording);
        let found = self.0.get(&name).await.map_err(|error| {
            error!(%name, %error, "could not read a recording");
            unreadable()
        })?;
        let file = found.filter(|_| !self.is_erased(&company_id, &contact_id)).ok_or_else(|| {
            status_of(
                RejectionKind::NotFound,
                "UNKNOWN_RECORDING",
                "there is no such recording, or no longer",
            )
        })?;
        let key = self.0.key(&name);
        let (sender, receiver) = mpsc::channel(PART_COUNT_MAX);
        tokio::task::spawn_blocking(move || {
            let Some(mut opened) = DecryptingReader::new(&file, &key) else {
                error!(%name, "a file in the store is no recording");
                let _ = sender.blocking_send(Err(unreadable()));
                return;
            };
            let first = GetRecordingResponse {
                audio: wav::ulaw_stereo_header(u32::try_from(opened.byte_count).unwrap_or(u32::MAX))
                    .to_vec()
                    .into(),
                content_type: "audio/wav".to_owned(),
                file_name: format!("{contact_id}-{recording}.wav"),
                byte_count: (wav::STEREO_HEADER_LEN + opened.byte_count) as u64,
            };
            let mut part = Some(Ok(first));
            while let Some(next) = part {
                let failed = next.is_err();
                if sender.blocking_send(next).is_err() || failed {
                    return;
                }
                part = opened.next().map(|audio| match audio {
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

#[tonic::async_trait]
impl VoicemailService for RecordingApi {
    /// Another company's message and a missing one get the same answer: not found.
    async fn get_voicemail(
        &self,
        request: Request<GetVoicemailRequest>,
    ) -> Result<Response<GetVoicemailResponse>, Status> {
        let GetVoicemailRequest { company_id, contact_id } = request.into_inner();
        let (company_id, contact_id) = ids(&company_id, &contact_id)?;
        let found = VoicemailFile::read(&self.0, &company_id, &contact_id).await.map_err(|error| {
            error!(%contact_id, %error, "could not read a voicemail");
            status_of(RejectionKind::Unavailable, "DISK_UNREADABLE", "the message cannot be read now")
        })?;
        let VoicemailFile { voicemail, wav } =
            found.filter(|_| !self.is_erased(&company_id, &contact_id)).ok_or_else(|| {
                status_of(
                    RejectionKind::NotFound,
                    "UNKNOWN_VOICEMAIL",
                    "there is no such message, or no longer",
                )
            })?;
        Ok(Response::new(GetVoicemailResponse {
            audio: wav.into(),
            content_type: "audio/wav".to_owned(),
            byte_count: voicemail.byte_count,
            sha256: voicemail.sha256,
            recorded_ms: voicemail.recorded_ms.0,
        }))
    }
}
