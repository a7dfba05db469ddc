//! Why called, why not: one function of a lead, its history, the rules and an instant. Every permit and every explanation comes
//! from [`verdict`]. It reads only what was known at that instant, so it also answers for the past.

mod caller_ids;
mod hours;
mod place;

use trunkline_directory_rules::limit_text;
use trunkline_model::facts::campaigns::{
    AttemptCause, AttemptOutcome, CallLimit, CloseReason, DialMode, LeadNumber, LimitScope, LimitedEvent,
    PERMIT_MS, PermitEvidence, RetryDelays, RuleSet, SuppressionScope,
};
use trunkline_model::vocabulary::{ContactId, Millis, RuleSetId, Timestamp};

pub use self::caller_ids::CallerIds;
pub(crate) use self::hours::date_in;
pub use self::place::CampaignAt;
pub(crate) use self::place::PlaceRules;
use crate::do_not_call::list_name;
use crate::index::Index;
use crate::lead::{LeadRecord, LeadState};
use crate::queue::OWN_CALLBACK_KEPT_MS;
use crate::records::PastCall;

/// A dead node cancels no call, so the phone may ring until the carrier gives up (Timer C, RFC 3261 §16.6).
pub(crate) const LOST_CALL_RETRY_MIN: Millis = Millis::from_secs(180);
/// A lead closes after so many failures of our side, which use up no attempt.
const FAILURE_COUNT_MAX: u32 = 50;
const DAY_MS: i64 = 86_400_000;

/// Whether a lead may be called. A later variant is the stronger one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    Yes,
    /// From this instant on, unless something else happens first.
    NotBefore(Timestamp),
    /// Not until something changes: a call ends, the campaign starts, a registry is loaded.
    NotNow,
    /// The lead is closed, or is to be.
    Never(CloseReason),
}

macro_rules! rules {
    ($($rule:ident $word:literal $doc:literal,)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Rule {
            $(#[doc = $doc] $rule,)*
        }

        impl Rule {
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$rule => $word,)*
                }
            }
        }
    };
}

rules! {
    Lead "lead" "The lead is open, and its list is imported.",
    Campaign "campaign" "The campaign runs.",
    List "list" "The lead's list is not paused.",
    Filter "filter" "The list's filter lets the lead pass.",
    Suppression "do_not_call" "No number of the lead is on the do-not-call list of its campaign, its company or the operator.",
    Registry "registry" "A number is in no do-not-call registry.",
    Number "number" "A number exists.",
    Consent "consent" "The person has consented, or need not.",
    Attempts "attempts" "The campaign's attempts are not used up.",
    Turn "turn" "The wait after the last outcome is over, or the agreed time has come.",
    NumberWait "number_wait" "The wait after another lead's call to the same number is over.",
    Lock "lock" "The person is in no other call.",
    Limit "limit" "A limit of a rule set is kept.",
    AgentWaiting "agent_waiting" "After an abandoned call or a machine, an agent waits.",
    Hours "hours" "The calling hours are open in every zone of the lead.",
    Coverage "coverage" "A rule set covers the lead's place.",
    Mode "mode" "The campaign's mode is allowed.",
    Ring "ring" "Calls ring long enough.",
    CallerId "caller_id" "A caller id is of an allowed range.",
    OptOutKey "opt_out_key" "The campaign has an opt-out key.",
    RegistryAge "registry_age" "The copy of the registry is recent.",
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RuleCheck {
    pub rule: Rule,
    pub answer: Answer,
    pub rule_set_id: Option<RuleSetId>,
    /// The finding in English, with the lead's local times.
    pub text: String,
    /// What is used of a limit, and the limit.
    pub counts: Option<(u32, u32)>,
    /// The time of the consent, the suppression, the registry copy or the end of the hours.
    pub at: Option<Timestamp>,
}

impl RuleCheck {
    fn new(rule: Rule, answer: Answer, text: String) -> Self {
        Self { rule, answer, rule_set_id: None, text, counts: None, at: None }
    }

    fn of(self, rules: &RuleSet) -> Self {
        Self { rule_set_id: Some(rules.rule_set_id.clone()), ..self }
    }

    fn at(self, at: Timestamp) -> Self {
        Self { at: Some(at), ..self }
    }
}

/// The answer for one lead at one instant, with every reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verdict {
    /// The strongest answer of the checks. The instant of `NotBefore` is within the calling hours.
    pub answer: Answer,
    /// The checks, also those that passed.
    pub checks: Vec<RuleCheck>,
    /// The number to call next: of the allowed ones, the first that was tried least.
    pub number: Option<LeadNumber>,
    /// What a permit records. The figures of the budget are still zero.
    pub evidence: PermitEvidence,
}

