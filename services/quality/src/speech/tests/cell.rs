//! The owner of a cell, with a media node in memory.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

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
use trunkline_model::facts::{Company, ContactFact, DirectoryFact, Outcome};
use trunkline_model::samples::{self, Call, FactRecorder};
use trunkline_model::vocabulary::{Cell, ContactEndCause, Epoch, Millis, Party, RecordingEnd, Timestamp};
use trunkline_quality_api::v1 as api;
use trunkline_quality_api::v1::speech_service_server::SpeechService as _;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::{IdGenerator, time_prefix};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::lease::{ExpiryPolicy, Tenure};
use trunkline_runtime_host::owner::Grant;
use trunkline_runtime_host::platform::{Endpoints, Platform};
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions};
use trunkline_schemas::DESCRIPTOR;

use super::super::{SpeechApi, SpeechConfig};
use crate::QualityConfig;
use crate::service::{Cells, Context};

/// The time at which the clock stands. Calls begin in the hour before.
const NOW: Timestamp = Timestamp(1_800_000_000_000);

/// Recordings and their files by company, contact and kind, and the redactions that were asked for.
#[derive(Clone, Default)]
pub struct MediaNode {
    files: Arc<Mutex<BTreeMap<FileName, Bytes>>>,
    pub redactions: Arc<Mutex<Vec<media::RedactRecordingRequest>>>,
}

type FileName = (String, String, i32);

impl MediaNode {
    fn file(&self, name: &FileName) -> Result<Bytes, Status> {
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
        self.redactions.lock().push(request.into_inner());
        Ok(Response::new(media::RedactRecordingResponse {}))
    }
}

pub struct World {
    pub media: MediaNode,
    platform: Platform,
    contacts: (FactWriter<ContactFact>, FactRecorder),
    directory: (FactWriter<DirectoryFact>, FactRecorder),
    epoch: u64,
    dir: tempfile::TempDir,
}

/// A process that owns the cell until it is dropped.
pub struct Process {
    pub cells: Cells,
    pub api: SpeechApi,
    shutdown: Shutdown,
}

impl Drop for Process {
    fn drop(&mut self) {
        self.shutdown.begin();
    }
}

impl World {
    pub async fn new() -> Self {
        let (dir, media) = (tempfile::tempdir().unwrap(), MediaNode::default());
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let routes = Routes::new(RecordingServiceServer::new(media.clone()))
            .add_service(RecordingFileServiceServer::new(media.clone()));
        tokio::spawn(async move { grpc::serve(listener, routes, &Health::new(), &Shutdown::new()).await });
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), "test", 1)).unwrap();
        let clock = Clock::manual(NOW).0;
        let mint = IdGenerator::system(clock.clone());
        let platform = Platform {
            // The media node also stands for agent-state, and refuses its requests at once.
            endpoints: Endpoints {
                agent_state: vec![address.clone()],
                media: address,
                ..Endpoints::default()
            },
            ..Platform::new(Arc::new(log), clock, mint, dir.path(), DESCRIPTOR)
        };
        let (writer, _) = FactWriter::open(&platform.log, Cell(0), "media/nod_n", Epoch(1)).await.unwrap();
        let (directory, _) = FactWriter::open(&platform.log, Cell(0), "directory/0", Epoch(1)).await.unwrap();
        Self {
            media,
            platform,
            contacts: (writer, FactRecorder::default()),
            directory: (directory, FactRecorder::default()),
            epoch: 0,
            dir,
        }
    }

    /// Starts a process with an empty disk.
    pub async fn start(&mut self, speech: SpeechConfig, companies: Vec<Company>) -> Process {
        self.epoch += 1;
        let platform = Platform {
            data_dir: self.dir.path().join(self.epoch.to_string()),
            health: Health::new(),
            ..self.platform.clone()
        };
        let (epoch, until) = (Epoch(self.epoch), NOW + Millis(1_000));
        let grant = Grant {
            epoch,
            previous_renewed_at: None,
            tenure: Tenure::new("quality/0", epoch, &platform.clock, until, ExpiryPolicy::Ends),
            client: AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone()),
        };
        let facts = [samples::revision(self.epoch, 0), DirectoryFact::OperatorDefined(samples::operator())];
        let facts = facts.into_iter().chain(companies.into_iter().map(DirectoryFact::CompanyDefined));
        let (writer, pen) = &mut self.directory;
        writer.append(&Outcome { epoch: Epoch(1), ..pen.outcome(0, facts) }).unwrap().await.unwrap();
        let (config, shutdown) = (QualityConfig { speech, ..QualityConfig::default() }, Shutdown::new());
        let cells = Cells::new(Context::new(config.clone(), &platform), config.host(), &shutdown);
        cells.own_with(Cell(0), grant, &shutdown);
        until_some(async || cells.port(Cell(0)).ok()).await;
        Process { api: SpeechApi(cells.clone()), cells, shutdown }
    }

    /// A recorded call. `during` are its other facts, each with its time in the recording; `last` hangs up.
    pub async fn record(&mut self, call: &Call, stereo: &[u8], during: Vec<(i64, ContactFact)>, last: &Call) {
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
            let (writer, pen) = &mut self.contacts;
            let outcome = Outcome { epoch: Epoch(1), ..pen.outcome(NOW.0 - 600_000 + at_ms, [fact]) };
            writer.append(&outcome).unwrap().await.unwrap();
        }
    }
}

/// A call that arrived `nth` seconds into the last hour.
pub fn call(nth: i64) -> Call {
    samples::call(&format!("{}{:016}", time_prefix(Timestamp(NOW.0 - 3_600_000 + 1_000 * nth)), 0))
}

impl Process {
    /// What is known of a call, once it is analysed and its transcript is in a state.
    pub async fn speech(&self, call: &Call, state: api::TranscriptState) -> api::GetCallTranscriptResponse {
        let request = api::GetCallTranscriptRequest {
            company_id: call.company_id.to_string(),
            contact_id: call.contact_id.to_string(),
            recording: 0,
        };
        until_some(async || {
            let answer = self.api.get_call_transcript(Request::new(request.clone())).await.ok()?.into_inner();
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
        until_some(async || {
            let answer = self.api.get_speech_report(Request::new(request.clone())).await.ok()?.into_inner();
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
        until_some(async || {
            let answer =
                self.api.search_transcripts(Request::new(request.clone())).await.unwrap().into_inner();
            Some(answer).filter(|it| !it.incomplete)
        })
        .await
    }
}

/// Asks until there is an answer. A real server needs a minute on a busy machine.
pub async fn until_some<T>(mut ask: impl AsyncFnMut() -> Option<T>) -> T {
    let asking = async {
        loop {
            match ask().await {
                Some(answer) => return answer,
                None => tokio::time::sleep(Duration::from_millis(20)).await,
            }
        }
    };
    tokio::time::timeout(Duration::from_secs(170), asking).await.expect("it happens")
}
