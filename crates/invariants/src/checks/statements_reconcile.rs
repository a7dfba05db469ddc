//! Every month's report leads to each line of its invoice, and nothing is left unexplained: by company, contact, queue and line.
//!
//! Otherwise a client that compares the two finds time or contacts that it cannot account for.
//!
//! The logs may end anywhere. A contact or session counts only once billing has consumed its facts and both logs have its end.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_billing_rules::{
    Documents, EntrySubject, InvoiceError, InvoiceLine, Month, Statement, StatementEntry, StatementInputs,
    Terms, WHOLE, statement, team_agents,
};
use trunkline_model::facts::{Delivered, DirectoryFact, LogFact, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    AgentId, Cell, CompanyId, ContactId, Exact, LogName, Millis, Position, Timestamp,
};
use trunkline_reporting_rules::Reporting;
use trunkline_work::Finished;

use super::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "statements_reconcile",
    promise: "a month's report leads to each line of its invoice, and nothing is unexplained",
    check,
};

/// A month that cannot be added up is `lines_sum_their_items`'s concern.
pub fn check(history: &History) -> Vec<Violation> {
    let mut found = Vec::new();
    for (company_id, month, statement) in statements(history) {
        let Ok(statement) = statement else { continue };
        found.extend(statement.entries.iter().map(|it| unexplained(&company_id, month, it)));
        let wrong = |message| Violation::of(INVARIANT.name, format!("{company_id} {month}"), message);
        let of_prices = || statement.sections.iter().flat_map(|it| &it.lines);
        let smallest = statement.currency.map_or(1, |it| it.smallest_micros());
        for line in of_prices().filter(|it| product(it, smallest) != Some(it.amount_micros)) {
            found.push(wrong(format!(
                "quantity times price of {} is not {}",
                line.line_id, line.amount_micros
            )));
        }
        let sum: i64 = of_prices().chain(&statement.other_lines).map(|it| it.amount_micros).sum();
        if sum != statement.net_micros {
            found.push(wrong(format!("the total is {}, the lines {sum}", statement.net_micros)));
        }
    }
    found
}

/// The statement of each company for each month in which it has a contact or a ledger entry, with its unexplained entries.
pub fn statements(history: &History) -> Vec<(CompanyId, Month, Result<Statement, InvoiceError>)> {
    let (mut terms, mut documents) = (Terms::default(), Documents::default());
    all(&history.directory).for_each(|it| terms.fold(it));
    all(&history.billing).for_each(|it| documents.fold(it));
    let (ledger, read) = (history.ledger(), ReadLogs::of(history));

    let entries = ledger.entries().flat_map(|it| [(it.company_id, it.from), (it.company_id, it.to)]);
    let visits = read.reporting.contacts.records().flat_map(|it| &it.history.queues);
    let times = entries.chain(visits.map(|it| (&it.company_id, it.entered_at)));
    let months: BTreeSet<(&CompanyId, Month)> =
        times.filter_map(|(company_id, at)| Some((company_id, Month::of(at, terms.time_zone())?))).collect();
    let cells: BTreeMap<&CompanyId, Cell> = terms.companies().collect();
    let made = months.into_iter().filter_map(|(company_id, month)| {
        let (period, agents) = (month.bounds(terms.time_zone())?, team_agents(&terms, company_id, month));
        let (report, mut contacts) = read.reporting.reported_work(company_id, period, &agents, read.now);
        contacts
            .iter_mut()
            .filter(|it| read.unpriced.contains(&it.contact_id))
            .for_each(|it| it.ended_at = None);
        let inputs = StatementInputs {
            terms: &terms,
            books: &[&ledger],
            company_id,
            month,
            documents: &documents,
            report: &report,
            settled_until: read.settled_until(company_id, *cells.get(company_id)?, &agents),
            opened: "",
        };
        Some((company_id.clone(), month, statement(&inputs, contacts)))
    });
    made.collect()
}

/// The reports of all facts, and what of them billing may not have priced yet.
#[derive(Default)]
struct ReadLogs {
    reporting: Reporting,
    /// The time of the last fact of each partition.
    ends: BTreeMap<(LogName, Cell), Timestamp>,
    /// Later than every fact.
    now: Timestamp,
    unpriced: BTreeSet<ContactId>,
    /// The ends of sessions that have no item yet.
    unpriced_sessions: Vec<(AgentId, Timestamp)>,
    /// From when the contracts count that billing has not read.
    unread_contracts: Vec<(CompanyId, Timestamp)>,
}