impl Verdict {
    /// The findings that forbid the call, as one text.
    pub fn objections(&self) -> String {
        let against = self.checks.iter().filter(|it| it.answer != Answer::Yes);
        against.map(|it| it.text.as_str()).collect::<Vec<_>>().join("; ")
    }
}

/// A call or notice whose number is chosen, as the gate sees it.
#[derive(Clone, Copy)]
pub(crate) struct ChosenNumber<'a> {
    pub digest: &'a str,
    /// The call does not count against itself. The earlier calls of a callback, which have the same contact, do.
    pub contact_id: &'a ContactId,
    pub applies: fn(Rule) -> bool,
}

/// Whether a lead may be called at `subject.at`.
pub fn verdict(index: Index<'_>, subject: CampaignAt<'_>, lead: &LeadRecord) -> Verdict {
    verdict_on(index, subject, lead, None)
}

/// As [`verdict`], for one of the lead's numbers if that is `chosen`.
pub(crate) fn verdict_on(
    index: Index<'_>,
    subject: CampaignAt<'_>,
    lead: &LeadRecord,
    chosen: Option<ChosenNumber<'_>>,
) -> Verdict {
    let (rules, at) = (subject.rules_of(&lead.place), subject.at);
    let mut review = LeadReview { chosen, ..LeadReview::new(index, &rules, lead) };
    if chosen.is_some() {
        // A provider may drop a notice that has closed its lead. And a number that did not exist may still be in a registry.
        review.state.closed.take_if(|it| matches!(it, CloseReason::Delivered | CloseReason::OutOfAttempts));
        review.state.wrong_numbers.clear();
    }
    let (number, consent_at) = review.standing();
    let agent_required = review.timing();
    let (cause, attempt_number, mut checks) =
        (review.state.turn().0, review.state.attempt_count + 1, review.checks);
    checks.extend(rules.check_campaign(index));
    checks.push(rules.check_hours());
    checks.retain(|check| chosen.is_none_or(|it| (it.applies)(check.rule)));
    let mut answers = checks.iter().map(|it| it.answer);
    let strongest = answers.clone().max().unwrap_or(Answer::Yes);
    // Of several reasons to close a lead, the first check's is the one that is recorded.
    let answer = match answers.find(|it| matches!(it, Answer::Never(_))).unwrap_or(strongest) {
        Answer::NotBefore(from) => {
            rules.next_open(from).map_or(Answer::NotNow, |(at, _)| Answer::NotBefore(at))
        }
        answer => answer,
    };
    let evidence = PermitEvidence {
        cause,
        attempt_number,
        directory_revision: subject.directory.revision(),
        rule_sets: rules.rule_sets.iter().map(|it| it.rule_set_id.to_string()).collect(),
        local_times: rules.zones.iter().map(|zone| hours::local_text(zone, at)).collect(),
        zone_sources: rules.zone_sources.iter().map(|it| it.as_str().to_owned()).collect(),
        registry_dated_at: checks
            .iter()
            .filter(|it| it.rule == Rule::RegistryAge)
            .filter_map(|it| it.at)
            .min(),
        consent_at,
        agent_required,
        period: date_in(&subject.zone(), at).to_string(),
        limit_basis_points: subject.abandon_limit(),
        connected_count: 0,
        abandoned_count: 0,
        uncovered_count: 0,
    };
    Verdict { answer, checks, number, evidence }
}

/// The part of [`verdict`] that closes a lead. It is cheap enough for each row of an import.
pub(crate) fn close_reason(
    index: Index<'_>,
    subject: CampaignAt<'_>,
    lead: &LeadRecord,
) -> Option<CloseReason> {
    let rules = subject.rules_of(&lead.place);
    let mut review = LeadReview::new(index, &rules, lead);
    review.state.closed = None;
    review.standing();
    review
        .checks
        .iter()
        .find_map(|it| if let Answer::Never(reason) = it.answer { Some(reason) } else { None })
}

