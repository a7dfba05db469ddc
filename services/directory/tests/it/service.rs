//! The service over gRPC: plan, apply, restart, and what it refuses.

use tonic::Code;
use trunkline_directory_api::v1 as pb;
use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Millis};
use trunkline_runtime::grpc;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{EventLog, ReadFrom, Record};

use crate::common::GOOD;
use crate::common::world::{NOW, PATIENCE, World, told};

fn longer(document: &str) -> String {
    document.replace("offer_timeout: 15s", "offer_timeout: 25s")
}

#[tokio::test]
async fn a_document_is_planned_then_applied_as_one_outcome_with_its_author() {
    let world = World::new();
    let process = world.start().await;
    let plan = process.plan(GOOD).await;
    assert_eq!((plan.base_revision, plan.changes.len(), plan.problems.len()), (0, 18, 0));
    assert_eq!(process.folded().await.1, 0, "a plan changes nothing");
    let applied = process.apply(GOOD, 0).await.unwrap();
    assert_eq!((applied.revision, &applied.changes), (1, &plan.changes));
    let (directory, outcomes) = process.folded().await;
    assert_eq!((directory.revision(), outcomes), (1, 1));
    assert_eq!(directory.agents(NOW).count(), 2);

    let plan = process.plan(&longer(GOOD)).await;
    assert_eq!(told(&plan.changes), ["Changed queue que_aurora offer_timeout 15s → 25s"]);
    let applied = process.apply(&longer(GOOD), plan.base_revision).await.unwrap();
    assert_eq!((applied.revision, applied.changes), (2, plan.changes));

    let mut reader =
        FactReader::<DirectoryFact>::open(&process.platform.log, Cell(0), ReadFrom::Start).await.unwrap();
    let (mut authors, mut sequences) = (Vec::new(), Vec::new());
    reader
        .fold_to_end(|delivered| {
            for fact in delivered.outcome.facts {
                sequences.push(fact.meta.sequence);
                if let DirectoryFact::RevisionApplied { author, revision, .. } = fact.fact {
                    authors.push((revision, author));
                }
            }
        })
        .await
        .unwrap();
    assert_eq!(authors, [(1, "ada".to_owned()), (2, "ada".to_owned())]);
    assert_eq!(sequences, (1..=21).collect::<Vec<u64>>(), "the stream has no gap");
    process.stop().await;
}

#[tokio::test]
async fn the_same_document_again_is_no_change_even_with_a_stale_base() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    // Like a client that lost the first response: it sends the same again.
    let again = process.apply(GOOD, 0).await.unwrap();
    assert_eq!((again.revision, again.changes.len()), (1, 0));
    assert_eq!(process.folded().await.1, 1);
    process.stop().await;
}

#[tokio::test]
async fn of_two_who_planned_on_the_same_revision_the_second_is_refused() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    let bert_leaves = GOOD.replace("name: Bert", "name: Bertram");
    let longer = longer(GOOD);
    let (one, two) = tokio::join!(process.apply(&longer, 1), process.apply(&bert_leaves, 1));
    let (applied, refused): (Vec<_>, Vec<_>) = [one, two].into_iter().partition(Result::is_ok);
    assert_eq!((applied.len(), refused.len()), (1, 1));
    let status = refused.into_iter().next().unwrap().unwrap_err();
    assert_eq!((status.code(), grpc::reason_of(&status)), (Code::Aborted, Some("STALE_BASE")));
    assert_eq!(process.folded().await.0.revision(), 2);
    process.stop().await;
}

#[tokio::test]
async fn a_restart_keeps_everything_and_goes_on_counting() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    let before = process.folded().await.0.state_hash();
    process.stop().await;
    let process = world.start().await;
    assert_eq!(process.folded().await.0.state_hash(), before);
    assert_eq!(process.plan(GOOD).await.base_revision, 1);
    assert!(process.plan(GOOD).await.changes.is_empty());
    let applied = process.apply(&longer(GOOD), 1).await.unwrap();
    assert_eq!((applied.revision, applied.changes.len()), (2, 1));
    process.stop().await;
}

