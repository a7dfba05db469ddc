//! The values of the rows: lists, leads, attempts, and what a company knows about a number.

use trunkline_model::facts::campaigns::{
    AttemptCause, AttemptOutcome, CloseReason, DialMode, LeadNumber, ListRow, PermitEvidence, RowFate,
    SuppressionSource,
};
use trunkline_model::vocabulary::{
    AgentId, AttemptId, CampaignId, CompanyId, ContactId, Epoch, LeadId, ListId, Millis, NodeId, OfferId,
    Timestamp,
};
use trunkline_model::{saved_choices, saved_records};

use crate::Place;
use crate::list::RowNotice;

/// One upload, or the leads that a client adds by API.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListRecord {
    pub list_id: ListId,
    pub campaign_id: CampaignId,
    pub company_id: CompanyId,
    pub title: String,
    pub columns: Vec<String>,
    pub opened_at: Timestamp,
    pub imported_at: Option<Timestamp>,
    pub withdrawn_at: Option<Timestamp>,
    pub last_line_number: u64,
    pub taken_count: u64,
    pub merged_count: u64,
    pub refused_count: u64,
    pub remarks: Vec<RemarkTally>,
}

impl ListRecord {
    /// Whether its leads may be called.
    pub fn is_callable(&self) -> bool {
        self.imported_at.is_some() && self.withdrawn_at.is_none()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RowRecord {
    pub line_number: u64,
    pub fate: RowFate,
    pub lead_id: LeadId,
    /// Those of a refused row begin with the reason.
    pub remarks: Vec<String>,
    pub sealed_cells: String,
}

impl From<&ListRow> for RowRecord {
    fn from(row: &ListRow) -> Self {
        Self {
            line_number: row.line_number,
            fate: row.fate,
            lead_id: row.lead_id.clone(),
            remarks: row.remarks().cloned().collect(),
            sealed_cells: row.sealed_cells.clone(),
        }
    }
}

/// The rows of a list with one fate and one remark.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RemarkTally {
    pub fate: RowFate,
    pub remark: String,
    pub row_count: u64,
    pub first_line_number: u64,
}

impl RemarkTally {
    pub(crate) fn count(tallies: &mut Vec<Self>, row: &ListRow) {
        let (fate, first_line_number) = (row.fate, row.line_number);
        for remark in row.remarks() {
            match tallies.iter_mut().find(|it| it.fate == fate && it.remark == *remark) {
                Some(tally) => tally.row_count += 1,
                None => tallies.push(Self { fate, remark: remark.clone(), row_count: 1, first_line_number }),
            }
        }
    }
}

/// A refused row that has a readable address. Its cells are sealed under `lead_id`, although there is no such lead.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefusedRow {
    pub lead_id: LeadId,
    pub campaign_id: CampaignId,
    pub list_id: ListId,
    pub line_number: u64,
    pub added_at: Timestamp,
}

/// A row that joined a lead.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct MergedRow {
    pub list_id: ListId,
    pub line_number: u64,
    pub replaces_values: bool,
}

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
    pub(crate) merged_count: u64,
    pub erased: bool,
    /// Its history, from which [`LeadRecord::state_at`] gives the state of any moment.
    pub(crate) events: Vec<(Timestamp, LeadEvent)>,
    /// Its row in the campaign's queue; empty unless it waits.
    pub(crate) queue_key: String,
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
    },
    Closed(CloseReason),
    Reopened,
    /// The notice of its last attempt has failed after it was sent.
    NoticeFailed,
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
    /// The digests of its numbers that do not exist.
    pub wrong_numbers: Vec<String>,
    /// The digests of its numbers to which a notice could not be delivered.
    pub undelivered_numbers: Vec<String>,
    /// When the wait after the last outcome ends; `None` also when that outcome has no retry.
    pub retry_at: Option<Timestamp>,
    /// The time of an agreed call that is still to be made.
    pub callback: Option<Timestamp>,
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
            (None, None) => (AttemptCause::NewLead, Timestamp(0)),
        }
    }
}

