//! Drafts by a language model (docs/configure/drafts.md, ADR 0110). `trunkline_quality_rules::drafts` has the checks and the gate.
//!
//! | job | file |
//! |---|---|
//! | take waiting drafts, and retry | `worker.rs` |
//! | make one draft, within the company's limit | `drafter.rs` |
//! | get a contact's text; write a request and read its answer; ask the model | `conversation.rs`; `prompt.rs`; `server.rs` |

mod conversation;
mod drafter;
mod prompt;
mod server;
#[cfg(test)]
mod tests;
mod worker;

use std::sync::Arc;

use trunkline_model::vocabulary::CompanyId;
use trunkline_quality_rules::ContactSummary;
use trunkline_quality_rules::drafts::{DraftConsent, DraftKey, DraftKind};
use trunkline_quality_rules::speech::RecordingKey;

use self::drafter::Drafter;
pub(crate) use self::prompt::setup;
pub use self::server::LlmConfig;
use crate::port::Port;
use crate::service::Context;

/// Runs a cell's workers. Each kind has its own, so that a week's sample delays no wrap-up. Never returns.
pub(crate) async fn run(port: Port) {
    let drafter = Arc::new(Drafter::new(port));
    let summaries = Box::pin(worker::work(Arc::clone(&drafter), DraftKind::Summary));
    tokio::join!(summaries, Box::pin(worker::work(drafter, DraftKind::Evaluation)));
}

pub(crate) fn consent(context: &Context, company_id: &CompanyId, kind: DraftKind) -> Option<DraftConsent> {
    let host = context.config.llm.host();
    context.with_directory(|directory, now| DraftConsent::of(directory, company_id, kind, &host, now))
}

/// Whether erasure has taken a contact, or retention its recordings. A draft would tell what they had.
pub(crate) fn is_deleted(context: &Context, key: &DraftKey, of: &ContactSummary) -> bool {
    let DraftKey { company_id, contact_id, .. } = key.clone();
    context.platform.keys.is_erased(company_id.as_str(), contact_id.as_str(), of.arrived_at)
        || (of.recording_count > 0
            && crate::speech::is_deleted(context, &RecordingKey { company_id, contact_id, recording: 1 }))
}
