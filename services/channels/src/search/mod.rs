//! The search index of threads (ADR 0089). All entries of a thread are in the file of the day on which it was opened.
//!
//! | job | file |
//! |---|---|
//! | compare the files with the rows | `indexer.rs` |
//! | read a thread's content, and make its entries | `entries.rs` |
//! | erasure and retention, also without a cell | `prune.rs` |

mod entries;
mod indexer;
mod prune;

use std::ops::Range;

use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_host::search_index::DAY_MS;

pub(crate) use self::entries::{customer_document, message_document};
pub(crate) use self::indexer::{IndexQueue, fill};
pub(crate) use self::prune::prune;
use crate::content::ContentError;
use crate::port::Port;

/// The day of UTC whose file has a thread, counted from the epoch.
fn day_of(thread_id: &str) -> i64 {
    time_of(thread_id).unwrap_or_default().0 / DAY_MS
}

fn period_of(day: i64) -> Range<i64> {
    day * DAY_MS..(day + 1) * DAY_MS
}

/// The key of a company's entries.
pub(crate) async fn index_key(port: &Port, company_id: &CompanyId) -> Result<u64, ContentError> {
    let digest = port.platform().keys.digest_key(company_id).await?.digest("thread index", &[]);
    Ok(digest.first_chunk().copied().map_or(0, u64::from_le_bytes))
}
