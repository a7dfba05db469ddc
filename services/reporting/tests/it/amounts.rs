//! The columns `amount` and `currency` of the contacts export and the costs of the list of contacts, with a mock of billing.

use std::net::TcpListener;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::{self, BoxStream};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use trunkline_billing_api::v1::reconciliation_service_server::{
    ReconciliationService, ReconciliationServiceServer,
};
use trunkline_billing_api::v1::{
    ContactAmount, GetReconciliationRequest, GetReconciliationResponse, ListContactAmountsRequest,
    ListContactAmountsResponse, ListReconciliationContactsRequest, ListReconciliationContactsResponse,
};
use trunkline_reporting::ReportingConfig;
use trunkline_reporting_api::v1::contact_cost_service_client::ContactCostServiceClient;
use trunkline_reporting_api::v1::{CreateExportRequest, GetContactCostsRequest};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;
use trunkline_runtime::health::Health;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_log::SharedLog;

use crate::exports::{client, file, newest, order};
use crate::support::*;

const DAY: i64 = 86_400_000;

/// What the mock does when it is asked for January.
#[derive(Debug, Clone, Copy, Default)]
enum Behaviour {
    #[default]
    Answers,
    Refuses,
    /// Fails after the first part.
    BreaksOff,
    /// Sends nothing after the first part.
    Stalls,
}

#[derive(Default)]
struct MockBilling {
    behaviour: Mutex<Behaviour>,
    months: Mutex<Vec<String>>,
    age_ms: Mutex<i64>,
    stalled: Notify,
}

#[tonic::async_trait]
impl ReconciliationService for MockBilling {
    type ListContactAmountsStream = BoxStream<'static, Result<ListContactAmountsResponse, Status>>;

    async fn list_contact_amounts(
        &self,
        request: Request<ListContactAmountsRequest>,
    ) -> Result<Response<Self::ListContactAmountsStream>, Status> {
        let ListContactAmountsRequest { company_id, month, .. } = request.into_inner();
        assert_eq!(company_id, company().as_str());
        self.months.lock().push(month.clone());
        let age_ms = *self.age_ms.lock();
        let part = |n, amount_micros| {
            let amounts = vec![ContactAmount { contact_id: call(n).contact_id.to_string(), amount_micros }];
            stream::iter([Ok(ListContactAmountsResponse { currency: "EUR".to_owned(), amounts, age_ms })])
        };
        let behaviour = *self.behaviour.lock();
        Ok(Response::new(match behaviour {
            _ if month != "2026-01" => part(4, 1_500_000).boxed(),
            Behaviour::Answers => part(1, 240_000).chain(part(3, 1)).boxed(),
            Behaviour::Refuses => return Err(Status::failed_precondition("the month cannot be added up")),
            Behaviour::BreaksOff => {
                part(1, 240_000).chain(stream::iter([Err(Status::internal("lost"))])).boxed()
            }
            Behaviour::Stalls => {
                self.stalled.notify_one();
                part(1, 240_000).chain(stream::pending()).boxed()
            }
        }))
    }

    async fn get_reconciliation(
        &self,
        _: Request<GetReconciliationRequest>,
    ) -> Result<Response<GetReconciliationResponse>, Status> {
        Err(Status::unimplemented("no export asks for it"))
    }

    async fn list_reconciliation_contacts(
        &self,
        _: Request<ListReconciliationContactsRequest>,
    ) -> Result<Response<ListReconciliationContactsResponse>, Status> {
        Err(Status::unimplemented("no export asks for it"))
    }
}

/// Serves the mock until the test ends, and returns its address.
fn serve(billing: &Arc<MockBilling>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let routes = Routes::new(ReconciliationServiceServer::from_arc(billing.clone()));
    tokio::spawn(async move { grpc::serve(listener, routes, &Health::new(), &Shutdown::new()).await });
    address
}

/// Three calls in the middle of January, and one in the middle of February.
async fn write_calls(dir: &Path) -> SharedLog {
    let log = open_log(dir);
    let mut logs = LogWriters::open(&log).await;
    for (n, day) in [(1, 10), (2, 11), (3, 12), (4, 40)] {
        logs.call(n, day * DAY).await;
    }
    log
}

async fn start(log: &SharedLog, dir: &Path, billing: &str) -> Running {
    let mut platform = platform(log, dir, Clock::system());
    billing.clone_into(&mut platform.endpoints.billing);
    Running::on(platform, ReportingConfig::default()).await
}

