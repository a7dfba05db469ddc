//! Reads a company's events from the logs that have them, in the order in which they were recorded.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::future::select_all;
use trunkline_model::facts::{AgentFact, ContactFact, EventType, ThreadFact};
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Millis, Position, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime_host::sources::{Mark, Marks};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, Pace};
use trunkline_webhooks_rules::{Event, EventSource};

use crate::TaskError;
use crate::cell::CellHost;
use crate::checkpoints::mark_of;

/// How long a message waits for the arrival of the contact that it opens, which is appended to another log.
const ARRIVAL_WAIT_MAX: Duration = Duration::from_secs(10);

pub(crate) struct EventReader {
    host: Arc<CellHost>,
    company_id: CompanyId,
    /// The events of earlier records are left out. A late message dates its contact back, so an event's own time does not count.
    since: Timestamp,
    /// Whether it waits for records at the end of the logs.
    following: bool,
    partitions: Vec<Partition>,
    /// No message up to this time need wait for its contact.
    arrived_to: Timestamp,
}

/// One record of a log. Most have no event of the company.
pub(crate) struct EventRecord {
    pub recorded_at: Timestamp,
    pub events: Vec<Event>,
    /// Where a reader resumes behind it.
    pub mark: Option<((LogName, Cell), Mark)>,
    /// Whether its events may be of contacts that have threads.
    digital: bool,
}

impl EventRecord {
    fn has_arrival(&self) -> bool {
        self.events.iter().any(|it| it.event_type() == Some(EventType::ContactCreated))
    }
}

struct Partition {
    name: (LogName, Cell),
    reader: Box<dyn PartitionReader>,
    /// Its end when that was last asked for.
    end: Option<Position>,
    /// The records up to here were in the log before the other partitions were asked for their ends.
    ordered_to: Option<Position>,
    /// The record that is read, and not handed out yet.
    head: Option<EventRecord>,
}

impl EventReader {
    /// A reader that ends where the logs end now, unless it is `following` them.
    pub async fn open(
        host: &Arc<CellHost>,
        (company_id, since): (&CompanyId, Timestamp),
        (cells, marks): (&[Cell], &Marks),
        following: bool,
    ) -> Result<Self, LogError> {
        let (host, company_id) = (Arc::clone(host), company_id.clone());
        let mut this = Self {
            host,
            company_id,
            since,
            following,
            partitions: Vec::new(),
            arrived_to: since - Millis(1),
        };
        for cell in cells {
            // In this order, the ends include the message of each contact that they include.
            this.add::<ContactFact>(*cell, marks).await?;
            this.add::<AgentFact>(*cell, marks).await?;
            this.add::<ThreadFact>(*cell, marks).await?;
        }
        Ok(this)
    }

    async fn add<F: WireFact + EventSource>(&mut self, cell: Cell, marks: &Marks) -> Result<(), LogError> {
        let (log, name) = (&self.host.context.platform.log, (F::LOG, cell));
        let end = log.end(F::LOG, cell).await?;
        if self.following || end.is_some_and(|end| marks.0.get(&name).is_none_or(|it| it.position != end)) {
            let mut reader = marks.reader::<F>(log, cell).await?;
            if self.following {
                reader.pace(Pace::Unhurried);
            }
            self.partitions.push(Partition {
                name,
                reader: Box::new(reader),
                end,
                ordered_to: None,
                head: None,
            });
        }
        Ok(())
    }

    /// Whether the logs had further records when they were last asked for their ends.
    pub fn has_more(&self) -> bool {
        self.partitions.iter().any(|it| it.head.is_some() || it.reader.position() < it.end)
    }

