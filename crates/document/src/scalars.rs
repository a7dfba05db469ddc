//! Parsers for a document's scalars: spans, opening hours, prices. Each error is a complete message.

use trunkline_model::facts::{OpenDate, OpeningSpan};
use trunkline_model::vocabulary::{Currency, Millis, Money};

/// The units of a span, longest first: a span is written in this order, each at most once.
const UNITS: [(&str, i64); 5] = [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];
pub(super) const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// Reads `250ms`, `4s`, `2m`, `8h`, `30d`, `1m30s`. Not negative.
pub fn span(text: &str) -> Result<Millis, String> {
    let bad = || format!("`{text}` is not a span: expected as 250ms, 4s, 2m or 1m30s");
    let (mut rest, mut sum, mut units) = (text, 0_i64, UNITS.iter());
    if rest.is_empty() {
        return Err(bad());
    }
    while !rest.is_empty() {
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        let count: i64 = rest[..digits].parse().map_err(|_| bad())?;
        rest = &rest[digits..];
        let letters = rest.bytes().take_while(u8::is_ascii_alphabetic).count();
        let unit = &rest[..letters];
        rest = &rest[letters..];
        let (_, width) = units.find(|(name, _)| *name == unit).ok_or_else(bad)?;
        sum = count.checked_mul(*width).and_then(|span| sum.checked_add(span)).ok_or_else(bad)?;
    }
    Ok(Millis(sum))
}

/// Reads `80 %`, `80%`, `99.25 %` or `99,25 %`, in hundredths of a percent.
pub fn percent(text: &str) -> Result<u32, String> {
    let bad = || format!("`{text}` is not a percentage: expected as 80 % or 99.25 %");
    let number = text.strip_suffix('%').ok_or_else(bad)?.trim();
    let (whole, fraction) = match number.split_once(['.', ',']) {
        Some((_, "")) => return Err(bad()),
        Some(parts) => parts,
        None => (number, ""),
    };
    let digits = |part: &str| part.bytes().all(|b| b.is_ascii_digit());
    if whole.is_empty() || !digits(whole) || !digits(fraction) || fraction.len() > 2 {
        return Err(bad());
    }
    format!("{whole}{fraction:0<2}").parse().map_err(|_| bad())
}

/// `mon-fri 08:00-18:00`, `mon,wed 09:00-12:30`, `daily 00:00-24:00`.
pub(super) fn opening(text: &str) -> Result<Vec<OpeningSpan>, String> {
    let bad = || format!("`{text}` is not an opening span: expected as mon-fri 08:00-18:00");
    let (days, hours) = text.split_once(' ').ok_or_else(bad)?;
    let (from, to) = hours.trim().split_once('-').ok_or_else(bad)?;
    let from_minute = clock(from).ok_or_else(bad)?;
    let to_minute = clock(to).ok_or_else(bad)?;
    if from_minute >= to_minute {
        return Err(format!("`{text}` ends before it begins: a span stays within its day, 24:00 is its end"));
    }
    let days = weekdays(days).ok_or_else(|| {
        format!("`{text}` names no days: expected mon, mon-fri, mon,wed,fri or daily, a range forwards")
    })?;
    Ok(days.into_iter().map(|weekday| OpeningSpan { weekday, from_minute, to_minute }).collect())
}

/// `2026-12-24 08:00-12:00`; whether there is such a day is a matter of the rules.
pub(super) fn open_date(text: &str) -> Result<OpenDate, String> {
    let (date, hours) = text
        .split_once(' ')
        .ok_or_else(|| format!("`{text}` is not a day with its hours: expected as 2026-12-24 08:00-12:00"))?;
    let (from_minute, to_minute) = part_of_day(hours.trim())?;
    Ok(OpenDate { date: date.to_owned(), from_minute, to_minute })
}

/// `08:00-21:00`, in minutes after midnight.
pub(super) fn part_of_day(text: &str) -> Result<(u16, u16), String> {
    let hours = text.split_once('-').and_then(|(from, until)| Some((clock(from)?, clock(until)?)));
    hours
        .filter(|(from, until)| from < until)
        .ok_or_else(|| format!("`{text}` is no part of a day: expected as 08:00-21:00, 24:00 is its end"))
}

fn weekdays(text: &str) -> Option<Vec<u8>> {
    let day = |name: &str| -> Option<u8> {
        WEEKDAYS.iter().position(|day| *day == name).and_then(|index| u8::try_from(index + 1).ok())
    };
    if text == "daily" {
        return Some((1..=7).collect());
    }
    let mut days = Vec::new();
    for part in text.split(',') {
        match part.split_once('-') {
            Some((from, to)) => {
                let (from, to) = (day(from)?, day(to)?);
                if from > to {
                    return None;
                }
                days.extend(from..=to);
            }
            None => days.push(day(part)?),
        }
    }
    Some(days)
}

/// Minutes after midnight of `HH:MM`, up to `24:00`.
pub(super) fn clock(text: &str) -> Option<u16> {
    let (hours, minutes) = text.split_once(':')?;
    let number = |text: &str| -> Option<u16> {
        (text.len() == 2 && text.bytes().all(|b| b.is_ascii_digit())).then(|| text.parse().ok()).flatten()
    };
    let (hours, minutes) = (number(hours)?, number(minutes)?);
    (minutes < 60 && hours * 60 + minutes <= 1440).then_some(hours * 60 + minutes)
}

const MINUTE: Millis = Millis(60_000);

/// An amount that is paid as it stands, as `500.00 EUR`. `1.500 EUR` is refused: its point may separate thousands.
pub(super) fn money(text: &str) -> Result<Money, String> {
    unambiguous_money(text, |_| true)
}

