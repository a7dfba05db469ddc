//! Do-not-call files through a whole process with two cells.

use std::path::Path;

use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_dialler_api::v1::CheckCallRequest;
use trunkline_dialler_api::v1::gate_service_client::GateServiceClient;
use trunkline_proto::campaigns::v1::CallStage;
use trunkline_runtime::grpc;

use crate::support::cluster::{Cluster, ask, int, list, text, told, trunkline};
use crate::support::operator::{ALPHA, ALPHA_KEY, DOCUMENT};
use crate::support::{hold, now, until};

const LEADS: &str = "phone\n0171 3920001\n0171 3920002\n0171 3920003\n";

fn start(dir: &Path) -> Cluster {
    Cluster::start(&dir.join("data"), &["--set", "log.cells=2", "--set", &backup_place(dir)])
}

fn backup_place(dir: &Path) -> String {
    format!("backup.place=file://{}/backup", dir.display())
}

/// Alpha in cell 0 and Beta in cell 1 each have a paused campaign.
fn configured(dir: &Path) -> Cluster {
    let campaign = |of| {
        format!(
            "    campaigns: [{{ id: cpg_{of}, queue: que_{of}, purpose: survey, caller_id: '{ALPHA}' }}]\n"
        )
    };
    let operator = "operator:\n  trunks: [{ id: trk_carrier, address: '127.0.0.1:9' }]\n  rule_sets: [{ id: rul_any }]\n";
    let document = std::fs::read_to_string(DOCUMENT)
        .unwrap()
        .replace("operator:\n", operator)
        .replace("name: Alpha GmbH\n", &format!("name: Alpha GmbH\n{}", campaign("alpha")))
        .replace("name: Beta AG\n", &format!("name: Beta AG\n    cell: 1\n{}", campaign("beta")));
    std::fs::create_dir(dir.join("backup")).unwrap();
    let cluster = start(dir);
    cluster.apply_text(dir, &document);
    has_callable(&cluster, [0, 0]);
    cluster
}

/// Runs `trunkline leads` with a file.
fn leads(cluster: &Cluster, args: &[&str], content: &str) -> (i32, String) {
    let path = cluster.data.with_file_name("numbers.csv");
    std::fs::write(&path, content).unwrap();
    let (code, stdout, stderr) =
        told(&trunkline(&[&["leads"], args, &[path.to_str().unwrap(), "--data", &cluster.data()]].concat()));
    (code.unwrap(), stdout + &stderr)
}

#[track_caller]
fn has_callable(cluster: &Cluster, expected: [i64; 2]) {
    for (of, count) in ["alpha", "beta"].into_iter().zip(expected) {
        until("the callable leads", || {
            let funnel = cluster.get(&format!("/v1/companies/cmp_{of}/campaigns/cpg_{of}/funnel"))?;
            hold(
                list(&funnel, "steps")
                    .iter()
                    .any(|it| text(it, "name") == "callable" && int(it, "count") == count),
                &funnel,
            )
        });
    }
}

/// The rule in the gate's first answer about a call to a number that no lead has; empty if it is allowed.
fn gate_rule(cluster: &Cluster, of: &str) -> String {
    let request = CheckCallRequest {
        company_id: format!("cmp_{of}"),
        queue_id: format!("que_{of}"),
        contact_id: "ctc_manual".to_owned(),
        number: "+491713920009".to_owned(),
        stage: CallStage::Request.into(),
        ..Default::default()
    };
    let address = cluster.addresses["grpc"]["dialler"].as_str().unwrap();
    let answer = until("an answer of the gate", || {
        now(async || GateServiceClient::new(grpc::channel(address)).check_call(request.clone()).await)
            .map_err(|it| it.to_string())
    });
    answer.into_inner().refusal.map(|it| it.rule).unwrap_or_default()
}

