//! The RPCs with which an operator checks a database against the logs, and has it rebuilt.

use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use futures::StreamExt as _;
use futures::stream::BoxStream;
use redb::{ReadOnlyDatabase, TableError, WriteTransaction};
use tokio::task::JoinError;
use tonic::transport::Channel;
use tonic::{Request, Response, Status};
use trunkline_proto::stores::v1::store_service_client::StoreServiceClient;
use trunkline_proto::stores::v1::store_service_server::StoreService;
use trunkline_proto::stores::v1::{
    GetStoreRequest, GetStoreResponse, ListStoreTotalsRequest, ListStoreTotalsResponse,
};
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, reason_of, status_of};

pub use super::summary::{DatabaseSummary, DayDifference};
use crate::database::{DatabaseError, DatabaseFile, Schema, check_pages, rebuild_path};
use crate::platform::Platform;

const STORE_DAMAGED: &str = "STORE_DAMAGED";

/// Why a database did not answer.
#[derive(Debug)]
pub enum DatabaseFailure {
    /// It stays wrong until it is rebuilt.
    Damaged(String),
    /// It may answer the next request.
    Unavailable(String),
}

impl DatabaseFailure {
    /// Of a task that read the database. The database may panic on a damaged page.
    pub fn of_task(error: &JoinError) -> Self {
        if error.is_panic() { Self::Damaged(error.to_string()) } else { Self::Unavailable(error.to_string()) }
    }
}

impl<S: Schema> From<DatabaseError<S>> for DatabaseFailure {
    fn from(error: DatabaseError<S>) -> Self {
        let reason = error_chain(&error);
        if error.is_damage() { Self::Damaged(reason) } else { Self::Unavailable(reason) }
    }
}

impl From<Status> for DatabaseFailure {
    fn from(status: Status) -> Self {
        match reason_of(&status) {
            Some(STORE_DAMAGED) => Self::Damaged(status.message().to_owned()),
            _ => Self::Unavailable(format!("{:?}: {}", status.code(), status.message())),
        }
    }
}

impl From<DatabaseFailure> for Status {
    fn from(failure: DatabaseFailure) -> Self {
        match failure {
            DatabaseFailure::Damaged(reason) => status_of(RejectionKind::Unavailable, STORE_DAMAGED, reason),
            DatabaseFailure::Unavailable(reason) => {
                status_of(RejectionKind::Unavailable, "STORE_UNREADABLE", reason)
            }
        }
    }
}

/// The database from which a service answers. Its methods block.
pub trait ServedDatabase: Send + Sync + 'static {
    /// Reads all of it.
    fn summary(&self) -> Result<DatabaseSummary, DatabaseFailure>;

    /// Calls [`request_rebuild`] with its present file.
    fn request_rebuild(&self) -> Result<(), String>;
}

/// Asks for a rebuild unless one is under way. The new database's file is made at once, so that the request outlasts a restart.
pub fn request_rebuild<S: Schema>(file: &DatabaseFile<S>) -> Result<(), String> {
    let path = rebuild_path(file.path());
    match File::create_new(&path) {
        Ok(_) => file.rebuild().request(),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
        Err(error) => return Err(format!("could not make {}: {error}", path.display())),
    }
    Ok(())
}

/// Whether the database at `path` is about to be replaced.
pub fn is_rebuilding(path: &Path) -> bool {
    rebuild_path(path).exists()
}

/// Whether a process has the database at `path` open. Blocks.
pub fn is_open(path: &Path) -> bool {
    matches!(ReadOnlyDatabase::open(path), Err(redb::DatabaseError::DatabaseAlreadyOpen))
}

/// Checks every page of a private copy of any database. Blocks.
pub fn check_file(path: &Path) -> Result<(), DatabaseFailure> {
    #[derive(Debug)]
    struct AnySchema;
    impl Schema for AnySchema {
        const NAME: &'static str = "file";
        const VERSION: u8 = 0;
        const VERSION_READ_MIN: u8 = 0;

        fn create_tables(_: &WriteTransaction) -> Result<(), TableError> {
            Ok(())
        }
    }
    Ok(check_pages::<AnySchema>(path)?)
}

/// Asks a process for the summary of its database.
pub async fn fetch_summary(channel: Channel) -> Result<DatabaseSummary, Status> {
    let mut parts =
        StoreServiceClient::new(channel).list_store_totals(ListStoreTotalsRequest {}).await?.into_inner();
    let mut summary = DatabaseSummary::default();
    while let Some(part) = parts.message().await? {
        summary.take_part(part);
    }
    Ok(summary)
}

/// The path and the copy name of each file.
pub type DatabaseFiles = Vec<(PathBuf, String)>;

/// Answers for the database of one process. Cheap to clone.
#[derive(Clone)]
pub struct DatabaseAdmin {
    platform: Platform,
    files: Arc<dyn Fn() -> DatabaseFiles + Send + Sync>,
    /// The version of its copies in the archive. Those of earlier versions are rebuilt when they are downloaded.
    version: u8,
    store: Arc<dyn ServedDatabase>,
}

impl DatabaseAdmin {
    /// `files` lists the open ones, as in their [`DatabaseSpec`](crate::database::host::DatabaseSpec).
    pub fn of_cells<S: Schema>(
        platform: &Platform,
        files: impl Fn() -> DatabaseFiles + Send + Sync + 'static,
        store: impl ServedDatabase,
    ) -> Self {
        Self {
            platform: platform.clone(),
            files: Arc::new(files),
            version: S::VERSION,
            store: Arc::new(store),
        }
    }

    async fn blocking<T: Send + 'static>(
        &self,
        work: fn(&dyn ServedDatabase) -> Result<T, DatabaseFailure>,
    ) -> Result<T, Status> {
        let store = Arc::clone(&self.store);
        let done = tokio::task::spawn_blocking(move || work(&*store)).await;
        Ok(done.unwrap_or_else(|error| Err(DatabaseFailure::of_task(&error)))?)
    }

    /// Starts a rebuild, and deletes the database's copies.
    pub async fn rebuild(&self) -> Result<(), Status> {
        self.blocking(|store| store.request_rebuild().map_err(DatabaseFailure::Unavailable)).await?;
        let Some(snapshots) = self.platform.log.snapshots() else { return Ok(()) };
        for (_, copy_name) in (self.files)() {
            snapshots.remove_folder(&format!("{copy_name}.v{}", self.version)).await.map_err(|error| {
                let reason = error_chain(&error);
                let message = format!(
                    "the rebuild has begun, but the old copies are still in the archive; ask again: {reason}"
                );
                status_of(RejectionKind::Unavailable, "COPIES_KEPT", message)
            })?;
        }
        Ok(())
    }
}

#[tonic::async_trait]
impl StoreService for DatabaseAdmin {
    type ListStoreTotalsStream = BoxStream<'static, Result<ListStoreTotalsResponse, Status>>;

    async fn get_store(&self, _: Request<GetStoreRequest>) -> Result<Response<GetStoreResponse>, Status> {
        let node_id = self.platform.node_id.to_string();
        let rebuilding = (self.files)().iter().any(|(path, _)| is_rebuilding(path));
        Ok(Response::new(GetStoreResponse { node_id, rebuilding }))
    }

    async fn list_store_totals(
        &self,
        _: Request<ListStoreTotalsRequest>,
    ) -> Result<Response<Self::ListStoreTotalsStream>, Status> {
        let parts = self.blocking(|store| store.summary().map(DatabaseSummary::into_parts)).await?;
        Ok(Response::new(futures::stream::iter(parts).map(Ok).boxed()))
    }
}
