//! The audit log: entries are written once and in order, found again, and changes to them show.

use trunkline_model::facts::{ActionAudited, AuditChain, AuditFact};
use trunkline_model::vocabulary::{Cell, Millis};
use trunkline_proto::audit::v1 as pb;
use trunkline_proto::audit::v1::audit_service_client::AuditServiceClient;
use trunkline_runtime::grpc;
use trunkline_runtime_log::ReadFrom;
use trunkline_runtime_log::facts::FactReader;

use crate::common::GOOD;
use crate::common::world::{NOW, PATIENCE, Process, World};

type Client = AuditServiceClient<tonic::transport::Channel>;

fn entry(note_number: u64, action: &str, actor: &str) -> pb::AuditEntry {
    pb::AuditEntry {
        source: "nod_edge/gateway".to_owned(),
        note_number,
        at_ms: NOW.0 + note_number.cast_signed(),
        action: action.to_owned(),
        actor_kind: "person".to_owned(),
        actor: actor.to_owned(),
        role: "supervisor".to_owned(),
        address: "10.1.2.3".to_owned(),
        company_id: "cmp_aurora".to_owned(),
        subject: format!("ctc_{note_number}"),
        detail: String::new(),
    }
}

/// Writes as a gateway does: retries until the audit log is available.
async fn write(client: &mut Client, entries: Vec<pb::AuditEntry>) {
    let written = async {
        while client
            .write_audit_entries(pb::WriteAuditEntriesRequest { entries: entries.clone() })
            .await
            .is_err()
        {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(PATIENCE, written).await.unwrap();
}

async fn stored(process: &Process) -> Vec<ActionAudited> {
    let mut stored = Vec::new();
    let mut reader =
        FactReader::<AuditFact>::open(&process.platform.log, Cell(0), ReadFrom::Start).await.unwrap();
    reader
        .fold_to_end(|delivered| {
            stored.extend(delivered.outcome.facts.into_iter().map(|it| {
                let AuditFact::ActionAudited(it) = it.fact;
                it
            }));
        })
        .await
        .unwrap();
    stored
}

fn chain(entries: &[ActionAudited]) -> AuditChain {
    let mut chain = AuditChain::default();
    for it in entries {
        chain.take(it);
    }
    chain
}

#[tokio::test]
async fn entries_are_written_once_form_a_chain_and_go_on_after_a_restart() {
    let world = World::new();
    let process = world.start().await;
    let mut client =
        AuditServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX));
    write(&mut client, vec![entry(1, "signed_in", "sam"), entry(2, "contact_viewed", "sam")]).await;
    // The response to the gateway was lost.
    write(&mut client, vec![entry(2, "contact_viewed", "sam"), entry(3, "voicemail_heard", "sam")]).await;
    process.stop().await;

    let process = world.start().await;
    let mut client =
        AuditServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX));
    write(&mut client, vec![entry(3, "voicemail_heard", "sam"), entry(4, "signed_out", "sam")]).await;
    let entries = stored(&process).await;
    assert_eq!(entries.iter().map(|it| it.number).collect::<Vec<_>>(), [1, 2, 3, 4]);
    assert_eq!(entries.iter().map(|it| it.entry.note_number).collect::<Vec<_>>(), [1, 2, 3, 4]);
    assert_eq!(chain(&entries).broken, None);
    let state = client.get_audit_state(pb::GetAuditStateRequest {}).await.unwrap().into_inner();
    assert_eq!((state.entry_count, state.broken_number), (4, 0));
    assert_eq!(state.digest, entries[3].digest);

    let mut forged = entries.clone();
    forged[1].entry.actor = "bo".to_owned();
    assert_eq!(chain(&forged).broken, Some(2), "a changed entry");
    let missing: Vec<_> = entries.iter().filter(|it| it.number != 2).cloned().collect();
    assert_eq!(chain(&missing).broken, Some(2), "a missing entry");
    process.stop().await;
}

#[tokio::test]
async fn pages_go_back_in_time_and_filters_find_what_is_rare() {
    let world = World::new();
    let process = world.start().await;
    let mut client =
        AuditServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX));
    for batch in (1..=1_000_u64).collect::<Vec<_>>().chunks(50) {
        let action = |number: u64| if number == 7 { "export_downloaded" } else { "contact_viewed" };
        let entries = batch.iter().map(|it| entry(*it, action(*it), if it % 2 == 0 { "bo" } else { "sam" }));
        write(&mut client, entries.collect()).await;
    }
    let list = async |request: pb::ListAuditEntriesRequest| {
        let (mut client, mut found, mut token) = (client.clone(), Vec::new(), String::new());
        loop {
            let request = pb::ListAuditEntriesRequest { page_token: token, ..request.clone() };
            let page = client.list_audit_entries(request).await.unwrap().into_inner();
            found.extend(page.entries.iter().map(|it| it.number));
            token = page.next_page_token;
            if token.is_empty() {
                return found;
            }
        }
    };
    let all = list(pb::ListAuditEntriesRequest { page_size: 70, ..Default::default() }).await;
    assert_eq!(all, (1..=1_000).rev().collect::<Vec<u64>>());
    let rare = pb::ListAuditEntriesRequest { action: "export_downloaded".to_owned(), ..Default::default() };
    assert_eq!(list(rare).await, [7]);
    let some = pb::ListAuditEntriesRequest {
        actor: "bo".to_owned(),
        from_ms: NOW.0 + 500,
        to_ms: NOW.0 + 506,
        ..Default::default()
    };
    assert_eq!(list(some).await, [504, 502, 500]);
    let wrong = pb::ListAuditEntriesRequest { page_token: "x".to_owned(), ..Default::default() };
    let status = client.list_audit_entries(wrong).await.unwrap_err();
    assert_eq!(grpc::reason_of(&status), Some("MALFORMED_PAGE_TOKEN"));
    process.stop().await;
}

/// At the machine of directory, `trunkline apply` needs no gateway.
#[tokio::test]
async fn a_revision_that_no_gateway_asked_for_is_noted_by_directory() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    let noted = async {
        loop {
            if let Some(it) = stored(&process).await.pop() {
                return it.entry;
            }
            world.hand.advance(Millis(1));
            tokio::task::yield_now().await;
        }
    };
    let entry = tokio::time::timeout(PATIENCE, noted).await.unwrap();
    assert_eq!((entry.action.as_str(), entry.actor_kind.as_str()), ("configuration_applied", "command"));
    assert_eq!((entry.actor.as_str(), entry.subject.as_str()), ("ada", "revision 1"));
    process.stop().await;
}
