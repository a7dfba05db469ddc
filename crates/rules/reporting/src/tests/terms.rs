use expect_test::{Expect, expect};
use proptest::prelude::*;

use super::periods::at;
use crate::definitions::Definitions;
use crate::measured::{Measured, VisitExit};
use crate::periods::Period;
use crate::responses::ResponseTime;
use crate::terms::{TermMeter, TermPart, TermState, TermValue, Verdict};
use trunkline_model::facts::{Calendar, Company, CompletionResult, DirectoryFact, OpeningSpan};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, FactRecorder, id, revision};
use trunkline_model::vocabulary::{
    Channel, CountedWhen, Millis, ResponseKind, ServiceLevel, Term, TermMetric, TermPeriod, Timestamp,
};

const HOUR: i64 = 3_600_000;
const DAY: i64 = 24 * HOUR;

/// A Wednesday at noon in Berlin.
fn now() -> Timestamp {
    at("2026-12-16T11:00:00Z")
}

/// An operator in Berlin, office hours, and a company with these terms from each instant on.
fn definitions(agreed: &[(Timestamp, Term)]) -> Definitions {
    let (mut definitions, mut pen) = (Definitions::default(), FactRecorder::default());
    let weekdays = 1..=5;
    let office = Calendar {
        calendar_id: id("cal_office"),
        name: String::new(),
        time_zone: "Europe/Berlin".to_owned(),
        open: weekdays.map(|weekday| OpeningSpan { weekday, from_minute: 480, to_minute: 1080 }).collect(),
        closed_dates: vec!["2026-12-24".to_owned()],
        open_dates: Vec::new(),
        special_days: Vec::new(),
    };
    let mut facts =
        vec![DirectoryFact::OperatorDefined(samples::operator()), DirectoryFact::CalendarDefined(office)];
    for (number, (since, term)) in (1..).zip(agreed) {
        definitions.fold(&pen.write(0, revision(number, since.0)));
        let company = Company { terms: vec![term.clone()], ..samples::company("a") };
        facts.push(DirectoryFact::CompanyDefined(company));
        facts.drain(..).for_each(|fact| definitions.fold(&pen.write(0, fact)));
    }
    definitions
}

fn meter(definitions: &Definitions) -> TermMeter {
    let mut meters = TermMeter::all(definitions, &id("cmp_a"), now()).unwrap();
    assert_eq!(meters.len(), 1);
    meters.remove(0)
}

fn measure(definitions: &Definitions, visits: &[Measured]) -> TermState {
    let mut meter = meter(definitions);
    visits.iter().for_each(|visit| meter.add(visit));
    meter.state()
}

fn visit(entered_at: Timestamp, waited_secs: i64, leaving: VisitExit) -> Measured {
    let left_at = entered_at + Millis::from_secs(waited_secs);
    let talk_ms = if leaving == VisitExit::Answered { Millis::from_secs(100) } else { Millis::ZERO };
    let (ended_at, threshold_ms) = (left_at + talk_ms, Millis::from_secs(20));
    Measured { left_at, ended_at, leaving, talk_ms, threshold_ms, ..Measured::begun(id("que_a"), entered_at) }
}

fn term(metric: TermMetric) -> Term {
    Term {
        target_basis_points: 8_000,
        target_ms: Millis::from_secs(30),
        interval_basis_points: 8_000,
        ..Term::new("agreed", metric, TermPeriod::Month)
    }
}

fn told(value: Option<TermValue>) -> String {
    value.map_or_else(|| "-".to_owned(), |it| format!("{}/{} = {}", it.numerator, it.denominator, it.value))
}

#[track_caller]
fn check(term: Term, visits: &[Measured], expected: Expect) {
    let state = measure(&definitions(&[(Timestamp(0), term)]), visits);
    let [today, so_far, previous] = [state.today, state.so_far, state.previous].map(told);
    expected
        .assert_eq(&format!("today {today}, month {so_far}, before {previous}: {}", state.verdict.as_str()));
}