pub(crate) fn reaches(outcome: AttemptOutcome) -> bool {
    matches!(outcome, AttemptOutcome::Connected | AttemptOutcome::Answered | AttemptOutcome::Sent)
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
        }
    }

    pub(crate) fn merge(&mut self, row: &ListRow, at: Timestamp) {
        (self.merged_at, self.consent_at) = (at, self.consent_at.max(row.consent_at));
        self.denied_at = self.denied_at.or(denies_consent(row).then_some(at));
        self.merged_count += 1;
        let is_new = |it: &&LeadNumber| self.numbers.iter().all(|own| own.digest != it.digest);
        let new: Vec<_> = row.numbers.iter().filter(is_new).cloned().collect();
        let repeats = row.replaces_values && row.numbers.len() == self.numbers.len() + new.len();
        self.place.merge(Place::of_row(row, at), (repeats, !new.is_empty()), at);
        self.numbers.extend(new);
    }

    pub fn state(&self) -> LeadState {
        self.state_at(Timestamp(i64::MAX))
    }

    pub fn state_at(&self, at: Timestamp) -> LeadState {
        let (mut state, mut keeps_callback) = (LeadState::default(), false);
        for (event_at, event) in self.events.iter().take_while(|(event_at, _)| *event_at <= at) {
            let last_number = || state.attempts.last().map(|(_, digest)| digest.clone());
            match event {
                LeadEvent::Permitted { attempt_id, number_digest } => {
                    state.attempts.push((attempt_id.clone(), number_digest.clone()));
                    (state.last_attempt_id, state.calling, keeps_callback) =
                        (Some(attempt_id.clone()), true, false);
                }
                LeadEvent::Settled { outcome, counted, code, retry_at } => {
                    (state.calling, state.last_outcome, state.retry_at) = (false, Some(*outcome), *retry_at);
                    state.attempt_count += u32::from(*counted);
                    state.failure_count += u32::from(!*counted);
                    state.reached |= reaches(*outcome);
                    state.callback = state.callback.filter(|_| keeps_callback || !*counted);
                    match outcome {
                        AttemptOutcome::WrongNumber => state.wrong_numbers.extend(last_number()),
                        AttemptOutcome::Undelivered => state.undelivered_numbers.extend(last_number()),
                        _ => {}
                    }
                    if !code.is_empty() {
                        state.last_code.clone_from(code);
                        state.codes.push(code.clone());
                    }
                }
                LeadEvent::CallbackAgreed { due_at } => {
                    (state.callback, keeps_callback) = (Some(*due_at), true)
                }
                LeadEvent::Closed(reason) => state.closed = Some(*reason),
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

/// A permit, and its result once it is settled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AttemptRecord {
    pub attempt_id: AttemptId,
    pub lead_id: LeadId,
    pub campaign_id: CampaignId,
    pub company_id: CompanyId,
    pub number_digest: String,
    pub mode: DialMode,
    pub node_id: Option<NodeId>,
    pub node_epoch: Epoch,
    pub agent_id: Option<AgentId>,
    pub permitted_at: Timestamp,
    pub expires_at: Timestamp,
    pub evidence: PermitEvidence,
    pub machine: bool,
    pub settlement: Option<Settlement>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settlement {
    pub settled_at: Timestamp,
    pub outcome: AttemptOutcome,
    pub counted: bool,
    pub agent_id: Option<AgentId>,
    pub wrap_up_code: String,
    pub sip_status: u16,
    pub ring_ms: Millis,
    pub talk_ms: Millis,
}

/// What the contacts and agents logs say about an attempt that is not settled.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct CallProgress {
    pub begun: bool,
    pub answered_at: Option<Timestamp>,
    pub ring_ms: Millis,
    /// With whether it counts.
    pub failure: Option<(AttemptOutcome, bool)>,
    pub sip_status: u16,
    pub retry_after_ms: Millis,
    pub abandoned: bool,
    pub opted_out: bool,
    pub queued: bool,
    /// Whether the call was sent to a queue or an external number, and no external number has answered.
    pub awaits_person: bool,
    /// The agents that talked, with their reservations.
    pub connected: Vec<(AgentId, OfferId)>,
    pub released: Vec<OfferId>,
    pub wrapping_up: Vec<OfferId>,
    pub wrap_up_code: String,
    pub ended_at: Option<Timestamp>,
    pub node_lost: bool,
}

impl CallProgress {
    /// Whether it rings, is about to, or is answered and has no agent yet.
    pub fn needs_agent(&self) -> bool {
        self.ended_at.is_none() && self.failure.is_none() && !self.abandoned && self.connected.is_empty()
    }

    /// Whether the call and every agent's wrap-up are over.
    pub fn is_over(&self) -> bool {
        let released = self.connected.iter().all(|(_, offer_id)| self.released.contains(offer_id));
        self.ended_at.is_some() && released && self.wrapping_up.is_empty()
    }
}

/// A call or notice in the history of a person or a number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PastCall {
    pub contact_id: ContactId,
    /// `None` for a call outside of campaigns.
    pub lead: Option<(CampaignId, LeadId)>,
    pub called_at: Timestamp,
    pub ended_at: Timestamp,
    pub outcome: AttemptOutcome,
    pub wrap_up_code: String,
    pub notice: bool,
    /// When the wait after its outcome ends. It is set only in the history of the number that was called.
    pub retry_at: Option<Timestamp>,
}

/// A company's suppressions and consents of one number, oldest first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct NumberRecord {
    /// Without a source, the suppression was lifted.
    pub suppressions: Vec<(Timestamp, Option<SuppressionSource>)>,
    pub consents: Vec<Consent>,
}

