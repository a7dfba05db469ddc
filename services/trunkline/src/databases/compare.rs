//! Compares the databases of reporting and billing with the logs, each at the position that it has reached.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use trunkline_billing::BillingError;
use trunkline_invariants::{History, recount};
use trunkline_reporting::ReportingError;
use trunkline_runtime::error_chain;
use trunkline_runtime_host::database::admin::{
    DatabaseFailure, DatabaseSummary, DayDifference, fetch_summary, is_open,
};
use trunkline_runtime_log::SharedLog;

use super::processes::{DatabaseKind, find};
use crate::endpoints::Addresses;
use crate::history::Source;

/// The name and the promise of this check.
pub(crate) const NAME: &str = "stores_match_logs";
pub(crate) const PROMISE: &str =
    "the stores that reports and running invoices come from equal a recount of the logs";

/// One database as it was read.
pub(crate) struct DatabaseReading {
    kind: DatabaseKind,
    /// As `the ledger at 10.0.0.7:7405`.
    name: String,
    summary: Result<DatabaseSummary, DatabaseFailure>,
}

#[derive(Default)]
pub(crate) struct Comparison {
    /// One for each database, company and day that differ, and for each damaged database.
    pub violations: Vec<String>,
    /// Which databases were compared, why others were not, and how to rebuild those that differ.
    pub remarks: Vec<String>,
    pub uncompared_count: usize,
}

/// Reads the databases of all processes that answer, and those in the data directory that no process has open. Call it before the logs
/// are read, so that they have every record that a database has.
pub(crate) async fn read(source: &Source, log: &SharedLog) -> Vec<DatabaseReading> {
    let mut readings = Vec::new();
    for kind in [DatabaseKind::Reporting, DatabaseKind::Billing] {
        let (store, path) = (kind.store_name(), source.data.join(kind.file()));
        let opened = path.clone();
        // A file on which the database panics is not open.
        let stopped =
            path.exists() && !tokio::task::spawn_blocking(move || is_open(&opened)).await.unwrap_or(false);
        let mut stale = None;
        if stopped {
            let summary = read_file(kind, log, &path).await;
            readings.push(DatabaseReading { kind, name: format!("the {store} {}", path.display()), summary });
            // Another process may have the address of one that was killed.
            stale = Addresses::read(&source.data).and_then(|it| it.service(kind.service().name())).ok();
        }
        // An exported copy of the logs names no process.
        let processes = find(kind, &[], source, stale.as_deref()).await.unwrap_or_default();
        if processes.is_empty() && !stopped {
            readings.push(DatabaseReading {
                kind,
                name: format!("the {store}"),
                summary: Err(DatabaseFailure::Unavailable("none was found".to_owned())),
            });
        }
        for (process, state) in processes {
            let summary = match state {
                Ok(_) => fetch_summary(process.channel).await,
                Err(status) => Err(status),
            };
            let summary = summary.map_err(DatabaseFailure::from);
            readings.push(DatabaseReading {
                kind,
                name: format!("the {store} at {}", process.address),
                summary,
            });
        }
    }
    readings
}

/// Reads a private copy: opening a database changes its file, and would keep its process from starting.
async fn read_file(
    kind: DatabaseKind,
    log: &SharedLog,
    path: &Path,
) -> Result<DatabaseSummary, DatabaseFailure> {
    let not_copied =
        |error: std::io::Error| DatabaseFailure::Unavailable(format!("could not copy it: {error}"));
    let dir =
        tempfile::Builder::new().permissions(Permissions::from_mode(0o700)).tempdir().map_err(not_copied)?;
    let copy = dir.path().join("store.redb");
    let changed_at = || std::fs::metadata(path).and_then(|it| it.modified()).map_err(not_copied);
    let before = changed_at()?;
    std::fs::copy(path, &copy).map_err(not_copied)?;
    if changed_at()? != before || path.with_extension("coming").exists() {
        return Err(DatabaseFailure::Unavailable("it is being written or downloaded".to_owned()));
    }
    let summary = match kind {
        DatabaseKind::Reporting => {
            trunkline_reporting::summary_of_file(log, &copy).await.map_err(|error| match error {
                ReportingError::Store(error) => error.into(),
                ReportingError::Task(error) => DatabaseFailure::of_task(&error),
                error => DatabaseFailure::Unavailable(error_chain(&error)),
            })
        }
        DatabaseKind::Billing => {
            trunkline_billing::offline::summary_of_file(log, &copy).await.map_err(|error| match error {
                BillingError::Store(error) => error.into(),
                BillingError::Task(error) => DatabaseFailure::of_task(&error),
                error => DatabaseFailure::Unavailable(error_chain(&error)),
            })
        }
    };
    let ahead = "it has records that the logs lack, and is set aside at the next start";
    summary?.ok_or_else(|| DatabaseFailure::Unavailable(ahead.to_owned()))
}

pub(crate) fn compare(readings: Vec<DatabaseReading>, history: &History, source: &Source) -> Comparison {
    let mut comparison = Comparison::default();
    for DatabaseReading { kind, name, summary } in readings {
        let found: Result<Vec<String>, String> = match summary {
            Ok(summary) => differences(kind, &summary, history).map(|it| it.iter().map(describe).collect()),
            Err(DatabaseFailure::Damaged(reason)) => Ok(vec![format!("it is damaged: {reason}")]),
            Err(DatabaseFailure::Unavailable(reason)) => Err(reason),
        };
        let remark = match found {
            Err(reason) => {
                comparison.uncompared_count += 1;
                format!("{name} was not compared: {reason}")
            }
            Ok(found) if found.is_empty() => format!("{name} agrees with the logs"),
            Ok(found) => {
                comparison.violations.extend(found.iter().map(|it| format!("{NAME}: {name}: {it}")));
                let config = source.config.as_ref().map(|it| format!(" --config {}", it.display()));
                format!(
                    "{name} differs from the logs. While the cluster runs, rebuild it with `trunkline rebuild {} --data {}{}`. \
                     Do not delete its file: a copy from the archive may have the same damage.",
                    kind.service().name(),
                    source.data.display(),
                    config.unwrap_or_default(),
                )
            }
        };
        comparison.remarks.push(remark);
    }
    comparison
}

fn differences(
    kind: DatabaseKind,
    stored: &DatabaseSummary,
    history: &History,
) -> Result<Vec<DayDifference>, String> {
    if !recount::is_determined(history, &stored.read) {
        return Err("it was read in the middle of a change; verify again".to_owned());
    }
    let mut logged = DatabaseSummary::default();
    match kind {
        DatabaseKind::Reporting => {
            recount::reports(history, &stored.read, |company, at, sums| logged.add(company, at, sums))
        }
        DatabaseKind::Billing => {
            recount::ledger(history, &stored.read, |company, at, sums| logged.add(company, at, sums))
        }
    }
    Ok(stored.differences(&logged))
}

fn describe(it: &DayDifference) -> String {
    let company = if it.company_id.is_empty() { "no company" } else { &it.company_id };
    let day = jiff::Timestamp::from_millisecond(it.day.0).unwrap_or_default().strftime("%F");
    let figures =
        it.figures.iter().map(|(name, stored, logged)| format!("{name} is {stored}, in the logs {logged}"));
    format!("{company} on {day} (UTC): {}", figures.collect::<Vec<_>>().join("; "))
}
