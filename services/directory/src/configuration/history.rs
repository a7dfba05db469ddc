//! Every revision with its author and what it changed.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::Value;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_rules::{Change, Directory};
use trunkline_model::facts::{DefinitionKind, DirectoryFact, Outcome};
use trunkline_model::kernel::replay;
use trunkline_model::vocabulary::{ContractId, Timestamp};

use crate::service::change;
use trunkline_directory_document::{company_of, fields};

/// The kind and key of a definition. The key of a contract includes the version, as `ctr_aurora/2`.
pub(crate) type Subject = (DefinitionKind, String);

pub(crate) fn subject_of(fact: &DirectoryFact) -> Option<Subject> {
    match fact {
        DirectoryFact::ContractDefined(it) => {
            Some((DefinitionKind::Contract, format!("{}/{}", it.contract_id, it.version)))
        }
        other => other.subject(),
    }
}

/// A definition before and after a revision; `None` where it is absent.
pub(crate) struct Transition {
    pub subject: Subject,
    pub before: Option<Arc<DirectoryFact>>,
    pub after: Option<Arc<DirectoryFact>>,
}

impl Transition {
    /// The transitions that a revision effective at `at` makes in a directory, removals first.
    pub(crate) fn all(directory: &Directory, facts: &[Arc<DirectoryFact>], at: Timestamp) -> Vec<Self> {
        let last_version = |key: &str| {
            let contract_id = ContractId::parse(key).ok()?;
            directory.contract_versions(&contract_id).last().cloned().map(DirectoryFact::ContractDefined)
        };
        let of = |fact: &Arc<DirectoryFact>| {
            let (kind, key) = fact.subject()?;
            let (before, after) = match &**fact {
                DirectoryFact::ContractRestored { .. } => (None, last_version(&key).map(Arc::new)),
                DirectoryFact::DefinitionRetired { kind: DefinitionKind::Contract, .. } => {
                    (last_version(&key), None)
                }
                DirectoryFact::DefinitionRetired { .. } => (directory.definition(kind, &key, at), None),
                _ => (directory.definition(kind, &key, at), Some(Arc::clone(fact))),
            };
            Some(Self {
                subject: subject_of(after.as_deref().or(before.as_ref())?)?,
                before: before.map(Arc::new),
                after,
            })
        };
        let mut all: Vec<Self> = facts.iter().filter_map(of).collect();
        all.sort_by_key(|it| it.after.is_some());
        all
    }

    /// For an operator in the time zone `zone`.
    pub(crate) fn difference(&self, zone: &str) -> pb::Difference {
        let json = |fact: &Option<Arc<DirectoryFact>>| {
            fact.as_ref().map(|it| Value::Object(fields(it, zone)).to_string()).unwrap_or_default()
        };
        let (change, secret_changed) = match (&self.before, &self.after) {
            (None, _) => (pb::ChangeKind::Added, false),
            (_, None) => (pb::ChangeKind::Retired, false),
            (Some(before), Some(after)) => (pb::ChangeKind::Changed, secret(before) != secret(after)),
        };
        let company_id = self.after.as_deref().or(self.before.as_deref()).and_then(company_of);
        pb::Difference {
            kind: self.subject.0.as_str().to_owned(),
            key: self.subject.1.clone(),
            company_id: company_id.map(ToString::to_string).unwrap_or_default(),
            change: change.into(),
            before_json: json(&self.before),
            after_json: json(&self.after),
            secret_changed,
            fields_taken_over: Vec::new(),
            approver_company_id: String::new(),
        }
    }

    pub(crate) fn changed_keys(&self, zone: &str) -> Vec<String> {
        let [before, after] =
            [&self.before, &self.after].map(|it| it.as_ref().map(|it| fields(it, zone)).unwrap_or_default());
        let added = after.keys().filter(|key| !before.contains_key(*key));
        before.keys().filter(|key| before.get(*key) != after.get(*key)).chain(added).cloned().collect()
    }
}

fn secret(fact: &DirectoryFact) -> &str {
    match fact {
        DirectoryFact::AgentDefined(it) => &it.sip_ha1_sha256,
        DirectoryFact::ApiKeyDefined(it) => &it.key_sha256,
        DirectoryFact::PersonDefined(it) => &it.password_hash,
        _ => "",
    }
}

pub(crate) struct RevisionRecord {
    pub number: u64,
    pub author: String,
    pub documented: bool,
    applied_at: Timestamp,
    effective_at: Timestamp,
    facts: Vec<Arc<DirectoryFact>>,
    pub transitions: Vec<Transition>,
}

