//! Scripts at the desk: their version for a contact, and the answers to them.

use std::collections::BTreeMap;
use std::time::Duration;

use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1::RecordScriptAnswersRequest;
use trunkline_directory_rules::{AnswerProblem, AnswersRejection, Directory, follow_script};
use trunkline_model::facts::{Script, decode_answers, encode_answers};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, Timestamp};
use trunkline_proto::convert::script_page;
use trunkline_reporting_api::v1 as api;
use trunkline_reporting_api::v1::script_service_server::ScriptService;
use trunkline_reporting_rules::{ContactWork, SavedAnswers};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::platform::Platform;

use super::desk::DeskContact;
use super::{ReportingApi, bad_id};

/// How long answers wait for each of their two steps with the key store. They are sealed regardless.
const KEY_STORE_TIME_MAX: Duration = Duration::from_millis(300);

/// Answers `ScriptService`. Reporting knows a contact's version of a script, so it validates; agent-state writes the fact.
pub struct ScriptApi {
    reports: ReportingApi,
    agent_state: AgentStateClient,
}

impl ScriptApi {
    pub fn new(reports: ReportingApi, platform: &Platform) -> Self {
        Self {
            reports,
            agent_state: AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone()),
        }
    }

    async fn seal(&self, company_id: &CompanyId, contact_id: &ContactId, text: &str) -> String {
        let (keys, now) = (&self.reports.keys, self.reports.clock.now());
        drop(deadline::timeout(KEY_STORE_TIME_MAX, keys.load(company_id, now..=now)).await);
        let sealed = keys.seal(Some(company_id), contact_id, now, text);
        drop(deadline::timeout(KEY_STORE_TIME_MAX, keys.flush()).await);
        sealed
    }
}

#[tonic::async_trait]
impl ScriptService for ScriptApi {
    async fn save_script_answers(
        &self,
        request: Request<api::SaveScriptAnswersRequest>,
    ) -> Result<Response<api::SaveScriptAnswersResponse>, Status> {
        let api::SaveScriptAnswersRequest { agent_id, contact_id, script_id, page, answers, draft } =
            request.into_inner();
        let agent_id = AgentId::parse(&agent_id).map_err(|error| bad_id(&error))?;
        let contact_id = ContactId::parse(&contact_id).map_err(|error| bad_id(&error))?;
        let wanted = (agent_id.clone(), contact_id.clone());
        let found = self.reports.blocking(move |it| {
            let contact = it.at_desk(&wanted.0, &wanted.1)?;
            let scripts = scripts_of(&it.configuration()?.directory, &contact, it.clock.now());
            let script =
                scripts.into_iter().find(|it| it.script_id.as_str() == script_id && !it.pages.is_empty());
            script.ok_or_else(|| {
                status_of(
                    RejectionKind::NotFound,
                    "UNKNOWN_SCRIPT",
                    "the contact has no such script with pages",
                )
            })
        });
        let script = found.await?.into_inner();
        let given = answers.into_iter().map(|it| (it.field, it.value)).collect();
        let progress = match follow_script(&script, &given, &page, draft) {
            Ok(progress) => progress,
            Err(AnswersRejection::Invalid(problems)) => {
                let problems = problems.into_iter().map(problem).collect();
                return Ok(Response::new(api::SaveScriptAnswersResponse { problems, ..Default::default() }));
            }
            Err(other) => {
                return Err(status_of(
                    RejectionKind::InvalidArgument,
                    "MALFORMED_ANSWERS",
                    other.to_string(),
                ));
            }
        };
        let (script_id, page) = (script.script_id.to_string(), progress.page.unwrap_or_default());
        let request = RecordScriptAnswersRequest {
            command_id: String::new(),
            agent_id: agent_id.to_string(),
            contact_id: contact_id.to_string(),
            script_id: script_id.clone(),
            answers: self.seal(&script.company_id, &contact_id, &encode_answers(&progress.answers)).await,
            page: page.clone(),
        };
        self.agent_state.record_script_answers(request).await?;
        let (saved_at_ms, answers) = (self.reports.clock.now().0, listed(progress.answers));
        let saved = api::ScriptAnswers { script_id, completed: page.is_empty(), page, saved_at_ms, answers };
        Ok(Response::new(api::SaveScriptAnswersResponse {
            saved: Some(saved),
            visited_pages: progress.visited,
            problems: Vec::new(),
        }))
    }
}

/// The scripts of a contact in a queue, as they were when it was first connected. A script with answers follows the contact
/// into other queues.
pub(super) fn scripts_of(directory: &Directory, contact: &DeskContact, now: Timestamp) -> Vec<Script> {
    let DeskContact { company_id, queue_id, folder } = contact;
    let connected_at = folder.record.as_ref().and_then(|it| Some(it.history.handlers().next()?.began_at));
    let work = &folder.work.annotations;
    let answered = |script: &Script| work.values().any(|it| it.answers.contains_key(&script.script_id));
    let scripts = directory.scripts(connected_at.unwrap_or(now)).filter(|it| it.company_id == *company_id);
    scripts
        .filter(|it| it.queues.is_empty() || it.queues.contains(queue_id) || answered(it))
        .cloned()
        .collect()
}

/// A script for the desk, given the contact's opened answers.
pub(super) fn desk_script(script: &Script, saved: &[api::ScriptAnswers]) -> api::DeskScript {
    let progress = saved.iter().find(|it| it.script_id == script.script_id.as_str()).and_then(|saved| {
        let given = saved.answers.iter().map(|it| (it.field.clone(), it.value.clone())).collect();
        follow_script(script, &given, &saved.page, true).ok()
    });
    api::DeskScript {
        title: script.title.clone(),
        text: script.text.clone(),
        script_id: script.script_id.to_string(),
        pages: script.pages.iter().filter_map(script_page).collect(),
        visited_pages: progress.map(|it| it.visited).unwrap_or_default(),
    }
}

/// What was saved last of each script, by any agent. Its one answer is the sealed whole, until [`split_opened`].
pub(super) fn sealed_answers(work: &ContactWork) -> Vec<api::ScriptAnswers> {
    let mut all: Vec<_> = work.annotations.values().flat_map(|it| &it.answers).collect();
    all.sort_by_key(|(_, it)| it.saved_at);
    let last: BTreeMap<_, &SavedAnswers> = all.into_iter().collect();
    let answers = last.into_iter().map(|(script_id, it)| api::ScriptAnswers {
        script_id: script_id.to_string(),
        completed: it.page.is_empty(),
        page: it.page.clone(),
        saved_at_ms: it.saved_at.0,
        answers: vec![api::ScriptAnswer { field: String::new(), value: it.answers.clone() }],
    });
    answers.collect()
}

/// Replaces the opened whole with its answers.
pub(super) fn split_opened(it: &mut api::ScriptAnswers) {
    it.answers = listed(it.answers.iter().flat_map(|whole| decode_answers(&whole.value)).collect());
}

fn listed(answers: Vec<(String, String)>) -> Vec<api::ScriptAnswer> {
    answers.into_iter().map(|(field, value)| api::ScriptAnswer { field, value }).collect()
}

fn problem(it: AnswerProblem) -> api::ScriptAnswerProblem {
    api::ScriptAnswerProblem {
        page: it.page,
        field: it.field,
        code: it.error.code().to_owned(),
        reason: it.error.to_string(),
    }
}
