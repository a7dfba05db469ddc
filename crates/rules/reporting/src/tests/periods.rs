use jiff::tz::TimeZone;
use proptest::prelude::*;

use crate::periods::{Period, PeriodError, Step};
use trunkline_model::vocabulary::{TermPeriod, Timestamp};

const QUARTER_HOUR_MS: i64 = 900_000;

pub(super) fn at(text: &str) -> Timestamp {
    Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond())
}

fn period(text: &str, zone: &str) -> Period {
    Period::parse(text, zone, at("2026-12-21T12:00:00Z")).unwrap()
}

#[test]
fn a_local_day_has_the_quarter_hours_that_its_clocks_say() {
    for (zone, day, quarter_hour_count) in [
        ("Europe/Berlin", "2026-03-29", 92),
        ("Europe/Berlin", "2026-10-25", 100),
        ("America/New_York", "2026-03-08", 92),
        ("America/New_York", "2026-11-01", 100),
        ("Australia/Lord_Howe", "2026-04-05", 98),
        ("Australia/Lord_Howe", "2026-10-04", 94),
        // Midnight does not exist: the day begins at 01:00.
        ("Africa/Cairo", "2026-04-24", 92),
        ("America/Sao_Paulo", "2018-11-04", 92),
        ("Europe/Moscow", "2026-10-25", 96),
        ("Asia/Kolkata", "2026-10-25", 96),
    ] {
        let day = period(day, zone);
        assert_eq!(day.steps(Step::QuarterHour).unwrap().len(), quarter_hour_count, "{} {zone}", day.name);
        assert_eq!(usize::try_from(day.to.since(day.from).0 / QUARTER_HOUR_MS), Ok(quarter_hour_count));
    }
    let berlin = period("2026-03-29", "Europe/Berlin");
    assert_eq!((berlin.from, berlin.to), (at("2026-03-28T23:00:00Z"), at("2026-03-29T22:00:00Z")));
}

#[test]
fn a_month_has_an_hour_more_or_less_when_the_clocks_change() {
    for (zone, month, hours) in [
        ("Europe/Berlin", "2026-03", 743),
        ("Europe/Berlin", "2026-10", 745),
        ("America/New_York", "2026-11", 721),
    ] {
        let month = period(month, zone);
        assert_eq!(month.to.since(month.from).0 / 3_600_000, hours, "{}", month.name);
        assert_eq!(month.steps(Step::Hour).unwrap().len(), usize::try_from(hours).unwrap());
    }
}

#[test]
fn a_period_is_read_as_people_write_it() {
    for (text, name, from, to) in [
        ("2026", "2026", "2025-12-31T23:00:00Z", "2026-12-31T23:00:00Z"),
        ("2026-Q3", "2026-Q3", "2026-06-30T22:00:00Z", "2026-09-30T22:00:00Z"),
        ("2026-12", "2026-12", "2026-11-30T23:00:00Z", "2026-12-31T23:00:00Z"),
        (" 2026-w51 ", "2026-W51", "2026-12-13T23:00:00Z", "2026-12-20T23:00:00Z"),
        // The first week of 2026 began in 2025, and 2026 has a 53rd.
        ("2026-W01", "2026-W01", "2025-12-28T23:00:00Z", "2026-01-04T23:00:00Z"),
        ("2026-W53", "2026-W53", "2026-12-27T23:00:00Z", "2027-01-03T23:00:00Z"),
        ("2026-12-24", "2026-12-24", "2026-12-23T23:00:00Z", "2026-12-24T23:00:00Z"),
        ("2026-12-24..2026-12-26", "2026-12-24..2026-12-26", "2026-12-23T23:00:00Z", "2026-12-26T23:00:00Z"),
        ("2025-12 .. 2026", "2025-12..2026", "2025-11-30T23:00:00Z", "2026-12-31T23:00:00Z"),
        ("", "2026-12", "2026-11-30T23:00:00Z", "2026-12-31T23:00:00Z"),
    ] {
        let period = period(text, "Europe/Berlin");
        assert_eq!((period.name.as_str(), period.from, period.to), (name, at(from), at(to)), "{text}");
    }
}

