//! Quality leads and planners change their keys, and nothing else.

use expect_test::expect;
use serde_json::{Value, json};
use tonic::transport::Channel;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::approval_service_client::ApprovalServiceClient;
use trunkline_directory_api::v1::settings_service_client::SettingsServiceClient;
use trunkline_directory_document::read_form;
use trunkline_directory_rules::SettingsSection::{self, Exam, Planning, Quality, Scorecards};
use trunkline_runtime::grpc;

use super::{proposals, with_keys};
use crate::common::GOOD;
use crate::common::portal::{add, change};
use crate::common::world::{Process, World};

fn channel(process: &Process) -> Channel {
    grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX)
}

/// What a change did, or why it is refused.
async fn save(process: &Process, section: SettingsSection, keys: &Value, seen: &Value) -> String {
    let change = Some(pb::SettingsChange {
        json: keys.to_string(),
        previous_json: seen.to_string(),
        comment: String::new(),
    });
    let (mut client, [company_id, author]) =
        (SettingsServiceClient::new(channel(process)), ["cmp_aurora", "vera"].map(String::from));
    let result = match section {
        Quality => client
            .change_quality_settings(pb::ChangeQualitySettingsRequest { change, author, company_id })
            .await
            .map(|it| it.into_inner().result),
        Exam => client
            .change_exam_settings(pb::ChangeExamSettingsRequest { change, author, company_id })
            .await
            .map(|it| it.into_inner().result),
        Scorecards => client
            .change_scorecard_settings(pb::ChangeScorecardSettingsRequest { change, author })
            .await
            .map(|it| it.into_inner().result),
        Planning => client
            .change_planning_settings(pb::ChangePlanningSettingsRequest { change, author })
            .await
            .map(|it| it.into_inner().result),
    };
    match result.map(Option::unwrap) {
        Ok(it) if it.waiting => format!("waits: {}", it.summary),
        Ok(it) => it.problems.first().map_or(it.summary, |it| format!("at `{}`: {}", it.field, it.reason)),
        Err(status) => status.message().to_owned(),
    }
}

async fn quality(process: &Process) -> pb::Settings {
    let request = pb::GetQualitySettingsRequest { company_id: "cmp_aurora".to_owned() };
    SettingsServiceClient::new(channel(process))
        .get_quality_settings(request)
        .await
        .unwrap()
        .into_inner()
        .settings
        .unwrap()
}

fn form(title: &str, question: &Value) -> Value {
    json!({"id": "frm_voice", "title": title, "groups": [{"title": "Opening", "questions": [question]}]})
}

fn forms(title: &str) -> Value {
    json!({"evaluation_forms": [form(title, &json!({"key": "greeted", "text": "Greeted"}))]})
}

fn exam(voluntary: bool) -> Value {
    let questions = json!([{"text": "First?", "right": ["Name"], "wrong": ["Card"]}]);
    json!({"exam": {"id": "exm_aurora", "title": "Basics", "voluntary": voluntary, "questions": questions}})
}