#[test]
fn a_file_stops_leads_names_its_bad_rows_and_is_undone() {
    let dir = TempDir::new().unwrap();
    let cluster = configured(dir.path());
    let post =
        |path: &str, body: Value| cluster.post(&format!("/v1/companies/cmp_alpha/{path}"), &body).unwrap();
    leads(&cluster, &["import", "cmp_alpha", "cpg_alpha"], LEADS);
    leads(&cluster, &["import", "cmp_beta", "cpg_beta"], LEADS);
    let file = "\u{feff}Sperrliste\r\nName;Telefon\r\nUte;+49 (0)171 3920001\r\nTom;4,91714E+11\r\nEva;0171/3920002\r\nIna;0171 3920009\r\n";
    let counts = "4 rows: 3 added, 2 leads stopped, 1 unreadable\n";
    let (_, preview) = leads(&cluster, &["do-not-call", "--preview", "cmp_alpha"], file);
    assert!(preview.ends_with(counts), "{preview}");
    let (code, said) = leads(&cluster, &["do-not-call", "cmp_alpha"], file);
    assert!(code == 64 && said.contains(&format!("{counts}line 4: A spreadsheet")), "{said}");
    has_callable(&cluster, [1, 3]);

    assert_eq!(
        leads(&cluster, &["do-not-call", "--campaign", "cpg_alpha", "cmp_alpha"], "01713920002\n").0,
        0
    );
    let summary = || cluster.get("/v1/companies/cmp_alpha/do-not-call/summary").unwrap()["summary"].take();
    assert_eq!(int(&summary(), "entry_count"), 3);
    post(&format!("do-not-call/files/{}/undo", text(&summary()["imports"][0]["file"], "file_id")), json!({}));
    has_callable(&cluster, [2, 3]);
    let explained = post("leads/explain", json!({ "number": "+491713920002" }));
    assert_eq!(explained["otherSuppressions"][0]["campaignId"], "cpg_alpha");
    cluster.stop_and_verify();
}

#[test]
fn the_operators_list_holds_in_every_cell_for_later_leads_and_after_a_restore() {
    let dir = TempDir::new().unwrap();
    let (dir, cluster) = (dir.path(), configured(dir.path()));
    let (data, place) = (cluster.data(), backup_place(dir));
    let succeed = |args: &[&str]| {
        let said =
            told(&trunkline(&[args, &["--data", &data, "--set", "log.cells=2", "--set", &place]].concat()));
        assert_eq!(said.0, Some(0), "{said:?}");
    };
    leads(&cluster, &["import", "cmp_beta", "cpg_beta"], LEADS);
    succeed(&["backup"]);
    let (code, said) =
        leads(&cluster, &["do-not-call", "operator"], "0171 3920001\n0171 3920002\nMobile\n0171 3920009\n");
    assert!(code == 0 && said.contains("3 rows: 3 added, 0 unreadable"), "{said}");
    has_callable(&cluster, [0, 1]);
    assert_eq!(gate_rule(&cluster, "alpha"), "do_not_call", "also for a company that has never had a list");
    let (_, preview) = leads(&cluster, &["import", "--preview", "cmp_alpha", "cpg_alpha"], LEADS);
    assert!(preview.ends_with("2 of the leads would not be called: suppressed\n"), "{preview}");
    leads(&cluster, &["import", "cmp_alpha", "cpg_alpha"], LEADS);
    has_callable(&cluster, [1, 1]);

    let number = json!({ "number": "+49 171 3920001" });
    assert_eq!(ask(cluster.http(), "POST", "/v1/do-not-call/lift", ALPHA_KEY, Some(&number)).unwrap().0, 404);
    assert_ne!(cluster.post("/v1/companies/cmp_alpha/do-not-call/lift", &number).unwrap()["lifted"], true);
    assert_eq!(cluster.post("/v1/do-not-call/lift", &number).unwrap()["lifted"], true);
    has_callable(&cluster, [2, 2]);

    // The lift is lost with the log.
    cluster.stop_and_verify();
    std::fs::remove_dir_all(&data).unwrap();
    succeed(&["recover", "--no-later-invoices"]);
    let cluster = start(dir);
    assert_eq!(gate_rule(&cluster, "beta"), "do_not_call");
    has_callable(&cluster, [0, 1]);
    assert!(int(&cluster.post("/v1/do-not-call/find", &number).unwrap(), "suppressed_at_ms") > 0);
    cluster.stop_and_verify();
}
