//! The method, adjustments and staffing, on made-up histories.

mod imports;
mod level;
mod zones;

use std::collections::BTreeMap;

use jiff::civil::{Date, date};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::calendar::time_zone;
use trunkline_model::facts::workforce::{AdjustmentKind, ForecastAdjustment};
use trunkline_model::facts::{Agent, Calendar, ServiceGoal};
use trunkline_model::kernel::Rng;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{Channel, ChannelRule, Millis, ServiceLevel, Timestamp};

use super::model::damped;
use super::*;

/// A Monday. The clocks of Berlin go forward on the Sunday after it.
const TODAY: Date = date(2027, 3, 22);

/// `count` contacts of three minutes in each quarter-hour from 09:00 to 17:00.
fn office(count: u32) -> DayDemand {
    let mut day = DayDemand::EMPTY;
    (36..68).for_each(|slot| (0..count).for_each(|_| day.add(slot, Some(Millis(180_000)))));
    day
}

/// Weekdays have 320 contacts, and weekends 64.
fn company(day_count: i32) -> CompanyForecaster {
    let day = |date: Date| (date, office(if date.weekday().to_monday_one_offset() < 6 { 10 } else { 2 }));
    let history = (1..=day_count).map(|age| day(add_days(TODAY, -age))).collect();
    let queues = BTreeMap::from([(id("que_a"), QueueSeries { history, ..QueueSeries::default() })]);
    CompanyForecaster { zone: time_zone("Europe/Berlin").unwrap(), queues, adjustments: Vec::new() }
}

fn series(company: &mut CompanyForecaster) -> &mut QueueSeries {
    company.queues.values_mut().next().unwrap()
}

fn start(lead: i32) -> Timestamp {
    midnight(add_days(TODAY, lead), &time_zone("Europe/Berlin").unwrap())
}

fn totals(company: &CompanyForecaster, count: i32) -> Vec<f64> {
    company.days(TODAY, count, &[], start(0)).iter().map(|it| it.total().mean.round()).collect()
}

fn adjustment(kind: AdjustmentKind, amount: u32, (first, last): (i32, i32)) -> ForecastAdjustment {
    let multiplies = kind == AdjustmentKind::Factor;
    ForecastAdjustment {
        adjustment_id: id("adj_1"),
        company_id: id("cmp_a"),
        queue_ids: Vec::new(),
        from: start(first),
        to: start(last + 1),
        kind,
        factor_basis_points: if multiplies { amount } else { 0 },
        contact_count: if multiplies { 0 } else { amount },
        handle_ms: Millis::ZERO,
        promotion: false,
        reason: "sale".to_owned(),
        author: "sven".to_owned(),
    }
}

fn made(adjustment: ForecastAdjustment, lead: i32) -> AdjustmentRecord {
    AdjustmentRecord { adjustment, made_at: start(lead) + Millis(1), withdrawn_at: None }
}

#[test]
fn the_worked_examples_of_wape_and_level_come_out() {
    let mut sums = ErrorSums::default();
    [(12.0, 10.0), (2.0, 0.0), (24.0, 30.0), (66.0, 60.0)]
        .into_iter()
        .for_each(|(it, actual)| sums.add(it, actual));
    assert_eq!(format!("{:.2} {:+.2}", sums.wape(), sums.bias()), "0.16 +0.04");
    assert_eq!([1, 14].map(|lead| format!("{:.2}", damped(1_000.0, 1.2, lead))), ["1180.00", "1045.75"]);
}

#[test]
fn a_forecast_that_knows_the_rate_of_poisson_arrivals_has_the_wape_of_the_worked_example() {
    for (rate, floor) in [(10.0_f64, "25.02"), (50.0, "11.27"), (1_000.0, "2.52")] {
        let (mut sums, mut log_chance) = (ErrorSums::default(), -rate);
        for count in (0..2_000).map(f64::from) {
            sums.add(rate * log_chance.exp(), count * log_chance.exp());
            log_chance += (rate / (count + 1.0)).ln();
        }
        assert_eq!(format!("{:.2}", 100.0 * sums.wape()), floor);
    }
}

#[test]
fn fourteen_days_of_history_give_a_forecast_and_thirteen_give_none() {
    let short = company(13);
    assert!(short.days(TODAY, 1, &[], start(0))[0].queues.is_empty());
    assert_eq!(short.run_now(start(0)).history_day_count(&id("que_a")), 13);
    assert_eq!(totals(&company(14), 7), [320.0, 320.0, 320.0, 320.0, 320.0, 64.0, 64.0]);
}

