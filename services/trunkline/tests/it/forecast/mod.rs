//! Forecasts as they are used: `trunkline forecast`, and a cluster with imported history.

mod bank;
mod hiring;
mod intervals;

use std::collections::BTreeMap;
use std::fmt::Write;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::cluster::{Cluster, ask, int, list, told, trunkline};
use crate::support::operator::{ALPHA_KEY, BETA_KEY, OPERATOR_KEY};
use crate::support::until;

/// Forecasts from the first days of March 2026: at ten, six calls on weekdays and two at weekends, each of two minutes.
fn forecast(day_count: u32, args: &[&str]) -> (Option<i32>, String, String) {
    let mut log = String::from("call_id,start,queue,agent,wait,talk\n");
    for day in 1..=day_count {
        for nth in 0..if day % 7 <= 1 { 2 } else { 6 } {
            writeln!(log, "{day}-{nth},2026-03-{day:02} 10:{:02}:00,sales,anna,5,120", nth * 4).unwrap();
        }
    }
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("calls.csv");
    std::fs::write(&path, log).unwrap();
    told(&trunkline(&[&["forecast", path.to_str().unwrap()], args].concat()))
}

#[test]
fn the_next_days_are_forecast_and_a_special_day_is_like_its_weekday() {
    let (code, stdout, stderr) = forecast(29, &["--days", "2", "--csv", "--like", "2026-03-31=sun"]);
    assert_eq!(code, Some(0), "{stderr}");
    assert_eq!(stdout.lines().count(), 1 + 2 * 48);
    assert!(stdout.contains("1,2026-03-30,10:00,6.000,120.0\n"), "{stdout}");
    assert!(stdout.contains("2,2026-03-31,10:00,2.000,120.0\n"), "{stdout}");
    let (_, stdout, _) = forecast(29, &[]);
    assert!(stdout.contains("Mon 2026-03-30") && stdout.contains("half-hour WAPE"), "{stdout}");
}

#[test]
fn a_backtest_sees_nothing_after_the_day_on_which_it_forecasts() {
    let (shorter, longer) = (forecast(20, &["--backtest"]).1, forecast(29, &["--backtest"]).1);
    assert!(shorter.contains("14,2026-04-03,10:00,") && longer.starts_with(&shorter), "{shorter}");
}

#[test]
fn what_cannot_be_forecast_is_explained() {
    for (day_count, args, expected) in [
        (5, &[][..], "needs 14 days of history, and the log has 5"),
        (20, &["--queue", "claims"], "no call in a queue `claims`"),
        (20, &["--like", "2026-03-31=holiday"], "is not a special day"),
        (20, &["--until", "2020-01-01"], "no inbound call"),
    ] {
        let (code, stdout, stderr) = forecast(day_count, args);
        assert!(code != Some(0) && stdout.is_empty() && stderr.contains(expected), "{stderr}");
    }
}

#[test]
#[ignore = "needs the outside data"]
fn the_banks_april_is_forecast_within_its_bars() {
    let root = std::env::var("TRUNKLINE_DATA").unwrap_or_else(|_| "../../../shared/data".to_owned());
    let files = (1..=4).map(|month| format!("{root}/anonymous-bank-calls/calls_1999-0{month}.tsv.gz"));
    let like = ["03-31=fri", "04-01=sat", "04-06=fri", "04-07=sat", "04-20=fri", "04-21=sat"];
    let args =
        ["forecast".to_owned()].into_iter().chain(files).chain(like.map(|it| format!("--like=1999-{it}")));
    let args: Vec<String> = args.collect();
    let (code, stdout, stderr) = told(&trunkline(&args.iter().map(String::as_str).collect::<Vec<_>>()));
    assert_eq!(code, Some(0), "{stderr}");
    let rows = stdout.lines().skip_while(|it| !it.starts_with("days ahead")).skip(1);
    let cells = rows.map(|it| it.split_whitespace().collect::<Vec<_>>());
    let wape: BTreeMap<&str, f64> = cells.map(|it| (it[0], it[3].parse().unwrap())).collect();
    assert!(wape["1"] <= 23.5 && wape["14"] <= 24.2, "{stdout}");
}

