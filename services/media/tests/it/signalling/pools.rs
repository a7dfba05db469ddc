//! Media pools. Acme and Anna are in cell 0, Bolt and Ben in cell 1.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::registration::Phone;
use super::sites::South;
use crate::support;

use support::carrier::operator_with;
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_agent_state_api::v1::LeaseView;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::phone_service_client::PhoneServiceClient;
use trunkline_media_api::v1::{
    CloseContactRequest, LocatePhonesRequest, PlaceCallRequest, ScheduleCallbackRequest,
};
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{channel, reason_of};
use trunkline_runtime_log::facts::FactWriter;

const BOLT: &str = "4930555555";
const CALLER: &str = "4930111111";

/// The world, and its carrier.
async fn two_cells() -> (World, Ua) {
    let (world, carrier) = (World::with_cells(2).await, Ua::new("127.0.0.1:9".parse().unwrap()).await);
    let facts = vec![
        samples::revision(2, 0),
        DirectoryFact::OperatorDefined(operator_with(&carrier)),
        DirectoryFact::CompanyDefined(Company { cell: Cell(1), ..samples::company("bolt") }),
        DirectoryFact::QueueDefined(Queue {
            queue_id: id("que_bolt"),
            company_id: id("cmp_bolt"),
            ..sales()
        }),
        DirectoryFact::FlowDefined(Flow { company_id: id("cmp_bolt"), ..flow("bolt", "bolt") }),
        DirectoryFact::NumberDefined(Number {
            company_id: id("cmp_bolt"),
            ..samples::number(&format!("+{BOLT}"), "bolt")
        }),
        DirectoryFact::AgentDefined(Agent { cell: Cell(1), ..samples::agent("ben") }),
    ];
    world.define(facts).await;
    (world, carrier)
}

fn serving(world: &World, cell: u32) -> MediaConfig {
    MediaConfig { cells: vec![cell], ..world.config() }
}

/// A node of a cell's pool, once it has closed the other cell.
async fn node_of(world: &World, cell: u32) -> Node {
    let node = world.start_as(&id(&format!("nod_pool{cell}")), serving(world, cell)).await;
    follows_one_cell(&node).await;
    node
}

async fn follows_one_cell(node: &Node) {
    let line = r#"trunkline_host_cells_followed{resource="media"} 1"#;
    until("one followed cell", || node.telemetry.metrics().render().contains(line)).await;
}

async fn remarks(node: &Node, remark: &str) {
    until(remark, || node.health.remarks().iter().any(|(_, it)| it == remark)).await;
}

async fn called(node: &Node, dialled: &str, call_id: &str) -> Message {
    let mut ua = Ua::new(node.sip).await;
    let sdp = ua.sdp().into_bytes();
    let invite = ua.invite(CALLER, dialled, call_id).with_body("application/sdp", sdp);
    ua.exchange(&invite).await
}

