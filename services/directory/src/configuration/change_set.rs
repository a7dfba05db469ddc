//! A change set: edits of single definitions, laid over the configuration in force. The result is a whole desired state, which goes
//! through the same plan as a document.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde_json::{Map, Value};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_rules::{ApplyRevision, DesiredState, Problem, Rejection, notices};
use trunkline_model::facts::{DefinitionKind, DirectoryFact, Person, Role};
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp};

use super::Snapshot;
use super::history::{Subject, Transition, subject_of};
use trunkline_directory_document::{KeptSecrets, company_of, fields, read_fragment};

/// Separates the definition from the field in the path of a problem. A login has dots, so a dot cannot.
const FIELD_MARK: char = '\t';

/// The configuration with the edits applied.
pub(super) struct Draft {
    pub wanted: DesiredState,
    /// Edits that could not be read. They are not in `wanted`.
    problems: Vec<pb::FieldProblem>,
    conflicts: Vec<pb::Conflict>,
    notices: Vec<Problem>,
}

/// A definition that an edit added or changed.
struct Edited {
    path: String,
    fact: DirectoryFact,
    dated: bool,
}

struct Editor<'a> {
    zone: &'a str,
    /// The definitions that no edit has touched yet.
    untouched: BTreeMap<Subject, DirectoryFact>,
    edited: Vec<Edited>,
    kept_secrets: KeptSecrets,
    problems: Vec<Problem>,
    conflicts: Vec<(Subject, String, Value)>,
}

pub(super) fn definitions(wanted: &DesiredState) -> BTreeMap<Subject, DirectoryFact> {
    let contracts =
        wanted.contracts.iter().map(|it| DirectoryFact::ContractDefined(it.wanted.contract.clone()));
    let facts = wanted.definitions().map(|(_, fact)| fact).chain(contracts);
    facts.filter_map(|fact| Some((subject_of(&fact)?, fact))).collect()
}

fn path_of((kind, key): &Subject) -> String {
    format!("{} {key}{FIELD_MARK}", kind.as_str())
}

fn field_problem(problem: &Problem) -> pb::FieldProblem {
    let (subject, field) = problem.path.split_once(FIELD_MARK).unwrap_or_default();
    let (kind, key) = subject.split_once(' ').unwrap_or_default();
    let [kind, key, field] = [kind, key, field.trim_start_matches('.')].map(str::to_owned);
    pb::FieldProblem { kind, key, field, reason: problem.reason.clone() }
}

pub(super) fn object(json: &str) -> Result<Map<String, Value>, String> {
    if json.is_empty() {
        Ok(Map::new())
    } else {
        serde_json::from_str(json).map_err(|it| format!("expected a JSON object: {it}"))
    }
}

impl Draft {
    /// Lays edits over `current`, the configuration at `at`.
    pub(super) fn new(
        snapshot: &Snapshot,
        current: &DesiredState,
        edits: &[pb::Edit],
        at: Timestamp,
    ) -> Self {
        let mut editor = Editor {
            zone: &current.operator.wanted.time_zone,
            untouched: definitions(current),
            edited: Vec::new(),
            kept_secrets: KeptSecrets::default(),
            problems: Vec::new(),
            conflicts: Vec::new(),
        };
        let mut seen = BTreeSet::new();
        for edit in edits {
            let result = match DefinitionKind::ALL.into_iter().find(|it| it.as_str() == edit.kind) {
                None => Err(format!("`{}` is not a kind of definition", edit.kind)),
                Some(kind) if !seen.insert((kind, &edit.key)) => Err("it has two edits".to_owned()),
                Some(kind) => editor.edit((kind, edit.key.clone()), edit),
            };
            if let Err(reason) = result {
                let path = format!("{} {}{FIELD_MARK}", edit.kind, edit.key);
                editor.problems.push(Problem { path, reason, other: None });
            }
        }
        let Editor { untouched, edited, kept_secrets, problems, conflicts, .. } = editor;
        let mut wanted = DesiredState::new(current.operator.clone());
        untouched.into_iter().for_each(|(subject, fact)| wanted.push(path_of(&subject), fact));
        // Edited definitions come last, so that a duplicate is reported at the edit.
        for Edited { path, fact, dated } in edited {
            wanted.push(path, fact);
            if let (false, Some(contract)) = (dated, wanted.contracts.last_mut()) {
                contract.wanted.dated = false;
            }
        }
        remove_sign_ins(&mut wanted, snapshot, at);
        let mut notices = kept_secrets.fill(&mut wanted, &snapshot.directory, at, || snapshot.mint.random());
        // A new agent without a password is usual: it has the browser phone.
        notices.retain(|it| {
            field_problem(it)
                .key
                .parse::<AgentId>()
                .is_ok_and(|id| snapshot.directory.agent(&id, at).is_some())
        });
        let history = if conflicts.is_empty() { BTreeMap::new() } else { snapshot.history.by_subject() };
        let conflict = |(subject, field, current): (Subject, String, Value)| {
            let last = history.get(&subject).and_then(|it| it.first()).map(|(record, _)| *record);
            pb::Conflict {
                kind: subject.0.as_str().to_owned(),
                field,
                current_json: current.to_string(),
                revision: last.map_or(0, |it| it.number),
                author: last.map(|it| it.author.clone()).unwrap_or_default(),
                key: subject.1,
            }
        };
        let conflicts = conflicts.into_iter().map(conflict).collect();
        Self { wanted, problems: problems.iter().map(field_problem).collect(), conflicts, notices }
    }

