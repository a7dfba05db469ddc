//! The input logs of billing, and the open work folded from them.

use std::collections::BTreeMap;

use futures::FutureExt as _;
use trunkline_billing_rules::{Work, attempt_work};
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{AgentFact, ContactFact, Delivered, DirectoryFact, LogFact as _, Outcome};
use trunkline_model::vocabulary::{Cell, InputPosition, LogName, Position};
use trunkline_proto::convert::WireFact;
use trunkline_runtime_host::sources::{Mark, Marks};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, Pace, ReadFrom, SharedLog};

use crate::meter::SharedMeter;
use crate::store::OpenWork;

/// The whole directory log is in this partition.
pub(crate) const DIRECTORY: Cell = Cell(0);
/// The batch size of work priced in one record. The last input record's work is included in full, even beyond this limit.
pub(crate) const WORK_COUNT_MAX: usize = 128;
/// The most input records in one batch, so that a log whose records finish no work does not run far ahead of the other.
const RECORD_COUNT_MAX: usize = 1_024;

/// A reader after a mark, or from the start without one.
pub(crate) async fn reader<F: WireFact>(
    log: &SharedLog,
    cell: Cell,
    mark: Option<&Mark>,
) -> Result<FactReader<F>, LogError> {
    match mark {
        Some(mark) => FactReader::open_at(log, cell, mark.position, mark.fence.clone()).await,
        None => FactReader::open(log, cell, ReadFrom::Start).await,
    }
}

/// How far a reader has read; `None` before its first record.
pub(crate) fn mark_of<F: WireFact>(reader: &FactReader<F>) -> Option<Mark> {
    Some(Mark { position: reader.position()?, fence: reader.fence().clone() })
}

/// The positions up to which the contacts log and the agents log are to be read; `None` for a log that needs no reading.
pub(crate) struct Ends {
    pub contacts: Option<Position>,
    pub agents: Option<Position>,
}

impl Ends {
    /// The present ends of a cell's logs.
    pub async fn of(log: &SharedLog, cell: Cell) -> Result<Self, LogError> {
        Ok(Self {
            contacts: log.end(LogName::Contacts, cell).await?,
            agents: log.end(LogName::Agents, cell).await?,
        })
    }
}

/// The work that one record finished, with the record's log and position.
pub(crate) type FinishedWork = (Vec<Work>, LogName, Position);

/// The input readers of a cell, with its work in progress.
pub(crate) struct Inputs {
    cell: Cell,
    pub contacts: FactReader<ContactFact>,
    pub agents: FactReader<AgentFact>,
    pub meter: SharedMeter,
    pub campaigns: FactReader<CampaignFact>,
    /// Whether an attempt was read. Until then no record names the campaigns log, which earlier releases do not know.
    has_attempts: bool,
}

impl Inputs {
    pub async fn open(log: &SharedLog, cell: Cell, open_work: OpenWork) -> Result<Self, LogError> {
        let mark = |name: LogName| open_work.marks.0.get(&(name, cell));
        Ok(Self {
            cell,
            contacts: reader(log, cell, mark(LogName::Contacts)).await?,
            agents: reader(log, cell, mark(LogName::Agents)).await?,
            campaigns: reader(log, cell, mark(LogName::Campaigns)).await?,
            has_attempts: false,
            meter: SharedMeter::new(open_work.meter),
        })
    }

    /// The open work, with how far the logs were read.
    pub fn open_work(&self, directory: Option<&Mark>) -> OpenWork {
        let marks = [
            ((LogName::Contacts, self.cell), mark_of(&self.contacts)),
            ((LogName::Agents, self.cell), mark_of(&self.agents)),
            ((LogName::Campaigns, self.cell), mark_of(&self.campaigns)),
            ((LogName::Directory, DIRECTORY), directory.cloned()),
        ];
        let marks: BTreeMap<_, _> = marks.into_iter().filter_map(|(of, mark)| Some((of, mark?))).collect();
        OpenWork { meter: self.meter.lock().clone(), marks: Marks(marks) }
    }

