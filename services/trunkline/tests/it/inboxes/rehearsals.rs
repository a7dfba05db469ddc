//! A backup that is checked, or restored elsewhere while its cluster goes on.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::{TcpListener, UdpSocket};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_model::samples::{self, FactRecorder};
use trunkline_model::vocabulary::{Cell, ContactEndCause, Epoch};
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::settings::{LOG_DIR, LogSettings};
use trunkline_runtime_log::{EmbeddedLog, OpenLog, SharedLog};

use crate::support::cluster::{Cluster, TRUNKLINE, list, on_small_disk, text, told, trunkline};
use crate::support::{hold, now, until};

/// The machines of one test, which share `backup.place`.
struct Machines {
    dir: TempDir,
    setting: String,
    /// Of the customer `ann`.
    thread: String,
}

impl Machines {
    /// Backs up the stopped cluster `real`. `operator` and `inbox` add to its document.
    fn backed_up(operator: &str, inbox: &str) -> Self {
        let dir = TempDir::new().unwrap();
        std::fs::create_dir(dir.path().join("backup")).unwrap();
        let setting = format!("backup.place=file://{}", dir.path().join("backup").display());
        let mut machines = Self { dir, setting, thread: String::new() };
        let real = machines.start("real", &[]);
        let document = format!(
            "operator: {{ id: opr_test, name: Test, time_zone: UTC{operator} }}
companies:
  - id: cmp_alpha
    name: Alpha
    service_level_threshold: 20s
    queues:
      - {{ id: que_chat, name: Chat, channel: chat, offer_timeout: 30s }}
      - {{ id: que_mail, name: Mail, channel: email, offer_timeout: 30s }}
    inboxes: [{{ id: inb_app, name: App, queue: que_chat, api: {{ files: true }} }}{inbox}]
api_keys: [{{ name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }}]
"
        );
        real.apply_text(machines.dir.path(), &document);
        let message = json!({ "externalId": "1", "address": "ann", "text": "hello" });
        let posted =
            until("the inbox", || real.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &message));
        machines.thread = text(&posted, "thread_id").to_owned();
        // No erasure takes an open chat.
        until("the end of the chat", || {
            let thread = real.get(&format!("/v1/companies/cmp_alpha/threads/{}", machines.thread))?;
            real.post(
                &format!("/v1/companies/cmp_alpha/contacts/{}:close", text(&thread["thread"], "contact_id")),
                &json!({}),
            )
        });
        real.stop();
        machines.run("real", &["backup"], 0);
        machines
    }

    fn start(&self, machine: &str, settings: &[&str]) -> Cluster {
        let flags: Vec<&str> =
            settings.iter().chain(&[self.setting.as_str()]).flat_map(|it| ["--set", it]).collect();
        Cluster::start(&self.dir.path().join(machine), &flags)
    }

    #[track_caller]
    fn run(&self, machine: &str, args: &[&str], expected: i32) -> String {
        let data = self.dir.path().join(machine).display().to_string();
        let (code, stdout, stderr) =
            told(&trunkline(&[args, &["--data", &data, "--set", &self.setting]].concat()));
        assert_eq!(code, Some(expected), "{args:?}: {stdout}{stderr}");
        stdout + &stderr
    }

    fn read_ann(&self, cluster: &Cluster) {
        until("the message", || {
            let thread = cluster.get(&format!("/v1/companies/cmp_alpha/threads/{}", self.thread))?;
            hold(list(&thread, "messages").iter().any(|it| text(&it["content"], "text") == "hello"), &thread)
        });
    }

    fn erase_ann(&self, cluster: &Cluster) {
        self.read_ann(cluster);
        until("the erasure", || {
            cluster.post("/v1/companies/cmp_alpha/personal-data:erase", &json!({ "address": "ann" }))
        });
    }

    fn has_key_of_ann(&self, machine: &str) -> bool {
        self.dir.path().join(format!("{machine}/keys/store/keys/cmp_alpha/threads.{}", self.thread)).exists()
    }
}

fn files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let entries = std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    let below = |it: PathBuf| {
        if it.is_dir() { files(&it) } else { [(it.clone(), std::fs::read(it).unwrap())].into() }
    };
    entries.flat_map(below).collect()
}

