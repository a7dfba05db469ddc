//! The owner of a cell, with a media node in memory.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use futures::stream::BoxStream;
use parking_lot::Mutex;
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use trunkline_media_api::v1 as media;
use trunkline_media_api::v1::recording_file_service_server::{
    RecordingFileService, RecordingFileServiceServer,
};
use trunkline_media_api::v1::recording_service_server::{RecordingService, RecordingServiceServer};
use trunkline_model::facts::{Company, ContactFact, DirectoryFact};
use trunkline_model::samples::{self, Call};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Party, RecordingEnd, Timestamp};
use trunkline_quality_api::v1 as api;
use trunkline_quality_api::v1::speech_service_server::SpeechService as _;
use trunkline_runtime::grpc;
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::time_prefix;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cell_host::testing::{NOW, TestCluster, until};

use super::super::{SpeechApi, SpeechConfig};
use crate::QualityConfig;
use crate::service::Context;

/// Recordings and their files by company, contact and kind, and the redactions that were asked for.
#[derive(Clone, Default)]
pub struct MediaNode {
    pub files: Arc<Mutex<BTreeMap<FileName, Bytes>>>,
    /// The contact of each file that was asked for.
    pub asked: Arc<Mutex<Vec<String>>>,
    pub redactions: Arc<Mutex<Vec<media::RedactRecordingRequest>>>,
    pub refuses_redactions: Arc<AtomicBool>,
}

type FileName = (String, String, i32);

impl MediaNode {
    fn file(&self, name: &FileName) -> Result<Bytes, Status> {
        self.asked.lock().push(name.1.clone());
        self.files.lock().get(name).cloned().ok_or_else(|| Status::not_found("no such file"))
    }
}

#[tonic::async_trait]
impl RecordingService for MediaNode {
    type GetRecordingStream = BoxStream<'static, Result<media::GetRecordingResponse, Status>>;

    async fn get_recording(
        &self,
        request: Request<media::GetRecordingRequest>,
    ) -> Result<Response<Self::GetRecordingStream>, Status> {
        let it = request.into_inner();
        let part = media::GetRecordingResponse {
            audio: self.file(&(it.company_id, it.contact_id, 0))?,
            ..Default::default()
        };
        Ok(Response::new(Box::pin(futures::stream::iter([Ok(part)]))))
    }
}

#[tonic::async_trait]
impl RecordingFileService for MediaNode {
    async fn store_recording_file(
        &self,
        request: Request<media::StoreRecordingFileRequest>,
    ) -> Result<Response<media::StoreRecordingFileResponse>, Status> {
        let it = request.into_inner();
        self.files.lock().entry((it.company_id, it.contact_id, it.kind)).or_insert(it.content);
        Ok(Response::new(media::StoreRecordingFileResponse {}))
    }

    async fn get_recording_file(
        &self,
        request: Request<media::GetRecordingFileRequest>,
    ) -> Result<Response<media::GetRecordingFileResponse>, Status> {
        let it = request.into_inner();
        Ok(Response::new(media::GetRecordingFileResponse {
            content: self.file(&(it.company_id, it.contact_id, it.kind))?,
        }))
    }

    async fn redact_recording(
        &self,
        request: Request<media::RedactRecordingRequest>,
    ) -> Result<Response<media::RedactRecordingResponse>, Status> {
        if self.refuses_redactions.load(Ordering::Acquire) {
            return Err(Status::internal("the disk is full"));
        }
        self.redactions.lock().push(request.into_inner());
        Ok(Response::new(media::RedactRecordingResponse {}))
    }
}

pub struct World {
    pub media: MediaNode,
    cluster: TestCluster,
}

impl World {
    pub fn new(companies: Vec<Company>) -> Self {
        let (listener, media) = (std::net::TcpListener::bind("127.0.0.1:0").unwrap(), MediaNode::default());
        let mut cluster = TestCluster::new(companies.into_iter().map(DirectoryFact::CompanyDefined));
        let endpoints = &mut cluster.platform.endpoints;
        endpoints.media = listener.local_addr().unwrap().to_string();
        // The media node also stands for agent-state, and refuses its requests at once.
        endpoints.agent_state = vec![endpoints.media.clone()];
        let routes = Routes::new(RecordingServiceServer::new(media.clone()))
            .add_service(RecordingFileServiceServer::new(media.clone()));
        tokio::spawn(async move { grpc::serve(listener, routes, &Health::new(), &Shutdown::new()).await });
        Self { media, cluster }
    }

