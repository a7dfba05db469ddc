//! Records and judges many histories, and gives one verdict.

use std::path::{Path, PathBuf};
use std::time::Instant;

use serde_json::{Value, json};
use trunkline_rig::{Cluster, Failure, Place, machine};

use crate::check::{CONFIGURATION_COUNT_MAX, Verdict, check};
use crate::explain::line;
use crate::faults::VOTER_COUNT;
use crate::history::OperationResult;
use crate::model::{AgentState, HISTORY_LEN_MAX, Op, Reply};
use crate::order::contradiction;
use crate::plant::PlantedFault;
use crate::record::{Recorded, Shape, record};

/// The minimum percentage of answered operations: unanswered ones can always be ordered.
const ANSWERED_PERCENT_MIN: u64 = 80;

/// Snapshots are made far more often than usual, so that restarted voters recover from one.
const SETTINGS: &[&str] =
    &["agent_state.snapshot_every=500", "agent_state.log_keep=300", "agent_state.wal_segment_bytes=131072"];

#[derive(Debug, Clone)]
pub struct Suite {
    pub histories: u32,
    pub shape: Shape,
    /// Where voters keep data and logs; emptied first. Histories that do not pass are kept there.
    pub dir: PathBuf,
    /// The `trunkline` program.
    pub program: PathBuf,
    /// The fault to plant in each history, to test the checker.
    pub plant: Option<PlantedFault>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Judgement {
    Passed {
        visited: usize,
    },
    /// The history is not linearizable; holds the explanation.
    Failed(String),
    /// The check was inconclusive. This is not a pass.
    Unknown(String),
}

impl Judgement {
    fn word(&self) -> &'static str {
        match self {
            Self::Passed { .. } => "linearizable",
            Self::Failed(_) => "violation",
            Self::Unknown(_) => "unknown",
        }
    }
}

/// Judges a history by its operations alone.
pub fn judge(history: &[Op]) -> Judgement {
    match check::<AgentState>(history, CONFIGURATION_COUNT_MAX) {
        Verdict::Violation(misfit) => Judgement::Failed(misfit.to_string()),
        Verdict::Unknown { key, visited } => {
            Judgement::Unknown(format!("the search for {key} was given up after {visited} configurations"))
        }
        Verdict::Linearizable { visited } => match contradiction(history) {
            None => Judgement::Passed { visited },
            Some(it) => {
                let told = |place: usize| {
                    let operation = &history[place];
                    format!("{} at {:?}", line::<AgentState>(operation), operation.index)
                };
                let (earlier, later) = (told(it.earlier), told(it.later));
                Judgement::Failed(format!("indexes contradict real time:\n  first {earlier}\n  then {later}"))
            }
        },
    }
}

impl Suite {
    /// Records and checks all histories on one group, calling `each` for every one. Returns how many passed.
    ///
    /// # Errors
    /// When the group does not serve, or a reply is invalid.
    pub async fn run(&self, mut each: impl FnMut(&Value, &Judgement, &[Op])) -> Result<u32, Failure> {
        let dir = self.dir.join("voters");
        if dir.exists() {
            std::fs::remove_dir_all(&dir)?;
        }
        let places = vec![Place::default(); VOTER_COUNT];
        let group = Cluster::voters(&dir, &self.program, places, SETTINGS).await?;
        let mut passed = 0;
        for number in 0..self.histories {
            let mut recorded = record(&group, number, self.shape).await?;
            if let Some(plant) = self.plant
                && plant.put(&mut recorded.history).is_none()
            {
                return Err(Failure::new(format!("history {number} has no room for a {plant}")));
            }
            let began = Instant::now();
            let history = recorded.history;
            let (history, mut judgement) = tokio::task::spawn_blocking(move || {
                let judgement = judge(&history);
                (history, judgement)
            })
            .await
            .map_err(Failure::new)?;
            let recorded = Recorded { history, ..recorded };
            if let (Judgement::Passed { .. }, Some(why)) = (&judgement, unfit(&recorded)) {
                judgement = Judgement::Unknown(why);
            }
            let mut told = said(number, &recorded, &judgement);
            told["checked_ms"] = json!(u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX));
            match &judgement {
                Judgement::Passed { .. } => passed += 1,
                Judgement::Failed(why) | Judgement::Unknown(why) => {
                    told["why"] = json!(why);
                    told["kept"] = json!(keep(&self.dir, number, &recorded.history)?);
                }
            }
            each(&told, &judgement, &recorded.history);
        }
        group.ready().await?;
        group.down().await?;
        Ok(passed)
    }

    /// A one-line summary of all histories.
    pub fn summary(&self, passed: u32) -> Value {
        let Shape { width, operations, seed } = &self.shape;
        json!({
            "bench": "linear",
            "case": format!("histories={}/operations={operations}/clients={}", self.histories, width.clients),
            "ours": {"linearizable": passed},
            "bar": {"linearizable": self.histories},
            "pass": passed == self.histories,
            "measured": "histories of voters under faults for which an order was found that explains every answer",
            "seed": seed,
            "plant": self.plant.map(|plant| plant.to_string()),
            "build": if cfg!(debug_assertions) { "debug" } else { "release" },
            "machine": machine(&self.dir),
        })
    }
}

