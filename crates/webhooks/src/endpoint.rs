//! The task of one endpoint: reads its events, makes the attempts that its outbox has due, and stores both.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt as _, stream};
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio::time::Instant;
use trunkline_model::vocabulary::{CompanyId, EventId, Millis, Timestamp};
use trunkline_runtime::error_chain;
use trunkline_runtime::telemetry::{Telemetry, names};
use trunkline_runtime_host::sources::Marks;
use trunkline_webhooks_rules::{AttemptResult, DefinedEndpoint, Event, Outbox};

use crate::cell::CellHost;
use crate::checkpoints::of_another_log;
use crate::courier::{self, Postponed, Sent};
use crate::reader::{EventReader, EventRecord};
use crate::store::StateFile;
use crate::{RESTART_AFTER, TaskError};

const CONCURRENT_MAX: usize = 8;
/// How often a changed outbox is stored. A successor repeats the deliveries since then.
const SAVE_EVERY: Duration = Duration::from_secs(1);
/// How often the position is stored while only other companies have events.
const SAVE_POSITION_EVERY: Duration = Duration::from_secs(60);
/// How far before its last stored moment an endpoint begins in a log that it has no valid position in.
const OVERLAP: Millis = Millis::from_secs(3_600);

/// An endpoint, as its task and the API share it.
pub(crate) struct Endpoint {
    definition: Mutex<DefinedEndpoint>,
    /// `None` until the stored state is loaded.
    pub outbox: Mutex<Option<Outbox>>,
    /// Why nothing can be sent; empty otherwise.
    pub blocked: Mutex<String>,
    commands: mpsc::Sender<(Command, oneshot::Sender<bool>)>,
}

pub(crate) enum Command {
    Send(Event),
    Enable,
    Retry(EventId),
}

/// What is stored of an endpoint. Position and outbox are one value, so an event is always in one of them.
struct StoredEndpoint {
    company_id: CompanyId,
    /// Earlier events are not delivered.
    since: Timestamp,
    /// The time of the newest fact that was read.
    read_to: Timestamp,
    marks: Vec<u8>,
    outbox: Outbox,
}

trunkline_model::saved_records! {
    StoredEndpoint { company_id, since, read_to, marks, outbox }
}

struct EndpointTask {
    host: Arc<CellHost>,
    endpoint: Arc<Endpoint>,
    commands: mpsc::Receiver<(Command, oneshot::Sender<bool>)>,
    file: StateFile,
    gauges: Gauges,
    since: Timestamp,
    read_to: Timestamp,
    /// The endpoint has asked for no request before this time.
    throttled_until: Timestamp,
}

/// An endpoint's metrics. They return to zero when the endpoint is removed or moves to another process.
struct Gauges(Telemetry, String);

impl Endpoint {
    pub fn start(
        host: Arc<CellHost>,
        definition: DefinedEndpoint,
        since: Timestamp,
    ) -> (Arc<Self>, impl Future<Output = ()> + Send) {
        let webhook_id = definition.webhook.webhook_id.to_string();
        let (commands, receiver) = mpsc::channel(16);
        let (outbox, blocked) = Default::default();
        let endpoint = Arc::new(Self { definition: Mutex::new(definition), outbox, blocked, commands });
        let task = EndpointTask {
            file: host.file(&webhook_id),
            gauges: Gauges(host.context.platform.telemetry.clone(), webhook_id),
            host,
            endpoint: Arc::clone(&endpoint),
            commands: receiver,
            since,
            read_to: since,
            throttled_until: Timestamp(0),
        };
        (endpoint, task.run())
    }

    pub fn definition(&self) -> DefinedEndpoint {
        self.definition.lock().clone()
    }

    pub fn redefine(&self, definition: DefinedEndpoint) {
        *self.definition.lock() = definition;
    }

    /// Carries a command out and stores the result. `Some(false)` for an unknown event, `None` when the task cannot answer.
    pub async fn command(&self, command: Command) -> Option<bool> {
        let (reply, replied) = oneshot::channel();
        self.commands.try_send((command, reply)).ok()?;
        replied.await.ok()
    }

    fn with_outbox<T>(&self, change: impl FnOnce(&mut Outbox) -> T) -> T {
        change(self.outbox.lock().get_or_insert_default())
    }
}

