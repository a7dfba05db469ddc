//! The row of a contact: its record, the agents' work for it, and the log positions of its facts.

use std::collections::BTreeMap;

use prost::Message;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_reporting_rules::{ContactRecord, ContactWork};

use super::work::WorkRow;
use super::work_v9::{self, HandlingRow};
use super::{ContactRow, RowError};

/// The partition and position of a record with facts about a contact.
pub type RecordRef = (LogName, Cell, Position);

/// The records of a contact, each with the preceding non-void record of its partition.
pub type Story = BTreeMap<RecordRef, Option<Position>>;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StoredContact {
    /// Absent while only other logs have facts about the contact.
    pub record: Option<ContactRecord>,
    pub work: ContactWork,
    /// The log positions of its facts.
    pub story: Story,
}

/// A [`StoredContact`], and where its lines are once it is closed.
#[derive(Clone, PartialEq, Message)]
pub struct FolderRow {
    #[prost(message, optional, tag = "1")]
    pub contact: Option<ContactRow>,
    /// Up to store version 9.
    #[prost(message, repeated, tag = "2")]
    handlings: Vec<HandlingRow>,
    #[prost(message, repeated, tag = "3")]
    story: Vec<ChapterRow>,
    /// The day, the chunk and the line of a closed contact.
    #[prost(message, optional, tag = "4")]
    pub place: Option<PlaceRow>,
    #[prost(message, optional, tag = "5")]
    work: Option<WorkRow>,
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
        let chapter = |((log, cell, position), after): (&RecordRef, &Option<Position>)| ChapterRow {
            log: LogName::ALL.iter().position(|it| it == log).unwrap_or_default() as u32,
            cell: cell.0,
            position: position.0,
            after: after.map(|it| it.0),
        };
        Self {
            contact: it.record.as_ref().map(ContactRow::from),
            handlings: Vec::new(),
            work: Some(WorkRow::from(&it.work)),
            story: it.story.iter().map(chapter).collect(),
            place: None,
        }
    }
}

impl TryFrom<FolderRow> for StoredContact {
    type Error = RowError;

    fn try_from(row: FolderRow) -> Result<Self, RowError> {
        let record = row.contact.map(ContactRecord::try_from).transpose()?;
        let work = match row.work {
            Some(work) => ContactWork::try_from(work)?,
            None => work_v9::contact_work(record.as_ref(), row.handlings)?,
        };
        let mut story = Story::new();
        for it in row.story {
            let log = LogName::ALL.get(it.log as usize).ok_or(RowError::Field("log"))?;
            story.insert((*log, Cell(it.cell), Position(it.position)), it.after.map(Position));
        }
        Ok(Self { record, work, story })
    }
}
