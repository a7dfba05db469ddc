//! The validation rules for a desired configuration. Each finds every place that violates it.

pub(crate) mod campaigns;
mod contracts;
mod exits;
mod external;
mod inboxes;
mod integrations;
mod invoice_profile;
pub(crate) mod parties;
mod pay;
mod people;
mod plan;
mod prompts;
mod quality;
mod rostering;
mod scripts;
mod service;
mod share;
mod sign_in;
mod smpp_accounts;
mod steps;
mod tariff;
mod teams;
mod terms;

use std::collections::{BTreeMap, BTreeSet};

use crate::{DesiredState, Directory, Located, Problem, WantedContract};
use trunkline_model::facts::Operator;
use trunkline_model::facts::quality::EvaluationForm;
use trunkline_model::vocabulary::{Cell, CompanyId, Millis, SkillId, Timestamp};

/// The longest name accepted, in bytes.
pub(super) const NAME_LEN_MAX: usize = 200;

/// The inputs of the validation rules, and the problems that they found.
struct Check<'a> {
    directory: &'a Directory,
    wanted: &'a DesiredState,
    effective_at: Timestamp,
    cell_count: u32,
    /// Whether the document is checked without any applied history.
    alone: bool,
    skill_ids: BTreeSet<&'a SkillId>,
    company_cells: BTreeMap<&'a CompanyId, Cell>,
    problems: Vec<Problem>,
}

/// Every problem, by place in the document's order of kinds.
pub(super) fn check(
    directory: &Directory,
    wanted: &DesiredState,
    effective_at: Timestamp,
    cell_count: u32,
) -> Vec<Problem> {
    Check::new(directory, wanted, effective_at, cell_count).all()
}

/// As [`check`], by the rules that concern API keys and people.
pub(super) fn check_access(
    directory: &Directory,
    wanted: &DesiredState,
    effective_at: Timestamp,
    cell_count: u32,
) -> Vec<Problem> {
    let mut check = Check::new(directory, wanted, effective_at, cell_count);
    check.api_keys();
    check.people();
    check.teams();
    check.problems
}

/// Every problem that a document has by itself, for any cluster: the number of cells and the agreed contract versions are
/// unknown.
pub fn problems(wanted: &DesiredState, now: Timestamp) -> Vec<Problem> {
    let directory = &Directory::default();
    Check { alone: true, ..Check::new(directory, wanted, now, u32::MAX) }.all()
}

/// The problems that an evaluation form has by itself, with paths below `at`. Its queues are not checked.
pub fn form_problems(operator: Located<Operator>, at: &str, form: &EvaluationForm) -> Vec<Problem> {
    let (directory, wanted) = (&Directory::default(), &DesiredState::new(operator));
    let mut check = Check { alone: true, ..Check::new(directory, wanted, Timestamp(0), 1) };
    check.evaluation_form(at, form);
    check.problems
}

impl<'a> Check<'a> {
    fn new(
        directory: &'a Directory,
        wanted: &'a DesiredState,
        effective_at: Timestamp,
        cell_count: u32,
    ) -> Self {
        Self {
            directory,
            wanted,
            effective_at,
            cell_count,
            alone: false,
            skill_ids: wanted.skills.iter().map(|it| &it.wanted.skill_id).collect(),
            company_cells: wanted
                .companies
                .iter()
                .rev()
                .map(|it| (&it.wanted.company_id, it.wanted.cell))
                .collect(),
            problems: Vec::new(),
        }
    }

    fn all(mut self) -> Vec<Problem> {
        self.operator();
        self.trunks();
        self.sellers();
        self.skills();
        self.calendars();
        self.companies();
        self.agreements();
        self.oversight();
        self.invoicing();
        self.test_companies();
        self.queues();
        self.flows();
        self.campaigns();
        self.numbers();
        self.contracts();
        self.agents();
        self.pay();
        self.quality();
        self.rostering();
        self.api_keys();
        self.blocklist();
        self.people();
        self.scripts();
        self.integrations();
        self.inboxes();
        self.teams();
        self.sites();
        self.load_sharing();
        self.alerts();
        self.prompts();
        self.orphans();
        self.problems
    }

    fn problem(&mut self, path: impl Into<String>, reason: impl Into<String>) {
        self.problems.push(Problem { path: path.into(), reason: reason.into(), other: None });
    }

    fn name(&mut self, path: &str, name: &str) {
        if name.trim().is_empty() {
            self.problem(format!("{path}.name"), "a name cannot be empty");
        } else if name.len() > NAME_LEN_MAX {
            self.problem(format!("{path}.name"), format!("a name has at most {NAME_LEN_MAX} bytes"));
        }
    }

    fn span(&mut self, path: String, span: Millis, from: Millis, to: Millis) {
        if span < from || span > to {
            let (from, to) = (crate::span_text(from), crate::span_text(to));
            self.problem(path, format!("{} is outside {from} to {to}", crate::span_text(span)));
        }
    }

    fn cell(&mut self, path: &str, cell: Cell) {
        if cell.0 >= self.cell_count {
            let reason = format!("there is no cell {cell}: the logs have {}, from 0", self.cell_count);
            self.problem(format!("{path}.cell"), reason);
        }
    }

    /// Finds keys used twice among definitions of one kind; `at` is the field that holds the key.
    fn unique<'d, T: 'd>(
        &mut self,
        of: impl IntoIterator<Item = &'d Located<T>>,
        at: &str,
        what: &str,
        key: impl Fn(&T) -> String,
    ) {
        let mut first: BTreeMap<String, &str> = BTreeMap::new();
        let mut found = Vec::new();
        for placed in of {
            let key = key(&placed.wanted);
            match first.get(&key) {
                Some(before) => found.push(Problem {
                    path: format!("{}.{at}", placed.path),
                    reason: format!("{what} {key} is defined twice"),
                    other: Some(format!("{before}.{at}")),
                }),
                None => {
                    first.insert(key, &placed.path);
                }
            }
        }
        self.problems.extend(found);
    }

    /// Definitions whose company is gone. A document nests them in their company, but the portal and planned revisions do not.
    fn orphans(&mut self) {
        let wanted = self.wanted;
        let queues = wanted.queues.iter().map(|it| (&it.path, &it.wanted.company_id));
        let flows = wanted.flows.iter().map(|it| (&it.path, &it.wanted.company_id));
        let numbers = wanted.numbers.iter().map(|it| (&it.path, &it.wanted.company_id));
        let scripts = wanted.scripts.iter().map(|it| (&it.path, &it.wanted.company_id));
        let contracts = wanted.contracts.iter().map(|it| (&it.path, &it.wanted.contract.company_id));
        for (path, company_id) in queues.chain(flows).chain(numbers).chain(scripts).chain(contracts) {
            self.company_known(path.clone(), company_id);
        }
    }

    fn company_known(&mut self, path: String, company_id: &CompanyId) -> Option<Cell> {
        let cell = self.company_cells.get(company_id).copied();
        if cell.is_none() {
            self.problem(path, format!("no company {company_id} is defined"));
        }
        cell
    }
}
