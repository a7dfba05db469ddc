//! The values of the rows. Each is folded from one log, so the order between the logs does not matter.

use trunkline_model::facts::{
    About, CaseHandling, CaseStatus, CaseWorkReason, CompletionResult, DeliveryStatus, MessageKind,
};
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactId, CustomerId, InboxId, MessageId, OfferId, Owner, QueueId, ThreadId,
    Timestamp,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ThreadRecord {
    pub thread_id: ThreadId,
    pub company_id: CompanyId,
    pub inbox_id: InboxId,
    pub customer_id: CustomerId,
    pub opened_at: Timestamp,
    /// When its last message or note was added. Automatic mail does not count.
    pub last_at: Timestamp,
    /// The number of its last entry; zero before the first.
    pub last_number: u64,
    /// The number of the last message that needs an answer; zero if there is none.
    pub last_incoming_number: u64,
    /// The latest time at which the customer sent a message, by the provider's clock.
    pub last_incoming_at: Timestamp,
    /// The number of the last reply of an agent or a bot; zero if there is none.
    pub last_reply_number: u64,
    /// When the oldest message after the last reply was added.
    pub unanswered_since: Option<Timestamp>,
    /// The reply or forward that has not arrived, until an agent sends it again, writes another or solves the case; zero if none.
    pub undelivered_number: u64,
    /// The number of its latest case; zero if it has none.
    pub case_number: u64,
    /// The other customers whose addresses its messages carry.
    pub other_customer_ids: Vec<CustomerId>,
    pub erased: bool,
}

/// What an inbox's rules have chosen for a thread.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct ThreadRouting {
    pub queue_id: Option<QueueId>,
    pub priority: Option<i32>,
}

/// The work on a thread, from the contacts log.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ThreadWork {
    /// Its live contact, or else its last one.
    pub contact_id: Option<ContactId>,
    /// The number of the last message that the contacts log has.
    pub counted_number: u64,
    pub agent_replied: bool,
    pub bot_replied: bool,
    /// When and in which queue an agent last accepted one of its contacts.
    pub accepted: Option<(Timestamp, QueueId)>,
    /// When a contact with which its case had returned last ended without an agent, other than by channels' own decision.
    pub unserved_at: Option<Timestamp>,
    /// When a contact of it was last completed as spam.
    pub spam_at: Option<Timestamp>,
}

/// A message or a note, without its content.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageRecord {
    pub number: u64,
    /// The name of its encrypted object.
    pub message_id: MessageId,
    pub kind: MessageKind,
    pub agent_id: Option<AgentId>,
    pub added_at: Timestamp,
    /// When the provider received it from the customer; never after `added_at`.
    pub sent_at: Timestamp,
    /// `None` unless it is outgoing.
    pub status: Option<DeliveryStatus>,
    /// Why it has failed or waits again, as a code.
    pub reason: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaseRecord {
    pub case_number: u64,
    pub company_id: CompanyId,
    pub thread_id: ThreadId,
    pub status: CaseStatus,
    pub changed_at: Timestamp,
    pub due_at: Option<Timestamp>,
    /// The encrypted object with its texts and its token.
    pub content_id: MessageId,
    /// Empty for a follow-up case that no agent has saved yet: it has the previous case's title, and no status page.
    pub token_digest: String,
    /// The closed case that it follows; zero if none.
    pub previous_case_number: u64,
    /// `None` for a case that no agent has saved since an earlier release did.
    pub handling: Option<CaseHandling>,
    /// When its snooze was last set or removed.
    pub snoozed_at: Timestamp,
}

impl CaseRecord {
    pub fn owner_id(&self) -> Option<&AgentId> {
        self.handling.as_ref()?.owner_agent_id.as_ref()
    }

    pub fn snoozed_until(&self) -> Option<Timestamp> {
        self.handling.as_ref()?.snoozed_until
    }

    /// When and why the case next returns, given when an agent last had it.
    pub(crate) fn next_return(&self, seen_at: Option<Timestamp>) -> Option<(Timestamp, CaseWorkReason)> {
        let snoozed_until = self.handling.as_ref()?.snoozed_until;
        // A snooze does not hide a due time that is ahead, but an overdue case can be snoozed.
        let due_at = self.due_at.filter(|at| {
            self.status == CaseStatus::Open && (snoozed_until.is_none() || *at > self.snoozed_at)
        });
        [(due_at, CaseWorkReason::Due), (snoozed_until, CaseWorkReason::SnoozeEnded)]
            .into_iter()
            .filter_map(|(at, reason)| Some((at.filter(|at| Some(*at) > seen_at)?, reason)))
            .min_by_key(|(at, _)| *at)
    }
}

/// The request for a rating of a contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SurveyRecord {
    pub contact_id: ContactId,
    pub thread_id: ThreadId,
    /// When the contact ended.
    pub ended_at: Timestamp,
    /// From when the request may be sent; `None` once the customer is asked.
    pub due_at: Option<Timestamp>,
    pub rating: Option<u8>,
}

/// A contact of a thread, live or ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContactRecord {
    pub thread_id: ThreadId,
    /// The agents that have served it, in order.
    pub agent_ids: Vec<AgentId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LiveContact {
    pub contact_id: ContactId,
    pub company_id: CompanyId,
    /// Its description as the log has it, so with sealed texts.
    pub about: About,
    /// Whether channels holds it. A media node of an earlier release holds its contacts until it is upgraded.
    pub held: bool,
    /// `None` when its text is in another system.
    pub thread: Option<(ThreadId, InboxId)>,
    /// When channels opened it. No timer counts the time before.
    pub arrived_at: Timestamp,
    /// When the provider received its earliest message; without a thread, `arrived_at`.
    pub received_at: Timestamp,
    pub last_at: Timestamp,
    /// Its present or last queue visit; `None` while a bot has it.
    pub visit: Option<Visit>,
    pub phase: Phase,
    pub offers: Vec<OpenOffer>,
    /// Whether any agent has replied in it.
    pub agent_replied: bool,
    /// Whether the customer has written since the last reply of an agent. Bulk mail does not count.
    pub reply_owed: bool,
    /// Set if it was opened for work on a case.
    pub case_work: Option<CaseWorkReason>,
}

