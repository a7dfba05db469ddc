//! `ConfigurationService`: reads the configuration and its history, and changes parts of it without a document.

mod change_set;
pub(crate) mod history;
mod import;
mod settings;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use serde_json::Value;
use sha2::{Digest, Sha256};
use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::configuration_service_server::ConfigurationService;
use trunkline_directory_rules::{ApplyRevision, DesiredState, Directory, Rejection, SkillChange};
use trunkline_model::facts::{AudioSamples, DefinitionKind};
use trunkline_model::kernel::Decider;
use trunkline_model::vocabulary::{FlowId, LEVEL_MAX, PhoneNumber, SkillLevel, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, reason_of, status_of};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};
use trunkline_runtime::telemetry;
use trunkline_runtime_host::audit::AUDITED;

use crate::owner::{State, rejected};
use crate::revision::ApplyRequest;
use crate::service::{Api, OwnerRequest, author_of, change, comment_of};
use crate::trial::{TrialCall, try_flow};
use change_set::{Draft, definitions, restoring};
use history::History;
pub(crate) use import::slug;
use trunkline_directory_document::{company_of, fields, print};

const EDIT_COUNT_MAX: usize = 20_000;
const AGENT_COUNT_MAX: usize = 5_000;
const REPLY_COUNT_MAX: usize = 200;
const REVISION_PAGE_SIZES: PageSizes = PageSizes::new(50, 200);
/// How many differences of each revision a list shows.
const LISTED_DIFFERENCE_COUNT: usize = 5;
/// How often a change set is planned again because another revision came between its plan and its append.
const ATTEMPT_COUNT: usize = 4;
const TRIAL_CALLER: &str = "+493000000000";

/// A copy of the owner's state. Long computations use it, so that the owner stays free.
struct Snapshot {
    directory: Directory,
    history: History,
    now: Timestamp,
    cell_count: u32,
    mint: IdGenerator,
}

impl Snapshot {
    fn configuration(&self, at: Timestamp) -> Result<DesiredState, Status> {
        self.directory.configuration(at).ok_or_else(|| {
            let reason = "nothing is configured yet: apply a document first";
            status_of(RejectionKind::FailedPrecondition, "NOTHING_CONFIGURED", reason)
        })
    }

    fn past(&self, revision: u64) -> Result<DesiredState, Status> {
        let past = self.history.after(revision).and_then(|(directory, at)| directory.configuration(at));
        past.ok_or_else(|| no_revision(revision))
    }

    fn zone(&self) -> &str {
        self.directory.operator(self.now).map_or("UTC", |it| it.time_zone.as_str())
    }

    /// The configuration at `at`, and the same with the edits.
    fn draft(&self, edits: &[pb::Edit], at: Timestamp) -> Result<(DesiredState, Draft), Status> {
        if edits.len() > EDIT_COUNT_MAX {
            return Err(invalid(format!("a change set has at most {EDIT_COUNT_MAX} edits")));
        }
        let current = self.configuration(at)?;
        let draft = Draft::new(self, &current, edits, at);
        Ok((current, draft))
    }

    fn plan(
        &self,
        edits: &[pb::Edit],
        effective_at_ms: i64,
    ) -> Result<(pb::ChangeSetPlan, Option<ApplyRevision>), Status> {
        let effective_at = (effective_at_ms != 0).then_some(Timestamp(effective_at_ms));
        let (current, draft) = self.draft(edits, effective_at.unwrap_or(self.now).max(self.now))?;
        draft.plan(self, &current, effective_at).map_err(|it| rejected(&it))
    }
}

fn invalid(reason: impl std::fmt::Display) -> Status {
    status_of(RejectionKind::InvalidArgument, "INVALID_ARGUMENT", reason.to_string())
}

fn is_stale(status: &Status) -> bool {
    reason_of(status).is_some_and(|it| it == "STALE_BASE")
}

