//! What quality keeps of contacts and of agents' work. None of it is personal data in the clear.

use std::ops::Range;

use trunkline_model::contact::{ContactHistory, Origin};
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{AgentFact, ContactFact, MessageAuthor, Recorded, ReleaseOutcome};
use trunkline_model::kernel::Saved;
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, between, end_of, read, write};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, ContactId, Millis, QueueId, RatingScale, ThreadId, Timestamp,
};

pub(crate) const DAY: Millis = Millis(86_400_000);
/// A contact is resolved unless its customer comes back within this time.
pub(crate) const RETURN_WINDOW: Millis = Millis(7 * DAY.0);
/// Offers are counted by quarter-hour, at which every time zone's days begin.
const QUARTER: Millis = Millis(900_000);
/// The rows that a scan holds at a time.
const PAGE_LEN: usize = 1_024;

/// A contact that goes on, or that an agent served.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContactSummary {
    pub contact_id: ContactId,
    /// `None` for a call to an unknown number.
    pub company_id: Option<CompanyId>,
    pub arrived_at: Timestamp,
    pub ended_at: Option<Timestamp>,
    pub channel: Channel,
    pub thread_id: Option<ThreadId>,
    /// The numbers of its first and last message in that thread.
    pub message_numbers: Option<(u64, u64)>,
    /// Its queue visits and agents' parts.
    pub history: ContactHistory,
    pub recording_count: u32,
    /// The caller's keyed digest, or else the thread; empty for a withheld number.
    pub customer: String,
    /// Whether the customer has written something in it that needs an answer. Bulk mail, a third party's answer and a failed reply
    /// open contacts too.
    pub customer_wrote: bool,
    /// Whether the customer came back within seven days.
    pub returned: bool,
    /// Whether the caller entered a flow after the last agent had left, or the customer of a thread was asked for a rating.
    pub surveyed: bool,
    /// The rating from 1 to 5.
    pub csat: Option<u8>,
    /// The rating from 0 to 10.
    pub nps: Option<u8>,
    /// The contact that it has marked as unresolved.
    returned_to: Option<ContactId>,
    sequence: u64,
}

impl ContactSummary {
    /// The agents that were in charge, each once and with the queue of its part, the last one first.
    pub fn parts(&self) -> Vec<(&AgentId, &QueueId)> {
        let mut parts: Vec<(&AgentId, &QueueId)> = Vec::new();
        for segment in self.history.handlers().rev() {
            let visit = self.history.queues.iter().rfind(|it| it.visit <= segment.visit);
            if let Some(visit) = visit.filter(|_| parts.iter().all(|(it, _)| **it != segment.agent_id)) {
                parts.push((&segment.agent_id, &visit.queue_id));
            }
        }
        parts
    }

    /// Whether the contact counts for first-contact resolution: the customer began it, and can be recognised.
    pub fn resolvable(&self) -> bool {
        self.history.origin == Origin::Inbound
            && !self.customer.is_empty()
            && (self.thread_id.is_none() || self.customer_wrote)
    }

    /// Whether a message of its thread belongs to this contact, and was there when the agent last left it.
    pub fn message_seen_by(&self, agent_id: &AgentId, number: u64, added_at: Timestamp) -> bool {
        let mut parts = self.history.handlers().filter(|it| it.agent_id == *agent_id);
        self.message_numbers.is_some_and(|(first, last)| (first..=last).contains(&number))
            && parts.any(|it| it.ended_at.is_none_or(|left_at| added_at <= left_at))
    }

    fn add_message(&mut self, number: u64) {
        let (first, last) = self.message_numbers.unwrap_or((number, number));
        self.message_numbers = Some((first.min(number), last.max(number)));
    }

    fn customer_key(&self) -> Option<String> {
        let company_id = self.company_id.as_ref().filter(|_| self.resolvable())?;
        Some(format!("customer/{company_id}/{}", self.customer))
    }
}

trunkline_model::saved_records! {
    ContactSummary {
        contact_id, company_id, arrived_at, ended_at, channel, thread_id, history, recording_count, customer, returned,
        surveyed, csat, nps, sequence, message_numbers, customer_wrote, returned_to
    }
}

