//! Every campaign call has a permit, and every permit respects the switch, the lists and the calling hours as the logs had them.
//! So does every renewal of a permit, and the gate lets no other call go to a do-not-call number unless the customer asked for it.
//!
//! Otherwise a person is called at night, or after asking not to be. Attempt limits and consent are not recounted here. An entry of
//! the operator counts from its copy on: without keys, its digest cannot be compared with a company's.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_model::facts::campaigns::{
    AttemptOutcome, CallStage, CampaignFact, PermitEvidence, RowFate, RuleSet, SuppressionScope,
};
use trunkline_model::facts::{ContactFact, DirectoryFact};
use trunkline_model::vocabulary::{CampaignId, CompanyId, ContactId, LeadId, ListId, NodeId, Timestamp};
use trunkline_spill::Partitioner;

use crate::checks::{Invariant, Violation, first_of_each};
use crate::history::{History, LocatedFact, RecordLocation};
use crate::verifier::contacts::ContactPart;
use crate::verifier::{Check, Context, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "calls_are_permitted",
    promise: "every campaign call has a permit that the rules allowed",
    start: Permits::start,
};

const DAY_MINUTES: i64 = 1_440;

/// Why a permit should not have been given. The first that holds is reported.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum PermitFault {
    Paused,
    Unlisted,
    ListPaused,
    Closed,
    Suppressed,
    Registered,
    NoRuleSet,
    OutsideHours(String),
}

/// A permit, as its violation names it: by its attempt, or else by its contact.
type Permit = (RecordLocation, String);

struct Permits<'a> {
    rules: RuleHistory<'a>,
    running: BTreeSet<CampaignId>,
    lists: BTreeMap<ListId, ListChanges>,
    permit_count: u64,
    /// The date of the copy in force.
    registries: BTreeMap<(CompanyId, String), Timestamp>,
    faults: Vec<(Permit, PermitFault)>,
    /// By lead, by number or by attempt.
    rows: Partitioner<(String, Row)>,
}

/// Each change has the number of permits before it.
#[derive(Default)]
struct ListChanges {
    /// `false` is the withdrawal.
    imported: Vec<(u64, bool)>,
    paused: Vec<(u64, bool)>,
}

enum Row {
    Listed(ListId),
    Closed(bool),
    /// `number` counts the permits before it.
    LeadPermitted {
        permit: Permit,
        number: u64,
    },
    Suppressed((SuppressionScope, bool)),
    /// A registry and the date of its copy.
    Registered((String, Timestamp)),
    /// `copies` are those that forbid the call.
    NumberPermitted {
        permit: Permit,
        campaign_id: Option<CampaignId>,
        copies: Vec<(String, Timestamp)>,
    },
    Permitted {
        lead_id: LeadId,
        node_id: Option<NodeId>,
        expires_at: Timestamp,
    },
    NotPlaced,
    Begun {
        place: RecordLocation,
        lead_id: LeadId,
        node_id: Option<NodeId>,
        at: Timestamp,
    },
}

trunkline_model::saved_choices! {
    Row {
        Listed(it), Closed(it), LeadPermitted { permit, number }, Suppressed(it), Registered(it),
        NumberPermitted { permit, campaign_id, copies },
        Permitted { lead_id, node_id, expires_at }, NotPlaced, Begun { place, lead_id, node_id, at }
    }
}

/// What the rows have said so far of one lead, number or attempt.
#[derive(Default)]
struct KeyState {
    list_id: Option<ListId>,
    closed: bool,
    suppressed: BTreeSet<SuppressionScope>,
    registered: BTreeSet<(String, Timestamp)>,
    permitted: Option<(LeadId, Option<NodeId>, Timestamp)>,
    not_placed: bool,
}

