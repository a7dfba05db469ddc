//! Where a lead is (docs/reference/time-zones.md, ADR 0075). In doubt it has several zones, and all of them must be open.

mod geography;
mod zone_names;

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::NumberZone;
use trunkline_model::facts::campaigns::ListRow;
use trunkline_model::vocabulary::{PhoneNumber, Timestamp};
use trunkline_model::{saved_choices, saved_records};

pub(crate) use self::geography::{lacks_zones, read_region};
use self::geography::{listed_zones, narrows, prefix_zones};
use self::zone_names::{ZoneContext, offsets_s};
use crate::spelling::is_among;

/// The region of a number that has no country, such as a satellite phone's.
const NO_COUNTRY: &str = "ZZ";
const UTC_NAMES: &str = "UTC Etc/UTC Etc/GMT";

/// Where a zone came from. An earlier variant is the better evidence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ZoneSource {
    Column,
    /// An earlier release took it from the column or from `number_zones`.
    Unrecorded,
    Region,
    NumberZones,
    Prefix,
    RuleSet,
    Country,
    Campaign,
}

impl ZoneSource {
    /// The word that is stored.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Column => "column",
            Self::Unrecorded => "unrecorded",
            Self::Region => "region",
            Self::NumberZones => "number_zones",
            Self::Prefix => "prefix",
            Self::RuleSet => "rule_set",
            Self::Country => "country",
            Self::Campaign => "campaign",
        }
    }

    fn of_row(word: &str) -> Self {
        let all = [Self::Column, Self::Region, Self::NumberZones, Self::Prefix, Self::Country];
        all.into_iter().find(|it| it.as_str() == word).unwrap_or(Self::Unrecorded)
    }
}

/// Where a person may be. Every region's rules apply, and every zone must be open.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// As `DE` or `US-FL`, sorted.
    pub regions: Vec<String>,
    /// By IANA name; empty when no more than the regions are known.
    pub zones: BTreeMap<String, ZoneSource>,
}

saved_records! {
    Place { regions, zones }
}

saved_choices! {
    ZoneSource { Column, Unrecorded, Region, NumberZones, Prefix, RuleSet, Country, Campaign }
}

/// What a row says about its place.
pub(crate) struct StatedPlace<'a> {
    pub numbers: &'a [PhoneNumber],
    /// Empty without one, as is `zone`.
    pub region: &'a str,
    pub other_regions: &'a [String],
    pub zone: &'a str,
}

/// What the client should know about a row's zones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ZoneRemark {
    Differs,
    Ignored,
    Unknown,
}

/// What names a place in stored keys. The sources of its zones decide nothing, so they are left out.
struct PlaceKey {
    regions: Vec<String>,
    time_zones: Vec<String>,
}

trunkline_model::canonical! {
    checksum 293075
    records { PlaceKey as "Place" { regions, time_zones } }
    custom { Place = |it| PlaceKey { regions: it.regions.clone(), time_zones: it.zones.keys().cloned().collect() }; }
}

impl Place {
    /// The place of a row; `None` if its zone is not understood.
    pub(crate) fn locate(
        lead: &StatedPlace<'_>,
        number_zones: &[NumberZone],
        at: Timestamp,
    ) -> Option<(Self, Option<ZoneRemark>)> {
        let country = |it: &PhoneNumber| it.country().filter(|it| it.len() == 2).unwrap_or(NO_COUNTRY);
        let numbers: Vec<_> = lead.numbers.iter().map(|it| (it, country(it))).collect();
        let abroad = numbers.iter().map(|it| it.1).filter(|it| !lead.region.starts_with(it));
        let stated = lead.other_regions.iter().map(String::as_str).chain([lead.region]);
        let regions: BTreeSet<&str> = abroad.chain(stated).filter(|it| !it.is_empty()).collect();
        let mut place = Self { regions: regions.into_iter().map(str::to_owned).collect(), ..Self::default() };
        place.add_by_numbers(lead.region, &numbers, number_zones);
        for region in lead.other_regions.iter().filter(|it| **it != lead.region) {
            place.add(listed_zones(region), ZoneSource::Region);
        }
        let mut ignored = false;
        if !lead.zone.is_empty() {
            let zones: Vec<&str> = place.zones.keys().map(String::as_str).collect();
            let country = lead.region.get(..2).or(numbers.first().map(|it| it.1)).unwrap_or_default();
            let named = ZoneContext { zones: &zones, country, at }.read(lead.zone)?;
            let differs = !zones.is_empty() && !named.iter().any(|it| has_clock(&zones, it, at));
            // UTC is what a CRM writes for a person whose zone it does not know.
            ignored = differs && named.iter().all(|it| is_among(UTC_NAMES, it));
            if !ignored {
                place.zones.clear();
                place.add(&named, ZoneSource::Column);
                return Some((place, differs.then_some(ZoneRemark::Differs)));
            }
        }
        let vague = place.zones.values().filter(|it| **it == ZoneSource::Country).count();
        if vague == place.zones.len() {
            // A rule set may say which zones of the country count.
            place.zones.clear();
        }
        let unknown = !numbers.is_empty() && (vague > 0 || place.zones.is_empty());
        Some((place, ignored.then_some(ZoneRemark::Ignored).or(unknown.then_some(ZoneRemark::Unknown))))
    }

