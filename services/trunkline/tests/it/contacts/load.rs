//! `trunkline load` against a whole process.

use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::cluster::{Cluster, TRUNKLINE, facts, told, trunkline, verify};
use crate::support::operator::OPERATOR_KEY;
use crate::support::{hold, until};

const COMPANY: &str = "company: cmp_load\nnumber: \"+49 30 23125 999\"\n";

/// Plays a scenario; returns the exit code, the result and standard error.
fn load(cluster: &Cluster, dir: &Path, scenario: &str, flags: &[&str]) -> (Option<i32>, Value, String) {
    let file = dir.join("scenario.yaml");
    std::fs::write(
        &file,
        format!("gateway: http://{}\nsip: [\"{}\"]\n{scenario}\n", cluster.http(), cluster.sip()),
    )
    .unwrap();
    let mut command = Command::new(TRUNKLINE);
    command.arg("load").arg(file).arg("--json").args(flags).env("TRUNKLINE_KEY", OPERATOR_KEY);
    let (code, stdout, stderr) = told(&command.output().unwrap());
    (code, stdout.lines().last().map_or(Value::Null, |it| serde_json::from_str(it).unwrap()), stderr)
}

#[test]
fn only_a_test_company_is_loaded_and_its_calls_are_judged_and_never_priced() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let calls = "agents: 4\nanswer_after: 50ms\ntalk: 2s\npatience: 5m\narrivals: even\nstages: [{duration: 1s, rate: 4}]";
    for (company, flags, expected) in [
        (
            "company: cmp_alpha\nnumber: \"+493023125400\"\n",
            &["--setup"][..],
            "cmp_alpha is not a test company",
        ),
        ("company: cmp_load\nnumber: \"+493023125400\"\n", &["--setup"][..], "is a number of cmp_alpha"),
        (COMPANY, &[][..], "the cluster has no company cmp_load"),
    ] {
        let (code, _, stderr) = load(&cluster, dir.path(), &format!("{company}{calls}"), flags);
        assert!(code == Some(64) && stderr.contains(expected), "{stderr}");
    }
    assert!(facts(&cluster.data, "contacts").unwrap().iter().all(|it| it["name"] != "ContactArrived"));

    let [out, html] = ["result.json", "report.html"].map(|it| dir.path().join(it).display().to_string());
    let (code, result, stderr) =
        load(&cluster, dir.path(), &format!("{COMPANY}{calls}"), &["--setup", "--out", &out]);
    assert_eq!((code, &result["summary"]["completed"]), (Some(0), &json!(4)), "{stderr}{result}");
    // The figure exists only when the parties have heard each other.
    assert!(result["summary"]["audio_loss_percent"].is_number(), "{result}");
    let (code, text, _) = told(&trunkline(&["load", "--from", &out, "--html", &html]));
    assert!(code == Some(0) && text.ends_with("all thresholds were met\n"), "{text}");
    assert_eq!(std::fs::read_to_string(html).unwrap().matches("<svg").count(), 6);

    // A log's caller who gave up does so again, before any phone is answered.
    std::fs::write(
        dir.path().join("queue_log"),
        "1700000000|1.1|q|NONE|ENTERQUEUE||5551234|1\n1700000001|1.1|q|NONE|ABANDON|1|1|1\n",
    )
    .unwrap();
    let replay =
        "agents: 1\nanswer_after: 5m\nlog: {files: [queue_log], speed: 2}\nthresholds: {abandoned: 50 %}";
    let (code, result, stderr) = load(&cluster, dir.path(), &format!("{COMPANY}{replay}"), &["--setup"]);
    assert_eq!((code, &result["summary"]["abandoned"]), (Some(1), &json!(1)), "{stderr}{result}");
    assert!(stderr.contains("missed thresholds: abandoned"), "{stderr}");

    let search = "agents: 4\nanswer_after: 0s\ntalk: 100ms\npatience: 5m\naudio: 0 %\narrivals: even\n\
                  capacity: {from: 2, to: 4, step: 1s}\nthresholds: {ring_max: 5m}";
    let (code, result, stderr) = load(&cluster, dir.path(), &format!("{COMPANY}{search}"), &[]);
    assert_eq!((code, &result["capacity"]["calls_per_second"]), (Some(0), &json!(4.0)), "{stderr}{result}");

    until("the end of every call", || {
        let ended =
            facts(&cluster.data, "contacts")?.iter().filter(|it| it["name"] == "ContactEnded").count();
        hold(ended == 4 + 1 + 2 + 4, ended)
    });
    until("signed-out agents", || {
        let agents = cluster.agents()?;
        hold(agents.values().all(|it| it == "signed_out"), agents)
    });
    cluster.equals_replay();
    verify(&cluster.data);
    let billed = facts(&cluster.data, "billing").unwrap();
    assert!(billed.iter().all(|it| it["name"] != "UsageRated"), "{billed:?}");
    let issued = told(&trunkline(&["invoice", "issue", "cmp_load", "2026-01", "--data", &cluster.data()]));
    assert!(issued.0 == Some(64) && issued.2.contains("has no `invoicing`"), "{issued:?}");
}
