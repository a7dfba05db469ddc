//! Channels: threads, their messages, and all digital contacts (docs/configure/channels.md, ADR 0047).
//!
//! `trunkline_channels_rules` makes every decision. `trunkline_runtime_host::cell_host` runs the cells.
//!
//! | job | file |
//! |---|---|
//! | what the host calls: fold, decide, perform, take over | `service.rs` |
//! | the encrypted objects | `content.rs` |
//! | a tenure's handle for requests and inboxes; messages in and out | `port.rs`; `intake.rs`, `outbox.rs` |
//! | reservations at agent-state; wake-ups of streams; erasure and retention | `reservations.rs`; `watchers.rs`; `erasure.rs` |
//! | opt-outs by address; in the journal, and notices after a recovery | `opt_outs.rs`; `recovery.rs` |
//! | the recipients and quotations of e-mails, and a chat's replies by e-mail; ratings | `mail/`; `surveys.rs` |
//! | the threads that a recovery lost | `lost_threads.rs` |
//! | fill and prune the search index | `search/` |
//! | articles and news, with their gRPC services | `knowledge/` |
//! | gRPC; the tasks of mailboxes and messengers | `api/`; `inboxes/` |

mod api;
mod attributes;
mod case_texts;
mod config;
mod content;
mod context;
mod erasure;
mod imports;
mod inboxes;
mod intake;
mod knowledge;
mod lost_threads;
mod mail;
mod moves;
mod opt_outs;
mod outbox;
mod port;
mod recovery;
mod reservations;
mod search;
mod secrets;
mod sender;
mod service;
mod surveys;
mod watchers;

use std::net::TcpListener;
use std::sync::Arc;

use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cell_host::Cells;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};
use trunkline_runtime_places::Place;

pub use crate::config::{ChannelsConfig, OBJECTS_DIR};
use crate::context::Context;

#[derive(Debug, thiserror::Error)]
pub enum ChannelsError {
    #[error("could not serve threads")]
    Serve(#[from] ServeError),
    #[error("could not set up the clients for inboxes and webhooks")]
    Webhooks(#[source] std::io::Error),
}

/// Runs channels until shutdown: answers on `listener`, owns its share of the cells, and stands by for the others. `place` is where
/// the messages are stored; without it, only contacts whose text is in another system are served.
pub fn run(
    config: ChannelsConfig,
    place: Option<Arc<dyn Place>>,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ChannelsError> {
    Box::pin(async move {
        let settings = config.host();
        let context = Context::new(config, place, &platform).map_err(ChannelsError::Webhooks)?;
        let cells = Cells::new(context, settings, &shutdown);
        let (pruned, ended) = (search::prune(cells.clone()), shutdown.clone());
        shutdown.spawn("channels/search", async move {
            tokio::select! {
                () = ended.begun() => {}
                () = pruned => {}
            }
        });
        Ok(cells.serve(listener, api::routes(&cells), &shutdown).await?)
    })
}
