//! `trunkline backup` and `trunkline recover` beside a running process.

use std::path::Path;

use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_runtime_log::EmbeddedLog;
use trunkline_runtime_log::settings::{LOG_DIR, log_settings};
use trunkline_runtime_stores::{NamedStores, StoreKind};

use crate::peer::Peer;
use crate::support::cluster::{Cluster, list, text, told, trunkline};
use crate::support::{hold, now, until};

const DOCUMENT: &str = "operator: { id: opr_test, name: Test, time_zone: UTC }
companies:
  - id: cmp_alpha
    name: Alpha
    service_level_threshold: 20s
    queues: [{ id: que_chat, name: Chat, channel: chat, offer_timeout: 30s }]
    inboxes: [{ id: inb_app, name: App, queue: que_chat, api: { files: true } }]
api_keys: [{ name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }]
";

#[test]
fn a_lost_store_fails_the_backup_and_comes_back_and_a_restore_repeats_an_erasure() {
    let dir = TempDir::new().unwrap();
    let (data, place) = (dir.path().join("data"), dir.path().join("backup"));
    std::fs::create_dir(&place).unwrap();
    let (data_flag, setting) =
        (data.display().to_string(), format!("backup.place=file://{}", place.display()));
    let run = |args: &[&str]| told(&trunkline(&[args, &["--data", &data_flag, "--set", &setting]].concat()));
    let succeed = |args: &[&str]| {
        let (code, stdout, stderr) = run(args);
        assert_eq!(code, Some(0), "{args:?}: {stdout}{stderr}");
        stdout
    };
    let cluster = Cluster::start(&data, &["--set", &setting]);
    cluster.apply_text(dir.path(), DOCUMENT);
    let [ann, bob] = ["ann", "bob"].map(|name| {
        let message = json!({ "externalId": name, "address": name, "text": name, "files": [{ "fileName": "a.txt", "content": "aGk=" }] });
        let posted =
            until("the inbox", || cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &message));
        text(&posted, "thread_id").to_owned()
    });
    succeed(&["backup"]);

    let folder = data.join(format!("channels/objects/threads/cmp_alpha/{}/{bob}", &bob[bob.len() - 2..]));
    let mut objects = std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    std::fs::remove_file(objects.find(|it| it.to_string_lossy().ends_with("-0")).unwrap()).unwrap();
    let (code, _, stderr) = run(&["backup"]);
    assert!(code == Some(1) && stderr.contains("lacks 1 files"), "an attachment is lost: {stderr}");

    std::fs::remove_dir_all(data.join("channels/objects/threads")).unwrap();
    let (code, _, stderr) = run(&["backup"]);
    assert!(code == Some(1) && stderr.contains("`trunkline recover --only messages`"), "{stderr}");
    let report = succeed(&["recover", "--only", "messages"]);
    assert!(report.contains("restored: ") && !report.contains("lost: "), "{report}");
    succeed(&["backup"]);
    let report = succeed(&["backup", "verify"]);
    assert!(report.contains("can be restored") && !report.contains("not checked"), "{report}");

    // An erasure that only the journal knows.
    cluster.kill();
    std::fs::remove_dir_all(&data).unwrap();
    let manifest: Value = serde_json::from_slice(&std::fs::read(place.join("backup.json")).unwrap()).unwrap();
    let cluster_id = manifest["cluster"].as_str().unwrap();
    assert!(succeed(&["backup", "list"]).contains(&format!("log.cluster={cluster_id}")));
    let journal = place.join(cluster_id).join("journal/erasures");
    std::fs::create_dir_all(&journal).unwrap();
    let erasure =
        json!({ "erasure_id": "1", "company_id": "cmp_alpha", "thread_count": 1, "threads": [&ann] });
    std::fs::write(journal.join("1"), erasure.to_string()).unwrap();
    let report = succeed(&["recover", "--no-later-invoices"]);
    assert!(report.contains("repeated: 1 erasures") && report.contains("journal: 1 erasures"), "{report}");
    let has_key = |thread: &String| data.join(format!("keys/store/keys/cmp_alpha/threads.{thread}")).exists();
    assert_eq!([&ann, &bob].map(has_key), [false, true]);

    let cluster = Cluster::start(&data, &["--set", &setting]);
    until("the other customer's message", || {
        let thread = cluster.get(&format!("/v1/companies/cmp_alpha/threads/{bob}"))?;
        hold(list(&thread, "messages").iter().any(|it| text(&it["content"], "text") == "bob"), &thread)
    });
}

