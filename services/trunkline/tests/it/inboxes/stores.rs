//! A process whose key store or store of messages is lost.

use std::path::Path;

use serde_json::{Value, json};
use trunkline_rig::http::Rest;
use trunkline_runtime_host::store_identity::{NamedStores, StoreKind};
use trunkline_runtime_log::EmbeddedLog;
use trunkline_runtime_log::settings::{LOG_DIR, log_settings};

use super::Centre;
use crate::support::cluster::{Starting, list, text, told, trunkline};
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
