//! Contacts for work on a case: one that returns because it is due or its snooze has ended, and one that an agent asks for.
//!
//! A return has no fact in the threads log. It is owed until the contacts log shows an agent after its time, so a crash loses none.

use std::collections::BTreeSet;

use trunkline_model::facts::{CaseWorkReason, Company, ContactFact, FlowOutReason, MessageKind, Queue};
use trunkline_model::vocabulary::{
    AgentId, Channel, ContactEndCause, ContactId, Millis, Owner, Party, QueueId, ThreadId, Timestamp,
};

use super::contacts::TRANSFER_WAIT;
use super::{Decision, NewMessage};
use crate::records::{LiveContact, Phase, ThreadRecord, Visit};
use crate::rejection::Rejection;
use crate::rows::{Order, below, key};

/// The most cases that one command returns.
const RETURNED_COUNT_MAX: usize = 100;
/// A customer in a chat waits behind at most this many returned cases.
const CHAT_RETURN_COUNT_MAX: u32 = 10;
/// A case takes its thread from the bot when the customer has been silent this long.
const BOT_QUIET_MIN: Millis = Millis::from_secs(5 * 60);
/// How long a returned case waits for an owner that is ready but busy.
const OWNER_WAIT: Millis = Millis::from_secs(15 * 60);
/// How long a contact waits for the agent that has asked for it.
const REQUEST_WAIT: Millis = Millis::from_secs(10 * 60);
/// Routing keeps such a contact for its agent this much longer, so that it ends before a colleague is offered it.
const REQUEST_MARGIN: Millis = Millis::from_secs(60);

impl<'a> Decision<'a> {
    /// Returns some of the cases whose time has come. The result says whether more may be left.
    pub fn return_cases(&mut self) -> bool {
        let (directory, now, cell) = (self.directory, self.now, self.state.cell);
        let mut returned_count = 0;
        for company in directory.companies(now).filter(|it| it.cell == cell) {
            let due: Vec<ThreadId> = self.index().returning_threads(&company.company_id, now).collect();
            if due.is_empty() || !self.moves().serves(&company.company_id) {
                continue;
            }
            let mut full_queues = BTreeSet::new();
            for thread_id in &due {
                returned_count +=
                    usize::from(self.return_case(company, thread_id, &mut full_queues).is_some());
                if returned_count == RETURNED_COUNT_MAX {
                    return true;
                }
            }
        }
        false
    }

    /// `None` if the case cannot return now.
    fn return_case(
        &mut self,
        company: &Company,
        thread_id: &ThreadId,
        full_queues: &mut BTreeSet<&'a QueueId>,
    ) -> Option<ContactId> {
        let thread = self.index().thread(thread_id)?;
        let queue = self.case_queue(&thread)?;
        if full_queues.contains(&queue.queue_id) || !self.has_room_for_return(company, queue) {
            full_queues.insert(&queue.queue_id);
            return None;
        }
        // A message or a move may owe the thread a contact of its own.
        self.count_messages(thread_id);
        if let Ok(contact) = self.index().bot_contact(thread_id) {
            let quiet = thread.unanswered_since.is_none() && self.now.since(thread.last_at) >= BOT_QUIET_MIN;
            quiet.then(|| self.leave(&contact, Party::System))?;
        }
        let case = self.index().case_of(&thread)?;
        let (_, reason) = self.index().next_return(&case)?;
        let owner = case.owner_id().filter(|it| {
            self.case_scope().covers(it, &thread.company_id)
                && self.case_scope().serves_channel(it, queue.plan.channel)
        });
        let owner = owner.map(|it| Owner { agent_id: it.clone(), until: self.now + OWNER_WAIT });
        self.open_case_work(&thread, queue, reason, owner)
    }

