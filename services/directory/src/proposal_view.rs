//! A proposal as its company reads it.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_document::{excerpt, fields};
use trunkline_directory_rules::{Change, Directory, ProposalRecord};
use trunkline_model::facts::{ApprovalScope, Calendar, DefinitionKind, DirectoryFact};
use trunkline_proto::convert::{approval_scope_number, proposal_outcome_number};

use crate::owner::State;
use crate::service::change;

/// One side of a change: as YAML, and as JSON. Both are empty for nothing.
#[derive(Default, PartialEq)]
struct Side(String, String);

impl Side {
    fn of(fact: &DirectoryFact, zone: &str, shown: &dyn Fn(&str) -> bool) -> Self {
        let keys = shown_fields(fact, zone, shown);
        if keys.is_empty() {
            Self::default()
        } else {
            Self(excerpt(fact, zone, shown), Value::Object(keys).to_string())
        }
    }

    fn of_hours(calendars: &[Calendar], zone: &str) -> Self {
        let shown = |key: &str| ["time_zone", "open", "closed_dates", "open_dates"].contains(&key);
        let sides = calendars.iter().map(|it| {
            let fact = DirectoryFact::CalendarDefined(it.clone());
            match it.open.is_empty() && it.open_dates.is_empty() {
                true => ("open: never\n".to_owned(), Map::new()),
                false => (excerpt(&fact, zone, shown), shown_fields(&fact, zone, &shown)),
            }
        });
        let (texts, objects): (Vec<_>, Vec<_>) = sides.unzip();
        if texts.is_empty() {
            Self::default()
        } else {
            Self(texts.join("\n"), json!({"calendars": objects}).to_string())
        }
    }
}

fn shown_fields(fact: &DirectoryFact, zone: &str, shown: &dyn Fn(&str) -> bool) -> Map<String, Value> {
    fields(fact, zone).into_iter().filter(|(key, _)| shown(key)).collect()
}

/// The names of the definitions that a proposal is about. A proposed name takes precedence, and a flow without a name has
/// its queue's.
fn names(directory: &Directory, record: &ProposalRecord) -> Vec<pb::DisplayName> {
    let (proposal, at) = (&record.proposal, record.proposal.proposed_at);
    let with_hours = proposal.hours.iter().filter_map(|it| directory.definition(it.kind, &it.key, at));
    let changed = record.replaced.iter().flatten().chain(&proposal.facts).cloned();
    let named = with_hours.chain(changed).filter_map(|fact| {
        let keys = fields(&fact, "UTC");
        let name =
            ["name", "title"].iter().find_map(|it| keys.get(*it)?.as_str()).or_else(|| match &fact {
                DirectoryFact::FlowDefined(it) => Some(&directory.queue(&it.queue_id, at)?.name),
                _ => None,
            })?;
        Some((fact.subject()?.1, name.to_owned()))
    });
    let named: BTreeMap<String, String> = named.collect();
    named.into_iter().map(|(id, name)| pb::DisplayName { id, name, ..Default::default() }).collect()
}

/// Whether a scope covers a key of a definition.
fn covers(scope: ApprovalScope, kind: DefinitionKind, key: &str) -> bool {
    match scope {
        ApprovalScope::Scripts => kind == DefinitionKind::Script,
        ApprovalScope::Forms => kind == DefinitionKind::Company && key == "evaluation_forms",
        ApprovalScope::WrapUpCodes => kind == DefinitionKind::Company && key == "wrap_up_codes",
        ApprovalScope::Approvals => {
            kind == DefinitionKind::Company && ["approvals", "exam", "trial"].contains(&key)
        }
        // A proposal states its hours apart from its definitions.
        ApprovalScope::Hours => false,
        // Articles are no definitions.
        ApprovalScope::Articles => false,
    }
}

/// Supervisors and readers see proposals, and must not learn the answers of an exam.
fn without_questions(fact: &DirectoryFact) -> DirectoryFact {
    let mut fact = fact.clone();
    if let DirectoryFact::CompanyDefined(company) = &mut fact
        && let Some(exam) = &mut company.exam
    {
        exam.questions.clear();
    }
    fact
}

