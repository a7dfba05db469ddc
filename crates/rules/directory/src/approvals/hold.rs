//! Takes the changes that need approval out of a revision, and makes proposals of them.

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use trunkline_model::facts::{ApprovalScope, DefinitionKind, DirectoryFact, Proposal, ProposalOutcome};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{CalendarId, CompanyId, ContractId, ProposalId, Timestamp};

use super::scopes::{ConfigurationAt, CoveredChanges, company_of, same_hours};
use crate::check::check;
use crate::{ApplyRevision, Change, ChangeKind, Directory, Plan, Problem, ProposalRecord};

/// The date, within a proposal, of a contract version that takes effect with the approval.
pub(super) const UNDATED: Timestamp = Timestamp(0);

/// The proposals that a revision's changes wait in, and what the author is told about them.
#[derive(Default)]
pub(crate) struct HeldChanges {
    /// New ones, and unsettled ones with the same content.
    pub proposals: Vec<Proposal>,
    pub notices: Vec<Problem>,
}

struct WaitingChanges {
    covered: CoveredChanges,
    facts: Vec<DirectoryFact>,
}

struct Hold<'a> {
    /// With the revision begun, and without its changes.
    base: &'a Directory,
    order: &'a ApplyRevision,
    now: Timestamp,
    at: Timestamp,
    waiting: BTreeMap<CompanyId, WaitingChanges>,
    /// The calendars whose present hours each company is to follow again.
    unpins: BTreeSet<(CompanyId, CalendarId)>,
    held: HeldChanges,
}

fn remark(reason: String) -> Problem {
    Problem { path: String::new(), reason, other: None }
}

fn pin((company_id, calendar_id): (CompanyId, CalendarId), pinned: bool) -> DirectoryFact {
    DirectoryFact::CalendarPinned { company_id, calendar_id, pinned }
}

fn defines(facts: &[DirectoryFact], calendar_id: &CalendarId) -> bool {
    facts
        .iter()
        .any(|fact| matches!(fact, DirectoryFact::CalendarDefined(it) if it.calendar_id == *calendar_id))
}

impl Directory {
    /// Leaves in `plan` the facts that apply at `at`, adds those about proposals, and marks the changes that wait.
    ///
    /// # Errors
    /// When the rest cannot apply without the changes that wait.
    pub(crate) fn hold_for_approval(
        &self,
        order: &ApplyRevision,
        (now, at): (Timestamp, Timestamp),
        withdrawn_at: Option<Timestamp>,
        plan: &mut Plan,
    ) -> Result<HeldChanges, Vec<Problem>> {
        if self.proposals().next().is_none() && self.companies(at).all(|it| it.approvals.is_empty()) {
            return Ok(HeldChanges::default());
        }
        let (waiting, unpins, held) = (BTreeMap::new(), BTreeSet::new(), HeldChanges::default());
        let mut hold = Hold { base: self, order, now, at, waiting, unpins, held };
        if order.wanted.is_some() {
            hold.find_companies(&plan.facts);
            hold.split(plan)?;
            hold.keep_hours(plan);
            hold.check_rest(plan)?;
        }
        hold.propose(plan, withdrawn_at);
        Ok(hold.held)
    }

    pub(super) fn with(&self, facts: &[DirectoryFact]) -> Self {
        let mut after = self.clone();
        facts.iter().for_each(|fact| after.take(fact));
        after
    }

    /// The problems that the configuration of `after` has at an instant, and this one does not.
    pub(super) fn new_problems(&self, after: &Self, at: Timestamp, cell_count: u32) -> Vec<Problem> {
        let of = |it: &Self| {
            it.configuration(at).map_or_else(Vec::new, |wanted| check(self, &wanted, at, cell_count))
        };
        let before = of(self);
        of(after).into_iter().filter(|it| !before.contains(it)).collect()
    }
}

