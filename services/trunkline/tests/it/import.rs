//! A month of a real call centre, imported into a company of its own: reports say what its log says, to the half-hour. The first
//! five days are imported, with `TRUNKLINE_LONG=1` the month.
use crate::support;

use std::collections::BTreeMap;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;
use support::cluster::{Cluster, TRUNKLINE, facts, int, list, told, trunkline, verify};
use support::until;
use tempfile::TempDir;
use trunkline_runtime_log::settings::log_settings;
use trunkline_runtime_stores::{NamedStores, StoreKind};

const DOCUMENT: &str = "\
operator: { id: opr_test, name: Test Operator, time_zone: Asia/Jerusalem }
companies:
  - { id: cmp_bank, name: Anonymous Bank, service_level_threshold: 20s }
  - id: cmp_twice
    name: Asked Twice
    service_level_threshold: 20s
    contracts:
      - id: ctr_twice
        version: 1
        effective_from: 2026-01-01
        prices: [{ name: calls, measure: contact_time, price: 0.60 EUR per minute, counts: [talk, hold] }]
";

/// A caller who gives up, and one who talks for a minute.
const FEW: &str = "\
1767258000|1.1|sales|NONE|ENTERQUEUE||100|1
1767258009|1.1|sales|NONE|ABANDON|1|1|9
1767258100|1.2|sales|NONE|ENTERQUEUE||101|1
1767258110|1.2|sales|SIP/7001|CONNECT|10|1.3|4
1767258170|1.2|sales|SIP/7001|COMPLETECALLER|10|60|1
";

/// A file of the external test data. Fails the test when it is missing.
fn data(name: &str) -> PathBuf {
    let root = std::env::var("TRUNKLINE_DATA").unwrap_or_else(|_| "../../../shared/data".to_owned());
    let path = PathBuf::from(root).join("anonymous-bank-calls").join(name);
    assert!(path.exists(), "{} is not there: set TRUNKLINE_DATA", path.display());
    path
}

/// The month's log, or its first days; and the last day that is in it.
fn calls(dir: &Path) -> (PathBuf, &'static str) {
    let log = data("calls_1999-01.tsv.gz");
    if std::env::var("TRUNKLINE_LONG").as_deref() == Ok("1") {
        return (log, "1999-01-31");
    }
    let mut text = String::new();
    flate2::read::GzDecoder::new(std::fs::File::open(log).unwrap()).read_to_string(&mut text).unwrap();
    let mut lines = text.lines();
    let head = lines.next().unwrap();
    let date = head.split('\t').position(|it| it == "date").unwrap();
    let first = lines.filter(|line| line.split('\t').nth(date).unwrap() <= "990105");
    let few: Vec<&str> = std::iter::once(head).chain(first).collect();
    let path = dir.join("calls.tsv");
    std::fs::write(&path, few.join("\n")).unwrap();
    (path, "1999-01-05")
}

/// What the reference tables count of a period: offered, answered, abandoned, answered within 20 s, seconds waited by each.
fn reference(
    name: &str,
    until: &str,
    key: impl Fn(&BTreeMap<&str, &str>) -> String,
) -> BTreeMap<String, [i64; 6]> {
    let text = std::fs::read_to_string(data(name)).unwrap();
    let mut lines = text.lines().map(|line| line.split(','));
    let head: Vec<&str> = lines.next().unwrap().collect();
    let columns = [
        "offered",
        "answered",
        "abandoned",
        "answered_within_20s",
        "sum_wait_answered_s",
        "sum_wait_abandoned_s",
    ];
    let rows = lines.map(|line| head.iter().copied().zip(line).collect::<BTreeMap<_, _>>());
    rows.filter(|row| row["offered"] != "0" && row.get("day").is_none_or(|day| *day <= until))
        .map(|row| (key(&row), columns.map(|column| row[column].parse().unwrap())))
        .collect()
}

fn reported(cluster: &Cluster, by: &str) -> BTreeMap<String, [i64; 6]> {
    let args = ["report", "cmp_bank", "--period", "1999-01", "--by", by, "--json", "--data", &cluster.data()];
    let output = trunkline(&args);
    assert_eq!(output.status.code(), Some(0), "{:?}", told(&output));
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let row = |row: &Value| {
        let it = &row["figures"];
        let in_time = list(it, "metrics").iter().find(|it| it["variant"] == "genesys").unwrap();
        let counts = [int(it, "entered_count"), int(it, "answered_count"), int(it, "abandoned_count")];
        let seconds = [int(it, "answered_wait_ms") / 1_000, int(it, "abandoned_wait_ms") / 1_000];
        let [offered, answered, abandoned] = counts;
        let figures = [offered, answered, abandoned, int(in_time, "numerator"), seconds[0], seconds[1]];
        (row["label"].as_str().unwrap().to_owned(), figures)
    };
    list(&report, "rows").iter().map(row).collect()
}

