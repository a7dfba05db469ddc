//! Applies a list's filter and order to the opened cells of its leads.

use jiff::civil::{Date, DateTime};
use trunkline_model::facts::campaigns::{Comparison, LeadCondition, LeadSelection};

use crate::list::ColumnRole;
use crate::spelling::plain;
use crate::{LeadRecord, LeadValues, ListRecord};

const CONDITION_COUNT_MAX: usize = 10;
const VALUE_COUNT_MAX: usize = 100;
const VALUE_LEN_MAX: usize = 100;
/// Texts are sorted by so many of their first bytes, which bounds the memory of a sort.
const SORTED_TEXT_LEN: usize = 22;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Quantity {
    /// In millionths.
    Number(i64),
    Moment(DateTime),
}

/// Reads a cell as its list writes numbers and dates; `None` for a text, and for what can mean two things.
pub type CellReader<'a> = &'a dyn Fn(&str) -> Option<Quantity>;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SortKey {
    Quantity(Quantity),
    Text([u8; SORTED_TEXT_LEN]),
    Empty,
}

/// A lead whose cells were compared with its list's filter.
#[derive(Debug, Clone)]
pub struct CheckedLead {
    pub(crate) line_number: u64,
    /// Tells whether the cells are still the lead's.
    pub(crate) merged_count: u64,
    pub(crate) held: bool,
    /// The last, until [`rank_leads`] has compared it with the others.
    pub(crate) position: u32,
    key: SortKey,
}

impl CheckedLead {
    pub fn new(
        lead: &LeadRecord,
        values: &LeadValues,
        selection: &LeadSelection,
        read: CellReader<'_>,
    ) -> Self {
        let key = match values.cell(&selection.order_column).filter(|_| !selection.order_column.is_empty()) {
            None | Some("") => SortKey::Empty,
            Some(cell) => read(cell).map_or_else(|| text_key(cell), SortKey::Quantity),
        };
        let met = |it: &LeadCondition| meets(it, values.cell(&it.column).unwrap_or_default(), read);
        // An erased lead has no cells. It passes, so that its turn closes it.
        let held = !values.0.is_empty() && !selection.conditions.iter().all(met);
        Self { line_number: lead.line_number, merged_count: lead.merged_count, held, position: u32::MAX, key }
    }
}

fn text_key(cell: &str) -> SortKey {
    let mut bytes = [0; SORTED_TEXT_LEN];
    bytes.iter_mut().zip(plain(cell).bytes()).for_each(|(to, byte)| *to = byte);
    SortKey::Text(bytes)
}

/// Gives all leads of a list their positions. Texts follow numbers and dates in either direction, and empty cells come last.
pub fn rank_leads(leads: &mut [CheckedLead], selection: &LeadSelection) {
    leads.sort_unstable_by(|a, b| {
        let reversed =
            selection.descending && std::mem::discriminant(&a.key) == std::mem::discriminant(&b.key);
        if reversed { b.key.cmp(&a.key) } else { a.key.cmp(&b.key) }
    });
    for (position, equal) in (0..).zip(leads.chunk_by_mut(|a, b| a.key == b.key)) {
        equal.iter_mut().for_each(|it| it.position = position);
    }
    // Neighbouring rows are written together.
    leads.sort_unstable_by_key(|it| it.line_number);
}

fn meets(LeadCondition { comparison, values, .. }: &LeadCondition, cell: &str, read: CellReader<'_>) -> bool {
    let (text, mut wanted) = (plain(cell.trim()), values.iter().map(|it| plain(it.trim())));
    let order = || match (read(cell)?, bound(values)?) {
        (Quantity::Number(cell), Quantity::Number(bound)) => Some(cell.cmp(&bound)),
        (Quantity::Moment(cell), Quantity::Moment(bound)) => Some(cell.date().cmp(&bound.date())),
        _ => None,
    };
    match comparison {
        Comparison::Is => wanted.any(|it| it == text),
        Comparison::IsNot => wanted.all(|it| it != text),
        Comparison::StartsWith => wanted.any(|it| text.starts_with(&it)),
        Comparison::AtLeast => order().is_some_and(std::cmp::Ordering::is_ge),
        Comparison::AtMost => order().is_some_and(std::cmp::Ordering::is_le),
    }
}

/// A bound has one notation, whatever that of the list is.
fn bound(values: &[String]) -> Option<Quantity> {
    let [text] = values else { return None };
    let (whole, fraction) = text.trim().split_once('.').unwrap_or((text.trim(), ""));
    let is_number = whole.ends_with(|it: char| it.is_ascii_digit()) && fraction.len() <= 6;
    let number = format!("{whole}{fraction:0<6}").parse().ok().filter(|_| is_number);
    number.map(Quantity::Number).or_else(|| Some(Quantity::Moment(text.trim().parse::<Date>().ok()?.into())))
}

/// The values of a condition are in the log for good, so it may name no column that identifies a person.
pub fn filter_columns(list: &ListRecord) -> impl Iterator<Item = &String> {
    use ColumnRole::{Email, Key, Name, Number};
    list.columns.iter().filter(|it| !matches!(ColumnRole::of(it), Name | Number | Email | Key))
}

/// Returns the place and the cause of the first fault.
pub(crate) fn check_selection(selection: &LeadSelection, list: &ListRecord) -> Result<(), String> {
    let same = |a: &str, b: &str| a.to_lowercase() == b.trim().to_lowercase();
    let unknown = |column: &str| {
        (!list.columns.iter().any(|it| same(it, column)))
            .then(|| format!("the list has no column `{column:.40}`"))
    };
    if let Some(cause) = unknown(&selection.order_column).filter(|_| !selection.order_column.is_empty()) {
        return Err(format!("order_column: {cause}"));
    } else if selection.conditions.len() > CONDITION_COUNT_MAX {
        return Err(format!("conditions: a filter has at most {CONDITION_COUNT_MAX}"));
    }
    for (place, LeadCondition { column, comparison, values }) in selection.conditions.iter().enumerate() {
        let cause = if let Some(cause) = unknown(column) {
            cause
        } else if !filter_columns(list).any(|it| same(it, column)) {
            format!("`{column:.40}` identifies people, and a filter is never erased")
        } else if !(1..=VALUE_COUNT_MAX).contains(&values.len())
            || values.iter().any(|it| it.chars().count() > VALUE_LEN_MAX)
        {
            format!("expected 1 to {VALUE_COUNT_MAX} values of at most {VALUE_LEN_MAX} characters")
        } else if matches!(comparison, Comparison::AtLeast | Comparison::AtMost) && bound(values).is_none() {
            "expected one number such as 1500.5, or one date such as 2027-01-31".to_owned()
        } else {
            continue;
        };
        return Err(format!("conditions[{place}]: {cause}"));
    }
    Ok(())
}
