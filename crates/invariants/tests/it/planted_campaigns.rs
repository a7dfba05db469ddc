//! A correct campaign breaks no promise, and each planted bug is found by its checker alone.

use trunkline_model::facts::campaigns::{
    AttemptCause, AttemptOutcome, CallStage, CampaignFact, CloseReason, DialMode, ListRow, PermitEvidence,
    RowFate, RuleSet, SuppressionScope, SuppressionSource,
};
use trunkline_model::facts::{AbandonCause, AttemptMode, ContactFact, DirectoryFact, OpeningSpan, Operator};
use trunkline_model::samples::{self, Call, id};
use trunkline_model::vocabulary::{AttemptId, ContactEndCause, Epoch, LeadId, Millis, Timestamp};

use crate::check_all;
use crate::pen::{HistoryBuilder, queue};

/// Thursday, 1 January 1970, 11:00 in Berlin.
const ELEVEN: i64 = 10 * 3_600_000;

fn attempt(n: u64) -> AttemptId {
    id(&format!("att_t{n}"))
}

fn lead(n: u64) -> LeadId {
    id(&format!("led_l{n}"))
}

fn call(n: u64) -> Call {
    samples::call(&format!("att-t{n}"))
}

fn switched(running: bool) -> CampaignFact {
    CampaignFact::CampaignSwitched {
        campaign_id: id("cpg_x"),
        company_id: id("cmp_aurora"),
        running,
        alarm: String::new(),
    }
}

fn added(line_number: u64, fate: RowFate, of: u64) -> CampaignFact {
    let row = ListRow {
        email_digest: String::new(),
        other_remarks: Vec::new(),
        replaces_values: false,
        line_number,
        fate,
        lead_id: lead(of),
        remark: String::new(),
        sealed_cells: String::new(),
        person_digest: String::new(),
        numbers: Vec::new(),
        regions: Vec::new(),
        time_zones: Vec::new(),
        zone_sources: Vec::new(),
        consent_at: None,
    };
    CampaignFact::LeadsAdded {
        list_id: id("lst_x"),
        campaign_id: id("cpg_x"),
        company_id: id("cmp_aurora"),
        rows: vec![row],
    }
}

fn imported(taken_count: u64) -> CampaignFact {
    CampaignFact::ListImported {
        list_id: id("lst_x"),
        campaign_id: id("cpg_x"),
        company_id: id("cmp_aurora"),
        title: String::new(),
        columns: Vec::new(),
        taken_count,
        merged_count: 1,
        refused_count: 0,
    }
}

fn settled(n: u64, outcome: AttemptOutcome) -> CampaignFact {
    CampaignFact::AttemptSettled {
        attempt_id: attempt(n),
        lead_id: lead(1),
        campaign_id: id("cpg_x"),
        company_id: id("cmp_aurora"),
        queue_id: queue(),
        contact_id: attempt(n).contact_id(),
        outcome,
        counted: false,
        agent_id: None,
        wrap_up_code: String::new(),
        sip_status: 0,
        ring_ms: Millis::ZERO,
        talk_ms: Millis::ZERO,
        first_attempt: false,
        first_reached: false,
        first_result: false,
        retry_at: None,
    }
}

fn evidence([connected_count, abandoned_count, uncovered_count]: [u64; 3]) -> PermitEvidence {
    PermitEvidence {
        cause: AttemptCause::NewLead,
        attempt_number: 1,
        directory_revision: 2,
        rule_sets: vec!["rul_day".to_owned()],
        zone_sources: Vec::new(),
        local_times: vec!["1970-01-01T11:00:00+01:00[Europe/Berlin]".to_owned()],
        registry_dated_at: None,
        consent_at: None,
        agent_required: false,
        period: "1970-01-01".to_owned(),
        limit_basis_points: 300,
        connected_count,
        abandoned_count,
        uncovered_count,
    }
}

