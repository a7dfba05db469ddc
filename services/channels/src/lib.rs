//! Channels: threads, their messages, and all digital contacts (docs/channels.md, ADR 0047).
//!
//! `trunkline_channels_rules` makes every decision. One task owns a cell or stands by for it.
//!
//! | job | file |
//! |---|---|
//! | follow the logs; decide, append and reply | `follower.rs`; `owner.rs` |
//! | the encrypted objects | `content.rs` |
//! | a tenure's handle for requests and inboxes; messages in and out | `port.rs`; `intake.rs`, `outbox.rs` |
//! | reservations at agent-state; wake-ups of streams; erasure and retention | `reservations.rs`; `watchers.rs`; `erasure.rs` |
//! | gRPC; the tasks of mailboxes and messengers | `api/`; `inboxes/` |

mod api;
mod cells;
mod config;
mod content;
mod context;
mod erasure;
mod follower;
mod inboxes;
mod intake;
mod outbox;
mod owner;
mod port;
mod reservations;
mod watchers;

use std::net::TcpListener;
use std::sync::Arc;

use trunkline_model::vocabulary::{Cell, LogName, Millis};
use trunkline_runtime::event_log::archive::ArchiveStore;
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::host::cells::each_cell;
use trunkline_runtime::host::placement::Placement;
use trunkline_runtime::host::projection::ProjectionHost;
use trunkline_runtime::platform::{Platform, ServiceFuture};
use trunkline_runtime::shutdown::Shutdown;

use crate::cells::Cells;
pub use crate::config::{ChannelsConfig, OBJECTS_DIR};
use crate::context::Context;
use crate::inboxes::Inboxes;

/// Why channels ended without being asked to.
#[derive(Debug, thiserror::Error)]
pub enum ChannelsError {
    /// gRPC cannot be served.
    #[error("could not serve threads")]
    Serve(#[from] ServeError),
    /// The HTTP client cannot be made.
    #[error("could not set up the clients for inboxes and webhooks")]
    Webhooks(#[source] std::io::Error),
}

/// Runs channels until shutdown: answers on `listener`, owns its share of the cells, and stands by for the others. `place` is where
/// the messages are stored; without it, only contacts whose text is in another system are served.
///
/// # Errors
/// When gRPC cannot be served, or TLS cannot be set up.
pub fn run(
    config: ChannelsConfig,
    place: Option<Arc<dyn ArchiveStore>>,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ChannelsError> {
    Box::pin(async move {
        let platform = platform.for_service("channels");
        let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
        let ttl = Millis(config.lease_ttl_ms);
        let context =
            Arc::new(Context::new(config, place, platform.clone()).map_err(ChannelsError::Webhooks)?);
        let cells = Cells::new(Arc::clone(&context));
        let inboxes = Inboxes::new(&context).map_err(ChannelsError::Webhooks)?;
        let directory = ProjectionHost {
            log: platform.log.clone(),
            sources: vec![(LogName::Directory, Cell(0))],
            state: context.directory.clone(),
            component: context.directory_health.clone(),
            shutdown: shutdown.clone(),
        };
        shutdown.spawn("channels/directory", directory.run_retrying());
        let placement = Placement::join(&platform, "channels", &address, ttl, &shutdown);
        each_cell(&platform.log, &shutdown, {
            let (cells, inboxes, group) = (cells.clone(), inboxes.clone(), shutdown.clone());
            move |cell| {
                cells.not_ready(cell, "starting".to_owned());
                let (cells, inboxes, placement) = (cells.clone(), inboxes.clone(), placement.clone());
                group.spawn("channels/owner", async move {
                    let idle = |reason| cells.idle(cell, reason);
                    let stand_by = || Box::pin(follower::begin(cells.context(), cell));
                    let tenure =
                        |grant, follower| Box::pin(owner::own(&cells, &inboxes, cell, grant, follower));
                    Box::pin(placement.hold(cell, idle, stand_by, tenure)).await;
                });
            }
        });
        platform.serve(listener, api::routes(&cells, inboxes), &shutdown).await?;
        Ok(())
    })
}