/// A consent that was given or withdrawn.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Consent {
    pub recorded_at: Timestamp,
    pub given_at: Timestamp,
    pub granted: bool,
    pub proof: String,
}

/// An entry of a company's do-not-call list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Suppression {
    pub number_digest: String,
    pub sealed_number: String,
    pub source: SuppressionSource,
    pub suppressed_at: Timestamp,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CampaignSwitch {
    pub switched_at: Timestamp,
    pub running: bool,
    pub alarm: String,
}

/// The settled calls of a campaign's abandon budget.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct BudgetRecord {
    pub period: String,
    pub connected_count: u64,
    pub abandoned_count: u64,
}

/// The waiting leads of one list at one place, whose calling hours are checked together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LeadGroup {
    pub name: String,
    pub list_id: ListId,
    pub place: Place,
}

saved_records! {
    ListRecord {
        list_id, campaign_id, company_id, title, columns, opened_at, imported_at, withdrawn_at, last_line_number,
        taken_count, merged_count, refused_count, remarks
    }
    RowRecord { line_number, fate, lead_id, remarks, sealed_cells }
    RemarkTally { fate, remark, row_count, first_line_number }
    RefusedRow { lead_id, campaign_id, list_id, line_number, added_at }
    MergedRow { list_id, line_number, replaces_values }
    LeadRecord {
        lead_id, list_id, line_number, campaign_id, company_id, added_at, merged_at, person_digest, numbers, place,
        consent_at, denied_at, merged_count, erased, events, queue_key
    }
    LeadClass { closed, calling, attempted, reached, callback, last_outcome, last_code }
    LeadTally { list_id, class, count }
    AttemptRecord {
        attempt_id, lead_id, campaign_id, company_id, number_digest, mode, node_id, node_epoch, agent_id,
        permitted_at, expires_at, evidence, machine, settlement
    }
    Settlement { settled_at, outcome, counted, agent_id, wrap_up_code, sip_status, ring_ms, talk_ms }
    CallProgress {
        begun, answered_at, ring_ms, failure, sip_status, abandoned, opted_out, queued, connected, released,
        wrapping_up, wrap_up_code, ended_at, node_lost, retry_after_ms, awaits_person
    }
    PastCall { contact_id, lead, called_at, ended_at, outcome, wrap_up_code, notice, retry_at }
    NumberRecord { suppressions, consents }
    Consent { recorded_at, given_at, granted, proof }
    Suppression { number_digest, sealed_number, source, suppressed_at }
    CampaignSwitch { switched_at, running, alarm }
    BudgetRecord { period, connected_count, abandoned_count }
    LeadGroup { name, list_id, place }
}

saved_choices! {
    LeadEvent {
        Permitted { attempt_id, number_digest },
        Settled { outcome, counted, code, retry_at },
        CallbackAgreed { due_at },
        Closed(reason),
        Reopened,
        NoticeFailed
    }
}