#[test]
fn what_is_no_period_is_refused_with_its_reason() {
    let refusal = |text: &str, zone: &str| Period::parse(text, zone, Timestamp(0)).unwrap_err().to_string();
    for bad in [
        "x",
        "%00",
        "\0",
        "26-12",
        "2026-13",
        "2026-00",
        "2026-1",
        "2026-02-29",
        "2026-2-3",
        "2026-Q5",
        "2026-Q0",
        "2025-W53",
        "2026-W00",
        "2026-W5",
        "2026-12-24T00:00",
        "2026-12-24-1",
        "+026",
        "0000",
        "1969",
        "3000",
        "..",
        "2026..",
        "..2026",
        "2026..2027..2028",
        "२०२६",
        "2026-",
    ] {
        assert!(refusal(bad, "UTC").contains("is not a period: expected a year"), "{bad:?}");
    }
    assert!(!refusal("\0", "UTC").contains('\0'));
    assert!(refusal("2026", "Mars/Olympus").starts_with("`Mars/Olympus` is not a time zone"));
    assert!(refusal("", "").starts_with("`` is not a time zone"));
    for backwards in ["2026-12..2026-11", "2026-12-24..2026-12-23", "2027..2026"] {
        assert_eq!(refusal(backwards, "UTC"), format!("the period `{backwards}` ends before it begins"));
    }
    assert!(Period::holding(TermPeriod::Day, Timestamp(i64::MAX), "UTC").is_err());
}

#[test]
fn ten_years_by_quarter_hours_are_refused_and_a_year_is_not() {
    let steps = |text: &str, step| period(text, "Europe/Berlin").steps(step).map(|it| it.len());
    assert_eq!(steps("2028", Step::QuarterHour), Ok(366 * 96));
    let refusal = steps("2017..2026", Step::QuarterHour).unwrap_err();
    assert_eq!(
        refusal.to_string(),
        "`2017..2026` has more than 36000 steps of `quarter_hour`: ask for a longer step or a shorter period"
    );
    assert!(matches!(steps("1970..2999", Step::Day), Err(PeriodError::TooManySteps { .. })));
    assert_eq!(steps("2017..2026", Step::Day), Ok(3652));
    assert_eq!(steps("1970..2999", Step::Total), Ok(1));
}

#[test]
fn a_step_is_named_after_the_clock_with_the_offset_where_a_time_comes_twice() {
    let labels = |text: &str, zone: &str, step, from: usize, count: usize| {
        let steps = period(text, zone).steps(step).unwrap();
        steps.into_iter().skip(from).take(count).map(|it| it.label).collect::<Vec<_>>()
    };
    assert_eq!(
        labels("2026-10-25", "Europe/Berlin", Step::Hour, 1, 4),
        ["2026-10-25 01:00", "2026-10-25 02:00+02:00", "2026-10-25 02:00+01:00", "2026-10-25 03:00"]
    );
    assert_eq!(
        labels("2026-03-29", "Europe/Berlin", Step::Hour, 1, 2),
        ["2026-03-29 01:00", "2026-03-29 03:00"]
    );
    // Half an hour is repeated, and belongs to no whole one.
    assert_eq!(
        labels("2026-04-05", "Australia/Lord_Howe", Step::Hour, 1, 3),
        ["2026-04-05 01:00", "2026-04-05 01:30+10:30", "2026-04-05 02:00"]
    );
    assert_eq!(labels("2026", "UTC", Step::Month, 10, 9), ["2026-11", "2026-12"]);
    assert_eq!(labels("2026-12", "UTC", Step::Week, 0, 2), ["2026-12-01", "2026-12-07"]);
    assert_eq!(labels("2026-12", "UTC", Step::Day, 23, 1), ["2026-12-24"]);
    assert_eq!(labels("2026-12", "UTC", Step::Total, 0, 9), ["2026-12"]);
}

