//! The commands that `trunkline doctor` prints bring back what is lost.

use std::path::Path;

use serde_json::json;
use tempfile::TempDir;

use crate::support::cluster::{Cluster, list, text, told, trunkline};
use crate::support::operator::document_with;
use crate::support::{hold, until};

const INBOX: &str = "    inboxes: [{ id: inb_app, name: App, queue: que_chat, api: {} }]
    queues:
      - { id: que_chat, name: Chat, channel: chat, offer_timeout: 30s }
";

/// The faulty parts, and the commands as they are printed.
fn doctor(flags: &[&str]) -> (Vec<String>, Vec<Vec<String>>) {
    let (code, stdout, stderr) = told(&trunkline(&[&["doctor"], flags].concat()));
    let words = |line: &str| line.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let faults: Vec<_> =
        stdout.lines().filter(|it| it.contains(" FAULT ")).map(|it| words(it).remove(0)).collect();
    assert_eq!(code, Some(i32::from(!faults.is_empty())), "{stdout}{stderr}");
    (faults, stdout.lines().filter_map(|it| it.strip_prefix("   trunkline ")).map(words).collect())
}

/// Expects these faults, and runs the commands until there is none.
#[track_caller]
fn mend(flags: &[&str], expected: &[&str]) {
    let (faults, commands) = doctor(flags);
    assert_eq!(faults, expected);
    for command in commands {
        let command: Vec<String> = command.iter().map(|it| it.replace("=NUMBER", "=0")).collect();
        let (code, stdout, stderr) = told(&trunkline(&Vec::from_iter(command.iter().map(String::as_str))));
        assert_eq!(code, Some(0), "{command:?}: {stdout}{stderr}");
    }
    assert_eq!(doctor(flags), (Vec::new(), Vec::new()));
}

#[test]
fn its_commands_bring_back_a_store_the_voters_and_the_whole_cluster() {
    let dir = TempDir::new().unwrap();
    let (data, place) = (dir.path().join("data"), dir.path().join("backup"));
    std::fs::create_dir(&place).unwrap();
    let (data_flag, setting) =
        (data.display().to_string(), format!("backup.place=file://{}", place.display()));
    let flags = ["--data", &data_flag, "--set", &setting];
    let lose = |path: &Path| std::fs::remove_dir_all(path).unwrap();

    let cluster = Cluster::start(&data, &flags[2..]);
    cluster.apply_text(
        dir.path(),
        &document_with(&[("    queues:\n      - id: que_alpha ", &format!("{INBOX}      - id: que_alpha "))]),
    );
    let message = json!({ "externalId": "1", "address": "ann", "text": "hello" });
    let posted =
        until("the inbox", || cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &message));
    let has_message = |cluster: &Cluster| {
        until("the message", || {
            let thread =
                cluster.get(&format!("/v1/companies/cmp_alpha/threads/{}", text(&posted, "thread_id")))?;
            hold(list(&thread, "messages").iter().any(|it| text(&it["content"], "text") == "hello"), &thread)
        });
    };
    // No backup is no fault, and has a command all the same.
    until("voters that serve", || {
        let (faults, _) = doctor(&flags);
        hold(faults.is_empty(), faults)
    });
    mend(&flags, &[]);
    cluster.stop();

    lose(&data.join("channels/objects"));
    lose(&data.join("keys"));
    mend(&flags, &["keys", "messages"]);
    lose(&data.join("agent-state"));
    mend(&flags, &["voters"]);
    let cluster = Cluster::start(&data, &flags[2..]);
    has_message(&cluster);
    cluster.kill();

    lose(&data);
    mend(&flags, &["log"]);
    has_message(&Cluster::start(&data, &flags[2..]));
}