/// Whether a new consent, a new number or a lifted suppression can undo the closing.
pub(crate) fn is_reversible(reason: CloseReason) -> bool {
    matches!(
        reason,
        CloseReason::Suppressed | CloseReason::NoConsent | CloseReason::Registered | CloseReason::WrongNumber
    )
}

/// The checks of one lead, as they are made.
struct LeadReview<'a> {
    index: Index<'a>,
    rules: &'a PlaceRules<'a>,
    lead: &'a LeadRecord,
    state: LeadState,
    chosen: Option<ChosenNumber<'a>>,
    at: Timestamp,
    checks: Vec<RuleCheck>,
}

impl<'a> LeadReview<'a> {
    fn new(index: Index<'a>, rules: &'a PlaceRules<'a>, lead: &'a LeadRecord) -> Self {
        let at = rules.subject.at;
        Self { index, rules, lead, state: lead.state_at(at), chosen: None, at, checks: Vec::new() }
    }

    fn add(&mut self, rule: Rule, answer: Answer, text: impl Into<String>) {
        self.checks.push(RuleCheck::new(rule, answer, text.into()));
    }

    /// The checks that can close the lead. Returns the next number, and the time of its consent.
    fn standing(&mut self) -> (Option<LeadNumber>, Option<Timestamp>) {
        let (CampaignAt { company, campaign, .. }, lead, at) = (self.rules.subject, self.lead, self.at);
        let list = self.index.list(&lead.list_id);
        let (imported_at, withdrawn_at) = list.map_or((None, None), |it| (it.imported_at, it.withdrawn_at));
        let kept_ms = Millis(i64::from(company.personal_day_count) * DAY_MS);
        if let Some(reason) = self.state.closed {
            self.add(Rule::Lead, Answer::Never(reason), format!("the lead is closed: {}", reason.as_str()));
        } else if withdrawn_at.is_some_and(|it| it <= at) {
            self.add(Rule::Lead, Answer::Never(CloseReason::Withdrawn), "its list was withdrawn");
        } else if kept_ms > Millis::ZERO && !company.recordings_held && at.since(lead.added_at) >= kept_ms {
            self.add(Rule::Lead, Answer::Never(CloseReason::Erased), "the retention of its data has passed");
        } else if at < lead.added_at || imported_at.is_none_or(|it| it > at) {
            self.add(Rule::Lead, Answer::NotNow, "its list is not imported yet");
        }
        let suppressed = lead
            .numbers
            .iter()
            .find_map(|it| self.index.number(&it.digest).suppression_at(&lead.campaign_id, at));
        self.checks.push(match suppressed {
            Some((scope, since, source)) => {
                let list = if scope == SuppressionScope::Company {
                    "the do-not-call list"
                } else {
                    list_name(&scope)
                };
                let text = format!("on {list} since {} ({})", self.rules.clock(since), source.as_str());
                RuleCheck::new(Rule::Suppression, Answer::Never(CloseReason::Suppressed), text).at(since)
            }
            None => RuleCheck::new(Rule::Suppression, Answer::Yes, "not on the do-not-call list".to_owned()),
        });
        // Another allowed number makes up for a barred one, so the findings of one number stand for the lead.
        let tried =
            |number: &LeadNumber| self.state.attempts.iter().filter(|it| it.1 == number.digest).count();
        let numbers =
            lead.numbers.iter().filter(|number| self.chosen.is_none_or(|it| it.digest == number.digest));
        let findings = numbers.map(|number| (number, self.check_number(number)));
        let is_fresh =
            |number: &LeadNumber| self.state.added_numbers.contains(&number.digest) && tried(number) == 0;
        let best = findings.min_by_key(|(number, check)| {
            (check.answer != Answer::Yes, check.rule != Rule::Consent, tried(number), !is_fresh(number))
        });
        let consent_at =
            best.as_ref().filter(|(_, check)| check.answer == Answer::Yes).and_then(|(_, check)| check.at);
        let number = best.as_ref().map(|(number, _)| (*number).clone());
        // A number that an agent has added gets one attempt in any case.
        let fresh = number.as_ref().is_some_and(is_fresh);
        self.checks.extend(best.map(|(_, check)| check));

        let (state, most) = (&self.state, self.state.attempt_count_max.unwrap_or(campaign.attempt_count_max));
        let used = format!("{} of {most} attempts", state.attempt_count);
        let spent = Answer::Never(CloseReason::OutOfAttempts);
        let (answer, text) = match state.last_outcome {
            _ if state.failure_count >= FAILURE_COUNT_MAX => {
                (spent, format!("{FAILURE_COUNT_MAX} calls failed"))
            }
            _ if fresh || state.callback.is_some() || state.calling || state.closed.is_some() => {
                (Answer::Yes, used)
            }
            _ if state.attempt_count >= most => (spent, used),
            Some(outcome) if state.retry_at.is_none() && state.recycled.is_none() => {
                (spent, format!("no retry follows {}", outcome.as_str()))
            }
            _ => (Answer::Yes, used),
        };
        let counts = Some((state.attempt_count, most));
        self.checks.push(RuleCheck { counts, ..RuleCheck::new(Rule::Attempts, answer, text) });
        (number, consent_at)
    }

