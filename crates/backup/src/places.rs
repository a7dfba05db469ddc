//! The places of the archive and the journal, as the commands check and mark them (ADR 0062).

use std::sync::Arc;

use trunkline_runtime::command::Failure;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::settings::LogSettings;
use trunkline_runtime_places::Place;
use trunkline_runtime_stores::{Marker, NamedStores, StoreError, StoreKind, check, check_pieces};

/// `log.archive` and `backup.place`, with the stores that the log names.
pub(crate) struct ArchivePlaces {
    archive: Option<Arc<dyn Place>>,
    journal: Option<Arc<dyn Place>>,
    cluster: String,
    named: NamedStores,
}

fn refused(error: StoreError) -> Failure {
    Failure::world(error.to_string())
}

async fn write_marker(place: &dyn Place, marker: &Marker) -> Result<(), Failure> {
    let (path, content) = (marker.kind.marker_path(&marker.cluster), marker.to_bytes());
    if place.get(&path).await.is_ok_and(|it| it == content) {
        return Ok(());
    }
    place.replace(&path, content).await.map_err(|error| Failure::world(format!("{path}: {error}")))
}

impl ArchivePlaces {
    pub(crate) async fn read(
        section: &LogSettings,
        journal: Option<Arc<dyn Place>>,
        whole: &SharedLog,
        cluster: &str,
    ) -> Result<Self, Failure> {
        let named =
            NamedStores::read(whole, cluster).await.map_err(|error| Failure::world(error.to_string()))?;
        let archive = section.archive(cluster).map(|it| it.place());
        Ok(Self { archive, journal, cluster: cluster.to_owned(), named })
    }

    fn place(&self, kind: StoreKind) -> Option<&dyn Place> {
        let place = if kind == StoreKind::Archive { &self.archive } else { &self.journal };
        place.as_deref()
    }

    async fn marker(&self, kind: StoreKind) -> Result<Option<Marker>, StoreError> {
        let Some(place) = self.place(kind) else { return Ok(None) };
        check(place, &self.cluster, kind, self.named.get(kind)).await
    }

    /// Refuses a place that the settings name, unless it is the log's.
    pub(crate) async fn check(&self, kind: StoreKind) -> Result<(), Failure> {
        self.marker(kind).await.map(drop).map_err(refused)
    }

    /// Checks the place that has the journal, before a restore relies on its entries.
    pub(crate) async fn check_journal(&self) -> Result<(), Failure> {
        self.check(if self.journal.is_some() { StoreKind::Journal } else { StoreKind::Archive }).await
    }

    /// Marks a finished backup as a copy of the archive and of the journal, so that it can take the place of either.
    pub(crate) async fn mark_copy(&self, backup: &dyn Place) -> Result<(), Failure> {
        // The backup has the whole log, even while the archive is refused.
        let named = self.named.get(StoreKind::Archive).map(|it| it.marker.clone());
        let archive = self.marker(StoreKind::Archive).await.ok().flatten().or(named);
        let journal = self.marker(StoreKind::Journal).await.map_err(refused)?;
        for marker in [archive, journal].into_iter().flatten() {
            write_marker(backup, &marker).await?;
        }
        Ok(())
    }

    /// Gives new places the markers that a log from a backup names. Returns the lines of the report.
    pub(crate) async fn mark_restored(&self, whole: &SharedLog) -> Result<Vec<String>, Failure> {
        let mut lines = Vec::new();
        for (kind, line) in [
            (
                StoreKind::Archive,
                "new: log.archive was not the cluster's archive, and is filled from the log",
            ),
            (
                StoreKind::Journal,
                "new: backup.place was not the cluster's journal, and has the backup's entries now; repeat the later erasures and opt-outs from your own records",
            ),
        ] {
            let Some((place, named)) = self.place(kind).zip(self.named.get(kind)) else { continue };
            match self.marker(kind).await {
                Ok(_) => continue,
                Err(StoreError::Refused(_)) if kind == StoreKind::Archive => {
                    check_pieces(whole).await.map_err(refused)?;
                }
                Err(StoreError::Refused(_)) => {}
                Err(away) => return Err(refused(away)),
            }
            write_marker(place, &named.marker).await?;
            lines.push(line.to_owned());
        }
        Ok(lines)
    }
}
