//! The platform: what the process gives to each of its services.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use prost_reflect::DescriptorPool;
use trunkline_model::vocabulary::{IdError, NodeId};
use trunkline_proto::stored_fields::StoredFields;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::files::write_atomically;
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::network::Network;
use trunkline_runtime::telemetry::Telemetry;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::Journal;
use trunkline_runtime_stores::Stores;

use crate::lease::Standalone;

/// The name of the file that keeps the node's identity, under the data directory.
const NODE_ID_FILE: &str = "node_id";

/// A running service. Its crate returns it boxed, because the body of an `async fn` is compiled in the crate that polls it: the
/// program and every test would compile the whole service again.
pub type ServiceFuture<E, T = ()> = futures::future::BoxFuture<'static, Result<T, E>>;

/// The process-wide resources that a service uses.
#[derive(Clone)]
pub struct Platform {
    pub log: SharedLog,
    /// The keys that encrypt personal data.
    pub keys: KeyStore,
    /// Opens the folders and buckets that must be the cluster's own.
    pub stores: Stores,
    /// What a restore must not undo.
    pub journal: Journal,
    /// The only reader of time.
    pub clock: Clock,
    /// The only source of randomness and of new ids.
    pub mint: IdGenerator,
    /// Spans and metrics; each service takes its own by [`Platform::for_service`].
    pub telemetry: Telemetry,
    /// The process's data directory. A service keeps its files under `data_dir.join("<service>")`.
    pub data_dir: PathBuf,
    /// The id under which this process holds leases.
    pub node_id: NodeId,
    pub health: Health,
    pub endpoints: Endpoints,
    pub standalone: Standalone,
    /// How many processes follow a cell beside its owner.
    pub standby_count: usize,
    /// `trunkline_schemas::DESCRIPTOR`, which says who may call an RPC and which are audited. It comes from the program, so that a change of
    /// one API does not rebuild this crate and every service.
    pub schemas: &'static [u8],
}

/// The services' gRPC addresses, as `host:port`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Endpoints {
    pub agent_state: Vec<String>,
    /// Directory; with commas between the addresses of several processes, like reporting and billing.
    pub directory: String,
    /// Every owner and standby of routing.
    pub routing: Vec<String>,
    pub reporting: String,
    pub billing: String,
    /// The media node of this process; the others are found in the agents log.
    pub media: String,
    /// The networks from which people need no key, besides this machine.
    pub keyless: Vec<Network>,
}

impl Platform {
    /// A process with a new node id, and without keys, telemetry or other services.
    pub fn new(
        log: SharedLog,
        clock: Clock,
        mint: IdGenerator,
        data_dir: &Path,
        schemas: &'static [u8],
    ) -> Self {
        let (node_id, data_dir, keys) = (mint.node(), data_dir.to_owned(), KeyStore::default());
        let (telemetry, health, endpoints) = (Telemetry::off(), Health::new(), Endpoints::default());
        let (stores, journal) = (Stores::default(), Journal::default());
        Self {
            log,
            keys,
            stores,
            journal,
            clock,
            mint,
            telemetry,
            data_dir,
            node_id,
            health,
            endpoints,
            standalone: Standalone::default(),
            standby_count: 1,
            schemas,
        }
    }

    /// The same process with spans under the service's own name.
    pub fn for_service(&self, name: &'static str) -> Self {
        Self { telemetry: self.telemetry.for_service(name), ..self.clone() }
    }
}

/// [`Platform::schemas`], decoded at their first use: most processes never need them.
pub(crate) fn descriptors(schemas: &[u8]) -> &'static DescriptorPool {
    static POOL: OnceLock<DescriptorPool> = OnceLock::new();
    POOL.get_or_init(|| DescriptorPool::decode(schemas).expect("the build has written the descriptors"))
}

/// The declarations of personal data, for [`Platform::schemas`].
pub fn stored_fields(schemas: &[u8]) -> &'static StoredFields {
    static FIELDS: OnceLock<StoredFields> = OnceLock::new();
    FIELDS.get_or_init(|| StoredFields::new(descriptors(schemas).clone()))
}

/// Why the node has no identity.
#[derive(Debug, thiserror::Error)]
pub enum NodeIdError {
    /// The file could not be read or written.
    #[error("could not {action} {}", path.display())]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
    /// The file holds something else.
    #[error("{} does not hold a node id", path.display())]
    NotAnId {
        path: PathBuf,
        #[source]
        source: IdError,
    },
}

/// The identity of the node whose data is in `data_dir`: read from the file `node_id`, or generated and written there, durable
/// before it is returned. The directory is made when it is missing.
///
/// # Errors
/// When the file cannot be read or written, or holds something else. A damaged identity is never replaced: facts and
/// leases are under the old one.
pub fn node_id(data_dir: &Path, mint: &IdGenerator) -> Result<NodeId, NodeIdError> {
    let path = data_dir.join(NODE_ID_FILE);
    let failed = |action: &'static str, path: &Path| {
        let path = path.to_owned();
        move |source| NodeIdError::Io { action, path, source }
    };
    match fs::read_to_string(&path) {
        Ok(text) => {
            NodeId::parse(text.trim()).map_err(|source| NodeIdError::NotAnId { path: path.clone(), source })
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
            let node = mint.node();
            fs::create_dir_all(data_dir).map_err(failed("make", data_dir))?;
            write_atomically(&path, format!("{node}\n")).map_err(failed("write", &path))?;
            Ok(node)
        }
        Err(error) => Err(failed("read", &path)(error)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_keeps_its_identity_and_a_damaged_one_is_not_replaced() {
        let data = tempfile::tempdir().unwrap();
        let below = data.path().join("a/b");
        let first = node_id(&below, &IdGenerator::seeded(1)).unwrap();
        assert_eq!(node_id(&below, &IdGenerator::seeded(2)).unwrap(), first);
        fs::write(below.join(NODE_ID_FILE), "garbage\n").unwrap();
        let refused = node_id(&below, &IdGenerator::seeded(3)).unwrap_err();
        assert!(refused.to_string().ends_with("node_id does not hold a node id"), "{refused}");
        assert_eq!(fs::read_to_string(below.join(NODE_ID_FILE)).unwrap(), "garbage\n");
    }
}
