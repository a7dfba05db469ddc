//! One answer: its stored form, and whether a branch matches it.

use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::{ScriptBranch, ScriptField, ScriptFieldKind as Kind};
use trunkline_model::vocabulary::PhoneNumber;

const LINE_LEN_MAX: usize = 500;
const TEXT_LEN_MAX: usize = 4_000;
/// Numbers are compared in millionths.
pub(super) const ONE: i128 = 1_000_000;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AnswerError {
    #[error("an answer is required")]
    Missing,
    /// It is not of the field's kind.
    #[error("expected {0}")]
    Malformed(&'static str),
    #[error("expected at least {0}")]
    TooSmall(String),
    #[error("expected at most {0}")]
    TooLarge(String),
    #[error("expected at most {0} characters")]
    TooLong(usize),
}

impl AnswerError {
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Missing => "missing",
            Self::Malformed(_) => "malformed",
            Self::TooSmall(_) | Self::TooLarge(_) => "out_of_range",
            Self::TooLong(_) => "too_long",
        }
    }
}

/// The stored form of what an agent typed; empty for no answer.
pub(super) fn normalise(field: &ScriptField, typed: &str) -> Result<String, AnswerError> {
    let text = typed.trim().replace("\r\n", "\n").replace('\t', " ");
    let long = field.kind == Kind::LongText;
    let len_max = if long || field.kind == Kind::MultipleChoice { TEXT_LEN_MAX } else { LINE_LEN_MAX };
    if text.is_empty() {
        return if field.required { Err(AnswerError::Missing) } else { Ok(text) };
    }
    if text.chars().count() > len_max {
        return Err(AnswerError::TooLong(len_max));
    }
    if text.contains(|it: char| it.is_control() && !(long && it == '\n')) {
        return Err(AnswerError::Malformed("text without control characters"));
    }
    let (value, expected) = match field.kind {
        Kind::Text | Kind::LongText => return Ok(text),
        Kind::Integer | Kind::Number => return bounded(field, &text),
        Kind::YesNo => (Some(text.to_lowercase()).filter(|it| it == "yes" || it == "no"), "yes or no"),
        Kind::Choice => (field.options.contains(&text).then_some(text), "one of the options"),
        Kind::MultipleChoice => (chosen(field, &text), "options, separated by semicolons"),
        Kind::Date => (parse_date(&text).is_ok().then_some(text), "a date, as 2027-01-31"),
        Kind::Phone => (phone(&text), "a telephone number of 3 to 15 digits"),
        Kind::Email => (is_email(&text).then_some(text), "an e-mail address"),
    };
    value.ok_or(AnswerError::Malformed(expected))
}

pub(super) fn matches(branch: &ScriptBranch, field: &ScriptField, value: &str) -> bool {
    let equals = |wanted: &String| match field.kind {
        Kind::MultipleChoice => value.split("; ").any(|it| it == wanted),
        Kind::Integer | Kind::Number => number(wanted) == number(value),
        _ => wanted.to_lowercase() == value.to_lowercase(),
    };
    (branch.is.is_empty() || branch.is.iter().any(equals))
        && number(&branch.at_least).is_none_or(|bound| number(value) >= Some(bound))
        && number(&branch.at_most).is_none_or(|bound| number(value) <= Some(bound))
}

/// A decimal number in millionths. It has a point or a comma, and may have spaces between groups. `1,500` is refused: it
/// is 1500 to some agents and 1.5 to others.
pub(super) fn number(text: &str) -> Option<i128> {
    let text = text.replace([' ', '\u{a0}', '\u{202f}'], "");
    let (sign, digits) = text.strip_prefix(['-', '−']).map_or((1, text.as_str()), |it| (-1, it));
    let (whole, fraction) = digits.split_once(['.', ',']).unwrap_or((digits, ""));
    let ambiguous = digits.contains(',') && fraction.len() == 3 && whole != "0";
    let plain = whole.bytes().chain(fraction.bytes()).all(|it| it.is_ascii_digit());
    if !plain || ambiguous || !(1..=18).contains(&whole.len()) || fraction.len() > 6 {
        return None;
    }
    Some(sign * format!("{whole}{fraction:0<6}").parse::<i128>().ok()?)
}

/// Millionths as the shortest decimal text.
pub(super) fn number_text(value: i128) -> String {
    let text = format!("{}{}.{:06}", if value < 0 { "-" } else { "" }, value.abs() / ONE, value.abs() % ONE);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

fn bounded(field: &ScriptField, text: &str) -> Result<String, AnswerError> {
    let value = match field.kind {
        Kind::Integer => number(text)
            .filter(|_| !text.contains(['.', ',']))
            .ok_or(AnswerError::Malformed("a whole number"))?,
        _ => number(text).ok_or(AnswerError::Malformed("a number, as 1500 or 1.5"))?,
    };
    if number(&field.at_least).is_some_and(|bound| value < bound) {
        return Err(AnswerError::TooSmall(field.at_least.clone()));
    }
    if number(&field.at_most).is_some_and(|bound| value > bound) {
        return Err(AnswerError::TooLarge(field.at_most.clone()));
    }
    Ok(number_text(value))
}

/// The chosen options in the field's order, so that equal choices are equal texts.
fn chosen(field: &ScriptField, text: &str) -> Option<String> {
    let given: Vec<&str> = text.split(';').map(str::trim).collect();
    let options = field.options.iter().map(String::as_str);
    let known = given.iter().all(|it| options.clone().any(|option| option == *it));
    known.then(|| options.filter(|it| given.contains(it)).collect::<Vec<_>>().join("; "))
}

/// A form has no country, so a national number or an extension keeps its digits.
fn phone(text: &str) -> Option<String> {
    if let Ok(number) = PhoneNumber::parse(text) {
        return Some(number.reveal().to_owned());
    }
    let plain = text.replace([' ', '\u{a0}', '-', '(', ')', '/', '.'], "");
    let digits = plain.strip_prefix('+').unwrap_or(&plain);
    let valid = (3..=15).contains(&digits.len()) && digits.bytes().all(|it| it.is_ascii_digit());
    valid.then_some(plain)
}

fn is_email(text: &str) -> bool {
    let Some((local, domain)) = text.split_once('@') else { return false };
    let labelled = domain.contains('.') && domain.split('.').all(|it| !it.is_empty());
    !local.is_empty() && labelled && !domain.contains(['@', ',']) && !text.contains(char::is_whitespace)
}
