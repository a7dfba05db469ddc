//! A call of another product, whatever format it was read from.

use trunkline_model::facts::{Activity, WorkSpan};
use trunkline_model::vocabulary::{Millis, Timestamp};

use crate::day::Shift;

/// One customer's call, with all its queues and agents. Text that the records do not have is empty.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Call {
    /// The other product's id of the call.
    pub id: String,
    pub customer: String,
    /// The centre called the customer.
    pub outbound: bool,
    /// When the first leg began.
    pub started_at: Timestamp,
    /// When the last leg ended.
    pub ended_at: Timestamp,
    /// In order. Empty when the call ended in an IVR. Only a consulted colleague's segment overlaps an earlier one.
    pub segments: Vec<Segment>,
}

/// A wait in one queue and what followed it.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Segment {
    pub queue: String,
    pub queued_at: Timestamp,
    /// Includes ringing.
    pub wait: Millis,
    pub outcome: Outcome,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Outcome {
    Answered(Handling),
    /// The caller hung up, or the customer was not reached.
    Abandoned,
    /// The queue sent the call elsewhere.
    FlowedOut,
}

/// One agent's work on a call. A duration that the records do not have is zero.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Handling {
    pub agent: String,
    /// The name is that of an extension or trunk, which may carry several calls at once.
    pub endpoint: bool,
    /// The records show the answer, but not the end of the conversation.
    pub unmeasured: bool,
    /// The last part of the wait.
    pub ring: Millis,
    /// Without hold.
    pub talk: Millis,
    pub hold: Millis,
    pub wrap_up: Millis,
    /// The wrap-up code.
    pub result: String,
}

/// When an agent was signed in, and when it was paused.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Attendance {
    /// From sign-in to sign-out, without the times in which the agent let calls ring.
    pub signed_in: Vec<Shift>,
    /// Pauses.
    pub paused: Vec<Shift>,
}

impl Call {
    /// Until when the agent of a segment was consulted by an earlier agent; `None` when it answered the caller itself.
    pub fn consulted_until(&self, nth: usize) -> Option<Timestamp> {
        let segment = &self.segments[nth];
        let earlier_end = self.segments[..nth].iter().map(Segment::ended_at).max()?;
        (segment.dequeued_at() < earlier_end).then(|| earlier_end.min(segment.ended_at()))
    }

    /// What the agent of a segment did, in order. The records have only the length of a hold, so it ends the conversation.
    pub fn work(&self, nth: usize) -> Vec<WorkSpan> {
        let segment = &self.segments[nth];
        let Some(handling) = segment.handling().filter(|it| !it.unmeasured) else { return Vec::new() };
        let (answered, ended) = (segment.dequeued_at(), segment.ended_at());
        let joined = self.consulted_until(nth).unwrap_or(answered);
        let held = (ended - handling.hold).max(joined);
        let spans = [
            (Activity::Ring, answered - handling.ring, answered),
            (Activity::Consultation, answered, joined),
            (Activity::Talk, joined, held),
            (Activity::Hold, held, ended),
            (Activity::WrapUp, ended, ended + handling.wrap_up),
        ];
        spans
            .into_iter()
            .filter(|(_, from, to)| from < to)
            .map(|(it, from, to)| WorkSpan::new(it, from, to))
            .collect()
    }
}

impl Segment {
    /// The agent's work, if an agent answered.
    pub fn handling(&self) -> Option<&Handling> {
        match &self.outcome {
            Outcome::Answered(handling) => Some(handling),
            Outcome::Abandoned | Outcome::FlowedOut => None,
        }
    }

    /// When the wait ended, by an answer or otherwise.
    pub fn dequeued_at(&self) -> Timestamp {
        self.queued_at + self.wait
    }

    /// When the conversation ended, or the wait if there was none.
    pub fn ended_at(&self) -> Timestamp {
        self.dequeued_at() + self.handling().map_or(Millis::ZERO, |it| it.talk + it.hold)
    }

    /// Moves the beginning of the wait, at most to its end.
    pub(super) fn begin_at(&mut self, at: Timestamp) {
        let dequeued_at = self.dequeued_at();
        self.queued_at = at.min(dequeued_at);
        self.wait = dequeued_at.since(self.queued_at);
        if let Outcome::Answered(handling) = &mut self.outcome {
            handling.ring = handling.ring.min(self.wait);
        }
    }
}

trunkline_model::canonical! {
    checksum 787072
    records {
        Call { id, customer, outbound, started_at, ended_at, segments }
        Segment { queue, queued_at, wait, outcome }
        Handling { agent, endpoint, unmeasured, ring, talk, hold, wrap_up, result }
        Attendance { signed_in, paused }
        Shift { from, until }
    }
    choices { Outcome { Answered(it), Abandoned, FlowedOut } }
}
