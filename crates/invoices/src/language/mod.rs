//! Numbers, dates and words as each language writes them.

mod de;
mod en;
mod ru;
pub(crate) mod ru_numerals;

use jiff::civil::Date;

use crate::{Amount, Currency, Decimal, Kind, Line, Period, Unit};

/// A language of the printed document. What the contract says stays in the contract's words.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Language {
    /// British spelling and dates.
    #[default]
    English,
    German,
    Russian,
}

/// Does not break, so that a number stays whole.
const SPACE: char = '\u{a0}';

/// The forms of a noun after a number: `[one, few, many, part]`, by the Unicode CLDR plural rules. `part` follows a fraction.
pub(crate) type Forms = [&'static str; 4];

/// The fixed words of a document.
pub(crate) struct Translations {
    pub tag: &'static str,
    pub invoice: &'static str,
    pub credit_note: &'static str,
    pub preview: &'static str,
    pub not_issued: &'static str,
    /// Needed because a document that looks like an invoice can make its issuer liable for the VAT.
    pub no_invoice: &'static str,
    pub number: &'static str,
    pub issued_on: &'static str,
    pub period: &'static str,
    pub corrects: &'static str,
    pub contract: &'static str,
    pub order: &'static str,
    pub reference: &'static str,
    pub vat_id: &'static str,
    pub buyer_tax_number: &'static str,
    pub buyer_registration: &'static str,
    pub seller_vat_id: &'static str,
    pub tax_number: &'static str,
    pub inn: &'static str,
    pub kpp: &'static str,
    pub bank: &'static str,
    pub correspondent: &'static str,
    pub to_pay: &'static str,
    pub credited: &'static str,
    pub by_day: &'static str,
    pub service: &'static str,
    pub quantity: &'static str,
    pub price: &'static str,
    pub vat: &'static str,
    pub amount: &'static str,
    pub carried_over: &'static str,
    pub brought_forward: &'static str,
    pub sum_of_lines: &'static str,
    pub before_vat: &'static str,
    pub paid: &'static str,
    pub total: &'static str,
    pub total_credit: &'static str,
    pub reverse_charge: &'static str,
    pub export: &'static str,
    pub outside_scope: &'static str,
    pub payment: &'static str,
    pub holder: &'static str,
    pub account: &'static str,
    pub purpose: &'static str,
    pub for_apps: &'static str,
    pub definitions: &'static str,
    pub notes: &'static str,
    pub evidence: &'static str,
    pub contract_version: &'static str,
    pub items: Forms,
    months: [&'static str; 12],
}

impl Translations {
    pub(crate) fn name(&self, kind: Kind) -> &'static str {
        match kind {
            Kind::Invoice => self.invoice,
            Kind::CreditNote => self.credit_note,
            Kind::Preview => self.preview,
        }
    }
}

impl Language {
    pub(crate) fn words(self) -> &'static Translations {
        match self {
            Language::English => &en::WORDS,
            Language::German => &de::WORDS,
            Language::Russian => &ru::WORDS,
        }
    }

    /// `Invoice for December 2026`.
    pub(crate) fn title(self, kind: Kind, period: Period) -> String {
        let words = self.words();
        let name = words.name(kind);
        let whole_month =
            period.first.first_of_month() == period.first && period.first.last_of_month() == period.last;
        let (month, year) = (usize::from(period.first.month().unsigned_abs()) - 1, period.first.year());
        match (self, whole_month) {
            (Language::English | Language::German, true) => {
                let link = if self == Language::English { "for" } else { "für" };
                format!("{name} {link} {}{SPACE}{year}", words.months[month])
            }
            (Language::Russian, true) => {
                format!("{name} за{SPACE}{}{SPACE}{year}{SPACE}года", ru::MONTHS[month])
            }
            (_, false) => format!("{name}, {}", self.period(period, true)),
        }
    }

    /// `15 January 2027`.
    pub(crate) fn date(self, date: Date) -> String {
        format!("{}{}", self.day(date), self.year(date))
    }

    /// `1 to 14 December 2026`, with the year when it is asked for or changes.
    pub(crate) fn period(self, Period { first, last }: Period, year: bool) -> String {
        let one_year = first.year() == last.year();
        let end = if year || !one_year { self.date(last) } else { self.day(last) };
        if first == last {
            return end;
        }
        let start = match (one_year, first.month() == last.month()) {
            (true, true) if self == Language::German => format!("{}.", first.day()),
            (true, true) => first.day().to_string(),
            (true, false) => self.day(first),
            (false, _) => self.date(first),
        };
        match self {
            Language::English => format!("{start} to {end}"),
            Language::German => format!("{start} bis {end}"),
            Language::Russian => format!("{start} – {end}"),
        }
    }

    fn day(self, date: Date) -> String {
        let month = self.words().months[usize::from(date.month().unsigned_abs()) - 1];
        let point = if self == Language::German { "." } else { "" };
        format!("{}{point}{SPACE}{month}", date.day())
    }

    fn year(self, date: Date) -> String {
        let end = if self == Language::Russian { "\u{a0}г." } else { "" };
        format!(" {}{end}", date.year())
    }

    /// With the language's separators: `48,312.7`, `48.312,7`, `48 312,7`.
    #[must_use]
    pub fn number(self, number: Decimal, places_min: u8) -> String {
        let (thousands, point) = match self {
            Language::English => (',', '.'),
            Language::German => ('.', ','),
            Language::Russian => (SPACE, ','),
        };
        let (before, after) = number.parts(places_min);
        let mut text = String::new();
        if number.negative() {
            text.push('-');
        }
        for (index, digit) in before.chars().enumerate() {
            if index > 0 && (before.len() - index).is_multiple_of(3) {
                text.push(thousands);
            }
            text.push(digit);
        }
        if !after.is_empty() {
            text.push(point);
            text.push_str(&after);
        }
        text
    }

    pub(crate) fn money(self, amount: Amount, currency: Currency) -> String {
        self.price(amount.in_units(currency.places()), currency)
    }

    /// A price may have more decimal places than the currency: `€0.5625`.
    #[must_use]
    pub fn price(self, price: Decimal, currency: Currency) -> String {
        let number = self.number(price, currency.places());
        let symbol = match currency.code() {
            "EUR" => "€",
            "GBP" => "£",
            "USD" => "$",
            "JPY" => "¥",
            "RUB" if self == Language::Russian => "₽",
            code => code,
        };
        match (self, number.strip_prefix('-')) {
            (Language::German | Language::Russian, _) => format!("{number}{SPACE}{symbol}"),
            (Language::English, digits) => {
                let sign = if digits.is_some() { "-" } else { "" };
                let gap = if symbol.len() == 3 && symbol.is_ascii() { "\u{a0}" } else { "" };
                format!("{sign}{symbol}{gap}{}", digits.unwrap_or(&number))
            }
        }
    }

    pub(crate) fn percent(self, rate: Decimal) -> String {
        let gap = if self == Language::English { "" } else { "\u{a0}" };
        format!("{}{gap}%", self.number(rate, 0))
    }

    /// A number with its noun: `1 call`, `21 звонок`, `1,5 минуты`.
    pub(crate) fn count(self, number: Decimal, forms: Forms) -> String {
        format!("{}{SPACE}{}", self.number(number, 0), self.form(number, forms))
    }

    fn form(self, number: Decimal, [one, few, many, part]: Forms) -> &'static str {
        let Some(whole) = number.as_whole().map(i64::unsigned_abs) else { return part };
        match self {
            Language::English | Language::German => {
                if whole == 1 {
                    one
                } else {
                    many
                }
            }
            Language::Russian => trunkline_spoken::russian::plural(whole, [one, few, many]),
        }
    }

    /// A line's quantity for display: seconds that are priced by the hour are shown as hours.
    pub(crate) fn quantity(self, line: &Line) -> String {
        let seconds = if line.unit == Unit::Second { line.quantity.as_whole() } else { None };
        let sign = if line.quantity.negative() { "-" } else { "" };
        match (seconds.map(i64::unsigned_abs), line.per.as_whole()) {
            (Some(seconds), Some(3_600)) => {
                let hours = self.number(whole(seconds / 3_600), 0);
                format!(
                    "{sign}{hours}:{:02}:{:02}{SPACE}{}",
                    seconds / 60 % 60,
                    seconds % 60,
                    self.short(Unit::Hour)
                )
            }
            (Some(seconds), Some(60)) if seconds.is_multiple_of(6) => {
                let minutes = Decimal::new(i64::try_from(seconds / 6).unwrap_or(i64::MAX), 1);
                format!("{sign}{}{SPACE}{}", self.number(minutes, 0), self.short(Unit::Minute))
            }
            (Some(seconds), Some(60)) => {
                format!(
                    "{sign}{}:{:02}{SPACE}{}",
                    self.number(whole(seconds / 60), 0),
                    seconds % 60,
                    self.short(Unit::Minute)
                )
            }
            _ => match line.unit {
                Unit::Percent => self.percent(line.quantity),
                Unit::Second | Unit::Minute | Unit::Hour => {
                    format!("{} {}", self.number(line.quantity, 0), self.short(line.unit))
                }
                Unit::Piece | Unit::LumpSum => self.number(line.quantity, 0),
                Unit::Day | Unit::Month | Unit::Call | Unit::Message => {
                    // May wrap in a narrow column.
                    format!(
                        "{} {}",
                        self.number(line.quantity, 0),
                        self.form(line.quantity, self.noun(line.unit))
                    )
                }
            },
        }
    }

    /// The price of a line and for how much it is: `€14.20/h`, `€6.00/1,000`.
    pub(crate) fn unit_price(self, line: &Line, currency: Currency) -> String {
        let price = self.price(line.price, currency);
        let of = match (line.unit, line.per.as_whole()) {
            (Unit::Second, Some(60)) => self.short(Unit::Minute).to_owned(),
            (Unit::Second, Some(3_600)) => self.short(Unit::Hour).to_owned(),
            (Unit::Second | Unit::Minute | Unit::Hour, Some(1)) => self.short(line.unit).to_owned(),
            (Unit::Second | Unit::Minute | Unit::Hour, _) => {
                format!("{}{SPACE}{}", self.number(line.per, 0), self.short(line.unit))
            }
            // The quantity beside it says what is counted.
            (_, Some(1)) | (Unit::Percent, Some(100)) => return price,
            (Unit::Day, _) => self.count(line.per, self.noun(Unit::Day)),
            (_, _) => self.number(line.per, 0),
        };
        format!("{price}/{of}")
    }

    /// The abbreviation of a unit of time: `min`.
    #[must_use]
    pub fn short(self, unit: Unit) -> &'static str {
        let [second, minute, hour] = match self {
            Language::English => ["s", "min", "h"],
            Language::German => ["s", "Min.", "Std."],
            Language::Russian => ["с", "мин", "ч"],
        };
        match unit {
            Unit::Second => second,
            Unit::Minute => minute,
            _ => hour,
        }
    }

    fn noun(self, unit: Unit) -> Forms {
        match self {
            Language::English => en::noun(unit),
            Language::German => de::noun(unit),
            Language::Russian => ru::noun(unit),
        }
    }
}

fn whole(number: u64) -> Decimal {
    Decimal::whole(i64::try_from(number).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests;
