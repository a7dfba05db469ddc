//! Looks at the log, the voters, the stores and the backup. It writes only the probe of a store that is the cluster's own.

use std::path::Path;

use trunkline_model::vocabulary::{Cell, Timestamp};
use trunkline_runtime::command::Failure;
use trunkline_runtime::{error_chain, rehearsal};
use trunkline_runtime_log::archive::{Archive, RecoveryPoint};
use trunkline_runtime_log::history::lane_end;
use trunkline_runtime_log::settings::{LOG_DIR, LogKind, LogSettings, ReadError, VOTER_DIR};
use trunkline_runtime_log::{EmbeddedLog, KafkaOpenError, LogError, SharedLog};
use trunkline_runtime_places::{Place, PlaceError};
use trunkline_runtime_stores::{Marker, NamedStore, NamedStores, StoreError, StoreKind, check, check_pieces};

use super::findings::{
    BackupState, ClusterState, Findings, LogCopy, LogState, StoreFinding, StoreState, VoterState,
};
use crate::ClusterSettings;
use crate::catalog::Catalog;
use crate::generations::{Backup, CHECK_FAILED, Generation, MANIFEST, Manifest, VERIFIED, Verified};
use crate::identity::{Identities, kind};
use crate::restore::logs::{Difference, differences, partitions};
use crate::restore::{LEDGER, numbers};
use crate::stores::{Store, StoreName, Stores};

const STORES: [StoreName; 3] = [StoreName::Keys, StoreName::Messages, StoreName::Recordings];

/// A backup that can be restored.
struct LastBackup {
    backup: Backup,
    manifest: Manifest,
    generation: Generation,
}

impl LastBackup {
    /// The backup of an earlier release has no generation that counts its files.
    fn has(&self, store: StoreName) -> bool {
        let Generation { run, stores, .. } = &self.generation;
        *run == 0 || stores.iter().any(|it| it.name == store.to_string() && it.file_count > 0)
    }
}

/// A backup's or the archive's logs.
struct Logs {
    archive: Archive,
    point: RecoveryPoint,
}

impl Logs {
    async fn read(archive: Option<Archive>) -> Option<Self> {
        let archive = archive?;
        Some(Self { point: archive.recovery_point().await.ok()??, archive })
    }

    /// `Some` when the plain `log` does not continue these logs, with whether it has other records.
    async fn forked_from(&self, log: &SharedLog) -> Option<bool> {
        self.point.mismatch(log).await?;
        Some(differences(log, &self.archive).await.is_ok_and(|it| it.iter().any(Difference::forked)))
    }
}

pub(super) struct Examination<'a> {
    pub settings: &'a ClusterSettings,
    pub stores: &'a Stores,
    pub data: &'a Path,
}

