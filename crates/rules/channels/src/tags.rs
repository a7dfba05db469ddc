//! The tags of a case.

use std::collections::BTreeSet;

use trunkline_model::card_number::mask_typed_cards;

use crate::rejection::Rejection;
use crate::reply::check_length;

const COUNT_MAX: usize = 10;
const LENGTH_MAX: usize = 40;

/// A typed tag as it is stored and compared; empty if it has no visible character.
///
/// # Errors
/// When it is too long.
pub fn normalised(typed: &str) -> Result<String, Rejection> {
    let separates = |it: char| it.is_whitespace() || it.is_control() || matches!(it, '\u{200b}' | '\u{feff}');
    let words: Vec<&str> = typed.split(separates).filter(|it| !it.is_empty()).collect();
    let tag = words.join(" ").to_lowercase();
    check_length(&tag, LENGTH_MAX)?;
    Ok(mask_typed_cards(&tag))
}

/// The tags after a change, in order.
///
/// # Errors
/// When one is too long, or they are too many.
pub fn changed(current: &[String], added: &[String], removed: &[String]) -> Result<Vec<String>, Rejection> {
    let mut tags: BTreeSet<String> = current.iter().cloned().collect();
    for typed in removed {
        tags.remove(&normalised(typed)?);
    }
    for typed in added {
        tags.extend(Some(normalised(typed)?).filter(|it| !it.is_empty()));
        if tags.len() > COUNT_MAX {
            return Err(Rejection::TooManyTags { count_max: COUNT_MAX });
        }
    }
    Ok(tags.into_iter().collect())
}
