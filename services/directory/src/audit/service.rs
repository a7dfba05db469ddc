//! Answers requests about the audit log.

use tonic::{Request, Response, Status};
use trunkline_proto::audit::v1 as pb;
use trunkline_proto::audit::v1::audit_service_server::AuditService;
use trunkline_proto::convert::read_audit_entry;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_log::SharedLog;

use super::{AuditDoor, search};

const ENTRIES_MAX: usize = 10_000;

pub(crate) struct Auditor {
    pub log: SharedLog,
    pub door: AuditDoor,
}

#[tonic::async_trait]
impl AuditService for Auditor {
    async fn list_audit_entries(
        &self,
        request: Request<pb::ListAuditEntriesRequest>,
    ) -> Result<Response<pb::ListAuditEntriesResponse>, Status> {
        search::list(&self.log, &self.door, request.into_inner()).await.map(Response::new)
    }

    async fn get_audit_state(
        &self,
        _: Request<pb::GetAuditStateRequest>,
    ) -> Result<Response<pb::GetAuditStateResponse>, Status> {
        self.door.opened()?;
        let state = self.door.read(|it| pb::GetAuditStateResponse {
            entry_count: it.chain.number,
            digest: it.chain.digest.clone(),
            broken_number: it.chain.broken.unwrap_or_default(),
            last_at_ms: it.last_at.0,
        });
        Ok(Response::new(state.unwrap_or_default()))
    }

    async fn write_audit_entries(
        &self,
        request: Request<pb::WriteAuditEntriesRequest>,
    ) -> Result<Response<pb::WriteAuditEntriesResponse>, Status> {
        let refuse = |reason: String| status_of(RejectionKind::InvalidArgument, "INVALID_ARGUMENT", reason);
        let entries = request.into_inner().entries;
        if entries.len() > ENTRIES_MAX {
            return Err(refuse(format!("a request has at most {ENTRIES_MAX} entries")));
        }
        let entries: Result<Vec<_>, _> = entries.into_iter().map(read_audit_entry).collect();
        let entries = entries.map_err(|error| refuse(error.to_string()))?;
        if entries.iter().any(|it| it.source.is_empty() || it.note_number == 0) {
            return Err(refuse("an entry says its source and its number there".to_owned()));
        }
        self.door.write(entries).await?;
        Ok(Response::new(pb::WriteAuditEntriesResponse {}))
    }
}
