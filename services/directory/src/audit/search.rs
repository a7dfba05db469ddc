//! Finds entries in the audit log, newest first.

use tonic::Status;
use trunkline_model::facts::{ActionAudited, AuditEntry, AuditFact};
use trunkline_model::vocabulary::Timestamp;
use trunkline_proto::audit::v1::{ListAuditEntriesRequest, ListAuditEntriesResponse};
use trunkline_proto::convert::action_audited;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{Cursor, PageSizes, Pager};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use super::register::Chunk;
use super::{AuditDoor, CELL};

const PAGE_SIZES: PageSizes = PageSizes::new(100, 1_000);
/// Chunks that one request reads. A search for something rare goes on with the next page.
const CHUNKS_MAX: usize = 60;

struct AuditFilter {
    from: Timestamp,
    to: Timestamp,
    request: ListAuditEntriesRequest,
}

impl AuditFilter {
    fn of(request: ListAuditEntriesRequest) -> Result<Self, Status> {
        let to = if request.to_ms == 0 { i64::MAX } else { request.to_ms };
        if to <= request.from_ms {
            let reason = "to_ms is not behind from_ms";
            return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_FILTER", reason));
        }
        Ok(Self { from: Timestamp(request.from_ms), to: Timestamp(to), request })
    }

    fn may_hold(&self, chunk: &Chunk) -> bool {
        chunk.to >= self.from && chunk.from < self.to
    }

    fn matches(&self, entry: &AuditEntry) -> bool {
        let ListAuditEntriesRequest { action, actor, company_id, subject, .. } = &self.request;
        let is = |wanted: &String, found: &String| wanted.is_empty() || wanted == found;
        entry.at >= self.from
            && entry.at < self.to
            && is(action, &entry.action)
            && is(actor, &entry.actor)
            && is(company_id, &entry.company_id)
            && is(subject, &entry.subject)
    }
}

pub(super) async fn list(
    log: &SharedLog,
    door: &AuditDoor,
    request: ListAuditEntriesRequest,
) -> Result<ListAuditEntriesResponse, Status> {
    let pager = Pager::new(request.page_size, &request.page_token, PAGE_SIZES)?;
    // A page holds what is before this number.
    let (size, mut before) = (pager.size(), pager.after().copied().unwrap_or(u64::MAX));
    let wanted = AuditFilter::of(request)?;
    door.opened()?;
    let older = |before: u64| {
        let found = door.read(|it| {
            let end = it.chunks.partition_point(|chunk| chunk.first_number < before);
            let mut chunks = it.chunks[..end].iter().rev().filter(|it| wanted.may_hold(it));
            chunks.next().cloned()
        });
        found.flatten()
    };
    let mut entries = Vec::new();
    let mut chunk_count = 0;
    while let Some(chunk) = older(before).filter(|_| entries.len() < size) {
        if chunk_count == CHUNKS_MAX {
            return Ok(page(entries, before));
        }
        chunk_count += 1;
        let first_number = chunk.first_number;
        let mut found = read(log, chunk).await.map_err(|error| {
            tracing::error!(%error, "the audit log cannot be read");
            status_of(RejectionKind::Unavailable, "LOG_UNREADABLE", "the audit log cannot be read now")
        })?;
        found.retain(|it| it.number < before && wanted.matches(&it.entry));
        let room = size - entries.len();
        let more = found.len() > room;
        entries.extend(found.into_iter().rev().take(room));
        before = match entries.last().filter(|_| more) {
            Some(last) => last.number,
            None => first_number,
        };
    }
    let more = older(before).is_some();
    Ok(page(entries, if more { before } else { 0 }))
}

fn page(entries: Vec<ActionAudited>, before: u64) -> ListAuditEntriesResponse {
    let next_page_token = if before == 0 { String::new() } else { before.to_token() };
    ListAuditEntriesResponse { entries: entries.iter().filter_map(action_audited).collect(), next_page_token }
}

async fn read(log: &SharedLog, chunk: Chunk) -> Result<Vec<ActionAudited>, LogError> {
    let mut reader = match chunk.before {
        Some((position, fence)) => FactReader::<AuditFact>::open_at(log, CELL, position, fence).await?,
        None => FactReader::<AuditFact>::open(log, CELL, ReadFrom::Start).await?,
    };
    let mut found = Vec::new();
    while let Some(delivered) = reader.next_to(chunk.last).await? {
        let facts = delivered.outcome.facts.into_iter();
        found.extend(facts.map(|it| match it.fact {
            AuditFact::ActionAudited(it) => it,
        }));
    }
    Ok(found)
}
