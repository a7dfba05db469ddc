//! A cluster whose log on Kafka has lost its beginning, and whose archive is in a bucket, starts again on an empty disk. It reads its
//! snapshots and what came since, and nothing that is alive is lost.
use crate::peer::Peer;
use crate::support;

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use support::cluster::{Cluster, ask, facts, field, int, list, replay, text, told, trunkline, verify};
use support::operator::{ALPHA, ALPHA_KEY, Answer, at_work, document_with};
use support::sipp::{Sipp, call};
use support::{hold, until};
use tempfile::TempDir;
use trunkline_rig::Brokers;

const FOLDS: [&str; 4] =
    ["fold=\"routing\"", "fold=\"media-agents\"", "fold=\"media-contacts\"", "fold=\"directory\""];

/// The tests' operator with an e-mail queue that no agent serves, and a trunk for callbacks.
fn operate(cluster: &Cluster, dir: &Path) {
    let letters = "      - { id: que_letters, name: Letters, channel: email, offer_timeout: 60s }\n    flows:\n      - { id: flw_alpha,";
    let trunk = "operator:\n  trunks: [{ id: trk_carrier, address: \"127.0.0.1:9\" }]\n";
    let document =
        document_with(&[("    flows:\n      - { id: flw_alpha,", letters), ("operator:\n", trunk)]);
    cluster.apply_text(dir, &document);
}

/// Opens something for Alpha with its own key; gives the contact.
fn open(cluster: &Cluster, what: &str, body: &Value) -> String {
    let path = format!("/v1/companies/cmp_alpha/{what}");
    let (status, opened) = ask(cluster.http(), "POST", &path, ALPHA_KEY, Some(body)).unwrap();
    assert_eq!(status, 200, "{opened}");
    text(&opened, "contact_id").to_owned()
}

/// The live state: the waiting e-mail, the promised callback, and the signed-in agents with their phones.
fn alive(cluster: &Cluster, letter: &str) -> Result<Value, String> {
    let why = cluster.get(&format!("/v1/contacts/{letter}/explain"))?;
    let callbacks = cluster.get("/v1/companies/cmp_alpha/callbacks")?;
    let promised: Vec<_> = list(&callbacks, "callbacks")
        .iter()
        .map(|it| (text(field(it, "contact"), "contact_id"), field(it, "due_at_ms")))
        .collect();
    let agents = cluster.get("/v1/agents")?;
    let at_work: Vec<_> = list(&agents, "agents")
        .iter()
        .map(|it| (text(it, "agent_id"), text(it, "activity"), text(it, "device_uri")))
        .collect();
    Ok(json!([text(&why, "reason"), promised, at_work]))
}

/// The records of the contacts that are over.
fn served(cluster: &Cluster) -> Result<Vec<Value>, String> {
    let records = cluster.contacts()?;
    Ok(records.into_iter().filter(|it| int(it, "ended_at_ms") > 0).collect())
}

/// Deletes everything in a data directory but its settings, its identity and the votes of its replica.
fn forget(data: &Path) {
    for entry in std::fs::read_dir(data).unwrap().map(|entry| entry.unwrap().path()) {
        match entry.file_name().and_then(|name| name.to_str()).unwrap_or_default() {
            "trunkline.toml" | "node_id" => {}
            "agent-state" => std::fs::remove_dir_all(entry.join("state")).unwrap(),
            _ if entry.is_dir() => std::fs::remove_dir_all(entry).unwrap(),
            _ => std::fs::remove_file(entry).unwrap(),
        }
    }
}

struct Place {
    brokers: Brokers,
    runtime: tokio::runtime::Runtime,
    dir: TempDir,
    _storage: Peer,
    data: PathBuf,
    /// Settings of the same log, without its archive.
    bare: PathBuf,
}

impl Place {
    /// One broker, and an archive in a bucket.
    fn new() -> Self {
        let (runtime, dir) = (tokio::runtime::Runtime::new().unwrap(), TempDir::new().unwrap());
        let brokers = runtime.block_on(Brokers::up(&dir.path().join("kafka"), 1)).unwrap();
        let storage = Peer::start("storage", dir.path());
        let archive = format!(
            "archive = \"s3://lake/old/logs\"\ns3_endpoint = \"http://127.0.0.1:{}\"\n\
                 s3_access_key_id = \"key\"\ns3_secret_access_key = \"secret\"\n",
            storage.port
        );
        let (data, bare) = (dir.path().join("data"), dir.path().join("bare"));
        let log = format!(
            "[log]\nkind = \"kafka\"\ncluster = \"cls_long\"\nbrokers = \"{}\"\n",
            brokers.addresses()
        );
        let archived = format!(
            "{log}{archive}kept_ms = 0\nsnapshot_every_count = 5\n[reporting]\ncopy_every_count = 20\n"
        );
        for (place, settings) in [(&data, &archived), (&bare, &log)] {
            std::fs::create_dir(place).unwrap();
            std::fs::write(place.join("trunkline.toml"), settings).unwrap();
        }
        Self { brokers, runtime, dir, _storage: storage, data, bare }
    }

