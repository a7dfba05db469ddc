//! Cells that say yes or no, in English, German, French or Russian.

const YES: &str = "1 1.0 y yes true j ja wahr oui vrai да истина";
const NO: &str = "0 0.0 n no false nein falsch non faux нет ложь";
/// A consent that begins with one of these is a no, whatever follows.
const REFUSALS: &str = "revoked withdrawn denied declined refused unsubscribed optout optedout widerrufen widerspruch \
                        abgelehnt refus retiré отказ отозвано";
/// VICIdial has the first three.
const DO_NOT_CALL_STATUSES: &str =
    "dnc dncl dncc donotcall donotcontact optout optedout nichtanrufen nepasappeler незвонить";

pub(super) fn is_among(words: &str, word: &str) -> bool {
    words.split_whitespace().any(|it| it == word)
}

/// In lower case, without digits, blanks and punctuation.
pub(super) fn letters(text: &str) -> String {
    text.chars().filter(|it| it.is_alphabetic()).flat_map(char::to_lowercase).collect()
}

pub(super) fn is_yes(cell: &str) -> bool {
    is_among(YES, &cell.to_lowercase())
}

pub(super) fn is_no(cell: &str) -> bool {
    is_among(NO, &cell.to_lowercase())
}

pub(super) fn is_blank(cell: &str) -> bool {
    cell.is_empty() || is_among("- n/a null none", &cell.to_lowercase())
}

pub(super) fn denies_consent(cell: &str) -> bool {
    let letters = letters(cell);
    is_no(cell) || is_no(&letters) || REFUSALS.split_whitespace().any(|it| letters.starts_with(it))
}

pub(super) fn is_do_not_call_status(cell: &str) -> bool {
    is_among(DO_NOT_CALL_STATUSES, &letters(cell))
}