#[test]
fn each_metric_is_measured_for_today_the_period_and_the_one_before() {
    let (today, yesterday) = (now() - Millis(HOUR), now() - Millis(DAY));
    let visits = [
        visit(today, 10, VisitExit::Answered),
        visit(today, 40, VisitExit::Answered),
        visit(today, 3, VisitExit::Abandoned),
        visit(today, 90, VisitExit::FlowedOut),
        visit(yesterday, 20, VisitExit::Answered),
        visit(yesterday, 21, VisitExit::Abandoned),
        visit(now() - Millis::from_secs(100), 100, VisitExit::Waiting),
        visit(at("2026-11-30T22:59:59Z"), 5, VisitExit::Answered),
        // After now, and before everything that is needed.
        visit(now() + Millis(1), 0, VisitExit::Answered),
        visit(now() - Millis(80 * DAY), 0, VisitExit::Answered),
    ];
    let rows = [
        (TermMetric::ServiceLevel, expect!["today 1/3 = 3333, month 2/5 = 4000, before 1/1 = 10000: missed"]),
        (TermMetric::IntervalsKept, expect!["today 0/1 = 0, month 0/2 = 0, before 1/1 = 10000: missed"]),
        (TermMetric::Abandonment, expect!["today 1/4 = 2500, month 2/6 = 3333, before 0/1 = 0: kept"]),
        (
            TermMetric::AverageSpeedOfAnswer,
            expect!["today 50000/2 = 25000, month 70000/3 = 23333, before 5000/1 = 5000: kept"],
        ),
        (
            TermMetric::AverageHandlingTime,
            expect!["today 200000/2 = 100000, month 300000/3 = 100000, before 100000/1 = 100000: missed"],
        ),
        (
            TermMetric::LongestWait,
            expect!["today 100000/1 = 100000, month 100000/1 = 100000, before 5000/1 = 5000: missed"],
        ),
    ];
    assert_eq!(rows.each_ref().map(|(metric, _)| *metric), TermMetric::ALL[..rows.len()]);
    for (metric, expected) in rows {
        check(term(metric), &visits, expected);
    }
    check(term(TermMetric::ServiceLevel), &[], expect!["today -, month -, before -: open"]);
}

#[test]
fn a_rounded_figure_does_not_keep_a_term_that_the_exact_one_misses() {
    let visits = |in_time: usize| {
        let waited = (0..10_000).map(|nth| if nth < in_time { 1 } else { 60 });
        waited.map(|secs| visit(now(), secs, VisitExit::Answered)).collect::<Vec<_>>()
    };
    let agreed = Term { target_basis_points: 9_999, ..term(TermMetric::ServiceLevel) };
    check(
        agreed.clone(),
        &visits(9_998),
        expect!["today 9998/10000 = 9998, month 9998/10000 = 9998, before -: missed"],
    );
    check(
        agreed,
        &visits(9_999),
        expect!["today 9999/10000 = 9999, month 9999/10000 = 9999, before -: kept"],
    );
    let thirds: Vec<_> = [1, 1, 60].map(|secs| visit(now(), secs, VisitExit::Answered)).to_vec();
    let agreed = Term { target_basis_points: 6_667, ..term(TermMetric::ServiceLevel) };
    check(agreed, &thirds, expect!["today 2/3 = 6667, month 2/3 = 6667, before -: missed"]);
}

