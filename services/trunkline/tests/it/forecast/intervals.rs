//! Interval reports, on the command line and in a running cluster.

use base64::Engine;
use jiff::ToSpan;
use jiff::civil::Date;

use super::*;

/// `count` of each day's age in each half-hour from 08:00 to 18:00, of five minutes each.
pub fn report(
    queue: &str,
    today: Date,
    ages: std::ops::RangeInclusive<i32>,
    count: impl Fn(i32) -> i32,
) -> String {
    let mut text = String::from("Date,Time,Queue,Calls Offered,AHT\n");
    for (age, half) in ages.flat_map(|age| (16..36).map(move |half| (age, half))) {
        writeln!(text, "{},{}:{:02},{queue},{},300", today - age.days(), half / 2, half % 2 * 30, count(age))
            .unwrap();
    }
    text
}

pub fn file(kind: &str, text: &str) -> Value {
    let content = base64::engine::general_purpose::STANDARD.encode(text);
    json!({ "file": { "kind": format!("INTERVAL_IMPORT_KIND_{kind}"), "fileName": "old.csv", "content": content }, "author": "Ines" })
}

#[test]
fn the_command_adds_up_the_queues_of_reports_and_follows_a_step() {
    let (dir, today) = (TempDir::new().unwrap(), jiff::civil::date(2026, 11, 23));
    let paths = [("sales", 1..=35), ("sales", 1..=10), ("help", 1..=35)].map(|(queue, ages)| {
        let path = dir.path().join(format!("{queue}{}.csv", ages.end()));
        std::fs::write(&path, report(queue, today, ages, |age| if age <= 7 { 28 } else { 20 })).unwrap();
        path.to_str().unwrap().to_owned()
    });
    let run = |args: &[&str]| {
        told(&trunkline(&[&["forecast"], &paths.each_ref().map(String::as_str)[..], args].concat()))
    };
    for (args, expected) in [(&[][..], "1120"), (&["--queue", "help"], "560")] {
        let (code, stdout, stderr) = run(args);
        let last = stdout
            .lines()
            .find(|it| it.starts_with("Sun 2026-12-06"))
            .map(|it| it.split_whitespace().collect::<Vec<_>>());
        assert_eq!(
            (code, last.map(|it| [it[2], it[5]])),
            (Some(0), Some([expected, "300"])),
            "{stdout}{stderr}"
        );
        assert!(stdout.contains("changed by +40 % on 2026-11-16"), "{stdout}");
    }
    let (code, _, stderr) = run(&["--interval-column", "offered=Anzahl"]);
    assert!(code != Some(0) && stderr.contains("the table has no column `Anzahl`"), "{stderr}");
}

