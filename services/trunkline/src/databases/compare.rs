//! Compares the databases of reporting and billing with the logs, each at the position that it has reached.

use std::path::Path;

use trunkline_billing::BillingError;
use trunkline_invariants::recount;
use trunkline_reporting::ReportingError;
use trunkline_runtime::error_chain;
use trunkline_runtime_host::database::admin::{
    DatabaseFailure, DatabaseSummary, DayDifference, fetch_summary,
};
use trunkline_runtime_log::SharedLog;

use super::integrity::{checked_copy, is_stopped, stale_address};
use super::processes::{DatabaseKind, find};
use crate::Failure;
use crate::history::Source;
use crate::log_stream::LogStream;

/// The name and the promise of this check.
pub(crate) const NAME: &str = "stores_match_logs";
pub(crate) const PROMISE: &str = "the stores that reports and running invoices come from equal a recount of the logs, and no database is damaged";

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

impl Comparison {
    pub(super) fn skip(&mut self, name: &str, reason: &str) {
        self.uncompared_count += 1;
        self.remarks.push(format!("{name} was not compared: {reason}"));
    }
}

/// Reads the databases of all processes that answer, and those in the data directory that no process has open. Call it before the logs
/// are read, so that they have every record that a database has.
pub(crate) async fn read(source: &Source, log: &SharedLog) -> Vec<DatabaseReading> {
    let mut readings = Vec::new();
    for kind in [DatabaseKind::Reporting, DatabaseKind::Billing] {
        let (store, files) = (kind.store_name(), kind.files(&source.data, log.cell_count()));
        let mut stopped = !files.is_empty();
        for path in files {
            if !is_stopped(&path).await {
                stopped = false;
                continue;
            }
            let summary = read_file(kind, log, &path).await;
            readings.push(DatabaseReading { kind, name: format!("the {store} {}", path.display()), summary });
        }
        let stale = stale_address(kind.service(), source).filter(|_| stopped);
        // An exported copy of the logs names no process.
        let processes = find(kind.service(), &[], source, stale.as_deref()).await.unwrap_or_default();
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

async fn read_file(
    kind: DatabaseKind,
    log: &SharedLog,
    path: &Path,
) -> Result<DatabaseSummary, DatabaseFailure> {
    let (_dir, copy) = checked_copy(path).await?;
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

pub(crate) async fn compare(
    readings: Vec<DatabaseReading>,
    stream: &LogStream,
    source: &Source,
) -> Result<Comparison, Failure> {
    let mut comparison = Comparison::default();
    for DatabaseReading { kind, name, summary } in readings {
        let found: Result<Vec<String>, String> = match summary {
            Ok(summary) => match differences(kind, summary, stream).await? {
                Some(differences) => Ok(differences.iter().map(describe).collect()),
                None => Err("it was read in the middle of a change; verify again".to_owned()),
            },
            Err(DatabaseFailure::Damaged(reason)) => Ok(vec![format!("it is damaged: {reason}")]),
            Err(DatabaseFailure::Unavailable(reason)) => Err(reason),
        };
        let remark = match found {
            Err(reason) => {
                comparison.skip(&name, &reason);
                continue;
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
    Ok(comparison)
}

/// `None` if it is not known which records the database has.
async fn differences(
    kind: DatabaseKind,
    stored: DatabaseSummary,
    stream: &LogStream,
) -> Result<Option<Vec<DayDifference>>, Failure> {
    stream
        .read(move |logs, scratch| {
            let mut logged = DatabaseSummary::default();
            let add = |company: &str, at, sums: &[_]| logged.add(company, at, sums);
            let determined = match kind {
                DatabaseKind::Reporting => {
                    recount::reports(logs, &stored.read, scratch, add).map(|()| true)?
                }
                DatabaseKind::Billing => recount::ledger(logs, &stored.read, scratch, add)?,
            };
            Ok(determined.then(|| stored.differences(&logged)))
        })
        .await
}

fn describe(it: &DayDifference) -> String {
    let company = if it.company_id.is_empty() { "no company" } else { &it.company_id };
    let day = jiff::Timestamp::from_millisecond(it.day.0).unwrap_or_default().strftime("%F");
    let figures =
        it.figures.iter().map(|(name, stored, logged)| format!("{name} is {stored}, in the logs {logged}"));
    format!("{company} on {day} (UTC): {}", figures.collect::<Vec<_>>().join("; "))
}
