//! The row of a contact: its record, the agents' work for it, and the log positions of its facts.

use std::collections::BTreeMap;

use prost::Message;
use trunkline_model::vocabulary::{AgentId, Cell, LogName, Millis, OfferId, Position, Timestamp};
use trunkline_reporting_rules::{ContactHandlings, ContactRecord, Handling, SavedAnswers, WrapUp};

use super::{ContactRow, RowError};

/// The partition and position of a record with facts about a contact.
pub type RecordRef = (LogName, Cell, Position);

/// The records of a contact, each with the preceding non-void record of its partition.
pub type Story = BTreeMap<RecordRef, Option<Position>>;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StoredContact {
    /// Absent while only other logs have facts about the contact.
    pub record: Option<ContactRecord>,
    pub work: ContactHandlings,
    /// The log positions of its facts.
    pub story: Story,
}

/// A [`StoredContact`], and where its lines are once it is closed.
#[derive(Clone, PartialEq, Message)]
pub struct FolderRow {
    #[prost(message, optional, tag = "1")]
    pub contact: Option<ContactRow>,
    #[prost(message, repeated, tag = "2")]
    work: Vec<WorkRow>,
    #[prost(message, repeated, tag = "3")]
    story: Vec<ChapterRow>,
    /// The day, the chunk and the line of a closed contact.
    #[prost(message, optional, tag = "4")]
    pub place: Option<PlaceRow>,
}

/// Where the line of a closed contact is.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct PlaceRow {
    /// The number of its company's name.
    #[prost(uint32, tag = "1")]
    pub company: u32,
    /// The day of its arrival, counted from the epoch in UTC.
    #[prost(sint32, tag = "2")]
    pub day: i32,
    /// The chunk of that day.
    #[prost(uint32, tag = "3")]
    pub chunk: u32,
    /// The line of that chunk.
    #[prost(uint32, tag = "4")]
    pub line: u32,
}

#[derive(Clone, PartialEq, Message)]
struct WorkRow {
    #[prost(string, tag = "1")]
    agent_id: String,
    #[prost(string, tag = "2")]
    offer_id: String,
    #[prost(int64, tag = "3")]
    hold_ms: i64,
    #[prost(int64, optional, tag = "4")]
    held_since: Option<i64>,
    #[prost(int64, optional, tag = "5")]
    wrap_up_started_at: Option<i64>,
    #[prost(int64, optional, tag = "6")]
    wrap_up_ended_at: Option<i64>,
    #[prost(int64, optional, tag = "7")]
    over_at: Option<i64>,
    #[prost(int64, optional, tag = "8")]
    accepted_at: Option<i64>,
    #[prost(int64, tag = "9")]
    consult_ms: i64,
    #[prost(bool, tag = "10")]
    consulting: bool,
    #[prost(string, tag = "11")]
    wrap_up_code: String,
    #[prost(message, repeated, tag = "12")]
    notes: Vec<NoteRow>,
    #[prost(message, repeated, tag = "280")]
    answers: Vec<AnswersRow>,
}

#[derive(Clone, PartialEq, Message)]
struct AnswersRow {
    #[prost(string, tag = "1")]
    script_id: String,
    #[prost(int64, tag = "2")]
    saved_at: i64,
    #[prost(string, tag = "3")]
    page: String,
    #[prost(string, tag = "4")]
    answers: String,
}

#[derive(Clone, PartialEq, Message)]
struct NoteRow {
    #[prost(int64, tag = "1")]
    noted_at: i64,
    #[prost(string, tag = "2")]
    text: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Message)]
struct ChapterRow {
    /// The log's index in [`LogName::ALL`].
    #[prost(uint32, tag = "1")]
    log: u32,
    #[prost(uint32, tag = "2")]
    cell: u32,
    #[prost(uint64, tag = "3")]
    position: u64,
    /// The record to read from; absent for the beginning of the partition.
    #[prost(uint64, optional, tag = "4")]
    after: Option<u64>,
}

impl FolderRow {
    /// Sets the location of the contact's line.
    #[must_use]
    pub fn at(mut self, place: Option<PlaceRow>) -> Self {
        self.place = place;
        self
    }
}

impl From<&StoredContact> for FolderRow {
    fn from(it: &StoredContact) -> Self {
        let work = |((agent_id, offer_id), it): (&(AgentId, OfferId), &Handling)| WorkRow {
            agent_id: agent_id.to_string(),
            offer_id: offer_id.to_string(),
            hold_ms: it.hold_ms.0,
            held_since: it.held_since.map(|at| at.0),
            wrap_up_started_at: it.wrap_up.map(|it| it.started_at.0),
            wrap_up_ended_at: it.wrap_up.and_then(|it| it.ended_at).map(|at| at.0),
            over_at: it.over_at.map(|at| at.0),
            accepted_at: it.accepted_at.map(|at| at.0),
            consult_ms: it.consult_ms.0,
            consulting: it.consulting,
            wrap_up_code: it.wrap_up_code.clone(),
            notes: it.notes.iter().map(|(at, text)| NoteRow { noted_at: at.0, text: text.clone() }).collect(),
            answers: it
                .answers
                .iter()
                .map(|(script_id, it)| AnswersRow {
                    script_id: script_id.to_string(),
                    saved_at: it.saved_at.0,
                    page: it.page.clone(),
                    answers: it.answers.clone(),
                })
                .collect(),
        };
        let chapter = |((log, cell, position), after): (&RecordRef, &Option<Position>)| ChapterRow {
            log: LogName::ALL.iter().position(|it| it == log).unwrap_or_default() as u32,
            cell: cell.0,
            position: position.0,
            after: after.map(|it| it.0),
        };
        Self {
            contact: it.record.as_ref().map(ContactRow::from),
            work: it.work.iter().map(work).collect(),
            story: it.story.iter().map(chapter).collect(),
            place: None,
        }
    }
}

impl TryFrom<FolderRow> for StoredContact {
    type Error = RowError;

    fn try_from(row: FolderRow) -> Result<Self, RowError> {
        let record = row.contact.map(ContactRecord::try_from).transpose()?;
        let mut work = BTreeMap::new();
        for it in row.work {
            let wrap_up = it.wrap_up_started_at.map(|started_at| WrapUp {
                started_at: Timestamp(started_at),
                ended_at: it.wrap_up_ended_at.map(Timestamp),
            });
            let mut answers = BTreeMap::new();
            for row in it.answers {
                let saved =
                    SavedAnswers { saved_at: Timestamp(row.saved_at), page: row.page, answers: row.answers };
                answers.insert(row.script_id.parse()?, saved);
            }
            let handling = Handling {
                answers,
                hold_ms: Millis(it.hold_ms),
                held_since: it.held_since.map(Timestamp),
                wrap_up,
                over_at: it.over_at.map(Timestamp),
                accepted_at: it.accepted_at.map(Timestamp),
                consult_ms: Millis(it.consult_ms),
                consulting: it.consulting,
                wrap_up_code: it.wrap_up_code,
                notes: it.notes.into_iter().map(|note| (Timestamp(note.noted_at), note.text)).collect(),
            };
            work.insert((it.agent_id.parse()?, it.offer_id.parse()?), handling);
        }
        let mut story = Story::new();
        for it in row.story {
            let log = LogName::ALL.get(it.log as usize).ok_or(RowError::Field("log"))?;
            story.insert((*log, Cell(it.cell), Position(it.position)), it.after.map(Position));
        }
        Ok(Self { record, work, story })
    }
}
