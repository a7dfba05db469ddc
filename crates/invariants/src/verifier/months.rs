//! Brings together what the invoice and the report of a company's month are made of.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_billing_rules::{EntryKind, Ledger, Month, Terms, team_agents};
use trunkline_model::facts::{BillingFact, Recorded};
use trunkline_model::kernel::Projection as _;
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, Millis, Timestamp};
use trunkline_reporting_rules::{
    ActivitySpan, Agents, Quarters, REPORTED_MARGIN, SpanActivity, reported_agent, reported_contact,
};
use trunkline_spill::{Partitioner, Scratch};
use trunkline_work::{ReportedContact, ReportedMonth};

use super::contacts::ContactPart;
use super::items::ItemPart;
use super::stored::StoredFact;
use super::{Context, Summary};

/// A part of a month may be this many times as large as other parts, so that a month of some 50,000 calls is one. Only then can its
/// issued invoice be computed again: bands and allowances depend on all of its work.
const PART_LEN_FACTOR: u64 = 96;

/// A contract's month may be in another time zone than the report's.
const ENTRY_MARGIN: Millis = Millis(REPORTED_MARGIN.0 + 2 * 86_400_000);

/// The spans of an agent that are joined in memory before they become a row.
const SPAN_COUNT_MAX: usize = 16;

/// A company's month; of a large one, some contacts and agents, each of them whole.
pub(crate) struct MonthPart<'a> {
    pub company_id: &'a CompanyId,
    pub month: Month,
    /// The entries in and near the month, and all suspended work of the company.
    pub ledger: Ledger,
    pub report: ReportedMonth,
    pub contacts: Vec<ReportedContact>,
    pub summary: &'a Summary,
}

pub(crate) struct MonthRows<'a> {
    terms: &'a Terms,
    calendar: Calendar<'a>,
    rows: Partitioner<Row, (CompanyId, Month)>,
    /// Those with an entry or a visit. Others may have rows that are only near them.
    months: BTreeSet<(CompanyId, Month)>,
    /// It names no contact, and may be decided at any time. There is little of it.
    suspended: BTreeMap<CompanyId, Vec<Recorded<BillingFact>>>,
    /// The companies that need each agent's timesheet for a month.
    teams: BTreeMap<Month, BTreeMap<AgentId, Vec<CompanyId>>>,
    timesheets: BTreeMap<AgentId, Vec<ActivitySpan>>,
}

enum Row {
    Entry(StoredFact<BillingFact>),
    Contact(ReportedContact),
    Timesheet { agent_id: AgentId, from: Timestamp, to: Timestamp, outage: bool },
}

trunkline_model::saved_choices! {
    Row { Entry(it), Contact(it), Timesheet { agent_id, from, to, outage } }
}

type Period = (Timestamp, Timestamp);

/// The months in the zone of reports. It remembers them, because each look at the zone is slow.
struct Calendar<'a> {
    zone: &'a str,
    by_start: BTreeMap<Timestamp, (Month, Period)>,
}

impl Calendar<'_> {
    fn month_at(&mut self, at: Timestamp) -> Option<(Month, Period)> {
        let known = self.by_start.range(..=at).next_back().map(|(_, it)| *it);
        known.filter(|(_, period)| at < period.1).or_else(|| {
            let month = Month::of(at, self.zone)?;
            let period = month.bounds(self.zone)?;
            self.by_start.insert(period.0, (month, period));
            Some((month, period))
        })
    }

    /// The months that are within `margin` of a time.
    fn months_near(&mut self, (from, to): Period, margin: Millis) -> Vec<(Month, Period)> {
        let (first, last) = (from.min(to) - margin, from.max(to) + margin);
        let first = self.month_at(first);
        let next = |(_, period): &(Month, Period)| self.month_at(period.1).filter(|_| period.1 <= last);
        std::iter::successors(first, next).collect()
    }
}

