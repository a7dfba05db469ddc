//! The portal's change sets, and how they coexist with documents.

use expect_test::expect;
use serde_json::json;
use trunkline_directory_api::v1 as pb;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::grpc::reason_of;

use crate::common::GOOD;
use crate::common::portal::{add, change, retire};
use crate::common::world::{NOW, Process, World, told};

async fn configured(world: &World) -> Process {
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    process
}

fn placed(problems: &[pb::FieldProblem]) -> String {
    problems.iter().map(|it| format!("{} {} [{}] {}\n", it.kind, it.key, it.field, it.reason)).collect()
}

/// The changes and notices of a document.
async fn planned(process: &Process, document: &str, forced: bool) -> String {
    let request = pb::PlanDirectoryRequest { document: document.to_owned(), forced, ..Default::default() };
    let plan = process.client.clone().plan_directory(request).await.unwrap().into_inner();
    assert_eq!(plan.problems, []);
    let notices = plan
        .notices
        .iter()
        .filter(|it| it.reason.contains("portal"))
        .map(|it| format!("notice: {}", it.reason));
    told(&plan.changes).into_iter().chain(notices).map(|it| it + "\n").collect()
}

#[tokio::test]
async fn a_change_set_changes_what_it_names_and_keeps_passwords() {
    let world = World::new();
    let process = configured(&world).await;
    let before = process.folded().await.0;
    let edits = vec![
        add("team tem_late", &json!({"id": "tem_late", "name": "Late"})),
        change("agent agt_anna", &json!({"team": "tem_late"})),
        add("agent agt_zoe", &json!({"id": "agt_zoe", "name": "Zoë", "sip_user": "1799"})),
        change("queue que_aurora", &json!({"wrap_up": "1m", "waiting_count_max": null})),
    ];
    let plan = process.plan_edits(edits.clone()).await;
    assert_eq!(
        plan.differences.iter().find(|it| it.kind == "queue").unwrap().fields_taken_over,
        ["waiting_count_max", "wrap_up"]
    );
    expect![[r#"
        [
            "Added team tem_late name Late",
            "Changed queue que_aurora wrap_up 30s → 1m, waiting_count_max 50 → 0",
            "Changed agent agt_anna team none → tem_late",
            "Added agent agt_zoe name Zoë, cell 0",
        ]
    "#]]
    .assert_debug_eq(&process.apply_edits(edits, &[]).await);
    let after = process.folded().await.0;
    let digest = |directory: &trunkline_directory_rules::Directory, id: &str| {
        directory.agent(&id.parse().unwrap(), NOW).unwrap().sip_ha1_md5.clone()
    };
    assert_eq!(digest(&after, "agt_anna"), digest(&before, "agt_anna"));
    assert_ne!(digest(&after, "agt_zoe"), "0".repeat(32), "a placeholder would be a known password");
    assert_eq!(planned(&process, &process.document(0).await, false).await, "");
}

#[tokio::test]
async fn each_problem_names_its_definition_and_field_and_nothing_is_applied() {
    let world = World::new();
    let process = configured(&world).await;
    let edits = vec![
        change("queue que_aurora", &json!({"offer_timeout": "soon"})),
        change("queue que_borealis", &json!({"priority": "high"})),
        change("agent agt_anna", &json!({"sip_user": "bert", "skills": ["skl_german", "skl_none"]})),
        add(
            "person a.b@c.example",
            &json!({"login": "a.b@c.example", "name": "", "role": "agent", "agent": "agt_bert"}),
        ),
        add("person root", &json!({"login": "root", "name": "Root", "role": "administrator"})),
        change("contract ctr_aurora/1", &json!({"price": "0.13 EUR per minute"})),
        retire("calendar cal_office"),
        retire("operator opr_northwind"),
        retire("api_key aurora-portal"),
        add("queue que_lost", &json!({"id": "que_lost", "name": "Lost", "offer_timeout": "20s"})),
    ];
    let refused = process.try_edits(edits, &[]).await.unwrap();
    assert_eq!((refused.revision, process.folded().await.0.revision()), (0, 1));
    expect![[r#"
        queue que_aurora [offer_timeout] `soon` is not a span: expected as 250ms, 4s, 2m or 1m30s
        queue que_borealis [priority] expected a whole number
        person root [] administrators are changed at /v1/people
        operator opr_northwind [] the operator cannot be removed
        api_key aurora-portal [] API keys are changed at /v1/keys
        queue que_lost [] it needs the company that it belongs to
        flow flw_aurora [calendar] no calendar cal_office is defined
        contract ctr_aurora/1 [] version 1 of ctr_aurora is agreed and cannot change (price 0.12 EUR per 1m → 0.13 EUR per 1m): add version 2
        agent agt_anna [sip_user] SIP user bert is defined twice
        agent agt_anna [skills[1]] no skill skl_none is defined
        person a.b@c.example [name] a name cannot be empty
    "#]].assert_eq(&placed(&refused.plan.unwrap().problems));
}

#[tokio::test]
async fn a_removal_needs_its_confirmation_and_an_agent_takes_its_sign_in_along() {
    let world = World::new();
    let process = configured(&world).await;
    let person = json!({"login": "bert", "name": "Bert", "role": "agent", "agent": "agt_bert"});
    process.apply_edits(vec![add("person bert", &person)], &[]).await;
    let edits = vec![change("skill skl_claims", &json!({"name": "Damage"})), retire("agent agt_bert")];
    let refused = process.try_edits(edits.clone(), &["agent agt_bert"]).await.unwrap_err();
    assert_eq!(refused.message(), "the change set removes person bert: list it in confirmed_removals");
    let changes = process.apply_edits(edits, &["agent agt_bert", "person bert"]).await;
    assert_eq!(
        changes,
        ["Retired person bert ", "Retired agent agt_bert ", "Changed skill skl_claims name Claims → Damage"]
    );
    assert!(process.passes().await.contains(&"PersonSignedOut"));
}

#[tokio::test]
async fn only_a_field_that_was_changed_meanwhile_is_a_conflict() {
    let world = World::new();
    let process = configured(&world).await;
    process.apply(&GOOD.replace("wrap_up: 30s", "wrap_up: 40s"), 1).await.unwrap();
    let edit = |seen: &str| pb::Edit {
        previous_json: json!({"wrap_up": seen, "name": "Aurora bookings"}).to_string(),
        ..change("queue que_aurora", &json!({"wrap_up": "1m", "name": "Bookings"}))
    };
    let refused = process.try_edits(vec![edit("30s")], &[]).await.unwrap();
    let conflicts = refused.plan.unwrap().conflicts;
    let conflicts: Vec<_> = conflicts
        .iter()
        .map(|it| format!("{} {} {} {}", it.field, it.current_json, it.author, it.revision))
        .collect();
    assert_eq!((refused.revision, conflicts), (0, vec![r#"wrap_up "40s" ada 2"#.to_owned()]));
    process.apply_edits(vec![edit("40s")], &[]).await;
}

#[tokio::test]
async fn a_document_leaves_alone_what_the_portal_changed_last_unless_it_is_forced_or_has_seen_it() {
    let world = World::new();
    let process = configured(&world).await;
    let version = json!({"id": "ctr_aurora", "version": 2, "effective_from": "2027-01-01", "unit": "talk_time",
        "price": "0.15 EUR per minute", "first_increment": "6s", "increment": "6s"});
    let edits = vec![
        change("queue que_aurora", &json!({"wrap_up": "1m"})),
        add("team tem_late", &json!({"id": "tem_late", "name": "Late"})),
        add("contract ctr_aurora/2 cmp_aurora", &version),
        retire("number +493055502001"),
    ];
    process.apply_edits(edits, &["number +493055502001"]).await;
    process.stop().await;
    let process = world.start().await;
    let edited =
        GOOD.replace("offer_timeout: 15s", "offer_timeout: 25s").replace("wrap_up: 30s", "wrap_up: 45s");
    expect![[r#"
        Changed queue que_aurora offer_timeout 15s → 25s
        notice: team tem_late was added in the portal by sven (revision 2) and stays
        notice: version 2 of ctr_aurora was added in the portal by sven (revision 2) and stays
        notice: queue que_aurora was changed in the portal by sven (revision 2) and stays so without --force (wrap_up 45s → 1m)
        notice: number +493055502001 was removed in the portal by sven (revision 2) and stays removed without --force
    "#]].assert_eq(&planned(&process, &edited, false).await);
    // The field stays the portal's after the document has changed its neighbour.
    process.apply(&edited, 2).await.unwrap();
    assert!(process.plan(&edited).await.changes.is_empty());
    expect![[r#"
        Changed queue que_aurora wrap_up 1m → 45s
        Added number +493055502001 flow flw_borealis, company cmp_borealis
        notice: team tem_late was added in the portal by sven (revision 2) and stays
        notice: version 2 of ctr_aurora was added in the portal by sven (revision 2) and stays
    "#]]
    .assert_eq(&planned(&process, &edited, true).await);
    let seen = process.document(0).await.replace("wrap_up: 1m", "wrap_up: 50s");
    assert_eq!(planned(&process, &seen, false).await, "Changed queue que_aurora wrap_up 1m → 50s\n");
    process.apply(&seen, 3).await.unwrap();
    assert!(
        planned(&process, &edited, false).await.starts_with("Changed queue que_aurora wrap_up 50s → 45s\n")
    );
}

#[tokio::test]
async fn a_supervisor_changes_skills_at_once_and_a_document_keeps_them() {
    let world = World::new();
    let process = configured(&world).await;
    let request = |skill_id: &str| pb::ChangeAgentSkillsRequest {
        agent_ids: ["agt_anna", "agt_bert", "agt_gone"].map(str::to_owned).to_vec(),
        skills: vec![pb::AgentSkill { skill_id: skill_id.to_owned(), level: 4 }],
        removed_skill_ids: vec!["skl_german".to_owned()],
        author: "sven".to_owned(),
    };
    let done = process.portal().change_agent_skills(request("skl_claims")).await.unwrap().into_inner();
    assert_eq!((done.revision, done.refusals[0].agent_id.as_str()), (2, "agt_gone"));
    let expected = [
        "Changed agent agt_anna skills skl_german → skl_claims 4",
        "Changed agent agt_bert skills none → skl_claims 4",
    ];
    assert_eq!(told(&done.changes), expected);
    assert_eq!(
        process.portal().change_agent_skills(request("skl_claims")).await.unwrap().into_inner().revision,
        0
    );
    let refused = process.portal().change_agent_skills(request("skl_none")).await.unwrap_err();
    assert_eq!(refused.message(), "no skill skl_none is defined");
    assert!(process.plan(GOOD).await.changes.is_empty());
    // An agent that leaves the document goes, although a supervisor changed it.
    let (from, to) = (GOOD.find("  - id: agt_bert").unwrap(), GOOD.find("api_keys:").unwrap());
    assert_eq!(
        told(&process.plan(&[&GOOD[..from], &GOOD[to..]].concat()).await.changes),
        ["Retired agent agt_bert "]
    );
}

#[tokio::test]
async fn the_history_says_who_changed_what_and_each_revision_can_be_restored() {
    let world = World::new();
    let process = configured(&world).await;
    let first = process.document(0).await;
    let digest =
        process.folded().await.0.agent(&"agt_bert".parse().unwrap(), NOW).unwrap().sip_ha1_md5.clone();
    world.hand.advance(Millis(1_000));
    let version = json!({"id": "ctr_aurora", "version": 2, "unit": "talk_time", "price": "0.15 EUR per minute",
        "first_increment": "6s", "increment": "6s"});
    let edits = vec![
        retire("agent agt_bert"),
        retire("contract ctr_borealis/1"),
        add("contract ctr_aurora/2 cmp_aurora", &version),
        add("skill skl_greek", &json!({"id": "skl_greek", "name": "Greek"})),
        change("calendar cal_office", &json!({"closed_dates": null})),
    ];
    process.apply_edits(edits, &["agent agt_bert", "contract ctr_borealis/1"]).await;
    process.stop().await;
    let process = world.start().await;
    assert_eq!(process.document(1).await, first);
    let request = pb::ListRevisionsRequest {
        kind: "agent".to_owned(),
        key: "agt_bert".to_owned(),
        ..Default::default()
    };
    let listed = process.portal().list_revisions(request).await.unwrap().into_inner().revisions;
    let line = |it: &pb::Revision| {
        format!("{} {} {:?} {:?}\n", it.revision, it.author, it.comment, told(&it.changes))
    };
    expect![[r#"
        2 sven "as agreed" ["Retired agent agt_bert "]
        1 ada "" ["Added agent agt_bert name Bert, cell 0"]
    "#]]
    .assert_eq(&listed.iter().map(line).collect::<String>());
    assert!(!format!("{listed:?}").contains(&digest));

    world.hand.advance(Millis(1_000));
    let edits = process
        .portal()
        .plan_restore(pb::PlanRestoreRequest { revision: 1 })
        .await
        .unwrap()
        .into_inner()
        .edits;
    expect![[r#"
        [
            "Retired skill skl_greek ",
            "Changed calendar cal_office closed_dates none → 2026-12-25, 2026-12-26",
            "Added agent agt_bert name Bert, cell 0",
            "Added contract ctr_borealis prices work again",
            "Added contract ctr_aurora/3 version 3, price 0.12 EUR per 1m",
        ]
    "#]]
    .assert_debug_eq(&process.apply_edits(edits, &["skill skl_greek"]).await);
    let (directory, now) = (process.folded().await.0, world.clock.now());
    assert_eq!(directory.agent(&"agt_bert".parse().unwrap(), now).unwrap().sip_ha1_md5, digest);
    let again =
        process.portal().plan_restore(pb::PlanRestoreRequest { revision: 1 }).await.unwrap().into_inner();
    assert_eq!(again.edits, []);
    let unknown = process.portal().plan_restore(pb::PlanRestoreRequest { revision: 9 }).await.unwrap_err();
    assert!(reason_of(&unknown).is_some_and(|it| it == "REVISION_UNKNOWN"));
}

#[tokio::test]
async fn an_upload_is_stored_once_outlives_a_restart_and_is_needed_by_its_prompt() {
    let world = World::new();
    let process = configured(&world).await;
    let request = |byte_count: usize| pb::StoreAudioRequest { samples: vec![7_u8; byte_count].into() };
    let sha256 = process.portal().store_audio(request(480_000)).await.unwrap().into_inner().sha256;
    let record_count = process.folded().await.1;
    process.portal().store_audio(request(480_000)).await.unwrap();
    assert_eq!(process.folded().await.1, record_count);
    for byte_count in [0, 3, 480_002] {
        assert_eq!(
            process.portal().store_audio(request(byte_count)).await.unwrap_err().code(),
            tonic::Code::InvalidArgument
        );
    }
    let prompt = |part: &str| vec![add("prompt welcome", &json!({"name": "welcome", "audio": [part]}))];
    let problems = placed(&process.plan_edits(prompt(&"0".repeat(64))).await.problems);
    assert_eq!(
        problems,
        "prompt welcome [audio] this cluster does not have that audio: upload it in the portal\n"
    );
    process.apply_edits(prompt(&sha256), &[]).await;
    process.stop().await;
    let process = world.start().await;
    let audio = process.portal().get_audio(pb::GetAudioRequest { sha256 }).await.unwrap().into_inner();
    assert_eq!(audio.samples, request(480_000).samples);
    assert!(
        process.plan(GOOD).await.changes.is_empty()
            && process.plan(&process.document(0).await).await.changes.is_empty()
    );
}

#[tokio::test]
async fn a_trial_follows_the_pending_flow_up_to_its_first_open_question() {
    let world = World::new();
    let process = configured(&world).await;
    let menu = json!([{"name": "main", "menu": {"prompt": "menu", "tries": 1}, "on": [{"is": "1", "to": {"queue": "que_borealis"}}],
        "to": {"end": "bye"}}]);
    let mut lines = String::new();
    for (flow_id, replies) in
        [("flw_borealis", &[][..]), ("flw_borealis", &["1"]), ("flw_borealis", &[""]), ("flw_aurora", &[])]
    {
        let request = pb::TryFlowRequest {
            flow_id: flow_id.to_owned(),
            edits: vec![change("flow flw_borealis", &json!({"steps": menu}))],
            replies: replies.iter().map(|it| (*it).to_owned()).collect(),
            ..Default::default()
        };
        let events = process.portal().try_flow(request).await.unwrap().into_inner().events;
        lines += &format!(
            "{:?}\n",
            events.iter().map(|it| format!("{} {}", it.kind, it.subject)).collect::<Vec<_>>()
        );
    }
    expect![[r#"
        ["prompt menu", "menu main"]
        ["prompt menu", "menu main", "reply 1", "queue que_borealis"]
        ["prompt menu", "menu main", "reply ", "prompt bye", "hangup "]
        ["hangup "]
    "#]]
    .assert_eq(&lines);
    assert_eq!(process.folded().await.0.revision(), 1);
}
