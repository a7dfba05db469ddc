//! What `trunkline doctor` has found, and how it prints that.

use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime_stores::StoreKind;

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

/// The backup or archive from which a lost log comes back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct LogCopy {
    pub cluster: String,
    pub cell_count: u32,
    pub is_backup: bool,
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
    CheckFailed,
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
    pub stores: Vec<StoreFinding>,
    pub backup: BackupState,
}

/// A refusal is its cause, a semicolon and its remedy.
pub(super) fn cause(refusal: &str) -> &str {
    refusal.split("; ").next().unwrap_or_default()
}

impl Findings {
    /// Each part with its state, and whether that is a fault.
    pub(super) fn rows(&self) -> Vec<(&'static str, String, bool)> {
        let log = match &self.log {
            LogState::Sound { cluster } => format!("cluster {cluster}"),
            LogState::Away(reason) | LogState::Damaged(reason) | LogState::Missing(reason) => reason.clone(),
            LogState::Foreign { cluster, expected } => {
                format!("it is of cluster {cluster}, not of {expected}")
            }
            LogState::Older(than) => format!("it is older than its {than}"),
            LogState::Forked => "it has other records than its archive".to_owned(),
            LogState::Recovering => "a recovery has not ended".to_owned(),
        };
        let mut rows = vec![("log", log, !matches!(self.log, LogState::Sound { .. }))];
        rows.extend(self.voters.as_ref().map(|it| {
            let is_fault = !matches!(it, VoterState::Serving | VoterState::Stopped | VoterState::Unknown);
            ("voters", it.text().to_owned(), is_fault)
        }));
        for StoreFinding { kind, setting, state, .. } in &self.stores {
            let text = match state {
                StoreState::Sound => String::new(),
                StoreState::NotChecked(reason) => format!("not checked: {reason}"),
                StoreState::LostWithRecords => "it is empty, and the log has deleted records".to_owned(),
                StoreState::DamagedMarker(path) => format!("{path} in {setting} is damaged"),
                StoreState::Away(reason) => reason.clone(),
                StoreState::Lost(reason) | StoreState::Foreign(reason) | StoreState::Refused(reason) => {
                    cause(reason).to_owned()
                }
            };
            rows.push((kind.name(), text, !matches!(state, StoreState::Sound | StoreState::NotChecked(_))));
        }
        let (backup, is_fault) = match &self.backup {
            BackupState::Unset => ("backup.place is not set".to_owned(), false),
            BackupState::Empty => ("there is none yet".to_owned(), false),
            BackupState::Sound { until, verified_at: None } => {
                (format!("up to {until}, never verified"), false)
            }
            BackupState::Sound { until, verified_at: Some(at) } => {
                (format!("up to {until}, verified at {at}"), false)
            }
            BackupState::Unreadable(reason) => (cause(reason).to_owned(), true),
            BackupState::RunUnfinished { until } => {
                (format!("up to {until}; a later run has failed, or is under way"), true)
            }
            BackupState::CheckFailed => ("its last check has failed".to_owned(), true),
            BackupState::NotTakenOver => {
                ("it belongs to the cluster that this one was restored from".to_owned(), true)
            }
            BackupState::Forked => ("it has the records of another history".to_owned(), true),
        };
        rows.push(("backup", backup, is_fault));
        rows
    }
}
