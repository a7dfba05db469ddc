//! Rating: computes rated items from facts and contracts, and invoice lines from items.
//!
//! [`Meter`] finds the [`Work`] in the facts. [`rate`] turns work into items by the [`Terms`] in
//! force at its time. The items form the [`Ledger`], and a month of it an [`Invoice`] ([`invoice`]).
//! Time is rounded per contact (`segments.rs`) or session, money once per line.
//!
//! A contract with several prices has a tariff. Its work is measured alone ([`MeasuredWork`]), and [`bill`] charges a month of it.

mod balance;
mod costs;
mod details;
mod dispute;
mod in_progress;
mod invoice;
mod issue;
mod ledger;
mod margin;
mod measured;
mod parts;
mod rating;
mod release;
mod segments;
mod staff;
mod statement;
mod tariff;
mod term_results;
mod terms;
#[cfg(test)]
mod tests;
mod unpriced;
mod unwritten;
mod versions;
mod work;

pub use balance::{WorkBalance, work_balance};
pub use costs::{CostEntry, CostError, cost_item, name_costs, record_costs};
pub use dispute::{
    Dispute, DisputeClaim, DisputeInputs, DisputeState, DisputeTarget, Disputes, answer, credit_granted,
    disputed_month, evidence, late_items, object, withdraw,
};
pub use in_progress::{going_on, going_on_micros};
pub use invoice::{
    Invoice, InvoiceError, invoice, invoice_of, measured_items, measured_items_of, month_at, running_invoice,
    running_month,
};
pub use issue::{
    ALREADY_CREDITED, CARRIED_SUFFIX, Decision, Document, Documents, Draft, InvoiceInputs,
    ItemComparisonError, LineCredit, Payment, Problem, Refused, Settled, cancel, correction_cause, credit,
    credit_request_key, draft, issue, issued_ledger, issued_terms, ledger_with_late_work, mark_paid,
    month_again, pinned_terms, tariff_items_of_contact, unreproducible_lines,
};
pub use ledger::{Entry, EntryKind, Item, Ledger, Released, UnratedItem, state_hash_of};
pub use margin::{AgentTime, Margin, MarginError, MarginHour, margin};
pub use measured::{MeasuredItem, MeasuredWork};
pub use rating::{amount, rate};
pub use release::{Release, ReleaseRejection, release};
pub use segments::{invoiced_items, round_per_contact};
pub use staff::{Pay, Staff};
pub use statement::{
    EntrySubject, RowKind, SectionSource, Statement, StatementEntry, StatementInputs, StatementRow,
    StatementSection, contact_amounts, statement, team_agents,
};
pub use tariff::adjustments::{ServiceBasis, TermResult};
pub use tariff::bill::{Balance, Bill, BillLine, Billable, LineKind, RatingError, bill};
pub use tariff::breakdown::Breakdown;
pub use tariff::estimate::{CallSegment, Estimate};
pub use tariff::exempt::{exempt_contacts, exempt_items};
pub use tariff::increments::billed;
pub use tariff::projection::{PricingError, WorkSample, common_currency, without_monthly_terms};
pub use tariff::proration::Days;
pub use tariff::quantity::{Charge, Free, Portion};
pub use tariff::surcharge::{Surcharges, WHOLE};
pub use tariff::usage::{Usage, UsageKind};
pub use term_results::quality_publication;
pub use terms::Terms;
pub use trunkline_model::vocabulary::Month;
pub use unpriced::{Count, Unpriced, UnpricedPart, unpriced_parts};
pub use unwritten::{item_ids, unwritten};
pub use versions::contacts_invoiced;
pub use work::campaign::{CountedAttempt, attempt_work};
pub use work::delivery::DeliveryUpdate;
pub use work::message::CountedMessage;
pub use work::meter::Meter;
pub use work::{Contradiction, Piece, Work};

pub use trunkline_model::facts::{InvoiceLine, WorkFate as Fate};
