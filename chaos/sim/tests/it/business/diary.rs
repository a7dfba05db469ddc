//! What the people of a story did and heard, noted as it happened. No fact of any log goes into it.

use std::collections::BTreeSet;
use std::ops::Range;

use trunkline_model::vocabulary::{ContactId, OfferId, Timestamp};

use super::centre::{Agent, Queue, SESSION_LEASE};

/// The end of a span that goes on.
pub const OPEN: Timestamp = Timestamp(i64::MAX);

#[derive(Debug, Default)]
pub struct Diary {
    pub jobs: Vec<Job>,
    pub waits: Vec<Wait>,
    /// The id that the cluster gave each contact of the story; `None` for one that never reached it.
    pub contacts: Vec<Option<ContactId>>,
    /// All agents sign in and out together.
    pub sessions: Vec<Range<Timestamp>>,
    pub pauses: Vec<(Agent, Range<Timestamp>)>,
    pub dead_desktops: Vec<(Agent, Range<Timestamp>)>,
    pub process_down: Vec<Range<Timestamp>>,
    /// The kinds of episode that took place.
    pub happened: BTreeSet<&'static str>,
}

/// An agent's part in one contact, or one stand-by.
#[derive(Debug)]
pub struct Job {
    pub agent: Agent,
    pub offer_id: OfferId,
    /// The contact's place in the story; `None` for a stand-by.
    pub contact: Option<usize>,
    pub queue: Queue,
    /// Each lasts until the next.
    pub stages: Vec<(Timestamp, Stage)>,
    pub ended_at: Timestamp,
    pub answered_at: Option<Timestamp>,
    /// When the agent first heard or read the customer.
    pub joined_at: Option<Timestamp>,
    /// From when the agent was in charge of the customer, unlike a consulted colleague or a conference member.
    pub in_charge_at: Option<Timestamp>,
    /// When the agent's line was dead.
    pub cut_off: Vec<Range<Timestamp>>,
    /// Whether the wrap-up code that the agent chose is that of a sale; `None` without a code.
    pub sale: Option<bool>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    Ring,
    Dial,
    Talk,
    Hold,
    Consult,
    Written,
    WrapUp,
    StandBy,
}

/// A customer's wait for an agent of a queue.
#[derive(Debug)]
pub struct Wait {
    pub contact: usize,
    pub queue: Queue,
    pub kind: WaitKind,
    /// `None` while it lasts.
    pub end: Option<WaitEnd>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WaitKind {
    Inbound,
    /// After a transfer, or the loss of the agent.
    Again,
    Callback,
    /// The call of an agent or a campaign.
    Outbound,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WaitEnd {
    Answered,
    Abandoned,
    Otherwise,
}

impl Job {
    pub fn open(&self) -> bool {
        self.ended_at == OPEN
    }

    /// The last stage, and when it began.
    pub fn stage(&self) -> (Timestamp, Stage) {
        *self.stages.last().unwrap()
    }

    pub fn stage_at(&self, at: Timestamp) -> Option<Stage> {
        self.stages.iter().rfind(|(since, _)| *since <= at && at < self.ended_at).map(|(_, stage)| *stage)
    }

    pub fn is_cut_off(&self) -> bool {
        self.cut_off.last().is_some_and(|it| it.end == OPEN)
    }

    pub fn end_cut(&mut self, at: Timestamp) {
        self.cut_off.iter_mut().for_each(|it| it.end = it.end.min(at));
    }
}

impl Diary {
    /// When the lease of a desktop runs out. Time in which the process is down does not count against it.
    pub fn noticed_at(&self, died_at: Timestamp) -> Timestamp {
        let down = self.process_down.iter().find(|it| it.start == died_at);
        down.map_or(died_at, |it| it.end) + SESSION_LEASE
    }

    pub fn end_wait(&mut self, contact: usize, end: WaitEnd) {
        self.waits.iter_mut().filter(|it| it.contact == contact).for_each(|it| _ = it.end.get_or_insert(end));
    }

    pub fn wait(&mut self, contact: usize, queue: Queue, kind: WaitKind) {
        self.end_wait(contact, WaitEnd::Otherwise);
        self.waits.push(Wait { contact, queue, kind, end: None });
    }
}