fn callback_of_acme() -> ScheduleCallbackRequest {
    ScheduleCallbackRequest {
        company_id: "cmp_acme".to_owned(),
        queue_id: "que_sales".to_owned(),
        number: format!("+{CALLER}"),
        author: "crm".to_owned(),
        due_at_ms: Clock::system().now().0 + 3_600_000,
        ..ScheduleCallbackRequest::default()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_phones_and_requests_of_another_pool_are_left_to_it() {
    let (world, _carrier) = two_cells().await;
    let mut node = node_of(&world, 1).await;
    let left = called(&node, SALES, "left").await;
    assert_eq!((left.status(), left.value("retry-after")), (Some(503), None));
    assert_eq!(left.value("warning"), Some("399 trunkline \"cell 0 belongs to another media pool\""));
    assert_eq!(Phone::new(&node).await.register_anna().await, Some(503));
    assert_eq!(
        reason_of(&node.desk.schedule_callback(callback_of_acme()).await.unwrap_err()),
        Some("NOT_OWNED")
    );
    assert_eq!(called(&node, BOLT, "taken").await.status(), Some(200));
    assert_eq!(called(&node, "4930777777", "unknown").await.status(), Some(404));
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::UnknownNumber]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_pool_takes_its_own_callers_over_from_a_node_of_all_cells() {
    let (world, _carrier) = two_cells().await;
    let (lost, mut callers) = (world.start(world.config()).await, Vec::new());
    for (cell, dialled) in [(0, SALES), (1, BOLT)] {
        let (ua, sound, ..) = lost.caller(CALLER, dialled, dialled).await;
        world.facts_in(Cell(cell), "a queue", |facts| names(facts).contains(&"ContactQueueRequested")).await;
        callers.push((ua, sound, node_of(&world, cell).await));
    }
    lost.served.abort();
    // Later than the calls' last facts.
    let renewed_at = Clock::system().now();
    world.agent_state.renewed_at_ms.store(renewed_at.0, std::sync::atomic::Ordering::Release);
    let (resource, holder) = (format!("media/{}", world.node_id), world.node_id.clone());
    let lapsed = AgentFact::LeaseLapsed { resource, holder, epoch: Epoch(100) };
    world.agent_state.tell_at(renewed_at.0 + 2 * world.config().lease_ttl_ms, lapsed).await;
    for (cell, (ua, _, next)) in (0..).zip(&callers) {
        // A node that waited for the regular comparison would take five minutes.
        let again = ua.request(Method::Invite).await;
        assert!(again.value("contact").unwrap().contains(&next.sip.to_string()), "{again:?}");
        let dated =
            |facts: &[Recorded<ContactFact>]| facts.iter().any(|it| it.meta.occurred_at == renewed_at);
        world.facts_in(Cell(cell), "a fact at the last renewal", dated).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_changes_its_pool_follows_the_former_cell_until_its_callback_ends() {
    let (world, _carrier) = two_cells().await;
    let mut node = world.start(world.config()).await;
    let contact_id = node.desk.schedule_callback(callback_of_acme()).await.unwrap().into_inner().contact_id;
    node.stop().await;

    let mut node = world.start(serving(&world, 1)).await;
    remarks(&node, "still has contacts in cell 0 of another pool").await;
    node.desk
        .close_contact(CloseContactRequest { company_id: "cmp_acme".to_owned(), contact_id })
        .await
        .unwrap();
    check_numbers(&world.ended(1).await);
    follows_one_cell(&node).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_colleague_of_another_pool_is_called_through_her_home_node() {
    let (world, carrier) = two_cells().await;
    let mut ben = Ua::new(carrier.peer).await;
    let registered = AgentFact::DeviceRegistered {
        agent_id: id("agt_ben"),
        device_id: id("dev_ben"),
        contact_uri: ben.uri("ben"),
        node_id: id("nod_pool1"),
        expires_at: Timestamp(i64::MAX),
    };
    let (mut writer, _) = FactWriter::open(&world.log, Cell(1), "agents", Epoch(1)).await.unwrap();
    let mut record = samples::record(1, 1, [registered]);
    record.facts[0].meta.cell = Cell(1);
    writer.append(&record).unwrap().await.unwrap();
    let home = node_of(&world, 0).await;
    world.agent_state.tell(samples::leased(&id("nod_pool0"), 1, &home.grpc)).await;
    let mut node = node_of(&world, 1).await;
    ben.peer = node.sip;
    let mut anna = Phone::of(Ua::behind_filter(home.sip).await);
    assert_eq!(anna.register_anna().await, Some(200));
    let locate = LocatePhonesRequest { agent_id: "agt_anna".to_owned() };
    let refusal = PhoneServiceClient::new(channel(&node.grpc)).locate_phones(locate).await.unwrap_err();
    assert_eq!(reason_of(&refusal), Some("NOT_OWNED"));

    let call = PlaceCallRequest {
        agent_id: "agt_ben".to_owned(),
        to_agent_id: "agt_anna".to_owned(),
        ..Default::default()
    };
    node.calls.place_call(call).await.unwrap();
    let mut mouth = ben.pick_up(&ben.request(Method::Invite).await, Rtp::new()).await;
    let anna = anna.into_ua();
    let ear = anna.pick_up(&anna.request(Method::Invite).await, Rtp::new()).await;
    assert!(mouth.reaches(&ear, 0x21));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_site_gets_its_share_only_of_the_pools_that_it_has() {
    let (world, _carrier) = two_cells().await;
    let asked_count = Arc::<AtomicUsize>::default();
    let (address, _) = South { cells: vec![0], asked_count: Arc::clone(&asked_count) }.serve().await;
    let lease = LeaseView { resource: "media/nod_south".into(), address, ..Default::default() };
    world.agent_state.leases.lock().await.push(lease);
    super::sites::all_to(&world, "south").await;
    let north = |cell| MediaConfig { site: "north".to_owned(), ..serving(&world, cell) };
    let alone = world.start_as(&id("nod_alone"), north(1)).await;
    // The node also asks for the site once, for take-overs.
    until("two rounds of questions", || asked_count.load(Ordering::Acquire) > 2).await;
    let shared = world.start(north(0)).await;
    let left = async {
        let mut number = 0;
        while called(&shared, SALES, &format!("left-{number}")).await.status() != Some(503) {
            number += 1;
        }
    };
    tokio::time::timeout(PATIENCE, left).await.unwrap();
    assert!(shared.telemetry.metrics().render().contains("trunkline_media_calls_left_total 1"));
    assert_eq!(called(&alone, BOLT, "taken").await.status(), Some(200));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cell_that_the_logs_lack_is_named() {
    let world = World::new().await;
    remarks(
        &world.start(serving(&world, 3)).await,
        "media.cells: there is no cell 3: the logs have 1, from 0",
    )
    .await;
}
