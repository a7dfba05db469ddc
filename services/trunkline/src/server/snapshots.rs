//! Keeps the snapshots from which processes start: the process that archives folds what came since the last ones.

use std::time::Duration;

use clap::Args;
use trunkline_media::{KnownAgents, KnownContacts};
use trunkline_model::vocabulary::Cell;
use trunkline_routing::RecoveredRouter;
use trunkline_runtime_host::snapshots::{DirectoryRecords, Fold, extend};
use trunkline_runtime_host::sources::Marks;
use trunkline_runtime_log::SharedLog;

use crate::{Failure, history, table};

/// Between two looks at how far the logs are.
const LOOK: Duration = Duration::from_secs(5);

#[derive(Args)]
pub(crate) struct SnapshotArgs {
    #[command(flatten)]
    source: history::Source,
}

/// Takes a snapshot of every state that this program folds, and says what it read.
pub(crate) async fn run(args: SnapshotArgs) -> Result<(), Failure> {
    let log = args.source.open().await?;
    if log.snapshots().is_none() {
        return Err(Failure::usage(
            "snapshots are kept beside the archive, and `log.archive` names none".to_owned(),
        ));
    }
    let mut taken = SnapshotProgress::default();
    let mut rows = Vec::new();
    for (name, outcome) in taken.round(&log, 1).await {
        let count = outcome.map_err(|reason| Failure::world(format!("snapshot {name}: {reason}")))?;
        rows.push(vec![name, count.unwrap_or(0).to_string()]);
    }
    print!("{}", table::render(&["snapshot", "records read"], &rows));
    Ok(())
}

/// Takes snapshots whenever the logs have `count` new records; never ends. What goes wrong is logged when it begins.
pub(crate) async fn keep(log: &SharedLog, count: u64) -> ! {
    let mut taken = SnapshotProgress::default();
    let mut failing = None;
    loop {
        let outcomes = taken.round(log, count).await;
        let failed = outcomes.into_iter().find_map(|(name, outcome)| Some((name, outcome.err()?)));
        if let Some((name, reason)) = failed.as_ref().filter(|_| failed != failing) {
            tracing::warn!(name, reason, "a snapshot could not be taken; later starts take longer");
        }
        failing = failed;
        tokio::time::sleep(LOOK).await;
    }
}

/// How far the last snapshots came.
#[derive(Default)]
struct SnapshotProgress {
    directory: Option<Marks>,
    agents: Option<Marks>,
    cells: Vec<[Option<Marks>; 2]>,
}

type Outcome = (String, Result<Option<u64>, String>);

impl SnapshotProgress {
    /// Takes every snapshot that is due; one after the other, so that one state at a time is in memory.
    async fn round(&mut self, log: &SharedLog, count: u64) -> Vec<Outcome> {
        self.cells.resize_with(log.cell_count() as usize, Default::default);
        let mut outcomes = vec![one::<KnownAgents>(log, Cell(0), &mut self.agents, count).await];
        for (cell, [routing, contacts]) in (0..).map(Cell).zip(&mut self.cells) {
            outcomes.push(one::<RecoveredRouter>(log, cell, routing, count).await);
            outcomes.push(one::<KnownContacts>(log, cell, contacts, count).await);
        }
        outcomes.push(one::<DirectoryRecords>(log, Cell(0), &mut self.directory, count).await);
        outcomes
    }
}

async fn one<F: Fold>(log: &SharedLog, cell: Cell, taken: &mut Option<Marks>, count: u64) -> Outcome {
    (format!("{}/{cell}", F::NAME), extend::<F>(log, cell, taken, count).await)
}