    /// Replaces the process by one with an empty disk.
    pub async fn start(&mut self, speech: SpeechConfig) -> SpeechApi {
        let config = QualityConfig { speech, ..QualityConfig::default() };
        SpeechApi(self.cluster.start(|platform| Context::new(config, platform)).await)
    }

    /// Changes a company in the second revision of the configuration.
    pub fn redefine(&mut self, company: Company) {
        self.cluster.append(1, [samples::revision(2, 1), DirectoryFact::CompanyDefined(company)]);
    }

    /// A recorded call. `during` are its other facts, each with its time in the recording; `last` hangs up.
    pub fn record(&mut self, call: &Call, stereo: &[u8], during: Vec<(i64, ContactFact)>, last: &Call) {
        let header = b"RIFF\0\0\0\0WAVEfmt \x08\0\0\0\x07\0\x02\0\x40\x1f\0\0data\xff\xff\xff\x7f";
        let name = (call.company_id.to_string(), call.contact_id.to_string(), 0);
        self.media.files.lock().insert(name, [&header[..], stereo].concat().into());
        let (contact_id, recorded_ms) = (call.contact_id.clone(), Millis(stereo.len() as i64 / 16));
        let started = ContactFact::RecordingStarted {
            contact_id: contact_id.clone(),
            company_id: call.company_id.clone(),
            queue_id: call.queue_id.clone(),
            recording: 1,
            by: Party::System,
        };
        let ended =
            ContactFact::RecordingEnded { contact_id, recording: 1, recorded_ms, reason: RecordingEnd::Over };
        let first = [call.arrived(), call.requested(), call.connected(), started].map(|it| (0, it));
        let end = [ended, last.disconnected(), last.ended(ContactEndCause::Completed)]
            .map(|it| (recorded_ms.0, it));
        for (at_ms, fact) in first.into_iter().chain(during).chain(end) {
            self.cluster.append(NOW.0 - 600_000 + at_ms, [fact]);
        }
    }
}

/// A call that arrived `nth` seconds into the last hour.
pub fn call(nth: i64) -> Call {
    samples::call(&format!("{}{:016}", time_prefix(Timestamp(NOW.0 - 3_600_000 + 1_000 * nth)), 0))
}

impl SpeechApi {
    /// What is known of a call, once it is analysed and its transcript is in a state.
    pub async fn speech(&self, call: &Call, state: api::TranscriptState) -> api::GetCallTranscriptResponse {
        let request = api::GetCallTranscriptRequest {
            company_id: call.company_id.to_string(),
            contact_id: call.contact_id.to_string(),
            recording: 0,
        };
        until(async || {
            let answer = self.get_call_transcript(Request::new(request.clone())).await.ok()?.into_inner();
            Some(answer).filter(|it| it.analysis.is_some() && it.state() == state)
        })
        .await
    }

    /// Aurora's report, once it counts so many analysed recordings and transcripts.
    pub async fn report(&self, counts: (u32, u32)) -> api::GetSpeechReportResponse {
        let request = api::GetSpeechReportRequest {
            company_id: "cmp_aurora".to_owned(),
            from_ms: NOW.0 - 3_600_000,
            to_ms: 0,
        };
        until(async || {
            let answer = self.get_speech_report(Request::new(request.clone())).await.ok()?.into_inner();
            Some(answer).filter(|it| (it.analysed_count, it.transcribed_count) == counts)
        })
        .await
    }

    /// The answer to a search, once the index is complete.
    pub async fn search(
        &self,
        company_id: &str,
        query: &str,
        page_token: &str,
    ) -> api::SearchTranscriptsResponse {
        let request = api::SearchTranscriptsRequest {
            company_id: company_id.to_owned(),
            query: query.to_owned(),
            page_token: page_token.to_owned(),
            ..Default::default()
        };
        until(async || {
            let answer = self.search_transcripts(Request::new(request.clone())).await.unwrap().into_inner();
            Some(answer).filter(|it| !it.incomplete)
        })
        .await
    }
}
