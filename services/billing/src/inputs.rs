//! The input logs of billing, and the open work folded from them.

use std::collections::BTreeMap;

use futures::FutureExt as _;
use trunkline_billing_rules::{Talks, Work, attempt_work};
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{AgentFact, ContactFact, Delivered, DirectoryFact, LogFact as _, Outcome};
use trunkline_model::vocabulary::{Cell, InputPosition, LogName, Position};
use trunkline_proto::convert::WireFact;
use trunkline_runtime_host::sources::{Mark, Marks};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, Pace, ReadFrom, SharedLog};

use crate::engagements::SharedEngagements;
use crate::store::OpenWork;

/// The whole directory log is in this partition.
pub(crate) const DIRECTORY: Cell = Cell(0);
/// The batch size of work priced in one record. The last input record's work is included in full, even beyond this limit.
pub(crate) const WORK_COUNT_MAX: usize = 128;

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

/// The input readers of a cell, with its work in progress.
pub(crate) struct Inputs {
    cell: Cell,
    pub contacts: FactReader<ContactFact>,
    talks: Talks,
    pub agents: FactReader<AgentFact>,
    pub engagements: SharedEngagements,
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
            talks: open_work.talks,
            engagements: SharedEngagements::new(open_work.engagements),
        })
    }

    /// The open work, with how far the logs were read.
    pub fn open_work(&self, directory: &FactReader<DirectoryFact>) -> OpenWork {
        let marks = [
            ((LogName::Contacts, self.cell), mark_of(&self.contacts)),
            ((LogName::Agents, self.cell), mark_of(&self.agents)),
            ((LogName::Campaigns, self.cell), mark_of(&self.campaigns)),
            ((LogName::Directory, DIRECTORY), mark_of(directory)),
        ];
        let marks: BTreeMap<_, _> = marks.into_iter().filter_map(|(of, mark)| Some((of, mark?))).collect();
        OpenWork {
            talks: self.talks.clone(),
            engagements: self.engagements.lock().clone(),
            marks: Marks(marks),
        }
    }

    pub fn consumed(&self, directory: &FactReader<DirectoryFact>) -> Vec<InputPosition> {
        let positions = [
            (ContactFact::LOG, self.cell, self.contacts.position()),
            (AgentFact::LOG, self.cell, self.agents.position()),
            (CampaignFact::LOG, self.cell, self.campaigns.position().filter(|_| self.has_attempts)),
            (DirectoryFact::LOG, DIRECTORY, directory.position()),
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

    /// The work ended by a contacts record and by the records already available after it.
    pub fn talked(&mut self, first: Delivered<ContactFact>) -> Result<Vec<Work>, LogError> {
        burst(&mut self.contacts, first, |outcome| {
            outcome.facts.iter().flat_map(|event| self.talks.fold(event)).collect()
        })
    }

    /// The work that one record of contacts ended.
    pub fn talked_alone(&mut self, record: &Delivered<ContactFact>) -> Vec<Work> {
        record.outcome.facts.iter().flat_map(|event| self.talks.fold(event)).collect()
    }

    /// The attempts settled by a campaigns record and by the records already available after it.
    pub fn attempted(&mut self, first: Delivered<CampaignFact>) -> Result<Vec<Work>, LogError> {
        let work = burst(&mut self.campaigns, first, attempts)?;
        self.has_attempts |= !work.is_empty();
        Ok(work)
    }

    /// The work ended by an agents record and by the records already available after it.
    pub fn worked(&mut self, first: Delivered<AgentFact>) -> Result<Vec<Work>, LogError> {
        burst(&mut self.agents, first, |outcome| self.engagements.fold(outcome))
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
    while work.len() < WORK_COUNT_MAX
        && let Some(next) = reader.next().now_or_never()
    {
        work.extend(fold(&next?.outcome));
    }
    Ok(work)
}
