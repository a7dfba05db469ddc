//! How one contact counts for a company, for some of its queues, or for one agent.
//!
//! A contact is offered to a scope once, when it first comes to one of the scope's queues. An overflow within the scope
//! continues that wait. A later wait, as after a transfer, is no second offer. Once the centre has called the
//! customer, as in a campaign or a callback, the contact is offered to no further queue. Work on a case is offered to none.

use std::collections::BTreeSet;

use crate::measured::{Measured, VisitExit};
use crate::responses::ResponseTime;
use crate::visits::CountedVisit;
use crate::work::WorkTotals;
use trunkline_model::contact::QueueEntry;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{AgentId, QueueId};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Scope<'a> {
    /// The queues; empty for all queues of the company.
    pub queues: &'a [QueueId],
    /// The agent, for the waits that it answered and its own work; `None` for all waits and all work.
    pub agent_id: Option<&'a AgentId>,
}

/// The kinds of wait that figures keep apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WaitKind {
    /// The contact's first wait in the scope. Service levels count no other.
    Offered,
    /// The waits after transfers, and after an agent gave the contact back. Also every wait of a customer that the centre called,
    /// and of work on a case.
    Requeued,
    Callback,
    /// A call that an agent placed.
    Outbound,
    /// An agent consulted a queue and kept the caller. The work counts, and the wait does not.
    Consulted,
    /// Every wait of a contact that was spam or needed no answer. It is offered to no scope, and only its work counts.
    Exempt,
}

/// A contact's visits of one kind within a scope, joined into one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Counted {
    pub kind: WaitKind,
    /// Queue, beginning and threshold are those of the first visit; the end is that of the last. The time is in `work`.
    pub wait: Measured,
    /// Why the last visit ended without an agent.
    pub reason: Option<FlowOutReason>,
    /// Whether the wait belongs to the scope. It doesn't when the scope's agent only joined the contact later, nor in a
    /// consultation.
    pub wait_in_scope: bool,
    /// The work of the scope's agents.
    pub work: WorkTotals,
}

impl<'a> Scope<'a> {
    pub const COMPANY: Scope<'static> = Scope { queues: &[], agent_id: None };

    pub fn queue(queue_id: &'a QueueId) -> Self {
        Self { queues: std::slice::from_ref(queue_id), agent_id: None }
    }

    pub fn agent(agent_id: &'a AgentId) -> Self {
        Self { queues: &[], agent_id: Some(agent_id) }
    }

    /// Counts the visits of one contact, given in order. Gives each kind of wait at most once.
    pub fn count(self, stays: &[CountedVisit]) -> impl Iterator<Item = Counted> + use<> {
        // In the order of the kinds. Most contacts have one, and an array for all six is costly to move.
        let mut all: Vec<Counted> = Vec::with_capacity(1);
        let exempt =
            stays.last().is_some_and(|it| it.measured.responses.iter().any(ResponseTime::exempts_contact));
        let (mut continued, mut earlier) = (None, WorkTotals::default());
        let mut dialled = false;
        // Only work on a case begins by returning to a queue.
        let mut waited = stays.first().is_some_and(|it| it.entry == QueueEntry::Requeue);
        for stay in stays {
            dialled |= stay.entry.dials();
            if stay.entry != QueueEntry::Overflow {
                continued = None;
            }
            if !self.has_queue(&stay.measured.queue_id) {
                continue;
            }
            let kind = match (stay.entry, continued) {
                _ if exempt => WaitKind::Exempt,
                (QueueEntry::Callback, _) => WaitKind::Callback,
                (QueueEntry::Outbound, _) => WaitKind::Outbound,
                (QueueEntry::Consultation, _) => WaitKind::Consulted,
                (_, Some(kind)) => kind,
                _ if dialled || waited => WaitKind::Requeued,
                _ => WaitKind::Offered,
            };
            waited |= kind != WaitKind::Consulted;
            continued = Some(kind);
            let counted = match all.binary_search_by_key(&(kind as u8), |it| it.kind as u8) {
                Ok(index) => all[index].extend(stay),
                Err(index) => {
                    all.insert(index, Counted::begin(kind, stay));
                    &mut all[index]
                }
            };
            counted.wait_in_scope = kind != WaitKind::Consulted
                && (self.agent_id.is_none() || self.agent_id == counted.wait.agent_id.as_ref());
            for (_, work) in stay.work.iter().filter(|(agent_id, _)| self.has_agent(agent_id)) {
                let work = work.after(&earlier);
                earlier.merge(&work);
                counted.work.merge(&work);
            }
            let own = |it: &&ResponseTime| self.agent_id.is_none() || self.agent_id == it.agent_id.as_ref();
            counted.wait.responses.extend(stay.measured.responses.iter().filter(own).cloned());
        }
        // A transferred contact has one handle time, which is known when its last agent has finished.
        all.iter_mut().for_each(|it| it.wait.in_progress = earlier.unfinished_count > 0);
        all.retain(|it| it.wait_in_scope || it.work != WorkTotals::default());
        all.into_iter()
    }

