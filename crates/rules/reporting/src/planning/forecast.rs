//! Forecasts a ratio at the end of a period, from daily counts.
//!
//! Each remaining day is assumed to equal the mean of its weekday over the last eight weeks. This simple mean is hard to beat
//! more than two or three days ahead: J. W. Taylor, *A Comparison of Univariate Time Series Methods for Forecasting Intraday
//! Arrivals at a Call Center*, Management Science 54 (2008).
//!
//! The interval comes from how far each known day was from its weekday's mean. With the expected ratio `R = N / D`, the distance of a
//! day is `e = (n − R·d) − (n̄ − R·d̄)`, and its variance is taken to be in proportion to the weekday's mean `d̄`. Distances of days to
//! come add up as if they were independent; the error of the means themselves is added to them. When good and bad days come in
//! series, the interval is too narrow.

use crate::planning::service_level::Share;

/// The coverage probability of the prediction interval.
pub const COVERAGE: f64 = 0.8;
/// The fewest days with calls that anything is predicted from.
pub const DAY_COUNT_MIN: usize = 14;
/// The most days that are looked at: eight weeks.
pub const DAY_COUNT_MAX: usize = 56;

const WEEK: usize = 7;
/// The number of standard deviations that contain [`COVERAGE`] of the normal distribution.
const DEVIATIONS: f64 = 1.281_551_565_544_6;

/// What is known on a day of a period.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ForecastInput<'a> {
    /// Every day before today without a gap, the oldest first. Days without a visit are zero.
    pub days: &'a [Share],
    /// Today until now.
    pub today: Share,
    /// The period until now, today included.
    pub so_far: Share,
    /// How many whole days of the period come after today.
    pub days_to_come: usize,
}

/// A ratio at the end of a period.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Forecast {
    pub low: f64,
    pub middle: f64,
    pub high: f64,
}

#[derive(Debug, Clone, Copy, Default)]
struct Weekday {
    day_count: f64,
    numerator: f64,
    denominator: f64,
    /// How many such days remain; today counts as a fraction.
    to_come: f64,
}

/// The ratio at the end of the period; `None` with fewer than [`DAY_COUNT_MIN`] days with calls.
pub fn forecast(known: &ForecastInput) -> Option<Forecast> {
    let begin = known.days.iter().position(|day| day.denominator > 0)?;
    let days = &known.days[begin.max(known.days.len().saturating_sub(DAY_COUNT_MAX))..];
    if days.iter().filter(|day| day.denominator > 0).count() < DAY_COUNT_MIN {
        return None;
    }
    let weekdays = weekdays(days, known);
    let coming = |part: fn(&Weekday) -> f64| weekdays.iter().map(|it| it.to_come * part(it)).sum::<f64>();
    let all = known.so_far.denominator as f64 + coming(|it| it.denominator);
    let middle = (known.so_far.numerator as f64 + coming(|it| it.numerator)) / all;
    if !middle.is_finite() {
        return None;
    }
    let (mut squares, mut freedom) = (0.0, 0.0);
    for (place, day) in days.iter().enumerate() {
        let mean = &weekdays[place % WEEK];
        if mean.denominator > 0.0 {
            let (above, below) =
                (day.numerator as f64 - mean.numerator, day.denominator as f64 - mean.denominator);
            squares += (above - middle * below).powi(2) / mean.denominator;
            freedom += 1.0 - 1.0 / mean.day_count;
        }
    }
    let spread = |it: &Weekday| it.denominator * (it.to_come + it.to_come.powi(2) / it.day_count.max(1.0));
    let variance = squares / freedom * weekdays.iter().map(spread).sum::<f64>();
    let reach = student(freedom) * variance.sqrt() / all;
    Some(Forecast { low: (middle - reach).max(0.0), middle, high: middle + reach })
}

/// A day's weekday is its index among the known days modulo seven; today follows them.
fn weekdays(days: &[Share], known: &ForecastInput) -> [Weekday; WEEK] {
    let mut weekdays = [Weekday::default(); WEEK];
    for (place, day) in days.iter().enumerate() {
        let it = &mut weekdays[place % WEEK];
        it.day_count += 1.0;
        it.numerator += day.numerator as f64;
        it.denominator += day.denominator as f64;
    }
    for it in &mut weekdays {
        it.numerator /= it.day_count.max(1.0);
        it.denominator /= it.day_count.max(1.0);
    }
    for place in 1..=known.days_to_come {
        weekdays[(days.len() + place) % WEEK].to_come += 1.0;
    }
    // For today, only the part of its weekday's usual volume that has not arrived yet.
    let today = &mut weekdays[days.len() % WEEK];
    let rest = today.denominator - known.today.denominator as f64;
    if rest > 0.0 {
        today.to_come += rest / today.denominator;
    }
    weekdays
}

