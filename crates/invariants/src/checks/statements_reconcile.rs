//! Every month's report leads to each line of its invoice, and nothing is left unexplained: by company, contact, queue and line.
//!
//! Otherwise a client that compares the two finds time or contacts that it cannot account for.
//!
//! The logs may end anywhere. A contact or session counts only once billing has consumed its facts and both logs have its end.

use trunkline_billing_rules::{
    EntrySubject, InvoiceError, InvoiceLine, Month, Statement, StatementEntry, StatementInputs, WHOLE,
    statement, team_agents,
};
use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{Cell, CompanyId, Exact, LogName, Millis, Timestamp};

use super::{Invariant, Violation, in_memory};
use crate::history::History;
use crate::verifier::months::MonthPart;
use crate::verifier::{Check, Context, run};

pub const INVARIANT: Invariant = Invariant {
    name: "statements_reconcile",
    promise: "a month's report leads to each line of its invoice, and nothing is unexplained",
    start: |context| Box::new(Reconciler(context)),
};

struct Reconciler<'a>(&'a Context);

impl Check for Reconciler<'_> {
    /// A month that cannot be added up is `lines_sum_their_items`'s concern.
    fn month(&mut self, part: &MonthPart<'_>, found: &mut Vec<Violation>) {
        let MonthPart { company_id, month, .. } = *part;
        let Some(Ok(statement)) = statement_of(self.0, part) else { return };
        found.extend(statement.entries.iter().map(|it| unexplained(company_id, month, it)));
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
}

type MonthStatement = (CompanyId, Month, Result<Statement, InvoiceError>);

/// The statement of each company for each month in which it has a contact or a ledger entry, with its unexplained entries.
///
/// # Panics
/// As [`check`](super::check).
pub fn statements(history: &History) -> Vec<MonthStatement> {
    struct Collector<'a>(&'a Context, &'a mut Vec<MonthStatement>);

    impl Check for Collector<'_> {
        fn month(&mut self, part: &MonthPart<'_>, _: &mut Vec<Violation>) {
            self.1.extend(statement_of(self.0, part).map(|it| (part.company_id.clone(), part.month, it)));
        }
    }

    let (mut logs, mut all) = (history.logs(), Vec::new());
    Context::read(&mut logs, &in_memory())
        .and_then(|context| run(logs, &context, vec![Box::new(Collector(&context, &mut all))]))
        .expect("a fact reads as it was written");
    all.sort_by(|one, other| (&one.0, one.1).cmp(&(&other.0, other.1)));
    all
}

/// `None` for a company that the directory does not have.
fn statement_of(context: &Context, part: &MonthPart<'_>) -> Option<Result<Statement, InvoiceError>> {
    let (_, cell) = context.terms.companies().find(|(company_id, _)| *company_id == part.company_id)?;
    let inputs = StatementInputs {
        terms: &context.terms,
        books: &[&part.ledger],
        company_id: part.company_id,
        month: part.month,
        documents: &part.summary.documents,
        report: &part.report,
        settled_until: settled_until(context, part, cell),
        opened: "",
    };
    Some(statement(&inputs, part.contacts.iter().cloned()))
}

/// The time up to which logs and ledger all have the work of a company and its team.
fn settled_until(context: &Context, part: &MonthPart<'_>, cell: Cell) -> Timestamp {
    let MonthPart { company_id, month, summary, .. } = *part;
    let ends = [LogName::Contacts, LogName::Agents]
        .map(|log| summary.ends.get(&(log, cell)).copied().unwrap_or_default());
    let team = team_agents(&context.terms, company_id, month);
    let sessions = team.iter().filter_map(|it| summary.unpriced_sessions.get(it).copied());
    let unread = context
        .directory
        .directory_facts()
        .filter(|it| !summary.knows_directory(it.place.cell, it.place.position));
    let contracts = unread.filter_map(|seen| match seen.fact {
        DirectoryFact::ContractDefined(it) if it.company_id == *company_id => Some(it.effective_at),
        _ => None,
    });
    sessions.chain(contracts).map(|at| at - Millis(1)).fold(ends[0].min(ends[1]), Timestamp::min)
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
