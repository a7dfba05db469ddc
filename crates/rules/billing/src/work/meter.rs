//! Finds the pieces of work in the contacts log and the agents log.

use std::collections::BTreeMap;

use crate::work::agent_time::{session_work, work_of};
use crate::work::caller_time::CallerTime;
use crate::work::{Work, delivery, exemption, message};
use trunkline_model::facts::{AgentFact, ContactFact, Outcome, Recorded};
use trunkline_model::vocabulary::{Cell, ContactId, LogName, Timestamp};
use trunkline_work::{Clocks, WorkFold};

/// The fold from facts to [`Work`]. Give it both logs of each of its cells, in any interleaving: a record of either log can
/// finish a piece of work.
///
/// It holds all work of the log that is ahead, so a reader that catches up must keep the two in step ([`Meter::log_behind`]).
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Meter {
    agent_time: WorkFold,
    /// The live contacts, each with the sequence of its last fact.
    callers: BTreeMap<ContactId, (u64, CallerTime)>,
}

impl Meter {
    /// Applies a fact of the contacts log; returns the work that it finished.
    ///
    /// A duplicate changes nothing while its contact is live. Later it can only yield an item id that was yielded before.
    pub fn fold_contact(&mut self, event: &Recorded<ContactFact>) -> Vec<Work> {
        let mut work: Vec<Work> = self.agent_time.fold_contact(event).iter().filter_map(work_of).collect();
        work.extend(self.work_without_agent(event));
        work
    }

    /// Applies a record of the agents log; returns the work that it finished.
    pub fn fold_agents(&mut self, outcome: &Outcome<AgentFact>) -> Vec<Work> {
        self.agent_time.fold_agents(outcome).iter().filter_map(work_of).collect()
    }

    /// The sessions that are not finished. One that goes on counts up to `now`, and has one cause.
    pub fn sessions(&self, now: Timestamp) -> impl Iterator<Item = Work> + use<> {
        let sessions = self.agent_time.open_sessions(now).into_iter();
        let sessions = sessions.filter_map(move |it| session_work(&it, now));
        sessions.filter(|it| it.measured.is_ok() && it.began_at < it.ended_at)
    }

    /// When the newest fact of each log of a cell was recorded.
    pub fn clocks(&self, cell: Cell) -> Clocks {
        self.agent_time.clocks(cell)
    }

    /// The log of a cell to read next.
    pub fn log_behind(&self, cell: Cell) -> LogName {
        self.agent_time.log_behind(cell)
    }

    /// The message, its update or the exemption of a fact, the conversation with a bot or an interpreter that it ends, or the caller's
    /// other time without an agent once the contact ends.
    fn work_without_agent(&mut self, event: &Recorded<ContactFact>) -> Option<Work> {
        if event.fact.may_follow_end() {
            return delivery::of_reply(event);
        }
        let contact_id = event.fact.contact_id();
        let (sequence, caller) = self.callers.entry(contact_id.clone()).or_default();
        if event.meta.sequence <= *sequence {
            return None;
        }
        *sequence = event.meta.sequence;
        let conversation = caller.take(event);
        match event.fact {
            _ if conversation.is_some() => conversation,
            ContactFact::ContactEnded { .. } => self.callers.remove(contact_id)?.1.work(event),
            ContactFact::ContactClosedUnanswered { .. } => exemption::work_of(event),
            _ => message::work_of(event),
        }
    }
}

trunkline_model::saved_records! {
    Meter { agent_time, callers }
}
