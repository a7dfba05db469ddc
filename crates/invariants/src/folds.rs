//! The product's own folds over a whole history, for the checks that compare them with each other or with the facts.

use std::collections::BTreeMap;

use trunkline_billing_rules::{Ledger, Meter, Terms, Work};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_reporting_rules::Reporting;
use trunkline_work::Finished;

use crate::history::History;

impl History {
    /// Contacts and agents' work as reports have them, with all that is finished.
    pub(crate) fn reporting(&self) -> (Reporting, Vec<Finished>) {
        let (mut reporting, mut finished) = (Reporting::default(), Vec::new());
        for event in self.contacts.iter().flat_map(|(_, it)| &it.outcome.facts) {
            finished.extend(reporting.fold_contact(event));
        }
        for (_, record) in &self.agents {
            finished.extend(reporting.fold_agents(&record.outcome));
        }
        (reporting, finished)
    }

    pub(crate) fn terms(&self) -> Terms {
        let mut terms = Terms::default();
        self.directory.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| terms.fold(it));
        terms
    }

    pub(crate) fn ledger(&self) -> Ledger {
        let mut ledger = Ledger::default();
        self.billing.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| ledger.fold(it));
        ledger
    }

    /// The work that billing finds in the records that it has `read`.
    pub(crate) fn billable_work(&self, read: impl Fn(LogName, Cell, Position) -> bool) -> Vec<Work> {
        let (mut meters, mut work) = (BTreeMap::<Cell, Meter>::new(), Vec::new());
        for (cell, record) in
            self.contacts.iter().filter(|(cell, it)| read(LogName::Contacts, *cell, it.position))
        {
            let meter = meters.entry(*cell).or_default();
            work.extend(record.outcome.facts.iter().flat_map(|it| meter.fold_contact(it)));
        }
        for (cell, record) in
            self.agents.iter().filter(|(cell, it)| read(LogName::Agents, *cell, it.position))
        {
            work.extend(meters.entry(*cell).or_default().fold_agents(&record.outcome));
        }
        work
    }
}
