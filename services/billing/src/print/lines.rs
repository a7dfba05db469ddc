//! Names and explains the lines of an invoice. The API, the PDF, the XML and the CSV all show what this module makes.

use std::borrow::Cow;
use std::collections::BTreeMap;

use trunkline_billing_rules::{ALREADY_CREDITED, CARRIED_SUFFIX, correction_cause};
use trunkline_invoices::{Decimal, Language, Unit};
use trunkline_model::facts::{InvoiceLine, InvoiceLineKind, LineDetails, ServiceCredit};
use trunkline_model::vocabulary::Currency;

use super::quantity::Quantity;
use super::words::{Translations, fill};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ExplainedLine {
    /// Unique on its document.
    pub name: String,
    /// Whole sentences; may be empty.
    pub explanation: String,
    pub quantity: Quantity,
}

/// The lines of one document, in their order.
pub(crate) fn explain(lines: &[InvoiceLine], currency: Currency, language: Language) -> Vec<ExplainedLine> {
    let writer = LineWriter { words: Translations::of(language), language, currency };
    let explain = |line: &InvoiceLine| {
        let (details, band) = details_of(line);
        ExplainedLine {
            name: writer.name(line, &details, band),
            explanation: writer.explanation(line, &details),
            quantity: Quantity::of(line, &details, currency),
        }
    };
    let mut explained: Vec<ExplainedLine> = lines.iter().map(explain).collect();
    let ids = |index: usize| LineId::parse(&lines[index].line_id);
    disambiguate(&mut explained, |index| ids(index).map(|it| fill(writer.words.version, &[it.version])));
    disambiguate(&mut explained, |index| {
        ids(index).map(|it| fill(writer.words.contract, &[it.contract.trim_start_matches("ctr_")]))
    });
    disambiguate(&mut explained, |index| Some((index + 1).to_string()));
    explained
}

/// Extends the names that several lines share, where `suffix` differs among those lines.
fn disambiguate(lines: &mut [ExplainedLine], suffix: impl Fn(usize) -> Option<String>) {
    let mut by_name: BTreeMap<String, Vec<(usize, Option<String>)>> = BTreeMap::new();
    for (index, line) in lines.iter().enumerate() {
        by_name.entry(line.name.clone()).or_default().push((index, suffix(index)));
    }
    for alike in by_name.into_values().filter(|alike| alike.iter().any(|it| it.1 != alike[0].1)) {
        for (index, suffix) in alike {
            lines[index].name.extend(suffix.map(|it| format!(", {it}")));
        }
    }
}

/// The parts of `[<corrected month>/]<contract>/<version>/<rest>`.
pub(super) struct LineId<'a> {
    pub contract: &'a str,
    pub version: &'a str,
    pub rest: &'a str,
}

impl<'a> LineId<'a> {
    pub fn parse(line_id: &'a str) -> Option<Self> {
        let line_id = if line_id.starts_with("ctr_") { line_id } else { line_id.split_once('/')?.1 };
        let (contract, rest) = line_id.split_once('/')?;
        let (version, rest) = rest.split_once('/')?;
        Some(Self { contract, version, rest })
    }
}

/// The stored details of a line. For a line without any, what its id says, and the number of its band, whose limits are unknown.
fn details_of(line: &InvoiceLine) -> (Cow<'_, LineDetails>, Option<u32>) {
    if let Some(details) = line.details.as_deref() {
        return (Cow::Borrowed(details), None);
    }
    let Some(id) = LineId::parse(&line.line_id) else {
        return (Cow::Owned(LineDetails::named(&line.description)), None);
    };
    let mut rest = if carries_credit(line) { id.rest.trim_end_matches(CARRIED_SUFFIX) } else { id.rest };
    let (mut added_basis_points, mut band) = (0, None);
    let of_price =
        matches!(line.kind, InvoiceLineKind::Time | InvoiceLineKind::Pieces | InvoiceLineKind::Flat);
    while let Some((before, last)) = rest.rsplit_once('/') {
        if let Some(factor) = basis_points(last).filter(|_| of_price) {
            added_basis_points = factor - 10_000;
        } else if let Some(number) = last.parse().ok().filter(|_| of_price && band.is_none()) {
            band = Some(number);
        } else if !(last.starts_with("no-") || (of_price && last == "flat")) {
            break;
        }
        rest = before;
    }
    (Cow::Owned(LineDetails { added_basis_points, ..LineDetails::named(rest) }), band)
}

