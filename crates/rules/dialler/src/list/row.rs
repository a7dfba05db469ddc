//! One row of a list: a lead, or the reason why it is none.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_model::facts::NumberZone;
use trunkline_model::vocabulary::{DialPlan, PhoneNumber, Timestamp};

use super::answers::{denies_consent, is_blank, is_do_not_call_status, is_key, is_no, is_yes};
use super::columns::{ColumnRole, Columns};
use super::numbers::{RowNumbers, digit_count};
use super::prepared::PreparedTexts;
use super::remarks::{RowNotice, RowRefusal};
use crate::place::{Place, StatedPlace, ZoneRemark, lacks_zones, read_region};
use crate::spelling::{is_among, letters};

pub(crate) const NUMBER_COUNT_MAX: usize = 10;
pub(super) const ROW_BYTES_MAX: usize = 8_000;
/// RFC 5321 §4.5.3.1.
const EMAIL_LEN_MAX: usize = 320;
/// A number with more digits may have its area code already.
const LOCAL_DIGIT_COUNT_MAX: usize = 8;
/// Usual names of countries, beside their two letters and their English names.
const COUNTRY_NAMES: [(&str, &str); 10] = [
    ("AT", "aut österreich"),
    ("BY", "blr беларусь"),
    ("CA", "can kanada"),
    ("CH", "che schweiz suisse"),
    ("DE", "d deu deutschland allemagne германия"),
    ("FR", "fra frankreich"),
    ("GB", "uk gbr greatbritain england scotland wales"),
    ("KZ", "kaz казахстан"),
    ("RU", "rus russia russianfederation россия рф"),
    ("US", "usa unitedstatesofamerica сша"),
];

/// A person as a row describes them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ListedLead {
    /// The client's own id of the person; empty without one.
    pub key: String,
    /// In the order in which they are tried. Empty only in a campaign that writes e-mails, or with a key and a "no".
    pub numbers: Vec<PhoneNumber>,
    /// In lower case; empty without one.
    pub email: String,
    /// The time zone as it is written; empty when the row names none.
    pub zone: String,
    /// An ISO 3166-2 region; empty when the row names none.
    pub region: String,
    /// Those of further columns, such as `Shipping State`. The person may be in any of them.
    pub other_regions: Vec<String>,
    /// When the person agreed to be called.
    pub consent_at: Option<Timestamp>,
    /// What the client should know of how the row was read.
    pub notices: Vec<RowNotice>,
}

impl ListedLead {
    /// The text whose digest stands for the client's key.
    pub(crate) fn key_text(&self) -> Option<String> {
        (!self.key.is_empty()).then(|| format!("key:{}", self.key))
    }

    /// The lead's place, and what the client should know about it.
    pub(crate) fn locate(
        &self,
        number_zones: &[NumberZone],
        at: Timestamp,
    ) -> Result<(Place, Option<RowNotice>), RowRefusal> {
        let Self { numbers, region, other_regions, zone, .. } = self;
        let stated = StatedPlace { numbers, region, other_regions, zone };
        let (place, remark) = Place::locate(&stated, number_zones, at).ok_or(RowRefusal::UnknownZone)?;
        let notice = remark.map(|it| match it {
            ZoneRemark::Differs => RowNotice::ZoneDiffers,
            ZoneRemark::Ignored => RowNotice::ZoneIgnored,
            ZoneRemark::Unknown => RowNotice::ZoneUnknown,
        });
        Ok((place, notice))
    }
}

/// A row of a file or of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRow {
    /// Its line, from 1.
    pub line_number: u64,
    /// Its cells as they were sent.
    pub cells: Vec<String>,
    pub lead: Result<ListedLead, RowRefusal>,
    pub objection: Objection,
    /// Its readable numbers and its e-mail address, by which an erasure finds it also when it is refused.
    pub addresses: Vec<String>,
    pub prepared: PreparedTexts,
}

impl NewRow {
    /// About what it adds to a record: its cells, its sealed addresses, and the facts of its "no".
    pub fn recorded_byte_count(&self) -> usize {
        self.cells.iter().map(String::len).sum::<usize>()
            + 150 * self.addresses.len()
            + 2_500 * usize::from(self.objection.is_made())
    }

    /// A row without cells.
    pub fn of(line_number: u64, lead: Result<ListedLead, RowRefusal>) -> Self {
        let (cells, objection, addresses, prepared) = Default::default();
        Self { line_number, cells, lead, objection, addresses, prepared }
    }
}

/// A row's own "no". It counts also when the row is refused, because another row may have the same number.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Objection {
    pub do_not_call: bool,
    pub consent_denied: bool,
    /// The row's numbers, and its address in a campaign that writes e-mails. Empty without a "no".
    pub addresses: Vec<String>,
}

impl Objection {
    pub(crate) fn is_made(&self) -> bool {
        self.do_not_call || self.consent_denied
    }

