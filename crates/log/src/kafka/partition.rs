//! Appends to one partition: the records under way, in order, and the producer that carries them.
//!
//! Each partition has its own producer, created with its first append, so that a failure affects only the records of
//! that partition. A producer lives until one of its records fails. Then all its records under way fail and the
//! partition drops it. The next append, a fence record, creates a new producer. Records that the old one had already
//! sent may still reach the log, but only as an unbroken prefix: the broker refuses a batch whose predecessor it does
//! not have.
//!
//! A broker checks that only for a producer that it knows in the partition. From any other it takes every sequence number, and
//! librdkafka then reports the refused earlier records as delivered. So a producer sends one record alone until it is known.
//!
//! A producer has up to [`WINDOW`] unacknowledged records, sent one by one. Further records wait here until none is
//! under way, and then go in one burst. librdkafka would not send them earlier, and its thread would meanwhile ask
//! again and again whether it may. That takes a whole core for each partition and slows the broker down further.
//! `./dev chaos run pause-all-brokers` shows it in the processor time.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};
use rdkafka::error::{KafkaError, RDKafkaErrorCode as Code};
use rdkafka::message::OwnedHeaders;
use rdkafka::producer::{BaseRecord, Producer};
use trunkline_model::vocabulary::{Cell, LogName, Position};

use super::client::{log_error, partition_of, words};
use super::producer::{ProducerHandle, SpareProducer, give_up, has_lost_brokers};
use super::{KafkaOptions, wire};
use crate::{AppendTicket, Completion, LogError, Record};

/// The number of unacknowledged records at which a producer stops sending: the number of requests that the broker tracks per
/// producer, which librdkafka counts in records (`RD_KAFKA_IDEMP_MAX_INFLIGHT`).
const WINDOW: usize = 5;

/// With this many records in flight, the producer gets all of them anyway, unless the broker is slow: it sees acknowledgements
/// before we do and sends the next batch earlier. For fewer, that is not worth a core.
const CROWD: usize = 32;

/// How long a record may wait for its acknowledgement before the broker counts as slow.
const SLOW_AFTER: Duration = Duration::from_millis(10);

/// How long after an acknowledgement the brokers still know the producer. They forget it after their `producer.id.expiration.ms`.
const KNOWN_FOR: Duration = Duration::from_secs(60);

const APPEND: &str = "append to the end";

/// How long a stopping process waits for acknowledgements: long enough for a reachable broker, not for one that is down. A
/// decision whose record is unacknowledged has not been reported to any client.
const CLOSE_WITHIN: Duration = Duration::from_secs(5);

/// A record whose acknowledgement is awaited.
struct InFlight {
    /// The append's number over the partition's lifetime, so that reports from an older producer match nothing.
    number: usize,
    lane: String,
    size: usize,
    since: Instant,
    completion: Completion,
}

/// A record that waits to be passed to the producer.
struct Waiting {
    number: usize,
    headers: OwnedHeaders,
    payload: Bytes,
    size: usize,
}

enum Phase {
    Open,
    Closing,
    Closed,
}

struct State {
    phase: Phase,
    line: Option<ProducerHandle>,
    /// Until when the brokers check the order of this producer's records; `None` before its first acknowledgement.
    known_until: Option<Instant>,
    /// All whose acknowledgement is awaited, in order; the first `handed_count` of them are with the producer.
    in_flight: VecDeque<InFlight>,
    handed_count: usize,
    waiting: VecDeque<Waiting>,
    pending_bytes: usize,
    next_number: usize,
    /// Lanes with a failed append and no fence record since.
    interrupted: BTreeSet<String>,
    /// Holds back all appends, for contract tests in which nothing may become durable.
    held: bool,
}

pub struct Partition {
    log: LogName,
    cell: Cell,
    topic: String,
    options: Arc<KafkaOptions>,
    spare: Arc<SpareProducer>,
    state: Mutex<State>,
}

impl Partition {
    /// A partition with no appends yet.
    pub fn new(log: LogName, cell: Cell, options: Arc<KafkaOptions>, spare: Arc<SpareProducer>) -> Self {
        let state = State {
            phase: Phase::Open,
            line: None,
            known_until: None,
            in_flight: VecDeque::new(),
            handed_count: 0,
            waiting: VecDeque::new(),
            pending_bytes: 0,
            next_number: 0,
            interrupted: BTreeSet::new(),
            held: false,
        };
        let topic = options.topic(log);
        Self { log, cell, topic, options, spare, state: Mutex::new(state) }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        // Nothing panics while it holds the lock and leaves the state half changed.
        self.state.lock()
    }

