//! Transcribes a recording, masks card numbers in its text and audio, and looks for the company's phrases.

use prost::Message as _;
use tonic::Status;
use trunkline_media_api::v1::{AudioSpan, RecordingFileKind};
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{PhraseRule, SpeechSettings};
use trunkline_proto::convert::quality::read_phrase_results;
use trunkline_quality_api::v1::{PhraseResult, SpeechAnalysis, Transcript, TranscriptLine};
use trunkline_quality_rules::evaluations::assign_targeted;
use trunkline_quality_rules::speech::{PHRASE_TARGET, RecordingKey, may_pick};
use trunkline_speech::{Audio, Line, Piece, Span, Speaker, find_phrase, mask_card_numbers};

use super::analysis::{AgentPart, Conversation, not_audio};
use super::recogniser::Recogniser;
use super::{blocking, is_deleted, wire_spans};
use crate::port::Port;
use crate::service::Context;

/// The settings of a recording's company, while it consents to transcripts.
pub(super) fn consent(context: &Context, key: &RecordingKey) -> Option<SpeechSettings> {
    context
        .with_directory(|directory, now| Some(directory.company(&key.company_id, now)?.speech.clone()))
        .filter(|it| it.transcribed)
}

/// Makes a transcript, and stores it before [`finish`], so that a failure there does not lose what is to be silenced.
pub(super) async fn transcribe(
    port: &Port,
    recogniser: &Recogniser,
    key: &RecordingKey,
    analysis: SpeechAnalysis,
) -> Result<(), Status> {
    let transcript = Box::pin(listen(port, recogniser, key, analysis)).await?;
    let files = &port.context().speech.files;
    files.store(key, RecordingFileKind::Transcript, transcript.encode_to_vec()).await?;
    Box::pin(finish(port, key, transcript)).await
}

/// Silences the audio that a stored transcript names, and records the transcript. It can be repeated.
pub(super) async fn finish(port: &Port, key: &RecordingKey, transcript: Transcript) -> Result<(), Status> {
    let context = port.context();
    let Transcript { model, masked, phrases, .. } = transcript;
    let masked_count = masked.len() as u32;
    if masked_count > 0 {
        let held = context.with_directory(|directory, now| {
            directory.last_company(&key.company_id, now).is_some_and(|it| it.recordings_held)
        });
        context.speech.files.redact(key, masked, held).await?;
    }
    let phrases = read_phrase_results(phrases).map_err(|error| Status::data_loss(error.to_string()))?;
    let RecordingKey { company_id, contact_id, recording } = key.clone();
    port.decide(move |it| {
        for agent_id in phrases.iter().filter(|it| it.needs_review()).map(|it| &it.agent_id) {
            if may_pick(it.rows(), agent_id, it.now) {
                // A call that cannot be evaluated, such as one that goes on, still has its transcript.
                drop(assign_targeted(it, &contact_id, Some(agent_id), PHRASE_TARGET));
            }
        }
        it.record(QualityFact::TranscriptStored {
            company_id,
            contact_id,
            recording,
            model,
            masked_count,
            phrases,
        });
        Ok(())
    })
    .await
}

async fn listen(
    port: &Port,
    recogniser: &Recogniser,
    key: &RecordingKey,
    analysis: SpeechAnalysis,
) -> Result<Transcript, Status> {
    let context = port.context();
    let (config, files) = (&context.config.speech, &context.speech.files);
    let allowed = || {
        let settings = consent(context, key).filter(|_| !is_deleted(context, key));
        settings.ok_or_else(|| Status::aborted("the recording is erased, or consent is withdrawn"))
    };
    recogniser.ready().await?;
    let (conversation, file) = (Conversation::read(port, key).await?, files.audio(key).await?);
    let audio = Audio::from_wav(&file).ok_or_else(not_audio)?;
    let spans =
        |list: &[AudioSpan]| list.iter().map(|it| Span::new(it.from_ms, it.to_ms)).collect::<Vec<_>>();
    let changes: Vec<i64> =
        conversation.agents.iter().flat_map(|it| &it.spans).map(|it| it.from_ms).collect();
    let mut pieces = Piece::pack(Speaker::Customer, &spans(&analysis.customer_speech), &[]);
    pieces.extend(Piece::pack(Speaker::Agent, &spans(&analysis.agent_speech), &changes));
    let mut lines = Vec::new();
    for piece in pieces {
        lines.extend(recogniser.lines(key, audio, piece, || allowed().map(|it| it.language)).await?);
    }
    let (phrases, model) = (allowed()?.phrases, config.model.clone());
    blocking(move || Ok(assemble(model, lines, &conversation, &phrases))).await
}

fn assemble(
    model: String,
    mut heard: Vec<Line>,
    conversation: &Conversation,
    rules: &[PhraseRule],
) -> Transcript {
    let agents = &conversation.agents;
    heard.sort_by_key(|it| it.span.from_ms);
    let masked = wire_spans(&mask_card_numbers(&mut heard));
    let line = |it: Line| {
        let shared_ms = |agent: &AgentPart| {
            agent.spans.iter().filter_map(|span| span.overlap(it.span)).map(Span::length_ms).sum::<i64>()
        };
        // In a conference the channel has several agents. The line goes to the one that came first.
        let agent =
            agents.iter().rev().max_by_key(|agent| shared_ms(agent)).filter(|agent| shared_ms(agent) > 0);
        let by_customer = it.speaker == Speaker::Customer;
        let agent_id = agent.filter(|_| !by_customer).map(|it| it.agent_id.to_string()).unwrap_or_default();
        TranscriptLine {
            from_ms: it.span.from_ms,
            to_ms: it.span.to_ms,
            by_customer,
            by_bot: conversation.with_bot && !by_customer,
            agent_id,
            text: it.text,
            phrases: Vec::new(),
        }
    };
    let (mut lines, mut phrases) = (heard.into_iter().map(line).collect::<Vec<_>>(), Vec::new());
    for agent in agents {
        let own: Vec<usize> =
            (0..lines.len()).filter(|it| lines[*it].agent_id == agent.agent_id.as_str()).collect();
        let applies = |rule: &&PhraseRule| {
            rule.queues.is_empty() || agent.queue_id.as_ref().is_some_and(|it| rule.queues.contains(it))
        };
        // Without any text, the server has failed to hear, which says nothing about the agent.
        let transcribed = !lines.is_empty();
        for rule in rules.iter().filter(applies).filter(|_| transcribed) {
            let said: Vec<&str> = own.iter().map(|it| lines[*it].text.as_str()).collect();
            let found = rule.texts.iter().find_map(|text| find_phrase(&said, text));
            if let Some(index) = found {
                lines[own[index]].phrases.push(rule.name.clone());
            }
            let (agent_id, phrase) = (agent.agent_id.to_string(), rule.name.clone());
            phrases.push(PhraseResult {
                agent_id,
                phrase,
                forbidden: rule.forbidden,
                found: found.is_some(),
            });
        }
    }
    Transcript { model, lines, masked, phrases }
}
