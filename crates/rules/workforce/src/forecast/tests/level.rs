//! Level shifts and the yearly season.

use super::*;

const WEEK: [f64; 7] = [1.2, 1.0, 1.0, 1.0, 0.9, 0.3, 0.0];

/// A queue with `usual` contacts on a Tuesday, times `level` of each day's lead, and days that vary by `noise` and by chance.
struct Queue {
    usual: f64,
    noise: f64,
    day_count: i32,
    level: Box<dyn Fn(i32) -> f64>,
}

impl Queue {
    fn new(level: impl Fn(i32) -> f64 + 'static) -> Self {
        Self { usual: 800.0, noise: 0.05, day_count: 56, level: Box::new(level) }
    }

    /// At `factor` for the last `age` days and from then on.
    fn step(factor: f64, age: i32) -> Self {
        Self::new(move |lead| if lead >= -age { factor } else { 1.0 })
    }

    fn mean(&self, today: Date, lead: i32) -> f64 {
        self.usual * WEEK[demand::weekday(add_days(today, lead))] * (self.level)(lead)
    }

    fn company(&self, today: Date, seed: u64) -> CompanyForecaster {
        let (mut company, mut rng) = (company(0), Rng(seed));
        let mut normal = || (0..12).map(|_| rng.below(1_000) as f64 / 999.0).sum::<f64>() - 6.0;
        for lead in -self.day_count..0 {
            let mean = self.mean(today, lead) * (self.noise * normal()).exp();
            let (count, mut day) = ((mean + mean.sqrt() * normal()).round() as u32, DayDemand::EMPTY);
            (0..32).for_each(|nth| day.offered[36 + nth] = (count + nth as u32) / 32);
            series(&mut company).history.extend((count > 0).then_some((add_days(today, lead), day)));
        }
        company
    }

    /// The forecast of some leads over their true mean, in each of 28 histories that end on every weekday.
    fn ratios(&self, leads: std::ops::Range<i32>) -> Vec<f64> {
        let ratio = |seed: i32| {
            let today = add_days(TODAY, seed % 7);
            let company = self.company(today, seed as u64);
            let run = company.run_after(add_days(today, -1));
            let forecast = leads.clone().map(|lead| run.day(add_days(today, lead), &[]).total().mean);
            forecast.sum::<f64>() / leads.clone().map(|lead| self.mean(today, lead)).sum::<f64>()
        };
        (0..28).map(ratio).collect()
    }

    #[track_caller]
    fn check(&self, what: &str, leads: std::ops::Range<i32>, error_max: f64) {
        let ratios = self.ratios(leads);
        let error = ratios.iter().map(|it| (it - 1.0).abs()).sum::<f64>() / ratios.len() as f64;
        assert!(error < error_max, "{what}: {error:.3} of {ratios:.2?}");
    }
}

#[test]
fn a_level_that_has_lasted_a_week_is_followed_up_and_down() {
    for (factor, age) in [
        (1.4, 7),
        (1.4, 10),
        (1.4, 28),
        (1.4, 49),
        (0.6, 7),
        (0.6, 21),
        (2.0, 7),
        (10.0, 8),
        (0.2, 9),
        (1.2, 14),
    ] {
        Queue::step(factor, age).check(&format!("{factor} for {age} days"), 0..14, 0.05);
    }
    Queue { usual: 100.0, noise: 0.0, ..Queue::step(1.4, 7) }.check("a small queue", 0..14, 0.07);
    Queue { day_count: 15, ..Queue::step(1.4, 7) }.check("a new queue", 0..14, 0.05);
    Queue::new(|lead| 1.4_f64.powi((lead.min(-1) + 42).max(0) / 14)).check("a ramp-up in steps", 0..14, 0.05);
}

#[test]
fn odd_days_and_a_peak_that_is_over_are_not_followed() {
    for (factor, leads) in
        [(3.0, -1..0), (0.3, -1..0), (1.6, -3..0), (1.5, -10..-3), (1.5, -22..-8), (1.0, 0..0)]
    {
        let what = format!("{factor} on {leads:?}");
        Queue::new(move |lead| if leads.contains(&lead) { factor } else { 1.0 }).check(&what, 7..14, 0.08);
    }
}

