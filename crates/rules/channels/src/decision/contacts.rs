//! Digital contacts: they open, queue, move and end with the same facts as calls.

use trunkline_model::facts::{
    About, CompletionResult, ContactFact, FlowOutReason, MessageAuthor, MessageKind, Queue, ReleaseOutcome,
};
use trunkline_model::vocabulary::{
    AgentId, CallerDigest, Channel, CompanyId, ContactEndCause, ContactId, Destination, Millis, NodeId,
    Owner, Party, QueueId, ThreadId, Timestamp,
};

use super::{Decision, NewMessage, contact_opened_by, hex_digest, name_of};
use crate::records::{LiveContact, MessageRecord, Phase, ThreadRecord, Visit};
use crate::rejection::Rejection;

/// The most live contacts of a cell. Beyond it a contact without a thread is refused; a message is never turned away.
const LIVE_COUNT_MAX: usize = 200_000;
/// How long a transferred contact waits for the colleague before any agent of the queue may get it.
pub(super) const TRANSFER_WAIT: Millis = Millis::from_secs(60);

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TransferTarget {
    Queue(QueueId),
    /// A colleague, who is offered the contact first in its present queue.
    Agent(AgentId),
}

impl<'a> Decision<'a> {
    /// Opens a contact whose text is in another system. Returns its id, and whether a live contact had the reference already.
    ///
    /// # Errors
    /// When the company has no such queue for digital contacts, or the cell is full.
    pub fn open_contact(
        &mut self,
        contact_id: ContactId,
        company_id: &CompanyId,
        queue_id: &QueueId,
        about: About,
    ) -> Result<(ContactId, bool), Rejection> {
        let queue = self.queue_of(company_id, queue_id)?;
        let channel = queue.plan.channel;
        if channel == Channel::Voice {
            return Err(Rejection::OtherChannel { queue_id: queue_id.clone(), channel });
        }
        if let Some(known) = self.state.by_reference.get(&(company_id.clone(), about.reference.clone())) {
            return Ok((known.clone(), true));
        }
        if self.state.live_count() >= LIVE_COUNT_MAX {
            return Err(Rejection::Full);
        }
        let reference = about.reference.clone();
        let facts = self.arrival(&contact_id, company_id, About { channel, ..about });
        self.record_contact(company_id, facts);
        self.name_contact(&contact_id, reference);
        self.enqueue_first(&contact_id, queue_id, self.now);
        Ok((contact_id, false))
    }

    /// Tells the clear text of a live contact's reference, which the log has sealed.
    pub fn name_contact(&mut self, contact_id: &ContactId, reference: String) {
        if let Some(contact) = self.index().live(contact_id).filter(|_| !reference.is_empty()) {
            let name = (contact.company_id, reference);
            self.state.by_reference.insert(name.clone(), contact_id.clone());
            self.state.references.insert(contact_id.clone(), name);
        }
    }

    /// Brings the contacts log up to date with a thread's messages: each one joins the live contact, or opens the next.
    pub fn count_messages(&mut self, thread_id: &ThreadId) {
        let Ok(thread) = self.writable(thread_id) else { return };
        self.open_next_contact(&thread);
        let counted_number = self.index().work(thread_id).counted_number;
        for message in self.index().messages(thread_id, counted_number, usize::MAX) {
            if message.kind.needs_answer() {
                self.withdraw_case_work(thread_id);
            }
            let live = self.index().live_of(thread_id);
            match (live, message.kind.needs_answer()) {
                (Some(contact), _) => self.count_message(&contact, &message),
                (None, true) => self.open_thread_contact(&thread, &message),
                (None, false) => {}
            }
        }
        self.update_replies(&thread);
    }

    fn open_thread_contact(&mut self, thread: &ThreadRecord, message: &MessageRecord) {
        let (directory, now) = (self.directory, self.now);
        let Some(inbox) = directory.last_inbox(&thread.inbox_id, now) else { return };
        let Some(queue) = self.queue_or_inbox(None, thread) else { return };
        let Some(contact_id) = contact_opened_by(&message.message_id) else { return };
        self.arrive_in_thread(&contact_id, (thread, message.number), queue, message.clock_start());
        let by_person = message.kind == MessageKind::Customer;
        if inbox.bot.is_none() || !by_person {
            self.enqueue_first(&contact_id, &queue.queue_id, message.clock_start());
        }
        if let Some(contact) = self.index().live(&contact_id).filter(|_| by_person) {
            self.count_message(&contact, message);
        }
    }