    fn run(&self, data: &Path, words: &[&str]) -> (Option<i32>, String, String) {
        told(&trunkline(&[words, &["--data", &data.display().to_string()]].concat()))
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let _ = self.runtime.block_on(self.brokers.down());
    }
}

#[test]
#[ignore = "needs TRUNKLINE_PEERS"]
fn on_an_empty_disk_and_a_cut_log_everything_goes_on_from_snapshots_in_a_bucket() {
    let place = Place::new();
    let data = &place.data;
    assert_eq!(place.run(data, &["topics", "create", "--replicas", "1"]).0, Some(0));
    let cluster = Cluster::with_operator(data, &[]);
    operate(&cluster, place.dir.path());
    // Only a long directory log is read from its snapshot.
    let alerts = json!({"kind": "ALERT_KIND_LONG_WAIT", "queueIds": ["que_alpha"], "author": "ada"});
    for _ in 0..260 {
        cluster.post("/v1/floor/alerts:acknowledge", &alerts).unwrap();
    }
    let letter = open(&cluster, "contacts", &json!({ "queueId": "que_letters", "author": "desk" }));
    let tomorrow_ms = std::time::SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis() + 86_400_000;
    let callback = json!({
        "queueId": "que_alpha", "number": "+4917139200009", "dueAtMs": tomorrow_ms.to_string(), "author": "desk"
    });
    open(&cluster, "callbacks", &callback);
    let phone = at_work(&cluster, place.dir.path(), "agt_1", &[Answer::Talk]);
    for number in ["+4917139200001", "+4917139200002"] {
        let mut caller: Sipp = call(place.dir.path(), cluster.sip(), number, ALPHA, 1_500);
        caller.ends_well();
    }
    until("an agent who is free again", || {
        let agents = cluster.agents()?;
        hold(agents["agt_1"] == "ready", agents)
    });
    // The e-mail is the very first contact, so the logs no longer have its beginning.
    until("logs without their beginning", || {
        let (code, _, stderr) = place.run(&place.bare, &["topics", "check", "--replicas", "1"]);
        let cut = stderr.contains("older records were deleted, and `log.archive` names no place");
        hold(code == Some(1) && cut && !stderr.starts_with("trunkline: 1 "), stderr)
    });
    until("a snapshot of each state, and a copy of the reports", || {
        let logged = cluster.logged();
        let all = FOLDS
            .iter()
            .all(|fold| logged.lines().any(|it| it.contains("took a snapshot") && it.contains(fold)));
        hold(all && logged.contains("copied a store"), logged.lines().count())
    });
    // The states of reporting and billing are those of the logs, before and after.
    cluster.equals_replay();
    let before = (alive(&cluster, &letter).unwrap(), served(&cluster).unwrap());
    assert!(before.1.len() == 2 && before.0[0] == "nobody_can", "{before:?}");
    drop(phone);
    cluster.quiet();
    cluster.kill();
    forget(data);

    let cluster = Cluster::start(data, &[]);
    until("that everything is as it was", || {
        let after = (alive(&cluster, &letter)?, served(&cluster)?);
        hold(after == before, (&after, &before))
    });
    cluster.equals_replay();
    let logged = cluster.logged();
    for begun in FOLDS.into_iter().chain(["name=\"reporting"]) {
        let began = ["began with a snapshot", "store begins with a copy"];
        let said = |line: &str| line.contains(begun) && began.iter().any(|it| line.contains(it));
        assert!(logged.lines().any(said), "{begun}: {logged}");
    }
    cluster.quiet();
    cluster.stop();

    // Every command reads bucket and log as one.
    verify(data);
    assert!(facts(data, "contacts").unwrap().len() > 20);
    let (code, story, stderr) = place.run(data, &["contact", &letter]);
    assert!(code == Some(0) && story.contains("ContactArrived"), "{story}{stderr}");
    let copy = place.dir.path().join("copy");
    let (code, _, stderr) = place.run(data, &["export", "--to", &copy.display().to_string()]);
    assert_eq!(code, Some(0), "{stderr}");
    assert_eq!(replay(&copy), replay(data));
}
