//! Response and resolution times of digital contacts.
//!
//! A customer's message starts a clock unless one runs, and an agent's reply stops it. Notes, receipts and automatic mail have no
//! contact fact, and a bot's reply stops no clock. No clock starts before the contact first enters a queue, so a bot's time is
//! not the agents'. Clocks run on through transfers. A completion is no reply: it ends an open wait with the agent's result.
//! A reply that leaves late stops the clock when it leaves, and one that fails stops none.

use crate::contacts::ContactRecord;
use trunkline_model::contact::Origin;
use trunkline_model::facts::{CompletionResult, MessageAuthor};
use trunkline_model::vocabulary::{AgentId, Channel, ContactEndCause, Millis, ResponseKind, Timestamp};

/// The messages of one contact, as far as figures need them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MessageHistory {
    pub customer_count: u32,
    pub agent_count: u32,
    pub bot_count: u32,
    /// The customer's waits for a reply, in order. Only the last can be open.
    waits: Vec<ReplyWait>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct ReplyWait {
    /// Whether no agent had written before.
    first: bool,
    asked_at: Timestamp,
    reply: Option<(Timestamp, Option<AgentId>)>,
}

/// An agent's reply that has not left at once, or has not arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DelayedReply {
    pub message_number: u64,
    pub written_at: Timestamp,
    /// When it or a later reply left, also one of the thread's next contact.
    pub answered_at: Option<Timestamp>,
}

/// One wait of a customer for a reply, or for the completion of the contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResponseTime {
    pub kind: ResponseKind,
    /// When the clock started.
    pub from: Timestamp,
    /// When it stopped; while it runs, the time of the report.
    pub to: Timestamp,
    /// Whether a reply or the completion stopped it. Otherwise it still runs, or the contact ended without one.
    pub answered: bool,
    /// The result with which the agent ended it unanswered.
    pub closed: Option<CompletionResult>,
    pub agent_id: Option<AgentId>,
}

/// The response times of one kind in a period. Adding is commutative.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ResponseTotals {
    /// The waits that go on, or that ended without an answer.
    pub unanswered_count: u64,
    /// Of these, those that an agent ended without giving a reason.
    pub closed_unanswered_count: u64,
    /// The waits that are in no other number, because no reply was owed.
    pub no_answer_needed_count: u64,
    pub spam_count: u64,
    answered: Vec<Millis>,
}

impl MessageHistory {
    pub fn add(&mut self, at: Timestamp, author: MessageAuthor, agent_id: Option<&AgentId>) {
        let open = self.waits.last_mut().filter(|it| it.reply.is_none());
        match author {
            MessageAuthor::Customer => {
                self.customer_count += 1;
                if open.is_none() {
                    self.waits.push(ReplyWait { first: self.agent_count == 0, asked_at: at, reply: None });
                }
            }
            MessageAuthor::Agent => {
                self.agent_count += 1;
                if let Some(wait) = open {
                    wait.reply = Some((at, agent_id.cloned()));
                }
            }
            MessageAuthor::Bot => self.bot_count += 1,
        }
    }
}

impl ResponseTime {
    /// Whether it shows that its whole contact was spam or needed no answer.
    pub(crate) fn exempts_contact(&self) -> bool {
        self.kind == ResponseKind::Resolution && self.closed.is_some_and(CompletionResult::excuses)
    }

    /// How long it took, round the clock.
    pub fn duration_ms(&self) -> Millis {
        self.to.since(self.from)
    }
}

