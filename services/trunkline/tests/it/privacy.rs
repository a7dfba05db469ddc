//! A person is erased, and the totals stay. The markers are the caller's number, the digits that the caller enters, and notes.

mod fields;
mod household;
mod markers;
mod planting;

use std::io::Read as _;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime_host::platform::stored_fields;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::settings::log_settings;
use trunkline_runtime_log::{ReadFrom, Record};

use crate::rtp::Rtp;
use crate::support::cluster::{Cluster, ask, facts, field, int, list, text, told, trunkline, verify};
use crate::support::collector::Collector;
use crate::support::operator::{ALPHA_KEY, ALPHA_LONG, Answer, OPERATOR_KEY, at_work, document_with};
use crate::support::{hold, now, until};
use crate::ua::Ua;

const ANNA: &str = "+4917177700123";
const BEN: &str = "+4917166600456";
const DIGITS: &str = "90817263";
/// Anna's number, her digits, the note of the transfer, an agent's note, and a draft.
const MARKERS: [&str; 5] = ["17177700123", DIGITS, "marker-transfer", "marker-note", "marker-draft"];
const DAY_MS: i64 = 86_400_000;

/// The tests' operator. Alpha is invoiced, records its calls, asks for an account number, has an inbox, and has this retention.
fn document(retention: &str) -> String {
    let address = "address: { street: Hafenstraße 12, postcode: 20457, city: Hamburg, country: DE }";
    let operator = format!(
        "operator:\n  trunks: [{{ id: trk_carrier, address: '127.0.0.1:9' }}]\n  sellers:\n    - id: sel_north\n      name: North GmbH\n      \
         {address}\n      vat_id: DE123456788\n      account: {{ number: DE89 3704 0044 0532 0130 00 }}\n"
    );
    let company = format!(
        "    name: Alpha GmbH\n    retention: {retention}\n    invoicing:\n      seller: sel_north\n      name: Alpha GmbH\n      \
         {address}\n      vat: 19 %\n"
    );
    let steps = "id: flw_alpha-long, steps: [{ name: account, digits: { prompt: hello, least: 8, most: 8, wait: 60s } }],";
    let inbox = "      - { id: que_chat, name: Chat, channel: chat, offer_timeout: 30s }\n    inboxes:\n      \
                 - { id: inb_app, name: App, queue: que_chat, api: { files: true } }\n    flows:\n      - { id: flw_alpha,";
    document_with(&[
        ("operator:\n", operator.as_str()),
        ("    name: Alpha GmbH\n", company.as_str()),
        ("        name: Alpha, long\n", "        name: Alpha, long\n        recording: always\n"),
        ("id: flw_alpha-long, greeting_prompt: hello,", steps),
        ("    flows:\n      - { id: flw_alpha,", inbox),
    ])
}

fn apply(cluster: &Cluster, dir: &Path, retention: &str) {
    let changed = dir.join("changed.yaml");
    std::fs::write(&changed, document(retention)).unwrap();
    done(cluster, &["apply", "-f", changed.to_str().unwrap()]);
    until("the company's hold at reporting", || {
        let listed = cluster.get("/v1/companies/cmp_alpha/erasures")?;
        hold(listed["held"] == retention.contains("hold: yes"), listed)
    });
}

/// The exit code of a command, and its output or its complaint.
fn run(cluster: &Cluster, args: &[&str]) -> (Option<i32>, String) {
    let data = cluster.data();
    let (code, stdout, stderr) = told(&trunkline(&[args, &["--data", &data]].concat()));
    (code, if code == Some(0) { stdout } else { stderr })
}

#[track_caller]
fn done(cluster: &Cluster, args: &[&str]) -> String {
    let (code, said) = run(cluster, args);
    assert_eq!(code, Some(0), "{args:?}: {said}");
    said
}

/// Waits for the `count`th fact of a name, and returns its contact.
fn nth_fact(cluster: &Cluster, name: &str, count: usize) -> String {
    until(name, || {
        let all = facts(&cluster.data, "contacts")?;
        let found = all.iter().filter(|fact| text(fact, "name") == name).nth(count - 1);
        found.map(|fact| text(fact, "stream").to_owned()).ok_or_else(|| format!("{all:?}"))
    })
}

fn comes_to(cluster: &Cluster, agent_id: &str, activity: &str) {
    until(activity, || cluster.agents().and_then(|agents| hold(agents[agent_id] == activity, &agents)));
}

