//! Takes the recordings that wait for one stage, and retries those that fail.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::Instant;
use tonic::{Code, Status};
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_quality_rules::evaluations::is_evaluated;
use trunkline_quality_rules::speech::{ANALYSIS_AGE_MAX, RecordingKey, SpeechStage, waiting};
use trunkline_runtime::id_generator::time_prefix;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::telemetry::names;

use super::recogniser::Recogniser;
use super::server::SpeechServer;
use super::{DAY_MS, analysis, is_deleted, transcription};
use crate::port::Port;

/// How often the queue is read while nothing is to do, and the first pause after a failure.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The pauses of the worker while everything fails, and of one recording that fails.
const WORKER_BACKOFF: Backoff = Backoff::doubling(POLL_INTERVAL, Duration::from_secs(30));
const RECORDING_BACKOFF: Backoff = Backoff::doubling(POLL_INTERVAL, RETRY_AFTER_MAX);
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3_600);
/// The oldest recordings, among which the next are chosen.
const CHOICE_COUNT_MAX: usize = 5_000;
/// The recordings that are begun before the queue is read again.
const BATCH_LEN: usize = 64;
/// Media writes the end of a file after its fact.
const SETTLE: Millis = Millis(2_000);
const TRANSCRIPTION_WAIT_MAX: Millis = Millis(30 * DAY_MS);

type Outcome = (RecordingKey, Result<(), Status>);

/// Never returns.
pub(super) async fn work(port: Port, stage: SpeechStage) {
    let (config, mut recogniser) = (&port.context().config.speech, None::<Arc<Recogniser>>);
    let running_max = if stage == SpeechStage::Transcription { config.request_count_max } else { 1 };
    let mut retries = Retries::default();
    loop {
        if stage == SpeechStage::Transcription && recogniser.is_none() && !config.url.is_empty() {
            recogniser = crate::outside_server::client()
                .map(|it| Arc::new(Recogniser::new(SpeechServer::new(it, config.clone()))));
        }
        let batch = next_batch(&port, stage, &mut retries).await;
        let (idle, mut running) = (batch.is_empty(), JoinSet::<Outcome>::new());
        let (mut batch, mut failed) = (batch.into_iter(), false);
        loop {
            while let Some((key, since)) =
                (!failed && running.len() < running_max).then(|| batch.next()).flatten()
            {
                let (port, recogniser) = (port.clone(), recogniser.clone());
                running.spawn(async move {
                    let result = Box::pin(process(&port, recogniser.as_deref(), stage, &key, since)).await;
                    (key, result)
                });
            }
            let Some(ended) = running.join_next().await else { break };
            let (key, result) = ended.expect("the work on a recording does not panic");
            if let (Some(recogniser), Ok(())) = (&recogniser, &result) {
                recogniser.forget(&key);
            }
            // A recording that was lost with its node says nothing about the others.
            failed |= result.as_ref().is_err_and(|it| it.code() != Code::NotFound);
            retries.settle(&port, stage, key, result);
        }
        if idle || failed {
            let nth = if failed { retries.failure_count.saturating_sub(1) } else { 0 };
            tokio::time::sleep(WORKER_BACKOFF.pause(nth)).await;
        }
    }
}

