//! The webhooks of one cell: follows the directory, and keeps one task for each endpoint in force.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::task::{AbortHandle, JoinSet};
use trunkline_model::facts::{AgentFact, ContactFact, ThreadFact};
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Millis, Timestamp, WebhookId};
use trunkline_runtime::health::Vital;
use trunkline_runtime_host::lease::Tenure;
use trunkline_runtime_host::shared_directory::SharedDirectory;
use trunkline_runtime_host::sources::Marks;
use trunkline_webhooks_rules::Endpoints;

use crate::checkpoints::{Checkpoints, stored_before};
use crate::endpoint::Endpoint;
use crate::recoveries::Recoveries;
use crate::store::StateFile;
use crate::{Context, TaskError, ThreadLookup};

/// How often the definitions are looked at without a new fact: a scheduled revision takes effect silently.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// For so long after a move, a call may go on in the former cell.
const CALL_TIME_MAX: Millis = Millis::from_secs(12 * 3_600);

pub(crate) const EVENT_LOGS: [LogName; 3] = [LogName::Contacts, LogName::Threads, LogName::Agents];

pub(crate) struct CellHost {
    pub context: Arc<Context>,
    pub cell: Cell,
    pub recoveries: Recoveries,
    pub threads_of_contacts: Arc<dyn ThreadLookup>,
    tenure: Tenure,
    /// `None` until the directory log has been read.
    pub definitions: Mutex<Option<Arc<Endpoints>>>,
    pub endpoints: Mutex<BTreeMap<WebhookId, Arc<Endpoint>>>,
    contacts: Checkpoints,
    threads: Checkpoints,
    agents: Checkpoints,
}

impl CellHost {
    pub fn new(
        context: Arc<Context>,
        cell: Cell,
        tenure: Tenure,
        recoveries: Recoveries,
        threads_of_contacts: Arc<dyn ThreadLookup>,
    ) -> Self {
        let (definitions, endpoints) = Default::default();
        Self {
            context,
            cell,
            recoveries,
            threads_of_contacts,
            tenure,
            definitions,
            endpoints,
            contacts: Checkpoints::new(),
            threads: Checkpoints::new(),
            agents: Checkpoints::new(),
        }
    }

    pub fn file(&self, name: &str) -> StateFile {
        StateFile::new(&self.context, &self.tenure, name)
    }

    /// Whether [`CellHost::complete_marks`] answers at once.
    pub fn checkpoints_ready(&self) -> bool {
        self.definitions.lock().is_some()
            && self.contacts.ready()
            && self.threads.ready()
            && self.agents.ready()
    }

    /// Marks in this cell's logs after which all facts from `since` on follow.
    async fn marks_before(&self, since: Timestamp) -> Marks {
        let mut marks = self.contacts.before(since).await;
        marks.0.extend(self.threads.before(since).await.0);
        marks.0.extend(self.agents.before(since).await.0);
        marks
    }

    /// Adds the marks that are missing for a company's events from `since` on. Returns the cells to read, this one last.
    pub async fn complete_marks(
        &self,
        company_id: &CompanyId,
        since: Timestamp,
        marks: &mut Marks,
    ) -> Vec<Cell> {
        let now = self.context.platform.clock.now();
        let recent = self
            .definitions
            .lock()
            .as_ref()
            .map(|it| it.cells_since(company_id, since - CALL_TIME_MAX, now))
            .unwrap_or_default();
        let earlier: BTreeSet<Cell> =
            marks.0.keys().map(|it| it.1).filter(|it| !recent.contains(it)).collect();
        let mut cells: Vec<Cell> =
            earlier.into_iter().chain(recent.iter().copied()).filter(|it| *it != self.cell).collect();
        for cell in &cells {
            for log in EVENT_LOGS {
                if recent.contains(cell) && !marks.0.contains_key(&(log, *cell)) {
                    let stored = stored_before(self.checkpoint_file(log, *cell), since).await;
                    if self.recoveries.check(&stored).is_ok() {
                        marks.0.extend(stored.0);
                    }
                }
            }
        }
        if EVENT_LOGS.iter().any(|log| !marks.0.contains_key(&(*log, self.cell))) {
            for (partition, mark) in self.marks_before(since).await.0 {
                marks.0.entry(partition).or_insert(mark);
            }
        }
        cells.push(self.cell);
        cells
    }

    fn checkpoint_file(&self, log: LogName, cell: Cell) -> StateFile {
        self.file(&format!("checkpoints-{log}-{cell}"))
    }

    pub async fn run(self: Arc<Self>, directory: &SharedDirectory<Endpoints>) -> Result<!, TaskError> {
        let (log, cell) = (&self.context.platform.log, self.cell);
        let file = |log| self.checkpoint_file(log, cell);
        tokio::select! {
            biased;
            failed = self.supervise(directory) => failed,
            failed = self.contacts.follow::<ContactFact>(log, cell, &self.recoveries, file(LogName::Contacts)) => failed,
            failed = self.threads.follow::<ThreadFact>(log, cell, &self.recoveries, file(LogName::Threads)) => failed,
            failed = self.agents.follow::<AgentFact>(log, cell, &self.recoveries, file(LogName::Agents)) => failed,
        }
    }

    async fn supervise(self: &Arc<Self>, directory: &SharedDirectory<Endpoints>) -> Result<!, TaskError> {
        let mut directory = directory.reader(&self.context.platform.log).await?;
        // Dropping the set ends the tasks.
        let (mut tasks, mut running) = (JoinSet::new(), BTreeMap::new());
        loop {
            *self.definitions.lock() = Some(Arc::clone(directory.state()));
            for removed in self.reconcile(&mut tasks, &mut running) {
                self.file(removed.as_str()).remove().await?;
            }
            while tasks.try_join_next().is_some() {}
            tokio::time::timeout(LOOK_EVERY, directory.changed()).await.unwrap_or(Ok(()))?;
        }
    }

    /// Starts, updates and stops endpoints. Returns those that are no longer defined in any cell.
    fn reconcile(
        self: &Arc<Self>,
        tasks: &mut JoinSet<()>,
        running: &mut BTreeMap<WebhookId, AbortHandle>,
    ) -> Vec<WebhookId> {
        let now = self.context.platform.clock.now();
        let definitions = self.definitions.lock();
        let Some(known) = definitions.as_ref() else { return Vec::new() };
        let wanted: BTreeMap<_, _> = known.all(now).map(|it| (it.1.webhook.webhook_id.clone(), it)).collect();
        let (mut endpoints, mut removed) = (self.endpoints.lock(), Vec::new());
        endpoints.retain(|webhook_id, endpoint| {
            let company_id = endpoint.definition().company_id;
            let stays = wanted
                .get(webhook_id)
                .is_some_and(|(cell, it)| *cell == self.cell && it.company_id == company_id);
            if !stays {
                running.remove(webhook_id).iter().for_each(AbortHandle::abort);
                removed.extend((!wanted.contains_key(webhook_id)).then(|| webhook_id.clone()));
            }
            stays
        });
        for (webhook_id, (_, defined)) in wanted.into_iter().filter(|(_, (cell, _))| *cell == self.cell) {
            if let Some(endpoint) = endpoints.get(&webhook_id) {
                endpoint.redefine(defined);
                continue;
            }
            let since = known.defined_since(&defined, now);
            let (endpoint, task) = Endpoint::start(Arc::clone(self), defined, since);
            let task = async move {
                let _vital = Vital("webhook endpoint");
                task.await;
            };
            running.insert(webhook_id.clone(), tasks.spawn(task));
            endpoints.insert(webhook_id, endpoint);
        }
        removed
    }
}
