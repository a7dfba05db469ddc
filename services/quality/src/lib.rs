//! Quality: evaluations, KPIs, exams, trials and speech analytics (docs/configure/quality.md, ADR 0054). No call waits for it.
//!
//! `trunkline_quality_rules` makes every decision. `trunkline_runtime_host::cell_host` runs the cells.
//!
//! | job | file |
//! |---|---|
//! | what the host calls: fold, decide, workers | `service.rs` |
//! | a tenure's handle for requests and workers | `port.rs` |
//! | each week's sample, and each month's terms and KPIs | `schedule.rs` |
//! | gRPC | `api/` |
//! | speech analytics | `speech/` |
//! | drafts by a language model | `drafts/` |
//! | report passed exams to the directory | `exam_passes.rs` |

mod api;
mod config;
mod drafts;
mod exam_passes;
mod outside_server;
mod port;
mod schedule;
mod service;
mod speech;

use std::net::TcpListener;
use std::sync::Arc;

use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};

pub use crate::config::QualityConfig;
pub use crate::drafts::LlmConfig;
use crate::service::{Cells, Context};
pub use crate::speech::SpeechConfig;

/// Runs quality until shutdown: answers on `listener`, owns its share of the cells, and stands by for the others.
pub fn run(
    config: QualityConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ServeError> {
    Box::pin(async move {
        let settings = config.host();
        let cells = Cells::new(Context::new(config, &platform), settings, &shutdown);
        let (pruned, ended) = (speech::prune(Arc::clone(cells.context())), shutdown.clone());
        shutdown.spawn("quality/index", async move {
            tokio::select! {
                () = ended.begun() => {}
                () = pruned => {}
            }
        });
        cells.serve(listener, api::routes(&cells), &shutdown).await
    })
}