/// A contact that goes on, or that an agent served.
pub fn contact(rows: &dyn Rows, contact_id: &ContactId) -> Option<ContactSummary> {
    read(rows, &format!("contact/{contact_id}"))
}

/// The key of a row in a list that is sorted by time.
pub(crate) fn dated(list: &str, at: Timestamp, id: &str) -> String {
    format!("{list}/{:020}/{id}", at.0.max(0))
}

/// At most `count_max` rows of a dated list that follow `after` in the given order.
pub(crate) fn following<T: Saved>(
    rows: &dyn Rows,
    list: &str,
    after: Option<&(Timestamp, String)>,
    order: Order,
    count_max: usize,
) -> Vec<T> {
    let (first, end) = (format!("{list}/"), end_of(&format!("{list}/")));
    let (from, to) = match (after.map(|(at, id)| dated(list, *at, id)), order) {
        (None, _) => (first, end),
        (Some(after), Order::Ascending) => (after + "\0", end),
        (Some(after), Order::Descending) => (first, after),
    };
    between(rows, &from, &to, order, count_max)
}

/// Calls `each` for the served contacts of a company or an agent that ended in a period, oldest first.
pub(crate) fn each_served(
    rows: &dyn Rows,
    owner: &str,
    period: &Range<Timestamp>,
    mut each: impl FnMut(ContactSummary),
) {
    let served =
        |(_, contact_id): (Timestamp, ContactId)| contact(rows, &contact_id).into_iter().for_each(&mut each);
    each_during(rows, &format!("served/{owner}"), period, Clone::clone, served);
}

/// Calls `each` for the rows of a period in a long list of contacts, oldest first. `key` gives a row's time and contact.
pub(crate) fn each_during<T: Saved>(
    rows: &dyn Rows,
    list: &str,
    period: &Range<Timestamp>,
    key: impl Fn(&T) -> (Timestamp, ContactId),
    mut each: impl FnMut(T),
) {
    let (mut from, to) = (dated(list, period.start, ""), dated(list, period.end, ""));
    loop {
        let page: Vec<T> = between(rows, &from, &to, Order::Ascending, PAGE_LEN);
        let Some((at, last)) = page.last().map(&key) else { return };
        // The smallest key after the last one.
        from = format!("{}\0", dated(list, at, last.as_str()));
        page.into_iter().for_each(&mut each);
    }
}

/// All rows of a period in a short list, oldest first.
pub(crate) fn during<T: Saved>(rows: &dyn Rows, list: &str, period: &Range<Timestamp>) -> Vec<T> {
    between(rows, &dated(list, period.start, ""), &dated(list, period.end, ""), Order::Ascending, usize::MAX)
}

