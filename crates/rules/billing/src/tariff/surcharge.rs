//! Time-dependent surcharges: the factor at an instant, and the instants at which it changes.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::{DateTime, Time};
use jiff::tz::TimeZone;

use crate::RatingError;
use trunkline_model::facts::{Calendar, Combined, Holiday, SurchargeHours, Tariff};
use trunkline_model::vocabulary::{CalendarId, Timestamp};

/// The factor of an unchanged price, in hundredths of a percent.
pub const WHOLE: i64 = 10_000;

/// The surcharges of a tariff on the clock of its zone.
#[derive(Debug, Clone)]
pub struct Surcharges {
    zone: TimeZone,
    entries: Vec<Entry>,
    combined: Combined,
    /// The minutes of a day at which anything can change; midnight is always one.
    edges: BTreeSet<u16>,
}

#[derive(Debug, Clone)]
struct Entry {
    name: String,
    basis_points: i64,
    hours: Vec<SurchargeHours>,
    /// `None` for any day.
    dates: Option<Vec<Holiday>>,
}

impl Surcharges {
    /// The surcharges of `tariff`, whose zone is `zone` unless it names one.
    ///
    /// # Errors
    /// When the zone, a calendar or a day is unknown.
    pub fn new(
        tariff: &Tariff,
        zone: &str,
        calendars: &BTreeMap<CalendarId, Calendar>,
    ) -> Result<Self, RatingError> {
        let zone = if tariff.time_zone.is_empty() { zone } else { &tariff.time_zone };
        let mut edges = BTreeSet::from([0]);
        let mut entries = Vec::new();
        for surcharge in &tariff.surcharges {
            let mut dates: Vec<&String> = surcharge.dates.iter().collect();
            if let Some(calendar_id) = &surcharge.calendar_id {
                let calendar = calendars.get(calendar_id);
                let calendar = calendar.ok_or_else(|| RatingError::UnknownCalendar(calendar_id.clone()))?;
                dates.extend(&calendar.closed_dates);
            }
            let any = surcharge.dates.is_empty() && surcharge.calendar_id.is_none();
            let parsed = dates.into_iter().map(|it| it.parse().map_err(|_| RatingError::Date(it.clone())));
            let dates: Vec<Holiday> = parsed.collect::<Result<_, _>>()?;
            edges.extend(surcharge.hours.iter().flat_map(|it| [it.from_minute, it.to_minute]));
            entries.push(Entry {
                name: surcharge.name.clone(),
                basis_points: i64::from(surcharge.basis_points),
                hours: surcharge.hours.clone(),
                dates: (!any).then_some(dates),
            });
        }
        edges.retain(|minute| *minute < 1_440);
        let zone = TimeZone::get(zone).map_err(|_| RatingError::UnknownZone(zone.to_owned()))?;
        Ok(Self { zone, entries, combined: tariff.surcharges_combined, edges })
    }

    fn local(&self, at: Timestamp) -> Option<DateTime> {
        Some(self.zone.to_datetime(jiff::Timestamp::from_millisecond(at.0).ok()?))
    }

    /// The price multiplier at an instant, in hundredths of a percent; never negative.
    pub fn factor_at(&self, at: Timestamp) -> i64 {
        let Some(local) = self.local(at).filter(|_| !self.entries.is_empty()) else { return WHOLE };
        let holding = self.entries.iter().filter(|it| it.holds(local)).map(|it| it.basis_points);
        let extra = match self.combined {
            Combined::Highest => holding.max().unwrap_or_default(),
            Combined::Added => holding.sum(),
        };
        (WHOLE + extra).max(0)
    }

    /// The names of the surcharges that give `factor` at some time from `from` to `to`, in the contract's order. Surcharges that add up
    /// are one entry, joined with ` + `.
    pub(crate) fn names(&self, factor: i64, (from, to): (Timestamp, Timestamp)) -> Vec<String> {
        if factor == WHOLE {
            return Vec::new();
        }
        let instants = std::iter::once(from).chain(self.changes(from, to));
        let mut groups: BTreeSet<Vec<usize>> = BTreeSet::new();
        for local in instants.filter(|at| self.factor_at(*at) == factor).filter_map(|at| self.local(at)) {
            let holding = self.entries.iter().enumerate().filter(|(_, it)| it.holds(local));
            match self.combined {
                Combined::Highest => {
                    let highest = holding.filter(|(_, it)| (WHOLE + it.basis_points).max(0) == factor);
                    groups.extend(highest.map(|(index, _)| vec![index]));
                }
                Combined::Added => _ = groups.insert(holding.map(|(index, _)| index).collect()),
            }
        }
        let name = |group: Vec<usize>| {
            group.into_iter().map(|it| self.entries[it].name.as_str()).collect::<Vec<_>>().join(" + ")
        };
        groups.into_iter().map(name).collect()
    }

    /// The instants between `from` and `to` at which the factor may change, in order.
    ///
    /// On the night the clocks go back, an hour that comes twice begins and ends twice.
    pub fn changes(&self, from: Timestamp, to: Timestamp) -> Vec<Timestamp> {
        let days = self.local(from).zip(self.local(to)).filter(|_| !self.entries.is_empty() && from < to);
        let Some((first, last)) = days else { return Vec::new() };
        let mut found = BTreeSet::new();
        let mut day = Some(first.date());
        while let Some(date) = day.filter(|it| *it <= last.date()) {
            for minute in &self.edges {
                let Ok(time) = Time::new((minute / 60) as i8, (minute % 60) as i8, 0, 0) else { continue };
                let instant = self.zone.to_ambiguous_timestamp(date.to_datetime(time));
                found.extend(instant.earlier().ok().map(|it| Timestamp(it.as_millisecond())));
                found.extend(instant.later().ok().map(|it| Timestamp(it.as_millisecond())));
            }
            day = date.tomorrow().ok();
        }
        if let Ok(start) = jiff::Timestamp::from_millisecond(from.0) {
            let clock = self.zone.following(start).map(|it| Timestamp(it.timestamp().as_millisecond()));
            found.extend(clock.take_while(|it| *it < to));
        }
        found.into_iter().filter(|it| from < *it && *it < to).collect()
    }
}

impl Entry {
    fn holds(&self, local: DateTime) -> bool {
        let minute = i32::from(local.hour()) * 60 + i32::from(local.minute());
        let weekday = i32::from(local.date().weekday().to_monday_one_offset());
        let within = |it: &SurchargeHours| {
            i32::from(it.weekday) == weekday
                && (i32::from(it.from_minute)..i32::from(it.to_minute)).contains(&minute)
        };
        (self.hours.is_empty() || self.hours.iter().any(within))
            && self.dates.as_ref().is_none_or(|dates| dates.iter().any(|it| it.falls_on(local.date())))
    }
}
