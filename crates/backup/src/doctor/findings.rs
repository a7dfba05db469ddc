//! What `trunkline doctor` has found, and how it prints that.

use std::collections::BTreeMap;

use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime_stores::StoreKind;

use self::Verdict::{Fault, NotChecked, Sound};

/// What the voters of agent-state say.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum VoterState {
    Serving,
    /// The process of an embedded log does not run.
    Stopped,
    /// The settings name no voter.
    Unknown,
    NoLeader,
    /// They lack what the log has, for this reason.
    Lost(String),
    /// The log lacks what they have published, for this reason.
    AheadOfLog(String),
}

impl VoterState {
    pub(crate) fn text(&self) -> &str {
        match self {
            Self::Serving => "they serve",
            Self::Stopped => "the process is stopped",
            Self::Unknown => "no voter is known",
            Self::NoLeader => "no leader of the voters answers",
            Self::Lost(reason) | Self::AheadOfLog(reason) => reason,
        }
    }
}

/// What the running processes say.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClusterState {
    pub voters: VoterState,
    /// `None` when no process on the data directory answers.
    pub process: Option<Readiness>,
}

/// The answer of `/readyz`, by component.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Readiness {
    /// Why the process is not ready; empty when it is.
    pub reasons: BTreeMap<String, String>,
    pub remarks: BTreeMap<String, String>,
}

/// The backup or archive from which a lost log comes back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct LogCopy {
    pub cluster: String,
    pub cell_count: u32,
    pub is_backup: bool,
    /// The stores of which the backup has files.
    pub stores: Vec<StoreKind>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum LogState {
    Sound {
        cluster: String,
    },
    Away(String),
    /// It is there and cannot be read.
    Damaged(String),
    Missing(String),
    /// It is of another cluster than the backup, or than the settings name.
    Foreign {
        cluster: String,
        expected: String,
    },
    /// Its archive or its backup, as named here, has later records.
    Older(&'static str),
    /// It has other records than its archive.
    Forked,
    /// A recovery has begun and not ended.
    Recovering,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum StoreState {
    Sound,
    /// For this reason.
    NotChecked(String),
    /// It does not answer, or takes no write.
    Away(String),
    /// It is empty, or lacks a key.
    Lost(String),
    /// It is an archive that is empty, and the log has deleted what it had.
    LostWithRecords,
    /// It has the marker of another store.
    Foreign(String),
    DamagedMarker(String),
    /// Any other refusal, whose sentence has the remedy.
    Refused(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct StoreFinding {
    pub kind: StoreKind,
    pub setting: &'static str,
    pub state: StoreState,
    /// Whether the newest generation has files of it.
    pub backed_up: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum BackupState {
    Unset,
    /// The cluster is a rehearsal.
    NotWanted,
    Unreadable(String),
    Empty,
    Sound {
        until: Timestamp,
        verified_at: Option<Timestamp>,
    },
    /// Its last run failed, or is under way.
    RunUnfinished {
        until: Timestamp,
    },
    /// For this reason, which has the remedy.
    CheckFailed(String),
    /// A run has followed a failed check, and no check has passed since.
    CheckDue,
    /// The cluster was restored from it, and has not taken it over.
    NotTakenOver,
    /// It has the records of another history.
    Forked,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Findings {
    pub on_kafka: bool,
    pub log: LogState,
    pub copy: Option<LogCopy>,
    /// The sellers whose last invoice number only the operator knows, if records are lost.
    pub sellers: Option<Vec<String>>,
    /// `None` when the log does not allow the question.
    pub voters: Option<VoterState>,
    pub process: Option<Readiness>,
    pub stores: Vec<StoreFinding>,
    pub backup: BackupState,
}

/// A refusal is its cause, a semicolon and its remedy.
fn cause(refusal: &str) -> &str {
    refusal.split("; ").next().unwrap_or_default()
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    Sound,
    NotChecked,
    Fault,
}

impl Findings {
    /// Each part with its verdict and what was found.
    pub(super) fn rows(&self) -> Vec<(&'static str, Verdict, String)> {
        let mut rows = vec![("log", self.log.describe())];
        rows.extend(self.voters.as_ref().map(|it| {
            let verdict = match it {
                VoterState::Serving => Sound,
                VoterState::Stopped | VoterState::Unknown => NotChecked,
                VoterState::NoLeader | VoterState::Lost(_) | VoterState::AheadOfLog(_) => Fault,
            };
            ("voters", (verdict, it.text().to_owned()))
        }));
        rows.extend(self.process.as_ref().map(|it| ("process", it.describe())));
        rows.extend(self.stores.iter().map(|it| (it.kind.name(), it.describe())));
        rows.push(("backup", self.backup.describe()));
        rows.into_iter().map(|(part, (verdict, text))| (part, verdict, text)).collect()
    }
}

impl LogState {
    fn describe(&self) -> (Verdict, String) {
        match self {
            Self::Sound { cluster } => (Sound, format!("cluster {cluster}")),
            Self::Away(reason) | Self::Damaged(reason) | Self::Missing(reason) => (Fault, reason.clone()),
            Self::Foreign { cluster, expected } => {
                (Fault, format!("it is of cluster {cluster}, not of {expected}"))
            }
            Self::Older(than) => (Fault, format!("it is older than its {than}")),
            Self::Forked => (Fault, "it has other records than its archive".to_owned()),
            Self::Recovering => (Fault, "a recovery has not ended".to_owned()),
        }
    }
}

impl Readiness {
    fn describe(&self) -> (Verdict, String) {
        let Some((component, reason)) = self.reasons.first_key_value() else {
            return match self.remarks.get("clock") {
                Some(remark) => (Fault, remark.clone()),
                None => (Sound, "it is ready".to_owned()),
            };
        };
        (
            Fault,
            format!(
                "{} components are not ready, such as {component}: {}",
                self.reasons.len(),
                cause(reason)
            ),
        )
    }
}

impl StoreFinding {
    fn describe(&self) -> (Verdict, String) {
        match &self.state {
            StoreState::Sound => (Sound, String::new()),
            StoreState::NotChecked(reason) => (NotChecked, reason.clone()),
            StoreState::LostWithRecords => (Fault, "it is empty, and the log has deleted records".to_owned()),
            StoreState::DamagedMarker(path) => (Fault, format!("{path} in {} is damaged", self.setting)),
            StoreState::Away(reason) => (Fault, reason.clone()),
            StoreState::Lost(refusal) | StoreState::Foreign(refusal) | StoreState::Refused(refusal) => {
                (Fault, cause(refusal).to_owned())
            }
        }
    }
}

impl BackupState {
    fn describe(&self) -> (Verdict, String) {
        match self {
            Self::Unset => (NotChecked, "backup.place is not set".to_owned()),
            Self::NotWanted => (Sound, "a rehearsal has none".to_owned()),
            Self::Empty => (NotChecked, "there is none yet".to_owned()),
            Self::Sound { until, verified_at: None } => {
                (NotChecked, format!("up to {until}, never verified"))
            }
            Self::Sound { until, verified_at: Some(at) } => {
                (Sound, format!("up to {until}, verified at {at}"))
            }
            Self::Unreadable(reason) => (Fault, cause(reason).to_owned()),
            Self::RunUnfinished { until } => {
                (Fault, format!("up to {until}; a later run has failed, or is under way"))
            }
            Self::CheckFailed(_) | Self::CheckDue => (Fault, "its last check has failed".to_owned()),
            Self::NotTakenOver => {
                (Fault, "it belongs to the cluster that this one was restored from".to_owned())
            }
            Self::Forked => (Fault, "it has other records than the log".to_owned()),
        }
    }
}
