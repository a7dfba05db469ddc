//! The zones of countries, regions and area codes, from the tables beside this file.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use trunkline_model::vocabulary::PhoneNumber;

use crate::spelling::{is_among, letters};

type Zones = &'static [&'static str];
type ZoneTable = BTreeMap<&'static str, Vec<&'static str>>;

/// Words that may accompany the name of a Russian region.
const REGION_KINDS: &str = "область обл край республика респ г город ао автономный автономная округ";
/// The countries whose regions are all known, so that any other code is a mistake.
const COMPLETE_COUNTRIES: [&str; 3] = ["AU", "CA", "US"];

#[derive(Default)]
struct Geography {
    /// By country and by region.
    zones: ZoneTable,
    prefixes: ZoneTable,
    /// By country and name.
    regions: BTreeMap<(&'static str, String), &'static str>,
    area_codes: BTreeMap<&'static str, &'static str>,
}

static GEOGRAPHY: LazyLock<Geography> = LazyLock::new(|| {
    let rows = |text: &'static str| {
        text.lines().filter(|it| !it.starts_with('#')).filter_map(|it| it.split_once(' '))
    };
    let mut all = Geography::default();
    all.zones
        .extend(rows(include_str!("countries.txt")).map(|(code, zones)| (code, zones.split(' ').collect())));
    for (zone, prefixes) in rows(include_str!("prefixes.txt")) {
        prefixes.split(' ').for_each(|it| all.prefixes.entry(it).or_default().push(zone));
    }
    for (code, rest) in rows(include_str!("regions.txt")) {
        let [zones, names, area_codes] = [1, 2, 3].map(|nth| rest.split('|').nth(nth).unwrap_or_default());
        all.zones.insert(code, zones.split_whitespace().collect());
        all.regions
            .extend(names.split_whitespace().chain([&code[3..]]).map(|it| ((&code[..2], letters(it)), code)));
        all.area_codes.insert(code, area_codes);
    }
    all
});

/// The zones of a country or of a listed region; none for any other code.
pub(super) fn listed_zones(code: &str) -> Zones {
    GEOGRAPHY.zones.get(code).map_or(&[], Vec::as_slice)
}

/// The zones of a number's area code, or its country's only zone. None if the number may be anywhere in its country.
pub(super) fn prefix_zones(number: &PhoneNumber, country: &str) -> Zones {
    let text = number.reveal();
    let found = (2..=text.len()).rev().find_map(|end| GEOGRAPHY.prefixes.get(text.get(1..end)?));
    match (found, listed_zones(country)) {
        (Some(zones), _) => zones,
        (None, only @ [_]) => only,
        (None, _) => &[],
    }
}

/// Whether a region's zones are not known, although its country has several.
pub(crate) fn lacks_zones(region: &str) -> bool {
    listed_zones(region).is_empty() && listed_zones(region.get(..2).unwrap_or_default()).len() > 1
}

/// Whether a number's area code says in which part of a region the lead is.
pub(super) fn narrows(number: &PhoneNumber, region: &str) -> bool {
    let area_code = number.reveal().strip_prefix("+1").and_then(|it| it.get(..3));
    GEOGRAPHY.area_codes.get(region).zip(area_code).is_some_and(|(all, it)| is_among(all, it))
}

/// `US-FL` for `FL`, `us-fl`, `Fla.`, `Florida` and `Florida (FL)`. `None` for an unknown name.
pub(crate) fn read_region(cell: &str, country: &str) -> Option<String> {
    read_region_name(cell, country).or_else(|| {
        let parts = cell.split(['(', ')', ',']).flat_map(|it| it.split(" - "));
        let mut listed = parts
            .filter_map(|it| read_region_name(it.trim(), country))
            .filter(|it| !listed_zones(it).is_empty());
        let first = listed.next()?;
        listed.all(|it| it == first).then_some(first)
    })
}

fn read_region_name(cell: &str, country: &str) -> Option<String> {
    let cell = cell.to_uppercase();
    let (country, name) = cell.split_once('-').filter(|it| it.0.len() == 2).unwrap_or((country, &cell));
    let key: String = name.split([' ', '.']).map(letters).filter(|it| !is_among(REGION_KINDS, it)).collect();
    // People keep their numbers when they move within North America.
    let neighbours = ["US", "CA"].into_iter().filter(|_| is_among("US CA PR VI GU MP AS", country));
    let known =
        [country].into_iter().chain(neighbours).find_map(|it| GEOGRAPHY.regions.get(&(it, key.clone())));
    let is_code = (1..=3).contains(&name.len()) && name.bytes().all(|it| it.is_ascii_alphanumeric());
    let unlisted = is_code && !listed_zones(country).is_empty() && !COMPLETE_COUNTRIES.contains(&country);
    known.map(|it| (*it).to_owned()).or_else(|| unlisted.then(|| format!("{country}-{name}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tables_agree_with_each_other_and_with_the_zone_database() {
        let Geography { zones, prefixes, area_codes, .. } = &*GEOGRAPHY;
        let of_countries: Vec<_> = zones.iter().filter(|it| it.0.len() == 2).flat_map(|it| it.1).collect();
        for zone in zones.values().chain(prefixes.values()).flatten() {
            assert!(jiff::tz::TimeZone::get(zone).is_ok() && of_countries.contains(&zone), "{zone}");
        }
        for (region, codes) in area_codes {
            for code in codes.split_whitespace() {
                let own = &prefixes[format!("1{code}").as_str()];
                assert!(own.len() == 1 && zones[region].contains(&own[0]), "{region} {code}");
            }
        }
    }
}
