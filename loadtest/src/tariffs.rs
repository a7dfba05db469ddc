//! What the demo's companies pay, written down here a second time on purpose: plain arithmetic, without billing's code. Amounts are in
//! micro-units.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use trunkline_rig::Failure;

use crate::recount::{amount_micros, charged_ms};

/// The operator's time zone, as in the document.
pub const ZONE: &str = "Europe/Berlin";
const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 3_600_000;

/// A piece of work: when it began by Unix time, and how long it took, in ms.
pub type Piece = (i64, i64);

/// The month's charges of a company for its work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Charges {
    pub charged_ms: i64,
    /// All lines, before VAT.
    pub total_micros: i64,
}

/// Hour, and whether it is a holiday, on the clock of the operator. All prices change at full hours.
fn hour(zone: &TimeZone, at_ms: i64) -> Result<(i8, bool), Failure> {
    let local = zone.to_datetime(jiff::Timestamp::from_millisecond(at_ms).map_err(Failure::new)?);
    let holidays = [(1, 1), (5, 1), (10, 3), (11, 1), (12, 25), (12, 26)];
    Ok((local.hour(), holidays.contains(&(local.month(), local.day()))))
}

/// Aurora's price factor for an hour, in percent: double on holidays, else a quarter more from 20:00 to 07:00.
fn aurora_percent((hour, holiday): (i8, bool)) -> i64 {
    match hour {
        _ if holiday => 200,
        7..20 => 100,
        _ => 125,
    }
}

/// Aurora: talk in 6/6 s at 0.58 EUR a minute, 0.52 above a thousand minutes and 0.46 above two thousand; each part of a call at the price
/// of its hour. `reached` of `entered` callers were served in 20 s: below 80 % each point takes 2 % off, at most 10 %.
///
/// # Errors
/// When an instant is out of range.
pub fn aurora(talks: &[Piece], service: Option<(i64, i64)>) -> Result<Charges, Failure> {
    let zone = TimeZone::get(ZONE).map_err(Failure::new)?;
    let mut talks = talks.to_vec();
    talks.sort_unstable();
    let bands = [(0, 580_000), (1_000 * MINUTE_MS, 520_000), (2_000 * MINUTE_MS, 460_000)];
    let (mut lines, mut used) = (BTreeMap::<(i64, i64), i64>::new(), 0);
    for (from, length) in talks {
        let mut left = charged_ms(length, 6_000, 6_000);
        let (mut at, to) = (from, from + length);
        while left > 0 {
            let end = ((at / HOUR_MS + 1) * HOUR_MS).min(to);
            // The time added by rounding has the price of the last part.
            let part = if end >= to { left } else { end - at };
            let percent = aurora_percent(hour(&zone, at)?);
            for (nth, (above, price)) in bands.into_iter().enumerate() {
                let until = bands.get(nth + 1).map_or(i64::MAX, |(above, _)| *above);
                let within = (used + part).min(until) - used.max(above);
                *lines.entry((price, percent)).or_default() += within.max(0);
            }
            (used, left, at) = (used + part, left - part, end);
        }
    }
    let sum =
        |((price, percent), ms): (&(i64, i64), &i64)| amount_micros(*ms, price * percent, MINUTE_MS * 100);
    let talked: i64 = lines.iter().map(sum).sum();
    let credit = service.filter(|(_, entered)| *entered > 0).map_or(0, |(reached, entered)| {
        // In percent times `entered`, so that the service level is not rounded: 2 for each point, at most 10.
        let part = ((80 * entered - 100 * reached).max(0) * 2).min(10 * entered);
        amount_micros(talked, part, 100 * entered)
    });
    Ok(Charges { charged_ms: lines.values().sum(), total_micros: talked - credit })
}