    /// Hands a record to the producer.
    pub fn append(self: &Arc<Self>, record: Record) -> Result<AppendTicket, LogError> {
        let (log, cell) = (self.log, self.cell);
        let (size, size_max) = (record.size(), self.options.record_bytes_max);
        if size > size_max {
            return Err(LogError::TooLarge { log, size, size_max });
        }
        let headers = wire::headers(&record);
        let mut state = self.state();
        if !matches!(state.phase, Phase::Open) {
            return Err(LogError::Closed { log, cell });
        }
        let pending_count = state.in_flight.len();
        let bytes_full = pending_count > 0 && state.pending_bytes + size > self.options.pending_bytes_max;
        if pending_count >= self.options.pending_count_max || bytes_full {
            return Err(LogError::Overloaded { log, cell, pending_count });
        }
        if record.sequence != 0 && state.interrupted.contains(&record.lane) {
            return Err(LogError::Interrupted { log, cell, lane: record.lane });
        }
        let number = state.next_number;
        state.next_number += 1;
        state.pending_bytes += size;
        if record.sequence == 0 {
            state.interrupted.remove(&record.lane);
        }
        let (completion, ticket) = AppendTicket::new(log, cell);
        let Record { lane, payload, .. } = record;
        state.in_flight.push_back(InFlight { number, lane, size, since: Instant::now(), completion });
        state.waiting.push_back(Waiting { number, headers, payload, size });
        if let Err(error) = self.hand(&mut state) {
            drop(state);
            // A producer that has refused a record never accepts another.
            self.fail(error.clone());
            return Err(error);
        }
        Ok(ticket)
    }

    /// Passes waiting records to the producer, if it may have more. Runs under the lock, so that librdkafka gets them in append
    /// order.
    fn hand(self: &Arc<Self>, state: &mut State) -> Result<(), LogError> {
        let slow = || state.in_flight.front().is_some_and(|first| first.since.elapsed() >= SLOW_AFTER);
        let handed_max = match state.handed_count {
            _ if state.known_until.is_none_or(|until| until <= Instant::now()) => 1,
            0 => usize::MAX,
            _ if state.in_flight.len() >= CROWD && !slow() => usize::MAX,
            // Passed one by one, each waiting record would become its own batch.
            _ if state.waiting.len() == 1 => WINDOW,
            _ => return Ok(()),
        };
        // What does not fit into one batch would wait in the producer.
        let (mut burst, burst_max) = (0, self.options.batch_size());
        while !state.held
            && state.handed_count < handed_max
            && let Some(next) = state.waiting.pop_front()
        {
            burst += next.size;
            if burst > burst_max && burst > next.size {
                state.waiting.push_front(next);
                return Ok(());
            }
            if let Err((error, refused)) = self.send(state, next) {
                // The producer is full: retry at the next delivery report.
                let later = matches!(error, LogError::Overloaded { .. }) && state.handed_count > 0;
                state.waiting.push_front(refused);
                return if later { Ok(()) } else { Err(error) };
            }
            state.handed_count += 1;
        }
        Ok(())
    }

    fn send(self: &Arc<Self>, state: &mut State, next: Waiting) -> Result<(), (LogError, Waiting)> {
        let (log, cell) = (self.log, self.cell);
        if state.line.is_none() {
            match self.spare.take(self) {
                Ok(line) => state.line = Some(line),
                Err(error) => return Err((log_error(log, cell, APPEND, &error), next)),
            }
        }
        let Some(line) = &state.line else { return Err((LogError::Closed { log, cell }, next)) };
        let Waiting { number, headers, payload, size } = next;
        let message = BaseRecord::<(), [u8], usize>::with_opaque_to(&self.topic, number)
            .partition(partition_of(cell))
            .payload(&payload[..])
            .headers(headers);
        line.send(message).map_err(|(error, refused)| {
            let headers = refused.headers.unwrap_or_default();
            let error = match error.rdkafka_error_code() {
                Some(Code::QueueFull) => {
                    LogError::Overloaded { log, cell, pending_count: state.in_flight.len() }
                }
                Some(Code::MessageSizeTooLarge) => {
                    LogError::TooLarge { log, size, size_max: self.options.record_bytes_max }
                }
                _ => log_error(log, cell, APPEND, &error),
            };
            (error, Waiting { number, headers, payload: payload.clone(), size })
        })
    }

