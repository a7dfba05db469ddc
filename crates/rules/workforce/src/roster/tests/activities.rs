//! Meetings and coaching.

use trunkline_model::facts::workforce::PlannedKind;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::Millis;

use super::{APPROVED, Centre, germany};
use crate::roster::week::local;
use crate::roster::{ActivityRequest, Overtime, Rejection, RequestId};

/// Plans an hour on Monday for Anna, Ben and Cleo. Three agents are needed, and `spare` says how many fewer in some hours.
fn plan(
    rows: &str,
    hours: (u16, u16),
    one_at_a_time: bool,
    spare: &[(usize, u32)],
) -> (Centre, Result<String, Rejection>) {
    let mut centre = Centre::new(germany());
    let (week, mut counts) = (centre.week(), vec![3; 668]);
    centre.publish(&week, rows);
    spare.iter().for_each(|(hour, count)| counts[4 * hour..4 * hour + 4].fill(3 - count));
    let request = ActivityRequest {
        agent_ids: ["agt_anna", "agt_ben", "agt_cleo"].map(id).into(),
        kind: if one_at_a_time { PlannedKind::Coaching } else { PlannedKind::Meeting },
        length: Millis::from_secs(3_600),
        window: (week.at(0, hours.0 * 60), week.at(0, hours.1 * 60)),
        one_at_a_time,
    };
    let planned = centre.planner().plan_activity(&week, &centre.need(&week, &counts), &request, "");
    let times = planned.map(|(fact, found)| {
        centre.fold([fact]);
        Vec::from_iter(
            found
                .iter()
                .map(|it| format!("{} {}", it.agent_id, local(&week.zone, it.from).strftime("%H:%M"))),
        )
        .join(" ")
    });
    (centre, times.map(|it| it.replace("agt_", "")))
}

#[test]
fn an_activity_goes_to_most_agents_and_then_to_the_time_that_the_cover_can_spare() {
    let equal = "anna,22,08:00,14:00|ben,22,08:00,14:00|cleo,22,08:00,14:00";
    let apart = "anna,22,08:00,12:00|ben,22,10:00,14:00,10:30-10:45|cleo,22,14:00,18:00";
    let tight = "anna,22,08:00,11:00|ben,22,08:00,10:00|cleo,22,08:00,09:00";
    for (rows, hours, one_at_a_time, spare, expected) in [
        (equal, (0, 24), false, &[(9, 1), (12, 2)][..], "anna 12:00 ben 12:00 cleo 12:00"),
        (equal, (9, 10), false, &[(12, 2)], "anna 09:00 ben 09:00 cleo 09:00"),
        (apart, (0, 24), false, &[(8, 3)], "anna 10:45 ben 10:45"),
        (equal, (0, 24), true, &[(9, 1), (11, 1), (12, 2)], "ben 09:00 cleo 11:00 anna 12:00"),
        (tight, (0, 24), true, &[(8, 3)], "cleo 08:00 ben 09:00 anna 10:00"),
        (equal, (8, 10), true, &[], "anna 08:00 ben 09:00"),
        (
            equal,
            (14, 18),
            false,
            &[],
            "none of these agents is on queue for that long in the coming part of that time",
        ),
        (
            equal,
            (9, 9),
            false,
            &[],
            "the activity is longer than the time from its earliest start to its latest end",
        ),
    ] {
        assert_eq!(plan(rows, hours, one_at_a_time, spare).1.unwrap_or_else(|it| it.to_string()), expected);
    }
}

#[test]
fn the_solver_keeps_a_shift_with_coaching_and_a_swap_does_not_hand_it_on() {
    let (mut centre, times) = plan("anna,22,08:00,14:00|ben,23,08:00,14:00", (9, 10), true, &[]);
    let (week, anna, cleo) = (centre.week(), id("agt_anna"), id("agt_cleo"));
    assert_eq!(
        (times.unwrap().as_str(), centre.texts(&week, "anna", false)),
        ("anna 09:00", vec!["08:00-14:00".to_owned()])
    );
    centre.solve(&week, Overtime::Avoided, |_| 0);
    assert_eq!(centre.texts(&week, "anna", true)[0], "08:00-14:00 Coaching 09:00-10:00");

    centre.publish(&week, "anna,22,08:00,14:00,,,,,11:00-11:30,09:00-10:00");
    let request = RequestId::Swap(id("swp_one"));
    centre.fold(
        centre.planner().request_swap(id("swp_one"), (&anna, week.at(0, 480)), (&cleo, None), "").unwrap(),
    );
    centre.fold(centre.planner().answer(&cleo, &request, true, "").unwrap());
    centre.decide("anna", &request, APPROVED).unwrap();
    assert_eq!(centre.texts(&week, "cleo", false), ["08:00-14:00 Meeting 11:00-11:30"]);
}