#[test]
fn chance_alone_is_no_level_shift_in_a_queue_of_any_size() {
    for usual in [2.0, 10.0, 100.0, 5_000.0] {
        let queue = Queue { usual, ..Queue::new(|_| 1.0) };
        let shifted =
            |seed: &u64| !queue.company(TODAY, *seed).run_now(start(0)).level_shifts(&id("que_a")).is_empty();
        let count = (0..100).filter(shifted).count();
        assert!(count <= 1, "{count} of 100 with {usual} contacts");
    }
}

#[test]
fn a_shift_has_its_day_and_factor_and_its_days_are_not_unusual() {
    let mut company = company(56);
    for (date, day) in series(&mut company).history.range_mut(add_days(TODAY, -12)..) {
        *day = office(if demand::weekday(*date) < 5 { 20 } else { 4 });
    }
    let (run, queue_id) = (company.run_now(start(0)), id("que_a"));
    let shifts: Vec<_> =
        run.level_shifts(&queue_id).iter().map(|it| format!("{} {:.2}", it.date, it.factor)).collect();
    assert_eq!(shifts, ["2027-03-10 2.00"]);
    assert_eq!(
        (totals(&company, 14)[11..].to_vec(), run.unusual_days(&queue_id)),
        (vec![640.0, 128.0, 128.0], &[][..])
    );
    // What-if would otherwise play the shift as a day's variation.
    let day = run.day(TODAY, &[]);
    assert!((0..8).all(|nth| (run.variation(&queue_id, &day, nth).unwrap()[40] - 1.0).abs() < 0.01));
}

#[test]
fn a_step_that_a_planner_has_entered_does_not_count_twice() {
    let queue = Queue::step(1.4, 14);
    for basis_points in [14_000, 10_500] {
        let entered = made(adjustment(AdjustmentKind::Factor, basis_points, (-14, 30)), -1);
        let company = CompanyForecaster { adjustments: vec![entered], ..queue.company(TODAY, 1) };
        let ratio = totals(&company, 15)[14] / queue.mean(TODAY, 14);
        assert!((0.95..1.05).contains(&ratio), "{basis_points}: {ratio}");
    }
}

#[test]
fn a_steady_ramp_is_forecast_from_where_it_has_arrived() {
    for (noise, rise) in [(0.0, 0.4), (0.01, 0.3), (0.0, 0.06)] {
        let ramp =
            Queue { noise, ..Queue::new(move |lead| 1.0 + rise * f64::from(lead.clamp(-28, -1) + 28)) };
        (0..7).for_each(|lead| ramp.check(&format!("{rise}, day {lead}"), lead..lead + 2, 0.08));
    }
}

#[test]
fn a_gap_or_test_calls_are_no_level_in_a_queue_of_any_size() {
    for (usual, level, leads) in [
        (10.0, 0.0, -8..0),
        (15.0, 0.0, -3..0),
        (15.0, 0.0, -18..-4),
        (15.0, 0.0, -38..-7),
        (1_000.0, 0.002, -15..0),
    ] {
        let what = format!("{usual} a day, but {level} of that on {leads:?}");
        Queue { usual, ..Queue::new(move |lead| if leads.contains(&lead) { level } else { 1.0 }) }.check(
            &what,
            0..14,
            0.12,
        );
    }
}

#[test]
fn a_peak_that_differs_from_last_years_does_not_outlast_itself() {
    for (last_year, this_year) in [(0.5, 1.0), (1.6, 1.0), (2.0, 1.3), (1.5, 1.8)] {
        let level = move |lead: i32| match lead {
            -385..-365 => last_year,
            -20..0 => this_year,
            _ => 1.0,
        };
        Queue { day_count: 420, ..Queue::new(level) }.check(
            &format!("{last_year}, then {this_year}"),
            3..24,
            0.06,
        );
    }
}

