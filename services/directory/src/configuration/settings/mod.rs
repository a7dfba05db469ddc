//! Settings: some keys of one definition, which a user changes without the permission to change the rest. A change of them becomes a
//! change set of that definition.

mod campaign;
mod sections;

use serde_json::{Map, Value};
use tonic::{Request, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_document::fields;
use trunkline_directory_rules::{ApplyRevision, DesiredState, SettingsProposal, SettingsRejection};
use trunkline_model::facts::{DefinitionKind, DirectoryFact, Proposal, ProposalOutcome};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry;
use trunkline_runtime_host::audit::AUDITED;

use super::change_set::object;
use super::{ATTEMPT_COUNT, Snapshot, invalid, is_stale};
use crate::owner::rejected;
use crate::service::Api;

/// The keys that one permission opens in one definition.
struct Settings<'a> {
    in_force: DirectoryFact,
    /// The place of each key in the definition, as `campaigns[1].ring`. The key is its last part.
    paths: Vec<String>,
    /// The pending proposal that a change begins from, and replaces.
    continued: Option<SettingsProposal<'a>>,
    zone: &'a str,
}

/// A change of settings, checked against one snapshot.
struct PlannedChange {
    /// The keys that change.
    summary: String,
    comment: String,
    problems: Vec<pb::FieldProblem>,
    plan: pb::ChangeSetPlan,
    command: Option<ApplyRevision>,
    /// The pending proposal, when the change leads back to the values in force.
    withdrawn: Option<Proposal>,
}

fn key_of(path: &str) -> &str {
    path.rsplit('.').next().unwrap_or(path)
}

/// The JSON pointer of a path.
fn pointer(path: &str) -> String {
    format!("/{}", path.replace(['.', '['], "/").replace(']', ""))
}

fn problem(field: &str, reason: impl ToString) -> pb::FieldProblem {
    pb::FieldProblem { field: field.to_owned(), reason: reason.to_string(), ..pb::FieldProblem::default() }
}

fn proposal_waiting(rejection: SettingsRejection) -> Status {
    status_of(RejectionKind::FailedPrecondition, "PROPOSAL_WAITING", rejection.to_string())
}

fn changed_meanwhile(what: &str) -> Status {
    let reason = format!("{what} was changed meanwhile: read the settings again");
    status_of(RejectionKind::FailedPrecondition, "SETTINGS_CHANGED", reason)
}

