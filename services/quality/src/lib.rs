//! Quality: evaluations, KPIs, exams, trials and speech analytics (docs/quality.md, ADR 0054). No call waits for it.
//!
//! `trunkline_quality_rules` makes every decision. One task owns a cell or stands by for it.
//!
//! | job | file |
//! |---|---|
//! | follow the logs; decide, append and reply | `owner.rs` |
//! | a tenure's handle for requests and workers; the cells of the process | `port.rs`; `cells.rs` |
//! | each week's sample, and each month's terms and KPIs | `schedule.rs` |
//! | gRPC | `api/` |
//! | speech analytics | `speech/` |
//! | report passed exams to the directory | `exam_passes.rs` |

mod api;
mod cells;
mod config;
mod context;
mod exam_passes;
mod owner;
mod port;
mod schedule;
mod speech;

use std::net::TcpListener;
use std::sync::Arc;

use trunkline_model::vocabulary::{Cell, LogName, Millis};
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::host::cells::each_cell;
use trunkline_runtime::host::placement::Placement;
use trunkline_runtime::host::projection::ProjectionHost;
use trunkline_runtime::platform::{Platform, ServiceFuture};
use trunkline_runtime::shutdown::Shutdown;

use crate::cells::Cells;
pub use crate::config::QualityConfig;
use crate::context::Context;
pub use crate::speech::{Candidate, SpeechConfig, TranscriptIndex};

/// Why quality ended without being asked to.
#[derive(Debug, thiserror::Error)]
pub enum QualityError {
    /// gRPC cannot be served.
    #[error("could not serve quality")]
    Serve(#[from] ServeError),
}

/// Runs quality until shutdown: answers on `listener`, owns its share of the cells, and stands by for the others.
///
/// # Errors
/// When gRPC cannot be served.
pub fn run(
    config: QualityConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<QualityError> {
    Box::pin(async move {
        let platform = platform.for_service("quality");
        let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
        let ttl = Millis(config.lease_ttl_ms);
        let context = Arc::new(Context::new(config, platform.clone()));
        let cells = Cells::new(Arc::clone(&context));
        let directory = ProjectionHost {
            log: platform.log.clone(),
            sources: vec![(LogName::Directory, Cell(0))],
            state: context.directory.clone(),
            component: context.directory_health.clone(),
            shutdown: shutdown.clone(),
        };
        shutdown.spawn("quality/directory", directory.run_retrying());
        let (pruned, ended) = (speech::prune(Arc::clone(&context)), shutdown.clone());
        shutdown.spawn("quality/index", async move {
            tokio::select! {
                () = ended.begun() => {}
                () = pruned => {}
            }
        });
        let placement = Placement::join(&platform, "quality", &address, ttl, &shutdown);
        each_cell(&platform.log, &shutdown, {
            let (cells, group) = (cells.clone(), shutdown.clone());
            move |cell| {
                cells.not_ready(cell, "starting".to_owned());
                let (cells, placement) = (cells.clone(), placement.clone());
                group.spawn("quality/owner", async move {
                    let idle = |reason| cells.idle(cell, reason);
                    let stand_by = || Box::pin(owner::stand_by(cells.context(), cell));
                    let tenure = |grant, follower| Box::pin(owner::own(&cells, cell, grant, follower));
                    Box::pin(placement.hold(cell, idle, stand_by, tenure)).await;
                });
            }
        });
        platform.serve(listener, api::routes(&cells), &shutdown).await?;
        Ok(())
    })
}