    pub(crate) fn notices(&self) -> impl Iterator<Item = RowNotice> {
        let denied = self.consent_denied.then_some(RowNotice::ConsentDenied);
        denied.into_iter().chain(self.do_not_call.then_some(RowNotice::DoNotCall))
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
    pub fn read(&self, line_number: u64, cells: Vec<String>) -> NewRow {
        let (read, country_notice) = self.numbers(&cells);
        // A record of the log has room for many rows of the usual limit, and an overlong one is not kept.
        let too_long = cells.iter().map(String::len).sum::<usize>() > ROW_BYTES_MAX
            || read.numbers.len() > NUMBER_COUNT_MAX;
        let numbers = read.numbers.iter().take(NUMBER_COUNT_MAX).map(|it| it.reveal().to_owned());
        let addresses: Vec<String> =
            numbers.chain([self.email(&cells)]).filter(|it| !it.is_empty()).collect();
        // Its cells may stand under the wrong headings, so they say nothing.
        let shifted = self.is_shifted(&cells);
        let objection = if shifted { Objection::default() } else { self.objection(&cells, &addresses) };
        let lead = match (shifted, too_long) {
            (true, _) => Err(RowRefusal::TooManyCells),
            (_, true) => Err(RowRefusal::TooLong),
            _ => self.lead(&cells, &objection, read, country_notice),
        };
        let cells = if too_long { Vec::new() } else { cells };
        NewRow { cells, objection, addresses, ..NewRow::of(line_number, lead) }
    }

    pub(super) fn is_shifted(&self, cells: &[String]) -> bool {
        cells.iter().skip(self.columns.names.len()).any(|it| !it.is_empty())
    }

    /// The row's numbers, and a notice if the row's country had a part in them.
    pub(super) fn numbers(&self, row: &[String]) -> (RowNumbers, Option<RowNotice>) {
        let filled = |role| self.columns.cells(row, role).filter(|it| !is_blank(it));
        let area_code = filled(ColumnRole::AreaCode).next();
        let read = |plan: &DialPlan| {
            let mut read = RowNumbers::default();
            for (area_code, cell) in self.columns.number_cells(row) {
                if date_in(cell, &self.country).is_some() {
                    read.refusal = read.refusal.or(Some(RowRefusal::InvalidNumber));
                } else if lacks_area_code(cell, area_code, plan) {
                    read.read(&format!("{area_code} {cell}"), plan);
                } else {
                    read.read(cell, plan);
                }
            }
            read
        };
        let of_list = DialPlan::of_country(&self.country).unwrap_or_default();
        // VICIdial has digits in `phone_code`, and letters in `country_code`. A German `Vorwahl` may be a country's.
        let code = filled(ColumnRole::PhoneCode).find(|it| digit_count(it) > 0);
        let code = code.or(area_code.filter(|it| it.starts_with('+') || it.starts_with("00")));
        let name = filled(ColumnRole::PhoneCode).chain(filled(ColumnRole::Country)).next();
        let Some(own) = code.map(DialPlan::of_code).or_else(|| name.map(plan_of_name)) else {
            return (read(&of_list), None);
        };
        let (by_list, mut by_row) = (read(&of_list), read(own.as_ref().unwrap_or(&DialPlan::default())));
        let differs = by_row.numbers != by_list.numbers;
        match (own, code) {
            (Some(_), _) => (by_row, differs.then_some(RowNotice::CountryFromRow)),
            (None, None) => (by_list, differs.then_some(RowNotice::CountryUnread)),
            (None, Some(_)) => {
                if by_row.refusal == Some(RowRefusal::NoCountry) {
                    by_row.refusal = Some(RowRefusal::UnknownPhoneCode);
                }
                (by_row, None)
            }
        }
    }

    fn email(&self, row: &[String]) -> String {
        self.columns.cells(row, ColumnRole::Email).find(|it| is_email(it)).unwrap_or_default().to_lowercase()
    }

    fn objection(&self, row: &[String], addresses: &[String]) -> Objection {
        let cells = |role| self.columns.cells(row, role);
        let do_not_call = cells(ColumnRole::DoNotCall).any(|it| self.bars(it))
            || cells(ColumnRole::Status).chain(cells(ColumnRole::Number)).any(is_do_not_call_status);
        let consent_denied = cells(ColumnRole::Consent).any(denies_consent);
        let used = addresses.iter().filter(|it| self.by_email || !it.contains('@'));
        let addresses: Vec<String> = used.filter(|_| do_not_call || consent_denied).cloned().collect();
        Objection { do_not_call, consent_denied, addresses }
    }

    /// Whether a do-not-call cell says yes.
    fn bars(&self, cell: &str) -> bool {
        is_yes(cell.split([' ', ',']).next().unwrap_or_default())
            || cell.eq_ignore_ascii_case("x")
            || is_do_not_call_status(cell)
            || date_in(cell, &self.country).is_some()
    }

    fn lead(
        &self,
        row: &[String],
        objection: &Objection,
        read: RowNumbers,
        country_notice: Option<RowNotice>,
    ) -> Result<ListedLead, RowRefusal> {
        let first = |role| self.columns.cells(row, role).next().unwrap_or_default();
        let email = self.email(row);
        let key = Some(first(ColumnRole::Key)).filter(|it| is_key(it));
        // A "no" needs no address if its key finds the lead.
        let needs_address = key.is_none() || !objection.is_made();
        if needs_address && self.by_email && email.is_empty() {
            return Err(RowRefusal::NoEmail);
        }
        if needs_address && !self.by_email && read.numbers.is_empty() {
            return Err(read.refusal.unwrap_or(RowRefusal::NoNumber));
        }
        if !self
            .columns
            .cells(row, ColumnRole::DoNotCall)
            .all(|it| is_blank(it) || is_no(it) || it.eq_ignore_ascii_case("allow") || self.bars(it))
        {
            return Err(RowRefusal::DoNotCallUnread);
        }
        let zone =
            self.columns.place_cells(row, ColumnRole::Zone).first().copied().unwrap_or_default().to_owned();
        let country = read.numbers.first().and_then(PhoneNumber::country).unwrap_or(&self.country);
        let regions: Vec<_> = self
            .columns
            .place_cells(row, ColumnRole::Region)
            .into_iter()
            .map(|it| read_region(it, country))
            .collect();
        let region_unread = regions.iter().any(|it| it.as_deref().is_none_or(lacks_zones));
        let mut regions = regions.into_iter().flatten();
        let consent = self.consent(first(ColumnRole::Consent));
        let unused = self.columns.doubtful.iter().filter_map(|nth| row.get(*nth)).any(|it| !is_blank(it));
        let notices = [
            consent.err(),
            read.refusal.map(|_| RowNotice::NumberSkipped),
            read.notice,
            region_unread.then_some(RowNotice::RegionUnread),
            country_notice,
            (key.is_none() && !is_blank(first(ColumnRole::Key))).then_some(RowNotice::KeyUnread),
            unused.then_some(RowNotice::ColumnUnused),
            row.iter().any(|it| has_rows(it)).then_some(RowNotice::RowsInCell),
        ];
        Ok(ListedLead {
            key: key.unwrap_or_default().to_owned(),
            numbers: read.numbers,
            email,
            zone,
            notices: notices.into_iter().flatten().collect(),
            region: regions.next().unwrap_or_default(),
            other_regions: regions.collect(),
            consent_at: consent.unwrap_or_default(),
        })
    }

    /// A cell that says anything beside "yes" or a date may be a refusal, as in "not since 2027-03-01".
    fn consent(&self, cell: &str) -> Result<Option<Timestamp>, RowNotice> {
        match cell {
            _ if is_blank(cell) || denies_consent(cell) => Ok(None),
            _ if is_yes(cell) => Ok(Some(self.now)),
            text => {
                let midnight =
                    date_in(text, &self.country).and_then(|it| it.to_zoned_datetime(TimeZone::UTC).ok());
                let at = midnight.map(|it| Timestamp(it.timestamp().as_millisecond()));
                // Today has begun up to 14 hours earlier at the client's place than in UTC.
                let past = at.filter(|it| it.0 <= self.now.0 + 14 * 3_600_000);
                past.map(|it| Some(it.min(self.now))).ok_or(RowNotice::ConsentUnread)
            }
        }
    }
}

fn lacks_area_code(cell: &str, area_code: &str, plan: &DialPlan) -> bool {
    let cell = cell.trim_start_matches('(');
    // In North America ten digits are complete. Elsewhere a local number may have a long extension.
    let complete = digit_count(cell) > LOCAL_DIGIT_COUNT_MAX
        && (plan.code() == "1" || cell.starts_with(area_code.trim_start_matches(['+', '0'])));
    digit_count(area_code) > 0 && digit_count(cell) > 0 && !cell.starts_with(['+', '0']) && !complete
}

/// Whether a cell has further lines that look like rows, as between two stray quotation marks.
pub(super) fn has_rows(cell: &str) -> bool {
    cell.lines()
        .skip(1)
        .any(|line| line.contains([',', ';', '|', '\t']) && digit_count(line) > LOCAL_DIGIT_COUNT_MAX)
}

fn plan_of_name(name: &str) -> Option<DialPlan> {
    let letters = letters(name);
    let known = COUNTRY_NAMES.iter().find(|(_, names)| is_among(names, &letters));
    DialPlan::of_country(known.map_or(letters.as_str(), |it| it.0))
        .or_else(|| DialPlan::of_country_name(name))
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

pub(super) fn is_email(text: &str) -> bool {
    let parts = text.split_once('@').filter(|_| text.len() <= EMAIL_LEN_MAX);
    parts.is_some_and(|(local, domain)| !local.is_empty() && domain.contains('.') && !domain.contains('@'))
        && !text.contains([' ', ',', ';', '<', '>'])
}
