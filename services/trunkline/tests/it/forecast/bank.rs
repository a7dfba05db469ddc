//! The forecast's errors on the Anonymous Bank's log of January to April 1999 (docs/reference/forecast.md).

use jiff::civil::{Date, date};
use jiff::tz::TimeZone;
use trunkline_model::vocabulary::QueueId;
use trunkline_replay::cdr::{CallRecords, Options};
use trunkline_tables::text::Text;
use trunkline_workforce_rules::forecast::{
    CompanyForecaster, DayDemand, ErrorSums, QueueSeries, add_days, local_slot,
};

use super::*;

/// Passover and Independence Day with their eves: month, day, and the weekday that each behaves like.
const SPECIAL_DAYS: [(i8, i8, u8); 6] = [(3, 31, 5), (4, 1, 6), (4, 6, 5), (4, 7, 6), (4, 20, 5), (4, 21, 6)];
const FIRST_SCORED: Date = date(1999, 2, 13);
const LAST: Date = date(1999, 4, 30);

fn bank() -> QueueSeries {
    let root = std::env::var("TRUNKLINE_DATA").unwrap_or_else(|_| "../../../shared/data".to_owned());
    let open = |month| {
        Text::open(format!("{root}/anonymous-bank-calls/calls_1999-0{month}.tsv.gz").as_ref(), None).unwrap()
    };
    let records = CallRecords::read(&[1, 2, 3, 4].map(open), &Options::in_zone(TimeZone::UTC)).unwrap();
    let special_days = SPECIAL_DAYS.map(|(month, day, like)| (date(1999, month, day), like)).into();
    let mut series = QueueSeries { special_days, ..QueueSeries::default() };
    for segment in records.calls.iter().flat_map(|it| &it.segments) {
        let (date, slot) = local_slot(segment.queued_at, &TimeZone::UTC);
        series.history.entry(date).or_insert(DayDemand::EMPTY).add(slot, None);
    }
    series
}

fn forecaster(series: QueueSeries) -> CompanyForecaster {
    let queues = BTreeMap::from([(QueueId::from_name("bank").unwrap(), series)]);
    CompanyForecaster { zone: TimeZone::UTC, queues, adjustments: Vec::new() }
}

/// The errors of the two weeks after each day, if the volume had been 40 % higher since `age` days before its end.
fn after_step(bank: &QueueSeries, age: i32) -> ErrorSums {
    let mut sums = ErrorSums::default();
    for origin in (0..).map(|nth| add_days(FIRST_SCORED, nth)).take_while(|it| add_days(*it, 14) <= LAST) {
        let (mut series, mut tenths) = (bank.clone(), 0);
        for count in
            series.history.range_mut(add_days(origin, 1 - age)..).flat_map(|(_, day)| &mut day.offered)
        {
            tenths += *count * 14;
            (*count, tenths) = (tenths / 10, tenths % 10);
        }
        let ahead = series.history.range(add_days(origin, 1)..=add_days(origin, 14));
        let actual: Vec<(Date, f64)> = ahead.map(|(date, day)| (*date, day.total())).collect();
        let company = forecaster(series);
        let run = company.run_after(origin);
        actual.into_iter().for_each(|(date, total)| sums.add(run.day(date, &[]).total().mean, total));
    }
    sums
}

#[test]
#[ignore = "needs the outside data"]
fn the_banks_months_are_forecast_within_their_bars_also_after_a_step() {
    let bank = bank();
    let leads = forecaster(bank.clone()).accuracy(FIRST_SCORED, LAST, &[1, 14], &[]);
    let wapes: Vec<f64> = leads.iter().map(|it| 100.0 * it.half_hours.wape()).collect();
    let biases = [7, 14, 21].map(|age| 100.0 * after_step(&bank, age).bias());
    println!("WAPE 1 and 14 days ahead: {wapes:.1?}; bias 7, 14 and 21 days after a step: {biases:.1?}");
    assert!(wapes[0] <= 25.9 && wapes[1] <= 27.0 && biases[2].abs() <= 5.0);
}