    /// Returned cases count towards the limits of waiting contacts, so they get half of each and leave the rest to customers.
    fn has_room_for_return(&self, company: &Company, queue: &Queue) -> bool {
        let half = |limit: u32| (limit > 0).then_some((limit / 2).max(1));
        let has_room = |prefix: String, count_max: Option<u32>| {
            let count_max = count_max.map(|it| it as usize);
            count_max
                .is_none_or(|max| below::<ContactId>(&*self.rows, &prefix, Order::Ascending, max).len() < max)
        };
        let of_chat = (queue.plan.channel == Channel::Chat).then_some(CHAT_RETURN_COUNT_MAX);
        let of_queue = half(queue.waiting_count_max).into_iter().chain(of_chat).min();
        has_room(key::queue_returns(&company.company_id, &queue.queue_id), of_queue)
            && has_room(key::company_returns(&company.company_id), half(company.share.waiting_count_max))
    }

    /// Has a thread's contact offered to an agent next, and opens one if there is none. Returns it, with the time until which it
    /// waits for the agent; `None` if the agent has it or its offer.
    ///
    /// # Errors
    /// Unless the thread is within the agent's scope and channels, or when a colleague or the bot has it.
    pub fn work_on_case(
        &mut self,
        agent_id: &AgentId,
        thread_id: &ThreadId,
    ) -> Result<(ContactId, Option<Timestamp>), Rejection> {
        self.case_scope().thread(self.index(), agent_id, thread_id)?;
        let thread = self.writable(thread_id)?;
        let queue = self.case_queue(&thread).ok_or(Rejection::UnknownInbox)?;
        if !self.case_scope().serves_channel(agent_id, queue.plan.channel) {
            return Err(Rejection::ChannelNotServed);
        }
        self.count_messages(thread_id);
        let owner = |wait: Millis| Owner { agent_id: agent_id.clone(), until: self.now + wait };
        let Some(contact) = self.index().live_of(thread_id) else {
            let owner = Some(owner(REQUEST_WAIT + REQUEST_MARGIN));
            let contact_id = self.open_case_work(&thread, queue, CaseWorkReason::Requested, owner);
            return Ok((contact_id.ok_or(Rejection::UnknownThread)?, Some(self.now + REQUEST_WAIT)));
        };
        if contact.agent_ids().any(|it| it == agent_id) {
            return Ok((contact.contact_id, None));
        }
        let (Phase::Waiting { since }, Some(visit), []) =
            (&contact.phase, &contact.visit, &contact.offers[..])
        else {
            return Err(Rejection::CaseBusy);
        };
        // A customer waits no longer for one agent than after a transfer.
        let wait = if contact.case_work.is_some() { REQUEST_WAIT } else { TRANSFER_WAIT };
        let margin = if self.is_unaccepted_request(&contact) { REQUEST_MARGIN } else { Millis::ZERO };
        let repeated = visit.number > 1 || margin > Millis::ZERO;
        let held_until = visit
            .owner
            .as_ref()
            .filter(|it| repeated && it.agent_id == *agent_id)
            .map(|it| it.until - margin);
        if held_until > Some(self.now) {
            return Ok((contact.contact_id, held_until));
        }
        let next = Visit {
            number: visit.number + 1,
            owner: Some(owner(wait + margin)),
            keeps_place: true,
            ..visit.clone()
        };
        self.flow_out(&contact, visit, *since, FlowOutReason::Overflowed);
        self.enqueue(&contact, next);
        Ok((contact.contact_id, Some(self.now + wait)))
    }

    /// Begins a thread for an agent that writes first, and asks for its contact. `opening` is a note with the customer and the subject.
    ///
    /// # Errors
    /// As [`Decision::work_on_case`].
    pub fn start_thread(
        &mut self,
        agent_id: &AgentId,
        thread_id: &ThreadId,
        opening: NewMessage,
    ) -> Result<(ThreadId, ContactId, Option<Timestamp>), Rejection> {
        let thread_id = match self.index().added_before(&opening.dedup_digest) {
            Some(added) => added.thread_id,
            None => {
                let thread = self.writable(thread_id)?;
                self.case_scope().mailbox(agent_id, &thread.inbox_id)?;
                self.add(&thread, MessageKind::Note, Some(agent_id), self.now, opening).thread_id
            }
        };
        let (contact_id, waits_until) = self.work_on_case(agent_id, &thread_id)?;
        Ok((thread_id, contact_id, waits_until))
    }

