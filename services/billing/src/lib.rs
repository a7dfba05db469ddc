//! Billing: applies the contracts and keeps rated items, the ledger and the running invoices.
//!
//! Billing owns the lane `billing/<cell>` of the billing log in each cell, and the lane `billing/documents` for what it issues.
//! Its state is the fold of that log and of its inputs. The history is on disk ([`store`]), and a restart resumes from there.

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
use trunkline_billing_api::v1::ledger_service_server::{LedgerService, LedgerServiceServer};
use trunkline_billing_api::v1::reconciliation_service_server::ReconciliationServiceServer;
use trunkline_billing_api::v1::{RebuildLedgerRequest, RebuildLedgerResponse};
use trunkline_proto::stores::v1::store_service_server::StoreServiceServer;
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells::each_cell;
use trunkline_runtime_host::database::admin::{DatabaseAdmin, is_rebuilding};
use trunkline_runtime_host::placement::Placement;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};
use trunkline_runtime_log::LogError;

pub use crate::config::BillingConfig;
use crate::hosting::{COPY_NAME, HostedLedger};
use crate::service::BillingApi;
use crate::store::{DatabaseError, LedgerSchema, Store};
use crate::view::SharedView;

/// The ledger, in a data directory.
pub const STORE_FILE: &str = "billing/ledger.redb";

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

/// Runs billing until shutdown: answers on `listener`, owns its share of the cells, and follows the owners of the others.
///
/// Ready once every cell has caught up: it is owned here and has priced everything that was there when its owner began, or this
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
        let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
        let cell_count = platform.log.cell_count();
        let path = platform.data_dir.join(STORE_FILE);
        let component = platform.health.component("billing");
        let host = hosting::host(&platform, &shutdown, path.clone()).await;
        let opened = path.clone();
        let store = tokio::task::spawn_blocking(move || Store::open_or_quarantine(&opened)).await??;
        if is_rebuilding(&path) && !store.outdated() {
            // An earlier process began a rebuild.
            store.rebuild().request();
        }
        let view = SharedView::new(store, component, cell_count);
        let ledger = HostedLedger::new(&platform, &view);
        let admin = DatabaseAdmin::new::<LedgerSchema>(
            &platform,
            &path,
            COPY_NAME,
            HostedLedger::new(&platform, &view),
        );
        let placement =
            Placement::join_for(&platform, "billing", [].into(), &address, config.lease_ttl(), &shutdown);
        each_cell(&platform.log, &shutdown, {
            let (platform, view, group) = (platform.clone(), view.clone(), shutdown.clone());
            move |cell| {
                let (platform, view, placement) = (platform.clone(), view.clone(), placement.clone());
                group.spawn("billing/owner", async move {
                    Box::pin(owner::run(&platform, cell, &placement, &view)).await;
                });
            }
        });
        let issuer = (platform.clone(), view.clone(), fonts.clone(), shutdown.clone());
        let (component, ttl) = (platform.health.component("billing/documents"), config.lease_ttl());
        shutdown.spawn("billing/issuer", async move {
            let (platform, view, fonts, group) = issuer;
            issuer::run(&platform, ttl, &address, &view, &fonts, &component, &group).await;
        });
        let bills =
            Arc::new(BillingApi::new(view, platform.clock.clone()).beside(&platform).with_fonts(fonts));
        let routes = Routes::new(BillingServiceServer::from_arc(bills.clone()))
            .add_service(ReconciliationServiceServer::new(service::ReconciliationApi::new(bills.clone())))
            .add_service(AgreementServiceServer::from_arc(bills))
            .add_service(StoreServiceServer::new(admin.clone()))
            .add_service(LedgerServiceServer::new(RebuildApi(admin)));
        let routes = platform.audit_direct_calls("billing", routes, &shutdown);
        host.run(ledger, platform.serve(listener, routes, &shutdown)).await??;
        Ok(())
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
