//! Leave types, balances and quotas.

use jiff::civil::date;
use trunkline_model::facts::{DirectoryFact, LeaveQuota, LeaveType};
use trunkline_model::kernel::Decider as _;
use trunkline_model::samples::{id, revision};
use trunkline_model::vocabulary::Timestamp;

use super::{APPROVED, Centre, RECORDED, agent, definitions, germany};
use crate::roster::{LeaveLimits, LeaveOrigin, Verdict};

const AGENT: LeaveOrigin = LeaveOrigin::Agent;
/// 1 January 2027.
const DEFINED_AT: i64 = 1_798_761_600_000;

fn leave_type(name: &str, day_count: Option<u16>) -> LeaveType {
    LeaveType {
        leave_type_id: id(&format!("lvt_{name}")),
        name: name.to_owned(),
        day_count,
        calendar_days: false,
        carried_day_count_max: 0,
        planners_only: false,
        outside_quota: false,
    }
}

fn facts(annual_day_count: u16, quotas: &[LeaveQuota]) -> Vec<DirectoryFact> {
    let mut facts =
        definitions(vec![germany()], Vec::new(), vec![agent("anna", 40), agent("ben", 40), agent("cleo", 0)]);
    let DirectoryFact::OperatorDefined(operator) = &mut facts[1] else { unreachable!() };
    operator.rostering.leave_quotas = quotas.to_vec();
    operator.rostering.leave_types = vec![
        LeaveType { planners_only: true, outside_quota: true, ..leave_type("parental", None) },
        LeaveType { carried_day_count_max: 3, ..leave_type("annual", Some(annual_day_count)) },
        LeaveType { calendar_days: true, ..leave_type("russian", Some(28)) },
    ];
    facts[0] = revision(1, DEFINED_AT);
    facts
}

/// Annual leave has ten days, of which three are carried over.
fn centre(quotas: &[LeaveQuota]) -> Centre {
    Centre::of(&facts(10, quotas))
}

/// Allowance, carried, approved, requested and left, in days.
fn balance(centre: &Centre, name: &str, leave_type: &str, year: i16) -> [f64; 5] {
    let all = centre.planner().leave_balances(&id(&format!("agt_{name}")), year);
    let it = all.iter().find(|it| it.leave_type_id.as_str().ends_with(leave_type)).unwrap();
    [it.allowance, it.carried, it.approved, it.requested, it.left()].map(|it| f64::from(it) / 100.0)
}

fn refusal(centre: &mut Centre, text: &str, origin: LeaveOrigin) -> String {
    centre.add_leave(text, origin).unwrap_err().to_string().replace("the leave exceeds a limit: ", "")
}

#[test]
fn leave_counts_the_days_on_which_the_agent_would_work() {
    for (name, pattern, published, text, expected) in [
        ("anna", "any", "", "2027-03-19 2027-03-23 annual", 3.0),
        ("anna", "any", "", "2027-03-19 2027-03-23 russian", 5.0),
        ("cleo", "any", "", "2027-03-19 2027-03-23 annual", 3.0),
        ("anna", "off off 8-16 8-16 off 8-16 off", "", "2027-03-22 2027-03-28 annual", 3.0),
        ("cleo", "any", "cleo,22,08:00,12:00|cleo,27,22:00,04:00", "2027-03-23 2027-03-28 annual", 1.0),
        ("anna", "any", "", "2027-03-23 08:00-10:00 russian", 0.25),
        ("cleo", "any", "", "2027-03-27 06:00-22:00 annual", 1.0),
    ] {
        let mut centre = centre(&[]);
        centre.set_pattern(name, "2027-03-01", pattern);
        if !published.is_empty() {
            centre.publish(&centre.week(), published);
        }
        let (request, leave_type) =
            (centre.add_leave(&format!("{name} {text}"), AGENT).unwrap(), text.rsplit(' ').next().unwrap());
        assert_eq!(balance(&centre, name, leave_type, 2027)[2..4], [0.0, expected], "{text}");
        centre.decide(name, &request, APPROVED).unwrap();
        assert_eq!(balance(&centre, name, leave_type, 2027)[2..4], [expected, 0.0], "{text}");
    }
}