/// Borealis: work in 60/1 s at 0.74 EUR a minute, 0.05 a minute that callers heard, costs with 5 %, 180 for the platform, and at least
/// 2,500 a month. `costs_micros` are those that were passed on, in EUR.
pub fn borealis(work: &[Piece], heard: &[Piece], costs_micros: i64) -> Charges {
    let charged = |pieces: &[Piece], first_ms| -> i64 {
        pieces.iter().map(|(_, length)| charged_ms(*length, first_ms, 1_000)).sum()
    };
    let (worked, heard) = (charged(work, MINUTE_MS), charged(heard, 1_000));
    let lines = amount_micros(worked, 740_000, MINUTE_MS)
        + amount_micros(heard, 50_000, MINUTE_MS)
        + amount_micros(costs_micros, 105, 100)
        + 180_000_000;
    Charges { charged_ms: worked + heard, total_micros: lines.max(2_500_000_000) }
}

/// Cygnus: the time of its team in whole seconds at 30 EUR an hour, 1.20 for each call, and three seats at 45.
pub fn cygnus(team: &[Piece], call_count: i64) -> Charges {
    let worked: i64 = team.iter().map(|(_, length)| charged_ms(*length, 1_000, 1_000)).sum();
    let lines = amount_micros(worked, 30_000_000, HOUR_MS) + call_count * 1_200_000 + 135_000_000;
    Charges { charged_ms: worked, total_micros: lines }
}

/// What agents are paid for these times: 15.50 EUR an hour, and a quarter more from eight in the evening to six.
///
/// # Errors
/// When an instant is out of range.
pub fn pay(shifts: &[Piece]) -> Result<i64, Failure> {
    let zone = TimeZone::get(ZONE).map_err(Failure::new)?;
    let mut hundredths = 0_i128;
    for (from, length) in shifts {
        let (mut at, to) = (*from, from + length);
        while at < to {
            let end = ((at / HOUR_MS + 1) * HOUR_MS).min(to);
            let percent = if (6..20).contains(&hour(&zone, at)?.0) { 100 } else { 125 };
            hundredths += i128::from(end - at) * 15_500_000 * percent;
            at = end;
        }
    }
    i64::try_from(hundredths / 100 / i128::from(HOUR_MS)).map_err(Failure::new)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2 November 2026 in Berlin, a Monday, at this hour; in ms.
    fn monday(hour: i64) -> i64 {
        1_793_574_000_000 + hour * HOUR_MS
    }

    #[test]
    fn aurora_pays_each_part_of_a_call_at_its_hour() {
        // 61 s are 66 s. By day 0.638, on the day before 1.276; over eight in the evening 30 s and 36 s at 125 %.
        for (from, micros) in [(monday(9), 640_000), (monday(-2), 1_280_000), (monday(20) - 30_000, 730_000)]
        {
            assert_eq!(aurora(&[(from, 61_000)], None).unwrap().total_micros, micros, "{from}");
        }
        // Two thousand minutes and one more, in calls of an hour or less.
        let hours =
            (0..34).map(|nth| (monday(24 * nth + 9), if nth < 33 { HOUR_MS } else { 21 * MINUTE_MS }));
        let hours: Vec<Piece> = hours.collect();
        assert_eq!(aurora(&hours, None).unwrap().total_micros, 1_100_460_000);
        // 77.4 % are 2.6 points below: 5.2 %. No caller served in time costs 10 %.
        assert_eq!(aurora(&hours, Some((774, 1_000))).unwrap().total_micros, 1_043_240_000);
        // Seven of nine are 2.2… points below, not 2.22: 48.91 EUR, not 48.86.
        assert_eq!(aurora(&hours, Some((7, 9))).unwrap().total_micros, 1_051_550_000);
        assert_eq!(aurora(&hours, Some((0, 10))).unwrap().total_micros, 990_410_000);
    }

    #[test]
    fn the_others_pay_their_minimum_seats_and_costs() {
        assert_eq!(borealis(&[], &[], 0).total_micros, 2_500_000_000);
        let work = vec![(0, 60 * MINUTE_MS); 60];
        assert_eq!(borealis(&work, &[(0, 90_500)], 100_000_000).total_micros, 2_949_080_000);
        assert_eq!(cygnus(&[(0, HOUR_MS)], 2).total_micros, 167_400_000);
        // An hour on each side of eight in the evening.
        assert_eq!(pay(&[(monday(19), 2 * HOUR_MS)]).unwrap(), 34_875_000);
    }
}