/// The lines of the January of the company whose few calls were imported: name, items, measured time, amount.
fn until_charged(cluster: &Cluster) -> Vec<(String, i64, i64, i64)> {
    until("the month's lines", || {
        let output = trunkline(&["invoice", "cmp_twice", "2026-01", "--json", "--data", &cluster.data()]);
        let (Some(0), said, _) = told(&output) else { return Err(format!("{:?}", told(&output))) };
        let invoice: Value = serde_json::from_str(&said).unwrap();
        let line = |it: &Value| {
            let name = it["line_id"].as_str().unwrap().rsplit('/').next().unwrap().to_owned();
            (name, int(it, "item_count"), int(it, "measured_ms"), int(it, "amount_micros"))
        };
        Ok(list(&invoice, "lines").iter().map(line).collect())
    })
}

#[test]
#[ignore = "needs the outside data"]
fn a_month_of_another_product_is_reported_as_its_own_log_tells_it() {
    let dir = TempDir::new().unwrap();
    let (log, until) = calls(dir.path());
    let (at, document) = (dir.path().join("data"), dir.path().join("bank.yaml"));
    std::fs::write(&document, DOCUMENT).unwrap();
    let cluster = Cluster::start(&at, &[]);
    cluster.apply(&document);
    let import = |file: &Path, company: &str| {
        let file = file.to_str().unwrap();
        told(&trunkline(&["import", file, "--company", company, "--data", at.to_str().unwrap()]))
    };
    let (code, _, reason) = import(&log, "cmp_bank");
    assert!(code == Some(1) && reason.contains("in use"), "{reason}");
    cluster.quiet();
    cluster.stop();

    let (code, said, reason) = import(&log, "cmp_bank");
    assert_eq!(code, Some(0), "{reason}");
    assert!(said.contains("calls written for cmp_bank"), "{said}");
    let few = dir.path().join("queue_log");
    std::fs::write(&few, FEW).unwrap();
    assert_eq!(import(&few, "cmp_twice").0, Some(0));
    let (code, _, reason) = import(&few, "cmp_twice");
    assert!(code == Some(64) && reason.contains("imported before"), "{reason}");
    let (code, _, reason) = import(&few, "cmp_none");
    assert!(code == Some(64) && reason.contains("there is no company"), "{reason}");

    let cluster = Cluster::start(&at, &[]);
    let half_hour = |row: &BTreeMap<&str, &str>| format!("{} {}", row["day"], &row["interval_start"][..5]);
    let half_hours = reference("facts_interval30.csv", until, half_hour);
    assert!(half_hours.len() > 100);
    assert_eq!(reported(&cluster, "half-hour"), half_hours);
    assert_eq!(reported(&cluster, "day"), reference("facts_day.csv", until, |row| row["day"].to_owned()));
    let months = reported(&cluster, "month");
    if until == "1999-01-31" {
        assert_eq!(months, reference("facts_month.csv", until, |row| row["month"].to_owned()));
    }
    assert_eq!(months.keys().collect::<Vec<_>>(), ["1999-01"]);

    // A played-back call costs what it would have cost here, once. The price does not count its four seconds of ringing.
    let charged = until_charged(&cluster);
    assert_eq!(charged, [("calls".to_owned(), 1, 60_000, 600_000)]);
    // On a busy machine, an owner that reads days at once may lose its lease, and say so.
    cluster.stop();
}

#[test]
fn a_file_is_not_imported_again_after_its_company_has_moved() {
    let dir = TempDir::new().unwrap();
    let (at, few) = (dir.path().join("data"), dir.path().join("queue_log"));
    std::fs::write(&few, FEW).unwrap();
    let run = |args: &[&str]| told(&trunkline(&[args, &["--data", at.to_str().unwrap()]].concat()));
    let import = || run(&["import", few.to_str().unwrap(), "--company", "cmp_twice"]);
    let cluster = Cluster::start(&at, &[]);
    cluster.apply_text(dir.path(), DOCUMENT);
    cluster.stop();
    assert_eq!((import().0, run(&["topics", "create", "--cells", "2"]).0), (Some(0), Some(0)));

    let cluster = Cluster::start(&at, &[]);
    cluster.apply_text(dir.path(), &format!("{DOCUMENT}    cell: 1\n"));
    assert_eq!(until_charged(&cluster), [("calls".to_owned(), 1, 60_000, 600_000)]);
    cluster.stop();
    let (code, _, reason) = import();
    assert!(code == Some(64) && reason.contains("imported before"), "{reason}");
}

/// A caller who gives up, a blind transfer, and a warm transfer after an overflow.
const TABLE: &str = "\
call_id,start,queue,agent,wait,talk,hold,wrap_up,outcome,result
1,2026-01-05 10:00:00,help,,95,,,,abandoned,
2,2026-01-05 10:10:00,help,zoe,5,50,10,20,answered,
2,2026-01-05 10:11:05,orders,bob,0,120,,,answered,sale
3,2026-01-05 10:20:00,help,,30,,,,no answer,
3,2026-01-05 10:20:30,orders,bob,5,70,,,answered,
3,2026-01-05 10:21:30,orders,ann,5,60,,,answered,
";

