//! What the columns of a table mean, by their names.

use std::collections::BTreeMap;
use std::str::FromStr;

use super::formats::Format;
use trunkline_tables::duration::{Unit, split_unit, unit};
use trunkline_tables::rows::{Field, bare};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Column {
    CallId,
    Date,
    Start,
    QueuedAt,
    AnsweredAt,
    End,
    Wait,
    Ring,
    Talk,
    Billsec,
    Duration,
    Hold,
    WrapUp,
    Queue,
    Agent,
    Outcome,
    Abandoned,
    Result,
    Caller,
    Direction,
    // The remaining columns occur only in the formats of particular products.
    RecordId,
    Revision,
    LinkedId,
    NextId,
    Channel,
    PeerChannel,
    Application,
    ApplicationData,
    Context,
    Dialled,
    Medium,
    AcdAnsweredAt,
    WrapUpStart,
    WrapUpEnd,
    DeadAir,
}

/// Header names by column, the preferred name first. Case, blanks and punctuation do not count.
pub(super) type Names = &'static [(Column, &'static str)];

/// The names that any table may use. The first name of each column is the one that `--column` takes.
const COMMON: Names = &[
    (Column::CallId, "call_id linkedid uniqueid contact_id conversation_id interaction_id call_uuid uuid"),
    (Column::Date, "date day datum start_date call_date"),
    (
        Column::Start,
        "start started_at start_time date_time timestamp started start_timestamp start_date_time call_start \
         call_start_time arrived_at arrival arrival_time call_time beginn startzeit time clock uhrzeit",
    ),
    (Column::QueuedAt, "queued_at enqueued_at enqueue_time enter_time"),
    (Column::AnsweredAt, "answered_at answered answer answer_time answered_time connected_at connect_time"),
    (
        Column::End,
        "end ended_at end_time ended end_timestamp end_date_time call_end call_end_time hangup_time ende",
    ),
    (
        Column::Wait,
        "wait waited wait_time queue_time waiting waiting_time wait_duration queue_duration queue_wait \
         queue_wait_time time_in_queue wartezeit",
    ),
    (Column::Ring, "ring ring_time ringing ringing_time ring_duration"),
    (Column::Talk, "talk talk_time talk_duration talking talking_time gesprächsdauer gesprächszeit"),
    (Column::Billsec, "billsec billable billable_time billable_duration"),
    (Column::Duration, "duration call_duration length call_length total_duration dauer seconds minutes"),
    (Column::Hold, "hold hold_time hold_duration on_hold haltezeit"),
    (
        Column::WrapUp,
        "wrap_up wrap_up_time wrap_up_duration wrap wrap_time acw acw_time acw_duration after_call_work \
         after_call_work_time after_call_work_duration nachbearbeitung nachbearbeitungszeit",
    ),
    (Column::Queue, "queue queue_name queue_id skill skill_name warteschlange"),
    (Column::Agent, "agent agent_id member user operator agent_name answered_by username mitarbeiter"),
    (Column::Outcome, "outcome call_outcome call_status status disposition call_disposition"),
    (Column::Abandoned, "abandoned"),
    (
        Column::Result,
        "wrap_up_code result call_result disposition_code disposition call_disposition ergebnis",
    ),
    (Column::Caller, "caller caller_id caller_number calling_number ani src anrufer"),
    (Column::Direction, "direction call_direction"),
];

/// `--column talk=Gesprächsdauer`: a column's meaning and its name in the header.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ColumnMapping {
    column: Column,
    /// Empty switches the column off.
    pub(super) header: String,
}

#[derive(Debug, Clone)]
pub(super) struct Header {
    pub format: Format,
    pub names: Vec<String>,
    /// The positions of each column. A row's value is in the first one that is not empty.
    places: BTreeMap<Column, Vec<usize>>,
    units: Vec<Option<Unit>>,
}

impl Column {
    pub(super) const TIMES: [Self; 5] =
        [Self::Date, Self::Start, Self::QueuedAt, Self::AnsweredAt, Self::End];
    pub(super) const DURATIONS: [Self; 7] =
        [Self::Wait, Self::Ring, Self::Talk, Self::Billsec, Self::Duration, Self::Hold, Self::WrapUp];

    fn named(name: &str) -> Option<Self> {
        let name = bare(name);
        COMMON
            .iter()
            .find(|(_, names)| names.split(' ').any(|it| bare(it) == name))
            .map(|(column, _)| *column)
    }
}

impl FromStr for ColumnMapping {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let names: Vec<&str> = COMMON.iter().filter_map(|(_, names)| names.split(' ').next()).collect();
        let wrong = || format!("expected MEANING=HEADER, where MEANING is one of {}", names.join(", "));
        let (left, right) = text.split_once('=').ok_or_else(wrong)?;
        // Only one side usually names a meaning, so the reverse order is understood too.
        let reversed = Column::named(right).map(|column| (column, left));
        let (column, header) =
            Column::named(left).map(|column| (column, right)).or(reversed).ok_or_else(wrong)?;
        Ok(Self { column, header: header.trim().to_owned() })
    }
}

impl ColumnMapping {
    /// Whether it says that each row has a call of its own.
    pub(super) fn names_calls(&self) -> bool {
        self.column == Column::CallId && !self.header.is_empty()
    }