#[tokio::test]
async fn a_bad_document_is_refused_with_file_line_and_reason_and_changes_nothing() {
    let world = World::new();
    let process = world.start().await;
    for (bad, line, column) in [
        (GOOD.replace("[skl_german, skl_claims]", "[skl_gemran]"), 50, 27),
        (GOOD.replace("wrap_up: 30s", "wrap_up: soon"), 25, 18),
        (GOOD.replace("    skills: [skl_german]", "    skills: [skl_german"), 70, 13),
    ] {
        let plan = process.plan(&bad).await;
        let applied = process.apply(&bad, 0).await.unwrap();
        assert_eq!(plan.problems, applied.problems);
        let problem = &plan.problems[0];
        assert_eq!(
            (problem.file_name.as_str(), problem.line_number, problem.column_number),
            ("operator.yaml", line, column),
            "{problem:?}"
        );
        assert_eq!((applied.revision, applied.changes.len()), (0, 0));
    }
    assert_eq!(process.folded().await.1, 0);
    process.stop().await;
}

#[tokio::test]
async fn a_revision_needs_an_author_and_a_time_that_is_not_past() {
    let world = World::new();
    let process = world.start().await;
    let later = NOW + Millis(1_000);
    for (at, author, code, reason) in [
        (0, "  ", Code::InvalidArgument, "AUTHOR_MISSING"),
        (NOW.0 - 1, "ada", Code::InvalidArgument, "EFFECTIVE_IN_THE_PAST"),
    ] {
        let status = process.apply_at(GOOD, 0, at, author).await.unwrap_err();
        assert_eq!((status.code(), grpc::reason_of(&status)), (code, Some(reason)));
    }
    process.apply_at(GOOD, 0, later.0, "ada").await.unwrap();
    let (directory, _) = process.folded().await;
    assert_eq!((directory.agents(NOW).count(), directory.agents(later).count()), (0, 2));
    process.stop().await;
}

#[tokio::test]
async fn a_planned_revision_lets_others_pass_and_is_listed_replaced_and_withdrawn() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    let later = NOW + Millis(1_000);
    process.apply_at(&longer(GOOD), 1, later.0, "ada").await.unwrap();
    let without_key = &GOOD[..GOOD.find("api_keys:").unwrap()];
    let applied = process.apply(without_key, 2).await.unwrap();
    assert_eq!(applied.revision, 3);
    let (directory, _) = process.folded().await;
    assert_eq!((directory.api_keys(NOW).count(), directory.api_keys(later).count()), (0, 0));

    let mut client = process.client.clone();
    let listed =
        client.list_planned_revisions(pb::ListPlannedRevisionsRequest::default()).await.unwrap().into_inner();
    let planned = &listed.revisions[0];
    assert_eq!((listed.revisions.len(), planned.revision, planned.effective_at_ms), (1, 2, later.0));
    assert_eq!(told(&planned.changes), ["Changed queue que_aurora offer_timeout 15s → 25s"]);

    let withdraw = |dry_run| pb::WithdrawRevisionRequest { revision: 2, author: "ada".to_owned(), dry_run };
    let foreseen = client.withdraw_revision(withdraw(true)).await.unwrap().into_inner();
    let withdrawn = client.withdraw_revision(withdraw(false)).await.unwrap().into_inner();
    assert_eq!((foreseen.revision, withdrawn.revision, &foreseen.changes), (3, 4, &withdrawn.changes));
    assert_eq!(told(&withdrawn.changes), ["Changed queue que_aurora offer_timeout 25s → 15s"]);
    let status = client.withdraw_revision(withdraw(false)).await.unwrap_err();
    assert_eq!((status.code(), grpc::reason_of(&status)), (Code::FailedPrecondition, Some("NOT_PLANNED")));
    let before = process.folded().await.0.state_hash();
    process.stop().await;
    let process = world.start().await;
    assert_eq!(process.folded().await.0.state_hash(), before);
    process.stop().await;
}

