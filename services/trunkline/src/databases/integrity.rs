//! Checks the databases that have no totals to compare, page by page, and the copies in the archive.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use futures::future::join_all;
use tempfile::TempDir;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::database::admin::{DatabaseFailure, check_file, fetch_summary, is_open};
use trunkline_runtime_host::database::{CopyState, check_copies};
use trunkline_runtime_log::SharedLog;

use super::compare::{Comparison, NAME};
use super::processes::find;
use crate::endpoints::Addresses;
use crate::history::Source;

/// The services that keep rows. A cluster need not run them, so one that is not found is no finding.
const HOSTED: [Identity; 4] = [Identity::Channels, Identity::Dialler, Identity::Quality, Identity::Workforce];

type Finding = (String, Result<(), DatabaseFailure>);

/// Adds to `comparison` what it finds.
pub(crate) async fn check(source: &Source, log: &SharedLog, comparison: &mut Comparison) {
    let mut findings: Vec<Finding> =
        join_all(HOSTED.map(|it| check_rows(it, source))).await.into_iter().flatten().collect();
    // A running process checks them with its report store.
    let published = source.data.join(trunkline_reporting::PUBLISHED_FILE);
    if is_stopped(&published).await {
        findings.push((
            format!("the file of published figures {}", published.display()),
            checked_copy(&published).await.map(drop),
        ));
    }
    for (name, finding) in findings {
        match finding {
            Ok(()) => comparison.remarks.push(format!("{name} is intact")),
            Err(DatabaseFailure::Unavailable(reason)) => comparison.skip(&name, &reason),
            Err(DatabaseFailure::Damaged(reason)) => {
                comparison.violations.push(format!("{NAME}: {name}: it is damaged: {reason}"));
                comparison.remarks.push(format!(
                    "{name} is folded from the logs again by its process, now or at its next start"
                ));
            }
        }
    }
    let Some(snapshots) = log.snapshots() else { return };
    match check_copies(&snapshots).await {
        Ok(copies) => copies.iter().for_each(|(name, state)| note_copy(name, *state, comparison)),
        Err(reason) => comparison.skip("the archive's folder of copies", &reason),
    }
}

fn note_copy(name: &str, state: CopyState, comparison: &mut Comparison) {
    let folder = format!("snapshots/{name} in the archive");
    match state {
        CopyState::Sound => comparison.remarks.push(format!("the copy {folder} is intact")),
        CopyState::OnlyOlderSound => {
            comparison.remarks.push(format!("the newer copy {folder} is damaged; a start uses the older one"))
        }
        CopyState::Damaged => {
            comparison.violations.push(format!("{NAME}: {folder}: no copy is intact"));
            comparison.remarks.push(format!("delete the folder {folder}; until the next copy is made, a start on an empty disk reads the logs"));
        }
    }
}

async fn check_rows(service: Identity, source: &Source) -> Vec<Finding> {
    let (name, mut findings) = (service.name(), Vec::new());
    let entries = std::fs::read_dir(source.data.join(name)).into_iter().flatten().flatten();
    let mut files: Vec<PathBuf> =
        entries.map(|it| it.path()).filter(|it| it.extension().is_some_and(|it| it == "redb")).collect();
    files.sort();
    for path in files {
        if is_stopped(&path).await {
            findings.push((
                format!("the database of {name} {}", path.display()),
                checked_copy(&path).await.map(drop),
            ));
        }
    }
    let stale = stale_address(service, source).filter(|_| !findings.is_empty());
    for (process, state) in find(service, &[], source, stale.as_deref()).await.unwrap_or_default() {
        let checked = match state {
            Ok(_) => fetch_summary(process.channel).await.map(drop),
            Err(status) => Err(status),
        };
        findings.push((
            format!("the database of {name} at {}", process.address),
            checked.map_err(DatabaseFailure::from),
        ));
    }
    findings
}

/// The address of the stopped process of the data directory. Another process may have it now.
pub(super) fn stale_address(service: Identity, source: &Source) -> Option<String> {
    Addresses::read(&source.data).and_then(|it| it.service(service.name())).ok()
}

/// Whether the file is there, and no process has it open.
pub(super) async fn is_stopped(path: &Path) -> bool {
    let opened = path.to_owned();
    // A file on which the database panics is not open.
    path.exists() && !tokio::task::spawn_blocking(move || is_open(&opened)).await.unwrap_or(false)
}

/// A private copy whose pages have passed, with its folder. Opening a database changes its file, and would keep its process from starting.
pub(super) async fn checked_copy(path: &Path) -> Result<(TempDir, PathBuf), DatabaseFailure> {
    let not_copied =
        |error: std::io::Error| DatabaseFailure::Unavailable(format!("could not copy it: {error}"));
    let dir =
        tempfile::Builder::new().permissions(Permissions::from_mode(0o700)).tempdir().map_err(not_copied)?;
    let copy = dir.path().join("store.redb");
    let changed_at = || std::fs::metadata(path).and_then(|it| it.modified()).map_err(not_copied);
    let before = changed_at()?;
    if std::fs::copy(path, &copy).map_err(not_copied)? == 0 {
        return Err(DatabaseFailure::Unavailable("it is empty, and is folded at the next start".to_owned()));
    }
    if changed_at()? != before || path.with_extension("coming").exists() {
        return Err(DatabaseFailure::Unavailable("it is being written or downloaded".to_owned()));
    }
    let checked = copy.clone();
    tokio::task::spawn_blocking(move || check_file(&checked))
        .await
        .map_err(|it| DatabaseFailure::of_task(&it))??;
    Ok((dir, copy))
}
