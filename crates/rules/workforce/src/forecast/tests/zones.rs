//! Queues whose customers live in another time zone than the operator in Berlin.

use trunkline_model::facts::{OpenDate, OpeningSpan};

use super::*;

/// Open from 09:00 to 17:00 on weekdays.
pub(super) fn calendar(zone: &str) -> Calendar {
    Calendar {
        calendar_id: id("cal_a"),
        name: String::new(),
        time_zone: zone.to_owned(),
        open: (1..=5).map(|weekday| OpeningSpan { weekday, from_minute: 540, to_minute: 1_020 }).collect(),
        closed_dates: Vec::new(),
        open_dates: Vec::new(),
        special_days: Vec::new(),
    }
}

/// Ten calls in each open quarter-hour of the ten weeks before `today`.
fn abroad(calendar: &Calendar, today: Date) -> CompanyForecaster {
    let mut company = company(0);
    let (zone, series) = (company.zone.clone(), series(&mut company));
    for date in (1..=70).map(|age| add_days(today, -age)) {
        for (_, slot) in quarter_hours(date, &zone).into_iter().filter(|it| calendar.open_at(it.0).unwrap()) {
            let day = series.history.entry(date).or_insert(DayDemand::EMPTY);
            (0..10).for_each(|_| day.add(slot, Some(Millis(180_000))));
        }
    }
    (series.hours, series.flow_calendars) = (Some(calendar.clone()), vec![calendar.clone()]);
    company
}

/// The quarter-hours of the next four weeks whose forecast is not ten calls while `open` is open, and none otherwise.
fn misses(company: &CompanyForecaster, today: Date, open: &Calendar) -> Vec<String> {
    let mut misses = Vec::new();
    for day in company.days(today, 28, &[], midnight(today, &company.zone)) {
        for (nth, (at, _)) in day.quarters.iter().enumerate() {
            let (found, expected) =
                (day.quarter(nth).mean, if open.open_at(*at).unwrap() { 10.0 } else { 0.0 });
            misses.extend(((found - expected).abs() > 0.01).then(|| format!("{at}: {found}")));
        }
    }
    misses
}

#[test]
fn the_forecast_follows_the_customers_clock_before_and_after_either_side_changes_it() {
    for zone in
        ["America/New_York", "America/Los_Angeles", "Australia/Sydney", "Asia/Kolkata", "Pacific/Auckland"]
    {
        for today in [date(2027, 3, 10), date(2027, 3, 25), date(2027, 4, 17), date(2027, 11, 2)] {
            let calendar = calendar(zone);
            let company = abroad(&calendar, today);
            assert_eq!(misses(&company, today, &calendar), [""; 0], "{zone} {today}");
            assert_eq!(
                company.run_after(add_days(today, -1)).unusual_days(&id("que_a")),
                [],
                "{zone} {today}"
            );
        }
    }
}

#[test]
fn holidays_and_short_days_are_the_customers_days_and_teach_nothing() {
    for zone in ["Europe/Berlin", "America/Los_Angeles", "Australia/Sydney"] {
        let until_noon = |date: &str| OpenDate { date: date.to_owned(), from_minute: 540, to_minute: 720 };
        let calendar = Calendar {
            closed_dates: ["2027-01-15", "2027-01-26"].map(str::to_owned).to_vec(),
            open_dates: ["2027-01-18", "2027-02-03"].map(until_noon).to_vec(),
            ..calendar(zone)
        };
        let today = date(2027, 1, 20);
        let mut company = abroad(&calendar, today);
        series(&mut company).special_days = [(date(2027, 2, 8), 7)].into();

        let mut open = calendar.clone();
        open.closed_dates.push("2027-02-08".to_owned());
        assert_eq!(misses(&company, today, &open), [""; 0], "{zone}");
    }
}
