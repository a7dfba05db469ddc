//! Reads the value of a placeholder as a date, a time or an amount. The rules are those of imports, but a value that may mean something
//! else is not read: a caller cannot be asked.

use jiff::ZonedDateTime;
use jiff::civil::{Date, DateTime, Time};
use jiff::fmt::temporal::Pieces;
use trunkline_model::vocabulary::Currency;
use trunkline_spoken::{Language, has_currency};
use trunkline_tables::amount::{AmountError, WrittenAmount};
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::notation::{DateOrder, DecimalMark, Notation};

/// A year of two digits that would be further ahead belongs to the last century, as in a date of birth.
const YEARS_AHEAD_MAX: i16 = 20;

/// What authors and lists write after a time or a date, and the word for it that the value's own words have.
pub(crate) const UNITS: [(&str, &str); 3] = [("Uhr", "Uhr"), ("года", "года"), ("г", "года")];

pub(crate) struct Amount {
    pub micros: i64,
    pub currency: Currency,
    pub decimals: u32,
}

/// A date, with its time if it has one.
pub(crate) fn date(
    value: &str,
    order: Option<DateOrder>,
    now: &ZonedDateTime,
) -> Option<(Date, Option<Time>)> {
    let value = without_unit(value);
    // Midnight UTC is how programs write a date without a time.
    if let Some(local) = with_offset(value).map(|it| it.0).filter(|it| it.time() == Time::midnight()) {
        return Some((local.date(), None));
    }
    // A weekday may stand before a comma, in any language.
    let value =
        value.split_once(", ").filter(|it| it.0.chars().all(char::is_alphabetic)).map_or(value, |it| it.1);
    let runs: Vec<&str> = digit_runs(value).collect();
    let without_year = match runs[..] {
        [day] if day.len() <= 2 && value.contains(char::is_alphabetic) => Some(' '),
        [day, month]
            if day.len().max(month.len()) <= 2 && value.trim_end_matches('.') == format!("{day}.{month}") =>
        {
            Some('.')
        }
        _ => None,
    };
    let (date, time) = match without_year {
        Some(mark) => local(&format!("{}{mark}{}", value.trim_end_matches('.'), now.year()), order, now)?,
        None => local(value, order, now)?,
    };
    let date = date?;
    let last_century = runs.iter().all(|it| it.len() <= 2) && date.year() > now.year() + YEARS_AHEAD_MAX;
    let date = if last_century { date.with().year(date.year() - 100).build().ok()? } else { date };
    Some((date, time.filter(|it| *it != Time::midnight())))
}

/// A time of day, also that of a date. Besides `14:30`, it reads `14.30`, `1430`, `14` and `2pm`.
pub(crate) fn time(value: &str, now: &ZonedDateTime) -> Option<Time> {
    let value = without_unit(value);
    let (clock, half) = value.split_at(value.find(char::is_alphabetic).unwrap_or(value.len()));
    let clock = clock.trim_end();
    let written = match digit_runs(clock).collect::<Vec<_>>()[..] {
        [hour] if hour == clock && hour.len() <= 2 => format!("{hour}:00{half}"),
        [both] if both == clock && both.len() <= 4 => {
            format!("{}:{}{half}", &both[..both.len() - 2], &both[both.len() - 2..])
        }
        [hour, minute]
            if hour.len() <= 2 && minute.len() == 2 && minute < "60" && clock.contains(['.', ',']) =>
        {
            format!("{hour}:{minute}{half}")
        }
        _ => value.to_owned(),
    };
    // The order of an ambiguous date makes no difference to its time.
    local(&written, None, now).or_else(|| local(&written, Some(DateOrder::Dmy), now))?.1
}

/// A number without a currency, in millionths.
pub(crate) fn number(value: &str, language: Language) -> Option<i64> {
    written(value, decimal_mark(value, language))
        .filter(|it| it.currency(None) == Ok(None))
        .map(|it| it.micros)
}

