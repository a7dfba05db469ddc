//! `SpeechService`: a call's transcript, the search, and a company's figures.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::join_all;
use tonic::{Code, Request, Response, Status};
use trunkline_media_api::v1::RecordingFileKind;
use trunkline_model::facts::quality::SpeechPart;
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::CompanyId;
use trunkline_proto::convert::quality::speech_parts;
use trunkline_quality_api::v1 as api;
use trunkline_quality_api::v1::speech_service_server::SpeechService;
use trunkline_quality_rules::speech::{
    ANALYSIS_AGE_MAX, RecordingKey, SpeechResult, SpeechStage, each_result, waiting,
};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{Cursor, PageSizes, Pager};
use trunkline_runtime_host::cell_host::request::{id, invalid};
use trunkline_runtime_host::search_index::{Candidate, malformed_query};
use trunkline_search::{Codes, Query};

use super::{arrived_at, blocking, id_ranges, indexer, is_deleted, speakers, transcription};
use crate::port::Port;
use crate::service::Cells;

const PAGE_LEN: usize = 20;
/// The transcripts that one search reads at most.
const CANDIDATE_COUNT_MAX: usize = 200;
const LINE_COUNT_MAX: usize = 3;
/// The waiting recordings of a cell that are counted at most.
const WAITING_COUNT_MAX: usize = 100_000;

pub(crate) struct SpeechApi(pub Cells);

#[tonic::async_trait]
impl SpeechService for SpeechApi {
    async fn get_call_transcript(
        &self,
        request: Request<api::GetCallTranscriptRequest>,
    ) -> Result<Response<api::GetCallTranscriptResponse>, Status> {
        let request = request.into_inner();
        let key = RecordingKey {
            company_id: id(&request.company_id)?,
            contact_id: id(&request.contact_id)?,
            recording: request.recording.max(1),
        };
        let (port, wanted) = (self.0.of_company(&key.company_id)?, key.clone());
        let context = port.context();
        // The rows first: a transcript that is stored meanwhile is then still found.
        let (timeline, result) = port.read(move |rows| (wanted.timeline(rows), wanted.result(rows))).await?;
        let (analysis, transcript) = tokio::try_join!(
            context.speech.files.get::<api::SpeechAnalysis>(&key, RecordingFileKind::Analysis),
            context.speech.files.get::<api::Transcript>(&key, RecordingFileKind::Transcript),
        )?;
        if is_deleted(context, &key) || (timeline.is_none() && analysis.is_none()) {
            return Err(status_of(
                RejectionKind::NotFound,
                "UNKNOWN_RECORDING",
                "there is no such recording, or no longer",
            ));
        }
        let expected = || {
            let recent = context.platform.clock.now() < arrived_at(&key) + ANALYSIS_AGE_MAX;
            recent && !context.config.speech.url.is_empty() && transcription::consent(context, &key).is_some()
        };
        // The transcript is stored before the audio is silenced, and only the fact says that both are done. A company that has
        // moved to this cell has files without facts.
        let masking = match result {
            Some(it) if it.waiting => api::MaskingState::Pending,
            // Without the transcript, a restore has brought the audio back from before its masking.
            Some(it) if it.phrases.is_some() && transcript.is_some() => api::MaskingState::Done,
            None if transcript.is_some() => api::MaskingState::Done,
            None if expected() => api::MaskingState::Pending,
            _ => api::MaskingState::None,
        };
        let (state, transcript) = match transcript {
            _ if masking == api::MaskingState::Pending => (api::TranscriptState::Waiting, None),
            Some(it) => (api::TranscriptState::Ready, Some(it)),
            None => (api::TranscriptState::None, None),
        };
        let (state, masking) = (state.into(), masking.into());
        Ok(Response::new(api::GetCallTranscriptResponse { state, analysis, transcript, masking }))
    }

    async fn search_transcripts(
        &self,
        request: Request<api::SearchTranscriptsRequest>,
    ) -> Result<Response<api::SearchTranscriptsResponse>, Status> {
        let request = request.into_inner();
        let company_id: CompanyId = id(&request.company_id)?;
        let query = Query::parse(&request.query, Codes::ByPrefix).map_err(malformed_query)?;
        let period = period(request.from_ms, request.to_ms)?;
        let pager = Pager::new(0, &request.page_token, PageSizes::new(PAGE_LEN, PAGE_LEN))?;
        let port = self.0.of_company(&company_id)?;
        let mut incomplete = !indexer::cover(&port, &company_id, period.clone()).await?;
        let probe = query.probe(indexer::index_key(port.context(), &company_id).await?);
        let (index, searched) = (Arc::clone(&port.context().speech.index), company_id.clone());
        let candidates = blocking(move || {
            Ok(index.candidates(&searched, &probe, period, pager.after(), CANDIDATE_COUNT_MAX)?)
        })
        .await?;
        let (mut hits, mut checked_count) = (Vec::new(), 0);
        while hits.len() < PAGE_LEN && checked_count < candidates.len() {
            let end = candidates.len().min(checked_count + PAGE_LEN - hits.len());
            let checks: Vec<_> =
                candidates[checked_count..end].iter().map(|it| hit(&port, &company_id, &query, it)).collect();
            for checked in join_all(checks).await {
                match checked {
                    Err(status) if status.code() == Code::NotFound => incomplete = true,
                    checked => hits.extend(checked?),
                }
            }
            checked_count = end;
        }
        let more = checked_count < candidates.len() || checked_count == CANDIDATE_COUNT_MAX;
        let last = candidates[..checked_count].last().filter(|_| more);
        let next_page_token = last.map(Cursor::to_token).unwrap_or_default();
        Ok(Response::new(api::SearchTranscriptsResponse { hits, next_page_token, incomplete }))
    }

