//! What every output must be, from the script and the diary alone.
//!
//! It follows the manual (`docs/reference/work-time.md`, `docs/configure/service-levels.md` and `contracts.md`) in the plainest
//! way, and uses no rule, fold or fact of the product.

mod invoices;
mod reports;
mod time;

use super::diary::Diary;
use super::figures::Figures;
use super::story::Story;

pub use self::invoices::{DisputedItem, DisputedItems};

/// The figures, and the items that a company's disputes are about.
pub fn expect(story: &Story, diary: &Diary) -> (Figures, DisputedItems) {
    let (spans, mut figures) = (time::spans(diary), Figures::default());
    figures.set_slices(spans.iter().map(time::Span::slice).collect());
    reports::add_reports(diary, &spans, &mut figures);
    reports::add_timesheets(&spans, &mut figures);
    let disputed = invoices::add_invoices(story, diary, &spans, &mut figures);
    (figures, disputed)
}