#[test]
fn a_young_level_fades_in_a_queue_whose_weeks_swing_until_it_has_lasted_three_weeks() {
    let swinging = |age: i32| {
        Queue::new(move |lead| {
            if lead >= -age {
                1.4
            } else if (-45..-38).contains(&lead) {
                0.7
            } else {
                1.0
            }
        })
    };
    swinging(8).check("its first days", 0..2, 0.08);
    let ratios = swinging(8).ratios(14..21);
    assert!(ratios.iter().all(|it| (0.65..0.85).contains(it)), "{ratios:.2?}");
    swinging(22).check("after three weeks", 14..21, 0.05);
}

/// At 1.6 for four weeks of each year, from `lead` on.
fn peak(lead: i32, first: i32) -> f64 {
    if (lead - first).rem_euclid(365) < 28 { 1.6 } else { 1.0 }
}

#[test]
fn a_year_of_history_gives_a_season() {
    let of = |day_count, level: fn(i32) -> f64| Queue { day_count, ..Queue::new(level) };
    for (what, queue) in [
        ("a peak in two weeks", of(365, |lead| peak(lead, 14))),
        ("a peak that ends", of(420, |lead| peak(lead, -20))),
        ("a slow wave", of(420, |lead| 1.0 + 0.3 * (f64::from(lead) / 58.1).sin())),
        ("a peak after a step", of(420, |lead| peak(lead, 14) * if lead > -150 { 1.5 } else { 1.0 })),
        ("a peak, and a step last week", of(420, |lead| peak(lead, 14) * if lead >= -8 { 1.4 } else { 1.0 })),
        ("no season", of(420, |_| 1.0)),
        ("last year's ramp-up", of(365, |lead| if lead > -350 { 2.0 } else { 1.0 })),
        ("last year's loss", of(420, |lead| if lead > -350 { 0.5 } else { 1.0 })),
    ] {
        queue.check(what, 16..37, 0.06);
    }
    assert!(of(340, |lead| peak(lead, 28)).ratios(30..37).iter().all(|it| *it < 0.7));
}

#[test]
fn the_season_is_learnt_from_totals_and_not_from_a_promotion() {
    let mut company = Queue { day_count: 400, ..Queue::new(|lead| peak(lead, 14)) }.company(TODAY, 1);
    let series = series(&mut company);
    let recent = series.history.split_off(&add_days(TODAY, -56));
    series.totals = std::mem::replace(&mut series.history, recent)
        .iter()
        .map(|(date, it)| (*date, it.total() as u32))
        .collect();
    let season = |company: &CompanyForecaster| {
        company.days(add_days(TODAY, 28), 1, &[], start(0))[0].season().unwrap()
    };
    assert!((1.5..1.7).contains(&season(&company)), "{}", season(&company));
    let promotion =
        ForecastAdjustment { promotion: true, ..adjustment(AdjustmentKind::Factor, 16_000, (-351, -324)) };
    company.adjustments.push(made(promotion, -360));
    assert!((0.97..1.03).contains(&season(&company)), "{}", season(&company));
}

#[test]
fn any_history_gives_a_finite_forecast() {
    let mut rng = Rng(11);
    for case in 0..60 {
        let (mut company, percent, most) =
            (company(0), rng.one_of(&[3, 50, 100]), rng.one_of(&[1, 3, 40_000_000]));
        for age in 1..rng.one_of(&[15, 57, 423]) {
            let mut day = DayDemand::EMPTY;
            day.offered[rng.index(SLOT_COUNT)] = 1 + rng.below(most) as u32;
            series(&mut company).history.extend(rng.percent(percent).then_some((add_days(TODAY, -age), day)));
        }
        for day in company.days(TODAY, 8, &[], start(0)) {
            let total = day.total();
            assert!(
                total.low >= 0.0 && total.high.is_finite() && day.season().is_none_or(f64::is_finite),
                "{case}: {total:?}"
            );
        }
    }
}
