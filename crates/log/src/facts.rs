//! Typed writers and readers over the event log port.
//!
//! A writer takes the lease, calls [`FactWriter::open`], which makes the fence record durable, and folds its own log up
//! to that fence with [`FactReader::catch_up`]. Only then does it decide. After any later failure it drops the writer
//! and the state, and begins again with a new epoch.

use std::marker::PhantomData;
use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use trunkline_model::facts::{Delivered, Outcome};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};
use trunkline_proto::convert::WireFact;

use crate::{
    AppendTicket, FenceState, LogError, Pace, ReadFrom, Record, RecordStream, SharedLog, Stored, Verdict,
    parts,
};

/// The header that carries the W3C trace context of an outcome.
pub const TRACEPARENT: &str = "traceparent";

/// A reader yields after this many bytes: otherwise a long log would block, for seconds, a thread that also renews leases.
const BYTES_AT_ONCE: usize = 64 * 1024;

pub struct EncodedOutcome {
    pub log: LogName,
    traceparent: Option<String>,
    payload: Bytes,
}

impl EncodedOutcome {
    pub fn new<F: WireFact>(outcome: &Outcome<F>) -> Self {
        let traceparent = outcome.facts.iter().map(|f| &f.meta.traceparent).find(|text| !text.is_empty());
        Self { log: F::LOG, traceparent: traceparent.cloned(), payload: F::encode_outcome(outcome) }
    }
}

/// The one writer of a lane in one epoch. It numbers the records; a failure poisons it permanently, so that no gap can arise.
pub struct LaneWriter {
    log: SharedLog,
    name: LogName,
    cell: Cell,
    lane: String,
    epoch: Epoch,
    next_sequence: u64,
    poisoned: Arc<AtomicBool>,
}

impl LaneWriter {
    /// As [`FactWriter::open_with`].
    pub async fn open(
        log: &SharedLog,
        name: LogName,
        cell: Cell,
        fence: Record,
    ) -> Result<(Self, Position), LogError> {
        let (lane, epoch) = (fence.lane.clone(), fence.epoch);
        let position = log.append(name, cell, fence)?.await?;
        Ok((
            Self { log: log.clone(), name, cell, lane, epoch, next_sequence: 1, poisoned: Arc::default() },
            position,
        ))
    }

    /// As [`FactWriter::append`].
    pub fn append_encoded(&mut self, outcome: EncodedOutcome) -> Result<AppendTicket, LogError> {
        self.append_record(outcome.traceparent.map(|text| (TRACEPARENT, text)), outcome.payload)
    }

    fn append_record(
        &mut self,
        header: Option<(&str, String)>,
        payload: Bytes,
    ) -> Result<AppendTicket, LogError> {
        if self.poisoned() {
            return Err(LogError::Interrupted { log: self.name, cell: self.cell, lane: self.lane.clone() });
        }
        let record = Record {
            lane: self.lane.clone(),
            epoch: self.epoch,
            sequence: self.next_sequence,
            headers: header.map(|(name, value)| (name.to_owned(), value)).into_iter().collect(),
            payload,
        };
        match self.log.append(self.name, self.cell, record) {
            Ok(ticket) => {
                self.next_sequence += 1;
                Ok(ticket.poisoning(self.poisoned.clone()))
            }
            Err(error @ (LogError::Overloaded { .. } | LogError::TooLarge { .. })) => Err(error),
            Err(error) => {
                self.poisoned.store(true, Ordering::Release);
                Err(error)
            }
        }
    }

    /// Whether an append was seen to fail. The owner then drops its state and begins again.
    pub fn poisoned(&self) -> bool {
        self.poisoned.load(Ordering::Acquire)
    }

    /// How many outcomes were appended under this epoch.
    pub fn appended_count(&self) -> u64 {
        self.next_sequence - 1
    }

    pub fn lane(&self) -> &str {
        &self.lane
    }

    pub fn epoch(&self) -> Epoch {
        self.epoch
    }
}

/// A [`LaneWriter`] of the log that holds facts of type `F`.
pub struct FactWriter<F>(LaneWriter, PhantomData<fn(F)>);

impl<F> Deref for FactWriter<F> {
    type Target = LaneWriter;

    fn deref(&self) -> &LaneWriter {
        &self.0
    }
}

impl<F: WireFact> FactWriter<F> {
    /// Begins `epoch` of `lane` with a fence record; returns when that is durable, with its position. From there on
    /// nothing an older owner appends counts.
    ///
    /// The epoch must be one this lane has never had: a fence record of an epoch that was already begun is a duplicate,
    /// which [`FactReader::catch_up`] reports as [`LogError::Fenced`].
    pub async fn open(
        log: &SharedLog,
        cell: Cell,
        lane: &str,
        epoch: Epoch,
    ) -> Result<(Self, Position), LogError> {
        Self::open_with(log, cell, crate::history::fence(lane, epoch, "")).await
    }