    /// Where region and number disagree, either may be out of date, so both count.
    fn add_by_numbers(
        &mut self,
        region: &str,
        numbers: &[(&PhoneNumber, &str)],
        number_zones: &[NumberZone],
    ) {
        let of_region = listed_zones(region);
        let mut located: Vec<&str> = region.get(..2).filter(|_| !of_region.is_empty()).into_iter().collect();
        if !numbers.iter().any(|it| narrows(it.0, region)) {
            self.add(of_region, ZoneSource::Region);
        }
        for (number, country) in numbers {
            let fitting = number_zones.iter().filter(|it| number.reveal().starts_with(&it.prefix));
            let (own, zones) = (fitting.max_by_key(|it| it.prefix.len()), prefix_zones(number, country));
            // `+1` for New York is a default, and must not move Honolulu there.
            let own = own.filter(|it| {
                zones.is_empty() && of_region.is_empty() || is_specific(&it.prefix, number, country)
            });
            match own {
                Some(own) => self.add(&[&own.time_zone], ZoneSource::NumberZones),
                None if zones.is_empty() => continue,
                None if !of_region.is_empty() && of_region.iter().all(|it| zones.contains(it)) => {
                    self.add(of_region, ZoneSource::Region)
                }
                None => self.add(zones, ZoneSource::Prefix),
            }
            located.push(country);
        }
        // A mobile is taken to be where the lead's region or landline is.
        for country in numbers.iter().map(|it| it.1).chain(region.get(..2)).filter(|it| !located.contains(it))
        {
            self.add(listed_zones(country), ZoneSource::Country);
        }
    }

    pub(crate) fn add(&mut self, zones: &[impl AsRef<str>], source: ZoneSource) {
        for zone in zones {
            let known = self.zones.entry(zone.as_ref().to_owned()).or_insert(source);
            *known = source.min(*known);
        }
    }

    /// Adds the zones that a region can have, of a rule set's if any of those fits. Returns whether there are any.
    pub(crate) fn add_region(&mut self, region: &str, of_rule_set: &[String], at: Timestamp) -> bool {
        let (possible, source) = match listed_zones(region) {
            zones @ [_, ..] if region.len() > 2 => (zones, ZoneSource::Region),
            _ => (listed_zones(region.get(..2).unwrap_or_default()), ZoneSource::Country),
        };
        let fits = |it: &&String| {
            source == ZoneSource::Country && (possible.is_empty() || has_clock(possible, it, at))
        };
        let stated: Vec<_> = of_rule_set.iter().filter(fits).collect();
        if stated.is_empty() {
            self.add(possible, source)
        } else {
            self.add(&stated, ZoneSource::RuleSet)
        }
        !(stated.is_empty() && possible.is_empty())
    }

    pub(crate) fn write(self, row: &mut ListRow) {
        row.regions = self.regions;
        (row.time_zones, row.zone_sources) =
            self.zones.into_iter().map(|(zone, it)| (zone, it.as_str().to_owned())).unzip();
    }

    /// The place of a stored row. Earlier releases stored `US-FLA` and `EST` as they were written.
    pub(crate) fn of_row(row: &ListRow, at: Timestamp) -> Self {
        if !row.zone_sources.is_empty() {
            let sources = row.zone_sources.iter().map(|it| ZoneSource::of_row(it));
            return Self {
                regions: row.regions.clone(),
                zones: row.time_zones.iter().cloned().zip(sources).collect(),
            };
        }
        let region = |it: &String| read_region(it, "").unwrap_or_else(|| it.chars().take(2).collect());
        let regions: BTreeSet<String> = row.regions.iter().map(region).collect();
        let mut place = Self { regions: regions.iter().cloned().collect(), ..Self::default() };
        let first = regions.first().map_or("", String::as_str);
        let near =
            ZoneContext { zones: listed_zones(first), country: first.get(..2).unwrap_or_default(), at };
        for name in &row.time_zones {
            place.add(&near.read(name).unwrap_or_else(|| vec![name.clone()]), ZoneSource::Unrecorded);
        }
        place
    }

    /// Takes the place of a merged row, which `repeats` all of the lead's numbers or not, and `adds` new ones or not.
    pub(crate) fn merge(&mut self, newer: Self, (repeats, adds): (bool, bool), at: Timestamp) {
        let best = |it: &Self| it.zones.values().copied().min().unwrap_or(ZoneSource::Country);
        if repeats && best(&newer) < best(self) {
            self.zones = newer.zones;
        } else if (adds || best(&newer) <= best(self).max(ZoneSource::Region))
            && !(self.zones.is_empty() && newer.zones.is_empty())
        {
            let vague = [&*self, &newer].into_iter().filter(|it| it.zones.is_empty());
            for region in vague.flat_map(|it| it.regions.clone()).collect::<Vec<_>>() {
                self.add_region(&region, &[], at);
            }
            newer.zones.iter().for_each(|(zone, source)| self.add(&[zone], *source));
        }
        self.regions.extend(newer.regions);
        self.regions.sort();
        self.regions.dedup();
    }
}

/// Whether an operator's prefix is longer than the country code, or the number is in that code's only zone anyway.
fn is_specific(prefix: &str, number: &PhoneNumber, country: &str) -> bool {
    let code = number.parts().map_or("", |it| it.0);
    prefix.len() > code.len() + 1
        || code.len() > 1
            && matches!(listed_zones(country), only @ [_] if only == prefix_zones(number, country))
}

/// Whether one of `zones` shows the same time as `zone`.
fn has_clock(zones: &[&str], zone: &str, at: Timestamp) -> bool {
    zones.contains(&zone) || zones.iter().any(|it| offsets_s(it, at) == offsets_s(zone, at))
}
