//! What the stores of reporting and billing must hold: a fold of the records that a store has read, without checkpoints,
//! evictions or rows.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Range;

use trunkline_billing_rules::{Ledger, quality_publication};
use trunkline_model::facts::{BillingFact, Delivered, LogFact, ReportFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, LogName, Timestamp};
use trunkline_reporting_rules::{LISTED, contact_totals, stays};
use trunkline_spill::{Partitioner, Scratch};
use trunkline_work::Finished;

use crate::history::facts_of;
use crate::logs::{Logs, Partitions, Records, for_each_record};
use crate::verifier::Summary;
use crate::verifier::contacts::ContactRows;
use crate::verifier::stored::StoredFact;
use crate::verifier::work::{WorkReader, WorkRecord};

/// For each partition that a store has read, the positions of which it has only some records. It has all before them.
pub type ReadRanges = BTreeMap<(LogName, Cell), Range<u64>>;

/// The records of a log before the start or the end of each range.
fn until<'a, F: LogFact>(
    log: Partitions<'a, F>,
    read: &ReadRanges,
    bound: fn(&Range<u64>) -> u64,
) -> Partitions<'a, F> {
    let partitions = log.into_iter().filter_map(|(cell, records)| {
        let bound = bound(read.get(&(F::LOG, cell))?);
        let records = records.take_while(move |it| !it.as_ref().is_ok_and(|it| it.position.0 >= bound));
        Some((cell, Box::new(records) as Records<'a, F>))
    });
    partitions.collect()
}

fn is_whole<F: LogFact>(read: &ReadRanges, cell: Cell, record: &Delivered<F>) -> bool {
    read.get(&(F::LOG, cell)).is_some_and(|it| record.position.0 < it.start)
}

/// Gives `add` the company, time and figures of each contact and each agent's quarter-hour. A contact counts when it arrived.
///
/// # Errors
/// When a log cannot be read, or the temporary files fail.
pub fn reports(
    logs: Logs<'_>,
    read: &ReadRanges,
    scratch: &Scratch,
    mut add: impl FnMut(&str, Timestamp, &[(&'static str, u64)]),
) -> io::Result<()> {
    let (mut contacts, mut agents) =
        (until(logs.contacts, read, |it| it.end), until(logs.agents, read, |it| it.start));
    // Each cell by itself: one store may have a moved agent's sign-in before another has the sign-out.
    for cell in read.keys().map(|(_, cell)| *cell).collect::<BTreeSet<_>>() {
        let reader = WorkReader::new(
            contacts.remove_entry(&cell).into_iter().collect(),
            agents.remove_entry(&cell).into_iter().collect(),
        );
        reports_of_cell(reader, read, scratch, &mut add)?;
    }
    Ok(())
}

fn reports_of_cell(
    mut reader: WorkReader<'_>,
    read: &ReadRanges,
    scratch: &Scratch,
    mut add: impl FnMut(&str, Timestamp, &[(&'static str, u64)]),
) -> io::Result<()> {
    let mut contacts = ContactRows::new(scratch);
    while let Some((place, record, finished)) = reader.next(|_| true)? {
        // Otherwise the store is of an earlier release, and has only the agents' time of this cell.
        if let WorkRecord::Contacts(record) = &record
            && is_whole(read, place.cell, record)
        {
            facts_of(place.cell, record).for_each(|seen| contacts.add_contact(seen));
        }
        for it in finished {
            if let Finished::Work(work) = it {
                contacts.add_work(work);
            }
        }
        for ((at, _), quarter) in reader.agents.take_quarters() {
            quarter.totals().for_each(|(company_id, figure)| add(company_id, at, &[figure]));
        }
    }
    contacts.for_each_part(&mut Summary { agents: reader.agents, ..Summary::default() }, |part| {
        for record in part.reporting.contacts.records() {
            let Some(company_id) = &record.company_id else { continue };
            let (company_id, at) = (company_id.as_str(), record.arrived_at);
            add(company_id, at, &[(LISTED, 1)]);
            add(company_id, at, &contact_totals(&stays(record, &part.reporting.agents, at)));
        }
    })
}

/// Gives `add` the company, time and figures of everything that running invoices are made of: the ledger's entries, and the revision
/// of each result on which credits depend.
///
/// Returns whether it is known which entries the store has. It is not while the issuer has read past some and the owner has not.
///
/// # Errors
/// As [`reports`].
pub fn ledger(
    logs: Logs<'_>,
    read: &ReadRanges,
    scratch: &Scratch,
    mut add: impl FnMut(&str, Timestamp, &[(&'static str, u64)]),
) -> io::Result<bool> {
    let (mut entries, mut determined) =
        (Partitioner::<StoredFact<BillingFact>>::new(scratch, "ledger"), true);
    for_each_record(until(logs.billing, read, |it| it.end), |cell, record| {
        for seen in facts_of(cell, &record).filter(|it| it.fact.of_ledger()) {
            match seen.fact.item_id() {
                _ if !is_whole(read, cell, &record) => determined = false,
                Some(item_id) => entries.push(item_id.as_str(), &StoredFact::of(seen)),
                None => {}
            }
        }
    })?;
    entries.for_each_part(|rows| {
        let mut ledger = Ledger::default();
        rows.iter().flat_map(|StoredFact((_, it))| &it.outcome.facts).for_each(|it| ledger.fold(it));
        ledger.totals(&mut add);
    })?;
    let mut newest = BTreeMap::new();
    let mut publish = |ReportFact::FiguresPublished(it)| {
        if it.figures.iter().any(|figure| figure.term().is_some()) {
            let known = newest.entry((it.company_id, it.period)).or_insert((it.revision, it.from));
            *known = (it.revision, it.from).max(*known);
        }
    };
    for_each_record(until(logs.reports, read, |it| it.start), |_, record| {
        record.outcome.facts.into_iter().for_each(|it| publish(it.fact));
    })?;
    for_each_record(until(logs.quality, read, |it| it.start), |_, record| {
        record.outcome.facts.iter().filter_map(|it| quality_publication(&it.fact)).for_each(&mut publish);
    })?;
    for ((company_id, _), (revision, from)) in newest {
        add(company_id.as_str(), from, &[("term_revisions", revision.into())]);
    }
    Ok(determined)
}
