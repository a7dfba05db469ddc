//! The hiring plan of a running cluster.

use super::intervals::{file, report};
use super::*;

#[test]
fn a_hiring_plan_sums_the_need_of_the_rosters_and_prices_it_by_the_contract() {
    let (dir, today) = (TempDir::new().unwrap(), crate::support::today("UTC"));
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    cluster.apply_text(dir.path(), DOCUMENT);
    let (plan, price) = ("/v1/staff-groups/stg_all:planHiring", "/v1/staff-groups/stg_all:priceHiring");
    let body =
        json!({ "assumptions": { "monthCount": 3, "shrinkageBasisPoints": 2_500, "trainingDayCount": 14 } });
    let answer = |path: &str, key, body: &Value| ask(cluster.http(), "POST", path, key, Some(body)).unwrap();
    let history = file("HISTORY", &report("Alpha", today, 1..=28, |_| 40));
    until("the company", || cluster.post("/v1/companies/cmp_alpha/forecast/imports", &history));

    let priced = until("the history", || cluster.post(price, &body))["plan"].clone();

    let last = &list(&priced, "months")[2];
    let first: jiff::civil::Date = format!("{}-01", last["month"].as_str().unwrap()).parse().unwrap();
    let day_count = i64::from(first.days_in_month());
    let need =
        cluster.get(&format!("/v1/staff-groups/stg_all/need?date={first}&day_count={day_count}")).unwrap();
    assert_eq!(int(last, "neededMs"), list(&need, "days").iter().map(|it| int(it, "neededMs")).sum::<i64>());
    // Ten agents for ten hours a day are 700 hours a week, and an FTE has 30 on queue.
    assert_eq!([int(last, "neededHundredths"), int(last, "hiredHundredths")], [2_333, 2_400], "{priced}");
    assert_eq!(list(&priced, "classes").iter().map(|it| int(it, "agentCount")).sum::<i64>(), 24);
    assert_eq!(int(&last["money"], "revenueMicros"), day_count * 800 * 2_000_000);
    let paid_cents = 24 * 40 * day_count * 1_500 / 7;
    assert!((int(&last["money"], "costMicros") / 10_000 - paid_cents).abs() <= 1, "{last}");
    assert_eq!(
        (&priced["unforecastQueueIds"], &priced["omissions"][0]["companyId"]),
        (&json!(["que_beta"]), &json!("cmp_beta"))
    );

    let unpriced = cluster.post(plan, &body).unwrap();
    assert!(!unpriced.to_string().contains("Micros"), "{unpriced}");
    assert_eq!([plan, price].map(|it| answer(it, ALPHA_KEY, &body).0), [404, 404]);
    let (status, refusal) = answer(plan, OPERATOR_KEY, &json!({ "assumptions": { "monthCount": 19 } }));
    assert!(status == 400 && refusal.to_string().contains("month_count"), "{refusal}");
    cluster.stop();
}
