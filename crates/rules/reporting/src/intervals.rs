//! The 15-minute cells in UTC: numerators and denominators, never percentages.
//!
//! A contact counts for a queue once, in the interval in which it first came to it, as forecasts and Erlang formulas require. The threshold (directory
//! log) and the agents' work are joined visit by visit when a report asks for a cell, because
//! a cell must not depend on which log was read first. The threshold is the one in force when the visit
//! began.

use std::collections::BTreeMap;

use crate::contacts::Contacts;
use crate::definitions::Definitions;
use crate::figures::Figures;
use crate::responses::ResponseTotals;
use crate::scope::Scope;
use crate::visits::stays;
use crate::work::{Agents, WorkTotals};
use trunkline_model::vocabulary::{Channel, CompanyId, Millis, QueueId, Timestamp};

/// The width of a cell. Local hours and days are unions of cells.
pub const INTERVAL: Millis = Millis::from_secs(900);

/// How many visits there were, and how they ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct VisitCounts {
    /// Begun.
    pub entered: u64,
    /// Ended by an agent.
    pub answered: u64,
    /// Ended by the caller.
    pub abandoned: u64,
    pub flowed_out: u64,
    /// Not ended.
    pub waiting: u64,
}

impl VisitCounts {
    pub fn merge(&mut self, other: &VisitCounts) {
        self.entered += other.entered;
        self.answered += other.answered;
        self.abandoned += other.abandoned;
        self.flowed_out += other.flowed_out;
        self.waiting += other.waiting;
    }

    /// Whether every visit is accounted for exactly once: `entered = answered + abandoned + flowed_out + waiting`.
    pub fn law_holds(&self) -> bool {
        self.entered == self.answered + self.abandoned + self.flowed_out + self.waiting
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IntervalCell {
    /// The start, a multiple of [`INTERVAL`].
    pub from: Timestamp,
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    /// The contacts that were offered to the queue.
    pub counts: VisitCounts,
    pub callbacks: VisitCounts,
    /// The calls that agents placed.
    pub outbound: VisitCounts,
    /// Of the answered, those that waited no longer than the company's threshold.
    pub answered_within_threshold: u64,
    pub abandoned_within_threshold: u64,
    pub answered_wait_ms: Millis,
    pub abandoned_wait_ms: Millis,
    /// The longest wait of any visit that ended.
    pub wait_ms_max: Millis,
    /// All finished work of agents.
    pub work: WorkTotals,
    pub callback_work: WorkTotals,
    /// The offered contacts, in the order of [`Channel::ALL`].
    pub channels: [VisitCounts; Channel::ALL.len()],
    /// The response times, in the order of `ResponseKind::ALL`.
    pub responses: [ResponseTotals; 3],
}

impl IntervalCell {
    pub fn of(company_id: CompanyId, from: Timestamp, queue_id: QueueId, figures: &Figures) -> Self {
        let Figures { visits, callbacks, outbound, tally, work, called_back, .. } = figures;
        Self {
            from,
            company_id,
            queue_id,
            counts: *visits,
            callbacks: *callbacks,
            outbound: *outbound,
            answered_within_threshold: tally.answered_within,
            abandoned_within_threshold: tally.abandoned_within,
            answered_wait_ms: figures.answered_wait_ms,
            abandoned_wait_ms: figures.abandoned_wait_ms,
            wait_ms_max: figures.wait_ms_max,
            work: *work,
            callback_work: *called_back,
            channels: figures.channels,
            responses: figures.responses.clone(),
        }
    }
}

/// The cells of one company that start in `from..to`, by start, then queue. Cells without a visit are not listed.
pub fn interval_cells(
    contacts: &Contacts,
    agents: &Agents,
    definitions: &Definitions,
    company_id: &CompanyId,
    from: Timestamp,
    to: Timestamp,
) -> Vec<IntervalCell> {
    let now = contacts.newest_at().unwrap_or_default();
    let mut cells: BTreeMap<(Timestamp, QueueId), Figures> = BTreeMap::new();
    for record in contacts.records() {
        let mut stays = stays(record, agents, now);
        stays.retain(|stay| stay.company_id == *company_id);
        stays.iter_mut().for_each(|stay| definitions.set_threshold(stay));
        Scope::COMPANY.count_by_queue(&stays, |it| {
            let start = it.wait.entered_at.floor_to(INTERVAL);
            if from <= start && start < to {
                cells.entry((start, it.wait.queue_id.clone())).or_default().add(&it);
            }
        });
    }
    let cell = |((from, queue_id), figures): ((Timestamp, QueueId), Figures)| {
        IntervalCell::of(company_id.clone(), from, queue_id, &figures)
    };
    cells.into_iter().map(cell).collect()
}
