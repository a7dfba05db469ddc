//! The host of the services that keep rows for each cell: channels, dialler, quality and workforce (docs/adr/0059-one-host.md).
//!
//! A service implements [`CellService`]. The host does the rest:
//!
//! | job | file |
//! |---|---|
//! | leases, readiness, the audit of direct calls; finding a request's cell | `cells.rs` |
//! | the configuration, and the clients of other services | `context.rs` |
//! | decide a batch of commands, append, commit, perform and reply | `owner.rs` |
//! | fence the lane, and confirm that appended records count | `lane.rs` |
//! | fold each record once | `follower.rs` |
//! | the file of rows, which [`crate::database::host`] checkpoints and copies | `rows.rs` |
//! | check those files for `trunkline verify` | `check.rs` |
//! | a tenure's handle for requests and workers | `port.rs` |
//! | keep suppressions in the journal, and apply them after a recovery | `journal.rs` |
//! | hand a company over to another cell | `moves.rs`, `moves/copier.rs` |
//! | what the request handlers of the services share | `request.rs` |
//! | run a service in its own tests | `testing.rs` |

mod buffer;
mod cells;
mod check;
mod context;
mod follower;
mod journal;
mod lane;
pub mod moves;
mod owner;
mod port;
pub mod request;
mod rows;
#[cfg(feature = "testing")]
pub mod testing;

use std::ops::Deref;
use std::time::Duration;

use tokio::task::JoinSet;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Outcome, Recorded};
use trunkline_model::kernel::rows::RowsMut;
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Millis, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::config::within;
use trunkline_runtime_log::facts::EncodedOutcome;
use trunkline_runtime_log::{LogError, Pace};

pub use self::cells::Cells;
pub use self::context::ServiceContext;
pub use self::port::{CellGauge, CellPort, Command, RequestError};
use self::rows::RowSchema;
use crate::database::DatabaseError;
use crate::sources::Input;

pub type Fold = fn(&mut dyn RowsMut, &Input);

