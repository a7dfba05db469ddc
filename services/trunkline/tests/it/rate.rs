//! `trunkline rate`, as it is used.
use crate::support;

use support::cluster::{told, trunkline};
use tempfile::TempDir;

const CALLS: &str = "\
Calls of March;;;
Answered at;Talk (s);Queue;Result
02.03.2026 17:59:30;90,0;orders;sale
02.03.2026 19:00:00;30,0;orders;
02.03.2026 19:10:00;0;orders;
";
const ONE: &str = "unit: talk_time\nprice: 0.60 EUR per minute\nfirst_increment: 60s\nincrement: 60s\n";
const OTHER: &str = "\
prices:
  - { name: talk_time, measure: contact_time, price: 0.60 EUR per minute }
  - { name: sales, measure: results, wrap_up_codes: [sale], price: 2.00 EUR each }
surcharges:
  - { name: evening, added: 50%, hours: [daily 18:00-24:00] }
";

#[test]
fn calls_are_priced_before_a_contract_is_signed_and_two_contracts_compared() {
    let dir = TempDir::new().unwrap();
    let file = |name: &str, text: &str| {
        let path = dir.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.display().to_string()
    };
    let (calls, one, other) = (file("calls.csv", CALLS), file("one.yaml", ONE), file("other.yaml", OTHER));
    let rate = |args: &[&str]| told(&trunkline(&[&["rate", "--usage", &calls, "--contract"], args].concat()));
    let (code, stdout, stderr) = rate(&[&one]);
    let account = "3 rows: 3 used, 0 duplicate, 0 refused\ncalls that reached no agent and cost nothing: 1\n";
    assert!(code == Some(0) && stderr.ends_with(account), "{stderr}");
    // 90 s are two minutes, 30 s are one.
    assert!(stdout.contains("2026-03  talk_time  0:03:00   0.60 EUR per 60 s  1.80 EUR\n"), "{stdout}");
    assert!(
        stdout.contains("talk_time: 0:02:00 measured, 0:01:00 added by rounding, 0:03:00 charged\n"),
        "{stdout}"
    );

    // 30 s by day at a cent a second, 60 s and 30 s in the evening at one and a half, and a sale.
    let (code, stdout, _) = rate(&[&one, "--against", &other]);
    assert_eq!(code, Some(0));
    let rows: Vec<String> =
        stdout.lines().map(|it| it.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    let expected = [
        "2026-03 sales 0.00 EUR 2.00 EUR 2.00 EUR",
        "2026-03 talk_time 1.80 EUR 0.30 EUR -1.50 EUR",
        "2026-03 talk_time, +50% 0.00 EUR 1.35 EUR 1.35 EUR",
        "all 1.80 EUR 3.65 EUR 1.85 EUR",
    ];
    assert_eq!(rows[1..], expected, "{stdout}");

    let wrong = file("wrong.yaml", &ONE.replace("0.60 EUR", "0,60 EUR"));
    let (code, stdout, stderr) = rate(&[&wrong]);
    assert_eq!((code, stdout.as_str()), (Some(64), ""));
    assert!(stderr.contains("wrong.yaml:2:8: `0,60`"), "{stderr}");
}

/// Rates one file under one contract: exit code, standard output and standard error.
fn rate(contract: &str, calls: &str, args: &[&str]) -> (Option<i32>, String, String) {
    let dir = TempDir::new().unwrap();
    let [contract_path, calls_path] =
        ["contract.yaml", "calls"].map(|it| dir.path().join(it).display().to_string());
    std::fs::write(&contract_path, contract).unwrap();
    std::fs::write(&calls_path, calls).unwrap();
    told(&trunkline(&[&["rate", "--contract", &contract_path, "--usage", &calls_path], args].concat()))
}

#[track_caller]
fn total(contract: &str, calls: &str, args: &[&str]) -> String {
    let (_, stdout, stderr) = rate(contract, calls, args);
    let all = stdout.lines().find_map(|it| it.strip_prefix("all "));
    all.unwrap_or_else(|| panic!("{stderr}")).trim().to_owned()
}

#[test]
fn a_transferred_call_is_one_contact_and_each_part_has_the_price_of_its_queue() {
    let prices = "prices:
  - { name: calls, measure: contacts, price: 1.00 EUR each }
  - { name: sales, measure: results, wrap_up_codes: [sale], price: 10.00 EUR each }
  - { name: help, measure: contact_time, queues: [que_help], price: 0.10 EUR per minute }
  - { name: orders, measure: contact_time, queues: [que_orders], price: 0.01 EUR per minute }
";
    let calls = "call_id,start,queue,agent,wait,talk,result
1,2026-05-04 09:00:00,Help,ann,5,60,SALE
1,2026-05-04 09:01:05,Orders,bob,5,120,SALE
2,2026-05-04 09:30:00,Help,,80,0,
";
    assert_eq!(total(prices, calls, &[]), "11.12 EUR");
    assert_eq!(total(&format!("priced_per: segment\n{prices}"), calls, &[]), "22.12 EUR");
}

#[test]
fn a_day_of_abandoned_calls_costs_nothing() {
    assert_eq!(total(ONE, "start,duration,outcome\n2026-05-04 09:00,45,NO ANSWER\n", &[]), "0.00 EUR");
}

#[test]
fn calls_that_no_price_covers_are_named_by_their_queue() {
    let contract =
        "prices: [{ name: help, measure: contact_time, queues: [que_help], price: 0.60 EUR per minute }]";
    let (code, _, stderr) =
        rate(contract, "start,queue,talk\n2026-05-04 9:00,help,60\n2026-05-04 9:05,Aide,150\n", &[]);
    assert!(
        code == Some(0) && stderr.ends_with("calls of queue `Aide` that no price covers: 1, with 0:02:30\n"),
        "{stderr}"
    );
}

#[test]
fn local_times_need_a_zone_only_when_it_changes_the_bill() {
    let contract = format!("time_zone: Europe/Berlin\n{OTHER}");
    assert_eq!(total(&contract, "start,talk\n2026-05-04 10:00,60\n", &[]), "0.60 EUR");
    let calls = "start,talk\n2026-05-04 17:00,60\n";
    let (code, _, stderr) = rate(&contract, calls, &[]);
    assert!(
        code == Some(64) && stderr.contains("pass --time-zone Europe/Berlin or --time-zone UTC"),
        "{stderr}"
    );
    assert_eq!(total(&contract, calls, &["--time-zone", "Europe/Berlin"]), "0.60 EUR");
    assert_eq!(total(&contract, calls, &["--time-zone", "UTC"]), "0.90 EUR");
}

#[test]
fn a_contract_counts_by_its_dates_and_what_is_assumed_is_said() {
    let document = "operator: { id: opr_x, name: X, time_zone: UTC }
companies:
  - id: cmp_a
    name: A
    service_level_threshold: 20s
    contracts:
      - { id: ctr_a, version: 1, effective_from: 2026-10-01, unit: talk_time, price: 1.00 EUR per minute, increment: 1m }
      - { id: ctr_a, version: 2, effective_from: 2026-10-16, unit: talk_time, price: 2.00 EUR per minute, increment: 1m }
";
    let calls = "start,talk\n2026-10-05 10:00,590\n2026-10-20 10:00,600\n";
    assert_eq!(total(document, calls, &[]), "30.00 EUR");
    assert_eq!(total(document, calls, &["--contract-version", "2"]), "40.00 EUR");
    let (_, stdout, stderr) = rate(document, calls, &[]);
    assert!(stdout.contains("talk_time, version 2"), "{stdout}");
    assert!(
        stderr.contains("version 1 from 2026-10-01, version 2 from 2026-10-16; whole months in UTC"),
        "{stderr}"
    );

    let offer = format!("effective_from: 2027-01-01\n{ONE}");
    assert_eq!(total(&offer, calls, &[]), "12.00 EUR");
    assert!(
        rate(&offer, calls, &[]).2.contains("it begins on 2027-01-01, after all calls: assumed to begin")
    );
}
