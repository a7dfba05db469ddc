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
mod standby;
#[cfg(test)]
mod standby_tests;
mod trace;
mod views;
mod watch;

use std::net::TcpListener;

use tonic::service::Routes;
use trunkline_model::vocabulary::Cell;
use trunkline_proto::routing::v1::routing_service_server::RoutingServiceServer;
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::host::owner::{OwnerSpec, hold};
use trunkline_runtime::platform::Platform;
use trunkline_runtime::shutdown::Shutdown;

pub use crate::config::RoutingConfig;
use crate::readiness::Readiness;
pub use crate::recovered::RecoveredRouter;
use crate::service::{OwnerHandle, RoutingApi};
use crate::standby::WarmStandby;

/// Why routing ended without being asked to.
#[derive(Debug, thiserror::Error)]
pub enum RoutingError {
    /// gRPC cannot be served.
    #[error("could not serve queues")]
    Serve(#[from] ServeError),
}

/// Runs routing until shutdown: answers on `listener`, owns every cell whose lease it gets, stands by for the others.
///
/// Ready once every cell has caught up: either it is owned here and its logs were read to their end as of the take-over, or it
/// is owned by another node and its logs were folded here to their end as of the start of the standby.
///
/// # Errors
/// When gRPC cannot be served.
pub async fn run(
    config: RoutingConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> Result<(), RoutingError> {
    let platform = platform.for_service("routing");
    let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
    let cells = || (0..platform.log.cell_count()).map(Cell);
    let readiness = Readiness::new(platform.health.component("routing"), cells());
    let mut desks = Vec::new();
    for cell in cells() {
        let (desk, readiness) = (OwnerHandle::default(), readiness.clone());
        desks.push(desk.clone());
        let seat =
            OwnerSpec { resource: owner::lane_of(cell), address: address.clone(), ttl: config.lease_ttl() };
        let (platform, group) = (platform.clone(), shutdown.clone());
        shutdown.spawn("routing/owner", async move {
            let idle = |idle| readiness.idle(cell, idle);
            let stand_by = || WarmStandby::begin(&platform, cell);
            hold(&platform, &seat, &group, idle, stand_by, |grant, warm| {
                // Boxed because the future contains the router.
                Box::pin(owner::own(&platform, cell, grant, warm, &readiness, &desk))
            })
            .await;
        });
    }
    let routes = Routes::new(RoutingServiceServer::new(RoutingApi::new(desks)));
    platform.serve(listener, routes, &shutdown).await?;
    Ok(())
}