#[tokio::test]
async fn who_does_not_own_the_directory_refuses_and_takes_over_when_it_is_given_back() {
    let world = World::new();
    let first = world.start().await;
    first.apply(GOOD, 0).await.unwrap();
    let second = world.start_on(first.log.clone(), "nod_two");
    second.ready().await;
    let request = pb::PlanDirectoryRequest { document: GOOD.to_owned(), ..Default::default() };
    let status = second.client.clone().plan_directory(request).await.unwrap_err();
    assert_eq!((status.code(), grpc::reason_of(&status)), (Code::Unavailable, Some("NOT_OWNER")));
    assert_eq!(first.shutdown.drained(PATIENCE).await, Vec::<&str>::new());
    world.hand.advance(Millis(1_000));
    // A standby is ready too, with a remark.
    let health = &second.platform.health;
    let owns = async {
        while !health.ready() || !health.remarks().is_empty() {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(PATIENCE, owns).await.unwrap();
    assert_eq!(second.plan(GOOD).await.base_revision, 1);
    second.stop().await;
}

#[tokio::test]
async fn an_owner_whose_lane_has_a_newer_epoch_acknowledges_nothing_and_begins_again() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    // A writer with a later lease opened the lane: what this owner appends from now on is void.
    let fence = Record {
        lane: "directory/0".to_owned(),
        epoch: Epoch(1_000),
        sequence: 0,
        headers: Vec::new(),
        payload: bytes::Bytes::new(),
    };
    process.log.append(LogName::Directory, Cell(0), fence).unwrap().await.unwrap();
    let status = process.apply(&longer(GOOD), 1).await.unwrap_err();
    assert_eq!(status.code(), Code::Unavailable);
    let (directory, outcomes) = process.folded().await;
    assert_eq!((directory.revision(), outcomes), (1, 1), "the stale owner's revision is void");
    // It comes back with an epoch above, as soon as agent-state grants one.
    world.agent_state.state().index = 2_000;
    let back = async {
        loop {
            world.hand.advance(Millis(500));
            if process.platform.health.ready()
                && let Ok(applied) = process.apply(&longer(GOOD), 1).await
            {
                return applied.revision;
            }
            tokio::task::yield_now().await;
        }
    };
    assert_eq!(tokio::time::timeout(PATIENCE, back).await.unwrap(), 2);
    assert_eq!(process.folded().await.0.revision(), 2);
    process.stop().await;
    assert_eq!(world.outside.drained(PATIENCE).await, Vec::<&str>::new());
}

const ADA: &str = "people:
  - login: ' Ada@Northwind.example'
    name: Ada
    role: administrator
    password: $argon2id$v=19$m=19456,t=2,p=1$dHJ1bmtsaW5lLXNhbHQ$xA2ZXx3+lgT5GuVjxq7Z0BIc+tUu9Nallwn2hIH2ul0
";

/// People sign in at gateways, which read all they need for that in this log.
#[tokio::test]
async fn a_revision_that_defines_people_brings_a_key_for_passes_and_a_pass_ends_once_asked() {
    let world = World::new();
    let process = world.start().await;
    let with_ada = format!("{GOOD}{ADA}");
    process.apply(&with_ada, 0).await.unwrap();
    assert_eq!(process.passes().await, ["PersonDefined", "PassKeyMinted"]);
    process.apply(&longer(&with_ada), 1).await.unwrap();
    assert_eq!(process.passes().await.len(), 2, "the people are as they were");

    let end = |pass_id: &str, after: i64| pb::EndPassRequest {
        pass_id: pass_id.to_owned(),
        expires_at_ms: NOW.0 + after,
    };
    let mut client = process.client.clone();
    client.end_pass(end(&"1".repeat(26), 60_000)).await.unwrap();
    client.end_pass(end(&"2".repeat(26), -1)).await.unwrap();
    let status = client.end_pass(end("../etc", 60_000)).await.unwrap_err();
    assert_eq!((status.code(), grpc::reason_of(&status)), (Code::InvalidArgument, Some("NO_PASS_ID")));
    assert_eq!(process.passes().await, ["PersonDefined", "PassKeyMinted", "PassEnded"]);
    let again = process.apply(&with_ada, 2).await.unwrap();
    assert_eq!(again.revision, 3, "revisions go on as before");
    process.stop().await;
}