impl Settings<'_> {
    /// The definition that a change begins from.
    fn base(&self) -> DirectoryFact {
        let proposed = self.continued.map(|it| DirectoryFact::CompanyDefined(it.proposed.clone()));
        proposed.unwrap_or_else(|| self.in_force.clone())
    }

    fn values(&self, definition: &DirectoryFact) -> Value {
        let all = Value::Object(fields(definition, self.zone));
        let value = |path: &String| Some((key_of(path).to_owned(), all.pointer(&pointer(path))?.clone()));
        Value::Object(self.paths.iter().filter_map(value).collect())
    }

    /// The keys of the request that differ from the base.
    fn changed_keys(&self, change: &pb::SettingsChange) -> Result<Map<String, Value>, Status> {
        let (mut changed, seen) =
            (object(&change.json).map_err(invalid)?, object(&change.previous_json).map_err(invalid)?);
        let (current, allowed) =
            (self.values(&self.base()), self.paths.iter().map(|it| key_of(it)).collect::<Vec<_>>());
        changed.retain(|key, value| current[key] != *value);
        for key in changed.keys() {
            if !allowed.contains(&key.as_str()) {
                return Err(invalid(format!(
                    "`{key:.40}` cannot be changed here, only {}",
                    allowed.join(", ")
                )));
            } else if seen.get(key).is_some_and(|it| *it != current[key]) {
                return Err(changed_meanwhile(&format!("`{key}`")));
            }
        }
        Ok(changed)
    }

    /// The edit that leads from the definition in force to the base with the changed keys.
    fn edit(&self, changed: &Map<String, Value>) -> pb::Edit {
        let mut wanted = Value::Object(fields(&self.base(), self.zone));
        for (path, value) in self.paths.iter().filter_map(|it| Some((it, changed.get(key_of(it))?))) {
            let mut parent = &mut wanted;
            for step in pointer(path).split('/').skip(1).take(path.matches(['.', '[']).count()) {
                parent = match step.parse::<usize>() {
                    Ok(index) => &mut parent[index],
                    Err(_) => &mut parent[step],
                };
            }
            parent[key_of(path)] = value.clone();
            parent.as_object_mut().into_iter().for_each(|keys| keys.retain(|_, it| !it.is_null()));
        }
        // An edit keeps the keys that it does not name.
        for key in fields(&self.in_force, self.zone).keys() {
            wanted[key] = wanted[key].take();
        }
        let (kind, key) = self.in_force.subject().expect("settings are keys of a definition");
        let change = pb::ChangeKind::Changed.into();
        pb::Edit {
            kind: kind.as_str().to_owned(),
            key,
            change,
            json: wanted.to_string(),
            ..pb::Edit::default()
        }
    }

    /// A problem of the change set, at its place in the settings.
    fn placed(&self, edit: &pb::Edit, it: &pb::FieldProblem) -> pb::FieldProblem {
        if it.key == edit.key {
            let path = self.paths.iter().find(|path| {
                it.field
                    .strip_prefix(*path)
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
            });
            problem(path.map_or("", |path| &it.field[path.len() - key_of(path).len()..]), &it.reason)
        } else if edit.kind == DefinitionKind::Operator.as_str() {
            problem("", format!("{} {}: {}", it.kind, it.key, it.reason).trim_start_matches([' ', ':']))
        } else {
            // The other definition may be outside the author's scope.
            problem("", "the change does not fit the other definitions: ask an administrator")
        }
    }

    /// `limits` finds what the author may not set, in the configuration with the change.
    fn plan(
        &self,
        snapshot: &Snapshot,
        change: &pb::SettingsChange,
        limits: impl FnOnce(&DesiredState) -> Vec<pb::FieldProblem>,
    ) -> Result<PlannedChange, Status> {
        let changed = self.changed_keys(change)?;
        if let DirectoryFact::CompanyDefined(company) = &self.in_force {
            snapshot.directory.supersedes_no_proposal(company, self.continued).map_err(proposal_waiting)?;
        }
        let edit = self.edit(&changed);
        let (current, draft) = snapshot.draft(std::slice::from_ref(&edit), snapshot.now)?;
        let mut problems = limits(&draft.wanted);
        let (plan, command) = draft.plan(snapshot, &current, None).map_err(|it| rejected(&it))?;
        problems.extend(plan.problems.iter().map(|it| self.placed(&edit, it)));
        let withdrawn =
            self.continued.filter(|_| plan.differences.is_empty()).map(|it| it.record.proposal.clone());
        let summary = changed.keys().map(String::as_str).collect::<Vec<_>>().join(", ");
        Ok(PlannedChange { summary, comment: change.comment.clone(), problems, plan, command, withdrawn })
    }
}

impl Api {
    /// Applies what `planner` makes of the newest snapshot, and again if another revision came in between.
    async fn change_settings<R: Clone + Send + 'static>(
        &self,
        request: Request<R>,
        (action, author): (&str, String),
        planner: impl Fn(&Snapshot, &R) -> Result<PlannedChange, Status> + Copy + Send + 'static,
    ) -> Result<pb::SettingsResult, Status> {
        let (traceparent, audited) = (telemetry::extract(&request), request.metadata().contains_key(AUDITED));
        let request = request.into_inner();
        for _ in 0..ATTEMPT_COUNT {
            let asked = request.clone();
            let PlannedChange { summary, comment, problems, plan, command, withdrawn } =
                self.compute(move |it| planner(it, &asked)).await?;
            if !problems.is_empty() {
                return Ok(pb::SettingsResult { problems, ..Default::default() });
            }
            if let Some(it) = withdrawn {
                let texts = [it.company_id.as_str(), it.proposal_id.as_str(), &it.digest, &comment, &author];
                self.end_proposal(traceparent, ProposalOutcome::Withdrawn, texts).await?;
                let summary = format!("{summary}; proposal {} withdrawn", it.proposal_id);
                return Ok(pb::SettingsResult { summary, ..Default::default() });
            }
            let waiting = plan.differences.iter().any(|it| !it.approver_company_id.is_empty());
            let change_set =
                pb::ApplyChangeSetRequest { author: author.clone(), comment, ..Default::default() };
            let pb::ApplyChangeSetResponse { revision, changes, .. } =
                match self.apply_planned(&change_set, (plan, command), &traceparent).await {
                    Err(status) if is_stale(&status) => continue,
                    applied => applied?,
                };
            if revision == 0 {
                return Ok(pb::SettingsResult { waiting, ..Default::default() });
            }
            self.note(audited, action, &author, revision, &changes);
            return Ok(pb::SettingsResult { revision, problems, waiting, summary });
        }
        Err(changed_meanwhile("the configuration"))
    }
}
