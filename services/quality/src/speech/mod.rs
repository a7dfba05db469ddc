//! Speech analytics (docs/configure/speech-analytics.md, ADR 0055). `trunkline_speech` has the arithmetic.
//!
//! | job | file |
//! |---|---|
//! | take waiting recordings, and retry | `worker.rs` |
//! | measure a recording; transcribe it | `analysis.rs`; `transcription.rs` |
//! | ask the speech-to-text server; ask media | `recogniser.rs` and `server.rs`; `files.rs` |
//! | fill and prune the search index | `indexer.rs` |
//! | an evaluated agent's part of a recording | `own_recordings.rs` |
//! | gRPC | `service.rs` |

mod analysis;
mod files;
mod indexer;
pub(crate) mod own_recordings;
mod recogniser;
mod server;
mod service;
#[cfg(test)]
mod tests;
mod transcription;
mod worker;

use std::ops::Range;
use std::sync::Arc;

use trunkline_media_api::v1::{AudioSpan, RecordingFileKind};
use trunkline_model::vocabulary::{CompanyId, Timestamp};
use trunkline_quality_api::v1::Transcript;
use trunkline_quality_rules::speech::{RecordingKey, SpeechStage};
use trunkline_runtime::id_generator::{contact_prefixes, time_of};
use trunkline_runtime_host::cell_host::request::blocking;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::search_index::{DAY_MS, SearchIndex};
use trunkline_speech::Span;

use self::files::RecordingFiles;
pub(crate) use self::indexer::{IndexProgress, prune};
pub use self::server::SpeechConfig;
pub(crate) use self::service::SpeechApi;
use crate::port::Port;
use crate::service::Context;

/// What the cells of a process share.
pub(crate) struct Speech {
    files: RecordingFiles,
    index: Arc<SearchIndex>,
}

impl Speech {
    pub fn new(platform: &Platform) -> Self {
        let index = SearchIndex::new(platform.data_dir.join("quality").join("transcripts"));
        Self { files: RecordingFiles::new(platform), index: Arc::new(index) }
    }

    /// `None` when no media node that answers has it.
    pub async fn transcript(&self, key: &RecordingKey) -> Result<Option<Transcript>, tonic::Status> {
        self.files.get(key, RecordingFileKind::Transcript).await
    }
}

/// Runs a cell's workers. Each has its own loop, so that a slow server delays nothing but transcripts. Never returns.
pub(crate) async fn run(port: Port) {
    let analysis = Box::pin(worker::work(port.clone(), SpeechStage::Analysis));
    let transcription = Box::pin(worker::work(port.clone(), SpeechStage::Transcription));
    tokio::join!(analysis, transcription, Box::pin(indexer::fill(port)));
}

/// When a recording's contact arrived. As in the recording store, its id tells.
fn arrived_at(key: &RecordingKey) -> Timestamp {
    time_of(key.contact_id.as_str()).unwrap_or_default()
}

fn kept_from(context: &Context, company_id: &CompanyId) -> Option<Timestamp> {
    context.with_directory(|it, now| it.last_company(company_id, now)?.recordings_kept_from(now))
}

/// The ids of the contacts that arrive between two Unix times: one range for each kind of id.
fn id_ranges(period: Range<i64>) -> impl Iterator<Item = (String, String)> {
    contact_prefixes(Timestamp(period.start)).into_iter().zip(contact_prefixes(Timestamp(period.end)))
}

/// Whether erasure or retention has taken a recording.
pub(crate) fn is_deleted(context: &Context, key: &RecordingKey) -> bool {
    kept_from(context, &key.company_id).is_some_and(|first| arrived_at(key) < first)
        || context.platform.keys.is_erased(key.company_id.as_str(), key.contact_id.as_str(), arrived_at(key))
}

/// The customer's lines and the agents'.
fn speakers(transcript: &Transcript) -> [Vec<&str>; 2] {
    [true, false].map(|customer| {
        transcript.lines.iter().filter(|it| it.by_customer == customer).map(|it| it.text.as_str()).collect()
    })
}

fn wire_spans(spans: &[Span]) -> Vec<AudioSpan> {
    spans.iter().map(|it| AudioSpan { from_ms: it.from_ms, to_ms: it.to_ms }).collect()
}
