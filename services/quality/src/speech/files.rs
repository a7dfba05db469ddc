//! The client of the media nodes, which keep recordings and the files beside them.

use std::time::Duration;

use bytes::Bytes;
use prost::Message;
use tonic::{Code, Status, Streaming};
use trunkline_media_api::v1::recording_file_service_client::RecordingFileServiceClient;
use trunkline_media_api::v1::recording_service_client::RecordingServiceClient;
use trunkline_media_api::v1::{self as api, RecordingFileKind};
use trunkline_quality_api::v1::{SpeechAnalysis, Transcript};
use trunkline_quality_rules::speech::RecordingKey;
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::{OwnerClient, addresses};
use trunkline_runtime_host::platform::Platform;

/// How long a node may take to read or rewrite a recording, which has up to 230 MB.
const AUDIO_TIME_MAX: Duration = Duration::from_secs(120);

pub(super) struct RecordingFiles(OwnerClient);

impl RecordingFiles {
    pub fn new(platform: &Platform) -> Self {
        let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
        let nodes = OwnerClient::new(
            Identity::Media,
            "media",
            addresses(&platform.endpoints.media),
            Some(agent_state),
            AUDIO_TIME_MAX,
        );
        // With one cell, the client would ask only the node of this process. Any node may have a recording.
        nodes.expect_cells(2);
        Self(nodes)
    }

    /// A recording as a WAV file.
    pub async fn audio(&self, key: &RecordingKey) -> Result<Bytes, Status> {
        let file = self.0.ask_until_found(AUDIO_TIME_MAX, |channel, _| async {
            let mut parts =
                RecordingServiceClient::new(channel).get_recording(audio_request(key)).await?.into_inner();
            let mut file = Vec::new();
            while let Some(part) = parts.message().await? {
                file.extend_from_slice(&part.audio);
            }
            Ok(tonic::Response::new(Bytes::from(file)))
        });
        file.await
    }

    /// The parts of that file, as they come.
    pub async fn open(&self, key: &RecordingKey) -> Result<Streaming<api::GetRecordingResponse>, Status> {
        let opened = self.0.ask_until_found(REQUEST_TIME_MAX, |channel, _| async {
            RecordingServiceClient::new(channel).get_recording(audio_request(key)).await
        });
        opened.await
    }

    /// A file beside a recording; `None` when there is none.
    pub async fn get<T: Message + Default>(
        &self,
        key: &RecordingKey,
        kind: RecordingFileKind,
    ) -> Result<Option<T>, Status> {
        let answer = self.0.ask_until_found(REQUEST_TIME_MAX, |channel, _| async {
            RecordingFileServiceClient::new(channel).get_recording_file(file_request(key, kind)).await
        });
        found(answer.await)?.map(decode).transpose()
    }

    /// The analysis of a recording, and its transcript if there is one. Both come from one node, so that a node that is away is
    /// not taken for a missing transcript: that is NOT_FOUND.
    pub async fn analysis_and_transcript(
        &self,
        key: &RecordingKey,
    ) -> Result<(SpeechAnalysis, Option<Transcript>), Status> {
        let answer = self.0.ask_until_found(REQUEST_TIME_MAX, |channel, _| async {
            let mut node = RecordingFileServiceClient::new(channel);
            let analysis = node.get_recording_file(file_request(key, RecordingFileKind::Analysis)).await?;
            let transcript = node.get_recording_file(file_request(key, RecordingFileKind::Transcript)).await;
            Ok(tonic::Response::new((
                analysis.into_inner(),
                found(transcript)?.map(tonic::Response::into_inner),
            )))
        });
        let (analysis, transcript) = answer.await?;
        Ok((decode(analysis)?, transcript.map(decode).transpose()?))
    }

    pub async fn store(
        &self,
        key: &RecordingKey,
        kind: RecordingFileKind,
        content: Vec<u8>,
    ) -> Result<(), Status> {
        let request = api::StoreRecordingFileRequest {
            company_id: key.company_id.to_string(),
            contact_id: key.contact_id.to_string(),
            recording: key.recording,
            kind: kind.into(),
            content: content.into(),
        };
        let answer = self.0.ask_until_found(AUDIO_TIME_MAX, |channel, _| async {
            RecordingFileServiceClient::new(channel).store_recording_file(request.clone()).await
        });
        answer.await.map(drop)
    }

    pub async fn redact(
        &self,
        key: &RecordingKey,
        spans: Vec<api::AudioSpan>,
        original_kept: bool,
    ) -> Result<(), Status> {
        let request = api::RedactRecordingRequest {
            company_id: key.company_id.to_string(),
            contact_id: key.contact_id.to_string(),
            recording: key.recording,
            spans,
            original_kept,
        };
        let answer = self.0.ask_until_found(AUDIO_TIME_MAX, |channel, _| async {
            RecordingFileServiceClient::new(channel).redact_recording(request.clone()).await
        });
        answer.await.map(drop)
    }
}

fn audio_request(key: &RecordingKey) -> api::GetRecordingRequest {
    api::GetRecordingRequest {
        company_id: key.company_id.to_string(),
        contact_id: key.contact_id.to_string(),
        recording: key.recording,
    }
}

fn file_request(key: &RecordingKey, kind: RecordingFileKind) -> api::GetRecordingFileRequest {
    api::GetRecordingFileRequest {
        company_id: key.company_id.to_string(),
        contact_id: key.contact_id.to_string(),
        recording: key.recording,
        kind: kind.into(),
    }
}

fn found<T>(answer: Result<T, Status>) -> Result<Option<T>, Status> {
    match answer {
        Err(status) if status.code() == Code::NotFound => Ok(None),
        answer => answer.map(Some),
    }
}

fn decode<T: Message + Default>(file: api::GetRecordingFileResponse) -> Result<T, Status> {
    T::decode(file.content).map_err(|error| Status::data_loss(error.to_string()))
}
