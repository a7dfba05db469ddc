//! Folds a cell's logs into its rows, which are in a redb file.

use std::time::Duration;

use trunkline_channels_rules::{RowsMut, fold_agents, fold_contacts, fold_threads};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::host::rows::{CellError, RowFollower};
use trunkline_runtime::host::sources::Input;

use crate::context::Context;

/// The version of the rows. It is part of the file's name, so a program of another version folds its own file.
const VERSION: u32 = 1;

/// Opens the rows and folds the logs to their ends.
pub(crate) async fn begin(context: &Context, cell: Cell) -> Result<RowFollower, CellError> {
    let path = context.platform.data_dir.join("channels").join(format!("index-{cell}.v{VERSION}.redb"));
    let partitions = [LogName::Threads, LogName::Contacts, LogName::Agents].map(|name| (name, cell));
    let follower =
        RowFollower::begin(&context.platform.log, &partitions, path, context.config.cache_bytes, fold)
            .await?;
    // An owner without the configuration would take every inbox and queue for unknown.
    while !context.directory_health.is_ready() {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    Ok(follower)
}

/// Folds one record.
pub(crate) fn fold(rows: &mut dyn RowsMut, input: &Input) {
    match input {
        Input::Threads(_, record) => record.outcome.facts.iter().for_each(|it| fold_threads(rows, it)),
        Input::Contacts(_, record) => fold_contacts(rows, &record.outcome.facts),
        Input::Agents(_, record) => record.outcome.facts.iter().for_each(|it| fold_agents(rows, &it.fact)),
        // No other log is read.
        _ => {}
    }
}