    /// What the change set does, and the command that does it unless it has problems or conflicts.
    pub(super) fn plan(
        self,
        snapshot: &Snapshot,
        current: &DesiredState,
        effective_at: Option<Timestamp>,
    ) -> Result<(pb::ChangeSetPlan, Option<ApplyRevision>), Rejection> {
        let Self { wanted, problems, conflicts, notices: mut told } = self;
        let mut plan = pb::ChangeSetPlan { problems, conflicts, ..Default::default() };
        let old: BTreeSet<_> = notices(current).into_iter().map(|it| (it.path, it.reason)).collect();
        let known = |it: &Problem| old.contains(&(it.path.replace(FIELD_MARK, ""), it.reason.clone()));
        told.extend(notices(&wanted).into_iter().filter(|it| !known(it)));
        let command = ApplyRevision {
            wanted: Some(wanted),
            withdraws: None,
            author: String::new(),
            effective_at,
            base_revision: snapshot.directory.revision(),
            source_sha256: String::new(),
            cell_count: snapshot.cell_count,
        };
        let preview = match snapshot.directory.foresee(snapshot.now, &command) {
            Ok(preview) => Some(preview),
            Err(Rejection::Problems(found)) => {
                // What refers to an unreadable new definition is not at fault.
                let unread: Vec<String> = plan.problems.iter().map(|it| format!(" {} ", it.key)).collect();
                let own = found.iter().filter(|it| !unread.iter().any(|key| it.reason.contains(key)));
                plan.problems.extend(own.map(field_problem));
                None
            }
            Err(rejection) => return Err(rejection),
        };
        let preview = preview.filter(|_| plan.problems.is_empty() && plan.conflicts.is_empty());
        plan.notices =
            told.iter().chain(preview.iter().flat_map(|it| &it.notices)).map(field_problem).collect();
        let Some(preview) = preview else { return Ok((plan, None)) };
        let (zone, history) = (&current.operator.wanted.time_zone, snapshot.history.by_subject());
        let proposed = preview.proposals.iter().map(|it| (it.company_id.to_string(), &it.facts));
        let transitions =
            std::iter::once((String::new(), &preview.facts)).chain(proposed).flat_map(|(approver, facts)| {
                let facts: Vec<_> = facts.iter().cloned().map(Arc::new).collect();
                let transitions = Transition::all(&snapshot.directory, &facts, preview.effective_at);
                transitions.into_iter().map(move |it| (approver.clone(), it))
            });
        for (approver_company_id, transition) in transitions {
            let mut difference = pb::Difference { approver_company_id, ..transition.difference(zone) };
            if let (Some(_), Some(_), Some(past)) =
                (&transition.before, &transition.after, history.get(&transition.subject))
            {
                let from_document = |key: &String| {
                    let last = past.iter().find(|(_, it)| it.changed_keys(zone).contains(key));
                    last.is_some_and(|(record, _)| record.documented)
                };
                difference.fields_taken_over =
                    transition.changed_keys(zone).into_iter().filter(from_document).collect();
            }
            plan.differences.push(difference);
        }
        Ok((plan, Some(command)))
    }
}

