//! The one pass over the logs.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_billing_rules::{Meter, Terms};
use trunkline_model::facts::{BillingFact, Delivered, LogFact};
use trunkline_model::kernel::Projection as _;
use trunkline_model::vocabulary::{Cell, LogName, Millis};
use trunkline_work::Finished;

use super::contacts::ContactRows;
use super::items::ItemRows;
use super::months::MonthRows;
use super::work::{WorkReader, WorkRecord};
use super::{Check, Checks, Context, RecordHead, Summary, Violation};
use crate::history::{LocatedFact, RecordLocation, facts_of};
use crate::logs::{Logs, campaign_step, for_each_in_move_order, for_each_record, thread_step};

pub(super) struct Scanned<'a> {
    pub summary: Summary,
    pub items: ItemRows,
    pub contacts: ContactRows,
    pub months: MonthRows<'a>,
}

/// Billing comes first, because the fold of work needs to know what it has consumed.
pub(super) fn scan<'a>(
    logs: Logs<'_>,
    context: &'a Context,
    checks: &mut Checks<'_>,
) -> io::Result<Scanned<'a>> {
    let mut it = Scanned {
        summary: Summary::default(),
        items: ItemRows::new(&context.scratch),
        contacts: ContactRows::new(&context.scratch),
        months: MonthRows::new(context),
    };
    context.directory.directory.iter().for_each(|(cell, record)| checks.head(*cell, record));
    for_each_record(logs.billing, |cell, record| {
        checks.head(cell, &record);
        it.add_billing(cell, &record);
    })?;
    it.read_work(WorkReader::new(logs.contacts, logs.agents), context, checks)?;
    for_each_record(logs.routing, |cell, record| {
        checks.head(cell, &record);
        checks.each(|it, found| it.routing(RecordLocation::of(cell, &record), &record, found));
        facts_of(cell, &record).for_each(|seen| it.contacts.add_routing(seen));
    })?;
    for_each_in_move_order(logs.threads, thread_step, |cell, record| {
        checks.facts(cell, &record, |it, seen, found| it.thread_fact(seen, found));
    })?;
    for_each_in_move_order(logs.campaigns, campaign_step, |cell, record| {
        checks.facts(cell, &record, |it, seen, found| it.campaign_fact(seen, found));
        facts_of(cell, &record).for_each(|seen| it.contacts.add_campaign(seen));
    })?;
    for_each_record(logs.reports, |cell, record| checks.head(cell, &record))?;
    for_each_record(logs.audit, |cell, record| checks.head(cell, &record))?;
    for_each_record(logs.quality, |cell, record| checks.head(cell, &record))?;
    for_each_record(logs.workforce, |cell, record| checks.head(cell, &record))?;
    Ok(it)
}

impl Checks<'_> {
    fn head<F: LogFact>(&mut self, cell: Cell, record: &Delivered<F>) {
        let metas = record.outcome.facts.iter().map(|it| &it.meta).collect();
        let place = RecordLocation::of(cell, record);
        let head = RecordHead { place, lane: &record.lane, epoch: record.outcome.epoch, metas };
        self.each(|it, found| it.record(&head, found));
    }

    fn facts<F: LogFact>(
        &mut self,
        cell: Cell,
        record: &Delivered<F>,
        call: fn(&mut dyn Check, LocatedFact<'_, F>, &mut Vec<Violation>),
    ) {
        self.head(cell, record);
        facts_of(cell, record).for_each(|seen| self.each(|it, found| call(it, seen, found)));
    }
}

impl Scanned<'_> {
    fn add_billing(&mut self, cell: Cell, record: &Delivered<BillingFact>) {
        for it in &record.outcome.consumed {
            let highest = self.summary.consumed.entry((it.log, it.cell)).or_insert(it.position);
            *highest = it.position.max(*highest);
        }
        record.outcome.facts.iter().for_each(|it| self.summary.documents.fold(it));
        for seen in facts_of(cell, record) {
            self.items.add_billing(seen);
            self.contacts.add_billing(seen);
        }
    }

    /// Folds the contacts log and the agents log as reporting does, and as billing does.
    fn read_work(
        &mut self,
        mut reader: WorkReader<'_>,
        context: &Context,
        checks: &mut Checks<'_>,
    ) -> io::Result<()> {
        // A contract that billing has not read prices earlier work as soon as it has.
        let mut known_terms = Terms::default();
        for (cell, record) in &context.directory.directory {
            let known = self.summary.knows_directory(*cell, record.position);
            record.outcome.facts.iter().filter(|_| known).for_each(|it| known_terms.fold(it));
        }
        let (mut meters, mut past_billing) = (BTreeMap::<Cell, Meter>::new(), BTreeSet::new());
        // What billing has consumed comes first, so that the rest finishes exactly the work that it lacks.
        while let Some((place, record, finished)) =
            reader.next(|it| self.summary.has_consumed(it.log, it.cell, it.position))?
        {
            let RecordLocation { log, cell, position } = place;
            if !self.summary.has_consumed(log, cell, position) {
                past_billing.insert(cell);
            }
            let meter = meters.entry(cell).or_default();
            let billable = match &record {
                WorkRecord::Contacts(record) => {
                    checks.facts(cell, record, |it, seen, found| it.contact_fact(seen, found));
                    self.add_times(log, cell, record);
                    facts_of(cell, record).for_each(|seen| self.contacts.add_contact(seen));
                    record.outcome.facts.iter().flat_map(|it| meter.fold_contact(it)).collect()
                }
                WorkRecord::Agents(record) => {
                    checks.facts(cell, record, |it, seen, found| it.agent_fact(seen, found));
                    self.add_times(log, cell, record);
                    facts_of(cell, record).for_each(|seen| self.contacts.add_agent(seen));
                    meter.fold_agents(&record.outcome)
                }
            };
            let consumed = !past_billing.contains(&cell);
            for work in &billable {
                self.items.add_work(work, &context.terms, consumed.then_some(&known_terms));
            }
            finished.into_iter().for_each(|it| self.add_finished(it, consumed));
            self.months.add_timesheets(reader.agents.take_quarters());
        }
        let (agents, now) = (reader.agents, self.summary.now);
        agents
            .fold
            .open_sessions(now)
            .into_iter()
            .for_each(|it| self.add_finished(Finished::Session(it), false));
        self.months.end_timesheets(&agents, now);
        self.summary.agents = agents;
        Ok(())
    }

    fn add_times<F>(&mut self, log: LogName, cell: Cell, record: &Delivered<F>) {
        for event in &record.outcome.facts {
            let end = self.summary.ends.entry((log, cell)).or_default();
            *end = event.meta.occurred_at.max(*end);
            self.summary.now = self.summary.now.max(*end + Millis(1));
            self.items.add_time(&event.meta);
        }
    }

    fn add_finished(&mut self, finished: Finished, consumed: bool) {
        match finished {
            Finished::Work(work) => {
                work.subject
                    .contact_id
                    .iter()
                    .filter(|_| !consumed)
                    .for_each(|it| self.contacts.add_unpriced(it));
                self.contacts.add_work(work);
            }
            Finished::Conversation(work) if !consumed => {
                work.subject.contact_id.iter().for_each(|it| self.contacts.add_unpriced(it));
            }
            Finished::Session(session) if !consumed => {
                if let Some(end) = session.ended {
                    let first = self.summary.unpriced_sessions.entry(session.agent_id).or_insert(end.at);
                    *first = end.at.min(*first);
                }
            }
            _ => {}
        }
    }
}