/// That release wrote the backup of a cluster with `DOCUMENT`, one message and one imported call. It is never written again.
#[test]
fn a_backup_of_the_release_4b834d71_is_verified_restored_and_continued() {
    let dir = TempDir::new().unwrap();
    let packed = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/releases/backup-4b834d71.tar.gz");
    let mut tar = std::process::Command::new("tar");
    assert!(
        tar.args(["--no-same-owner", "-xzf", packed]).current_dir(dir.path()).status().unwrap().success()
    );
    let (data, setting) =
        (dir.path().join("data"), format!("backup.place=file://{}/backup", dir.path().display()));
    let succeed = |args: &[&str]| {
        let (code, stdout, stderr) =
            told(&trunkline(&[args, &["--data", &data.to_string_lossy(), "--set", &setting]].concat()));
        assert_eq!(code, Some(0), "{args:?}: {stdout}{stderr}");
    };
    succeed(&["backup", "verify"]);
    succeed(&["recover", "--no-later-invoices"]);

    let cluster = Cluster::start(&data, &["--set", &setting]);
    until("the message and the caller's number", || {
        let thread = cluster.get("/v1/companies/cmp_alpha/threads/thr_01mb2vaphcv03v1fyh6mxj24ah")?;
        hold(list(&thread, "messages").iter().any(|it| text(&it["content"], "text") == "hello"), &thread)?;
        let found = cluster
            .post("/v1/companies/cmp_alpha/personal-data:export", &json!({ "address": "+493023125555" }))?;
        hold(
            list(&found, "contacts").iter().any(|it| text(&it["contact"], "caller") == "+493023125555"),
            &found,
        )
    });
    cluster.stop();
    succeed(&["backup", "--take-over"]);
    succeed(&["backup", "verify"]);
}

#[test]
fn a_restore_passes_over_a_damaged_attachment_and_says_that_a_key_version_is_not_in_the_backup() {
    let dir = TempDir::new().unwrap();
    let (data, place) = (dir.path().join("data"), dir.path().join("backup"));
    std::fs::create_dir(&place).unwrap();
    let (data_flag, setting) =
        (data.display().to_string(), format!("backup.place=file://{}", place.display()));
    let run = |args: &[&str], expected: i32| {
        let (code, stdout, stderr) =
            told(&trunkline(&[args, &["--data", &data_flag, "--set", &setting]].concat()));
        assert_eq!(code, Some(expected), "{args:?}: {stdout}{stderr}");
        format!("{stdout}{stderr}")
    };
    let cluster = Cluster::start(&data, &["--set", &setting]);
    cluster.apply_text(dir.path(), DOCUMENT);
    let message = json!({ "externalId": "1", "address": "ann", "text": "ann", "files": [{ "fileName": "a.txt", "content": "aGk=" }] });
    let posted =
        until("the inbox", || cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &message));
    let ann = text(&posted, "thread_id");
    run(&["backup"], 0);
    cluster.kill();
    std::fs::remove_dir_all(&data).unwrap();
    let folder = place.join(format!("objects/messages/threads/cmp_alpha/{}/{ann}", &ann[ann.len() - 2..]));
    let mut objects = std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    std::fs::write(objects.find(|it| it.to_string_lossy().ends_with("-0")).unwrap(), "rotten").unwrap();

    assert!(run(&["backup", "verify"], 1).contains("is damaged"));
    for args in [&["recover", "--no-later-invoices"][..], &["recover", "--only", "messages"][..]] {
        let report = run(args, 0);
        assert!(report.contains("damaged: 1 files of messages") && !report.contains("delete"), "{report}");
    }
    let cluster = Cluster::start(&data, &["--set", &setting]);
    until("the message", || {
        let thread = cluster.get(&format!("/v1/companies/cmp_alpha/threads/{ann}"))?;
        hold(list(&thread, "messages").iter().any(|it| text(&it["content"], "text") == "ann"), &thread)
    });
    run(&["backup", "--accept-loss", "messages"], 0);
    run(&["backup", "verify"], 0);

    let (code, stdout, stderr) = told(&trunkline(&["rotate-key", "--company-keys", "--data", &data_flag]));
    assert_eq!(code, Some(0), "{stdout}{stderr}");
    let cluster_id = EmbeddedLog::cluster_of(&data.join(LOG_DIR)).unwrap().unwrap();
    until("the record of the new version", || {
        let named = now(async || {
            let section = log_settings(&data, None, &[]).unwrap();
            let log = section.open_to_read(&data).await.map_err(|it| it.to_string())?;
            NamedStores::read(&log, &cluster_id).await.map_err(|it| it.to_string())
        })?;
        hold(named.get(StoreKind::Keys).is_some_and(|it| it.keys.contains_key("cmp_alpha.1")), named)
    });
    cluster.kill();
    std::fs::remove_dir_all(data.join("keys/store")).unwrap();
    let refusal = run(&["recover", "--only", "keys"], 1);
    assert!(refusal.contains("no sound copy") && !refusal.contains("recover --only"), "{refusal}");
}

const FEES: &str = "operator:
  id: opr_test
  name: Test
  time_zone: UTC
  sellers:
    - id: sel_main
      name: Service GmbH
      address: { street: Deichweg 1, postcode: 25761, city: Büsum, country: DE }
      vat_id: DE123456788
      account: { number: DE89 3704 0044 0532 0130 00 }
      number_prefix: RS-
