//! The disaster rounds. Each follows a runbook in `docs/runbooks` with the commands that stand there, and ends with a call that
//! must be billed and with `trunkline verify`.
//!
//! The rounds on Kafka share a cluster, so that a later one begins with what an earlier one recovered.

mod kafka;
mod one_process;
mod stage;

use std::path::Path;
use std::time::Instant;

use serde_json::Value;
use trunkline_rig::Failure;

use self::stage::Stage;
use crate::length::Length;
use crate::taking_over::Outcome;

pub struct Round {
    pub name: &'static str,
    pub what: &'static str,
    pub length: Length,
    disaster: Disaster,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Disaster {
    Voters,
    Kafka,
    OlderKafka,
    Archive,
    DataDirectory,
    FullDisk,
}

pub const ROUNDS: [Round; 6] = [
    Round {
        name: "restore-backup",
        what: "back up during a call, lose the data directory, recover",
        length: Length::Short,
        disaster: Disaster::DataDirectory,
    },
    Round {
        name: "fill-disk",
        what: "fill the disk of an all-in-one process during two calls",
        length: Length::Long,
        disaster: Disaster::FullDisk,
    },
    Round {
        name: "lose-voters",
        what: "delete the data of all voters during a call, recover",
        length: Length::Long,
        disaster: Disaster::Voters,
    },
    Round {
        name: "lose-archive",
        what: "take the archive away, and kill -9 every process",
        length: Length::Long,
        disaster: Disaster::Archive,
    },
    Round {
        name: "older-kafka",
        what: "put an older copy of Kafka beside the archive, recover",
        length: Length::Long,
        disaster: Disaster::OlderKafka,
    },
    Round {
        name: "lose-kafka",
        what: "delete Kafka while the archive is behind, recover",
        length: Length::Long,
        disaster: Disaster::Kafka,
    },
];

impl Round {
    /// Whether one of the names on the command line chooses it.
    pub fn chosen(&self, names: &[String]) -> bool {
        names.iter().any(|name| match name.as_str() {
            // A small disk needs a mount namespace.
            "all" => self.disaster != Disaster::FullDisk,
            name => name == self.name || Length::named(name) == Some(self.length),
        })
    }
}

/// Plays the chosen rounds, and prints how each came out.
pub async fn play(names: &[String], dir: &Path, program: &Path) -> Result<Vec<Outcome>, Failure> {
    let (mut outcomes, mut on_kafka) = (Vec::new(), None);
    for round in ROUNDS.iter().filter(|it| it.chosen(names)) {
        eprintln!("chaos: {}: {}", round.name, round.what);
        let (began, disaster) = (Instant::now(), round.disaster);
        let alone = matches!(disaster, Disaster::DataDirectory | Disaster::FullDisk);
        let mut stage = match on_kafka.take() {
            Some(stage) if !alone => stage,
            _ if alone => {
                Stage::one_process(&dir.join(round.name), program, disaster == Disaster::FullDisk).await?
            }
            _ => Stage::on_kafka(&dir.join(round.name), program).await?,
        };
        let calls_before = stage.call_count;
        let played = match disaster {
            Disaster::DataDirectory => Box::pin(one_process::restore_backup(&mut stage)).await,
            Disaster::FullDisk => Box::pin(one_process::fill_disk(&mut stage)).await,
            Disaster::Voters => Box::pin(kafka::lose_voters(&mut stage)).await,
            Disaster::Archive => Box::pin(kafka::lose_archive(&mut stage)).await,
            Disaster::OlderKafka => Box::pin(kafka::older_kafka(&mut stage)).await,
            Disaster::Kafka => Box::pin(kafka::lose_kafka(&mut stage)).await,
        };
        let (figures, failed) = match played {
            Ok(figures) => (figures, Vec::new()),
            Err(failure) => (Value::Null, vec![("the runbook works", failure.to_string())]),
        };
        let (seconds, call_count) = (began.elapsed().as_secs(), stage.call_count - calls_before);
        let silence_ms_max = std::mem::take(&mut stage.silence_ms_max);
        let outcome = Outcome { name: round.name, seconds, call_count, silence_ms_max, failed, figures };
        println!("{}", outcome.json());
        on_kafka = Some(stage).filter(|_| !alone && outcome.failed.is_empty());
        outcomes.push(outcome);
    }
    Ok(outcomes)
}