fn no_revision(revision: u64) -> Status {
    status_of(RejectionKind::NotFound, "REVISION_UNKNOWN", format!("there is no revision {revision}"))
}

impl Api {
    /// Computes something from a snapshot, off the request threads.
    async fn compute<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Snapshot) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let copy = |state: &State| (state.directory().clone(), state.history.clone());
        let (directory, history) = self.gate.inspect(copy).await?;
        let (now, cell_count) = (self.platform.clock.now(), self.platform.log.cell_count());
        let snapshot = Snapshot { directory, history, now, cell_count, mint: self.platform.mint.clone() };
        let done = tokio::task::spawn_blocking(move || work(&snapshot)).await;
        done.map_err(|_| Status::internal("the computation did not end"))?
    }

    /// Plans a change set, and applies it unless another revision has come meanwhile.
    async fn apply_once(
        &self,
        request: &pb::ApplyChangeSetRequest,
        traceparent: &str,
    ) -> Result<pb::ApplyChangeSetResponse, Status> {
        let (edits, effective_at_ms) = (request.edits.clone(), request.effective_at_ms);
        let planned = self.compute(move |it| it.plan(&edits, effective_at_ms)).await?;
        self.apply_planned(request, planned, traceparent).await
    }

    async fn apply_planned(
        &self,
        request: &pb::ApplyChangeSetRequest,
        (plan, command): (pb::ChangeSetPlan, Option<ApplyRevision>),
        traceparent: &str,
    ) -> Result<pb::ApplyChangeSetResponse, Status> {
        let (author, comment) = (author_of(&request.author)?, comment_of(&request.comment)?);
        let Some(mut command) = command.filter(|_| !plan.differences.is_empty()) else {
            return Ok(pb::ApplyChangeSetResponse { revision: 0, plan: Some(plan), changes: Vec::new() });
        };
        confirmed(request, &plan)?;
        command.author = author;
        let traceparent = traceparent.to_owned();
        let order = Box::new(ApplyRequest { document: None, command, forced: false, comment, traceparent });
        let applied = self.gate.ask(|answer| OwnerRequest::Apply { order, answer }).await?;
        // The plan had no problem, so a concurrent revision must have caused this one.
        let stale = Rejection::StaleBase {
            base_revision: applied.revision.saturating_sub(1),
            revision: applied.revision,
        };
        let changes = applied.result.map_err(|_| rejected(&stale))?.into_iter().map(change).collect();
        Ok(pb::ApplyChangeSetResponse { revision: applied.revision, plan: Some(plan), changes })
    }
}

#[tonic::async_trait]
impl ConfigurationService for Api {
    async fn get_document(
        &self,
        request: Request<pb::GetDocumentRequest>,
    ) -> Result<Response<pb::GetDocumentResponse>, Status> {
        let asked = request.into_inner().revision;
        let printed = self.compute(move |it| {
            let (revision, wanted) = if asked == 0 {
                (it.directory.revision(), it.configuration(it.now)?)
            } else {
                (asked, it.past(asked)?)
            };
            // A change set that is still scheduled is not in the document, which must not undo it once it takes effect.
            let planned = it.history.records().filter(|record| asked == 0 && record.planned_after(it.now));
            let known = planned.map(|record| record.number - 1).min().unwrap_or(revision);
            Ok(pb::GetDocumentResponse { revision, document: print(&wanted, known) })
        });
        printed.await.map(Response::new)
    }