#[test]
fn imported_intervals_reach_the_forecast_the_staffing_and_intraday_until_they_are_withdrawn() {
    let (dir, today) = (TempDir::new().unwrap(), crate::support::today("UTC"));
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    cluster.apply_text(dir.path(), DOCUMENT);
    let imports = "/v1/companies/cmp_alpha/forecast/imports";
    // The three weeks from a week ahead had half as many contacts again last year.
    let history = report("Alpha", today, 1..=400, |age| if (338..=358).contains(&age) { 60 } else { 40 });
    let plan = until("the company", || {
        cluster.post(&format!("{imports}:plan"), &json!({ "file": file("HISTORY", &history)["file"] }))
    });
    assert_eq!(
        (list(&plan, "problems").len(), list(&plan, "days").len(), int(&plan, "contactCount")),
        (0, 400, 328_400)
    );

    let status =
        |path: &str, key, body: &Value| ask(cluster.http(), "POST", path, key, Some(body)).unwrap().0;
    let mut foreign = file("HISTORY", &history);
    foreign["file"]["queues"] = json!([{ "label": "Alpha", "queueId": "que_beta" }]);
    assert_eq!(status(imports, OPERATOR_KEY, &foreign), 404);
    assert_eq!(
        status(imports, OPERATOR_KEY, &file("HISTORY", &format!("{history}yesterday,9:00,Alpha,5,300\n"))),
        400
    );
    // Clients do not learn of the planners' routes.
    for path in [imports, "/v1/companies/cmp_alpha/forecast/adjustments"] {
        assert_eq!(status(path, ALPHA_KEY, &json!({})), 404);
    }
    assert_eq!(list(&cluster.get(imports).unwrap(), "imports").len(), 0);

    let import_ids =
        [0, 1].map(|_| cluster.post(imports, &file("HISTORY", &history)).unwrap()["importId"].clone());
    cluster.post(imports, &file("CLIENT_FORECAST", &report("Alpha", today, -30..=10, |_| 50))).unwrap();
    let again = cluster.post(
        &format!("{imports}:plan"),
        &json!({ "file": file("HISTORY", &report("Alpha", today, 1..=1, |_| 1))["file"] }),
    );
    assert!(
        again.unwrap()["notices"][0]
            .as_str()
            .unwrap()
            .starts_with("`old.csv` has some of the same queues and days")
    );
    let day = |cluster: &Cluster, lead: i32| {
        let path = format!("/v1/companies/cmp_alpha/forecast?date={}&day_count=1", today + lead.days());
        let day = list(&until("the forecast", || cluster.get(&path)), "days")[0].clone();
        ["forecastHundredths", "clientForecastHundredths", "seasonBasisPoints"]
            .map(|it| (int(&day, it) + 50) / 100)
    };
    assert_eq!([day(&cluster, 3), day(&cluster, 17)], [[800, 1_000, 100], [1_200, 1_000, 150]]);
    let date = today + 17.days();
    let need = cluster.get(&format!("/v1/staff-groups/stg_all/need?date={date}&day_count=1")).unwrap();
    // Ten erlangs of five-minute calls need 14 agents for 80 % within 20 s.
    assert_eq!(int(&list(&list(&need, "days")[0], "intervals")[40], "agentCount"), 14);
    until("the same forecast in Intraday", || {
        let intraday = cluster.get(&format!("/v1/companies/cmp_alpha/intraday?date={date}"))?;
        let count = (int(&list(&intraday, "intervals")[40], "forecastHundredths") + 50) / 100;
        crate::support::hold(count == 30, count)
    });
    let record = cluster.get("/v1/companies/cmp_alpha/forecast/accuracy").unwrap();
    let errors = ["clientForecast", "besideClientForecast"]
        .map(|it| [int(&record[it], "dayCount"), int(&record[it], "wapeBasisPoints")]);
    assert_eq!(errors, [[10, 2_500], [10, 0]]);
    let played = cluster.post(
        "/v1/staff-groups/stg_all:runWhatIf",
        &json!({ "scenario": { "date": (today + 3.days()).to_string() } }),
    );
    assert_eq!(int(&list(&played.unwrap()["comparison"]["baseline"], "companies")[0], "offeredCount"), 800);

    cluster.kill();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    for import_id in import_ids {
        assert_eq!(day(&cluster, 3), [800, 1_000, 100]);
        cluster.post(&format!("{imports}/{}:withdraw", import_id.as_str().unwrap()), &json!({})).unwrap();
    }
    assert_eq!(day(&cluster, 3), [0, 1_000, 0]);
    cluster.stop_and_verify();
}

#[test]
fn a_year_of_calls_gives_a_season_too() {
    let (dir, today) = (TempDir::new().unwrap(), crate::support::today("UTC"));
    let cluster =
        with_calls(&dir, today, &["alpha"], 380, |age| if (338..=358).contains(&age) { 6 } else { 2 });
    let date = today + 17.days();
    until("the season", || {
        let forecast = cluster.get(&format!("/v1/companies/cmp_alpha/forecast?date={date}&day_count=1"))?;
        let intraday = cluster.get(&format!("/v1/companies/cmp_alpha/intraday?date={date}"))?;
        let sum: i64 = list(&intraday, "intervals").iter().map(|it| int(it, "forecastHundredths")).sum();
        let counts = [int(&list(&forecast, "days")[0], "forecastHundredths"), sum];
        crate::support::hold(counts == [600; 2], counts)
    });
    cluster.stop();
}