pub const DOCUMENT: &str = "\
operator:
  id: opr_test
  name: Test Operator
  time_zone: UTC
  pay: [{ name: standard, price: 15.00 EUR per hour }]
  staff_groups: [{ id: stg_all, name: All, queues: [que_alpha, que_beta] }]
companies:
  - id: cmp_alpha
    name: Alpha
    service_level_threshold: 20s
    queues: [{ id: que_alpha, offer_timeout: 20s, name: Alpha }]
    contracts:
      - { id: ctr_alpha, version: 1, effective_from: 2020-01-01, prices: [{ name: calls, measure: contacts, price: 2.00 EUR each }] }
  - { id: cmp_beta, name: Beta, service_level_threshold: 20s, queues: [{ id: que_beta, offer_timeout: 20s, name: Beta }] }
api_keys:
  - { name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }
  - { name: alpha, key_sha256: 093a0f53b0af59c2727ce4fec9325cecd5feb8bace70596b239e88acc01001b7, company: cmp_alpha }
  - { name: beta, key_sha256: 55cfa7dc8b9783e1226a46608953bf1ffdc230bd1b8925b5bfe2f1c7edad7ee7, company: cmp_beta }
";

/// A cluster whose two companies each had 20 calls of three minutes from 10:00 to 10:30, on the 21 days before `today`.
pub fn with_history(dir: &TempDir, today: jiff::civil::Date) -> Cluster {
    with_calls(dir, today, &["alpha", "beta"], 21, |_| 20)
}

/// The same for some companies, with `count` of each day's age.
fn with_calls(
    dir: &TempDir,
    today: jiff::civil::Date,
    names: &[&str],
    day_count: usize,
    count: fn(usize) -> usize,
) -> Cluster {
    let (data, file) = (dir.path().join("data"), dir.path().join("input"));
    let run = |args: &[&str], text: &str| {
        std::fs::write(&file, text).unwrap();
        let output = trunkline(&[args, &[file.to_str().unwrap(), "--data", data.to_str().unwrap()]].concat());
        assert_eq!(output.status.code(), Some(0), "{:?}", told(&output));
    };
    let cluster = Cluster::start(&data, &[]);
    run(&["apply", "-f"], DOCUMENT);
    cluster.stop();
    for name in names {
        let mut log = String::from("call_id,start,queue,agent,wait,talk\n");
        for (age, day) in today.series(jiff::Span::new().days(-1)).enumerate().skip(1).take(day_count) {
            for nth in 0..count(age) {
                writeln!(log, "{day}-{nth},{day} 10:{:02}:00,que_{name},a{nth},5,180", nth * 3 / 2).unwrap();
            }
        }
        run(&["import", "--company", &format!("cmp_{name}")], &log);
    }
    Cluster::start(&data, &[])
}

