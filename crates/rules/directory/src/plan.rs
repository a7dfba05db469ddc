//! Computes the changes that a desired configuration would make.

use std::collections::BTreeSet;

use crate::check::check;
use crate::describe::{difference, summary};
use crate::{DesiredState, Directory, Problem};
use trunkline_model::facts::{DefinitionKind, DirectoryFact};
use trunkline_model::vocabulary::{CompanyId, Timestamp};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChangeKind {
    Added,
    Changed,
    Retired,
}

/// One difference between the current and the desired configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    pub kind: ChangeKind,
    pub subject: DefinitionKind,
    /// Which: the key of [`DirectoryFact::subject`], and for a contract `/` and the version.
    pub key: String,
    /// The name that an added or changed definition gets; may be empty.
    pub name: String,
    pub detail: String,
    /// Whether it needs confirmation: it removes a company, a contract, or all existing API keys.
    pub grave: bool,
    /// The company whose approval it waits for; `None` for a change that applies.
    pub approver: Option<CompanyId>,
}

impl Change {
    pub(crate) fn new(kind: ChangeKind, subject: DefinitionKind, key: String, detail: String) -> Self {
        let gone = matches!(subject, DefinitionKind::Company | DefinitionKind::Contract);
        let grave = kind == ChangeKind::Retired && gone;
        Self { kind, subject, key, name: String::new(), detail, grave, approver: None }
    }

    /// The change from one version of a definition to the next, where `None` is its absence. `None` when neither defines anything.
    pub fn between(before: Option<&DirectoryFact>, after: Option<&DirectoryFact>) -> Option<Self> {
        match (before, after) {
            (None, after) => Self::of(ChangeKind::Added, after?, summary(after?)),
            (Some(before), Some(after)) => Self::of(ChangeKind::Changed, after, difference(before, after)),
            (Some(before), None) => {
                let (subject, key) = before.subject()?;
                Some(Self::new(ChangeKind::Retired, subject, key, String::new()))
            }
        }
    }

    fn of(kind: ChangeKind, fact: &DirectoryFact, detail: String) -> Option<Self> {
        let (subject, key) = fact.subject()?;
        let key = match fact {
            DirectoryFact::ContractDefined(contract) => format!("{key}/{}", contract.version),
            _ => key,
        };
        let name: &str = match fact {
            DirectoryFact::OperatorDefined(it) => &it.name,
            DirectoryFact::CompanyDefined(it) => &it.name,
            DirectoryFact::SkillDefined(it) => &it.name,
            DirectoryFact::CalendarDefined(it) => &it.name,
            DirectoryFact::QueueDefined(it) => &it.name,
            DirectoryFact::FlowDefined(it) => &it.name,
            DirectoryFact::AgentDefined(it) => &it.name,
            DirectoryFact::PersonDefined(it) => &it.name,
            DirectoryFact::ScriptDefined(it) => &it.title,
            DirectoryFact::InboxDefined(it) => &it.name,
            DirectoryFact::CannedReplyDefined(it) => &it.title,
            DirectoryFact::TeamDefined(it) => &it.name,
            _ => "",
        };
        Some(Self { name: name.to_owned(), ..Self::new(kind, subject, key, detail) })
    }
}

/// The changes that a desired configuration would make, and the facts that would make them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Plan {
    /// The differences: what is removed first, then in the order of the facts.
    pub changes: Vec<Change>,
    /// The facts of the revision after its `RevisionApplied`: definitions by kind in order of dependency, each kind in order of
    /// the document, then retirements, dependants first.
    pub facts: Vec<DirectoryFact>,
}

impl Plan {
    fn push(&mut self, kind: ChangeKind, detail: String, fact: DirectoryFact) {
        self.changes.extend(Change::of(kind, &fact, detail));
        self.facts.push(fact);
    }

    fn retire(&mut self, subject: DefinitionKind, key: String) {
        self.changes.push(Change::new(ChangeKind::Retired, subject, key.clone(), String::new()));
        self.facts.push(DirectoryFact::DefinitionRetired { kind: subject, key });
    }
}

