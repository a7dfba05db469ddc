//! What a message may contain: its length, its files, and the variables of canned replies.

use trunkline_model::facts::{CannedReply, Inbox};

use crate::rejection::Rejection;

/// The most files of a message from the API, the desk or a visitor.
pub const FILE_COUNT_MAX: usize = 10;
/// The most bytes of those files in all.
pub const FILE_BYTES_MAX: u64 = 10_000_000;

/// Checks a text and the sizes of its files against an inbox's limits.
///
/// # Errors
/// When the message is empty or exceeds a limit.
pub fn check_content(inbox: &Inbox, text: &str, file_sizes: &[u64]) -> Result<(), Rejection> {
    let capabilities = inbox.capabilities();
    if text.trim().is_empty() && file_sizes.is_empty() {
        return Err(Rejection::Empty);
    }
    check_length(text, capabilities.text_length_max as usize)?;
    let bytes_max = capabilities.file_bytes_max.min(FILE_BYTES_MAX);
    if bytes_max == 0 && !file_sizes.is_empty() {
        return Err(Rejection::NoFiles);
    }
    if file_sizes.len() > FILE_COUNT_MAX || file_sizes.iter().sum::<u64>() > bytes_max {
        return Err(Rejection::FilesTooLarge { count_max: FILE_COUNT_MAX, bytes_max });
    }
    Ok(())
}

/// Checks the bytes of an e-mail's uploaded and forwarded files in all.
///
/// # Errors
/// When mail servers would refuse so many.
pub fn check_mail_size(inbox: &Inbox, byte_count: u64) -> Result<(), Rejection> {
    match inbox.capabilities().file_bytes_max {
        bytes_max if byte_count > bytes_max => {
            Err(Rejection::FilesTooLarge { count_max: FILE_COUNT_MAX, bytes_max })
        }
        _ => Ok(()),
    }
}

/// Checks the length of a text, in characters.
///
/// # Errors
/// When it is longer.
pub fn check_length(text: &str, length_max: usize) -> Result<(), Rejection> {
    match text.chars().count() {
        length if length > length_max => Err(Rejection::TextTooLong { length, length_max }),
        _ => Ok(()),
    }
}

/// A canned reply's text with the variables that have a non-empty value filled in.
pub fn fill(text: &str, values: &[(&str, &str)]) -> String {
    let value = |name: &str| values.iter().find(|it| it.0 == name && !it.1.is_empty()).map(|it| it.1);
    substitute(text, "{", "}", value)
}

/// Checks that a text made from a canned reply has none of that reply's variables left.
///
/// # Errors
/// The first variable that is left.
pub fn check_filled(reply: &CannedReply, text: &str) -> Result<(), Rejection> {
    let names = reply.text.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
    let mut variables =
        names.filter(|name| !name.is_empty() && name.chars().all(|it| it.is_alphanumeric() || it == '_'));
    match variables.find(|name| text.contains(&format!("{{{name}}}"))) {
        Some(name) => Err(Rejection::UnfilledVariable(name.to_owned())),
        None => Ok(()),
    }
}

/// Replaces placeholders in one pass, so that a value that looks like a placeholder stays as it is.
pub(crate) fn substitute<'a>(
    text: &str,
    open: &str,
    close: &str,
    value: impl Fn(&str) -> Option<&'a str>,
) -> String {
    let mut parts = text.split(open);
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once(close).and_then(|(name, rest)| Some((value(name)?, rest))) {
            Some((value, rest)) => filled.extend([value, rest]),
            None => filled.extend([open, part]),
        }
    }
    filled
}
