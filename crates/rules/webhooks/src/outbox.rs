//! The deliveries of one endpoint: those that are pending, and the log of those that are over.
//!
//! Events of one contact or thread are delivered in order, so a failing one holds back its successors and no others.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::event::{Event, TEST_EVENT};
use crate::retry::{retry_delay, throttled_delay};
use trunkline_model::facts::EventType;
use trunkline_model::vocabulary::{EventId, Millis, Timestamp};

/// With this many pending deliveries an endpoint stops reading. Later events wait in the logs.
pub const PENDING_MAX: usize = 1_000;
/// The delivery log keeps this many delivered events, and as many failed ones.
const LOG_MAX: usize = 500;
const ATTEMPTS_MAX: usize = 10;
/// How often a full outbox tries its oldest delivery, so that hours of backoff do not hold up an endpoint that is back.
const PROBE_EVERY: Millis = Millis::from_secs(300);

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Outbox {
    /// In the order of their events.
    pending: VecDeque<Delivery>,
    /// Oldest first.
    log: VecDeque<Delivery>,
    /// Whether nothing is sent until an administrator enables the endpoint.
    pub disabled: bool,
    pub delivered_at: Option<Timestamp>,
    attempted_at: Timestamp,
    /// Whether the last attempt found the endpoint down.
    down: bool,
    /// The ids that a CRM gave to contacts in progress, by contact.
    references: BTreeMap<String, String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delivery {
    pub event: Event,
    pub state: DeliveryState,
    /// The last attempts, oldest first.
    pub attempts: Vec<Attempt>,
    /// When the schedule has the next attempt.
    pub due_at: Timestamp,
    failure_count: u32,
    first_failed_at: Option<Timestamp>,
    /// Whether an extra attempt is wanted now. Its failure leaves the schedule as it is.
    expedited: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliveryState {
    Pending,
    Delivered,
    Failed,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attempt {
    pub at: Timestamp,
    pub duration_ms: Millis,
    /// The HTTP status; zero without a response.
    pub status: u16,
    /// Why it failed; empty for a success. It never quotes a response, which may hold personal data.
    pub failure: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AttemptResult {
    Made(Attempt),
    /// It failed, and the endpoint asks for this pause. It uses up no retry.
    Throttled(Attempt, Millis),
    /// The event is of no use to the endpoint, as a chat is to a telephony connector.
    Skipped,
}

impl DeliveryState {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Delivered => "delivered",
            Self::Failed => "failed",
        }
    }
}

impl Delivery {
    fn new(event: Event, now: Timestamp) -> Self {
        let state = DeliveryState::Pending;
        Self {
            event,
            state,
            attempts: Vec::new(),
            due_at: now,
            failure_count: 0,
            first_failed_at: None,
            expedited: false,
        }
    }
}

impl Outbox {
    /// Whether more events may be read.
    pub fn has_room(&self) -> bool {
        self.pending.len() < PENDING_MAX
    }

    pub fn push(&mut self, event: Event, now: Timestamp) {
        self.pending.push_back(Delivery::new(event, now));
    }

    /// The pending deliveries, oldest first.
    pub fn pending(&self) -> impl ExactSizeIterator<Item = &Delivery> {
        self.pending.iter()
    }

    /// The pending deliveries and the log.
    pub fn deliveries(&self) -> impl Iterator<Item = &Delivery> {
        self.pending.iter().chain(&self.log)
    }

    /// The events that may be attempted, each with the time from which. `busy` has the subjects with an attempt under way.
    pub fn schedule<'a>(
        &'a self,
        busy: &'a BTreeSet<String>,
    ) -> impl Iterator<Item = (Timestamp, &'a Event)> {
        let mut seen = BTreeSet::new();
        self.pending.iter().enumerate().filter_map(move |(index, it)| {
            let first = seen.insert(&it.event.subject) && !busy.contains(&it.event.subject);
            let at = match it.expedited {
                true => Timestamp(0),
                false if index == 0 && !self.has_room() => it.due_at.min(self.attempted_at + PROBE_EVERY),
                false => it.due_at,
            };
            // A test shows whether a disabled endpoint has been repaired.
            (first && (!self.disabled || it.event.type_name == TEST_EVENT)).then_some((at, &it.event))
        })
    }

    /// The id that the CRM gave to the contact of an event.
    pub fn reference(&self, event: &Event) -> Option<&String> {
        self.references.get(&event.subject)
    }

    /// Remembers the id that the CRM gave to a contact, until the contact's end has been delivered or given up.
    pub fn remember(&mut self, event: &Event, reference: String) {
        self.references.insert(event.subject.clone(), reference);
    }

    pub fn settle(&mut self, event_id: &EventId, result: AttemptResult) {
        let Some(index) = self.pending.iter().position(|it| it.event.id == *event_id) else { return };
        let (attempt, asked_pause) = match result {
            AttemptResult::Made(attempt) => (attempt, None),
            AttemptResult::Throttled(attempt, pause) => (attempt, Some(pause)),
            AttemptResult::Skipped => return self.finish(index, None),
        };
        let (began_at, now) = (attempt.at, attempt.at + attempt.duration_ms);
        let (status, delivered) = (attempt.status, attempt.failure.is_empty());
        let was_down = std::mem::replace(&mut self.down, matches!(status, 0 | 502..=504));
        self.attempted_at = now;
        let delivery = &mut self.pending[index];
        delivery.expedited = false;
        if delivery.attempts.len() == ATTEMPTS_MAX {
            delivery.attempts.remove(0);
        }
        delivery.attempts.push(attempt);
        if delivered {
            self.delivered_at = Some(now);
            self.finish(index, Some(DeliveryState::Delivered));
            if was_down {
                self.pending.iter_mut().for_each(|it| it.expedited = true);
            }
        } else if delivery.event.type_name == TEST_EVENT {
            self.finish(index, Some(DeliveryState::Failed));
        } else if status == 410 {
            self.disabled = true;
        } else if began_at >= delivery.due_at {
            delivery.failure_count += u32::from(asked_pause.is_none());
            let failing_since = *delivery.first_failed_at.get_or_insert(began_at);
            let delay = match asked_pause {
                Some(pause) => throttled_delay(pause, now.since(failing_since)),
                None => retry_delay(delivery.failure_count, event_id.as_str()),
            };
            match delay {
                Some(delay) => delivery.due_at = now + delay,
                None => {
                    // The endpoint has accepted nothing for three days. Its other events keep their attempts.
                    self.disabled |= self.delivered_at < Some(failing_since);
                    self.finish(index, Some(DeliveryState::Failed));
                }
            }
        }
    }

    /// Attempts a delivery again now; one that is over begins a new schedule. Returns whether the event is known.
    pub fn retry(&mut self, event_id: &EventId, now: Timestamp) -> bool {
        if let Some(delivery) = self.pending.iter_mut().find(|it| it.event.id == *event_id) {
            delivery.expedited = true;
            return true;
        }
        let index = self.log.iter().position(|it| it.event.id == *event_id);
        let Some(Delivery { event, attempts, .. }) = index.and_then(|it| self.log.remove(it)) else {
            return false;
        };
        self.pending.push_back(Delivery { attempts, ..Delivery::new(event, now) });
        true
    }

    /// Resumes deliveries, with a new schedule for each that is pending.
    pub fn enable(&mut self, now: Timestamp) {
        self.disabled = false;
        for delivery in &mut self.pending {
            (delivery.due_at, delivery.failure_count, delivery.first_failed_at) = (now, 0, None);
        }
    }

    /// Moves a delivery to the log; without a state, drops it.
    fn finish(&mut self, index: usize, state: Option<DeliveryState>) {
        let Some(delivery) = self.pending.remove(index) else { return };
        if delivery.event.event_type() == Some(EventType::ContactEnded) {
            self.references.remove(&delivery.event.subject);
        }
        let Some(state) = state else { return };
        self.log.push_back(Delivery { state, ..delivery });
        if self.log.iter().filter(|it| it.state == state).count() > LOG_MAX
            && let Some(oldest) = self.log.iter().position(|it| it.state == state)
        {
            self.log.remove(oldest);
        }
    }
}

trunkline_model::saved_records! {
    Outbox { pending, log, disabled, delivered_at, attempted_at, down, references }
    Delivery { event, state, attempts, due_at, failure_count, first_failed_at, expedited }
    Attempt { at, duration_ms, status, failure }
}

trunkline_model::saved_choices! {
    DeliveryState { Pending, Delivered, Failed }
}