async fn create_export(running: &Running) {
    let request = CreateExportRequest { period: "2026-01..2026-02".to_owned(), ..order() };
    client(running).create_export(request).await.unwrap();
}

/// The amounts of the newest export, which keep their columns when others are added.
async fn amounts(running: &Running) -> Vec<String> {
    let mut client = client(running);
    let export_id = newest(&mut client, "ready").await.export_id;
    let text = String::from_utf8(file(&mut client, company().as_str(), &export_id).await.unwrap().1).unwrap();
    let mut rows = text.lines().map(|line| line.split(',').collect::<Vec<_>>()[38..40].join(","));
    assert_eq!(rows.next().unwrap(), "amount,currency");
    rows.collect()
}

const ALL: [&str; 4] = ["0.240000,EUR", "0.000000,EUR", "0.000001,EUR", "1.500000,EUR"];

#[tokio::test(flavor = "multi_thread")]
async fn a_free_contact_costs_zero_and_a_month_without_an_answer_has_empty_amounts() {
    let (dir, billing) = (tempfile::tempdir().unwrap(), Arc::new(MockBilling::default()));
    let running = start(&write_calls(dir.path()).await, dir.path(), &serve(&billing)).await;
    let without_january = [",", ",", ",", "1.500000,EUR"];
    for (behaviour, expected) in [
        (Behaviour::Refuses, without_january),
        (Behaviour::BreaksOff, without_january),
        (Behaviour::Answers, ALL),
    ] {
        *billing.behaviour.lock() = behaviour;
        create_export(&running).await;
        assert_eq!(amounts(&running).await, expected, "{behaviour:?}");
        assert_eq!(std::mem::take(&mut *billing.months.lock()), ["2026-01", "2026-02"], "{behaviour:?}");
    }
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_without_billing_has_its_rows_and_no_amounts() {
    let dir = tempfile::tempdir().unwrap();
    let running = start(&write_calls(dir.path()).await, dir.path(), "").await;
    create_export(&running).await;
    assert_eq!(amounts(&running).await, [","; 4]);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_that_waits_for_billing_holds_up_no_shutdown_and_is_written_again() {
    let (dir, billing) = (tempfile::tempdir().unwrap(), Arc::new(MockBilling::default()));
    let (log, address) = (write_calls(dir.path()).await, serve(&billing));
    *billing.behaviour.lock() = Behaviour::Stalls;
    let running = start(&log, dir.path(), &address).await;
    create_export(&running).await;
    billing.stalled.notified().await;
    tokio::time::timeout(Duration::from_secs(20), running.stop()).await.unwrap();

    *billing.behaviour.lock() = Behaviour::Answers;
    let running = start(&log, dir.path(), &address).await;
    assert_eq!(amounts(&running).await, ALL);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_has_the_amounts_of_the_export_and_none_that_billing_does_not_know() {
    let (dir, billing) = (tempfile::tempdir().unwrap(), Arc::new(MockBilling::default()));
    let running = start(&write_calls(dir.path()).await, dir.path(), &serve(&billing)).await;
    let client =
        ContactCostServiceClient::new(grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX));
    let costs = async |company_id: &str, calls: &[u32]| {
        let contact_ids = calls.iter().map(|n| call(*n).contact_id.to_string()).collect();
        let request = GetContactCostsRequest { company_id: company_id.to_owned(), contact_ids };
        let answer = client.clone().get_contact_costs(request).await.map_err(|it| it.code())?.into_inner();
        let micros: Vec<i64> = answer.costs.iter().map(|it| it.amount_micros).collect();
        Ok::<_, tonic::Code>((micros, answer.pending, answer.incomplete))
    };
    let (own, all) = (company().to_string(), [4, 3, 9, 2, 1]);
    assert_eq!(costs(&own, &all).await, Ok((vec![240_000, 0, 1, 1_500_000], false, false)));
    assert_eq!(*billing.months.lock(), ["2026-01", "2026-02"]);
    assert_eq!(costs("cmp_other", &all).await, Ok((vec![], false, false)));
    assert_eq!(costs(&own, &[1; 101]).await, Err(tonic::Code::InvalidArgument));

    // Billing added the months up before the last call.
    *billing.age_ms.lock() = Clock::system().now().0 - (START + 20 * DAY);
    assert_eq!(costs(&own, &all).await, Ok((vec![240_000, 0, 1], true, false)));
    *billing.age_ms.lock() = 0;
    *billing.behaviour.lock() = Behaviour::Refuses;
    assert_eq!(costs(&own, &all).await, Ok((vec![1_500_000], false, true)));
    running.stop().await;
}