impl Examination<'_> {
    pub(super) async fn run(&self, ask: impl AsyncFnOnce() -> ClusterState) -> Result<Findings, Failure> {
        let section = &self.settings.log;
        let own = self.cluster().await;
        let is_rehearsal = own.as_deref().is_ok_and(|it| rehearsal::original_of(it).is_some());
        let (last, backup) = match is_rehearsal {
            true => (None, BackupState::NotWanted),
            false => self.backup().await.unwrap_or_else(|it| (None, BackupState::Unreadable(it.message))),
        };
        let expected = match last.as_ref().map(|it| &it.manifest.cluster) {
            Some(cluster) => Some(cluster.clone()),
            None if section.kind == LogKind::Kafka && !section.cluster.is_empty() => {
                Some(section.cluster.clone())
            }
            None if own.is_ok() => own.clone().ok(),
            None => self.archived_cluster().await,
        };
        // The points are read before the log, which may grow meanwhile.
        let archived = Logs::read(expected.as_ref().and_then(|it| section.archive(it))).await;
        let backed_up = Logs::read(last.as_ref().map(|it| it.backup.archive(&it.manifest.cluster))).await;
        let copies: Vec<&Logs> = backed_up.iter().chain(&archived).collect();
        let copy = expected.clone().filter(|_| last.is_some() || archived.is_some()).map(|cluster| LogCopy {
            cluster,
            cell_count: copies.iter().map(|it| it.point.cell_count).fold(1, u32::max),
            is_backup: last.is_some(),
            stores: STORES
                .into_iter()
                .filter(|name| last.as_ref().is_some_and(|it| it.has(*name)))
                .map(kind)
                .collect(),
        });
        let opened = match (own, expected) {
            (Ok(cluster), Some(expected)) if cluster != expected => {
                Err(LogState::Foreign { cluster, expected })
            }
            (Ok(cluster), _) => self.open(&cluster).await.map(|log| (cluster, log)),
            (Err(state), _) => Err(state),
        };
        let whole = opened.as_ref().ok().map(|(cluster, log)| section.whole(log.clone(), cluster));
        let knows_numbers = archived.as_ref().is_some_and(|it| it.point.has_invoice_numbers())
            || self.data.join(LEDGER).exists();
        let archives: Vec<&Archive> = copies.iter().map(|it| &it.archive).collect();
        let sellers = match knows_numbers {
            true => None,
            // If they cannot be read, `recover` asks for the numbers.
            false => numbers::sellers(whole.as_ref(), &archives).await.ok().map(Vec::from_iter),
        };
        let on_kafka = section.kind == LogKind::Kafka;
        let (voters, process, stores) = (None, None, Vec::new());
        let (cluster, plain) = match opened {
            Ok(opened) => opened,
            Err(log) => {
                return Ok(Findings { on_kafka, log, copy, sellers, voters, process, stores, backup });
            }
        };
        let (log, whole) =
            (LogState::Sound { cluster: cluster.clone() }, section.whole(plain.clone(), &cluster));
        let mut found = Findings { on_kafka, log, copy, sellers, voters, process, stores, backup };
        match Box::pin(section.is_recovering(self.data)).await {
            Ok(false) => {}
            Ok(true) => return Ok(Findings { log: LogState::Recovering, ..found }),
            Err(error) => return Ok(Findings { log: log_state(&error), ..found }),
        }
        if let Some(state) =
            Box::pin(compare(&plain, archived.as_ref(), backed_up.as_ref(), &mut found.backup)).await
        {
            return Ok(Findings { log: state, ..found });
        }
        Box::pin(self.examine_rest(found, (&cluster, &whole), last.as_ref(), ask)).await
    }

    /// Adds the parts that can be judged only against a sound log.
    async fn examine_rest(
        &self,
        mut found: Findings,
        (cluster, whole): (&str, &SharedLog),
        last: Option<&LastBackup>,
        ask: impl AsyncFnOnce() -> ClusterState,
    ) -> Result<Findings, Failure> {
        let ClusterState { voters, process } = self.running(whole, ask).await;
        (found.voters, found.process) = (Some(voters), process);
        found.stores = match NamedStores::read(whole, cluster).await {
            Ok(named) => {
                let identities = Identities { cluster: cluster.to_owned(), named };
                if let Some(last) = last {
                    found.backup = branch_state(last, &identities).unwrap_or(found.backup);
                }
                Box::pin(self.all_stores(cluster, whole, &identities, last)).await?
            }
            // The beginning of the log is in the archive.
            Err(error) => match self.archive_state(cluster, whole, None).await {
                Some(archive) if archive.state != StoreState::Sound => vec![archive],
                Some(archive) if matches!(error, LogError::Archive { .. }) => {
                    vec![StoreFinding { state: StoreState::Refused(error.to_string()), ..archive }]
                }
                _ => return Ok(Findings { log: unread_state(&error, found.on_kafka), ..found }),
            },
        };
        // The process may be another user, or have other credentials.
        for store in found.stores.iter_mut().filter(|it| it.state == StoreState::Sound) {
            if let Some(remark) = found.process.as_ref().and_then(|it| it.remarks.get(store.kind.component()))
            {
                store.state = StoreState::Away(format!("the process says: {remark}"));
            }
        }
        Ok(found)
    }

    async fn cluster(&self) -> Result<String, LogState> {
        let cluster = self.settings.log.cluster_of_log(self.data).await.map_err(|it| log_state(&it))?;
        let missing = || LogState::Missing(format!("there is none in {}", self.data.join(LOG_DIR).display()));
        Some(cluster).filter(|it| !it.is_empty()).ok_or_else(missing)
    }

    /// The log without its archive.
    async fn open(&self, cluster: &str) -> Result<SharedLog, LogState> {
        let plain =
            LogSettings { archive: String::new(), cluster: cluster.to_owned(), ..self.settings.log.clone() };
        let log = plain.open_to_read_ends(self.data).await.map_err(|it| log_state(&it))?;
        // A partition of Kafka without a leader is not damaged.
        for (name, cell) in partitions(&log).into_iter().filter(|_| plain.kind == LogKind::Embedded) {
            log.end(name, cell).await.map_err(|error| LogState::Damaged(error.to_string()))?;
        }
        Ok(log)
    }

    /// The only cluster in `log.archive`.
    async fn archived_cluster(&self) -> Option<String> {
        let names = self.settings.log.archive("")?.place().list("").await.ok()?;
        <[String; 1]>::try_from(names).ok().map(|[only]| only)
    }

    async fn backup(&self) -> Result<(Option<LastBackup>, BackupState), Failure> {
        let Some(backup) = Backup::configured(&self.settings.backup)? else {
            return Ok((None, BackupState::Unset));
        };
        let Some(manifest) = backup.read::<Manifest>(MANIFEST).await? else {
            return Ok((None, BackupState::Empty));
        };
        let generation = backup.generation(None).await?;
        let until = Timestamp(manifest.backed_up_at_ms.unwrap_or(generation.point.at_ms));
        let state = if let Some(failed) = backup.read::<serde_json::Value>(CHECK_FAILED).await? {
            BackupState::CheckFailed(failed["reason"].as_str().unwrap_or_default().to_owned())
        } else if Catalog::last_run(&backup).await.is_some_and(|run| run > generation.run) {
            BackupState::RunUnfinished { until }
        } else {
            match backup.read::<Verified>(VERIFIED).await? {
                Some(Verified { failed_since: true, .. }) => BackupState::CheckDue,
                verified => {
                    BackupState::Sound { until, verified_at: verified.map(|it| Timestamp(it.verified_at_ms)) }
                }
            }
        };
        Ok((Some(LastBackup { backup, manifest, generation }), state))
    }

    async fn running(&self, whole: &SharedLog, ask: impl AsyncFnOnce() -> ClusterState) -> ClusterState {
        if self.settings.log.kind == LogKind::Kafka {
            return ask().await;
        }
        if EmbeddedLog::in_use(&self.data.join(LOG_DIR)) {
            // The process has not written its addresses yet.
            return match ask().await {
                ClusterState { voters: VoterState::Unknown, process } => {
                    ClusterState { voters: VoterState::NoLeader, process }
                }
                state => state,
            };
        }
        let lane = lane_end(whole, Cell(0)).await;
        let has_decided = lane.is_ok_and(|it| it.last.is_some() && it.recovered_at.is_none());
        let voters = match has_decided && !self.data.join(VOTER_DIR).is_dir() {
            true => VoterState::Lost(format!("the data directory has no folder `{VOTER_DIR}`")),
            false => VoterState::Stopped,
        };
        ClusterState { voters, process: None }
    }

    async fn all_stores(
        &self,
        cluster: &str,
        whole: &SharedLog,
        identities: &Identities,
        last: Option<&LastBackup>,
    ) -> Result<Vec<StoreFinding>, Failure> {
        let mut found = Vec::new();
        for name in STORES {
            let backed_up = last.is_some_and(|it| it.has(name));
            let (kind, setting) = (kind(name), name.setting());
            let state = match self.stores.get(name) {
                Some(store) => {
                    Box::pin(self.store_state(store, cluster, identities.named(store), backed_up)).await
                }
                None if identities.named.get(kind).is_some() => {
                    StoreState::NotChecked(format!("{setting} is not set"))
                }
                None => continue,
            };
            found.push(StoreFinding { kind, setting, state, backed_up });
        }
        found.extend(self.archive_state(cluster, whole, identities.named.get(StoreKind::Archive)).await);
        let journal = self.settings.backup.place().map_err(Failure::usage)?;
        if let Some(place) = journal.filter(|_| rehearsal::original_of(cluster).is_none()) {
            let kind = StoreKind::Journal;
            let state = place_state(&*place, cluster, kind, identities.named.get(kind)).await;
            found.push(StoreFinding { kind, setting: "backup.place", state, backed_up: false });
        }
        Ok(found)
    }

    async fn store_state(
        &self,
        store: &Store,
        cluster: &str,
        named: Option<&NamedStore>,
        backed_up: bool,
    ) -> StoreState {
        if store.is_absent() {
            let lost = StoreState::Lost(format!("the data directory has no store of {}", store.name));
            return if named.is_some() || backed_up { lost } else { StoreState::Sound };
        }
        let state = place_state(&*store.place, cluster, kind(store.name), named).await;
        if state != StoreState::Sound || store.name == StoreName::Messages {
            return state;
        }
        // The log does not name the keys of a store that has just replaced a lost one.
        let marker = Marker::read(&*store.place, cluster, kind(store.name)).await.ok().flatten();
        let named = named.filter(|it| marker.as_ref() == Some(&it.marker));
        if store.name == StoreName::Recordings {
            let fingerprints = self.stores.recording_keys().map(|it| it.fingerprints()).unwrap_or_default();
            return named.map_or(Ok(()), |it| it.check_key_file(&fingerprints)).into();
        }
        let keys = match self.stores.open_keys() {
            Ok(keys) => keys,
            Err(_) if store.is_local() && named.is_some() => {
                return StoreState::Lost("the master key is missing".to_owned());
            }
            Err(reason) => return StoreState::NotChecked(reason),
        };
        keys.check_fingerprints(named).await.into()
    }

    async fn archive_state(
        &self,
        cluster: &str,
        whole: &SharedLog,
        named: Option<&NamedStore>,
    ) -> Option<StoreFinding> {
        let (kind, place) = (StoreKind::Archive, self.settings.log.archive(cluster)?.place());
        let mut state = place_state(&*place, cluster, kind, named).await;
        if matches!(state, StoreState::Sound | StoreState::Lost(_)) && check_pieces(whole).await.is_err() {
            state = StoreState::LostWithRecords;
        }
        Some(StoreFinding { kind, setting: "log.archive", state, backed_up: false })
    }
}

