//! Every campaign call has a permit, and every permit respects the switch, the lists and the calling hours as the logs had them.
//!
//! Otherwise a person is called at night, or after asking not to be. Attempt limits and consent are not recounted here.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact, PermitEvidence, RowFate, RuleSet};
use trunkline_model::facts::{ContactFact, DirectoryFact};
use trunkline_model::vocabulary::{
    AttemptId, CampaignId, CompanyId, ContactId, LeadId, ListId, NodeId, Timestamp,
};

use crate::checks::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "calls_are_permitted",
    promise: "every campaign call has a permit that the rules allowed",
    check,
};

const DAY_MINUTES: i64 = 1_440;

/// What the campaigns log has said so far.
#[derive(Default)]
struct CampaignsState<'a> {
    running: BTreeSet<&'a CampaignId>,
    callable_lists: BTreeSet<&'a ListId>,
    lists: BTreeMap<&'a LeadId, &'a ListId>,
    closed: BTreeSet<&'a LeadId>,
    suppressed: BTreeSet<(&'a CompanyId, &'a str)>,
    /// The numbers of each copy of each registry.
    registered: BTreeSet<(&'a CompanyId, &'a str, Timestamp, &'a str)>,
    /// The date of the copy in force.
    registries: BTreeMap<(&'a CompanyId, &'a str), Timestamp>,
}

impl<'a> CampaignsState<'a> {
    fn fold(&mut self, fact: &'a CampaignFact) {
        fn mark<T: Ord>(set: &mut BTreeSet<T>, member: T, present: bool) {
            if present {
                set.insert(member);
            } else {
                set.remove(&member);
            }
        }
        match fact {
            CampaignFact::CampaignSwitched { campaign_id, running, .. } => {
                mark(&mut self.running, campaign_id, *running)
            }
            CampaignFact::LeadsAdded { list_id, rows, .. } => {
                self.lists.extend(
                    rows.iter().filter(|it| it.fate == RowFate::Taken).map(|it| (&it.lead_id, list_id)),
                );
            }
            CampaignFact::ListImported { list_id, .. } => mark(&mut self.callable_lists, list_id, true),
            CampaignFact::ListWithdrawn { list_id, .. } => mark(&mut self.callable_lists, list_id, false),
            CampaignFact::LeadClosed { lead_id, .. } => mark(&mut self.closed, lead_id, true),
            CampaignFact::LeadReopened { lead_id, .. } => mark(&mut self.closed, lead_id, false),
            CampaignFact::NumberSuppressed { company_id, number_digest, .. } => {
                mark(&mut self.suppressed, (company_id, number_digest.as_str()), true);
            }
            CampaignFact::SuppressionLifted { company_id, number_digest } => {
                mark(&mut self.suppressed, (company_id, number_digest.as_str()), false);
            }
            CampaignFact::RegistryNumbersAdded { company_id, registry, dated_at, number_digests } => {
                self.registered.extend(
                    number_digests.iter().map(|it| (company_id, registry.as_str(), *dated_at, it.as_str())),
                );
            }
            CampaignFact::RegistryLoaded { company_id, registry, dated_at } => {
                self.registries.insert((company_id, registry.as_str()), *dated_at);
            }
            _ => {}
        }
    }

    /// Why a permit should not have been given.
    fn objection(
        &self,
        at: Timestamp,
        permit: &'a CampaignFact,
        rule_sets: &[&'a RuleSet],
    ) -> Option<String> {
        let CampaignFact::AttemptPermitted {
            lead_id, campaign_id, company_id, number_digest, evidence, ..
        } = permit
        else {
            return None;
        };
        let registered = |rules: &&'a RuleSet| {
            let registry = rules.registry.as_str();
            let copy = self.registries.get(&(company_id, registry));
            copy.is_some_and(|dated_at| {
                self.registered.contains(&(company_id, registry, *dated_at, number_digest.as_str()))
            })
        };
        let closed_in = |time: &&String| rule_sets.iter().any(|rules| !is_open(rules, at, time));
        let objection = if !self.running.contains(campaign_id) {
            "its campaign is paused"
        } else if !self.lists.get(lead_id).is_some_and(|it| self.callable_lists.contains(it)) {
            "its lead is on no imported list"
        } else if self.closed.contains(lead_id) {
            "its lead is closed"
        } else if self.suppressed.contains(&(company_id, number_digest.as_str())) {
            "its number is on the do-not-call list"
        } else if evidence.consent_at.is_none() && rule_sets.iter().any(registered) {
            "its number is in a registry"
        } else if evidence.rule_sets.is_empty() {
            "no rule set applies"
        } else {
            return evidence
                .local_times
                .iter()
                .find(closed_in)
                .map(|time| format!("{time} is outside the calling hours"));
        };
        Some(objection.to_owned())
    }
}

