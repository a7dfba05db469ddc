//! The journals that a recovery reads, and the one that its history writes.

use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::rehearsal;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::{Journal, JournalKind};
use trunkline_runtime_log::history::Recovery;

use super::stores::RestoreTarget;
use crate::branches::installation;
use crate::generations::{Backup, MANIFEST, Manifest};
use crate::identity::Identities;
use crate::journal_failed;

pub(super) struct Journals {
    pub all: Vec<Journal>,
    /// Whether the cluster that writes to `backup.place` may be another installation than this one.
    pub may_be_in_use: bool,
    /// The branch that writes to `backup.place`; `None` while that has no backup of the cluster.
    writer: Option<String>,
    /// That of the restored log.
    branch: String,
    /// The histories that were restored since the newest generation.
    later: Vec<String>,
    /// Those that were restored earlier and never took the backup over.
    closed: Vec<(String, Journal)>,
}

impl Journals {
    pub async fn find(
        target: &RestoreTarget<'_>,
        backup: Option<&Backup>,
        whole: &SharedLog,
    ) -> Result<Self, Failure> {
        let cluster = rehearsal::original_of(target.cluster).unwrap_or(target.cluster);
        let named = Identities::read(whole, target.cluster).await?.named;
        let branch = named.branch().to_owned();
        let all = target.settings.journals(cluster, &branch)?;
        let mut found =
            Self { all, may_be_in_use: false, writer: None, branch, later: Vec::new(), closed: Vec::new() };
        let Some(backup) = backup else { return Ok(found) };
        let configured = Backup::configured(&target.settings.backup)?;
        if let Some(configured) = &configured {
            let (manifest, own) =
                (configured.read::<Manifest>(MANIFEST).await?, installation(target.stores.data.as_deref()));
            let manifest = manifest.filter(|it| it.cluster == cluster);
            found.may_be_in_use =
                manifest.as_ref().is_some_and(|it| own.is_empty() || it.installation != own);
            found.writer = manifest.map(|it| it.branch);
        }
        for place in [backup].into_iter().chain(configured.as_ref().filter(|it| it.name != backup.name)) {
            found.all.push(place.journal(cluster).await?);
            for branch in place.branches(cluster).await? {
                let journal = place.archive(cluster).journal_of(&branch.id);
                if branch.is_open {
                    found.all.push(journal);
                    found.later.push(branch.id);
                } else if !named.branches.contains(&branch.id) {
                    found.closed.push((branch.id, journal));
                }
            }
        }
        Ok(found)
    }

    /// Copies them into the journal of the recovery's history, which the services apply when they start. Returns the lines of the report.
    pub async fn merge(
        &self,
        target: &RestoreTarget<'_>,
        recovery: &mut Recovery,
        until: Timestamp,
    ) -> Result<Vec<String>, Failure> {
        let mut lines = Vec::new();
        // A restore must not depend on room in its backup.
        if let Some(place) = Backup::configured(&target.settings.backup)?.filter(|_| recovery.branched)
            && let Err(failure) = self.begin_branch(&place, target.cluster, &recovery.history_id).await
        {
            recovery.branched = false;
            lines.push(format!(
                "shared: this cluster uses the former one's journal and backup, so that one must never start again; {}",
                failure.message
            ));
        }
        let branch = if recovery.branched { &recovery.history_id } else { &self.branch };
        // Also when the log is that of an earlier branch, which the archive has brought back.
        if self.writer.as_ref().is_some_and(|it| it != branch) {
            lines.push(format!(
                "backups: {} is still the former cluster's; once that is gone for good, run `trunkline backup --take-over`",
                target.settings.backup.place
            ));
        }
        let Some(own) = target.settings.journals(target.cluster, branch)?.into_iter().next() else {
            let mut count = 0;
            for journal in &self.all {
                count += journal.names(JournalKind::Suppression).await.map_err(journal_failed)?.len();
            }
            let unused = match count {
                0 => String::new(),
                count => format!(
                    "; the backup's journal has {count} opt-outs, which count once backup.place names the backup"
                ),
            };
            return Ok(vec![format!(
                "no journal: repeat the erasures, opt-outs, do-not-call entries and withdrawn consents since {until} from your own records{unused}"
            )]);
        };
        for journal in &self.all {
            journal.copy_to(&own).await.map_err(journal_failed)?;
        }
        let erasure_count = own.names(JournalKind::Erasure).await.map_err(journal_failed)?.len();
        let opt_out_count = own.names(JournalKind::Suppression).await.map_err(journal_failed)?.len();
        let later = match self.later.as_slice() {
            [] => String::new(),
            later => format!("; they include those of {}, restored since the last backup", later.join(", ")),
        };
        lines.push(format!(
            "journal: {erasure_count} erasures, and {opt_out_count} opt-outs, which the services apply when they start{later}"
        ));
        for (id, journal) in &self.closed {
            let mut count = 0;
            for kind in [JournalKind::Erasure, JournalKind::Suppression] {
                let (theirs, ours) = (journal.names(kind).await, own.names(kind).await);
                count += theirs.map_err(journal_failed)?.difference(&ours.map_err(journal_failed)?).count();
            }
            lines.extend((count > 0).then(|| {
                format!(
                    "not applied: {count} erasures and opt-outs of {id}, which was restored and never took the backup over; if it served \
                     customers, repeat them"
                )
            }));
        }
        Ok(lines)
    }

    async fn begin_branch(&self, place: &Backup, cluster: &str, id: &str) -> Result<(), Failure> {
        for journal in &self.all {
            journal.copy_to(&place.archive(cluster).journal_of(id)).await.map_err(journal_failed)?;
        }
        place.note_branch(cluster, id, Clock::system().now()).await
    }
}
