//! The rows of speech analytics: when each recording was on hold or paused, which recordings wait, and their results.
//!
//! Keys hold the contact's id, which sorts by the time of its arrival.

use trunkline_model::facts::quality::{PhraseResult, QualityFact, SpeechPart};
use trunkline_model::facts::{ContactFact, Recorded};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, between, end_of, read, write};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, Millis, Party, Timestamp};

use crate::bots::talks_to_bot;
use crate::contacts::DAY;

/// The `target` of an evaluation that a phrase has selected.
pub const PHRASE_TARGET: &str = "phrase";
/// Older contacts are not analysed, so that a cluster's history is left alone when quality is first started.
pub const ANALYSIS_AGE_MAX: Millis = Millis(7 * DAY.0);
/// How many calls of an agent phrases select in a day of UTC. A badly worded phrase would select every call.
const PICK_COUNT_MAX: u32 = 3;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct RecordingKey {
    pub company_id: CompanyId,
    pub contact_id: ContactId,
    /// Its number within the contact, from 1.
    pub recording: u32,
}

/// What the contacts log says about a recording.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordingTimeline {
    pub started_at: Timestamp,
    pub ended_at: Timestamp,
    /// The holds by either party, and consultations, each from and to.
    pub holds: Vec<(Timestamp, Timestamp)>,
    pub pauses: Vec<(Timestamp, Timestamp)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SpeechStage {
    Analysis,
    Transcription,
}

/// What the quality log says about a recording.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpeechResult {
    pub key: RecordingKey,
    pub parts: Vec<SpeechPart>,
    /// Whether it waits for a transcript.
    pub waiting: bool,
    /// The phrases; `None` without a transcript.
    pub phrases: Option<Vec<PhraseResult>>,
}

struct LiveRecording {
    key: RecordingKey,
    timeline: RecordingTimeline,
    /// Whether the agent holds, whether the caller does, and whether the agent consults.
    held: (bool, bool, bool),
}

trunkline_model::saved_records! {
    RecordingKey { company_id, contact_id, recording }
    RecordingTimeline { started_at, ended_at, holds, pauses }
    SpeechResult { key, parts, waiting, phrases }
    LiveRecording { key, timeline, held }
}

impl RecordingKey {
    fn queued(&self, stage: SpeechStage) -> String {
        format!("{}{}/{}", queue(stage), self.contact_id, self.recording)
    }

    fn row(&self, list: &str) -> String {
        format!("speech/{list}/{}/{}/{}", self.company_id, self.contact_id, self.recording)
    }

    /// Its timeline, once it has ended.
    pub fn timeline(&self, rows: &dyn Rows) -> Option<RecordingTimeline> {
        read(rows, &self.row("timeline"))
    }

    /// Whether the caller talks to a voice bot in it.
    pub fn of_bot(&self, rows: &dyn Rows) -> bool {
        read(rows, &self.row("bot")).unwrap_or(false)
    }

    /// Whether an interpreter may speak in it, on the agent's channel.
    pub fn interpreted(&self, rows: &dyn Rows) -> bool {
        read(rows, &self.row("interpreted")).unwrap_or(false)
    }

    /// Its result, once it is analysed or given up.
    pub fn result(&self, rows: &dyn Rows) -> Option<SpeechResult> {
        read(rows, &self.row("result"))
    }
}

fn queue(stage: SpeechStage) -> &'static str {
    match stage {
        SpeechStage::Analysis => "speech/analyse/",
        SpeechStage::Transcription => "speech/transcribe/",
    }
}

/// The recordings that wait, each with the time since when; oldest contact first, from the id `first` on.
pub fn waiting(
    rows: &dyn Rows,
    stage: SpeechStage,
    first: &str,
    count_max: usize,
) -> Vec<(RecordingKey, Timestamp)> {
    between(rows, &format!("{}{first}", queue(stage)), &end_of(queue(stage)), Order::Ascending, count_max)
}

/// Calls `each` for the results of a company's contacts with `first <= id < end`, newest first.
pub fn each_result(
    rows: &dyn Rows,
    company_id: &CompanyId,
    (first, end): (&str, &str),
    mut each: impl FnMut(SpeechResult),
) {
    let (from, mut to) =
        (format!("speech/result/{company_id}/{first}"), format!("speech/result/{company_id}/{end}"));
    loop {
        let page: Vec<SpeechResult> = between(rows, &from, &to, Order::Descending, 1_024);
        let Some(last) = page.last() else { return };
        to = last.key.row("result");
        page.into_iter().for_each(&mut each);
    }
}

/// The transcripts of the cell in the order of the log, each with its number, from `first` on.
pub fn transcripts(rows: &dyn Rows, first: u64, count_max: usize) -> Vec<(u64, RecordingKey)> {
    between(
        rows,
        &format!("speech/transcript/{first:020}"),
        &end_of("speech/transcript/"),
        Order::Ascending,
        count_max,
    )
}

/// Whether a phrase may select another call of an agent today.
pub fn may_pick(rows: &dyn Rows, agent_id: &AgentId, now: Timestamp) -> bool {
    pick_count(rows, agent_id, now) < PICK_COUNT_MAX
}

fn pick_count(rows: &dyn Rows, agent_id: &AgentId, at: Timestamp) -> u32 {
    let last = read::<(Timestamp, u32)>(rows, &format!("speech/picks/{agent_id}"));
    last.filter(|(day, _)| *day == at.floor_to(DAY)).map_or(0, |(_, count)| count)
}