    /// The oldest record that has not been handed out; `None` at the end. It is not cancel-safe.
    pub async fn next(&mut self) -> Result<Option<EventRecord>, TaskError> {
        loop {
            let Self { host, company_id, partitions, .. } = self;
            for it in partitions.iter_mut().filter(|it| it.head.is_none() && it.reader.position() < it.end) {
                it.head = Some(it.reader.read(it.end, it.name.1, host, company_id).await?);
            }
            // Within one decision, a contact arrives before its message, and ends after it.
            let order = |it: &Partition| {
                let head = it.head.as_ref()?;
                Some((head.recorded_at, !head.has_arrival(), it.name.0 != LogName::Threads))
            };
            let first =
                partitions.iter().enumerate().filter_map(|(place, it)| Some((order(it)?, place))).min();
            let Some((_, place)) = first else {
                if !self.following {
                    return Ok(None);
                }
                self.wait().await?;
                continue;
            };
            if self.following && self.await_arrival(place).await? {
                continue;
            }
            let Self { host, partitions, .. } = self;
            let first = &mut partitions[place];
            let ordered = first.head.as_ref().is_some_and(|it| it.digital && !it.events.is_empty());
            if self.following && ordered && first.reader.position() > first.ordered_to {
                // Another log may have earlier events that have not arrived here yet.
                first.end = first.end.max(first.reader.position());
                for it in partitions {
                    it.ordered_to = it.end;
                    it.end = it.end.max(host.context.platform.log.end(it.name.0, it.name.1).await?);
                }
            } else if let Some(record) = first.head.take() {
                if record.has_arrival() {
                    self.arrived_to = self.arrived_to.max(record.recorded_at);
                }
                return self.with_threads(record).await.map(Some);
            }
        }
    }

    /// Reads on in the contacts log if the head of a partition opens a contact that is not there yet. Returns whether it did.
    async fn await_arrival(&mut self, place: usize) -> Result<bool, LogError> {
        let Self { host, company_id, partitions, arrived_to, .. } = self;
        let Partition { name: (_, cell), head: Some(head), .. } = &partitions[place] else {
            return Ok(false);
        };
        let (cell, at) = (*cell, head.recorded_at);
        let opens = at > *arrived_to && head.events.iter().any(Event::opens_contact);
        let contacts = partitions
            .iter_mut()
            .find(|it| opens && it.name == (LogName::Contacts, cell) && it.head.is_none());
        let Some(contacts) = contacts else { return Ok(false) };
        match tokio::time::timeout(ARRIVAL_WAIT_MAX, contacts.reader.read(None, cell, host, company_id)).await
        {
            Ok(record) => contacts.head = Some(record?),
            Err(_) => *arrived_to = at,
        }
        Ok(true)
    }

    async fn wait(&mut self) -> Result<(), LogError> {
        let Self { host, company_id, partitions, .. } = self;
        // A busy partition must not starve the others.
        partitions.rotate_left(1);
        let reading = partitions.iter_mut().map(|it| it.reader.read(None, it.name.1, host, company_id));
        let (record, place, others) = select_all(reading).await;
        drop(others);
        partitions[place].head = Some(record?);
        Ok(())
    }

    async fn with_threads(&self, mut record: EventRecord) -> Result<EventRecord, TaskError> {
        let wanted = record.recorded_at >= self.since;
        for event in std::mem::take(&mut record.events).into_iter().filter(|_| wanted) {
            let thread_id = match event.value("contactId").parse() {
                Ok(contact_id) if record.digital && !event.of_thread() => {
                    self.host.threads_of_contacts.thread_of(&contact_id).await.map_err(TaskError::Threads)?
                }
                _ => None,
            };
            record.events.push(match thread_id {
                Some(thread_id) => event.in_thread(&thread_id),
                None => event,
            });
        }
        Ok(record)
    }
}

#[async_trait]
trait PartitionReader: Send + Sync {
    fn position(&self) -> Option<Position>;

    /// The next record up to `end`, or without one whenever it comes. Cancel-safe.
    async fn read(
        &mut self,
        end: Option<Position>,
        cell: Cell,
        host: &CellHost,
        company_id: &CompanyId,
    ) -> Result<EventRecord, LogError>;
}

#[async_trait]
impl<F: WireFact + EventSource> PartitionReader for FactReader<F> {
    fn position(&self) -> Option<Position> {
        FactReader::position(self)
    }

    async fn read(
        &mut self,
        end: Option<Position>,
        cell: Cell,
        host: &CellHost,
        company_id: &CompanyId,
    ) -> Result<EventRecord, LogError> {
        let record = match end {
            Some(end) => self.next_to(end).await?,
            None => Some(self.next().await?),
        };
        let times = record.iter().flat_map(|it| &it.outcome.facts).map(|it| it.meta.recorded_at);
        Ok(EventRecord {
            recorded_at: times.max().unwrap_or_default(),
            events: record.iter().flat_map(|it| host.recoveries.events(cell, it, company_id)).collect(),
            mark: mark_of(self).map(|mark| ((F::LOG, cell), mark)),
            digital: record.is_some_and(|it| !it.lane.starts_with("media/")),
        })
    }
}