/// The offset of an RFC 9557 time in minutes: 60 for `2027-03-01T10:00:00+01:00[Europe/Berlin]`.
fn offset_minutes(time: &str) -> Option<i64> {
    let stamp = time.split('[').next()?;
    let (sign, clock) = stamp.get(stamp.len().checked_sub(6)?..)?.split_at_checked(1)?;
    let (hours, minutes) = clock.split_once(':')?;
    Some((hours.parse::<i64>().ok()? * 60 + minutes.parse::<i64>().ok()?) * if sign == "-" { -1 } else { 1 })
}

/// Whether an instant lies in the weekly hours or the holiday hours of a rule set, at the offset of `local_time`.
fn is_open(rules: &RuleSet, at: Timestamp, local_time: &str) -> bool {
    let Some(offset) = offset_minutes(local_time) else { return false };
    let local = at.0.div_euclid(60_000) + offset;
    // 1 January 1970 was a Thursday.
    let weekday = (local.div_euclid(DAY_MINUTES) + 3).rem_euclid(7) + 1;
    let within =
        |from: u16, to: u16| (i64::from(from)..i64::from(to)).contains(&local.rem_euclid(DAY_MINUTES));
    rules.hours.is_empty()
        || within(rules.holiday_from_minute, rules.holiday_to_minute)
        || rules
            .hours
            .iter()
            .any(|it| i64::from(it.weekday) == weekday && within(it.from_minute, it.to_minute))
}

/// The operator's rule sets, each time they were defined.
struct RuleHistory<'a>(Vec<(u64, Timestamp, &'a [RuleSet])>);

impl<'a> RuleHistory<'a> {
    fn of(history: &'a History) -> Self {
        let (mut versions, mut current) = (Vec::new(), (0, Timestamp(0)));
        for seen in history.directory_facts() {
            match seen.fact {
                DirectoryFact::RevisionApplied { revision, effective_at, .. } => {
                    current = (*revision, *effective_at)
                }
                DirectoryFact::OperatorDefined(it) => {
                    versions.push((current.0, current.1, it.rule_sets.as_slice()))
                }
                DirectoryFact::RevisionWithdrawn { effective_at } => {
                    versions.retain(|it| it.1 != *effective_at)
                }
                _ => {}
            }
        }
        Self(versions)
    }

    fn named_by(&self, evidence: &PermitEvidence, at: Timestamp) -> Vec<&'a RuleSet> {
        let in_force = self.0.iter().filter(|it| it.0 <= evidence.directory_revision && it.1 <= at);
        let all = in_force.max_by_key(|it| (it.1, it.0)).map_or(&[][..], |it| it.2);
        all.iter().filter(|it| evidence.rule_sets.iter().any(|id| id == it.rule_set_id.as_str())).collect()
    }
}

/// A permit that the logs forbid; a call without a permit, on another node, after its expiry, or settled as not placed.
pub fn check(history: &History) -> Vec<Violation> {
    let (rules, mut known, mut found) = (RuleHistory::of(history), CampaignsState::default(), Vec::new());
    let mut permits: BTreeMap<&AttemptId, (&LeadId, Option<&NodeId>, Timestamp)> = BTreeMap::new();
    let mut unused = BTreeSet::new();
    for seen in history.campaign_facts() {
        let at = seen.meta.occurred_at;
        match seen.fact {
            CampaignFact::AttemptPermitted { attempt_id, lead_id, node_id, expires_at, evidence, .. } => {
                permits.insert(attempt_id, (lead_id, node_id.as_ref(), *expires_at));
                if let Some(objection) = known.objection(at, seen.fact, &rules.named_by(evidence, at)) {
                    found.push(Violation::at(
                        INVARIANT.name,
                        seen.place,
                        attempt_id,
                        format!("permitted, but {objection}"),
                    ));
                }
            }
            CampaignFact::AttemptSettled { attempt_id, outcome: AttemptOutcome::NotPlaced, .. } => {
                unused.insert(attempt_id);
            }
            other => known.fold(other),
        }
    }
    let mut nodes: BTreeMap<&ContactId, &NodeId> = BTreeMap::new();
    for seen in history.contact_facts() {
        if let ContactFact::ContactArrived { contact_id, node_id, .. } = seen.fact {
            nodes.insert(contact_id, node_id);
        }
        let ContactFact::AttemptBegun { contact_id, attempt_id, lead_id, .. } = seen.fact else { continue };
        let wrong = match permits.get(attempt_id) {
            None => "begun without a permit",
            Some((lead, ..)) if *lead != lead_id => "begun for another lead than its permit names",
            Some((_, node, _)) if *node != nodes.get(contact_id).copied() => {
                "begun on another node than its permit names"
            }
            Some((.., expires_at)) if *expires_at < seen.meta.occurred_at => "begun after its permit expired",
            Some(_) if unused.contains(attempt_id) => "begun, but settled as not placed",
            Some(_) => continue,
        };
        found.push(Violation::at(INVARIANT.name, seen.place, attempt_id, wrong));
    }
    found
}
