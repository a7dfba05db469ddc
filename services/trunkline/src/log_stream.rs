//! Reads the logs one record at a time, for work that must not hold them in memory.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::path::Path;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::runtime::Handle;
use trunkline_backup::Progress;
use trunkline_invariants::{Logs, Partitions, Scratch};
use trunkline_model::facts::Delivered;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_proto::convert::WireFact;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use crate::Failure;

/// A log comes before those whose facts it names. So while a cluster runs, every cause is within the ends that are taken later.
const EFFECTS_FIRST: [LogName; LogName::ALL.len()] = [
    LogName::Audit,
    LogName::Billing,
    LogName::Reports,
    LogName::Quality,
    LogName::Workforce,
    LogName::Routing,
    LogName::Contacts,
    LogName::Threads,
    LogName::Agents,
    LogName::Campaigns,
    LogName::Directory,
];

/// The facts that are read at once.
const BATCH_COUNT: usize = 128;

/// The logs up to where they ended when this was made.
#[derive(Clone)]
pub(crate) struct LogStream {
    log: SharedLog,
    ends: BTreeMap<(LogName, Cell), Position>,
    scratch: Scratch,
    progress: Arc<Mutex<Progress>>,
}

impl LogStream {
    /// `folder` is for temporary files.
    pub async fn open(log: &SharedLog, folder: &Path) -> Result<Self, Failure> {
        let mut ends = BTreeMap::new();
        for name in EFFECTS_FIRST {
            for cell in (0..log.cell_count()).map(Cell) {
                let end = log.end(name, cell).await.map_err(|error| Failure::world(error.to_string()))?;
                ends.extend(end.map(|end| ((name, cell), end)));
            }
        }
        let progress = Arc::new(Mutex::new(Progress::default()));
        let shown = progress.clone();
        let show =
            move |name: &str, percent| shown.lock().say(|| format!("checked {percent} % of the {name}"));
        let scratch = Scratch { folder: folder.to_owned(), progress: Arc::new(show), ..Scratch::default() };
        Ok(Self { log: log.clone(), ends, scratch, progress })
    }

    /// Runs `work` on a thread that may block.
    pub async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(Logs<'_>, &Scratch) -> io::Result<T> + Send + 'static,
    ) -> Result<T, Failure> {
        let stream = self.clone();
        let done = tokio::task::spawn_blocking(move || work(stream.logs(), &stream.scratch)).await;
        done.map_err(io::Error::other).flatten().map_err(|error| Failure::world(error.to_string()))
    }

    fn logs(&self) -> Logs<'_> {
        Logs {
            directory: self.partitions(),
            contacts: self.partitions(),
            routing: self.partitions(),
            agents: self.partitions(),
            billing: self.partitions(),
            reports: self.partitions(),
            audit: self.partitions(),
            threads: self.partitions(),
            campaigns: self.partitions(),
            quality: self.partitions(),
            workforce: self.partitions(),
        }
    }

    fn partitions<F: WireFact>(&self) -> Partitions<'_, F> {
        let mut partitions = Partitions::new();
        for (&(_, cell), &end) in self.ends.iter().filter(|((name, _), _)| *name == F::LOG) {
            partitions.insert(
                cell,
                Box::new(Partition { stream: self, cell, end, reader: None, batch: VecDeque::new() }),
            );
        }
        partitions
    }
}

struct Partition<'a, F> {
    stream: &'a LogStream,
    cell: Cell,
    end: Position,
    /// Opened at the first record.
    reader: Option<FactReader<F>>,
    batch: VecDeque<Delivered<F>>,
}

impl<F: WireFact> Partition<'_, F> {
    async fn read_batch(&mut self) -> Result<(), LogError> {
        let reader = match &mut self.reader {
            Some(reader) => reader,
            none => none.insert(FactReader::open(&self.stream.log, self.cell, ReadFrom::Start).await?),
        };
        let mut count = 0;
        while count < BATCH_COUNT
            && let Some(record) = reader.next_to(self.end).await?
        {
            count += record.outcome.facts.len().max(1);
            self.batch.push_back(record);
        }
        let percent = reader.position().map_or(0, |it| it.0 * 100 / self.end.0.max(1));
        self.stream.progress.lock().say(|| format!("read {percent} % of {}/{}", F::LOG, self.cell));
        Ok(())
    }
}

impl<F: WireFact> Iterator for Partition<'_, F> {
    type Item = io::Result<Delivered<F>>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.batch.is_empty()
            && let Err(error) = Handle::current().block_on(self.read_batch())
        {
            return Some(Err(io::Error::other(error)));
        }
        self.batch.pop_front().map(Ok)
    }
}
