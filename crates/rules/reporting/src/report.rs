//! The rows and the total of a report. Those of different contacts can be added.

use std::collections::BTreeMap;

use trunkline_model::vocabulary::{AgentId, Channel, QueueId, Timestamp};

use crate::{Counted, CountedVisit, Figures, Scope, TermVersion};

/// The grouping of a report's rows within each step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ReportGroup {
    Nothing,
    Queue,
    Agent,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct ReportQuery {
    pub queue_id: Option<QueueId>,
    pub agent_id: Option<AgentId>,
    pub channel: Option<Channel>,
    pub by: ReportGroup,
    /// The beginning of each step, and then the end of the last one.
    pub bounds: Vec<Timestamp>,
}

impl ReportQuery {
    /// From the beginning of the first step to the end of the last.
    pub fn range(&self) -> (Timestamp, Timestamp) {
        [self.bounds.first(), self.bounds.last()].map(|it| it.copied().unwrap_or_default()).into()
    }

    /// The same query for waits that began in `from..to`, and the number that its first step has here. Periods that divide this
    /// time alike give equal queries.
    pub fn within(&self, from: Timestamp, to: Timestamp) -> (usize, Self) {
        let first = self.bounds.partition_point(|it| *it <= from).saturating_sub(1);
        let bounds = self.bounds.iter().take(self.bounds.partition_point(|it| *it < to) + 1).skip(first);
        let (queue_id, agent_id) = (self.queue_id.clone(), self.agent_id.clone());
        (
            first,
            Self { queue_id, agent_id, bounds: bounds.map(|it| from.max(*it).min(to)).collect(), ..*self },
        )
    }

    fn step_of(&self, counted: &Counted) -> Option<usize> {
        let end = self.bounds.partition_point(|it| *it <= counted.wait.entered_at);
        end.checked_sub(1).filter(|_| end < self.bounds.len())
    }
}

#[derive(Debug)]
pub struct ReportTotals {
    /// By step, then by the id of the queue or agent; empty for none.
    pub rows: Vec<BTreeMap<String, Box<Figures>>>,
    /// It is no sum of rows: a contact may be in the rows of several queues and agents.
    pub total: Figures,
}

impl ReportTotals {
    pub fn new(query: &ReportQuery) -> Self {
        Self { rows: vec![BTreeMap::new(); query.bounds.len().saturating_sub(1)], total: Figures::default() }
    }

    /// Counts the visits of one contact, whose thresholds are set.
    pub fn add(&mut self, query: &ReportQuery, terms: &[Vec<TermVersion>], stays: &[CountedVisit]) {
        if query.channel.is_some_and(|wanted| stays.iter().any(|it| it.measured.channel != wanted)) {
            return;
        }
        let mut add_to_row = |group: &str, counted: &Counted| {
            let Some(groups) = query.step_of(counted).and_then(|step| self.rows.get_mut(step)) else {
                return;
            };
            match groups.get_mut(group) {
                Some(figures) => figures.add_under(terms, counted),
                None => groups.entry(group.to_owned()).or_default().add_under(terms, counted),
            }
        };
        let scope = Scope { queues: query.queue_id.as_slice(), agent_id: query.agent_id.as_ref() };
        // Most contacts have one visit, which counts for its queue as it does for the total.
        let one_visit = stays.len() == 1;
        for counted in scope.count(stays).filter(|it| query.step_of(it).is_some()) {
            self.total.add_under(terms, &counted);
            match query.by {
                ReportGroup::Nothing => add_to_row("", &counted),
                ReportGroup::Queue if one_visit => add_to_row(counted.wait.queue_id.as_str(), &counted),
                ReportGroup::Queue | ReportGroup::Agent => {}
            }
        }
        match query.by {
            ReportGroup::Queue if !one_visit => {
                scope.count_by_queue(stays, |it| add_to_row(it.wait.queue_id.as_str(), &it))
            }
            ReportGroup::Agent => scope
                .count_by_agent(stays, |agent_id, it| add_to_row(agent_id.map_or("", AgentId::as_str), &it)),
            ReportGroup::Nothing | ReportGroup::Queue => {}
        }
    }

    /// Adds the totals of other contacts, counted for a query from [`ReportQuery::within`].
    pub fn merge(&mut self, first_step: usize, other: &Self) {
        self.total.merge(&other.total);
        for (own, other) in self.rows.iter_mut().skip(first_step).zip(&other.rows) {
            other.iter().for_each(|(group, figures)| own.entry(group.clone()).or_default().merge(figures));
        }
    }

    /// An estimate of its size in memory.
    pub fn byte_count(&self) -> usize {
        let rows = self.rows.iter().flat_map(BTreeMap::values).map(|it| it.byte_count());
        size_of_val(self.rows.as_slice()) + rows.sum::<usize>() + self.total.byte_count()
    }
}