impl RevisionRecord {
    /// Why its author made it; may be empty.
    pub(crate) fn comment(&self) -> String {
        let comment = self.facts.iter().find_map(|it| match &**it {
            DirectoryFact::RevisionCommented { comment } => Some(comment.clone()),
            _ => None,
        });
        comment.unwrap_or_default()
    }

    /// The outcome and the author of the decision by which it applied a proposal.
    fn decision(&self) -> Option<(String, String)> {
        self.facts.iter().find_map(|it| match &**it {
            DirectoryFact::ProposalDecided { outcome, author, .. } if outcome.applied() => {
                Some((outcome.as_str().to_owned(), author.clone()))
            }
            _ => None,
        })
    }

    /// Whether it came from the portal and has not taken effect yet.
    pub(crate) fn planned_after(&self, now: Timestamp) -> bool {
        !self.documented && self.effective_at > now
    }
}

/// The revisions, oldest first.
#[derive(Clone, Default)]
pub(crate) struct History(Vec<Arc<RevisionRecord>>);

impl History {
    /// Applies a record of the log, before `directory` does.
    pub(crate) fn fold(&mut self, directory: &Directory, outcome: &Outcome<DirectoryFact>) {
        let Some(first) = outcome.facts.first() else { return };
        let DirectoryFact::RevisionApplied { revision, author, effective_at, source_sha256 } = &first.fact
        else {
            return;
        };
        let facts: Vec<_> = outcome.facts.iter().map(|it| Arc::new(it.fact.clone())).collect();
        let transitions = match withdrawal(&facts) {
            None => Transition::all(directory, &facts, *effective_at),
            // A revision that replaces a planned one is compared with what is left without it.
            Some(index) => {
                let mut without = directory.clone();
                facts[..=index]
                    .iter()
                    .for_each(|it| trunkline_model::kernel::Decider::evolve(&mut without, it));
                Transition::all(&without, &facts, *effective_at)
            }
        };
        self.0.push(Arc::new(RevisionRecord {
            number: *revision,
            author: author.clone(),
            documented: !source_sha256.is_empty(),
            applied_at: first.meta.occurred_at,
            effective_at: *effective_at,
            facts,
            transitions,
        }));
    }

    /// Newest first.
    pub(crate) fn records(&self) -> impl Iterator<Item = &RevisionRecord> {
        self.0.iter().rev().map(|it| &**it)
    }

    /// The changes of each definition, newest first.
    pub(crate) fn by_subject(&self) -> BTreeMap<&Subject, Vec<(&RevisionRecord, &Transition)>> {
        let mut all: BTreeMap<&Subject, Vec<(&RevisionRecord, &Transition)>> = BTreeMap::new();
        for record in self.records() {
            for transition in &record.transitions {
                all.entry(&transition.subject).or_default().push((record, transition));
            }
        }
        all
    }

    /// The directory as it was after a revision, and that revision's effective time.
    pub(crate) fn after(&self, revision: u64) -> Option<(Directory, Timestamp)> {
        let at = self.records().find(|it| it.number == revision)?.effective_at;
        let records = self.0.iter().take_while(|it| it.number <= revision);
        Some((replay(records.flat_map(|it| &it.facts).map(|it| &**it)), at))
    }

    /// A revision with some of its transitions.
    pub(crate) fn describe<'a>(
        &self,
        record: &RevisionRecord,
        shown: impl Iterator<Item = &'a Transition>,
        zone: &str,
    ) -> pb::Revision {
        let withdraws = Arc::new(DirectoryFact::RevisionWithdrawn { effective_at: record.effective_at });
        let mut later = self.records().take_while(|it| it.number > record.number);
        let shown: Vec<&Transition> = shown.collect();
        let words = shown.iter().filter_map(|it| Change::between(it.before.as_deref(), it.after.as_deref()));
        let (proposal_outcome, decided_by) = record.decision().unwrap_or_default();
        pb::Revision {
            revision: record.number,
            author: record.author.clone(),
            comment: record.comment(),
            applied_at_ms: record.applied_at.0,
            effective_at_ms: record.effective_at.0,
            documented: record.documented,
            withdrawn: record.effective_at > record.applied_at
                && later.any(|it| it.facts.contains(&withdraws)),
            difference_count: u32::try_from(record.transitions.len()).unwrap_or(u32::MAX),
            differences: shown.iter().map(|it| it.difference(zone)).collect(),
            changes: words.map(change).collect(),
            proposal_outcome,
            decided_by,
        }
    }
}

fn withdrawal(facts: &[Arc<DirectoryFact>]) -> Option<usize> {
    facts.iter().position(|it| matches!(**it, DirectoryFact::RevisionWithdrawn { .. }))
}