/// A removed agent takes its sign-in with it. A person with another role stays, without the agent.
fn remove_sign_ins(wanted: &mut DesiredState, snapshot: &Snapshot, at: Timestamp) {
    let agents: BTreeSet<_> = wanted.agents.iter().map(|it| &it.wanted.agent_id).collect();
    wanted.people.retain_mut(|placed| {
        let person = &mut placed.wanted;
        let removed = person
            .agent_id
            .take_if(|it| !agents.contains(&*it) && snapshot.directory.agent(it, at).is_some());
        person.kept |= removed.is_some();
        removed.is_none() || person.role != Role::Agent
    });
}

impl Editor<'_> {
    fn edit(&mut self, subject: Subject, edit: &pb::Edit) -> Result<(), String> {
        let known = self.untouched.get(&subject).cloned();
        match &known {
            Some(DirectoryFact::PersonDefined(it)) if it.role == Role::Administrator => {
                return Err(ADMINISTRATOR.to_owned());
            }
            Some(DirectoryFact::ApiKeyDefined(_)) => {
                return Err("API keys are changed at /v1/keys".to_owned());
            }
            _ => {}
        }
        let (changed, seen) = (object(&edit.json)?, object(&edit.previous_json)?);
        let mut keys = Map::new();
        match (edit.change(), &known) {
            (pb::ChangeKind::Unspecified, _) => return Err("an edit adds, changes or retires".to_owned()),
            (pb::ChangeKind::Retired, _) => return self.retire(&subject),
            (pb::ChangeKind::Changed, None) => {
                self.conflicts.push((subject, String::new(), Value::Null));
                return Ok(());
            }
            (pb::ChangeKind::Changed, Some(known)) => keys = fields(known, self.zone),
            (pb::ChangeKind::Added, _) => {}
        }
        for (key, value) in changed {
            let current = keys.remove(&key).unwrap_or_default();
            if current != value && seen.get(&key).is_some_and(|seen| *seen != current) {
                self.conflicts.push((subject.clone(), key.clone(), current));
            }
            if !value.is_null() {
                keys.insert(key, value);
            }
        }
        if subject.0 == DefinitionKind::Agent {
            keys.insert("keep_secret".to_owned(), true.into());
        }
        let changes = known.as_ref().filter(|_| edit.change() == pb::ChangeKind::Changed);
        let named = (!edit.company_id.is_empty()).then(|| CompanyId::parse(&edit.company_id));
        let company_id = named.transpose().map_err(|it| it.to_string())?;
        let company_id = company_id.as_ref().or_else(|| changes.and_then(company_of));
        let path = path_of(&subject);
        let mut fragment = match read_fragment(subject.0, &path, &keys, company_id, self.zone) {
            Ok(fragment) => fragment,
            Err(problems) => {
                self.problems.extend(problems);
                return Ok(());
            }
        };
        if let DirectoryFact::PersonDefined(person) = &mut fragment.fact {
            sign_in(person, changes)?;
        }
        if changes.is_some() {
            self.untouched.remove(&subject);
        }
        if fragment.secret_kept {
            self.kept_secrets.0.insert(path.clone());
        }
        self.edited.push(Edited { path, fact: fragment.fact, dated: fragment.dated });
        Ok(())
    }

    fn retire(&mut self, (kind, key): &Subject) -> Result<(), String> {
        match kind {
            DefinitionKind::Operator => return Err("the operator cannot be removed".to_owned()),
            // A contract ends with all its versions.
            DefinitionKind::Contract => {
                let prefix = format!("{}/", key.split('/').next().unwrap_or_default());
                self.untouched.retain(|(other, key), _| other != kind || !key.starts_with(&prefix));
            }
            _ => drop(self.untouched.remove(&(*kind, key.clone()))),
        }
        Ok(())
    }
}

