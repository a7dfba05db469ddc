//! The questions to the gate, its answers, and the rows that its decisions leave (ADR 0077).

use trunkline_model::facts::Meta;
use trunkline_model::facts::campaigns::{AttemptOutcome, CallStage, CampaignFact, PERMIT_MS};
use trunkline_model::kernel::rows::{Order, RowsMut, below, between, read, write};
use trunkline_model::vocabulary::{AgentId, CampaignId, CompanyId, ContactId, Millis, QueueId, Timestamp};

use crate::desk::CallLink;
use crate::do_not_call::list_name;
use crate::index::{Index, key};
use crate::records::PastCall;
use crate::{Answer, LeadRecord, Rule, Verdict};

/// An allowed call that is not in the history after this time has not left.
const LEAVING_MS_MAX: Millis = Millis::from_secs(60);

/// An agent's own call, or a scheduled callback.
#[derive(Debug, Clone)]
pub struct CallRequest {
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub contact_id: ContactId,
    pub number_digest: String,
    pub agent_id: Option<AgentId>,
    pub stage: CallStage,
    pub customer_requested: bool,
    /// The time of the call. One in the past stands for now.
    pub due_at: Timestamp,
}

/// Why a call or a notice may not leave.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GateRefusal {
    pub rule: Rule,
    pub text: String,
    /// When to ask again; `None` when it is to be given up.
    pub retry_at: Option<Timestamp>,
}

impl GateRefusal {
    pub(crate) fn new(rule: Rule, text: &str) -> Self {
        Self { rule, text: text.to_owned(), retry_at: None }
    }

    /// The strongest objection of a verdict, if it has any.
    pub(crate) fn of(verdict: &Verdict) -> Option<Self> {
        let check = verdict.checks.iter().filter(|it| it.answer != Answer::Yes).max_by_key(|it| it.answer)?;
        let retry_at = if let Answer::NotBefore(at) = verdict.answer { Some(at) } else { None };
        Some(Self { retry_at, ..Self::new(check.rule, &check.text) })
    }
}

/// A decision on a [`CallRequest`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallCheck {
    pub checked_at: Timestamp,
    /// `None` when the request was refused, so that no contact began.
    pub contact_id: Option<ContactId>,
    pub stage: CallStage,
    pub customer_requested: bool,
    /// Empty if the call was allowed.
    pub rule: String,
}

trunkline_model::saved_records! {
    CallCheck { checked_at, contact_id, stage, customer_requested, rule }
}

