//! A standalone draft contract, so that its charges can be previewed without a whole document.

use serde_saphyr::Location;
use trunkline_directory_rules::{DesiredState, Located, Problem, problems};
use trunkline_model::facts::{Agent, AlertThresholds, Company, Contract, Operator, Queue};
use trunkline_model::vocabulary::{
    Cell, CompanyId, CountedWhen, Millis, ServiceLevel, Share, Term, TermMetric, TermPeriod, Timestamp,
};

use super::lower::Lower;
use super::{PlacedProblem, parse, schema};

const PLACE: &str = "contract";

/// Reads one contract, in the form that it has below `contracts` in a document. It needs neither `id` nor `version`. The queues
/// and terms that it names are assumed to exist.
///
/// # Errors
/// As [`super::Document::read`], and every rule that the contract breaks.
pub fn read_contract(text: &str, time_zone: &str) -> Result<Contract, Vec<PlacedProblem>> {
    let node: schema::Contract = parse(text)?;
    let company_id: CompanyId = "cmp_client".parse().expect("a prefix and plain letters are an id");
    let mut lower = Lower::in_zone(time_zone);
    let mut contract = lower.contract(PLACE, &node, &company_id);
    let (places, mut found) = lower.done();
    if node.id.referenced == Location::UNKNOWN {
        contract.contract.contract_id = "ctr_draft".parse().expect("a prefix and plain letters are an id");
        found.retain(|it| it.path != format!("{PLACE}.id"));
    }
    if node.version.referenced == Location::UNKNOWN {
        contract.contract.version = 1;
        found.retain(|it| it.path != format!("{PLACE}.version"));
    }
    if !found.is_empty() {
        return Err(places.place(&found));
    }
    let draft = contract.contract.clone();
    let wanted = around(&draft, time_zone, Located { path: PLACE.to_owned(), wanted: contract });
    let about = |it: &Problem| it.path.starts_with(PLACE);
    let found: Vec<Problem> = problems(&wanted, Timestamp(0)).into_iter().filter(about).collect();
    if found.is_empty() { Ok(draft) } else { Err(places.place(&found)) }
}

/// A document with everything that the contract names, and nothing else.
fn around(
    draft: &Contract,
    time_zone: &str,
    contract: Located<trunkline_directory_rules::WantedContract>,
) -> DesiredState {
    let company_id = &draft.company_id;
    let tariff = draft.tariff.as_deref();
    let term = |name: &str| Term {
        name: name.to_owned(),
        metric: TermMetric::ServiceLevel,
        target_basis_points: 0,
        target_ms: Millis::ZERO,
        period: TermPeriod::Month,
        queues: Vec::new(),
        service_level: ServiceLevel::DEFAULT,
        interval_basis_points: 0,
        calendar_id: None,
        counted_when: CountedWhen::Entered,
    };
    let company = Company {
        company_id: company_id.clone(),
        name: company_id.to_string(),
        cell: Cell(0),
        service_level_threshold_ms: Millis::from_secs(20),
        share: Share::default(),
        lending: None,
        evaluation_forms: Vec::new(),
        contact_reasons: Vec::new(),
        terms: tariff.into_iter().flat_map(|it| &it.credits).map(|it| term(&it.term)).collect(),
        personal_day_count: 0,
        contact_day_count: 0,
        speech: Default::default(),
        recording_day_count: 0,
        recordings_held: false,
        test: false,
        invoicing: None,
        wrap_up_codes: Vec::new(),
        campaigns: Vec::new(),
        webhooks: Vec::new(),
        interpreter_lines: Vec::new(),
        drafts: None,
        approvals: Vec::new(),
        exam: None,
        trial: None,
    };
    let queues = tariff.into_iter().flat_map(|it| &it.prices).flat_map(|it| &it.queues);
    let agent_id = "agt_one".parse().expect("a prefix and plain letters are an id");
    DesiredState {
        operator: draft_operator(time_zone),
        skills: Vec::new(),
        calendars: Vec::new(),
        companies: vec![placed(company)],
        queues: queues.map(|it| placed(Queue::new(it.clone(), company_id.clone()))).collect(),
        flows: Vec::new(),
        numbers: Vec::new(),
        contracts: vec![contract],
        agents: vec![placed(Agent {
            team_company_id: Some(company_id.clone()),
            ..Agent::new(agent_id, Cell(0))
        })],
        api_keys: Vec::new(),
        blocklist: Vec::new(),
        people: Vec::new(),
        scripts: Vec::new(),
        inboxes: Vec::new(),
        canned_replies: Vec::new(),
        teams: Vec::new(),
        prompts: Vec::new(),
    }
}

/// An operator that defines nothing.
pub(super) fn draft_operator(time_zone: &str) -> Located<Operator> {
    placed(Operator {
        operator_id: "opr_draft".parse().expect("a prefix and plain letters are an id"),
        name: "Draft".to_owned(),
        time_zone: time_zone.to_owned(),
        not_ready_reasons: Vec::new(),
        waiting_count_max: 0,
        trunks: Vec::new(),
        number_zones: Vec::new(),
        rule_sets: Vec::new(),
        call_rules: Vec::new(),
        call_limits: trunkline_model::facts::CallLimits::default(),
        agents_unnamed: false,
        callers_shown: false,
        sellers: Vec::new(),
        rostering: trunkline_model::facts::Rostering::default(),
        pay_rules: Vec::new(),
        staff_groups: Vec::new(),
        scorecards: Vec::new(),
        sites: Vec::new(),
        alerts: AlertThresholds::default(),
    })
}

fn placed<T>(wanted: T) -> Located<T> {
    Located { path: "around".to_owned(), wanted }
}
