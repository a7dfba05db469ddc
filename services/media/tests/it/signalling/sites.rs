//! Two sites: this node, and another one that says that it has taken calls for long.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::registration::Phone;
use crate::support;

use support::ua::Ua;
use support::*;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1::LeaseView;
use trunkline_media::MediaConfig;
use trunkline_media_api::v1::media_service_server::{MediaService, MediaServiceServer};
use trunkline_media_api::v1::*;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

#[derive(Default)]
pub(super) struct South {
    pub cells: Vec<u32>,
    pub asked_count: Arc<AtomicUsize>,
}

#[tonic::async_trait]
impl MediaService for South {
    async fn describe_node(
        &self,
        _: Request<DescribeNodeRequest>,
    ) -> Result<Response<DescribeNodeResponse>, Status> {
        self.asked_count.fetch_add(1, Ordering::AcqRel);
        let (site, up_ms) = ("south".to_owned(), 3_600_000);
        Ok(Response::new(DescribeNodeResponse {
            site,
            takes_calls: true,
            up_ms,
            cells: self.cells.clone(),
            ..Default::default()
        }))
    }

    async fn offer_contact(
        &self,
        _: Request<OfferContactRequest>,
    ) -> Result<Response<OfferContactResponse>, Status> {
        Err(Status::unimplemented("only says how it is"))
    }

    async fn cancel_offer(
        &self,
        _: Request<CancelOfferRequest>,
    ) -> Result<Response<CancelOfferResponse>, Status> {
        Err(Status::unimplemented("only says how it is"))
    }

    async fn turn_away_contact(
        &self,
        _: Request<TurnAwayContactRequest>,
    ) -> Result<Response<TurnAwayContactResponse>, Status> {
        Err(Status::unimplemented("only says how it is"))
    }
}

impl South {
    /// Its address and its server.
    pub async fn serve(self) -> (String, tokio::task::AbortHandle) {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let server = tonic::transport::Server::builder()
            .add_service(MediaServiceServer::new(self))
            .serve_with_incoming(TcpListenerStream::new(listener));
        (address, tokio::spawn(server).abort_handle())
    }
}

pub(super) async fn all_to(world: &World, site: &str) {
    let share = SiteShare { site: site.to_owned(), percent: 100 };
    let fact = DirectoryFact::TrafficMoved {
        shares: vec![share],
        percent_per_minute: 100,
        at_once: true,
        author: "ada".to_owned(),
        moved_at: Timestamp(0),
    };
    world.revise(3, vec![fact]).await;
}

/// The final answer to a new call.
async fn called(node: &Node, caller: &str, name: &str) -> (Option<u16>, Option<String>) {
    let mut ua = Ua::new(node.sip).await;
    let sdp = ua.sdp().into_bytes();
    let invite = ua.invite(caller, SALES, name).with_body("application/sdp", sdp);
    let answer = ua.exchange(&invite).await;
    (answer.status(), answer.value("retry-after").map(str::to_owned))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_and_phones_of_another_site_are_left_to_it_while_it_takes_calls() {
    let world = World::new().await;
    let (address, south) = South::default().serve().await;
    let lease = LeaseView {
        resource: "media/nod_south".into(),
        holder: "nod_south".into(),
        address,
        ..Default::default()
    };
    world.agent_state.leases.lock().await.push(lease);
    let node = world.start(MediaConfig { site: "north".to_owned(), ..world.config() }).await;
    assert_eq!(called(&node, "4930111111", "undivided").await.0, Some(200));

    all_to(&world, "south").await;
    let left = async {
        let mut number = 0;
        while called(&node, "4930111111", &format!("left-{number}")).await != (Some(503), None) {
            number += 1;
        }
    };
    tokio::time::timeout(PATIENCE, left)
        .await
        .expect("the call is left to the south, which may get the next one at once");
    assert_eq!(
        called(&node, "anonymous", "no-number").await.0,
        Some(200),
        "a call without a number belongs to no site"
    );
    // A phone that comes again knows no other site.
    let mut phone = Phone::new(&node).await;
    assert_eq!((phone.register_anna().await, phone.register_anna().await), (Some(503), Some(200)));

    south.abort();
    let taken = async {
        let mut number = 0;
        while called(&node, "4930111111", &format!("taken-{number}")).await.0 != Some(200) {
            number += 1;
            tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(PATIENCE, taken).await.expect("a lost site's calls are taken here");
}