    async fn list_definitions(
        &self,
        request: Request<pb::ListDefinitionsRequest>,
    ) -> Result<Response<pb::ListDefinitionsResponse>, Status> {
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let listed = self.compute(move |it| {
            let all = definitions(&it.configuration(it.now)?).into_iter();
            let shown = all.filter(|((kind, _), _)| *kind != DefinitionKind::ApiKey);
            let (page, next_page_token) =
                pager.page(shown, |((kind, key), _)| (*kind as u32, TextKey(key.clone())));
            let definitions = page.into_iter().map(|((kind, key), fact)| pb::Definition {
                kind: kind.as_str().to_owned(),
                key,
                company_id: company_of(&fact).map(ToString::to_string).unwrap_or_default(),
                json: Value::Object(fields(&fact, it.zone())).to_string(),
            });
            Ok(pb::ListDefinitionsResponse {
                revision: it.directory.revision(),
                definitions: definitions.collect(),
                next_page_token,
            })
        });
        listed.await.map(Response::new)
    }

    async fn plan_change_set(
        &self,
        request: Request<pb::PlanChangeSetRequest>,
    ) -> Result<Response<pb::PlanChangeSetResponse>, Status> {
        let request = request.into_inner();
        let planned = self.compute(move |it| {
            let (plan, _) = it.plan(&request.edits, request.effective_at_ms)?;
            Ok(pb::PlanChangeSetResponse { base_revision: it.directory.revision(), plan: Some(plan) })
        });
        planned.await.map(Response::new)
    }

    async fn apply_change_set(
        &self,
        request: Request<pb::ApplyChangeSetRequest>,
    ) -> Result<Response<pb::ApplyChangeSetResponse>, Status> {
        let (traceparent, audited) = (telemetry::extract(&request), request.metadata().contains_key(AUDITED));
        let request = request.into_inner();
        let mut result = self.apply_once(&request, &traceparent).await;
        for _ in 1..ATTEMPT_COUNT {
            if !result.as_ref().is_err_and(is_stale) {
                break;
            }
            result = self.apply_once(&request, &traceparent).await;
        }
        let applied = result?;
        if applied.revision != 0 {
            self.note(audited, "configuration_applied", &request.author, applied.revision, &applied.changes);
        }
        Ok(Response::new(applied))
    }

    async fn list_revisions(
        &self,
        request: Request<pb::ListRevisionsRequest>,
    ) -> Result<Response<pb::ListRevisionsResponse>, Status> {
        let pb::ListRevisionsRequest { before_revision, page_size, page_token, kind, key } =
            request.into_inner();
        let pager = Pager::new(page_size, &page_token, REVISION_PAGE_SIZES)?;
        let listed = self.compute(move |it| {
            let about = |it: &&history::Transition| {
                kind.is_empty() || (it.subject.0.as_str() == kind && it.subject.1 == key)
            };
            let records = it.history.records().filter(|record| {
                (before_revision == 0 || record.number < before_revision)
                    && (kind.is_empty() || record.transitions.iter().any(|it| about(&it)))
            });
            let (page, next_page_token) = pager.page(records, |record| Reverse(record.number));
            let next_before_revision =
                page.last().filter(|_| !next_page_token.is_empty()).map_or(0, |it| it.number);
            let revisions = page.into_iter().map(|record| {
                it.history.describe(
                    record,
                    record.transitions.iter().filter(about).take(LISTED_DIFFERENCE_COUNT),
                    it.zone(),
                )
            });
            Ok(pb::ListRevisionsResponse {
                revisions: revisions.collect(),
                next_before_revision,
                next_page_token,
            })
        });
        listed.await.map(Response::new)
    }

    async fn get_revision(
        &self,
        request: Request<pb::GetRevisionRequest>,
    ) -> Result<Response<pb::GetRevisionResponse>, Status> {
        let number = request.into_inner().revision;
        let found = self.compute(move |it| {
            let record =
                it.history.records().find(|it| it.number == number).ok_or_else(|| no_revision(number))?;
            Ok(pb::GetRevisionResponse {
                revision: Some(it.history.describe(record, record.transitions.iter(), it.zone())),
            })
        });
        found.await.map(Response::new)
    }

