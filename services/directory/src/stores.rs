//! Appends the records that name the cluster's stores.

use tonic::{Request, Response, Status};
use trunkline_directory_api::v1::store_identity_service_server::StoreIdentityService;
use trunkline_directory_api::v1::{RecordStoreRequest, RecordStoreResponse};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_stores::{Marker, StoreKind, StoreRecord};

use crate::service::OwnerHandle;

pub(crate) struct StoreIdentityApi {
    pub gate: OwnerHandle,
    pub log: SharedLog,
}

#[tonic::async_trait]
impl StoreIdentityService for StoreIdentityApi {
    async fn record_store(
        &self,
        request: Request<RecordStoreRequest>,
    ) -> Result<Response<RecordStoreResponse>, Status> {
        let RecordStoreRequest { cluster, kind, store_id, replaced_store_id, keys } = request.into_inner();
        let kind = StoreKind::parse(&kind)
            .filter(|_| !cluster.is_empty() && !store_id.is_empty())
            .ok_or_else(|| {
                status_of(
                    RejectionKind::InvalidArgument,
                    "MALFORMED_STORE",
                    "a store has a cluster, a known kind and an id",
                )
            })?;
        let record = StoreRecord {
            marker: Marker { cluster, kind, store_id, replaces: replaced_store_id },
            keys: keys.into_iter().map(|it| (it.name, it.fingerprint)).collect(),
        };
        // Only the owner: voters grant no lease over a log that has lost records, whose positions `trunkline recover` must find free.
        self.gate.inspect(|_| ()).await?;
        match record.append(&self.log).await {
            Ok(()) => Ok(Response::new(RecordStoreResponse {})),
            Err(error) => Err(status_of(RejectionKind::Unavailable, "LOG_UNAVAILABLE", error.to_string())),
        }
    }
}