#[test]
fn leave_that_was_planned_around_still_counts_and_sickness_or_a_cancellation_gives_it_back() {
    let mut centre = centre(&[]);
    let request = centre.add_leave("anna 2027-03-22 2027-03-28 annual", RECORDED).unwrap();
    centre.publish(&centre.week(), "ben,22,08:00,12:00");
    let approved = |centre: &Centre| balance(centre, "anna", "annual", 2027)[2..3].to_vec();
    assert_eq!(approved(&centre), [5.0]);
    centre.add_leave("anna 2027-03-25 2027-03-29 annual", RECORDED).unwrap();
    assert_eq!(approved(&centre), [6.0]);
    let sickness = centre.record_absence("anna", [23, 24]);
    assert_eq!(approved(&centre), [4.0]);
    centre.decide("anna", &sickness, Verdict::Declined).unwrap();
    centre.decide("anna", &request, Verdict::Declined).unwrap();
    assert_eq!(approved(&centre), [3.0]);
}

#[test]
fn the_balance_limits_requests_and_only_a_planner_exceeds_it() {
    let mut centre = centre(&[]);
    // A request without a type has the first that agents can ask for.
    assert_eq!(
        refusal(&mut centre, "anna 2027-04-01 2028-02-29", AGENT),
        "days of leave for 2027: 197 needed, 10 left"
    );
    assert_eq!(
        refusal(&mut centre, "anna 2027-04-01 2027-04-01 parental", AGENT),
        "only a planner records leave of this type"
    );
    assert_eq!(
        refusal(&mut centre, "anna 2027-04-01 2027-04-01 none", AGENT),
        "there is no leave type lvt_none"
    );
    let first = centre.add_leave("anna 2027-04-05 2027-04-15", AGENT).unwrap();
    centre.add_leave("anna 2027-04-19 08:00-12:00", AGENT).unwrap();
    assert_eq!(
        refusal(&mut centre, "anna 2027-04-20 2027-04-20", AGENT),
        "days of leave for 2027: 1 needed, 0.5 left"
    );

    centre.add_leave("anna 2027-05-03 2027-05-04 annual", RECORDED).unwrap();
    assert!(centre.decide("anna", &first, APPROVED).unwrap_err().to_string().ends_with("9 needed, 8 left"));
    centre.decide("anna", &first, Verdict::Approved(LeaveLimits::Ignored)).unwrap();
    assert_eq!(balance(&centre, "anna", "annual", 2027), [10.0, 0.0, 11.0, 0.5, -1.0]);
    assert_eq!(
        refusal(&mut centre, "anna 2027-06-01 2027-06-01 annual", RECORDED),
        "days of leave for 2027: 1 needed, -1 left"
    );
    // A weekend takes nothing from the overdrawn balance, and nor does sickness.
    centre.add_leave("anna 2027-06-05 2027-06-06", AGENT).unwrap();
    centre.add_leave("anna 2027-06-07 2027-07-30", RECORDED).unwrap();
    assert_eq!(balance(&centre, "anna", "annual", 2028), [10.0, 0.0, 0.0, 0.0, 10.0]);
}

#[test]
fn a_year_carries_days_over_that_later_leave_can_rely_on() {
    let mut centre = centre(&[]);
    assert_eq!([2027, 2028].map(|year| balance(&centre, "anna", "annual", year)[1]).as_slice(), [0.0, 3.0]);
    assert_eq!(centre.planner().leave_balances(&id("agt_anna"), 2026), []);
    centre.add_leave("anna 2027-12-27 2028-01-18 annual", RECORDED).unwrap();
    assert_eq!(balance(&centre, "anna", "annual", 2027), [10.0, 0.0, 5.0, 0.0, 5.0]);
    assert_eq!(balance(&centre, "anna", "annual", 2028), [10.0, 3.0, 12.0, 0.0, 1.0]);
    centre.add_leave("anna 2027-04-05 2027-04-07", AGENT).unwrap();
    assert_eq!(
        refusal(&mut centre, "anna 2027-04-08 2027-04-08", AGENT),
        "days of leave for 2028: 1 needed, 0 left"
    );

    // 1 February 2028.
    centre.now = Timestamp(1_832_976_000_000);
    [revision(2, centre.now.0), facts(20, &[]).remove(1)].iter().for_each(|it| centre.directory.evolve(it));
    assert_eq!([2027, 2028].map(|year| balance(&centre, "anna", "annual", year)[0]).as_slice(), [10.0, 20.0]);
}

