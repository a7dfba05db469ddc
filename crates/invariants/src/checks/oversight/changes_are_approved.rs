//! Nothing that a company has to approve changes without its approval or an administrator's override.
//!
//! The check compares what is in force just before and at each revision's date. It shares no code with the rules that hold changes
//! back: it compares opening hours by asking whether a flow or inbox is open, every quarter of an hour for two weeks.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{
    ApprovalScope, Calendar, Company, DirectoryFact, Proposal, ProposalOutcome, Role,
};
use trunkline_model::kernel::Decider;
use trunkline_model::vocabulary::{CalendarId, CompanyId, Millis, Timestamp};

use crate::checks::{Invariant, Violation};
use crate::history::{History, RecordLocation};
use crate::verifier::{Check, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "changes_are_approved",
    promise: "no change that a company has to approve is in force without its approval or an override",
    start: |context| Box::new(Approvals(&context.directory)),
};

struct Approvals<'a>(&'a History);

impl Check for Approvals<'_> {
    fn finish(self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        found.extend(check(self.0));
        Ok(())
    }
}

/// Finds changes without a decision, decisions of the wrong person, and decisions that apply something other than was proposed.
fn check(history: &History) -> Vec<Violation> {
    let (mut directory, mut found) = (Directory::default(), Vec::new());
    let mut dates: BTreeMap<Timestamp, RecordLocation> = BTreeMap::new();
    let mut allowed: BTreeSet<(Timestamp, CompanyId, ApprovalScope)> = BTreeSet::new();
    let (mut effective_at, mut defined) = (Timestamp(0), Vec::new());
    for seen in history.directory_facts() {
        match seen.fact {
            DirectoryFact::RevisionApplied { effective_at: at, .. } => {
                (effective_at, defined) = (*at, Vec::new());
                dates.insert(*at, seen.place);
            }
            DirectoryFact::ProposalDecided { proposal_id, outcome, author, reason, decided_at }
                if outcome.applied() =>
            {
                let proposal =
                    directory.proposal(proposal_id).filter(|it| it.unsettled()).map(|it| &it.proposal);
                let manages = |it: &Proposal| {
                    let person = directory.person(author, *decided_at);
                    person.is_some_and(|person| {
                        person.role == Role::Manager && person.companies.contains(&it.company_id)
                    })
                };
                let fault = match proposal {
                    None => "was not open",
                    Some(it) if *outcome == ProposalOutcome::Approved && !manages(it) => {
                        "was approved by no manager of its company"
                    }
                    Some(_) if *outcome == ProposalOutcome::Overridden && reason.is_empty() => {
                        "was overridden without a reason"
                    }
                    Some(it) if !it.facts.iter().filter(|it| defines(it)).eq(defined.iter().copied()) => {
                        "applied other changes than it has"
                    }
                    Some(it) => {
                        allowed.extend(
                            it.scopes.iter().map(|scope| (effective_at, it.company_id.clone(), *scope)),
                        );
                        ""
                    }
                };
                found.extend(
                    (!fault.is_empty())
                        .then(|| Violation::at(INVARIANT.name, seen.place, proposal_id, fault)),
                );
            }
            fact if defines(fact) => defined.push(fact),
            _ => {}
        }
        directory.evolve(seen.fact);
    }
    for (at, place) in dates {
        for old in directory.companies(at - Millis(1)).filter(|it| !it.approvals.is_empty()) {
            let Some(new) = directory.company(&old.company_id, at) else { continue };
            let scopes: BTreeSet<_> =
                old.approvals.iter().copied().chain([ApprovalScope::Approvals]).collect();
            for scope in scopes {
                if !allowed.contains(&(at, old.company_id.clone(), scope))
                    && differs(&directory, scope, (old, new), at)
                {
                    let message = format!("its {} changed at {at} without approval", scope.as_str());
                    found.push(Violation::at(INVARIANT.name, place, &old.company_id, message));
                }
            }
        }
    }
    found
}

/// An approval gives a contract version its date, so that fact may differ from the proposed one.
fn defines(fact: &DirectoryFact) -> bool {
    fact.subject().is_some() && !matches!(fact, DirectoryFact::ContractDefined(_))
}

fn differs(
    directory: &Directory,
    scope: ApprovalScope,
    (old, new): (&Company, &Company),
    at: Timestamp,
) -> bool {
    let (company_id, before) = (&old.company_id, at - Millis(1));
    let scripts = |at| directory.scripts(at).filter(|it| it.company_id == *company_id);
    match scope {
        ApprovalScope::Approvals => {
            let gated = |it: &Company| it.exam.as_ref().is_some_and(|exam| !exam.voluntary);
            old.approvals != new.approvals
                || (gated(old) && !gated(new))
                || (old.trial.is_some() && old.trial != new.trial)
        }
        // Articles are not in the directory log.
        ApprovalScope::Articles => false,
        ApprovalScope::WrapUpCodes => old.wrap_up_codes != new.wrap_up_codes,
        ApprovalScope::Forms => old.evaluation_forms != new.evaluation_forms,
        ApprovalScope::Scripts => !scripts(before).eq(scripts(at)),
        ApprovalScope::Hours => {
            let (old, new) = (entrances(directory, company_id, before), entrances(directory, company_id, at));
            let open = |it: &Option<&Calendar>, at| it.is_none_or(|it| it.open_at(at) == Ok(true));
            let mut pairs = old
                .iter()
                .filter_map(|(key, old)| Some((old, new.get(key)?)))
                .filter(|(old, new)| old != new);
            pairs.any(|(old, new)| {
                (0..14 * 96)
                    .map(|quarter| at + Millis(quarter * 900_000))
                    .any(|at| open(old, at) != open(new, at))
            })
        }
    }
}

/// The calendar of each flow, number and inbox of a company; `None` for always open.
fn entrances<'a>(
    directory: &'a Directory,
    company_id: &CompanyId,
    at: Timestamp,
) -> BTreeMap<&'a str, Option<&'a Calendar>> {
    let hours =
        |id: &Option<CalendarId>| id.as_ref().and_then(|id| directory.calendar_for(company_id, id, at));
    let flows = directory
        .flows(at)
        .filter(|it| it.company_id == *company_id)
        .map(|it| (it.flow_id.as_str(), hours(&it.calendar_id)));
    let numbers = directory.numbers(at).filter(|it| it.company_id == *company_id);
    let numbers = numbers
        .filter_map(|it| Some((it.number.reveal(), hours(&directory.flow(&it.flow_id, at)?.calendar_id))));
    let inboxes = directory
        .inboxes(at)
        .filter(|it| it.company_id == *company_id)
        .map(|it| (it.inbox_id.as_str(), hours(&it.calendar_id)));
    flows.chain(numbers).chain(inboxes).collect()
}
