//! A lead, its history, and its state at any moment.

use trunkline_model::facts::campaigns::{AttemptCause, AttemptOutcome, CloseReason, LeadNumber, ListRow};
use trunkline_model::vocabulary::{
    AgentId, AttemptId, CampaignId, CompanyId, ContactId, LeadId, ListId, Timestamp,
};
use trunkline_model::{saved_choices, saved_records};

use crate::list::RowNotice;
use crate::steering::LeadRank;
use crate::verdict::is_reversible;
use crate::{CampaignAt, Place};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeadRecord {
    pub lead_id: LeadId,
    pub list_id: ListId,
    pub line_number: u64,
    pub campaign_id: CampaignId,
    pub company_id: CompanyId,
    pub added_at: Timestamp,
    /// When the last row was merged into it. Its data is sealed under the keys of the days up to then.
    pub merged_at: Timestamp,
    pub person_digest: String,
    pub numbers: Vec<LeadNumber>,
    pub place: Place,
    pub consent_at: Option<Timestamp>,
    /// When a row of it first denied consent.
    pub denied_at: Option<Timestamp>,
    /// Rises whenever its values may have changed, and numbers its merged rows.
    pub(crate) merged_count: u64,
    pub erased: bool,
    /// Its history, from which [`LeadRecord::state_at`] gives the state of any moment.
    pub(crate) events: Vec<(Timestamp, LeadEvent)>,
    /// Its row in the campaign's queue; empty unless it waits.
    pub(crate) queue_key: String,
    /// What its list's filter and order made of its cells; `None` until the owner has opened them.
    pub(crate) rank: Option<LeadRank>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum LeadEvent {
    Permitted {
        attempt_id: AttemptId,
        number_digest: String,
    },
    Settled {
        outcome: AttemptOutcome,
        counted: bool,
        code: String,
        retry_at: Option<Timestamp>,
    },
    CallbackAgreed {
        due_at: Timestamp,
        owner: Option<AgentId>,
    },
    Closed(CloseReason),
    Reopened,
    /// The notice of its last attempt has failed after it was sent.
    NoticeFailed,
    Recycled {
        attempt_count: u32,
    },
    /// A conversation in a linked call.
    Talked {
        contact_id: ContactId,
        linked_at: Timestamp,
        code: String,
        retry_at: Option<Timestamp>,
    },
    WrongPerson {
        contact_id: ContactId,
        number_digest: String,
    },
    NumberAdded {
        number_digest: String,
    },
}

/// A lead at one moment. It is being called, closed, or waiting.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LeadState {
    /// The attempts that count.
    pub attempt_count: u32,
    /// The attempts that do not, because our side failed or a notice was not delivered.
    pub failure_count: u32,
    /// Whether a person talked to an agent, an agentless call was answered, or a notice was sent.
    pub reached: bool,
    pub last_outcome: Option<AttemptOutcome>,
    /// The last wrap-up code that an agent chose.
    pub last_code: String,
    /// Every wrap-up code that it has had.
    pub codes: Vec<String>,
    /// Its attempts, oldest first, with the digests of their numbers. Unused permits are left out.
    pub attempts: Vec<(AttemptId, String)>,
    pub last_attempt_id: Option<AttemptId>,
    /// Whether that one is under way.
    pub calling: bool,
    /// The digests of its numbers that do not exist, or are another person's.
    pub wrong_numbers: Vec<String>,
    /// The calls that reached another person, with the digests of their numbers.
    wrong_person_calls: Vec<(ContactId, String)>,
    /// The digests of the numbers that agents have added.
    pub added_numbers: Vec<String>,
    /// The digests of its numbers to which a notice could not be delivered.
    pub undelivered_numbers: Vec<String>,
    /// When the wait after the last outcome ends; `None` also when that outcome has no retry.
    pub retry_at: Option<Timestamp>,
    /// The time of an agreed call that is still to be made.
    pub callback: Option<Timestamp>,
    /// The agent that is to make it.
    pub callback_owner: Option<AgentId>,
    /// The linked call that gave its last result, unless an attempt has followed.
    pub linked_contact_id: Option<ContactId>,
    /// When its last attempt or linked conversation ended.
    pub last_tried_at: Option<Timestamp>,
    /// Whether that had no wrap-up code.
    pub(crate) last_uncoded: bool,
    /// Once it is recycled, this replaces the campaign's `attempts`.
    pub(crate) attempt_count_max: Option<u32>,
    /// When it was recycled and why it had closed, until it has used an attempt.
    pub(crate) recycled: Option<(Timestamp, CloseReason)>,
    /// Whether the client took it back. One that was finished by then keeps that reason.
    pub(crate) withdrawn: bool,
    /// Why it is not called any more.
    pub closed: Option<CloseReason>,
}

