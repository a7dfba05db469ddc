//! What people mean by the cell of a zone column. `EST` is New York's clock all year, although IANA has a fixed offset of that name.

use jiff::tz::TimeZone;
use trunkline_model::vocabulary::Timestamp;

use super::geography::{listed_zones, read_region};
use crate::spelling::is_among;

const HOUR_S: i32 = 3_600;
const MOSCOW_OFFSET_S: i32 = 3 * HOUR_S;
/// Words that add nothing, as in `Eastern Standard Time (US & Canada)`.
const FILLERS: &str = "standard daylight summer time zone us canada and время";

const AREAS: [&str; 6] = ["America", "Europe", "Asia", "Australia", "Africa", "Pacific"];

/// Names; the zones that they mean; and their other zones, which count if the lead may be there.
const NAMES: [(&str, &str, &str); 33] = [
    (
        "e et est edt eastern",
        "America/New_York",
        "America/Toronto America/Cancun America/Jamaica America/Panama Australia/Sydney Australia/Brisbane",
    ),
    (
        "c ct cst cdt central",
        "America/Chicago",
        "America/Winnipeg America/Regina America/Mexico_City America/Matamoros America/Costa_Rica America/Guatemala \
         America/El_Salvador America/Tegucigalpa America/Managua America/Havana Asia/Shanghai Asia/Taipei Australia/Adelaide Australia/Darwin",
    ),
    (
        "m mt mst mdt mountain",
        "America/Denver America/Phoenix",
        "America/Edmonton America/Whitehorse America/Mazatlan America/Ciudad_Juarez",
    ),
    (
        "p pt pst pdt pacific",
        "America/Los_Angeles",
        "America/Vancouver America/Whitehorse America/Tijuana Asia/Manila Asia/Karachi",
    ),
    ("arizona", "America/Phoenix", ""),
    ("akt akst akdt alaska alaskan", "America/Anchorage", ""),
    ("ht hst hdt hast hadt hawaii hawaiian hawaiialeutian", "Pacific/Honolulu", "America/Adak"),
    (
        "ast adt atlantic",
        "America/Halifax America/Puerto_Rico",
        "Asia/Riyadh Asia/Baghdad Asia/Kuwait Asia/Qatar",
    ),
    ("nst ndt newfoundland", "America/St_Johns", ""),
    ("bst british uk", "Europe/London", "Asia/Dhaka"),
    (
        "cet cest mez mesz weurope centraleurope centraleuropean romance",
        "Europe/Berlin",
        "Africa/Algiers Africa/Tunis",
    ),
    ("eet eest easterneuropean", "Europe/Athens", "Europe/Kaliningrad Africa/Cairo Africa/Tripoli"),
    ("москва московское russian", "Europe/Moscow", ""),
    ("samt", "Europe/Samara", ""),
    ("yekt ekaterinburg", "Asia/Yekaterinburg", ""),
    ("omst", "Asia/Omsk", ""),
    ("krat novt", "Asia/Krasnoyarsk", ""),
    ("irkt", "Asia/Irkutsk", ""),
    ("yakt", "Asia/Yakutsk", ""),
    ("vlat", "Asia/Vladivostok", ""),
    ("chst", "Pacific/Guam", ""),
    ("ist", "", "Asia/Kolkata Asia/Jerusalem Europe/Dublin"),
    ("india", "Asia/Kolkata", ""),
    ("jst", "Asia/Tokyo", ""),
    ("sgt", "Asia/Singapore", ""),
    ("sast", "Africa/Johannesburg", ""),
    ("aet aest aedt auseastern", "Australia/Sydney Australia/Brisbane", ""),
    ("acst acdt", "Australia/Adelaide Australia/Darwin", ""),
    ("eaustralia", "Australia/Brisbane", ""),
    ("cenaustralia", "Australia/Adelaide", ""),
    ("auscentral", "Australia/Darwin", ""),
    ("awst wst waustralia", "Australia/Perth", ""),
    ("nzst nzdt", "Pacific/Auckland", ""),
];

/// Where a lead is by its region and numbers. It decides between the meanings of a name.
pub(super) struct ZoneContext<'a> {
    pub zones: &'a [&'a str],
    pub country: &'a str,
    pub at: Timestamp,
}

/// A zone's offsets in January and July of the year after `at`, in seconds.
pub(super) fn offsets_s(zone: &str, at: Timestamp) -> Option<[i32; 2]> {
    let zone = TimeZone::get(zone).ok()?;
    let year = jiff::Timestamp::from_millisecond(at.0).ok()?.to_zoned_datetime(TimeZone::UTC).year() + 1;
    let offset = |month| {
        let day = jiff::civil::Date::new(year, month, 15).ok()?.to_zoned_datetime(zone.clone()).ok()?;
        Some(day.offset().seconds())
    };
    Some([offset(1)?, offset(7)?])
}

