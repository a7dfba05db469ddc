//! Reads the contacts log and the agents log in step, and folds them as reporting does.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_model::facts::{AgentFact, ContactFact, Delivered, LogFact};
use trunkline_model::vocabulary::{Cell, ContactId, LogName, Timestamp};
use trunkline_reporting_rules::{Agents, WorkIndex, signs_in_early};
use trunkline_work::{Backlog, Finished};

use crate::history::RecordLocation;
use crate::logs::{Partitions, Records};

/// The halves of work by which one log may be ahead. Imports break the order of time, so time alone keeps no step.
const BACKLOG_MAX: usize = 200;

/// How many ended contacts are remembered at least. A node may repeat facts for an hour; this is five hours of 1,000 agents.
const ENDED_COUNT: usize = 50_000;

pub(crate) enum WorkRecord {
    Contacts(Delivered<ContactFact>),
    Agents(Delivered<AgentFact>),
}

pub(crate) struct WorkReader<'a> {
    /// Those that are being read. A reader has buffers, so the next one is opened only when none of these can go on.
    cells: BTreeMap<Cell, CellLogs<'a>>,
    unopened: (Partitions<'a, ContactFact>, Partitions<'a, AgentFact>),
    /// It keeps no finished work. The caller takes its quarters.
    pub agents: Agents,
    /// The latest, and those before them. The fold would take a fact after the end for a new contact that never ends.
    ended: [BTreeSet<ContactId>; 2],
}

struct CellLogs<'a> {
    contacts: Lookahead<'a, ContactFact>,
    agents: Lookahead<'a, AgentFact>,
}

struct Lookahead<'a, F> {
    next: Option<Delivered<F>>,
    rest: Option<Records<'a, F>>,
}

impl<'a, F: LogFact> Lookahead<'a, F> {
    fn new(rest: Option<Records<'a, F>>) -> io::Result<Self> {
        let mut lookahead = Self { next: None, rest };
        lookahead.take()?;
        Ok(lookahead)
    }

    fn take(&mut self) -> io::Result<Option<Delivered<F>>> {
        let next = self.rest.as_mut().and_then(Iterator::next).transpose()?;
        Ok(std::mem::replace(&mut self.next, next))
    }

    fn peek(&self, cell: Cell) -> Option<(RecordLocation, Option<Timestamp>)> {
        let record = self.next.as_ref()?;
        Some((RecordLocation::of(cell, record), record.outcome.facts.first().map(|it| it.meta.occurred_at)))
    }
}

impl<'a> WorkReader<'a> {
    pub fn new(contacts: Partitions<'a, ContactFact>, agents: Partitions<'a, AgentFact>) -> Self {
        Self {
            cells: BTreeMap::new(),
            unopened: (contacts, agents),
            agents: Agents::default(),
            ended: Default::default(),
        }
    }

    /// Returns whether there was another cell.
    fn open_cell(&mut self) -> io::Result<bool> {
        self.cells.retain(|_, it| it.contacts.next.is_some() || it.agents.next.is_some());
        let (contacts, agents) = &mut self.unopened;
        let Some(&cell) = contacts.keys().chain(agents.keys()).min() else { return Ok(false) };
        let (contacts, agents) =
            (Lookahead::new(contacts.remove(&cell))?, Lookahead::new(agents.remove(&cell))?);
        self.cells.insert(cell, CellLogs { contacts, agents });
        Ok(true)
    }

    /// The next record, and what it has finished. In each cell, the records that are `preferred` come first.
    pub fn next(
        &mut self,
        preferred: impl Fn(RecordLocation) -> bool,
    ) -> io::Result<Option<(RecordLocation, WorkRecord, Vec<Finished>)>> {
        let place = loop {
            let heads = || self.cells.iter().filter_map(|(cell, logs)| self.head(*cell, logs, &preferred));
            let (due, first) = (heads().find(|it| self.is_due(*it)), heads().next());
            // If no record of any cell is due, facts were lost; `streams_have_no_gaps` reports that.
            if due.is_some() || !self.open_cell()? {
                break due.or(first);
            }
        };
        let Some(place) = place else { return Ok(None) };
        let Some(logs) = self.cells.get_mut(&place.cell) else { return Ok(None) };
        let record = match place.log {
            LogName::Agents => logs.agents.take()?.map(WorkRecord::Agents),
            _ => logs.contacts.take()?.map(WorkRecord::Contacts),
        };
        Ok(record.map(|record| {
            let finished = self.fold(&record);
            (place, record, finished)
        }))
    }