impl Index<'_> {
    /// Whether a company has ever had a list, a do-not-call entry, a consent or a registry. Otherwise only the operator's list forbids a call.
    pub fn has_numbers(self, company_id: &CompanyId) -> bool {
        self.0.get(&key::company(company_id)).is_some()
    }

    /// The decisions on the calls to a number up to an instant, newest first.
    pub fn call_checks(self, digest: &str, until: Timestamp, count_max: usize) -> Vec<CallCheck> {
        let to = key::call_check(digest, until.0.saturating_add(1), 0);
        between(self.0, &key::call_checks(digest), &to, Order::Descending, count_max)
    }

    /// The calls that count for a number or a person, and are not in its history yet. Without them, simultaneous calls would each
    /// take the last attempt of a limit.
    pub(crate) fn calls_under_way(self, digest: &str, at: Timestamp) -> Vec<PastCall> {
        let call = |contact_id, lead, at| PastCall {
            lead,
            ..PastCall::other(contact_id, at, AttemptOutcome::Unknown)
        };
        let leaving: Vec<(ContactId, Timestamp)> =
            below(self.0, &key::leaving_calls(digest), Order::Ascending, usize::MAX);
        let recent = leaving.into_iter().filter(|it| at.since(it.1) < LEAVING_MS_MAX);
        let attempt = self.lock(digest).filter(|it| it.node_id.is_some());
        let talks = |it: &CallLink| {
            it.for_campaign
                && self.desk_call(&it.contact_id).is_some_and(|it| it.inbound && it.is_connected())
        };
        let ring_backs = self.live_links(digest, at).into_iter().filter(talks);
        recent
            .map(|(contact_id, allowed_at)| call(contact_id, None, allowed_at))
            .chain(attempt.map(|it| {
                call(it.attempt_id.contact_id(), Some((it.campaign_id, it.lead_id)), it.permitted_at)
            }))
            .chain(
                ring_backs.map(|it| PastCall::other(it.contact_id, it.linked_at, AttemptOutcome::Connected)),
            )
            .filter(|it| it.called_at <= at)
            .collect()
    }

    /// What a person has said against all calls and notices of a company, or of one of these campaigns: ever, or `after` an instant.
    pub fn objection(
        self,
        company_id: &CompanyId,
        campaign_ids: &[&CampaignId],
        digest: &str,
        after: Option<Timestamp>,
    ) -> Option<GateRefusal> {
        let mut entries =
            self.entries_of(company_id, digest).into_iter().filter(|it| Some(it.suppressed_at) > after);
        if let Some(entry) =
            entries.find(|it| it.scope.campaign_id().is_none_or(|it| campaign_ids.contains(&it)))
        {
            return Some(GateRefusal::new(
                Rule::Suppression,
                &format!("the number is on {}", list_name(&entry.scope)),
            ));
        }
        let withdrawn_at = match self.consents(digest).into_iter().max_by_key(|it| it.given_at) {
            Some(consent) => (!consent.granted).then_some(consent.given_at),
            // Earlier releases recorded no withdrawal for a row's "no".
            None => self.holders(digest).iter().filter_map(|it| it.denied_at).max(),
        };
        (withdrawn_at > after)
            .then(|| GateRefusal::new(Rule::Consent, "the person has withdrawn the consent to be called"))
    }
}

pub(crate) fn fold_call_check(rows: &mut dyn RowsMut, meta: &Meta, fact: &CampaignFact) {
    let CampaignFact::CallChecked { contact_id, number_digest, stage, customer_requested, rule, .. } =
        fact.clone()
    else {
        return;
    };
    let (checked_at, first) = (meta.occurred_at, stage == CallStage::Request);
    if first && customer_requested {
        write(rows, &key::requested(&contact_id), &checked_at);
    }
    if stage == CallStage::Dial && rule.is_empty() {
        write(rows, &key::leaving(&number_digest, &contact_id), &(contact_id.clone(), checked_at));
    } else {
        rows.remove(&key::leaving(&number_digest, &contact_id));
    }
    let contact_id = (!first || rule.is_empty()).then_some(contact_id);
    let check = CallCheck { checked_at, contact_id, stage, customer_requested, rule };
    write(rows, &key::call_check(&number_digest, checked_at.0, meta.sequence), &check);
}

/// Moves an attempt to the time at which it leaves, for the reports and for the limits.
pub(crate) fn fold_renewal(rows: &mut dyn RowsMut, at: Timestamp, fact: &CampaignFact) {
    let CampaignFact::PermitRenewed { attempt_id, lead_id, campaign_id, evidence, .. } = fact else { return };
    let Some(mut attempt) = Index(&*rows).attempt(attempt_id) else { return };
    let (before, contact_id) = (attempt.permitted_at, attempt_id.contact_id());
    (attempt.permitted_at, attempt.expires_at, attempt.evidence) = (at, at + PERMIT_MS, evidence.clone());
    write(rows, &key::attempt(attempt_id), &attempt);
    rows.remove(&key::attempt_time(campaign_id, before.0, attempt_id.as_str()));
    write(rows, &key::attempt_time(campaign_id, at.0, attempt_id.as_str()), attempt_id);
    // A notice that its provider has dropped is in the history already.
    let lead = Index(&*rows).lead(lead_id);
    for digest in lead.iter().flat_map(LeadRecord::digests) {
        let key = |at: Timestamp| key::past_call(digest, at.0, contact_id.as_str());
        if let Some(call) = read::<PastCall>(&*rows, &key(before)) {
            rows.remove(&key(before));
            write(rows, &key(at), &PastCall { called_at: at, ended_at: at, ..call });
        }
    }
}
