//! A process whose key store, messages, archive or journal are lost.

use std::path::Path;

use serde_json::{Value, json};
use trunkline_rig::http::Rest;
use trunkline_runtime_log::EmbeddedLog;
use trunkline_runtime_log::settings::{LOG_DIR, log_settings};
use trunkline_runtime_stores::{NamedStores, StoreKind};

use super::Centre;
use crate::support::cluster::{Cluster, Starting, list, text, told, trunkline};
use crate::support::{hold, now, until};

fn post(centre: &Centre, id: &str) -> Result<Value, String> {
    let body = json!({ "externalId": id, "address": id, "text": id });
    centre.cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &body)
}

fn first_text(centre: &Centre, posted: &Value) -> Result<String, String> {
    let thread = centre.thread(text(posted, "thread_id"))?;
    Ok(text(&list(&thread, "messages")[0]["content"], "text").to_owned())
}

fn named(data: &Path) -> Result<NamedStores, String> {
    now(async || {
        let log =
            log_settings(data, None, &[]).unwrap().open_to_read(data).await.map_err(|it| it.to_string())?;
        let cluster = EmbeddedLog::cluster_of(&data.join(LOG_DIR)).unwrap().unwrap();
        NamedStores::read(&log, &cluster).await.map_err(|it| it.to_string())
    })
}

#[test]
fn a_lost_store_is_refused_until_it_is_back_or_its_loss_is_accepted() {
    let centre = Centre::start(&["{ id: inb_app, name: App, queue: que_chat, api: {} }".to_owned()], &[]);
    let first = until("the inbox", || post(&centre, "first"));
    let (data, data_text) = (centre.cluster.data.clone(), centre.cluster.data());
    let run = |args: &[&str]| told(&trunkline(&[args, &["--data", &data_text]].concat()));
    until("the records of both stores", || {
        let named = named(&data)?;
        let has_key = named.get(StoreKind::Keys).is_some_and(|it| it.keys.contains_key("cmp_alpha"));
        hold(has_key && named.get(StoreKind::Messages).is_some(), named)
    });
    assert_eq!(run(&["accept-loss", "messages", "--yes"]).0, Some(64), "nothing is lost");
    assert_eq!(run(&["rotate-key", "--company-keys"]).0, Some(0));

    let (keys, aside) = (data.join("keys"), data.with_extension("keys"));
    let centre = centre.restart(|| {
        std::fs::rename(&keys, &aside).unwrap();
        let mut refused = Starting::new(&data, &[]);
        assert_eq!(until("the exit", || refused.ended().ok_or_else(|| refused.logged())), Some(1));
        assert!(
            refused.logged().contains("`trunkline recover --only keys --from BACKUP`"),
            "{}",
            refused.logged()
        );
        assert!(run(&["rotate-key"]).2.contains("the key store is empty"));
        // Neither has made a key.
        std::fs::remove_dir(keys.join("store")).unwrap();
        std::fs::rename(&aside, &keys).unwrap();
    });
    assert_eq!(until("the message", || first_text(&centre, &first)), "first");

    let centre = centre.restart(|| std::fs::remove_dir_all(data.join("channels/objects")).unwrap());
    until("the metric", || {
        let ops = Rest::new(&centre.cluster.ops().to_string(), "");
        let (_, metrics) =
            now(async || ops.ask("GET", "/metrics", None).await).map_err(|it| it.to_string())?;
        hold(metrics.contains("trunkline_store_refused{store=\"messages\"} 1"), metrics)
    });
    assert!(post(&centre, "second").is_err());
    assert!(run(&["accept-loss", "messages"]).1.contains("nothing was changed"));
    assert_eq!(std::fs::read_dir(data.join("channels/objects")).unwrap().count(), 0);
    assert_eq!(run(&["accept-loss", "messages", "--yes"]).0, Some(0));
    let second = until("the new store", || post(&centre, "second"));
    assert_eq!(until("its message", || first_text(&centre, &second)), "second");
}

const DOCUMENT: &str = "operator: { id: opr_test, name: Test, time_zone: UTC }
companies: [{ id: cmp_alpha, name: Alpha, service_level_threshold: 20s }]
api_keys: [{ name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }]
";

#[test]
fn an_empty_mount_point_becomes_the_journal_only_by_a_restore_or_an_accepted_loss() {
    let dir = tempfile::TempDir::new().unwrap();
    let [data, place, archive, copy] = ["data", "backup", "archive", "copy"].map(|it| dir.path().join(it));
    let unmount = |path: &Path, aside: &str| {
        std::fs::rename(path, dir.path().join(aside)).unwrap();
        std::fs::create_dir(path).unwrap();
    };
    [&place, &archive].into_iter().for_each(|it| std::fs::create_dir(it).unwrap());
    let [data_flag, copy_flag] = [&data, &copy].map(|it| it.display().to_string());
    let settings = [
        format!("backup.place=file://{}", place.display()),
        format!("log.archive=file://{}", archive.display()),
    ];
    let flags = ["--set", settings[0].as_str(), "--set", settings[1].as_str()];
    let run = |args: &[&str], code: i32| {
        let (ended, stdout, stderr) = told(&trunkline(&[args, &["--data", &data_flag], &flags].concat()));
        assert_eq!(ended, Some(code), "{args:?}: {stdout}{stderr}");
        stdout + &stderr
    };
    let suppress = |cluster: &Cluster, number: &str| {
        cluster.post("/v1/companies/cmp_alpha/do-not-call", &json!({ "numbers": [number] }))
    };
    let cluster = Cluster::start(&data, &flags);
    cluster.apply_text(dir.path(), DOCUMENT);
    until("the first entry", || suppress(&cluster, "+4930555001"));
    until("the records of both places", || {
        let named = named(&data)?;
        hold(named.get(StoreKind::Archive).and(named.get(StoreKind::Journal)).is_some(), named)
    });
    run(&["backup", "--to", &copy_flag], 0);

    unmount(&place, "share");
    until("the cause", || {
        let answer = suppress(&cluster, "+4930555002");
        hold(
            answer.as_ref().is_err_and(|it| it.contains("the journal does not answer, or is refused")),
            answer,
        )
    });
    assert!(run(&["backup"], 1).contains("`trunkline accept-loss journal`"));
    assert_eq!(std::fs::read_dir(&place).unwrap().count(), 0);
    run(&["accept-loss", "journal", "--yes"], 0);
    until("the new journal", || suppress(&cluster, "+4930555002"));

    cluster.kill();
    for (path, aside) in [(&data, "lost-data"), (&place, "lost-backup"), (&archive, "lost-archive")] {
        unmount(path, aside);
    }
    let report = run(&["recover", "--from", &copy_flag, "--no-later-invoices"], 0);
    assert!(report.contains("new: log.archive") && report.contains("new: backup.place"), "{report}");
    let cluster = Cluster::start(&data, &flags);
    until("the restored journal", || suppress(&cluster, "+4930555003"));
    for store in ["archive", "journal"] {
        assert!(run(&["accept-loss", store], 64).contains("is in order"));
    }
}
