//! Two services whose folds are not idempotent, so that a record that is applied twice shows.

use std::ops::Deref;
use std::path::Path;
use std::sync::Arc;

use parking_lot::Mutex;
use redb::{ReadableTable, TableDefinition, TableError, WriteTransaction};
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::facts::{DirectoryFact, Recorded, Skill};
use trunkline_model::kernel::rows::{RowsMut, read, write};
use trunkline_model::samples::{id, record};
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime::health::Component;
use trunkline_runtime_host::cell_host::{CellPort, CellService, Records, ServiceContext, ServiceSpec, Turn};
use trunkline_runtime_host::database::host::DatabaseService;
use trunkline_runtime_host::database::{DatabaseError, DatabaseFile, Schema};
use trunkline_runtime_host::sources::Input;
use trunkline_runtime_log::MemoryLog;
use trunkline_runtime_log::{ReadFrom, SharedLog};

use super::process::{Step, Tripwire};

/// The lane of another service in the second log.
pub const OTHER_LANE: &str = "directory/0";

thread_local! {
    /// That of the process whose runtime has this thread.
    pub static TRIPWIRE: std::cell::OnceCell<Arc<Tripwire>> = const { std::cell::OnceCell::new() };
}

fn step(step: Step) -> bool {
    TRIPWIRE.with(|it| it.get().unwrap().survives(step))
}

/// Counts how often each name is in the logs. It writes names that begin with `own` to its own log, and others to a shared one.
pub struct Tally {
    pub host: ServiceContext,
    pub log: MemoryLog,
    /// The effects that were performed before their record counted.
    pub early: Arc<Mutex<Vec<String>>>,
}

pub struct TallyDecision<'a> {
    rows: &'a mut dyn RowsMut,
    names: Vec<String>,
}

impl TallyDecision<'_> {
    /// Records a name, unless it is known.
    pub fn add(&mut self, name: String) {
        if self.rows.get(&format!("count/{name}")).is_none() {
            count(self.rows, &name);
            self.names.push(name);
        }
    }
}

fn count(rows: &mut dyn RowsMut, name: &str) {
    let key = format!("count/{name}");
    let (_, before) = read::<(String, u32)>(&*rows, &key).unwrap_or_default();
    write(rows, &key, &(name.to_owned(), before + 1));
}

pub fn shared_facts(name: &str) -> Vec<Recorded<DirectoryFact>> {
    record(0, 1, [DirectoryFact::SkillDefined(Skill { skill_id: id("skl_a"), name: name.to_owned() })]).facts
}

impl Deref for Tally {
    type Target = ServiceContext;

    fn deref(&self) -> &ServiceContext {
        &self.host
    }
}

impl CellService for Tally {
    const SPEC: ServiceSpec = ServiceSpec {
        name: "tally",
        file: "rows",
        version: 2,
        writes: &[LogName::Workforce, LogName::Directory],
        reads: &[],
        single: false,
        batch_len_max: 1,
        waiting_count_max: 8,
        unavailable: "TALLY_UNAVAILABLE",
    };

    type State = ();
    type Port = CellPort<Self>;
    type Decision<'a> = TallyDecision<'a>;
    type Effect = String;

    fn fold(rows: &mut dyn RowsMut, input: &Input) {
        step(Step::Fold);
        let name = match input {
            Input::Workforce(_, it) => match &it.outcome.facts[0].fact {
                WorkforceFact::CalendarFeedChanged { token_digest, .. } => token_digest,
                other => panic!("{other:?}"),
            },
            Input::Directory(_, it) => match &it.outcome.facts[0].fact {
                DirectoryFact::SkillDefined(skill) => &skill.name,
                other => panic!("{other:?}"),
            },
            other => panic!("{other:?}"),
        };
        count(rows, name);
    }

    fn begin(port: CellPort<Self>) -> ((), CellPort<Self>) {
        ((), port)
    }

