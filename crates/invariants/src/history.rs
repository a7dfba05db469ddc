//! The decoded content of the logs, without void records.

use std::collections::{BTreeMap, VecDeque};

use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::facts::{
    AgentFact, AuditFact, BillingFact, ContactFact, Delivered, DirectoryFact, LogFact, Meta, Recorded,
    ReportFact, RoutingFact, ThreadFact,
};
use trunkline_model::vocabulary::{AgentId, Cell, LogName, Position};
use trunkline_reporting_rules::signs_in_early;

/// All non-void records of each log, by cell and position.
#[derive(Debug, Clone, Default)]
pub struct History {
    pub directory: Vec<(Cell, Delivered<DirectoryFact>)>,
    pub contacts: Vec<(Cell, Delivered<ContactFact>)>,
    pub routing: Vec<(Cell, Delivered<RoutingFact>)>,
    pub agents: Vec<(Cell, Delivered<AgentFact>)>,
    pub billing: Vec<(Cell, Delivered<BillingFact>)>,
    pub reports: Vec<(Cell, Delivered<ReportFact>)>,
    pub audit: Vec<(Cell, Delivered<AuditFact>)>,
    pub threads: Vec<(Cell, Delivered<ThreadFact>)>,
    pub campaigns: Vec<(Cell, Delivered<CampaignFact>)>,
    pub quality: Vec<(Cell, Delivered<QualityFact>)>,
    pub workforce: Vec<(Cell, Delivered<WorkforceFact>)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct RecordLocation {
    pub log: LogName,
    pub cell: Cell,
    pub position: Position,
}

#[derive(Debug)]
pub struct LocatedFact<'a, F> {
    pub place: RecordLocation,
    /// Its id, stream, times and causes.
    pub meta: &'a Meta,
    pub fact: &'a F,
}

impl<F> Clone for LocatedFact<'_, F> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<F> Copy for LocatedFact<'_, F> {}

impl RecordLocation {
    pub(crate) fn of<F: LogFact>(cell: Cell, record: &Delivered<F>) -> Self {
        Self { log: F::LOG, cell, position: record.position }
    }
}

/// The facts of one log, by cell, position and order in the record.
pub(crate) fn facts<F: LogFact>(
    records: &[(Cell, Delivered<F>)],
) -> impl Iterator<Item = LocatedFact<'_, F>> {
    records.iter().flat_map(|(cell, record)| facts_of(*cell, record))
}

pub(crate) fn facts_of<F: LogFact>(
    cell: Cell,
    record: &Delivered<F>,
) -> impl Iterator<Item = LocatedFact<'_, F>> {
    let place = RecordLocation::of(cell, record);
    record.outcome.facts.iter().map(move |Recorded { meta, fact }| LocatedFact { place, meta, fact })
}

impl History {
    /// Interleaves the partitions of the agents log, so that the facts of an agent who has changed cell are in order. Each partition
    /// keeps its own order, and without such an agent nothing changes.
    #[must_use]
    pub fn with_agents_in_order(mut self) -> Self {
        let mut partitions: BTreeMap<Cell, VecDeque<_>> = BTreeMap::new();
        for (cell, record) in std::mem::take(&mut self.agents) {
            partitions.entry(cell).or_default().push_back(record);
        }
        let mut last: BTreeMap<AgentId, u64> = BTreeMap::new();
        loop {
            let heads = || partitions.iter().filter_map(|(cell, records)| Some((*cell, records.front()?)));
            let folded = |agent_id: &AgentId| last.get(agent_id).copied().unwrap_or(0);
            let due = |(_, record): &(Cell, &Delivered<AgentFact>)| !signs_in_early(&record.outcome, folded);
            // If no record is due, facts were lost; `streams_have_no_gaps` reports that.
            let Some((cell, _)) = heads().find(due).or_else(|| heads().next()) else { return self };
            let Some(record) = partitions.get_mut(&cell).and_then(VecDeque::pop_front) else { return self };
            for event in &record.outcome.facts {
                last.extend(event.fact.agent_id().map(|agent_id| (agent_id.clone(), event.meta.sequence)));
            }
            self.agents.push((cell, record));
        }
    }

    pub fn contact_facts(&self) -> impl Iterator<Item = LocatedFact<'_, ContactFact>> {
        facts(&self.contacts)
    }

    pub fn agent_facts(&self) -> impl Iterator<Item = LocatedFact<'_, AgentFact>> {
        facts(&self.agents)
    }

    pub fn billing_facts(&self) -> impl Iterator<Item = LocatedFact<'_, BillingFact>> {
        facts(&self.billing)
    }

    pub fn campaign_facts(&self) -> impl Iterator<Item = LocatedFact<'_, CampaignFact>> {
        facts(&self.campaigns)
    }

    pub fn directory_facts(&self) -> impl Iterator<Item = LocatedFact<'_, DirectoryFact>> {
        facts(&self.directory)
    }

    pub fn routing_facts(&self) -> impl Iterator<Item = LocatedFact<'_, RoutingFact>> {
        facts(&self.routing)
    }
}