fn files(dir: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path());
    entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

fn markers_in(text: &str) -> Vec<&'static str> {
    MARKERS.into_iter().filter(|marker| text.contains(marker)).collect()
}

/// The files below a folder that have a marker in the clear. Snapshots are unpacked.
fn files_with(dir: &Path, markers_in: fn(&str) -> Vec<&'static str>) -> Vec<PathBuf> {
    let has_marker = |path: &PathBuf| {
        let mut bytes = std::fs::read(path).unwrap_or_default();
        if bytes.starts_with(b"TRKSNP01") {
            let packed = bytes.split_off(40);
            flate2::read::ZlibDecoder::new(packed.as_slice()).read_to_end(&mut bytes).unwrap();
        }
        let text = String::from_utf8_lossy(&bytes);
        !markers_in(&text).is_empty()
    };
    files(dir).into_iter().filter(has_marker).collect()
}

/// The records of all logs and their archive, without the fence records.
fn records(data: &Path) -> Vec<Record> {
    now(async || {
        let log = log_settings(data, None, &[]).unwrap().open_to_read(data).await.unwrap();
        let mut all = Vec::new();
        for name in LogName::ALL {
            let Some(end) = log.end(name, Cell(0)).await.unwrap() else { continue };
            let mut records = log.read(name, Cell(0), ReadFrom::Start).await.unwrap();
            loop {
                let stored = records.next().await.unwrap();
                if !stored.record.payload.is_empty() {
                    all.push(stored.record);
                }
                if stored.position >= end {
                    break;
                }
            }
        }
        all
    })
}

/// Those records, and every personal value in them that the key store still opens. A search of the files would miss them, because
/// segments and archive pieces are not plain text.
pub(crate) fn readable(data: &Path) -> String {
    let (fields, records) = (stored_fields(trunkline_schemas::DESCRIPTOR), records(data));
    now(async || {
        let (keys, mut values) = (KeyStore::local(data).unwrap(), String::new());
        for record in &records {
            values.push_str(&String::from_utf8_lossy(&record.payload));
            for it in fields.of_facts(&record.payload).concat() {
                values.push_str(&keys.open(&it.text).await.unwrap());
                values.push(' ');
            }
        }
        values
    })
}

/// The contacts that have a recording on the node's disk.
fn recorded(data: &Path) -> Vec<String> {
    let files = files(&data.join("media/recordings"));
    let contact = |path: &PathBuf| Some(path.file_name()?.to_str()?.split('.').nth(1)?.to_owned());
    let mut contacts: Vec<String> =
        files.iter().filter_map(contact).filter(|it| it.starts_with("ctc_")).collect();
    contacts.sort();
    contacts.dedup();
    contacts
}