    fn decide(
        &self,
        (): &mut (),
        turn: Turn<'_>,
        records: &mut Records,
        command: impl FnOnce(&mut Self::Decision<'_>),
    ) -> Vec<String> {
        let mut decision = TallyDecision { rows: turn.rows, names: Vec::new() };
        command(&mut decision);
        for name in &decision.names {
            step(Step::Decide);
            if name.starts_with("own") {
                let fact =
                    WorkforceFact::CalendarFeedChanged { agent_id: id("agt_a"), token_digest: name.clone() };
                records.push(record(0, 1, [fact]).facts);
            } else {
                records.push(shared_facts(name));
            }
        }
        decision.names
    }

    fn perform(port: &CellPort<Self>, name: String) {
        step(Step::Perform);
        if port.context().log.count(&name) != 1 {
            port.context().early.lock().push(name);
        }
    }
}

const TOTALS: TableDefinition<&str, u64> = TableDefinition::new("totals");

#[derive(Debug)]
pub struct BookSchema;

impl Schema for BookSchema {
    const NAME: &'static str = "book";
    const VERSION: u8 = 1;
    const VERSION_READ_MIN: u8 = 1;

    fn create_tables(write: &WriteTransaction) -> Result<(), TableError> {
        write.open_table(TOTALS).map(drop)
    }
}

/// Counts the other service's records as reporting counts contacts: in memory, until a checkpoint has added them to its store.
#[derive(Clone)]
pub struct Book {
    pub file: DatabaseFile<BookSchema>,
    pub unstored: Arc<Mutex<Vec<Position>>>,
    pub tripwire: Arc<Tripwire>,
}

impl Book {
    /// The stored `count`, or the stored `position` of the last record.
    pub fn stored(&self, key: &str) -> Option<u64> {
        let table = self.file.reading().ok()?.open_table(TOTALS).ok()?;
        ReadableTable::get(&table, key).ok()?.map(|it| it.value())
    }

    pub async fn follow(&self, log: &SharedLog) {
        let from = self.stored("position").map_or(ReadFrom::Start, |it| ReadFrom::After(Position(it)));
        let mut records = log.read(LogName::Directory, Cell(0), from).await.unwrap();
        loop {
            let stored = records.next().await.unwrap();
            if stored.record.lane == OTHER_LANE && stored.record.sequence > 0 {
                self.unstored.lock().push(stored.position);
            }
        }
    }

    fn write(&self) -> Result<(), DatabaseError<BookSchema>> {
        let positions = self.unstored.lock().clone();
        let Some(last) = positions.last() else { return Ok(()) };
        self.file.write(|write| {
            let mut totals = write.open_table(TOTALS).unwrap();
            let before = totals.get("count").unwrap().map_or(0, |it| it.value());
            totals.insert("count", before + positions.len() as u64).unwrap();
            totals.insert("position", last.0).unwrap();
            Ok(())
        })?;
        self.tripwire.survives(Step::Sync);
        self.file.sync()?;
        self.tripwire.survives(Step::Synced);
        self.unstored.lock().retain(|it| it > last);
        Ok(())
    }
}

impl DatabaseService for Book {
    type Schema = BookSchema;
    type RebuildError = DatabaseError<BookSchema>;
    const WHILE_UNWRITABLE: &'static str = "the test waits";

    fn file(&self) -> DatabaseFile<BookSchema> {
        self.file.clone()
    }

    fn record_count(&self) -> Option<u64> {
        self.stored("count")
    }

    async fn checkpoint(&self) -> Result<(), DatabaseError<BookSchema>> {
        let book = self.clone();
        tokio::task::spawn_blocking(move || book.write()).await.unwrap()
    }

    async fn rebuild(&self, _: &Path, _: &Component) -> Result<(), DatabaseError<BookSchema>> {
        Ok(())
    }

    async fn switch(&self, _: &Path) -> Result<(), DatabaseError<BookSchema>> {
        panic!("the book was damaged")
    }
}