#[test]
fn a_visit_counts_only_in_its_queues_within_the_hours_and_when_the_contract_says() {
    let saturday = at("2026-12-12T11:00:00Z");
    let visits = [
        visit(now() - Millis(HOUR), 1, VisitExit::Answered),
        visit(saturday, 1, VisitExit::Answered),
        // 17:59:30 and 18:00 in Berlin.
        visit(at("2026-12-14T16:59:30Z"), 60, VisitExit::Answered),
        visit(at("2026-12-14T17:00:00Z"), 60, VisitExit::Answered),
    ];
    let office = Term { calendar_id: Some(id("cal_office")), ..term(TermMetric::ServiceLevel) };
    check(office, &visits, expect!["today 1/1 = 10000, month 1/2 = 5000, before -: missed"]);
    let nowhere = Term { calendar_id: Some(id("cal_gone")), ..term(TermMetric::ServiceLevel) };
    check(nowhere, &visits, expect!["today -, month -, before -: open"]);
    let elsewhere = Term { queues: vec![id("que_b")], ..term(TermMetric::ServiceLevel) };
    check(elsewhere, &visits, expect!["today -, month -, before -: open"]);
    // Comes at 23:59:50 of the last of November, is answered at 00:00:15 and ends at 00:01:55.
    let midnight = [visit(at("2026-11-30T22:59:50Z"), 25, VisitExit::Answered)];
    for (counted_when, expected) in [
        (CountedWhen::Entered, expect!["today -, month -, before 0/1 = 0: open"]),
        (CountedWhen::Left, expect!["today -, month 0/1 = 0, before -: missed"]),
        (CountedWhen::Ended, expect!["today -, month 0/1 = 0, before -: missed"]),
    ] {
        check(Term { counted_when, ..term(TermMetric::ServiceLevel) }, &midnight, expected);
    }
}

#[test]
fn a_new_version_judges_what_comes_after_it() {
    let since = now() - Millis(DAY);
    let strict = ServiceLevel { threshold_ms: Millis::from_secs(10), ..ServiceLevel::DEFAULT };
    let old = term(TermMetric::ServiceLevel);
    let new = Term { service_level: strict, target_basis_points: 9_000, ..old.clone() };
    let visits = [
        visit(since - Millis(1), 15, VisitExit::Answered),
        visit(since, 15, VisitExit::Answered),
        visit(since, 5, VisitExit::Answered),
    ];
    let state = measure(&definitions(&[(Timestamp(5), old.clone()), (since, new)]), &visits);
    assert_eq!((state.version.number, state.version.since, state.threshold_ms.0), (2, since, 10_000));
    assert_eq!(told(state.so_far), "2/3 = 6667");
    // A waiting time is no share: only the new metric counts.
    let other = definitions(&[(Timestamp(5), old), (since, term(TermMetric::AverageSpeedOfAnswer))]);
    assert_eq!(told(measure(&other, &visits).so_far), "20000/2 = 10000");
}

#[test]
fn the_end_of_the_period_is_foreseen_from_fourteen_days_of_calls() {
    let days = |count: i64| {
        let calls = (1..=count).flat_map(|day| (0..10).map(move |nth| (day, nth)));
        let waited = |nth: i64, day: i64| if nth < 8 + day % 2 { 5 } else { 60 };
        calls
            .map(|(day, nth)| visit(now() - Millis(day * DAY), waited(nth, day), VisitExit::Answered))
            .collect::<Vec<_>>()
    };
    let service_level = definitions(&[(Timestamp(0), term(TermMetric::ServiceLevel))]);
    assert_eq!(measure(&service_level, &days(13)).expected, None);
    let expected = measure(&service_level, &days(28)).expected.unwrap();
    assert!((8_450..8_550).contains(&expected.middle), "{expected:?}");
    assert!(expected.low < expected.middle && expected.middle < expected.high, "{expected:?}");
    let longest = definitions(&[(Timestamp(0), term(TermMetric::LongestWait))]);
    assert_eq!(measure(&longest, &days(28)).expected, None);
}

#[test]
fn a_daily_term_is_judged_on_every_day_by_the_target_of_that_day() {
    let daily = Term { period: TermPeriod::Day, ..term(TermMetric::AverageSpeedOfAnswer) };
    let lenient = Term { target_ms: Millis::from_secs(60), ..daily.clone() };
    let definitions = definitions(&[(Timestamp(0), daily), (now() - Millis(2 * DAY), lenient)]);
    let waits = [(20, 90), (5, 40), (4, 30), (1, 40), (0, 5)];
    let visits =
        waits.map(|(days_ago, secs)| visit(now() - Millis(days_ago * DAY), secs, VisitExit::Answered));
    let state = measure(&definitions, &visits);
    let judged: Vec<_> =
        state.periods.iter().map(|it| (it.period.name.as_str(), it.verdict.as_str())).collect();
    let expected =
        [("2026-12-11", "missed"), ("2026-12-12", "kept"), ("2026-12-15", "kept"), ("2026-12-16", "kept")];
    assert_eq!(judged, expected);
    assert_eq!(
        (state.verdict, state.period_count, state.previous_verdict),
        (Verdict::Missed, 16, Verdict::Kept)
    );
    assert_eq!((told(state.overall), state.days.len()), ("115000/4 = 28750".to_owned(), 4));
}