    /// Handles the delivery report of one append.
    pub fn report(self: &Arc<Self>, number: usize, outcome: Result<i64, KafkaError>) {
        // librdkafka names no offset when it only concludes from a later acknowledgement that a record has arrived.
        let unconfirmed = |_| {
            let reason = "the broker acknowledged only a later record".to_owned();
            LogError::Io { log: self.log, cell: self.cell, action: APPEND, reason }
        };
        let outcome = outcome.map_err(|error| self.refusal(&error));
        let offset = match outcome.and_then(|offset| u64::try_from(offset).map_err(unconfirmed)) {
            Ok(offset) => offset,
            Err(error) => {
                if self.awaits(number) {
                    self.fail(error);
                }
                return;
            }
        };
        let mut state = self.state();
        match state.in_flight.front() {
            Some(first) if first.number == number => {}
            // A report from a producer that was replaced.
            _ => return,
        }
        let Some(acknowledged) = state.in_flight.pop_front() else { return };
        state.pending_bytes -= acknowledged.size;
        state.handed_count = state.handed_count.saturating_sub(1);
        state.known_until = Some(acknowledged.since + KNOWN_FOR);
        let handed = self.hand(&mut state);
        drop(state);
        acknowledged.completion.resolve(Ok(Position(offset)));
        if let Err(error) = handed {
            self.fail(error);
        }
    }

    fn awaits(&self, number: usize) -> bool {
        let state = self.state();
        let (first, last) = (state.in_flight.front(), state.in_flight.back());
        first.is_some_and(|first| first.number <= number) && last.is_some_and(|last| number <= last.number)
    }

    /// The producer's last error.
    fn complaint(&self) -> String {
        let state = self.state();
        state.line.as_ref().map_or_else(String::new, |line| line.client().context().voice.last())
    }

    fn refusal(&self, error: &KafkaError) -> LogError {
        let (log, cell, action) = (self.log, self.cell, APPEND);
        match error.rdkafka_error_code() {
            Some(Code::MessageSizeTooLarge) => {
                let reason = format!(
                    "the broker finds a batch too large; max.message.bytes of topic {} must be at least {}",
                    self.topic,
                    self.options.batch_bytes_max()
                );
                LogError::Io { log, cell, action, reason }
            }
            Some(Code::Fatal | Code::GaplessGuarantee) => {
                let reason = format!("{}{}", words(error), self.complaint());
                LogError::Io { log, cell, action, reason }
            }
            _ => log_error(log, cell, action, error),
        }
    }

    /// Fails all in-flight records; their lanes then accept only a fence record.
    fn fail(&self, error: LogError) {
        let mut state = self.state();
        let failed = std::mem::take(&mut state.in_flight);
        let line = state.line.take();
        (state.pending_bytes, state.handed_count, state.known_until) = (0, 0, None);
        state.waiting.clear();
        state.interrupted.extend(failed.iter().map(|append| append.lane.clone()));
        drop(state);
        if let Some(line) = line {
            give_up(&line);
        }
        for append in failed {
            append.completion.resolve(Err(error.clone()));
        }
    }

    pub fn name(&self) -> (LogName, Cell) {
        (self.log, self.cell)
    }

    /// How long the oldest record under way has waited.
    pub fn oldest_wait(&self) -> Option<Duration> {
        self.state().in_flight.front().map(|first| first.since.elapsed())
    }

    /// Fails the records that are past the append deadline, and all later ones. Drops a producer that has lost its brokers.
    pub fn expire(&self) {
        if self.state().line.as_ref().is_some_and(has_lost_brokers) {
            let reason = "every broker has left the cluster".to_owned();
            self.fail(LogError::Io { log: self.log, cell: self.cell, action: APPEND, reason });
        }
        let deadline = self.options.append_deadline;
        let late = self.state().in_flight.front().is_some_and(|first| first.since.elapsed() > deadline);
        if late {
            let reason = format!("no broker acknowledged it within {deadline:?}{}", self.complaint());
            self.fail(LogError::Io { log: self.log, cell: self.cell, action: APPEND, reason });
        }
    }

    /// Replaces the producer if nothing is under way. One that has records in flight finds a lost broker by their timeout.
    pub fn renew_idle_producer(self: &Arc<Self>) {
        let mut state = self.state();
        if state.in_flight.is_empty() && state.line.is_some() {
            // Without a producer, the next append makes one or reports why it cannot.
            (state.line, state.known_until) = (self.spare.take(self).ok(), None);
        }
    }