fn list_paused(paused: bool) -> CampaignFact {
    let (list_id, campaign_id, company_id) = (id("lst_x"), id("cpg_x"), id("cmp_aurora"));
    CampaignFact::ListConfigured {
        list_id,
        campaign_id,
        company_id,
        priority: 5,
        paused,
        selection: Default::default(),
    }
}

fn lead_closed() -> CampaignFact {
    let (campaign_id, company_id, reason) = (id("cpg_x"), id("cmp_aurora"), CloseReason::Result);
    CampaignFact::LeadClosed { lead_id: lead(1), campaign_id, company_id, reason }
}

fn suppressed() -> CampaignFact {
    suppressed_for("")
}

fn suppressed_for(scope: &str) -> CampaignFact {
    CampaignFact::NumberSuppressed {
        company_id: Some(id("cmp_aurora")),
        scope: SuppressionScope::parse(scope).unwrap(),
        file_id: String::new(),
        number_digest: "number".to_owned(),
        sealed_number: String::new(),
        source: SuppressionSource::OptOut,
    }
}

fn checked(customer_requested: bool, rule: &str) -> CampaignFact {
    CampaignFact::CallChecked {
        company_id: id("cmp_aurora"),
        contact_id: id("ctc_manual"),
        number_digest: "number".to_owned(),
        agent_id: None,
        stage: CallStage::Dial,
        customer_requested,
        rule: rule.to_owned(),
    }
}

impl HistoryBuilder {
    fn campaigns(&mut self, at: i64, facts: Vec<CampaignFact>) {
        let record = self.record(at, facts);
        self.history.campaigns.push(record);
    }

    /// Permits attempt `n` to lead 1, with the connected, abandoned and uncovered calls of a budget of 3 %.
    fn permit(&mut self, at: i64, n: u64, counts: [u64; 3]) {
        let permit = CampaignFact::AttemptPermitted {
            attempt_id: attempt(n),
            lead_id: lead(1),
            campaign_id: id("cpg_x"),
            company_id: id("cmp_aurora"),
            contact_id: attempt(n).contact_id(),
            person_digest: "person".to_owned(),
            number_digest: "number".to_owned(),
            mode: DialMode::Predictive,
            node_id: Some(call(n).node_id),
            node_epoch: Epoch(1),
            agent_id: None,
            expires_at: Timestamp(at + 5_000),
            evidence: evidence(counts),
        };
        self.campaigns(at, vec![permit]);
    }

    fn begin(&mut self, at: i64, n: u64) {
        let begun = ContactFact::AttemptBegun {
            contact_id: attempt(n).contact_id(),
            company_id: id("cmp_aurora"),
            queue_id: queue(),
            campaign_id: id("cpg_x"),
            lead_id: lead(1),
            attempt_id: attempt(n),
            mode: AttemptMode::Predictive,
        };
        self.contacts(at, vec![call(n).arrived(), begun]);
    }

    fn abandon(&mut self, cause: AbandonCause) {
        self.permit(ELEVEN, 2, [0; 3]);
        self.begin(ELEVEN, 2);
        let (contact_id, attempt_id) = (attempt(2).contact_id(), attempt(2));
        self.contacts(ELEVEN + 9_000, vec![ContactFact::AttemptAbandoned { contact_id, attempt_id, cause }]);
    }

    fn renew_after(&mut self, hour_count: i64, fact: CampaignFact) {
        self.permit(ELEVEN, 2, [0; 3]);
        let renewed = CampaignFact::PermitRenewed {
            attempt_id: attempt(2),
            lead_id: lead(1),
            campaign_id: id("cpg_x"),
            company_id: id("cmp_aurora"),
            number_digest: "number".to_owned(),
            evidence: evidence([0; 3]),
        };
        self.campaigns(ELEVEN + hour_count * 3_600_000, vec![fact, renewed]);
    }