    /// What bars one number, or else its consent.
    fn check_number(&self, number: &LeadNumber) -> RuleCheck {
        let CampaignAt { company, campaign, at, .. } = self.rules.subject;
        if self.state.wrong_numbers.contains(&number.digest) {
            return RuleCheck::new(
                Rule::Number,
                Answer::Never(CloseReason::WrongNumber),
                "the number does not exist, or is another person's".to_owned(),
            );
        }
        if self.state.undelivered_numbers.contains(&number.digest) {
            let text = "its notice could not be delivered".to_owned();
            return RuleCheck::new(Rule::Number, Answer::Never(CloseReason::Undelivered), text);
        }
        let mut with_registry = self.rules.rule_sets.iter().filter(|it| !it.registry.is_empty());
        if let Some(rules) = with_registry
            .find(|it| self.index.is_registered(&company.company_id, &it.registry, &number.digest, at))
        {
            let text = format!("the number is in the registry {}", rules.registry);
            return RuleCheck::new(Rule::Registry, Answer::Never(CloseReason::Registered), text).of(rules);
        }
        // A recorded consent or withdrawal wins over a column, which a newer list may merely repeat.
        let recorded =
            self.index.number(&number.digest).consents.into_iter().filter(|it| it.recorded_at <= at);
        let consent = recorded.max_by_key(|it| it.given_at).map(|it| (it.granted, it.given_at, it.proof));
        let asking = self.rules.rule_sets.iter().find(|it| it.consent_modes.contains(&campaign.mode));
        let lacking = Answer::Never(CloseReason::NoConsent);
        // Earlier releases recorded no withdrawal for a row's "no".
        let denied =
            self.lead.denied_at.filter(|it| *it <= at).map(|it| (false, it, "its list says no".to_owned()));
        match (
            consent.or(denied).or(self
                .lead
                .consent_at
                .map(|at| (true, at, "the list's date, or else that of its import".to_owned()))),
            asking,
        ) {
            (Some((granted, given_at, proof)), _) => {
                let (answer, verb) = if granted { (Answer::Yes, "given") } else { (lacking, "withdrawn") };
                let text = format!("consent {verb} on {} ({proof})", self.rules.clock(given_at));
                RuleCheck::new(Rule::Consent, answer, text).at(given_at)
            }
            (None, Some(rules)) => {
                RuleCheck::new(Rule::Consent, lacking, "no consent is recorded".to_owned()).of(rules)
            }
            (None, None) => RuleCheck::new(Rule::Consent, Answer::Yes, "no consent is needed".to_owned()),
        }
    }

