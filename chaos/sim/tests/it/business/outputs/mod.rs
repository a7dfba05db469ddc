//! The product's outputs: the real rules of reporting and billing read the logs of a story.

mod accounts;
pub mod billing;
mod delivery;
mod reports;

use trunkline_billing_rules::RowKind;
use trunkline_invariants::History;
use trunkline_invariants::checks::statements_reconcile::statements;
use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::ContactId;

use self::billing::BillingLog;
use super::centre::Company;
use super::figures::{Figures, Subject};
use super::oracle::DisputedItems;
use super::planted::Fault;
use super::story::Story;

/// Adds the billing log to the history. `contacts` are the ids of the story's contacts.
pub fn compute(
    story: &Story,
    history: &mut History,
    (contacts, disputed): (&[Option<ContactId>], &DisputedItems),
    fault: Option<Fault>,
) -> Figures {
    let (random, mut figures) = (&mut Rng(!story.seed), Figures::default());
    reports::add_reports(history, contacts, random, fault, &mut figures);
    let mut log = BillingLog::measure(history, random, fault);
    accounts::add_accounts(story, &mut log, (contacts, disputed), fault, &mut figures);
    history.billing = log.records;
    add_statements(history, &mut figures);
    figures
}

/// The invariant `statements_reconcile` finds what is unexplained.
fn add_statements(history: &History, figures: &mut Figures) {
    for (company_id, _, statement) in statements(history) {
        let (statement, subject) = (statement.unwrap(), Subject::Statement(Company::of(&company_id)));
        let rows = statement.report.iter().chain(statement.sections.iter().flat_map(|it| &it.rows));
        let excused_count =
            rows.filter(|it| matches!(it.kind, RowKind::InProgress | RowKind::EarlierRelease)).count();
        figures.add(subject, "the number of rows in progress or of an earlier release", excused_count as i64);
    }
}