impl Permits<'_> {
    fn start(context: &Context) -> Box<dyn Check + '_> {
        let (running, lists, permit_count, registries, faults) = Default::default();
        let (rules, rows) =
            (RuleHistory::of(&context.directory), Partitioner::new(&context.scratch, "permits"));
        Box::new(Permits { rules, running, lists, permit_count, registries, faults, rows })
    }

    fn push(&mut self, key: &impl ToString, row: Row) {
        let row = (key.to_string(), row);
        self.rows.push(&row.0, &row);
    }

    fn push_number(&mut self, company_id: &CompanyId, number_digest: &str, row: Row) {
        self.push(&format!("{company_id} {number_digest}"), row);
    }

    fn add_permit(&mut self, LocatedFact { place, meta, fact }: LocatedFact<'_, CampaignFact>) {
        let (CampaignFact::AttemptPermitted {
            attempt_id,
            campaign_id,
            company_id,
            number_digest,
            evidence,
            ..
        }
        | CampaignFact::PermitRenewed {
            attempt_id,
            campaign_id,
            company_id,
            number_digest,
            evidence,
            ..
        }) = fact
        else {
            return;
        };
        let (permit, rule_sets) =
            ((place, attempt_id.to_string()), self.rules.named_by(evidence, meta.occurred_at));
        let closed_in =
            |time: &&String| rule_sets.iter().any(|rules| !is_open(rules, meta.occurred_at, time));
        let fault = if !self.running.contains(campaign_id) {
            Some(PermitFault::Paused)
        } else if evidence.rule_sets.is_empty() {
            Some(PermitFault::NoRuleSet)
        } else {
            evidence.local_times.iter().find(closed_in).cloned().map(PermitFault::OutsideHours)
        };
        self.faults.extend(fault.map(|it| (permit.clone(), it)));
        let copies = rule_sets.iter().filter(|_| evidence.consent_at.is_none()).filter_map(|rules| {
            Some((
                rules.registry.clone(),
                *self.registries.get(&(company_id.clone(), rules.registry.clone()))?,
            ))
        });
        let copies = copies.collect();
        self.push_number(
            company_id,
            number_digest,
            Row::NumberPermitted { permit: permit.clone(), campaign_id: Some(campaign_id.clone()), copies },
        );
        // A notice that its provider has dropped is renewed after its lead has closed.
        let CampaignFact::AttemptPermitted { lead_id, node_id, expires_at, .. } = fact else { return };
        self.push(lead_id, Row::LeadPermitted { permit, number: self.permit_count });
        self.push(
            attempt_id,
            Row::Permitted { lead_id: lead_id.clone(), node_id: node_id.clone(), expires_at: *expires_at },
        );
        self.permit_count += 1;
    }
}

impl Check for Permits<'_> {
    fn campaign_fact(&mut self, seen: LocatedFact<'_, CampaignFact>, _: &mut Vec<Violation>) {
        match seen.fact {
            CampaignFact::CampaignSwitched { campaign_id, running: true, .. } => {
                _ = self.running.insert(campaign_id.clone())
            }
            CampaignFact::CampaignSwitched { campaign_id, .. } => _ = self.running.remove(campaign_id),
            CampaignFact::LeadsAdded { list_id, rows, .. } => {
                for row in rows.iter().filter(|it| it.fate == RowFate::Taken) {
                    self.push(&row.lead_id, Row::Listed(list_id.clone()));
                }
            }
            CampaignFact::ListImported { list_id, .. } | CampaignFact::ListWithdrawn { list_id, .. } => {
                let imported = matches!(seen.fact, CampaignFact::ListImported { .. });
                self.lists.entry(list_id.clone()).or_default().imported.push((self.permit_count, imported));
            }
            CampaignFact::LeadClosed { lead_id, .. } => self.push(lead_id, Row::Closed(true)),
            CampaignFact::LeadReopened { lead_id, .. } => self.push(lead_id, Row::Closed(false)),
            CampaignFact::LeadsRecycled { lead_ids, .. } => {
                lead_ids.iter().for_each(|it| self.push(it, Row::Closed(false)))
            }
            CampaignFact::ListConfigured { list_id, paused, .. } => {
                self.lists.entry(list_id.clone()).or_default().paused.push((self.permit_count, *paused));
            }
            CampaignFact::NumberSuppressed { company_id: Some(company_id), scope, number_digest, .. } => {
                self.push_number(company_id, number_digest, Row::Suppressed((scope.clone(), true)));
            }
            CampaignFact::SuppressionLifted { company_id: Some(company_id), scope, number_digest } => {
                self.push_number(company_id, number_digest, Row::Suppressed((scope.clone(), false)));
            }
            CampaignFact::RegistryNumbersAdded { company_id, registry, dated_at, number_digests } => {
                for number_digest in number_digests {
                    self.push_number(
                        company_id,
                        number_digest,
                        Row::Registered((registry.clone(), *dated_at)),
                    );
                }
            }
            CampaignFact::RegistryLoaded { company_id, registry, dated_at } => {
                self.registries.insert((company_id.clone(), registry.clone()), *dated_at);
            }
            CampaignFact::AttemptPermitted { .. } | CampaignFact::PermitRenewed { .. } => {
                self.add_permit(seen)
            }
            CampaignFact::CallChecked {
                company_id,
                contact_id,
                number_digest,
                stage: CallStage::Dial,
                customer_requested: false,
                rule,
                ..
            } if rule.is_empty() => {
                let permit = (seen.place, contact_id.to_string());
                self.push_number(
                    company_id,
                    number_digest,
                    Row::NumberPermitted { permit, campaign_id: None, copies: Vec::new() },
                );
            }
            CampaignFact::AttemptSettled { attempt_id, outcome: AttemptOutcome::NotPlaced, .. } => {
                self.push(attempt_id, Row::NotPlaced)
            }
            _ => {}
        }
    }

    fn contacts(&mut self, part: &ContactPart<'_>, _: &mut Vec<Violation>) {
        let mut nodes: BTreeMap<&ContactId, &NodeId> = BTreeMap::new();
        for LocatedFact { place, meta, fact } in part.history.contact_facts() {
            match fact {
                ContactFact::ContactArrived { contact_id, node_id, .. } => {
                    _ = nodes.insert(contact_id, node_id)
                }
                ContactFact::AttemptBegun { contact_id, attempt_id, lead_id, .. } => {
                    let node_id = nodes.get(contact_id).copied().cloned();
                    self.push(
                        attempt_id,
                        Row::Begun { place, lead_id: lead_id.clone(), node_id, at: meta.occurred_at },
                    );
                }
                _ => {}
            }
        }
    }

    /// A permit that the logs forbid; a call without a permit, on another node, after its expiry, or settled as not placed.
    fn finish(self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        let Self { lists, mut faults, rows, .. } = *self;
        rows.for_each_part(|rows| {
            let mut all: BTreeMap<String, KeyState> = BTreeMap::new();
            for (key, row) in rows {
                let known = all.entry(key.clone()).or_default();
                if let Row::Begun { place, lead_id, node_id, at } = &row {
                    let wrong = known.fault_of_call(lead_id, node_id.as_ref(), *at);
                    found.extend(wrong.map(|it| Violation::at(INVARIANT.name, *place, key, it)));
                }
                faults.extend(known.apply(row, &lists));
            }
        })?;
        let ranked = faults.into_iter().map(|(permit, fault)| {
            let violation = Violation::at(
                INVARIANT.name,
                permit.0,
                &permit.1,
                format!("permitted, but {}", fault.text()),
            );
            (permit, fault, violation)
        });
        found.extend(first_of_each(ranked.collect()));
        Ok(())
    }
}