#[test]
fn a_day_on_which_the_clocks_change_keeps_its_profile_by_the_local_clock() {
    for (sunday, quarter_count, nine) in [(date(2027, 3, 28), 92, 32), (date(2027, 10, 31), 100, 40)] {
        let day = company(28).days(sunday, 1, &[], start(0)).remove(0);
        let volumes = [nine - 1, nine].map(|nth| day.quarter(nth).mean.round());
        assert_eq!(
            (day.quarters.len(), volumes, day.total().handle_ms.round()),
            (quarter_count, [0.0, 2.0], 180_000.0)
        );
    }
}

#[test]
fn empty_days_neither_complete_a_short_history_nor_lower_its_forecast() {
    let with_gap = |day_count, ages: std::ops::RangeInclusive<i32>| {
        let mut company = company(day_count);
        series(&mut company).history.retain(|date, _| !ages.contains(&days_between(*date, TODAY)));
        company
    };
    for (day_count, empty_count) in [(14, 1), (17, 7), (40, 30)] {
        let company = with_gap(day_count, 1..=empty_count);
        assert_eq!(company.run_now(start(0)).history_day_count(&id("que_a")), day_count - empty_count);
        assert_eq!(totals(&company, 1), [0.0]);
    }
    assert_eq!(totals(&with_gap(18, 2..=8), 7), [320.0, 320.0, 320.0, 320.0, 320.0, 64.0, 64.0]);
    let mut weekdays_only = company(14);
    series(&mut weekdays_only).history.retain(|date, _| date.weekday().to_monday_one_offset() < 6);
    assert_eq!(totals(&weekdays_only, 7), [320.0, 320.0, 320.0, 320.0, 320.0, 0.0, 0.0]);
}

#[test]
fn a_special_day_is_forecast_like_its_weekday_and_teaches_nothing() {
    let mut company = company(28);
    let holiday = add_days(TODAY, -7);
    series(&mut company).history.insert(holiday, office(2));
    series(&mut company).special_days = BTreeMap::from([(holiday, 6), (add_days(TODAY, 1), 7)]);
    let closed_dates = vec![add_days(TODAY, 2).to_string()];
    series(&mut company).flow_calendars = vec![Calendar { closed_dates, ..zones::calendar("Europe/Berlin") }];
    assert_eq!(totals(&company, 4), [320.0, 64.0, 0.0, 320.0]);
}

#[test]
fn gaps_dead_lines_and_promotions_leave_the_forecast_as_it_was_and_a_spike_is_clipped() {
    let (mut company, last_week) = (company(56), add_days(TODAY, -7));
    series(&mut company).history.remove(&add_days(TODAY, -3));
    series(&mut company).history.get_mut(&add_days(TODAY, -4)).unwrap().offered[48..].fill(0);
    series(&mut company).history.insert(last_week, office(100));
    assert!((325.0..345.0).contains(&totals(&company, 1)[0]), "{:?}", totals(&company, 1));
    let run = company.run_now(start(0));
    let unusual: Vec<_> = run.unusual_days(&id("que_a")).iter().map(|it| (it.date, it.interrupted)).collect();
    assert_eq!(unusual, [(add_days(TODAY, -4), true), (last_week, false)]);
    let promotion =
        ForecastAdjustment { promotion: true, ..adjustment(AdjustmentKind::Extra, 3_000, (-7, -7)) };
    for reason in [promotion, adjustment(AdjustmentKind::Exclusion, 0, (-7, -7))] {
        company.adjustments = vec![made(reason, -9)];
        assert_eq!(totals(&company, 5), [320.0; 5]);
    }
}

#[test]
fn an_adjustment_multiplies_adds_or_replaces_within_its_span() {
    let afternoon = ForecastAdjustment {
        from: start(4) + Millis(13 * 3_600_000),
        ..adjustment(AdjustmentKind::Factor, 20_000, (4, 4))
    };
    for (adjustment, expected) in [
        (afternoon, [320.0, 480.0, 64.0, 64.0]),
        (adjustment(AdjustmentKind::Extra, 600, (4, 5)), [320.0, 820.0, 164.0, 64.0]),
        (adjustment(AdjustmentKind::Total, 600, (4, 5)), [320.0, 500.0, 100.0, 64.0]),
    ] {
        let company = CompanyForecaster { adjustments: vec![made(adjustment, 0)], ..company(28) };
        assert_eq!(totals(&company, 7)[3..], expected);
    }
}