#[test]
fn the_period_of_a_term_holds_the_instant_and_is_named_as_it_is_read() {
    for (kind, name) in [
        (TermPeriod::Day, "2026-12-21"),
        (TermPeriod::Week, "2026-W52"),
        (TermPeriod::Month, "2026-12"),
        (TermPeriod::Quarter, "2026-Q4"),
    ] {
        // 23:30 UTC is half past midnight of the next day in Berlin, a Monday.
        let now = at("2026-12-20T23:30:00Z");
        let running = Period::holding(kind, now, "Europe/Berlin").unwrap();
        assert!(running.contains(now) && !running.contains(running.to));
        assert_eq!(running, Period::parse(name, "Europe/Berlin", now).unwrap());
    }
}

#[test]
fn each_step_has_one_word() {
    for step in Step::ALL {
        assert_eq!(Step::parse(step.as_str()), Ok(step));
    }
    assert_eq!(Step::parse(""), Ok(Step::Total));
    assert!(
        Step::parse("fortnight")
            .unwrap_err()
            .to_string()
            .starts_with("`fortnight` is not a step: expected quarter_hour")
    );
}

#[test]
fn local_months_are_made_of_quarter_hours_in_every_zone() {
    for zone in jiff::tz::db().available() {
        for step in period("2026", zone.as_str()).steps(Step::Month).unwrap() {
            assert_eq!(step.from.0 % QUARTER_HOUR_MS, 0, "{} in {}", step.label, zone.as_str());
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    /// The naive reference implementation walks by quarter-hours and begins a step wherever the local clock or its offset
    /// requires one.
    #[test]
    fn steps_are_the_runs_of_quarter_hours_with_the_same_local_time(
        zone in prop::sample::select(vec![
            "Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "Africa/Cairo", "America/Sao_Paulo", "Asia/Kathmandu",
            "Pacific/Chatham", "Pacific/Apia", "UTC",
        ]),
        // Around the changes of 2011 to 2026: the last days of March, and of October.
        year in 2011..2027_i16,
        month in prop::sample::select(vec!["03-2", "04-0", "10-0", "10-2", "11-0", "12-2"]),
        day in 1..=8,
        step in prop::sample::select(vec![Step::QuarterHour, Step::HalfHour, Step::Hour, Step::Day, Step::Week]),
    ) {
        let begin = format!("{year}-{month}{day}");
        let period = period(&format!("{begin}..{year}-{}", if month < "11" { "11-09" } else { "12-31" }), zone);
        let to = Timestamp(period.to.0.min(period.from.0 + 4 * 86_400_000));
        let tz = TimeZone::get(zone).unwrap();
        let mut begins: Vec<(i64, String)> = Vec::new();
        for from in (period.from.0..to.0).step_by(900_000) {
            let instant = jiff::Timestamp::from_millisecond(from).unwrap();
            let (clock, offset) = (tz.to_datetime(instant), tz.to_offset(instant));
            let minutes = match step {
                Step::QuarterHour => 15,
                Step::HalfHour => 30,
                _ => 60,
            };
            let run = match step {
                Step::Day => clock.date().to_string(),
                Step::Week => format!("{:?}", clock.date().iso_week_date().week()),
                _ => format!("{} {} {} {offset}", clock.date(), clock.hour(), clock.minute() / minutes),
            };
            if begins.last().is_none_or(|(_, last)| *last != run) {
                begins.push((from, run));
            }
        }
        let steps = period.steps(step).unwrap();
        let own: Vec<i64> = steps.iter().map(|it| it.from.0).take_while(|from| *from < to.0).collect();
        prop_assert_eq!(own, begins.into_iter().map(|it| it.0).collect::<Vec<_>>());
        prop_assert!(steps.windows(2).all(|it| it[0].to == it[1].from && it[0].label != it[1].label));
        prop_assert_eq!((steps[0].from, steps[steps.len() - 1].to), (period.from, period.to));
    }
}