impl<'a> MonthRows<'a> {
    pub fn new(context: &'a Context) -> Self {
        let part_len_max = context.scratch.part_len_max.saturating_mul(PART_LEN_FACTOR);
        Self {
            terms: &context.terms,
            calendar: Calendar { zone: context.terms.time_zone(), by_start: BTreeMap::new() },
            rows: Partitioner::grouped(&Scratch { part_len_max, ..context.scratch.clone() }, "months"),
            months: BTreeSet::new(),
            suspended: BTreeMap::new(),
            teams: BTreeMap::new(),
            timesheets: BTreeMap::new(),
        }
    }

    fn note_month(&mut self, company_id: &CompanyId, at: Timestamp) {
        self.months.extend(self.calendar.month_at(at).map(|(month, _)| (company_id.clone(), month)));
    }

    pub fn add_entries(&mut self, part: &ItemPart) {
        let (mut priced, mut suspended) = (BTreeMap::new(), BTreeSet::new());
        for entry in part.ledger.entries() {
            [entry.from, entry.to].into_iter().for_each(|at| self.note_month(entry.company_id, at));
            match entry.kind {
                EntryKind::Priced | EntryKind::Measured => _ = priced.insert(entry.item_id, entry),
                EntryKind::Unrated | EntryKind::Released => _ = suspended.insert(entry.item_id),
            }
        }
        for seen in part.history.billing_facts() {
            let Some(item_id) = seen.fact.item_id() else { continue };
            if matches!(seen.fact, BillingFact::UsageUnrated { .. } | BillingFact::WorkReleased { .. }) {
                let event = suspended
                    .contains(item_id)
                    .then(|| Recorded { meta: seen.meta.clone(), fact: seen.fact.clone() });
                self.suspended.entry(seen.fact.company_id().clone()).or_default().extend(event);
            } else if let Some(entry) = priced.remove(item_id) {
                let of_item = part.ledger.item(item_id).map(|it| (&it.contact_id, &it.agent_id));
                let subject = of_item
                    .or_else(|| part.ledger.measured(item_id).map(|it| (&it.contact_id, &it.agent_id)));
                let key = subject.and_then(|(contact_id, agent_id)| {
                    contact_id.as_ref().map(ContactId::as_str).or(agent_id.as_ref().map(AgentId::as_str))
                });
                let row = Row::Entry(StoredFact::of(seen));
                for (month, _) in self.calendar.months_near((entry.from, entry.to), ENTRY_MARGIN) {
                    self.rows.push_in(
                        (entry.company_id.clone(), month),
                        key.unwrap_or(item_id.as_str()),
                        &row,
                    );
                }
            }
        }
    }

    pub fn add_contacts(&mut self, part: &ContactPart<'_>) {
        let (agents, now) = (&part.reporting.agents, part.now());
        let finished = agents.finished();
        for record in part.reporting.contacts.records() {
            record.history.queues.iter().for_each(|it| self.note_month(&it.company_id, it.entered_at));
            let Some(company_id) = &record.company_id else { continue };
            let (work, contact_id) = (agents.work_of(record), &record.contact_id);
            let life = (record.arrived_at, record.end.map_or(now, |it| it.at));
            for (month, period) in self.calendar.months_near(life, REPORTED_MARGIN) {
                let Some(mut contact) = reported_contact(record, (&work, finished(contact_id)), period, now)
                else {
                    continue;
                };
                contact.ended_at = contact.ended_at.filter(|_| !part.unpriced.contains(contact_id));
                self.rows.push_in((company_id.clone(), month), contact_id.as_str(), &Row::Contact(contact));
            }
        }
    }

    /// Keeps only the difference between outage and other time, which is all that a statement compares.
    pub fn add_timesheets(&mut self, quarters: Quarters) {
        for ((_, agent_id), quarter) in quarters {
            let spans = self.timesheets.entry(agent_id.clone()).or_default();
            for span in quarter.spans {
                let activity =
                    if span.activity == SpanActivity::Outage { span.activity } else { SpanActivity::Idle };
                ActivitySpan { activity, ..span }.add_to(spans);
            }
            if spans.len() > SPAN_COUNT_MAX {
                let spans = std::mem::take(spans);
                self.push_spans(&agent_id, &spans);
            }
        }
    }

