//! `trunkline doctor`: says which part of a cluster's data is lost or away, and which commands bring it back.

mod advice;
mod examine;
mod findings;

use std::path::Path;

use clap::Args;
use trunkline_runtime::command::Failure;
use trunkline_runtime::table;
use trunkline_runtime_log::settings::LogKind;

use self::examine::Examination;
use self::findings::Verdict;
pub use self::findings::{ClusterState, Readiness, VoterState};
use crate::ClusterArgs;
use crate::stores::Stores;

#[derive(Args)]
pub struct DoctorArgs {
    #[command(flatten)]
    cluster: ClusterArgs,
}

/// `ask` gets the data directory, the file of settings and the kind of the log.
pub async fn run(
    DoctorArgs { cluster }: DoctorArgs,
    ask: impl AsyncFnOnce(&Path, Option<&Path>, LogKind) -> ClusterState,
) -> Result<(), Failure> {
    let (settings, mut rest) = cluster.read()?;
    let stores = Stores::of(&mut rest, settings.log.kind, &cluster.data)?;
    let examination = Examination { settings: &settings, stores: &stores, data: &cluster.data };
    let ask = async || ask(&cluster.data, cluster.config.as_deref(), settings.log.kind).await;
    let found = Box::pin(examination.run(ask)).await?;

    let rows = found.rows();
    let cells = rows.iter().map(|(part, verdict, text)| {
        let verdict = match verdict {
            Verdict::Sound => "ok",
            Verdict::NotChecked => "unknown",
            Verdict::Fault => "FAULT",
        };
        vec![(*part).to_owned(), verdict.to_owned(), text.clone()]
    });
    print!("{}", table::render(&["part", "state", ""], &Vec::from_iter(cells)));
    let flags = flags(&cluster);
    for (number, step) in (1..).zip(advice::steps(&found)) {
        println!("\n{number}. {}", step.text);
        step.command.iter().for_each(|command| println!("   trunkline {command}{flags}"));
    }
    let faulty: Vec<&str> = rows.iter().filter(|it| it.1 == Verdict::Fault).map(|it| it.0).collect();
    if faulty.is_empty() {
        Ok(())
    } else {
        Err(Failure::world(format!("found a fault of: {}", faulty.join(", "))))
    }
}

/// The options that name the cluster's settings, to be pasted into a shell. The output may be pasted into a ticket too, so it has no secret.
fn flags(ClusterArgs { data, config, settings }: &ClusterArgs) -> String {
    let paths = [("--data", Some(data)), ("--config", config.as_ref())];
    let paths = paths.into_iter().filter_map(|(flag, path)| Some((flag, path?.display().to_string())));
    let shown = |setting: &String| match setting.split_once('=') {
        Some((key, _)) if ["secret", "password", "token"].iter().any(|it| key.contains(it)) => {
            format!("{key}=SECRET")
        }
        _ => setting.clone(),
    };
    let all = paths.chain(settings.iter().map(|it| ("--set", shown(it))));
    all.map(|(flag, value)| match value.chars().all(|it| it.is_alphanumeric() || "/.:=_-,@+".contains(it)) {
        true => format!(" {flag} {value}"),
        false => format!(" {flag} '{}'", value.replace('\'', r"'\''")),
    })
    .collect()
}