impl LiveContact {
    pub fn agent_id(&self) -> Option<&AgentId> {
        match &self.phase {
            Phase::Active { agent_id, .. } => Some(agent_id),
            Phase::Unqueued | Phase::Waiting { .. } => None,
        }
    }

    pub fn agent_ids(&self) -> impl Iterator<Item = &AgentId> {
        self.agent_id().into_iter().chain(self.offers.iter().map(|offer| &offer.agent_id))
    }

    pub fn thread_id(&self) -> Option<&ThreadId> {
        self.thread.as_ref().map(|(thread_id, _)| thread_id)
    }

    pub fn is_with_bot(&self) -> bool {
        self.visit.is_none()
    }

    /// Whether it is work on a case in which no message has passed, so that the customer knows nothing of it.
    pub fn is_unseen_by_customer(&self) -> bool {
        self.case_work.is_some() && !self.agent_replied && !self.reply_owed
    }

    /// Whether a case has returned with it.
    pub(crate) fn is_return(&self) -> bool {
        self.case_work.is_some_and(|it| it != CaseWorkReason::Requested)
    }

    /// The result of a completion for which the agent chose `chosen`; `None` when no reply is missing.
    pub fn completion_result(&self, chosen: Option<CompletionResult>) -> Option<CompletionResult> {
        match (chosen.filter(|it| it.excuses()), self.agent_replied, self.reply_owed) {
            (_, true, false) => None,
            (None, _, true) => Some(CompletionResult::Unanswered),
            // A contact that got a reply is served, so only its last messages can do without one.
            (Some(_), true, true) => Some(CompletionResult::NoAnswerNeeded),
            (Some(chosen), false, _) => Some(chosen),
            // Much work on a case needs no message.
            (None, false, false) if self.case_work.is_some() => None,
            // A thread's contact has only bulk mail then. Any other contact is answered in another system.
            (None, false, false) => self.thread.is_some().then_some(CompletionResult::NoAnswerNeeded),
        }
    }

    /// Since when the customer has waited for a reply; `None` while it is the customer's turn. An agent that has just accepted the
    /// contact owes a reply, whatever a bot or a colleague wrote last, except in work on a case.
    pub fn unanswered_since(&self, thread: &ThreadRecord) -> Option<Timestamp> {
        let since = thread.unanswered_since.map(|since| since.max(self.arrived_at));
        match self.phase {
            _ if self.case_work.is_some() => since.filter(|_| self.reply_owed),
            Phase::Active { since: accepted_at, replied: false, .. } => since.or(Some(accepted_at)),
            _ => since,
        }
    }
}

/// A contact's stay in one queue.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Visit {
    pub queue_id: QueueId,
    /// Its number within the contact, from 1.
    pub number: u32,
    /// The time from which the contact's wait counts.
    pub enqueued_at: Timestamp,
    /// The agent that is offered the contact first.
    pub owner: Option<Owner>,
    /// Whether a full queue admits the contact.
    pub keeps_place: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Phase {
    /// With a bot, or between two facts of one record.
    Unqueued,
    Waiting {
        since: Timestamp,
    },
    /// With an agent, who has or has not replied since accepting it.
    Active {
        offer_id: OfferId,
        agent_id: AgentId,
        since: Timestamp,
        replied: bool,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpenOffer {
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    pub since: Timestamp,
}

/// An agent's reservation for a digital contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reservation {
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    pub contact_id: ContactId,
    pub token: u64,
}

/// The contact with which a thread goes on after a move.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct NextContact {
    pub contact_id: ContactId,
    pub thread_id: ThreadId,
    /// `None` while a bot has the thread.
    pub queue_id: Option<QueueId>,
    pub enqueued_at: Timestamp,
    pub agent_id: Option<AgentId>,
    pub case_work: Option<CaseWorkReason>,
}

trunkline_model::saved_records! {
    NextContact { contact_id, thread_id, queue_id, enqueued_at, agent_id, case_work }
    ThreadRecord {
        thread_id, company_id, inbox_id, customer_id, opened_at, last_at, last_number, last_incoming_number, last_incoming_at,
        last_reply_number, unanswered_since, undelivered_number, case_number, other_customer_ids, erased
    }
    ThreadRouting { queue_id, priority }
    ThreadWork { contact_id, counted_number, agent_replied, bot_replied, accepted, unserved_at, spam_at }
    MessageRecord { number, message_id, kind, agent_id, added_at, sent_at, status, reason }
    CaseRecord {
        case_number, company_id, thread_id, status, changed_at, due_at, content_id, token_digest, previous_case_number, handling,
        snoozed_at
    }
    SurveyRecord { contact_id, thread_id, ended_at, due_at, rating }
    ContactRecord { thread_id, agent_ids }
    LiveContact {
        contact_id, company_id, about, held, thread, arrived_at, received_at, last_at, visit, phase, offers, agent_replied,
        reply_owed, case_work
    }
    Visit { queue_id, number, enqueued_at, owner, keeps_place }
    OpenOffer { offer_id, agent_id, since }
    Reservation { offer_id, agent_id, contact_id, token }
}

trunkline_model::saved_choices! {
    Phase { Unqueued, Waiting { since }, Active { offer_id, agent_id, since, replied } }
}