impl From<Result<(), StoreError>> for StoreState {
    fn from(checked: Result<(), StoreError>) -> Self {
        match checked {
            Ok(()) => Self::Sound,
            Err(StoreError::Away(reason)) => Self::Away(reason),
            Err(StoreError::Refused(refusal)) => Self::Refused(refusal),
        }
    }
}

fn log_state(error: &ReadError) -> LogState {
    match error {
        ReadError::NoLogs { .. } | ReadError::Kafka(KafkaOpenError::Unclaimed { .. }) => {
            LogState::Missing(error.to_string())
        }
        ReadError::Kafka(KafkaOpenError::Unreachable { .. } | KafkaOpenError::Client { .. }) => {
            LogState::Away(error.to_string())
        }
        ReadError::Kafka(_) | ReadError::Embedded(_) => LogState::Damaged(error_chain(error)),
    }
}

/// An error that may pass must not lead to the advice to replace the log.
fn unread_state(error: &LogError, on_kafka: bool) -> LogState {
    if on_kafka && error.transient() {
        LogState::Away(error.to_string())
    } else {
        LogState::Damaged(error.to_string())
    }
}

/// The fault of a log that does not continue its archive or its backup. A backup of another history is no fault of the log.
async fn compare(
    plain: &SharedLog,
    archived: Option<&Logs>,
    backed_up: Option<&Logs>,
    backup: &mut BackupState,
) -> Option<LogState> {
    if let Some(archived) = archived {
        if archived.point.recovering {
            return Some(LogState::Recovering);
        }
        if let Some(forked) = archived.forked_from(plain).await {
            return Some(if forked { LogState::Forked } else { LogState::Older("archive") });
        }
    }
    if !backed_up?.forked_from(plain).await? {
        return Some(LogState::Older("backup"));
    }
    *backup = BackupState::Forked;
    None
}