impl Hold<'_> {
    fn documented(&self) -> bool {
        !self.order.source_sha256.is_empty()
    }

    /// Finds the companies that the whole revision would have to ask.
    fn find_companies(&mut self, facts: &[DirectoryFact]) {
        let (base, at) = (self.base, self.at);
        for company in base.companies(at) {
            for calendar_id in base.pinned_calendars(&company.company_id, at) {
                let key = (company.company_id.clone(), calendar_id);
                let unpin = pin(key.clone(), false);
                // A document states every company's hours, except those that the portal has proposed. A form states only its edits.
                let of_portal = |it: &ProposalRecord| {
                    it.unsettled() && !it.documented && it.proposal.facts.contains(&unpin)
                };
                let stated =
                    defines(facts, &key.1) || (self.documented() && !base.proposals().any(of_portal));
                if stated || !company.approvals.contains(&ApprovalScope::Hours) {
                    self.unpins.insert(key);
                }
            }
        }
        let unpins = self.unpins.iter().map(|key| pin(key.clone(), false));
        let whole = base.with(&facts.iter().cloned().chain(unpins).collect::<Vec<_>>());
        for company in base.companies(at).filter(|it| !it.approvals.is_empty()) {
            let covered = CoveredChanges::between(
                ConfigurationAt(base, at),
                ConfigurationAt(&whole, at),
                &company.company_id,
            );
            if !covered.keys.is_empty() {
                self.waiting
                    .insert(company.company_id.clone(), WaitingChanges { covered, facts: Vec::new() });
            }
        }
    }

    /// The waiting companies that a fact changes: two when it moves a definition from one to the other.
    fn owners(&self, fact: &DirectoryFact) -> BTreeSet<CompanyId> {
        let replaced = match fact.subject() {
            Some((DefinitionKind::Contract, key)) => ContractId::parse(&key)
                .ok()
                .and_then(|id| self.base.contract_versions(&id).next().cloned())
                .map(DirectoryFact::ContractDefined),
            _ => self.base.replaced_by(fact, self.at),
        };
        let owners = [Some(fact), replaced.as_ref()].into_iter().flatten().filter_map(|fact| match fact {
            DirectoryFact::CompanyDefined(it) => Some(&it.company_id),
            other => company_of(other),
        });
        owners.filter(|it| self.waiting.contains_key(*it)).cloned().collect()
    }

    /// Moves every fact of a waiting company out of the plan. People, keys, agents and blocked callers belong to none, so a
    /// revocation never waits.
    fn split(&mut self, plan: &mut Plan) -> Result<(), Vec<Problem>> {
        for mut fact in std::mem::take(&mut plan.facts) {
            let mut owners = self.owners(&fact).into_iter();
            let (Some(company_id), Some((kind, key))) = (owners.next(), fact.subject()) else {
                plan.facts.push(fact);
                continue;
            };
            if let Some(other) = owners.next() {
                let kind = kind.as_str();
                let reason = format!(
                    "{kind} {key} moves between {company_id} and {other}, and both have to approve: remove it first"
                );
                return Err(vec![remark(reason)]);
            }
            // Its agents would move at once, and leave it behind.
            if matches!(&fact, DirectoryFact::CompanyDefined(new) if self.base.company(&company_id, self.at).is_some_and(|old| old.cell != new.cell))
            {
                return Err(vec![remark(format!(
                    "the changes to {company_id} wait for its approval: move it to another cell separately"
                ))]);
            }
            // The key of a contract's change has the version after a slash.
            let about = |it: &&mut Change| {
                it.subject == kind && (it.key == key || it.key.split('/').next() == Some(key.as_str()))
            };
            plan.changes.iter_mut().filter(about).for_each(|it| it.approver = Some(company_id.clone()));
            if let DirectoryFact::ContractDefined(contract) = &mut fact {
                let mut wanted = self.order.wanted.iter().flat_map(|it| &it.contracts).map(|it| &it.wanted);
                if wanted.any(|it| {
                    !it.dated
                        && it.contract.contract_id == contract.contract_id
                        && it.contract.version == contract.version
                }) {
                    contract.effective_at = UNDATED;
                }
            }
            if let Some(waiting) = self.waiting.get_mut(&company_id) {
                waiting.facts.push(fact);
            }
        }
        Ok(())
    }

    /// A shared calendar changes at once. The companies that wait keep its old hours.
    fn keep_hours(&mut self, plan: &mut Plan) {
        let (base, at) = (self.base, self.at);
        let mut pins = BTreeSet::new();
        let asks = |id: &&CompanyId| {
            base.company(id, at).is_some_and(|it| it.approvals.contains(&ApprovalScope::Hours))
        };
        for company_id in self.waiting.keys().filter(asks) {
            for old in ConfigurationAt(base, at).hours(company_id).into_values().flatten() {
                let changed = |fact: &DirectoryFact| match fact {
                    DirectoryFact::CalendarDefined(new) if new.calendar_id == old.calendar_id => {
                        !same_hours(slice::from_ref(new), slice::from_ref(&old), at)
                    }
                    _ => false,
                };
                if plan.facts.iter().any(changed) {
                    pins.insert((company_id.clone(), old.calendar_id));
                }
            }
        }
        self.unpins.extend(pins.iter().cloned());
        plan.facts.extend(pins.into_iter().map(|key| pin(key, true)));
        for key in std::mem::take(&mut self.unpins) {
            let (company_id, calendar_id) = key.clone();
            let waiting = self.waiting.get_mut(&company_id);
            let (detail, approver) =
                (format!("its hours for {company_id}"), waiting.is_some().then_some(company_id));
            plan.changes.push(Change {
                approver,
                ..Change::new(ChangeKind::Changed, DefinitionKind::Calendar, calendar_id.to_string(), detail)
            });
            waiting.map_or(&mut plan.facts, |it| &mut it.facts).push(pin(key, false));
        }
    }

    /// Keeps the shared definitions that a waiting company still uses, and checks that the rest is a valid configuration.
    fn check_rest(&mut self, plan: &mut Plan) -> Result<(), Vec<Problem>> {
        if self.waiting.is_empty() {
            return Ok(());
        }
        let (base, at, cell_count) = (self.base, self.at, self.order.cell_count);
        let problems_of = |facts: &[DirectoryFact]| base.new_problems(&base.with(facts), at, cell_count);
        let mut problems = problems_of(&plan.facts);
        if problems.is_empty() {
            return Ok(());
        }
        let Plan { facts, changes } = plan;
        facts.retain(|fact| {
            let DirectoryFact::DefinitionRetired { kind, key } = fact else { return true };
            let names = |it: &Problem| it.reason.split([' ', '`', ',', ':']).any(|word| word == key);
            let shared =
                matches!(kind, DefinitionKind::Skill | DefinitionKind::Calendar | DefinitionKind::Prompt);
            if !shared || !problems.iter().any(names) {
                return true;
            }
            changes.retain(|it| it.subject != *kind || it.key != *key);
            let reason = format!(
                "{} {key} stays until the company that uses it has approved; then apply again",
                kind.as_str()
            );
            self.held.notices.push(remark(reason));
            false
        });
        problems = problems_of(facts);
        let companies = self.waiting.keys().map(ToString::to_string).collect::<Vec<_>>().join(" and ");
        let explained = problems.into_iter().map(|Problem { path, reason, .. }| {
            remark(format!("the changes to {companies} wait for approval, and the rest does not fit without them: {path}: {reason}; apply them separately"))
        });
        let problems: Vec<Problem> = explained.collect();
        if problems.is_empty() { Ok(()) } else { Err(problems) }
    }

    /// Makes the proposals that do not exist yet, and ends those that the revision makes void.
    fn propose(&mut self, plan: &mut Plan, withdrawn_at: Option<Timestamp>) {
        let (base, now) = (self.base, self.now);
        let mut made = Vec::new();
        for (company_id, waiting) in std::mem::take(&mut self.waiting) {
            let proposal = self.proposal(company_id, waiting, made.len() + 1);
            let same = |it: &&ProposalRecord| {
                let old = &it.proposal;
                let planned_at = old.planned_at.filter(|at| *at > now);
                it.unsettled()
                    && (&old.company_id, planned_at, &old.facts)
                        == (&proposal.company_id, proposal.planned_at, &proposal.facts)
                    && old.hours == proposal.hours
                    && (withdrawn_at.is_none() || planned_at != withdrawn_at)
                    && old
                        .facts
                        .iter()
                        .map(|fact| base.replaced_by(fact, self.at))
                        .eq(it.replaced.iter().cloned())
            };
            let known = base.proposals().find(same);
            self.held.notices.push(remark(waits_text(&proposal, known)));
            match known {
                Some(known) => self.held.proposals.push(known.proposal.clone()),
                None => made.push(proposal),
            }
        }
        let mut ended = Vec::new();
        for record in base.proposals().filter(|it| !self.held.proposals.contains(&it.proposal)) {
            let Some(outcome) = self.ends(record, &plan.facts, &made, withdrawn_at) else { continue };
            let (proposal_id, author) = (record.proposal.proposal_id.clone(), self.order.author.clone());
            ended.push((
                format!("proposal {proposal_id} of {} is {}", record.proposal.company_id, outcome.as_str()),
                record,
            ));
            plan.facts.push(DirectoryFact::ProposalDecided {
                proposal_id,
                outcome,
                author,
                reason: String::new(),
                decided_at: now,
            });
        }
        for (detail, record) in ended {
            let key = record.proposal.company_id.to_string();
            plan.changes.push(Change::new(ChangeKind::Changed, DefinitionKind::Company, key, detail));
        }
        plan.facts.extend(made.iter().cloned().map(DirectoryFact::ChangeProposed));
        self.held.proposals.extend(made);
    }

    fn proposal(
        &self,
        company_id: CompanyId,
        WaitingChanges { covered, facts }: WaitingChanges,
        number: usize,
    ) -> Proposal {
        let scopes: BTreeSet<ApprovalScope> = covered.keys.iter().map(|(scope, _)| *scope).collect();
        let planned_at = Some(self.at).filter(|at| *at > self.now);
        let mut hasher = StateHasher::new();
        hasher
            .text(company_id.as_str())
            .canonical_v1(&facts)
            .canonical_v1(&covered.hours)
            .canonical_v1(&planned_at);
        Proposal {
            proposal_id: ProposalId::from_name(&format!("{}-{number}", self.base.revision()))
                .expect("two numbers and a dash are an id"),
            company_id,
            scopes: scopes.into_iter().collect(),
            facts,
            hours: covered.hours,
            planned_at,
            proposed_at: self.now,
            digest: hasher.finish().0.iter().map(|byte| format!("{byte:02x}")).collect(),
        }
    }

    /// How the revision ends an earlier proposal, if it does.
    fn ends(
        &self,
        record: &ProposalRecord,
        applied: &[DirectoryFact],
        made: &[Proposal],
        withdrawn_at: Option<Timestamp>,
    ) -> Option<ProposalOutcome> {
        let old = &record.proposal;
        if let Some(decision) = &record.decision {
            let withdrawn = decision.outcome.applied() && Some(decision.effective_at) == withdrawn_at;
            return withdrawn.then_some(ProposalOutcome::Withdrawn);
        }
        if withdrawn_at.is_some() && old.planned_at == withdrawn_at {
            return Some(ProposalOutcome::Withdrawn);
        }
        let company = DirectoryFact::DefinitionRetired {
            kind: DefinitionKind::Company,
            key: old.company_id.to_string(),
        };
        let overlaps = |new: &DirectoryFact| {
            let subject = new.subject();
            *new == company
                || old.facts.iter().any(|it| it == new || (subject.is_some() && it.subject() == subject))
        };
        let edited = applied.iter().chain(made.iter().flat_map(|it| &it.facts)).any(overlaps)
            || old.hours.iter().flat_map(|it| &it.after).any(|it| defines(applied, &it.calendar_id));
        // A document replaces what earlier documents wanted up to its date.
        let restated =
            self.documented() && record.documented && old.planned_at.is_none_or(|at| at <= self.at);
        (edited || restated).then_some(ProposalOutcome::Superseded)
    }
}

fn waits_text(proposal: &Proposal, known: Option<&ProposalRecord>) -> String {
    let scopes: Vec<&str> = proposal.scopes.iter().map(|it| it.as_str()).collect();
    let (company_id, scopes) = (&proposal.company_id, scopes.join(", "));
    let proposal_id = &known.map_or(proposal, |it| &it.proposal).proposal_id;
    match known.map(|it| &it.decision) {
        None => format!(
            "the changes to {company_id} wait for its approval of {scopes}, as proposal {proposal_id}"
        ),
        Some(None) => format!(
            "the changes to {company_id} still wait for its approval of {scopes}, as proposal {proposal_id}"
        ),
        Some(Some(decision)) => format!(
            "the changes to {company_id} do not apply: {} rejected proposal {proposal_id} ({}); change them, or withdraw it to ask again",
            decision.author, decision.reason
        ),
    }
}
