//! Closed contacts in fixed-width rows, so that a query about a month reads a few megabytes and decodes nothing else.
//!
//! A chunk has the contacts of one company that arrived on one day, up to [`CHUNK_LEN`], in the order in which they were
//! closed. It consists of *lines*, one a contact, with what contacts are searched by; *numbers*, the callers; *ids*; and
//! *stays*, the visits and the work of agents, with everything that figures are made of.

use trunkline_model::vocabulary::PhoneNumber;
use trunkline_reporting_rules::ContactRecord;

pub const CHUNK_LEN: usize = 4_096;

/// The tombstone of a line or stay whose contact was reopened; its content is elsewhere now.
pub const GONE: u8 = u8::MAX;

/// The last byte of a [`WorkLine`], which no [`StayLine`] has.
pub const WORK: u8 = 0x40;
/// The last byte of a [`ResponseLine`], which no [`StayLine`] has.
pub const RESPONSE: u8 = 0x41;
/// The kind of a [`ResponseLine`] that is no response time.
pub const CHANNEL_ONLY: u32 = u32::MAX;

pub const ANSWERED: u8 = 0;
pub const ABANDONED: u8 = 1;
/// Neither.
pub const LEFT: u8 = 2;

/// The searchable fields of a closed contact. Names are indexes into the store's name table; zero is none.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct IndexRow {
    /// Milliseconds since the beginning of the day.
    pub arrived: u32,
    /// All waits together.
    pub waited: u32,
    /// The [`result_key`] of its final result. Version 6 had the last queue here.
    pub result: u32,
    /// The positions of its channel and its origin in their `ALL` lists. Version 6 had the last agent here.
    pub source: [u8; 2],
    /// The name of the cause.
    pub cause: u32,
    /// [`ANSWERED`], [`ABANDONED`], [`LEFT`] or [`GONE`].
    pub outcome: u8,
}

/// A visit of a closed contact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct StayLine {
    pub line: u32,
    /// Where it waited.
    pub queue: u32,
    pub agent: u32,
    /// The name of the reason why it left without an agent.
    pub reason: u32,
    /// When it began: milliseconds since the beginning of the contact's day.
    pub entered: u32,
    pub waited: u32,
    /// From its end to the end of the contact.
    pub rest: u32,
    /// Conversation without hold.
    pub talk: u32,
    pub hold: u32,
    pub wrap_up: u32,
    /// How it came and how it left; or [`GONE`].
    pub leaving: u8,
}

/// One agent's work in the preceding visit. It is stored among the stays, and has their width.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct WorkLine {
    pub line: u32,
    pub agent: u32,
    /// Talk without hold.
    pub talk: u32,
    pub hold: u32,
    /// The part of the hold that was a consultation.
    pub consult: u32,
    /// Waiting for the customer to answer.
    pub dialling: u32,
    pub wrap_up: u32,
    pub outage: u32,
    /// Whether the agent handled, transferred, assisted and held, each 0 or 1.
    pub counts: [u8; 4],
}

/// A response time in the preceding visit. It is stored among the stays, and has their width.
///
/// These rows also say the channel. Work on a case may have no response time, so it has a row of the kind [`CHANNEL_ONLY`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ResponseLine {
    pub line: u32,
    /// The agent that ended the wait.
    pub agent: u32,
    /// The position of its kind in `ResponseKind::ALL`.
    pub kind: u32,
    /// The position of the contact's channel in `Channel::ALL`.
    pub channel: u32,
    /// When the wait began: milliseconds since the beginning of the contact's day.
    pub from: u32,
    pub duration: u32,
    pub answered: bool,
    /// The position of its result in `CompletionResult::ALL`, from 1; zero for none.
    pub closed: u32,
}

/// A numeric key for a wrap-up code; zero for none. Codes may be free text, so the name table would grow without bound.
pub fn result_key(code: &str) -> u32 {
    crc32c::crc32c(code.as_bytes())
}

pub trait Row: Sized {
    /// Its bytes.
    const WIDTH: usize;
    fn put(&self, rows: &mut Vec<u8>);
    /// Reads it from exactly [`Row::WIDTH`] bytes.
    fn get(row: &[u8]) -> Self;

    #[expect(
        clippy::chunks_exact_to_as_chunks,
        reason = "a constant of a trait cannot be the length of an array"
    )]
    fn all(rows: &[u8]) -> impl Iterator<Item = Self> {
        rows.chunks_exact(Self::WIDTH).map(Self::get)
    }
}

fn number(row: &[u8], place: usize) -> u32 {
    let bytes = row.get(place * 4..place * 4 + 4).and_then(|it| it.try_into().ok());
    u32::from_le_bytes(bytes.unwrap_or_default())
}

fn put(rows: &mut Vec<u8>, numbers: &[u32], last: u8) {
    numbers.iter().for_each(|it| rows.extend_from_slice(&it.to_le_bytes()));
    rows.push(last);
}

impl Row for IndexRow {
    const WIDTH: usize = 21;

    fn put(&self, rows: &mut Vec<u8>) {
        let source = u32::from(u16::from_le_bytes(self.source));
        put(rows, &[self.arrived, self.waited, self.result, source, self.cause], self.outcome);
    }

    fn get(row: &[u8]) -> Self {
        Self {
            arrived: number(row, 0),
            waited: number(row, 1),
            result: number(row, 2),
            source: (number(row, 3) as u16).to_le_bytes(),
            cause: number(row, 4),
            outcome: row.last().copied().unwrap_or(GONE),
        }
    }
}

impl Row for StayLine {
    const WIDTH: usize = 41;

