//! `trunkline forecast`, as it is used.

use std::collections::BTreeMap;
use std::fmt::Write;

use tempfile::TempDir;

use crate::support::cluster::{told, trunkline};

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
#[ignore = "needs the external test data"]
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
    assert!(wape["1"] < 30.0 && wape["14"] < 31.0, "{stdout}");
}