    async fn plan_restore(
        &self,
        request: Request<pb::PlanRestoreRequest>,
    ) -> Result<Response<pb::PlanRestoreResponse>, Status> {
        let number = request.into_inner().revision;
        let edits = self.compute(move |it| Ok(restoring(it, &it.configuration(it.now)?, &it.past(number)?)));
        Ok(Response::new(pb::PlanRestoreResponse { edits: edits.await? }))
    }

    async fn plan_agent_import(
        &self,
        request: Request<pb::PlanAgentImportRequest>,
    ) -> Result<Response<pb::PlanAgentImportResponse>, Status> {
        let request = request.into_inner();
        let planned = self.compute(move |it| {
            let (_, draft) = it.draft(&request.edits, it.now)?;
            import::plan(&request, &draft.wanted)
                .map_err(|reason| status_of(RejectionKind::InvalidArgument, "SHEET_UNREADABLE", reason))
        });
        planned.await.map(Response::new)
    }

    async fn change_agent_skills(
        &self,
        request: Request<pb::ChangeAgentSkillsRequest>,
    ) -> Result<Response<pb::ChangeAgentSkillsResponse>, Status> {
        let (traceparent, audited) = (telemetry::extract(&request), request.metadata().contains_key(AUDITED));
        let request = request.into_inner();
        let (author, wanted) = (author_of(&request.author)?, skill_change(&request)?);
        let ask = |answer| OwnerRequest::Skills { change: wanted, author, traceparent, answer };
        let (revision, done) = self.gate.ask(ask).await?;
        let changes: Vec<pb::Change> = done.changes.into_iter().map(change).collect();
        if revision != 0 {
            self.note(audited, "agent_skills_changed", &request.author, revision, &changes);
        }
        let refusal =
            |it| pb::AgentRefusal { agent_id: format!("{it}"), reason: format!("no agent {it} is defined") };
        let refusals = done.unknown.into_iter().map(refusal).collect();
        Ok(Response::new(pb::ChangeAgentSkillsResponse { revision, refusals, changes }))
    }

    async fn store_audio(
        &self,
        request: Request<pb::StoreAudioRequest>,
    ) -> Result<Response<pb::StoreAudioResponse>, Status> {
        let bytes = request.into_inner().samples;
        if bytes.is_empty() || bytes.len() > AudioSamples::BYTES_MAX || bytes.len() % 2 == 1 {
            return Err(invalid(
                "a part has up to 30 s of 16-bit samples at 8 kHz: an even number of bytes from 2 to 480,000",
            ));
        }
        let (sha256, samples) = (hex::encode(Sha256::digest(&bytes)), AudioSamples(bytes[..].into()));
        self.gate.ask(|answer| OwnerRequest::StoreAudio { sha256: sha256.clone(), samples, answer }).await?;
        Ok(Response::new(pb::StoreAudioResponse { sha256 }))
    }

    async fn get_audio(
        &self,
        request: Request<pb::GetAudioRequest>,
    ) -> Result<Response<pb::GetAudioResponse>, Status> {
        let sha256 = request.into_inner().sha256;
        let found = self.gate.inspect(move |state| state.audio.get(&sha256).cloned()).await?;
        let samples = found
            .ok_or_else(|| status_of(RejectionKind::NotFound, "AUDIO_UNKNOWN", "no audio has this digest"))?;
        Ok(Response::new(pb::GetAudioResponse { samples: samples.0.to_vec().into() }))
    }

    async fn try_flow(
        &self,
        request: Request<pb::TryFlowRequest>,
    ) -> Result<Response<pb::TryFlowResponse>, Status> {
        let request = request.into_inner();
        self.compute(move |it| trial(it, &request)).await.map(Response::new)
    }
}