    pub fn consumed(&self, directory: Option<&Mark>) -> Vec<InputPosition> {
        let positions = [
            (ContactFact::LOG, self.cell, self.contacts.position()),
            (AgentFact::LOG, self.cell, self.agents.position()),
            (CampaignFact::LOG, self.cell, self.campaigns.position().filter(|_| self.has_attempts)),
            (DirectoryFact::LOG, DIRECTORY, directory.map(|it| it.position)),
        ];
        let known = |(log, cell, position): (LogName, Cell, Option<Position>)| {
            Some(InputPosition { log, cell, position: position? })
        };
        positions.into_iter().filter_map(known).collect()
    }

    /// Sets the readers to [`Pace::Background`]: pricing is not latency-sensitive.
    pub fn unhurried(&mut self) {
        self.contacts.pace(Pace::Background);
        self.agents.pace(Pace::Background);
        self.campaigns.pace(Pace::Background);
    }

    /// Folds the next record of the log that is behind; `None` once both have reached their ends.
    ///
    /// The meter holds the work of one log until it has read the same time in the other. Reading in step keeps that small.
    pub async fn next_in_step(&mut self, ends: &mut Ends) -> Result<Option<FinishedWork>, LogError> {
        loop {
            let behind = self.meter.lock().log_behind(self.cell);
            let contacts_next = ends.agents.is_none() || behind == LogName::Contacts;
            match (ends.contacts.filter(|_| contacts_next), ends.agents) {
                (Some(end), _) => match self.contacts.next_to(end).await? {
                    Some(it) => {
                        return Ok(Some((
                            self.meter.fold_contacts(&it.outcome),
                            LogName::Contacts,
                            it.position,
                        )));
                    }
                    None => ends.contacts = None,
                },
                (None, Some(end)) => match self.agents.next_to(end).await? {
                    Some(it) => {
                        return Ok(Some((self.meter.fold_agents(&it.outcome), LogName::Agents, it.position)));
                    }
                    None => ends.agents = None,
                },
                (None, None) => return Ok(None),
            }
        }
    }

    /// A batch of the work that [`Inputs::next_in_step`] finds; `None` when no record is left.
    pub async fn batch_in_step(&mut self, ends: &mut Ends) -> Result<Option<Vec<Work>>, LogError> {
        let mut batch: Option<Vec<Work>> = None;
        for _ in 0..RECORD_COUNT_MAX {
            let Some((work, ..)) = self.next_in_step(ends).await? else { break };
            let batch = batch.get_or_insert_default();
            batch.extend(work);
            if batch.len() >= WORK_COUNT_MAX {
                break;
            }
        }
        Ok(batch)
    }

    /// The work finished by a contacts record and by the records already available after it.
    pub fn talked(&mut self, first: Delivered<ContactFact>) -> Result<Vec<Work>, LogError> {
        burst(&mut self.contacts, first, |outcome| self.meter.fold_contacts(outcome))
    }

    /// The attempts settled by a campaigns record and by the records already available after it.
    pub fn attempted(&mut self, first: Delivered<CampaignFact>) -> Result<Vec<Work>, LogError> {
        let work = burst(&mut self.campaigns, first, attempts)?;
        self.has_attempts |= !work.is_empty();
        Ok(work)
    }

    /// The work finished by an agents record and by the records already available after it.
    pub fn worked(&mut self, first: Delivered<AgentFact>) -> Result<Vec<Work>, LogError> {
        burst(&mut self.agents, first, |outcome| self.meter.fold_agents(outcome))
    }
}

/// The attempts that one record of campaigns settled.
pub(crate) fn attempts(outcome: &Outcome<CampaignFact>) -> Vec<Work> {
    outcome.facts.iter().filter_map(attempt_work).collect()
}

/// The work ended by a record and by the records already available after it. A batch needs only one directory read and one
/// output record.
fn burst<F: WireFact>(
    reader: &mut FactReader<F>,
    first: Delivered<F>,
    mut fold: impl FnMut(&Outcome<F>) -> Vec<Work>,
) -> Result<Vec<Work>, LogError> {
    let mut work = fold(&first.outcome);
    for _ in 1..RECORD_COUNT_MAX {
        if work.len() >= WORK_COUNT_MAX {
            break;
        }
        let Some(next) = reader.next().now_or_never() else { break };
        work.extend(fold(&next?.outcome));
    }
    Ok(work)
}