/// Compares the desired configuration with the one in force at `effective_at`; empty when nothing differs.
///
/// `cell_count` is how many partitions the logs have.
///
/// # Errors
/// Every reason why the wanted configuration cannot be applied, by place.
pub fn plan(
    directory: &Directory,
    wanted: &DesiredState,
    effective_at: Timestamp,
    cell_count: u32,
) -> Result<Plan, Vec<Problem>> {
    let problems = check(directory, wanted, effective_at, cell_count);
    if !problems.is_empty() {
        return Err(problems);
    }
    let mut plan = Plan::default();
    let mut kept = BTreeSet::new();
    for (_, fact) in wanted.definitions() {
        let Some((kind, key)) = fact.subject() else { continue };
        match directory.definition(kind, &key, effective_at) {
            None => plan.push(ChangeKind::Added, summary(&fact), fact),
            Some(before) if before != fact => {
                plan.push(ChangeKind::Changed, difference(&before, &fact), fact);
            }
            Some(_) => {}
        }
        kept.insert((kind, key));
    }
    for placed in &wanted.contracts {
        let wanted = &placed.wanted;
        let contract_id = &wanted.contract.contract_id;
        let first = kept.insert((DefinitionKind::Contract, contract_id.to_string()));
        if first && directory.contract_retired(contract_id, effective_at) {
            let fact = DirectoryFact::ContractRestored { contract_id: contract_id.clone() };
            plan.push(ChangeKind::Added, "prices work again".to_owned(), fact);
        }
        let version = wanted.contract.version;
        if directory.contract_version(contract_id, version).is_none()
            || directory.contract_planned(contract_id, version, effective_at)
        {
            let fact = DirectoryFact::ContractDefined(wanted.resolved(None, effective_at));
            plan.push(ChangeKind::Added, summary(&fact), fact);
        }
    }
    for kind in DefinitionKind::ALL.into_iter().rev() {
        for key in directory.keys(kind, effective_at) {
            if !kept.contains(&(kind, key.clone())) {
                plan.retire(kind, key);
            }
        }
    }
    no_key_is_left(directory, effective_at, &mut plan.changes);
    removals_first(&mut plan.changes);
    Ok(plan)
}

/// What differs at an instant between two folds: what is removed first.
pub(super) fn compare(before: &Directory, after: &Directory, at: Timestamp) -> Vec<Change> {
    let mut changes = Vec::new();
    for kind in DefinitionKind::ALL {
        let (old, new) = (before.keys(kind, at), after.keys(kind, at));
        for key in &new {
            let (was, is) = (before.definition(kind, key, at), after.definition(kind, key, at));
            match (was, is) {
                (None, Some(is)) => changes.extend(Change::of(ChangeKind::Added, &is, summary(&is))),
                (Some(was), Some(is)) if was != is => {
                    changes.extend(Change::of(ChangeKind::Changed, &is, difference(&was, &is)));
                }
                (None, None)
                    if !old.contains(key) && before.all_contract_ids().any(|it| it.as_str() == key) =>
                {
                    let again = "prices work again".to_owned();
                    changes.push(Change::new(ChangeKind::Added, kind, key.clone(), again));
                }
                _ => {}
            }
        }
        let gone = old.into_iter().filter(|key| new.binary_search(key).is_err());
        changes.extend(gone.map(|key| Change::new(ChangeKind::Retired, kind, key, String::new())));
    }
    for contract in after.all_contract_ids().flat_map(|contract_id| after.contract_versions(contract_id)) {
        if before.contract_version(&contract.contract_id, contract.version).is_none() {
            let fact = DirectoryFact::ContractDefined(contract.clone());
            changes.extend(Change::of(ChangeKind::Added, &fact, summary(&fact)));
        }
    }
    no_key_is_left(before, at, &mut changes);
    removals_first(&mut changes);
    changes
}

/// Marks the removal of API keys when none of those in force stays.
fn no_key_is_left(directory: &Directory, at: Timestamp, changes: &mut [Change]) {
    let removed = |it: &Change| it.subject == DefinitionKind::ApiKey && it.kind == ChangeKind::Retired;
    if changes.iter().filter(|it| removed(it)).count() == directory.api_keys(at).count() {
        changes.iter_mut().filter(|it| removed(it)).for_each(|it| it.grave = true);
    }
}

fn removals_first(changes: &mut [Change]) {
    changes.sort_by_key(|it| it.kind != ChangeKind::Retired);
}