impl KeyState {
    fn apply(&mut self, row: Row, lists: &BTreeMap<ListId, ListChanges>) -> Option<(Permit, PermitFault)> {
        match row {
            Row::Listed(list_id) => self.list_id = Some(list_id),
            Row::Closed(closed) => self.closed = closed,
            Row::LeadPermitted { permit, number } => {
                let changes = self.list_id.as_ref().and_then(|it| lists.get(it));
                let holds = |changes: &[(u64, bool)]| {
                    changes.iter().rfind(|it| it.0 <= number).is_some_and(|it| it.1)
                };
                if !changes.is_some_and(|it| holds(&it.imported)) {
                    return Some((permit, PermitFault::Unlisted));
                } else if changes.is_some_and(|it| holds(&it.paused)) {
                    return Some((permit, PermitFault::ListPaused));
                }
                return self.closed.then_some((permit, PermitFault::Closed));
            }
            Row::Suppressed((scope, true)) => _ = self.suppressed.insert(scope),
            Row::Suppressed((scope, false)) => _ = self.suppressed.remove(&scope),
            Row::Registered(copy) => _ = self.registered.insert(copy),
            Row::NumberPermitted { permit, campaign_id, .. }
                if self
                    .suppressed
                    .iter()
                    .any(|it| it.campaign_id().is_none_or(|it| Some(it) == campaign_id.as_ref())) =>
            {
                return Some((permit, PermitFault::Suppressed));
            }
            Row::NumberPermitted { permit, copies, .. } => {
                return copies
                    .iter()
                    .any(|it| self.registered.contains(it))
                    .then_some((permit, PermitFault::Registered));
            }
            Row::Permitted { lead_id, node_id, expires_at } => {
                self.permitted = Some((lead_id, node_id, expires_at))
            }
            Row::NotPlaced => self.not_placed = true,
            Row::Begun { .. } => {}
        }
        None
    }

    fn fault_of_call(
        &self,
        lead_id: &LeadId,
        node_id: Option<&NodeId>,
        at: Timestamp,
    ) -> Option<&'static str> {
        match &self.permitted {
            None => Some("begun without a permit"),
            Some((lead, ..)) if lead != lead_id => Some("begun for another lead than its permit names"),
            Some((_, node, _)) if node.as_ref() != node_id => {
                Some("begun on another node than its permit names")
            }
            Some((.., expires_at)) if *expires_at < at => Some("begun after its permit expired"),
            Some(_) => self.not_placed.then_some("begun, but settled as not placed"),
        }
    }
}

impl PermitFault {
    fn text(&self) -> String {
        let text = match self {
            Self::Paused => "its campaign is paused",
            Self::Unlisted => "its lead is on no imported list",
            Self::ListPaused => "its list is paused",
            Self::Closed => "its lead is closed",
            Self::Suppressed => "its number is on the do-not-call list",
            Self::Registered => "its number is in a registry",
            Self::NoRuleSet => "no rule set applies",
            Self::OutsideHours(time) => return format!("{time} is outside the calling hours"),
        };
        text.to_owned()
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