#[test]
fn a_new_queue_borrows_a_profile_for_the_clients_own_total() {
    let mut company = company(28);
    company.queues.insert(id("que_new"), QueueSeries::default());
    let total = ForecastAdjustment {
        queue_ids: vec![id("que_new")],
        handle_ms: Millis(60_000),
        ..adjustment(AdjustmentKind::Total, 160, (0, 0))
    };
    company.adjustments.push(made(total, -1));
    let days = company.days(TODAY, 2, &[id("que_new")], start(0));
    assert_eq!([35, 36].map(|nth| days[0].quarter(nth).mean.round()), [0.0, 5.0]);
    assert!(days[0].total().handle_ms.round() == 60_000.0 && days[1].queues.is_empty());
}

#[test]
fn the_rest_of_today_follows_half_of_the_miss_so_far() {
    let mut company = company(28);
    series(&mut company).history.insert(TODAY, office(15));
    let day = company.days(TODAY, 1, &[], start(0) + Millis(13 * 3_600_000 + 60_000)).remove(0);
    // 240 contacts came instead of 160.
    assert_eq!([51, 52].map(|nth| format!("{:.1}", day.quarter(nth).updated)), ["10.0", "12.4"]);
}

#[test]
fn the_track_record_judges_only_what_was_known_at_the_time() {
    let doubled = made(adjustment(AdjustmentKind::Factor, 20_000, (-3, -3)), -5);
    let company = CompanyForecaster { adjustments: vec![doubled], ..company(56) };
    let friday = add_days(TODAY, -3);
    let scores = company.accuracy(friday, friday, &SCORED_LEADS, &[]);
    let wapes =
        scores.iter().map(|it| format!("{:.1} {:.1}", it.half_hours.wape(), it.unadjusted_days.wape()));
    assert_eq!(wapes.collect::<Vec<_>>(), ["1.0 0.0", "0.0 0.0", "0.0 0.0"]);
}

#[test]
fn the_range_holds_about_four_days_of_five() {
    let (mut company, mut rng) = (company(0), Rng(7));
    let mut day = || office(70 + (0..6).map(|_| rng.index(11) as u32).sum::<u32>());
    series(&mut company).history = (1..=256).map(|age| (add_days(TODAY, -age), day())).collect();
    let score = company.accuracy(add_days(TODAY, -200), add_days(TODAY, -1), &[14], &[])[0];
    assert!((145..=175).contains(&score.in_range_count), "{score:?}");
}

#[test]
fn an_adjustment_is_made_once_and_a_client_withdraws_only_its_promotions() {
    let (mut rows, directory) = (std::collections::BTreeMap::<String, Vec<u8>>::new(), Directory::default());
    let good = adjustment(AdjustmentKind::Factor, 12_000, (0, 1));
    for (bad, why) in [
        (ForecastAdjustment { queue_ids: vec![id("que_other")], ..good.clone() }, "no queue que_other"),
        (ForecastAdjustment { reason: " ".to_owned(), ..good.clone() }, "reason"),
        (adjustment(AdjustmentKind::Factor, 0, (0, 1)), "factor_basis_points"),
        (adjustment(AdjustmentKind::Extra, 5, (-3, -2)), "is over"),
        (adjustment(AdjustmentKind::Total, 5, (0, 93)), "at most 92 days"),
    ] {
        assert!(
            Adjustments(&rows).adjust(&directory, start(0), bad).unwrap_err().to_string().contains(why),
            "{why}"
        );
    }
    let facts = Adjustments(&rows).adjust(&directory, start(0), good.clone()).unwrap();
    Adjustments::fold(&mut rows, &facts[0], start(0));
    assert_eq!(Adjustments(&rows).adjust(&directory, start(0), good), Ok(Vec::new()));
    let withdraw = |company: &str, by_client| {
        Adjustments(&rows).withdraw(&id(company), id("adj_1"), by_client, String::new())
    };
    assert!(withdraw("cmp_a", true).is_err() && withdraw("cmp_b", false).is_err());
    let facts = withdraw("cmp_a", false).unwrap();
    Adjustments::fold(&mut rows, &facts[0], start(1));
    assert_eq!(Adjustments(&rows).in_force(&id("cmp_a")).len(), 0);
}