/// The keys that change without being shown, with an exam's `questions` as a key of their own.
fn other_keys(sides: [Option<&DirectoryFact>; 2], zone: &str, shown: impl Fn(&str) -> bool) -> Vec<String> {
    let [before, after] = sides.map(|it| {
        let mut keys = it.map(|it| fields(it, zone)).unwrap_or_default();
        let questions = keys.get_mut("exam").and_then(|exam| exam.as_object_mut()?.remove("questions"));
        keys.extend(questions.map(|it| ("questions".to_owned(), it)));
        keys
    });
    let all: BTreeSet<&String> = before.keys().chain(after.keys()).collect();
    all.into_iter().filter(|key| !shown(key) && before.get(*key) != after.get(*key)).cloned().collect()
}

pub(crate) fn proposal_view(state: &State, record: &ProposalRecord) -> pb::ProposalView {
    let (proposal, decision) = (&record.proposal, record.decision.as_ref());
    let zone = state.directory().operator(proposal.proposed_at).map_or("UTC", |it| it.time_zone.as_str());
    let hours = |calendars: &[Calendar]| Side::of_hours(calendars, zone);
    let text = |scope, key: &str, Side(before, before_json), Side(after, after_json)| pb::ProposedText {
        scope: approval_scope_number(scope),
        key: key.to_owned(),
        before,
        after,
        before_json,
        after_json,
    };
    let mut texts: Vec<_> = proposal
        .hours
        .iter()
        .map(|it| text(ApprovalScope::Hours, &it.key, hours(&it.before), hours(&it.after)))
        .collect();
    let mut other_changes = Vec::new();
    for (fact, replaced) in proposal.facts.iter().zip(&record.replaced) {
        let Some((kind, key)) = fact.subject() else { continue };
        let sides = [
            replaced.as_ref(),
            Some(fact).filter(|it| !matches!(it, DirectoryFact::DefinitionRetired { .. })),
        ];
        for scope in &proposal.scopes {
            let shown = |name: &str| covers(*scope, kind, name);
            let [before, after] = sides
                .map(|it| it.map(|it| Side::of(&without_questions(it), zone, &shown)).unwrap_or_default());
            if before != after {
                texts.push(text(*scope, &key, before, after));
            }
        }
        // The values of the other changes would name the operator's agents, skills and limits.
        let keys =
            other_keys(sides, zone, |name| proposal.scopes.iter().any(|scope| covers(*scope, kind, name)));
        let detail = if sides.contains(&None) { String::new() } else { keys.join(", ") };
        let other = Change::between(sides[0], sides[1]).filter(|_| !keys.is_empty());
        other_changes.extend(other.map(|it| pb::Change { detail, ..change(it) }));
    }
    // The comment on a revision that also changed others may be about them.
    let alone = state.directory().proposals().filter(|it| it.revision == record.revision).count() == 1;
    let revision = state.history.records().find(|it| it.number == record.revision);
    pb::ProposalView {
        proposal_id: proposal.proposal_id.to_string(),
        digest: proposal.digest.clone(),
        scopes: proposal.scopes.iter().copied().map(approval_scope_number).collect(),
        author: record.author.clone(),
        author_name: state.directory().person_name(
            &record.author,
            &proposal.company_id,
            proposal.proposed_at,
        ),
        comment: revision
            .filter(|it| alone && it.transitions.is_empty())
            .map(|it| it.comment())
            .unwrap_or_default(),
        proposed_at_ms: proposal.proposed_at.0,
        planned_at_ms: proposal.planned_at.map_or(0, |at| at.0),
        texts,
        other_changes,
        names: names(state.directory(), record),
        outcome: decision.map_or(0, |it| proposal_outcome_number(it.outcome)),
        decided_by: decision.map(|it| it.author.clone()).unwrap_or_default(),
        decided_by_name: decision
            .map(|it| state.directory().person_name(&it.author, &proposal.company_id, it.decided_at))
            .unwrap_or_default(),
        reason: decision.map(|it| it.reason.clone()).unwrap_or_default(),
        decided_at_ms: decision.map_or(0, |it| it.decided_at.0),
        effective_at_ms: decision.filter(|it| it.outcome.applied()).map_or(0, |it| it.effective_at.0),
    }
}