#[test]
fn a_past_period_has_its_own_verdict_however_long_it_is() {
    let definitions = definitions(&[(Timestamp(0), term(TermMetric::ServiceLevel))]);
    let visits = [("2026-02-10", 60), ("2026-10-05", 1), ("2026-10-06", 1), ("2026-12-01", 60)]
        .map(|(day, secs)| visit(at(&format!("{day}T10:00:00Z")), secs, VisitExit::Answered));
    let verdicts = ["2026-10", "2026-11", "2026-01..2026-10"].map(|text| {
        let period = Period::parse(text, "Europe/Berlin", now()).unwrap();
        let mut meters =
            TermMeter::judging(&definitions, &id("cmp_a"), &period, period.to - Millis(1)).unwrap();
        visits.iter().for_each(|visit| meters[0].add(visit));
        let state = meters[0].state();
        (state.verdict, state.period_count)
    });
    assert_eq!(verdicts, [(Verdict::Kept, 1), (Verdict::Open, 1), (Verdict::Missed, 10)]);
}

#[test]
fn short_abandons_are_counted_beside_a_term_and_are_in_none_of_its_parts() {
    let service_level = ServiceLevel { short_ms: Millis::from_secs(5), ..ServiceLevel::DEFAULT };
    let definitions = definitions(&[(Timestamp(0), Term { service_level, ..term(TermMetric::Abandonment) })]);
    let visits = [(4, VisitExit::Abandoned), (5, VisitExit::Abandoned), (1, VisitExit::Answered)]
        .map(|(secs, leaving)| visit(now() - Millis(HOUR), secs, leaving));
    let state = measure(&definitions, &visits);
    assert_eq!((told(state.so_far), state.short_abandon_count), ("1/2 = 5000".to_owned(), 1));
    let (mut meter, ever) = (meter(&definitions), Timestamp(0)..now());
    let parts = TermPart::NAMES.map(|(_, part)| visits.each_ref().map(|it| meter.counts(it, &ever, part)));
    assert_eq!(
        parts,
        [[false, true, false], [false, true, true], [false, true, false], [true, false, false]]
    );
}

/// An e-mail with response times, each as its kind, its minutes and whether it was answered.
fn mail(from: Timestamp, times: &[(ResponseKind, i64, bool)]) -> Measured {
    let time = |&(kind, minutes, answered): &(ResponseKind, i64, bool)| ResponseTime {
        kind,
        from,
        to: from + Millis::from_secs(minutes * 60),
        answered,
        closed: None,
        agent_id: None,
    };
    Measured {
        channel: Channel::Email,
        responses: times.iter().map(time).collect(),
        ..visit(from, 0, VisitExit::Answered)
    }
}

fn within_an_hour(metric: TermMetric) -> Term {
    Term {
        service_level: ServiceLevel { threshold_ms: Millis(HOUR), ..ServiceLevel::DEFAULT },
        ..term(metric)
    }
}

#[test]
fn an_unanswered_wait_is_missed_once_it_is_longer_than_the_threshold() {
    use ResponseKind::{First, Next, Resolution};
    let today = now() - Millis(3 * HOUR);
    let visits = [
        mail(
            today,
            &[
                (First, 60, true),
                (Next, 10, true),
                (Next, 70, true),
                (Next, 5, false),
                (Resolution, 150, true),
            ],
        ),
        mail(today, &[(First, 61, false), (Resolution, 61, false)]),
        mail(today, &[(First, 59, false), (Resolution, 59, false)]),
        visit(today, 1, VisitExit::Answered),
    ];
    for (metric, expected) in [
        (TermMetric::FirstResponseInTime, "1/2 = 5000"),
        (TermMetric::NextResponseInTime, "1/2 = 5000"),
        (TermMetric::ResolutionInTime, "0/2 = 0"),
        (TermMetric::AverageFirstResponseTime, "3600000/1 = 3600000"),
        (TermMetric::AverageNextResponseTime, "4800000/2 = 2400000"),
        (TermMetric::AverageResolutionTime, "9000000/1 = 9000000"),
        (TermMetric::DigitalShare, "3/4 = 7500"),
    ] {
        let state = measure(&definitions(&[(Timestamp(0), within_an_hour(metric))]), &visits);
        assert_eq!((told(state.so_far).as_str(), state.verdict), (expected, Verdict::Missed), "{metric:?}");
    }
}

