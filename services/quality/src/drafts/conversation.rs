//! Gets the lines of a contact from the media nodes or from channels.

use tonic::{Code, Status};
use trunkline_channels_api::v1::GetTranscriptRequest;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_proto::threads::v1::MessageKind;
use trunkline_quality_rules::ContactSummary;
use trunkline_quality_rules::drafts::answers::{LineRole, PromptLine};
use trunkline_quality_rules::drafts::{DraftKey, DraftSource};

use crate::port::Port;

/// The lines that have text, with `agent_id` as the evaluated agent. Reading stops soon after `quality.llm.text_bytes_max`.
pub(super) async fn lines(
    port: &Port,
    key: &DraftKey,
    (contact, source): (&ContactSummary, &DraftSource),
    agent_id: Option<&AgentId>,
) -> Result<Vec<PromptLine>, Status> {
    let of_agent = |id: &str| {
        if agent_id.map_or(!id.is_empty(), |it| it.as_str() == id) {
            LineRole::Agent
        } else {
            LineRole::Colleague
        }
    };
    let mut lines = Vec::new();
    match source {
        DraftSource::Pending => {}
        DraftSource::Recordings(keys) => {
            for key in keys {
                let transcript = port.context().speech.transcript(key).await?;
                let transcript =
                    transcript.ok_or_else(|| Status::unavailable("no media node has the transcript"))?;
                lines.extend(transcript.lines.into_iter().map(|it| PromptLine {
                    role: match (it.by_customer, it.by_bot) {
                        (true, _) => LineRole::Customer,
                        (_, true) => LineRole::Bot,
                        _ => of_agent(&it.agent_id),
                    },
                    text: it.text,
                    recording: key.recording,
                    offset_ms: Millis(it.from_ms),
                    message_number: 0,
                }));
            }
        }
        DraftSource::Messages(first, last) => {
            let (company_id, contact_id) = (key.company_id.to_string(), key.contact_id.to_string());
            let mut request =
                GetTranscriptRequest { company_id, contact_id, after_number: first.saturating_sub(1) };
            while request.after_number < *last && text_len(&lines) <= port.context().config.llm.text_bytes_max
            {
                let page = match port.transcript_page(&request).await {
                    Err(status) if status.code() == Code::NotFound => return Ok(Vec::new()),
                    page => page?,
                };
                request.after_number =
                    page.messages.last().filter(|_| page.truncated).map_or(*last, |it| it.number);
                for it in page.messages {
                    let role = match it.kind() {
                        MessageKind::Customer | MessageKind::Bulk | MessageKind::Copy => LineRole::Customer,
                        MessageKind::Agent => of_agent(&it.agent_id),
                        MessageKind::Bot => LineRole::Bot,
                        // Receipts, forwards and the like are no part of the conversation.
                        _ => continue,
                    };
                    let seen = agent_id
                        .is_none_or(|id| contact.message_seen_by(id, it.number, Timestamp(it.added_at_ms)));
                    let Some(content) = it.content.filter(|_| seen && it.number <= *last) else { continue };
                    let subject = if lines.is_empty() { content.subject } else { String::new() };
                    let text = format!("{subject}\n{}", content.text).trim().to_owned();
                    lines.push(PromptLine {
                        role,
                        text,
                        recording: 0,
                        offset_ms: Millis(0),
                        message_number: it.number,
                    });
                }
            }
        }
    }
    lines.retain(|it| !it.text.trim().is_empty());
    Ok(lines)
}

pub(super) fn text_len(lines: &[PromptLine]) -> usize {
    lines.iter().map(|it| it.text.len()).sum()
}