    /// The next record of a cell.
    fn head(
        &self,
        cell: Cell,
        logs: &CellLogs<'_>,
        preferred: impl Fn(RecordLocation) -> bool,
    ) -> Option<RecordLocation> {
        let (contacts, agents) = match (logs.contacts.peek(cell), logs.agents.peek(cell)) {
            (Some(contacts), Some(agents)) => (contacts, agents),
            (contacts, agents) => return contacts.or(agents).map(|(place, _)| place),
        };
        let Backlog { for_agents, for_contacts } = self.agents.fold.backlog(cell);
        let agents_first = if preferred(agents.0) != preferred(contacts.0) {
            preferred(agents.0)
        } else if for_agents.max(for_contacts) > BACKLOG_MAX {
            for_agents > for_contacts
        } else {
            agents.1 < contacts.1
        };
        Some(if agents_first { agents.0 } else { contacts.0 })
    }

    /// After an agent's move to another cell, its facts are held back until the earlier ones in the old cell are read.
    fn is_due(&self, place: RecordLocation) -> bool {
        let record = self.cells.get(&place.cell).and_then(|it| it.agents.next.as_ref());
        place.log != LogName::Agents
            || !record
                .is_some_and(|it| signs_in_early(&it.outcome, |agent_id| self.agents.sequence(agent_id)))
    }

    fn fold(&mut self, record: &WorkRecord) -> Vec<Finished> {
        let mut finished = Vec::new();
        match record {
            WorkRecord::Agents(record) => finished = self.agents.fold_agents(&record.outcome),
            WorkRecord::Contacts(record) => {
                for event in &record.outcome.facts {
                    let contact_id = event.fact.contact_id();
                    if self.ended.iter().any(|it| it.contains(contact_id)) {
                        continue;
                    }
                    finished.extend(self.agents.fold_contact(event));
                    if matches!(event.fact, ContactFact::ContactEnded { .. }) {
                        self.ended[0].insert(contact_id.clone());
                    }
                }
            }
        }
        if self.ended[0].len() >= ENDED_COUNT {
            self.ended[1] = std::mem::take(&mut self.ended[0]);
        }
        self.agents.work = WorkIndex::default();
        finished
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::ReleaseOutcome;
    use trunkline_model::samples::{self, FactRecorder};
    use trunkline_model::vocabulary::{ContactEndCause, Position};

    use super::*;
    use crate::history::History;

    fn add<F: LogFact>(log: &mut Vec<(Cell, Delivered<F>)>, pen: &mut FactRecorder, at: i64, facts: Vec<F>) {
        let (position, outcome) = (Position(log.len() as u64), pen.outcome(at, facts));
        log.push((Cell(0), Delivered { position, lane: String::new(), outcome }));
    }

    #[test]
    fn few_contacts_are_held_although_one_log_begins_with_a_later_time() {
        let (mut history, pen) = (History::default(), &mut FactRecorder::default());
        let mut later = pen.outcome(1_000_000_000, [samples::signed_in(&samples::id("agt_other"))]);
        // Like an import, it moves no clock.
        later.facts[0].meta.recorded_at = Timestamp(0);
        history
            .agents
            .push((Cell(0), Delivered { position: Position(0), lane: String::new(), outcome: later }));
        let count = 5 * BACKLOG_MAX;
        for nth in 0..count {
            let (call, at) = (samples::call(&format!("c{nth}")), nth as i64 * 1_000);
            add(&mut history.contacts, pen, at, vec![call.arrived(), call.requested(), call.connected()]);
            add(&mut history.agents, pen, at, vec![call.reserved(), call.accepted()]);
            add(
                &mut history.contacts,
                pen,
                at + 500,
                vec![call.disconnected(), call.ended(ContactEndCause::Completed)],
            );
            add(&mut history.agents, pen, at + 500, vec![call.released(ReleaseOutcome::Completed)]);
        }
        let logs = history.logs();
        let (mut reader, mut work_count) = (WorkReader::new(logs.contacts, logs.agents), 0);
        while let Some((.., finished)) = reader.next(|_| true).unwrap() {
            work_count += finished.iter().filter(|it| matches!(it, Finished::Work(_))).count();
            assert!(reader.agents.fold.contacts().len() <= BACKLOG_MAX + 2);
        }
        assert_eq!(work_count, count);
    }
}
