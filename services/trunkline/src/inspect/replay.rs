//! `trunkline replay`: folds the logs from the start and prints counts and state hashes.

use clap::Args;
use trunkline_billing_rules::Ledger;
use trunkline_directory_rules::Directory;
use trunkline_model::kernel::Projection;
use trunkline_reporting_rules::{Definitions, Reporting, hash_of_cells};

use crate::{Failure, history, table};

#[derive(Args)]
pub(crate) struct ReplayArgs {
    /// Print JSON instead of a table.
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    source: history::Source,
}

pub(crate) async fn run(args: ReplayArgs) -> Result<(), Failure> {
    let log = args.source.open().await?;
    let logs = history::read(&log).await?;
    let mut directory = Directory::default();
    let mut definitions = Definitions::default();
    let mut cells = vec![Reporting::default(); log.cell_count() as usize];
    let mut ledger = Ledger::default();
    let (mut directory_count, mut reporting_count, mut billing_count) = (0_u64, 0_u64, 0_u64);
    for (_, record) in &logs.directory {
        for fact in &record.outcome.facts {
            directory.fold(fact);
            definitions.fold(fact);
            directory_count += 1;
            reporting_count += 1;
        }
    }
    for (cell, record) in &logs.contacts {
        for fact in &record.outcome.facts {
            cells[cell.0 as usize].fold_contact(fact);
            reporting_count += 1;
        }
    }
    for (cell, record) in &logs.agents {
        cells[cell.0 as usize].fold_agents(&record.outcome);
        reporting_count += record.outcome.facts.len() as u64;
    }
    for (_, record) in &logs.billing {
        for fact in &record.outcome.facts {
            ledger.fold(fact);
            billing_count += 1;
        }
    }
    let reporting = hash_of_cells(cells.iter().map(|it| it.state_hash_with(&definitions)));
    let folds = [
        ("directory", directory_count, directory.state_hash().to_string()),
        ("reporting", reporting_count, reporting.map(|it| it.to_string()).unwrap_or_default()),
        ("billing", billing_count, ledger.state_hash().to_string()),
    ];
    if args.json {
        let list: Vec<_> = folds
            .iter()
            .map(|(fold, facts, hash)| serde_json::json!({"fold": fold, "facts": facts, "state_hash": hash}))
            .collect();
        println!("{}", serde_json::json!({"folds": list}));
    } else {
        let rows: Vec<Vec<String>> = folds
            .iter()
            .map(|(fold, facts, hash)| vec![(*fold).to_owned(), facts.to_string(), hash.clone()])
            .collect();
        print!("{}", table::render(&["fold", "facts", "state hash"], &rows));
    }
    Ok(())
}