/// Why a history is too weak to prove anything, if it is.
fn unfit(recorded: &Recorded) -> Option<String> {
    if recorded.lasted > HISTORY_LEN_MAX {
        return Some("it took so long that time may have ended things".to_owned());
    }
    let silent = recorded.history.iter().filter(|it| it.reply().is_none()).count() as u64;
    let answered = recorded.operations.saturating_sub(silent);
    let few = answered * 100 < recorded.operations * ANSWERED_PERCENT_MIN;
    few.then(|| format!("only {answered} of {} operations were answered", recorded.operations))
}

/// The report line of one history.
fn said(number: u32, recorded: &Recorded, judgement: &Judgement) -> Value {
    let history = &recorded.history;
    let count = |wanted: &dyn Fn(&Op) -> bool| history.iter().filter(|it| wanted(it)).count();
    let visited = match judgement {
        Judgement::Passed { visited } => json!(visited),
        Judgement::Failed(_) | Judgement::Unknown(_) => Value::Null,
    };
    let refused = |it: &Op| matches!(it.reply(), Some(Reply::Refused(_) | Reply::HeldBy(_)));
    json!({
        "history": number,
        "verdict": judgement.word(),
        "faults": recorded.faults,
        "operations": recorded.operations,
        "answers": count(&|it| it.reply().is_some()),
        "refusals": count(&refused),
        "unknown": count(&|it| matches!(it.fate, OperationResult::Unknown)),
        "unread": count(&|it| matches!(it.fate, OperationResult::Fail)),
        "lasted_ms": u64::try_from(recorded.lasted.as_millis()).unwrap_or(u64::MAX),
        "configurations": visited,
    })
}

/// Writes a history to a file, one operation per line; returns the path.
pub fn keep(dir: &Path, number: u32, history: &[Op]) -> Result<String, Failure> {
    let path = dir.join(format!("history-{number}.jsonl"));
    let mut text = String::new();
    for operation in history {
        text.push_str(&serde_json::to_string(operation).map_err(Failure::new)?);
        text.push('\n');
    }
    std::fs::write(&path, text)?;
    Ok(path.display().to_string())
}

pub fn kept(path: &Path) -> Result<Vec<Op>, Failure> {
    let unreadable =
        |error: &dyn std::fmt::Display| Failure::new(format!("could not read {}: {error}", path.display()));
    let text = std::fs::read_to_string(path).map_err(|error| unreadable(&error))?;
    let history: Result<Vec<Op>, Failure> =
        text.lines().map(|line| serde_json::from_str(line).map_err(|error| unreadable(&error))).collect();
    match history {
        Ok(history) if history.is_empty() => Err(unreadable(&"it holds no operation")),
        history => history,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workload::Width;

    #[test]
    fn a_run_passes_when_all_of_its_histories_do() {
        let shape = Shape { width: Width::default(), operations: 2_000, seed: 7 };
        let (dir, program) = (PathBuf::from("."), PathBuf::new());
        let suite = Suite { histories: 10, shape, dir, program, plant: None };
        for (passed, pass) in [(10, true), (9, false)] {
            let line = suite.summary(passed);
            let clients = Width::default().clients;
            assert_eq!(line["case"], format!("histories=10/operations=2000/clients={clients}"));
            assert_eq!((&line["ours"]["linearizable"], &line["pass"]), (&passed.into(), &pass.into()));
        }
    }
}