pub(crate) fn fold_contact(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<ContactFact>) {
    let (at, row) = (meta.occurred_at, || format!("speech/live/{}", fact.contact_id()));
    let interpreter = || format!("speech/interpreter/{}", fact.contact_id());
    let note_interpreter = |rows: &mut dyn RowsMut, key: &RecordingKey| {
        if read(rows, &interpreter()).unwrap_or(false) {
            write(rows, &key.row("interpreted"), &true);
        }
    };
    match fact {
        ContactFact::OutsideCalled { interpreter: Some(_), .. } => write(rows, &interpreter(), &true),
        ContactFact::OutsideFailed { .. } | ContactFact::OutsideDisconnected { .. } => {
            rows.remove(&interpreter())
        }
        _ => {}
    }
    if let ContactFact::RecordingStarted { contact_id, company_id, recording, .. } = fact {
        let key = RecordingKey {
            company_id: company_id.clone(),
            contact_id: contact_id.clone(),
            recording: *recording,
        };
        if talks_to_bot(rows, contact_id) {
            write(rows, &key.row("bot"), &true);
        }
        note_interpreter(rows, &key);
        let timeline =
            RecordingTimeline { started_at: at, ended_at: at, holds: Vec::new(), pauses: Vec::new() };
        return write(rows, &row(), &LiveRecording { key, timeline, held: (false, false, false) });
    }
    let Some(mut live) = read::<LiveRecording>(rows, &row()) else { return };
    let (agent, caller, consulting) = &mut live.held;
    match fact {
        ContactFact::LegHeld { by, .. } | ContactFact::LegRetrieved { by, .. } => {
            *(if *by == Party::Agent { agent } else { caller }) = matches!(fact, ContactFact::LegHeld { .. });
        }
        ContactFact::ConsultationRequested { taken_over, .. } => *consulting = !taken_over,
        ContactFact::ConsultationEnded { .. } => *consulting = false,
        ContactFact::ContactJoined { .. } => {
            *consulting = false;
            note_interpreter(rows, &live.key);
        }
        ContactFact::ContactTransferred { .. } => (*agent, *consulting) = (false, false),
        ContactFact::RecordingPaused { .. } => switch(&mut live.timeline.pauses, true, at),
        ContactFact::RecordingResumed { .. } => switch(&mut live.timeline.pauses, false, at),
        ContactFact::RecordingEnded { .. } | ContactFact::ContactEnded { .. } => {
            let LiveRecording { key, mut timeline, .. } = live;
            switch(&mut timeline.holds, false, at);
            switch(&mut timeline.pauses, false, at);
            timeline.ended_at = at;
            rows.remove(&row());
            write(rows, &key.row("timeline"), &timeline);
            // When the rows are rebuilt, the quality log may be ahead.
            if key.result(rows).is_none() {
                write(rows, &key.queued(SpeechStage::Analysis), &(key.clone(), at));
            }
            return;
        }
        // No other fact changes what the recording has.
        _ => return,
    }
    switch(&mut live.timeline.holds, live.held != (false, false, false), at);
    write(rows, &row(), &live);
}

/// Begins or ends the last span of a list, unless it is in that state.
fn switch(spans: &mut Vec<(Timestamp, Timestamp)>, on: bool, at: Timestamp) {
    const OPEN: Timestamp = Timestamp(i64::MAX);
    match spans.last_mut().filter(|(_, to)| *to == OPEN) {
        Some((_, to)) if !on => *to = at,
        None if on => spans.push((at, OPEN)),
        _ => {}
    }
}

pub(crate) fn fold_quality(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<QualityFact>) {
    let at = meta.occurred_at;
    let key = match fact {
        QualityFact::RecordingAnalysed { company_id, contact_id, recording, .. }
        | QualityFact::TranscriptStored { company_id, contact_id, recording, .. }
        | QualityFact::TranscriptionFailed { company_id, contact_id, recording, .. } => RecordingKey {
            company_id: company_id.clone(),
            contact_id: contact_id.clone(),
            recording: *recording,
        },
        QualityFact::EvaluationAssigned { agent_id, target, .. } if target == PHRASE_TARGET => {
            let count = pick_count(rows, agent_id, at) + 1;
            return write(rows, &format!("speech/picks/{agent_id}"), &(at.floor_to(DAY), count));
        }
        // The other facts are not about speech.
        _ => return,
    };
    let parts = key.result(rows).map(|it| it.parts).unwrap_or_default();
    let mut result = SpeechResult { key: key.clone(), parts, waiting: false, phrases: None };
    rows.remove(&key.queued(SpeechStage::Analysis));
    rows.remove(&key.queued(SpeechStage::Transcription));
    if let QualityFact::RecordingAnalysed { parts, transcript_requested, .. } = fact {
        (result.parts, result.waiting) = (parts.clone(), *transcript_requested);
    }
    if result.waiting {
        write(rows, &key.queued(SpeechStage::Transcription), &(key.clone(), at));
    }
    if let QualityFact::TranscriptStored { phrases, .. } = fact {
        result.phrases = Some(phrases.clone());
        let number = read::<u64>(rows, "speech/transcript-count").unwrap_or(0) + 1;
        write(rows, "speech/transcript-count", &number);
        write(rows, &format!("speech/transcript/{number:020}"), &(number, key.clone()));
    }
    write(rows, &key.row("result"), &result);
}