#[test]
fn a_wait_closed_unanswered_is_missed_however_short_and_an_excused_one_never_counts() {
    use ResponseKind::{First, Next, Resolution};
    let closed = |result, times: &[(ResponseKind, i64, bool)]| {
        let mut visit = mail(now() - Millis(3 * HOUR), times);
        visit.responses.iter_mut().filter(|it| !it.answered).for_each(|it| it.closed = Some(result));
        visit
    };
    let visits = [
        closed(CompletionResult::Unanswered, &[(First, 1, false), (Resolution, 1, false)]),
        closed(CompletionResult::Unanswered, &[(First, 2, true), (Next, 1, false), (Resolution, 3, false)]),
        closed(
            CompletionResult::NoAnswerNeeded,
            &[(First, 4, true), (Next, 90, false), (Resolution, 50, true)],
        ),
    ];
    for (metric, expected) in [
        (TermMetric::FirstResponseInTime, "2/3 = 6667"),
        (TermMetric::NextResponseInTime, "0/1 = 0"),
        (TermMetric::ResolutionInTime, "1/3 = 3333"),
        (TermMetric::AverageFirstResponseTime, "360000/2 = 180000"),
    ] {
        let state = measure(&definitions(&[(Timestamp(0), within_an_hour(metric))]), &visits);
        assert_eq!(told(state.so_far), expected, "{metric:?}");
    }
}

#[test]
fn a_response_clock_stands_still_outside_the_hours_of_its_term() {
    // From Saturday noon to Monday at 08:40 and 09:20; the office opens at 08:00.
    let saturday = at("2026-12-12T11:00:00Z");
    let visits =
        [44 * 60 + 40, 45 * 60 + 20].map(|minutes| mail(saturday, &[(ResponseKind::First, minutes, true)]));
    for (metric, expected) in [
        (TermMetric::FirstResponseInTime, "1/2 = 5000"),
        (TermMetric::AverageFirstResponseTime, "7200000/2 = 3600000"),
    ] {
        let term = Term { calendar_id: Some(id("cal_office")), ..within_an_hour(metric) };
        assert_eq!(told(measure(&definitions(&[(Timestamp(0), term)]), &visits).so_far), expected);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn the_order_of_visits_and_how_they_are_shared_out_change_nothing(
        visits in prop::collection::vec(
            (0..40 * DAY, 0..90_i64, prop::sample::select(vec![VisitExit::Answered, VisitExit::Abandoned, VisitExit::CalledBack])),
            0..80,
        ),
        metric in prop::sample::select(TermMetric::ALL.to_vec()),
        cut in 0..80_usize,
    ) {
        let visits: Vec<Measured> =
            visits.into_iter().map(|(ago, secs, leaving)| visit(now() - Millis(ago), secs, leaving)).collect();
        let definitions = definitions(&[(Timestamp(0), term(metric)), (now() - Millis(DAY), Term {
            interval_basis_points: 5_000,
            ..term(metric)
        })]);
        let whole = measure(&definitions, &visits);
        let backwards: Vec<Measured> = visits.iter().rev().cloned().collect();
        prop_assert_eq!(&measure(&definitions, &backwards), &whole);
        let (mut one, mut other) = (meter(&definitions), meter(&definitions));
        let (first, second) = visits.split_at(cut.min(visits.len()));
        first.iter().for_each(|visit| one.add(visit));
        second.iter().for_each(|visit| other.add(visit));
        other.merge(&one);
        prop_assert_eq!(other.state(), whole);
    }
}
