//! The reconciliation: one statement that leads from a month's report to each line of its invoice.
//!
//! It joins two sources that do not know each other. From reporting's figures and slices follows what each price should count
//! (`expected.rs`); the ledger says what it did count, leave free and round (`charges.rs`). They meet contact by contact and
//! queue by queue (`account.rs`), and a difference without a known cause is unexplained.

mod account;
mod amounts;
mod caller_time;
mod charges;
mod expected;
mod rows;
mod scope;
mod section;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::collections::BTreeMap;

pub use amounts::contact_amounts;
use charges::{MonthCharges, Suspensions, measured_earlier};
use rows::{EntryOrigin, RowSums};
pub use rows::{EntrySubject, RowKind, StatementEntry, StatementRow};
use section::OpenSection;

use crate::invoice::{Invoice, InvoiceError};
use crate::issue::{Document, Documents, issued_ledger, issued_terms, pinned_terms};
use crate::ledger::Ledger;
use crate::segments::with_margin;
use crate::terms::{RULES, Terms};
use trunkline_model::facts::{InvoiceLine, InvoiceLineKind, Measure};
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactId, ContractId, Currency, Exact, Millis, Money, Month, Timestamp,
};
use trunkline_work::{HandledTotals, ReportedContact, ReportedMonth};

#[derive(Clone, Copy)]
pub struct StatementInputs<'a> {
    pub terms: &'a Terms,
    /// The ledger, then the work in progress.
    pub books: &'a [&'a Ledger],
    pub company_id: &'a CompanyId,
    pub month: Month,
    /// The statement leads to the month's invoice among them, or else to the running one.
    pub documents: &'a Documents,
    pub report: &'a ReportedMonth,
    /// Work that ended after this time may still be missing from the report or the ledger.
    pub settled_until: Timestamp,
    /// The id of the row whose entries are wanted; empty for all that are unexplained.
    pub opened: &'a str,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Statement {
    /// The report's totals, and the outage within its contacts.
    pub report: Vec<StatementRow>,
    pub sections: Vec<StatementSection>,
    /// The invoice's lines that charge no quantity of work.
    pub other_lines: Vec<InvoiceLine>,
    pub currency: Option<Currency>,
    /// The invoice's total before VAT, in micro-units.
    pub net_micros: i64,
    /// Those of the opened row, by time.
    pub entries: Vec<StatementEntry>,
}

/// The way from a counted quantity to the lines of one price.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatementSection {
    /// The contract and its version; `None` for a month without one.
    pub contract: Option<(ContractId, u32)>,
    pub price: String,
    pub source: SectionSource,
    /// Whether quantities are milliseconds; else pieces.
    pub timed: bool,
    /// The part of the month in which the version is in force.
    pub period: (Timestamp, Timestamp),
    /// From `Counted` to `Billed`, which is the sum of all others and of the quantities of `lines`.
    pub rows: Vec<StatementRow>,
    pub lines: Vec<InvoiceLine>,
}

/// Where the counted quantity of a section comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SectionSource {
    Report,
    Timesheets,
    /// The time of the month's contacts with bots or interpreters.
    Contacts,
    /// Reports do not have the quantity, so nothing is compared.
    Ledger,
}