#[test]
fn abandoned_and_transferred_calls_are_imported_once_for_each_company_and_keep_every_promise() {
    let dir = TempDir::new().unwrap();
    let [at, document, table] = ["data", "operator.yaml", "calls.csv"].map(|it| dir.path().join(it));
    std::fs::write(&document, DOCUMENT).unwrap();
    std::fs::write(&table, TABLE).unwrap();
    let cluster = Cluster::start(&at, &[]);
    cluster.apply(&document);
    cluster.stop();
    let import = |company: &str| {
        told(&trunkline(&[
            "import",
            table.to_str().unwrap(),
            "--company",
            company,
            "--data",
            at.to_str().unwrap(),
        ]))
    };
    for company in ["cmp_bank", "cmp_twice"] {
        let (_, said, account) = import(company);
        let summary =
            format!("3 calls written for {company}, with the work of 3 agents\n2 answered\n1 abandoned\n");
        assert!(said.starts_with(&summary) && account.contains("6 rows: 6 used"), "{said}{account}");
        assert_eq!(import(company).0, Some(64));
    }

    let cluster = Cluster::start(&at, &[]);
    until("the calls in the report", || {
        let output =
            trunkline(&["report", "cmp_twice", "--period", "2026-01", "--json", "--data", &cluster.data()]);
        let report: Value = serde_json::from_slice(&output.stdout).map_err(|it| it.to_string())?;
        // The rows count a contact in each of its queues, the total once.
        let counts =
            ["entered_count", "answered_count", "abandoned_count"].map(|name| int(&report["total"], name));
        if counts == [3, 2, 1] { Ok(()) } else { Err(format!("{counts:?}")) }
    });
    // 180 s and 120 s at a cent a second. The price does not count the 10 s in which Ann was consulted.
    until("the calls on the invoice", || {
        let amount: i64 = until_charged(&cluster).iter().map(|line| line.3).sum();
        if amount == 3_000_000 { Ok(()) } else { Err(amount.to_string()) }
    });
    cluster.stop();
    assert_eq!(
        facts(&at, "routing").unwrap().iter().filter(|it| it.to_string().contains("ctc_import")).count(),
        0
    );
    verify(&at);

    // These calls need temporary files, and a service's pod has no temporary folder.
    let mut command = Command::new(TRUNKLINE);
    let output =
        command.arg("verify").arg("--data").arg(&at).env("TMPDIR", at.join("absent")).output().unwrap();
    assert_eq!(output.status.code(), Some(0), "{:?}", told(&output));
}

#[test]
fn an_import_needs_the_settings_that_name_the_clusters_key_store() {
    let dir = TempDir::new().unwrap();
    let path = |name: &str| dir.path().join(name).display().to_string();
    std::fs::create_dir(path("keys")).unwrap();
    let settings = format!(
        "[key_store]\nplace = \"file://{}\"\nmaster_key_file = \"{}\"\n",
        path("keys"),
        path("master")
    );
    for (name, content) in
        [("master", "5a".repeat(32)), ("settings", settings), ("queue_log", FEW.to_owned())]
    {
        std::fs::write(path(name), content).unwrap();
    }
    let (place, master) = (
        format!("key_store.place=file://{}", path("keys")),
        format!("key_store.master_key_file={}", path("master")),
    );
    let cluster = Cluster::start(&dir.path().join("data"), &["--set", &place, "--set", &master]);
    cluster.apply_text(dir.path(), DOCUMENT);
    until("the key store's record", || {
        let named = support::now(async || {
            let data = dir.path().join("data");
            let section = log_settings(&data, None, &[]).unwrap();
            let (id, log) =
                (section.cluster_of_log(&data).await.unwrap(), section.open_to_read(&data).await.unwrap());
            NamedStores::read(&log, &id).await.map_err(|it| it.to_string())
        })?;
        support::hold(named.get(StoreKind::Keys).is_some(), "there is none")
    });
    cluster.stop();
    let import = ["import", &path("queue_log"), "--company", "cmp_twice", "--data", &path("data")];
    let (code, _, stderr) = told(&trunkline(&import));
    assert!(code == Some(1) && stderr.contains("name its settings with --config"), "{stderr}");
    let (code, stdout, stderr) = told(&trunkline(&[&import[..], &["--config", &path("settings")]].concat()));
    assert!(code == Some(0) && stdout.contains("2 calls written"), "{stdout}{stderr}");
}

#[test]
fn the_agents_of_a_log_are_listed_with_their_ids_and_names() {
    let dir = TempDir::new().unwrap();
    let log = dir.path().join("calls.csv");
    let rows = "start;talk;agent\n2026-01-05 10:00:00;60;Иван Петров 6\n2026-01-05 10:05:00;60;Berg, Anna\n";
    std::fs::write(&log, rows).unwrap();
    let (code, said, reason) =
        told(&trunkline(&["import", log.to_str().unwrap(), "--company", "cmp_alpha", "--list-agents"]));
    assert_eq!(code, Some(0), "{reason}");
    assert_eq!(
        said.lines().collect::<Vec<_>>(),
        [
            "agent_id,name",
            "agt_alpha-------------6-a75d43,Иван Петров 6",
            "agt_alpha-berg--anna,\"Berg, Anna\""
        ]
    );
}
