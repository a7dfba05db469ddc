//! Rating: computes rated items from facts and contracts, and invoice lines from items.
//!
//! [`Talks`] and [`Engagements`] find the [`Work`] in the facts. [`rate`] turns work into items by the [`Terms`] in
//! force at its time. The items form the [`Ledger`], and a month of it an [`Invoice`] ([`invoice`]).
//! Time is rounded per contact (`segments.rs`) or session, money once per line.
//!
//! A contract with several prices has a tariff. Its work is measured alone ([`MeasuredWork`]), and [`bill`] charges a month of it.

mod adjust;
mod balance;
#[cfg(test)]
mod balance_tests;
mod bands;
mod bill;
mod breakdown;
mod busy;
mod caller_time;
mod costs;
#[cfg(test)]
mod costs_tests;
mod details;
mod dispute;
mod going_on;
mod increments;
mod invoice;
mod issue;
mod ledger;
mod margin;
#[cfg(test)]
mod margin_tests;
mod measured;
mod month;
#[cfg(test)]
mod month_tests;
mod parts;
#[cfg(test)]
mod parts_tests;
mod proration;
mod quantity;
mod rating;
mod release;
mod saved;
mod segments;
#[cfg(test)]
mod segments_tests;
mod sheet;
mod staff;
mod steps;
mod surcharge;
mod talks;
#[cfg(test)]
mod tariff_tests;
mod term_results;
mod terms;
#[cfg(test)]
mod tests;
mod unpriced;
mod usage;
mod versions;
#[cfg(test)]
mod versions_tests;
mod work;
#[cfg(test)]
mod work_tests;

pub use adjust::{ServiceBasis, TermResult};
pub use balance::{WorkBalance, work_balance};
pub use bill::{Balance, Bill, BillLine, Billable, LineKind, RatingError, bill, bill_contacts};
pub use breakdown::Breakdown;
pub use costs::{CostEntry, CostError, cost_item, name_costs, record_costs};
pub use dispute::{Dispute, DisputeClaim, DisputeState, Disputes, answer, evidence, object, withdraw};
pub use going_on::going_on;
pub use increments::billed;
pub use invoice::{
    Invoice, InvoiceError, invoice, invoice_of, measured_items, measured_items_of, month_at, running_invoice,
};
pub use issue::{
    ALREADY_CREDITED, CARRIED_SUFFIX, Decision, Document, Documents, Draft, InvoiceInputs, LineCredit,
    Problem, Refused, Settled, cancel, correction_cause, credit, draft, issue, issued_terms, month_again,
    pinned_terms, tariff_items_of_contact, unreproducible_lines,
};
pub use ledger::{Entry, EntryKind, Item, Ledger, Released, UnratedItem, state_hash_of};
pub use margin::{AgentTime, Margin, MarginError, MarginHour, margin};
pub use measured::{MeasuredItem, MeasuredWork};
pub use month::Month;
pub use proration::Days;
pub use quantity::{Charge, Free, Portion};
pub use rating::{amount, rate};
pub use release::{Release, ReleaseRejection, release};
pub use segments::{invoiced_items, round_per_contact};
pub use staff::Staff;
pub use surcharge::{Surcharges, WHOLE};
pub use talks::Talks;
pub use terms::Terms;
pub use unpriced::{Count, Unpriced, UnpricedPart, unpriced_parts};
pub use usage::{Usage, UsageKind};
pub use versions::contacts_invoiced;
pub use work::{Contradiction, Engagements, Work};

pub use trunkline_model::facts::{InvoiceLine, WorkFate as Fate};