impl LeadState {
    /// Why it is the lead's turn next, and from when.
    pub fn turn(&self) -> (AttemptCause, Timestamp) {
        match (self.callback, self.retry_at) {
            // A callback that our side failed to make waits like any other failure.
            (Some(due_at), Some(retry_at)) if self.last_outcome == Some(AttemptOutcome::Failed) => {
                (AttemptCause::Callback, due_at.max(retry_at))
            }
            (Some(due_at), _) => (AttemptCause::Callback, due_at),
            (None, Some(retry_at)) => (AttemptCause::Retry, retry_at),
            (None, None) if self.recycled.is_some() => (AttemptCause::Retry, Timestamp(0)),
            (None, None) => (AttemptCause::NewLead, Timestamp(0)),
        }
    }

    /// Why no call can change it any more.
    pub(crate) fn taken_back(&self) -> Option<CloseReason> {
        self.withdrawn
            .then_some(CloseReason::Withdrawn)
            .or(self.closed.filter(|it| *it == CloseReason::Erased))
    }

    pub fn is_wrong_person(&self, contact_id: &ContactId) -> bool {
        self.wrong_person_calls.iter().any(|it| it.0 == *contact_id)
    }

    pub(crate) fn last_met_wrong_person(&self) -> bool {
        self.last_attempt_id.as_ref().is_some_and(|it| self.is_wrong_person(&it.contact_id()))
    }

    /// Whether an agent has met another person at one of its numbers.
    pub fn is_strangers(&self, number_digest: &str) -> bool {
        self.wrong_person_calls.iter().any(|it| it.1 == number_digest)
    }

    fn take_result(
        &mut self,
        at: Timestamp,
        outcome: AttemptOutcome,
        code: &str,
        retry_at: Option<Timestamp>,
    ) {
        (self.last_outcome, self.retry_at) = (Some(outcome), retry_at);
        (self.last_tried_at, self.last_uncoded) = (Some(at), code.is_empty());
        if !code.is_empty() {
            code.clone_into(&mut self.last_code);
            self.codes.push(code.to_owned());
        }
    }
}

pub(crate) fn reaches(outcome: AttemptOutcome) -> bool {
    matches!(outcome, AttemptOutcome::Connected | AttemptOutcome::Answered | AttemptOutcome::Sent)
}

/// Whether the campaign's own calls have closed a lead, so that recycling or an agreed callback can reopen it.
pub(crate) fn is_finished(reason: CloseReason) -> bool {
    matches!(reason, CloseReason::Result | CloseReason::OutOfAttempts)
}

fn denies_consent(row: &ListRow) -> bool {
    row.remarks().any(|it| it == RowNotice::ConsentDenied.as_str())
}

impl LeadRecord {
    pub(crate) fn new(
        row: &ListRow,
        list_id: &ListId,
        campaign_id: &CampaignId,
        company_id: &CompanyId,
        at: Timestamp,
    ) -> Self {
        Self {
            lead_id: row.lead_id.clone(),
            list_id: list_id.clone(),
            line_number: row.line_number,
            campaign_id: campaign_id.clone(),
            company_id: company_id.clone(),
            added_at: at,
            merged_at: at,
            person_digest: row.person_digest.clone(),
            numbers: row.numbers.clone(),
            place: Place::of_row(row, at),
            consent_at: row.consent_at,
            denied_at: denies_consent(row).then_some(at),
            merged_count: 0,
            erased: false,
            events: Vec::new(),
            queue_key: String::new(),
            rank: None,
        }
    }

