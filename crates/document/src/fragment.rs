//! One definition by itself, as a form of the portal sends it: a JSON object with the keys of a document.

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use trunkline_directory_rules::{Problem, form_problems};
use trunkline_model::facts::quality::EvaluationForm;
use trunkline_model::facts::{DefinitionKind, DirectoryFact};
use trunkline_model::vocabulary::CompanyId;

use super::draft::draft_operator;
use super::lower::Lower;
use super::print::escaped;
use super::{parse, schema};

/// The keys of a company that hold definitions of their own.
const NESTED: [&str; 7] = ["queues", "flows", "numbers", "contracts", "scripts", "inboxes", "canned_replies"];

/// A definition that was read.
pub struct Fragment {
    pub fact: DirectoryFact,
    /// Whether a contract states its effective date.
    pub dated: bool,
    /// Whether it has a placeholder for its secret.
    pub secret_kept: bool,
}

/// Reads a definition whose place is `at`, for an operator in the time zone `zone`.
pub fn read_fragment(
    kind: DefinitionKind,
    at: &str,
    keys: &Map<String, Value>,
    company_id: Option<&CompanyId>,
    zone: &str,
) -> Result<Fragment, Vec<Problem>> {
    let refuse = |reason: &str| vec![Problem { path: at.to_owned(), reason: reason.to_owned(), other: None }];
    let company = || company_id.ok_or_else(|| refuse("it needs the company that it belongs to"));
    let text = text_of(keys);
    let (mut lower, mut dated) = (Lower::in_zone(zone), true);
    let fact = match kind {
        DefinitionKind::Operator => DirectoryFact::OperatorDefined(lower.operator(at, &shape(at, &text)?)),
        DefinitionKind::Company if NESTED.iter().any(|it| keys.contains_key(*it)) => {
            return Err(refuse(
                "queues, flows, numbers, contracts, scripts, inboxes and canned replies have edits of their own",
            ));
        }
        DefinitionKind::Company => DirectoryFact::CompanyDefined(lower.company(at, &shape(at, &text)?)),
        DefinitionKind::Skill => DirectoryFact::SkillDefined(lower.skill(at, &shape(at, &text)?)),
        DefinitionKind::Team => DirectoryFact::TeamDefined(lower.team(at, &shape(at, &text)?)),
        DefinitionKind::Prompt => DirectoryFact::PromptDefined(lower.prompt(at, &shape(at, &text)?)),
        DefinitionKind::Calendar => DirectoryFact::CalendarDefined(lower.calendar(at, &shape(at, &text)?)),
        DefinitionKind::Queue => DirectoryFact::QueueDefined(lower.queue(at, &shape(at, &text)?, company()?)),
        DefinitionKind::Flow => DirectoryFact::FlowDefined(lower.flow(at, &shape(at, &text)?, company()?)),
        DefinitionKind::Number => {
            DirectoryFact::NumberDefined(lower.number(at, &shape(at, &text)?, company()?))
        }
        DefinitionKind::Script => {
            DirectoryFact::ScriptDefined(lower.script(at, &shape(at, &text)?, company()?))
        }
        DefinitionKind::Inbox => DirectoryFact::InboxDefined(lower.inbox(at, &shape(at, &text)?, company()?)),
        DefinitionKind::CannedReply => {
            DirectoryFact::CannedReplyDefined(lower.canned_reply(at, &shape(at, &text)?, company()?))
        }
        DefinitionKind::Agent => DirectoryFact::AgentDefined(lower.agent(at, &shape(at, &text)?)),
        DefinitionKind::Person => DirectoryFact::PersonDefined(lower.person(at, &shape(at, &text)?)),
        DefinitionKind::BlocklistEntry => {
            DirectoryFact::BlocklistEntryDefined(lower.blocklist_entry(at, &shape(at, &text)?))
        }
        DefinitionKind::Contract => {
            let wanted = lower.contract(at, &shape::<schema::Contract>(at, &text)?, company()?);
            dated = wanted.dated;
            DirectoryFact::ContractDefined(wanted.contract)
        }
        DefinitionKind::ApiKey => return Err(refuse("API keys are changed at /v1/keys")),
    };
    let secret_kept = !lower.kept_secrets.0.is_empty();
    let (_, problems) = lower.done();
    if problems.is_empty() { Ok(Fragment { fact, dated, secret_kept }) } else { Err(problems) }
}

/// Reads and checks the draft of one evaluation form. The path of a problem is its place in the form.
pub fn read_form(keys: &Map<String, Value>, company_id: &CompanyId) -> Result<EvaluationForm, Vec<Problem>> {
    let read = || {
        let mut lower = Lower::in_zone("UTC");
        let form = lower.evaluation_form("", &shape("", &text_of(keys))?, company_id);
        let (_, mut problems) = lower.done();
        if problems.is_empty() {
            problems = form_problems(draft_operator("UTC"), "", &form);
        }
        if problems.is_empty() { Ok(form) } else { Err(problems) }
    };
    let within = |it: Problem| Problem { path: it.path.trim_start_matches('.').to_owned(), ..it };
    read().map_err(|problems| problems.into_iter().map(within).collect())
}

/// With a line for each key, the line of a problem names its key.
fn text_of(keys: &Map<String, Value>) -> String {
    escaped(&format!("{:#}", Value::Object(keys.clone())))
}

fn shape<T: DeserializeOwned>(at: &str, text: &str) -> Result<T, Vec<Problem>> {
    parse(text).map_err(|problems| {
        let placed = problems.into_iter().map(|it| {
            let lines = text.lines().take(it.line_number as usize);
            let key = lines.filter_map(|line| line.strip_prefix("  \"")?.split('"').next()).last();
            let path = key.map_or_else(|| at.to_owned(), |key| format!("{at}.{key}"));
            Problem { path, reason: it.reason, other: None }
        });
        placed.collect()
    })
}
