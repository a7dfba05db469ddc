//! Copies the logs, the invoice numbers and the journal.

use sha2::{Digest as _, Sha256};
use trunkline_model::vocabulary::{Cell, Position};
use trunkline_runtime::command::Failure;
use trunkline_runtime_log::archive::{Archiver, PartitionFiles, RecoveryPoint};
use trunkline_runtime_log::history::lane_end;

use super::BackupRun;
use crate::catalog::{ArchivedFiles, Catalog};
use crate::restore::logs::{differences, partitions, repair};
use crate::{failed, failed_at, journal_failed};

/// The first `piece_count` pieces, with the recent records.
fn summary(files: &PartitionFiles, piece_count: usize) -> ArchivedFiles {
    let add = |digest: Sha256, (first, version): &(Position, String)| {
        digest.chain_update(format!("{first} {version}\n"))
    };
    let pieces = hex::encode(files.pieces.iter().take(piece_count).fold(Sha256::new(), add).finalize());
    ArchivedFiles { piece_count, pieces, recent: files.recent.clone() }
}

impl BackupRun {
    /// Refuses the log of a machine whose cluster was recovered elsewhere, as its processes do. `last` is the backup's recovery point.
    async fn check_archive(&self, last: &RecoveryPoint) -> Result<(), Failure> {
        let Some(archive) = self.settings.log.archive(&self.cluster) else { return Ok(()) };
        // An archive that is away fails the run later, when the logs are safe.
        let Ok(Some(point)) = archive.recovery_point().await else { return Ok(()) };
        let own = &self.identities.named.last_recovery;
        // If the backup has that history already, the comparison of the records tells.
        let known =
            point.history_id.is_empty() || point.history_id == *own || point.history_id == last.history_id;
        if !point.recovering
            && (known || lane_end(&self.log, Cell(0)).await.map_err(failed)?.history_id == point.history_id)
        {
            return Ok(());
        }
        Err(Failure::world(
            "log.archive belongs to another history: the cluster was recovered elsewhere, or its recovery has not ended; stop this machine's backups",
        ))
    }

    /// Reads only those of the backup's pieces that are not as the last run left them, unless it is to check `everything`.
    pub(super) async fn copy_logs(
        &self,
        catalog: &mut Catalog,
        everything: bool,
    ) -> Result<RecoveryPoint, Failure> {
        let (copy, to, section) = (self.backup.archive(&self.cluster), &self.backup.name, &self.settings.log);
        // A damaged one is written again.
        let last = copy.recovery_point().await.ok().flatten().unwrap_or_default();
        Box::pin(self.check_archive(&last)).await?;
        // Only a hint, because the point has no checksum.
        let mut doubtful = last.first_divergence(&self.log).await.map_err(failed)?.is_some();
        let mut sound_ends = Vec::new();
        for (name, cell) in partitions(&self.log) {
            let files = copy.files(name, cell).await.map_err(failed_at(to))?;
            let known = catalog.archived.get(&format!("{name}/{cell}")).filter(|_| !everything);
            let known = known.filter(|it| summary(&files, it.piece_count).pieces == it.pieces);
            if known == Some(&summary(&files, files.pieces.len())) {
                sound_ends.extend(
                    last.ends.iter().find(|it| it.log == name.as_str() && it.cell == cell.0).cloned(),
                );
                continue;
            }
            // A killed run of another history may have gone beyond the recovery point.
            doubtful = true;
            let from = known.and_then(|it| Some(files.pieces.get(it.piece_count.checked_sub(1)?)?.0));
            Box::pin(repair(&self.log, (&copy, to), (name, cell), from.unwrap_or(Position(0)))).await?;
        }
        // Before the archiver writes: the partitions that have not diverged would get this history's records.
        if doubtful && let Some(found) = differences(&self.log, &copy).await.map_err(failed)?.first() {
            return Err(Failure::world(format!(
                "{to} has records of {}/{} that this cluster lacks, as after a recovery, or because the cluster that it was restored from \
                 has made a backup since; if this cluster is to go on, run `trunkline backup --to NEW`, and move backup.place there",
                found.name, found.cell
            )));
        }
        let archiver = Archiver::new(self.log.clone(), copy.clone(), self.clock.clone(), section.kept());
        // Only a recovery begins another history.
        let recovery = &self.identities.named.last_recovery;
        let history_id = Some(last.history_id).filter(|it| recovery.is_empty() || it == recovery);
        archiver.resume(sound_ends, history_id.unwrap_or_default());
        if let Some(error) = archiver.sync().await.first() {
            return Err(Failure::world(format!("the backup is incomplete: {error}")));
        }
        let point = archiver
            .recovery_point()
            .ok_or_else(|| Failure::world(format!("another backup is being written to {to}")))?;
        for (name, cell) in partitions(&self.log) {
            let files = copy.files(name, cell).await.map_err(failed_at(to))?;
            catalog.archived.insert(format!("{name}/{cell}"), summary(&files, files.pieces.len()));
        }
        if let Some(archive) = section.archive(&self.cluster) {
            for (seller, number) in archive.reserved_numbers().await.map_err(failed_at(&section.archive))? {
                copy.reserve_number(&seller, number).await.map_err(failed_at(to))?;
            }
        }
        let branch = self.identities.named.branch();
        let journals = self.settings.journals(&self.cluster, branch)?;
        if journals.is_empty() {
            eprintln!(
                "trunkline: the cluster has no journal, so a restore undoes the erasures and opt-outs since this backup; set backup.place"
            );
        }
        // The first is the backup's own, if this is `backup.place`.
        for journal in journals.iter().skip((*to == self.settings.backup.place).into()) {
            journal.copy_to(&copy.journal_of(branch)).await.map_err(journal_failed)?;
        }
        Ok(point)
    }
}