/// The price of `per_ms`, or of pieces when that is zero. Unit prices often have three decimals, so `1.125 EUR` is read as
/// such, and `1.500 EUR` too when it is for a minute. In a currency without decimals both are refused.
pub(super) fn unit_price(text: &str, per_ms: Millis) -> Result<Money, String> {
    unambiguous_money(text, |it| it.currency.decimals() == 0 || (per_ms != MINUTE && it.micros % 10_000 == 0))
}

/// Reads money, and refuses what could have a thousands point if `doubtful` says so of its decimal reading.
fn unambiguous_money(text: &str, doubtful: impl Fn(Money) -> bool) -> Result<Money, String> {
    let (amount, currency) = text
        .split_once(' ')
        .ok_or_else(|| format!("`{text}` is not an amount of money: expected as 500.00 EUR"))?;
    let currency = Currency::parse(currency.trim()).map_err(|why| why.to_string())?;
    let money = Money::parse(currency, amount).map_err(|why| why.to_string())?;
    let (whole, fraction) = amount.split_once('.').unwrap_or((amount, ""));
    let digits = whole.trim_start_matches('-');
    let grouped = digits.len() <= 3 && !digits.starts_with('0') && fraction.len() == 3;
    if grouped && currency.decimals() < 3 && doubtful(money) {
        let decimal =
            if fraction.ends_with('0') { money.to_string() } else { format!("{amount}0 {currency}") };
        return Err(format!(
            "`{text}` is ambiguous: write {whole}{fraction} {currency} if the point separates thousands, else {decimal}"
        ));
    }
    Ok(money)
}

/// `0.12 EUR per minute` or `… per hour`: the price of one of these spans.
pub(super) fn price(text: &str) -> Result<(Money, Millis), String> {
    let bad = || format!("`{text}` is not a price: expected as 0.12 EUR per minute, or per hour");
    let (amount, span) = text.split_once(" per ").ok_or_else(bad)?;
    let span = match span {
        "minute" => MINUTE,
        "hour" => Millis(3_600_000),
        _ => return Err(bad()),
    };
    Ok((unit_price(amount, span)?, span))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_span_is_units_in_order_each_once() {
        for (text, ms) in [
            ("0s", 0),
            ("250ms", 250),
            ("4s", 4_000),
            ("2m", 120_000),
            ("1h30m", 5_400_000),
            ("30d", 2_592_000_000),
            ("1m30s5ms", 90_005),
        ] {
            assert_eq!(span(text), Ok(Millis(ms)), "{text}");
        }
        for bad in [
            "",
            "4",
            "s",
            "-4s",
            "4 s",
            "1.5s",
            "4S",
            "30s1m",
            "1s1s",
            "4sec",
            "99999999999999999999s",
            "9999999999999h",
            "4sä",
        ] {
            assert!(span(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_percentage_is_read_as_people_type_it() {
        for (text, basis_points) in [
            ("80 %", 8_000),
            ("80%", 8_000),
            ("80.5 %", 8_050),
            ("99.25%", 9_925),
            ("99,5 %", 9_950),
            // With the narrow and the ordinary no-break space, as word processors insert them.
            ("80\u{202f}%", 8_000),
            ("80\u{a0}%", 8_000),
            ("0 %", 0),
            ("120 %", 12_000),
        ] {
            assert_eq!(percent(text), Ok(basis_points), "{text}");
        }
        for bad in [
            "",
            "%",
            "80",
            "0.8",
            "80 percent",
            "-5 %",
            "80. %",
            ".5 %",
            "99.999 %",
            "8 0 %",
            "80 %%",
            "9999999999 %",
        ] {
            assert!(percent(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn opening_hours_name_days_and_a_span_within_them() {
        let days = |text| opening(text).unwrap().iter().map(|it| it.weekday).collect::<Vec<_>>();
        assert_eq!(days("mon-fri 08:00-18:00"), [1, 2, 3, 4, 5]);
        assert_eq!(days("mon,wed,sat-sun 08:00-18:00"), [1, 3, 6, 7]);
        assert_eq!(days("daily 00:00-24:00"), [1, 2, 3, 4, 5, 6, 7]);
        let span = opening("sun 09:05-24:00").unwrap()[0];
        assert_eq!((span.weekday, span.from_minute, span.to_minute), (7, 545, 1440));
        for bad in [
            "",
            "mon",
            "mon 8:00-18:00",
            "mon 08:00",
            "mon 18:00-08:00",
            "mon 08:00-08:00",
            "mon 08:60-09:00",
            "mon 08:00-24:01",
            "fri-mon 08:00-18:00",
            "Monday 08:00-18:00",
            "mon, tue 08:00-18:00",
            "mon 08.00-18.00",
        ] {
            assert!(opening(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_part_of_a_day_goes_forwards() {
        assert_eq!(part_of_day("08:00-21:00"), Ok((480, 1_260)));
        assert_eq!(part_of_day("00:00-24:00"), Ok((0, 1_440)));
        for bad in ["", "08:00", "21:00-08:00", "08:00-08:00", "8:00-21:00", "mon 08:00-21:00"] {
            assert!(part_of_day(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_price_is_money_per_minute_or_hour() {
        let (money, per) = price("0.125 EUR per minute").unwrap();
        assert_eq!((money.micros, money.currency.as_str(), per.0), (125_000, "EUR", 60_000));
        assert_eq!(price("34 USD per hour").unwrap().1, Millis(3_600_000));
        for bad in [
            "0.12",
            "0.12 EUR",
            "0.12 EUR per second",
            "EUR 0.12 per minute",
            "0,12 EUR per minute",
            "0.12 eur per minute",
        ] {
            assert!(price(bad).is_err(), "{bad}");
        }
    }
}
