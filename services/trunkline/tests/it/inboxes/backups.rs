//! `trunkline backup` and `trunkline recover` beside a running process.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::cluster::{Cluster, list, text, told, trunkline};
use crate::support::{hold, until};

const DOCUMENT: &str = "operator: { id: opr_test, name: Test, time_zone: UTC }
companies:
  - id: cmp_alpha
    name: Alpha
    service_level_threshold: 20s
    queues: [{ id: que_chat, name: Chat, channel: chat, offer_timeout: 30s }]
    inboxes: [{ id: inb_app, name: App, queue: que_chat, api: {} }]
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
        let message = json!({ "externalId": name, "address": name, "text": name });
        let posted =
            until("the inbox", || cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &message));
        text(&posted, "thread_id").to_owned()
    });
    succeed(&["backup"]);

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
