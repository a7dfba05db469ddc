//! The tags of a case.

use std::collections::BTreeSet;

use trunkline_model::card_number::mask_typed_cards;
use trunkline_model::facts::{TAG_COUNT_MAX, TAG_LEN_MAX};

use crate::rejection::Rejection;
use crate::reply::check_length;

/// A typed tag as it is stored and compared; empty if it has no visible character.
///
/// # Errors
/// When it is too long.
pub fn normalised(typed: &str) -> Result<String, Rejection> {
    let separates = |it: char| it.is_whitespace() || it.is_control() || matches!(it, '\u{200b}' | '\u{feff}');
    let words: Vec<&str> = typed.split(separates).filter(|it| !it.is_empty()).collect();
    let tag = words.join(" ").to_lowercase();
    check_length(&tag, TAG_LEN_MAX)?;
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
        if tags.len() > TAG_COUNT_MAX {
            return Err(Rejection::TooManyTags { count_max: TAG_COUNT_MAX });
        }
    }
    Ok(tags.into_iter().collect())
}

/// As many of these tags as a case can have, in order. The first ones win.
pub fn first_fitting<'a>(all: impl IntoIterator<Item = &'a String>) -> Vec<String> {
    let mut tags = BTreeSet::new();
    for tag in all.into_iter().filter_map(|it| normalised(it).ok()).filter(|it| !it.is_empty()) {
        if tags.len() < TAG_COUNT_MAX {
            tags.insert(tag);
        }
    }
    tags.into_iter().collect()
}
