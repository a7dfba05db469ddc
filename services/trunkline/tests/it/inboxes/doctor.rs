//! The commands that `trunkline doctor` prints bring back what is lost.

use std::path::Path;

use serde_json::json;
use tempfile::TempDir;

use crate::support::cluster::{Cluster, Starting, list, text, told, trunkline};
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

fn run(command: &[String]) {
    let command: Vec<String> = command.iter().map(|it| it.replace("=NUMBER", "=0")).collect();
    let (code, stdout, stderr) = told(&trunkline(&Vec::from_iter(command.iter().map(String::as_str))));
    assert_eq!(code, Some(0), "{command:?}: {stdout}{stderr}");
}

/// Expects these faults, and that the commands mend them.
#[track_caller]
fn mend(flags: &[&str], expected: &[&str]) {
    let (faults, commands) = doctor(flags);
    assert_eq!(faults, expected);
    commands.iter().for_each(|it| run(it));
    assert_eq!(doctor(flags).0, [""; 0]);
}

#[track_caller]
fn refuses_all_but_a_recovery(data: &Path, flags: &[&str]) {
    let mut process = Starting::new(data, &flags[2..]);
    let code = until("the end of the process", || process.ended().ok_or_else(|| "it runs".to_owned()));
    assert!(code == Some(1) && process.logged().contains("has not ended"), "{}", process.logged());
    for (command, flags) in
        [(&["backup"][..], flags), (&["recover", "--only", "keys"], flags), (&["verify"], &flags[..2])]
    {
        let (code, _, stderr) = told(&trunkline(&[command, flags].concat()));
        assert!(code == Some(1) && stderr.contains("has not ended"), "{command:?}: {stderr}");
    }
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
    // Without a backup there is no fault, and a command all the same.
    let commands = until("a sound cluster", || {
        let (faults, commands) = doctor(&flags);
        hold(faults.is_empty(), faults).map(|()| commands)
    });
    // A running process may make a key after the backup.
    cluster.stop();
    commands.iter().for_each(|it| run(it));

    // A run makes the backup whole again, but only a check shows that.
    run(&[&["backup", "verify"][..], &flags].concat().into_iter().map(str::to_owned).collect::<Vec<_>>());
    lose(&place.join("objects/messages/threads"));
    assert_eq!(told(&trunkline(&[&["backup", "verify"][..], &flags].concat())).0, Some(1));
    let (faults, commands) = doctor(&flags);
    assert_eq!((faults, commands.len()), (vec!["backup".to_owned()], 2));
    run(&commands[0]);
    mend(&flags, &["backup"]);

    lose(&data.join("channels/objects"));
    lose(&data.join("keys"));
    mend(&flags, &["keys", "messages"]);
    lose(&data.join("agent-state"));
    assert_eq!(doctor(&flags).0, ["voters"]);
    // The process makes the folder again, and never becomes ready.
    let refusing = Starting::new(&data, &flags[2..]);
    let commands = until("the voter's refusal", || {
        let (faults, commands) = doctor(&flags);
        hold(commands.first().is_some_and(|it| it[0] == "recover"), faults).map(|()| commands)
    });
    refusing.kill();
    commands.iter().for_each(|it| run(it));
    let cluster = Cluster::start(&data, &flags[2..]);
    has_message(&cluster);
    cluster.kill();

    std::fs::write(data.join("log/contacts/0/QUARANTINED"), "").unwrap();
    assert_eq!(doctor(&flags), (vec!["log".to_owned()], Vec::new()));
    // A new installation's keys and databases must not pass for the restored cluster's.
    lose(&data);
    Cluster::start(&data, &[]).stop();
    assert_eq!(doctor(&flags), (vec!["log".to_owned()], Vec::new()));
    lose(&data.join("log"));
    let (code, _, stderr) = told(&trunkline(&[&["recover", "--no-later-invoices"][..], &flags].concat()));
    assert!(code == Some(64) && stderr.contains("of another installation"), "{stderr}");

    lose(&data);
    let recover =
        |more: &[&str]| told(&trunkline(&[&["recover", "--no-later-invoices"], more, &flags].concat()));
    assert_eq!(recover(&["--dry-run"]).0, Some(0));
    refuses_all_but_a_recovery(&data, &flags);
    // The recovery fails between the logs and the messages.
    std::fs::write(data.join("channels"), "").unwrap();
    let (code, _, stderr) = recover(&[]);
    assert!(code == Some(1) && stderr.contains("channels/objects"), "{stderr}");
    std::fs::remove_file(data.join("channels")).unwrap();
    refuses_all_but_a_recovery(&data, &flags);
    let (code, _, stderr) = told(&trunkline(&["recover", "--no-later-invoices", "--data", &data_flag]));
    assert!(code == Some(64) && stderr.contains("name the backup with --from"), "{stderr}");
    mend(&flags, &["log"]);
    has_message(&Cluster::start(&data, &flags[2..]));
}