    /// The checks that postpone the call. Returns whether it needs a waiting agent.
    fn timing(&mut self) -> bool {
        let (rules, lead, at) = (self.rules, self.lead, self.at);
        let campaign = rules.subject.campaign;
        let switch = self.index.switch(&campaign.campaign_id, at);
        if !switch.running {
            let alarm = if switch.alarm.is_empty() {
                String::new()
            } else {
                format!(" by the alarm {}", switch.alarm)
            };
            self.add(Rule::Campaign, Answer::NotNow, format!("the campaign is paused{alarm}"));
        }
        self.check_list();
        let (cause, due_at) = self.state.turn();
        let text = match (cause, self.state.last_outcome) {
            (AttemptCause::Callback, _) if self.state.callback_owner.is_some() => format!(
                "a callback is agreed for {}, and kept for its agent for {} min",
                rules.clock(due_at),
                OWN_CALLBACK_KEPT_MS.0 / 60_000
            ),
            (AttemptCause::Retry, _) if due_at == Timestamp(0) => "the lead was recycled".to_owned(),
            (AttemptCause::Callback, _) => format!("a callback is agreed for {}", rules.clock(due_at)),
            (AttemptCause::Retry, Some(last)) => {
                format!("the retry after {} is due at {}", last.as_str(), rules.clock(due_at))
            }
            _ => "no wait applies".to_owned(),
        };
        self.add(Rule::Turn, if due_at > at { Answer::NotBefore(due_at) } else { Answer::Yes }, text);

        let mut history: Vec<PastCall> =
            lead.digests().flat_map(|it| self.index.history(it)).filter(|it| it.called_at <= at).collect();
        let is_other = |call: &PastCall| self.chosen.is_none_or(|it| *it.contact_id != call.contact_id);
        history.retain(|call| call.lead.is_none() || is_other(call));
        let number_wait = self.check_number_wait(&history);
        history.extend(lead.digests().flat_map(|it| self.index.calls_under_way(it, at)).filter(is_other));
        self.checks.extend(number_wait);
        history.sort_by(|a, b| (b.called_at, &b.contact_id).cmp(&(a.called_at, &a.contact_id)));
        history.dedup_by(|a, b| (a.called_at, &a.contact_id) == (b.called_at, &b.contact_id));
        let locked = lead.digests().filter_map(|it| self.index.lock(it)).any(|it| it.permitted_at <= at);
        if self.state.calling || locked || history.iter().any(|it| it.ended_at > at) {
            let last = self.state.last_attempt_id.as_ref().filter(|_| self.state.calling);
            let waits = last.is_some_and(|it| self.index.notice(it).is_some());
            let text = if waits { "its notice is under way" } else { "the person is being called" };
            self.add(Rule::Lock, Answer::NotNow, text);
        } else if lead.digests().any(|it| !self.index.live_links(it, at).is_empty()) {
            self.add(Rule::Lock, Answer::NotNow, "the person is in a call with the company");
        }
        let mut agent_required = false;
        for set in &rules.rule_sets {
            for limit in set
                .limits
                .iter()
                .filter(|it| (it.event == LimitedEvent::Messages) == campaign.inbox_id.is_some())
            {
                self.checks.push(self.check_limit(limit, &history).of(set));
            }
            let waits = [
                (AttemptOutcome::Abandoned, set.agent_after_abandoned_ms),
                (AttemptOutcome::Machine, set.agent_after_machine_ms),
            ];
            for (outcome, wait_ms) in
                waits.into_iter().filter(|it| campaign.inbox_id.is_none() && it.1 > Millis::ZERO)
            {
                let last =
                    history.iter().find(|it| self.index.outcome_on_line(it) == outcome && it.ended_at <= at);
                let Some(until) = last.map(|it| it.ended_at + wait_ms).filter(|until| *until > at) else {
                    continue;
                };
                let answer =
                    if campaign.mode == DialMode::Agentless { Answer::NotBefore(until) } else { Answer::Yes };
                let text = format!(
                    "only with an agent waiting until {}, after {}",
                    rules.clock(until),
                    outcome.as_str()
                );
                self.checks.push(RuleCheck::new(Rule::AgentWaiting, answer, text).of(set).at(until));
                agent_required = true;
            }
        }
        agent_required
    }

    /// An agreed callback passes every filter. Only the present filter is known, so the time before it has no finding.
    fn check_list(&mut self) {
        let settings = self.index.settings(&self.lead.list_id);
        if let Some(since) = settings.paused_since(self.at) {
            self.add(
                Rule::List,
                Answer::NotNow,
                format!("its list is paused since {}", self.rules.clock(since)),
            );
        }
        let waits = self.state.callback.is_none() && self.state.closed.is_none();
        if waits && !settings.selection.conditions.is_empty() && settings.selected_at <= self.at {
            match settings.rank_of(self.lead).map(|it| it.held) {
                None => self.add(Rule::Filter, Answer::NotNow, "its list's filter is being applied"),
                Some(true) => self.add(Rule::Filter, Answer::NotNow, "its list's filter holds it back"),
                Some(false) => self.add(Rule::Filter, Answer::Yes, "it passes its list's filter"),
            }
        }
    }

