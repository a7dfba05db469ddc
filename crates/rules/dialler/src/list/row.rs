//! One row of a list: a lead, or the reason why it is none.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_model::vocabulary::{DialPlan, PhoneNumber, Timestamp};

use super::columns::{ColumnRole, Columns};
use super::numbers::RowNumbers;

const NUMBER_COUNT_MAX: usize = 10;
const ROW_BYTES_MAX: usize = 8_000;

/// A person as a row describes them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ListedLead {
    /// The client's own id of the person; empty without one.
    pub key: String,
    /// In the order in which they are tried. Empty only in a campaign that writes e-mails.
    pub numbers: Vec<PhoneNumber>,
    /// In lower case; empty without one.
    pub email: String,
    /// An IANA time zone; empty when the row names none.
    pub zone: String,
    /// An ISO 3166-2 region; empty when the row names none.
    pub region: String,
    /// When the person agreed to be called.
    pub consent_at: Option<Timestamp>,
    /// What the client should know of how the row was read.
    pub notice: Option<RowNotice>,
}

macro_rules! remarks {
    ($($(#[$doc:meta])* $name:ident { $($arm:ident $word:literal $text:literal,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, Copy, PartialEq, Eq)]
            pub enum $name {
                $(#[doc = $text] $arm,)*
            }

            impl $name {
                /// The word that is stored with the row.
                pub const fn as_str(self) -> &'static str {
                    match self {
                        $(Self::$arm => $word,)*
                    }
                }
            }
        )*

        /// The sentence for the word of a [`RowRefusal`] or [`RowNotice`]. Any other remark stays as it is.
        pub fn remark_text(remark: &str) -> &str {
            match remark {
                $($($word => $text,)*)*
                other => other,
            }
        }
    };
}

remarks! {
    RowRefusal {
        NoNumber "no_number" "The row has no telephone number.",
        NoEmail "no_email" "The row has no valid e-mail address.",
        DigitsLost "digits_lost" "A spreadsheet has rounded the number, and digits are lost: format the column as text.",
        InvalidNumber "invalid_number" "The country has no such telephone number.",
        AmbiguousNumber "ambiguous_number" "The digits can be two different numbers: write the number with + and one country code.",
        BarredNumber "barred_number" "The operator bars calls to this number (agents_may_not_call).",
        NoCountry "no_country" "The number has no country code, and the list no country.",
        UnknownZone "unknown_zone" "The time zone is no IANA name such as Europe/Berlin.",
        TooManyCells "too_many_cells" "The row has more cells than the header: a value may contain the separator.",
        TooLong "too_long" "The row has more than 8,000 bytes or more than 10 numbers.",
        OpenQuote "open_quote" "A quotation mark is opened and never closed.",
    }
    /// What was assumed or left out in a row that is used.
    RowNotice {
        ZeroRestored "zero_restored" "The number lacked its leading zero.",
        ExtensionDropped "extension_dropped" "The digits after the number were left out.",
        NumberSkipped "number_skipped" "One of the row's numbers is invalid and was left out.",
        ConsentDenied "consent_denied" "The row denies consent, and withdraws one that another row gave.",
        ConsentUnread "consent_unread" "The consent is neither yes, no nor a past date, and counts as none.",
        RegionUnread "region_unread" "The region is no code such as US-FL, so the number decides it.",
    }
}

#[derive(Debug, Clone)]
pub struct RowRules {
    pub columns: Columns,
    /// The ISO 3166 code for numbers without a country code.
    pub country: String,
    /// Whether the campaign writes e-mails, so that a lead needs an address and no number.
    pub by_email: bool,
    /// The time of the import, which dates a consent that is a bare "yes".
    pub now: Timestamp,
}

impl RowRules {
    /// The lead of a row.
    ///
    /// # Errors
    /// When the row cannot be used.
    pub fn read(&self, row: &[String]) -> Result<ListedLead, RowRefusal> {
        if row.iter().skip(self.columns.names.len()).any(|it| !it.is_empty()) {
            return Err(RowRefusal::TooManyCells);
        }
        let first = |role| self.columns.cells(row, role).next().unwrap_or_default();
        let plan = DialPlan::of_country(&self.country).unwrap_or_default();
        let mut read = RowNumbers::default();
        self.columns.cells(row, ColumnRole::Number).for_each(|it| read.read(it, &plan));
        if row.iter().map(String::len).sum::<usize>() > ROW_BYTES_MAX || read.numbers.len() > NUMBER_COUNT_MAX
        {
            return Err(RowRefusal::TooLong);
        }
        let email = self.columns.cells(row, ColumnRole::Email).find(|it| is_email(it)).unwrap_or_default();
        if self.by_email && email.is_empty() {
            return Err(RowRefusal::NoEmail);
        }
        if !self.by_email && read.numbers.is_empty() {
            return Err(read.refusal.unwrap_or(RowRefusal::NoNumber));
        }
        let zone = match first(ColumnRole::Zone) {
            "" => String::new(),
            name => TimeZone::get(name)
                .ok()
                .and_then(|it| it.iana_name().map(str::to_owned))
                .ok_or(RowRefusal::UnknownZone)?,
        };
        let country = read.numbers.first().and_then(PhoneNumber::country).unwrap_or(&self.country);
        let (region, consent) =
            (region(first(ColumnRole::Region), country), self.consent(first(ColumnRole::Consent)));
        let notice = consent.err().or(read.refusal.map(|_| RowNotice::NumberSkipped)).or(read.notice);
        Ok(ListedLead {
            key: first(ColumnRole::Key).to_owned(),
            numbers: read.numbers,
            email: email.to_lowercase(),
            zone,
            notice: notice.or(region.is_none().then_some(RowNotice::RegionUnread)),
            region: region.unwrap_or_default(),
            consent_at: consent.unwrap_or_default(),
        })
    }

    /// A cell that says anything beside "yes" or a date may be a refusal, as in "revoked 2027-03-01".
    fn consent(&self, cell: &str) -> Result<Option<Timestamp>, RowNotice> {
        match cell.to_lowercase().as_str() {
            "" | "-" => Ok(None),
            "0" | "n" | "no" | "false" | "nein" | "falsch" | "non" | "faux" | "нет" | "ложь" => {
                Err(RowNotice::ConsentDenied)
            }
            "1" | "y" | "yes" | "true" | "ja" | "wahr" | "oui" | "vrai" | "да" | "истина" => {
                Ok(Some(self.now))
            }
            text => {
                let midnight = date_in(text, &self.country).and_then(|it| it.to_zoned(TimeZone::UTC).ok());
                let at = midnight.map(|it| Timestamp(it.timestamp().as_millisecond()));
                // Today has begun up to 14 hours earlier at the client's place than in UTC.
                let past = at.filter(|it| it.0 <= self.now.0 + 14 * 3_600_000);
                past.map(|it| Some(it.min(self.now))).ok_or(RowNotice::ConsentUnread)
            }
        }
    }
}

/// The date at the start of a cell: `2027-03-01`, `1.3.2027`, or with slashes in the order of the country.
pub(super) fn date_in(cell: &str, country: &str) -> Option<Date> {
    let text = cell.split([' ', 'T', 't']).next()?;
    let parts: Vec<i16> = text.split(['-', '.', '/']).map(|it| it.parse().ok()).collect::<Option<_>>()?;
    let (year, month, day) = match parts[..] {
        [year @ 1900..=2200, month, day] => (year, month, day),
        [month, day, year @ 1900..=2200] if country == "US" && text.contains('/') => (year, month, day),
        [day, month, year @ 1900..=2200] => (year, month, day),
        _ => return None,
    };
    Date::new(year, i8::try_from(month).ok()?, i8::try_from(day).ok()?).ok()
}

/// `US-FL` for `FL` and `us-fl`; empty for an empty cell, `None` for a name.
fn region(cell: &str, country: &str) -> Option<String> {
    let cell = cell.to_uppercase();
    let (of, code) = cell.split_once('-').unwrap_or((country, &cell));
    let is_code = of.len() == 2 && code.len() <= 3 && code.bytes().all(|it| it.is_ascii_alphanumeric());
    if cell.is_empty() { Some(String::new()) } else { is_code.then(|| format!("{of}-{code}")) }
}

fn is_email(text: &str) -> bool {
    let parts = text.split_once('@');
    parts.is_some_and(|(local, domain)| !local.is_empty() && domain.contains('.') && !domain.contains('@'))
        && !text.contains([' ', ',', ';', '<', '>'])
}
