//! Follows the records about stores in the directory log.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::sync::{OnceCell, watch};
use trunkline_model::vocabulary::{Cell, LogName, Position, SEALED_PREFIX, Timestamp};
use trunkline_runtime::retry::Backoff;
use trunkline_runtime_log::{LogError, Pace, ReadFrom, SharedLog};

use super::{Marker, NamedStores, StoreKind};

/// How long anything waits for the log. Its beginning may be in an archive that is away.
const READ_TIME_MAX: Duration = Duration::from_secs(5);
const BACKOFF: Backoff = Backoff::doubling(Duration::from_secs(1), Duration::from_secs(10));
/// How many of a cell's last records are searched for encrypted data.
const SEARCHED_COUNT: u64 = 1_024;
/// The base64 of a sealed value is longer than this. Other bytes match its prefix by chance, but not this too.
const SEALED_LEN_MIN: usize = 48;

#[derive(Clone)]
enum Progress {
    Reading,
    Failed,
    Read(Arc<NamedStores>),
}

pub(super) struct Follower {
    pub log: SharedLog,
    pub cluster: String,
    progress: watch::Sender<Progress>,
    /// When the loss of a key store was last accepted, as far as the log and the markers that were read tell.
    pub keys_lost_at: watch::Sender<Option<Timestamp>>,
    /// Where the contacts log ended before this process sealed anything.
    contacts_ends: OnceLock<Vec<(Cell, Position)>>,
    had_sealed_data: OnceCell<bool>,
}

impl Follower {
    pub fn new(log: SharedLog, cluster: &str) -> Self {
        let (cluster, progress) = (cluster.to_owned(), watch::Sender::new(Progress::Reading));
        let (keys_lost_at, contacts_ends, had_sealed_data) = Default::default();
        Self { log, cluster, progress, keys_lost_at, contacts_ends, had_sealed_data }
    }

    /// Keeps [`Follower::keys_lost_at`], for a marker that the log names or accepts.
    pub fn note(&self, marker: &Marker) {
        let lost_at = marker.loss_accepted_at().filter(|_| marker.kind == StoreKind::Keys);
        self.keys_lost_at.send_if_modified(|known| {
            let later = lost_at > *known;
            *known = lost_at.max(*known);
            later
        });
    }

    /// `None` until the log was read to its end once.
    pub fn named(&self) -> Option<Arc<NamedStores>> {
        match &*self.progress.borrow() {
            Progress::Read(named) => Some(named.clone()),
            Progress::Reading | Progress::Failed => None,
        }
    }

    /// As [`Follower::named`], after a short wait for the first read.
    pub async fn caught_up(&self) -> Option<Arc<NamedStores>> {
        let mut progress = self.progress.subscribe();
        let ended = async { progress.wait_for(|it| !matches!(it, Progress::Reading)).await.is_ok() };
        let _ = tokio::time::timeout(READ_TIME_MAX, ended).await;
        self.named()
    }

    /// Never returns. The services read the same log, and report why it cannot be read.
    pub async fn run(self: Arc<Self>) {
        let mut backoff = BACKOFF;
        loop {
            let Err(error) = self.follow().await;
            tracing::debug!(%error, "could not read the stores that the log names");
            if self.named().is_none() {
                self.progress.send_replace(Progress::Failed);
            }
            tokio::time::sleep(backoff.next_pause()).await;
        }
    }

    async fn follow(&self) -> Result<!, LogError> {
        let (mut named, mut stream) = NamedStores::read_on(&self.log, &self.cluster).await?;
        if named.get(StoreKind::Keys).is_none() && self.contacts_ends.get().is_none() {
            let mut ends = Vec::new();
            for cell in (0..self.log.cell_count()).map(Cell) {
                ends.extend(self.log.end(LogName::Contacts, cell).await?.map(|end| (cell, end)));
            }
            self.contacts_ends.get_or_init(|| ends);
        }
        stream.pace(Pace::Background);
        loop {
            if let Some(keys) = named.get(StoreKind::Keys) {
                self.note(&keys.marker);
            }
            self.progress.send_replace(Progress::Read(Arc::new(named.clone())));
            while !named.fold(&self.cluster, &stream.next().await?.record) {}
        }
    }

    /// Whether the last contacts before this process's start have sealed values, so that an earlier release had a key store.
    ///
    /// # Errors
    /// Also in a process without the right to read the contacts log. Another one then decides.
    pub async fn had_sealed_data(&self) -> Result<bool, String> {
        let search = self.had_sealed_data.get_or_try_init(|| self.search());
        match tokio::time::timeout(READ_TIME_MAX, search).await {
            Ok(found) => found.copied().map_err(|error| error.to_string()),
            Err(_) => Err("it is empty, and the contacts log does not say whether it should be".to_owned()),
        }
    }

    async fn search(&self) -> Result<bool, LogError> {
        for (cell, end) in self.contacts_ends.get().cloned().unwrap_or_default() {
            let from =
                end.0.checked_sub(SEARCHED_COUNT).map(Position).map_or(ReadFrom::Start, ReadFrom::After);
            let mut stream = self.log.read(LogName::Contacts, cell, from).await?;
            loop {
                let stored = stream.next().await?;
                if has_sealed_value(&stored.record.payload) {
                    return Ok(true);
                }
                if stored.position >= end {
                    break;
                }
            }
        }
        Ok(false)
    }
}

fn has_sealed_value(payload: &[u8]) -> bool {
    let base64 = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_".contains(byte);
    let text = String::from_utf8_lossy(payload);
    text.split(SEALED_PREFIX).skip(1).any(|rest| rest.bytes().take_while(base64).count() >= SEALED_LEN_MIN)
}