#[tokio::test]
async fn each_section_takes_its_own_keys_and_a_document_keeps_them() {
    let world = World::new();
    let process = world.start().await;
    let document = with_keys("speech: { transcribe: true, language: de }");
    process.apply(&document, 0).await.unwrap();
    let card = |floor| json!({"scorecards": [{"id": "scd_all", "title": "All", "parts": [{"metric": "quality", "floor": floor, "target": "90 %"}]}]});
    let phrases = |name| json!({"phrases": [{"name": name, "texts": ["guten Tag"]}]});
    let (none, mut said) = (json!({}), String::new());
    for (section, keys, seen) in [
        (Quality, json!({"name": "Other"}), &none),
        (Quality, json!({"speech": null}), &none),
        (Quality, exam(true), &none),
        (Quality, forms(""), &none),
        (Quality, forms("Voice"), &json!({"evaluation_forms": null})),
        (Quality, forms("Calls"), &json!({"evaluation_forms": null})),
        (Quality, phrases(""), &none),
        (Quality, phrases("Greeting"), &none),
        (Quality, json!({"contact_reasons": [{"topic": "A/B"}]}), &none),
        (Quality, json!({"evaluation_forms": null}), &none),
        (Exam, exam(false), &none),
        (Exam, exam(true), &none),
        (Scorecards, card("95 %"), &none),
        (Scorecards, card("70 %"), &none),
        (Scorecards, json!({"pay": []}), &none),
        (Planning, json!({"staff_groups": [{"id": "stg_a", "name": "A", "queues": ["que_none"]}]}), &none),
        (Planning, json!({"rosters": {"work_rules": [{"id": "wrk_de", "preset": "germany"}]}}), &none),
    ] {
        said += &format!("{}\n", save(&process, section, &keys, seen).await);
    }
    expect![[r#"
        `name` cannot be changed here, only evaluation_forms, contact_reasons, phrases

        `exam` cannot be changed here, only evaluation_forms, contact_reasons, phrases
        at `evaluation_forms[0].title`: expected 1 to 200 characters, not 0
        evaluation_forms
        `evaluation_forms` was changed meanwhile: read the settings again
        at `phrases[0].name`: a name cannot be empty
        phrases
        at `contact_reasons[0].topic`: a topic has no `/`, which separates it from its reason
        evaluation_forms
        at ``: only an administrator makes an exam required or voluntary, or removes a required one
        exam
        at `scorecards[0].parts[0].target`: the target of quality is above its floor
        scorecards
        `pay` cannot be changed here, only scorecards
        at `staff_groups[0].queues[0]`: no queue que_none is defined
        rosters
    "#]]
    .assert_eq(&said);

    let changed = process.document(0).await;
    assert!(
        ["transcribe: true", "guten Tag", "scd_all", "wrk_de"].iter().all(|it| changed.contains(it)),
        "{changed}"
    );
    assert!(!changed.contains("frm_voice"), "{changed}");
    assert_eq!(serde_json::from_str::<Value>(&quality(&process).await.json).unwrap(), phrases("Greeting"));
    process.apply(&document, 7).await.unwrap();
    assert_eq!(process.document(0).await, changed);
}

#[tokio::test]
async fn a_required_exam_stays_required_and_work_rules_in_use_stay_defined() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    let rules = json!({"rosters": {"work_rules": [{"id": "wrk_de", "preset": "germany"}]}});
    assert_eq!(save(&process, Planning, &rules, &json!({})).await, "rosters");
    let edits = vec![
        change("company cmp_aurora", &exam(false)),
        change("agent agt_anna", &json!({"work_rules": "wrk_de"})),
    ];
    process.apply_edits(edits, &[]).await;
    let mut renamed = exam(false);
    renamed["exam"]["title"] = "Second".into();
    let mut said = String::new();
    for (section, keys) in [
        (Exam, exam(true)),
        (Exam, json!({"exam": null})),
        (Exam, renamed),
        (Planning, json!({"rosters": null})),
    ] {
        said += &format!("{}\n", save(&process, section, &keys, &json!({})).await);
    }
    expect![[r#"
        at ``: only an administrator makes an exam required or voluntary, or removes a required one
        at ``: only an administrator makes an exam required or voluntary, or removes a required one
        exam
        at ``: agent agt_anna: wrk_de is not defined under operator.rosters.work_rules
    "#]]
    .assert_eq(&said);
}

#[tokio::test]
async fn a_quality_lead_continues_and_takes_back_a_proposal_and_reads_its_rejection() {
    use pb::ProposalOutcome::{Rejected, Superseded, Unspecified, Withdrawn};
    let world = World::new();
    let (process, none) = (world.start().await, json!({}));
    process.apply(&with_keys("approvals: [forms, wrap_up_codes]"), 0).await.unwrap();
    let manager = json!({"login": "mia", "name": "Mia", "role": "manager", "companies": ["cmp_aurora"]});
    process.apply_edits(vec![add("person mia", &manager)], &[]).await;
    let outcomes =
        async || proposals(&process).await.iter().map(pb::ProposalView::outcome).collect::<Vec<_>>();
    assert_eq!(quality(&process).await.approval_keys, ["evaluation_forms"]);

    assert_eq!(save(&process, Quality, &forms("Voice"), &none).await, "waits: evaluation_forms");
    let pending = quality(&process).await;
    assert_eq!((pending.json, pending.in_force_json.as_str()), (forms("Voice").to_string(), "{}"));
    // Another section's change must not drop the form that waits.
    assert_eq!(save(&process, Exam, &exam(true), &none).await, "waits: exam");
    assert_eq!(outcomes().await, [Unspecified, Superseded]);
    assert!(proposals(&process).await[0].texts[0].after_json.contains("Voice"));
    assert_eq!(proposals(&process).await[0].other_changes[0].detail, "exam, questions");
    assert_eq!(save(&process, Exam, &json!({"exam": null}), &none).await, "waits: exam");
    let back = save(&process, Quality, &json!({"evaluation_forms": null}), &forms("Voice")).await;
    assert_eq!(back, "evaluation_forms; proposal prp_5-1 withdrawn");
    assert_eq!((outcomes().await[0], quality(&process).await.proposal), (Withdrawn, None));

    save(&process, Quality, &forms("Calls"), &none).await;
    let pb::ProposalView { proposal_id, digest, .. } = proposals(&process).await.remove(0);
    let [company_id, reason, author] = ["cmp_aurora", "Too short", "mia"].map(String::from);
    let request = pb::RejectProposalRequest { company_id, proposal_id, digest, reason, author };
    ApprovalServiceClient::new(channel(&process)).reject_proposal(request).await.unwrap();
    let pb::Settings { json, proposal, .. } = quality(&process).await;
    let pb::SettingsProposal { json: proposed, rejected_by, reason, .. } = proposal.unwrap();
    assert_eq!(
        [json, proposed, rejected_by, reason],
        ["{}", &forms("Calls").to_string(), "mia", "Too short"]
    );
    assert!(save(&process, Quality, &forms("Calls"), &none).await.contains("rejected exactly this"));

    // An administrator's proposal has more than settings.
    process
        .apply_edits(vec![change("company cmp_aurora", &json!({"wrap_up_codes": [{"code": "sale"}]}))], &[])
        .await;
    assert!(save(&process, Quality, &forms("Voice"), &none).await.contains("would supersede"));
    assert_eq!(outcomes().await[..2], [Unspecified, Rejected]);
}

#[tokio::test]
async fn a_queue_of_another_company_gets_the_answer_of_an_unknown_one() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    for queue_id in ["que_borealis", "que_none"] {
        let mut keys = forms("Voice");
        keys["evaluation_forms"][0]["queues"] = json!([queue_id]);
        let expected = format!("at `evaluation_forms[0].queues[0]`: cmp_aurora has no queue {queue_id}");
        assert_eq!(save(&process, Quality, &keys, &json!({})).await, expected);
    }
}

#[tokio::test]
async fn large_ended_proposals_leave_the_list_before_the_pending_one() {
    let world = World::new();
    let process = world.start().await;
    process.apply(&with_keys("approvals: [forms]"), 0).await.unwrap();
    let question = |nth| json!({"key": format!("q{nth}"), "text": "Greeted", "guidance": "я".repeat(2_000)});
    for title in ["A", "B", "C", "D", "E"] {
        let mut keys = forms(title);
        keys["evaluation_forms"][0]["groups"][0]["questions"] = (0..100).map(question).collect();
        assert_eq!(save(&process, Quality, &keys, &json!({})).await, "waits: evaluation_forms");
    }
    let ids: Vec<_> = proposals(&process).await.into_iter().map(|it| it.proposal_id).collect();
    assert_eq!(ids, ["prp_6-1", "prp_5-1", "prp_4-1"]);
}

#[test]
fn the_faults_of_a_draft_form_have_their_place_in_it() {
    let with = |choices: &[i32], more: Value| {
        let choices: Vec<_> = choices.iter().map(|it| json!({"text": "Total", "points": it})).collect();
        let mut question = json!({"key": "price", "text": "Price", "answer": "choice", "choices": choices});
        question.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        match read_form(form("Voice", &question).as_object().unwrap(), &"cmp_aurora".parse().unwrap()) {
            Ok(form) => format!("{} points\n", form.groups[0].questions[0].point_count_max),
            Err(problems) => problems.iter().map(|it| format!("{}: {}\n", it.path, it.reason)).collect(),
        }
    };
    let rows = [
        with(&[0, 3, 1], json!({"critical": "customer", "guidance": "One total.\nWith fees."})),
        with(&[2], json!({})),
        with(&[0, 0], json!({})),
        with(&[21, 0], json!({})),
        with(&[2, 0], json!({"points": 5})),
        with(&[2, 0], json!({"answer": "scale"})),
        with(&[2, 0], json!({"guidance": "я".repeat(2_001)})),
        with(&[2, 0], json!({"weight": 1})),
    ];
    expect![[r#"
        3 points
        groups[0].questions[0].choices: expected 2 to 10 choices, not 1
        groups[0].questions[0].choices[1].points: an earlier choice has the same points
        groups[0].questions[0].choices[0].points: expected 0 to 20 points, not 21
        groups[0].questions[0].points: the best choice has 2 points: leave `points` out
        groups[0].questions[0].choices: only a question with `answer: choice` has choices
        groups[0].questions[0].guidance: expected 0 to 2000 characters, not 2001
        groups: unknown key `weight`; known here: key, text, answer, choices, guidance, points, optional, critical, fatal, if_yes, if_no
    "#]].assert_eq(&rows.concat());
}
