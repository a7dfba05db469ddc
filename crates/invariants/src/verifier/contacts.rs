//! Brings together all that the logs say about each contact.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_billing_rules::Ledger;
use trunkline_media_rules::replaced_fact;
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{AgentFact, BillingFact, ContactFact, Delivered, LogFact, RoutingFact};
use trunkline_model::kernel::Projection as _;
use trunkline_model::vocabulary::{Cell, ContactId, LogName, Timestamp};
use trunkline_reporting_rules::{Reporting, WorkIndex};
use trunkline_spill::{Partitioner, Scratch};
use trunkline_work::Work;

use super::Summary;
use super::stored::StoredFact;
use crate::history::{History, LocatedFact};

/// Some contacts, each of them whole.
pub(crate) struct ContactPart<'a> {
    /// The facts that name them, in the logs of contacts, routing, agents, billing and campaigns.
    pub history: History,
    /// Their records and finished work, and the work of all contacts that is not finished.
    pub reporting: Reporting,
    pub work: Vec<Work>,
    pub ledger: Ledger,
    /// Those with work that billing has not consumed.
    pub unpriced: BTreeSet<ContactId>,
    summary: &'a Summary,
}

impl ContactPart<'_> {
    /// The time of the last fact of a partition of the contacts log or the agents log.
    pub fn end_of(&self, log: LogName, cell: Cell) -> Option<Timestamp> {
        self.summary.ends.get(&(log, cell)).copied()
    }

    /// Later than every fact of those logs.
    pub fn now(&self) -> Timestamp {
        self.summary.now
    }
}

pub(crate) struct ContactRows(Partitioner<Row>);

enum Row {
    Contact(StoredFact<ContactFact>),
    Routing(StoredFact<RoutingFact>),
    Agent(StoredFact<AgentFact>),
    Billing(StoredFact<BillingFact>),
    Campaign(StoredFact<CampaignFact>),
    Work(Box<Work>),
    Unpriced(ContactId),
}

trunkline_model::saved_choices! {
    Row { Contact(it), Routing(it), Agent(it), Billing(it), Campaign(it), Work(it), Unpriced(it) }
}

impl Row {
    fn contact_fact(&self) -> Option<(Cell, &ContactFact)> {
        let Self::Contact(StoredFact((cell, record))) = self else { return None };
        Some((*cell, &record.outcome.facts.first()?.fact))
    }
}

impl ContactRows {
    pub fn new(scratch: &Scratch) -> Self {
        Self(Partitioner::new(scratch, "contacts"))
    }

    pub fn add_contact(&mut self, seen: LocatedFact<'_, ContactFact>) {
        self.add(seen, Row::Contact);
    }

    pub fn add_routing(&mut self, seen: LocatedFact<'_, RoutingFact>) {
        self.add(seen, Row::Routing);
    }

    pub fn add_agent(&mut self, seen: LocatedFact<'_, AgentFact>) {
        self.add(seen, Row::Agent);
    }

    pub fn add_billing(&mut self, seen: LocatedFact<'_, BillingFact>) {
        self.add(seen, Row::Billing);
    }

    pub fn add_campaign(&mut self, seen: LocatedFact<'_, CampaignFact>) {
        self.add(seen, Row::Campaign);
    }

    fn add<F: LogFact>(&mut self, seen: LocatedFact<'_, F>, row: fn(StoredFact<F>) -> Row) {
        if let Some(contact_id) = seen.fact.contact() {
            self.0.push(contact_id.as_str(), &row(StoredFact::of(seen)));
        }
    }

    pub fn add_work(&mut self, work: Work) {
        if let Some(contact_id) = work.subject.contact_id.clone() {
            self.0.push(contact_id.as_str(), &Row::Work(Box::new(work)));
        }
    }

    pub fn add_unpriced(&mut self, contact_id: &ContactId) {
        self.0.push(contact_id.as_str(), &Row::Unpriced(contact_id.clone()));
    }

    /// Each part borrows the agents of `summary`, which are too large to copy.
    pub fn for_each_part(
        self,
        summary: &mut Summary,
        mut each: impl FnMut(&ContactPart<'_>),
    ) -> io::Result<()> {
        self.0.for_each_part(|rows| {
            let reporting = Reporting { agents: std::mem::take(&mut summary.agents), ..Reporting::default() };
            let (history, work, ledger, unpriced) = Default::default();
            let mut part = ContactPart { history, reporting, work, ledger, unpriced, summary };
            // After a move, the new cell records what becomes of earlier replies. The report store of their contact never sees that.
            let arrivals = rows.iter().filter_map(Row::contact_fact).filter(|it| {
                matches!(it.1, ContactFact::ContactArrived { .. } | ContactFact::ContactRepaired { .. })
            });
            let cells: BTreeMap<_, _> =
                arrivals.map(|(cell, fact)| (fact.contact_id().clone(), cell)).collect();
            let mut late = Vec::new();
            for row in rows {
                let elsewhere = row.contact_fact().is_some_and(|(cell, fact)| {
                    fact.may_follow_end() && cells.get(fact.contact_id()) != Some(&cell)
                });
                match row {
                    Row::Contact(it) if elsewhere => late.push(it.0),
                    row => part.add(row),
                }
            }
            part.history.contacts.extend(late);
            // Only for the checks: the folds above have had the repairs themselves, as the services do.
            let replaced: Vec<_> = part.history.contacts.iter().filter_map(replaced_record).collect();
            part.history.contacts.splice(..0, replaced);
            each(&part);
            summary.agents = part.reporting.agents;
            summary.agents.work = WorkIndex::default();
        })
    }
}

/// The lost fact that a stored repair stands for.
fn replaced_record(
    (cell, record): &(Cell, Delivered<ContactFact>),
) -> Option<(Cell, Delivered<ContactFact>)> {
    let (occurred_at, fact) = replaced_fact(&record.outcome.facts.first()?.fact)?;
    let mut record = record.clone();
    let recorded = record.outcome.facts.first_mut()?;
    (recorded.meta.occurred_at, recorded.fact) = (occurred_at, fact);
    Some((*cell, record))
}

impl ContactPart<'_> {
    fn add(&mut self, row: Row) {
        match row {
            Row::Contact(StoredFact(record)) => {
                record.1.outcome.facts.iter().for_each(|it| self.reporting.contacts.fold(it));
                self.history.contacts.push(record);
            }
            Row::Routing(it) => self.history.routing.push(it.0),
            Row::Agent(it) => self.history.agents.push(it.0),
            Row::Billing(StoredFact(record)) => {
                record.1.outcome.facts.iter().for_each(|it| self.ledger.fold(it));
                self.history.billing.push(record);
            }
            Row::Campaign(it) => self.history.campaigns.push(it.0),
            Row::Work(work) => {
                self.reporting.agents.work.add(&work);
                self.work.push(*work);
            }
            Row::Unpriced(contact_id) => _ = self.unpriced.insert(contact_id),
        }
    }
}