/// Only the access service guards against the loss of the last administrator.
const ADMINISTRATOR: &str = "administrators are changed at /v1/people";

/// Marks an edited person so that documents leave it alone, and keeps its password.
fn sign_in(person: &mut Person, known: Option<&DirectoryFact>) -> Result<(), String> {
    if person.role == Role::Administrator {
        return Err(ADMINISTRATOR.to_owned());
    }
    person.kept = true;
    if let Some(DirectoryFact::PersonDefined(known)) = known
        && known.login == person.login
    {
        person.password_hash.clone_from(&known.password_hash);
        person.password_chosen = known.password_chosen;
    }
    Ok(())
}

/// The edits that lead from the configuration `current` back to `past`. People, keys and passwords stay as they are.
pub(super) fn restoring(snapshot: &Snapshot, current: &DesiredState, past: &DesiredState) -> Vec<pb::Edit> {
    let zone = &current.operator.wanted.time_zone;
    let (now, then) = (definitions(current), definitions(past));
    let restored = |kind: DefinitionKind| !matches!(kind, DefinitionKind::Person | DefinitionKind::ApiKey);
    let edit = |(kind, key): &Subject,
                fact: &DirectoryFact,
                change: pb::ChangeKind,
                json: Map<String, Value>| pb::Edit {
        kind: kind.as_str().to_owned(),
        key: key.clone(),
        company_id: company_of(fact).map(ToString::to_string).unwrap_or_default(),
        change: change.into(),
        json: Value::Object(json).to_string(),
        previous_json: String::new(),
    };
    let mut edits = Vec::new();
    for (subject, fact) in
        now.iter().filter(|(subject, _)| restored(subject.0) && !then.contains_key(*subject))
    {
        let stays = match fact {
            DirectoryFact::ContractDefined(it) => {
                past.contracts.iter().any(|old| old.wanted.contract.contract_id == it.contract_id)
            }
            other => matches!(other, DirectoryFact::OperatorDefined(_)),
        };
        if !stays {
            edits.push(edit(subject, fact, pb::ChangeKind::Retired, Map::new()));
        }
    }
    for (subject, fact) in then.iter().filter(|(subject, _)| restored(subject.0)) {
        let old = fields(fact, zone);
        let present = match subject.0 {
            DefinitionKind::Operator => now.iter().find(|(it, _)| it.0 == subject.0),
            _ => now.get_key_value(subject),
        };
        let Some((subject, present)) = present else {
            edits.push(edit(subject, fact, pb::ChangeKind::Added, old));
            continue;
        };
        let new = fields(present, zone);
        let differing: BTreeSet<&String> =
            old.keys().chain(new.keys()).filter(|key| old.get(*key) != new.get(*key)).collect();
        let values = |of: &Map<String, Value>| -> Map<String, Value> {
            differing.iter().map(|key| ((*key).clone(), of.get(*key).cloned().unwrap_or_default())).collect()
        };
        if !differing.is_empty() || company_of(fact) != company_of(present) {
            let previous_json = Value::Object(values(&new)).to_string();
            edits.push(pb::Edit {
                previous_json,
                ..edit(subject, fact, pb::ChangeKind::Changed, values(&old))
            });
        }
    }
    // An agreed version never changes, so old prices are restored as a new version that takes effect with the revision.
    let newest: BTreeMap<_, _> =
        past.contracts.iter().map(|it| (&it.wanted.contract.contract_id, &it.wanted.contract)).collect();
    for (contract_id, old) in newest {
        let Some(last) = snapshot.directory.contract_versions(contract_id).last() else { continue };
        let mut again = old.clone();
        (again.version, again.effective_at) = (last.version, last.effective_at);
        if again != *last {
            again.version += 1;
            let subject = (DefinitionKind::Contract, format!("{contract_id}/{}", again.version));
            let fact = DirectoryFact::ContractDefined(again);
            let mut json = fields(&fact, zone);
            json.remove("effective_from");
            edits.push(edit(&subject, &fact, pb::ChangeKind::Added, json));
        }
    }
    edits
}