#[test]
fn an_own_allowance_is_for_one_year_or_also_for_later_ones() {
    let mut centre = centre(&[]);
    let set = |centre: &Centre, leave_type: &str, year, days, recurring| {
        centre.planner().set_allowance((id("agt_anna"), id(leave_type)), year, days, recurring, String::new())
    };
    for (year, days, recurring, expected) in [
        (2028, Some(1_250), false, [10.0, 12.5, 10.0]),
        (2027, Some(600), true, [6.0, 6.0, 6.0]),
        (2028, None, false, [6.0, 10.0, 6.0]),
        (2027, Some(0), false, [0.0, 10.0, 6.0]),
    ] {
        centre.fold([set(&centre, "lvt_annual", year, days, recurring).unwrap()]);
        assert_eq!(
            [2027, 2028, 2029].map(|year| balance(&centre, "anna", "annual", year)[0]).as_slice(),
            expected
        );
    }
    for (leave_type, year, days, expected) in [
        ("lvt_parental", 2027, 100, "this leave type has no allowance in that year"),
        ("lvt_annual", 27, 100, "27 is not in the years 2000 to 2199"),
        ("lvt_annual", 2027, 36_601, "an allowance has at most 366 days"),
    ] {
        assert_eq!(set(&centre, leave_type, year, Some(days), false).unwrap_err().to_string(), expected);
    }
}

#[test]
fn a_full_day_takes_requests_and_approves_none_until_there_is_room() {
    let easter = ["2027-03-26", "2027-03-29"].map(str::to_owned);
    let mut centre = centre(&[
        LeaveQuota { agent_count_max: 1, ..LeaveQuota::default() },
        LeaveQuota { agent_count_max: 3, weekdays: vec![6, 7], ..LeaveQuota::default() },
        LeaveQuota { first_date: easter[0].clone(), last_date: easter[1].clone(), ..LeaveQuota::default() },
        LeaveQuota { agent_count_max: 9, staff_group_ids: vec![id("stg_other")], ..LeaveQuota::default() },
    ]);
    let day = |centre: &Centre, day| {
        let it = centre.planner().leave_day(&id("stg_travel"), date(2027, 3, day));
        (it.quota, it.approved, it.requested)
    };
    let full = |centre: &Centre, name| {
        Vec::from_iter(centre.planner().full_dates(&id(name), date(2027, 1, 1)).iter().map(|it| it.day()))
    };
    let [anna, ben] = ["anna 2027-03-19 2027-03-22", "ben 2027-03-20 2027-03-23"]
        .map(|it| centre.add_leave(it, AGENT).unwrap());
    centre.decide("anna", &anna, APPROVED).unwrap();
    assert_eq!(
        [21, 22, 23, 27].map(|it| day(&centre, it)),
        [(Some(3), 100, 100), (Some(1), 100, 100), (Some(1), 0, 100), (Some(0), 0, 0)]
    );
    assert_eq!(
        (full(&centre, "agt_anna"), full(&centre, "agt_ben")),
        (vec![26, 27, 28, 29], vec![19, 22, 26, 27, 28, 29])
    );
    let refused = centre.decide("ben", &ben, APPROVED).unwrap_err().to_string();
    assert!(
        refused.ends_with("days without room in the leave quota: 1, the first on 2027-03-22"),
        "{refused}"
    );
    centre.decide("anna", &anna, Verdict::Declined).unwrap();
    centre.decide("ben", &ben, APPROVED).unwrap();

    // Two halves fill a day. Neither sickness nor a type outside the quota is limited, and only sickness counts.
    for text in [
        "anna 2027-03-24 08:00-12:00 annual",
        "ben 2027-03-24 12:00-16:00 annual",
        "cleo 2027-03-23 2027-03-23",
    ] {
        centre.add_leave(text, RECORDED).unwrap();
    }
    assert!(
        refusal(&mut centre, "cleo 2027-03-24 08:00-09:00 annual", RECORDED).starts_with("days without room")
    );
    centre.add_leave("cleo 2027-03-24 2027-03-29 parental", RECORDED).unwrap();
    assert_eq!([23, 24, 26].map(|it| day(&centre, it).1), [200, 100, 0]);
    centre.set_pattern("anna", "2027-03-22", "any any any any off off off");
    assert_eq!(full(&centre, "agt_anna"), [22, 23, 24, 29]);
}

