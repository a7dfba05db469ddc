//! Cells that say yes, no or nothing, in English, German, French or Russian.

use trunkline_model::vocabulary::spreadsheet_digits;

use crate::spelling::{is_among, letters};

const YES: &str = "1 1.0 y yes true j ja wahr oui vrai да истина";
const NO: &str = "0 0.0 n no false nein keine falsch non faux нет ложь";
/// A consent that begins with one of these is a no, whatever follows.
const REFUSALS: &str = "revoked withdrawn denied declined refused unsubscribed optout optedout widerrufen widerspruch \
                        abgelehnt refus retiré отказ отозвано несоглас notgranted noconsent keineeinwilligung";
/// VICIdial has the first three.
const DO_NOT_CALL_STATUSES: &str = "dnc dncl dncc donotcall donotcontact donotallow werbesperre optout optedout nichtanrufen nepasappeler незвонить";

pub(super) fn is_yes(cell: &str) -> bool {
    is_among(YES, &cell.to_lowercase())
}

pub(super) fn is_no(cell: &str) -> bool {
    is_among(NO, &cell.to_lowercase())
}

pub(super) fn is_blank(cell: &str) -> bool {
    cell.is_empty() || is_among("- n/a null none", &cell.to_lowercase())
}

/// The parts of a cell between its punctuation, as in `no, only e-mail` or `DNC - on request`.
fn clauses(cell: &str) -> impl Iterator<Item = String> {
    cell.split([',', ';', ':', '(', '–']).flat_map(|it| it.split(" - ")).map(letters)
}

pub(super) fn denies_consent(cell: &str) -> bool {
    if is_yes(cell) {
        return false;
    }
    let first = clauses(cell).next().unwrap_or_default();
    is_no(cell) || is_no(&first) || REFUSALS.split_whitespace().any(|it| first.starts_with(it))
}

pub(super) fn is_do_not_call_status(cell: &str) -> bool {
    clauses(cell).any(|it| is_among(DO_NOT_CALL_STATUSES, &it)) && !clauses(cell).any(|it| is_no(&it))
}

/// Whether a cell identifies a person. A spreadsheet gives many rows the same rounded number or error.
pub(super) fn is_key(cell: &str) -> bool {
    let rounded = cell.contains("E+") && matches!(spreadsheet_digits(cell), Some(Err(_)));
    let error = cell.starts_with('#') && !cell.contains(char::is_numeric);
    !(rounded || error || is_blank(cell) || is_among("new neu unknown", &cell.to_lowercase()))
}
