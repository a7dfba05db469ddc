//! An evaluated agent's part of a recording.

use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use tonic::{Code, Status};
use trunkline_media_api::v1::GetRecordingResponse;
use trunkline_quality_api::v1::{GetOwnRecordingResponse, OwnRecording};
use trunkline_quality_rules::evaluations::Evaluation;
use trunkline_quality_rules::speech::RecordingKey;
use trunkline_speech::spans::intersection;
use trunkline_speech::{AudioGate, Span};

use super::analysis::Conversation;
use super::wire_spans;
use crate::port::Port;

/// `None` when there is no such recording, or the agent is not in it.
pub(crate) async fn part(
    port: &Port,
    of: &Evaluation,
    recording: u32,
) -> Result<Option<OwnRecording>, Status> {
    let Conversation { agents, holds, pauses, .. } = match Conversation::read(port, &key(of, recording)).await
    {
        Err(status) if status.code() == Code::NotFound => return Ok(None),
        read => read?,
    };
    Ok(agents.into_iter().find(|it| it.agent_id == of.agent_id).map(|it| OwnRecording {
        recording,
        spans: wire_spans(&it.spans),
        holds: wire_spans(&intersection(&holds, &it.spans)),
        pauses: wire_spans(&intersection(&pauses, &it.spans)),
    }))
}

/// The recording, silent outside the part. It keeps its length, so that the evaluator's marks keep their times.
pub(crate) async fn audio(
    port: &Port,
    of: &Evaluation,
    part: &OwnRecording,
) -> Result<BoxStream<'static, Result<GetOwnRecordingResponse, Status>>, Status> {
    let mut gate = AudioGate::new(part.spans.iter().map(|it| Span::new(it.from_ms, it.to_ms)).collect());
    let file = port.context().speech.files.open(&key(of, part.recording)).await?;
    let gated = file.map_ok(move |GetRecordingResponse { audio, content_type, file_name, byte_count }| {
        // The first part, which has the size, is the WAV header alone.
        let audio = if byte_count > 0 { audio } else { gate.pass(&audio).into() };
        GetOwnRecordingResponse { audio, content_type, file_name, byte_count }
    });
    Ok(gated.boxed())
}

fn key(of: &Evaluation, recording: u32) -> RecordingKey {
    RecordingKey { company_id: of.company_id.clone(), contact_id: of.contact_id.clone(), recording }
}
