//! Campaigns and rule sets in a document, and a supervisor's changes of a campaign.

use serde_json::{Value, json};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::campaign_settings_service_client::CampaignSettingsServiceClient;
use trunkline_directory_document::Document;
use trunkline_directory_rules::{PRESETS, notices, preset};
use trunkline_runtime::grpc;

use crate::common::told;
use crate::common::world::{Process, World};

const GOOD: &str = include_str!("every_key.yaml");

#[test]
fn a_fault_in_a_campaign_or_a_rule_set_is_told_with_its_cause() {
    for (good, bad, cause) in [
        ("preset: uk", "preset: gb", "`gb` is not one of us-sales"),
        ("extends: rul_us-sales", "extends: rul_uk", "no rule set rul_uk stands before this one"),
        ("regions: [US-KY]", "regions: [UK]", "`UK` is no code of ISO 3166"),
        ("until: 2030-12-31", "until: 2020-12-31", "the last day is before the first"),
        ("preset: ru-debt", "preset: ru-debt, holidays: [9 May]", "`9 May` is not a holiday"),
        ("    - { id: rul_uk, preset: uk }\n", "", "no rule set in `operator.rule_sets` covers notice"),
        ("id: cpg_due", "id: cpg_loans", "campaign cpg_loans is defined twice"),
        ("queue: que_rest, purpose", "queue: que_none, purpose", "cmp_delphi has no queue que_none"),
        ("abandon_prompt: sorry, ", "", "a predictive campaign needs `abandon_prompt`"),
        ("abandoned_max: 1.5 %", "abandoned_max: 15 %", "at most 10 %"),
        ("successes: [sold]", "successes: [sale]", "has no wrap-up code `sale`"),
        ("\"+1 786\"", "\"786\"", "each a plus and digits"),
        ("pool: [", "pool: [{ number: \"+13055550100\", prefixes: [\"+1\"] }, ", "in the pool twice"),
        ("detection: disabled", "detection: no", "not one of enabled, disabled"),
        (
            "inbox: inb_mail, subject",
            "machine_prompt: thanks, inbox: inb_mail, subject",
            "plays it only with `flow`",
        ),
        ("busy: 5m", "busy: 0s", "expected a wait, or `never`"),
        ("flow: flw_survey, caller_id", "caller_id", "needs either `flow` or `inbox`"),
        ("inbox: inb_mail, subject", "inbox: inb_site, subject", "has no SMS or e-mail inbox inb_site"),
    ] {
        assert!(GOOD.contains(good), "{good}");
        let problems = told(&GOOD.replacen(good, bad, 1));
        assert!(problems.contains(cause), "{bad}: {problems}");
    }
}

#[test]
fn every_preset_is_valid_and_needs_a_review_which_an_extension_does_not_inherit() {
    for name in PRESETS {
        assert_eq!(told(&GOOD.replacen("preset: fr-sales", &format!("preset: {name}"), 1)), "", "{name}");
        assert_eq!(preset(name).unwrap().review, "");
    }
    let wanted = Document::read(GOOD).unwrap().wanted;
    let unchecked =
        |id: &str| notices(&wanted).iter().any(|it| it.reason.starts_with(&format!("{id} needs a lawyer")));
    assert_eq!(["rul_us-sales", "rul_us-ky", "rul_uk"].map(unchecked), [false, true, true]);
    let rule_sets = &wanted.operator.wanted.rule_sets;
    let [us, kentucky, ..] = rule_sets.as_slice() else { panic!("two rule sets are defined") };
    assert_eq!((&kentucky.registry, kentucky.hours[0].from_minute), (&us.registry, 600));
}

#[test]
fn a_pooled_caller_id_that_cannot_be_called_back_gets_a_notice() {
    let mut wanted = Document::read(GOOD).unwrap().wanted;
    let count = |it: &_| notices(it).iter().filter(|it| it.path.ends_with("caller_id_pool")).count();
    assert_eq!(count(&wanted), 1);
    wanted.numbers[0].wanted.number = trunkline_model::samples::phone("+13055550100");
    wanted.numbers[0].wanted.company_id = "cmp_delphi".parse().unwrap();
    assert_eq!(count(&wanted), 0);
}