impl EndpointTask {
    async fn run(mut self) {
        let mut marks_valid = true;
        loop {
            let Err(error) = self.deliver(marks_valid).await;
            marks_valid = !matches!(&error, TaskError::Log(error) if of_another_log(error));
            let reason = error_chain(&error);
            if *self.endpoint.blocked.lock() != reason {
                tracing::warn!(webhook_id = self.gauges.1, error = reason, "webhook begins again");
            }
            *self.endpoint.blocked.lock() = reason;
            tokio::time::sleep(RESTART_AFTER).await;
        }
    }

    /// Loads the stored state, and opens the logs after it. A company that has moved has events in its former cells too.
    async fn open(&mut self, marks_valid: bool) -> Result<(EventReader, Marks), TaskError> {
        let company_id = self.endpoint.definition().company_id;
        let stored = self.file.load::<StoredEndpoint>().await?;
        let stored = stored.filter(|it| it.company_id == company_id && it.since >= self.since);
        let mut marks = Marks::default();
        if let Some(stored) = &stored {
            (self.since, self.read_to) = (stored.since, stored.read_to);
            marks = Marks::from_bytes(&stored.marks).filter(|_| marks_valid).unwrap_or_default();
        }
        self.host.recoveries.check(&marks)?;
        let cells =
            self.host.complete_marks(&company_id, self.since.max(self.read_to - OVERLAP), &mut marks).await;
        *self.endpoint.outbox.lock() = Some(stored.map(|it| it.outbox).unwrap_or_default());
        let reader = EventReader::open(&self.host, (&company_id, self.since), (&cells, &marks), true).await?;
        self.endpoint.blocked.lock().clear();
        Ok((reader, marks))
    }

