//! Reads all facts of one contact again from the logs.

use futures::future::try_join_all;
use trunkline_model::facts::{AgentFact, AnyFact, ContactFact, LogFact, Recorded};
use trunkline_model::vocabulary::{ContactId, LogName, Position};
use trunkline_proto::convert::decode_any;
use trunkline_proto::prose::prose;
use trunkline_reporting_api::v1::{FactLine, MeasuredLeg, Note};
use trunkline_runtime::error_chain;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::{LogError, ReadFrom, Record, RecordStream, SharedLog};

use crate::call_state::CallState;
use crate::fact_lines::{arrange, name_parties};
use crate::rows::{RecordRef, Story};
use crate::service::measured_leg;

/// Records read for one story, at most; a longer story is cut at the end.
pub const CHAPTER_COUNT_MAX: usize = 2_000;
/// A record within this many positions is read from the same stream; a more distant one gets a new stream.
const READ_ON_MAX: u64 = 200;

/// A contact's history, from the logs.
#[derive(Debug, Default)]
pub struct ContactStory {
    /// Its facts, in order of time, then of the flow.
    pub lines: Vec<FactLine>,
    /// What agents wrote about it, in order of time.
    pub notes: Vec<Note>,
    /// Its wrap-up code, as the last agent chose it.
    pub wrap_up_code: String,
    /// Its recording and consultation after the last fact.
    pub call: CallState,
    /// The audio quality of its legs that have ended.
    pub legs: Vec<MeasuredLeg>,
    /// By IVR step: the digits that the caller entered last, or else the step's outcome.
    pub steps: std::collections::BTreeMap<String, String>,
}

/// Reads the facts of a contact in the records `chapters`. Without `keys`, as for an erased contact, they have no personal values.
pub async fn tell(
    log: &SharedLog,
    keys: Option<&KeyStore>,
    contact_id: &ContactId,
    chapters: impl IntoIterator<Item = (RecordRef, Option<Position>)>,
) -> Result<ContactStory, LogError> {
    let mut told = ContactStory::default();
    for StoryRecord { chapter, facts, .. } in
        records(log, chapters.into_iter().take(CHAPTER_COUNT_MAX)).await?
    {
        for mut event in facts.into_iter().filter(|it| contact_of(&it.fact) == Some(contact_id)) {
            let opened = match keys {
                Some(keys) => keys.open_any(&mut event.fact).await.is_ok(),
                None => false,
            };
            if !opened {
                remove_personal(&mut event.fact);
            }
            told.lines.push(line(chapter, &event));
            told.learn(&event);
        }
    }
    // Stable: facts of one instant stay in the order of logs and records, which is the order of the flow.
    told.lines.sort_by_key(|it| it.occurred_at_ms);
    arrange(&mut told.lines);
    told.notes.sort_by_key(|it| it.noted_at_ms);
    Ok(told)
}

/// Reads what agents wrote about a contact, and nothing else.
pub async fn notes(
    log: &SharedLog,
    keys: &KeyStore,
    contact_id: &ContactId,
    story: Story,
) -> Result<ContactStory, LogError> {
    tell(log, Some(keys), contact_id, story.into_iter().filter(|((name, ..), _)| *name == LogName::Agents))
        .await
}

fn remove_personal(fact: &mut AnyFact) {
    match fact {
        AnyFact::Contacts(fact) => fact.map_personal(&mut |_, _| String::new()),
        AnyFact::Agents(
            AgentFact::ContactNoted { note, .. } | AgentFact::ScriptAnswered { answers: note, .. },
        ) => note.clear(),
        _ => {}
    }
}

impl ContactStory {
    fn learn(&mut self, event: &Recorded<AnyFact>) {
        match &event.fact {
            AnyFact::Contacts(fact) => {
                self.call.fold(fact);
                self.legs.extend(measured_leg(fact));
                if let ContactFact::FlowStepTaken { step, outcome, digits, .. } = fact {
                    self.steps.insert(step.clone(), if digits.is_empty() { outcome } else { digits }.clone());
                }
            }
            AnyFact::Agents(AgentFact::ContactNoted { agent_id, note, .. }) if !note.is_empty() => {
                self.notes.push(Note {
                    noted_at_ms: event.meta.occurred_at.0,
                    agent_id: agent_id.to_string(),
                    text: note.trim().to_owned(),
                })
            }
            AnyFact::Agents(AgentFact::WrapUpEnded { wrap_up_code, .. }) if !wrap_up_code.is_empty() => {
                self.wrap_up_code.clone_from(wrap_up_code);
            }
            _ => {}
        }
    }
}

