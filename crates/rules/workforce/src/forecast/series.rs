//! What is known about one queue: its contacts, the client's forecast and its calendars.

use std::collections::BTreeMap;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::Calendar;
use trunkline_model::facts::calendar::{parse_date, time_zone};
use trunkline_model::facts::workforce::ImportedDay;
use trunkline_model::vocabulary::{CalendarId, QueueId, Timestamp};

use super::demand::{DayDemand, QueueHistory, weekday};

#[derive(Debug, Clone, Default)]
pub struct QueueSeries {
    pub history: QueueHistory,
    /// The contacts of days whose quarter-hours are not known. Only the yearly season learns from them.
    pub totals: BTreeMap<Date, u32>,
    /// Each day has all its quarter-hours, or one total.
    pub client_forecast: BTreeMap<Date, ImportedDay>,
    /// The weekday that each special day behaves like: 1 is Monday.
    pub special_days: BTreeMap<Date, u8>,
    /// The calendar of each flow that leads to it; none if a flow reaches it at all times.
    pub flow_calendars: Vec<Calendar>,
    /// Its opening hours, if it has any. Its customers are taken to live in their time zone.
    pub hours: Option<Calendar>,
}

impl QueueSeries {
    /// The ratio of two sums over its history; `None` when the second is zero.
    pub fn ratio(&self, parts: impl Fn(&DayDemand) -> (i64, i64)) -> Option<f64> {
        let (above, below) =
            self.history.values().map(parts).fold((0, 0), |sum, it| (sum.0 + it.0, sum.1 + it.1));
        (below > 0).then(|| above as f64 / below as f64)
    }

    /// The share of its handle time that is wrap-up. Imported intervals do not tell it.
    pub fn wrap_up_share(&self) -> f64 {
        self.ratio(|day| (day.wrap_up_ms, day.handle_ms.iter().sum())).unwrap_or(0.0)
    }

    /// Adds a whole day of imported history. Where contacts were also counted here, the source with more of them counts: the
    /// other has test calls, the rest after a cut-over, or the same calls again.
    pub fn import(&mut self, day: &ImportedDay) {
        let Ok(date) = parse_date(&day.date) else { return };
        if day.daily {
            let total = self.totals.entry(date).or_default();
            *total = day.contact_hundredths.iter().map(|it| it.div_ceil(100)).fold(*total, u32::max);
            return;
        }
        let demand = DayDemand::imported(date, day);
        if demand.total() > self.history.get(&date).map_or(0.0, DayDemand::total) {
            self.history.insert(date, demand);
        }
    }

    /// The days of `first..=last` that had contacts, with their totals.
    pub(super) fn day_totals(&self, first: Date, last: Date) -> BTreeMap<Date, f64> {
        let totals = self.totals.range(first..=last).filter(|(_, total)| **total > 0);
        let mut totals: BTreeMap<Date, f64> =
            totals.map(|(date, total)| (*date, f64::from(*total))).collect();
        for (date, day) in self.history.range(first..=last) {
            let total = totals.entry(*date).or_default();
            *total = total.max(day.total());
        }
        totals
    }

    /// Takes the calendars of the queue's flows and inboxes, and that of its staff group.
    pub(super) fn configure(&mut self, directory: &Directory, queue_id: &QueueId, now: Timestamp) {
        let calendar = |id: &Option<CalendarId>| directory.calendar(id.as_ref()?, now);
        let flows: Vec<_> = directory.flows(now).filter(|it| it.queue_id == *queue_id).collect();
        let inboxes = directory
            .inboxes(now)
            .filter(|it| it.queue_ids().any(|it| it == queue_id))
            .map(|it| &it.calendar_id);
        let groups = directory.staff_groups(now).iter().filter(|it| it.queues.contains(queue_id));
        let ids =
            flows.iter().map(|it| &it.calendar_id).chain(inboxes).chain(groups.map(|it| &it.calendar_id));
        let calendars: Vec<&Calendar> = ids.filter_map(calendar).collect();
        // The queue's own calendars come last, and so override the group's.
        for day in calendars.iter().rev().flat_map(|it| &it.special_days) {
            self.special_days.extend(parse_date(&day.date).ok().map(|date| (date, day.weekday)));
        }
        let closing =
            flows.iter().map(|it| calendar(&it.calendar_id).filter(|_| it.closed_to.is_none()).cloned());
        self.flow_calendars = closing.collect::<Option<_>>().unwrap_or_default();
        self.hours = calendars.first().map(|it| Calendar::clone(it));
    }

    /// Whether all its flows are closed on a day, or have that day's own hours.
    pub(super) fn irregular_on(&self, date: Date) -> bool {
        let irregular = |it: &Calendar| {
            it.closed_on(date) || it.open_dates.iter().any(|it| parse_date(&it.date) == Ok(date))
        };
        !self.flow_calendars.is_empty() && self.flow_calendars.iter().all(irregular)
    }

    pub(super) fn flows_closed_at(&self, at: Timestamp) -> bool {
        self.flow_calendars.iter().all(|it| it.open_at(at) == Ok(false))
    }

    /// The zone of its opening hours, unless that is the operator's.
    pub(super) fn own_zone(&self, operator: &TimeZone) -> Option<TimeZone> {
        let name = self.hours.as_ref().map(|it| it.time_zone.as_str());
        time_zone(name.filter(|it| Some(*it) != operator.iana_name())?).ok()
    }

    pub fn open_at(&self, at: Timestamp) -> bool {
        self.hours.as_ref().is_none_or(|it| it.open_at(at).unwrap_or(true))
    }

    /// The contacts that were offered in each quarter-hour. Of an hour that comes twice, the first has all.
    pub fn offered(&self, date: Date, quarters: &[(Timestamp, usize)]) -> Vec<u32> {
        let mut slots = self.history.get(&date).map(|it| it.offered);
        quarters
            .iter()
            .map(|(_, slot)| slots.as_mut().map_or(0, |it| std::mem::take(&mut it[*slot])))
            .collect()
    }

    pub(super) fn like(&self, date: Date) -> usize {
        self.special_days.get(&date).map_or_else(|| weekday(date), |it| usize::from((*it).clamp(1, 7) - 1))
    }
}
