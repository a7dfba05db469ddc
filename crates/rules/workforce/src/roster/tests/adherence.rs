use trunkline_model::facts::AdherenceRules;
use trunkline_model::facts::workforce::{ExcuseReason, WorkforceFact};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::Millis;

use super::{Centre, germany};
use crate::roster::adherence::{Actual, ActualSpan, Adherence, AgentPlan};

/// Anna's Monday, judged in two parts as a month is. `day` is `09:04 idle,11:00 out`.
fn judged(centre: &Centre, rules: &AdherenceRules, day: &str) -> Adherence {
    let (week, anna) = (centre.week(), id("agt_anna"));
    let at =
        |text: &str| week.at(0, text[..2].parse::<u16>().unwrap() * 60 + text[3..5].parse::<u16>().unwrap());
    let steps: Vec<&str> = day.split(',').collect();
    let span = |pair: &[&str]| {
        let actual = match &pair[0][6..] {
            "out" => return None,
            "idle" => Actual::Idle,
            "call" => Actual::Engaged,
            reason => Actual::Paused(reason.to_owned()),
        };
        Some(ActualSpan { from: at(pair[0]), to: at(pair[1]), actual })
    };
    let spans: Vec<ActualSpan> = steps.windows(2).filter_map(span).collect();
    let period = (week.midnight(0), week.midnight(1));
    let plan = AgentPlan {
        versions: centre.planner().rosters.versions(&anna, period.0, period.1).cloned().collect(),
        excuses: centre.planner().rosters.excuses(&anna),
    };

    let (mut sum, cut) = (Adherence::default(), week.at(0, 542));
    for part in [(period.0, cut), (cut, period.1)] {
        plan.judge(rules, &spans, period, part, &mut sum);
    }
    sum
}

/// In minutes: planned, in exceptions, excused, on queue, and planned on queue.
fn minutes(centre: &Centre, rules: &AdherenceRules, day: &str) -> [i64; 5] {
    let sum = judged(centre, rules, day);
    let exceptions: Millis = sum.exceptions.iter().map(|it| it.to.since(it.from)).sum();
    let excused: Millis = sum.exceptions.iter().map(|it| it.excused).sum();
    [sum.planned, exceptions, excused, sum.on_queue, sum.planned_on_queue].map(|it| it.0 / 60_000)
}

#[test]
fn adherence_and_conformance_count_as_in_the_manual() {
    let usual = AdherenceRules::default();
    let outside = AdherenceRules { outside_counted: true, ..AdherenceRules::default() };
    let coaching =
        AdherenceRules { training_reasons: vec!["coaching".to_owned()], ..AdherenceRules::default() };
    let morning = "09:00,13:00,11:00-11:15";
    for (case, rules, shift, day, expected) in [
        (
            "split shift",
            &usual,
            "08:00,14:00,,,,,,,10:00-12:00",
            "08:00 idle,09:50 call,10:10 out,12:05 idle,14:00 out",
            [240, 5, 0, 245, 240],
        ),
        (
            "on queue in a gap",
            &outside,
            "08:00,14:00,,,,,,,10:00-12:00",
            "08:00 idle,10:30 out,12:00 idle,14:00 out",
            [270, 30, 0, 270, 240],
        ),
        (
            "meeting",
            &coaching,
            "09:00,11:00,,,,,10:00-10:30",
            "09:00 idle,10:00 coaching,10:20 lunch,10:30 idle,11:00 out",
            [120, 10, 0, 90, 90],
        ),
        (
            "signed out for coaching",
            &usual,
            "09:00,11:00,,,,,,10:00-10:30",
            "09:00 idle,10:00 out,10:30 idle,11:00 out",
            [120, 30, 0, 90, 90],
        ),
        ("late start", &usual, "09:00,10:00", "09:10 idle,10:10 out", [60, 10, 0, 60, 60]),
        ("late start, outside counts", &outside, "09:00,10:00", "09:10 idle,10:10 out", [70, 20, 0, 60, 60]),
        (
            "long call",
            &usual,
            morning,
            "09:04 idle,10:50 call,11:06 lunch,11:21 idle,13:00 out",
            [240, 4, 0, 221, 225],
        ),
        (
            "late break without a call",
            &usual,
            morning,
            "09:04 idle,11:06 lunch,11:21 idle,13:00 out",
            [240, 16, 0, 221, 225],
        ),
        ("call past the end", &outside, "09:00,10:00", "09:00 idle,09:55 call,10:20 out", [60, 0, 0, 80, 60]),
        (
            "tolerance",
            &usual,
            "09:00,10:00",
            "09:01 idle,09:30 lunch,09:32 idle,10:00 out",
            [60, 2, 0, 57, 60],
        ),
        (
            "wrong reason",
            &coaching,
            morning,
            "09:00 idle,11:00 coaching,11:15 idle,13:00 out",
            [240, 15, 0, 225, 225],
        ),
        (
            "training",
            &coaching,
            "09:00,10:00,,09:30-10:00",
            "09:00 idle,09:30 coaching,10:00 out",
            [60, 0, 0, 30, 30],
        ),
        ("absent", &usual, morning, "09:00 out", [240, 225, 0, 0, 225]),
    ] {
        let mut centre = Centre::new(germany());
        centre.publish(&centre.week(), &format!("anna,22,{shift}"));
        assert_eq!(minutes(&centre, rules, day), expected, "{case}");
    }
}