#[test]
fn requested_days_that_the_planner_leaves_free_count_as_far_as_the_week_lacks_hours() {
    for (worked, days) in
        [(&[][..], 5.0), (&[27, 28], 3.0), (&[22, 27, 28], 3.0), (&[22, 23, 24, 27, 28], 3.0)]
    {
        let mut centre = centre(&[]);
        let (week, request) = (centre.week(), centre.add_leave("anna 2027-03-22 2027-03-26", AGENT).unwrap());
        centre.publish(
            &week,
            &worked
                .iter()
                .fold("ben,22,08:00,12:00".to_owned(), |rows, day| format!("{rows}|anna,{day},08:00,16:30")),
        );
        assert_eq!(balance(&centre, "anna", "annual", 2027)[2..4], [0.0, days], "{worked:?}");
        centre.decide("anna", &request, APPROVED).unwrap();
        assert_eq!(balance(&centre, "anna", "annual", 2027)[2..4], [days, 0.0], "{worked:?}");
        let hours = centre.planner().hours(&week, &id("agt_anna"), false);
        assert_eq!(hours.work + hours.leave, hours.contract);
    }
}

#[test]
fn a_time_counts_for_one_absence_only() {
    for (before, request, after, days) in [
        ("2027-03-24 2027-03-24", "2027-03-22 2027-03-26", "", 4.0),
        ("2027-03-22 08:00-14:00 annual", "2027-03-22 14:00-20:00", "", 1.0),
        ("2027-03-22 08:00-12:00 annual", "2027-03-22 2027-03-23", "", 2.0),
        ("", "2027-03-22 12:00-16:00", "2027-03-22 10:00-14:00", 0.25),
        ("", "2027-03-27 12:00-16:00", "", 0.0),
    ] {
        let mut centre = centre(&[]);
        centre.set_pattern("anna", "2027-03-22", "any any any any any off off");
        let record = |centre: &mut Centre, text: &str| {
            (!text.is_empty()).then(|| centre.add_leave(&format!("anna {text}"), RECORDED).unwrap())
        };
        record(&mut centre, before);
        let request_id = centre.add_leave(&format!("anna {request}"), AGENT).unwrap();
        centre.decide("anna", &request_id, APPROVED).unwrap();
        record(&mut centre, after);
        assert_eq!(balance(&centre, "anna", "annual", 2027)[2..3], [days], "{request}");
    }
}

#[test]
fn leave_on_a_free_day_of_a_published_week_takes_no_place() {
    let mut centre = centre(&[LeaveQuota { agent_count_max: 1, ..LeaveQuota::default() }]);
    centre.publish(&centre.week(), "ben,27,08:00,12:00|cleo,27,08:00,12:00");
    for name in ["anna", "ben"] {
        centre.add_leave(&format!("{name} 2027-03-27 2027-03-27 annual"), RECORDED).unwrap();
    }
    assert!(
        refusal(&mut centre, "cleo 2027-03-27 2027-03-27 annual", RECORDED).starts_with("days without room")
    );
}

#[test]
fn a_whole_day_needs_only_the_rest_of_a_day_whose_morning_is_taken() {
    let mut centre = Centre::of(&facts(1, &[]));
    centre.add_leave("anna 2027-03-23 08:00-12:00 annual", RECORDED).unwrap();

    assert_eq!(
        refusal(&mut centre, "anna 2027-03-23 2027-03-24 annual", AGENT),
        "days of leave for 2027: 1.5 needed, 0.5 left"
    );
    let request = centre.add_leave("anna 2027-03-23 2027-03-23 annual", AGENT).unwrap();
    centre.decide("anna", &request, APPROVED).unwrap();
    assert_eq!(balance(&centre, "anna", "annual", 2027), [1.0, 0.0, 1.0, 0.0, 0.0]);
}