/// The recordings that are due, those of evaluated calls first, and those that have failed last.
async fn next_batch(
    port: &Port,
    stage: SpeechStage,
    retries: &mut Retries,
) -> Vec<(RecordingKey, Timestamp)> {
    let platform = &port.context().platform;
    let now = platform.clock.now();
    let (first, due_at) = match stage {
        SpeechStage::Analysis => (format!("ctc_{}", time_prefix(now - ANALYSIS_AGE_MAX)), now - SETTLE),
        SpeechStage::Transcription => (String::new(), now),
    };
    let all = port.read(move |rows| {
        let all = waiting(rows, stage, &first, CHOICE_COUNT_MAX).into_iter();
        all.map(|(key, since)| (is_evaluated(rows, &key.contact_id), key, since)).collect::<Vec<_>>()
    });
    let Ok(mut all) = all.await else { return Vec::new() };
    let delay_ms = all.iter().map(|(.., since)| now.since(*since).0).max().unwrap_or(0);
    let cell = port.cell().to_string();
    platform
        .telemetry
        .gauge(names::SPEECH_DELAY, &[("cell", cell.as_str()), ("stage", label(stage))])
        .set(delay_ms.max(0) / 1_000);
    let instant = Instant::now();
    retries.later.retain(|_, (_, at)| instant < *at + RETRY_AFTER_MAX);
    let due = |(key, since): &(RecordingKey, Timestamp)| {
        *since <= due_at && retries.later.get(key).is_none_or(|(_, at)| *at <= instant)
    };
    all.sort_by_cached_key(|(evaluated, key, _)| (!evaluated, retries.later.contains_key(key)));
    all.into_iter().map(|(_, key, since)| (key, since)).filter(due).take(BATCH_LEN).collect()
}

async fn process(
    port: &Port,
    recogniser: Option<&Recogniser>,
    stage: SpeechStage,
    key: &RecordingKey,
    since: Timestamp,
) -> Result<(), Status> {
    let context = port.context();
    let expired = since + TRANSCRIPTION_WAIT_MAX < context.platform.clock.now();
    let reason = match stage {
        _ if is_deleted(context, key) => "recording_missing",
        SpeechStage::Analysis => return analysis::analyse(port, key).await,
        SpeechStage::Transcription => match Box::pin(context.speech.files.analysis_and_transcript(key)).await
        {
            // Card numbers that were found are silenced in any case. That needs neither consent nor a server.
            Ok((_, Some(stored))) => return Box::pin(transcription::finish(port, key, stored)).await,
            // The node that is away may have a transcript.
            Err(status) if !expired || status.code() != Code::NotFound => return Err(status),
            _ if transcription::consent(context, key).is_none() => "consent_withdrawn",
            Ok((analysis, None)) if !expired => {
                let recogniser =
                    recogniser.ok_or_else(|| Status::unavailable("quality.speech.url is not set"))?;
                return transcription::transcribe(port, recogniser, key, analysis).await;
            }
            _ => "expired",
        },
    };
    let RecordingKey { company_id, contact_id, recording } = key.clone();
    let failed =
        QualityFact::TranscriptionFailed { company_id, contact_id, recording, reason: reason.to_owned() };
    Ok(port.run(move |it| it.record(failed)).await?)
}

/// The failures of a worker. A recording that fails waits longer each time, so that it cannot hold up the others.
#[derive(Default)]
struct Retries {
    /// The failures since the last success.
    failure_count: u32,
    /// By recording: its failures, and when it is tried again.
    later: BTreeMap<RecordingKey, (u32, Instant)>,
    last_reason: String,
}

impl Retries {
    fn settle(&mut self, port: &Port, stage: SpeechStage, key: RecordingKey, result: Result<(), Status>) {
        let labels = [("stage", label(stage)), ("outcome", if result.is_ok() { "done" } else { "failed" })];
        port.context().platform.telemetry.counter(names::SPEECH_ATTEMPTS, &labels).inc();
        let Err(status) = result else {
            self.later.remove(&key);
            self.failure_count = 0;
            return self.last_reason.clear();
        };
        if self.last_reason != status.message() {
            tracing::warn!(contact_id = %key.contact_id, stage = label(stage), reason = status.message(), "a recording has to wait");
            status.message().clone_into(&mut self.last_reason);
        }
        self.failure_count += u32::from(status.code() != Code::NotFound);
        let count = self.later.get(&key).map_or(0, |(count, _)| count + 1);
        self.later.insert(key, (count, Instant::now() + RECORDING_BACKOFF.pause(count)));
    }
}

fn label(stage: SpeechStage) -> &'static str {
    match stage {
        SpeechStage::Analysis => "analysis",
        SpeechStage::Transcription => "transcription",
    }
}