impl ZoneContext<'_> {
    /// The zones that a cell may mean; `None` if it is not understood.
    pub fn read(&self, cell: &str) -> Option<Vec<String>> {
        let cell = cell.to_lowercase().replace(['−', '–'], "-").replace("_slash_", "/");
        // Salesforce and Windows write an offset and a name, one of them in brackets.
        let parts = || cell.split(['(', ')']).map(str::trim).filter(|it| !it.is_empty());
        let iana =
            |name: &str| Some(vec![TimeZone::get(&name.replace(' ', "_")).ok()?.iana_name()?.to_owned()]);
        let found = parts().filter(|it| it.contains('/')).find_map(iana);
        let found = found.or_else(|| parts().find_map(|it| self.by_name(it)));
        let found = found.or_else(|| parts().find_map(|it| self.by_offset(it)));
        let city = || AREAS.iter().find_map(|area| iana(&format!("{area}/{cell}")));
        found.or_else(|| iana(&cell)).or_else(city).or_else(|| self.by_region(&cell))
    }

    /// `Saskatchewan`. Two letters may as well abbreviate a zone.
    fn by_region(&self, text: &str) -> Option<Vec<String>> {
        let region = read_region(text, self.country).filter(|_| text.chars().count() > 3)?;
        Some(listed_zones(&region).iter().map(|it| (*it).to_owned()).collect::<Vec<_>>())
            .filter(|it| !it.is_empty())
    }

    /// The lead's own zones that fit, or else those of its country.
    fn nearest(&self, fits: impl Fn(&str) -> bool) -> Option<Vec<String>> {
        let fitting = |zones: &[&str]| {
            zones.iter().filter(|it| fits(it)).map(|it| (*it).to_owned()).collect::<Vec<_>>()
        };
        [self.zones, listed_zones(self.country)].into_iter().map(fitting).find(|it| !it.is_empty())
    }

    fn by_name(&self, text: &str) -> Option<Vec<String>> {
        let words = || {
            text.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty() && !is_among(FILLERS, it))
        };
        let joined: String = words().collect();
        // `EST/EDT` has two names of one zone.
        let (_, usual, others) = NAMES.iter().find(|(names, ..)| {
            is_among(names, &joined) || !joined.is_empty() && words().all(|it| is_among(names, it))
        })?;
        let near = self.nearest(|it| is_among(usual, it) || is_among(others, it));
        near.or_else(|| (!usual.is_empty()).then(|| usual.split(' ').map(str::to_owned).collect()))
    }

    /// `UTC-5` may be Eastern time in winter or Central time in summer.
    fn by_offset(&self, text: &str) -> Option<Vec<String>> {
        let text = text.replace(' ', "").replace("standardtime", "");
        let shift = text.trim_matches(char::is_alphabetic);
        let base = text.replace(shift, "");
        let shift_s = if shift.is_empty() { 0 } else { seconds_of(shift)? };
        let has = |zone: &str, offset_s| offsets_s(zone, self.at).is_some_and(|it| it.contains(&offset_s));
        let from_moscow = |zone: &str| has(zone, MOSCOW_OFFSET_S + shift_s);
        match base.as_str() {
            // The last is the first in Latin letters that look the same.
            "мск" | "msk" | "mck" => {
                ZoneContext { zones: &[], country: "RU", at: self.at }.nearest(from_moscow)
            }
            // Russian lists count from Moscow as often as from UTC.
            "" if self.country == "RU" => self.nearest(|it| has(it, shift_s) || from_moscow(it)),
            "" if shift_s != 0 => self.nearest(|it| has(it, shift_s)),
            "" | "utc" | "gmt" => self.nearest(|it| has(it, shift_s)).or_else(|| {
                // IANA counts these zones westwards.
                let name =
                    if shift_s == 0 { "UTC".to_owned() } else { format!("Etc/GMT{:+}", -shift_s / HOUR_S) };
                has(&name, shift_s).then(|| vec![name])
            }),
            _ => None,
        }
    }
}

/// `+7`, `-05:00`, `+0530`, or VICIdial's `-3.50`.
fn seconds_of(shift: &str) -> Option<i32> {
    let digits = shift.strip_prefix(['+', '-']).unwrap_or(shift);
    let number = |text: &str| text.parse::<u8>().ok().map(i32::from);
    let (hours, minutes) = if let Some((hours, hundredths)) = digits.split_once(['.', ',']) {
        (hours, number(&format!("{hundredths:0<2}"))? * 60 / 100)
    } else {
        let packed = digits.split_at_checked(2).filter(|_| digits.len() == 4);
        let (hours, minutes) = digits.split_once(':').or(packed).unwrap_or((digits, "0"));
        (hours, number(minutes)?)
    };
    Some((number(hours)? * HOUR_S + minutes * 60) * if shift.starts_with('-') { -1 } else { 1 })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_means_zones_of_the_database() {
        for zone in NAMES.iter().flat_map(|it| [it.1, it.2]).flat_map(str::split_whitespace) {
            assert!(TimeZone::get(zone).is_ok(), "{zone}");
        }
    }
}
