//! The disaster rounds. Each follows a runbook in `docs/runbooks` with the commands that stand there, and ends with a call that
//! must be billed and with `trunkline verify`. The rounds of [`owners`], [`cells`] and [`media_pools`] need no runbook: the services recover by themselves.
//!
//! The rounds on Kafka share a cluster, so that a later one begins with what an earlier one recovered. Those that need a key
//! store share another.

mod cells;
mod kafka;
mod key_store;
mod media_pools;
mod one_process;
mod owners;
mod stage;
mod upgrade;
mod workloads;

use std::path::Path;
use std::time::Instant;

use serde_json::Value;
use trunkline_rig::Failure;

use self::stage::Stage;
use self::workloads::{Evaluations, Leads, Messages, Shifts};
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
    KeyStore,
    Quality,
    Workforce,
    Dialler,
    Channels,
    Cells,
    MediaPools,
    Upgrade,
}

impl Disaster {
    fn needs_key_store(self) -> bool {
        matches!(self, Self::KeyStore | Self::Quality | Self::Workforce | Self::Dialler | Self::Channels)
    }

    async fn play(self, stage: &mut Stage, program: &Path) -> Result<Value, Failure> {
        match self {
            Self::Upgrade => Box::pin(upgrade::play(stage, program)).await,
            Self::DataDirectory => Box::pin(one_process::restore_backup(stage)).await,
            Self::FullDisk => Box::pin(one_process::fill_disk(stage)).await,
            Self::Voters => Box::pin(kafka::lose_voters(stage)).await,
            Self::Archive => Box::pin(kafka::lose_archive(stage)).await,
            Self::OlderKafka => Box::pin(kafka::older_kafka(stage)).await,
            Self::Kafka => Box::pin(kafka::lose_kafka(stage)).await,
            Self::KeyStore => Box::pin(key_store::lose_key_store(stage)).await,
            Self::Quality => {
                let evaluations = Box::pin(Evaluations::start(stage)).await?;
                Box::pin(owners::play(stage, evaluations)).await
            }
            Self::Workforce => Box::pin(owners::play(stage, Shifts::from_next_week())).await,
            Self::Dialler => {
                let leads = Leads::start(stage).await?;
                Box::pin(owners::play(stage, leads)).await
            }
            Self::Cells => Box::pin(cells::kill_each_process(stage)).await,
            Self::MediaPools => Box::pin(media_pools::kill_nodes(stage)).await,
            Self::Channels => Box::pin(owners::play(stage, Messages::default())).await,
        }
    }
}

/// `break-channels` is the last, because it leaves a contact open.
pub const ROUNDS: [Round; 14] = [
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
        name: "kill-each-of-four",
        what: "kill -9 each of four processes of routing, billing and reporting while eight cells take calls",
        length: Length::Long,
        disaster: Disaster::Cells,
    },
    Round {
        name: "kill-pooled-media",
        what: "split the media nodes into two pools, and kill -9 three of them during calls",
        length: Length::Extended,
        disaster: Disaster::MediaPools,
    },
    Round {
        name: "upgrade",
        what: "replace every process of an earlier release while three cells take calls",
        length: Length::Long,
        disaster: Disaster::Upgrade,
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
    Round {
        name: "lose-key-store",
        what: "empty the key store during a call, recover it alone",
        length: Length::Long,
        disaster: Disaster::KeyStore,
    },
    Round {
        name: "break-quality",
        what: "kill -9, pause and wipe the owner of quality while calls are evaluated",
        length: Length::Long,
        disaster: Disaster::Quality,
    },
    Round {
        name: "break-workforce",
        what: "kill -9, pause and wipe the owner of workforce while shifts are planned",
        length: Length::Long,
        disaster: Disaster::Workforce,
    },
    Round {
        name: "break-dialler",
        what: "kill -9, pause and wipe the owner of the dialler while leads are added and called",
        length: Length::Long,
        disaster: Disaster::Dialler,
    },
    Round {
        name: "break-channels",
        what: "kill -9, pause and wipe the owner of channels while a customer writes",
        length: Length::Long,
        disaster: Disaster::Channels,
    },
];

impl Round {
    /// Whether one of the names on the command line chooses it.
    pub fn chosen(&self, names: &[String]) -> bool {
        names.iter().any(|name| match name.as_str() {
            // A small disk needs a mount namespace, and an upgrade an earlier release.
            "all" => !matches!(self.disaster, Disaster::FullDisk | Disaster::Upgrade),
            name => name == self.name || Length::named(name) == Some(self.length),
        })
    }
}

/// Plays the chosen rounds, and prints how each came out.
pub async fn play(names: &[String], dir: &Path, program: &Path) -> Result<Vec<Outcome>, Failure> {
    let (mut outcomes, mut on_kafka) = (Vec::new(), None::<Stage>);
    for round in ROUNDS.iter().filter(|it| it.chosen(names)) {
        eprintln!("chaos: {}: {}", round.name, round.what);
        let (began, disaster) = (Instant::now(), round.disaster);
        let alone = matches!(
            disaster,
            Disaster::DataDirectory
                | Disaster::FullDisk
                | Disaster::Cells
                | Disaster::MediaPools
                | Disaster::Upgrade
        );
        let mut stage = match on_kafka.take().filter(|it| it.carrier.is_some() == disaster.needs_key_store())
        {
            Some(stage) if !alone => stage,
            _ if disaster == Disaster::Cells => {
                Box::pin(Stage::with_processes(&dir.join(round.name), program, cells::PROCESS_COUNT, 1))
                    .await?
            }
            _ if disaster == Disaster::MediaPools => {
                Box::pin(Stage::with_processes(&dir.join(round.name), program, 1, media_pools::NODE_COUNT))
                    .await?
            }
            _ if disaster == Disaster::Upgrade => Box::pin(upgrade::stage(&dir.join(round.name))).await?,
            _ if alone => {
                Stage::one_process(&dir.join(round.name), program, disaster == Disaster::FullDisk).await?
            }
            _ if disaster.needs_key_store() => {
                Box::pin(Stage::with_stores(&dir.join(round.name), program)).await?
            }
            _ => Stage::on_kafka(&dir.join(round.name), program).await?,
        };
        let calls_before = stage.call_count;
        let (figures, failed) = match disaster.play(&mut stage, program).await {
            Ok(figures) => (figures, Vec::new()),
            Err(failure) => (Value::Null, vec![("the cluster recovers", failure.to_string())]),
        };
        let (seconds, call_count) = (began.elapsed().as_secs(), stage.call_count - calls_before);
        let silence_ms_max = std::mem::take(&mut stage.silence_ms_max);
        let outcome = Outcome { name: round.name, seconds, call_count, silence_ms_max, failed, figures };
        println!("{}", outcome.json());
        on_kafka = (!alone && outcome.failed.is_empty()).then_some(stage);
        outcomes.push(outcome);
    }
    Ok(outcomes)
}