/// The statement of a month. `contacts` are those that reporting has in or near it, each once; none is kept.
///
/// # Errors
/// When the month has no invoice: see [`invoice`](crate::invoice()).
pub fn statement(
    inputs: &StatementInputs<'_>,
    contacts: impl IntoIterator<Item = ReportedContact>,
) -> Result<Statement, InvoiceError> {
    let StatementInputs { books, company_id, month, .. } = *inputs;
    let document = inputs.documents.invoice_of(company_id, &month.to_string());
    let terms = document.map_or(Cow::Borrowed(inputs.terms), |it| pinned_terms(inputs.terms, it));
    let present = MonthCharges::of(&terms, books, company_id, month)?;
    let changed = document.filter(|it| {
        cause(it, &present.invoice) != RowKind::Unexplained
            || !quantities(&it.says.lines).eq(quantities(&present.invoice.lines))
    });
    let then = changed
        .zip(books.first())
        .map(|(it, ledger)| (issued_terms(inputs.terms, it), issued_ledger(ledger, it)));
    let then = then.as_ref().map(|(terms, ledger)| (terms, [&**ledger]));
    let issued =
        then.as_ref().map(|(terms, books)| MonthCharges::of(terms, books, company_id, month)).transpose()?;

    let suspensions = Suspensions::of(books, company_id);
    let earlier = measured_earlier(books, company_id, inputs.report.period);
    let open = |scope| OpenSection::new(scope, inputs, (&present, issued.as_ref()), &suspensions, &earlier);
    let mut sections: Vec<OpenSection<'_>> =
        section::scopes(&terms, inputs, &present)?.into_iter().map(open).collect();
    let (mut report, mut listed) =
        (RowSums::new("report".to_owned(), true, inputs.opened), HandledTotals::default());
    for contact in contacts {
        let subject = EntrySubject::Contact(contact.contact_id.clone());
        let queue_id = contact.work.first().map(|it| &it.queue_id);
        let origin = EntryOrigin { subject: &subject, queue_id, began_at: Some(contact.arrived_at) };
        listed.merge(&contact.counted);
        add_totals(&mut report, origin, totals(&contact.counted));
        let excuse = excuse(&contact, &suspensions, inputs.settled_until);
        sections.iter_mut().for_each(|it| it.add_contact(&contact, origin, excuse));
    }
    let (total, of_contacts) = (totals(&inputs.report.total), totals(&listed));
    add_totals(&mut report, EntryOrigin::MONTH, std::array::from_fn(|nth| total[nth] - of_contacts[nth]));

    let computed = &issued.as_ref().unwrap_or(&present).invoice;
    let differences =
        (computed.lines.as_slice(), document.map_or(RowKind::Unexplained, |it| cause(it, computed)));
    let mut lines = document.map_or(&computed.lines, |it| &it.says.lines).clone();
    let mut entries = Vec::new();
    let finish = |mut section: OpenSection<'_>| {
        section.add_timesheets(&terms, inputs, &suspensions);
        section.close_accounts(inputs, &listed);
        section.finish(&mut lines, differences, &mut entries)
    };
    let sections = sections.into_iter().map(finish).collect();
    // An outage is shown only if there was one.
    let report = report.finish(&TOTALS[..4], &mut entries);
    if !entries.is_empty() {
        let (terms, books) = then.as_ref().map_or((&*terms, books), |(terms, books)| (&***terms, &books[..]));
        add_amounts(&mut entries, contact_amounts(terms, books, company_id, month)?)?;
    }
    // Not by subject: the order of agents' ids would tell something about agents that the operator hides.
    entries.sort_by_key(|it| (it.began_at, it.quantity));
    Ok(Statement {
        report,
        sections,
        other_lines: lines,
        currency: document.map(|it| it.currency).or(computed.currency),
        net_micros: document.map_or(computed.total_micros, |it| it.net_micros),
        entries,
    })
}

/// The agents whose timesheets the statement of a month needs. There are none unless a price counts signed-in time.
pub fn team_agents(terms: &Terms, company_id: &CompanyId, month: Month) -> Vec<AgentId> {
    let Some((from, to)) = month.bounds(terms.time_zone()).map(with_margin) else { return Vec::new() };
    let mut versions = terms.contract_history(company_id).into_iter();
    if !versions.any(|(.., it)| it.as_tariff().prices.iter().any(|it| it.measure == Measure::TeamTime)) {
        return Vec::new();
    }
    let teams = terms.team_periods(company_id).into_iter();
    teams
        .filter(|(_, periods)| periods.iter().any(|it| it.0 < to && from < it.1))
        .map(|(id, _)| id.clone())
        .collect()
}

