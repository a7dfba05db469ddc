//! Connects the checks of the stores to directory, and opens the archive and the journal.

use std::time::Duration;

use tonic::{Code, Request};
use trunkline_backup::BackupConfig;
use trunkline_directory_api::v1::store_identity_service_client::StoreIdentityServiceClient;
use trunkline_directory_api::v1::{KeyFingerprint, RecordStoreRequest};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::rehearsal;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::{self, OwnerClient};
use trunkline_runtime_host::platform::Endpoints;
use trunkline_runtime_log::archive::{Archive, Journal};
use trunkline_runtime_stores::{Recorder, StoreKind, StoreRecord, Stores};

use crate::settings::Service;

const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);

/// Asks directory, the only service that may write its log.
pub(crate) fn recorder(endpoints: &Endpoints, mint: &IdGenerator) -> Recorder {
    let agent_state = AgentStateClient::new(&endpoints.agent_state, mint.clone());
    let configured = owner_client::addresses(&endpoints.directory);
    let directory =
        OwnerClient::new(Identity::Directory, "directory", configured, Some(agent_state), REQUEST_TIME_MAX);
    Box::new(move |record| Box::pin(send(directory.clone(), record)))
}

async fn send(directory: OwnerClient, StoreRecord { marker, keys }: StoreRecord) -> Result<(), String> {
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
    Box::pin(sent).await.map(drop).map_err(|status| match status.code() {
        Code::Unimplemented => "directory is not upgraded yet".to_owned(),
        _ => status.message().to_owned(),
    })
}

/// The archive, checked against the log.
pub(crate) fn archive(stores: &Stores, unchecked: &Archive, cluster: &str) -> Archive {
    Archive::new(stores.open(StoreKind::Archive, unchecked.place(), Vec::new()), cluster)
}

/// The journal: in `backup.place`, otherwise in the checked `archive`, otherwise none. A process whose services do not use it has
/// none: it need not have the share, and must not mark the mount point. Nor has a rehearsal.
pub(crate) fn journal(
    stores: &Stores,
    (backup, archive): (&BackupConfig, Option<&Archive>),
    cluster: &str,
    services: &[Service],
) -> Result<Journal, String> {
    let used =
        services.iter().any(|it| matches!(it, Service::Channels | Service::Dialler | Service::Reporting));
    if !used || rehearsal::original_of(cluster).is_some() {
        return Ok(Journal::default());
    }
    Ok(match backup.place()? {
        Some(place) => stores.open_journal(place, cluster),
        None => archive.map(Archive::journal).unwrap_or_default(),
    })
}