    /// Adds the time that is not finished at `now`.
    pub fn end_timesheets(&mut self, agents: &Agents, now: Timestamp) {
        for agent_id in agents.fold.agents().keys() {
            self.add_timesheets(agents.open_quarters(Timestamp(i64::MIN)..now, |it| it == agent_id));
        }
        for (agent_id, spans) in std::mem::take(&mut self.timesheets) {
            self.push_spans(&agent_id, &spans);
        }
    }

    fn push_spans(&mut self, agent_id: &AgentId, spans: &[ActivitySpan]) {
        for span in spans {
            for (month, _) in self.calendar.months_near((span.from, span.to), REPORTED_MARGIN) {
                let teams = self.teams.entry(month).or_insert_with(|| teams(self.terms, month));
                let outage = span.activity == SpanActivity::Outage;
                let row = Row::Timesheet { agent_id: agent_id.clone(), from: span.from, to: span.to, outage };
                for company_id in teams.get(agent_id).into_iter().flatten() {
                    self.rows.push_in((company_id.clone(), month), agent_id.as_str(), &row);
                }
            }
        }
    }

    /// Returns a remark for each issued invoice that was too large to be computed again.
    pub fn for_each_part(
        self,
        summary: &Summary,
        mut each: impl FnMut(&MonthPart<'_>),
    ) -> io::Result<Vec<String>> {
        let mut part_counts: BTreeMap<_, usize> = self.months.into_iter().map(|it| (it, 0)).collect();
        let mut check = |(company_id, month): &(CompanyId, Month), rows: Vec<Row>| {
            let Some(period) = month.bounds(self.terms.time_zone()) else { return };
            let (ledger, report) = (Ledger::default(), ReportedMonth { period, ..ReportedMonth::default() });
            let mut part =
                MonthPart { company_id, month: *month, ledger, report, contacts: Vec::new(), summary };
            self.suspended.get(company_id).into_iter().flatten().for_each(|it| part.ledger.fold(it));
            part.add(rows);
            each(&part);
        };
        self.rows.for_each_part_of_group(|month, rows| {
            if let Some(count) = part_counts.get_mut(month) {
                *count += 1;
                check(month, rows);
            }
        })?;
        let mut remarks = Vec::new();
        for (key @ (company_id, month), count) in &part_counts {
            if *count == 0 {
                check(key, Vec::new());
            } else if *count > 1 && summary.documents.invoice_of(company_id, &month.to_string()).is_some() {
                remarks.push(format!(
                    "not checked: whether the invoice of {company_id} for {month} has the quantities of its items, because the month is too large; `trunkline reconcile` checks that"
                ));
            }
        }
        Ok(remarks)
    }
}

fn teams(terms: &Terms, month: Month) -> BTreeMap<AgentId, Vec<CompanyId>> {
    let mut teams: BTreeMap<AgentId, Vec<CompanyId>> = BTreeMap::new();
    for (company_id, _) in terms.companies() {
        for agent_id in team_agents(terms, company_id, month) {
            teams.entry(agent_id).or_default().push(company_id.clone());
        }
    }
    teams
}

impl MonthPart<'_> {
    fn add(&mut self, rows: Vec<Row>) {
        let mut timesheets: BTreeMap<AgentId, Vec<ActivitySpan>> = BTreeMap::new();
        for row in rows {
            match row {
                Row::Entry(StoredFact((_, record))) => {
                    record.outcome.facts.iter().for_each(|it| self.ledger.fold(it))
                }
                Row::Contact(contact) => {
                    self.report.total.merge(&contact.counted);
                    self.contacts.push(contact);
                }
                Row::Timesheet { agent_id, from, to, outage } => {
                    let activity = if outage { SpanActivity::Outage } else { SpanActivity::Idle };
                    ActivitySpan { from, to, activity }.add_to(timesheets.entry(agent_id).or_default());
                }
            }
        }
        self.report.agents =
            timesheets.into_iter().map(|(agent_id, spans)| reported_agent(agent_id, &spans)).collect();
    }
}
