//! Measures the speech in a recording, and gives each agent its part.

use prost::Message as _;
use tonic::Status;
use trunkline_media_api::v1::RecordingFileKind;
use trunkline_model::facts::quality::{QualityFact, SpeechPart};
use trunkline_model::vocabulary::{AgentId, Millis, QueueId, Timestamp};
use trunkline_proto::convert::quality::speech_parts;
use trunkline_quality_api::v1::SpeechAnalysis;
use trunkline_quality_rules::contact;
use trunkline_quality_rules::speech::RecordingKey;
use trunkline_speech::spans::{difference, intersection, union};
use trunkline_speech::{Audio, Span, Speaker, TalkFigures};

use super::{blocking, transcription, wire_spans};
use crate::port::Port;

/// What the facts say about a recording, in its own time.
pub(super) struct Conversation {
    /// The agents who heard the customer, in the order in which they first did.
    pub agents: Vec<AgentPart>,
    /// Whether the customer heard a voice bot instead.
    pub with_bot: bool,
    /// Whether an interpreter shares the agents' channel. `agents` is empty then, because their speech cannot be told apart.
    interpreted: bool,
    pub holds: Vec<Span>,
    pub pauses: Vec<Span>,
}

pub(super) struct AgentPart {
    pub agent_id: AgentId,
    pub queue_id: Option<QueueId>,
    pub spans: Vec<Span>,
}

impl Conversation {
    pub async fn read(port: &Port, key: &RecordingKey) -> Result<Self, Status> {
        let key = key.clone();
        let (timeline, with_bot, interpreted, summary) = port
            .read(move |rows| {
                (key.timeline(rows), key.of_bot(rows), key.interpreted(rows), contact(rows, &key.contact_id))
            })
            .await?;
        let timeline =
            timeline.ok_or_else(|| Status::not_found("the contacts log does not have the recording"))?;
        let ms = |at: Timestamp| at.max(timeline.started_at).min(timeline.ended_at).0 - timeline.started_at.0;
        let spans = |list: &[(Timestamp, Timestamp)]| {
            union(list.iter().map(|(from, to)| Span::new(ms(*from), ms(*to))).collect(), 0)
        };
        let (history, mut agents) =
            (summary.map(|it| it.history).unwrap_or_default(), Vec::<AgentPart>::new());
        for segment in history.agents.iter().filter(|_| !interpreted) {
            let Some(joined_at) = segment.joined_at else { continue };
            let own = spans(&[(joined_at, segment.ended_at.unwrap_or(timeline.ended_at))]);
            match agents.iter_mut().find(|it| it.agent_id == segment.agent_id) {
                Some(known) => known.spans.extend(own),
                None if own.is_empty() => {}
                None => {
                    let queue_id = history
                        .queues
                        .iter()
                        .rfind(|it| it.visit <= segment.visit)
                        .map(|it| it.queue_id.clone());
                    agents.push(AgentPart { agent_id: segment.agent_id.clone(), queue_id, spans: own });
                }
            }
        }
        Ok(Self {
            agents,
            with_bot,
            interpreted,
            holds: spans(&timeline.holds),
            pauses: spans(&timeline.pauses),
        })
    }

    fn measure(&self, audio: Audio<'_>) -> (Vec<SpeechPart>, SpeechAnalysis) {
        let whole = [Span::new(0, audio.duration_ms())];
        let talking = difference(&difference(&whole, &self.holds), &self.pauses);
        // A held customer hears music, on the agents' channel.
        let (agent, customer) =
            (difference(&audio.speech(Speaker::Agent), &self.holds), audio.speech(Speaker::Customer));
        let part = |it: &AgentPart| {
            let figures = TalkFigures::of(&agent, &customer, &intersection(&it.spans, &talking));
            SpeechPart {
                agent_id: it.agent_id.clone(),
                measured_ms: Millis(figures.measured_ms),
                agent_ms: Millis(figures.agent_ms),
                customer_ms: Millis(figures.customer_ms),
                overtalk_ms: Millis(figures.overtalk_ms),
                silence_ms: Millis(figures.silence_ms),
            }
        };
        let parts: Vec<SpeechPart> = self.agents.iter().map(part).collect();
        let analysis = SpeechAnalysis {
            recorded_ms: audio.duration_ms(),
            parts: speech_parts(&parts),
            agent_speech: wire_spans(&agent),
            customer_speech: wire_spans(&customer),
            overtalk: wire_spans(&intersection(&agent, &customer)),
            holds: wire_spans(&self.holds),
            pauses: wire_spans(&self.pauses),
        };
        (parts, analysis)
    }
}

pub(super) fn not_audio() -> Status {
    Status::data_loss("media sent a file that is no recording")
}

pub(super) async fn analyse(port: &Port, key: &RecordingKey) -> Result<(), Status> {
    let context = port.context();
    let (conversation, file) = (Conversation::read(port, key).await?, context.speech.files.audio(key).await?);
    // Card numbers in the interpreter's language would not be masked.
    let transcribable = !conversation.interpreted;
    let (parts, analysis) =
        blocking(move || Ok(conversation.measure(Audio::from_wav(&file).ok_or_else(not_audio)?))).await?;
    context.speech.files.store(key, RecordingFileKind::Analysis, analysis.encode_to_vec()).await?;
    let transcript_requested = transcribable
        && !context.config.speech.url.is_empty()
        && transcription::consent(context, key).is_some();
    let RecordingKey { company_id, contact_id, recording } = key.clone();
    let analysed =
        QualityFact::RecordingAnalysed { company_id, contact_id, recording, parts, transcript_requested };
    Ok(port.run(move |it| it.record(analysed)).await?)
}
