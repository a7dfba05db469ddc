//! Leave, a split shift and a meeting through a whole process, and after a restart.

use jiff::ToSpan as _;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::document;
use crate::forecast::with_history;
use crate::support::cluster::{Cluster, int, list, verify};
use crate::support::{hold, until};

const HOUR: i64 = 3_600_000;
const LEAVE: &str = "\
leave_types: [{ id: lvt_annual, name: Annual leave, days: 2, calendar_days: true }]
    leave_quotas: [{ agents_max: 1 }]
    adherence:";

#[test]
fn leave_keeps_its_balance_and_quota_and_takes_its_hours_out_of_a_split_shift() {
    let dir = TempDir::new().unwrap();
    let today = crate::support::today("UTC");
    let (cluster, file) = (with_history(&dir, today), dir.path().join("rosters.yaml"));
    std::fs::write(&file, document().replace("adherence:", LEAVE)).unwrap();
    cluster.apply(&file);
    // All days lie in one month. The later ones are in no published week, where a day without a shift would take no place.
    let day = today.first_of_month() + 1.month() + 9.days();
    let (later, week) = (day + 14.days(), format!("/v1/staff-groups/stg_all/rosters/{day}"));
    let midnight = day.to_zoned_datetime(jiff::tz::TimeZone::UTC).unwrap().timestamp().as_millisecond();
    let at = |hour: i64| (midnight + hour * HOUR).to_string();
    until("the agents", || cluster.get(&week).and_then(|it| hold(list(&it, "agents").len() == 2, &it)));

    let shifts = [("agt_anna", 8, 12), ("agt_anna", 16, 20), ("agt_ben", 11, 15)]
        .map(|(agent, from, to)| json!({"agentId": agent, "fromMs": at(from), "toMs": at(to)}));
    cluster.post(&format!("{week}/changes"), &json!({"added": shifts})).unwrap();
    let meeting = json!({
        "agentIds": ["agt_anna", "agt_ben"], "kind": "PLANNED_KIND_MEETING", "lengthMs": HOUR, "fromMs": at(0), "toMs": at(24)
    });
    let found = cluster.post(&format!("{week}/activities"), &meeting).unwrap();
    assert_eq!(
        Vec::from_iter(list(&found, "attendances").iter().map(|it| &it["fromMs"])),
        [&at(11), &at(11)]
    );
    cluster.post(&format!("{week}/publication"), &json!({})).unwrap();

    let ask = |agent: &str, body: Value| cluster.post(&format!("/v1/agents/{agent}/leave"), &body);
    let approve = |agent: &str, request: &Value, ignored: bool| {
        let path =
            format!("/v1/agents/{agent}/shift-requests/{}/decision", request["requestId"].as_str().unwrap());
        cluster.post(&path, &json!({"approved": true, "limitsIgnored": ignored}))
    };
    let evening = json!({"firstDate": day.to_string(), "partDay": {"startMinute": 960, "endMinute": 1_200}});
    approve("agt_anna", &ask("agt_anna", evening).unwrap(), false).unwrap();
    let days = json!({"firstDate": later.to_string(), "lastDate": (later + 1.day()).to_string()});
    assert!(ask("agt_anna", days.clone()).unwrap_err().contains("2 needed, 1.5 left"));
    let allowance = json!({"leaveTypeId": "lvt_annual", "yearNumber": day.year(), "dayHundredths": 300});
    cluster.post("/v1/agents/agt_anna/leave-allowances", &allowance).unwrap();
    let [anna, ben] = ["agt_anna", "agt_ben"].map(|it| ask(it, days.clone()).unwrap());
    approve("agt_anna", &anna, false).unwrap();
    let open = cluster.get("/v1/staff-groups/stg_all/shift-requests").unwrap()["requests"][0].take();
    assert_eq!(
        (&open["leaveTypeName"], int(&open, "dayHundredths"), &open["violations"][0]["rule"]),
        (&json!("Annual leave"), 200, &json!("ROSTER_RULE_LEAVE_QUOTA"))
    );
    assert!(approve("agt_ben", &ben, false).unwrap_err().contains("without room in the leave quota: 2"));
    let own = cluster.get(&format!("/v1/agents/agt_ben/leave?yearNumber={}", day.year())).unwrap();
    assert_eq!(own["fullDates"], json!([day, later, later + 1.day()].map(|it| it.to_string())));
    approve("agt_ben", &ben, true).unwrap();

    let check = |cluster: &Cluster| {
        let path = format!("/v1/staff-groups/stg_all/leave?month={}", day.strftime("%Y-%m"));
        let calendar = until("the calendar", || cluster.get(&path));
        let figures =
            |key: &str, field: &str| Vec::from_iter(list(&calendar, key).iter().map(|it| int(it, field)));
        let away = (1..).zip(figures("days", "approvedHundredths")).filter(|it| it.1 > 0);
        assert_eq!(Vec::from_iter(away), [(10, 50), (24, 200), (25, 200)]);
        assert_eq!((figures("balances", "leftHundredths"), list(&calendar, "leave").len()), (vec![50, 0], 3));
        let roster = cluster.get(&week).unwrap();
        let kinds = Vec::from_iter(list(&roster["shifts"][0], "activities").iter().map(|it| &it["kind"]));
        assert_eq!(kinds, ["PLANNED_KIND_MEETING", "PLANNED_KIND_GAP", "PLANNED_KIND_LEAVE"]);
        assert_eq!(int(&roster["agents"][0], "workMs"), 4 * HOUR);
    };
    check(&cluster);
    let cluster = cluster.restart_from_copy("workforce", "rows-0.v4.redb");
    check(&cluster);
    cluster.stop();
    verify(&dir.path().join("data"));
}