/// Anna's call, with a transfer, and then Ben's. Returns their contacts.
fn two_calls(cluster: &Cluster, dir: &Path) -> [String; 2] {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let call = |number: &str, digits: &str, count: usize| {
        let (mut caller, mut sound) = (runtime.block_on(Ua::new(cluster.sip())), Rtp::new());
        // This carrier builds the Call-ID from the number.
        let (number, call_id) = (&number[1..], format!("{}-carrier", &number[3..]));
        let (invite, ok) =
            runtime.block_on(caller.call_with(number, &ALPHA_LONG[1..], &call_id, sound.sdp()));
        sound.to(&ok);
        let contact_id = nth_fact(cluster, "ContactArrived", count);
        until("the question for digits", || {
            let all = facts(&cluster.data, "contacts")?;
            hold(
                all.iter().any(|it| text(it, "name") == "PromptStarted" && text(it, "stream") == contact_id),
                &all,
            )
        });
        digits.chars().for_each(|digit| sound.press(digit.to_string().parse().unwrap()));
        (contact_id, caller, invite, ok, sound)
    };
    let agent = |agent_id: &str, action: &str, body: Value| {
        cluster.post(&format!("/v1/agents/{agent_id}:{action}"), &body).unwrap();
    };
    let _first = at_work(cluster, dir, "agt_1", &[Answer::Talk]);
    let (anna, mut caller, invite, ok, _sound) = call(ANNA, DIGITS, 1);
    nth_fact(cluster, "RecordingStarted", 1);
    comes_to(cluster, "agt_1", "talking");
    agent("agt_1", "noteContact", json!({"note": "marker-note"}));
    let _second = at_work(cluster, dir, "agt_2", &[Answer::Talk]);
    let transfer = json!({"agentId": "agt_1", "toAgentId": "agt_2", "note": "marker-transfer"});
    cluster.post(&format!("/v1/contacts/{anna}:transfer"), &transfer).unwrap();
    comes_to(cluster, "agt_2", "talking");
    agent("agt_2", "saveWrapUpDraft", json!({"note": "marker-draft "}));
    assert_eq!(cluster.get("/v1/agents/agt_2/wrapUpDraft").unwrap()["note"], "marker-draft ");
    // These snapshots hold the live call.
    done(cluster, &["snapshot"]);
    until("the refusal to erase a caller who is on the line", || {
        let (code, said) = run(cluster, &["erase", "cmp_alpha", ANNA, "--yes"]);
        hold(code == Some(64) && said.contains(&anna), said)
    });
    runtime.block_on(caller.bye(&invite, &ok));
    comes_to(cluster, "agt_2", "wrap_up");
    agent("agt_2", "finishWrapUp", json!({}));

    let (ben, mut caller, invite, ok, _sound) = call(BEN, "11112222", 2);
    until("Ben's recording", || hold(recorded(&cluster.data).contains(&ben), ()));
    runtime.block_on(caller.bye(&invite, &ok));
    nth_fact(cluster, "ContactEnded", 2);
    for agent_id in ["agt_1", "agt_2"] {
        agent(agent_id, "signOut", json!({}));
    }
    [anna, ben]
}