    fn put(&self, rows: &mut Vec<u8>) {
        let Self { line, queue, agent, reason, entered, waited, rest, talk, hold, wrap_up, leaving } = *self;
        put(rows, &[line, queue, agent, reason, entered, waited, rest, talk, hold, wrap_up], leaving);
    }

    fn get(row: &[u8]) -> Self {
        Self {
            line: number(row, 0),
            queue: number(row, 1),
            agent: number(row, 2),
            reason: number(row, 3),
            entered: number(row, 4),
            waited: number(row, 5),
            rest: number(row, 6),
            talk: number(row, 7),
            hold: number(row, 8),
            wrap_up: number(row, 9),
            leaving: row.last().copied().unwrap_or(GONE),
        }
    }
}

impl Row for WorkLine {
    const WIDTH: usize = StayLine::WIDTH;

    fn put(&self, rows: &mut Vec<u8>) {
        let Self { line, agent, talk, hold, consult, dialling, wrap_up, outage, counts } = *self;
        let counts = u32::from_le_bytes(counts);
        put(rows, &[line, agent, talk, hold, consult, dialling, wrap_up, counts, outage, 0], WORK);
    }

    fn get(row: &[u8]) -> Self {
        Self {
            line: number(row, 0),
            agent: number(row, 1),
            talk: number(row, 2),
            hold: number(row, 3),
            consult: number(row, 4),
            dialling: number(row, 5),
            wrap_up: number(row, 6),
            outage: number(row, 8),
            counts: number(row, 7).to_le_bytes(),
        }
    }
}

impl Row for ResponseLine {
    const WIDTH: usize = StayLine::WIDTH;

    fn put(&self, rows: &mut Vec<u8>) {
        let Self { line, agent, kind, channel, from, duration, answered, closed } = *self;
        put(rows, &[line, agent, kind, channel, from, duration, u32::from(answered), closed, 0, 0], RESPONSE);
    }

    fn get(row: &[u8]) -> Self {
        Self {
            line: number(row, 0),
            agent: number(row, 1),
            kind: number(row, 2),
            channel: number(row, 3),
            from: number(row, 4),
            duration: number(row, 5),
            answered: number(row, 6) != 0,
            closed: number(row, 7),
        }
    }
}

/// Stands in the column of numbers for a contact whose numbers are read from its row. No packed number has these bits.
pub const IN_ROW: u64 = u64::MAX;

/// A contact's entry in the column of numbers: its caller if that is its only number and not sealed.
pub fn number_entry(record: &ContactRecord) -> u64 {
    let caller = record.caller.as_ref();
    if record.callback_number.is_some() || caller.is_some_and(PhoneNumber::is_sealed) {
        return IN_ROW;
    }
    pack(caller.map_or("", PhoneNumber::reveal))
}

/// Packs a phone number into four bits per digit, the last digit lowest. Each is stored plus one, so that zero means no digit.
pub fn pack(text: &str) -> u64 {
    let digits = text.bytes().filter(u8::is_ascii_digit).take(16);
    digits.fold(0, |packed, digit| (packed << 4) | u64::from(digit - b'0' + 1))
}

/// Whether a packed number contains these packed digits somewhere.
pub fn contains(number: u64, digits: u64) -> bool {
    let width = 64 - (digits.leading_zeros() / 4) * 4;
    let mask = if width == 64 { u64::MAX } else { (1 << width) - 1 };
    (0..16).map(|place| number >> (place * 4)).take_while(|rest| *rest != 0).any(|rest| rest & mask == digits)
}

pub fn put_id(ids: &mut Vec<u8>, id: &str) {
    // An id has at most 64 bytes.
    ids.push(u8::try_from(id.len()).unwrap_or(u8::MAX));
    ids.extend_from_slice(id.as_bytes());
}

/// The ids of a chunk, in the order of its lines.
pub fn ids(mut rest: &[u8]) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let (len, behind) = rest.split_first()?;
        let (id, behind) = behind.split_at_checked(usize::from(*len))?;
        rest = behind;
        std::str::from_utf8(id).ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_come_back_as_they_were_written() {
        let line = IndexRow {
            arrived: 86_399_999,
            waited: 7,
            result: 70_000,
            source: [3, 2],
            cause: 9,
            outcome: ABANDONED,
        };
        let stay =
            StayLine { line: 4_095, entered: u32::MAX, wrap_up: 1, leaving: 0x83, ..StayLine::default() };
        let (mut lines, mut stays) = (Vec::new(), Vec::new());
        IndexRow::default().put(&mut lines);
        line.put(&mut lines);
        stay.put(&mut stays);
        assert_eq!(IndexRow::all(&lines).collect::<Vec<_>>(), [IndexRow::default(), line]);
        assert_eq!(StayLine::all(&stays).collect::<Vec<_>>(), [stay]);
        let mut names = Vec::new();
        ["ctc_a", "ctc_b-2"].iter().for_each(|id| put_id(&mut names, id));
        assert_eq!(ids(&names).collect::<Vec<_>>(), ["ctc_a", "ctc_b-2"]);
    }

    #[test]
    fn a_number_is_found_by_any_of_its_digits_in_a_row() {
        let number = pack("+4917139200266");
        for (digits, found) in [
            ("49171", true),
            ("0266", true),
            ("+4917139200266", true),
            ("392", true),
            ("393", false),
            ("04917", false),
            ("00", true),
            ("000", false),
        ] {
            assert_eq!(contains(number, pack(digits)), found, "{digits}");
        }
        assert!(!contains(pack(""), pack("1")), "a caller without a number");
    }
}