    /// Counts one contact for each of the scope's queues by itself. The queue is that of [`Counted::wait`].
    pub fn count_by_queue(self, stays: &[CountedVisit], mut each: impl FnMut(Counted)) {
        for (index, stay) in stays.iter().enumerate() {
            let queue_id = &stay.measured.queue_id;
            if self.has_queue(queue_id) && stays[..index].iter().all(|it| it.measured.queue_id != *queue_id) {
                Scope { agent_id: self.agent_id, ..Scope::queue(queue_id) }.count(stays).for_each(&mut each);
            }
        }
    }

    /// Counts one contact for each of the scope's agents by itself. Waits that no agent answered come with `None`.
    pub fn count_by_agent(self, stays: &[CountedVisit], mut each: impl FnMut(Option<&AgentId>, Counted)) {
        let agents = stays.iter().flat_map(|stay| &stay.work).map(|(agent_id, _)| agent_id);
        for agent_id in agents.filter(|it| self.has_agent(it)).collect::<BTreeSet<_>>() {
            let own = Scope { queues: self.queues, agent_id: Some(agent_id) };
            own.count(stays).for_each(|it| each(Some(agent_id), it));
        }
        for mut unanswered in self.count(stays).filter(|it| it.wait_in_scope && it.wait.agent_id.is_none()) {
            unanswered.wait.responses.retain(|it| it.agent_id.is_none());
            each(None, Counted { work: WorkTotals::default(), ..unanswered });
        }
    }

    /// The wait by which agreed terms judge a contact, with the handle time and the responses of all agents that it led to.
    pub fn offered(self, stays: &[CountedVisit]) -> Option<Measured> {
        let mut counted = self.count(stays);
        let Counted { mut wait, mut work, .. } = counted.next().filter(|it| it.kind == WaitKind::Offered)?;
        for again in counted.filter(|it| matches!(it.kind, WaitKind::Requeued | WaitKind::Consulted)) {
            work.merge(&again.work);
            wait.responses.extend(again.wait.responses);
        }
        Some(Measured { talk_ms: work.talk_ms, hold_ms: work.hold_ms, wrap_up_ms: work.wrap_up_ms, ..wait })
    }

    fn has_queue(self, queue_id: &QueueId) -> bool {
        self.queues.is_empty() || self.queues.contains(queue_id)
    }

    fn has_agent(self, agent_id: &AgentId) -> bool {
        self.agent_id.is_none_or(|it| it == agent_id)
    }
}

impl Counted {
    fn begin(kind: WaitKind, stay: &CountedVisit) -> Self {
        Self {
            kind,
            wait: Measured { responses: Vec::new(), ..stay.measured.clone() },
            reason: stay.reason,
            wait_in_scope: true,
            work: WorkTotals::default(),
        }
    }

    /// The wait, if it is one that service levels judge.
    pub fn offered(&self) -> Option<&Measured> {
        (self.kind == WaitKind::Offered && self.wait_in_scope).then_some(&self.wait)
    }

    /// The work that averages of handle time count: none while the contact is in progress, or if it is exempt.
    pub fn finished_work(&self) -> WorkTotals {
        if self.wait.in_progress || self.kind == WaitKind::Exempt { WorkTotals::default() } else { self.work }
    }

    fn extend(&mut self, stay: &CountedVisit) -> &mut Self {
        // A callback that has reached its caller stays answered, even if the caller asks for another.
        if self.kind != WaitKind::Callback || self.wait.leaving != VisitExit::Answered {
            self.wait.left_at = stay.measured.left_at;
            self.wait.leaving = stay.measured.leaving;
            self.wait.agent_id.clone_from(&stay.measured.agent_id);
            self.reason = stay.reason;
        }
        self
    }
}