impl ReadLogs {
    fn of(history: &History) -> Self {
        let mut consumed: BTreeMap<(LogName, Cell), Position> = BTreeMap::new();
        for it in history.billing.iter().flat_map(|(_, record)| &record.outcome.consumed) {
            let highest = consumed.entry((it.log, it.cell)).or_insert(it.position);
            *highest = it.position.max(*highest);
        }
        let behind = |log, cell, position| consumed.get(&(log, cell)).is_none_or(|last| *last < position);
        let mut read = Self::default();
        // What billing has consumed comes first, so that the rest finishes exactly the work that it lacks.
        for unread in [false, true] {
            let mut finished = Vec::new();
            for (cell, record) in &history.contacts {
                if behind(LogName::Contacts, *cell, record.position) == unread {
                    read.reach(*cell, record);
                    for event in &record.outcome.facts {
                        finished.extend(read.reporting.fold_contact(event).into_iter().filter(|_| unread));
                    }
                }
            }
            for (cell, record) in &history.agents {
                if behind(LogName::Agents, *cell, record.position) == unread {
                    read.reach(*cell, record);
                    finished
                        .extend(read.reporting.fold_agents(&record.outcome).into_iter().filter(|_| unread));
                }
            }
            finished.into_iter().for_each(|it| read.note_unpriced(it));
        }
        for session in read.reporting.agents.fold.open_sessions(read.now) {
            read.note_unpriced(Finished::Session(session));
        }
        for (cell, record) in &history.directory {
            let unread =
                consumed.get(&(LogName::Directory, *cell)).is_some_and(|last| *last < record.position);
            for event in record.outcome.facts.iter().filter(|_| unread) {
                if let DirectoryFact::ContractDefined(it) = &event.fact {
                    read.unread_contracts.push((it.company_id.clone(), it.effective_at));
                }
            }
        }
        read
    }

    fn reach<F: LogFact>(&mut self, cell: Cell, record: &Delivered<F>) {
        for event in &record.outcome.facts {
            let end = self.ends.entry((F::LOG, cell)).or_default();
            *end = event.meta.occurred_at.max(*end);
            self.now = self.now.max(*end + Millis(1));
        }
    }

    fn note_unpriced(&mut self, finished: Finished) {
        match finished {
            Finished::Work(work) | Finished::Conversation(work) => {
                self.unpriced.extend(work.subject.contact_id)
            }
            Finished::Session(it) => self.unpriced_sessions.extend(it.ended.map(|end| (it.agent_id, end.at))),
            Finished::Between(_) | Finished::EndWithoutBegin(..) => {}
        }
    }

    /// The time up to which logs and ledger all have the work of a company and its `team`.
    fn settled_until(&self, company_id: &CompanyId, cell: Cell, team: &[AgentId]) -> Timestamp {
        let ends = [LogName::Contacts, LogName::Agents]
            .map(|log| self.ends.get(&(log, cell)).copied().unwrap_or_default());
        let sessions =
            self.unpriced_sessions.iter().filter(|(agent_id, _)| team.contains(agent_id)).map(|(_, at)| *at);
        let contracts =
            self.unread_contracts.iter().filter(|(whose, _)| whose == company_id).map(|(_, at)| *at);
        sessions.chain(contracts).map(|at| at - Millis(1)).fold(ends[0].min(ends[1]), Timestamp::min)
    }
}

fn all<F>(records: &[(Cell, Delivered<F>)]) -> impl Iterator<Item = &Recorded<F>> {
    records.iter().flat_map(|(_, record)| &record.outcome.facts)
}

fn unexplained(company_id: &CompanyId, month: Month, entry: &StatementEntry) -> Violation {
    let subject = match &entry.subject {
        EntrySubject::Contact(id) => id.as_str(),
        EntrySubject::Agent(id) => id.as_str(),
        EntrySubject::Item(id) => id.as_str(),
        EntrySubject::Line(id) => id,
        EntrySubject::Month => "total",
    };
    let price = entry.row.rsplit_once('/').map_or("", |(price, _)| price);
    let (size, unit) = (entry.quantity.abs(), if entry.timed { " ms" } else { "" });
    let way = if entry.quantity < 0 { "less" } else { "more" };
    let queue = entry.queue_id.as_ref().map(|it| format!(" in {it}")).unwrap_or_default();
    let message = format!("{price} charges {size}{unit} {way}{queue} than the report explains");
    Violation::of(INVARIANT.name, format!("{company_id} {month} {subject}"), message)
}

/// A line's quantity times its price, rounded to `smallest` micro-units.
fn product(line: &InvoiceLine, smallest: i64) -> Option<i64> {
    let (quantity, per) = match line.price_per_ms.0 {
        0 => (i128::from(line.piece_count), i128::from(line.price_per_count)),
        per_ms => (i128::from(line.billed_ms.0), i128::from(per_ms)),
    };
    let product = quantity
        .checked_mul(i128::from(line.price_micros))?
        .checked_mul(i128::from(line.factor_basis_points))?;
    Exact::new(product, per * i128::from(WHOLE))?.round_half_up(smallest)
}
