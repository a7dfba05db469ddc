//! A stream ends soon after its client loses access, even when it is idle.
use crate::support;

use std::time::{Duration, Instant};

use crate::session::{PASSWORD, cookie, head, portal, sign_in};
use support::{PATIENCE, QUIET, Scene};
use tonic::metadata::MetadataValue;
use tonic::{Code, Request};
use trunkline_agent_state_api::v1::WatchAgentsRequest;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_model::facts::{DefinitionKind, DirectoryFact, Role};
use trunkline_model::samples::{person, revision};
use trunkline_runtime::grpc;

/// Opens an idle stream of events; returns its response when it has ended.
async fn silent(scene: &Scene, headers: &str) -> tokio::task::JoinHandle<support::Answer> {
    let before = scene.asked.count();
    let request = head("GET", &format!("/v1/agents:watch?afterIndex={QUIET}"), headers, "");
    let address = scene.address.clone();
    let answer = tokio::spawn(async move { Scene::raw_to(&address, &request).await });
    let open = async {
        while scene.asked.count() == before {
            tokio::time::sleep(Duration::from_millis(5)).await
        }
    };
    tokio::time::timeout(PATIENCE, open).await.unwrap();
    answer
}

#[tokio::test]
async fn signing_out_ends_an_open_stream_of_events_and_one_over_grpc() {
    let scene = Scene::new().await;
    let cookie = portal(&cookie(&sign_in(&scene, "supervisor", PASSWORD).await));
    let events = silent(&scene, &cookie).await;
    let mut request = Request::new(WatchAgentsRequest { after_index: QUIET, ..Default::default() });
    for (name, value) in cookie.lines().filter_map(|line| line.split_once(": ")) {
        let name = tonic::metadata::AsciiMetadataKey::from_bytes(name.as_bytes()).unwrap();
        request.metadata_mut().insert(name, MetadataValue::try_from(value).unwrap());
    }
    let mut client =
        AgentStateServiceClient::new(grpc::channel_with_deadline(&scene.address, grpc::REQUEST_TIME_MAX));
    let mut messages = client.watch_agents(request).await.unwrap().into_inner();

    let since = Instant::now();
    assert_eq!(scene.raw(&head("DELETE", "/session", &cookie, "")).await.status, 204);
    let status = tokio::time::timeout(PATIENCE, messages.message()).await.unwrap().unwrap_err();
    assert_eq!(status.code(), Code::Unauthenticated, "{status:?}");
    let events = events.await.unwrap();
    assert!(events.body.contains("event: problem") && events.body.contains("SIGNED_OUT"), "{events:?}");
    // A second, and what a busy machine adds.
    assert!(since.elapsed() < Duration::from_secs(20), "{:?}", since.elapsed());
}

#[tokio::test]
async fn a_revoked_key_and_a_new_role_end_open_streams() {
    let scene = Scene::new().await;
    let directory = scene.directory.clone().unwrap();
    let key = silent(&scene, &format!("authorization: Bearer {}\r\n", support::OPERATOR)).await;
    let cookie = portal(&cookie(&sign_in(&scene, "supervisor", PASSWORD).await));
    let supervisor = silent(&scene, &cookie).await;
    let (kind, name) = (DefinitionKind::ApiKey, support::OPERATOR.to_owned());
    directory.write(vec![revision(2, 0), DirectoryFact::DefinitionRetired { kind, key: name }]).await;
    assert!(key.await.unwrap().body.contains("SIGNED_OUT"));
    directory.define(3, person("supervisor", Role::Reader)).await;
    let ended = supervisor.await.unwrap();
    assert!(!ended.body.contains("problem"), "the page asks again, and hears what it may: {ended:?}");
}