impl Statement {
    /// The number of differences that no rule explains. They count even if they cancel out.
    pub fn unexplained_count(&self) -> u64 {
        self.rows().filter(|it| it.kind == RowKind::Unexplained).map(|it| it.entry_count).sum()
    }

    /// The report's rows, then those of all sections.
    pub fn rows(&self) -> impl Iterator<Item = &StatementRow> {
        self.report.iter().chain(self.sections.iter().flat_map(|it| &it.rows))
    }
}

impl SectionSource {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Report => "report",
            Self::Timesheets => "timesheets",
            Self::Contacts => "contacts",
            Self::Ledger => "ledger",
        }
    }
}

const TOTALS: [RowKind; 5] =
    [RowKind::Handled, RowKind::Talk, RowKind::Hold, RowKind::WrapUp, RowKind::Outage];

/// In the order of [`TOTALS`].
fn totals(it: &HandledTotals) -> [i64; 5] {
    [
        i64::try_from(it.handled_count).unwrap_or(i64::MAX),
        it.talk_ms.0,
        it.hold_ms.0,
        it.wrap_up_ms.0,
        it.outage_ms.0,
    ]
}

fn add_totals(report: &mut RowSums<'_>, origin: EntryOrigin<'_>, totals: [i64; 5]) {
    TOTALS.into_iter().zip(totals).for_each(|(kind, quantity)| report.add(kind, origin, quantity));
}

fn add_amounts(
    entries: &mut [StatementEntry],
    (currency, amounts): (Option<Currency>, BTreeMap<ContactId, Exact>),
) -> Result<(), InvoiceError> {
    for entry in entries {
        let (EntrySubject::Contact(contact_id), Some(currency)) = (&entry.subject, currency) else {
            continue;
        };
        let micros = amounts.get(contact_id).map_or(Some(0), |it| it.round_half_up(1));
        entry.amount = Some(Money { currency, micros: micros.ok_or(InvoiceError::OutOfRange)? });
    }
    Ok(())
}

/// Why report and ledger may differ about a contact.
fn excuse(
    contact: &ReportedContact,
    suspensions: &Suspensions<'_>,
    settled_until: Timestamp,
) -> Option<RowKind> {
    let settled = contact.ended_at.is_some_and(|at| at <= settled_until)
        && contact.work.iter().all(|it| it.finished && expected::bounds(it).1 <= settled_until);
    let suspended = contact.work.iter().find_map(|it| suspensions.of_offer(&it.offer_id));
    suspended.or((!settled).then_some(RowKind::InProgress))
}

/// Why the lines of an issued invoice may differ from those that are `computed` for its month. With the same rules, items and
/// contract versions they must not.
fn cause(document: &Document, computed: &Invoice) -> RowKind {
    let pinned = &document.says.pinned;
    let of_pinned = |(line_id, ..): (&str, Millis, u64)| {
        pinned.iter().any(|it| line_id.strip_prefix(it.as_str()).is_some_and(|rest| rest.starts_with('/')))
    };
    if !pinned.iter().any(|it| it == RULES) {
        RowKind::EarlierRules
    } else if document.says.items_hash != computed.items_hash.to_string()
        || !quantities(&computed.lines).all(of_pinned)
    {
        RowKind::AfterIssue
    } else {
        RowKind::Unexplained
    }
}

/// Id, time and pieces of the lines that charge a quantity of the month's own work.
fn quantities(lines: &[InvoiceLine]) -> impl Iterator<Item = (&str, Millis, u64)> {
    lines.iter().filter(|it| charges_work(it)).map(|it| (it.line_id.as_str(), it.billed_ms, it.piece_count))
}

fn charges_work(line: &InvoiceLine) -> bool {
    line.corrected_month.is_empty() && matches!(line.kind, InvoiceLineKind::Time | InvoiceLineKind::Pieces)
}

fn bounds(month: Month, zone: &str) -> Result<(Timestamp, Timestamp), InvoiceError> {
    month.bounds(zone).ok_or_else(|| InvoiceError::UnknownZone(zone.to_owned()))
}