    /// Refuses new appends.
    pub fn begin_close(self: &Arc<Self>) {
        let mut state = self.state();
        if matches!(state.phase, Phase::Open) {
            state.phase = Phase::Closing;
        }
        drop(state);
        self.release();
    }

    /// Waits up to [`CLOSE_WITHIN`] for pending acknowledgements; the records still unacknowledged then fail.
    pub fn finish_close(&self) {
        let line = self.state().line.clone();
        if let Some(line) = line {
            let until = Instant::now() + CLOSE_WITHIN.min(self.options.append_deadline);
            // The flush ends when the client's queue is empty; delivery reports may still be pending.
            let _ = line.flush(CLOSE_WITHIN.min(self.options.append_deadline));
            while !self.state().in_flight.is_empty() && Instant::now() < until {
                line.poll(Duration::from_millis(5));
            }
        }
        self.state().phase = Phase::Closed;
        self.fail(LogError::Closed { log: self.log, cell: self.cell });
    }

    /// Keeps back what is appended from now on.
    #[cfg(feature = "fault-injection")]
    pub fn hold(&self) {
        self.state().held = true;
    }

    /// Sends what was kept back.
    pub fn release(self: &Arc<Self>) {
        let mut state = self.state();
        state.held = false;
        let handed = self.hand(&mut state);
        drop(state);
        if let Err(error) = handed {
            self.fail(error);
        }
    }

    /// Drops the in-flight records, as a killed process would.
    #[cfg(feature = "fault-injection")]
    pub fn crash(&self) {
        self.state().phase = Phase::Closed;
        self.fail(LogError::Closed { log: self.log, cell: self.cell });
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use trunkline_model::vocabulary::Epoch;

    use super::*;

    /// A partition whose broker never answers, so that the test gives the delivery reports.
    fn partition() -> (Arc<Partition>, TcpListener) {
        let silent = TcpListener::bind("127.0.0.1:0").unwrap();
        let options = Arc::new(KafkaOptions::new(silent.local_addr().unwrap().to_string(), "test", 1));
        let spare = Arc::new(SpareProducer::new(options.clone()).unwrap());
        (Arc::new(Partition::new(LogName::Routing, Cell(0), options, spare)), silent)
    }

    fn append(partition: &Arc<Partition>, sequence: u64) -> Result<AppendTicket, LogError> {
        let (lane, payload) = ("a".to_owned(), Bytes::new());
        partition.append(Record { lane, epoch: Epoch(1), sequence, headers: Vec::new(), payload })
    }

    #[test]
    fn a_producer_that_the_brokers_may_not_know_sends_one_record_alone() {
        let forgetting: [fn(&Arc<Partition>); 4] = [
            |_| {},
            Partition::renew_idle_producer,
            |it| it.state().known_until = Some(Instant::now()),
            |it| it.fail(LogError::Closed { log: it.log, cell: it.cell }),
        ];
        let (partition, _silent) = partition();
        for (first, forget) in (0..).step_by(4).zip(forgetting) {
            forget(&partition);
            (0..4).for_each(|sequence| drop(append(&partition, sequence).unwrap()));
            assert_eq!(partition.state().handed_count, 1, "from {first}");
            // As if appended in the future, so that no pause outlasts `KNOWN_FOR`.
            partition.state().in_flight.iter_mut().for_each(|it| it.since += 100 * KNOWN_FOR);
            partition.report(first, Ok(7));
            assert_eq!(partition.state().handed_count, 3, "from {first}");
            (1..4).for_each(|nth| partition.report(first + nth, Ok(7)));
        }
    }

    #[tokio::test]
    async fn a_delivery_without_an_offset_fails_the_records_under_way() {
        let (partition, _silent) = partition();
        let tickets = [0, 1, 2].map(|sequence| append(&partition, sequence).unwrap());
        for (number, offset) in [7, -1001, 8].into_iter().enumerate() {
            partition.report(number, Ok(offset));
        }
        let positions = futures::future::join_all(tickets).await;
        assert!(matches!(positions[..], [Ok(Position(7)), Err(_), Err(_)]), "{positions:?}");
        assert!(matches!(append(&partition, 3).map(drop), Err(LogError::Interrupted { .. })));
    }
}