/// An amount in the currency that it names, or else in `expected`. Any three letters pass for a code, so only known ones count.
pub(crate) fn amount(value: &str, expected: Option<Currency>, language: Language) -> Option<Amount> {
    // Russian banks still write the rouble's code of before 1998.
    let value = [",-", ",–", ".-", ".–"]
        .iter()
        .fold(value.replace("RUR", "RUB"), |text, no_cents| text.replace(no_cents, ""));
    let amount = written(&value, decimal_mark(&value, language))?;
    let currency = match amount.currency(expected).or_else(|_| amount.currency(None)) {
        Err(AmountError::SeveralCurrencies(_, commonest)) => commonest,
        found => found.ok()??,
    };
    let (mut micros, mut decimals) = (amount.micros, currency.decimals());
    if let Err(AmountError::DecimalMark { whole, fraction, .. }) = WrittenAmount::read(&value, None) {
        // No program writes such a fraction with a last zero, nor one for a currency without cents. Another is not rounded.
        let thousands = decimals == 0 || (decimals == 2 && fraction.ends_with('0'));
        if thousands {
            micros = format!("{whole}{fraction}").parse::<i64>().ok()? * 1_000_000 * micros.signum();
        } else if micros % 10_000 != 0 {
            decimals = 3;
        }
    }
    (Some(currency) == expected || has_currency(currency.as_str())).then_some(Amount {
        micros,
        currency,
        decimals,
    })
}

pub(crate) fn digit_runs(value: &str) -> impl Iterator<Item = &str> {
    value.split(|it: char| !it.is_ascii_digit()).filter(|it| !it.is_empty())
}

fn without_unit(value: &str) -> &str {
    let bare = value.trim_end_matches('.');
    UNITS.iter().find_map(|(unit, _)| bare.strip_suffix(unit)).map_or(value, str::trim_end)
}

/// The clock as it is written, and whether its offset is that of UTC.
fn with_offset(value: &str) -> Option<(DateTime, bool)> {
    let written = Pieces::parse(value).ok()?;
    Some((written.date().to_datetime(written.time()?), written.to_numeric_offset()?.seconds() == 0))
}

/// UTC and Unix time are taken to the zone of `now`. Another offset is the customer's own, and stays.
fn local(
    value: &str,
    date_order: Option<DateOrder>,
    now: &ZonedDateTime,
) -> Option<(Option<Date>, Option<Time>)> {
    let both = |it: DateTime| (Some(it.date()), Some(it.time()));
    if let Some((written, false)) = with_offset(value) {
        return Some(both(written));
    }
    Some(match moment("", value, Notation { date_order, decimal_mark: None }).ok()? {
        Moment::Instant(at) => {
            // Imports take any number for Unix time. Here it needs the ten or thirteen digits of this century.
            let is_unix_time =
                [10, 13].contains(&digit_runs(value).next()?.len()) && value.starts_with(['1', '2']);
            let at = jiff::Timestamp::from_millisecond(at.0)
                .ok()
                .filter(|_| is_unix_time || value.contains(':'))?;
            both(now.time_zone().to_datetime(at))
        }
        Moment::Local(local, _) => both(local),
        Moment::Date(date) => (Some(date), None),
        Moment::Time(time) => (None, Some(time)),
    })
}

/// What a mark before exactly three digits means in a language.
fn decimal_mark(value: &str, language: Language) -> DecimalMark {
    match language {
        Language::English | Language::AmericanEnglish => DecimalMark::Point,
        Language::Russian if value.contains('.') && !value.contains(',') => DecimalMark::Point,
        Language::German | Language::Russian => DecimalMark::Comma,
    }
}

fn written(value: &str, mark: DecimalMark) -> Option<WrittenAmount> {
    // Spreadsheets and JSON have binary fractions, such as 12.299999999999999.
    let odd = value.split_once('.').filter(|(whole, fraction)| fraction.len() > 6 || whole.is_empty());
    let rounded = odd.and(value.parse::<f64>().ok()).map(|it| format!("{it:.6}"));
    WrittenAmount::read(rounded.as_deref().unwrap_or(value), Some(mark)).ok()
}