    pub(super) fn place_in(&self, names: &[String]) -> Option<usize> {
        let exact = names.iter().position(|it| *it == self.header);
        let alike = || names.iter().position(|it| bare(it) == bare(&self.header));
        exact.or_else(alike).filter(|_| !self.header.is_empty())
    }
}

impl Header {
    /// Reads a row as a header; [`Header::missing`] shows whether it is one.
    ///
    /// # Errors
    /// When two columns have the name of one meaning.
    pub(super) fn new(row: &[Field<'_>], mappings: &[ColumnMapping]) -> Result<Self, String> {
        let names: Vec<String> = row.iter().map(|it| it.trim_start_matches(['#', ' ']).to_owned()).collect();
        let keys: Vec<String> = names.iter().map(|it| bare(it)).collect();
        let (stems, units): (Vec<String>, Vec<Option<Unit>>) = names.iter().map(|it| split_unit(it)).unzip();
        let format = Format::of(&keys);
        let mut places: BTreeMap<Column, Vec<usize>> = BTreeMap::new();
        for mapping in mappings {
            let place = mapping.place_in(&names);
            if place.is_some() || mapping.header.is_empty() {
                places.insert(mapping.column, place.into_iter().collect());
            }
        }
        let mapped: Vec<usize> = places.values().flatten().copied().collect();
        let called = |name: &str| -> Vec<usize> {
            let name = bare(name);
            let fits = |place: &usize| keys[*place] == name || stems[*place] == name;
            (0..keys.len()).filter(fits).filter(|place| !mapped.contains(place)).collect()
        };
        for (column, own) in format.names() {
            places.entry(*column).or_insert_with(|| own.split_whitespace().flat_map(called).collect());
        }
        let mut twice = None;
        for (column, common) in COMMON {
            let taken = |place: &usize| places.values().flatten().any(|it| it == place);
            let found =
                common.split_whitespace().map(called).find(|it| !it.is_empty() && !it.iter().any(taken));
            if let Some(found) = found.filter(|_| !places.contains_key(column)) {
                twice = twice.or(found.get(1).copied().filter(|it| keys[*it] == keys[found[0]]));
                places.insert(*column, vec![found[0]]);
            }
        }
        let header = Self { format, names, places, units };
        match twice.filter(|_| header.missing().is_none()) {
            Some(place) => {
                Err(format!("two columns are called `{}`: rename one of them", header.names[place]))
            }
            None => Ok(header),
        }
    }

    /// What the table lacks to describe calls, with the remedy; `None` when it lacks nothing.
    pub(super) fn missing(&self) -> Option<&'static str> {
        let any = |columns: &[Column]| columns.iter().any(|it| self.has(*it));
        let bounded = self.has(Column::End) && any(&[Column::AnsweredAt, Column::AcdAnsweredAt]);
        if !any(&Column::TIMES) {
            Some("no column has the time of the call: name it with --column start=HEADER")
        } else if bounded || any(&[Column::Talk, Column::Billsec, Column::Duration]) {
            None
        } else if self.format == Format::AmazonConnect {
            Some(
                "`Contact duration` includes the flow and the queue: export `Agent interaction duration` too, or pass \
                 --column talk='Contact duration'",
            )
        } else if self.has(Column::End) {
            Some(
                "no column has the talk time or the answer: pass --column talk=HEADER or --column answered_at=HEADER",
            )
        } else {
            Some("no column has the talk time: name it with --column talk=HEADER")
        }
    }

    pub(super) fn has(&self, column: Column) -> bool {
        !self.places(column).is_empty()
    }

    pub(super) fn places(&self, column: Column) -> &[usize] {
        self.places.get(&column).map_or(&[], Vec::as_slice)
    }

    pub(super) fn unit(&self, place: usize) -> Option<Unit> {
        self.units.get(place).copied().flatten()
    }

    pub(super) fn known_count(&self) -> usize {
        self.places.values().flatten().count()
    }

    /// The positions of named columns that are not read.
    pub(super) fn unused(&self) -> Vec<usize> {
        let used = |place: &usize| self.places.values().flatten().any(|it| it == place);
        (0..self.names.len()).filter(|place| !used(place) && !self.names[*place].is_empty()).collect()
    }

    /// Takes the units of the duration columns from a row such as `,,s,min`. Returns whether the row is one of units.
    pub(super) fn take_units(&mut self, row: &[Field<'_>]) -> bool {
        let places: Vec<usize> = Column::DURATIONS.iter().flat_map(|it| self.places(*it)).copied().collect();
        let units: Vec<(usize, Unit)> =
            places.into_iter().filter_map(|place| Some((place, unit(&bare(row.get(place)?))?))).collect();
        for (place, unit) in &units {
            self.units[*place] = Some(*unit);
        }
        !units.is_empty()
    }

    /// Reads the column of answer times as the outcome, for a table that has `yes` and `no` in it.
    pub(super) fn read_answer_as_outcome(&mut self) {
        if let Some(places) = self.places.remove(&Column::AnsweredAt) {
            self.places.entry(Column::Outcome).or_insert(places);
        }
    }
}
