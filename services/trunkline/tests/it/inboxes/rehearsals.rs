//! A backup that is restored elsewhere while its cluster goes on.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::{TcpListener, UdpSocket};
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::cluster::{Cluster, list, text, told, trunkline};
use crate::support::{hold, until};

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
    assert!(machines.run("real", &["backup"], 0).contains("deleted 0"));
    assert!(restore("fourth").contains("journal: 0 erasures") && machines.has_key_of_ann("fourth"));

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
    spare.stop();
    let untouched = [carrier.recv(&mut [0; 1]).map(drop), mail.accept().map(drop)];
    assert!(
        untouched.iter().all(|it| it.as_ref().is_err_and(|it| it.kind() == ErrorKind::WouldBlock)),
        "{untouched:?}"
    );
    assert!(files(&backup) == before && machines.has_key_of_ann("real") && !machines.has_key_of_ann("spare"));
}
