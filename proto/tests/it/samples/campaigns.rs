use trunkline_model::facts::campaigns::{
    AttemptCause, AttemptOutcome, CallLimit, CallStage, Campaign, CampaignFact, CampaignPurpose, CloseReason,
    Comparison, DialMode, DoNotCallFile, DoNotCallFileState, LeadCondition, LeadNumber, LeadSelection,
    LimitScope, LimitedEvent, ListRow, PermitEvidence, PooledCallerId, RowFate, RuleSet, SuppressionScope,
    SuppressionSource, UnreadableRow,
};
use trunkline_model::facts::{Company, DirectoryFact, OpeningSpan, Operator};
use trunkline_model::samples;
use trunkline_model::vocabulary::{Epoch, Millis, Timestamp};

use super::{Sample, id};

const DAY: Timestamp = Timestamp(1_800_000_000_000);

pub fn campaigns() -> Vec<Sample<CampaignFact>> {
    let text = |text: &str| text.to_owned();
    let row = ListRow {
        email_digest: String::new(),
        other_remarks: Vec::new(),
        replaces_values: false,
        line_number: 2,
        fate: RowFate::Taken,
        lead_id: id("led_one"),
        remark: text("a leading zero was added"),
        sealed_cells: text("cells"),
        person_digest: text("77b0"),
        numbers: vec![LeadNumber { digest: text("5d1c"), sealed: text("sealed") }],
        regions: vec![text("DE")],
        time_zones: vec![text("Europe/Berlin")],
        zone_sources: Vec::new(),
        consent_at: Some(DAY),
    };
    let evidence = PermitEvidence {
        cause: AttemptCause::Retry,
        attempt_number: 2,
        directory_revision: 4,
        rule_sets: vec![text("rul_de-sales")],
        local_times: vec![text("2027-01-15T09:00:00+01:00[Europe/Berlin]")],
        zone_sources: Vec::new(),
        registry_dated_at: Some(DAY),
        consent_at: Some(DAY),
        agent_required: true,
        period: text("2027-01-15"),
        limit_basis_points: 300,
        connected_count: 970,
        abandoned_count: 20,
        uncovered_count: 10,
    };
    let renewed = CampaignFact::PermitRenewed {
        attempt_id: id("att_one"),
        lead_id: id("led_one"),
        campaign_id: id("cpg_renewals"),
        company_id: id("cmp_aurora"),
        number_digest: text("5d1c"),
        evidence: evidence.clone(),
    };
    let checked = |stage, rule: &str| CampaignFact::CallChecked {
        company_id: id("cmp_aurora"),
        contact_id: id("ctc_one"),
        number_digest: text("5d1c"),
        agent_id: Some(id("agt_anna")),
        stage,
        customer_requested: true,
        rule: text(rule),
    };
    let permitted = |evidence| CampaignFact::AttemptPermitted {
        attempt_id: id("att_one"),
        lead_id: id("led_one"),
        campaign_id: id("cpg_renewals"),
        company_id: id("cmp_aurora"),
        contact_id: id("ctc_att-one"),
        person_digest: text("77b0"),
        number_digest: text("5d1c"),
        mode: DialMode::Preview,
        node_id: Some(id("nod_one")),
        node_epoch: Epoch(7),
        agent_id: Some(id("agt_anna")),
        expires_at: DAY,
        evidence,
    };
    vec![
        (
            "",
            CampaignFact::CampaignSwitched {
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                running: false,
                alarm: text("blocked"),
            },
            "paused by the alarm blocked",
        ),
        (
            "",
            CampaignFact::LeadsAdded {
                list_id: id("lst_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                rows: vec![row.clone(), ListRow { line_number: 3, fate: RowFate::Merged, ..row.clone() }],
            },
            "2 rows added to lst_one",
        ),
        (
            "",
            CampaignFact::ListImported {
                list_id: id("lst_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                title: text("december.csv"),
                columns: vec![text("phone")],
                taken_count: 3,
                merged_count: 2,
                refused_count: 1,
            },
            "lst_one imported: 3 taken, 2 merged, 1 refused",
        ),
        (
            "",
            CampaignFact::ListWithdrawn {
                list_id: id("lst_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
            },
            "lst_one withdrawn",
        ),
        (
            "",
            CampaignFact::LeadClosed {
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                reason: CloseReason::NoConsent,
            },
            "led_one closed: no_consent",
        ),
        (
            "",
            CampaignFact::LeadReopened {
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
            },
            "led_one reopened",
        ),
        (
            "",
            CampaignFact::LeadErased {
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
            },
            "led_one erased",
        ),
        (
            "",
            CampaignFact::CallbackAgreed {
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
                due_at: DAY,
                personal: false,
            },
            "agt_anna agreed to call led_one back at 2027-01-15T08:00:00.000Z",
        ),
        (
            "",
            CampaignFact::ConsentRecorded {
                company_id: id("cmp_aurora"),
                number_digest: text("5d1c"),
                granted: true,
                given_at: DAY,
                proof: text("web form"),
            },
            "consent given at 2027-01-15T08:00:00.000Z",
        ),
        (
            "",
            CampaignFact::NumberSuppressed {
                company_id: Some(id("cmp_aurora")),
                scope: SuppressionScope::Company,
                file_id: String::new(),
                number_digest: text("5d1c"),
                sealed_number: text("sealed"),
                source: SuppressionSource::OptOut,
            },
            "a number suppressed: opt_out",
        ),
        (
            "",
            CampaignFact::SuppressionLifted {
                company_id: Some(id("cmp_aurora")),
                scope: SuppressionScope::Company,
                number_digest: text("5d1c"),
            },
            "a suppression lifted",
        ),
        (
            "",
            CampaignFact::RegistryNumbersAdded {
                company_id: id("cmp_aurora"),
                registry: text("tps"),
                dated_at: DAY,
                number_digests: vec![text("5d1c"), text("90af")],
            },
            "2 numbers added to the registry tps",
        ),
        (
            "",
            CampaignFact::RegistryLoaded {
                company_id: id("cmp_aurora"),
                registry: text("tps"),
                dated_at: DAY,
            },
            "the registry tps of 2027-01-15T08:00:00.000Z loaded",
        ),
        ("", permitted(evidence.clone()), "attempt 2 at led_one permitted, preview"),
        (
            "zone-sources",
            permitted(PermitEvidence { zone_sources: vec![text("prefix")], ..evidence }),
            "attempt 2 at led_one permitted, preview",
        ),
        (
            "zone-sources",
            CampaignFact::LeadsAdded {
                list_id: id("lst_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                rows: vec![ListRow { zone_sources: vec![text("column")], ..row }; 2],
            },
            "2 rows added to lst_one",
        ),
        (
            "",
            CampaignFact::MachineMarked {
                attempt_id: id("att_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
            },
            "att_one marked as a machine by agt_anna",
        ),
        (
            "",
            CampaignFact::AttemptSettled {
                attempt_id: id("att_one"),
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                queue_id: id("que_sales"),
                contact_id: id("ctc_att-one"),
                outcome: AttemptOutcome::Connected,
                counted: true,
                agent_id: Some(id("agt_anna")),
                wrap_up_code: text("sale"),
                sip_status: 200,
                ring_ms: Millis(9_500),
                talk_ms: Millis(180_000),
                first_attempt: true,
                first_reached: true,
                first_result: true,
                retry_at: Some(DAY),
            },
            "attempt at led_one settled: connected, sale",
        ),
        (
            "",
            CampaignFact::NoticeFailed {
                attempt_id: id("att_one"),
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                queue_id: id("que_sales"),
                settled_at: DAY,
            },
            "the notice to led_one has failed",
        ),
        (
            "undelivered",
            CampaignFact::LeadClosed {
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                reason: CloseReason::Undelivered,
            },
            "led_one closed: undelivered",
        ),
        (
            "",
            CampaignFact::OtherCallCounted {
                company_id: id("cmp_aurora"),
                contact_id: id("ctc_one"),
                number_digest: text("5d1c"),
                called_at: DAY,
                connected: true,
            },
            "ctc_one counts towards the limits of its number",
        ),
        ("", renewed, "the permit for led_one renewed"),
        (
            "",
            CampaignFact::PermitRevoked {
                attempt_id: id("att_one"),
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                rule: text("hours"),
            },
            "the permit for led_one revoked: hours",
        ),
        ("", checked(CallStage::Dial, "do_not_call"), "ctc_one checked (dial): refused by do_not_call"),
        (
            "requested",
            checked(CallStage::Request, ""),
            "ctc_one checked (request): allowed at the customer's request",
        ),
        (
            "personal",
            CampaignFact::CallbackAgreed {
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
                due_at: DAY,
                personal: true,
            },
            "agt_anna agreed to call led_one back at 2027-01-15T08:00:00.000Z",
        ),
        (
            "",
            CampaignFact::ListConfigured {
                list_id: id("lst_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                priority: 2,
                paused: true,
                selection: LeadSelection {
                    conditions: vec![LeadCondition {
                        column: text("Tariff"),
                        comparison: Comparison::Is,
                        values: vec![text("Plus")],
                    }],
                    order_column: text("Debt"),
                    descending: true,
                },
            },
            "list lst_one configured: priority 2, paused, filtered",
        ),
        (
            "",
            CampaignFact::LeadsRecycled {
                list_id: id("lst_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                lead_ids: vec![id("led_one"), id("led_two")],
                attempt_count: 3,
            },
            "2 leads of lst_one recycled for 3 attempts",
        ),
        (
            "",
            CampaignFact::CallLinked {
                contact_id: id("ctc_one"),
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                own_queue: true,
                machine: false,
            },
            "ctc_one linked to led_one",
        ),
        (
            "",
            CampaignFact::LinkedCallSettled {
                contact_id: id("ctc_one"),
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                queue_id: id("que_sales"),
                inbound: true,
                conversation: true,
                result: true,
                wrap_up_code: text("later"),
                first_reached: true,
                first_result: true,
                retry_at: Some(DAY),
            },
            "linked call of led_one settled: later",
        ),
        (
            "",
            CampaignFact::WrongPersonMarked {
                contact_id: id("ctc_one"),
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
                number_digest: text("5d1c"),
            },
            "a number of led_one marked as another person's by agt_anna",
        ),
        (
            "",
            CampaignFact::LeadNumberAdded {
                lead_id: id("led_one"),
                campaign_id: id("cpg_renewals"),
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
                row: ListRow {
                    numbers: vec![LeadNumber { digest: text("90aa"), sealed: text("sealed") }],
                    ..ListRow::new(0, RowFate::Merged, id("led_one"))
                },
            },
            "a number added to led_one by agt_anna",
        ),
        (
            "operator",
            CampaignFact::NumberSuppressed {
                company_id: None,
                scope: SuppressionScope::Operator,
                number_digest: text("5d1c"),
                sealed_number: String::new(),
                source: SuppressionSource::Operator,
                file_id: text("9e4f"),
            },
            "a number suppressed (operator): operator",
        ),
        (
            "campaign",
            CampaignFact::SuppressionLifted {
                company_id: Some(id("cmp_aurora")),
                scope: SuppressionScope::Campaign(id("cpg_winter")),
                number_digest: text("5d1c"),
            },
            "a suppression lifted (cpg_winter)",
        ),
        (
            "",
            CampaignFact::DoNotCallFileChanged {
                company_id: Some(id("cmp_aurora")),
                scope: SuppressionScope::Campaign(id("cpg_winter")),
                file: DoNotCallFile {
                    file_id: text("9e4f"),
                    title: text("january.csv"),
                    state: DoNotCallFileState::Imported,
                    begun_at: DAY,
                    row_count: 9,
                    read_count: 9,
                    added_count: 7,
                    stopped_count: 2,
                    unreadable_count: 1,
                    unreadable_rows: vec![UnreadableRow { line_number: 4, remark: text("digits_lost") }],
                },
            },
            "do-not-call file 9e4f (cpg_winter) imported, 7 added",
        ),
        (
            "",
            CampaignFact::OperatorListRestored { recovered_at: DAY },
            "the operator's do-not-call list restored",
        ),
        (
            "",
            CampaignFact::MoveAdvanced {
                company_id: id("cmp_aurora"),
                cell: trunkline_model::vocabulary::Cell(2),
                step: super::threads::move_step(),
            },
            "move: copying, facts copied: 1",
        ),
    ]
}

pub fn definitions() -> Vec<Sample<DirectoryFact>> {
    let texts = |text: &str| vec![text.to_owned()];
    let hours = vec![OpeningSpan { weekday: 1, from_minute: 480, to_minute: 1_200 }];
    let campaign = Campaign {
        mode: DialMode::Predictive,
        hours: hours.clone(),
        caller_id: Some(samples::phone("+4930555000")),
        closing_codes: texts("refusal"),
        success_codes: texts("sale"),
        abandon_prompt: "sorry".to_owned(),
        ..Campaign::new(id("cpg_renewals"), id("que_sales"), CampaignPurpose::Sales)
    };
    let limit = CallLimit {
        event: LimitedEvent::Attempts,
        scope: LimitScope::Person,
        event_count_max: 3,
        within_ms: Millis(86_400_000),
        whole_days: true,
    };
    let rule_set = RuleSet {
        regions: texts("DE"),
        purposes: vec![CampaignPurpose::Sales],
        hours,
        holidays: texts("easter+1"),
        limits: vec![limit],
        consent_modes: vec![DialMode::Preview],
        ..RuleSet::new(id("rul_de-sales"))
    };
    vec![
        (
            "campaigns",
            DirectoryFact::CompanyDefined(Company {
                campaigns: vec![campaign.clone()],
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "rule_sets",
            DirectoryFact::OperatorDefined(Operator {
                operator_id: id("opr_meridian"),
                rule_sets: vec![rule_set],
                ..samples::operator()
            }),
            "operator opr_meridian defined, months in Europe/Berlin",
        ),
        (
            "do_not_call_codes",
            DirectoryFact::CompanyDefined(Company {
                campaigns: vec![Campaign { do_not_call_codes: texts("objects"), ..campaign.clone() }],
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "machines",
            DirectoryFact::CompanyDefined(Company {
                campaigns: vec![Campaign {
                    machine_prompt: "call-us".to_owned(),
                    machine_detection_off: true,
                    ..campaign.clone()
                }],
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "caller_id_pool",
            DirectoryFact::CompanyDefined(Company {
                campaigns: vec![Campaign {
                    caller_id_pool: vec![PooledCallerId {
                        number: samples::phone("+4989555000"),
                        prefixes: texts("+4989"),
                    }],
                    ..campaign
                }],
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
    ]
}