    async fn get_speech_report(
        &self,
        request: Request<api::GetSpeechReportRequest>,
    ) -> Result<Response<api::GetSpeechReportResponse>, Status> {
        let request = request.into_inner();
        let company_id: CompanyId = id(&request.company_id)?;
        let (port, period) = (self.0.of_company(&company_id)?, period(request.from_ms, request.to_ms)?);
        let context = port.context();
        let consents = context.with_directory(|directory, now| {
            directory.company(&company_id, now).is_some_and(|it| it.speech.transcribed)
        });
        let report = port.read(move |rows| report(rows, &company_id, period)).await?;
        let transcribing = consents && !context.config.speech.url.is_empty();
        Ok(Response::new(api::GetSpeechReportResponse { transcribing, ..report }))
    }
}

/// Checks a candidate against its transcript. NOT_FOUND when no media node that answers has it.
async fn hit(
    port: &Port,
    company_id: &CompanyId,
    query: &Query,
    candidate: &Candidate,
) -> Result<Option<api::TranscriptHit>, Status> {
    let Ok(contact_id) = candidate.id.parse() else { return Ok(None) };
    let (context, key) = (
        port.context(),
        RecordingKey { company_id: company_id.clone(), contact_id, recording: candidate.number },
    );
    let (transcript, wanted) = (
        context.speech.files.get::<api::Transcript>(&key, RecordingFileKind::Transcript).await?,
        key.clone(),
    );
    // The gateway shows a hit to a team's supervisor by its agent, so a hit without one is left out.
    let first = port.read(move |rows| Some(wanted.result(rows)?.parts.first()?.agent_id.to_string())).await?;
    let Some(agent_id) = first.filter(|_| !is_deleted(context, &key)) else { return Ok(None) };
    let transcript = transcript.ok_or_else(|| Status::not_found("no media node has the transcript"))?;
    let Some(found) = query.find(&speakers(&transcript)) else { return Ok(None) };
    let (mut lines, mut counts) = (transcript.lines, [0; 2]);
    lines.retain(|line| {
        let speaker = usize::from(!line.by_customer);
        counts[speaker] += 1;
        found.contains(&(speaker, counts[speaker] - 1))
    });
    lines.truncate(LINE_COUNT_MAX);
    let Candidate { at_ms: arrived_at_ms, id: contact_id, number: recording } = candidate.clone();
    Ok(Some(api::TranscriptHit { contact_id, recording, arrived_at_ms, agent_id, lines }))
}

fn report(
    rows: &dyn Rows,
    company_id: &CompanyId,
    period: std::ops::Range<i64>,
) -> api::GetSpeechReportResponse {
    let mut report = api::GetSpeechReportResponse::default();
    let (mut agents, mut phrases) =
        (BTreeMap::<_, SpeechPart>::new(), BTreeMap::<_, api::PhraseFigures>::new());
    let mut count = |result: SpeechResult| {
        report.analysed_count += u32::from(!result.parts.is_empty());
        report.transcribed_count += u32::from(result.phrases.is_some());
        for part in result.parts {
            let add = |sum: &mut SpeechPart| {
                (sum.measured_ms, sum.silence_ms) =
                    (sum.measured_ms + part.measured_ms, sum.silence_ms + part.silence_ms);
                (sum.agent_ms, sum.customer_ms) =
                    (sum.agent_ms + part.agent_ms, sum.customer_ms + part.customer_ms);
                sum.overtalk_ms = sum.overtalk_ms + part.overtalk_ms;
            };
            agents.entry(part.agent_id.clone()).and_modify(add).or_insert(part);
        }
        for it in result.phrases.unwrap_or_default() {
            let sum = phrases.entry((it.phrase.clone(), it.forbidden)).or_default();
            sum.checked_count += 1;
            sum.found_count += u32::from(it.found);
            let contact_id = result.key.contact_id.to_string();
            if it.needs_review()
                && sum.review_contact_ids.len() < PAGE_LEN
                && sum.review_contact_ids.last() != Some(&contact_id)
            {
                sum.review_contact_ids.push(contact_id);
            }
        }
    };
    id_ranges(period).for_each(|(first, end)| each_result(rows, company_id, (&first, &end), &mut count));
    report.agents = speech_parts(&agents.into_values().collect::<Vec<_>>());
    report.phrases = phrases
        .into_iter()
        .map(|((phrase, forbidden), sum)| api::PhraseFigures { phrase, forbidden, ..sum })
        .collect();
    let mut backlog = waiting(rows, SpeechStage::Transcription, "", WAITING_COUNT_MAX);
    backlog.retain(|(key, _)| key.company_id == *company_id);
    report.waiting_count = backlog.len() as u32;
    report.waiting_since_ms = backlog.iter().map(|(_, since)| since.0).min().unwrap_or(0);
    report
}

fn period(from_ms: i64, to_ms: i64) -> Result<std::ops::Range<i64>, Status> {
    let period = from_ms..if to_ms == 0 { i64::MAX } else { to_ms };
    if from_ms < 0 || period.is_empty() {
        return Err(invalid("MALFORMED_PERIOD", "expected 0 <= from_ms < to_ms"));
    }
    Ok(period)
}