#[test]
fn an_erased_person_is_in_no_log_store_or_trace_and_reports_and_invoices_keep_their_figures() {
    let dir = TempDir::new().unwrap();
    let (home, collector) = (dir.path().join("cluster"), Collector::default());
    let (data, archive) = (home.join("data"), home.join("archive"));
    [&data, &archive].into_iter().for_each(|it| std::fs::create_dir_all(it).unwrap());
    let settings = format!(
        "[log]\nsegment_bytes = 2000\narchive = \"file://{}\"\n[telemetry]\notlp_endpoint = \"{}\"\n",
        archive.display(),
        collector.serve()
    );
    std::fs::write(data.join("trunkline.toml"), settings).unwrap();

    // The calls are made on the tenth of last month, so that its invoice can be issued.
    let today = crate::support::today("Europe/Berlin");
    let tenth = today.first_of_month().yesterday().unwrap().with().day(10).build().unwrap();
    let then = tenth.at(12, 0, 0, 0).in_tz("Europe/Berlin").unwrap().timestamp().as_millisecond();
    let offset = format!("process.clock_offset_ms={}", then - trunkline_rig::unix_ms());
    let cluster = Cluster::start(&data, &["--set", &offset]);
    apply(&cluster, dir.path(), "{ hold: yes }");
    apply(&cluster, dir.path(), "{ hold: no }");
    let [anna, ben] = two_calls(&cluster, dir.path());
    cluster.stop();

    let cluster = Cluster::start(&data, &[]);
    cluster.equals_replay();
    let month = tenth.strftime("%Y-%m").to_string();
    until("an invoice", || {
        let (code, said) = run(&cluster, &["invoice", "issue", "cmp_alpha", &month]);
        hold(code == Some(0), said)
    });
    let figures = |cluster: &Cluster| {
        let path =
            format!("/v1/companies/cmp_alpha/intervals?from_ms={}&to_ms={}", then - DAY_MS, then + DAY_MS);
        let cells = json!(list(&cluster.get(&path).unwrap(), "cells"));
        (cells, done(cluster, &["invoice", "cmp_alpha", &month, "--csv"]))
    };
    let before = figures(&cluster);
    assert!(
        before.0.as_array().unwrap().iter().map(|it| int(it, "answered_count")).sum::<i64>() >= 2,
        "{before:?}"
    );
    assert!(before.1.lines().count() > 1, "{before:?}");

    let file = dir.path().join("anna.json");
    done(&cluster, &["erase", "cmp_alpha", ANNA, "--export", file.to_str().unwrap()]);
    let exported = std::fs::read_to_string(&file).unwrap();
    let entry_count = || std::fs::read_dir(dir.path()).unwrap().count();
    let count = entry_count();
    // An existing file, and a failure after the file was begun.
    for (company, name) in [("cmp_alpha", "anna.json"), ("cmp_none", "none.json")] {
        let path = dir.path().join(name);
        assert_ne!(run(&cluster, &["erase", company, BEN, "--export", path.to_str().unwrap()]).0, Some(0));
    }
    assert_eq!((entry_count(), &std::fs::read_to_string(&file).unwrap()), (count, &exported));
    assert_eq!((markers_in(&exported), exported.contains(BEN)), (MARKERS.to_vec(), false));
    assert_eq!(markers_in(&readable(&data)), MARKERS);
    assert_eq!(recorded(&data), [anna.as_str(), &ben]);
    // An export of the month is a file with numbers, on reporting's disk.
    let order = json!({"what": "contacts", "period": month, "format": "csv"});
    cluster.post("/v1/companies/cmp_alpha/exports", &order).unwrap();
    let exported = |number: &str| {
        let has = |path: &PathBuf| std::fs::read_to_string(path).is_ok_and(|it| it.contains(&number[1..]));
        files(&data.join("reporting/exports")).iter().any(has)
    };
    until("the export", || hold(exported(ANNA), ()));

    let (erase, person) = ("/v1/companies/cmp_alpha/personal-data:erase", json!({"address": ANNA}));
    assert_eq!(ask(cluster.http(), "POST", erase, ALPHA_KEY, Some(&person)).unwrap().0, 404);
    apply(&cluster, dir.path(), "{ hold: yes }");
    let (_, refusal) = ask(cluster.http(), "POST", erase, OPERATOR_KEY, Some(&person)).unwrap();
    assert_eq!(refusal["reason"], "LEGAL_HOLD");
    apply(&cluster, dir.path(), "{ hold: no }");
    done(&cluster, &["rotate-key"]);
    let erasure: Value =
        serde_json::from_str(&done(&cluster, &["erase", "cmp_alpha", ANNA, "--yes", "--json"])).unwrap();
    assert_eq!(int(&erasure, "contact_count"), 1);
    assert!(
        cluster
            .get(&format!("/v1/companies/cmp_alpha/contacts/{anna}/recording"))
            .unwrap_err()
            .contains("404")
    );
    until("the recording's deletion", || hold(recorded(&data) == [ben.as_str()], recorded(&data)));
    until("the export without her", || hold(exported(BEN) && !exported(ANNA), ()));
    until("the audit entry", || {
        let entries = done(&cluster, &["audit", "--json", "--company", "cmp_alpha"]);
        hold(
            entries.contains("personal_data_erased") && entries.contains(text(&erasure, "erasure_id")),
            entries,
        )
    });
    cluster.stop();

    let cluster = Cluster::start(&data, &[]);
    cluster.equals_replay();
    assert_eq!(figures(&cluster), before);
    let contacts = cluster.contacts().unwrap();
    let callers: Vec<_> = contacts.iter().map(|it| (text(it, "contact_id"), text(it, "caller"))).collect();
    assert_eq!(callers, [(ben.as_str(), BEN), (anna.as_str(), "")]);
    let shown = cluster.get(&format!("/v1/companies/cmp_alpha/contacts/{anna}")).unwrap();
    assert!(
        markers_in(&shown.to_string()).is_empty() && int(field(&shown, "contact"), "transfer_count") == 1,
        "{shown}"
    );
    for (number, count) in [(ANNA, 0), (BEN, 1)] {
        let found =
            cluster.post("/v1/companies/cmp_alpha/personal-data:find", &json!({"address": number})).unwrap();
        assert_eq!(int(&found, "contact_count"), count, "{found}");
    }
    let values = readable(&data);
    assert!(markers_in(&values).is_empty() && values.contains(BEN), "{:?}", markers_in(&values));
    // The data directory, the archive, and what the processes logged.
    assert_eq!(files_with(&home, markers_in), [] as [PathBuf; 0]);
    let spans = format!("{:?}", collector.spans());
    assert!(spans.contains(&anna) && markers_in(&spans).is_empty());

    // The calls are at least 19 days old, so this retention ends them all.
    apply(&cluster, dir.path(), "{ personal: 2d }");
    cluster.stop();
    // To a single process, the weeks since the calls may be a wrong clock's.
    let cluster = Cluster::start(&data, &[]);
    until("the remark about the jump", || {
        let said = cluster.readiness()?.1.to_string();
        hold(said.contains("days ahead: retention waits"), said)
    });
    cluster.equals_replay();
    assert!(readable(&data).contains(BEN));
    cluster.stop();
    let cluster = Cluster::start(&data, &["--set", "process.clock_jump_wait_ms=0"]);
    until("retention to destroy Ben's keys", || hold(!readable(&data).contains(BEN), ()));
    assert_eq!(figures(&cluster), before);
    cluster.stop();
    verify(&data);
}

