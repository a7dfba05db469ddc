//! Reads the spool for the drain: finds the next record to send, in whichever segment it is.

use std::path::PathBuf;

use super::segment::SpoolSegment;
use crate::{LogError, Record, RecordStream};

struct Cursor {
    /// The segment's directory.
    reel: PathBuf,
    stream: Box<dyn RecordStream>,
    /// The last record that came out of the stream.
    last: Option<Record>,
}

/// Reads the spool from any sequence on.
#[derive(Default)]
pub(super) struct Reader(Option<Cursor>);

impl Reader {
    /// The record of that sequence, when it is the last one read.
    pub fn at(&self, sequence: u64) -> Option<&Record> {
        self.0.as_ref()?.last.as_ref().filter(|record| record.sequence == sequence)
    }

    /// Positions the reader at or before a sequence, in the segment that holds it.
    pub async fn aim(&mut self, reel: &SpoolSegment, sequence: u64) -> Result<(), LogError> {
        let before = self.0.as_ref().is_some_and(|cursor| {
            let passed = cursor.last.as_ref().is_some_and(|record| record.sequence > sequence);
            cursor.reel == reel.dir && !passed
        });
        if !before {
            let stream = reel.read().await?;
            self.0 = Some(Cursor { reel: reel.dir.clone(), stream, last: None });
        }
        Ok(())
    }

    /// Reads on to the record of that sequence, which must be in the segment or still come. Cancel-safe.
    pub async fn read_to(&mut self, sequence: u64) -> Result<(), LogError> {
        let Some(cursor) = &mut self.0 else { return Ok(()) };
        while cursor.last.as_ref().is_none_or(|record| record.sequence < sequence) {
            cursor.last = Some(cursor.stream.next().await?.record);
        }
        Ok(())
    }

    /// Drops the cursor, because its segment is being removed.
    pub fn leave(&mut self) {
        self.0 = None;
    }
}