    /// The wait after a call holds for every lead of the company with that number. An agreed callback waits only for a lost call.
    fn check_number_wait(&self, history: &[PastCall]) -> Option<RuleCheck> {
        let calls = self.rules.subject.campaign.inbox_id.is_none();
        let of_others =
            history.iter().filter(|it| calls && !it.notice && it.ended_at <= self.at).filter_map(|call| {
                let (campaign_id, _) = call.lead.as_ref().filter(|it| it.1 != self.lead.lead_id)?;
                let lost =
                    (call.outcome == AttemptOutcome::Unknown).then(|| call.ended_at + LOST_CALL_RETRY_MIN);
                let until = call.retry_at.or_else(|| wait_without_retry(call));
                Some((until.filter(|_| self.state.callback.is_none()).max(lost)?, campaign_id, call.outcome))
            });
        let (until, campaign_id, outcome) = of_others.max().filter(|it| it.0 > self.at)?;
        let text = format!(
            "the number waits until {}, after {} in {campaign_id}",
            self.rules.clock(until),
            outcome.as_str()
        );
        Some(RuleCheck::new(Rule::NumberWait, Answer::NotBefore(until), text))
    }

    /// `history` is newest first.
    fn check_limit(&self, limit: &CallLimit, history: &[PastCall]) -> RuleCheck {
        let CampaignAt { company, at, .. } = self.rules.subject;
        let counts = |call: &&PastCall| {
            let link = call.lead.is_none().then(|| self.index.link(&call.contact_id)).flatten();
            let about = call.lead.as_ref().map(|it| (&it.0, &it.1, &call.wrap_up_code));
            let about = about.or(link
                .as_ref()
                .filter(|it| it.for_campaign)
                .map(|it| (&it.campaign_id, &it.lead_id, &it.wrap_up_code)));
            // A manual call that has just left has no link yet.
            let own = about.map_or(link.is_none() && call.outcome == AttemptOutcome::Unknown, |it| {
                *it.1 == self.lead.lead_id
            });
            let refused = |(campaign_id, _, code)| {
                let campaign =
                    self.rules.subject.directory.campaign(&company.company_id, campaign_id, call.called_at);
                campaign.is_some_and(|it| it.refusal_codes.contains(code))
            };
            (own || limit.scope == LimitScope::Person)
                && match limit.event {
                    LimitedEvent::Attempts => !call.notice && !link.as_ref().is_some_and(|it| it.inbound),
                    LimitedEvent::Messages => call.notice,
                    LimitedEvent::Conversations => {
                        matches!(call.outcome, AttemptOutcome::Connected | AttemptOutcome::Answered)
                            && !link.as_ref().is_some_and(|it| it.machine)
                    }
                    LimitedEvent::Refusals => about.is_some_and(refused),
                }
        };
        let leaves_at = |call: &PastCall| {
            // The window is judged by the carrier's records. The gate may say yes at a permit's last moment, and that yes lasts too.
            let left_by = call.called_at + PERMIT_MS + PERMIT_MS;
            let zones = self.rules.zones.iter().filter(|_| limit.whole_days);
            let midnights =
                zones.filter_map(|zone| hours::midnight_after(zone, left_by, limit.within_ms.0 / DAY_MS));
            midnights.max().unwrap_or(left_by + limit.within_ms)
        };
        let within: Vec<Timestamp> =
            history.iter().filter(counts).map(leaves_at).take_while(|it| *it > at).collect();
        let (used, most) = (u32::try_from(within.len()).unwrap_or(u32::MAX), limit.event_count_max);
        let answer =
            within.get(most.saturating_sub(1) as usize).map_or(Answer::Yes, |it| Answer::NotBefore(*it));
        RuleCheck {
            counts: Some((used, most)),
            ..RuleCheck::new(Rule::Limit, answer, format!("{used} of {}", limit_text(limit)))
        }
    }
}

/// A campaign that never repeats a missed call must not leave the number with less rest than one that does.
fn wait_without_retry(call: &PastCall) -> Option<Timestamp> {
    let wait =
        RetryDelays::DEFAULT.after(call.outcome).filter(|_| call.outcome != AttemptOutcome::Connected)?;
    Some(call.ended_at + wait)
}
