//! Lets one history write to a backup (ADR 0071).
//!
//! A restore cannot tell whether the cluster is lost or still runs elsewhere. So unless it evidently replaces that cluster, it begins
//! a branch: a history with a journal of its own, whose backups are refused until an operator lets it take the backup over.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::command::Failure;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::{Journal, cluster_folder};
use trunkline_runtime_stores::NamedStores;

use super::generations::{Backup, MANIFEST, Manifest};
use super::restore::logs::last_records;
use super::{failed, failed_at};

/// The file `<cluster>/restored/<history>.json`.
#[derive(Serialize, Deserialize)]
struct Restored {
    /// The run of the newest generation at that time. A later one shows that the cluster was not lost, or has a successor.
    newest_run: i64,
    at_ms: i64,
}

/// A history that was restored from a backup.
pub(super) struct Branch {
    pub id: String,
    pub restored_at: Timestamp,
    /// Whether no generation was made since. It may then be the real cluster, so a restore repeats its erasures.
    pub is_open: bool,
}

fn folder(cluster: &str) -> String {
    format!("{}/restored", cluster_folder(cluster))
}

/// Names a data directory until its machine restarts; empty where the system does not tell. Two clusters cannot run in one. A machine's
/// permanent id would not do, because a clone has it too.
pub(super) fn installation(data: Option<&std::path::Path>) -> String {
    let parts = || {
        let [boot, host] =
            ["random/boot_id", "hostname"].map(|it| std::fs::read(format!("/proc/sys/kernel/{it}")));
        Some(
            [boot.ok()?, host.ok()?, data?.canonicalize().ok()?.into_os_string().into_encoded_bytes()]
                .concat(),
        )
    };
    parts().map(|it| hex::encode(Sha256::digest(it))).unwrap_or_default()
}

impl Backup {
    /// Refuses a run of another history than the one that writes here, unless that came after it and is to `take_over`.
    pub(super) fn check_branch(
        &self,
        manifest: &Manifest,
        log: &NamedStores,
        take_over: bool,
    ) -> Result<(), Failure> {
        let (name, own) = (&self.name, log.branch());
        let descends = manifest.branch.is_empty() || log.branches.contains(&manifest.branch);
        match (manifest.branch == own, descends) {
            (true, _) => Ok(()),
            (false, true) if take_over => Ok(()),
            (false, true) => Err(Failure::world(format!(
                "{name} belongs to the cluster that this one was restored from; if that one is gone for good, run `trunkline backup \
                 --take-over`; if it still runs, stop this copy, and rehearse with `trunkline recover --rehearsal`"
            ))),
            (false, false) => Err(Failure::world(format!(
                "{name} was taken over by the restored cluster {}; stop one of the two, and if this one is to go on, begin a backup in \
                 another place with `trunkline backup --to NEW`",
                manifest.branch
            ))),
        }
    }

    /// The journal of the history that writes here.
    pub(super) async fn journal(&self, cluster: &str) -> Result<Journal, Failure> {
        let manifest = self.read::<Manifest>(MANIFEST).await?.filter(|it| it.cluster == cluster);
        Ok(self.archive(cluster).journal_of(&manifest.unwrap_or_default().branch))
    }

    /// Refuses the timer of a lost cluster's machine: its generation would pass for a sign of life, and close the branch that has
    /// replaced it. `runs` says that a process has the log open.
    pub(super) async fn check_alive(
        &self,
        cluster: &str,
        (log, named): (&SharedLog, &NamedStores),
        runs: bool,
    ) -> Result<(), Failure> {
        let others = self
            .branches(cluster)
            .await?
            .into_iter()
            .filter(|it| it.is_open && !named.branches.contains(&it.id));
        let Some(last) = others.max_by_key(|it| it.restored_at).filter(|_| !runs) else { return Ok(()) };
        if last_records(log).await.map_err(failed)?.recorded_at > last.restored_at {
            return Ok(());
        }
        Err(Failure::world(format!(
            "{} was restored as {} at {}, and this cluster has done nothing since; if that one replaces it, stop this machine's backups; \
             otherwise run `trunkline backup --take-over` here",
            self.name, last.id, last.restored_at
        )))
    }

    pub(super) async fn note_branch(
        &self,
        cluster: &str,
        branch: &str,
        at: Timestamp,
    ) -> Result<(), Failure> {
        let restored = Restored { newest_run: self.generation(None).await?.run, at_ms: at.0 };
        self.write(&format!("{}/{branch}.json", folder(cluster)), &restored).await
    }

    pub(super) async fn branches(&self, cluster: &str) -> Result<Vec<Branch>, Failure> {
        let (folder, mut branches) = (folder(cluster), Vec::new());
        let names = self.place.walk(&folder).await.map_err(failed_at(&self.name))?;
        let newest_run = if names.is_empty() { 0 } else { self.generation(None).await?.run };
        for name in names.into_keys() {
            let restored = self.read::<Restored>(&format!("{folder}/{name}")).await?;
            branches.extend(restored.zip(name.strip_suffix(".json")).map(|(it, id)| Branch {
                id: id.to_owned(),
                restored_at: Timestamp(it.at_ms),
                is_open: it.newest_run == newest_run,
            }));
        }
        Ok(branches)
    }
}