    fn open_case_work(
        &mut self,
        thread: &ThreadRecord,
        queue: &Queue,
        reason: CaseWorkReason,
        owner: Option<Owner>,
    ) -> Option<ContactId> {
        let contact_id = self.returning_contact_id(&thread.thread_id, thread.last_number)?;
        self.arrive_in_thread(&contact_id, (thread, thread.last_number), queue, self.now);
        let begun = ContactFact::CaseWorkBegun { contact_id: contact_id.clone(), reason };
        self.record_contact(&thread.company_id, vec![begun]);
        let visit = Visit {
            queue_id: queue.queue_id.clone(),
            number: 1,
            enqueued_at: self.now,
            owner,
            keeps_place: true,
        };
        self.enqueue(&self.index().live(&contact_id)?, visit);
        Some(contact_id)
    }

    /// Ends a thread's contact if it is work on a case that no agent has accepted. A customer's message must not join one, because
    /// service levels do not count it.
    pub(super) fn withdraw_case_work(&mut self, thread_id: &ThreadId) {
        let contact = self.index().live_of(thread_id).filter(|it| it.case_work.is_some());
        let Some(contact) = contact.filter(|it| self.is_unaccepted(it) && !self.is_being_accepted(it)) else {
            return;
        };
        if let (Phase::Waiting { since }, Some(visit)) = (&contact.phase, &contact.visit) {
            self.flow_out(&contact, visit, *since, FlowOutReason::CalledOff);
            self.end(&contact, ContactEndCause::CalledOff, Party::System);
        }
    }

    /// As [`Decision::withdraw_case_work`], for a case that has returned. It returns again if it still should.
    pub(super) fn withdraw_return(&mut self, thread_id: &ThreadId) {
        if self.index().live_of(thread_id).is_some_and(|it| it.is_return()) {
            self.withdraw_case_work(thread_id);
        }
    }

    /// An owner may have failed after it recorded a change of a case, and before it withdrew the case's contact.
    pub(super) fn withdraw_outdated_return(&mut self, thread_id: &ThreadId) {
        let case = self.index().thread(thread_id).and_then(|it| self.index().case_of(&it));
        if case.and_then(|it| it.next_return(None)).is_none_or(|(at, _)| at > self.now) {
            self.withdraw_return(thread_id);
        }
    }

    /// When a contact ends that its agent has asked for and not accepted.
    pub(super) fn request_deadline(&self, contact: &LiveContact) -> Option<Timestamp> {
        let visit = contact.visit.as_ref().filter(|_| self.is_unaccepted_request(contact))?;
        Some(visit.owner.as_ref().map_or(contact.arrived_at, |it| it.until - REQUEST_MARGIN))
    }

    pub(super) fn is_unaccepted_request(&self, contact: &LiveContact) -> bool {
        contact.case_work == Some(CaseWorkReason::Requested) && self.is_unaccepted(contact)
    }

    pub(super) fn is_unaccepted(&self, contact: &LiveContact) -> bool {
        matches!(contact.phase, Phase::Waiting { .. })
            && self.index().contact(&contact.contact_id).is_some_and(|it| it.agent_ids.is_empty())
    }

    /// The queue in which an agent last had the thread, or else its inbox's. `None` once the inbox is removed, because no reply
    /// could leave.
    fn case_queue(&self, thread: &ThreadRecord) -> Option<&'a Queue> {
        self.directory.inbox(&thread.inbox_id, self.now)?;
        let last = self.index().work(&thread.thread_id).accepted;
        self.queue_or_inbox(last.as_ref().map(|(_, queue_id)| queue_id), thread)
    }
}
