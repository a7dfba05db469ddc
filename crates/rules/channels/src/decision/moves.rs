//! A company leaves or joins the cell. A contact cannot change its partition, so each open thread goes on with a new one.

use trunkline_directory_rules::moves::{CellMoves, CompanyMove};
use trunkline_model::facts::{ContactFact, FlowOutReason, MoveStage, MoveStep, ReleaseOutcome, ThreadFact};
use trunkline_model::vocabulary::{
    CompanyId, ContactEndCause, ContactId, LogName, Millis, Owner, Party, Timestamp,
};

use super::Decision;
use super::contacts::ended;
use crate::index::Index;
use crate::records::{NextContact, Phase, ThreadRecord, Visit};
use crate::rows::{Order, below, key, read};

/// The most contacts that one command opens.
const OPENED_COUNT_MAX: usize = 100;
/// How long a thread waits for the agent that served it, which has to sign in at the new cell.
const AGENT_WAIT: Millis = Millis::from_secs(120);

impl Index<'_> {
    /// The live contacts of a company's threads.
    pub fn thread_contacts_of(self, company_id: &CompanyId) -> Vec<ContactId> {
        let own =
            self.held_contacts().into_iter().filter(|it| it.company_id == *company_id && it.thread.is_some());
        own.map(|it| it.contact_id).collect()
    }
}

impl Decision<'_> {
    pub fn moves(&self) -> CellMoves<'_> {
        CellMoves {
            rows: &*self.rows,
            directory: self.directory,
            log: LogName::Threads,
            cell: self.state.cell,
            now: self.now,
        }
    }

    /// Every fact passes here, so no request that was under way can add one that the new cell would miss.
    pub(super) fn may_record(&mut self, company_id: &CompanyId) -> bool {
        let held = self.moves().holds(company_id);
        self.outputs.met_moving_company |= !held;
        held
    }

    pub fn record_move(&mut self, company_id: &CompanyId, step: MoveStep) {
        self.record_thread(ThreadFact::MoveAdvanced {
            company_id: company_id.clone(),
            cell: self.state.cell,
            step,
        });
    }

    /// Ends a thread's contact, so that the next cell opens another. Does nothing while agent-state decides about an acceptance.
    pub fn interrupt_thread(&mut self, contact_id: &ContactId) {
        let Some(contact) = self.held(contact_id).ok().filter(|it| !self.is_being_accepted(it)) else {
            return;
        };
        let Some(thread) = contact.thread_id().and_then(|it| self.index().thread(it)) else { return };
        let waiting = contact.visit.as_ref().filter(|_| contact.agent_id().is_none());
        if let Some(next_contact_id) = self.returning_contact_id(&thread.thread_id, thread.last_number) {
            self.record_thread(ThreadFact::ThreadInterrupted {
                thread_id: thread.thread_id,
                company_id: thread.company_id,
                next_contact_id,
                queue_id: contact.visit.as_ref().map(|it| it.queue_id.clone()),
                enqueued_at: waiting.map_or(self.now, |it| it.enqueued_at),
                agent_id: contact.agent_id().cloned(),
                // A customer that waits for a reply gets a contact that no rule of cases ends.
                case_work_reason: contact.case_work.filter(|_| !contact.reply_owed),
            });
        }
        let cause = match (&contact.phase, waiting) {
            (Phase::Active { .. }, _) => {
                self.disconnect(&contact, self.now, Party::System, Some(ReleaseOutcome::Completed));
                ContactEndCause::FlowedOut
            }
            (Phase::Waiting { since }, Some(visit)) => {
                self.flow_out(&contact, visit, *since, FlowOutReason::Overflowed);
                ContactEndCause::FlowedOut
            }
            _ => ContactEndCause::LeftInFlow,
        };
        self.record_contact(&contact.company_id, vec![ended(&contact, cause, Party::System)]);
    }

    /// Gives the company up, unless one of its threads is open or not purged yet.
    pub fn release_company(&mut self, moved: &CompanyMove) {
        let (index, company_id) = (self.index(), &moved.company_id);
        let unpurged = index.unpurged(usize::MAX).iter().any(|it| index.thread_of(company_id, it).is_ok());
        if !unpurged && index.thread_contacts_of(company_id).is_empty() {
            self.record_move(company_id, self.moves().step(moved, MoveStage::Left));
        }
    }

    /// Takes the company on. `lost_at` is a loss for which its notices may not be held back yet.
    pub fn adopt_company(&mut self, moved: &CompanyMove, lost_at: Option<Timestamp>) {
        // A thread's contacts in different cells are ordered by their times, and the former cell's clock may be ahead.
        if read(&*self.rows, &key::last_copied_contact(&moved.company_id)) >= Some(self.now) {
            return;
        }
        self.record_move(&moved.company_id, self.moves().step(moved, MoveStage::Arrived));
        for (thread_id, number) in
            lost_at.map(|at| self.index().notices_queued_before(at)).unwrap_or_default()
        {
            if self.index().thread_of(&moved.company_id, &thread_id).is_ok() {
                self.hold_notice(&thread_id, number);
            }
        }
    }

    /// Opens the next contacts of some interrupted threads. Returns whether more may be left.
    pub fn resume_threads(&mut self, company_id: &CompanyId) -> bool {
        let waiting: Vec<NextContact> =
            below(&*self.rows, &key::interrupted_threads(company_id), Order::Ascending, OPENED_COUNT_MAX);
        for NextContact { thread_id, .. } in &waiting {
            if let Ok(thread) = self.writable(thread_id) {
                self.open_next_contact(&thread);
            }
            // This is no fact: rows that are rebuilt have the thread looked at again, and find its contact.
            self.rows.remove(&key::interrupted(company_id, thread_id));
        }
        waiting.len() == OPENED_COUNT_MAX
    }

    /// It comes before anything else that would give an interrupted thread a contact.
    pub(super) fn open_next_contact(&mut self, thread: &ThreadRecord) {
        let (index, now) = (self.index(), self.now);
        let next = read::<NextContact>(index.0, &key::interrupted(&thread.company_id, &thread.thread_id));
        let next = next
            .filter(|it| index.contact(&it.contact_id).is_none() && index.live_of(&it.thread_id).is_none());
        let Some(NextContact { contact_id, thread_id, queue_id, enqueued_at, agent_id, case_work }) = next
        else {
            return;
        };
        let Some(queue) = self.queue_or_inbox(queue_id.as_ref(), thread) else { return };
        let (number, enqueued_at) = (index.work(&thread_id).counted_number, enqueued_at.min(now));
        self.arrive_in_thread(&contact_id, (thread, number), queue, enqueued_at);
        let begun =
            case_work.map(|reason| ContactFact::CaseWorkBegun { contact_id: contact_id.clone(), reason });
        self.record_contact(&thread.company_id, begun.into_iter().collect());
        if let Some(contact) = self.index().live(&contact_id).filter(|_| queue_id.is_some()) {
            let owner = agent_id.map(|agent_id| Owner { agent_id, until: now + AGENT_WAIT });
            self.enqueue(
                &contact,
                Visit { queue_id: queue.queue_id.clone(), number: 1, enqueued_at, owner, keeps_place: true },
            );
        }
    }
}