#[test]
#[ignore = "needs a mount namespace"]
fn a_full_disk_is_named_with_its_remedy_and_is_no_fault_of_the_backup() {
    let machines = Machines::backed_up("", "");
    let (small, real) = (machines.dir.path().join("small"), machines.dir.path().join("real"));
    std::fs::create_dir(&small).unwrap();
    let (small_flag, real_flag) = (small.to_str().unwrap(), real.to_str().unwrap());
    // Too small for the empty logs, and for their records.
    for size in ["8k", "52k"] {
        let wrap = on_small_disk(&small, size);
        for (args, remedy) in [
            (&["recover", "--no-later-invoices", "--data", small_flag][..], "make room"),
            (&["backup", "verify", "--scratch", small_flag, "--data", real_flag], "more room in --scratch"),
        ] {
            let mut command = std::process::Command::new(&wrap[0]);
            command.args(&wrap[1..]).arg(TRUNKLINE).args(args).args(["--set", &machines.setting]);
            let (code, _, stderr) = told(&command.output().unwrap());
            assert!(code == Some(1) && stderr.contains(remedy), "{size} {args:?}: {stderr}");
        }
    }
    machines.run("real", &["doctor"], 0);
}

#[test]
fn a_recovery_that_keeps_a_log_of_another_history_says_that_it_leaves_the_backup() {
    let machines = Machines::backed_up("", "");
    machines.run("spare", &["recover", "--no-later-invoices"], 0);
    machines.start("real", &[]).stop();
    machines.run("real", &["backup"], 0);
    machines.start("spare", &[]).stop();
    let report = machines.run("spare", &["recover"], 0);
    assert!(
        report.contains("the backup is not restored") && report.contains("kept: the whole log"),
        "{report}"
    );
}

#[test]
fn a_restored_copy_erases_only_in_itself_and_backs_up_once_it_takes_the_backup_over() {
    let machines = Machines::backed_up("", "");
    let restore = |machine| machines.run(machine, &["recover", "--no-later-invoices"], 0);
    assert!(restore("spare").contains("`trunkline backup --take-over`"));
    let spare = machines.start("spare", &[]);
    machines.erase_ann(&spare);
    spare.stop();
    assert!(machines.run("spare", &["backup"], 1).contains("--take-over"));

    // So far the spare may be the real cluster.
    assert!(restore("third").contains("journal: 1 erasures") && !machines.has_key_of_ann("third"));
    assert!(machines.run("real", &["backup"], 1).contains("has done nothing since"));
    let real = machines.start("real", &[]);
    assert!(machines.run("real", &["backup"], 0).contains("deleted 0"));
    real.stop();
    let before = files(&machines.dir.path().join("backup"));
    assert!(machines.run("spare", &["backup", "--take-over"], 1).contains("has made a backup since"));
    let mut after = files(&machines.dir.path().join("backup"));
    after.retain(|path, content| {
        before.get(path) != Some(content) && !path.parent().unwrap().ends_with("locks")
    });
    assert_eq!(Vec::from_iter(after.keys()), Vec::<&PathBuf>::new());
    let report = restore("fourth");
    assert!(report.contains("journal: 0 erasures") && report.contains("not applied: 1 erasures"), "{report}");
    assert!(machines.has_key_of_ann("fourth"));

    machines.run("fourth", &["backup", "--take-over"], 0);
    machines.run("fourth", &["backup"], 0);
    for (machine, args) in [("real", &["backup"][..]), ("spare", &["backup", "--take-over"])] {
        assert!(machines.run(machine, args, 1).contains("was taken over"));
    }
}