#[test]
fn a_later_change_of_the_roster_leaves_the_past_and_an_excuse_is_counted_apart() {
    let mut centre = Centre::new(germany());
    let (week, rules, day) = (centre.week(), AdherenceRules::default(), "09:30 idle,12:00 out");
    centre.publish(&week, "anna,22,09:00,11:00");
    centre.now = week.at(0, 600);
    centre.publish(&week, "anna,22,09:30,12:00");
    assert_eq!(minutes(&centre, &rules, day), [180, 30, 0, 150, 180]);
    let excuse = |(from, to)| WorkforceFact::ExceptionExcused {
        agent_id: id("agt_anna"),
        from: week.at(0, from),
        to: week.at(0, to),
        reason: ExcuseReason::Technical,
        author: String::new(),
    };
    centre.fold([(530, 555), (550, 560)].map(excuse));
    assert_eq!(minutes(&centre, &rules, day), [180, 30, 20, 150, 180]);
}

#[test]
fn an_exception_is_named_by_its_longest_state_and_lists_its_parts() {
    let rules = AdherenceRules { training_reasons: vec!["meeting".to_owned()], ..AdherenceRules::default() };
    for (day, name, minutes) in [
        ("10:20 lunch,10:21 idle,11:00 lunch,11:15 idle,13:00 out", "OnQueue None", vec![20, 1]),
        // Each part is within the tolerance, and their sum is not.
        ("10:01 lunch,10:02 idle,11:00 lunch,11:15 idle,13:00 out", "OnQueue None", vec![1, 1]),
        ("10:04 lunch,10:10 out,10:14 idle,11:00 lunch,11:15 idle,13:00 out", "OnQueue None", vec![4, 6, 4]),
        (
            "10:00 idle,10:58 meeting,11:16 idle,13:00 out",
            r#"Activity(Break) Some(Paused("meeting"))"#,
            vec![2, 15, 1],
        ),
        ("10:00 idle,11:05 call,11:10 idle,13:00 out", "Activity(Break) Some(Idle)", vec![15]),
    ] {
        let mut centre = Centre::new(germany());
        centre.publish(&centre.week(), "anna,22,10:00,13:00,11:00-11:15");
        let [exception] = &judged(&centre, &rules, day).exceptions[..] else { panic!("{day}") };
        let longest = exception.longest().unwrap();
        assert_eq!(format!("{:?} {:?}", longest.planned, longest.actual), name, "{day}");
        assert_eq!(
            Vec::from_iter(exception.parts.iter().map(|it| it.to.since(it.from).0 / 60_000)),
            minutes,
            "{day}"
        );
    }
}
