//! The audit trail: buffers audit entries on this node's disk, and has the directory service write them to the audit log.
//!
//! A request does not wait for the log: each entry is one write to a local file, which survives the process. Entries are sent in
//! order until directory has them, also after a restart, and directory skips duplicates (docs/adr/0026).

mod direct;
mod entry;
mod notes;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Notify;
use tonic::Request;
use trunkline_model::facts::AuditEntry;
use trunkline_proto::audit::v1::WriteAuditEntriesRequest;
use trunkline_proto::audit::v1::audit_service_client::AuditServiceClient;
use trunkline_proto::convert::audit_entry;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::error_chain;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Gauge, names};
use trunkline_runtime::tls::Identity;

pub use self::entry::{describe_call, describe_changes};
use self::notes::Notes;
use crate::agent_state_client::AgentStateClient;
use crate::owner_client::{self, OwnerClient};
use crate::platform::Platform;

/// The metadata key that marks a request as audited by its gateway, so that the service does not audit it again.
pub const AUDITED: &str = "trunkline-audited";
/// The metadata key with which a command names its user, for requests that have no field `author`. UTF-8.
pub const AUTHOR: &str = "trunkline-author-bin";
const BATCH: usize = 200;
/// The longest text field of an entry, in characters. Longer ones are client input and are truncated.
const TEXT_LEN_MAX: usize = 200;
/// The longest detail, in characters.
const DETAIL_LEN_MAX: usize = 1_000;
/// The retry delay after a failed send to directory.
const AGAIN_AFTER: Duration = Duration::from_secs(1);
/// Failures are logged from this many in a row. A few are normal while directory starts or moves.
const TOLD_FROM: u32 = 10;
/// The timeout for sending a batch to directory, including the last one at shutdown.
const SEND_TIME_MAX: Duration = Duration::from_secs(5);
const LAST_TIME_MAX: Duration = Duration::from_secs(1);

/// The trail of one service of this process. Cheap to clone.
#[derive(Clone)]
pub struct AuditTrail(Arc<AuditTrailInner>);

struct AuditTrailInner {
    source: String,
    clock: Clock,
    agent_state: AgentStateClient,
    notes: Mutex<Notes>,
    news: Notify,
    waiting: Gauge,
}

impl AuditTrail {
    /// Opens a service's trail, including entries that a previous run had not sent.
    pub fn open(platform: &Platform, service: &'static str) -> Self {
        let dir = platform.data_dir.join(service);
        Self::at(&dir, format!("{}/{service}", platform.node_id), platform)
    }

    fn at(dir: &Path, source: String, platform: &Platform) -> Self {
        let notes = Notes::open(&dir.join("audit.notes"));
        let waiting = platform.telemetry.gauge(names::AUDIT_WAITING, &[]);
        waiting.set(i64::try_from(notes.waiting()).unwrap_or(i64::MAX));
        Self(Arc::new(AuditTrailInner {
            source,
            clock: platform.clock.clone(),
            agent_state: AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone()),
            notes: Mutex::new(notes),
            news: Notify::new(),
            waiting,
        }))
    }

    /// Records an action at the current time. Waits only for the local disk. `source`, `note_number` and `at` are set here.
    pub fn note(&self, entry: AuditEntry) {
        let now = self.0.clock.now();
        let cut = |text: String| text.chars().take(TEXT_LEN_MAX).collect();
        let entry = AuditEntry {
            source: self.0.source.clone(),
            at: now,
            actor: cut(entry.actor),
            company_id: cut(entry.company_id),
            subject: cut(entry.subject),
            detail: entry.detail.chars().take(DETAIL_LEN_MAX).collect(),
            ..entry
        };
        self.with_notes(|notes| {
            // Higher than the numbers of every previous run, even if its file is gone.
            let note_number = (notes.last_number() + 1).max(now.0.cast_unsigned().saturating_mul(1_000));
            notes.append(AuditEntry { note_number, ..entry });
        });
        self.0.news.notify_one();
    }

    fn with_notes<T>(&self, work: impl FnOnce(&mut Notes) -> T) -> T {
        let mut notes = self.0.notes.lock();
        let done = work(&mut notes);
        self.0.waiting.set(i64::try_from(notes.waiting()).unwrap_or(i64::MAX));
        done
    }

    /// Sends entries to directory until shutdown begins, and then once more.
    pub async fn carry(self, directory: String, shutdown: Shutdown) {
        let (configured, agent_state) =
            (owner_client::addresses(&directory), Some(self.0.agent_state.clone()));
        let client =
            OwnerClient::new(Identity::Directory, "directory", configured, agent_state, SEND_TIME_MAX);
        let mut failed_count = 0;
        loop {
            let sent = tokio::select! {
                biased;
                () = shutdown.begun() => break,
                sent = self.send(&client, SEND_TIME_MAX) => sent,
            };
            match sent {
                Ok(0) => tokio::select! {
                    () = shutdown.begun() => {}
                    () = self.0.news.notified() => {}
                },
                Ok(_) => {
                    if std::mem::take(&mut failed_count) >= TOLD_FROM {
                        tracing::info!("directory takes audited actions again");
                    }
                }
                Err(reason) => {
                    failed_count += 1;
                    if failed_count == TOLD_FROM {
                        tracing::warn!(reason, "audited actions wait on this disk for directory");
                    }
                    Backoff::fixed(AGAIN_AFTER).wait(shutdown.begun()).await;
                }
            }
        }
        while let Ok(1..) = self.send(&client, LAST_TIME_MAX).await {}
    }

    /// Sends the next batch and returns its size.
    async fn send(&self, client: &OwnerClient, time_max: Duration) -> Result<usize, String> {
        let entries = self.with_notes(|notes| notes.next(BATCH));
        if entries.is_empty() {
            return Ok(0);
        }
        let count = entries.len();
        let message = WriteAuditEntriesRequest { entries: entries.iter().filter_map(audit_entry).collect() };
        let written = client.ask(None, time_max, |channel, left| {
            let mut request = Request::new(message.clone());
            request.set_timeout(left);
            async move { AuditServiceClient::new(channel).write_audit_entries(request).await }
        });
        Box::pin(written).await.map_err(|status| error_chain(&status))?;
        self.with_notes(|notes| notes.sent(count));
        Ok(count)
    }
}
