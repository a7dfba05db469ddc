//! Connects the checks of the stores to directory, and reports the state of the archive.

use std::time::Duration;

use tonic::Request;
use trunkline_directory_api::v1::store_identity_service_client::StoreIdentityServiceClient;
use trunkline_directory_api::v1::{KeyFingerprint, RecordStoreRequest};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::Telemetry;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owners::{self, Owners};
use trunkline_runtime_host::platform::Endpoints;
use trunkline_runtime_host::store_identity::{Recorder, StoreError, StoreHealth, StoreRecord};
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::Archive;

const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);
const ARCHIVE_CHECK_INTERVAL: Duration = Duration::from_secs(15);

/// Asks directory, the only service that may write its log.
pub(crate) fn recorder(endpoints: &Endpoints, mint: &IdGenerator) -> Recorder {
    let agent_state = AgentStateClient::new(&endpoints.agent_state, mint.clone());
    let configured = owners::addresses(&endpoints.directory);
    let directory =
        Owners::new(Identity::Directory, "directory", configured, Some(agent_state), REQUEST_TIME_MAX);
    Box::new(move |record| Box::pin(send(directory.clone(), record)))
}

async fn send(directory: Owners, StoreRecord { marker, keys }: StoreRecord) -> Result<(), String> {
    let message = RecordStoreRequest {
        cluster: marker.cluster,
        kind: marker.kind.name().to_owned(),
        store_id: marker.store_id,
        replaced_store_id: marker.replaces,
        keys: keys.into_iter().map(|(name, fingerprint)| KeyFingerprint { name, fingerprint }).collect(),
    };
    let sent = directory.ask(None, REQUEST_TIME_MAX, |channel, left| {
        let mut request = Request::new(message.clone());
        request.set_timeout(left);
        async move { StoreIdentityServiceClient::new(channel).record_store(request).await }
    });
    Box::pin(sent).await.map(drop).map_err(|status| status.message().to_owned())
}

/// Keeps the archive's metrics until shutdown begins. The archive needs no marker: each of its pieces names the cluster, and the
/// archiver compares them with the log. `whole` is the log with this archive.
pub(crate) async fn watch_archive(
    archive: Archive,
    whole: SharedLog,
    telemetry: Telemetry,
    shutdown: Shutdown,
) {
    let mut health = StoreHealth::new("archive", None, &telemetry);
    let checks = async {
        loop {
            let checked = tokio::time::timeout(REQUEST_TIME_MAX, check_archive(&archive, &whole)).await;
            health.report(checked.unwrap_or_else(|_| Err(StoreError::Away("no answer in time".to_owned()))));
            tokio::time::sleep(ARCHIVE_CHECK_INTERVAL).await;
        }
    };
    tokio::select! {
        () = shutdown.begun() => {}
        () = checks => {}
    }
}

async fn check_archive(archive: &Archive, whole: &SharedLog) -> Result<(), StoreError> {
    if archive.recovery_point().await.map_err(|error| StoreError::Away(error.to_string()))?.is_some() {
        return Ok(());
    }
    for name in LogName::ALL {
        if let Ok(Some(first)) = whole.cut(name, Cell(0)).await {
            return Err(StoreError::Refused(format!(
                "the archive is empty, and the log {name} begins at position {first}; mount it, or run `trunkline recover --from BACKUP`"
            )));
        }
    }
    Ok(())
}