#[test]
fn two_companies_use_the_same_adjustment_id_and_each_withdraws_its_own() {
    let (mut rows, directory) = (std::collections::BTreeMap::<String, Vec<u8>>::new(), Directory::default());
    let companies = ["cmp_a", "cmp_b"];
    for company in companies {
        let own = ForecastAdjustment {
            company_id: id(company),
            ..adjustment(AdjustmentKind::Factor, 12_000, (0, 1))
        };
        let facts = Adjustments(&rows).adjust(&directory, start(0), own).unwrap();
        Adjustments::fold(&mut rows, &facts[0], start(0));
    }
    for (company, expected) in [("cmp_a", [0, 1]), ("cmp_b", [0, 0])] {
        for fact in Adjustments(&rows).withdraw(&id(company), id("adj_1"), false, String::new()).unwrap() {
            Adjustments::fold(&mut rows, &fact, start(1));
        }
        assert_eq!(companies.map(|it| Adjustments(&rows).in_force(&id(it)).len()), expected);
        assert_eq!(Adjustments(&rows).of(&id(company)).len(), 1);
    }
}

fn staffed(volume: &[f64], work_secs: f64, deadline: Option<Millis>) -> StaffedQueue {
    let definition = ServiceLevel { threshold_ms: Millis::from_secs(20), ..ServiceLevel::DEFAULT };
    let (work_ms, open) = (vec![work_secs * 1_000.0; volume.len()], vec![true; volume.len()]);
    StaffedQueue {
        queue_id: id("que_travel"),
        volume: volume.to_vec(),
        work_ms,
        open,
        goal: ServiceGoal { basis_points: 8_000, definition },
        deadline,
    }
}

#[test]
fn queues_that_share_agents_need_fewer_than_their_sum() {
    let half = staffed(&[62.5], 210.0, None);
    let agents = |rules: StaffingRules, count: usize| {
        rules.need(&vec![half.clone(); count], 1).unwrap()[0].agent_count
    };
    let plain = StaffingRules::default();
    assert!(agents(plain, 2) == 34 && 2 * agents(plain, 1) > 34);
    assert_eq!(agents(StaffingRules { shrinkage_basis_points: 3_200, ..plain }, 2), 50);
    assert_eq!(agents(StaffingRules { occupancy_max_basis_points: 8_000, ..plain }, 2), 37);
}

#[test]
fn backlog_fills_the_valleys_before_its_deadline() {
    let calls = staffed(&[0.0, 125.0, 125.0, 5.0, 125.0], 210.0, None);
    for (deadline_minutes, expected) in [(240, [0, 0, 0, 4, 0]), (30, [0, 2, 2, 0, 0])] {
        let mail =
            staffed(&[12.0, 0.0, 0.0, 0.0, 0.0], 300.0, Some(Millis::from_secs(deadline_minutes * 60)));
        let needs = StaffingRules::default().need(&[calls.clone(), mail], 5).unwrap();
        assert_eq!(needs.iter().map(|it| it.backlog_count).collect::<Vec<_>>(), expected);
    }
}

#[test]
fn a_steady_backlog_needs_as_many_agents_before_closing_as_in_the_morning() {
    let mail = staffed(&[12.0; 40], 300.0, Some(Millis::from_secs(8 * 3_600)));
    let needs = StaffingRules::default().need(&[mail], 40).unwrap();
    assert_eq!(needs.iter().map(|it| it.agent_count).collect::<Vec<_>>(), [4; 40]);
}

#[test]
fn an_e_mail_needs_its_agent_time_whatever_the_capacity_and_a_chat_a_share_of_its_handle_time() {
    let work_secs = |channel: Channel, measured_day_count: usize| {
        let mut company = company(28);
        // Four are open at once, so each takes four times as long as an imported one.
        for day in series(&mut company).history.values_mut().rev().take(measured_day_count) {
            day.handle_ms = day.handle_ms.map(|it| 4 * it);
            day.set_overlap(Millis(400), Millis(100));
        }
        let mut queue = samples::queue("a");
        queue.plan.channel = channel;
        let channels = vec![ChannelRule { channel, capacity: 5, interrupted_by: [].into() }];
        let agent = Agent { channels, ..samples::agent("anna") };
        let days =
            [company.days(TODAY, 1, &[], start(0)).remove(0), company.actual_day(add_days(TODAY, -1), &[])];
        let staffed =
            StaffedQueue::new(&samples::company("a"), &queue, series(&mut company), &days, &[&agent]);
        [40, SLOT_COUNT + 40].map(|nth| (staffed.work_ms[nth] / 1_000.0).round())
    };
    for measured_day_count in [0, 10, 28] {
        assert_eq!(
            [Channel::Email, Channel::Task].map(|it| work_secs(it, measured_day_count)),
            [[180.0; 2]; 2]
        );
    }
    assert_eq!(work_secs(Channel::Chat, 0), [36.0; 2]);
}