/// `77.4%` in hundredths of a percent.
fn basis_points(text: &str) -> Option<i32> {
    let number = text.strip_suffix('%')?;
    let (whole, part) = number.split_once('.').unwrap_or((number, ""));
    format!("{whole}{part:0<2}").parse().ok().filter(|_| part.len() <= 2)
}

/// Whether the line carries a credit note over from a cancelled invoice.
fn carries_credit(line: &InvoiceLine) -> bool {
    !line.corrected_month.is_empty() && line.line_id.ends_with(CARRIED_SUFFIX)
}

struct LineWriter {
    words: &'static Translations,
    language: Language,
    currency: Currency,
}

impl LineWriter {
    /// `Calls, nights +25 %, above 1,000 min`.
    fn name(&self, line: &InvoiceLine, details: &LineDetails, band: Option<u32>) -> String {
        let words = self.words;
        let subject = details.subject.as_str();
        let mut name = match line.kind {
            _ if line.line_id == format!("{}/{ALREADY_CREDITED}", line.corrected_month) => {
                words.already_credited.to_owned()
            }
            InvoiceLineKind::Minimum => words.minimum.to_owned(),
            InvoiceLineKind::Credit if line.amount_micros == 0 => fill(words.credit_or_bonus, &[subject]),
            InvoiceLineKind::Credit => fill(words.credit, &[subject]),
            InvoiceLineKind::Bonus => fill(words.bonus, &[subject]),
            _ => words.subject(subject),
        };
        if !details.surcharges.is_empty() {
            name = format!("{name}, {}", details.surcharges.join(words.or));
        }
        if details.added_basis_points != 0 {
            let sign = if details.added_basis_points > 0 { "+" } else { "" };
            name = format!("{name} {sign}{}", self.percent(details.added_basis_points));
        }
        let band = band.map(|it| fill(words.band, &[&it.to_string()])).or_else(|| self.band(line, details));
        let flat = (line.kind == InvoiceLineKind::Flat).then_some(words.flat);
        for part in
            [band.as_deref(), flat, carries_credit(line).then_some(words.credited)].into_iter().flatten()
        {
            name = format!("{name}, {part}");
        }
        match line.corrected_month.as_str() {
            "" => name,
            month => fill(words.correction, &[month, &name]),
        }
    }

    /// `above 1,000 min`, or `up to 1,000 min` for the first band; `None` for a price without bands.
    fn band(&self, line: &InvoiceLine, details: &LineDetails) -> Option<String> {
        let count = |it: u64| self.language.number(Decimal::whole(i64::try_from(it).unwrap_or(i64::MAX)), 0);
        let time = |ms: i64| {
            let by_hour = line.price_per_ms.0 == 3_600_000 && ms % 3_600_000 == 0;
            let (number, unit) = match ms {
                _ if by_hour => (Decimal::whole(ms / 3_600_000), Unit::Hour),
                _ if ms % 60_000 == 0 => (Decimal::whole(ms / 60_000), Unit::Minute),
                _ => (Decimal::new(ms, 3), Unit::Second),
            };
            format!("{} {}", self.language.number(number, 0), self.language.short(unit))
        };
        let limit =
            |ms: i64, pieces: u64| (ms > 0).then(|| time(ms)).or_else(|| (pieces > 0).then(|| count(pieces)));
        let above =
            limit(details.band_above_ms.0, details.band_above_count).map(|it| fill(self.words.above, &[&it]));
        above.or_else(|| {
            limit(details.band_up_to_ms.0, details.band_up_to_count).map(|it| fill(self.words.up_to, &[&it]))
        })
    }