    /// Puts a thread before an agent although its customer has not written: by a new contact that begins at message `number`, or by
    /// taking the live one from its bot. Does nothing if the thread waits or has an agent. A full queue admits it.
    pub(super) fn return_thread(&mut self, thread_id: &ThreadId, number: u64, queue_id: &QueueId) {
        let Ok(thread) = self.writable(thread_id) else { return };
        let (Some(queue), now) = (self.queue_or_inbox(Some(queue_id), &thread), self.now) else { return };
        self.open_next_contact(&thread);
        if self.index().live_of(thread_id).is_none() {
            let Some(contact_id) = self.returning_contact_id(thread_id, number) else { return };
            self.arrive_in_thread(&contact_id, (&thread, number), queue, now);
        }
        if let Ok(contact) = self.index().bot_contact(thread_id) {
            let queue_id = queue.queue_id.clone();
            self.enqueue(
                &contact,
                Visit { queue_id, number: 1, enqueued_at: now, owner: None, keeps_place: true },
            );
        }
    }

    /// A queue that is still in effect, or else the one that the inbox's rules have chosen, or else the inbox's.
    pub(super) fn queue_or_inbox(
        &self,
        queue_id: Option<&QueueId>,
        thread: &ThreadRecord,
    ) -> Option<&'a Queue> {
        let (directory, now) = (self.directory, self.now);
        let of_inbox = || {
            let inbox = directory.last_inbox(&thread.inbox_id, now)?;
            // No agent may be left in a queue that the rules no longer name.
            let chosen = self
                .index()
                .routing(&thread.thread_id)
                .queue_id
                .filter(|id| inbox.queue_ids().any(|it| it == id));
            directory.last_queue(chosen.as_ref().unwrap_or(&inbox.queue_id), now)
        };
        queue_id.and_then(|it| directory.queue(it, now)).or_else(of_inbox)
    }

    pub(super) fn returning_contact_id(&self, thread_id: &ThreadId, number: u64) -> Option<ContactId> {
        let message = self.index().message(thread_id, number)?;
        // A thread may return several times for one message.
        let nth = self.index().thread_contacts(thread_id).len();
        ContactId::from_name(&format!("{}-r{nth}", name_of(message.message_id.as_str()))).ok()
    }

    pub(super) fn arrive_in_thread(
        &mut self,
        contact_id: &ContactId,
        (thread, message_number): (&ThreadRecord, u64),
        queue: &Queue,
        at: Timestamp,
    ) {
        let about =
            About { channel: queue.plan.channel, author: thread.inbox_id.to_string(), ..About::default() };
        let mut facts = self.arrival(contact_id, &thread.company_id, about);
        facts.push(ContactFact::ContactThreadAssigned {
            contact_id: contact_id.clone(),
            thread_id: thread.thread_id.clone(),
            inbox_id: thread.inbox_id.clone(),
            message_number,
        });
        self.record_contact_at(&thread.company_id, at, facts);
    }

    fn count_message(&mut self, contact: &LiveContact, message: &MessageRecord) {
        let Some((thread_id, inbox_id)) = contact.thread.clone() else { return };
        let (contact_id, work) = (contact.contact_id.clone(), self.index().work(&thread_id));
        let (author, first_reply) = match message.kind {
            MessageKind::Customer => (MessageAuthor::Customer, false),
            MessageKind::Agent => (MessageAuthor::Agent, !work.agent_replied),
            MessageKind::Bot => (MessageAuthor::Bot, !work.bot_replied),
            // It is not billed, but the log must show that this contact has it: otherwise a restart would open another.
            MessageKind::Bulk => {
                let message_number = message.number;
                let assigned =
                    ContactFact::ContactThreadAssigned { contact_id, thread_id, inbox_id, message_number };
                return self.record_contact(&contact.company_id, vec![assigned]);
            }
            MessageKind::Automatic
            | MessageKind::Receipt
            | MessageKind::Note
            | MessageKind::Forward
            | MessageKind::Spam
            | MessageKind::Copy
            | MessageKind::Imported
            | MessageKind::ImportedReply => {
                return;
            }
        };
        let Some(queue_id) = self.queue_id_of(contact) else { return };
        let added = ContactFact::ContactMessageAdded {
            contact_id,
            company_id: contact.company_id.clone(),
            queue_id,
            channel: contact.about.channel,
            thread_id: thread_id.to_string(),
            message_number: message.number,
            author,
            agent_id: message.agent_id.clone(),
            first_reply,
        };
        let at = if author == MessageAuthor::Customer { message.clock_start() } else { self.now };
        self.record_contact_at(&contact.company_id, at, vec![added]);
    }

    /// Moves a thread from its bot to a queue, by default the inbox's. The bot's summary becomes a note.
    ///
    /// # Errors
    /// Unless the bot has the thread, and the queue is one of the company's with the contact's channel.
    pub fn hand_over(
        &mut self,
        thread_id: &ThreadId,
        queue_id: Option<QueueId>,
        summary: Option<NewMessage>,
    ) -> Result<(), Rejection> {
        let (thread, contact) = (self.writable(thread_id)?, self.index().bot_contact(thread_id)?);
        if let Some(queue_id) = &queue_id {
            self.check_queue(&contact, queue_id)?;
        }
        let queue_id = queue_id.or_else(|| self.queue_id_of(&contact)).ok_or(Rejection::UnknownInbox)?;
        if let Some(summary) = summary {
            self.add(&thread, MessageKind::Note, None, self.now, summary);
        }
        self.enqueue_first(&contact.contact_id, &queue_id, self.now);
        Ok(())
    }

    /// Ends the contact of a thread that its bot has resolved.
    ///
    /// # Errors
    /// Unless the bot has the thread.
    pub fn resolve(&mut self, thread_id: &ThreadId) -> Result<(), Rejection> {
        let contact = self.index().bot_contact(thread_id)?;
        self.end(&contact, ContactEndCause::Completed, Party::System);
        Ok(())
    }

    /// An agent completes a contact. A `last_seen_number` of zero completes it whatever the customer has written. `chosen` is
    /// the agent's reason for not replying, or for leaving a reply undelivered.
    ///
    /// # Errors
    /// Unless the agent serves the contact and has seen the customer's last message.
    pub fn complete(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        last_seen_number: u64,
        chosen: Option<CompletionResult>,
    ) -> Result<(), Rejection> {
        let contact = self.served(agent_id, contact_id)?;
        if let Some(thread_id) = contact.thread_id().filter(|_| last_seen_number > 0) {
            self.writable(thread_id)?.check_seen(last_seen_number)?;
        }
        if let Some((result, visit)) = contact.completion_result(chosen).zip(contact.visit.as_ref()) {
            let closed = ContactFact::ContactClosedUnanswered {
                contact_id: contact_id.clone(),
                company_id: contact.company_id.clone(),
                queue_id: visit.queue_id.clone(),
                agent_id: agent_id.clone(),
                result,
                replied: contact.agent_replied,
                arrived_at: contact.received_at,
            };
            self.record_contact(&contact.company_id, vec![closed]);
        }
        if chosen.is_some_and(CompletionResult::excuses) {
            self.disconnect(&contact, self.now, Party::Agent, Some(ReleaseOutcome::Completed));
            self.record_contact(
                &contact.company_id,
                vec![ended(&contact, ContactEndCause::Completed, Party::Agent)],
            );
            if chosen != Some(CompletionResult::Spam) {
                self.request_rating(&contact);
            }
        } else {
            self.leave(&contact, Party::Agent);
        }
        Ok(())
    }

    /// The company ends a contact, as a caller does who hangs up.
    ///
    /// # Errors
    /// When the company has no such contact.
    pub fn close(&mut self, company_id: &CompanyId, contact_id: &ContactId) -> Result<(), Rejection> {
        let contact = self.held(contact_id).ok().filter(|it| it.company_id == *company_id);
        self.leave(&contact.ok_or(Rejection::UnknownContact)?, Party::Caller);
        Ok(())
    }

    pub fn end_chat(&mut self, thread_id: &ThreadId) {
        if let Some(contact) = self.index().live_of(thread_id).filter(|it| !it.is_unseen_by_customer()) {
            self.leave(&contact, Party::Caller);
        }
    }

    /// An agent transfers a contact. It keeps its place by the time that it has waited. `note` is for the next agent: a thread gets
    /// it as `stored_note`, and any other contact as its subject.
    ///
    /// # Errors
    /// Unless the agent serves the contact, and the target serves its channel.
    pub fn transfer(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        target: TransferTarget,
        note: &str,
        stored_note: Option<NewMessage>,
    ) -> Result<(), Rejection> {
        let contact = self.served(agent_id, contact_id)?;
        let visit = contact.visit.clone().ok_or(Rejection::NotTheirs)?;
        let (to_queue_id, to_agent_id) = match target {
            TransferTarget::Queue(queue_id) => {
                (Some(self.check_queue(&contact, &queue_id).map(|()| queue_id)?), None)
            }
            TransferTarget::Agent(colleague_id) if colleague_id == *agent_id => {
                return Err(Rejection::SameAgent);
            }
            TransferTarget::Agent(colleague_id) => {
                let colleague =
                    self.directory.agent(&colleague_id, self.now).filter(|it| it.cell == self.state.cell);
                let serves = colleague.is_some()
                    && self.case_scope().serves_channel(&colleague_id, contact.about.channel);
                if serves && !self.directory.works_for(&colleague_id, &contact.company_id, self.now) {
                    return Err(Rejection::NotSkilled);
                }
                if serves && !self.directory.certified(&colleague_id, &contact.company_id, self.now) {
                    return Err(Rejection::NotCertified);
                }
                if serves && self.directory.held_for_news(&colleague_id, &contact.company_id, self.now) {
                    return Err(Rejection::UnreadNews);
                }
                (None, Some(serves.then_some(colleague_id).ok_or(Rejection::UnknownAgent)?))
            }
        };
        if let (Some(thread_id), Some(message)) = (contact.thread_id(), stored_note) {
            let thread = self.writable(thread_id)?;
            self.add(&thread, MessageKind::Note, Some(agent_id), self.now, message);
        }
        self.disconnect(&contact, self.now, Party::Agent, Some(ReleaseOutcome::Completed));
        let mut facts = vec![ContactFact::ContactTransferred {
            contact_id: contact_id.clone(),
            company_id: contact.company_id.clone(),
            queue_id: visit.queue_id.clone(),
            agent_id: agent_id.clone(),
            to_queue_id: to_queue_id.clone(),
            to_agent_id: to_agent_id.clone(),
            to_number: None,
        }];
        if contact.thread.is_none() && !note.is_empty() {
            let about =
                About { subject: note.to_owned(), author: agent_id.to_string(), ..contact.about.clone() };
            facts.push(ContactFact::ContactDescribed { contact_id: contact_id.clone(), about });
        }
        self.record_contact(&contact.company_id, facts);
        let owner = to_agent_id.map(|agent_id| Owner { agent_id, until: self.now + TRANSFER_WAIT });
        let queue_id = to_queue_id.unwrap_or_else(|| visit.queue_id.clone());
        self.enqueue(
            &contact,
            Visit { queue_id, number: visit.number + 1, owner, keeps_place: true, ..visit },
        );
        Ok(())
    }

    /// Takes a contact out of the queue of this visit: to another queue, or to its end. A digital contact has no line on which
    /// any other destination could be served. Does nothing while agent-state decides about an agent's acceptance.
    pub fn turn_away(
        &mut self,
        contact_id: &ContactId,
        visit_number: u32,
        reason: FlowOutReason,
        to: &Destination,
    ) {
        let Ok(contact) = self.held(contact_id) else { return };
        let (Phase::Waiting { since }, Some(visit)) = (&contact.phase, contact.visit.clone()) else { return };
        if visit.number != visit_number || self.is_being_accepted(&contact) {
            return;
        }
        self.flow_out(&contact, &visit, *since, reason);
        match to {
            Destination::Queue(queue_id) if self.queue_of(&contact.company_id, queue_id).is_ok() => {
                // In a later visit, routing would keep a returned case for an owner that is away.
                let owner = visit.owner.filter(|_| !contact.is_return());
                self.enqueue(
                    &contact,
                    Visit { queue_id: queue_id.clone(), number: visit.number + 1, owner, ..visit },
                );
            }
            _ => self.end(&contact, ContactEndCause::FlowedOut, Party::System),
        }
    }

    pub(super) fn flow_out(
        &mut self,
        contact: &LiveContact,
        visit: &Visit,
        since: Timestamp,
        reason: FlowOutReason,
    ) {
        self.withdraw_offers(contact, Party::System, ReleaseOutcome::Failed);
        let flowed_out = ContactFact::ContactFlowedOut {
            contact_id: contact.contact_id.clone(),
            company_id: contact.company_id.clone(),
            queue_id: visit.queue_id.clone(),
            visit: visit.number,
            waited_ms: self.now.since(since),
            reason,
        };
        self.record_contact(&contact.company_id, vec![flowed_out]);
    }

    /// Ends a contact wherever it is.
    pub(super) fn leave(&mut self, contact: &LiveContact, by: Party) {
        let cause = match (&contact.phase, &contact.visit) {
            (Phase::Active { .. }, _) => {
                self.disconnect(contact, self.now, by, Some(ReleaseOutcome::Completed));
                ContactEndCause::Completed
            }
            (Phase::Waiting { since }, Some(visit)) if contact.is_unseen_by_customer() => {
                self.flow_out(contact, visit, *since, FlowOutReason::CalledOff);
                ContactEndCause::FlowedOut
            }
            (Phase::Waiting { since }, Some(visit)) => {
                self.withdraw_offers(contact, by, ReleaseOutcome::CallerGone);
                let abandoned = ContactFact::ContactAbandoned {
                    contact_id: contact.contact_id.clone(),
                    company_id: contact.company_id.clone(),
                    queue_id: visit.queue_id.clone(),
                    visit: visit.number,
                    waited_ms: self.now.since(*since),
                };
                self.record_contact(&contact.company_id, vec![abandoned]);
                ContactEndCause::Abandoned
            }
            _ => ContactEndCause::LeftInFlow,
        };
        self.end(contact, cause, by);
        if cause == ContactEndCause::Completed {
            self.request_rating(contact);
        }
    }

    /// A reply may fail a moment before the end, when no agent has seen that. So its thread returns.
    pub(super) fn end(&mut self, contact: &LiveContact, cause: ContactEndCause, by: Party) {
        let undelivered = self.index().undelivered_number(&contact.contact_id);
        self.record_contact(&contact.company_id, vec![ended(contact, cause, by)]);
        if let Some((thread_id, number)) = contact.thread_id().zip(undelivered) {
            self.return_reply(thread_id, number);
        } else if let Some(thread_id) = contact.thread_id() {
            self.return_forward(thread_id, contact.arrived_at);
        }
    }

    /// Takes an active contact from its agent as of `at`, and gives it its place in the queue again.
    pub(super) fn requeue(
        &mut self,
        contact: &LiveContact,
        at: Timestamp,
        outcome: Option<ReleaseOutcome>,
        owner: Option<Owner>,
    ) {
        let Some(visit) = contact.visit.clone() else { return };
        self.disconnect(contact, at, Party::System, outcome);
        self.enqueue(contact, Visit { number: visit.number + 1, owner, keeps_place: true, ..visit });
    }

    /// `outcome` is `None` when agent-state has ended the reservation already.
    pub(super) fn disconnect(
        &mut self,
        contact: &LiveContact,
        at: Timestamp,
        by: Party,
        outcome: Option<ReleaseOutcome>,
    ) {
        let (Phase::Active { offer_id, agent_id, since, .. }, Some(visit)) = (&contact.phase, &contact.visit)
        else {
            return;
        };
        let disconnected = ContactFact::ContactDisconnected {
            contact_id: contact.contact_id.clone(),
            company_id: contact.company_id.clone(),
            queue_id: visit.queue_id.clone(),
            offer_id: offer_id.clone(),
            agent_id: agent_id.clone(),
            talked_ms: at.since(*since),
            by,
        };
        self.record_contact_at(&contact.company_id, at, vec![disconnected]);
        self.end_offer(offer_id, outcome);
    }

    pub(super) fn enqueue_first(&mut self, contact_id: &ContactId, queue_id: &QueueId, at: Timestamp) {
        if let Some(contact) = self.index().live(contact_id) {
            let visit = Visit {
                queue_id: queue_id.clone(),
                number: 1,
                enqueued_at: at,
                owner: None,
                keeps_place: false,
            };
            self.enqueue(&contact, visit);
        }
    }

    pub(super) fn enqueue(&mut self, contact: &LiveContact, visit: Visit) {
        let queue = self.directory.last_queue(&visit.queue_id, self.now);
        // A queue's `last_agent` rule recognises a customer as it does a caller. The customer's id is random, so its digest is too.
        let thread = contact.thread_id().and_then(|thread_id| self.index().thread(thread_id));
        let priority = thread.as_ref().and_then(|it| self.index().routing(&it.thread_id).priority);
        let digest =
            thread.and_then(|it| u64::from_str_radix(&hex_digest(it.customer_id.as_str())[..16], 16).ok());
        let at = if visit.number == 1 { visit.enqueued_at } else { self.now };
        let requested = ContactFact::ContactQueueRequested {
            contact_id: contact.contact_id.clone(),
            company_id: contact.company_id.clone(),
            queue_id: visit.queue_id,
            visit: visit.number,
            priority: priority.unwrap_or(queue.map_or(0, |queue| queue.priority)),
            enqueued_at: visit.enqueued_at,
            required_skills: queue.map(|queue| queue.required_skills.clone()).unwrap_or_default(),
            caller_digest: digest.and_then(CallerDigest::new),
            node_id: NodeId::of_channels(self.state.cell),
            owner: visit.owner,
            keeps_place: visit.keeps_place,
            caller_absent: contact.case_work.is_some(),
        };
        self.record_contact_at(&contact.company_id, at, vec![requested]);
    }

    fn arrival(&self, contact_id: &ContactId, company_id: &CompanyId, about: About) -> Vec<ContactFact> {
        let arrived = ContactFact::ContactArrived {
            contact_id: contact_id.clone(),
            company_id: Some(company_id.clone()),
            caller: None,
            dialled: None,
            node_id: NodeId::of_channels(self.state.cell),
            sip_call_id: String::new(),
            flow_id: None,
            directory_revision: self.directory.revision(),
            forwarded_by: None,
        };
        vec![arrived, ContactFact::ContactDescribed { contact_id: contact_id.clone(), about }]
    }

    pub(super) fn held(&self, contact_id: &ContactId) -> Result<LiveContact, Rejection> {
        self.index().live(contact_id).filter(|contact| contact.held).ok_or(Rejection::UnknownContact)
    }

    fn served(&self, agent_id: &AgentId, contact_id: &ContactId) -> Result<LiveContact, Rejection> {
        let contact = self.held(contact_id)?;
        if contact.agent_id() == Some(agent_id) { Ok(contact) } else { Err(Rejection::NotTheirs) }
    }

    /// The contact's queue, or its inbox's while the bot has it.
    pub(super) fn queue_id_of(&self, contact: &LiveContact) -> Option<QueueId> {
        match &contact.visit {
            Some(visit) => Some(visit.queue_id.clone()),
            None => {
                Some(self.queue_or_inbox(None, &self.index().thread(contact.thread_id()?)?)?.queue_id.clone())
            }
        }
    }

    fn queue_of(&self, company_id: &CompanyId, queue_id: &QueueId) -> Result<&'a Queue, Rejection> {
        let queue = self.directory.queue(queue_id, self.now).filter(|queue| queue.company_id == *company_id);
        queue.ok_or_else(|| Rejection::UnknownQueue(queue_id.clone()))
    }

    fn check_queue(&self, contact: &LiveContact, queue_id: &QueueId) -> Result<(), Rejection> {
        match self.queue_of(&contact.company_id, queue_id)?.plan.channel {
            channel if channel == contact.about.channel => Ok(()),
            channel => Err(Rejection::OtherChannel { queue_id: queue_id.clone(), channel }),
        }
    }
}

pub(super) fn ended(contact: &LiveContact, cause: ContactEndCause, by: Party) -> ContactFact {
    ContactFact::ContactEnded {
        contact_id: contact.contact_id.clone(),
        company_id: Some(contact.company_id.clone()),
        cause,
        by,
        sip_status: None,
        rtp_received_count: 0,
        rtp_sent_count: 0,
    }
}