/// The rules and the effects of a service. The value holds what the cells of a process share.
pub trait CellService: Deref<Target = ServiceContext> + Send + Sync + Sized + 'static {
    const SPEC: ServiceSpec;
    /// With this, every other cell also reads the service's own log of cell 0, and folds what holds for the whole cluster.
    const FOLD_SHARED: Option<Fold> = None;

    /// What an owner knows besides the rows. It lasts for one tenure.
    type State: Send;
    /// The service's handle of a tenure, around a [`CellPort`].
    type Port: Clone + Send + Sync + 'static;
    /// What a command works on.
    type Decision<'a>;
    type Effect: Send;

    /// Folds a record. The host passes each one once, except those that [`CellService::decide`] has folded already.
    fn fold(rows: &mut dyn RowsMut, input: &Input);

    /// Begins a tenure. The rows have everything that earlier owners decided.
    fn begin(port: CellPort<Self>) -> (Self::State, Self::Port);

    /// Runs one command: folds its facts into the rows, adds them to `records`, and returns its effects.
    fn decide(
        &self,
        state: &mut Self::State,
        turn: Turn<'_>,
        records: &mut Records,
        command: impl FnOnce(&mut Self::Decision<'_>),
    ) -> Vec<Self::Effect>;

    /// Whether a command has suppressed a person, or found that done. Its client then waits for the journal.
    fn awaits_journal(_: &Self::Decision<'_>) -> bool {
        false
    }

    /// Whether a command was about a company that the cell does not hold, and so recorded nothing.
    fn met_moving_company(_: &Self::Decision<'_>) -> bool {
        false
    }

    /// Carries an effect out, once the facts of its command are durable. Must not block.
    fn perform(_: &Self::Port, _: Self::Effect) {}

    /// When the owner next has work without a command.
    fn next_timeout(_: &Self::State) -> Option<Timestamp> {
        None
    }

    /// The command that the host runs at that time.
    fn fire_timer(_: &mut Self::Decision<'_>) {}

    /// The process stood still for this long. The host says so before any command or timer of a later time.
    fn postpone_timers(_: &mut Self::State, _paused: Millis) {}

    /// The commands that follow from another service's record. A standby only folds it, so [`CellService::resume`] must find what
    /// is left to do in the rows.
    fn react(_: &Input) -> Vec<Command<Self>> {
        Vec::new()
    }

    /// The commands that take over from the owner before. They run before all others.
    fn resume(_: &Self::Port) -> impl Future<Output = Result<Vec<Command<Self>>, RequestError>> + Send {
        std::future::ready(Ok(Vec::new()))
    }

    /// The commands that keep the service from reaching people until a manager confirms. At `lost_at`, a recovery lost records or an
    /// operator accepted the loss of the key store. Every later owner runs them again, before any worker starts.
    fn pause(_: &Self::Port, _lost_at: Timestamp) -> Result<Vec<Command<Self>>, RequestError> {
        Ok(Vec::new())
    }

    /// Starts the tasks that run as long as the tenure. A panic in one ends the tenure.
    fn spawn_workers(_: &Self::Port, _: &mut JoinSet<()>) {}

    /// How soon the owner needs the records of other services.
    fn pace(_: &Self::State) -> Pace {
        Pace::Background
    }
}

pub struct ServiceSpec {
    /// Names its leases and lanes, as `quality/0`, and its folder.
    pub name: &'static str,
    /// The file of a cell is `<file>-<cell>.v<version>.redb`.
    pub file: &'static str,
    /// The version of the rows. A program of another version folds its own file, and then deletes those of earlier versions.
    pub version: u32,
    /// The logs that it writes, in the order in which a command's records become durable. The first has no other writer.
    pub writes: &'static [LogName],
    /// The other logs that it folds.
    pub reads: &'static [LogName],
    /// Whether cell 0 holds the data of all cells.
    pub single: bool,
    /// The most commands of one transaction. A command that is alone in it changes nothing when it is refused or its record is too
    /// large for the log. Otherwise the rules must refuse before they record.
    pub batch_len_max: usize,
    /// How many commands may wait. Further requests wait for room.
    pub waiting_count_max: usize,
    /// The reason that a client gets while the rows cannot be read.
    pub unavailable: &'static str,
}

#[derive(Debug, Clone, Copy)]
pub struct HostSettings {
    pub lease_ttl: Millis,
    pub cache_bytes: usize,
    /// The owner copies its rows to the archive after so many new records.
    pub copy_every_count: u64,
    /// A killed process folds at most so much again.
    pub checkpoint_every: Duration,
}

impl HostSettings {
    pub fn new(lease_ttl_ms: i64, cache_bytes: usize, copy_every_count: u64) -> Self {
        Self {
            lease_ttl: Millis(lease_ttl_ms),
            cache_bytes,
            copy_every_count,
            checkpoint_every: Duration::from_secs(5),
        }
    }

    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        within("lease_ttl_ms", self.lease_ttl.0, 300..=60_000)?;
        within("cache_bytes", self.cache_bytes, 1 << 20..=1 << 31)?;
        within("copy_every_count", self.copy_every_count, 1..=1_000_000_000)
    }
}

/// What one command is decided on.
pub struct Turn<'a> {
    /// The rows, with the facts of the earlier commands of the batch.
    pub rows: &'a mut dyn RowsMut,
    pub directory: &'a Directory,
    pub cell: Cell,
    pub now: Timestamp,
    pub traceparent: &'a str,
}

pub struct Records {
    epoch: Epoch,
    outcomes: Vec<EncodedOutcome>,
}

impl Records {
    /// Adds one record, unless it has no facts.
    pub fn push<F: WireFact>(&mut self, facts: Vec<Recorded<F>>) {
        if !facts.is_empty() {
            self.outcomes.push(EncodedOutcome::new(&Outcome {
                epoch: self.epoch,
                consumed: Vec::new(),
                facts,
            }));
        }
    }
}

/// Why a standby or an owner begins again.
#[derive(Debug, thiserror::Error)]
enum CellError {
    #[error("could not use the logs")]
    Log(#[from] LogError),
    #[error(transparent)]
    Store(#[from] DatabaseError<RowSchema>),
    #[error("a task of the owner ended")]
    Task(#[from] tokio::task::JoinError),
    #[error("could not take over from the owner before")]
    Resume(#[from] RequestError),
    /// The logs were restored from a backup.
    #[error(
        "the rows are ahead of the logs: their file is set aside as `.quarantined-N`, and a new one is folded"
    )]
    Outdated,
    #[error("another owner has fenced the lane")]
    Fenced,
}