    pub(crate) fn merge(&mut self, row: &ListRow, at: Timestamp) {
        (self.merged_at, self.consent_at) = (at, self.consent_at.max(row.consent_at));
        self.denied_at = self.denied_at.or(denies_consent(row).then_some(at));
        self.note_new_values();
        let is_new = |it: &&LeadNumber| self.numbers.iter().all(|own| own.digest != it.digest);
        let new: Vec<_> = row.numbers.iter().filter(is_new).cloned().collect();
        let repeats = row.replaces_values && row.numbers.len() == self.numbers.len() + new.len();
        self.place.merge(Place::of_row(row, at), (repeats, !new.is_empty()), at);
        self.numbers.extend(new);
    }

    pub(crate) fn note_new_values(&mut self) {
        (self.merged_count, self.rank) = (self.merged_count + 1, None);
    }

    pub fn state(&self) -> LeadState {
        self.state_at(Timestamp(i64::MAX))
    }

    pub fn state_at(&self, at: Timestamp) -> LeadState {
        let (mut state, mut keeps_callback, mut agreed_at) = (LeadState::default(), false, Timestamp(0));
        for (event_at, event) in self.events.iter().take_while(|(event_at, _)| *event_at <= at) {
            let last_number = || state.attempts.last().map(|(_, digest)| digest.clone());
            match event {
                LeadEvent::Permitted { attempt_id, number_digest } => {
                    state.attempts.push((attempt_id.clone(), number_digest.clone()));
                    state.linked_contact_id = None;
                    (state.last_attempt_id, state.calling, keeps_callback) =
                        (Some(attempt_id.clone()), true, false);
                }
                LeadEvent::Settled { outcome, counted, code, retry_at } => {
                    state.calling = false;
                    state.attempt_count += u32::from(*counted);
                    state.failure_count += u32::from(!*counted);
                    state.reached |= reaches(*outcome) && !state.last_met_wrong_person();
                    state.callback = state.callback.filter(|_| keeps_callback || !*counted);
                    match outcome {
                        AttemptOutcome::WrongNumber => state.wrong_numbers.extend(last_number()),
                        AttemptOutcome::Undelivered => state.undelivered_numbers.extend(last_number()),
                        _ => {}
                    }
                    state.take_result(*event_at, *outcome, code, *retry_at);
                    state.recycled.take_if(|_| *counted || retry_at.is_none());
                }
                LeadEvent::Talked { contact_id, linked_at, code, retry_at } => {
                    (state.reached, state.linked_contact_id) = (true, Some(contact_id.clone()));
                    // One that was agreed in this call stands, however long the wrap-up took.
                    state.callback.take_if(|due_at| *due_at <= *event_at && agreed_at < *linked_at);
                    state.take_result(*event_at, AttemptOutcome::Connected, code, *retry_at);
                    state.recycled = None;
                }
                LeadEvent::CallbackAgreed { due_at, owner } => {
                    (state.callback, state.callback_owner) = (Some(*due_at), owner.clone());
                    (state.recycled, keeps_callback, agreed_at) = (None, true, *event_at);
                }
                LeadEvent::Recycled { attempt_count } => {
                    state.recycled = state.closed.take().map(|reason| (*event_at, reason));
                    (state.attempt_count_max, state.failure_count) =
                        (Some(state.attempt_count + attempt_count), 0);
                    state.retry_at.take_if(|it| *it <= *event_at);
                }
                LeadEvent::WrongPerson { contact_id, number_digest } => {
                    state.wrong_numbers.push(number_digest.clone());
                    state.wrong_person_calls.push((contact_id.clone(), number_digest.clone()));
                }
                LeadEvent::NumberAdded { number_digest } => {
                    state.wrong_numbers.retain(|it| it != number_digest);
                    state.wrong_person_calls.retain(|it| it.1 != *number_digest);
                    state.added_numbers.push(number_digest.clone());
                }
                LeadEvent::Closed(reason) => {
                    state.withdrawn |= *reason == CloseReason::Withdrawn;
                    state.closed =
                        state.closed.filter(|it| state.withdrawn && is_finished(*it)).or(Some(*reason));
                    if !is_reversible(*reason) {
                        (state.recycled, state.callback) = (None, None);
                    }
                }
                LeadEvent::Reopened => state.closed = None,
                LeadEvent::NoticeFailed => {
                    state.undelivered_numbers.extend(last_number());
                    (state.last_outcome, state.retry_at) =
                        (Some(AttemptOutcome::Undelivered), Some(*event_at));
                    state.attempt_count = state.attempt_count.saturating_sub(1);
                    (state.failure_count, state.reached) = (state.failure_count + 1, false);
                }
            }
        }
        state
    }

