//! Every way of changing the configuration waits for the client, and the client reads what it is asked.

mod settings;

use expect_test::expect;
use serde_json::json;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::approval_service_client::ApprovalServiceClient;
use trunkline_directory_api::v1::certification_service_client::CertificationServiceClient;
use trunkline_runtime::grpc::{self, reason_of};

use crate::common::portal::change;
use crate::common::world::{Process, World};
use crate::common::{GOOD, told};

fn with_keys(keys: &str) -> String {
    GOOD.replacen("    queues:\n", &format!("    {keys}\n    queues:\n"), 1)
}

async fn proposals(process: &Process) -> Vec<pb::ProposalView> {
    let request = pb::ListProposalsRequest { company_id: "cmp_aurora".to_owned(), ..Default::default() };
    ApprovalServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX))
        .list_proposals(request)
        .await
        .unwrap()
        .into_inner()
        .proposals
}

#[tokio::test]
async fn a_form_and_a_restore_wait_like_a_document_and_an_override_shows_its_reason_after_a_restart() {
    let world = World::new();
    let process = world.start().await;
    process.apply(&with_keys("approvals: [hours, wrap_up_codes]"), 0).await.unwrap();
    let edits = vec![
        change("calendar cal_office", &json!({"open": ["mon-fri 08:00-16:00"]})),
        change("company cmp_aurora", &json!({"wrap_up_codes": [{"code": "sale"}]})),
        change("queue que_aurora", &json!({"wrap_up": "1m"})),
    ];
    let plan = process.plan_edits(edits.clone()).await;
    let approvers: Vec<_> =
        plan.differences.iter().map(|it| (it.kind.as_str(), it.approver_company_id.as_str())).collect();
    assert_eq!(approvers, [("calendar", ""), ("company", "cmp_aurora"), ("queue", "cmp_aurora")]);
    process.apply_edits(edits, &[]).await;
    let proposal = proposals(&process).await.remove(0);
    let texts = proposal.texts.iter().map(|it| format!("{}\n{}→\n{}", it.key, it.before, it.after));
    let others = proposal.other_changes.iter().map(|it| format!("also {}: {}\n", it.subject_key, it.detail));
    expect![[r#"
        flw_aurora
        time_zone: Europe/Berlin
        open: ["mon-fri 08:00-18:00", "sat 09:00-13:00"]
        closed_dates: ["2026-12-25", "2026-12-26"]
        →
        time_zone: Europe/Berlin
        open: ["mon-fri 08:00-16:00"]
        closed_dates: ["2026-12-25", "2026-12-26"]
        cmp_aurora
        →
        wrap_up_codes:
          - { code: sale }
        also que_aurora: wrap_up
    "#]]
    .assert_eq(&texts.chain(others).collect::<String>());
    let objects = proposal.texts.iter().map(|it| format!("{} → {}\n", it.before_json, it.after_json));
    let names = proposal.names.iter().map(|it| format!("{} {}\n", it.id, it.name));
    expect![[r#"
        {"calendars":[{"closed_dates":["2026-12-25","2026-12-26"],"open":["mon-fri 08:00-18:00","sat 09:00-13:00"],"time_zone":"Europe/Berlin"}]} → {"calendars":[{"closed_dates":["2026-12-25","2026-12-26"],"open":["mon-fri 08:00-16:00"],"time_zone":"Europe/Berlin"}]}
         → {"wrap_up_codes":[{"code":"sale"}]}
        cmp_aurora Aurora Travel GmbH
        flw_aurora Aurora bookings
        que_aurora Aurora bookings
    "#]].assert_eq(&objects.chain(names).collect::<String>());

    let mut client =
        ApprovalServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX));
    let [company_id, author] = ["cmp_aurora", "ada"].map(str::to_owned);
    let pb::ProposalView { proposal_id, digest, .. } = proposal;
    let mut request =
        pb::OverrideProposalRequest { company_id, proposal_id, digest, reason: String::new(), author };
    assert_eq!(
        reason_of(&client.override_proposal(request.clone()).await.unwrap_err()),
        Some("REASON_MISSING")
    );
    request.reason = "Storm".to_owned();
    client.override_proposal(request).await.unwrap();
    drop(client);
    process.stop().await;

    let process = world.start().await;
    let forced = proposals(&process).await.remove(0);
    assert_eq!((forced.outcome(), forced.reason.as_str()), (pb::ProposalOutcome::Overridden, "Storm"));
    let request = pb::PlanRestoreRequest { revision: 1 };
    let restore = process.portal().plan_restore(request).await.unwrap().into_inner();
    process.apply_edits(restore.edits, &[]).await;
    assert_eq!(proposals(&process).await[0].outcome(), pb::ProposalOutcome::Unspecified);
    assert!(process.document(0).await.contains("sale"));
}

#[tokio::test]
async fn news_holds_are_recorded_only_when_they_change_something() {
    let world = World::new();
    let process = world.start().await;
    process.apply(&with_keys("approvals: [articles]"), 0).await.unwrap();
    let mut client = CertificationServiceClient::new(grpc::channel_with_deadline(
        &process.address,
        grpc::REQUEST_TIME_MAX,
    ));
    let (_, before) = process.folded().await;
    let ids = |ids: &str| ids.split_whitespace().map(str::to_owned).collect();
    for (held, released, record_count) in
        [("agt_zoe", "agt_anna", 0), ("agt_anna", "", 1), ("", "agt_anna", 2)]
    {
        let request = pb::RecordNewsHoldsRequest {
            company_id: "cmp_aurora".to_owned(),
            held_agent_ids: ids(held),
            released_agent_ids: ids(released),
        };
        client.record_news_holds(request).await.unwrap();
        assert_eq!(process.folded().await.1 - before, record_count);
    }
}

#[test]
fn a_faulty_exam_or_trial_is_refused_with_place_and_cause() {
    let rows = [
        "approvals: [prices]",
        "exam: { id: exm_a, title: A, draw: 2, pass_mark: 0 %, time_limit: 5s, questions: [{ text: Q, right: [a], wrong: [a] }] }",
        "exam: { id: exm_a, title: A, questions: [{ text: Q, wrong: [a] }] }",
        "trial: { id: trl_a, from: 2026-03-02, to: 2026-03-01, terms: [SL] }",
        "trial: { id: trl_a, from: 1.3.2026, to: 2026-03-31 }",
    ];
    expect![[r#"
        20:17 `prices` is not one of scripts, hours, wrap_up_codes, forms, approvals, articles

        20:40 the pool has only 1 question(s)
        20:54 a pass mark is above 0 % and at most 100 %
        20:71 5s is outside 1m to 8h
        20:87 an option stands twice

        20:46 a question has a right and a wrong option, and at most 10 in all

        20:47 a trial lasts from one day to a year
        20:67 cmp_aurora has no term `SL`

        20:31 `1.3.2026` is not a day: expected YYYY-MM-DD
    "#]]
    .assert_eq(&rows.map(|keys| told(&with_keys(keys))).join("\n"));
}
