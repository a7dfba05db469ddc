//! Routing: queues, ranking, offers.
//!
//! `trunkline_routing_rules::Router` makes every decision. This service passes it the logs and the time, appends its
//! decisions, and then carries out their effects. One task owns one partition or stands by for it.

mod config;
mod effect_queue;
mod effects;
mod owner;
mod readiness;
mod recovered;
mod service;
mod stand_by_service;
mod standby;
#[cfg(test)]
mod standby_tests;
mod trace;
mod views;
mod watch;

use std::net::TcpListener;

use tonic::service::Routes;
use trunkline_routing_api::v1::routing_service_server::RoutingServiceServer;
use trunkline_routing_api::v1::stand_by_service_server::StandByServiceServer;
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells::each_cell;
use trunkline_runtime_host::placement::Placement;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};
use trunkline_runtime_host::shared_directory::SharedDirectory;

pub use crate::config::RoutingConfig;
use crate::readiness::Readiness;
pub use crate::recovered::RecoveredRouter;
use crate::service::{OwnerHandles, RoutingApi};
use crate::stand_by_service::StandByApi;
use crate::standby::{LastTakeOver, WarmStandby};

#[derive(Debug, thiserror::Error)]
pub enum RoutingError {
    #[error("could not serve queues")]
    Serve(#[from] ServeError),
}

/// Runs routing until shutdown: answers on `listener`, and owns or stands by for its share of the cells.
///
/// Ready once each of them has caught up: either it is owned here and its logs were read to their end as of the take-over, or it
/// is owned by another node and its logs were folded here to their end as of the start of the standby.
pub fn run(
    config: RoutingConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<RoutingError> {
    Box::pin(async move {
        let platform = platform.for_service("routing");
        let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
        let readiness = Readiness::new(platform.health.component("routing"));
        let placement = Placement::join(&platform, "routing", &address, config.lease_ttl(), &shutdown);
        let handles = OwnerHandles::default();
        let directory = SharedDirectory::default();
        each_cell(&platform.log, &shutdown, {
            let (platform, handles, group) = (platform.clone(), handles.clone(), shutdown.clone());
            move |cell| {
                readiness.not_ready(cell, "starting".to_owned());
                let (platform, placement, readiness) =
                    (platform.clone(), placement.clone(), readiness.clone());
                let (handle, directory) = (handles.of(cell), directory.clone());
                group.spawn("routing/owner", async move {
                    while placement.assigned(cell, || readiness.unassigned(cell)).await {
                        let last = LastTakeOver::default();
                        let idle = |idle| readiness.idle(cell, idle);
                        // Boxed because the futures contain the router.
                        let stand_by =
                            || Box::pin(WarmStandby::begin(&platform, &directory, cell, last.clone()));
                        let tenure = |grant, warm| {
                            Box::pin(owner::own(&platform, cell, grant, warm, &readiness, &handle))
                        };
                        Box::pin(placement.hold(cell, idle, stand_by, tenure)).await;
                    }
                });
            }
        });
        let stand_bys = StandByApi { handles: handles.clone(), log: platform.log.clone() };
        let routes = Routes::new(RoutingServiceServer::new(RoutingApi::new(handles, platform.log.clone())))
            .add_service(StandByServiceServer::new(stand_bys));
        platform.serve(listener, routes, &shutdown).await?;
        Ok(())
    })
}
