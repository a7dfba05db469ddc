//! The presence of queue members.
//!
//! A member is present from being added to a queue, or signing in, until it is in no queue or signs out, except while it is
//! paused in all of its queues. A member that is removed or signs out without an earlier arrival has been present since the
//! beginning of the log. For static members, which the queue's configuration names, the log records only pauses.
//!
//! Members who never sign out still go home, and then miss the calls to their phones. A member who lets a call ring out counts
//! as away from that call's arrival, or from its own last activity if that is later, until its next activity: an answer, the end
//! of a conversation, being added, signing in, a pause or its end. If the ringing stops because the caller hangs up, the member
//! counts as away for that call only.

use std::collections::BTreeSet;

use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{By, Event, QueueEvent};
use crate::content::Presence;
use crate::day::Shift;

/// The smallest time step, used to order events within one instant.
const MOMENT: Millis = Millis(1);

/// Periods of one kind, of which the last may still be open.
#[derive(Default)]
pub(super) struct Times {
    since: Option<Timestamp>,
    over: Vec<Shift>,
}

impl Times {
    pub(super) fn since(at: Timestamp) -> Self {
        Self { since: Some(at), over: Vec::new() }
    }

    pub(super) fn begin(&mut self, at: Timestamp) {
        self.since.get_or_insert(at);
    }

    pub(super) fn end(&mut self, at: Timestamp) {
        if let Some(from) = self.since.take()
            && from < at
        {
            self.over.push(Shift { from, until: at });
        }
    }

    pub(super) fn told(mut self, last: Timestamp) -> Vec<Shift> {
        self.end(last + MOMENT);
        self.over
    }
}

#[derive(Default)]
struct Member {
    /// All queues it is in anywhere in the log.
    serves: BTreeSet<String>,
    /// The log records when it signed in or out.
    told: bool,
    /// A line that records its sign-in or sign-out has been read.
    placed: bool,
    queues: BTreeSet<String>,
    paused: BTreeSet<String>,
    there: Times,
    pauses: Times,
    missed: Times,
    talking: bool,
    sign_at: Option<Timestamp>,
}

impl Member {
    fn present_in(&self) -> &BTreeSet<String> {
        if self.queues.is_empty() { &self.serves } else { &self.queues }
    }

    fn sign(&mut self, at: Timestamp) {
        self.missed.end(at);
        self.sign_at = Some(at);
    }

    /// Updates whether the member is away, from the queues in which it is paused.
    fn pause(&mut self, at: Timestamp) {
        let all = self.present_in().is_subset(&self.paused) && !self.paused.is_empty();
        if all { self.pauses.begin(at) } else { self.pauses.end(at) }
    }

    fn take(&mut self, event: &Event, first: Timestamp, entered: Option<Timestamp>) {
        let Event { at, queue, .. } = event;
        let at = *at;
        match event.what {
            QueueEvent::Added { paused } => {
                self.placed = true;
                self.queues.insert(queue.clone());
                if paused {
                    self.paused.insert(queue.clone())
                } else {
                    self.paused.remove(queue)
                };
                self.there.begin(at);
                self.pause(at);
                self.sign(at);
            }
            QueueEvent::Removed => {
                if !self.placed {
                    self.there.begin(first);
                }
                self.placed = true;
                self.queues.remove(queue);
                self.paused.remove(queue);
                if self.queues.is_empty() {
                    self.gone(at);
                }
            }
            QueueEvent::SignedIn => {
                self.placed = true;
                self.paused.clear();
                self.there.begin(at);
                self.pause(at);
                self.sign(at);
            }
            QueueEvent::SignedOut { after } => {
                if !self.placed {
                    self.there.begin(after.map_or(first, |after| at - after));
                }
                self.placed = true;
                self.gone(at);
            }
            QueueEvent::Paused => {
                match queue.as_str() {
                    "" => self.paused = self.present_in().clone(),
                    _ => _ = self.paused.insert(queue.clone()),
                }
                self.pause(at);
                self.sign(at);
            }
            QueueEvent::Returned => {
                // It was paused since before the log begins.
                if self.sign_at.is_none() {
                    self.pauses.begin(first);
                }
                match queue.as_str() {
                    "" => self.paused.clear(),
                    _ => _ = self.paused.remove(queue),
                }
                self.pause(at);
                self.sign(at);
            }
            QueueEvent::Connected { rang, .. } => {
                let at = at - rang.unwrap_or(Millis::ZERO);
                if self.told && !self.placed {
                    self.there.begin(at);
                }
                self.sign(at);
                self.talking = true;
            }
            QueueEvent::Completed { .. } => {
                self.talking = false;
                self.sign(at);
            }
            QueueEvent::RangOut { rang } | QueueEvent::RingCancelled { rang } if !self.talking => {
                let rang_at = at - rang.unwrap_or(Millis::ZERO);
                let from = entered.map_or(rang_at, |entered| entered.min(rang_at));
                let from = self.sign_at.map_or(from, |sign| sign.max(from)) - MOMENT;
                if matches!(event.what, QueueEvent::RangOut { .. }) {
                    self.missed.begin(from);
                } else if self.missed.since.is_none() {
                    self.missed.over.push(Shift { from, until: at + MOMENT });
                }
            }
            _ => {}
        }
    }

    fn gone(&mut self, at: Timestamp) {
        self.there.end(at);
        self.pauses.end(at);
        self.sign(at);
        self.paused.clear();
    }
}

pub(super) struct Members {
    first: Timestamp,
    members: By<Member>,
}

impl Members {
    /// Initialises the members from a first pass over the whole log. Events must be in order.
    pub(super) fn of(events: &[Event]) -> Self {
        let mut members: By<Member> = By::new();
        for event in events.iter().filter(|event| !event.member.is_empty()) {
            let member = members.entry(event.member.clone()).or_default();
            member.told |= matches!(
                event.what,
                QueueEvent::Added { .. }
                    | QueueEvent::Removed
                    | QueueEvent::SignedIn
                    | QueueEvent::SignedOut { .. }
            );
            if !event.queue.is_empty() {
                member.serves.insert(event.queue.clone());
            }
        }
        Self { first: events.first().map_or(Timestamp(0), |first| first.at), members }
    }

    /// `entered` is when the call of the event came to its queue, if it waits there.
    pub(super) fn take(&mut self, event: &Event, entered: Option<Timestamp>) {
        if let Some(member) = self.members.get_mut(&event.member) {
            member.take(event, self.first, entered);
        }
    }

    /// Each member's presence and queues. `last` is when the log ends.
    pub(super) fn told(self, last: Timestamp) -> (By<Presence>, By<BTreeSet<String>>) {
        let (mut presence, mut serves) = (By::new(), By::new());
        for (name, member) in self.members {
            let it = Presence {
                there: member.told.then(|| member.there.told(last)),
                paused: member.pauses.told(last),
                missed: member.missed.told(last),
            };
            presence.insert(name.clone(), it);
            serves.insert(name, member.serves);
        }
        (presence, serves)
    }
}