    fn permit_after(&mut self, facts: Vec<CampaignFact>) {
        self.campaigns(ELEVEN, facts);
        self.permit(ELEVEN, 2, [0; 3]);
    }
}

/// Calls are allowed on Thursdays from 9:00 to 20:00. Attempt 1 met a busy line.
fn good() -> HistoryBuilder {
    let mut pen = HistoryBuilder::default();
    pen.define();
    let hours = vec![OpeningSpan { weekday: 4, from_minute: 540, to_minute: 1_200 }];
    let rule_sets = vec![RuleSet { hours, registry: "national".to_owned(), ..RuleSet::new(id("rul_day")) }];
    let operator = DirectoryFact::OperatorDefined(Operator { rule_sets, ..samples::operator() });
    pen.directory(1, vec![samples::revision(2, 1), operator]);
    pen.campaigns(
        2,
        vec![added(2, RowFate::Taken, 1), added(3, RowFate::Merged, 1), imported(1), switched(true)],
    );
    pen.permit(ELEVEN - 9_000, 1, [0; 3]);
    pen.begin(ELEVEN - 8_000, 1);
    pen.contacts(ELEVEN - 7_000, vec![call(1).ended(ContactEndCause::NotReached)]);
    pen.campaigns(ELEVEN - 6_000, vec![settled(1, AttemptOutcome::Busy)]);
    pen
}

type Plant = fn(&mut HistoryBuilder);

/// Each row is a part of the one message that `invariant` gives, or empty for no violation.
#[track_caller]
fn check(invariant: &str, rows: &[(&str, Plant)]) {
    for (expected, plant) in rows {
        let mut pen = good();
        plant(&mut pen);
        let found = check_all(&pen.history);
        assert_eq!(found.len(), usize::from(!expected.is_empty()), "{expected}: {found:?}");
        assert!(
            found.iter().all(|it| it.invariant == invariant && it.message.contains(expected)),
            "{expected}: {found:?}"
        );
    }
}

#[test]
fn a_person_called_twice_at_once_is_found() {
    check(
        "one_call_per_person",
        &[
            ("", |pen| pen.permit(ELEVEN, 2, [0; 3])),
            ("while att_t2 is not settled", |pen| (2..4).for_each(|n| pen.permit(ELEVEN, n, [0; 3]))),
            ("while att_t2 lasts", |pen| {
                for n in 2..4 {
                    pen.permit(ELEVEN, n, [0; 3]);
                    pen.begin(ELEVEN, n);
                    pen.campaigns(ELEVEN, vec![settled(n, AttemptOutcome::Failed)]);
                }
            }),
        ],
    );
}