#[test]
fn a_rehearsal_reaches_no_trunk_mailbox_backup_or_store_of_the_real_cluster() {
    let (carrier, mail) =
        (UdpSocket::bind("127.0.0.1:0").unwrap(), TcpListener::bind("127.0.0.1:0").unwrap());
    let trunk = format!(", trunks: [{{ id: trk_a, address: '{}' }}]", carrier.local_addr().unwrap());
    let at = mail.local_addr().unwrap();
    let inbox = format!(
        ", {{ id: inb_mail, name: Mail, queue: que_mail, email: {{ address: help@example.com, imap: 'imap://{at}', smtp: 'smtp://{at}' }} }}"
    );
    let machines = Machines::backed_up(&trunk, &inbox);
    let (backup, secrets) = (machines.dir.path().join("backup"), machines.dir.path().join("secrets"));
    std::fs::create_dir(&secrets).unwrap();
    std::fs::write(secrets.join("inb_mail.password"), "secret").unwrap();
    carrier.set_nonblocking(true).and(mail.set_nonblocking(true)).unwrap();
    while carrier.recv(&mut [0; 1]).is_ok() || mail.accept().is_ok() {}
    let before = files(&backup);

    let real_store = format!("channels.place=file://{}/real/channels/objects", machines.dir.path().display());
    let refusal = machines.run("refused", &["recover", "--rehearsal", "--set", &real_store], 64);
    assert!(refusal.contains("a rehearsal needs an empty place"), "{refusal}");
    assert!(
        machines
            .run("real", &["recover", "--rehearsal"], 64)
            .contains("recover into an empty data directory")
    );
    machines.run("spare", &["recover", "--rehearsal"], 0);
    let secrets = format!("channels.secret_dir={}", secrets.display());
    let spare = machines.start("spare", &[&secrets, "channels.allowed_networks=127.0.0.1/32"]);
    until("the attempts at the trunk and the mailbox", || {
        let remarks: Value = spare.readiness()?.1;
        let refused_count = remarks.to_string().matches("this cluster is a rehearsal").count();
        hold(refused_count >= 2, remarks)
    });
    machines.erase_ann(&spare);
    assert!(machines.run("spare", &["backup"], 64).contains("is a rehearsal"));
    assert!(machines.run("spare", &["accept-loss", "archive", "--yes"], 64).contains("is a rehearsal"));
    let own = spare.sip();
    spare.stop();
    // Another test may still send to a port that it had before.
    let mut senders = std::iter::from_fn(|| carrier.recv_from(&mut [0; 1]).ok());
    assert!(senders.all(|(_, sender)| sender != own));
    assert_eq!(mail.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
    assert!(files(&backup) == before && machines.has_key_of_ann("real") && !machines.has_key_of_ann("spare"));
}

#[test]
fn the_timer_of_a_machine_whose_cluster_was_recovered_with_its_archive_writes_nothing() {
    let machines = Machines::backed_up("", "");
    std::fs::create_dir(machines.dir.path().join("archive")).unwrap();
    let archive = format!("log.archive=file://{}", machines.dir.path().join("archive").display());
    let real = machines.start("real", &[&archive]);
    until("a recovery point", || {
        let mut clusters = std::fs::read_dir(machines.dir.path().join("archive")).unwrap();
        hold(clusters.any(|it| it.unwrap().path().join("recent/point.json").exists()), "none")
    });
    real.kill();
    assert!(!machines.run("new", &["recover", "--set", &archive], 0).contains("--take-over"));
    assert!(machines.run("real", &["backup", "--set", &archive], 1).contains("recovered elsewhere"));
    machines.run("new", &["backup", "--set", &archive], 0);
    machines.run("real", &["backup", "--set", &archive], 1);
}

#[test]
fn an_acknowledged_violation_fails_neither_check_and_a_later_one_fails_both() {
    let machines = Machines::backed_up("", "");
    let data = machines.dir.path().join("real");
    std::fs::write(
        data.join("trunkline.toml"),
        format!("[backup]\nplace = 'file://{}/backup'\n", machines.dir.path().display()),
    )
    .unwrap();
    let end_unknown_contact = |name: &str| {
        now(async || {
            let cluster = EmbeddedLog::cluster_of(&data.join(LOG_DIR)).unwrap().unwrap();
            let log = Arc::new(EmbeddedLog::open(LogSettings::default().embedded(&data, cluster)).unwrap().0);
            let shared: SharedLog = log.clone();
            let (mut writer, _) = FactWriter::open(&shared, Cell(0), name, Epoch(1)).await.unwrap();
            let ended = samples::call(name).ended(ContactEndCause::Completed);
            writer.append(&FactRecorder::default().outcome(1, [ended])).unwrap().await.unwrap();
            OpenLog::Embedded(log).close().await;
        });
    };
    let verify = || told(&trunkline(&["verify", "--data", &data.display().to_string()])).0;
    end_unknown_contact("first");
    machines.run("real", &["backup"], 0);
    assert!(machines.run("real", &["backup", "verify"], 1).contains("ContactEnded before ContactArrived"));
    assert_eq!(verify(), Some(1));
    machines.run("real", &["backup", "verify", "--acknowledge"], 0);
    assert!(machines.run("real", &["backup", "verify"], 0).contains("acknowledged: 1 violation"));
    assert_eq!(verify(), Some(0));

    end_unknown_contact("second");
    machines.run("real", &["backup"], 0);
    assert!(!machines.run("real", &["backup", "verify"], 1).contains("first"));
    assert_eq!(verify(), Some(1));
}