#[test]
fn a_promotion_reaches_the_forecast_the_staffing_and_the_what_if() {
    let (dir, today) = (TempDir::new().unwrap(), crate::support::today("UTC"));
    let (cluster, day) = (with_history(&dir, today), (today + jiff::Span::new().days(3)).to_string());
    let forecast = format!("/v1/companies/cmp_alpha/forecast?date={day}&day_count=1");
    let total = |cluster: &Cluster, expected: i64| {
        until("the forecast", || {
            let found = int(&list(&cluster.get(&forecast)?, "days")[0], "forecastHundredths");
            (found == expected).then_some(()).ok_or_else(|| format!("{found} hundredths"))
        });
    };
    let needed = || {
        let need = cluster.get(&format!("/v1/staff-groups/stg_all/need?date={day}&day_count=1")).unwrap();
        int(&list(&list(&need, "days")[0], "intervals")[40], "agentCount")
    };
    total(&cluster, 2_000);
    // Four erlangs need seven agents for 80 % within 20 s, and two erlangs four.
    assert_eq!(needed(), 7);
    let saving = cluster
        .get(&format!("/v1/sharing-saving?company_ids=cmp_alpha&company_ids=cmp_beta&date={day}"))
        .unwrap();
    assert_eq!([int(&saving, "separateAgentCount"), int(&saving, "sharedAgentCount")], [8, 7]);

    let status = |method, path: &str, key, body: Option<&Value>| {
        ask(cluster.http(), method, path, key, body).unwrap().0
    };
    let promotions = "/v1/companies/cmp_alpha/forecast/promotions";
    let promotion = |factor: u32| {
        let input = json!({ "adjustmentId": "adj_sale", "firstDate": day, "kind": "ADJUSTMENT_KIND_FACTOR", "factorBasisPoints": factor, "reason": "Sale" });
        json!({ "promotion": input, "author": "Ines" })
    };
    assert_eq!(status("POST", promotions, BETA_KEY, Some(&promotion(20_000))), 404);
    assert_eq!(status("GET", &forecast, BETA_KEY, None), 404);
    // A client gets 403 only on a route of its own company. Staff groups are the operator's, and a client must not learn what
    // exists outside its company.
    assert_eq!(status("GET", "/v1/staff-groups", ALPHA_KEY, None), 404);
    assert_eq!(status("POST", promotions, ALPHA_KEY, Some(&promotion(2_000_000))), 400);
    assert_eq!(status("GET", "/v1/staff-groups/stg_all/need?date=soon", OPERATOR_KEY, None), 400);
    for _ in 0..2 {
        assert_eq!(status("POST", promotions, ALPHA_KEY, Some(&promotion(20_000))), 200);
    }
    total(&cluster, 4_000);
    assert_eq!(needed(), 9);
    let intraday = cluster.get(&format!("/v1/companies/cmp_alpha/intraday?date={day}")).unwrap();
    assert_eq!(int(&list(&intraday, "intervals")[40], "forecastHundredths"), 2_000);

    let scenario = json!({ "scenario": { "date": day, "volumeBasisPoints": 30_000 } });
    let played = cluster.post("/v1/staff-groups/stg_all:priceWhatIf", &scenario).unwrap();
    let [usual, tripled] =
        ["baseline", "scenario"].map(|it| &list(&played["comparison"][it], "companies")[0]);
    assert_eq!([int(usual, "offeredCount"), int(tripled, "offeredCount")], [40, 120]);
    assert!(int(tripled, "serviceLevelBasisPoints") < int(usual, "serviceLevelBasisPoints"), "{played}");
    assert!(int(&usual["money"], "revenueMicros") > 0 && int(&usual["money"], "costMicros") > 0, "{played}");

    cluster.stop();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    total(&cluster, 4_000);
    cluster.post(&format!("{promotions}/adj_sale:withdraw"), &json!({ "author": "Ines" })).unwrap();
    total(&cluster, 2_000);
    cluster.stop();
}

#[test]
fn settings_that_could_have_no_effect_are_refused_with_their_place() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("operator.yaml");
    let centre = "name: Alpha, client_centre: { direction: to_client, share: 30 % } }";
    let document = DOCUMENT
        .replace("[que_alpha, que_beta]", "[que_alpha, que_alpha, que_none]")
        .replace("name: Beta, service", "name: Beta, lending: { to: [cmp_beta] }, service")
        .replace("name: Alpha }", centre);
    std::fs::write(&path, document).unwrap();
    let (code, stdout, stderr) = told(&trunkline(&["check", path.to_str().unwrap()]));
    let said = stdout + &stderr;
    assert_ne!(code, Some(0));
    for expected in [
        "is in staff group stg_all already",
        "no queue que_none",
        "does not borrow its own",
        "needs the `number`",
    ] {
        assert!(said.contains(expected), "{said}");
    }
}
