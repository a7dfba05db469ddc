//! Tells what a row is that has the queue and interval of an earlier one.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::hash::{DefaultHasher, Hash, Hasher};

use trunkline_tables::rows::Field;

use super::table::Table;

pub(super) enum Repeat {
    No,
    /// It equals the earlier row.
    Duplicate,
    /// It has other figures than the row in this line, and the same words.
    Conflict {
        line: usize,
    },
    /// The words of a column that is not read tell it from the row with this index, as `Inbound` from `Outbound`.
    Other {
        index: usize,
    },
}

struct EarlierRow {
    index: usize,
    line: usize,
    words: u64,
    figures: u64,
    /// Of the hour that comes twice.
    repeated: bool,
}

/// The rows so far, by the hash of their queue and interval.
pub(super) struct Repeats {
    /// The columns that are not read: those whose rows are added up, and the others.
    parts: Vec<usize>,
    unread: Vec<usize>,
    rows: HashMap<u64, EarlierRow>,
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn words<'c>(cells: &'c [Field<'_>], place: usize) -> &'c str {
    cells
        .get(place)
        .map(AsRef::as_ref)
        .filter(|it: &&str| it.contains(char::is_alphabetic))
        .unwrap_or_default()
}

impl Repeats {
    pub fn new(table: &Table<'_>) -> Self {
        let (parts, unread) = table.unread().partition(|it| table.headings[*it].is_part_of_queue());
        Self { parts, unread, rows: HashMap::new() }
    }

    /// `twice` says that the clocks show the interval's time twice.
    pub fn note(
        &mut self,
        interval: impl Hash,
        twice: bool,
        (index, line): (usize, usize),
        cells: &[Field<'_>],
    ) -> Repeat {
        let key = hash((interval, self.parts.iter().map(|it| cells.get(*it)).collect::<Vec<_>>()));
        let (words, figures) =
            (hash(self.unread.iter().map(|it| words(cells, *it)).collect::<Vec<_>>()), hash(cells));
        let earlier = match self.rows.entry(key) {
            Entry::Occupied(it) => it.into_mut(),
            Entry::Vacant(it) => {
                it.insert(EarlierRow { index, line, words, figures, repeated: false });
                return Repeat::No;
            }
        };
        if earlier.words != words && !twice {
            Repeat::Other { index: earlier.index }
        } else if twice && !std::mem::replace(&mut earlier.repeated, true) {
            Repeat::No
        } else if earlier.figures == figures {
            Repeat::Duplicate
        } else {
            Repeat::Conflict { line: earlier.line }
        }
    }

    /// The columns in whose words two rows differ.
    pub fn differences(&self, one: &[Field<'_>], other: &[Field<'_>]) -> impl Iterator<Item = usize> {
        self.unread.iter().copied().filter(move |it| words(one, *it) != words(other, *it))
    }
}