    /// As [`FactWriter::open`], with a fence record that may have headers.
    pub async fn open_with(log: &SharedLog, cell: Cell, fence: Record) -> Result<(Self, Position), LogError> {
        let (writer, position) = LaneWriter::open(log, F::LOG, cell, fence).await?;
        Ok((Self(writer, PhantomData), position))
    }

    /// Appends one outcome after all earlier ones. It is durable when the ticket resolves successfully.
    ///
    /// # Errors
    /// [`LogError::Overloaded`] and [`LogError::TooLarge`]: nothing was accepted, and the writer stays usable. Every other
    /// error, immediate or through a ticket, poisons the writer, which then returns [`LogError::Interrupted`].
    ///
    /// # Panics
    /// When the outcome carries another epoch than the writer's: a decision of another owner.
    pub fn append(&mut self, outcome: &Outcome<F>) -> Result<AppendTicket, LogError> {
        assert_eq!(outcome.epoch, self.epoch, "an outcome is appended by the owner who decided it");
        self.0.append_encoded(EncodedOutcome::new(outcome))
    }

    /// Appends one outcome in [`parts`], and returns the position at which readers get it. Their schema version must stop every reader
    /// that does not know parts.
    ///
    /// # Errors
    /// As [`FactWriter::append`]. Without the last part, the others have no effect.
    pub async fn append_parts(&mut self, earlier: Vec<Bytes>, last: Bytes) -> Result<Position, LogError> {
        let mut first = None;
        for (number, part) in (1_u64..).zip(earlier) {
            let position = self.0.append_record(Some((parts::CONTINUED, number.to_string())), part)?.await?;
            first.get_or_insert(position);
        }
        self.0.append_record(first.map(|it| (parts::FIRST_PART, it.0.to_string())), last)?.await
    }
}

/// Reads the valid records of one partition in order, skipping void ones and duplicates.
pub struct FactReader<F> {
    log: SharedLog,
    cell: Cell,
    /// Never locked: the mutex only makes the reader `Sync`, so that tasks can hold a reference to it across an await.
    stream: Mutex<Box<dyn RecordStream>>,
    fence: FenceState,
    position: Option<Position>,
    /// Bytes read since the last yield.
    taken: usize,
    /// After a record could not be read, every later call returns the same error, so that nothing is skipped.
    stopped: Option<LogError>,
    /// The last part of an outcome, until the others are read. It outlasts a cancelled call and an error of the log.
    last_part: Option<Stored>,
    /// The reading of those others. Never locked, like `stream`.
    joining: Mutex<Option<Joining<F>>>,
}

type Joining<F> = BoxFuture<'static, Result<Outcome<F>, LogError>>;

impl<F: WireFact> FactReader<F> {
    /// A reader that delivers the valid records after `from`.
    ///
    /// From [`ReadFrom::After`] it first reads everything before, to know the epochs; [`FactReader::open_at`] avoids that with a
    /// saved [`FenceState`].
    ///
    /// # Errors
    /// [`LogError::Cut`] when the partition lacks its beginning. Otherwise as [`crate::EventLog::read`], and of
    /// [`FactReader::next`] for what is read before `from`.
    pub async fn open(log: &SharedLog, cell: Cell, from: ReadFrom) -> Result<Self, LogError> {
        crate::whole(log, F::LOG, cell).await?;
        let stream = log.read(F::LOG, cell, ReadFrom::Start).await?;
        let mut reader = Self::over(log, cell, stream, None, FenceState::new());
        if let ReadFrom::After(position) = from {
            let end = log.end(F::LOG, cell).await?;
            if end < Some(position) {
                return Err(LogError::NoSuchPosition { log: F::LOG, cell, position, end });
            }
            while reader.position < Some(position) {
                let stored = reader.peeked().await?;
                reader.settle(&stored)?;
            }
        }
        Ok(reader)
    }

    /// A reader that resumes after `position`, with the [`FenceState`] saved at that position.
    pub async fn open_at(
        log: &SharedLog,
        cell: Cell,
        position: Position,
        fence: FenceState,
    ) -> Result<Self, LogError> {
        let stream = log.read(F::LOG, cell, ReadFrom::After(position)).await?;
        Ok(Self::over(log, cell, stream, Some(position), fence))
    }

    fn over(
        log: &SharedLog,
        cell: Cell,
        stream: Box<dyn RecordStream>,
        position: Option<Position>,
        fence: FenceState,
    ) -> Self {
        let stream = Mutex::new(stream);
        Self {
            log: log.clone(),
            cell,
            stream,
            fence,
            position,
            taken: 0,
            stopped: None,
            last_part: None,
            joining: Mutex::new(None),
        }
    }

    fn stream(&mut self) -> &mut Box<dyn RecordStream> {
        self.stream.get_mut()
    }

    /// Sets how soon the reader sees new records.
    pub fn pace(&mut self, pace: Pace) {
        self.stream().pace(pace);
    }

