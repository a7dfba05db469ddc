//! What the stores of reporting and billing must hold: a fold in memory of the records that a store has read, without checkpoints,
//! evictions or rows.

use std::collections::BTreeMap;
use std::ops::Range;

use trunkline_billing_rules::{Ledger, quality_publication};
use trunkline_model::facts::{Delivered, LogFact, Recorded, ReportFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, LogName, Timestamp};
use trunkline_reporting_rules::{LISTED, Reporting, contact_totals, stays};

use crate::history::{History, facts};

/// For each partition that a store has read, the positions of which it has only some records. It has all before them.
pub type ReadRanges = BTreeMap<(LogName, Cell), Range<u64>>;

fn read_facts<'a, F: LogFact>(
    records: &'a [(Cell, Delivered<F>)],
    read: &'a ReadRanges,
) -> impl Iterator<Item = &'a Recorded<F>> {
    read_records(records, read).flat_map(|it| &it.outcome.facts)
}

fn read_records<'a, F: LogFact>(
    records: &'a [(Cell, Delivered<F>)],
    read: &'a ReadRanges,
) -> impl Iterator<Item = &'a Delivered<F>> {
    let records = records
        .iter()
        .filter(|(cell, record)| read.get(&(F::LOG, *cell)).is_some_and(|it| record.position.0 < it.start));
    records.map(|(_, record)| record)
}

/// Gives `add` the company, time and figures of each contact and each agent's quarter-hour. A contact counts when it arrived.
pub fn reports(
    history: &History,
    read: &ReadRanges,
    mut add: impl FnMut(&str, Timestamp, &[(&'static str, u64)]),
) {
    let mut reporting = Reporting::default();
    for (cell, record) in &history.contacts {
        let Some(range) = read.get(&(LogName::Contacts, *cell)) else { continue };
        for event in &record.outcome.facts {
            if record.position.0 < range.start {
                reporting.fold_contact(event);
            } else if record.position.0 < range.end {
                // Another process reports this cell, and the store has only its agents' time.
                reporting.fold_foreign_contact(event);
            }
        }
    }
    for record in read_records(&history.agents, read) {
        reporting.fold_agents(&record.outcome);
    }
    let Reporting { contacts, agents, .. } = reporting;
    for record in contacts.records() {
        let Some(company_id) = &record.company_id else { continue };
        let (company_id, at) = (company_id.as_str(), record.arrived_at);
        add(company_id, at, &[(LISTED, 1)]);
        add(company_id, at, &contact_totals(&stays(record, &agents, at)));
    }
    for ((at, _), quarter) in agents.quarters() {
        quarter.totals().for_each(|(company_id, figure)| add(company_id, *at, &[figure]));
    }
}

/// Gives `add` the company, time and figures of everything that running invoices are made of: the ledger's entries, and the revision
/// of each result on which credits depend.
pub fn ledger(
    history: &History,
    read: &ReadRanges,
    mut add: impl FnMut(&str, Timestamp, &[(&'static str, u64)]),
) {
    let mut ledger = Ledger::default();
    read_facts(&history.billing, read).for_each(|it| ledger.fold(it));
    ledger.totals(&mut add);
    let of_reports = read_facts(&history.reports, read).map(|it| it.fact.clone());
    let of_quality = read_facts(&history.quality, read).filter_map(|it| quality_publication(&it.fact));
    let mut newest = BTreeMap::new();
    for ReportFact::FiguresPublished(it) in of_reports.chain(of_quality) {
        if it.figures.iter().any(|figure| figure.term().is_some()) {
            let known = newest.entry((it.company_id, it.period)).or_insert((it.revision, it.from));
            *known = (it.revision, it.from).max(*known);
        }
    }
    for ((company_id, _), (revision, from)) in newest {
        add(company_id.as_str(), from, &[("term_revisions", revision.into())]);
    }
}

/// Whether it is known which of the ledger's entries a store has. It is not while the issuer has read past some and the owner has not.
pub fn is_determined(history: &History, read: &ReadRanges) -> bool {
    facts(&history.billing).all(|it| {
        let partial = read.get(&(it.place.log, it.place.cell));
        !it.fact.of_ledger() || !partial.is_some_and(|partial| partial.contains(&it.place.position.0))
    })
}
