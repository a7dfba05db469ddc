//! Billing: applies the contracts and keeps rated items, the ledger and the running invoices.
//!
//! Billing owns the lane `billing/<cell>` of the billing log in each cell, and the lane `billing/documents` for what it issues.
//! Its state is the fold of that log and of its inputs. The history is on disk ([`store`]), and a restart resumes from there.
//! Each cell has its own store, and an answer joins them ([`query`]).

mod cells;
mod config;
mod figures;
mod hosting;
mod inputs;
mod issued;
mod issuer;
mod ledger_log;
mod meter;
pub mod offline;
mod owner;
mod price;
mod print;
mod query;
mod release;
mod service;
mod standby;
mod store;
mod terms;
#[cfg(test)]
mod tests;
mod view;

use std::net::TcpListener;
use std::sync::Arc;

use tonic::service::Routes;
use tonic::{Request, Response, Status};
use trunkline_billing_api::agreements::v1::agreement_service_server::AgreementServiceServer;
use trunkline_billing_api::v1::billing_service_server::BillingServiceServer;
use trunkline_billing_api::v1::cell_ledger_service_server::CellLedgerServiceServer;
use trunkline_billing_api::v1::ledger_service_server::{LedgerService, LedgerServiceServer};
use trunkline_billing_api::v1::reconciliation_service_server::ReconciliationServiceServer;
use trunkline_billing_api::v1::{RebuildLedgerRequest, RebuildLedgerResponse};
use trunkline_proto::stores::v1::store_service_server::StoreServiceServer;
use trunkline_runtime::grpc::{REQUEST_TIME_MAX, ServeError};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::database::admin::DatabaseAdmin;
use trunkline_runtime_host::owner_client::{OwnerClient, addresses};
use trunkline_runtime_host::platform::{Platform, ServiceFuture};
use trunkline_runtime_log::LogError;

use crate::cells::BillingCells;
pub use crate::config::BillingConfig;
use crate::query::CellLedgerApi;
use crate::service::BillingApi;
use crate::store::DatabaseError;
pub use crate::store::ledger_path;
use crate::view::SharedView;

/// Why billing stopped without a shutdown request.
#[derive(Debug, thiserror::Error)]
pub enum BillingError {
    #[error("{0}")]
    Fonts(String),
    #[error("could not serve bills")]
    Serve(#[from] ServeError),
    #[error("could not keep the ledger")]
    Store(#[from] DatabaseError),
    #[error("could not look at a log")]
    Log(#[from] LogError),
    #[error("could not price: {0}")]
    Offline(String),
    #[error("could not finish a blocking task")]
    Task(#[from] tokio::task::JoinError),
}

/// Runs billing until shutdown: answers on `listener`, and owns or stands by for its share of the cells.
///
/// Ready once each of them has caught up: it is owned here and has priced everything that was there when its owner began, or this
/// process has everything that another one has priced.
pub fn run(
    config: BillingConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<BillingError> {
    Box::pin(async move {
        let platform = platform.for_service("billing");
        let fonts: print::Fonts = config.read_fonts().map_err(BillingError::Fonts)?.into();
        let address = listener.local_addr().map_err(ServeError::Listen)?;
        let view = SharedView::new(platform.health.component("billing"), platform.log.cell_count());
        let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
        let configured = addresses(&platform.endpoints.billing);
        view.lock().peers = Some(OwnerClient::new(
            Identity::Billing,
            "billing",
            configured,
            Some(agent_state),
            REQUEST_TIME_MAX,
        ));
        let cells = BillingCells {
            platform: platform.clone(),
            view: view.clone(),
            fonts: fonts.clone(),
            address: address.to_string(),
            lease_ttl: config.lease_ttl(),
            store_health: platform.health.component("billing/store"),
            issuer_health: platform.health.component("billing/documents"),
            shutdown: shutdown.clone(),
        };
        // Processes that listen on all interfaces cannot find each other by their leases.
        shutdown.spawn("billing/cells", cells.start(address.ip().is_unspecified()));
        let (admin, ledgers) = (hosting::admin(&platform, &view), CellLedgerApi(view.clone()));
        let bills =
            Arc::new(BillingApi::new(view, platform.clock.clone()).beside(&platform).with_fonts(fonts));
        let routes = Routes::new(BillingServiceServer::from_arc(bills.clone()))
            .add_service(ReconciliationServiceServer::new(service::ReconciliationApi::new(bills.clone())))
            .add_service(AgreementServiceServer::from_arc(bills))
            .add_service(CellLedgerServiceServer::new(ledgers))
            .add_service(StoreServiceServer::new(admin.clone()))
            .add_service(LedgerServiceServer::new(RebuildApi(admin)));
        let routes = platform.audit_direct_calls("billing", routes, &shutdown);
        Ok(platform.serve(listener, routes, &shutdown).await?)
    })
}

struct RebuildApi(DatabaseAdmin);

#[tonic::async_trait]
impl LedgerService for RebuildApi {
    async fn rebuild_ledger(
        &self,
        _: Request<RebuildLedgerRequest>,
    ) -> Result<Response<RebuildLedgerResponse>, Status> {
        self.0.rebuild().await.map(|()| Response::new(RebuildLedgerResponse {}))
    }
}