/// A record that has facts of a contact, and maybe of others.
pub(crate) struct StoryRecord {
    chapter: RecordRef,
    pub record: Record,
    /// The record's facts, in its order.
    pub facts: Vec<Recorded<AnyFact>>,
}

/// Reads the records `chapters`.
pub(crate) async fn records(
    log: &SharedLog,
    chapters: impl IntoIterator<Item = (RecordRef, Option<Position>)>,
) -> Result<Vec<StoryRecord>, LogError> {
    let chapters: Vec<_> = chapters.into_iter().collect();
    // Opening a partition of a remote log takes longer than reading from it, so all are opened concurrently.
    let partitions =
        chapters.chunk_by(|((name, cell, _), _), ((next, other, _), _)| (name, cell) == (next, other));
    Ok(try_join_all(partitions.map(|it| read(log, it))).await?.into_iter().flatten().collect())
}

/// Reads records of one partition, given in order, each with the preceding non-void record.
async fn read(
    log: &SharedLog,
    chapters: &[(RecordRef, Option<Position>)],
) -> Result<Vec<StoryRecord>, LogError> {
    let mut found = Vec::new();
    let mut reading: Option<(Box<dyn RecordStream>, Position)> = None;
    for &(chapter @ (name, cell, position), before) in chapters {
        let (mut stream, _) = match reading.take() {
            Some((stream, at)) if position.0.saturating_sub(at.0) <= READ_ON_MAX => (stream, at),
            _ => {
                let from = before.map_or(ReadFrom::Start, ReadFrom::After);
                (log.read(name, cell, from).await?, position)
            }
        };
        let stored = loop {
            let stored = stream.next().await?;
            if stored.position >= position {
                break stored;
            }
        };
        if stored.position > position {
            return Err(LogError::Gone { log: name, cell, after: position });
        }
        let outcome = decode_any(name, &stored.record.payload).map_err(|error| {
            let reason = error_chain(&error);
            LogError::Undecodable { log: name, cell, position, reason }
        })?;
        found.push(StoryRecord { chapter, record: stored.record, facts: outcome.facts });
        reading = Some((stream, position));
    }
    Ok(found)
}

pub(crate) fn contact_of(fact: &AnyFact) -> Option<&ContactId> {
    match fact {
        AnyFact::Directory(it) => it.contact(),
        AnyFact::Contacts(it) => it.contact(),
        AnyFact::Routing(it) => it.contact(),
        AnyFact::Agents(it) => it.contact(),
        AnyFact::Billing(it) => it.contact(),
        AnyFact::Reports(it) => it.contact(),
        AnyFact::Audit(it) => it.contact(),
        AnyFact::Threads(it) => it.contact(),
        AnyFact::Campaigns(it) => it.contact(),
        AnyFact::Quality(it) => it.contact(),
        AnyFact::Workforce(it) => it.contact(),
    }
}

fn name_of(fact: &AnyFact) -> &'static str {
    match fact {
        AnyFact::Directory(it) => it.name(),
        AnyFact::Contacts(it) => it.name(),
        AnyFact::Routing(it) => it.name(),
        AnyFact::Agents(it) => it.name(),
        AnyFact::Billing(it) => it.name(),
        AnyFact::Reports(it) => it.name(),
        AnyFact::Audit(it) => it.name(),
        AnyFact::Threads(it) => it.name(),
        AnyFact::Campaigns(it) => it.name(),
        AnyFact::Quality(it) => it.name(),
        AnyFact::Workforce(it) => it.name(),
    }
}

fn line((log, cell, position): RecordRef, event: &Recorded<AnyFact>) -> FactLine {
    let mut line = FactLine {
        event_id: event.meta.event_id.to_string(),
        log: log.as_str().to_owned(),
        cell: cell.0,
        position: position.0,
        occurred_at_ms: event.meta.occurred_at.0,
        name: name_of(&event.fact).to_owned(),
        text: prose(&event.fact),
        ..FactLine::default()
    };
    name_parties(&mut line, &event.fact);
    line
}