    async fn deliver(&mut self, marks_valid: bool) -> Result<!, TaskError> {
        let (reader, mut marks) = self.open(marks_valid).await?;
        // As a stream, a read goes on where the loop has left it.
        let mut records =
            stream::unfold(reader, |mut it| async { Some((it.next().await.transpose()?, it)) }).boxed();
        let clock = self.host.context.platform.clock.clone();
        let (mut attempts, mut busy) = (JoinSet::new(), BTreeSet::new());
        let (mut changed, mut moved, mut saved_at) = (false, false, Instant::now());
        let (mut due_at, mut plan_again, mut paused_until) = (None, true, None);
        let mut ticks = tokio::time::interval(SAVE_EVERY);
        ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            if paused_until.is_none() && std::mem::take(&mut plan_again) {
                self.file.check_lease()?;
                due_at = self.begin_attempts(&mut attempts, &mut busy);
            }
            let has_room = self.endpoint.with_outbox(|it| it.has_room());
            tokio::select! {
                biased;
                _ = ticks.tick() => {
                    self.gauges.show(&self.endpoint, clock.now());
                    if changed || (moved && saved_at.elapsed() >= SAVE_POSITION_EVERY) {
                        self.save(&marks).await?;
                        (changed, moved, saved_at) = (false, false, Instant::now());
                    }
                }
                Some((command, reply)) = self.commands.recv() => {
                    let known = self.apply(command, clock.now());
                    self.save(&marks).await?;
                    (plan_again, paused_until, self.throttled_until) = (true, None, Timestamp(0));
                    _ = reply.send(known);
                }
                Some(Ok((event, sent))) = attempts.join_next() => {
                    busy.remove(&event.subject);
                    plan_again = true;
                    match self.settle(&event, sent) {
                        Some(pause) => paused_until = Some(Instant::now() + pause),
                        None => changed = true,
                    }
                }
                () = tokio::time::sleep_until(paused_until.unwrap_or(saved_at)), if paused_until.is_some() => paused_until = None,
                () = clock.sleep_until(due_at.filter(|_| !plan_again)) => plan_again = true,
                Some(record) = records.next(), if has_room => {
                    let added = self.add(record?, &mut marks, clock.now());
                    (moved, changed, plan_again) = (true, changed || added, plan_again || added);
                }
            }
        }
    }

    /// Adds the wanted events of a record to the outbox; returns whether there were any.
    fn add(&mut self, record: EventRecord, marks: &mut Marks, now: Timestamp) -> bool {
        let definition = self.endpoint.definition.lock();
        let mut added = false;
        self.read_to = self.read_to.max(record.recorded_at);
        marks.0.extend(record.mark);
        for event in record.events {
            if event.event_type().is_some_and(|it| definition.webhook.wants(it)) {
                self.endpoint.with_outbox(|it| it.push(event, now));
                added = true;
            }
        }
        added
    }

    /// Begins the attempts that are due. Returns when the next one is, unless it has to wait for a free slot.
    fn begin_attempts(
        &self,
        attempts: &mut JoinSet<(Event, Result<Sent, Postponed>)>,
        busy: &mut BTreeSet<String>,
    ) -> Option<Timestamp> {
        let now = self.host.context.platform.clock.now();
        if now < self.throttled_until {
            return Some(self.throttled_until);
        }
        let (due, next_at) = self.endpoint.with_outbox(|outbox| {
            let due = outbox.schedule(busy).filter(|(at, _)| *at <= now).take(CONCURRENT_MAX - busy.len());
            let due: Vec<_> =
                due.map(|(_, event)| (event.clone(), outbox.reference(event).cloned())).collect();
            let full = busy.len() + due.len() == CONCURRENT_MAX;
            let later = || outbox.schedule(busy).map(|(at, _)| at).filter(|at| *at > now).min();
            (due, if full { None } else { later() })
        });
        for (event, reference) in due {
            busy.insert(event.subject.clone());
            let (context, definition) = (Arc::clone(&self.host.context), self.endpoint.definition());
            attempts.spawn(async move {
                let sent = courier::deliver(&context, &definition, &event, reference).await;
                (event, sent)
            });
        }
        next_at
    }

    /// Applies the result of an attempt; returns how long to pause when none could be made.
    fn settle(&mut self, event: &Event, sent: Result<Sent, Postponed>) -> Option<Duration> {
        let Sent { result, reference } = match sent {
            Ok(sent) => sent,
            Err(Postponed { reason, pause }) => {
                *self.endpoint.blocked.lock() = reason;
                return Some(pause);
            }
        };
        self.endpoint.blocked.lock().clear();
        if let AttemptResult::Throttled(attempt, pause) = &result {
            self.throttled_until = self.throttled_until.max(attempt.at + attempt.duration_ms + *pause);
        }
        if let AttemptResult::Made(attempt) | AttemptResult::Throttled(attempt, _) = &result {
            let outcome = if attempt.failure.is_empty() { "delivered" } else { "failed" };
            self.gauges
                .0
                .counter(
                    names::WEBHOOK_ATTEMPTS,
                    &[("webhook", self.gauges.1.as_str()), ("outcome", outcome)],
                )
                .inc();
        }
        self.endpoint.with_outbox(|outbox| {
            let was_disabled = outbox.disabled;
            if let Some(reference) = reference {
                outbox.remember(event, reference);
            }
            outbox.settle(&event.id, result);
            if outbox.disabled && !was_disabled {
                tracing::warn!(webhook_id = self.gauges.1, "webhook disabled");
            }
        });
        None
    }

    fn apply(&self, command: Command, now: Timestamp) -> bool {
        self.endpoint.with_outbox(|outbox| {
            match command {
                Command::Send(event) => outbox.push(event, now),
                Command::Enable => outbox.enable(now),
                Command::Retry(event_id) => return outbox.retry(&event_id, now),
            }
            true
        })
    }

    async fn save(&self, marks: &Marks) -> Result<(), TaskError> {
        let encoded = StateFile::encode(&StoredEndpoint {
            company_id: self.endpoint.definition().company_id,
            since: self.since,
            read_to: self.read_to,
            marks: marks.to_bytes(),
            outbox: self.endpoint.with_outbox(|it| it.clone()),
        });
        self.file.save(encoded).await
    }
}

impl Gauges {
    fn show(&self, endpoint: &Endpoint, now: Timestamp) {
        self.set(endpoint.with_outbox(|outbox| {
            let oldest = outbox.pending().map(|it| it.event.at).min().unwrap_or(now);
            [outbox.pending().len() as i64, now.since(oldest).0.max(0) / 1_000, i64::from(outbox.disabled)]
        }));
    }

    fn set(&self, values: [i64; 3]) {
        for (name, value) in
            [names::WEBHOOK_PENDING, names::WEBHOOK_DELAY, names::WEBHOOK_DISABLED].into_iter().zip(values)
        {
            self.0.gauge(name, &[("webhook", self.1.as_str())]).set(value);
        }
    }
}

impl Drop for Gauges {
    fn drop(&mut self) {
        self.set([0; 3]);
    }
}
