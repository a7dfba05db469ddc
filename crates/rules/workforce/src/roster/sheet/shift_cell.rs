//! The times in a cell of a grid.

use super::cells::quoted;

/// A start and an end, in minutes after local midnight.
pub(super) type ClockSpan = (u16, u16);

const NOON: u16 = 12 * 60;
const MIDNIGHT: u16 = 24 * 60;
/// Words and signs that only separate times.
const SEPARATORS: [&str; 13] = ["-", "–", "—", "−", "‑", ",", ";", "/", "+", "&", "\u{a0}", "\t", "\n"];
const FILLERS: [&str; 10] = ["to", "and", "bis", "und", "uhr", "h", "с", "до", "и", "ч"];

/// A time of day as it is written.
#[derive(Debug, Clone, Copy)]
struct WrittenTime {
    minute: u16,
    /// It has `am` or `pm`.
    twelve_hour: bool,
    /// It has a leading zero or seconds, which people who write 12 hours without `pm` leave out.
    padded: bool,
}

impl WrittenTime {
    /// `8`, `8:30`, `8.30`, `0830` or `8:30:00.000`.
    fn new(text: &str) -> Option<Self> {
        let parts = match Vec::from_iter(text.split([':', '.']))[..] {
            [hour] if hour.len() <= 2 => (hour, "00", false),
            [both] if both.len() == 4 => (both.get(..2)?, both.get(2..)?, false),
            [hour, minute] => (hour, minute, false),
            [hour, minute, "00"] | [hour, minute, "00", "000"] if text.contains(':') => (hour, minute, true),
            _ => return None,
        };
        let (hour, minute): (u8, u8) = (parts.0.parse().ok()?, parts.1.parse().ok()?);
        // `8.5` may be a decimal number of hours.
        (parts.1.len() == 2 && minute < 60 && (hour, minute) <= (24, 0)).then(|| Self {
            minute: u16::from(hour) * 60 + u16::from(minute),
            twelve_hour: false,
            padded: parts.2 || text.starts_with('0'),
        })
    }

    fn in_half(self, from_minute: u16) -> Option<Self> {
        let fits = !self.twelve_hour && (60..NOON + 60).contains(&self.minute);
        fits.then_some(Self { minute: self.minute % NOON + from_minute, twelve_hour: true, ..self })
    }
}

/// `None` when the text has anything but times.
fn times(text: &str) -> Option<Vec<WrittenTime>> {
    let text = SEPARATORS.iter().fold(text.to_lowercase(), |text, it| text.replace(it, " "));
    let mut times: Vec<WrittenTime> = Vec::new();
    for word in text.split_whitespace() {
        let (number, rest) = word.split_at(word.find(char::is_alphabetic).unwrap_or(word.len()));
        if !number.is_empty() {
            times.push(WrittenTime::new(number)?);
        }
        let half = match rest.replace('.', "").as_str() {
            "am" | "a" => 0,
            "pm" | "p" => NOON,
            other if other.is_empty() || FILLERS.contains(&other) => continue,
            _ => return None,
        };
        let last = times.last_mut()?;
        *last = last.in_half(half)?;
    }
    Some(times)
}

/// Whether a text has at least a start and an end, and nothing else.
pub(super) fn is_span(text: &str) -> bool {
    !is_number(text) && times(text).is_some_and(|it| it.len() >= 2)
}

/// A count or a sum of hours: `5`, `37,5`, `-2`, `40:00`, `80 %`, `3/4`.
pub(super) fn is_number(text: &str) -> bool {
    let digits = text.trim_start_matches(['-', '+']).trim_end_matches(['%', 'h', 'ч', ' ']);
    digits.starts_with(|it: char| it.is_ascii_digit())
        && digits.chars().all(|it| it.is_ascii_digit() || ".,:/".contains(it))
}

/// The parts of a shift, of which a split shift has several and a day off none. `None` when the text is no shift.
///
/// # Errors
/// When the times can be those of a clock with 12 hours, and would then be others.
pub(super) fn spans(text: &str) -> Result<Option<Vec<ClockSpan>>, String> {
    let Some(times) = times(text).filter(|_| !is_number(text)) else { return Ok(None) };
    let (pairs @ [_, ..], []) = times.as_chunks::<2>() else { return Ok(None) };
    if pairs.iter().any(|[start, _]| start.minute == MIDNIGHT) {
        return Ok(None);
    }
    let in_doubt = |[start, end]: &[WrittenTime; 2]| {
        let open = |it: &WrittenTime| !it.twelve_hour && (60..NOON + 60).contains(&it.minute);
        match (open(start), open(end)) {
            // `9:00-5:00` is not meant as 20 hours, nor `2-10` as a start at night.
            (true, true) => end.minute <= start.minute || (start.minute < 5 * 60 && !start.padded),
            (true, false) => end.twelve_hour,
            (false, true) => start.twelve_hour,
            (false, false) => false,
        }
    };
    // A form has this for a day without a shift.
    if matches!(pairs, [[start, end]] if start.minute == 0 && end.minute == 0) {
        return Ok(Some(Vec::new()));
    }
    // A whole day, as `08:00-08:00`, is no such case.
    let whole_day = |[start, end]: &[WrittenTime; 2]| start.minute == end.minute && start.padded;
    if pairs.iter().any(|it| in_doubt(it) && !whole_day(it)) {
        return Err(format!(
            "{} can be read in two ways: write each time of 24 hours with four digits, as in 04:00-17:00",
            quoted(text)
        ));
    }
    Ok(Some(pairs.iter().map(|[start, end]| (start.minute, end.minute)).collect()))
}