const SMALL: &str = "operator: { id: opr_test, name: Test, time_zone: UTC, rule_sets: [{ id: rul_any }], trunks: [{ id: trk_main, address: 192.0.2.1 }] }
companies:
  - id: cmp_alpha
    name: Alpha
    service_level_threshold: 20s
    queues: [{ id: que_alpha, name: Alpha, offer_timeout: 30s }]
    campaigns:
      - { id: cpg_first, queue: que_alpha, purpose: survey, caller_id: '+498999998100' }
      - { id: cpg_second, queue: que_alpha, purpose: sales, caller_id: '+493023125100', attempts: 3, ring: 20s }
";

fn settings(process: &Process) -> CampaignSettingsServiceClient<tonic::transport::Channel> {
    CampaignSettingsServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX))
}

/// The summary of the change, or why it is refused.
async fn change(process: &Process, keys: &Value, seen: &Value) -> String {
    let [company_id, campaign_id, author] = ["cmp_alpha", "cpg_second", "sven"].map(String::from);
    let request = pb::ChangeCampaignSettingsRequest {
        company_id,
        campaign_id,
        json: keys.to_string(),
        previous_json: seen.to_string(),
        author,
    };
    match settings(process).change_campaign_settings(request).await.map(tonic::Response::into_inner) {
        Ok(answer) => {
            answer.problems.first().map_or(answer.summary, |it| format!("{}: {}", it.field, it.reason))
        }
        Err(status) => status.message().to_owned(),
    }
}

#[tokio::test]
async fn a_supervisor_changes_only_daily_settings_and_a_document_keeps_them_beside_its_own_changes() {
    let world = World::new();
    let process = world.start().await;
    process.apply(SMALL, 0).await.unwrap();
    let pool = |number| json!([{ "number": number, "prefixes": ["+4989"] }]);
    for (keys, seen, expected) in [
        (json!({"purpose": "survey"}), json!({}), "`purpose` cannot be changed here"),
        (json!({"keep_free": 1, "lines": 0}), json!({}), "lines: 0 is outside"),
        (json!({"retry": {"busy": "soon"}}), json!({}), "retry.busy: "),
        (json!({"caller_id": "+493023125999"}), json!({}), "caller_id: the company has no such number"),
        (
            json!({"caller_id_pool": pool("+493023125999")}),
            json!({}),
            "caller_id_pool[0].number: the company has no",
        ),
        (json!({"caller_id_pool": pool("+49 89 99998100")}), json!({}), "cpg_second: caller_id_pool"),
        (
            json!({"lines": 20, "ring": null}),
            json!({"lines": null, "ring": "20s"}),
            "cpg_second: lines, ring",
        ),
        (json!({"lines": 30}), json!({"lines": null}), "`lines` was changed meanwhile"),
    ] {
        let said = change(&process, &keys, &seen).await;
        assert!(said.starts_with(expected), "{keys}: {said}");
    }
    process.apply(&SMALL.replace("attempts: 3", "attempts: 4"), 3).await.unwrap();
    let [company_id, campaign_id] = ["cmp_alpha", "cpg_second"].map(String::from);
    let now = settings(&process)
        .get_campaign_settings(pb::GetCampaignSettingsRequest { company_id, campaign_id })
        .await
        .unwrap();
    let keys: Value = serde_json::from_str(&now.get_ref().json).unwrap();
    let values = ["attempts", "lines", "ring", "keep_free", "caller_id_pool"].map(|it| &keys[it]);
    assert_eq!(json!(values), json!([4, 20, null, null, pool("+498999998100")]));
}

#[tokio::test]
async fn a_supervisor_supersedes_no_proposal() {
    let world = World::new();
    let (process, with) = (world.start().await, |keys| {
        SMALL.replace("    queues:", &format!("    approvals: [{keys}]\n    queues:"))
    });
    process.apply(&with("hours, scripts"), 0).await.unwrap();
    assert_eq!(change(&process, &json!({"lines": 20}), &json!({})).await, "cpg_second: lines");
    process.apply(&with("hours"), 2).await.unwrap();
    assert!(
        change(&process, &json!({"lines": 30}), &json!({})).await.contains("waits for the client's approval")
    );
}