/// `None` when this history writes the backup.
fn branch_state(last: &LastBackup, identities: &Identities) -> Option<BackupState> {
    let allows = |take_over| last.backup.check_branch(&last.manifest, &identities.named, take_over).is_ok();
    (!allows(false)).then(|| if allows(true) { BackupState::NotTakenOver } else { BackupState::Forked })
}

async fn place_state(
    place: &dyn Place,
    cluster: &str,
    kind: StoreKind,
    named: Option<&NamedStore>,
) -> StoreState {
    let refusal = match check(place, cluster, kind, named).await {
        Err(StoreError::Away(reason)) => return StoreState::Away(reason),
        Err(StoreError::Refused(refusal)) => refusal,
        Ok(_) => {
            return match place.check_writes().await {
                Ok(()) => StoreState::Sound,
                Err(error @ PlaceError::Refused(_)) => StoreState::Refused(error.to_string()),
                Err(error) => StoreState::Away(error.to_string()),
            };
        }
    };
    let path = kind.marker_path(cluster);
    match place.get(&path).await.map(|file| serde_json::from_slice::<Marker>(&file)) {
        Ok(Err(_)) => StoreState::DamagedMarker(path),
        Ok(Ok(marker)) if named.is_none_or(|it| it.marker != marker) => StoreState::Foreign(refusal),
        Ok(Ok(_)) | Err(_) => StoreState::Lost(refusal),
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::LogName;

    use super::*;

    #[test]
    fn a_read_that_kafka_does_not_answer_is_no_damage_of_the_log() {
        let (log, cell) = (LogName::Directory, Cell(0));
        let unanswered = LogError::Io { log, cell, action: "read", reason: "timed out".to_owned() };
        assert!(matches!(unread_state(&unanswered, true), LogState::Away(_)));
        assert!(matches!(unread_state(&unanswered, false), LogState::Damaged(_)));
        assert!(matches!(
            unread_state(&LogError::UnknownPartition { log, cell }, true),
            LogState::Damaged(_)
        ));
    }
}