/// Refuses a plan with a removal that the request does not list.
fn confirmed(request: &pb::ApplyChangeSetRequest, plan: &pb::ChangeSetPlan) -> Result<(), Status> {
    let confirmed: BTreeSet<&String> = request.confirmed_removals.iter().collect();
    let removals = plan.differences.iter().filter(|it| it.change() == pb::ChangeKind::Retired);
    if let Some(removal) =
        removals.map(|it| format!("{} {}", it.kind, it.key)).find(|it| !confirmed.contains(it))
    {
        let reason = format!("the change set removes {removal}: list it in confirmed_removals");
        return Err(status_of(RejectionKind::FailedPrecondition, "REMOVAL_UNCONFIRMED", reason));
    }
    Ok(())
}

fn skill_change(request: &pb::ChangeAgentSkillsRequest) -> Result<SkillChange, Status> {
    if !(1..=AGENT_COUNT_MAX).contains(&request.agent_ids.len()) {
        return Err(invalid(format!("agent_ids names 1 to {AGENT_COUNT_MAX} agents")));
    }
    let skill = |it: &pb::AgentSkill| {
        let level = u8::try_from(it.level).ok().filter(|it| *it <= LEVEL_MAX);
        let level = level.ok_or_else(|| invalid(format!("a level is from 1 to {LEVEL_MAX}")))?;
        Ok(SkillLevel {
            skill_id: it.skill_id.parse().map_err(invalid)?,
            level: if level == 0 { LEVEL_MAX } else { level },
        })
    };
    Ok(SkillChange {
        agents: request
            .agent_ids
            .iter()
            .map(|it| it.parse().map_err(invalid))
            .collect::<Result<_, Status>>()?,
        set: request.skills.iter().map(skill).collect::<Result<_, Status>>()?,
        removed: request
            .removed_skill_ids
            .iter()
            .map(|it| it.parse().map_err(invalid))
            .collect::<Result<_, Status>>()?,
    })
}

/// Tries a flow as it would be after the pending edits.
fn trial(snapshot: &Snapshot, request: &pb::TryFlowRequest) -> Result<pb::TryFlowResponse, Status> {
    if request.replies.len() > REPLY_COUNT_MAX {
        return Err(invalid(format!("a trial has at most {REPLY_COUNT_MAX} replies")));
    }
    let flow_id = FlowId::parse(&request.flow_id).map_err(invalid)?;
    let caller = request.caller.replace(' ', "");
    let caller =
        PhoneNumber::parse(if caller.is_empty() { TRIAL_CALLER } else { &caller }).map_err(invalid)?;
    let (plan, command) = snapshot.plan(&request.edits, 0)?;
    let Some(command) = command else {
        let conflicts = plan.conflicts.into_iter().map(|it| pb::FieldProblem {
            reason: format!("revision {} has changed this", it.revision),
            kind: it.kind,
            key: it.key,
            field: it.field,
        });
        return Ok(pb::TryFlowResponse {
            events: Vec::new(),
            problems: plan.problems.into_iter().chain(conflicts).collect(),
        });
    };
    let mut directory = snapshot.directory.clone();
    let facts = directory.decide(snapshot.now, command).map_err(|it| rejected(&it))?;
    facts.iter().for_each(|it| directory.evolve(it));
    let at = if request.called_at_ms == 0 { snapshot.now } else { Timestamp(request.called_at_ms) };
    if at < snapshot.now {
        return Err(invalid("called_at_ms is in the past, when the pending edits did not count"));
    }
    let flow = directory.flow(&flow_id, at);
    let flow = flow.ok_or_else(|| {
        status_of(RejectionKind::NotFound, "FLOW_UNKNOWN", format!("no flow {flow_id} is defined"))
    })?;
    let dialled = directory.numbers(at).find(|it| it.flow_id == flow_id).map(|it| it.number.clone());
    let events =
        try_flow(&directory, flow, &TrialCall { caller, dialled, at }, &request.replies).map_err(invalid)?;
    let events =
        events.into_iter().map(|it| pb::TrialEvent { kind: it.kind.to_owned(), subject: it.subject });
    Ok(pb::TryFlowResponse { events: events.collect(), problems: Vec::new() })
}
