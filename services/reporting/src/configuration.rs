//! Reporting's fold of the directory log. All cells of a process share it, and it is folded again at each start.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use tonic::Status;
use trunkline_directory_rules::{AgentNumbers, Directory};
use trunkline_model::facts::{Company, Delivered, DirectoryFact, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Position, Timestamp};
use trunkline_reporting_rules::Definitions;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::health::Component;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::projection::{ProjectionHost, SharedState};
use trunkline_runtime_host::sources::Input;

use crate::store::{RetentionDays, day_of};
use trunkline_runtime::clock::AgreedTime;

/// One version of all definitions. Cheap to clone; the fold copies only a part that it changes while a request uses it.
#[derive(Clone, Default)]
pub struct Configuration {
    pub directory: Arc<Directory>,
    pub definitions: Arc<Definitions>,
    agent_numbers: Arc<AgentNumbers>,
    /// Every cell that a revision has given a company or an agent, by id.
    cells: Arc<BTreeMap<String, BTreeSet<Cell>>>,
    /// The last record read.
    pub position: Option<Position>,
    pub newest_at: Timestamp,
}

impl Projection for Configuration {
    type Event = Input;

    fn fold(&mut self, input: &Input) {
        let Input::Directory(_, Delivered { position, outcome, .. }) = input else { return };
        self.position = Some(*position);
        for event in &outcome.facts {
            self.newest_at = self.newest_at.max(event.meta.occurred_at);
            Arc::make_mut(&mut self.definitions).fold(event);
        }
        if !Directory::ignores(outcome) {
            outcome.facts.iter().for_each(|event| self.define(event));
        }
    }
}

impl Configuration {
    pub fn define(&mut self, event: &Recorded<DirectoryFact>) {
        Arc::make_mut(&mut self.directory).fold(event);
        let (id, cell) = match &event.fact {
            DirectoryFact::CompanyDefined(it) => (it.company_id.to_string(), it.cell),
            DirectoryFact::AgentDefined(it) => {
                Arc::make_mut(&mut self.agent_numbers).take(&event.fact);
                (it.agent_id.to_string(), it.cell)
            }
            _ => return,
        };
        Arc::make_mut(&mut self.cells).entry(id).or_default().insert(cell);
    }

    /// Whether a cell may have facts of a company or an agent. Every cell may, of one that was never defined.
    pub fn has_been_in(&self, id: &str, cell: Cell) -> bool {
        self.cells.get(id).is_none_or(|cells| cells.contains(&cell))
    }

    /// The directory is one stream, so a fact's number also counts the expired facts before it.
    pub fn fact_count(&self) -> u64 {
        self.definitions.sequence
    }

    /// The numbers that companies see instead of agents' names; `None` when the operator shows the names.
    pub fn agent_numbers(&self, now: Timestamp) -> Option<Arc<AgentNumbers>> {
        let unnamed = self.directory.operator(now).is_some_and(|it| it.agents_unnamed);
        unnamed.then(|| self.agent_numbers.clone())
    }

    /// Each company's retention limits, by its definition at `now`. A removed company keeps its last limits.
    pub fn kept(&self, now: Timestamp, agreed: AgreedTime) -> Vec<(CompanyId, RetentionDays)> {
        let since =
            |days: u32| (days > 0).then(|| day_of(agreed.get()) - i32::try_from(days).unwrap_or(i32::MAX));
        let kept = |company: &Company| {
            let (callers_since, contacts_since) =
                (company.personal_data_kept_from(agreed.get()).map(day_of), since(company.contact_day_count));
            (company.company_id.clone(), RetentionDays { callers_since, contacts_since })
        };
        self.directory
            .last_companies(now)
            .filter(|company| !company.recordings_held)
            .map(kept)
            .filter(|(_, kept)| *kept != RetentionDays::default())
            .collect()
    }
}

/// The newest [`Configuration`]. Cheap to clone.
#[derive(Clone)]
pub struct SharedConfiguration {
    state: SharedState<Configuration>,
    health: Component,
    caught_up: Arc<AtomicBool>,
}

impl SharedConfiguration {
    /// Follows the directory log until shutdown begins.
    pub fn follow(platform: &Platform, shutdown: &Shutdown) -> Self {
        let (state, health) = (SharedState::default(), platform.health.component("reporting/directory"));
        let host = ProjectionHost {
            log: platform.log.clone(),
            sources: vec![(LogName::Directory, Cell(0))],
            state: state.clone(),
            component: health.clone(),
            shutdown: shutdown.clone(),
        };
        shutdown.spawn_thread("reporting/directory", Box::pin(host.run_retrying()));
        Self { state, health, caught_up: Arc::default() }
    }

    /// As far as it is read.
    pub fn get(&self) -> Configuration {
        self.state.read().clone()
    }

    /// Whether it has caught up, and the log can be read.
    pub fn is_current(&self) -> bool {
        let ready = self.health.is_ready();
        self.caught_up.fetch_or(ready, Ordering::Relaxed);
        ready
    }

    /// Refuses until it has caught up once. A part of it could lack a company, or one of a company's cells.
    pub fn complete(&self) -> Result<Configuration, Status> {
        if self.caught_up.load(Ordering::Relaxed) || self.is_current() {
            return Ok(self.get());
        }
        Err(status_of(
            RejectionKind::Unavailable,
            "NOT_CAUGHT_UP",
            "reporting is still reading the configuration",
        ))
    }
}

#[cfg(test)]
mod tests {
    use trunkline_runtime::health::Health;

    use super::*;

    #[test]
    fn requests_wait_for_the_first_catch_up_and_not_for_a_later_outage() {
        let health = Health::new().component("reporting/directory");
        let it = SharedConfiguration { state: SharedState::default(), health, caught_up: Arc::default() };
        assert_eq!(it.complete().err().map(|it| it.code()), Some(tonic::Code::Unavailable));
        it.health.ready();
        assert!(it.is_current());
        it.health.not_ready("away");
        assert!(it.complete().is_ok() && !it.is_current());
    }
}
