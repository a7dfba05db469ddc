//! Sends a lane's records: those in flight to the log, and how many the log has acknowledged.

use std::collections::VecDeque;
use std::future::pending;
use std::time::Duration;

use tokio::time::Instant;
use trunkline_model::vocabulary::Position;
use trunkline_runtime::retry::Backoff;

use super::Lane;
use crate::{AppendTicket, LogError, Record, SharedLog};

/// The backoff before a failed lane is retried.
const BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(20), Duration::from_secs(1));

/// How long to wait before retrying a log whose buffer is full, unless it acknowledges a record first.
const LATER_PAUSE: Duration = Duration::from_millis(5);

enum SenderState {
    /// It takes the record after the last one sent.
    Open,
    /// The lane is reopening: nothing is sent until the log has acknowledged the fence record.
    Reopening,
    /// A record failed. The lane accepts only a fence record, which is not tried before `until`.
    Broken { until: Instant },
}

/// A record whose acknowledgement is awaited.
struct InFlight {
    /// 0 for a fence record.
    sequence: u64,
    size: u64,
    sent_at: Instant,
    ticket: AppendTicket,
}

/// The log's result for the oldest record in flight.
pub(super) struct Report {
    /// 0 for a fence record.
    pub sequence: u64,
    /// By [`Record::size`].
    pub size: u64,
    pub outcome: Result<Position, LogError>,
}

pub(super) enum SendResult {
    /// The record is in flight.
    Taken,
    Later,
    /// The record exceeds the log's size limit.
    TooLarge(LogError),
    /// The append failed, and the lane is broken.
    Failed(LogError),
}

/// Sends one lane's records to the log.
pub(super) struct LaneSender {
    lane: Lane,
    log: SharedLog,
    in_flight: VecDeque<InFlight>,
    /// The log has everything up to this sequence.
    pub acked_to: u64,
    /// Everything up to this sequence is in the log or under way to it. Never below `acked_to`.
    pub sent_to: u64,
    standing: SenderState,
    backoff: Backoff,
    not_before: Option<Instant>,
    /// Whether the log has acknowledged anything since it was last found slow or failing.
    pub trusted: bool,
}

impl LaneSender {
    /// A sender to a log that has the lane up to `acked_to`.
    pub fn open(log: SharedLog, lane: Lane, acked_to: u64) -> Self {
        Self {
            lane,
            log,
            in_flight: VecDeque::new(),
            acked_to,
            sent_to: acked_to,
            standing: SenderState::Open,
            backoff: BACKOFF,
            not_before: None,
            trusted: true,
        }
    }

    /// The same, for a lane that is not known to accept records: it starts by sending the fence record.
    pub fn to_reopen(log: SharedLog, lane: Lane, acked_to: u64, now: Instant) -> Self {
        let standing = SenderState::Broken { until: now };
        Self { standing, trusted: false, ..Self::open(log, lane, acked_to) }
    }

    /// Whether a record may be sent now.
    pub fn takes(&self, now: Instant) -> bool {
        self.is_open() && self.not_before.is_none_or(|until| until <= now)
    }

    /// Whether the lane is open: it has not failed, or was reopened since.
    pub fn is_open(&self) -> bool {
        matches!(self.standing, SenderState::Open)
    }

    /// Whether a record is under way for longer than `after`.
    pub fn stalled(&self, now: Instant, after: Duration) -> bool {
        self.in_flight.front().is_some_and(|first| first.sent_at + after <= now)
    }

    /// Whether the log acknowledges what it is sent, and each within `after`.
    pub fn flows(&self, now: Instant, after: Duration) -> bool {
        self.is_open() && self.trusted && !self.stalled(now, after)
    }

    /// How many records are under way.
    pub fn in_flight_count(&self) -> usize {
        self.in_flight.len()
    }

    /// The sender's next timer deadline.
    pub fn wake_at(&self, now: Instant) -> Option<Instant> {
        match self.standing {
            SenderState::Broken { until } => Some(until),
            SenderState::Reopening => None,
            SenderState::Open => self.not_before.filter(|until| *until > now),
        }
    }

    /// Sends the record after the last one sent.
    pub fn send(&mut self, record: Record, now: Instant) -> SendResult {
        assert!(record.sequence == self.sent_to + 1, "a hole would stop every reader of the log");
        let (sequence, size) = (record.sequence, record.size() as u64);
        match self.log.append(self.lane.log, self.lane.cell, record) {
            Ok(ticket) => {
                self.sent_to = sequence;
                self.in_flight.push_back(InFlight { sequence, size, sent_at: now, ticket });
                SendResult::Taken
            }
            Err(LogError::Overloaded { .. }) => self.later(now),
            // The records in flight fail as well, and have the reason.
            Err(LogError::Interrupted { .. }) if !self.in_flight.is_empty() => self.later(now),
            Err(error @ LogError::TooLarge { .. }) => SendResult::TooLarge(error),
            Err(error) => SendResult::Failed(error),
        }
    }

    fn later(&mut self, now: Instant) -> SendResult {
        self.not_before = Some(now + LATER_PAUSE);
        SendResult::Later
    }

    /// Reopens a broken lane after its backoff, by resending its epoch's fence record. Readers ignore the duplicate.
    pub fn reopen(&mut self, now: Instant) -> Result<(), LogError> {
        if !matches!(self.standing, SenderState::Broken { until } if until <= now) {
            return Ok(());
        }
        let fence = self.lane.fence();
        let size = fence.size() as u64;
        let ticket = match self.log.append(self.lane.log, self.lane.cell, fence) {
            Ok(ticket) => ticket,
            Err(LogError::Overloaded { .. }) => {
                self.standing = SenderState::Broken { until: now + LATER_PAUSE };
                return Ok(());
            }
            Err(error) => return Err(error),
        };
        self.in_flight.push_back(InFlight { sequence: 0, size, sent_at: now, ticket });
        self.standing = SenderState::Reopening;
        Ok(())
    }

    /// Waits for the log's next result; pends for ever when nothing is in flight. Cancel-safe.
    pub async fn report(&mut self) -> Report {
        let Some(first) = self.in_flight.front_mut() else { return pending().await };
        let (sequence, size) = (first.sequence, first.size);
        let outcome = (&mut first.ticket).await;
        self.in_flight.pop_front();
        Report { sequence, size, outcome }
    }

    /// Records the acknowledgement in a successful report.
    pub fn acknowledge(&mut self, report: &Report) {
        self.trusted = true;
        self.not_before = None;
        if report.sequence == 0 {
            self.standing = SenderState::Open;
        } else {
            self.acked_to = report.sequence;
            self.backoff = BACKOFF;
        }
    }

    /// Handles a failed record. The log fails all later in-flight records too, so they are all resent.
    pub fn break_off(&mut self, now: Instant) {
        self.in_flight.clear();
        self.sent_to = self.acked_to;
        self.not_before = None;
        self.trusted = false;
        self.standing = SenderState::Broken { until: now + self.backoff.next_pause() };
    }
}