    /// The next record that counts; waits for it at the end. Cancel-safe.
    ///
    /// # Errors
    /// [`LogError::Gap`], [`LogError::Undecodable`] and the log's errors. The reader then stops: later calls return the same error.
    pub async fn next(&mut self) -> Result<Delivered<F>, LogError> {
        loop {
            if let Some(delivered) = self.step().await? {
                return Ok(delivered);
            }
        }
    }

    /// The next record that counts up to and including `end`, which must be in the log or still come; `None` when `end`
    /// was read. Cancel-safe.
    pub async fn next_to(&mut self, end: Position) -> Result<Option<Delivered<F>>, LogError> {
        while self.position < Some(end) {
            if let Some(delivered) = self.step().await? {
                return Ok(Some(delivered));
            }
        }
        Ok(None)
    }

    /// Folds everything that counts up to and including `position`, which must be in the log or still come.
    pub async fn fold_to(
        &mut self,
        position: Position,
        mut fold: impl FnMut(Delivered<F>),
    ) -> Result<(), LogError> {
        while self.position < Some(position) {
            if let Some(delivered) = self.step().await? {
                fold(delivered);
            }
        }
        Ok(())
    }

    /// Folds everything that counts up to the present end; returns where that is.
    pub async fn fold_to_end(
        &mut self,
        fold: impl FnMut(Delivered<F>),
    ) -> Result<Option<Position>, LogError> {
        if let Some(end) = self.log.end(F::LOG, self.cell).await? {
            self.fold_to(end, fold).await?;
        }
        Ok(self.position)
    }

    /// Folds the writer's own log up to the fence record it has just made durable, and checks that this fence holds.
    ///
    /// # Errors
    /// [`LogError::Fenced`] when a newer owner, or an earlier use of the same epoch, precedes the fence: this writer must
    /// not decide anything. Otherwise as [`FactReader::next`].
    pub async fn catch_up(
        &mut self,
        writer: &FactWriter<F>,
        fence: Position,
        fold: impl FnMut(Delivered<F>),
    ) -> Result<(), LogError> {
        self.fold_to(fence, fold).await?;
        match self.fence.lane(&writer.lane) {
            Some(lane) if lane.epoch == writer.epoch && lane.sequence == 0 => Ok(()),
            lane => Err(LogError::Fenced {
                log: F::LOG,
                cell: self.cell,
                lane: writer.lane.clone(),
                epoch: writer.epoch,
                current: lane.map_or(Epoch(0), |lane| lane.epoch),
            }),
        }
    }

    /// The epoch and sequence of every lane at [`FactReader::position`]; to be saved together with it.
    pub fn fence(&self) -> &FenceState {
        &self.fence
    }

    /// The last record read, whether it counted or not; `None` before the first.
    pub fn position(&self) -> Option<Position> {
        self.position
    }

    /// Reads, classifies and decodes one record; `None` when it does not count.
    async fn step(&mut self) -> Result<Option<Delivered<F>>, LogError> {
        let stored = match self.last_part.take() {
            Some(stored) => stored,
            None => self.peeked().await?,
        };
        if self.fence.verdict(&stored.record) != Verdict::Counts || parts::number(&stored.record).is_some() {
            self.settle(&stored)?;
            return Ok(None);
        }
        let outcome = if parts::is_last(&stored.record) {
            self.join(&stored).await?
        } else {
            parts::decode(self.cell, &stored).map_err(|error| self.stop(error))?
        };
        self.settle(&stored)?;
        Ok(Some(Delivered { position: stored.position, lane: stored.record.lane, outcome }))
    }

    async fn peeked(&mut self) -> Result<Stored, LogError> {
        if let Some(error) = &self.stopped {
            return Err(error.clone());
        }
        if self.taken >= BYTES_AT_ONCE {
            self.taken = 0;
            tokio::task::yield_now().await;
        }
        let stored = self.stream().next().await?;
        self.taken += stored.record.payload.len();
        Ok(stored)
    }

    async fn join(&mut self, last: &Stored) -> Result<Outcome<F>, LogError> {
        self.last_part = Some(last.clone());
        let joining = self.joining.get_mut().get_or_insert_with(|| {
            let (log, cell, last) = (self.log.clone(), self.cell, last.clone());
            Box::pin(async move { parts::read_outcome(&log, cell, &last).await })
        });
        let joined = joining.await;
        *self.joining.get_mut() = None;
        joined.inspect(|_| self.last_part = None)
    }

    /// Advances fence state and position together, so that they are consistent when saved.
    fn settle(&mut self, stored: &Stored) -> Result<(), LogError> {
        if let Verdict::Gap { expected } = self.fence.judge(&stored.record) {
            return Err(self.stop(LogError::Gap {
                log: F::LOG,
                cell: self.cell,
                lane: stored.record.lane.clone(),
                expected,
                found: stored.record.sequence,
                position: stored.position,
            }));
        }
        self.position = Some(stored.position);
        Ok(())
    }

    fn stop(&mut self, error: LogError) -> LogError {
        self.stopped = Some(error.clone());
        error
    }
}