/// The response times of a contact as of `now`, its resolution last. Empty for a call, and for a contact that entered no queue.
pub fn response_times(record: &ContactRecord, now: Timestamp) -> Vec<ResponseTime> {
    let Some(first_visit) = record.history.queues.first().filter(|_| record.channel != Channel::Voice) else {
        return Vec::new();
    };
    let until = record.end.map_or(now, |end| end.at);
    let last_agent = record.history.handlers().next_back().map(|it| it.agent_id.clone());
    let time = |kind, since: Timestamp, answer: Option<(Timestamp, Option<AgentId>)>, undelivered: bool| {
        let (from, answered) = (since.max(first_visit.entered_at), answer.is_some());
        let missed = (undelivered && record.end.is_some()).then_some(CompletionResult::Unanswered);
        let closed = record.completion_result.or(missed).filter(|_| !answered);
        let (to, agent_id) = answer.unwrap_or_else(|| (until, closed.and(last_agent.clone())));
        ResponseTime { kind, from, to: to.max(from), answered, closed, agent_id }
    };
    let (MessageHistory { waits, agent_count, .. }, delayed) = (&record.messages, &record.delayed_replies);
    // The end of the last delayed wait. The customer's messages until then start no clock.
    let (mut times, mut waited_until) = (Vec::new(), Some(Timestamp(i64::MIN)));
    for wait in waits {
        if waited_until.is_none_or(|until| wait.asked_at < until) {
            continue;
        }
        let mut reply = wait.reply.clone();
        let delay = reply.as_ref().and_then(|(at, _)| delayed.iter().find(|it| it.written_at == *at));
        if let Some(DelayedReply { answered_at, .. }) = delay {
            waited_until = *answered_at;
            reply = answered_at.zip(reply.map(|(_, agent_id)| agent_id));
        }
        let kind = if wait.first { ResponseKind::First } else { ResponseKind::Next };
        times.push(time(kind, wait.asked_at, reply, delay.is_some()));
    }
    let undelivered = delayed.iter().any(|it| it.answered_at.is_none());
    let resolved = match record.completion_result {
        Some(result) => result.excuses() && *agent_count > 0,
        // A chat also ends as completed when its visitor gives up on an agent that has accepted it.
        None => (waits.is_empty() || *agent_count > 0) && !undelivered,
    };
    let completed = record.end.filter(|end| resolved && end.cause == ContactEndCause::Completed);
    let completed_at =
        completed.map(|end| delayed.iter().filter_map(|it| it.answered_at).fold(end.at, Ord::max));
    let completion = completed_at.zip(last_agent.clone().map(Some));
    let resolution = time(ResponseKind::Resolution, first_visit.entered_at, completion, undelivered);
    // No customer's request begins with work on a case.
    if record.history.origin != Origin::Case || resolution.exempts_contact() {
        times.push(resolution);
    }
    times
}

impl ResponseTotals {
    pub(crate) fn add(&mut self, time: &ResponseTime) {
        match time.closed {
            None if time.answered => self.answered.push(time.duration_ms()),
            None => self.unanswered_count += 1,
            Some(CompletionResult::Unanswered) => {
                self.unanswered_count += 1;
                self.closed_unanswered_count += 1;
            }
            Some(CompletionResult::NoAnswerNeeded) => self.no_answer_needed_count += 1,
            Some(CompletionResult::Spam) => self.spam_count += 1,
        }
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        self.unanswered_count += other.unanswered_count;
        self.closed_unanswered_count += other.closed_unanswered_count;
        self.no_answer_needed_count += other.no_answer_needed_count;
        self.spam_count += other.spam_count;
        self.answered.extend(&other.answered);
    }

    pub fn answered_count(&self) -> u64 {
        self.answered.len() as u64
    }

    pub fn total_ms(&self) -> Millis {
        self.answered.iter().copied().sum()
    }

    /// The median of the answered waits, by nearest rank, and the longest; zero without any.
    pub fn median_and_longest(&self) -> (Millis, Millis) {
        let mut sorted = self.answered.clone();
        sorted.sort_unstable();
        let median = sorted.get(sorted.len().saturating_sub(1) / 2);
        (median.copied().unwrap_or_default(), sorted.last().copied().unwrap_or_default())
    }
}

trunkline_model::saved_records! {
    MessageHistory { customer_count, agent_count, bot_count, waits }
    ReplyWait { first, asked_at, reply }
    DelayedReply { message_number, written_at, answered_at }
}

trunkline_model::canonical! {
    checksum 407798
    records {
        MessageHistory { customer_count, agent_count, bot_count, waits }
        ReplyWait { first, asked_at, reply }
    }
}

trunkline_model::canonical! {
    checksum 785855
    records {
        DelayedReply { message_number, written_at, answered_at }
    }
}