companies:
  - id: cmp_fees
    name: Fees
    service_level_threshold: 20s
    invoicing:
      seller: sel_main
      name: Fees AG
      address: { street: Markt 2, postcode: 25746, city: Heide, country: DE }
      language: en
      vat: 19 %
    contracts: [{ id: ctr_fees, version: 1, effective_from: 2026-01-01, fees: [{ name: line, price: 10.00 EUR }] }]
";

/// Backs up between the invoices of two months, loses everything else, and restores. `settings` say how `place` is reached.
fn restore_between_two_invoices(dir: &Path, place: &str, settings: &[&str]) {
    let data = dir.join("data");
    let data_flag = data.display().to_string();
    let run = |args: &[&str]| {
        let (code, stdout, stderr) = told(&trunkline(&[args, &["--data", &data_flag]].concat()));
        if code == Some(0) { Ok(stdout) } else { Err(format!("{args:?}: {stdout}{stderr}")) }
    };
    let issue = |month: &str| until("an invoice", || run(&["invoice", "issue", "cmp_fees", month]));
    let january = || until("the invoice", || run(&["invoice", "cmp_fees", "2026-01"]));
    let cluster = Cluster::start(&data, &[]);
    cluster.apply_text(dir, FEES);
    assert!(issue("2026-01").contains("RS-000001"));
    let issued = january();
    run(&[&["backup", "--to", place], settings].concat()).unwrap();
    assert!(issue("2026-02").contains("RS-000002"));
    cluster.kill();
    std::fs::remove_dir_all(&data).unwrap();

    let report = run(&[&["backup", "verify", "--from", place], settings].concat()).unwrap();
    assert!(report.contains("can be restored") && !report.contains("not checked"), "{report}");
    let report =
        run(&[&["recover", "--from", place, "--last-invoice", "sel_main=2"], settings].concat()).unwrap();
    assert!(report.contains("lost: the invoice number 2 of seller sel_main"), "{report}");
    let cluster = Cluster::start(&data, &[]);
    assert_eq!(january(), issued);
    assert!(issue("2026-02").contains("RS-000003"));
    cluster.stop_and_verify();
}

#[test]
fn a_restore_keeps_the_issued_month_and_gives_the_lost_one_a_new_number() {
    let dir = TempDir::new().unwrap();
    restore_between_two_invoices(dir.path(), &dir.path().join("backup").display().to_string(), &[]);
}

#[test]
#[ignore = "needs TRUNKLINE_PEERS"]
fn a_backup_in_a_bucket_is_verified_and_restored() {
    let dir = TempDir::new().unwrap();
    let storage = Peer::start("storage", dir.path());
    let endpoint = format!("log.s3_endpoint=http://127.0.0.1:{}", storage.port);
    let settings = [endpoint.as_str(), "log.s3_access_key_id=key", "log.s3_secret_access_key=secret"];
    restore_between_two_invoices(
        dir.path(),
        "s3://lake/backups",
        settings.map(|it| ["--set", it]).as_flattened(),
    );
}

#[test]
fn the_status_of_the_set_up_has_the_last_backup_and_no_invitation_goes_without_a_mail_server() {
    let dir = TempDir::new().unwrap();
    let (data, place) = (dir.path().join("data"), dir.path().join("backup"));
    std::fs::create_dir(&place).unwrap();
    let cluster = Cluster::start(&data, &[]);
    cluster.apply_text(
        dir.path(),
        &format!("{DOCUMENT}people: [{{ login: ada@example.com, name: Ada, role: administrator }}]"),
    );
    let status = until("the key", || cluster.get("/v1/setup"));
    let flags = ["keyStoreConfigured", "mailConfigured", "backupConfigured"].map(|it| status[it] == true);
    assert_eq!(flags, [true, false, false]);
    for (login, portal, reason) in [
        ("ada", "https://portal.example", "NO_MAIL_SERVER"),
        ("ben", "https://portal.example", "PERSON_UNKNOWN"),
        ("ada", "https://portal.example\nand", "portal_address"),
    ] {
        let path = format!("/v1/people/{login}@example.com:sendInvitation");
        let refusal = cluster.post(&path, &json!({ "portalAddress": portal })).unwrap_err();
        assert!(refusal.contains(reason), "{refusal}");
    }

    let (flag, setting) = (cluster.data(), format!("backup.place=file://{}", place.display()));
    cluster.stop();
    let backup = told(&trunkline(&["backup", "--data", &flag, "--set", &setting]));
    assert_eq!(backup.0, Some(0), "{backup:?}");
    let cluster = Cluster::start(&data, &["--set", &setting]);
    until("the backup", || {
        let status = cluster.get("/v1/setup")?;
        hold(status["backupConfigured"] == true && text(&status, "backed_up_at_ms").len() > 1, &status)
    });
}
