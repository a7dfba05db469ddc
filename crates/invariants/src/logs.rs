//! The logs as they are read, one record at a time.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;

use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::facts::{
    AgentFact, AuditFact, BillingFact, ContactFact, Delivered, DirectoryFact, MoveStage, MoveStep,
    ReportFact, RoutingFact, ThreadFact,
};
use trunkline_model::vocabulary::{Cell, CompanyId};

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

/// As [`for_each_record`], but a cell waits at a company's arrival until its former cell is read up to the departure.
pub(crate) fn for_each_in_move_order<F>(
    log: Partitions<'_, F>,
    step_of: impl Fn(&F) -> Option<(&CompanyId, &MoveStep)>,
    mut each: impl FnMut(Cell, Delivered<F>),
) -> io::Result<()> {
    let moves = |record: &Delivered<F>, stage| {
        let steps = record.outcome.facts.iter().filter_map(|it| step_of(&it.fact));
        steps.filter(|it| it.1.stage == stage).map(|it| (it.0.clone(), it.1.moved_at)).collect::<Vec<_>>()
    };
    let mut unread: VecDeque<_> = log.into_iter().map(|(cell, records)| (cell, records.peekable())).collect();
    let (mut departures, mut waiting_count) = (BTreeSet::new(), 0);
    while let Some((cell, mut records)) = unread.pop_front() {
        // When all cells wait, a recovery has lost a departure.
        while let Some(record) = records.next_if(|it| {
            waiting_count > unread.len()
                || it.iter().flat_map(|it| moves(it, MoveStage::Arrived)).all(|it| departures.contains(&it))
        }) {
            let record = record?;
            departures
                .extend([MoveStage::Left, MoveStage::Arrived].into_iter().flat_map(|it| moves(&record, it)));
            waiting_count = 0;
            each(cell, record);
        }
        if records.peek().is_some() {
            waiting_count += 1;
            unread.push_back((cell, records));
        }
    }
    Ok(())
}

pub(crate) fn thread_step(fact: &ThreadFact) -> Option<(&CompanyId, &MoveStep)> {
    if let ThreadFact::MoveAdvanced { company_id, step, .. } = fact { Some((company_id, step)) } else { None }
}

pub(crate) fn campaign_step(fact: &CampaignFact) -> Option<(&CompanyId, &MoveStep)> {
    if let CampaignFact::MoveAdvanced { company_id, step, .. } = fact {
        Some((company_id, step))
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::{FactRecorder, id};
    use trunkline_model::vocabulary::{Position, Timestamp};

    use super::*;

    /// The cells in the order in which these steps are read.
    fn order(steps: &[(u32, i64, MoveStage)]) -> Vec<u32> {
        let record = |&(cell, at, stage)| {
            let step = MoveStep {
                moved_at: Timestamp(at),
                stage,
                released_at: Timestamp(0),
                cursor: Vec::new(),
                records: Vec::new(),
            };
            let outcome = FactRecorder::default().outcome(
                at,
                [ThreadFact::MoveAdvanced { company_id: id("cmp_aurora"), cell: Cell(cell), step }],
            );
            (Cell(cell), Delivered { position: Position(0), lane: String::new(), outcome })
        };
        let (log, mut cells) = (steps.iter().map(record).collect::<Vec<_>>(), Vec::new());
        for_each_in_move_order(partitions(&log), thread_step, |cell, _| cells.push(cell.0)).unwrap();
        cells
    }

    #[test]
    fn a_company_is_followed_through_its_cells_also_when_a_departure_is_lost() {
        use MoveStage::{Arrived, Left};
        let steps =
            [(2, 1, Left), (0, 1, Arrived), (0, 2, Left), (1, 2, Arrived), (1, 3, Left), (0, 3, Arrived)];
        assert_eq!(order(&steps), [2, 0, 0, 1, 1, 0]);
        assert_eq!(order(&steps[1..]), [0, 0, 1, 1, 0]);
    }
}
