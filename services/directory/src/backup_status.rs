//! Answers when the last backup was made. The process reads the backup's place for its metrics, and reports here.

use std::sync::Arc;

use parking_lot::Mutex;
use tonic::{Request, Response, Status};
use trunkline_directory_api::v1::backup_status_service_server::BackupStatusService;
use trunkline_directory_api::v1::{GetBackupStatusRequest, GetBackupStatusResponse};

/// Shared by its clones. The default says that no backup is configured.
#[derive(Clone, Default)]
pub struct BackupStatus(Arc<Mutex<GetBackupStatusResponse>>);

impl BackupStatus {
    /// Notes that a backup is configured, and the Unix time of the last good one.
    pub fn report(&self, backed_up_at_ms: Option<i64>) {
        *self.0.lock() =
            GetBackupStatusResponse { configured: true, backed_up_at_ms: backed_up_at_ms.unwrap_or(0) };
    }
}

#[tonic::async_trait]
impl BackupStatusService for BackupStatus {
    async fn get_backup_status(
        &self,
        _: Request<GetBackupStatusRequest>,
    ) -> Result<Response<GetBackupStatusResponse>, Status> {
        Ok(Response::new(*self.0.lock()))
    }
}