    fn explanation(&self, line: &InvoiceLine, details: &LineDetails) -> String {
        let words = self.words;
        let mut sentences = Vec::new();
        if !details.activities.is_empty() {
            let activities: Vec<&str> = details.activities.iter().map(|it| words.activity(*it)).collect();
            sentences.push(fill(words.counts, &[&activities.join(", ")]));
        }
        if details.unshared {
            sentences.push(words.unshared.to_owned());
        }
        if details.volume_priced && line.kind != InvoiceLineKind::Flat {
            sentences.push(words.volume.to_owned());
        }
        if details.period_day_count > 0 {
            sentences.push(fill(
                words.days,
                &[&details.day_count.to_string(), &details.period_day_count.to_string()],
            ));
            if line.piece_count > 1 {
                sentences.push(fill(words.unit_count, &[&line.piece_count.to_string()]));
            }
        }
        if details.minimum_micros > 0 {
            sentences.push(fill(
                words.top_up,
                &[&self.money(details.minimum_micros), &self.money(details.base_micros)],
            ));
        }
        if matches!(line.kind, InvoiceLineKind::Credit | InvoiceLineKind::Bonus) {
            sentences.extend(self.service(line, details));
        }
        sentences.extend(correction_cause(line).map(|it| match self.language {
            Language::Russian => fill(words.cause, &[&super::cause::in_russian(it)]),
            Language::English | Language::German => fill(words.cause, &[it]),
        }));
        sentences.join(" ")
    }

    /// The measured level, the target, the rate and the caps of a credit or bonus.
    fn service(&self, line: &InvoiceLine, details: &LineDetails) -> Vec<String> {
        let words = self.words;
        let Some(it) = details.service_credit else {
            // Both levels end the description: `: 77.4%, agreed 80%`. In a correction the cause follows them, and without
            // details they are those of the corrected line.
            let text = match line.description.rsplit_once(". Cause: ") {
                Some((text, _)) if line.details.is_some() => text,
                _ => line.description.as_str(),
            };
            let levels = text.rsplit_once(": ").and_then(|(_, it)| it.split_once(", agreed "));
            return match levels
                .and_then(|(measured, target)| basis_points(measured).zip(basis_points(target)))
            {
                Some((measured, target)) => {
                    vec![fill(words.measured, &[&self.percent(measured), &self.percent(target)])]
                }
                None if line.amount_micros == 0 => vec![words.unpublished.to_owned()],
                None => Vec::new(),
            };
        };
        let ServiceCredit { limit_basis_points: limit, total_limit_basis_points: total_limit, .. } = it;
        let rate = if it.whole_points { words.per_whole_point } else { words.per_point };
        let mut sentences = vec![
            fill(
                words.measured,
                &[&self.percent(it.measured_basis_points), &self.percent(it.target_basis_points)],
            ),
            fill(rate, &[&self.percent(it.point_basis_points), &self.money(details.base_micros)]),
        ];
        sentences.extend((limit > 0).then(|| fill(words.cap, &[&self.percent(limit)])));
        sentences.extend((total_limit > 0).then(|| fill(words.total_cap, &[&self.percent(total_limit)])));
        sentences.extend((limit == 0 && total_limit == 0).then(|| words.no_cap.to_owned()));
        sentences
    }

    fn percent(&self, basis_points: impl Into<i64>) -> String {
        format!("{} %", self.language.number(Decimal::new(basis_points.into(), 2), 0))
    }

    fn money(&self, micros: i64) -> String {
        let places = u8::try_from(self.currency.decimals()).unwrap_or_default();
        let currency = match (self.language, self.currency.as_str()) {
            (Language::Russian, "RUB") => "₽",
            (_, code) => code,
        };
        format!("{} {currency}", self.language.number(Decimal::new(micros, 6), places))
    }
}