/// The deviations that hold [`COVERAGE`] of Student's t distribution, by its expansion in the reciprocal of the degrees of freedom.
fn student(freedom: f64) -> f64 {
    let z = DEVIATIONS;
    let first = (z.powi(3) + z) / 4.0;
    let second = (5.0 * z.powi(5) + 16.0 * z.powi(3) + 3.0 * z) / 96.0;
    z + first / freedom + second / freedom.powi(2)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Seeded random numbers, by Marsaglia's xorshift.
    struct Rng(u64);

    impl Rng {
        fn uniform(&mut self) -> f64 {
            self.0 ^= self.0 << 13;
            self.0 ^= self.0 >> 7;
            self.0 ^= self.0 << 17;
            (self.0 >> 11) as f64 / (1_u64 << 53) as f64
        }

        /// About normal: mean 0, deviation 1.
        fn normal(&mut self) -> f64 {
            (0..12).map(|_| self.uniform()).sum::<f64>() - 6.0
        }

        /// A day with its weekday's usual number of calls, give or take; on good days more of them are served in time.
        fn day(&mut self, weekday: usize) -> Share {
            let usual = [900.0, 800.0, 780.0, 790.0, 850.0, 300.0, 0.0][weekday];
            let calls = (usual * (0.12 * self.normal()).exp()).round();
            let rate = (0.8 + 0.05 * self.normal()).clamp(0.0, 1.0);
            let noise = (rate * (1.0 - rate) * calls).sqrt() * self.normal();
            let served = (calls * rate + noise).round().clamp(0.0, calls);
            Share { numerator: served as u64, denominator: calls as u64 }
        }
    }

    fn sum(days: &[Share]) -> Share {
        let add = |sum: Share, day: &Share| Share {
            numerator: sum.numerator + day.numerator,
            denominator: sum.denominator + day.denominator,
        };
        days.iter().fold(Share { numerator: 0, denominator: 0 }, add)
    }

    #[test]
    fn the_interval_holds_the_truth_about_as_often_as_it_says() {
        let mut chance = Rng(0x5eed);
        for (known_count, so_far_count, to_come) in
            [(20, 0, 29), (28, 10, 19), (56, 20, 9), (56, 28, 1), (40, 3, 3)]
        {
            let (mut held, mut below, runs) = (0, 0, 1_000);
            for run in 0..runs {
                let all: Vec<Share> =
                    (0..known_count + 1 + to_come).map(|day| chance.day((day + run) % 7)).collect();
                let (days, rest) = all.split_at(known_count);
                let nothing = Share { numerator: 0, denominator: 0 };
                let so_far = &days[known_count - so_far_count..];
                let known =
                    ForecastInput { days, today: nothing, so_far: sum(so_far), days_to_come: to_come };
                let Some(expected) = forecast(&known) else { panic!("{known_count} days are enough") };
                let end = sum(&[so_far, rest].concat());
                let truth = end.numerator as f64 / end.denominator as f64;
                held += usize::from((expected.low..=expected.high).contains(&truth));
                below += usize::from(truth < expected.middle);
            }
            let (held, below) = (held as f64 / runs as f64, below as f64 / runs as f64);
            assert!((held - COVERAGE).abs() < 0.05, "{held} of {known_count}, {so_far_count}, {to_come}");
            assert!((below - 0.5).abs() < 0.05, "{below} of {known_count}, {so_far_count}, {to_come}");
        }
    }

    #[test]
    fn few_degrees_of_freedom_widen_the_interval_as_tables_say() {
        for (freedom, deviations) in [(7.0, 1.415), (10.0, 1.372), (30.0, 1.310), (1e9, 1.282)] {
            assert!((student(freedom) - deviations).abs() < 0.001, "{freedom}: {}", student(freedom));
        }
    }

    #[test]
    fn nothing_is_predicted_from_fewer_than_fourteen_days_of_calls() {
        let (busy, closed) =
            (Share { numerator: 8, denominator: 10 }, Share { numerator: 0, denominator: 0 });
        let week = [busy, busy, busy, busy, busy, closed, closed];
        let months: Vec<Share> = week.into_iter().cycle().take(70).collect();
        let expected = |days: &[Share]| {
            forecast(&ForecastInput { days, today: closed, so_far: closed, days_to_come: 6 })
                .map(|it| it.middle)
        };
        assert_eq!(expected(&months[..17]), None);
        assert_eq!(expected(&months[..18]), Some(0.8));
        assert_eq!(expected(&[&vec![closed; 60], &months[..18]].concat()), Some(0.8));
        assert_eq!(expected(&[]), None);
    }

    #[test]
    fn a_period_that_is_over_is_certain_and_a_bad_morning_counts() {
        let day = |numerator, denominator| Share { numerator, denominator };
        let days: Vec<Share> = (0..28).map(|place| day(80 + place % 3, 100)).collect();
        let over = ForecastInput { days: &days, today: day(50, 200), so_far: day(50, 200), days_to_come: 0 };
        assert_eq!(forecast(&over), Some(Forecast { low: 0.25, middle: 0.25, high: 0.25 }));
        let morning = ForecastInput { today: day(0, 50), so_far: day(0, 50), ..over };
        let expected = forecast(&morning).unwrap();
        assert!((0.39..0.42).contains(&expected.middle) && expected.low < expected.middle, "{expected:?}");
    }
}
