//! `trunkline doctor`: says which part of a cluster's data is lost or away, and which commands bring it back.

mod advice;
mod examine;
mod findings;

use std::path::Path;

use clap::Args;
use trunkline_runtime::command::Failure;
use trunkline_runtime::table;

use self::examine::Examination;
pub use self::findings::VoterState;
use crate::ClusterArgs;
use crate::stores::Stores;

#[derive(Args)]
pub struct DoctorArgs {
    #[command(flatten)]
    cluster: ClusterArgs,
}

/// `ask_voters` gets the data directory and the file of settings.
pub async fn run(
    DoctorArgs { cluster }: DoctorArgs,
    ask_voters: impl AsyncFnOnce(&Path, Option<&Path>) -> VoterState,
) -> Result<(), Failure> {
    let (settings, mut rest) = cluster.read()?;
    let stores = Stores::of(&mut rest, settings.log.kind, &cluster.data)?;
    let examination = Examination { settings: &settings, stores: &stores, data: &cluster.data };
    let found =
        Box::pin(examination.run(async || ask_voters(&cluster.data, cluster.config.as_deref()).await))
            .await?;

    let rows = found.rows();
    let cells = rows.iter().map(|(part, text, is_fault)| {
        vec![(*part).to_owned(), if *is_fault { "FAULT" } else { "ok" }.to_owned(), text.clone()]
    });
    print!("{}", table::render(&["part", "state", ""], &Vec::from_iter(cells)));
    let flags = flags(&cluster);
    for (number, step) in (1..).zip(advice::steps(&found)) {
        println!("\n{number}. {}", step.text);
        step.command.iter().for_each(|command| println!("   trunkline {command}{flags}"));
    }
    let faulty: Vec<&str> = rows.iter().filter(|it| it.2).map(|it| it.0).collect();
    if faulty.is_empty() {
        Ok(())
    } else {
        Err(Failure::world(format!("found a fault of: {}", faulty.join(", "))))
    }
}

/// The options that name the cluster's settings, to be pasted into a shell.
fn flags(ClusterArgs { data, config, settings }: &ClusterArgs) -> String {
    let paths = [("--data", Some(data)), ("--config", config.as_ref())];
    let paths = paths.into_iter().filter_map(|(flag, path)| Some((flag, path?.display().to_string())));
    let all = paths.chain(settings.iter().map(|it| ("--set", it.clone())));
    all.map(|(flag, value)| match value.chars().all(|it| it.is_alphanumeric() || "/.:=_-,@+".contains(it)) {
        true => format!(" {flag} {value}"),
        false => format!(" {flag} '{}'", value.replace('\'', r"'\''")),
    })
    .collect()
}
