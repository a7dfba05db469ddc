//! `trunkline verify`: checks the promises over the logs, and the served stores against them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::log_stream::LogStream;
use clap::Args;
use trunkline_invariants::{INVARIANTS, RecoveryBoundary, verify};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime_log::history::{Recovery, recoveries};

use super::repair;
use crate::databases::{compare, integrity};
use crate::{Failure, history, table};

#[derive(Args)]
pub(crate) struct VerifyArgs {
    /// Print JSON instead of a table.
    #[arg(long)]
    json: bool,
    /// Also fail when a database could not be checked.
    #[arg(long)]
    require_stores: bool,
    /// Acknowledge the violations that the logs have now, so that they fail no later check. The journal keeps them.
    #[arg(long)]
    acknowledge: bool,
    /// Repair the contacts that lack their arrival, so that lists and reports have them, and then check.
    #[arg(long)]
    repair: bool,
    #[command(flatten)]
    source: history::Source,
}

pub(crate) async fn run(args: VerifyArgs) -> Result<(), Failure> {
    let log = args.source.open().await?;
    trunkline_backup::check_recovered(&args.source.log_settings()?, &args.source.data).await?;
    let recoveries = recoveries(&log).await.map_err(|error| Failure::world(error.to_string()))?;
    let cuts: Vec<RecoveryBoundary> = recoveries.iter().map(|it| cut(it, log.cell_count())).collect();
    if args.repair {
        let count = Box::pin(repair::run(&log, &scratch_folder(&args.source.data), cuts.clone())).await?;
        eprintln!("repaired: {count} contact(s)");
    }
    let stores = compare::read(&args.source, &log).await;
    let stream = LogStream::open(&log, &scratch_folder(&args.source.data)).await?;
    let mut rows = Vec::new();
    let mut checks = Vec::new();
    let mut violations = Vec::new();
    let findings = stream.read(move |logs, scratch| verify(logs, INVARIANTS, &cuts, scratch)).await?;
    let losses: Vec<_> = recoveries.iter().map(|it| &it.history_id).zip(&findings.explained).collect();
    let mut explained = Vec::new();
    let mut note = |name: &str, promise: &str, found: Vec<String>| {
        rows.push(vec![name.to_owned(), found.len().to_string(), promise.to_owned()]);
        checks.push(serde_json::json!({"invariant": name, "violations": &found}));
        violations.extend(found);
    };
    let mut by_invariant = Vec::new();
    for invariant in INVARIANTS {
        let mut found = Vec::new();
        for violation in findings.violations.iter().filter(|it| it.invariant == invariant.name) {
            match losses.iter().find(|(_, lost)| lost.covers(violation)) {
                Some((history_id, _)) => {
                    explained.push(format!("explained by recovery {history_id}: {violation}"))
                }
                None => found.push(violation.to_string()),
            }
        }
        by_invariant.push(found);
    }
    let (settings, found) =
        ((args.source.data.as_path(), args.source.config.as_deref()), by_invariant.concat());
    let acknowledged =
        match Box::pin(trunkline_backup::acknowledged(settings, &log, &found, args.acknowledge)).await {
            Err(failure) if !args.acknowledge => {
                eprintln!("trunkline: could not read which violations are acknowledged: {}", failure.message);
                BTreeSet::new()
            }
            known => known?,
        };
    for (invariant, mut found) in INVARIANTS.iter().zip(by_invariant) {
        found.retain(|it| !acknowledged.contains(it));
        note(invariant.name, invariant.promise, found);
    }
    let mut stores = compare::compare(stores, &stream, &args.source).await?;
    Box::pin(integrity::check(&args.source, &log, &mut stores)).await;
    note(compare::NAME, compare::PROMISE, stores.violations);
    if args.json {
        println!(
            "{}",
            serde_json::json!({"violation_count": violations.len(), "checks": checks, "explained": explained, "acknowledged": acknowledged, "stores": stores.remarks, "remarks": findings.remarks})
        );
    } else {
        print!("{}", table::render(&["invariant", "violations", "promise"], &rows));
        explained
            .iter()
            .chain(&violations)
            .chain(&findings.remarks)
            .chain(&stores.remarks)
            .for_each(|line| println!("{line}"));
        if !acknowledged.is_empty() {
            println!("acknowledged: {} violation(s), which --json lists", acknowledged.len());
        }
    }
    if !violations.is_empty() && !repair::repairable(&findings).is_empty() {
        eprintln!("trunkline: some contacts lack their arrival; `trunkline verify --repair` adds it");
    }
    match violations.len() {
        0 if args.require_stores && stores.uncompared_count > 0 => {
            Err(Failure::world(format!("{} store(s) could not be compared", stores.uncompared_count)))
        }
        0 => Ok(()),
        count => Err(Failure::world(format!("{count} violation(s) of the promises"))),
    }
}

/// The system's temporary folder. Where that is read-only, as in a service's pod, it is the data directory.
fn scratch_folder(data: &Path) -> PathBuf {
    let is_usable = |folder: &Path| tempfile::tempfile_in(folder).is_ok();
    let temporary = std::env::temp_dir();
    if !is_usable(&temporary) && is_usable(data) { data.to_owned() } else { temporary }
}

pub(crate) fn cut(recovery: &Recovery, cell_count: u32) -> RecoveryBoundary {
    let partitions =
        LogName::ALL.into_iter().flat_map(|log| (0..cell_count).map(move |cell| (log, Cell(cell))));
    RecoveryBoundary {
        kept_counts: partitions.map(|(log, cell)| ((log, cell), recovery.kept_count(log, cell))).collect(),
        skipped_numbers: recovery.skipped_numbers.clone(),
    }
}