#[test]
fn a_call_that_the_rules_forbid_is_found() {
    check(
        "calls_are_permitted",
        &[
            ("without a permit", |pen| pen.begin(ELEVEN, 2)),
            ("after its permit expired", |pen| {
                pen.permit(ELEVEN, 2, [0; 3]);
                pen.begin(ELEVEN + 5_001, 2);
            }),
            ("settled as not placed", |pen| {
                pen.permit(ELEVEN, 2, [0; 3]);
                pen.begin(ELEVEN, 2);
                pen.campaigns(ELEVEN, vec![settled(2, AttemptOutcome::NotPlaced)]);
            }),
            ("", |pen| pen.permit(ELEVEN + 9 * 3_600_000 - 1, 2, [0; 3])),
            ("outside the calling hours", |pen| pen.permit(ELEVEN + 9 * 3_600_000, 2, [0; 3])),
            ("outside the calling hours", |pen| pen.permit(ELEVEN + 24 * 3_600_000, 2, [0; 3])),
            ("paused", |pen| pen.permit_after(vec![switched(false)])),
            ("no imported list", |pen| {
                let (list_id, campaign_id, company_id) = (id("lst_x"), id("cpg_x"), id("cmp_aurora"));
                pen.permit_after(vec![CampaignFact::ListWithdrawn { list_id, campaign_id, company_id }]);
            }),
            ("list is paused", |pen| pen.permit_after(vec![list_paused(true)])),
            ("", |pen| pen.permit_after(vec![list_paused(true), list_paused(false)])),
            ("lead is closed", |pen| pen.permit_after(vec![lead_closed()])),
            ("", |pen| {
                let (list_id, campaign_id, company_id) = (id("lst_x"), id("cpg_x"), id("cmp_aurora"));
                let recycled = CampaignFact::LeadsRecycled {
                    list_id,
                    campaign_id,
                    company_id,
                    lead_ids: vec![lead(1)],
                    attempt_count: 1,
                };
                pen.permit_after(vec![lead_closed(), recycled]);
            }),
            ("do-not-call list", |pen| pen.permit_after(vec![suppressed()])),
            ("do-not-call list", |pen| pen.permit_after(vec![suppressed_for("operator")])),
            ("do-not-call list", |pen| pen.permit_after(vec![suppressed_for("cpg_x")])),
            ("", |pen| pen.permit_after(vec![suppressed_for("cpg_other")])),
            ("", |pen| pen.renew_after(1, switched(true))),
            ("outside the calling hours", |pen| pen.renew_after(9, switched(true))),
            ("paused", |pen| pen.renew_after(1, switched(false))),
            ("do-not-call list", |pen| pen.renew_after(1, suppressed())),
            ("do-not-call list", |pen| pen.campaigns(ELEVEN, vec![suppressed(), checked(false, "")])),
            ("", |pen| {
                pen.campaigns(
                    ELEVEN,
                    vec![checked(false, ""), suppressed(), checked(true, ""), checked(false, "do_not_call")],
                )
            }),
            ("in a registry", |pen| {
                let (registry, dated_at, number_digests) =
                    ("national".to_owned(), Timestamp(1), vec!["number".to_owned()]);
                pen.permit_after(vec![
                    CampaignFact::RegistryNumbersAdded {
                        company_id: id("cmp_aurora"),
                        registry: registry.clone(),
                        dated_at,
                        number_digests,
                    },
                    CampaignFact::RegistryLoaded { company_id: id("cmp_aurora"), registry, dated_at },
                ]);
            }),
        ],
    );
}

#[test]
fn an_overdrawn_abandon_budget_is_found() {
    check(
        "abandons_within_budget",
        &[
            ("", |pen| pen.permit(ELEVEN, 2, [97, 2, 1])),
            ("risks 3 abandoned calls against 96", |pen| pen.permit(ELEVEN, 2, [96, 2, 1])),
            ("", |pen| pen.permit(ELEVEN, 2, [1, 5, 0])),
            ("counts 0 of 1", |pen| {
                pen.permit(ELEVEN, 2, [0; 3]);
                pen.campaigns(ELEVEN, vec![settled(2, AttemptOutcome::Abandoned)]);
                pen.permit(ELEVEN, 3, [0; 3]);
            }),
            ("1 abandoned and 0 connected", |pen| pen.abandon(AbandonCause::NoAgent)),
            ("", |pen| pen.abandon(AbandonCause::AgentLost)),
        ],
    );
}

#[test]
fn rows_that_do_not_add_up_are_found() {
    check(
        "rows_add_up",
        &[
            ("", |pen| pen.campaigns(ELEVEN, vec![added(4, RowFate::Taken, 2), imported(2)])),
            ("states [2, 1, 0]", |pen| pen.campaigns(ELEVEN, vec![imported(2)])),
            ("line 2 is stored twice", |pen| pen.campaigns(ELEVEN, vec![added(2, RowFate::Taken, 2)])),
            ("takes a lead that exists", |pen| pen.campaigns(ELEVEN, vec![added(4, RowFate::Taken, 1)])),
            ("merged into no lead", |pen| pen.campaigns(ELEVEN, vec![added(4, RowFate::Merged, 2)])),
        ],
    );
}
