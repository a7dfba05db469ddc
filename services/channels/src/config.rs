//! The settings of channels.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::Deserialize;
use trunkline_runtime::config::Secret;
use trunkline_runtime::network::Network;
use trunkline_runtime_host::cell_host::HostSettings;
use trunkline_runtime_places::{BucketKey, place};
use trunkline_runtime_places::{Deletion, Place};

/// The folder of the messages in the data directory of an embedded log.
pub const OBJECTS_DIR: &str = "channels/objects";

/// Section `channels`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ChannelsConfig {
    /// How long the lease of a cell lasts without renewal, in milliseconds: 300 to 60,000.
    pub lease_ttl_ms: i64,
    /// The folder or bucket of the encrypted messages and files, as `file:///srv/threads` or `s3://bucket/folder`: the same for
    /// every process of channels. Without it, the embedded log keeps them in the data directory, and a cluster on Kafka has no
    /// inboxes and no webhooks.
    pub place: String,
    /// The address of a storage service with the interface of S3. Without it, that of Amazon.
    pub s3_endpoint: String,
    /// The region of the bucket.
    pub s3_region: String,
    /// The access key id for the bucket.
    pub s3_access_key_id: String,
    /// The secret access key for the bucket.
    pub s3_secret_access_key: Secret,
    /// The folder with the secrets of inboxes and webhooks that are not typed in, one a file, as `inb_mail.password`. Without it, `secrets` in the data
    /// directory.
    pub secret_dir: PathBuf,
    /// The private networks, as `10.1.0.0/16`, in which mail servers, providers, bots and webhooks may be. Public addresses always may.
    pub allowed_networks: Vec<String>,
    /// The cache of a cell's index, in bytes.
    pub cache_bytes: usize,
    /// A cell's rows are copied to the archive after so many new records, 1 to 1,000,000,000. A process on an empty disk begins with
    /// the copy.
    pub copy_every_count: u64,
}

impl Default for ChannelsConfig {
    fn default() -> Self {
        Self {
            lease_ttl_ms: 2_000,
            place: String::new(),
            s3_endpoint: String::new(),
            s3_region: "us-east-1".to_owned(),
            s3_access_key_id: String::new(),
            s3_secret_access_key: Secret::default(),
            secret_dir: PathBuf::new(),
            allowed_networks: Vec::new(),
            cache_bytes: 16 << 20,
            copy_every_count: 20_000,
        }
    }
}

impl ChannelsConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        self.host().check()?;
        self.networks()?;
        self.named_place().map(drop)
    }

    pub(crate) fn host(&self) -> HostSettings {
        HostSettings::new(self.lease_ttl_ms, self.cache_bytes, self.copy_every_count)
    }

    /// The place that the settings name. Otherwise, with an embedded log, a folder in its data directory, which is made.
    ///
    /// # Errors
    /// One sentence that names the wrong setting or the folder.
    pub fn place(&self, data_dir: &Path, embedded: bool) -> Result<Option<Arc<dyn Place>>, String> {
        let named = self.named_place()?;
        if named.is_some() || !embedded {
            return Ok(named);
        }
        let folder = data_dir.join(OBJECTS_DIR);
        std::fs::create_dir_all(&folder)
            .map_err(|error| format!("could not make {}: {error}", folder.display()))?;
        Ok(Some(trunkline_runtime_places::folder(folder, Deletion::Required)))
    }

    fn named_place(&self) -> Result<Option<Arc<dyn Place>>, String> {
        let key = BucketKey {
            endpoint: &self.s3_endpoint,
            region: &self.s3_region,
            access_key_id: &self.s3_access_key_id,
            secret_access_key: &self.s3_secret_access_key,
        };
        place(&self.place, key, Deletion::Required).map_err(|reason| format!("place: {reason}"))
    }

    pub(crate) fn networks(&self) -> Result<Vec<Network>, String> {
        let network =
            |text: &String| Network::parse(text).map_err(|error| format!("allowed_networks: {error}"));
        self.allowed_networks.iter().map(network).collect()
    }
}