pub(crate) fn fold(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<ContactFact>) {
    if matches!(
        fact,
        ContactFact::PromptStarted { .. }
            | ContactFact::PromptFinished { .. }
            | ContactFact::LegMeasured { .. }
    ) {
        return;
    }
    let (contact_id, at) = (fact.contact_id(), meta.occurred_at);
    let mut summary = match (contact(rows, contact_id), fact) {
        (Some(summary), _) if summary.sequence < meta.sequence => summary,
        (None, ContactFact::ContactArrived { company_id, .. }) => ContactSummary {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            arrived_at: at,
            ended_at: None,
            channel: Channel::Voice,
            thread_id: None,
            message_numbers: None,
            history: ContactHistory::default(),
            recording_count: 0,
            customer: String::new(),
            customer_wrote: false,
            returned: false,
            surveyed: false,
            csat: None,
            nps: None,
            returned_to: None,
            sequence: 0,
        },
        _ => return,
    };
    summary.sequence = meta.sequence;
    summary.history.apply(at, fact);
    match fact {
        ContactFact::ContactDescribed { about, .. } => summary.channel = about.channel,
        ContactFact::ContactThreadAssigned { thread_id, message_number, .. } => {
            summary.thread_id = Some(thread_id.clone());
            summary.add_message(*message_number);
        }
        ContactFact::ContactMessageAdded { message_number, author, .. } => {
            summary.add_message(*message_number);
            if *author == MessageAuthor::Customer && !summary.customer_wrote {
                summary.customer_wrote = true;
                note_return(rows, &mut summary);
            }
        }
        ContactFact::RecordingStarted { recording, .. } => summary.recording_count = *recording,
        ContactFact::ContactQueueRequested { caller_digest, .. } if summary.history.queues.len() == 1 => {
            let caller = caller_digest.map(|it| format!("{:x}", it.reveal()));
            summary.customer =
                caller.or_else(|| summary.thread_id.as_ref().map(ToString::to_string)).unwrap_or_default();
            note_return(rows, &mut summary);
        }
        // A word of thanks is no return.
        ContactFact::ContactClosedUnanswered { .. }
            if fact.exemption().is_some() && summary.thread_id.is_some() =>
        {
            summary.customer_wrote = false;
            if let Some(last) = summary.returned_to.take().and_then(|it| contact(rows, &it)) {
                write(
                    rows,
                    &format!("contact/{}", last.contact_id),
                    &ContactSummary { returned: false, ..last },
                );
            }
        }
        ContactFact::ContactRated { scale: RatingScale::Csat, rating, .. } => summary.csat = Some(*rating),
        ContactFact::ContactRated { scale: RatingScale::Nps, rating, .. } => summary.nps = Some(*rating),
        ContactFact::RatingRequested { due_at: None, .. } => summary.surveyed = true,
        ContactFact::RatingGiven { rating, .. } => summary.csat = Some(*rating),
        ContactFact::ContactConnected { .. } => summary.surveyed = false,
        ContactFact::FlowEntered { .. } => summary.surveyed = summary.history.served(),
        ContactFact::ContactEnded { .. } if !summary.history.served() => {
            return rows.remove(&format!("contact/{contact_id}"));
        }
        ContactFact::ContactEnded { .. } => {
            summary.ended_at = Some(at);
            let agents = summary.history.agents.iter().map(|it| it.agent_id.as_str());
            for owner in agents.chain(summary.company_id.as_ref().map(CompanyId::as_str)) {
                write(
                    rows,
                    &dated(&format!("served/{owner}"), at, contact_id.as_str()),
                    &(at, contact_id.clone()),
                );
            }
            if let Some(key) = summary.customer_key() {
                write(rows, &key, contact_id);
            }
        }
        // The history has what the other facts say about queues and agents.
        _ => {}
    }
    write(rows, &format!("contact/{contact_id}"), &summary);
}

/// Marks the customer's last served contact as unresolved, if it ended within the window.
fn note_return(rows: &mut dyn RowsMut, new: &mut ContactSummary) {
    let last = new.customer_key().and_then(|key| contact(rows, &read(rows, &key)?));
    if let Some(last) = last.filter(|it| it.ended_at.is_some_and(|at| new.arrived_at <= at + RETURN_WINDOW)) {
        new.returned_to = (!last.returned).then(|| last.contact_id.clone());
        write(rows, &format!("contact/{}", last.contact_id), &ContactSummary { returned: true, ..last });
    }
}

pub(crate) fn fold_reason(rows: &mut dyn RowsMut, recorded: &Recorded<QualityFact>) {
    if let QualityFact::ContactReasonChosen { contact_id, reason, .. } = &recorded.fact {
        write(rows, &format!("reason/{contact_id}"), reason);
    }
}

/// Counts an agent's offers, and lists its wrap-up codes.
pub(crate) fn fold_work(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<AgentFact>) {
    let (agent_id, missed) = match fact {
        AgentFact::ReservationAccepted { agent_id, .. } => (agent_id, false),
        AgentFact::ReservationReleased {
            agent_id,
            outcome: ReleaseOutcome::Declined | ReleaseOutcome::Unanswered,
            ..
        } => (agent_id, true),
        AgentFact::WrapUpEnded { agent_id, offer_id, contact_id, wrap_up_code, .. }
            if !wrap_up_code.is_empty() =>
        {
            let key = dated(&format!("result/{agent_id}"), meta.occurred_at, offer_id.as_str());
            return write(rows, &key, &(contact_id.clone(), wrap_up_code.clone()));
        }
        // An offer that the caller or a fault ended says nothing about the agent.
        _ => return,
    };
    let key = dated(&format!("offers/{agent_id}"), meta.occurred_at.floor_to(QUARTER), "");
    let (missed_count, offer_count): (u64, u64) = read(rows, &key).unwrap_or_default();
    write(rows, &key, &(missed_count + u64::from(missed), offer_count + 1));
}