#[test]
fn a_client_that_leaves_is_erased_whole_and_another_is_not() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    apply(&cluster, dir.path(), "{ hold: no }");
    let due_at_ms = jiff::Timestamp::now().as_millisecond() + DAY_MS;
    let [anna, _] = [("alpha", ANNA), ("beta", BEN)].map(|(name, number)| {
        let body = json!({"queueId": format!("que_{name}"), "number": number, "dueAtMs": due_at_ms, "author": "crm"});
        let scheduled = until("a callback", || cluster.post(&format!("/v1/companies/cmp_{name}/callbacks"), &body));
        text(&scheduled, "contact_id").to_owned()
    });
    let callers = || -> Result<Vec<String>, String> {
        Ok(cluster.contacts()?.iter().map(|it| text(it, "caller").to_owned()).collect())
    };
    until("both callbacks", || hold(callers()? == [ANNA, BEN], callers()));
    for (args, complaint) in
        [(&["--everyone"][..], "add --yes"), (&["--everyone", "--yes"][..], anna.as_str())]
    {
        let (code, said) = run(&cluster, &[&["erase", "cmp_alpha"][..], args].concat());
        assert!(code == Some(64) && said.contains(complaint), "{said}");
    }
    cluster.post(&format!("/v1/companies/cmp_alpha/contacts/{anna}:close"), &json!({})).unwrap();
    until("the erasure", || {
        let (code, said) = run(&cluster, &["erase", "cmp_alpha", "--everyone", "--yes"]);
        hold(code == Some(0) && said.contains("contacts: 1,"), said)
    });
    assert_eq!(callers().unwrap(), ["", BEN]);
    let values = readable(&cluster.data);
    assert!(!values.contains(ANNA) && values.contains(BEN), "{values}");
    assert!(done(&cluster, &["erase", "cmp_alpha", "--list"]).contains("every customer"));
    cluster.stop();
}

#[test]
fn a_persons_threads_are_exported_and_erased_with_their_contacts() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    apply(&cluster, dir.path(), "{ hold: no }");
    let company = |path: &str| format!("/v1/companies/cmp_alpha/{path}");
    let [anna, ben] =
        [("anna@example.org", "marker-note"), ("ben@example.org", "from Ben")].map(|(address, words)| {
            let message = json!({"externalId": address, "address": address, "text": words});
            until("the inbox", || cluster.post(&company("inboxes/inb_app/messages"), &message))
        });
    let person = json!({"address": "anna@example.org"});
    let close = company(&format!("contacts/{}:close", text(&anna, "contact_id")));
    until("the closing of her chat", || cluster.post(&close, &json!({})));
    until("the end of her contact at reporting", || {
        let found = cluster.post(&company("personal-data:find"), &person)?;
        hold(int(&found, "contact_count") == 1 && list(&found, "open_contact_ids").is_empty(), found)
    });
    let exported = cluster.post(&company("personal-data:export"), &person).unwrap().to_string();
    assert!(exported.contains("marker-note") && !exported.contains("from Ben"), "{exported}");

    let erased = cluster.post(&company("personal-data:erase"), &person).unwrap();
    assert_eq!(["contact_count", "thread_count"].map(|name| int(field(&erased, "erasure"), name)), [1, 1]);
    let thread = |of: &Value| {
        cluster.get(&company(&format!("threads/{}", text(of, "thread_id")))).unwrap().to_string()
    };
    assert!(!thread(&anna).contains("marker-note") && !thread(&anna).contains("anna@"), "{}", thread(&anna));
    assert!(thread(&ben).contains("ben@example.org"), "{}", thread(&ben));
    assert_eq!(files_with(&cluster.data, markers_in), [] as [PathBuf; 0]);
    let values = readable(&cluster.data);
    assert!(markers_in(&values).is_empty() && !values.contains("anna@"));
    cluster.stop();
}