    /// When its last attempt was permitted. A renewal does not move this.
    pub(crate) fn last_permit_at(&self) -> Option<Timestamp> {
        self.events.iter().rfind(|(_, it)| matches!(it, LeadEvent::Permitted { .. })).map(|it| it.0)
    }

    pub(crate) fn callback_agreed_since(&self, since: Timestamp) -> bool {
        self.events.iter().any(|(at, it)| *at > since && matches!(it, LeadEvent::CallbackAgreed { .. }))
    }

    /// When it last got a code that was a success of its campaign then, or is one now. `subject` is any campaign of its company.
    pub(crate) fn succeeded_at(&self, subject: CampaignAt<'_>) -> Option<Timestamp> {
        let is_success = |code: &String, at| {
            let campaign = subject.directory.campaign(&self.company_id, &self.campaign_id, at);
            campaign.is_some_and(|it| it.success_codes.contains(code))
        };
        let last = self.events.iter().rfind(|(at, event)| match event {
            LeadEvent::Settled { code, .. } | LeadEvent::Talked { code, .. } => {
                is_success(code, *at) || is_success(code, subject.at)
            }
            _ => false,
        });
        last.map(|it| it.0)
    }

    pub fn numbers_of(&self, digests: &[String]) -> Vec<LeadNumber> {
        self.numbers.iter().filter(|it| digests.contains(&it.digest)).cloned().collect()
    }

    /// The digests that a permit locks: the person's, and those of all numbers.
    pub(crate) fn digests(&self) -> impl Iterator<Item = &String> {
        let numbers = self.numbers.iter().map(|it| &it.digest).filter(|it| **it != self.person_digest);
        std::iter::once(&self.person_digest).chain(numbers)
    }
}

/// What a funnel tells leads apart by.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeadClass {
    pub closed: Option<CloseReason>,
    pub calling: bool,
    pub attempted: bool,
    pub reached: bool,
    pub callback: bool,
    /// Whether it was recycled, and has not been dialled since.
    pub recycled: bool,
    pub last_outcome: Option<AttemptOutcome>,
    pub last_code: String,
}

impl From<LeadState> for LeadClass {
    fn from(it: LeadState) -> Self {
        let LeadState { closed, calling, reached, last_outcome, last_code, .. } = it;
        let attempted = it.attempt_count > 0 || !it.undelivered_numbers.is_empty();
        let callback = it.callback.is_some();
        Self {
            closed,
            calling: calling && closed.is_none(),
            attempted,
            reached,
            callback,
            recycled: it.recycled.is_some() && closed.is_none(),
            last_outcome,
            last_code,
        }
    }
}

/// The number of a list's leads in one class. A list's tallies add up to its taken rows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeadTally {
    pub list_id: ListId,
    pub class: LeadClass,
    pub count: u64,
}

saved_records! {
    LeadRecord {
        lead_id, list_id, line_number, campaign_id, company_id, added_at, merged_at, person_digest, numbers, place,
        consent_at, denied_at, merged_count, erased, events, queue_key, rank
    }
    LeadClass { closed, calling, attempted, reached, callback, recycled, last_outcome, last_code }
    LeadTally { list_id, class, count }
}

saved_choices! {
    LeadEvent {
        Permitted { attempt_id, number_digest },
        Settled { outcome, counted, code, retry_at },
        CallbackAgreed { due_at, owner },
        Closed(reason),
        Reopened,
        NoticeFailed,
        Recycled { attempt_count },
        Talked { contact_id, linked_at, code, retry_at },
        WrongPerson { contact_id, number_digest },
        NumberAdded { number_digest }
    }
}
