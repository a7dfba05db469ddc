//! The logs as they are read, one record at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::facts::{
    AgentFact, AuditFact, BillingFact, ContactFact, Delivered, DirectoryFact, ReportFact, RoutingFact,
    ThreadFact,
};
use trunkline_model::vocabulary::Cell;

use crate::history::History;

pub(crate) type Records<'a, F> = Box<dyn Iterator<Item = io::Result<Delivered<F>>> + 'a>;

/// The non-void records of one log, by cell.
pub type Partitions<'a, F> = BTreeMap<Cell, Records<'a, F>>;

pub struct Logs<'a> {
    pub directory: Partitions<'a, DirectoryFact>,
    pub contacts: Partitions<'a, ContactFact>,
    pub routing: Partitions<'a, RoutingFact>,
    pub agents: Partitions<'a, AgentFact>,
    pub billing: Partitions<'a, BillingFact>,
    pub reports: Partitions<'a, ReportFact>,
    pub audit: Partitions<'a, AuditFact>,
    pub threads: Partitions<'a, ThreadFact>,
    pub campaigns: Partitions<'a, CampaignFact>,
    pub quality: Partitions<'a, QualityFact>,
    pub workforce: Partitions<'a, WorkforceFact>,
}

impl History {
    pub fn logs(&self) -> Logs<'_> {
        Logs {
            directory: partitions(&self.directory),
            contacts: partitions(&self.contacts),
            routing: partitions(&self.routing),
            agents: partitions(&self.agents),
            billing: partitions(&self.billing),
            reports: partitions(&self.reports),
            audit: partitions(&self.audit),
            threads: partitions(&self.threads),
            campaigns: partitions(&self.campaigns),
            quality: partitions(&self.quality),
            workforce: partitions(&self.workforce),
        }
    }
}

fn partitions<F: Clone>(records: &[(Cell, Delivered<F>)]) -> Partitions<'_, F> {
    let of_cell = |cell: Cell| -> Records<'_, F> {
        Box::new(records.iter().filter(move |it| it.0 == cell).map(|it| Ok(it.1.clone())))
    };
    let cells: BTreeSet<Cell> = records.iter().map(|it| it.0).collect();
    cells.into_iter().map(|cell| (cell, of_cell(cell))).collect()
}

/// Reads a log cell by cell.
pub(crate) fn for_each_record<F>(
    log: Partitions<'_, F>,
    mut each: impl FnMut(Cell, Delivered<F>),
) -> io::Result<()> {
    for (cell, records) in log {
        for record in records {
            each(cell, record?);
        }
    }
    Ok(())
}
